package format

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
)

func edited(t Type, text string, edit Edit) (string, error) {
	o, err := NewOutline(t, []byte(text))
	if err != nil {
		return text, err
	}
	_, err = o.Apply(edit)
	return string(o.Content()), err
}

func TestEditChangesOnlyItsKey(t *testing.T) {
	const merged = "base: &b\n  size: 1\n  tls: {port: 1}\ndev:\n  <<: *b\n"
	const profiles = "a: 1\n---\nspring.profiles: dev\na: 2\nb:\n  c: 1\n"
	const levels, nested = "logging:\n  level:\n", "    com:\n      shop:\n        dao: warn\n"
	// Each case has a content, KEY=VALUE or a key to remove, and the result or, after !, a part of the refusal.
	for typ, cases := range map[Type][][3]string{
		YAML: {
			{"# top\npool:\n  size:  5 # why\n", "pool.size=20", "# top\npool:\n  size:  20 # why\n"},
			{"名: '值' # 注\n", "名=20", "名: '20' # 注\n"},
			{"a: 1.9\n", "a=1.10", "a: 1.10\n"},
			{"a: 1\n", "b=1.10", "a: 1\nb: \"1.10\"\n"},
			{"a: 1\n", "a=2O", "!a must be a number, as in line 1"},
			{"a: 1\n", "a=010", "!must be a number"},
			{"a: 1\n", "a=", "!must be a number"},
			{"a: 1\n", "a=true", "!must be a number"},
			{"a: 1\n", "a=${PORT:80}", "a: ${PORT:80}\n"},
			{"a: &x 1\nb: *x\n", "b=z", "!must be a number"},
			{"a: true\n", "a=False", "a: false\n"},
			{"a: true\n", "a=off", "a: off\n"},
			{"a: true\n", "a=0", "!must be a boolean"},
			{"a: OFF\n", "a=INFO", "a: INFO\n"},
			{"a: off\n", "a=of", "!must be a boolean"},
			{"a: {}\n", "a=1", "!must be a section"},
			{"a: [80]\n", "a[1]=8O", "!must be a number"},
			{"a: [x]\n", "a[1]=1", "a: [x, \"1\"]\n"},
			{"a: [x, 1]\n", "a[2]=z", "a: [x, 1, z]\n"},
			{"a: 1\n", "logging.level.com.shop=warn", "a: 1\nlogging:\n  level:\n    com.shop: warn\n"},
			{levels + "    com:\n      shop: warn\n", "logging.level.com.shop.dao=info", levels + "    com:\n      shop: warn\n      shop.dao: info\n"},
			{levels + nested, "logging.level.com.shop=info", levels + nested + "    com.shop: info\n"},
			{levels + nested, "logging.level.com=info", levels + nested + "  level.com: info\n"},
			{levels + nested + "    com.shop: info\n", "logging.level.com.shop=error", levels + nested + "    com.shop: error\n"},
			{levels + nested + "    com.shop: info\n", "logging.level.com.shop", levels + nested},
			{levels + nested, "logging.level=info", "!is a section"},
			{"logging:\n  level: info\n", "logging.level.com=warn", "!single value"},
			{"a:\n  b: 1\n", "a.b.c=1", `!or write a."b.c"`},
			{"a:\n  b: 1\n", `a."b.c"=1`, "a:\n  b: 1\n  b.c: 1\n"},
			{"a: de\n", "a=no", "a: \"no\"\n"},
			{"a: on\n", "a=off", "a: off\n"},
			{"a: 010\n", "a=010", "a: 010\n"},
			{"a: x\n", "a=1\nb: 2", "a: \"1\\nb: 2\"\n"},
			{"a: # why\nb: 1\n", "a=10.0.0.1", "a: 10.0.0.1 # why\nb: 1\n"},
			{"a: | # why\n  x\n  y\nb: 1\n", "a=z", "a: z # why\nb: 1\n"},
			{"s:\n  a: |\n  b: 1\n", "s.a=z", "s:\n  a: z\n  b: 1\n"},
			{"maxSize: 1\n", "max-size=2", "maxSize: 2\n"},
			{"maxSize: 1\nmax-size: 1\n", "max_size=2", "!line 1 and line 2"},
			{"maxSize: 1\nmax-size: 1\n", `"max-size"=2`, "maxSize: 1\nmax-size: 2\n"},
			{"a.b: 1\na:\n  b: 2\n", "a.b=3", "!line 1 and line 3"},
			{"a:\n    b: 1 # why\n\n# next\nc: 1", "a.d.e=true", "a:\n    b: 1 # why\n    d:\n        e: true\n\n# next\nc: 1"},
			{"level:\n  com.shop: INFO\n", "level.com.shop.db=OFF", "level:\n  com.shop: INFO\n  com.shop.db: \"OFF\"\n"},
			{"cors:\n  '[/a.*]':\n    age: 1\n", "cors[/a.*].age=2", "cors:\n  '[/a.*]':\n    age: 2\n"},
			{"a: |\n  x", "b=1", "b: 1\na: |\n  x"},
			{"a: ~ # why\n", "a[0].b=1", "a: # why\n  - b: 1\n"},
			{"# empty\n", "a=1", "# empty\na: 1\n"},
			{"a:\n- b: 1\n", "a[0].c=2", "a:\n- b: 1\n  c: 2\n"},
			{"a:\n- x\n", "a[1]=z", "a:\n- x\n- z\n"},
			{"a: [x]\n", "a[1]=b,c", "a: [x, \"b,c\"]\n"},
			{"t:\n  '[7]': x\n", "t[9]=z", "t:\n  '[7]': x\n  \"[9]\": z\n"},
			{"a: 1\n", `t."[7]"=z`, "a: 1\nt:\n  \"[7]\": z\n"},
			{"at: 22:00\n", "at=22:00", "at: \"22:00\"\n"},
			{"a: [x]\n", "a[5]=b", "!is [1]"},
			{"a: [x]\n", "a=b", "!such as a[0]"},
			{"a: 1\n", "a.b=1", "!single value"},
			{"a: 1\n", "a..b=1", "!invalid key"},
			{"a: [\n", "a=1", "!can't parse"},
			{merged, "dev.size=2", merged + "  size: 2\n"},
			{merged, "dev.tls.port=2", "!alias in line 5"},
			{merged, "dev.size", "!alias in line 5"},
			{merged, "base", "!alias in line 5"},
			{"a: &x 1\nb: *x\n", "b=2", "a: &x 1\nb: 2\n"},
			{"a: &x # why\n  1\nb: *x\n", "a=2", "a: &x # why\n  2\nb: *x\n"},
			{profiles, "a=3", "!line 1 (document 1) and line 4 (document 2)"},
			{profiles, "b.d=3", "a: 1\nb:\n  d: 3\n" + profiles[5:]},
			{"# top\na:\n  b: 1\n# next\nc: 1\n", "a", "# top\n# next\nc: 1\n"},
			{"a: # why\n  b: 1\n", "a.b", "a: {} # why\n"},
			{"- a: 1\n  b: 2\n", "[0].a", "- b: 2\n"},
			{"a:\n- x\n# z\n- z\n", "a[0]", "a:\n# z\n- z\n"},
			{"a: 1\nb: 2", "b", "a: 1"},
			{"a: |\n  x\nb: 2", "b", "a: |\n  x\n"},
			{"a: 1\n", "b", "!not found"},
		},
		Properties: {
			{"# top\na : x,\\\n  y\nb=1\n", `a= C:\d`, "# top\na : \\ C:\\\\d\nb=1\n"},
			{"a\n", "a=1", "a=1\n"},
			{"a.b = 1\nc=1\n", "a.b.c d=中", "a.b = 1\na.b.c\\ d = 中\nc=1\n"},
			{"a=\\u6587\n", "a=中", "a=\\u4e2d\n"},
			{"z=1\na=1\\", "b=2", "z=1\na=1\\\n\nb=2"},
			{"a=1\n#a=3\na=2\n", "a=4", "!line 1 and line 3"},
			{"a=x\\\n y\nb=1\n", "a", "b=1\n"},
			{"a.b=1\n", "a", "!such as a.b"},
			{"a[0]=x\nb=1\na[1].c=y\n", "a", "b=1\n"},
			{"a[0].b=1\na[1].b=2\na[1].c=3\n", "a[1]", "a[0].b=1\n"},
			{"a[0]=x\n#---\na[0]=y\n", "a", "!such as a[0]"},
		},
		JSON: {
			{"// top\n{\n  \"a\": /* x */ 1 // y\n}", "a=2", "// top\n{\n  \"a\": /* x */ 2 // y\n}"},
			{"{\n  \"a\": 1 // x\n}", "b=2", "{\n  \"a\": 1, // x\n  \"b\": 2\n}"},
			{"{\n  \"a\": 1, // x\n  \"b\": 2 // y\n}", "b", "{\n  \"a\": 1 // x\n}"},
			{"[1, /* x */ 2]", "[1]", "[1 /* x */ ]"},
			{"{\"a\": 1\n// x\n,\"b\": 2}", "a", "{\n// x\n\"b\": 2}"},
			{`{"a": "1", "b": 1}`, "a=2", `{"a": "2", "b": 1}`},
			{`{"a": 10}`, "a=1,000", "!must be a number"},
			{`{"a": []}`, `a=["b"]`, "!must be a list"},
			{`{"a": []}`, `a=[]`, `{"a": []}`},
			{`{"a": true}`, "a=yes", "!must be a boolean"},
			{`{"a": true}`, "a=${ON}", `{"a": "${ON}"}`},
			{`{"a": 0.5}`, "a=0.50", `{"a": 0.50}`},
			{`{"a":1}`, `b=", "c`, `{"a":1,"b":"\", \"c"}`},
			{"{\n\t\"a\": 1\n}\n", "b.c=true", "{\n\t\"a\": 1,\n\t\"b\": {\"c\": true}\n}\n"},
			{`[{"a": null}]`, "[0].a[0]=1", `[{"a": [1]}]`},
			{`{}`, `"a.b"=007`, `{"a.b": "007"}`},
			{"{\"a\": 1,\n\"a\": 2}", "a=3", "!line 1 and line 2"},
			{"{\n \"a\": 1,\n \"b\": [2]\n}", "b", "{\n \"a\": 1\n}"},
			{`[1, 2, 3]`, "[1]", `[1, 3]`},
		},
		TOML: {
			{"[a]\nb = 'x' # why\n", "a.b=1", "[a]\nb = '1' # why\n"},
			{"a = 2024-01-01\n", "a=2025-02-30", "!must be a date"},
			{"a = 1\n", "a=1_000", "a = 1_000\n"},
			{"a = 2024-01-01\n", "a=2025-02-02", "a = 2025-02-02\n"},
			{"[a]\nb = 1\n\n[c]\n", "a.d.e=x", "[a]\nb = 1\nd.e = \"x\"\n\n[c]\n"},
			{"[a]\n", "b=1", "b = 1\n[a]\n"},
			{"[a]\n", "b.c=1", "[a]\n\n[b]\nc = 1\n"},
			{"a.b = 1\n", "a.c=2", "a.b = 1\na.c = 2\n"},
			{"a = { b = true }\n", "a.c=2", "a = { b = true, c = 2 }\n"},
			{"a = [\n  1, # one\n]\n", "a[1]=2", "a = [\n  1, # one\n  2,\n]\n"},
			{"[[s]]\na = 1\n[[s]]\na = 2\n", "s[1].a=3", "[[s]]\na = 1\n[[s]]\na = 3\n"},
			{"[[s]]\na = 1\n", "s[1].a=2", "[[s]]\na = 1\n\n[[s]]\na = 2\n"},
			{"[a]\nb = 1\n[c]\n[a.d]\ne = \"\"\"\nx\"\"\"\n", "a", "[c]\n"},
		},
		XML: {{"<a/>", "a=1", "!not xml"}},
	} {
		for _, c := range cases {
			key, value, sets := strings.Cut(c[1], "=")
			for _, saved := range []func(string) string{
				func(s string) string { return s },
				func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") },
			} {
				got, err := edited(typ, saved(c[0]), Edit{Key: Key{Path: key}, Value: value, Remove: !sets})
				ok := err == nil && got == saved(c[2])
				if part, refused := strings.CutPrefix(c[2], "!"); refused {
					ok = err != nil && strings.Contains(fault.TextOf(err), part) && got == saved(c[0])
				}
				if !ok {
					t.Errorf("%s: %q with %q is %q, %v; want %q", typ, saved(c[0]), c[1], got, err, c[2])
				}
			}
		}
	}
}

