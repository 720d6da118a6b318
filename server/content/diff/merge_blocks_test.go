package diff

import (
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func TestConflictCoversOnlyKeysThatBothSidesChanged(t *testing.T) {
	marked := func(mine, base, theirs string) string {
		return MarkMine + "\n" + mine + MarkBase + "\n" + base + MarkMiddle + "\n" + theirs + MarkTheirs + "\n"
	}
	onlyA := marked("a: 2\n", "a: 1\n", "a: 3\n")
	for _, c := range []struct {
		name, base, mine, theirs string
		want                     string // "" for one conflict of all lines
	}{
		{
			name: "their key between two conflicts",
			base: "a: 1\nb: 1\nc: 1\n", mine: "a: 2\nb: 1\nc: 2\n", theirs: "a: 3\nb: 3\nc: 3\n",
			want: onlyA + "b: 3\n" + marked("c: 2\n", "c: 1\n", "c: 3\n"),
		},
		{name: "my key", base: "a: 1\nb: 1\n", mine: "a: 2\nb: 2\n", theirs: "a: 3\nb: 1\n", want: onlyA + "b: 2\n"},
		{name: "added key", base: "a: 1\n", mine: "a: 2\n", theirs: "a: 3\nb: 3\n", want: onlyA + "b: 3\n"},
		{name: "removed key", base: "b: 1\na: 1\n", mine: "b: 1\na: 2\n", theirs: "a: 3\n", want: onlyA},
		{name: "adjacent conflicts", base: "a: 1\nb: 1\n", mine: "a: 2\nb: 2\n", theirs: "a: 3\nb: 3\n"},
		{name: "swapped keys", base: "a: 1\nb: 1\n", mine: "a: 2\nb: 2\n", theirs: "b: 3\na: 3\n"},
		{name: "one key added in two places", base: "a: 1\n", mine: "x: 2\na: 2\n", theirs: "a: 3\nx: 3\n"},
		{name: "renamed parent", base: "a: 1\np:\n  b: 1\n", mine: "a: 2\np:\n  b: 2\n", theirs: "a: 3\nq:\n  b: 1\n"},
		{name: "list items", base: "- a: 1\n- a: 2\n", mine: "- a: 5\n- a: 6\n", theirs: "- a: 7\n- a: 8\n- a: 9\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.want == "" {
				c.want = marked(c.mine, c.base, c.theirs)
			}
			if got := MergeKeys(format.YAML, []byte(c.base), []byte(c.mine), []byte(c.theirs), false); string(got.Text) != c.want {
				t.Errorf("merged text = %q, want %q", got.Text, c.want)
			}
		})
	}
}
