package console_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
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
	desc := "first"
	d := config.PublishRequest{Key: config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.txt"}, Content: []byte("one\n"), Attributes: config.Attributes{Desc: &desc, Tags: []string{"x"}}}
	s.publishAs("alice", d)
	form := s.get(editPath+keyQuery("a.txt")).form(reviewPath, "tags", "x, mine")
	theirs := "theirs"
	d.Desc = &theirs
	s.publishAs("bob", d)
	merged := s.postParts(reviewPath, form, nil).is(http.StatusConflict).form(reviewPath)
	if merged.Get("desc") != theirs || merged.Get("tags") != "x,mine" {
		t.Errorf("%v", merged)
	}
}
