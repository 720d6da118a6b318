package promotion

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// takeOpen returns the target's text after all open differences were taken, or the text of the error.
func takeOpen(typ format.Type, publishes ...string) string {
	source, target := play(typ, publishes...)
	var picks []Pick
	for _, d := range Compare(source, target) {
		if d.IsOpen() {
			picks = append(picks, Pick{Difference: &d})
		}
	}
	text, err := Update(source.text(), new(format.Contents).Of(typ, target.text()), picks)
	if err != nil {
		return fault.TextOf(err)
	}
	return string(text)
}

// The source adds or removes one of the keys 0, 1, 2 and 3. The bits of a number say which of them a file has.
func TestEveryMapKeepsItsKeys(t *testing.T) {
	isList := func(keys int) bool { return keys&(keys+1) == 0 }
	for _, style := range []struct {
		typ        format.Type
		head, line string
	}{
		{format.Properties, "", "t[%d]=v%[1]d\n"},
		{format.YAML, "", "t[%d]: v%[1]d\n"},
		{format.YAML, "t:\n", "  '[%d]':\n    quota: v%[1]d\n"},
	} {
		write := func(keys int) string {
			text := "a: 1\n" + strings.Repeat(style.head, min(keys, 1))
			for i := range 4 {
				text += strings.Repeat(fmt.Sprintf(style.line, i), keys>>i&1)
			}
			return text
		}
		read := func(text string) (all []string) {
			pairs, _ := format.Flatten(style.typ, []byte(text))
			for _, p := range pairs {
				all = append(all, strings.ReplaceAll(p.Key, ".[", "[")+"="+p.Value)
			}
			slices.Sort(all)
			return all
		}
		for n := range 16 * 16 * 4 {
			before, target, key := n%16, n/16%16, 1<<(n/256)
			if before&key != target&key || isList(before^key) && isList(target) {
				continue
			}
			got := takeOpen(style.typ, "S:"+write(before), "T:"+write(target), "S:"+write(before^key))
			if !slices.Equal(read(got), read(write(target^key))) {
				t.Fatalf("%q became %q, and the target %q became %q", write(before), write(before^key), write(target), got)
			}
		}
	}
}

func TestUpdateKeepsTheLayout(t *testing.T) {
	for _, c := range []struct {
		name          string
		typ           format.Type
		before, after string
	}{
		{"the only key of a section is replaced", format.YAML, "# pool\na:\n  b: 1\nz: 1\n", "# pool\na:\n  c: 2\nz: 1\n"},
		{"the only key becomes a section", format.YAML, "a:\n  b: 1\nz: 1\n", "a:\n  b:\n    c: 2\nz: 1\n"},
		{"JSON", format.JSON, "{\"a\": {\n  \"b\": 1\n}, \"z\": 1}", "{\"a\": {\n  \"c\": 2\n}, \"z\": 1}"},
		{"JSON with comments", format.JSON, "{\n  \"a\": 1 // x\n}", "{\n  \"a\": 2, // x\n  /* one\n     two */\n  // three\n  \"b\": 2, // y\n  \"c\": [1 /* z */]\n}"},
		{"TOML", format.TOML, "[a]\nb = 1\n[z]\nb = 1\n", "[a]\nc = 2\n[z]\nb = 1\n"},
		{"quotes", format.YAML, "at: 22:00\n", "at: '22:00'\n"},
		{"a map in an item", format.Properties, "l[0].id=a\nl[0].t[5]=1\n", "l[0].id=a\nl[0].t[6]=1\n"},
	} {
		if got := takeOpen(c.typ, "S:"+c.before, "T:"+c.before, "S:"+c.after); got != c.after {
			t.Errorf("%s: got %q, want %q", c.name, got, c.after)
		}
	}
}

func TestUpdateNamesTheKeyInTheWay(t *testing.T) {
	for _, c := range [][3]string{{"a: 1", "a: {b: 2}", "a.b, because a is"}, {"a: {b: 2}", "a: 1", "a, because a.b is"}} {
		if got := takeOpen(format.YAML, "S:z: 1", "T:z: 1\n"+c[0], "S:z: 1\n"+c[1]); !strings.Contains(got, c[2]+" in the way") {
			t.Errorf("%s into %s: %s", c[1], c[0], got)
		}
	}
}

func TestNewQuotesAreShown(t *testing.T) {
	d := Compare(play(format.YAML, "S:at: 22:00", "T:at: 22:00", "S:at: '22:00'"))[0]
	if d.Answer != Carry || d.Target.Text != "22:00" || d.Source.Text != `"22:00"` {
		t.Errorf("%s: %s becomes %s", d.Answer, d.Target.Text, d.Source.Text)
	}
}

func TestUpdateGivesJSONNoFirstComment(t *testing.T) {
	const before = "{\n\"l\": [{\"a\": 1}]\n}"
	const after = "{\n\"l\": [{\"a\": 1}, {\"a\": 2 /* w */}],\n// x\n\"b\": [1 /* y */] // z\n}"
	const want = "{\n\"l\": [{\"a\": 1}, {\"a\": 2}],\n\"b\": [1]\n}"
	if got := takeOpen(format.JSON, "S:"+before, "T:"+before, "S:"+after); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Allocations stand for the work, because they don't depend on the machine.
func TestManyKeysCostLittleMoreThanOne(t *testing.T) {
	for typ, section := range map[format.Type]string{
		format.YAML:       "# page N\npageN:\n  # title N\n  title: 'a N' # short\n  sizes:\n    - 1\n    - N\n",
		format.Properties: "# title N\npageN.title=a N\npageN.sizes[0]=1\npageN.sizes[1]=N\n",
		format.TOML:       "\n# page N\n[pageN]\n# title N\ntitle = 'a N' # short\nsizes = [1, N]\n",
		format.JSON:       ",\n  \"pageN\": {\"title\": \"a N\", \"sizes\": [1, N]}",
	} {
		write := func(pages int) string {
			var text strings.Builder
			for i := range pages {
				text.WriteString(strings.ReplaceAll(section, "N", fmt.Sprint(i)))
			}
			if typ == format.JSON {
				return "{" + text.String()[1:] + "\n}\n"
			}
			return text.String()
		}
		cost := func(from, to int) float64 {
			return testing.AllocsPerRun(1, func() {
				got := takeOpen(typ, "S:"+write(from), "T:"+write(from), "S:"+write(to))
				// The comments above removed keys stay.
				if !strings.HasPrefix(got, write(to)) || strings.Contains(got, fmt.Sprint("page", to)) {
					t.Fatalf("%s, from %d to %d pages: ends with %s", typ, from, to, got[max(0, len(got)-200):])
				}
			})
		}
		one := cost(300, 301)
		if added, removed := cost(200, 300), cost(300, 200); max(added, removed) > 5*one {
			t.Errorf("%s: %.0f allocations for one new page, %.0f for 100, and %.0f to remove 100", typ, one, added, removed)
		}
	}
}
