package console_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// stockFleet has the instances of an application that registers all its services at each address.
type stockFleet struct {
	*fleet
	services []naming.Key
	// app is the name that its clients report. Without one, the activity has no rows about the clients.
	app string
	// since is the address of the activity after the last call of mark.
	since string
}

func newStockFleet(t *testing.T, names ...string) *stockFleet {
	f := &stockFleet{fleet: newFleet(t)}
	f.clock.stop()
	for _, name := range names {
		f.services = append(f.services, naming.Key{Namespace: "dev", Group: "shop", Name: name})
	}
	f.pass(2 * time.Minute)
	f.mark()
	return f
}

// mark starts a new minute, from which `since` shows the activity.
func (f *stockFleet) mark() {
	f.pass(4*time.Minute - time.Duration(f.clock.Now().UnixNano())%time.Minute)
	f.since = fmt.Sprint("/console/activity?ns=dev&from=", f.clock.Now().UnixMilli())
}

// run starts an instance, and returns the function that ends it.
func (f *stockFleet) run(ip string) (crash func()) {
	f.t.Helper()
	provider := f.Naming().Open(naming.Client{ID: "stock" + ip, IP: ip, App: f.app}, nil)
	for _, k := range f.services {
		if err := provider.Register(k, naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: true}); err != nil {
			f.t.Fatal(err)
		}
	}
	return func() { provider.Close("test") }
}

// act takes all services of the instances to a goal, as the console does.
func (f *stockFleet) act(goal naming.Goal, ips ...string) {
	f.t.Helper()
	var goals []ops.InstanceGoal
	for _, k := range f.services {
		for _, ip := range ips {
			goals = append(goals, ops.InstanceGoal{Key: k, ID: naming.InstanceID{IP: ip, Port: 80}, Goal: goal})
		}
	}
	as := f.Ops().CallerOf(f.Users().User(admin), ops.Origin{})
	if _, err := f.Ops().Services.EditInstances(f.t.Context(), as, goals, ops.InstanceOptions{}); err != nil {
		f.t.Fatal(err)
	}
	f.pass(time.Second)
}

func drainOver(d time.Duration) naming.Goal { return naming.Goal{Ramp: &naming.Ramp{Over: d}} }

func TestActivityCountsEachAddressOnce(t *testing.T) {
	t.Parallel()
	const a, b, c = "127.0.4.1", "127.0.4.2", "127.0.4.3"
	f := newStockFleet(t, "levels", "reservations", "warehouses")
	crash := f.run(a)
	f.run(b)
	f.run(c)
	f.pass(time.Second)
	f.wantRows(f.since, "3 services 3 instances came up levels, reservations and 1 more")

	f.mark()
	f.act(ops.Offline(), a)
	f.wantRows(f.since, "nacos 3 services 1 instance taken offline "+a+":80")
	f.wantRows(f.since+"&q=warehouses", "nacos 3 services 1 instance taken offline "+a+":80")

	f.mark()
	f.act(ops.Online(naming.Patch{}), a)
	f.act(ops.Online(naming.Patch{}), a)
	f.wantRows(f.since, "nacos 3 services 1 instance brought online "+a+":80")

	f.mark()
	f.act(naming.Goal{Patch: naming.Patch{Weight: new(5.0)}}, a)
	f.wantRows(f.since, "nacos 3 services Weight 1 → 5 "+a+":80")

	f.mark()
	f.act(drainOver(0), b, c)
	f.wantRows(f.since, "nacos 3 services 2 instances drained")
	f.act(ops.Online(naming.Patch{}), b, c)

	f.mark()
	crash()
	f.pass(time.Second)
	f.wantRows(f.since, "3 services 1 instance went down healthy: 3 → 2")
}

func TestDrainHasItsOwnRowUntilAndAfterItsEnd(t *testing.T) {
	t.Parallel()
	const a, started = "127.0.4.1", "orders 3 instances came up healthy: 0 → 3"
	const running, ended = "nacos orders Began to drain 1 instance " + a + ":80", "nacos orders 1 instance drained " + a + ":80"
	f := newStockFleet(t, "orders")
	for _, ip := range []string{a, "127.0.4.2", "127.0.4.3"} {
		f.run(ip)
	}
	f.pass(time.Second)
	f.act(drainOver(0), a)
	f.wantRows(f.since, ended, started)
	f.act(ops.Online(naming.Patch{}), a)

	f.mark()
	f.act(drainOver(4*time.Second), a)
	f.wantRows(f.since, running)
	f.act(drainOver(time.Minute), a)
	f.pass(58 * time.Second)
	f.wantRows(f.since, running)
	f.pass(2 * time.Second)
	f.wantRows(f.since, ended)
}

func TestIncidentCountsTheInstancesOfAnApplicationOnce(t *testing.T) {
	t.Parallel()
	f := newStockFleet(t, "levels", "reservations", "warehouses")
	f.app = "stock"
	f.set("timeout: 2", "alice")
	crashes := []func(){f.start("cart")}
	for _, ip := range []string{"127.0.4.1", "127.0.4.2"} {
		l := f.connectListener(delivery.Client{ID: ip, IP: ip, App: f.app})
		l.Fetched(sharedFile, false)
		l.listen(sharedFile, "timeout: 2")
		crashes = append(crashes, l.Close, f.run(ip))
	}
	f.mark()
	f.mark()
	f.set("timeout: 0", "bob")
	for _, crash := range crashes {
		crash()
	}
	f.pass(time.Minute)
	f.get(f.since).is(200, "Failed 3 of 3 instances of cart, stock,")
}

func TestActivityCountsMoreInstancesThanAnEventStores(t *testing.T) {
	t.Parallel()
	f := newStockFleet(t, "levels", "reservations", "warehouses")
	for n := range 60 {
		f.run(fmt.Sprint("127.0.4.", n+1))
	}
	f.pass(time.Second)
	f.wantRows(f.since, "3 services 60 instances came up levels, reservations and 1 more")
}
