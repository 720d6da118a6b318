package console_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestConcurrentEditsAreMerged(t *testing.T) {
	t.Parallel()
	const before, theirs, mine = "a: 1\nb: 2\nc: 3\nd: 4\n", "a: 10\nb: 2\nc: 3\nd: 4\n", "a: 1\r\nb: 2\r\nc: 3\r\nd: 40\r\n"
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", before, "alice")
	opened := s.get(editPath + keyQuery("a.yaml")).form(reviewPath)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", theirs, "bob")
	opened.Set("content", mine)
	opened.Set("desc", "mine")
	merged := s.postParts(reviewPath, opened, nil).is(http.StatusConflict, "Newer version", "bob published a newer version", "merged without conflicts", "Their changes", "Your changes")
	form := merged.form(reviewPath)
	if form.Get("content") != "a: 10\r\nb: 2\r\nc: 3\r\nd: 40\r\n" || form.Get("desc") != "mine" {
		t.Fatalf("brought together: %v", form)
	}
	review := s.postParts(reviewPath, form, nil).is(http.StatusOK, "Keys 1 changed")
	s.postParts(publishPath, review.form(publishPath), nil).is(http.StatusSeeOther)
	if got := string(s.storedEntry("a.yaml").Content); got != "a: 10\nb: 2\nc: 3\nd: 40\n" {
		t.Errorf("published %q", got)
	}
}

func TestMergeConflictsAreResolvedByUser(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 1\n", "alice")
	opened := s.get(editPath + keyQuery("a.yaml")).form(reviewPath)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 2\n", "bob")
	opened.Set("content", "a: 3\r\n")
	merged := s.postParts(reviewPath, opened, nil).is(http.StatusConflict, "1 conflict is marked below.")
	form := merged.form(reviewPath)
	if want := "<<<<<<< mine\r\na: 3\r\n|||||||\r\na: 1\r\n=======\r\na: 2\r\n>>>>>>> theirs\r\n"; form.Get("content") != want {
		t.Fatalf("%q", form.Get("content"))
	}
	s.postParts(reviewPath, form, nil).is(http.StatusBadRequest, "Some conflicts are unresolved", "Line 1, column 1")
	form.Set("content", "a: 3\r\n")
	s.postParts(reviewPath, form, nil).is(http.StatusOK, "Review a.yaml")
}

func TestConflictNamesItsCausesAndKeepsComment(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.yaml"}
	content := func(url, size, other int) string {
		return fmt.Sprintf("url: %d\npassword: hunter2\nsize: %d\nb: 1\nother: %d\n", url, size, other)
	}
	s.publish("public", k.Group, k.DataID, content(1, 1, 1), "alice")
	typed := strings.Replace(content(9, 9, 1), "hunter2", "((hidden))", 1)
	review := s.editAndReview(k.DataID, "content", typed).form(publishPath, "comment", "My reason")
	s.publish("public", k.Group, k.DataID, content(1, 1, 2), "robot")
	s.publishAs("bob", config.PublishRequest{Key: k, Content: []byte(content(2, 1, 2)), Note: config.Note{Comment: "Move the host"}})
	s.publish("public", k.Group, k.DataID, content(2, 1, 3), "robot")
	s.publish("public", k.Group, k.DataID, content(2, 2, 3), "carol")
	s.publish("public", k.Group, k.DataID, content(2, 2, 4), "robot")

	merged := s.postParts(publishPath, review, nil).is(http.StatusConflict, "2 conflicts").hides("robot", "hunter2")
	merged.is(http.StatusConflict, "conflicts with revision 5 (carol · just now), revision 3 (bob · Move the host · just now).")
	again := s.postParts(reviewPath, merged.form(reviewPath, "content", typed), nil).is(http.StatusOK)
	if got := again.form(publishPath).Get("comment"); got != "My reason" {
		t.Errorf("the review after the merge has the comment %q, want %q", got, "My reason")
	}
}

func TestChangeAfterReviewIsNotOverwritten(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	review := s.editAndReview("a.txt", "content", "mine\r\n").form(publishPath)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\ntwo\n", "bob")
	s.postParts(publishPath, review, nil).is(http.StatusConflict, "conflicts with revision 2 (bob", "mine")
	if got := string(s.storedEntry("a.txt").Content); got != "one\ntwo\n" {
		t.Errorf("%q", got)
	}
}

