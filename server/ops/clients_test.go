package ops

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

type unnotified struct{}

func (unnotified) Notify() {}

// withClients adds a ledger, a registry and the queries of a standalone node.
func (r *rig) withClients() *rig {
	d := r.d
	d.Delivery = delivery.New(delivery.Config{Clock: r.now, Item: d.Configs.Item, Revision: d.Configs.Revision})
	d.Naming, _ = naming.New(naming.Config{Clock: r.now})
	d.Nodes = clusterquery.New(clusterquery.Config{
		Ledger: d.Delivery, Naming: d.Naming, Auth: d.Users, Clock: r.now, Sums: d.Configs.Sums,
		Node: func() clusterquery.Node { return clusterquery.Node{} },
	})
	d.Check = func(states []clusterquery.Answer[clusterquery.Node]) *checks.Report {
		return checks.Run(checks.Facts{Answers: states})
	}
	return r
}

// listenWith connects a client that has a content.
func (r *rig) listenWith(id string, k config.Key, content string) {
	r.t.Helper()
	s := r.d.Delivery.Open(delivery.Client{ID: id, IP: "127.0.0.1", Transport: delivery.GRPC}, unnotified{})
	_, err := s.Listen([]delivery.Watch{{Key: k, MD5: config.MD5([]byte(content))}})
	r.must(err)
}

func TestListenersHaveNoMD5WithoutPermissionToRead(t *testing.T) {
	t.Parallel()
	r, ctx, k := newRig(t).withClients(), t.Context(), keyIn("public", "db.properties")
	out, err := r.Configs.Write(ctx, r.as("rw"), put(k, "password=new"))
	r.must(err)
	r.listenWith("current", k, "password=new")
	r.listenWith("stale", k, "password=old")
	sum, md5 := checksum(k, "", out.Revision), config.MD5([]byte("password=new"))
	for user, held := range map[string]map[string]string{
		"rw": {"current": md5, "stale": config.MD5([]byte("password=old"))},
		"v":  {"current": sum, "stale": ""},
	} {
		c := r.as(user)
		page, err := r.Clients.Listeners(ctx, c, k, delivery.ListenerFilter{}, 1, AllListeners)
		r.must(err)
		all, _, err := r.Clients.AtAddress(ctx, c, "127.0.0.1")
		r.must(err)
		affected, _ := r.Clients.Affected(ctx, c, k)
		all = append(all, affected...)
		for _, row := range page.Rows {
			client, _, _ := r.Clients.Visible(c).Client(ctx, "", row.Client.ID)
			all = append(append(all, row.Listening), client.Keys...)
		}
		if all = append(all, page.Listeners.Rows...); len(all) != 8 {
			t.Errorf("%s gets %d rows, want 8", user, len(all))
		}
		for _, l := range all {
			if l.MD5 != held[l.Client.ID] || l.WantMD5 != held["current"] {
				t.Errorf("%s gets the MD5s %q and %q for the %s client", user, l.MD5, l.WantMD5, l.Client.ID)
			}
		}
		report, err := r.Nodes.Check(ctx, c)
		r.must(err)
		if isReal := report.Answers[0].Value.Sums.Now == r.d.Configs.Sums().Now; isReal != (user == "rw") {
			t.Errorf("%s gets the real checksum of the node: %t", user, isReal)
		}
	}
}

func TestHiddenSumsStillShowWhichNodeDiffers(t *testing.T) {
	t.Parallel()
	states := make([]clusterquery.Answer[clusterquery.Node], 3)
	for i, sum := range []uint64{7, 8, 7} {
		states[i].Value.Sums.Now = config.Sum{Revision: 5, Sum: sum}
	}
	hideSums(states)
	for i, want := range []bool{true, false, true} {
		if _, same, found := states[0].Value.Sums.Compare(states[i].Value.Sums); !found || same != want {
			t.Errorf("node %d agrees with the first: %t", i, same)
		}
	}
}

func TestClientListsKeepToTheScopeOfAToken(t *testing.T) {
	t.Parallel()
	r := newRig(t).withClients()
	r.listenWith("dev", keyIn("dev", "a"), "")
	r.listenWith("prod", keyIn("prod", "a"), "")
	for _, owner := range []string{"rw", "v"} {
		secret, _, err := r.d.Users.APITokens.Create(t.Context(), auth.Actor{User: owner},
			auth.TokenRequest{Owner: owner, Name: "ci", Access: apitoken.AccessRead, Namespaces: []string{"dev"}})
		r.must(err)
		u, err := r.d.Users.AccessTokens.Verify(secret)
		r.must(err)
		list, _, _ := r.Clients.Visible(r.CallerOf(u, Origin{})).Clients(t.Context(), delivery.ClientFilter{}, 1, 10)
		if len(list) != 1 || list[0].ID != "dev" {
			t.Errorf("the token of %s lists %+v", owner, list)
		}
	}
}

func TestClientsAndNodesRefuseCallersWithoutPermission(t *testing.T) {
	t.Parallel()
	r, ctx, k := newRig(t).withClients(), t.Context(), keyIn("public", "a")
	errOf := func(_ any, err error) error { return err }
	for name, tc := range map[string]struct {
		strongest string // the user with the most permissions who is refused
		call      func(Caller) error
	}{
		"Listeners":   {"w", func(c Caller) error { return errOf(r.Clients.Listeners(ctx, c, k, delivery.ListenerFilter{}, 1, 1)) }},
		"AtAddress":   {"w", func(c Caller) error { _, _, err := r.Clients.AtAddress(ctx, c, "127.0.0.1"); return err }},
		"Renotify":    {"v", func(c Caller) error { _, _, err := r.Clients.Renotify(ctx, c, k, ""); return err }},
		"Caches":      {"vw", func(c Caller) error { return errOf(r.Clients.Caches(ctx, c, "127.0.0.1", k)) }},
		"Subscribe":   {"w", func(c Caller) error { return errOf(r.Feed.Subscribe(c)) }},
		"Inspect":     {"w", func(c Caller) error { return errOf(r.Nodes.Inspect(c)) }},
		"Operate":     {"rwe", func(c Caller) error { return errOf(r.Nodes.Operate(c)) }},
		"Reports":     {"rwe", func(c Caller) error { return errOf(r.Nodes.Reports(ctx, c)) }},
		"Audit":       {"rwe", func(c Caller) error { return errOf(r.Nodes.Audit(ctx, c, audit.Filter{}, "", 1)) }},
		"AuditChecks": {"rwe", func(c Caller) error { return errOf(r.Nodes.AuditChecks(ctx, c)) }},
	} {
		for _, c := range []Caller{{}, r.as(tc.strongest)} {
			if err := tc.call(c); fault.KindOf(err) != fault.Denied {
				t.Errorf("%s by %q: %v", name, c.Name(), err)
			}
		}
	}
}
