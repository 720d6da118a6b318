package rpc

import (
	"bytes"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// changingSession has a newer view for each worker, and delays the earlier workers most.
type changingSession struct {
	ops.ServiceSession
	taken atomic.Int64
}

func (s *changingSession) TakePending(dst []naming.Push, _ int) []naming.Push {
	n := s.taken.Add(1)
	for range 1000 / n {
		runtime.Gosched()
	}
	return append(dst, naming.Push{View: &naming.View{LastRefMs: n}})
}

type sentMessages struct{ all [][]byte }

func (*sentMessages) End(error) {}

func (*sentMessages) Ended() bool { return false }

func (s *sentMessages) Send(message []byte) error {
	s.all = append(s.all, message)
	return nil
}

func TestConcurrentWorkersPushViewsInOrder(t *testing.T) {
	t.Parallel()
	const pushes = 8
	s, _ := startOn(t, withNaming())
	var sent sentMessages
	c := &Conn{srv: s, naming: &changingSession{}, stream: &sent}
	var workers sync.WaitGroup
	for range pushes {
		workers.Go(func() { (&worker{srv: s}).pushServices(c) })
	}
	workers.Wait()
	for i := range pushes {
		if !bytes.Contains(sent.all[i], fmt.Appendf(nil, `"lastRefTime":%d,`, i+1)) {
			t.Errorf("push %d is %q", i+1, sent.all[i])
		}
	}
}
