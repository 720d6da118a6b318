package storetest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

func keepThree(o *config.Options) { o.KeptVersions = 3 }

// play makes the changes that the words name. Any other word is a content.
func (n *node) play(t *testing.T, k config.Key, steps string) {
	t.Helper()
	for step := range strings.FieldsSeq(steps) {
		p := config.PublishRequest{Key: k, Content: []byte(step)}
		switch step {
		case "delete":
			n.remove(t, k)
			continue
		case "canary":
			p.Gray = &config.GrayTarget{Name: "tag_a", Rule: canary.TagRule("a")}
		case "restored":
			p.Note.Kind = config.NoteRestore
		}
		n.publish(t, p)
	}
}

// wantVersions compares the contents that can be restored, oldest first.
func (n *node) wantVersions(t *testing.T, k config.Key, want string) {
	t.Helper()
	list, err := n.Versions.List(t.Context(), k, 0, 100)
	if err != nil {
		t.Fatal(err)
	}
	got := ""
	for _, listed := range list {
		v, err := n.Versions.At(t.Context(), k, listed.GrayName, listed.Revision)
		if err != nil {
			t.Fatal(err)
		}
		if v.After != nil {
			got = strings.TrimSpace(string(v.After.Content) + " " + got)
		}
	}
	if got != want {
		t.Errorf("%s has the versions %q, want %q", k, got, want)
	}
}

func TestLastVersionsOutliveTheRetention(t *testing.T) {
	t.Parallel()
	cases := []struct{ name, steps, want string }{
		{"few", "1 2", "1 2"},
		{"many", "1 2 3 4 5 6", "3 4 5 6"},
		{"repeats", "1 2 3 3 3 3", "1 2 3 3 3 3"},
		{"canaries", "1 2 canary canary canary 3", "1 2 canary canary canary 3"},
		{"deleted", "1 2 delete", ""},
		{"recreated", "1 2 delete 3", "3"},
		{"restored", "1 restored delete restored", "1 restored restored"},
		{"com.example.Orders:::provider:orders", "1 2 3", "3"},
	}
	onBoth(t, func(t *testing.T, n *node) {
		for _, c := range cases {
			n.play(t, public(c.name), c.steps)
		}
		r := n.Retention()
		n.run(t, r, 0)
		n.now.Add(2 * time.Hour)
		if got := n.run(t, r, 0); got != (config.TrimResult{Kept: true}) {
			t.Errorf("after the clock was changed: %+v", got)
		}
		n.run(t, r, 2*time.Hour)
		for _, c := range cases {
			n.wantVersions(t, public(c.name), c.want)
		}

		n.play(t, public("many"), "7")
		n.play(t, public("few"), "delete")
		n.play(t, public("new"), "1 2 3 4 5 6")
		n.run(t, r, time.Minute)
		n.wantVersions(t, public("many"), "4 5 6 7")
		n.wantVersions(t, public("few"), "2")
		n.wantVersions(t, public("new"), "1 2 3 4 5 6")

		// These rows have existed long enough before their dates are old enough.
		if _, err := r.Trim(t.Context(), 2*time.Hour); err != nil {
			t.Fatal(err)
		}
		n.wantVersions(t, public("new"), "1 2 3 4 5 6")
		n.run(t, r, 2*time.Hour)
		n.wantVersions(t, public("few"), "")
		n.wantVersions(t, public("new"), "3 4 5 6")
	}, keepThree)
}

// fileReads counts how often the history of a file is read.
type fileReads struct {
	config.Queries
	count int
}

func (q *fileReads) Revisions(ctx context.Context, k config.Key, before uint64, most int) ([]config.Revision, error) {
	q.count++
	return q.Queries.Revisions(ctx, k, before, most)
}

func TestTrimReadsKeptVersionsOnlyOnce(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		n.play(t, public("quiet"), "1 2")
		busy, ms := public("busy"), n.now.Now().UnixMilli()
		var rows []journal.Change
		for i := range config.MaxTrim + 100 {
			rows = append(rows, config.HistoryAdded{Row: &config.History{Key: busy, Op: config.OpUpdate, Content: fmt.Append(nil, i), CreatedMs: ms, ModifiedMs: ms}})
		}
		if _, err := n.Adopt(t.Context(), journal.Actor{}, rows, false); err != nil {
			t.Fatal(err)
		}
		n.play(t, busy, "a b c")
		before := n.rows(t, busy) // which caches the count
		n.trimLater(t, 2*time.Hour)
		if after := n.rows(t, busy); before != len(rows)+3 || after != 3 {
			t.Errorf("%d of %d rows are left, want 3", after, before)
		}

		reads := &fileReads{Queries: n.Queries}
		n.Queries = reads
		n.trimLater(t, 2*time.Hour) // as after a restart
		if reads.count != 0 {
			t.Errorf("%d files were read again", reads.count)
		}
	}, keepThree)
}
