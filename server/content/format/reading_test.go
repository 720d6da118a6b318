package format

import (
	"strings"
	"testing"
)

func TestSettingsFollowSpring(t *testing.T) {
	for _, c := range []struct {
		typ        Type
		text, want string // a ? marks the keys of documents for a profile
	}{
		{Properties, "a.Max-Size=1\na.max_size=2\nm[X-Y]=3\n_id=4\n", "a.maxsize=1 a.maxsize=2 m[X-Y]=3 _id=4"},
		{Properties, "a=1\r\n#---\r\nspring.config.activate.onProfile=p\r\na=2\r\n!---\r\na=3", "a=3 ?spring.config.activate.onprofile=p ?a=2"},
		{Properties, "a=1\n #---\nb=1\n#----\nc=1\n#---\n# d\nspring.profiles=p\n", "?a=1 ?b=1 ?c=1 ?spring.profiles=p"},
		{Properties, "a=1\\\n#---\nspring.profiles.active=p\n", "a=1#--- spring.profiles.active=p"},
		{YAML, "a: 1\n---\nspring: {profiles: [p]}\na: 2\n", "a=1 ?spring.profiles[0]=p ?a=2"},
		{YAML, "a: &a {x: 1}\nb: &b {<<: *a}\nc: {<<: [*b, {x: 2}]}\n", "a.x=1 b.x=1 c.x=1"},
		{JSON, `{"maxSize": 1}`, "maxSize=1"},
	} {
		all, err := NewContent(c.typ, []byte(c.text)).Settings()
		var got []string
		for _, s := range all {
			got = append(got, strings.Repeat("?", min(len(s.Profile), 1))+s.Name+"="+s.Value)
		}
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%q: got %q, want %q; error %v", c.text, got, c.want, err)
		}
	}
}

func TestAppendUnescapedMatchesParsers(t *testing.T) {
	for _, c := range []struct {
		typ                 Type
		before, text, after string
	}{
		{Properties, "a=", `\u4e2d\ud83d\ude00\:\\\t\b\x41\`, ""},
		{YAML, `a: "`, `\u4e2d\U0001F600\xe9\"\\\t\e`, `"`},
		{JSON, `"`, `\u4e2d\/\"\b\n`, `"`},
		{TOML, `a = "`, `\u4e2d\U0001F600\"\\`, `"`},
	} {
		pairs, err := Flatten(c.typ, []byte(c.before+c.text+c.after))
		if got := string(AppendUnescaped(nil, c.typ, []byte(c.text))); err != nil || got != pairs[0].Value {
			t.Errorf("%s: got %q, want %v; error %v", c.typ, got, pairs, err)
		}
	}
}
