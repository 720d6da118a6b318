package diff

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func describeKeys(c KeyChanges) string {
	var parts []string
	for _, k := range c.Removed {
		parts = append(parts, "-"+k.Key+" "+k.Before)
	}
	for _, k := range c.Changed {
		parts = append(parts, k.Key+" "+k.Before+">"+k.After)
	}
	for _, k := range c.Added {
		parts = append(parts, "+"+k.Key+" "+k.After)
	}
	return strings.Join(parts, "; ")
}

func TestKeys(t *testing.T) {
	const a, b, c = "- {id: a, p: [x]}\n", "- {id: b, p: [y]}\n", "- {id: c, p: [z]}\n"
	for _, one := range []struct {
		name                string
		typ                 format.Type
		before, after, want string
	}{
		{"a new route", format.YAML, "r:\n" + a + c, "r:\n" + a + b + c, `+r[1] {"id": "b", "p": ["y"]}`},
		{"a removed route", format.YAML, "r:\n" + a + b + c, "r:\n" + b + c, `-r[0] {"id": "a", "p": ["x"]}`},
		{"a new route, and a predicate in the next", format.YAML, "r:\n" + c, "r:\n- {id: b}\n- {id: c, p: [w, z]}", `+r[0] {"id": "b"}; +r[c].p[0] w`},
		{"an edited route", format.YAML, "r:\n" + a + c, "r:\n" + a + "- {id: c, p: [w]}", "r[c].p[0] z>w"},
		{"a moved and edited route", format.YAML, "r:\n" + a + b + c, "r:\n- {id: c, p: [w]}\n" + a + b, `-r[2] {"id": "c", "p": ["z"]}; +r[0] {"id": "c", "p": ["w"]}`},
		{"a renamed route", format.YAML, "r:\n" + a + c, "r:\n- {id: b, p: [x]}\n" + c, "r[0].id a>b"},
		{"a moved value", format.YAML, "l: [a, b, c]", "l: [b, c, a]", "-l[0] a; +l[2] a"},
		{"a first item", format.TOML, "l = []", "l = [1]", "+l[0] 1"},
		{"a new list", format.YAML, "", "l: [{a: 1.10}]", "+l[0].a 1.10"},
		{"a value becomes a list", format.YAML, "l: a", "l: [a]", "-l a; +l[0] a"},
		{"the type of an item", format.YAML, "l: [1]", "l: ['1']", `l[0] 1>"1"`},
		{"renumbered properties", format.Properties, "l[0]=b\nl[1]=c", "l[0]=a\nl[1]=b\nl[2]=c", "+l[0] a"},
		{"a corrected key of a map", format.Properties, "t[1001]=a\nt[1005]=b", "t[1001]=a\nt[1006]=b", "-t[1005] b; +t[1006] b"},
		{"a map that looked like a list", format.YAML, "t[0]: a\nt[1]: b", "t[0]: a\nt[7]: b", "-t[1] b; +t[7] b"},
		{"a map in an item", format.Properties, "l[0].t[0]=a", "l[0].t[7]=a", "-l[0].t[0] a; +l[0].t[7] a"},
		{"quotes around a time", format.YAML, "at: 22:00\nl: [1:30]", "at: '22:00'\nl: ['1:30']", `at 22:00>"22:00"; l[0] 1:30>"1:30"`},
		{"tables", format.TOML, "[[s]]\nn = 2", "[[s]]\nn = 1\n[[s]]\nn = 2", `+s[0] {"n": 1}`},
		{"a list at the top", format.JSON, `[{"resource": "b"}]`, `[{"resource": "a"}, {"resource": "b"}]`, `+[0] {"resource": "a"}`},
		{"a value at the top", format.JSON, "1", "2", " 1>2"},
		{"deep lists", format.JSON, "[[[[[[[1]]]]]]]", "[[[[[[[2]]]]]]]", "[0][0][0][0][0][0] [1]>[2]"},
		{"similar keys", format.Properties, "zh-CN=1\nzh_CN=2", "zh-CN=1\nzh_CN=3\nzhCN=4", "zh_CN 2>3; +zhCN 4"},
		{"an empty table", format.TOML, "", "[metrics]", "+metrics {}"},
		{"a filled section", format.YAML, "tls: {}", "tls: {on: true}", "+tls.on true"},
		{"a second document", format.YAML, "spring.profiles: a\nx: 1", "spring.profiles: a\nx: 1\n---\nspring.profiles: b\nx: 2", "+---[1].spring.profiles b; +---[1].x 2"},
		{"a new first element", format.XML, `<a><l name="b" level="1"/></a>`, `<a><l name="a" level="1"/><l name="b" level="2"/></a>`,
			`a.l[b].@level 1>2; +a.l {"@name": "a", "@level": "1"}`},
		{"XML", format.XML, `<a n="1"><b>x</b></a>`, `<a n="2"><b>x</b><b>y</b></a>`, "a.@n 1>2; +a.b[1] y"},
	} {
		changes, err := Keys(one.typ, []byte(one.before), []byte(one.after))
		if got := describeKeys(changes); got != one.want || err != nil {
			t.Errorf("%s: got %q, want %q; error %v", one.name, got, one.want, err)
		}
	}
}

func TestMergeKeepsTheKeysOfAMap(t *testing.T) {
	const base = "t[0]=a\nx=1\nt[1]=b\n"
	if m := MergeKeys(format.Properties, []byte(base), []byte("t[7]=c\n"+base), []byte(base+"t[7]=d\n"), false); len(m.Conflicts) == 0 {
		t.Errorf("two values for one key were merged: %q", m.Text)
	}
	m := MergeKeys(format.Properties, []byte(base), []byte(base+"t[2]=c\n"), []byte(base+"t[9]=d\n"), true)
	if string(m.Text) != base+"t[2]=c\nt[9]=d\n" {
		t.Errorf("two new keys: %q", m.Text)
	}
}
