package api

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
)

// allWrites returns every route of Nacre's API and every form of the console that isn't a GET, and every command.
func allWrites(s *servertest.Server) []string {
	var all []string
	for _, route := range s.Routes() {
		if path, isForm := strings.CutPrefix(route, "POST /console"); isForm {
			all = append(all, "form /console"+path)
		}
	}
	for name := range apiOperations() {
		if !strings.HasPrefix(name, "GET ") {
			all = append(all, name)
		}
	}
	for _, name := range commandNames() {
		all = append(all, "nacre "+name)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// readingCommands change no server.
func readingCommands() []string {
	return []string{
		"audit verify", "backup", "backups", "cluster members", "cluster new-key", "completion", "config check", "context ls", "context use",
		"diff", "doctor", "export", "get", "health", "history", "ls", "migrate plan", "migrate status", "namespaces ls", "request ls",
		"request show", "rollout ls", "rollout status", "search", "secrets new-key", "secrets status", "services", "token ls",
		"user ldap-test", "user ls", "version", "watch",
	}
}

func TestEveryWriteHasARow(t *testing.T) {
	t.Parallel()
	played := map[string]bool{}
	notPlayed := map[string]string{}
	for _, name := range readingCommands() {
		notPlayed["nacre "+name] = "it only reads"
	}
	for _, part := range areas() {
		maps.Copy(notPlayed, part.notPlayed)
		for _, a := range part.actions {
			for _, d := range a.doors {
				for _, name := range d.entrances()[0].names() {
					played[name] = played[name] || !a.refused
				}
			}
		}
	}
	all := allWrites(servertest.Start(t))
	for _, name := range all {
		switch reason := notPlayed[name]; {
		case played[name] && reason != "":
			t.Errorf("%q has a row, but is also listed in notPlayed", name)
		case !played[name] && reason == "":
			t.Errorf("%q needs a row that writes, or a reason in notPlayed", name)
		}
	}
	for name := range notPlayed {
		if !slices.Contains(all, name) {
			t.Errorf("%q is listed in notPlayed, but doesn't exist", name)
		}
	}
}
