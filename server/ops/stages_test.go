package ops

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
)

func TestStoredOrderOverridesTheNames(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.inUse = nil
	for _, id := range []string{"prod", "prod-eu", "test"} {
		r.must(r.d.Namespaces.Create(t.Context(), journal.Actor{}, id, id, ""))
	}
	order := func() (text string) {
		for _, info := range r.Stages.List(r.as("admin")) {
			text += fmt.Sprintf("%s>%s ", info.Previous, info.Stage)
		}
		return text
	}
	for _, c := range []struct {
		namespace string
		previous  *string
		want      string
	}{
		{"prod", new("prod-eu"), ">test test>prod-eu prod-eu>prod "},
		{"prod-eu", new("prod"), "cycle"},
		{"test", new("prod"), ">prod-eu prod-eu>prod prod>test "},
		{"test", nil, ">test test>prod-eu prod-eu>prod "},
		{"prod", new(""), ">prod >test test>prod-eu "},
		{"prod", new("none"), "not found"},
	} {
		err := r.Stages.SetPrevious(t.Context(), r.System(), c.namespace, c.previous)
		if got := order(); err == nil && got != c.want || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %q, %v, want %q", c.namespace, got, err, c.want)
		}
	}
}
