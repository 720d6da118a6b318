package ops

import (
	"context"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/notify"
)

func TestAccountsCheckTheirCaller(t *testing.T) {
	r, ctx := newRig(t), t.Context()
	for name, c := range map[string]Caller{"nobody": {}, "no login": r.CallerOf(nil, Origin{}), "rwe": r.as("rwe")} {
		_, accounts := r.Accounts.Manage(c)
		_, targets := r.Notifications.Manage(c)
		_, _, token := r.Accounts.CreateToken(ctx, c, auth.TokenRequest{Owner: "admin", Name: "ci", Access: "read"})
		for i, err := range []error{
			accounts, targets, token, c.Require(ForAdmins, ""), r.Accounts.SetPassword(ctx, c, "admin", "another long password", true),
			r.Accounts.SetPassword(ctx, c, "rwe", "another long password", false),
		} {
			if fault.KindOf(err) != fault.Denied {
				t.Errorf("%s, operation %d: %v", name, i, err)
			}
		}
		if r.Accounts.Exists(c, "admin") {
			t.Errorf("%s learns which users exist", name)
		}
	}
	if _, err := r.Accounts.CheckDirectory(ctx, r.as("w")); fault.KindOf(err) != fault.Denied {
		t.Errorf("a user who may not view checks the directory: %v", err)
	}
	deleted := r.as("v")
	admin, err := r.Accounts.Manage(r.as("admin"))
	r.must(err)
	r.must(admin.RemoveUser(ctx, admin.By, "v"))
	if _, err := r.Accounts.Own(deleted); fault.KindOf(err) != fault.Denied {
		t.Errorf("a deleted user has an account: %v", err)
	}
}

func TestGateHidesSecretsAndDoesNotAllocate(t *testing.T) {
	r := newRig(t)
	c, on := r.as("v"), auth.Resource{Namespace: "dev", Group: "g", Kind: auth.Configs, Name: "a"}
	if err := c.RequirePermission(auth.Read, on); fault.CodeOf(err) != auth.CodeMayNot {
		t.Errorf("a viewer reads secrets: %v", err)
	}
	if n := testing.AllocsPerRun(10, func() { r.must(r.as("v").RequirePermission(auth.View, on)) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
	r.d.Auth = false
	if err := r.as("w").Require(ForViewers, auth.View); err == nil {
		t.Error("an API that needs a login needs no permission while authentication is off")
	}
	r.must(r.CallerOf(r.d.Users.User("w"), Origin{Via: journal.ByConsole}).RequirePermission(auth.View, on))
}

func TestTargetsHaveNoSecrets(t *testing.T) {
	r := newRig(t)
	service, state := notify.New(r.now)
	service.Use(journaltest.New(state), nil)
	r.d.Notify = service
	targets, err := r.Notifications.Manage(r.as("admin"))
	r.must(err)
	_, err = targets.Save(t.Context(), notify.TargetEdit{
		Name: "hook", Kind: notify.Webhook, Events: &[]notify.Type{notify.NodeDown}, Secrets: notify.Secrets{URL: "https://127.0.0.1:1/token"},
	})
	r.must(err)
	if targets.Target("hook").Secrets != nil || targets.Targets()[0].Secrets != nil || service.Target("hook").Secrets == nil {
		t.Error("the secrets are returned, or are no longer stored")
	}
}

// interruptedJournal calls `before` ahead of the next command, as if another node's write had just come first.
type interruptedJournal struct {
	journal.Journal
	before func()
}

func (j *interruptedJournal) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	if before := j.before; before != nil {
		j.before = nil
		before()
	}
	return j.Journal.Submit(ctx, cmd)
}

func TestSimultaneousEditsOfTargetAreBothKept(t *testing.T) {
	r := newRig(t)
	service, state := notify.New(r.now)
	j := &interruptedJournal{Journal: journaltest.New(state)}
	service.Use(j, nil)
	r.d.Notify = service
	targets, err := r.Notifications.Manage(r.as("admin"))
	r.must(err)
	save := func(e notify.TargetEdit) {
		e.Name = "chat"
		_, err := targets.Save(t.Context(), e)
		r.must(err)
	}
	save(notify.TargetEdit{Kind: notify.Slack, Events: &[]notify.Type{notify.NodeDown}, Secrets: notify.Secrets{URL: "https://127.0.0.1:1"}})

	j.before = func() { save(notify.TargetEdit{Disabled: new(true)}) }
	save(notify.TargetEdit{Owner: new("team-a")})
	if got := targets.Target("chat"); !got.Disabled || got.Owner != "team-a" {
		t.Errorf("after two edits, the target is %+v, want it disabled and with the owner team-a", got)
	}
}