func TestCreateDoesNotOverwriteConcurrentlyCreatedConfig(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	form := s.get(newPath+"?ns=public").form(reviewPath, "dataId", "a.txt", "content", "same\r\nmine\r\n")
	review := s.postParts(reviewPath, form, nil).form(publishPath)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "same\ntheirs\n", "bob")
	refused := s.postParts(publishPath, review, nil).is(http.StatusConflict, "This name is taken.", "Open a.txt").hides("theirs")
	renamed := refused.form(reviewPath, "dataId", "b.txt")
	s.postParts(publishPath, s.postParts(reviewPath, renamed, nil).form(publishPath), nil).is(http.StatusSeeOther)
	if a, b := string(s.storedEntry("a.txt").Content), string(s.storedEntry("b.txt").Content); a != "same\ntheirs\n" || b != "same\nmine\n" {
		t.Errorf("contents = %q and %q, want each author's own", a, b)
	}
}

func TestTakenNameIsRefusedWhileTyping(t *testing.T) {
	t.Parallel()
	s := teams(t)
	const check = "/console/config/edit/name?ns=dev&group=shop&dataId="
	s.get(check+"+app.yml").is(200, "This name is taken.")
	s.get(check + "app2.yml").is(200).hides("taken")
	s.member(t, "pay", "dev:pay:*", "rw").get(check + "app.yml").is(200).hides("taken")
	s.post("/console/draft"+shopKey, fields("content", "port: 9")).is(http.StatusUnprocessableEntity)
	s.get("/console/config/edit"+shopKey).is(200, "port: 2").hides("port: 9")
}

func TestMergeWithoutBaseMarksEveryDifference(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\nsame\ntheirs\n", "bob")
	form := s.get("/console/config/edit?ns=public&group=DEFAULT_GROUP&dataId=a.txt").form(reviewPath, "base", "999", "content", "same\nmine\n")
	merged := s.postParts(reviewPath, form, nil).is(http.StatusConflict, "2 conflicts are marked below.").form(reviewPath)
	const want = "<<<<<<< mine\n=======\none\n>>>>>>> theirs\nsame\n<<<<<<< mine\nmine\n=======\ntheirs\n>>>>>>> theirs\n"
	if got := strings.ReplaceAll(merged.Get("content"), "\r", ""); got != want {
		t.Errorf("merged text = %q, want %q", got, want)
	}
	s.postParts(reviewPath, merged, nil).is(http.StatusBadRequest, "conflict")
}

func TestConcurrentlyDeletedConfigCanBeRepublished(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	form := s.get(editPath+keyQuery("a.txt")).form(reviewPath, "content", "mine\r\n")
	if _, err := s.Configs().Remove(t.Context(), journal.Actor{User: "carol"}, config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}, "", config.Note{}); err != nil {
		t.Fatal(err)
	}
	gone := s.postParts(reviewPath, form, nil).is(http.StatusConflict, "carol deleted this configuration", "publishing recreates it")
	review := s.postParts(reviewPath, gone.form(reviewPath), nil).is(http.StatusOK, "1 line added")
	s.postParts(publishPath, review.form(publishPath), nil).is(http.StatusSeeOther)
	if got := string(s.storedEntry("a.txt").Content); got != "mine\n" {
		t.Errorf("%q", got)
	}
}

func TestAttributesAreMerged(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.describe("public", "DEFAULT_GROUP", "a.txt", "one\n", "text", "first", "core", "old")
	form := s.get(editPath+keyQuery("a.txt")).form(reviewPath, "tags", "core, billing")
	s.describe("public", "DEFAULT_GROUP", "a.txt", "one\n", "text", "second", "core", "old", "pci")
	merged := s.postParts(reviewPath, form, nil).is(http.StatusConflict, "without conflicts", "Their changes", "second").form(reviewPath)
	if merged.Get("desc") != "second" || merged.Get("tags") != "core,pci,billing" {
		t.Errorf("merged form = %v, want their description and the tags core, pci and billing", merged)
	}
}

