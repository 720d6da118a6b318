//nacre:test norace // no concurrency

package mask

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

func TestSecretsAreHidden(t *testing.T) {
	for _, c := range []struct {
		name, text string
		typ        format.Type
		want       string
	}{
		{"YAML", "db:\n  user: root\n  password: hunter2 # old: x\n  pool: 5\n", format.YAML, "db:\n  user: root\n  password: ((hidden)) # old: x\n  pool: 5\n"},
		{"YAML strings", "a-token: 'it''s'\nb_secret: \"a\\\"b\"\nc: 'x'\nPASS: 123456\n", format.YAML, "a-token: ((hidden))\nb_secret: ((hidden))\nc: 'x'\nPASS: ((hidden))\n"},
		{"YAML block text", "tls:\n  private-key: |\n    line 1\n\n    line 2\n  port: 1\nsecret: >-\n  a\n  b\nend: 1", format.YAML, "tls:\n  private-key: ((hidden))\n  port: 1\nsecret: ((hidden))\nend: 1"},
		{"YAML multi-line string", "password: one\n  two\nb: 1\n", format.YAML, "password: ((hidden))\nb: 1\n"},
		{"YAML lists", "passwords:\n- a1\n- b2\nusers:\n- {name: eve, password: c3}\n- name: bob\n  password: d4\n", format.YAML,
			"passwords:\n- ((hidden-1))\n- ((hidden-2))\nusers:\n- {name: eve, password: ((hidden-1))}\n- name: bob\n  password: ((hidden-2))\n"},
		{"YAML anchors", "x: &p hunter2\npassword: *p\ntoken: &t abc\n", format.YAML, "x: &p ((hidden))\npassword: *p\ntoken: &t ((hidden))\n"},
		{"choices of a secret", `[{"choices":["a","b"],"isSecret":true},{"choices":["c"]}]`, format.JSON, `[{"choices":["((hidden-1))","((hidden-2))"],"isSecret":true},{"choices":["c"]}]`},
		{"personal access token", `{"GITHUB_PAT":"a","compat":"b"}`, format.JSON, `{"GITHUB_PAT":"((hidden))","compat":"b"}`},
		{"marked as secret", `[{"value":"a","isSecret":true},{"value":"b","isSecret":false}]`, format.JSON, `[{"value":"((hidden))","isSecret":true},{"value":"b","isSecret":false}]`},
		{"YAML environment", "env:\n- name: DB_PASSWORD\n  value: hunter2\n- name: DB_USER\n  value: root\n", format.YAML, "env:\n- name: DB_PASSWORD\n  value: ((hidden))\n- name: DB_USER\n  value: root\n"},
		{"files in YAML", "app.properties: |\n  db.url=x\n  db.password=hunter2\n  a=b\n", format.YAML, "app.properties: |\n  db.url=x\n  db.password=((hidden))\n  a=b\n"},
		{"comments", "# password: hunter2\na: 1 # token=abc\n", format.YAML, "# password: ((hidden))\na: 1 # token=((hidden))\n"},
		{"variables and switches", "password: ${DB_PASSWORD}\nuse-token: true\nsecret:\npwd: ''\n", format.YAML, "password: ${DB_PASSWORD}\nuse-token: true\nsecret:\npwd: ''\n"},
		{"invalid YAML", "a:\n  password: x: y: z\n\tb: 1\n", format.YAML, "a:\n  password: ((hidden))\n\tb: 1\n"},
		{"JSON", `{"password": "a\"b", "n": {"token": 123, "x": [1, true]}, "secrets": ["a", "b"]}`, format.JSON,
			`{"password": "((hidden))", "n": {"token": "((hidden))", "x": [1, true]}, "secrets": ["((hidden-1))", "((hidden-2))"]}`},
		{"properties", "a=1\ndb.password = hunter2 \\\n   more\nurl=jdbc:mysql://h/db?user=a&password=b&ssl=true\n", format.Properties,
			"a=1\ndb.password = ((hidden))\nurl=jdbc:mysql://h/db?user=a&password=((hidden))&ssl=true\n"},
		{"TOML", "a = 1\n[db]\npassword = 'x' # c\ntoken = 12\n", format.TOML, "a = 1\n[db]\npassword = \"((hidden))\" # c\ntoken = \"((hidden))\"\n"},
		{"XML", `<c><password> a &amp; b </password><db password="x" user="y"/><property name="api.token" value="z"/><e key="secret">q</e><!-- password=w --></c>`, format.XML,
			`<c><password> ((hidden)) </password><db password="((hidden))" user="y"/><property name="api.token" value="((hidden))"/><e key="secret">((hidden))</e><!-- password=((hidden)) --></c>`},
		{"URLs", "a: redis://:x1@h:1/0\nb: http://h:8080/a?b=c@d\nc: mongodb://u:p/w@h1,h2/db\nd: u:x2@tcp(h:1)/db\ne: jdbc:oracle:thin:scott/tiger@h:1\n", format.YAML,
			"a: redis://:((hidden))@h:1/0\nb: http://h:8080/a?b=c@d\nc: mongodb://u:((hidden))@h1,h2/db\nd: u:((hidden))@tcp(h:1)/db\ne: jdbc:oracle:thin:scott/((hidden))@h:1\n"},
		{"JAAS", `jaas: PlainLoginModule required username="u" password="p q";`, format.YAML, `jaas: PlainLoginModule required username="u" password="((hidden))";`},
		{"a private key", "-----BEGIN PRIVATE KEY-----\nMIIB\nAAAA\n-----END PRIVATE KEY-----\n", format.Text, "-----BEGIN PRIVATE KEY-----\n((hidden))\n-----END PRIVATE KEY-----\n"},
		{"an SSH2 key", "---- BEGIN SSH2 ENCRYPTED PRIVATE KEY ----\nP2/56wAA\nAAAA\n---- END SSH2 ENCRYPTED PRIVATE KEY ----\n", format.Text, "---- BEGIN SSH2 ENCRYPTED PRIVATE KEY ----\n((hidden))\n---- END SSH2 ENCRYPTED PRIVATE KEY ----\n"},
		{"an OpenVPN key", "<tls-auth>\n-----BEGIN OpenVPN Static key V1-----\n6acef03f\n05e5759c\n-----END OpenVPN Static key V1-----\n</tls-auth>\n", format.Text, "<tls-auth>\n-----BEGIN OpenVPN Static key V1-----\n((hidden))\n-----END OpenVPN Static key V1-----\n</tls-auth>\n"},
		{"a PuTTY key", "Public-Lines: 1\nAAAAC3Nz\nPrivate-Lines: 2\nAAAAIGx1\nc2VjcmV0\nPrivate-MAC: 0a1b\n", format.Text, "Public-Lines: 1\nAAAAC3Nz\nPrivate-Lines: 2\n((hidden))\nPrivate-MAC: 0a1b\n"},
		{"a private key in JSON", `{"pem": "-----BEGIN PRIVATE KEY-----\nMIIB\n-----END PRIVATE KEY-----\n"}`, format.JSON, `{"pem": "-----BEGIN PRIVATE KEY-----\n((hidden))\n-----END PRIVATE KEY-----\n"}`},
		{"INI", "[db]\nuser=a\npassword=b c\n\n[encrypt]\nkey=d\n", format.Text, "[db]\nuser=a\npassword=((hidden))\n\n[encrypt]\nkey=((hidden))\n"},
		{"text", "requirepass foobared\nrun --password x1 --user y\nThe password must be changed.\n", format.Text, "requirepass ((hidden))\nrun --password ((hidden)) --user y\nThe password must be changed.\n"},
		{"invalid XML", "<a><password>x</password><b></a>", format.XML, "<a><password>((hidden))</password><b></a>"},
		{"invalid JSON", "{\"password\": \"x\", \"a\": 1,\n \"token\": {\n \"b\": \"y\"\n },,\n}", format.JSON, "{\"password\": \"((hidden))\", \"a\": 1,\n \"token\": ((hidden))\n}"},
		{"JSON with a trailing comma", `{"token": {"b": "y",}, "a": 1,}`, format.JSON, `{"token": {"b": "((hidden))",}, "a": 1,}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := []byte(c.text)
			got := Default().Hide(Only(c.typ), text)
			if string(got) != c.want {
				t.Errorf("got\n%s\nwant\n%s", got, c.want)
			}
			if again := Default().Hide(Only(c.typ), got); string(again) != string(got) {
				t.Errorf("hidden twice:\n%s", again)
			}
			if back, err := Default().restore(Only(c.typ), got, text); err != nil || string(back) != c.text {
				t.Errorf("restored: %v\n%s", err, back)
			}
			edited := append(bytes.Clone(got), '\n')
			if back, err := Default().restore(Only(c.typ), edited, text); err != nil || string(back) != c.text+"\n" {
				t.Errorf("restored after an edit: %v\n%s", err, back)
			}
		})
	}
}

func TestRulesMatchKeys(t *testing.T) {
	r, err := ParseRules("*password, jwt.key, *.secret, token, !token.ttl, !*.public.*")
	if err != nil {
		t.Fatal(err)
	}
	m := matcher{r, make(map[string]part)}
	for key, want := range map[string]bool{
		"password": true, "db.Root-Password": true, "DB_PASSWORD": true, "password.x": true, "passwords": true, "jwt.key": true, "a.jwt.key": true, "key": false,
		"secret": true, "a.secret": true, "a.token[3].b": true, "a.token.ttl": false, "a.@token": true, "": false,
	} {
		if got := m.secret(key); got != want {
			t.Errorf("%q is secret: %v", key, got)
		}
	}
	for _, bad := range []string{"a..b", "a b", "!", "a=b", "."} {
		if _, err := ParseRules(bad); fault.KindOf(err) != fault.Invalid {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestPlaceholdersRestoreOnlyInPlace(t *testing.T) {
	const stored = "db:\n  user: root\n  password: hunter2\n  url: http://u:pw@h/\nusers:\n- password: a1\n- password: b2\nnote: x\n"
	for _, c := range []struct{ name, edited, want, problem string }{
		{"another value changed", "db:\n  user: me\n  password: ((hidden))\n", "db:\n  user: me\n  password: hunter2\n", ""},
		{"a new password", "db:\n  password: new\n", "db:\n  password: new\n", ""},
		{"a list without its first element", "users:\n- password: ((hidden-2))\n", "", "don't tell for which"},
		{"in quotes", "db:\n  password: \"((hidden))\"\n", "db:\n  password: hunter2\n", ""},
		{"in JSON style", "{db: {password: ((hidden))}}", "{db: {password: hunter2}}", ""},
		{"under a visible key", "note: ((hidden))\n", "", "line 1: ((hidden)) stands for a hidden value"},
		{"under another secret key", "mail:\n  password: ((hidden))\n", "", "has none for this key"},
		{"in a comment", "# ((hidden))\n", "", "line 1"},
		{"within a value", "db:\n  password: x((hidden))\n", "", "line 2"},
		{"URL password as a whole value", "db:\n  url: ((hidden))\n", "", "line 2"},
		{"from another version", "db:\n  password: ((hidden-changed))\n", "", "stands for no value"},
		{"ambiguous", "users:\n- password: ((hidden))\n", "", "don't tell for which"},
		{"in invalid content", "db:\n  password: ((hidden))\n b: 1\n", "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := Default().restore(Only(format.YAML), []byte(c.edited), []byte(stored))
			if c.problem != "" && (fault.CodeOf(err) != CodeHidden || !strings.Contains(fault.TextOf(err), c.problem)) {
				t.Errorf("%v, %s", err, got)
			}
			if c.want != "" && (err != nil || string(got) != c.want) {
				t.Errorf("%v\n%s", err, got)
			}
		})
	}
	a, b := hidePair(format.YAML, []byte(stored), []byte(strings.Replace(stored, "hunter2", "hunter3", 1)), "")
	if !bytes.Contains(a, []byte("  password: ((hidden))\n")) || string(b) != strings.Replace(string(a), "((hidden))", "((hidden-changed))", 1) {
		t.Errorf("compared:\n%s\n%s", a, b)
	}
}

// TestVersionsOfAnotherTypeAreHidden compares a YAML version with the properties version that replaced it. If the
// YAML were parsed as properties, "db" would look like a harmless key.
func TestVersionsOfAnotherTypeAreHidden(t *testing.T) {
	yaml, properties := []byte("passwords:\n  db: hunter2\nport: 80\n"), []byte("port=80\n")
	a, b := hidePair(format.Properties, yaml, properties, "")
	if want := "passwords:\n  db: ((hidden))\nport: 80\n"; string(a) != want || string(b) != string(properties) {
		t.Errorf("the versions are shown as %q and %q", a, b)
	}
	if _, b = hidePair(format.Properties, properties, yaml, ""); strings.Contains(string(b), "hunter2") {
		t.Errorf("the second version is shown as %q", b)
	}
}

// TestCanariesOfAnotherTypeAreEdited edits a YAML canary after the type of its configuration was changed to
// properties.
func TestCanariesOfAnotherTypeAreEdited(t *testing.T) {
	const canary, shown = "passwords:\n  db: hunter2\nport: 80\n", "passwords:\n  db: ((hidden))\nport: 80\n"
	typ := Either(format.Properties)
	if got := Default().Hide(typ, []byte(canary)); string(got) != shown {
		t.Errorf("the canary is shown as %q", got)
	}
	got, err := Default().restore(typ, []byte(strings.Replace(shown, "80", "81", 1)), []byte(canary))
	if want := strings.Replace(canary, "80", "81", 1); err != nil || string(got) != want {
		t.Errorf("the edited canary becomes %q, %v", got, err)
	}
}

// TestNoSecretSurvives generates valid and invalid content with many secrets, in all formats.
func TestNoSecretSurvives(t *testing.T) {
	keys := []string{"password", "db-password", "API_TOKEN", "secret", "host", "port", "list", "name", "url"}
	rules := Default()
	rapid.Check(t, func(t *rapid.T) {
		n := 0
		var draw func(depth int) any
		draw = func(depth int) any {
			n++
			value := rapid.SampledFrom([]string{"%dq", "a b%dq", "x\n%dq\ny", "'%dq", "\"%dq\"", "%dq: #", "#%dq", "[%dq", "{%dq}", "%dq\\", " %dq ", "<%dq>&", "-%dq", "%dq,", "%dq=1", "@%dq"}).Draw(t, "value")
			kind := rapid.IntRange(0, 9).Draw(t, "kind")
			switch {
			case kind == 0 && depth < 3:
				return []any{draw(depth + 1), draw(depth + 1)}
			case kind < 3 && depth < 3:
				m := map[string]any{}
				for range rapid.IntRange(1, 4).Draw(t, "members") {
					m[rapid.SampledFrom(keys).Draw(t, "key")] = draw(depth + 1)
				}
				return m
			}
			return fmt.Sprintf(value, n)
		}
		doc := map[string]any{}
		for range rapid.IntRange(1, 5).Draw(t, "members") {
			doc[rapid.SampledFrom(keys).Draw(t, "key")] = draw(0)
		}
		var secrets []string
		var collect func(v any, secret bool)
		collect = func(v any, secret bool) {
			switch v := v.(type) {
			case map[string]any:
				for k, x := range v {
					collect(x, secret || strings.Contains(strings.ToLower(k), "password") || k == "secret" || k == "API_TOKEN")
				}
			case []any:
				for _, x := range v {
					collect(x, secret)
				}
			case string:
				if secret {
					secrets = append(secrets, strings.TrimFunc(v, func(c rune) bool { return c < '0' || c > '9' && c != 'q' }))
				}
			}
		}
		collect(doc, false)
		typ := rapid.SampledFrom([]format.Type{format.YAML, format.JSON, format.TOML, format.Properties, format.XML}).Draw(t, "type")
		text := write(typ, doc)
		if rapid.IntRange(0, 3).Draw(t, "broken") == 0 {
			text = append(text, "\n<<< {\n"...)
		}
		hidden := rules.Hide(Only(typ), text)
		for _, s := range secrets {
			for part := range strings.FieldsSeq(s) {
				if strings.HasSuffix(part, "q") && containsWord(string(hidden), part) {
					t.Fatalf("%s survives in\n%s\nof\n%s", part, hidden, text)
				}
			}
		}
		if back, err := rules.restore(Only(typ), hidden, text); err != nil || !bytes.Equal(back, text) {
			t.Fatalf("%v: restored\n%s\nof\n%s", err, back, text)
		}
		if back, err := rules.restore(Only(typ), append(bytes.Clone(hidden), '\n'), text); err != nil || string(back) != string(text)+"\n" {
			t.Fatalf("%v: restored after an edit\n%s\nhidden\n%s\nof\n%s", err, back, hidden, text)
		}
	})
}

// containsWord reports whether text contains the number n followed by q, and not as the end of a longer number.
func containsWord(text, word string) bool {
	for i := 0; ; {
		j := strings.Index(text[i:], word)
		if j < 0 {
			return false
		}
		if i += j; i == 0 || text[i-1] < '0' || text[i-1] > '9' {
			return true
		}
		i++
	}
}

func write(t format.Type, doc map[string]any) []byte {
	b, _ := json.MarshalIndent(doc, "", "  ")
	switch t {
	case format.YAML:
		return yamlOf(doc)
	case format.TOML, format.Properties:
		var out bytes.Buffer
		pairs, _ := format.Flatten(format.JSON, b)
		for _, p := range pairs {
			key := strings.NewReplacer("[", ".i", "]", "").Replace(p.Key)
			if t == format.TOML {
				value, _ := json.Marshal(p.Value)
				fmt.Fprintf(&out, "%s = %s\n", key, bytes.ReplaceAll(bytes.ReplaceAll(bytes.ReplaceAll(value, []byte(`\u003c`), []byte("<")), []byte(`\u003e`), []byte(">")), []byte(`\u0026`), []byte("&")))
			} else {
				fmt.Fprintf(&out, "%s=%s\n", key, strings.NewReplacer("\\", "\\\\", "\n", "\\n\\\n  ").Replace(p.Value))
			}
		}
		return out.Bytes()
	case format.XML:
		var out bytes.Buffer
		pairs, _ := format.Flatten(format.JSON, b)
		out.WriteString("<c>\n")
		for i, p := range pairs {
			names := strings.Split(indexes.ReplaceAllString(p.Key, ""), ".")
			value := strings.NewReplacer("&", "&amp;", "<", "&lt;", `"`, "&quot;").Replace(p.Value)
			path, last := names[:len(names)-1], names[len(names)-1]
			for _, name := range path {
				out.WriteString("<" + name + ">")
			}
			if i%2 == 0 {
				fmt.Fprintf(&out, "<%s>%s</%s>", last, value, last)
			} else {
				fmt.Fprintf(&out, "<x %s=\"%s\"/>", last, value)
			}
			for _, name := range slices.Backward(path) {
				out.WriteString("</" + name + ">")
			}
			out.WriteByte('\n')
		}
		return append(out.Bytes(), "</c>\n"...)
	}
	return b
}