func TestEditWarnsOfGapInListOfProperties(t *testing.T) {
	for edit, missing := range map[string]string{"a[0]": "a[0]", "a[0].b": "", "a[1]": "", "a": "", "a[2]=x": "", "a[3].b=x": "a[2]"} {
		o, err := NewOutline(Properties, []byte("a[0].b=1\na[0].c=1\na[1].b=2\n"))
		if err != nil {
			t.Fatal(err)
		}
		key, value, sets := strings.Cut(edit, "=")
		done, err := o.Apply(Edit{Key: Key{Path: key}, Value: value, Remove: !sets})
		if got, _, _ := strings.Cut(done.Warning, " is missing"); err != nil || got != missing {
			t.Errorf("%s: warning %q, %v; want one about %q", edit, done.Warning, err, missing)
		}
	}
}

func TestEditSaysWhatItAssumes(t *testing.T) {
	for _, c := range []struct {
		typ              Type
		text, edit, want string
	}{
		{YAML, "maxSize: 1\n", "maxSize=2", ""},
		{YAML, "maxSize: 1\n", "max-size=2", "max-size matches maxSize in line 1"},
		{YAML, "maxSize: 1\n", "max-size=1", "max-size matches maxSize in line 1"},
		{YAML, "a: 1\nmaxSize: 1\n", "MAX_SIZE", "MAX_SIZE matches maxSize in line 2"},
		{YAML, "maxSize: 1\n", `"max-size"=2`, ""},
		{YAML, "users:\n  Bob:\n    a: 1\n", "users.bob.b=2", "users.bob matches users.Bob in line 2"},
		{YAML, "a: &x\n  b: 1\nc:\n  <<: *x\n", "c.b=2", ""},
		{YAML, "a.b:\n  c: 1\n", `"a.b".c=2`, ""},
		{YAML, "a: 1.9\n", "a=1.10", "stays a number"},
		{JSON, "{}", `a=["b"]`, "is now a string"},
		{JSON, `{"a": "${A}"}`, "a=5", "stays a string"},
		{JSON, "{}", `a=False`, "is now a string"},
		{JSON, "{}", `a=[%d] %m`, ""},
		{Properties, "a.maxSize=1\n", "a.max-size=2", "a.max-size matches a.maxSize"},
		{Properties, "b=1\nmyList[0]=1\n", "my-list", "my-list matches myList"},
		{Properties, "a=1\n", "a=2O", "was a number"},
		{Properties, "a=1\n", "a=${A}", ""},
	} {
		o, err := NewOutline(c.typ, []byte(c.text))
		if err != nil {
			t.Fatal(err)
		}
		done, err := o.Apply(editOf(c.edit))
		if err != nil || !strings.Contains(done.Warning, c.want) || c.want == "" && done.Warning != "" {
			t.Errorf("%q with %s: warning %q, %v; want %q", c.text, c.edit, done.Warning, err, c.want)
		}
	}
}

