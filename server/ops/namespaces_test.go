package ops

import (
	"context"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

func TestNewPreProductionIsNoProduction(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	admin := r.CallerOf(r.d.Users.User("admin"), Origin{Via: journal.ByConsole})
	want := func(id string, production bool) {
		t.Helper()
		if got := r.Namespaces.IsProduction(id); got != production {
			t.Errorf("%s with the name %s is production: %v, want %v", id, r.Namespaces.NameOf(id), got, production)
		}
	}
	for id, name := range map[string]string{"pre-prod": "pre-prod", "a": "Non-prod", "live": "Shop"} {
		_, err := r.Namespaces.Create(ctx, admin, NamespaceChange{ID: id, Name: name}, false)
		r.must(err)
		want(id, id == "live")
	}
	_, err := r.Namespaces.Update(ctx, admin, NamespaceChange{ID: "a", Name: "Production"})
	r.must(err)
	want("a", true)

	_, err = r.Namespaces.Create(ctx, r.as("admin"), NamespaceChange{ID: "scripted-pre-prod", Name: "Rehearsal"}, false)
	r.must(err)
	want("scripted-pre-prod", false)

	r.must(r.d.Namespaces.Create(ctx, journal.Actor{}, "old-pre-prod", "Old", "")) // stored without a mark for production
	_, err = r.Namespaces.Update(ctx, admin, NamespaceChange{ID: "old-pre-prod", Name: "Staging"})
	r.must(err)
	want("old-pre-prod", true)
}

func TestRemoveEmptySeesConfigurationOfAnotherNode(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	_, err := r.Namespaces.Create(ctx, r.as("admin"), NamespaceChange{ID: "a", Name: "Shop"}, false)
	r.must(err)
	r.d.Strong = func(ctx context.Context) error {
		key := config.Key{Namespace: "a", Group: "g", DataID: "app.yml"}
		_, err := r.d.Configs.Publish(ctx, journal.Actor{}, config.PublishRequest{Key: key, Content: []byte("a: 1")})
		return err
	}
	_, err = r.Namespaces.Remove(ctx, r.as("admin"), "a", DeleteOptions{IfEmpty: true})
	if fault.KindOf(err) != fault.Conflict || r.Namespaces.NameOf("a") != "Shop" {
		t.Errorf("Remove returned %v and left the name %q, want a conflict and Shop", err, r.Namespaces.NameOf("a"))
	}
}

// approvalOutage is a journal that fails to store approval policies.
type approvalOutage struct{ journal.Journal }

func (j approvalOutage) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	if cmd.Kind == review.KindPolicy {
		return journal.Result{}, fault.New(fault.Unavailable, "no leader")
	}
	return j.Journal.Submit(ctx, cmd)
}

func TestSaveSettingsSaysHowFarItGot(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	admin := r.as("admin")
	_, err := r.Namespaces.Create(ctx, admin, NamespaceChange{ID: "a", Name: "Shop"}, false)
	r.must(err)
	p, err := r.Namespaces.SaveSettings(ctx, admin, "a", NamespaceSettings{Name: new("Store"), Access: review.AccessChange{Networks: []string{"office"}}})
	if fault.KindOf(err) != fault.Invalid || r.Namespaces.NameOf("a") != "Shop" {
		t.Errorf("an invalid network returned %+v and %v, want a refusal that stores nothing", p, err)
	}

	settings := NamespaceSettings{Name: new("Store"), Production: new(true), Approval: new(true)}
	r.d.Requests.Use(approvalOutage{r.journal}, r.db)
	p, err = r.Namespaces.SaveSettings(ctx, admin, "a", settings)
	if err == nil || !slices.Equal(p.Saved, []SettingsPart{PartDetails, PartProduction}) || p.Failed != PartApproval {
		t.Errorf("the interrupted save returned %+v and %v, want the details and the mark saved, and the approval failed", p, err)
	}
	r.d.Requests.Use(r.journal, r.db)
	if _, err := r.Namespaces.SaveSettings(ctx, admin, "a", settings); err != nil || !r.Requests.Requires("a") {
		t.Errorf("the repeat returned %v, want it to require the approval", err)
	}
}
