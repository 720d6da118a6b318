package console_test

import (
	"net/http"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestEditorSaysThatAFolderManagesTheFile(t *testing.T) {
	t.Parallel()
	const notice = "A folder manages this file"
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 1\n", "alice")
	s.get(editPath + keyQuery("a.yaml")).is(http.StatusOK).hides(notice)

	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.yaml"}
	s.publishAs("ci", config.PublishRequest{Key: k, Content: []byte("a: 2\n"), Note: config.Note{Applied: true}})
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "a: 3\n", "alice")
	form := s.get(editPath+keyQuery("a.yaml")).is(http.StatusOK, notice).form(reviewPath)
	form.Set("content", "a: 4\r\n")
	s.postParts(reviewPath, form, nil).is(http.StatusOK, "Review a.yaml", notice)
}
