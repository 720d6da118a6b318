package rpc_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

func TestInstancesOfManySilentClientsAreHeld(t *testing.T) {
	t.Parallel()
	rpc.Simulate(t, func(t *testing.T, s rpc.Simulated) {
		const clients = 12
		for n := range clients { // their last messages are spread over 6 s
			c := dial(t, "pipe", rpctest.Options{Setup: rpctest.NamingSetup, Dial: s.Dial, Push: func(rpctest.Message) bool { return false }})
			call(t, c, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, fields{"ip": fmt.Sprint("127.0.1.", n+1)})}))
			time.Sleep(500 * time.Millisecond) // not a wait: simulated time
		}
		for _, want := range []int{clients, 0} {
			time.Sleep(50 * time.Second) // not a wait: simulated time
			listed := s.Registry.Instances(naming.Key{Namespace: "public", Group: "g", Name: "s"}, "")
			if held := s.Registry.Hold.State().Instances; len(listed) != want || held != want || len(s.Conns()) != 0 {
				t.Errorf("%d listed, %d held, %d connections; want %d instances and no connection", len(listed), held, len(s.Conns()), want)
			}
		}
	})
}
