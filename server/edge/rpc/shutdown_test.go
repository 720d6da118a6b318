package rpc

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// nacos-sdk-python can't read a ConnectResetRequest. If its requests are refused before the connection ends, it
// connects twice, and may never listen again.
func TestShutdownDisconnectsClientsThatIgnoreResets(t *testing.T) {
	s, addr := startServer(t)
	setup := rpctest.JavaSetup("test")
	setup["clientVersion"] = "Nacos-Python-Client:v3.2.0"
	p := connectClient(t, addr, true, rpctest.Options{Setup: setup})
	asking, refusal := make(chan struct{}), make(chan string, 1)
	go func() {
		defer close(refusal)
		for first := true; ; first = false {
			m, err := p.Call(t.Context(), "ConfigBatchListenRequest", []byte(`{"configListenContexts":[{"dataId":"a","group":"g","md5":""}]}`))
			if err != nil {
				return // the server has closed the connection
			}
			if m.Int("resultCode") != 200 {
				refusal <- m.String()
				return
			}
			if first {
				close(asking)
			}
		}
	}()
	<-asking
	began := clock.Mono()
	if err := s.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	took := clock.Mono().Sub(began)
	if m, refused := <-refusal; refused {
		t.Errorf("after %v a request was refused: %s", took, m)
	}
	_ = p.waitEnd()
}