func yamlOf(doc map[string]any) []byte {
	b, _ := json.Marshal(doc)
	pretty, err := format.Pretty(format.YAML, b)
	if err != nil {
		return b
	}
	return pretty
}

func FuzzHide(f *testing.F) {
	for _, text := range []string{"password: x\n", `{"a":"password=b"}`, "<a password='b'>c</a>", "a=b\\\npwd=c", "-----BEGIN PRIVATE KEY-----", "a://b:c@d"} {
		for i := range format.Types() {
			f.Add(i, text)
		}
	}
	rules := Default()
	f.Fuzz(func(t *testing.T, i int, text string) {
		typ := format.Types()[uint(i)%uint(len(format.Types()))]
		if Has([]byte(text)) {
			return
		}
		hidden := rules.Hide(Only(typ), []byte(text))
		if back, err := rules.restore(Only(typ), hidden, []byte(text)); err != nil || string(back) != text {
			t.Errorf("%s: %v: %q becomes %q, then %q", typ, err, text, hidden, back)
		}
	})
}

func TestOneSecretIsShown(t *testing.T) {
	const content = "db:\n  password: hunter2 # password=old\n  url: mysql://root:pass@db/a\nusers:\n- {name: a, token: t1}\n- {name: b, token: t2}\n"
	masked, all := Default().HideExcept(Only(format.YAML), []byte(content), "")
	if string(masked) != string(Default().Hide(Only(format.YAML), []byte(content))) || len(all) != 5 {
		t.Fatalf("%s %+v", masked, all)
	}
	for i, want := range map[int]string{0: "hunter2", 2: "pass", 4: "t2"} {
		shown, found := Default().HideExcept(Only(format.YAML), []byte(content), all[i].Name)
		if s := found[i]; !s.Shown || string(shown[s.From:s.To]) != want || strings.Count(string(shown), "((hidden") != len(all)-1 {
			t.Errorf("%+v in %s", s, shown)
		}
	}
	if all[0].Name != "db.password" || all[4].Name != "users.token (2)" {
		t.Errorf("%+v", all)
	}
	a, b := hidePair(format.YAML, []byte(content), []byte(strings.Replace(content, "t2", "t3", 1)), "users[1].token")
	if !strings.Contains(string(a), "t2") || !strings.Contains(string(b), "t3") || strings.Contains(string(a)+string(b), "hunter2") {
		t.Errorf("%s%s", a, b)
	}
}

func TestBlankRemovesPlaceholders(t *testing.T) {
	for text, want := range map[string]string{
		"a: ((hidden))\nb: \"((hidden-12))\"\n": "a: __________\nb: \"_____________\"\n", "((hidden((hidden-changed))": "((hidden__________________", "a: hidden\n": "a: hidden\n",
	} {
		if got := strings.ReplaceAll(string(Blank([]byte(text))), "\x7f", "_"); got != want {
			t.Errorf("%q becomes %q, not %q", text, got, want)
		}
	}
}

func hidePair(t format.Type, before, after []byte, shown string) (a, b []byte) {
	return Default().HidePair(Version{Type: Either(t), Text: before}, Version{Type: Either(t), Text: after}, shown)
}

// restore is Resolve for placeholders with positions.
func (r *Rules) restore(t Type, edited, stored []byte) ([]byte, error) {
	return r.Resolve(Edit{Version: Version{Type: t, Text: edited}, Now: Version{Type: t, Text: stored}})
}
