package format

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func asIs(text string) string { return text }

func mustRead(t *testing.T, typ Type, text string) *Fields {
	t.Helper()
	fields, err := ReadFields(typ, []byte(text))
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return fields
}

func mustEdit(t *testing.T, typ Type, text string) *FieldEditor {
	t.Helper()
	e, err := NewFieldEditor(new(Contents).Of(typ, []byte(text)), asIs)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return e
}

func TestAlign(t *testing.T) {
	for _, c := range []struct {
		name       string
		typ        Type
		a, b, want string // a ? marks ambiguous keys, and a ! different values
	}{
		{"relaxed", YAML, "p: {max-size: 1}", "P.maxSize: 1", "p.max-size/P.maxSize"},
		{"a new twin", YAML, "{node-1-11: 1, node-11-1: 9}", "node-1-11: 1", "node-1-11/node-1-11 node-11-1/"},
		{"twins on both sides", Properties, "zh-CN=1\nzh_CN=2", "zh_CN=2\nzh-CN=3", "zh-CN/zh-CN! zh_CN/zh_CN"},
		{"several fit", Properties, "zhCN=1", "zh_CN=2\nzh-CN=3", "zhCN/? /zh_CN? /zh-CN?"},
		{"twin sections", YAML, "{n-1-11: {a: 1}, n-11-1: {w: 9}}", "n-1-11: {a: 1, w: 1}", "n-1-11.a/n-1-11.a n-11-1.w/? /n-1-11.w?"},
		{"twin lists", YAML, "{a-b: [1], ab: [2]}", "{a-b: [1], ab: [3]}", "a-b/a-b ab/ab!"},
		{"twins in an item", YAML, "l: [{a-b: 1, ab: 2}]", "l: [{a-b: 2, ab: 1}]", "l/l!"},
		{"JSON is exact", JSON, `{"maxSize": 1}`, `{"max-size": 1}`, "maxSize/ /max-size"},
		{"empty sections", YAML, "{a: {}, b: {}, c: {}}", "{b: {x: 1}, c: '{}'}", "a/ c/c! /b.x"},
		{"an empty twin", YAML, "{a-b: {x: 1}, ab: {}}", "a-b: {x: 1}", "a-b.x/a-b.x ab/"},
		{"tables", TOML, "[a]\n[a.b]\n[m]\n", "", "a.b/ m/"},
	} {
		var got []string
		ids := make(map[string]bool)
		for _, k := range Align(mustRead(t, c.typ, c.a), mustRead(t, c.typ, c.b)) {
			got = append(got, describeAligned(k))
			ids[k.ID] = true
		}
		if strings.Join(got, " ") != c.want || len(ids) != len(got) {
			t.Errorf("%s: got %q with %d IDs, want %q", c.name, got, len(ids), c.want)
		}
	}
}

func describeAligned(k Aligned) string {
	text := "/"
	if k.A != nil {
		text = k.A.Key + text
	}
	if k.B != nil {
		text += k.B.Key
	}
	if k.A != nil && k.B != nil && k.A.Value != k.B.Value {
		text += "!"
	}
	if fault.CodeOf(k.Err) == CodeAmbiguousKey {
		text += "?"
	}
	return text
}

