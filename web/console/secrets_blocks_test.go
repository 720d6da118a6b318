package console_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestEditorKeepsSecretsWithTheirBlocks(t *testing.T) {
	t.Parallel()
	s := teams(t)
	user := s.member(t, "masked", "dev:*:*", "vw")
	// Only the passwords distinguish the blocks, so nothing but the editor knows which one is left.
	const master, slave = "master:\n  user: root\n  password: Tulip-1\n", "slave:\n  user: root\n  password: Tulip}2\n"
	replaceMaster := func(text string) string {
		return regexp.MustCompile(`(?s)(master:.*)?slave:`).ReplaceAllString(text, "master:")
	}
	open := func(k config.Key) url.Values {
		return user.get(page.PathEdit + "?" + keyOf(k).Encode()).is(200).hides("Tulip").form(reviewPath)
	}
	for i, c := range []struct {
		name string
		edit func(string) string
		// colleague is published while the edit is a draft.
		colleague, want string
		isMarked        bool
	}{
		{name: "renamed", edit: replaceMaster, want: "pool: 1\n" + replaceMaster(slave), isMarked: true},
		{name: "swapped", edit: strings.NewReplacer("master:", "slave:", "slave:", "master:").Replace, isMarked: true,
			want: "pool: 1\n" + strings.Replace(master, "master", "slave", 1) + replaceMaster(slave)},
		{name: "renamed and merged", edit: replaceMaster, colleague: "pool: 2\n" + master + slave, want: "pool: 2\n" + replaceMaster(slave),
			isMarked: true},
		{name: "edited beside a new password", edit: strings.NewReplacer("pool: 1", "pool: 3").Replace,
			colleague: "pool: 1\n" + master + strings.Replace(slave, "}2", "-3", 1),
			want:      "pool: 3\n" + master + strings.Replace(slave, "}2", "-3", 1)},
		{name: "in brackets", want: "pool: 1\n" + master + "slave: {user: root, password: \"Tulip}2\"}\n", edit: func(text string) string {
			return regexp.MustCompile(`slave:\s+(user: root)\s+(password: \S+)`).ReplaceAllString(text, "slave: {$1, $2}")
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			k := config.Key{Namespace: "dev", Group: "shop", DataID: fmt.Sprintf("db%d.yml", i)}
			s.publish(k.Namespace, k.Group, k.DataID, "pool: 1\n"+master+slave, "alice")
			form := open(k)
			form.Set("content", c.edit(form.Get("content")))
			user.post("/console/draft", form).is(200)
			form = open(k)
			if c.colleague != "" {
				s.publish(k.Namespace, k.Group, k.DataID, c.colleague, "alice")
				form = user.post(reviewPath, form).is(409).hides("<<<<<<<", "Tulip").form(reviewPath)
			}
			review := user.post(reviewPath, form).is(200).hides("Tulip")
			if isMarked := strings.Contains(review.body, "-changed"); isMarked != c.isMarked {
				t.Errorf("the review marks a secret as changed = %v, want %v", isMarked, c.isMarked)
			}
			user.post(publishPath, review.form(publishPath)).is(303)
			if got := s.content(k); got != c.want {
				t.Errorf("published %q, want %q", got, c.want)
			}
		})
	}
}
