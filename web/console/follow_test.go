package console_test

import (
	"html"
	"regexp"
	"strconv"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

// refreshURL returns the address from which the element with an ID refreshes itself.
func (a answer) refreshURL(id string) string {
	return html.UnescapeString(first(regexp.MustCompile(`id="`+id+`" hx-get="([^"]+)"`), a.raw))
}

func TestOpenTabsFollowAPublish(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "dev")
	s.namespace("prod", "prod")
	k := config.Key{Namespace: "dev", Group: "g", DataID: "a.yml"}
	keysTab := page.ConfigURL(k, page.TabKeys, "q", "color")
	reloads := func(address string) bool { return s.get(address).Header.Get("HX-Refresh") == "true" }

	missing := s.get(keysTab).is(404).refreshURL("config-status")
	if reloads(missing) {
		t.Error("the page of a missing file reloads without a change")
	}
	revision := strconv.FormatUint(s.publish("dev", "g", "a.yml", "color: crimson\nshape: oval\n", "ann"), 10)
	if !reloads(missing) {
		t.Error("the page of a missing file stays after its creation")
	}

	keys := s.get(keysTab).is(200, "crimson").refreshURL("key-table")
	version := s.get(page.PathVersion + page.KeyQuery(k, "v", revision)).is(200).hides("Restore this version").refreshURL("config-status")
	comparison := s.get(page.ConfigURL(k, "compare", "from", revision)).is(200, "No differences").refreshURL("config-status")
	for _, change := range [][2]string{{"dev", "indigo"}, {"prod", "maroon"}, {"prod", "olive"}} {
		s.get(keys).is(204)
		s.publish(change[0], "g", "a.yml", "color: "+change[1]+"\nshape: oval\n", "ann")
		keys = s.get(keys).is(200, change[1]).hides("crimson", "shape").refreshURL("key-table")
	}
	s.get(version).is(200, "crimson", "Restore this version")
	s.get(comparison).is(200, "From", "indigo")

	s.deleteConfig(keyOf(k)).is(303)
	if !reloads(keys) {
		t.Error("the keys stay after the deletion")
	}
}
