package ops

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/policy"
)

// newShop returns a trial whose file is in the empty namespace shop, and doesn't exist.
func newShop(t *testing.T) trial {
	t.Parallel()
	r := trial{newRegistryRig(t), keyIn("shop", "a.yaml")}
	r.create("shop")
	return r
}

func (r trial) create(id string) {
	_, err := r.Namespaces.Create(r.t.Context(), r.as("admin"), NamespaceChange{ID: id, Name: id}, false)
	r.must(err)
}

func TestDeletionKeepsProtectionsAndEndsTheRest(t *testing.T) {
	r := newShop(t)
	ctx, admin := t.Context(), r.as("admin")
	r.create("before")
	r.create("after")
	r.scheduleDue("rw", put(r.k, "a: 1"))
	_, err := r.Namespaces.SaveSettings(ctx, admin, "shop", NamespaceSettings{
		Production: new(true), Approval: new(true), PreselectRollout: new(true),
		Stage: &StageOrder{Previous: new("before")},
		Access: review.AccessChange{
			Exempt: []string{"dubbo"}, Networks: []string{"10.0.0.0/8"}, PublicMCP: new(true),
			RequireRollout: new(true), RequireTest: new(true),
		},
	})
	r.must(err)
	r.must(r.Stages.SetPrevious(ctx, admin, "after", new("shop")))
	r.must(r.d.Configs.SetCapacity(ctx, journal.Actor{}, "shop", "", config.CapacityLimits{Quota: new(int64(5)), MaxSize: new(int64(99))}))
	service, instance := naming.Key{Namespace: "shop", Group: "g", Name: "orders"}, naming.InstanceID{IP: "127.0.0.1", Port: 80}
	provider := r.d.Naming.Open(naming.Client{ID: "provider"}, nil)
	r.must(provider.Register(service, naming.Instance{IP: instance.IP, Port: instance.Port, Weight: 1, Healthy: true, Enabled: true}))
	r.must(r.d.Naming.Overrides.Set(ctx, naming.Actor{}, service, instance, naming.Patch{Enabled: new(false)}))
	provider.Deregister(service)
	before := r.Namespaces.policies("shop")

	preview, err := r.Namespaces.Remove(ctx, admin, "shop", DeleteOptions{DryRun: true})
	r.must(err)
	done, err := r.Namespaces.Remove(ctx, admin, "shop", DeleteOptions{Preview: preview.Preview()})
	r.must(err)
	const ends = "exemptions from approval (dubbo); public MCP list; request 1 by rw (scheduled for 2027-01-15T09:00:00Z); " +
		"link to the previous stage before; link to the next stage after; overrides of instances (1)"
	if got := strings.Join(textsOf(done.Ends), "; "); got != ends || !slices.Equal(done.Stays, preview.Stays) {
		t.Errorf("ended %s\nwant  %s\nkept %v, previewed %v", got, ends, done.Stays, preview.Stays)
	}
	if want := []string{"rw", "rwe", "v", "vw", "w"}; !slices.Equal(done.Users, want) {
		t.Errorf("the users are %v, want %v", done.Users, want)
	}

	r.create("shop")
	after := r.Namespaces.policies("shop")
	for _, p := range policy.List {
		if p.ID == "twoFactor" { // belongs to the server
			continue
		}
		isNamed := slices.ContainsFunc(slices.Concat(done.Ends, done.Stays), func(ref Reference) bool { return ref.Name == p.ID })
		want := p.Describe(before)
		if p.Effect == policy.Opens {
			want = p.Describe(policy.Values{})
		}
		if !isNamed || p.Describe(after) != want {
			t.Errorf("%s is %q in the new namespace, want %q; it was named: %v", p.ID, p.Describe(after), want, isNamed)
		}
	}
	if left := r.Namespaces.PreviewDeletion(admin, "shop").Ends; left != nil {
		t.Errorf("the new namespace has inherited %v", left)
	}
}

func TestDeletionEndsOnlyWhatWasShown(t *testing.T) {
	r := newShop(t)
	shown := r.Namespaces.PreviewDeletion(r.as("admin"), "shop")
	r.scheduleDue("rw", put(r.k, "a: 1"))
	_, err := r.Namespaces.Remove(t.Context(), r.as("admin"), "shop", DeleteOptions{Preview: shown.Preview()})
	r.wantCode(err, CodeNotAsShown)
	r.wantSchedule("after a refused deletion", review.Published, 0)
}

