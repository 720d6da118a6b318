package diff

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func TestRevertedFindsKeysThatReturnToTheirBase(t *testing.T) {
	const a1, a2, b1, b2 = "{id: a, uri: x}", "{id: a, uri: y}", "{id: b, uri: x}", "{id: b, uri: y}"
	routes := func(items ...string) string { return "r: [" + strings.Join(items, ", ") + "]" }
	for _, c := range []struct{ name, base, now, next, want string }{
		{"same file", "a: 1", "a: 2", "a: 1", "a"},
		{"edit of another key", "a: 1\nb: 1", "a: 2\nb: 1", "a: 1\nb: 2", "a"},
		{"taken over", "a: 1\nb: 1", "a: 2\nb: 1", "a: 2\nb: 2", ""},
		{"one of two taken over", "a: 1\nb: 1", "a: 2\nb: 2", "a: 2\nb: 1", "b"},
		{"third value", "a: 1", "a: 2", "a: 3", ""},
		{"changed key is removed", "a: 1\nb: 1", "a: 2\nb: 1", "b: 1", ""},
		{"added key", "a: 1", "a: 1\nb: {c: 1}", "a: 2", "b.c"},
		{"removed key", "a: 1\nb: 1", "a: 1", "a: 2\nb: 1", "b"},
		{"other spelling", "max-size: 1", "max-size: 2", "maxSize: 1", "max-size"},
		{"only a comment", "a: 1", "a: 1 # why", "a: 1", ""},
		{"deleted file", "a: 1\nb: 1", "", "a: 1\nb: 2", "a"},
		{"order of a list", "l: [a, b]", "l: [b, a]", "l: [a, b]", "l"},
		{"added item beside another", "l: [a]", "l: [a, b]", "l: [a, c]", "l"},
		{"added item taken over", "l: [a]", "l: [a, b]", "l: [c, b, a]", ""},
		{"removed item returns", "l: [a, b]", "l: [a]", "l: [a, b, c]", "l"},
		{"third value of an item", "l: [a, b]", "l: [a, c]", "l: [a, d]", ""},
		{"edit of another key of an item", "l: [{h: a, w: 1}]", "l: [{h: a, w: 2}]", "l: [{h: b, w: 1}]", "l[0].w"},
		{"edit of another route", routes(a1, b1), routes(a2, b1), routes(b2, a1), "r[a].uri"},
		{"route taken over", routes(a1, b1), routes(a2, b1), routes(b2, a2), ""},
		{"added route", routes(a1), routes(a1, b1), routes(a2), "r[b]"},
		{"removed route", routes(a1, b1), routes(a1), routes(a2, b1), "r[b]"},
	} {
		keys, err := Reverted(format.YAML, []byte(c.base), []byte(c.now), []byte(c.next))
		if got := strings.Join(keys, " "); got != c.want || err != nil {
			t.Errorf("%s: reverted keys = %q, %v; want %q", c.name, got, err, c.want)
		}
	}
}

func TestRevertsLines(t *testing.T) {
	for _, c := range []struct {
		name, base, now, next string
		want                  bool
	}{
		{name: "added line beside another edit", base: "a", now: "a\nfix", next: "new\na", want: true},
		{name: "changed line beside another edit", base: "a\nb", now: "fix\nb", next: "a\nnew", want: true},
		{name: "removed line returns", base: "a\nb", now: "b", next: "a\nb\nnew", want: true},
		{name: "one of two taken over", base: "a\nb", now: "fix\nb\nmore", next: "fix\nb", want: true},
		{name: "taken over with other line ends", base: "a\nb", now: "fix\nb", next: "fix\r\nb\r\nnew\r\n"},
		{name: "third value", base: "a\nb", now: "fix\nb", next: "third\nb"},
		{name: "removal taken over beside a similar block", base: "<b>\n1\n</b>\n<b>\n2\n</b>", now: "<b>\n2\n</b>", next: "<b>\n2\n</b>\n<b>\n3\n</b>"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := RevertsLines([]byte(c.base), []byte(c.now), []byte(c.next)); got != c.want {
				t.Errorf("got %t, want %t", got, c.want)
			}
		})
	}
}
