package scenario

import (
	"fmt"

	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// listenGRPC listens to the configurations until the server confirms that all MD5s are current.
func (e *Env) listenGRPC(conn *wire.Conn, ids, md5s []string) error {
	return e.eventually(func() error {
		changed, err := conn.Listen(ids, md5s)
		if err != nil {
			return err
		}
		if len(changed) > 0 {
			return fmt.Errorf("listen: the server reports changes of %d of %d configurations", len(changed), len(ids))
		}
		return nil
	})
}

// listenAll listens to the same configurations on all connections.
func (e *Env) listenAll(conns []*wire.Conn, ids, md5s []string) error {
	return e.setup(len(conns), func(i int) error { return e.listenGRPC(conns[i], ids, md5s) })
}

// reportLost adds an error for each connection that the server closed.
func reportLost(res *report.Result, conns []*wire.Conn) {
	var errs failures
	for _, c := range conns {
		if err := c.Lost(); err != nil {
			errs.add(err)
		}
	}
	errs.into(res)
}
