package promote

import (
	"fmt"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
)

func TestNameWithoutAFileOverwritesNoHotFixElsewhere(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("prod", "b.yaml", "x: 3\n")
	p.publish("test", "b.yaml", "x: 3\n")
	p.publish("prod", "b.yaml", "x: 9\n")
	p.publish("test", "b.yaml", "x: 5\n")
	p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	r := toProd(NamedChoice{Key: "x"})
	r.Only = true
	p.expectLeft(p.promote(r), "b.yaml:x")
	p.expectText("prod", "a.yaml", "x: 5\nz: 1\n")
	p.expectText("prod", "b.yaml", "x: 9\n")
	p.expectLeft(p.promote(r), "") // now the name has only one file
	p.expectText("prod", "b.yaml", "x: 5\n")
}

func TestOverwritingLinesNeedsConsent(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("prod", "site.txt", "prod\n-\nold\n")
	p.publish("test", "site.txt", "qa\n-\nold\n")
	p.publish("test", "site.txt", "qa\n-\nnew\n")
	p.promote(toProd())
	_, err := p.Promotions.Release(t.Context(), p.admin, toProd(NamedChoice{File: "site.txt"}), "")
	p.expectFault("without consent", err, fault.Invalid, "agree to overwrite")
	p.expectText("prod", "site.txt", "prod\n-\nnew\n")
	p.promote(toProd(NamedChoice{File: "site.txt", Overwrite: true}))
	p.expectText("prod", "site.txt", "qa\n-\nnew\n")
}

func TestKeptLinesDontComeAlong(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("prod", "site.txt", "a\n-\nb\n")
	p.publish("test", "site.txt", "a\n-\nb\n")
	p.publish("test", "site.txt", "debug\n-\nb\n")
	p.promote(toProd(NamedChoice{File: "site.txt", Keep: true}))
	p.expectOpen(testToProd, "")
	later := p.publish("test", "site.txt", "debug\n-\nc\n")
	r := toProd()
	p.expectLeft(p.promote(r), "site.txt")
	r.Changes = []int64{later}
	p.promote(r)
	p.expectText("prod", "site.txt", "a\n-\nc\n")
}

func TestKeepAppliesEachChoiceToItsOwnFile(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("prod", "b.yaml", "x: 3\nz: 1\n")
	p.publish("test", "b.yaml", "x: 3\nz: 1\n")
	p.publish("test", "a.yaml", "x: 5\nz: 2\n")
	p.publish("test", "b.yaml", "x: 5\nz: 2\n")
	keep := func(choices ...NamedChoice) {
		_, err := p.Promotions.KeepNamed(t.Context(), p.admin, toProd(choices...))
		p.must(err)
	}
	keep(NamedChoice{File: "a.yaml", Key: "x"}, NamedChoice{File: "b.yaml", Key: "z"})
	p.expectOpen(testToProd, "a.yaml:z b.yaml:x")
	keep(NamedChoice{File: "a.yaml", Key: "x", Skip: true}, NamedChoice{File: "b.yaml", Key: "x"})
	p.expectOpen(testToProd, "a.yaml:x a.yaml:z")
}

func TestChangeIsPromotedOnceNoKeyIsOpen(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod", "prod-eu")
	change := p.publish("test", "a.yaml", "x: 5\nz: 2\n")
	promotions := func() int {
		outcomes, err := p.Outcomes.OfIDs(t.Context(), p.admin, []int64{change}, true)
		p.must(err)
		return len(outcomes[0].Promoted)
	}
	p.promote(toProd(NamedChoice{Key: "z", Skip: true}))
	p.promote(Release{Targets: []stages.Stage{stages.Parse("prod-eu")}})
	if n := promotions(); n != 1 {
		t.Errorf("with an open key in one of two targets, it has %d promotions", n)
	}
	p.promote(toProd(NamedChoice{Key: "z", Keep: true}))
	if n := promotions(); n != 2 {
		t.Errorf("without open keys, it has %d promotions", n)
	}
}

func TestListOfALargeReleaseHasNoContents(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	hasContents := func(plan *ReleasePlan) bool { return len(plan.Targets[0].Planned[0].Change.Content) > 0 }
	p.addFiles("test", maxListedChanges)
	small, err := p.Promotions.ListRelease(t.Context(), p.admin, toProd())
	p.must(err)
	p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	large, err := p.Promotions.ListRelease(t.Context(), p.admin, toProd())
	p.must(err)
	planned, err := p.Promotions.PlanRelease(t.Context(), p.admin, toProd())
	p.must(err)
	if !hasContents(small) || hasContents(large) || !hasContents(planned) {
		t.Errorf("contents: small list %t, large list %t, plan %t", hasContents(small), hasContents(large), hasContents(planned))
	}
	if large.ID != planned.ID {
		t.Errorf("the list has the ID %s, and the plan %s", large.ID, planned.ID)
	}
}