// editOf parses KEY=VALUE, or a key to remove.
func editOf(text string) Edit {
	key, value, sets := strings.Cut(text, "=")
	return Edit{Key: Key{Path: key}, Value: value, Remove: !sets}
}

var editSamples = map[Type]string{
	YAML:       "a: 1 # why\nb: {c: 'x', d: [1]}\ne:\n- f: x\n",
	Properties: "a 1\nb.c=x\nb.d[0]:1\ne[0].f=x\n",
	JSON:       `{"a": 1, "b": {"c": "x", "d": [1]}, "e": [{"f": "x"}]}`,
	TOML:       "a = 1 # why\nb = {c = 'x', d = [1]}\n[[e]]\nf = \"x\"\n",
}

func TestAnyValueStaysAValue(t *testing.T) {
	pieces := append(strings.Fields(`# : - , [ ] { } ' " \ & * ! | = 0 1 . e _ x null true --- ${a}`), " ", "\n", "\r", "\u2028", "\x00")
	piece := rapid.OneOf(rapid.SampledFrom(pieces), rapid.StringN(1, 2, -1))
	rapid.Check(t, func(t *rapid.T) {
		value := strings.Join(rapid.SliceOfN(piece, 0, 4).Draw(t, "value"), "")
		key := rapid.SampledFrom([]string{"a", "b.c", "b.d[1]", "b.new", "e[0].f", "new.key"}).Draw(t, "key")
		isKey := func(p Pair) bool { return p.Key == key }
		for typ, text := range editSamples {
			got, err := edited(typ, text, Edit{Key: Key{Path: key}, Value: value})
			if fault.CodeOf(err) == CodeOtherType {
				got, err = edited(typ, text, Edit{Key: Key{Path: key}, Value: value, As: String})
			}
			before, _ := Flatten(typ, []byte(text))
			after, _ := Flatten(typ, []byte(got))
			if i := slices.IndexFunc(after, isKey); err != nil || i < 0 || after[i].Value != value {
				t.Fatalf("%s: %q, %v", typ, got, err)
			}
			same := func(a, b Pair) bool { return a.Key == b.Key && a.Value == b.Value }
			if !slices.EqualFunc(slices.DeleteFunc(before, isKey), slices.DeleteFunc(after, isKey), same) {
				t.Fatalf("%s: other keys changed in %q", typ, got)
			}
		}
	})
}

func FuzzEdit(f *testing.F) {
	for _, text := range editSamples {
		f.Add(text, "b.d[0]", "x")
	}
	f.Add("? a\n: &x [b: c]\nd: *x\n---\n", "a[0].e", "")
	f.Fuzz(func(t *testing.T, text, key, value string) {
		for typ := range editSamples {
			for _, remove := range []bool{false, true} {
				got, err := edited(typ, text, Edit{Key: Key{Path: key}, Value: value, Remove: remove})
				if err != nil && got != text {
					t.Errorf("%s: a refused edit changed %q to %q", typ, text, got)
				}
			}
		}
	})
}
