package namespace

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
)

func TestResolveAcceptsIDsAndNames(t *testing.T) {
	s, state := New(clock.System{}, Options{Used: func() []string { return []string{"implicit"} }})
	s.Use(journaltest.New(state))
	for _, n := range [][2]string{
		{"prod", "生产"}, {"a1", "staging"}, {"a2", "prod"}, {"b1", "twice"}, {"b2", "twice"}, {"c1", "implicit"},
		{"hidden", "payments"}, {"hidden2", "staging"}, {"hidden3", "x"}, {"c2", "hidden3"},
	} {
		if err := s.Create(t.Context(), journal.Actor{}, n[0], n[1], ""); err != nil {
			t.Fatal(err)
		}
	}
	sees := func(id string) bool { return !strings.HasPrefix(id, "hidden") }
	for _, c := range []struct{ text, id, problem string }{
		{"prod", "prod", ""}, // an ID wins over a name
		{"implicit", "implicit", "using the ID implicit, which exists only because clients use it; the namespace with this name has the ID c1"},
		{"生产", "prod", ""},
		{"staging", "a1", ""}, // the other one with this name is hidden
		{"prodd", "prodd", "namespace prodd not found, did you mean prod?"},
		{"STAGING", "STAGING", "namespace STAGING not found, did you mean staging (ID a1)?"},
		{"impl", "impl", "namespace impl not found, did you mean implicit?"},
		{"payments", "payments", "namespace payments not found"},
		{"payment", "payment", "namespace payment not found"},
		{"hidden3", "hidden3", "namespace hidden3 not found or not permitted, did you mean hidden3 (ID c2)?"},
	} {
		if m, err := s.Resolve(c.text, sees); err != nil || m.ID != c.id || m.Problem() != c.problem {
			t.Errorf("%s: %s, %q, %v", c.text, m.ID, m.Problem(), err)
		}
	}
	if _, err := s.Resolve("twice", sees); fault.CodeOf(err) != CodeAmbiguous || !strings.Contains(err.Error(), "b1, b2") {
		t.Errorf("an ambiguous name: %v", err)
	}
}
