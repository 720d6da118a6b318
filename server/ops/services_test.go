package ops

import (
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

var (
	openService   = naming.Key{Namespace: "public", Group: "g", Name: "open"}
	closedService = naming.Key{Namespace: "public", Group: "g", Name: "closed"}
)

// newRegistryRig adds locks, two services with a client of the same name each, and a user "part", who may only read
// openService.
func newRegistryRig(t *testing.T) *rig {
	r := newRig(t)
	registry, services := naming.New(naming.Config{Clock: r.now})
	locks, held := lock.New(r.now, lock.Options{})
	j := journaltest.New(services, held)
	registry.Use(j)
	locks.Use(j)
	ledger := delivery.New(delivery.Config{Clock: r.now, Item: r.d.Configs.Item})
	r.d.Naming, r.d.Locks, r.d.Nodes = registry, locks, clusterquery.New(clusterquery.Config{Naming: registry, Ledger: ledger})
	for _, k := range []naming.Key{openService, closedService} {
		r.must(registry.Open(naming.Client{ID: k.Name}, nil).Register(k, naming.Instance{IP: "127.0.0.1", Port: 80, Weight: 1, Healthy: true, Enabled: true}))
	}
	r.must(r.d.Users.Accounts.AddUser(t.Context(), auth.Actor{User: "admin"}, "part", "correct horse battery staple", "part"))
	_, err := r.d.Users.Accounts.Permit(t.Context(), auth.Actor{User: "admin"}, false, auth.Permission{Role: "part", Resource: "public:g:naming/open", Action: auth.Read})
	r.must(err)
	return r
}

func TestServiceOperationsCheckTheirCaller(t *testing.T) {
	t.Parallel()
	r := newRegistryRig(t)
	s := r.Services
	for name, one := range map[string]struct {
		do        func(Caller) error
		permitted []string
	}{
		"read one":     {func(c Caller) error { _, err := s.Read(c, openService); return err }, []string{"admin", "rw", "v", "part"}},
		"read another": {func(c Caller) error { _, err := s.Read(c, closedService); return err }, []string{"admin", "rw", "v"}},
		"change":       {func(c Caller) error { _, err := s.Change(c, openService); return err }, []string{"admin", "rw", "w"}},
		"list":         {func(c Caller) error { _, err := s.List(c, "dev"); return err }, []string{"admin", "rw", "v"}},
		"whole group":  {func(c Caller) error { _, _, err := s.Names(c, "public", "g", true, 1, 9); return err }, []string{"admin", "rw", "v"}},
		"switch":       {func(c Caller) error { return s.SetSwitch(t.Context(), c, "pushEnabled", "true", true) }, []string{"admin"}},
		"end hold":     {func(c Caller) error { _, err := s.EndHold(t.Context(), c); return err }, []string{"admin"}},
		"hold locks":   {func(c Caller) error { _, err := r.Locks.Holder(c); return err }, []string{"admin", "rw", "v", "w", "part"}},
	} {
		for _, user := range []string{"admin", "rw", "v", "w", "part", "nobody"} {
			err := one.do(r.as(user))
			if permitted := slices.Contains(one.permitted, user); permitted && err != nil || !permitted && fault.KindOf(err) != fault.Denied {
				t.Errorf("%s as %s: %v", name, user, err)
			}
		}
	}
}

func TestServiceListHasOnlyReadableServices(t *testing.T) {
	t.Parallel()
	r := newRegistryRig(t)
	for user, want := range map[string]int{"v": 2, "part": 1, "w": 0, "nobody": 0} {
		list := r.Services.Visible(r.as(user))
		_, catalog := list.Catalog(naming.Filter{AllNamespaces: true, Keep: func(naming.Key) bool { return true }}, 1, 9)
		_, clients := list.Clients(naming.ClientFilter{}, 0, 9)
		_, names, _ := r.Services.Names(r.as(user), "public", "g", false, 1, 9)
		if got := [...]int{catalog, clients, names, len(slices.Collect(list.All()))}; got != [...]int{want, want, want, want} {
			t.Errorf("%s counts %v, want %d", user, got, want)
		}
		_, service := list.Service(closedService)
		_, summary := list.ClientSummary("closed")
		_, client, _ := list.Client(t.Context(), "closed")
		if all := want == 2; service != all || summary != all || client != all {
			t.Errorf("%s finds the closed service: %t, and its client: %t, %t", user, service, summary, client)
		}
	}
}

func TestPasswordOfHealthCheckIsHiddenAndKept(t *testing.T) {
	t.Parallel()
	r := newRegistryRig(t)
	w, err := r.Services.Change(r.as("rw"), openService)
	r.must(err)
	r.must(w.SetCluster(t.Context(), naming.Cluster{Key: closedService, Name: "c", Checker: naming.Checker{Type: naming.CheckMySQL, Password: "sesame"}}))
	shown := w.Cluster("c")
	r.must(w.SetCluster(t.Context(), shown))
	if shown.Checker.Password != hiddenPassword || slices.ContainsFunc(w.Clusters(), func(x naming.Cluster) bool { return x.Checker.Password == "sesame" }) {
		t.Errorf("the password is shown: %+v", w.Clusters())
	}
	if got := r.d.Naming.State().Cluster(openService, "c").Checker.Password; got != "sesame" {
		t.Errorf("the service that was checked has the password %q", got)
	}
}

func TestLockTokenIsShownOnlyToItsUser(t *testing.T) {
	t.Parallel()
	r := newRegistryRig(t)
	holder, err := r.Locks.Holder(r.as("part"))
	r.must(err)
	l, err := holder.Acquire(t.Context(), lock.Request{Key: "night", Owner: "o", Lease: time.Minute})
	r.must(err)
	for user, want := range map[string][2]uint64{"v": {0, 0}, "rw": {0, l.Token}, "part": {l.Token, l.Token}} {
		found := r.Locks.Find(r.as(user), "")
		if len(found) != 1 || [2]uint64{found[0].Token, found[0].ReleaseToken} != want {
			t.Errorf("%s finds %+v", user, found)
		}
	}
	if found := r.Locks.Find(Caller{}, ""); len(found) > 0 {
		t.Errorf("nobody finds %+v", found)
	}
}
