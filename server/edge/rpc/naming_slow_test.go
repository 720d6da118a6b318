package rpc_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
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
		var told [slow]chan info
		for n := range slow {
			told[n] = make(chan info, 10*changes)
			sub := dial(t, "pipe", rpctest.Options{Dial: s.Dial, Setup: namingSetup, Window: 64 << 10, Push: func(m rpctest.Message) bool {
				if m.Type != "NotifySubscriberRequest" {
					return true
				}
				<-read
				told[n] <- infoOf(t, m)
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
			waitForPorts(t, seen, last)
		}
		for _, x := range s.Registry.Queries.Subscribers(naming.Key{Namespace: "public", Group: "g", Name: "s"}) {
			if quick := x.Client.ID == quick.ConnectionID; !quick && x.InSync {
				t.Errorf("%+v is in sync and has read nothing", x)
			}
		}
		release()
		for n := range slow {
			waitForPorts(t, told[n], last)
		}
	})
}

// The Java SDK never acknowledges the SetupAckRequest, which must not block a large first push.
func TestFirstPushMayBeLarge(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	sub, told := namingClient(t, s.GRPC, true)
	pub, _ := namingClient(t, s.GRPC, true)
	instances, want := make([]fields, 1000), "" // more than 300 KiB
	for i := range instances {
		instances[i] = instanceAt(i+1, nil)
		want += fmt.Sprint(i+1, " ")
	}
	call(t, pub, "BatchInstanceRequest", service("s", fields{"type": "batchRegisterInstance", "instances": instances}))
	call(t, sub, "SubscribeServiceRequest", service("s", fields{"subscribe": true})) // also causes a push
	waitForPorts(t, told, want)
	call(t, pub, "BatchInstanceRequest", service("s", fields{"type": "batchRegisterInstance", "instances": instances[:1]}))
	waitForPorts(t, told, "1 ")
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

func TestCacheMillisFollowsSwitch(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, _ := namingClient(t, s.GRPC, true)
	for _, want := range []string{"10000", "30000", "10000"} {
		if err := s.Naming().SetSwitch(t.Context(), naming.Actor{User: "alice"}, "pushCacheMillis", want, false); err != nil {
			t.Fatal(err)
		}
		if got := infoOf(t, call(t, c, "ServiceQueryRequest", service("s", nil))); fmt.Sprint(got.CacheMillis) != want {
			t.Errorf("clients are to ask again after %d ms, not %s", got.CacheMillis, want)
		}
	}
}
