package console_test

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestFileShowsMostUrgentNotice(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a.json"}
	s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte("{"), Attributes: config.Attributes{Type: "json"}})
	statusURL := func(a answer) string {
		return html.UnescapeString(first(regexp.MustCompile(`id="config-status" hx-get="([^"]*)"`), a.raw))
	}
	opened := s.get("/console/config?"+keyOf(k).Encode()).is(200, "Applications may fail to parse this json", "Go to line").hides("1 more")
	s.get(statusURL(opened)).is(200).hides("may fail")

	s.editAndReview(k.DataID, "content", "{}") // keeps a draft
	refreshed := s.get(statusURL(opened)).is(200, "may fail", "Go to line 1 more You have an unpublished draft", "Open draft")
	if a := s.get(statusURL(refreshed)); strings.Contains(a.body, `id="file-notices"`) {
		t.Error("the next refresh replaces the notices again, want them kept")
	}
}
