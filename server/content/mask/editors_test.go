package mask

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

func TestEditorKnowsWherePlaceholdersWent(t *testing.T) {
	const twins, sameUser = "a: {pwd: a777}\nb: {pwd: b777}\n", "a: {url: m, user: root, pwd: a777}\nb: {url: s, user: root, pwd: b777}\n"
	for _, c := range []struct {
		name, stored, edited, refusal string
		// changed is how many secrets the review marks. isPlain means that the text needs no numbers.
		changed int
		isPlain bool
	}{
		{name: "ordinary edit", stored: twins, edited: "b: {pwd: $2}\na: {pwd: $1, x: 1}\n", isPlain: true},
		{name: "block deleted", stored: twins, edited: "a: {pwd: $1}\n", isPlain: true},
		{name: "equal blocks, one replaced", stored: twins, edited: "a: {pwd: $2}\n", changed: 1},
		{name: "equal blocks swapped", stored: twins, edited: "b: {pwd: $1}\na: {pwd: $2}\n", changed: 2},
		{name: "only URLs swapped", stored: sameUser, edited: "a: {url: s, user: root, pwd: $1}\nb: {url: m, user: root, pwd: $2}\n"},
		{name: "only placeholders swapped", stored: twoBlocks, edited: "a: {url: m, user: um, pwd: $2}\nb: {url: s, user: us, pwd: $1}\n",
			refusal: "another key"},
		{name: "renamed with new values", stored: twoBlocks, edited: "a: {url: x, user: y, pwd: $2}\n", refusal: "another key"},
		{name: "key renamed", stored: "secret: a777\nnext-secret: b777\n", edited: "secret: $2\n", changed: 1},
		{name: "copied over", stored: twins, edited: "a: {pwd: $2}\nb: {pwd: $2}\n", refusal: "already has"},
		{name: "visible key", stored: twins, edited: "a: {pwd: $1, note: $2}\n", refusal: "can't be moved"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var h versions
			h.add(format.YAML, c.stored)
			typed := c.edited
			for i, tag := range tags.FindAllString(string(Default().Tag(h.edit(format.YAML, string(Default().Show(h[0]))))), -1) {
				typed = strings.ReplaceAll(typed, fmt.Sprint("$", i+1), tag)
			}
			text := string(Default().Untag(h.edit(format.YAML, typed)))
			got, err := h.resolve(format.YAML, text, false)
			if c.refusal != "" {
				if fault.CodeOf(err) != CodeHidden || !strings.Contains(err.Error(), c.refusal) {
					t.Errorf("published %q, %v; want a refusal with %q", got, err, c.refusal)
				}
				return
			}
			if want := strings.NewReplacer("$1", "a777", "$2", "b777").Replace(c.edited); got != want {
				t.Errorf("published %q, %v; want %q", got, err, want)
			}
			if isPlain := !strings.Contains(text, "((hidden-"); isPlain != c.isPlain {
				t.Errorf("the editor sends %q; without numbers = %v, want %v", text, isPlain, c.isPlain)
			}
			if review := string(Default().MarkReplaced(h.edit(format.YAML, text))); strings.Count(review, "((hidden-") != c.changed {
				t.Errorf("the review shows %q, want %d changed secrets", review, c.changed)
			}
		})
	}
}

func TestSecretsStayWithTheirKeysIfNothingIsRenamed(t *testing.T) {
	const swapped = "a: {url: s, user: us, pwd: %s}\nb: {url: m, user: um, pwd: %s}\n"
	var h versions
	h.add(format.YAML, twoBlocks)
	want := fmt.Sprintf(swapped, "a777", "b777")
	for name, text := range map[string][]byte{
		"keys were set":         Default().Pin(h.edit(format.YAML, fmt.Sprintf(swapped, Placeholder, Placeholder))),
		"secrets were revealed": Default().HideUnchanged(h.edit(format.YAML, want).Version, h[0]),
	} {
		if got, err := h.resolve(format.YAML, string(text), false); got != want {
			t.Errorf("%s: %q is published as %q, %v; want %q", name, text, got, err, want)
		}
	}
}
