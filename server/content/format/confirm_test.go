package format

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Each case selects the first key of the source, and pretends that the editor has made a wrong result of it.
func TestConfirmRefusesWrongResults(t *testing.T) {
	const eu = "\n---\nspring.profiles: eu\n"
	for _, c := range []struct {
		name                        string
		typ                         Type
		source, target, result, key string
	}{
		{"a renumbered map", Properties, "t[1009]=7", "t[1001]=5\nt[3000]=9", "t[0]=5\nt[1]=7\nt[2]=9", "t[1001]"},
		{"a map that was taken for a list", Properties, "t[0]=5\nt[1]=9", "t[1001]=5\nt[3000]=9", "t[0]=5\nt[1]=9", "t[1001]"},
		{"a similar key", YAML, "n-1-11: 2", "n-1-11: 1\nn-11-1: 1", "n-1-11: 2\nn-11-1: 2", "n-11-1"},
		{"lost quotes", YAML, "a: 2", "a: 1\nat: '22:00'", "a: 2\nat: 22:00", "at"},
		{"an alias", YAML, "a: 2", "a: &x 1\nb: *x", "a: &x 2\nb: *x", "b"},
		{"another profile", YAML, "a: 2", "a: 1" + eu + "a: 1", "a: 2" + eu + "a: 2", "a"},
		{"a later duplicate", Properties, "a=2", "a=1\na=1", "a=2\na=1", "a"},
		{"a missing item", JSON, `{"l": [1, 2]}`, `{"l": []}`, `{"l": [1]}`, "l"},
		{"a further key", TOML, "a = 2", "a = 1", "a = 2\nb = 1", "b"},
	} {
		e, wrong, f := mustEdit(t, c.typ, c.target), mustEdit(t, c.typ, c.result), mustRead(t, c.typ, c.source).All[0]
		e.o, e.Fields = wrong.o, wrong.Fields
		if err := e.Confirm([]Intent{{At: f, From: f}}); err == nil || !strings.Contains(fault.TextOf(err), " "+c.key+";") {
			t.Errorf("%s: got %v, want a fault that names %s", c.name, err, c.key)
		}
	}
}

// Every key of each content is carried to every other, or removed there. Whatever Verify accepts, Confirm must accept, too.
func TestConfirmAcceptsValidResults(t *testing.T) {
	for typ, texts := range map[Type][]string{
		YAML: {
			"", "a: {}\nl: []\nn:", "d: &d {x: 010, y: on}\na:\n  <<: *d\n  x: 2\nl: [*d, ~, {}]", "a.x: 3\nA: {y: '22:00'}\nl:\n- x: 1_000\n- [1.10, True]",
			"a: {x: 1}\n---\na: {x: 4}\nl: [z]\n---\nspring.profiles: [eu, us]\na: {x: 22:00}\n---\n", "n: |\n  text\nl[0]: a\nm: {'[a.b]': 1, 404: x, '[7]': y, '': z}",
			"spring.profiles: eu\nn: !!str 010\nl: 2030-01-01", "p-q: {a-b: 1, ab: 2}\nn: ((hidden))", "pQ: {a-b: 3}", "pQ: {a-b: 3, ab: 4}",
		},
		Properties: {"", "a=1\na.b=2\nd=1\nd=2", "l[1]=b\nl[0].x=a\nl[0].m[9]=c", "l=a,b\n#---\nspring.profiles=eu\na=\\u4e2d", "l[0]=a\nl[7]=b\nm[a.b].c=1\nx..y=1"},
		JSON:       {`{}`, `{"a.b": 1, "a": {"b": 1e3}, "l": [null, {"x.y": []}]}`, `{"a": {}, "l": 1, "l": "2", "m": {"[7]": 1, "[x]": 2, "k[0]": 3}}`, `{"m": {"[7]": 2, "[x]": 3}}`},
		TOML:       {"", "n = 0x10\nd = 07:30:00\n[a]\n[[l]]\nx = 1.50\n[[l]]\nx = 2\n[l.t]\ny = true", "n = inf\na.b = 'x'\nl = [{x = 1}]", "[a]\n[a.c]\n\"x.y\" = []"},
	} {
		confirmed := 0
		for n := range len(texts) * len(texts) {
			source, target := mustRead(t, typ, texts[n/len(texts)]), texts[n%len(texts)]
			for _, k := range Align(source, mustRead(t, typ, target)) {
				e := mustEdit(t, typ, target)
				edit := func() error { return e.Assign([]Assignment{{k.A, k.A}}) }
				if k.A == nil {
					edit = func() error { return e.Remove([]*Field{k.B}, source) }
				}
				if edit() != nil || e.Verify() != nil {
					continue
				}
				confirmed++
				if err := e.Confirm([]Intent{{At: k.field(), From: k.A}}); err != nil {
					t.Errorf("%s of %q made %q of %q: %v", k.field().Key, source.in.text, e.Content(), target, err)
				}
			}
		}
		if confirmed < len(texts)*len(texts) {
			t.Errorf("%s: only %d edits were possible", typ, confirmed)
		}
	}
}

func TestConfirmAcceptsTypedValues(t *testing.T) {
	for typ, text := range map[Type]string{
		YAML:       "s: x\nn: 1\nb: on\ne:\nt: 22:00\nd: 2030-01-01\no: {}\nl: [1]",
		Properties: "s=x\nl[0]=1",
		JSON:       `{"s": "x", "n": 1, "b": true, "e": null, "o": {}, "l": []}`,
		TOML:       "s = 'x'\nn = 1\nb = true\nd = 2030-01-01\nl = [1]",
	} {
		for _, f := range mustRead(t, typ, text).All {
			for _, typed := range []string{
				"", "010", "1.10", "1e3", "1_000", "no", "True", "null", "23:00", "2031-01-01", "${X}", " a=\"b\"\n", "{}", "[]",
				`[1.5, "on", null, true]`, `[{"a.b": 1, "c-d": ["x=y"]}]`,
			} {
				e := mustEdit(t, typ, text)
				if e.Set(f, typed) != nil {
					continue
				}
				if err := e.Confirm([]Intent{{At: f, Typed: &typed}}); err != nil {
					t.Errorf("%q made %q: %v", typed, e.Content(), err)
				}
			}
		}
	}
}