func TestFileWaitsUntilItsHiddenValueIsGiven(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("test", "a.yaml", "x: 5\nz: 1\npassword: Test-only-1\n")
	p.publish("test", "b.yaml", "n: 1\n")
	p.expectLeft(p.promote(toProd()), "a.yaml:password")
	p.expectText("prod", "b.yaml", "n: 1\n")

	plan, err := p.Promotions.Release(t.Context(), p.admin, toProd(NamedChoice{Key: "password"}), "")
	p.must(err)
	p.expectFault("named without a value", plan.Targets[0].Err, fault.Invalid, "enter the target's value")

	var value *string
	r := toProd()
	r.Choose = func(_ stages.Stage, f *FileDifferences) (all []Choice) {
		for _, k := range f.Keys {
			if k.Key == "password" {
				all = append(all, Choice{File: f.Source.Key, ID: k.ID, Decision: Take, Value: value})
			}
		}
		return all
	}
	p.expectLeft(p.promote(r), "a.yaml:password")
	p.expectText("prod", "a.yaml", "x: 3\nz: 1\n")
	value = new("Own-1")
	p.expectLeft(p.promote(r), "")
	p.expectText("prod", "a.yaml", "x: 5\nz: 1\npassword: Own-1\n")
}

func TestReleaseRefusesAStalePlan(t *testing.T) {
	t.Parallel()
	for _, changed := range []string{"test", "prod"} {
		t.Run(changed, func(t *testing.T) {
			t.Parallel()
			p := newPipeline(t, "prod")
			p.publish("test", "a.yaml", "x: 5\nz: 1\n")
			stale, err := p.Promotions.PlanRelease(t.Context(), p.admin, toProd())
			p.must(err)
			p.publish(changed, "a.yaml", p.text(keyIn(changed, "a.yaml"))+"y: 2\n")
			before := p.text(keyIn("prod", "a.yaml"))
			_, err = p.Promotions.Release(t.Context(), p.admin, toProd(), stale.ID)
			p.expectFault("release", err, fault.Conflict, "since the preview")
			p.expectText("prod", "a.yaml", before)

			current, err := p.Promotions.PlanRelease(t.Context(), p.admin, toProd())
			p.must(err)
			_, err = p.Promotions.Release(t.Context(), p.admin, toProd(), current.ID)
			p.must(err)
			p.expectText("prod", "a.yaml", "x: 5\nz: 1\ny: 2\n")
		})
	}
}

func TestReleaseRespectsPermissionsAndApprovalOfEachTarget(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod", "prod-eu", "prod-us")
	ctx := t.Context()
	anna := p.addUser("anna", map[string]string{"test": "v", "prod": "vw", "prod-eu": "vw", "prod-us": "v"})
	p.must(p.Requests.SetPolicy(ctx, p.admin, "prod", true))
	p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	plan, err := p.Promotions.Release(ctx, anna, Release{PendingQuery: PendingQuery{From: testToProd.From}}, "")
	p.must(err)
	var states []string
	for _, target := range plan.Targets {
		states = append(states, fmt.Sprint(target.To, " ", target.State))
	}
	if want := []string{"prod requested", "prod-eu published", "prod-us refused"}; !slices.Equal(states, want) {
		t.Fatalf("got %q, want %q", states, want)
	}
	p.expectText("prod", "a.yaml", "x: 3\nz: 1\n")
	p.expectText("prod-eu", "a.yaml", "x: 5\nz: 1\n")
	p.expectText("prod-us", "a.yaml", "x: 3\nz: 1\n")

	for _, action := range []string{review.ActApprove, ops.ActPublish} {
		_, err := p.Requests.Act(ctx, p.admin, plan.Targets[0].Request, review.Action{Name: action})
		p.must(err)
	}
	p.flush()
	p.expectText("prod", "a.yaml", "x: 5\nz: 1\n")
	p.expectOpen(testToProd, "")
}

