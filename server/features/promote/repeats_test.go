package promote

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestRepeatedPromotionAcceptsOnlyWhatItHasDone(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	deployer := p.addUser("deployer", map[string]string{"test": "v", "prod": "vw"})
	p.publish("prod", "b.yaml", "same: 1\nold: 1\ndb: prod-db\nroutes: [{id: a}]\n")
	p.publish("test", "b.yaml", "same: 1\nold: 1\ndb: one\nroutes: [{id: a}]\n")
	p.publish("test", "b.yaml", "same: 1\ndb: two\nroutes: [{id: a}, {id: n}]\nhost: 10.0.0.1\nurl: http://t\npassword: one-1\n")
	p.publish("test", "new.yaml", "y: 1\n")
	password := NamedChoice{Key: "password", Value: new("two-2")}
	choices := []NamedChoice{
		{Key: "host"}, {Key: "old"}, {Key: "routes[n]"}, {Key: "db", Skip: true}, {File: "new.yaml"}, {Key: "url", Value: new("http://p")},
	}
	p.expectLeft(p.promote(toProd(append(choices, password)...)), "")
	if again := p.promote(toProd(append(choices, password)...)); again.State != "" {
		t.Errorf("got the state %q for the repeat, want none", again.State)
	}
	_, err := p.Promotions.Release(t.Context(), deployer, toProd(choices...), "")
	p.must(err)

	_, err = p.Promotions.Release(t.Context(), deployer, toProd(password), "")
	p.expectFault("a right guess of a secret", err, fault.NotFound, "is not pending")
	for _, n := range []NamedChoice{
		{Key: "hots"}, {Key: "same"}, {Key: "db"}, {Key: "url"}, {Key: "same", Skip: true}, {Key: "host", Keep: true},
		{Key: "url", Value: new("http://other")}, {Key: "password", Value: new("three-3")},
	} {
		_, err := p.Promotions.Release(t.Context(), p.admin, toProd(n), "")
		p.expectFault(n.String(), err, fault.NotFound, "is not pending")
	}
}

func TestRepeatedRequestIsNotCalledStale(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	anna := p.addUser("anna", map[string]string{"test": "v", "prod": "vw"})
	p.publish("test", "a.yaml", "x: 4\nz: 2\npassword: one-1\n")
	p.must(p.Requests.SetPolicy(t.Context(), p.admin, "prod", true))
	password := NamedChoice{Key: "password", Value: new("two-2")}
	p.promote(toProd(password))
	for _, c := range []struct {
		name    string
		byAnna  bool
		choices []NamedChoice
		warns   bool
	}{
		{name: "the same changes", choices: []NamedChoice{password}},
		{name: "other changes", choices: []NamedChoice{password, {Key: "z", Skip: true}}, warns: true},
		{name: "a right guess of a secret", byAnna: true, choices: []NamedChoice{password}, warns: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			caller := p.admin
			if c.byAnna {
				caller = anna
			}
			plan, err := p.Promotions.CheckRelease(t.Context(), caller, toProd(c.choices...))
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(plan.Targets[0].Warnings, "\n"); strings.Contains(got, "becomes stale") != c.warns {
				t.Errorf("got the warnings %q, want one about a stale request: %t", got, c.warns)
			}
		})
	}
}

func TestWarningAboutOwnRequestConfirmsNoGuess(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	anna := p.addUser("anna", map[string]string{"test": "v", "prod": "vw"})
	p.publish("prod", "a.yaml", "x: 3\npassword: two-2\n")
	p.publish("test", "a.yaml", "x: 3\npassword: one-1\n")
	p.publish("test", "a.yaml", "x: 3\npassword: one-2\n")
	p.publish("test", "a.yaml", "x: 4\npassword: one-2\n")
	p.must(p.Requests.SetPolicy(t.Context(), p.admin, "prod", true))
	_, err := p.Promotions.Release(t.Context(), anna, toProd(), "")
	p.must(err)
	p.flush()
	plan, err := p.Promotions.CheckRelease(t.Context(), anna, toProd(NamedChoice{File: "a.yaml", Key: "password", Value: new("two-2")}))
	p.must(err)
	if got := strings.Join(plan.Targets[0].Warnings, "\n"); !strings.Contains(got, "becomes stale") {
		t.Errorf("got the warnings %q for a right guess, want one about a stale request, as for a wrong guess", got)
	}
}

func TestRepeatedValueForOneFileWritesNothing(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("test", "b.yaml", "host: r.test.internal\nworkers: 4\n")
	withHost := func(host string) Release {
		return toProd(NamedChoice{File: "b.yaml"}, NamedChoice{File: "b.yaml", Key: "host", Value: &host})
	}
	p.promote(withHost("r.prod.internal"))
	first := p.lastChange(keyIn("prod", "b.yaml"))
	again := p.promote(withHost("r.prod.internal"))
	if last := p.lastChange(keyIn("prod", "b.yaml")); again.State != "" || last != first {
		t.Errorf("after the repeat, the state is %q and the last change %d, want no state and still %d", again.State, last, first)
	}
	p.promote(withHost("r2.prod.internal"))
	if got, want := p.text(keyIn("prod", "b.yaml")), "host: r2.prod.internal\nworkers: 4\n"; got != want {
		t.Errorf("content after another value = %q, want %q", got, want)
	}
}
