package ops

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// applyAs makes the change of a folder's file, as nacre apply does.
func (r *rig) applyAs(user string, ch Change) error {
	r.flush()
	ch.Note.Applied, ch.KeepFixes = true, true
	_, err := r.Configs.Apply(r.t.Context(), r.as(user), []Change{ch}, Options{Atomic: true, Exact: true}, "")
	return err
}

func TestWriteOfAFolderIsGuarded(t *testing.T) {
	t.Parallel()
	r, k := newRig(t), keyIn("dev", "a.yml")
	r.must(r.applyAs("admin", put(k, "a: 1\nb: 1\nc: 1")))
	r.must(r.writeAs("rw", put(k, "a: 2\nb: 1\nc: 1")))
	r.must(r.writeAs("admin", put(k, "a: 2\nb: 2\nc: 1")))
	err := r.applyAs("admin", put(k, "a: 1\nb: 1\nc: 2"))
	for _, want := range []string{"the change of a by rw", "the change of b by admin"} {
		if fault.CodeOf(err) != CodeReverts || !strings.Contains(fault.TextOf(err), want) {
			t.Errorf("apply after two fixes = %v, want a refusal with %q", err, want)
		}
	}
}

func TestFixOfAPlainTextSurvivesAnotherEdit(t *testing.T) {
	t.Parallel()
	r, k := newRig(t), keyIn("dev", "banner.txt")
	r.must(r.applyAs("admin", put(k, "Welcome\n")))
	r.must(r.writeAs("rw", put(k, "Welcome\nPayments are delayed\n")))
	if err := r.applyAs("admin", put(k, "Sale\nWelcome\n")); fault.CodeOf(err) != CodeReverts {
		t.Errorf("apply without the added line = %v, want a refusal", err)
	}
	r.must(r.applyAs("admin", put(k, "Sale\nWelcome\nPayments are delayed\n")))
}

func TestRefusalOfAFolderConfirmsNoGuess(t *testing.T) {
	t.Parallel()
	r, k := newRig(t), keyIn("dev", "a.yml")
	r.must(r.applyAs("admin", put(k, "password: Tulip\na: 1")))
	r.must(r.writeAs("admin", put(k, "password: Daisy\na: 1")))
	var first string
	for _, guess := range []string{"Tulip", "Daisy", "Aster"} {
		err := r.applyAs("vw", put(k, "password: "+guess+"\na: 2"))
		if first == "" {
			first = fault.TextOf(err)
		}
		if fault.CodeOf(err) != CodeReverts || fault.TextOf(err) != first || !strings.Contains(first, "write ((hidden))") {
			t.Errorf("apply with the guess %s = %v, want the refusal %q", guess, err, first)
		}
	}
	r.must(r.applyAs("vw", put(k, "password: ((hidden))\na: 2")))
}

func TestTaggedFileWithoutMarksInItsHistoryIsGuarded(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name string
		tags []string
		want fault.Code
	}{
		{name: "tag of --prune", tags: []string{"apply"}, want: CodeReverts},
		{name: "no tag, so it is the first apply", tags: []string{"web"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r, k := newRig(t), keyIn("dev", "a.yml")
			unmarked := put(k, "a: 1")
			unmarked.Tags, unmarked.Keep = tc.tags, config.AllFields&^config.FieldTags
			_, err := r.Configs.Apply(t.Context(), r.as("rw"), []Change{unmarked}, Options{Atomic: true}, "")
			r.must(err)
			r.must(r.writeAs("admin", put(k, "a: 2")))
			if err := r.applyAs("rw", put(k, "a: 1")); (err == nil) != (tc.want == "") || err != nil && fault.CodeOf(err) != tc.want {
				t.Errorf("apply = %v, want the code %q", err, tc.want)
			}
		})
	}
}

func TestFolderWhoseAppliedVersionHasExpiredIsNotRefused(t *testing.T) {
	t.Parallel()
	for _, kept := range []int{0, 1} {
		r, k := newRigKeeping(t, kept), keyIn("dev", "a.yml")
		r.must(r.applyAs("admin", put(k, "a: 1")))
		r.must(r.writeAs("rw", put(k, "a: 2")))
		r.must(r.writeAs("rw", put(k, "a: 3")))
		r.flush()
		r.expireHistory()
		if err := r.applyAs("admin", put(k, "a: 1")); err != nil {
			t.Errorf("apply with %d kept versions = %v, want no error", kept, err)
		}
	}
}

// historyReads counts the queries with which a plan reads the history.
type historyReads struct {
	config.Queries
	count int
}

func (q *historyReads) Revisions(ctx context.Context, k config.Key, before uint64, most int) ([]config.Revision, error) {
	q.count++
	return q.Queries.Revisions(ctx, k, before, most)
}

func (q *historyReads) KeysWithHistory(ctx context.Context, keys []config.Key) (map[config.Key]bool, error) {
	q.count++
	return q.Queries.KeysWithHistory(ctx, keys)
}

func TestFolderReadsNoHistoryOfEachNewFile(t *testing.T) {
	t.Parallel()
	r, deleted := newRig(t), keyIn("dev", "deleted.yml")
	r.must(r.applyAs("admin", put(deleted, "a: 1")))
	r.must(r.writeAs("rw", Change{PublishRequest: config.PublishRequest{Key: deleted}, Remove: true}))
	r.flush()
	reads := &historyReads{Queries: r.db}
	r.d.Configs.Use(r.journal, reads)
	want := []Change{put(deleted, "a: 1")}
	for i := range 50 {
		want = append(want, put(keyIn("dev", fmt.Sprint("new-", i)), "a: 1"))
	}
	for i := range want {
		want[i].KeepFixes = true
	}
	plan, err := r.Configs.Plan(t.Context(), r.as("admin"), want, Options{Exact: true})
	r.must(err)
	if got := plan.Rows[0].Fault; got == nil || got.Code != CodeReverts {
		t.Errorf("fault of the deleted file = %v, want the code %s", got, CodeReverts)
	}
	if reads.count != 2 {
		t.Errorf("%d reads of the history, want 2: one for all files, and one for the deleted file", reads.count)
	}
}
