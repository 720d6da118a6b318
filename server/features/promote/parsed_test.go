package promote

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

// The merge, the warnings and the dry run read five texts for each file: the source, and the old and the new target with and without
// secrets. Allocations count that work, whatever the speed of the machine.
func TestStepsOfPromotionShareTheirParses(t *testing.T) {
	const files, mostParses = 12, 14
	content := func(size int) string {
		var text strings.Builder
		fmt.Fprintf(&text, "db:\n  password: Tq7mZ4vRk2\n  size: %d\n", size)
		for i := range 300 {
			fmt.Fprintf(&text, "option-%d: value %d\n", i, i)
		}
		return text.String()
	}
	p := newPipeline(t, "prod")
	for i := range files {
		name := fmt.Sprintf("f%d.yaml", i)
		p.publish("prod", name, content(i))
		p.publish("test", name, content(i))
		p.publish("test", name, content(i+100))
	}
	text := []byte(content(0))
	parse := testing.AllocsPerRun(1, func() { format.Check(format.YAML, text) })
	check := testing.AllocsPerRun(1, func() {
		plan, err := p.Promotions.CheckRelease(t.Context(), p.admin, toProd())
		p.must(err)
		if got := len(plan.Targets[0].changes()); got != files {
			t.Fatalf("changes = %d, want %d", got, files)
		}
	})
	if got := check / files / parse; got > mostParses {
		t.Errorf("the dry run allocates as much as %.1f syntax checks for each file, want at most %d", got, mostParses)
	}
}
