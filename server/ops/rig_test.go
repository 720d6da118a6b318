package ops

import (
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/ops/ai"
	"github.com/nacre-server/nacre/server/storage/sqlite"
	"github.com/nacre-server/nacre/server/storage/sqlitetest"
)

// rig has the operations on real domains, with SQLite behind them and authentication on. Its users are admin and one
// for each set of permissions, named after it: rw, rwe, vw, v and w.
type rig struct {
	*Ops
	t   *testing.T
	now *clock.Fixed

	db      *sqlite.DB
	journal journal.Journal
	// flush waits until the database has all changes.
	flush func()
	// restart replaces all state in memory with what the database has.
	restart func()
	// inUse has the namespaces that count as used by applications, so that tests can publish there without creating them.
	inUse []string
}

func newRig(t *testing.T) *rig { return newRigKeeping(t, 0) }

// newRigKeeping returns a rig in which some versions of each file outlive the retention.
func newRigKeeping(t *testing.T, versions int) *rig {
	t.Helper()
	r := &rig{t: t, now: clock.NewFixed(time.UnixMilli(1_800_000_000_000))}
	path := filepath.Join(t.TempDir(), "nacre.db")
	r.must(sqlitetest.Create(path))
	db, err := sqlite.Open(t.Context(), sqlite.Config{Path: path})
	r.must(err)
	t.Cleanup(func() { r.must(db.Close()) })

	var catalog *ai.Catalog
	var names *search.Index
	quota := config.Quota{Check: true} // without limits, until a test sets some
	configs, configState := config.New(r.now, config.Options{KeptVersions: versions, Quota: quota, Stored: func(k config.Key, before, after *config.Item) {
		names.Changed(k, before, after)
		catalog.Changed(k)
	}})
	names = search.New(search.Source{Get: configState.Get, Each: configState.Each})
	catalog = ai.NewCatalog(configState.Get, configState.Each)
	tokens := apitoken.NewState()
	users, userState := auth.New(r.now, auth.Options{Tokens: tokens, PasswordCost: passwords.MinCost})
	requests, requestState := review.New(r.now, review.Options{})
	rules, ruleState := schema.New(r.now, schema.Options{Contents: func(f func(*schema.Content) bool) {
		configState.Each(func(k config.Key, it *config.Item) bool {
			return it.Formal == nil || f(&schema.Content{Key: k, Type: it.Formal.Type, Text: it.Formal.Content})
		})
	}, Content: func(k config.Key) *schema.Content {
		if it := configState.Get(k); it != nil && it.Formal != nil {
			return &schema.Content{Key: k, Text: it.Formal.Content}
		}
		return nil
	}})
	r.inUse = []string{"dev", "test", "prod", "shop", "set", "import", "request", "other"}
	namespaces, namespaceState := namespace.New(r.now, namespace.Options{Used: func() []string { return slices.Clone(r.inUse) }})
	rollouts := &rollout.Service{Store: rollout.NewStore(), Retention: time.Hour}
	r.Ops = New(Deps{Rollouts: rollouts, Observe: healthyObservation, Auth: true, Users: users, Configs: configs, Search: names, Rules: rules, Namespaces: namespaces, Requests: requests, AI: catalog, Clock: r.now, Log: slog.New(slog.DiscardHandler)})

	domains := journal.Domains{configState, rollouts.Store, userState, tokens, requestState, ruleState, namespaceState}
	j := journaltest.New(domains...)
	var index uint64
	r.flush = func() { r.must(db.WaitFor(t.Context(), index)) }
	r.db, r.journal, r.restart = db, j, func() {
		loaded := domains.Empty()
		r.flush()
		_, err := db.Load(t.Context(), loaded.Load)
		r.must(err)
		domains.Replace(loaded)
	}
	j.OnApply(func(_ journal.Command, changes []journal.Change) {
		index++
		if err := db.Write(index, changes); err != nil {
			t.Error(err)
		}
	})
	configs.Use(j, db)
	users.Use(j)
	requests.Use(j, db)
	rules.Use(j)
	rollouts.Use(j)
	namespaces.Use(j)

	const password = "correct horse battery staple"
	_, err = users.Setup.AddFirst(t.Context(), "admin", password)
	r.must(err)
	for _, name := range []string{"rw", "rwe", "vw", "v", "w"} {
		r.must(users.Accounts.AddUser(t.Context(), auth.Actor{User: "admin"}, name, password, name))
		_, err := users.Accounts.Permit(t.Context(), auth.Actor{User: "admin"}, false, auth.Permission{Role: name, Resource: "*:*:*", Action: name})
		r.must(err)
	}
	return r
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// as returns a user who calls an API.
func (r *rig) as(user string) Caller {
	c := r.CallerOf(r.d.Users.User(user), Origin{Via: journal.ByOwnAPI})
	if user == "rwe" { // this user exists for emergencies
		return c.Because("outage")
	}
	return c
}

// put returns the change that publishes a content and keeps all attributes.
func put(k config.Key, content string) Change {
	return Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte(content), Keep: config.AllFields}}
}
