package approval

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// do executes a step on request 1, which changes prod to "new".
func (r *rig) do(step string) (err error) {
	ctx := r.t.Context()
	switch step {
	case "approve", "reject":
		_, err = r.Review(ctx, bob, 1, step == "approve", "")
	case "approve own":
		_, err = r.Review(ctx, alice, 1, true, "")
	case "publish":
		_, err = r.Publish(ctx, alice, 1)
	case "withdraw", "cancel", "schedule":
		_, err = r.Act(ctx, alice, 1, review.Action{Name: step, PublishMs: r.now.Now().Add(time.Hour).UnixMilli()})
	case "hot fix":
		err = r.write("erin", publish(prod, "fixed"))
	case "an hour":
		r.now.Add(time.Hour)
	case "tick":
		err = r.tick(1)
	default:
		r.t.Fatalf("unknown step %q", step)
	}
	return err
}

func TestStatesOfARequest(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		steps   []string // all but the last succeed
		last    outcome
		status  review.Status
		content string
	}{
		"approving doesn't publish":     {[]string{"approve", "tick"}, ok, review.Approved, "old"},
		"published":                     {[]string{"approve", "publish"}, ok, review.Published, "new"},
		"not approved":                  {[]string{"publish"}, wrongState, review.Open, "old"},
		"approved by its author":        {[]string{"approve own"}, outcome{fault.Denied, review.CodeAuthor}, review.Open, "old"},
		"approved twice":                {[]string{"approve", "approve"}, wrongState, review.Approved, "old"},
		"rejected":                      {[]string{"reject", "publish"}, wrongState, review.Rejected, "old"},
		"rejected after the approval":   {[]string{"approve", "reject", "publish"}, wrongState, review.Rejected, "old"},
		"withdrawn":                     {[]string{"approve", "withdraw", "publish"}, wrongState, review.Withdrawn, "old"},
		"approved after the withdrawal": {[]string{"withdraw", "approve"}, wrongState, review.Withdrawn, "old"},
		"used twice":                    {[]string{"approve", "publish", "hot fix", "publish"}, wrongState, review.Published, "fixed"},
		"changed before the approval":   {[]string{"hot fix", "approve"}, stale, review.Stale, "fixed"},
		"changed after the approval":    {[]string{"approve", "hot fix", "publish"}, stale, review.Stale, "fixed"},
		"the leader notices a change":   {[]string{"hot fix", "tick"}, ok, review.Stale, "fixed"},
		"scheduled without an approval": {[]string{"schedule"}, wrongState, review.Open, "old"},
		"not yet due":                   {[]string{"approve", "schedule", "tick"}, ok, review.Scheduled, "old"},
		"due":                           {[]string{"approve", "schedule", "an hour", "tick"}, ok, review.Published, "new"},
		"due, but changed":              {[]string{"approve", "schedule", "hot fix", "an hour", "tick"}, ok, review.Stale, "fixed"},
		"schedule cancelled":            {[]string{"approve", "schedule", "cancel", "an hour", "tick"}, ok, review.Approved, "old"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := start(t)
			_, err := r.ask("alice", Draft{Items: []config.SetItem{publish(prod, "new")}})
			for _, step := range c.steps {
				r.must(err)
				err = r.do(step)
			}
			r.returned(err, c.last)
			r.expect(1, c.status, prod, c.content)
		})
	}
}

func TestRequestIsPublishedWholeOrNotAtAll(t *testing.T) {
	t.Parallel()
	r := start(t)
	created := config.Key{Namespace: "prod", Group: "g", DataID: "created"}
	changes := func() []config.SetItem {
		return []config.SetItem{publish(prod, "new"), {Remove: prodB}, publish(created, "first")}
	}
	id := r.approved(changes()...)
	r.must(r.write("erin", publish(prodB, "fixed")))
	_, err := r.Publish(t.Context(), alice, id)
	r.returned(err, stale)
	for k, content := range map[config.Key]string{prod: "old", prodB: "fixed", created: ""} {
		r.expect(id, review.Stale, k, content)
	}

	id = r.approved(changes()...)
	_, err = r.Publish(t.Context(), bob, id)
	r.must(err)
	for k, content := range map[config.Key]string{prod: "new", prodB: "", created: "first"} {
		r.expect(id, review.Published, k, content)
	}
	versions, err := r.cfg.Configs.Versions.List(t.Context(), prod, 0, 1)
	r.must(err)
	if v := versions[0]; v.User != "alice" || v.Request != id || v.Set != r.Get(id).Set || v.Set == "" {
		t.Errorf("the history has %+v, want the author, the request and its change set", v)
	}
}

func TestOnlyPermanentFaultsCloseARequest(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fault  *fault.Error
		status review.Status
	}{
		"no leader":       {fault.New(fault.Unavailable, "no leader"), review.Approved},
		"queue full":      {fault.New(fault.Limited, "too many writes"), review.Approved},
		"quota":           {fault.New(fault.Limited, "quota reached").WithCode("quota"), review.Failed},
		"violates a rule": {fault.New(fault.Invalid, "violates a rule"), review.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := start(t)
			id := r.approved(publish(prod, "new"))
			r.invalid = c.fault
			_, err := r.Publish(t.Context(), alice, id)
			r.returned(err, outcome{c.fault.Kind, c.fault.Code})
			r.expect(id, c.status, prod, "old")
		})
	}
}

// A node can stop between publishing the changes and closing the request.
func TestInterruptedPublishIsCompletedWithoutRepeatingIt(t *testing.T) {
	t.Parallel()
	for _, step := range []string{"publish", "tick"} {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			r := start(t)
			id := r.approved(publish(prod, "new"))
			r.refuse = func(cmd journal.Command) error {
				if cmd.Kind == review.KindAct {
					return fault.New(fault.Unavailable, "no leader")
				}
				return nil
			}
			r.returned(r.do("publish"), outcome{kind: fault.Unavailable})
			r.expect(id, review.Approved, prod, "new")

			r.refuse = nil
			r.must(r.do("hot fix"))
			r.must(r.do(step))
			r.expect(id, review.Published, prod, "fixed")
		})
	}
}

func TestScheduleWithoutApprovalNeedsThePermissionsWhenItIsDue(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		user      string
		key       config.Key
		meanwhile func(*rig)
		status    review.Status
		content   string
	}{
		"unchanged": {"alice", dev, func(*rig) {}, review.Published, "new"},
		"emergency": {"erin", prod, func(*rig) {}, review.Published, "new"},
		"may no longer write": {"alice", dev, func(r *rig) {
			r.permit(true, "writer", auth.ReadWrite)
		}, review.Failed, "old"},
		"lost the permission for emergencies": {"erin", prod, func(r *rig) {
			r.permit(true, "on-call", auth.Emergency)
		}, review.Failed, "old"},
		"deleted": {"alice", dev, func(r *rig) {
			r.must(r.cfg.Users.Accounts.RemoveUser(r.t.Context(), admin, "alice"))
		}, review.Failed, "old"},
		"approval is now required": {"alice", dev, func(r *rig) {
			r.must(r.SetPolicy(r.t.Context(), bob, dev.Namespace, true))
		}, review.Failed, "old"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := start(t)
			request, err := r.ask(c.user, Draft{Direct: true, PublishMs: r.now.Now().Add(time.Hour).UnixMilli(), Items: []config.SetItem{publish(c.key, "new")}})
			r.must(err)
			c.meanwhile(r)
			r.now.Add(time.Hour)
			r.must(r.tick(request.ID))
			r.expect(request.ID, c.status, c.key, c.content)
		})
	}
}
