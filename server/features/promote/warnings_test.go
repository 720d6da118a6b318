package promote

import (
	"slices"
	"testing"
)

func TestPlanWarnsOnlyOfWhatItAddsToTheTarget(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("prod", "b.json", "{\n\"Cache\": {\n\"TTL\": 1\n},\n\"old\": 1,\n\"OLD\": 2\n}")
	p.publish("test", "b.json", `{"Cache": {}}`)
	p.publish("test", "b.json", `{"Cache": {"Ttl": 2}}`)
	plan, err := p.Promotions.PlanRelease(t.Context(), p.admin, toProd())
	p.must(err)
	want := []string{"b.json: line 4: key Ttl differs from the one in line 3 only in case or nesting: .NET rejects a file with both"}
	if got := plan.Targets[0].Warnings; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
