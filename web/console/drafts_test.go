package console_test

import (
	"fmt"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

// TestDraftsArePublishedTogether edits two configurations and publishes them as one change. The publish fails if
// another user has changed one of them.
func TestDraftsArePublishedTogether(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	edited, added := config.Key{Namespace: "dev", Group: "g", DataID: "a.yml"}, config.Key{Namespace: "dev", Group: "g", DataID: "new.yml"}
	save := func(dataID, content string, base uint64, attributes ...string) {
		t.Helper()
		form := fields(append(attributes, "ns", "dev", "group", "g", "dataId", dataID, "type", "yaml", "content", content, "base", fmt.Sprint(base), "version", "0")...)
		s.post("/console/draft", form, "Accept", "application/json").is(200)
	}
	save("a.yml", "a: 2\nb: 1\n", s.publish("dev", "g", "a.yml", "a: 1\r\nb: 1\r\n", admin))
	save("new.yml", "c: 3\n", 0)
	save("broken.yml", "c: [\n", 0)
	s.get("/console/configs?ns=dev").is(200, "3 drafts")

	const at = "/console/configs/drafts?ns=dev"
	form := formValues(s.get(at).is(200, "a: 2", "c: 3", "has errors", "Open draft"))
	if len(form["take"]) != 2 {
		t.Fatalf("selected are %q", form["take"])
	}
	form.Set("comment", "both")
	if done := s.follow(s.post(at, form)).is(200, "1 draft"); done.says("Published 2 configurations").form(page.PathChangeSet).Get("set") == "" {
		t.Error("the message about the published drafts has no undo")
	}
	if a, b := s.content(edited), s.content(added); a != "a: 2\r\nb: 1\r\n" || b != "c: 3\n" {
		t.Errorf("published were %q and %q", a, b)
	}
	var sets [2]string
	for i, k := range []config.Key{edited, added} {
		list, err := s.Configs().Versions.List(t.Context(), k, 0, 1)
		if err != nil || len(list) != 1 {
			t.Fatal(list, err)
		}
		sets[i] = list[0].Set
	}
	if sets[0] == "" || sets[0] != sets[1] {
		t.Errorf("the changes belong to %q", sets)
	}

	save("a.yml", "a: 3\n", s.Configs().Item(edited).Formal.Revision, "owner", "payments")
	save("another.yml", "d: 4\n", 0)
	form = formValues(s.get(at).is(200, "a: 3", "d: 4", "Owner Added payments"))
	s.publish("dev", "g", "a.yml", "a: 9\n", "bob")
	s.post(at, form).is(409, "Nothing was published")
	if s.Configs().Item(config.Key{Namespace: "dev", Group: "g", DataID: "another.yml"}) != nil {
		t.Error("a part of the change was published")
	}
}

func TestEditorRecognizesItsUnansweredSave(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one", "alice")
	form := s.get(editPath+keyQuery("a.txt")).form(reviewPath, "content", "two")
	const holds = "/console/draft/holds"
	s.post(holds, form).is(200, `{"holds":false}`)
	s.post("/console/draft", form).is(200)
	s.post(holds, form).is(200, `{"holds":true}`)
	form.Set("content", "three")
	s.post(holds, form).is(200, `{"holds":false}`)
	s.post("/console/draft", form).is(409, "another tab")
}

func TestHiddenDraftIsRevealedOrDiscardedBeforeEditing(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "password: Tulip-1\n", "alice")
	s.editAndReview("a.yaml", "content", "password: Maple-2\n").is(200)
	hidden := s.get(editPath+keyQuery("a.yaml")).is(200, "Your draft contains secrets", "Reveal and continue")
	hidden.hides("Maple", "Review and publish")
	reveal := editPath + "/reveal" + keyQuery("a.yaml")
	s.post(reveal, nil).is(200, "password: Maple-2", "Review and publish")
	s.post("/console/draft/drop", hidden.form("/console/draft/drop")).is(303)
	s.get(editPath+keyQuery("a.yaml")).is(200, "password: ((hidden))")
}