func TestUserChoosesBetweenTwoDescriptions(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, c := range []struct{ choice, want string }{{"mine", "By bob"}, {"theirs", "By carol"}} {
		name := c.choice + ".txt"
		publish := func(desc string, tags ...string) (field string) {
			s.describe("public", "DEFAULT_GROUP", name, "one\n", "text", desc, tags...)
			return fmt.Sprint("keep-desc-", s.storedEntry(name).Revision)
		}
		publish("First", "core")
		form := s.get(editPath+keyQuery(name)).form(reviewPath, "desc", "By bob", "tags", "core, billing", "content", "two\n")
		outdated := publish("By anna", "core", "pci")
		asked := s.postParts(reviewPath, form, nil).is(http.StatusConflict, "Description Mine: By bob Theirs: By anna")
		asked.hides("without conflicts")
		s.postParts(publishPath, asked.form(reviewPath), nil).is(http.StatusConflict, "Mine: By bob")
		s.postParts(reviewPath, s.get(editPath+keyQuery(name)).form(reviewPath), nil).is(http.StatusConflict, "Mine: By bob") // the draft

		field := publish("By carol", "core", "pci")
		asked = s.postParts(reviewPath, asked.form(reviewPath, outdated, c.choice), nil).is(http.StatusConflict, "Theirs: By carol")
		merged := s.postParts(reviewPath, asked.form(reviewPath, field, c.choice), nil).is(http.StatusConflict).hides("Mine:")
		merged = s.get(merged.address()).is(http.StatusConflict).hides("Mine:")
		s.postParts(publishPath, s.postParts(reviewPath, merged.form(reviewPath), nil).form(publishPath), nil).is(http.StatusSeeOther)
		e := s.storedEntry(name)
		if e.Get(config.FieldDesc) != c.want || config.JoinTags(e.Tags) != "core,pci,billing" || string(e.Content) != "two\n" {
			t.Errorf("%s publishes %q with the description %q and the tags %q", c.choice, e.Content, e.Get(config.FieldDesc), e.Tags)
		}
	}
}

func TestUndoOfDeletionAsksAboutDescriptionOfNewConfiguration(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.describe("public", "DEFAULT_GROUP", "a.txt", "one\n", "text", "Old", "core")
	deletion := s.remove(config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"})
	s.describe("public", "DEFAULT_GROUP", "a.txt", "one\n", "text", "New", "pci")
	asked := s.get(fmt.Sprint(page.PathMerge, keyQuery("a.txt"), "&undo=", deletion)).is(http.StatusOK, "Mine: Old Theirs: New")
	answer := asked.form(reviewPath, fmt.Sprint("keep-desc-", s.storedEntry("a.txt").Revision), "mine")
	merged := s.postParts(reviewPath, answer, nil).is(http.StatusConflict, "You are undoing").form(reviewPath)
	if merged.Get("desc") != "Old" || merged.Get("tags") != "pci,core" {
		t.Errorf("merged form = %v, want the old description and both tags", merged)
	}
}

// address returns the address at which a browser reloads the answer to a form.
func (a answer) address() string {
	return first(regexp.MustCompile(`rel="canonical" href="([^"]+)"`), a.raw)
}

// draftAddress returns the address that the editor has once it has saved a draft.
func (a answer) draftAddress() string {
	return first(regexp.MustCompile(`data-again="([^"]+)"`), a.raw) + first(regexp.MustCompile(`data-choices="([^"]+)"`), a.raw)
}

func TestChoicesSurviveReloadAfterConflict(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 1\n", "alice")
	review := s.editAndReview("a.yaml", "content", "a: 3\n").form(publishPath, "comment", "My reason", "for", "guarded")
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 2\n", "bob")
	editor := s.postParts(publishPath, review, nil).is(http.StatusConflict)
	for _, content := range []string{"a: 4", "a: 5"} {
		resolved := editor.form(reviewPath, "content", content)
		resolved.Set("version", resolved.Get("draft"))
		s.post("/console/draft", resolved).is(http.StatusOK)
		editor = s.get(editor.draftAddress()).is(http.StatusOK, content)
		if form := editor.form(reviewPath); form.Get("comment") != "My reason" || form.Get("for") != "guarded" {
			t.Fatalf("form after the reload = %v, want the comment and the rollout", form)
		}
	}
}

func TestUndoWithConflictLeavesDraftAlone(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 1\n", "alice")
	undone := s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 2\n", "alice")
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 3\n", "bob")
	s.editAndReview("a.yaml", "content", "a: 3\nb: drafted\n").is(http.StatusOK)
	showsOtherDraft := regexp.MustCompile(`data-other-draft="[1-9]\d*">`).MatchString
	merge := s.get(fmt.Sprint(page.PathMerge, keyQuery("a.yaml"), "&undo=", undone)).is(http.StatusOK, "1 conflict")
	if !showsOtherDraft(merge.body) {
		t.Error("the merge doesn't say that there is a draft")
	}
	review := s.postParts(reviewPath, merge.form(reviewPath, "content", "a: 1\n"), nil)
	s.postParts(publishPath, review.form(publishPath), nil).is(http.StatusSeeOther)
	if showsOtherDraft(s.get(editPath+keyQuery("a.yaml")).is(http.StatusOK, "b: drafted").body) {
		t.Error("the editor calls its own draft another one")
	}
}
