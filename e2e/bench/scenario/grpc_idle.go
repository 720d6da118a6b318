package scenario

import (
	"time"

	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

func grpcIdle(e *Env, res *report.Result) error {
	s, err := newGRPCStore(e)
	if err != nil {
		return err
	}
	defer s.close()
	ids, texts, err := preload(e, s, e.opts.Listens)
	if err != nil {
		return err
	}
	defer e.cleanup(len(ids), func(i int) error { return s.remove(i, ids[i]) })

	before := e.steadyUsage(res)
	begin := time.Now()
	conns, err := e.dialGRPC(e.opts.Concurrency, "config", nil)
	if err != nil {
		return err
	}
	defer closeAll(conns)
	md5s := make([]string, len(texts))
	for i, text := range texts {
		md5s[i] = payload.MD5(text)
	}
	if err := e.listenAll(conns, ids, md5s); err != nil {
		return err
	}
	connected := time.Since(begin)

	beats := e.startHeartbeats(len(conns))
	for i, conn := range conns {
		beats.add(i, conn)
	}
	time.Sleep(e.opts.Settle)
	beats.measure(res, func() { e.hold(res, before, connected) })
	beats.stop(res)
	reportLost(res, conns)
	return nil
}
