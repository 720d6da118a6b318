package format

import (
	"strings"
	"testing"
)

func TestKeyPath(t *testing.T) {
	for _, c := range []struct {
		typ               Type
		key, typed, other string
		is, isIn          bool
	}{
		{YAML, "pool.max-size", "pool.maxSize", "", true, true},
		{JSON, "pool.max-size", "pool.maxSize", "", false, false},
		{YAML, "nodes.node-11-1.weight", "nodes.node-1-11", "", false, false},
		{YAML, "texts.zh_CN.title", "texts.zh-CN", "", false, true},
		{YAML, "texts.zh_CN.title", "texts.zh-CN", "texts.zh-CN.title", false, false},
		{Properties, "tenants[1001].quota", "tenants", "", false, true},
		{Properties, "hosts[a.b]", "hosts[a", "", false, false},
		{Properties, "pools.size", "pool", "", false, false},
	} {
		key, typed := c.typ.Path(c.key), c.typ.Path(c.typed).Among([]string{c.key, c.other})
		if key.Is(typed) != c.is || key.IsIn(typed) != c.isIn {
			t.Errorf("%+v: Is %t, IsIn %t", c, key.Is(typed), key.IsIn(typed))
		}
	}
	if got := strings.Join(YAML.Path("a.b[c.d].e").Sections(), " "); got != "a a.b a.b[c.d]" {
		t.Errorf("sections: %s", got)
	}
}

func TestQuotesChangeWhatSpringReadsOtherwise(t *testing.T) {
	for text, changes := range map[string]bool{
		"22:00": true, "010": true, "on": true, "NO": true, "0x1F": true, "1.10": true, "1e3": true, "+1": true, "1_000": true, "~": true,
		"08:00": false, "5": false, "true": false, "text": false, "2030-01-01": false,
	} {
		f := mustRead(t, YAML, strings.ReplaceAll("a: X\nb: 'X'\nc: [X]\nd: ['X']", "X", text)).All
		if (f[0].Value != f[1].Value) != changes || (f[2].Value != f[3].Value) != changes {
			t.Errorf("%s: %s and %s, %s and %s", text, f[0].Value, f[1].Value, f[2].Value, f[3].Value)
		}
	}
}

func TestKeysOfAMapGetNoWarningAboutGaps(t *testing.T) {
	for _, edit := range []Edit{{Key: Key{Path: "t[1009]"}}, {Key: Key{Path: "t[1001]"}, Remove: true}, {Key: Key{Path: "new[404]"}}} {
		o, _ := NewOutline(Properties, []byte("t[0]=a\nt[1001]=b\nt[1002]=c\n"))
		if done, err := o.Apply(edit); err != nil || done.Warning != "" {
			t.Errorf("%s: warning %q, error %v", edit.Path, done.Warning, err)
		}
	}
}

func TestListedKeyWithAnEmptyPartCanBeRead(t *testing.T) {
	for typ, text := range map[Type]string{
		YAML: "mime:\n  .pdf: x\n", JSON: `{"mime": {".pdf": "x"}}`, TOML: "[mime]\n\".pdf\" = \"x\"\n", Properties: "mime..pdf=x\n",
	} {
		o, err := NewOutline(typ, []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := o.Get(Key{Path: "mime..pdf"}); err != nil || got.Text != "x" {
			t.Errorf("mime..pdf in %q is %+v with the error %v, want x", text, got, err)
		}
	}
}
