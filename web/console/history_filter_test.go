package console_test

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

// linkWith returns the address of the first link whose tag or text contains `mark`.
func (a answer) linkWith(mark string) string {
	a.t.Helper()
	for _, m := range regexp.MustCompile(`(?s)<a [^>]*?href="([^"]*)".*?</a>`).FindAllStringSubmatch(a.raw, -1) {
		if strings.Contains(m[0], mark) {
			return html.UnescapeString(m[1])
		}
	}
	a.t.Fatalf("the page has no link with %q: %s", mark, text(a.body))
	return ""
}

func historyURL(k config.Key, more ...string) string {
	return "/console/config/history?" + keyOf(k, more...).Encode()
}

func TestKeyLinksToItsOldChanges(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.properties"}
	s.publish("public", "g", k.DataID, "a=0\nb=0\nc=0\npool.size=5\n", "alice")
	s.publish("public", "g", k.DataID, "a=1\nb=1\nc=1\npool.size=8\n", "bob")
	for i := range 320 { // more than one page of Activity compares
		s.publish("public", "g", k.DataID, fmt.Sprintf("a=%d\nb=1\nc=1\npool.size=8\n", i+2), "robot")
	}
	keys := s.get("/console/config/keys?" + keyOf(k).Encode())
	s.get(keys.linkWith("History of pool.size")).is(200, "bob", "pool.size 5 → 8", "alice", "Undo change").hides("Revision 3 ", "Show older")

	tests := []struct{ filter, shows, hides string }{
		{filter: "by:bob", shows: "Revision 2 ", hides: "alice"},
		{filter: "key:pool.size value:8", shows: "Revision 2 ", hides: "alice"},
		{filter: "key:missing", shows: "No matching versions", hides: "alice"},
		{filter: "app:shop", shows: "work only in Activity", hides: "alice"},
	}
	for _, tt := range tests {
		t.Run(tt.filter, func(t *testing.T) {
			s.get(historyURL(k, "q", tt.filter)).is(200, tt.shows).hides(tt.hides)
		})
	}

	seen := 0
	for a := s.get(historyURL(k, "q", "by:robot")); ; a = s.get(a.linkWith("Show older")) {
		if seen += strings.Count(a.body, `class="version-row`); !strings.Contains(a.body, "Show older") {
			break
		}
	}
	if seen != 320 {
		t.Errorf("the pages of the filter have %d versions, want 320", seen)
	}
}

func TestHistoryFilterContinuesInLargeFile(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.properties"}
	filler := "filler=" + strings.Repeat("x", 1<<20) + "\n"
	s.publish("public", "g", k.DataID, filler+"wanted=1\n", "alice")
	for i := range 5 {
		s.publish("public", "g", k.DataID, fmt.Sprintf("%swanted=1\nother=%d\n", filler, i), "robot")
	}
	partial := s.get(historyURL(k, "q", "key:wanted")).is(200, "No matches so far", "Searched back to")
	s.get(partial.linkWith("Show older")).is(200, "alice", "Revision 1").hides("Searched back to")
}

func TestDistantVersionsAreCompared(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}
	for i := range 45 {
		s.publish("public", "g", k.DataID, fmt.Sprintf("size: %d\n", 101+i), "alice")
	}
	compared := s.get("/console/config/compare?" + keyOf(k, "from", "39", "to", "40").Encode())
	selecting := s.get(compared.linkWith("compareTo=")).is(200, "Revision 40 is selected")
	older := s.get(selecting.linkWith("Show older")).is(200, "Revision 40 is selected")
	compared = s.get(older.linkWith("Compare revision 2 with the selected version")).is(200, "size 102 → 140")

	selecting = s.get(compared.linkWith("compareFrom=")).is(200, "Revision 2 is selected")
	s.get(selecting.linkWith("Compare revision 44 with")).is(200, "size 102 → 144")
}

func TestSecretPropertiesHaveNoKeysInHistory(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.properties"}
	for _, content := range []string{"a=1\n", "a=2\n"} {
		attributes := config.Attributes{Type: "properties", Tags: []string{config.TagSecret}}
		s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte(content), Attributes: attributes})
	}
	for _, path := range []string{historyURL(k), "/console/activity?ns=public", "/console/config/version?" + keyOf(k, "v", "2").Encode()} {
		s.get(path).is(200, "alice").hides(`Added ""`, `Removed ""`)
	}
}

func TestSearchOffersDeletedConfigurations(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "gone.yaml", "a: 1\n", "alice")
	s.remove(config.Key{Namespace: "public", Group: "g", DataID: "gone.yaml"})
	none := s.get("/console/configs?ns=public&q=gone").is(200, "No matches")
	s.get(none.linkWith("Show 1 deleted configuration")).is(200, "gone.yaml", "Restore")
	s.get("/console/configs?ns=public&q=never").is(200, "No matches").hides("deleted configuration")
}