func TestTitleOfARequestCoversAllItsFiles(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.must(p.Requests.SetPolicy(t.Context(), p.admin, "prod", true))
	p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	p.publish("test", "new.yaml", "n: 1\n")
	request, err := p.Requests.Get(p.admin, p.promote(toProd()).Request)
	p.must(err)
	if want := "Promoted: 2 configurations, 1 of them new"; request.Title != want {
		t.Errorf("title = %q, want %q", request.Title, want)
	}
}

func TestRequestedHasOnlyTheValuesOfTheRequest(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.must(p.Requests.SetPolicy(t.Context(), p.admin, "prod", true))
	p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	p.publish("test", "new.yaml", "n: 1\n")
	request := p.promote(toProd()).Request
	requested, err := p.Promotions.Requested(t.Context(), p.admin, request)
	p.must(err)
	expectCarried := func(want ...string) {
		t.Helper()
		d, err := p.Promotions.Compare(t.Context(), p.admin, testToProd)
		p.must(err)
		var got []string
		for _, f := range d.Files {
			if f.Request == request && requested.Carries(f.TargetKey, f.Keys) {
				got = append(got, f.TargetKey.DataID)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the request carries %q, want %q", got, want)
		}
	}
	expectCarried("a.yaml", "new.yaml")
	p.publish("test", "a.yaml", "x: 6\nz: 1\n")
	expectCarried("new.yaml")
}

func TestOriginNeedsThePermissionToViewTheSource(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	change := p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	p.promote(toProd())
	last := func(c ops.Caller) ops.Version {
		list, err := p.Configs.Versions(t.Context(), c, keyIn("prod", "a.yaml"), 0, 1)
		p.must(err)
		return list[0]
	}
	stored := last(p.admin).Origin
	origin, err := p.Stages.Origin(t.Context(), p.admin, stored)
	p.must(err)
	if origin == nil || origin.Key != keyIn("test", "a.yaml") || origin.Change == nil || origin.Change.NID != change {
		t.Errorf("an administrator gets %+v", origin)
	}

	outsider := p.addUser("outsider", map[string]string{"prod": "r"})
	origin, err = p.Stages.Origin(t.Context(), outsider, stored)
	p.must(err)
	if origin.Key != (config.Key{}) || origin.Stage != "" || origin.Change != nil || last(outsider).Origin != (config.Origin{}) {
		t.Errorf("an outsider gets %+v and %+v", origin, last(outsider))
	}
}

func TestAgainPromotesOnlyWhatTheTargetHasUndone(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	p.promote(toProd())
	undo := p.publish("prod", "a.yaml", "x: 3\nz: 1\n")
	p.publish("test", "a.yaml", "x: 5\nz: 2\n")
	p.expectOpen(testToProd, "a.yaml:z")
	r := toProd()
	r.Again, r.Changes = true, []int64{undo}
	p.promote(r)
	p.expectText("prod", "a.yaml", "x: 5\nz: 1\n")
}

func TestReleaseLimitsItsTargets(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	r := Release{PendingQuery: PendingQuery{From: testToProd.From}, Targets: slices.Repeat([]stages.Stage{testToProd.To}, MaxTargets)}
	plan, err := p.Promotions.PlanRelease(t.Context(), p.admin, r)
	p.must(err)
	if len(plan.Targets) != 1 {
		t.Errorf("a repeated target is planned %d times", len(plan.Targets))
	}
	r.Targets = append(r.Targets, testToProd.To)
	_, err = p.Promotions.PlanRelease(t.Context(), p.admin, r)
	p.expectFault("too many targets", err, fault.Invalid, "at most 100")
}

func TestValuesKeptWithFormat6StayKept(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	const before = "at: 21:00\nmost: 2_000\ntenants:\n  '[1001]': 1\n"
	p.publish("prod", "b.yaml", before)
	p.publish("test", "b.yaml", before)
	p.publish("test", "b.yaml", "at: 22:00\nmost: 3_000\ntenants:\n  '[1001]': 2\n  '[1005]': 3\n")
	kept := p.Stages.Kept(p.admin, keyIn("test", "b.yaml"), keyIn("prod", "b.yaml"))
	kept.Marks = []string{"2709336ebf50c140", "4e40b8a037c986db", "1f869020713bc39b"} // as af9413f3 stores them
	p.must(p.Stages.StoreKept(t.Context(), p.admin, kept, nil, ""))
	p.expectOpen(testToProd, "")
	_, err := p.Promotions.KeepNamed(t.Context(), p.admin, toProd(NamedChoice{Key: "tenants[1005]", Skip: true}))
	p.must(err)
	p.expectOpen(testToProd, "b.yaml:tenants[1005]")
}
