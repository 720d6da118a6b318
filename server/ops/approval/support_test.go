package approval

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/storage/sqlite"
)

// The namespace prod requires approval, and dev doesn't. Alice and Bob may write in both. Erin may also publish
// without an approval.
var (
	prod  = config.Key{Namespace: "prod", Group: "g", DataID: "a"}
	prodB = config.Key{Namespace: "prod", Group: "g", DataID: "b"}
	dev   = config.Key{Namespace: "dev", Group: "g", DataID: "a"}

	admin      = auth.Actor{User: "admin"}
	alice, bob = review.Actor{User: "alice"}, review.Actor{User: "bob"}
)

// rig is a Service with the real domains, and a database for history and the contents of requests. The keys prod,
// prodB and dev have the content "old".
type rig struct {
	*Service
	t   *testing.T
	now *clock.Fixed
	// refuse, if not nil, is asked before each command. An error keeps the command from being applied.
	refuse func(journal.Command) error
	// invalid is what the validation of contents returns.
	invalid error
}

func start(t *testing.T) *rig {
	t.Helper()
	r := &rig{t: t, now: clock.NewFixed(time.UnixMilli(1_800_000_000_000))}
	db, err := sqlite.Open(t.Context(), sqlite.Config{Path: filepath.Join(t.TempDir(), "nacre.db")})
	r.must(err)
	t.Cleanup(func() { r.must(db.Close()) })

	configs, configState := config.New(r.now, config.Options{
		Unapproved: func(ctx context.Context, c config.Unapproved) (string, bool, error) { return r.Unapproved(ctx, c) },
		Validate:   func(context.Context, *config.PublishRequest) error { return r.invalid },
	})
	users, userState := auth.New(r.now, auth.Options{PasswordCost: passwords.MinCost})
	requests, requestState := review.New(r.now, review.Options{})
	r.Service = New(Config{Configs: configs, Requests: requests, Users: users, Clock: r.now})

	memory := journaltest.New(configState, userState, requestState)
	var index uint64
	memory.OnApply(func(_ journal.Command, changes []journal.Change) {
		index++
		if err := db.Write(index, changes); err != nil {
			t.Error(err)
		}
	})
	j := journaltest.Func(func(ctx context.Context, cmd journal.Command) (journal.Result, error) {
		if r.refuse != nil {
			if err := r.refuse(cmd); err != nil {
				return journal.Result{}, err
			}
		}
		return memory.Submit(ctx, cmd)
	})
	configs.Use(j, db)
	users.Use(j)
	requests.Use(j, db)

	const password = "correct horse battery staple"
	_, err = users.Setup.AddFirst(t.Context(), admin.User, password)
	r.must(err)
	for name, role := range map[string]string{"alice": "writer", "bob": "writer", "erin": "on-call"} {
		r.must(users.Accounts.AddUser(t.Context(), admin, name, password, role))
	}
	r.permit(false, "writer", auth.ReadWrite)
	r.permit(false, "on-call", auth.ReadWrite)
	r.permit(false, "on-call", auth.Emergency)
	for _, k := range []config.Key{prod, prodB, dev} {
		r.must(r.write("alice", publish(k, "old")))
	}
	r.must(r.SetPolicy(t.Context(), review.Actor{User: admin.User}, prod.Namespace, true))
	return r
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) permit(revoke bool, role, action string) {
	r.t.Helper()
	_, err := r.cfg.Users.Accounts.Permit(r.t.Context(), admin, revoke, auth.Permission{Role: role, Resource: "*:*:*", Action: action})
	r.must(err)
}

func (r *rig) as(user string) context.Context {
	return auth.WithUser(r.t.Context(), r.cfg.Users.User(user))
}

func publish(k config.Key, content string) config.SetItem {
	return config.SetItem{Publish: &config.PublishRequest{Key: k, Content: []byte(content)}}
}

// write publishes without a request.
func (r *rig) write(user string, item config.SetItem) error {
	_, err := r.cfg.Configs.Publish(r.as(user), config.Actor{User: user}, *item.Publish)
	return err
}

func (r *rig) ask(user string, d Draft) (*review.Request, error) {
	d.Namespace = d.Items[0].Key().Namespace
	return r.Ask(r.as(user), config.Actor{User: user}, &d)
}

// approved returns the number of a request by Alice that Bob has approved.
func (r *rig) approved(items ...config.SetItem) uint64 {
	r.t.Helper()
	request, err := r.ask("alice", Draft{Items: items})
	r.must(err)
	_, err = r.Review(r.t.Context(), bob, request.ID, true, "")
	r.must(err)
	return request.ID
}

// tick does what the leader does for a request once a second.
func (r *rig) tick(id uint64) error { return r.check(r.t.Context(), r.Get(id)) }

// expect checks the status of a request and the content of a configuration, "" for none.
func (r *rig) expect(id uint64, status review.Status, k config.Key, content string) {
	r.t.Helper()
	var got string
	if item := r.cfg.Configs.Item(k); item != nil && item.Formal != nil {
		got = string(item.Formal.Content)
	}
	if request := r.Get(id); request.Status != status || got != content {
		r.t.Errorf("the request is %s (%q) and %s is %q; want %s and %q", request.Status, request.Reason, k, got, status, content)
	}
}

// outcome describes an error by its kind and code.
type outcome struct {
	kind fault.Kind
	code fault.Code
}

var (
	ok         outcome
	wrongState = outcome{fault.Conflict, review.CodeState}
	stale      = outcome{fault.Conflict, config.CodeCAS}
	required   = outcome{fault.Denied, CodeRequired}
)

func (r *rig) returned(err error, want outcome) {
	r.t.Helper()
	if (err == nil) != (want == ok) || err != nil && (outcome{fault.KindOf(err), fault.CodeOf(err)}) != want {
		r.t.Errorf("returned %v (%v, %q), want %v", err, fault.KindOf(err), fault.CodeOf(err), want)
	}
}