// Stored marks of kept values are digests of these texts.
func TestIDsAndValuesAreStable(t *testing.T) {
	fields := mustRead(t, YAML, "Pool.max-size: 0x10\n---\nspring.profiles: eu\nl: [{b-c: on, a: 1}]\n")
	var got string
	for _, k := range Align(fields, fields) {
		got += k.ID + "=" + k.A.Value + ";"
	}
	if want := "\x00pool.maxsize=\"16\";eu\x00l=" + `[{"a": "1", "bc": "true"}];`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestEditorMakesContentsEqual carries all differences, and compares the bytes.
func TestEditorMakesContentsEqual(t *testing.T) {
	for _, c := range []struct {
		name                 string
		typ                  Type
		source, target, want string
	}{
		{"a new twin", YAML, "w:\n  n-1-11: 1\n  n-11-1: 9\n", "w:\n  n-1-11: 1\n", "w:\n  n-1-11: 1\n  n-11-1: 9\n"},
		{"a new twin section", YAML, "a-b:\n  x: 1\nab:\n  x: 2\n  z: 3\n", "a-b:\n  x: 1\n", "a-b:\n  x: 1\nab:\n  x: 2\n  z: 3\n"},
		{"a new flat twin", Properties, "w.a-b=1\nw.ab=2\n", "w.a-b=1\n", "w.a-b=1\nw.ab=2\n"},
		{"a changed twin", Properties, "zh-CN=5\nzh_CN=2\n", "zh-CN=1\nzh_CN=2\n", "zh-CN=5\nzh_CN=2\n"},
		{"a removed twin", YAML, "zh_CN: 2\n", "zh-CN: 1\nzh_CN: 2\n", "zh_CN: 2\n"},
		{"a removed twin list", Properties, "ab[0]=2\n", "a-b[0]=1\nab[0]=2\n", "ab[0]=2\n"},
		{"the target's spelling", YAML, "data-source: {max-size: 2, b: 1}", "dataSource:\n  maxSize: 1\n", "dataSource:\n  maxSize: 2\n  b: 1\n"},
		{"an empty section", YAML, "a: 1\n# off\ndebug: {}\n", "a: 1\n", "a: 1\n# off\ndebug: {}\n"},
		{"an empty object", JSON, `{"a": 1, "tls": {}}`, `{"a": 1}`, `{"a": 1, "tls": {}}`},
		{"an empty table", TOML, "a = 1\n# on\n[metrics]\n", "a = 1\n", "a = 1\n\n# on\n[metrics]\n"},
		{"a filled section", YAML, "tls:\n  a: 1\n", "tls: {}\n", "tls:\n  a: 1\n"},
		{"an emptied section", YAML, "tls: {}\n", "tls:\n  a: 1\n", "tls: {}\n"},
		{"a removed empty table", TOML, "a = 1\n", "a = 1\n[metrics]\n", "a = 1\n"},
		{"an alias", YAML, "a: 2\nb: 1\n", "a: &y 1\nb: *y\n", "this would also change b"},
		{"several fit", YAML, "zhCN: 1\n", "zh-CN: 1\nzh_CN: 2\n", "zhCN is ambiguous"},
	} {
		source, e := mustRead(t, c.typ, c.source), mustEdit(t, c.typ, c.target)
		err := carryAll(e, source)
		got := string(e.Content())
		if err != nil {
			got = fault.TextOf(err)[:min(len(c.want), len(fault.TextOf(err)))]
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q; error %v", c.name, got, c.want, err)
		}
	}
}

func carryAll(e *FieldEditor, source *Fields) (err error) {
	for _, k := range Align(source, e.Fields) {
		switch {
		case k.A == nil:
			err = e.Remove([]*Field{k.B}, source)
		case k.B == nil || k.A.Value != k.B.Value:
			err = e.Assign([]Assignment{{k.A, k.A}})
		}
		if err != nil {
			return err
		}
	}
	return e.Verify()
}

func TestInsertItems(t *testing.T) {
	const uncertain = "uncertain"
	for _, c := range []struct {
		name                       string
		typ                        Type
		base, source, target, want string
	}{
		{"a route between own ones", YAML, "r:\n  - id: a\n    uri: t\n  - id: c\n", "r:\n  - id: a\n    uri: t\n  # pay\n  - id: b\n    uri: x\n  - id: c\n",
			"r: # all\r\n- id: a\r\n  uri: p # own\r\n# last\r\n- id: c\r\n", "r: # all\r\n- id: a\r\n  uri: p # own\r\n# pay\r\n- id: b\r\n  uri: x\r\n# last\r\n- id: c\r\n"},
		{"first and last", YAML, "l: [b]", "l: [a, b, c, d]", "l:\n  - b\nz: 1\n", "l:\n  - a\n  - b\n  - c\n  - d\nz: 1\n"},
		{"into brackets", YAML, "l:\n- a\n", "l:\n- a\n- b, c\n", "l: [a, own]", `l: [a, "b, c", own]`},
		{"an alias", YAML, "l:\n- a\nx: 1", "x: &x 1\nl:\n- a\n- *x\n", "l:\n- a\n", "l:\n- a\n- 1\n"},
		{"an empty list", YAML, "l: []", "l:\n- a\n", "l: []\n", "l:\n- a\n"},
		{"already there", YAML, "l: [a]", "l: [a, b, c]", "l: [a, b]", "l: [a, b, c]"},
		{"JSON", JSON, `{"l": [{"name": "a"}]}`, "{\"l\": [{\"name\": \"a\"},\n{\n  \"name\": \"b\"\n}]}",
			"{\"l\": [\n  {\"name\": \"a\", \"n\": 5}\n]}", "{\"l\": [\n  {\"name\": \"a\", \"n\": 5},\n  {\n    \"name\": \"b\"\n  }\n]}"},
		{"properties", Properties, "r[0].id=a\nr[1].id=c\n", "r[0].id=a\n# pay\nr[1].id=b\nr[1].uri = x\nr[2].id=c\n",
			"r[0].id=a\nr[0].uri=p\nr[1].id=c\nz=1", "r[0].id=a\nr[0].uri=p\n# pay\nr[1].id=b\nr[1].uri = x\nr[2].id=c\nz=1"},
		{"a first property", Properties, "l[0]=b", "l[0]=a\nl[1]=b", "l[0]=b\n", "l[0]=a\nl[1]=b\n"},
		{"TOML", TOML, "l = [1]", "l = [1, 0x2]", "l = [\n  1, # one\n]\n", "l = [\n  1, # one\n  0x2,\n]\n"},
		{"tables", TOML, "[[s]]\nid = 2\n", "# new\n[[s]]\nid = 1\n[s.tls]\non = true\n[[s]]\nid = 2\n[[s]]\nid = 3\n",
			"[[s]]\nid = 2\nn = 9\n[z]\n", "# new\n[[s]]\nid = 1\n[s.tls]\non = true\n\n[[s]]\nid = 2\nn = 9\n\n[[s]]\nid = 3\n[z]\n"},
		{"also changed", YAML, "l: [a]", "l: [b, c]", "l: [a]", uncertain},
		{"no neighbor", YAML, "l: [t1]", "l: [t1, t2]", "l: [p1]", uncertain},
		{"the same name", YAML, "l: [{id: a}]", "l: [{id: a}, {id: b, n: 1}]", "l: [{id: a}, {id: b, n: 2}]", uncertain},
		{"an own route in the place", YAML, "l: [{id: a}]", "l: [{id: a}, {id: b}]", "l: [{id: a}, {id: own}]", uncertain},
		{"another order", YAML, "l: [a, c]", "l: [a, b, c]", "l: [c, a]", uncertain},
	} {
		listOf := func(fields *Fields) *Field { return fields.match(mustRead(t, c.typ, c.base).All[0]) }
		from, e := listOf(mustRead(t, c.typ, c.source)), mustEdit(t, c.typ, c.target)
		all, ok := Insertions(listOf(mustRead(t, c.typ, c.base)).Items(asIs), from.Items(asIs), listOf(e.Fields).Items(asIs))
		err := e.Insert(from, all)
		got := string(e.Content())
		if !ok {
			got = uncertain
		}
		if got != c.want || err != nil || e.Verify() != nil {
			t.Errorf("%s:\n got %q\nwant %q; errors %v, %v", c.name, got, c.want, err, e.Verify())
		}
	}
}

func TestTypedKeysPreferTheirSpelling(t *testing.T) {
	const sections = "n-1-11:\n  w: 1\n  p: {a: 1}\nn-11-1:\n  h: 1\n"
	for _, c := range []struct {
		typ             Type
		text, key, want string // "" for an ambiguous key
	}{
		{Properties, "zh-CN=1\nzh_CN=1\n", "zh_CN", "zh-CN=1\nzh_CN=9\n"},
		{Properties, "zh-CN=1\nzh_CN=1\n", "zhCN", ""},
		{Properties, "n-1-11.w=1\nn-11-1.h=1\n", "n-11-1.w", ""},
		{YAML, sections, "n-11-1.w", ""},
		{YAML, sections, `"n-11-1".w`, sections + "  w: 9\n"},
		{YAML, sections, "n-11-1.p.b", sections + "  p:\n    b: 9\n"},
		{YAML, "a-b: 1\n---\nab: 1\n", "ab", ""},
	} {
		o, _ := NewOutline(c.typ, []byte(c.text))
		_, err := o.Apply(Edit{Key: Key{Path: c.key}, Value: "9"})
		got := string(o.Content())
		if code := fault.CodeOf(err); code == CodeAmbiguousKey || code == CodeAmbiguousDocument {
			got = ""
		}
		if got != c.want {
			t.Errorf("%s in %q: got %q, want %q; error %v", c.key, c.text, got, c.want, err)
		}
	}
}
