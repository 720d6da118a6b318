package check

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

func TestWebhookMustGetEachChangeInOrder(t *testing.T) {
	// A script has the letters of feedChanges, and z for the end marker. b@p is the change b with the position p.
	for _, tt := range []struct {
		name, script string
		loses        bool
		want         string
	}{
		{name: "all changes", script: "a b c d e z"},
		{name: "created after the first change", script: "b c d e z"},
		{name: "repeated message", script: "a b c b c d e z"},
		{name: "lost write", script: "a b x c d e z", loses: true},
		{name: "unknown change", script: "a b x c d e z", want: "F5"},
		{name: "repeat with another position", script: "a b c b@p d e z", want: "F5"},
		{name: "position of another change", script: "a b@e c d e z", want: "F5"},
		{name: "no position", script: "a b@ c d e z", want: "F5"},
		{name: "missing change", script: "a b d e z", want: "F5"},
		{name: "other order", script: "a b d c e z", want: "F5"},
		{name: "falls silent", script: "a b c", want: "F5"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := feedHistory("a b c d e")
			end := history.Change{Revision: 6, Kind: "config.published", File: "g/" + history.EndPrefix + "1"}
			h.Stored.Changes = append(h.Stored.Changes, end)
			if tt.loses {
				h.Faults = []*history.Fault{{Name: "db-failover", Loses: true}}
			}
			h.Hooked = []*history.Hooked{{Change: history.Change{Kind: history.Joined, Revision: 1}}}
			for word := range strings.FieldsSeq(tt.script) {
				name, position, hasPosition := strings.Cut(word, "@")
				got := &history.Hooked{Change: feedChanges[name], Position: name}
				if hasPosition {
					got.Position = position
				}
				if name == "z" {
					got.Change = end
				}
				h.Hooked = append(h.Hooked, got)
			}
			wantBrokenRules(t, h, tt.want)
		})
	}
}
