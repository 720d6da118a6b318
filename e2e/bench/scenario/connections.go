package scenario

import (
	"time"

	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// pushHandler is called for each push that a connection receives.
type pushHandler func(conn int, kind string, push *wire.Push, at time.Time)

// dialGRPC opens n connections for a module, "config" or "naming". onPush can be nil.
func (e *Env) dialGRPC(n int, module string, onPush pushHandler) ([]*wire.Conn, error) {
	conns := make([]*wire.Conn, n)
	err := e.setup(n, func(i int) (err error) {
		conns[i], err = e.dialOne(i, module, onPush)
		return err
	})
	if err != nil {
		closeAll(conns)
	}
	return conns, err
}

// dialOne opens the ith connection.
func (e *Env) dialOne(i int, module string, onPush pushHandler) (*wire.Conn, error) {
	if onPush == nil {
		return e.grpc.Dial(e.ctx, module, nil)
	}
	return e.grpc.Dial(e.ctx, module, func(kind string, push *wire.Push, at time.Time) { onPush(i, kind, push, at) })
}

func closeAll(conns []*wire.Conn) {
	for _, c := range conns {
		if c != nil {
			c.Close()
		}
	}
}

// pollers opens n connections for long polls.
func (e *Env) pollers(n int) ([]*openapi.Poller, error) {
	pollers := make([]*openapi.Poller, n)
	err := e.setup(n, func(i int) (err error) {
		pollers[i], err = e.http.DialPoller()
		return err
	})
	return pollers, err
}
