package diff

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/content/format"
)

func TestMergeKeepsOneSidedChanges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		base, x := drawTexts(t)
		b, m := []byte(base), []byte(x)
		for name, got := range map[string]Merged{"mine": mergeText(b, m, b), "theirs": mergeText(b, b, m), "both": mergeText(b, m, m)} {
			if string(got.Text) != x || len(got.Conflicts) > 0 {
				t.Fatalf("%s alone changed: got %q with %d conflicts, not %q", name, got.Text, len(got.Conflicts), x)
			}
		}
	})
}

func TestMergeIsSymmetricAndLossless(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		base, mine := drawTexts(t)
		_, theirs := drawTexts(t)
		ab, ba := mergeText([]byte(base), []byte(mine), []byte(theirs)), mergeText([]byte(base), []byte(theirs), []byte(mine))
		if len(ab.Conflicts) != len(ba.Conflicts) {
			t.Fatalf("%d conflicts, with sides swapped %d", len(ab.Conflicts), len(ba.Conflicts))
		}
		for i, c := range ab.Conflicts {
			if d := ba.Conflicts[i]; c.Mine != d.Theirs || c.Theirs != d.Mine || c.Base != d.Base || c.From != d.From || c.To != d.To {
				t.Fatalf("conflict %d is %+v, with sides swapped %+v", i, c, d)
			}
			lines := strings.Split(string(ab.Text), "\n")
			if lines[c.From-1] != MarkMine || lines[c.To-1] != MarkTheirs {
				t.Fatalf("conflict %+v has the wrong position in %q", c, ab.Text)
			}
		}
		if len(ab.Conflicts) == 0 && string(ab.Text) != string(ba.Text) {
			t.Fatalf("got %q, with sides swapped %q", ab.Text, ba.Text)
		}
		have := lineSet(string(ab.Text))
		for side, text := range map[string]string{"mine": mine, "theirs": theirs} {
			for l := range lineSet(text) {
				if !have[l] && !lineSet(base)[l] {
					t.Fatalf("the line %q of %s is lost in %q", l, side, ab.Text)
				}
			}
		}
	})
}

func lineSet(text string) map[string]bool {
	set := make(map[string]bool)
	for l := range strings.SplitSeq(text, "\n") {
		set[l] = true
	}
	return set
}

func TestMergeWritesConflictMarkers(t *testing.T) {
	got := mergeText([]byte("a\nb\nc\nd\ne\n"), []byte("a\nB\nc\nd\ne\nf"), []byte("a\nβ\nc\nD\ne\n"))
	want := "a\n<<<<<<< mine\nB\n|||||||\nb\n=======\nβ\n>>>>>>> theirs\nc\nD\ne\nf"
	if string(got.Text) != want || len(got.Conflicts) != 1 || got.Conflicts[0] != (Conflict{"b\n", "B\n", "β\n", 2, 8}) {
		t.Fatalf("got %q, %+v", got.Text, got.Conflicts)
	}
}

// TestMergeAgreesWithDiff3 compares merges without conflicts with those of diff3.
//
//nacre:test programs
func TestMergeAgreesWithDiff3(t *testing.T) {
	dir := t.TempDir()
	agreed := 0
	pairs := samplePairs()
	for i := 15; i < len(pairs); i++ {
		base, mine := pairs[i][0], pairs[i][1]
		lines := strings.SplitAfter(base, "\n")
		at := len(lines) / 2
		theirs := strings.Join(lines[:at], "") + "theirs\n" + strings.Join(lines[at:], "")
		for name, text := range map[string]string{"base": base, "mine": mine, "theirs": theirs} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		got := mergeText([]byte(base), []byte(mine), []byte(theirs))
		want := runProgram(t, 1, "diff3", "-m", filepath.Join(dir, "mine"), filepath.Join(dir, "base"), filepath.Join(dir, "theirs"))
		if len(got.Conflicts) == 0 && string(got.Text) == want {
			agreed++
		} else if len(got.Conflicts) == 0 && !strings.Contains(want, "<<<<<<<") {
			t.Errorf("pair %d: got %q, diff3 has %q", i, got.Text, want)
		}
	}
	t.Logf("%d of %d merges are identical to diff3", agreed, len(pairs)-15)
}

func TestKeysReportsChangedValues(t *testing.T) {
	c, err := Keys(format.YAML, []byte("db:\n  pool:\n    max: 5\n  url: a\nold: 1\nlist: [a, b]\nn: 1\n"), []byte("# moved\nlist: [a, c]\ndb.url: b\ndb:\n  pool: {max: 5}\nnew: x\nn: '1'\n"))
	if err != nil {
		t.Fatal(err)
	}
	if len(c.Added) != 1 || c.Added[0] != (KeyChange{"new", "", "x"}) || len(c.Removed) != 1 || c.Removed[0] != (KeyChange{"old", "1", ""}) {
		t.Fatalf("got %+v", c)
	}
	want := []KeyChange{{"list[1]", "b", "c"}, {"db.url", "a", "b"}, {"n", "1", `"1"`}}
	if len(c.Changed) != 3 || c.Changed[0] != want[0] || c.Changed[1] != want[1] || c.Changed[2] != want[2] {
		t.Fatalf("got %+v, not %+v", c.Changed, want)
	}
	one, two := "---\nspring.profiles: one\na: 1\n", "---\nspring.profiles: two\na: 2\n"
	if c, err := Keys(format.YAML, []byte("max-size: 1\n"+one+two), []byte("maxSize: 1\n"+two+one)); err != nil || !c.Empty() {
		t.Fatalf("another spelling and order of profiles: %+v, %v", c, err)
	}
	if c, err := Keys(format.JSON, nil, []byte(`{"a": 1}`)); err != nil || len(c.Added) != 1 {
		t.Fatalf("empty first text: %+v, %v", c, err)
	}
	if _, err := Keys(format.JSON, []byte(`{`), []byte(`{}`)); err == nil {
		t.Fatal("invalid content was accepted")
	}
}

func mergeText(base, mine, theirs []byte) Merged {
	return MergeKeys(format.Text, base, mine, theirs, false)
}
