package rpc_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// A subscriber that never reads costs only the data in flight and blocks no other client. When it resumes
// reading, it gets the latest state.
func TestSubscribersThatNeverReadDoNotBlockOthers(t *testing.T) {
	t.Parallel()
	rpc.Simulate(t, func(t *testing.T, s rpc.Simulated) {
		const slow, hosts = 4, 200
		changes := 30
		if race.Enabled(t) || testing.Short() {
			changes = 5
		}
		read := make(chan struct{})
		var once sync.Once
		release := func() { once.Do(func() { close(read) }) }
		defer release() // closing a client waits for its push handler
		var told [slow]chan rpctest.ServiceInfo
		for n := range slow {
			told[n] = make(chan rpctest.ServiceInfo, 10*changes)
			sub := dial(t, "pipe", rpctest.Options{Dial: s.Dial, Setup: rpctest.NamingSetup, Window: 64 << 10, Push: func(m rpctest.Message) bool {
				if m.Type != "NotifySubscriberRequest" {
					return true
				}
				<-read
				told[n] <- rpctest.InfoOf(t, m)
				return true
			}})
			call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true}))
		}
		quick, seen := simulatedClient(t, s, true)
		call(t, quick, "SubscribeServiceRequest", service("s", fields{"subscribe": true}))
		pub, _ := simulatedClient(t, s, true)
		last := ""
		for step := range changes { // more than 60 KiB each
			instances := make([]fields, hosts)
			last = ""
			for i := range instances {
				port := step*hosts + i + 1
				instances[i] = instanceAt(port, nil)
				last += fmt.Sprint(port, " ")
			}
			if m := call(t, pub, "BatchInstanceRequest", service("s", fields{"type": "batchRegisterInstance", "instances": instances})); m.Int("resultCode") != 200 {
				t.Fatal(m)
			}
			rpctest.WaitForPorts(t, seen, last)
		}
		for _, x := range s.Registry.Queries.Subscribers(naming.Key{Namespace: "public", Group: "g", Name: "s"}) {
			if quick := x.Client.ID == quick.ConnectionID; !quick && x.InSync {
				t.Errorf("%+v is in sync and has read nothing", x)
			}
		}
		release()
		for n := range slow {
			rpctest.WaitForPorts(t, told[n], last)
		}
	})
}

// A client that reads promptly gets large pushes as fast as it acknowledges them. Pushes that have to wait
// for it must not fail and be resent later.
func TestManyLargePushesArriveWithoutResends(t *testing.T) {
	t.Parallel()
	rpc.Simulate(t, func(t *testing.T, s rpc.Simulated) {
		const hosts = 80 // about 25 KiB
		services := 40
		if race.Enabled(t) || testing.Short() {
			services = 8
		}
		sub, told := simulatedClient(t, s, true)
		pub, _ := simulatedClient(t, s, true)
		instances := make([]fields, hosts)
		for i := range instances {
			instances[i] = instanceAt(i+1, nil)
		}
		batch := func(n int, list []fields) {
			t.Helper()
			if m := call(t, pub, "BatchInstanceRequest", service(fmt.Sprint("s", n), fields{"type": "batchRegisterInstance", "instances": list})); m.Int("resultCode") != 200 {
				t.Fatal(m)
			}
		}
		for n := range services {
			batch(n, instances)
			call(t, sub, "SubscribeServiceRequest", service(fmt.Sprint("s", n), fields{"subscribe": true}))
		}
		for n := range services {
			batch(n, instances[1:])
		}
		limit := time.After(await.Limit)
		for current := map[string]bool{}; len(current) < services; {
			select {
			case i := <-told:
				if len(i.Hosts) == hosts-1 {
					current[i.Name] = true
				}
			case <-limit:
				t.Fatalf("only %d were notified", len(current))
			}
		}
		if n := s.Registry.Stats().Resent; n != 0 {
			t.Errorf("%d were told late", n)
		}
	})
}

func TestUnacknowledgedServicePushIsResent(t *testing.T) {
	t.Parallel()
	rpc.Simulate(t, func(t *testing.T, s rpc.Simulated) {
		sub, told := simulatedClient(t, s, false)
		call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true}))
		pub, _ := simulatedClient(t, s, true)
		call(t, pub, "InstanceRequest", service("s", fields{"type": "registerInstance", "instance": instanceAt(80, nil)}))
		first := rpctest.WaitForPorts(t, told, "80 ")
		again := rpctest.WaitForPorts(t, told, "80 ") // resent after the 5 s timeout and a 1 s delay
		if again.LastRefTime != first.LastRefTime {
			t.Errorf("the second push has another state: %d, then %d", first.LastRefTime, again.LastRefTime)
		}
	})
}