// interrupted is a journal that runs a function before the first action on a request.
type interrupted struct {
	journal.Journal
	before func()
}

func (j *interrupted) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	if before := j.before; before != nil && cmd.Kind == review.KindAct {
		j.before = nil
		before()
	}
	return j.Journal.Submit(ctx, cmd)
}

func TestScheduleDoesNotBringNamespaceBack(t *testing.T) {
	t.Run("it is due after the deletion", func(t *testing.T) {
		r := newShop(t)
		r.scheduleDue("rw", put(r.k, "a: 1"))
		read := r.d.Requests.Get(1)
		_, err := r.Namespaces.Remove(t.Context(), r.as("admin"), "shop", DeleteOptions{IfEmpty: true})
		r.must(err)
		r.create("shop")
		if err := r.Requests.publish(t.Context(), Caller{}, read); err == nil || r.d.Configs.CountIn("shop") != 0 {
			t.Errorf("publishing the schedule as it was read got %v, and left %d files", err, r.d.Configs.CountIn("shop"))
		}
	})
	t.Run("it is published during the deletion", func(t *testing.T) {
		r := newShop(t)
		r.scheduleDue("rw", put(r.k, "a: 1"))
		r.useJournal(&interrupted{r.journal, func() { r.wantSchedule("during the deletion", review.Published, 0) }})
		_, err := r.Namespaces.Remove(t.Context(), r.as("admin"), "shop", DeleteOptions{IfEmpty: true})
		if fault.KindOf(err) != fault.Conflict || !r.d.Namespaces.Created("shop") {
			t.Errorf("the deletion returned %v, want a conflict that leaves the namespace", err)
		}
	})
	t.Run("the deletion has missed it", func(t *testing.T) {
		r := newShop(t)
		r.scheduleDue("rw", put(r.k, "a: 1"))
		_, err := r.d.Namespaces.Remove(t.Context(), journal.Actor{}, "shop")
		r.must(err)
		r.wantSchedule("after the deletion", review.Failed, 0)
	})
	t.Run("the namespace was never created", func(t *testing.T) {
		r := newShop(t)
		r.scheduleDue("rw", put(keyIn("other", "a.yaml"), "a: 1"))
		_, err := r.Namespaces.Remove(t.Context(), r.as("admin"), "other", DeleteOptions{})
		r.must(err)
		r.wantSchedule("after a deletion of nothing", review.Published, 0)
	})
}

func TestDeletionEndsPermissionsOfEmptyNamespace(t *testing.T) {
	for _, tt := range []struct {
		name                    string
		hasConfig, withoutLogin bool
	}{{name: "empty"}, {name: "without a login", withoutLogin: true}, {name: "with a configuration", hasConfig: true}} {
		t.Run(tt.name, func(t *testing.T) {
			r := newShop(t)
			ctx, accounts, by, caller := t.Context(), r.d.Users.Accounts, auth.Actor{User: "admin"}, r.as("admin")
			own := auth.Grants{NewRoles: []string{"team"}, Levels: []auth.Level{{Namespace: "shop", Action: "rw"}}}
			r.must(accounts.AddUserWith(ctx, by, "dave", "correct horse battery staple", own))
			for _, resource := range []string{"shop:g:config/*", "shop:*", "shop2:*:*", "shop-*:*:*"} {
				_, err := accounts.Permit(ctx, by, false, auth.Permission{Role: "team", Resource: resource, Action: "r"})
				r.must(err)
			}
			if tt.hasConfig {
				r.scheduleDue("rw", put(r.k, "a: 1"))
				r.wantSchedule("before the deletion", review.Published, 0)
			}
			if tt.withoutLogin {
				caller = Caller{d: r.d, mode: anonymous}
			}
			done, err := r.Namespaces.Remove(ctx, caller, "shop", DeleteOptions{})
			r.must(err)
			r.create("shop")

			dave := r.d.Users.User("dave")
			got := fmt.Sprint(dave.Roles, len(r.d.Users.PermissionsOf(dave)), r.d.Users.AccessOf(dave).SeesNamespace("shop"),
				r.Namespaces.Holders(r.as("admin"), "shop"), textsOf(done.Ends), slices.Contains(done.Users, "dave"))
			want := "[team] 2 false [] [permissions (3)] false"
			if tt.hasConfig {
				want = "[shop-editor team] 5 true [dave] [] true"
			}
			if got != want {
				t.Errorf("dave's roles, permissions and access, the holders, what ended, and whether he was named:\n%s, want\n%s", got, want)
			}
		})
	}
}
