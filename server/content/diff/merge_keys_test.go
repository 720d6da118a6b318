package diff

import (
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func TestMergeKeys(t *testing.T) {
	const list = "l:\n- a: 1\n- a: 2\n- a: 3\n"
	for _, c := range []struct {
		name               string
		t                  format.Type
		base, mine, theirs string
		wholeLists         bool
		want               string // "" for a conflict
	}{
		{"adjacent keys", format.YAML, "a: 2\nb: 1\nc: 1\n", "a: 1\nb: 1\nc: 1\n", "a: 2\nb: 2\nc: 2\n", false, "a: 1\nb: 2\nc: 2\n"},
		{"same key", format.YAML, "a: 2\n", "a: 1\n", "a: 3\n", false, ""},
		{"no last line break", format.Properties, "a=1\r\nb=1", "a=1", "a=1\r\nb=1\r\nc=1", false, "a=1\r\nc=1"},
		{"both add", format.Properties, "a=1\n", "a=1\nb=1\n", "a=1\nc=1\n", false, "a=1\nb=1\nc=1\n"},
		{"same key added elsewhere", format.Properties, "a=1\nb=1\n", "x=1\na=1\nb=1\n", "a=1\nb=1\nx=2\n", false, ""},
		{"commas", format.JSON, "{\n\"a\": 1,\n\"b\": 1\n}\n", "{\n\"a\": 1\n}\n", "{\n\"a\": 2,\n\"b\": 1\n}\n", false, "{\n\"a\": 2\n}\n"},
		{"commas before comments", format.JSON, "{\n\"a\": 1, // x,\n\"b\": 1\n// y\n}\n", "{\n\"a\": 1 // x,\n// y\n}\n",
			"{\n\"a\": 2, // x,\n\"b\": 1\n// y\n}\n", false, "{\n\"a\": 2 // x,\n// y\n}\n"},
		{"both add after a comment", format.JSON, "{\n\"a\": 1 // x\n}", "{\n\"a\": 1, // x\n\"b\": 1 // y\n}",
			"{\n\"a\": 1, // x\n\"c\": 1\n}", false, "{\n\"a\": 1, // x\n\"b\": 1, // y\n\"c\": 1\n}"},
		{"renamed parent", format.YAML, "p:\n  a: 1\n", "p:\n  a: 1\n  b: 1\n", "q:\n  a: 1\n", false, ""},
		{"two items", format.YAML, list, "l:\n- a: 0\n- a: 2\n- a: 3\n", "l:\n- a: 1\n- a: 2\n- a: 4\n", false, "l:\n- a: 0\n- a: 2\n- a: 4\n"},
		{"two items of a whole list", format.YAML, list, "l:\n- a: 0\n- a: 2\n- a: 3\n", "l:\n- a: 1\n- a: 2\n- a: 4\n", true, ""},
		{"compact JSON", format.JSON, `{"a":2,"p":{"b":1}}`, `{"a":1,"p":{"b":1}}`, `{"a":2,"p":{"b":2}}`, false, `{"a":1,"p":{"b":2}}`},
		{"removed and added in one line", format.JSON, `{"a":1,"b":1}`, `{"a":1}`, `{"a":2,"b":1,"c":1}`, false, `{"a":2,"c":1}`},
		{"flow mapping", format.YAML, "p: {a: 2, b: 1}\r\n", "p: {a: 1, b: 1}\r\n", "p: {a: 2, b: 2}\r\n", false, "p: {a: 1, b: 2}\r\n"},
		{"inline table", format.TOML, "p = { a = 2, b = 1 }\n", "p = { a = 1, b = 1 }\n", "p = { a = 2, b = 2 }\n", false, "p = { a = 1, b = 2 }\n"},
		{"two parts of one value", format.Properties, "hosts=a,b\n", "hosts=x,b\n", "hosts=a,y\n", false, ""},
		{"two parts of one string", format.JSON, `{"hosts":"a,b"}`, `{"hosts":"x,b"}`, `{"hosts":"a,y"}`, false, ""},
		{"similar keys", format.Properties, "n-1-11=1\nn-11-1=1\n", "n-1-11=2\nn-11-1=1\n", "n-1-11=1\nn-11-1=3\n", false, "n-1-11=2\nn-11-1=3\n"},
		{"one new key in two spellings", format.Properties, "a=1\nb=1\n", "max-size=1\na=1\nb=1\n", "a=1\nb=1\nmaxSize=2\n", false, ""},
		{"adjacent items", format.YAML, list, "l:\n- a: 0\n- a: 2\n- a: 3\n", "l:\n- a: 1\n- a: 5\n- a: 3\n", false, "l:\n- a: 0\n- a: 5\n- a: 3\n"},
		{"two new empty tables", format.TOML, "a = 1\n", "a = 1\n[b]\n", "a = 1\n[c]\n", false, "a = 1\n[b]\n[c]\n"},
		{"a new element before a changed one", format.XML, "<a>\n<l>1</l>\n\n<l>2</l>\n</a>", "<a>\n<l>0</l>\n<l>1</l>\n\n<l>2</l>\n</a>",
			"<a>\n<l>1</l>\n\n<l>3</l>\n</a>", false, "<a>\n<l>0</l>\n<l>1</l>\n\n<l>3</l>\n</a>"},
		{"adjacent lines of a text", format.Text, "a\nb\n", "x\nb\n", "a\ny\n", false, ""},
	} {
		got := MergeKeys(c.t, []byte(c.base), []byte(c.mine), []byte(c.theirs), c.wholeLists)
		if conflict := len(got.Conflicts) > 0; conflict != (c.want == "") || !conflict && string(got.Text) != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got.Text, c.want)
		}
	}
}
