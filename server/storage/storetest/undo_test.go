package storetest

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

func TestUndoDeleteReportsUnrestoredCanaries(t *testing.T) {
	t.Parallel()
	k := public("a")
	gray := func(name string, rule canary.Rule, content string) config.PublishRequest {
		return config.PublishRequest{Key: k, Content: []byte(content), Gray: &config.GrayTarget{Name: name, Rule: rule}}
	}
	label := canary.Rule{Type: "label", Version: "1.0.0", Expr: "region=eu", Priority: 5}
	many := map[string]string{"tag_new": "new"}
	for i := range 9 {
		many[fmt.Sprintf("tag_%d", i)] = "old"
	}
	for name, tt := range map[string]struct {
		before, after []config.PublishRequest // canaries published before and after the delete
		adopt         *config.Gray            // an imported canary
		left          []string
		want          map[string]string
	}{
		"nothing came since": {before: []config.PublishRequest{gray("beta", canary.BetaRule("10.0.0.1"), "old")}, want: map[string]string{"beta": "old"}},
		"a newer variant": {
			before: []config.PublishRequest{gray("beta", canary.BetaRule("10.0.0.1"), "old"), gray("tag_x", canary.TagRule("x"), "old")},
			after:  []config.PublishRequest{gray("beta", canary.BetaRule("10.0.0.2"), "new")}, left: []string{"beta"}, want: map[string]string{"beta": "new", "tag_x": "old"},
		},
		"no room for all": {
			before: func() (all []config.PublishRequest) {
				for i := range 10 {
					all = append(all, gray(fmt.Sprintf("tag_%d", i), canary.TagRule(fmt.Sprint(i)), "old"))
				}
				return all
			}(),
			after: []config.PublishRequest{gray("tag_new", canary.TagRule("new"), "new")}, left: []string{"tag_9"}, want: many,
		},
		"a rule that is only kept": {
			adopt: &config.Gray{Key: k, Name: "label", Rule: label, Content: []byte("old"), MD5: digest("old"), CreatedMs: 1, ModifiedMs: 1},
			want:  map[string]string{"label": "old"},
		},
		"an empty variant": {
			adopt: &config.Gray{Key: k, Name: "label", Rule: label, MD5: digest(""), CreatedMs: 1, ModifiedMs: 1},
			left:  []string{"label"}, want: map[string]string{},
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newSQLiteNode(t)
			n.publish(t, config.PublishRequest{Key: k, Content: []byte("formal")})
			for _, d := range tt.before {
				n.publish(t, d)
			}
			if tt.adopt != nil {
				if _, err := n.Adopt(t.Context(), alice, []journal.Change{config.GrayChange{After: tt.adopt}}, false); err != nil {
					t.Fatal(err)
				}
			}
			removed := n.remove(t, k)
			for _, d := range tt.after {
				n.publish(t, d)
			}
			out, err := n.RestoreDeleted(t.Context(), alice, k, removed, config.Note{})
			if err != nil {
				t.Fatal(err)
			}
			var left []string
			for _, v := range out.NotRestored {
				if left = append(left, v.Gray); v.Reason == "" {
					t.Errorf("%s has no reason", v.Gray)
				}
			}
			got := make(map[string]string)
			for _, g := range n.Item(k).Grays {
				got[g.Name] = string(g.Content)
			}
			if d := cmp.Diff(tt.want, got) + cmp.Diff(tt.left, left); d != "" {
				t.Error(d)
			}
			if e := n.Item(k).Formal; e == nil || string(e.Content) != "formal" {
				t.Errorf("the configuration is %+v", e)
			}
			if tt.adopt != nil && len(tt.left) == 0 && n.Item(k).Gray("label").Rule != label {
				t.Errorf("the rule is %+v", n.Item(k).Gray("label").Rule)
			}
		})
	}
}

func TestRowsWithImpossibleRevisionsAreRefused(t *testing.T) {
	t.Parallel()
	n := newSQLiteNode(t)
	k, content := public("a"), []byte("x")
	for _, revision := range []uint64{0, 1, 1 << 40, 1 << 51, 1<<63 - 1, 1 << 63, 1<<64 - 2, 1<<64 - 1} {
		for _, c := range []journal.Change{
			config.EntryChange{After: &config.Entry{Key: k, Content: content, MD5: digest("x"), Revision: revision}},
			config.GrayChange{After: &config.Gray{Key: k, Name: "beta", Content: content, MD5: digest("x"), Revision: revision}},
			config.HistoryAdded{Row: &config.History{Key: k, Content: content, MD5: digest("x"), Revision: revision}},
		} {
			if err := n.CheckRow(c); (fault.KindOf(err) == fault.Invalid) != (revision >= 1<<51) {
				t.Errorf("%T with revision %d: %v", c, revision, err)
			}
		}
	}
}
