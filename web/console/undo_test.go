package console_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestUndoConflictOpensMergeView(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, text := range []string{"a: 1\npassword: old\n", "a: 2\npassword: new\n", "a: 3\npassword: new\n"} {
		s.publish("public", "g", "a.yaml", text, "")
	}
	s.follow(s.get(page.UndoURL(2))).is(200, "You are undoing revision 2", "<<<<<<< mine", "a: 1", "a: 3", "((hidden-changed))").hides("password: old", "password: new")

	for _, text := range []string{"a: 1\npassword: one\n", "a: 2\npassword: two\n", "a: 2\npassword: three\n"} {
		s.publish("public", "g", "b.yaml", text, "")
	}
	s.follow(s.get(page.UndoURL(5))).is(200, "Both changed a secret").hides("without conflicts")
}

func TestUndoConflictLeavesUnrelatedKeyAndNamesLatestCauses(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	sizes, letters := []int{5, 5, 10, 10, 10, 10, 20, 20, 20}, "aaaabbbbb"
	for i, size := range sizes {
		s.publish("public", "g", "a.yaml", fmt.Sprintf("pool:\n  size: %d\nold: %c\ncounter: %d\n", size, letters[i], i+1), "bob")
	}
	shown := s.follow(s.get(page.UndoURL(3)))
	shown.is(200, "2 conflicts", "conflicts with revision 9 (bob · just now), revision 7 (bob · just now).")
	got := strings.ReplaceAll(shown.form(reviewPath).Get("content"), "\r", "")
	if !strings.Contains(got, ">>>>>>> theirs\nold: b\n<<<<<<< mine") || strings.Contains(got, "old: a") {
		t.Errorf("merged text = %q, want only old: b, between the conflicts", got)
	}
}

func TestUndoKeepsItsCommentInAConflict(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yaml", "a: 1\n", "")
	s.publish("public", "g", "a.yaml", "a: 2\n", "")
	review := s.get(page.UndoURL(2))
	s.publish("public", "g", "a.yaml", "a: 3\n", "bob")

	refused := s.post(page.PathUndo, review.form(page.PathUndo, "comment", "it broke & stalled"))
	merge := s.get(refused.linkWith("Resolve conflict"))
	if got := merge.form(reviewPath).Get("comment"); got != "it broke & stalled" {
		t.Errorf("the merge has the comment %q, want the typed one", got)
	}
	merge = s.follow(s.get(page.UndoURL(2)))
	if got, want := merge.form(reviewPath).Get("comment"), "Undo the change of a.yaml in revision 2"; got != want {
		t.Errorf("without a typed comment, the merge has %q, want %q", got, want)
	}
}

func TestScheduledUndoKeepsLaterChangesOfOtherKeys(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("prod", "prod")
	bob := s.member(t, "bob", "prod:*:*", "rw")
	keys := []config.Key{{Namespace: "public", Group: "g", DataID: "a.yaml"}, {Namespace: "prod", Group: "g", DataID: "a.yaml"}}
	for _, k := range keys {
		s.publish(k.Namespace, k.Group, k.DataID, "level: info\nworkers: 1\n", "")
		s.publish(k.Namespace, k.Group, k.DataID, "level: debug\nworkers: 1\n", "")
	}
	s.saveSettings("prod", "approval", "1")
	due := s.clock.Now().Add(time.Hour).UTC().Format("2006-01-02T15:04")
	schedule := func(nid int64) answer {
		form := s.get(page.UndoURL(nid)).is(200, "When").form(page.PathUndo, "publishAt", due)
		return s.follow(s.post(page.PathUndo, form))
	}
	schedule(2).is(200, "Undo the change of a.yaml", "Cancel schedule")
	schedule(4).is(200, "Undo the change of a.yaml", "Another user must approve")
	bob.post("/console/requests/request", fields("id", "2", "updates", "0", "do", "approve")).is(303)
	s.publish("public", "g", "a.yaml", "level: debug\nworkers: 2\n", "carl")
	other := ops.Change{PublishRequest: config.PublishRequest{Key: keys[1], Content: []byte("level: debug\nworkers: 2\n")}}
	other.Keep = config.AllFields
	s.Propose(t, "bob", ops.NewRequest{Changes: []ops.Change{other}})
	s.post("/console/requests/request", fields("id", "3", "updates", "0", "do", "approve", "publish", "1")).is(303)

	s.later(time.Hour)
	for i, k := range keys {
		await.True(t, "the schedule has ended", func() bool { return s.Requests().Get(uint64(i+1)).Status != review.Scheduled })
		if got, want := s.content(k), "level: info\nworkers: 2\n"; got != want {
			t.Errorf("content of %s after the due time = %q, want %q", k, got, want)
		}
	}
}

func TestUndoSaysThatACanaryStays(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yaml", "a: 1", "")
	s.publish("public", "g", "a.yaml", "a: 2", "")
	s.get(page.UndoURL(2)).is(200).hides("the canary beta")
	beta := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}, Content: []byte("a: 3"), Gray: beta}); err != nil {
		t.Fatal(err)
	}
	s.get(page.UndoURL(2)).is(200, "a.yaml: the canary beta", "get this change")
}

func TestNamespaceRollBackKeepsNewConfigurations(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("p1", "Production")
	for _, x := range [][2]string{{"a", "n: 1"}, {"b", "n: 1"}, {"a", "n: 2"}, {"b", "n: 2"}, {"c", "n: 2"}} {
		s.publish("p1", "g", x[0]+".yml", x[1], "")
	}
	s.get(page.RollBackURL(3, false)).is(200, "Restore a.yml to revision", "Restore this version in Production").hides("to confirm")
	form := formValues(s.get(page.RollBackURL(3, true)).is(200, "n 2 → 1", "Will be deleted Created later"))
	s.post(page.PathRollBack, form).is(400, "Type Production to confirm")
	form.Set("typed", "Production")
	s.follow(s.post(page.PathRollBack, form)).is(200, "Change of 2 configurations")
	s.get(page.PathRollBack+"?ns=p1&at=2001-01-01").is(400, "History starts on")
}
