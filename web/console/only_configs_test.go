package console_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestFeaturesAppearOnceTheyAreUsed(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a"}
	s.publish("public", k.Group, "a", "1", "alice")
	s.editAndReview("a", "content", "2").is(200, "Rollout Rollout All clients Canary").hides("Guarded")

	client := s.startProcess("127.0.0.1", k, "1")
	s.editAndReview("a", "content", "2").is(200, "All clients Guarded Canary").hides("More options")
	s.later(time.Second)
	s.publish("public", k.Group, "a", "2", "alice")
	client.listen(k, "2")
	file := page.ConfigURL(k, page.TabContent)
	s.get(file).is(200, "1/1").hides("Not checked", notStartedNote)
	s.register("orders", "127.0.0.1", 80)
	s.get(file).is(200, "1/1", "Not checked", notStartedNote)
}

func TestProgramLeavesRoomOnTheOverview(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		files, writes int
		pause         time.Duration
	}{
		"fast":       {1, 520, 0},
		"slow":       {1, 40, 70 * time.Second},
		"many files": {20, 340, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := signedIn(t)
			s.publish("public", "g", "deleted.yml", "a: 1", "alice")
			s.remove(config.Key{Namespace: "public", Group: "g", DataID: "deleted.yml"})
			s.publish("public", "g", "edited.yml", "a: 1", "alice")
			for i := range c.writes {
				s.later(c.pause)
				s.publish("public", "g", fmt.Sprint("routes", i%c.files), fmt.Sprint(i), "gateway")
			}
			s.get("/?ns=public").is(200, "gateway", "alice edited.yml", "alice deleted.yml")
			if name == "fast" {
				s.shows("/?ns=public", "A program is filling the history")
			}
		})
	}
}
