package resource

import (
	"strings"
	"testing"
)

func TestCopiedTagsHaveOnlyMarksOfTarget(t *testing.T) {
	for _, c := range []struct{ name, original, target, want string }{
		{name: "default mark", original: "web,apply", want: "web"},
		{name: "declared mark", original: "git,web,apply:git", want: "web"},
		{name: "similar tags", original: "git,applying", want: "git,applying"},
		{name: "marked target", original: "web,apply", target: "old,git,apply:git", want: "web,git,apply:git"},
		{name: "same marks keep their order", original: "apply,web", target: "apply,web", want: "apply,web"},
		{name: "no room", original: "a,b,c,d,e", target: "apply", want: "a,b,c,d,e"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := strings.Join(CopiedTags(SplitList(c.original), SplitList(c.target)), ","); got != c.want {
				t.Errorf("copying %q over %q gives %q, want %q", c.original, c.target, got, c.want)
			}
		})
	}
}
