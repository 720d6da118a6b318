package check

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/content/format"
)

//go:embed testdata/spring.json
var springSchema string

func mustCompile(t testing.TB, text string) *Schema {
	t.Helper()
	s, problems := Compile(text)
	if s == nil {
		t.Fatalf("%+v", problems)
	}
	return s
}

// problemsOf returns the problems of a content as "line path: text".
func problemsOf(t testing.TB, s *Schema, typ format.Type, content string) []string {
	t.Helper()
	doc, err := format.Parse(typ, []byte(content))
	if err != nil {
		t.Fatal(err)
	}
	all, err := s.Check(t.Context(), doc)
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, p := range all {
		out = append(out, fmt.Sprintf("%d %s: %s", p.Line, p.Path, p.Text))
	}
	return out
}

const validYAML = `server:
  port: 8080
  shutdown: graceful
spring:
  application: {name: shop}
  datasource:
    url: jdbc:mysql://db/shop
    hikari:
      maximum-pool-size: ${POOL:20}
logging.level:
  com.example: DEBUG
  root: INFO
endpoints:
- host: a.example
  port: 80
  timeout: 5s
`

func TestCheckSpring(t *testing.T) {
	s := mustCompile(t, springSchema)
	for _, tt := range []struct {
		name    string
		typ     format.Type
		content string
		want    []string
	}{
		{"valid YAML", format.YAML, validYAML, nil},
		{"a value above its maximum", format.YAML, strings.Replace(validYAML, "port: 8080", "port: 80800", 1), []string{"2 server.port: must be at most 65535"}},
		{"a number in quotes", format.YAML, strings.Replace(validYAML, "port: 8080", "port: '8080'", 1), nil},
		{"a misspelt key", format.YAML, strings.Replace(validYAML, "shutdown", "shutdwon", 1), []string{"3 server.shutdwon: unknown key shutdwon: did you mean shutdown?"}},
		{"a missing key", format.YAML, strings.Replace(validYAML, "  port: 8080\n", "", 1), []string{"1 server: missing key port"}},
		{"an unknown log level", format.YAML, strings.Replace(validYAML, "DEBUG", "LOUD", 1), []string{"11 logging.level.com.example: expected one of: TRACE, DEBUG, INFO, WARN, ERROR, OFF"}},
		{"the closest alternative", format.YAML, strings.Replace(validYAML, "5s", "5 s", 1), []string{"16 endpoints[0].timeout: must match the pattern ^[0-9]+(ms|s|m)$"}},
		{"a wrong type for all alternatives", format.YAML, strings.Replace(validYAML, "5s", "[1]", 1), []string{"16 endpoints[0].timeout: expected integer or string, found array"}},
		{"dotted keys in YAML", format.YAML, "server.port: 80\nspring.datasource.url: x\nspring: {datasource.hikari.maximum-pool-size: 0}\n", []string{"2 spring.datasource.url: must match the pattern ^jdbc:", "3 spring.datasource.hikari.maximum-pool-size: must be at least 1"}},
		{"a document for a profile", format.YAML, validYAML + "---\nspring.config.activate.on-profile: prod\nserver: {shutdown: later}\n", []string{"19 server.shutdown: expected one of: immediate, graceful"}},
		{"another document", format.YAML, validYAML + "---\nserver: {port: 1}\n", nil},
		{"an anchor", format.YAML, "server: &s {port: 0}\nspring: {}\nlogging: {level: {}}\nendpoints: [{<<: *s, host: a}]\n", []string{"1 endpoints[0].port: must be at least 1"}},
		{"YAML's other booleans", format.YAML, "server: {port: 1, compression: {enabled: yes}}\nspring: {application: {name: no}}\n", nil},

		{"valid properties", format.Properties, "server.port=8080\nserver.compression.enabled=true\nserver.compression.mime-types=text/html, text/css\nspring.application.name=007\nlogging.level.com.example=DEBUG\n" +
			"endpoints[0].host=a\nendpoints[0].port=80\nendpoints[1].host=b\nendpoints[1].timeout=30\nspring.datasource.url=${URL}\n", nil},
		{"invalid properties", format.Properties, "# shop\nserver.port=eighty\nserver.compression.mime-types=html\nspring.datasource.hikari.maximum-pool-size=1000\nspring.datasource.url=jdbc:x\nendpoints[0].port=1\nlogging.level.com.example=LOUD\n", []string{
			"2 server.port: expected integer, found string", "3 server.compression.mime-types[0]: must match the pattern ^[a-z]+/", "4 spring.datasource.hikari.maximum-pool-size: must be at most 100",
			"6 endpoints[0]: missing key host", "7 logging.level.com.example: expected one of: TRACE, DEBUG, INFO, WARN, ERROR, OFF"}},

		{"JSON", format.JSON, "{\n  \"server\": {\"port\": 8080.5, \"ssl\": {}},\n  \"spring\": {\"datasource\": {\"url\": \"jdbc:x\", \"hikari\": {\"idle\": 1}}}\n}", []string{
			"2 server.port: expected integer, found number", "2 server.ssl: unknown key ssl", "3 spring.datasource.hikari.idle: unknown key idle"}},
		{"TOML", format.TOML, "[server]\nport = 0x1F90\nshutdown = 'now'\n[spring.datasource]\nurl = 'jdbc:x'\nhikari.maximum-pool-size = 1_000\n[[endpoints]]\nhost = 'a'\n[[endpoints]]\nport = 70000\n", []string{
			"3 server.shutdown: expected one of: immediate, graceful", "6 spring.datasource.hikari.maximum-pool-size: must be at most 100", "9 endpoints[1]: missing key host", "10 endpoints[1].port: must be at most 65535"}},
	} {
		if got := problemsOf(t, s, tt.typ, tt.content); !slices.Equal(got, tt.want) {
			t.Errorf("%s:\n got %q\nwant %q", tt.name, got, tt.want)
		}
	}
}

func TestProblemPositions(t *testing.T) {
	s := mustCompile(t, `{"properties":{"größe":{"type":"integer","maximum":1},"b":{"const":1}}}`)
	for typ, content := range map[format.Type]string{
		format.YAML: "# 𝄞\n{größe: 17}", format.JSON: "// 𝄞\n{\"größe\":17}", format.TOML: "\n\"größe\" = 17", format.Properties: "\ngröße = 17",
	} {
		doc, err := format.Parse(typ, []byte(content))
		if err != nil {
			t.Fatal(err)
		}
		all, err := s.Check(t.Context(), doc)
		if err != nil || len(all) != 1 || all[0].Line != 2 {
			t.Fatalf("%s: %+v %v", typ, all, err)
		}
		line := strings.Split(content, "\n")[1]
		if got := string([]rune(line)[all[0].Column-1 : all[0].EndColumn-1]); got != "17" && got != line {
			t.Errorf("%s: the problem is at %q", typ, got)
		}
	}
}

func TestCompileReportsSchemaProblems(t *testing.T) {
	for schema, want := range map[string]string{
		`{"type":"int"}`:                   "1: type: expected one of: array, boolean, integer, null, number, object, string",
		"{\n\"properties\":{\"a\":5}}":     "2: properties.a: expected boolean or object, found number",
		`{"pattern":"(?!a)b"}`:             "1: pattern: expected a valid value of the format regex",
		`{"$ref":"https://example.org/a"}`: "1: $ref to https://example.org/a: only references within the schema are allowed, such as #/$defs/port",
		`{"$ref":"file:///etc/hostname"}`:  "1: $ref to file:///etc/hostname: only references within the schema are allowed, such as #/$defs/port",
		"{\n// why\n}":                     "2: comments are not allowed in a schema: use the keyword $comment",
		`{"$ref":"other.json"}`:            "1: $ref to nacre:///other.json: only references within the schema are allowed, such as #/$defs/port",
		`{"a":1,}`:                         "1: a trailing comma is not allowed in a schema: delete it",
		`[]`:                               "1: expected boolean or object, found array",
		`{"pattern":"` + strings.Repeat("a", 5000) + `"}`:                                        "1: pattern: expected a valid value of the format regex",
		`{"$schema":"http://json-schema.org/draft-04/schema#","minimum":1,"exclusiveMinimum":1}`: "1: exclusiveMinimum: expected boolean, found number",
	} {
		_, problems := Compile(schema)
		if len(problems) == 0 {
			t.Errorf("%.80s is accepted", schema)
		} else if got := fmt.Sprintf("%d: %s", problems[0].Line, problems[0].Text); got != want {
			t.Errorf("%.80s\n got %s\nwant %s", schema, got, want)
		}
	}
	for _, draft := range []string{"http://json-schema.org/draft-04/schema#", "http://json-schema.org/draft-06/schema#", "http://json-schema.org/draft-07/schema#", "https://json-schema.org/draft/2019-09/schema", "https://json-schema.org/draft/2020-12/schema"} {
		s := mustCompile(t, fmt.Sprintf(`{"$schema":%q,"$id":"https://example.org/a","definitions":{"n":{"type":"integer"}},"properties":{"a":{"$ref":"#/definitions/n"}}}`, draft))
		if got := problemsOf(t, s, format.JSON, `{"a":"x"}`); !slices.Equal(got, []string{"1 a: expected integer, found string"}) {
			t.Errorf("%s: %q", draft, got)
		}
	}
}

// TestCheckIsBounded validates contents and schemas that would take hours without a limit.
func TestCheckIsBounded(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("slow with the race detector, and not concurrent")
	}
	twice := mustCompile(t, `{"anyOf":[{"properties":{"a":{"$ref":"#"}},"maxProperties":0},{"properties":{"a":{"$ref":"#"}},"minProperties":9}]}`)
	if got := problemsOf(t, twice, format.JSON, strings.Repeat(`{"a":`, 60)+"1"+strings.Repeat("}", 60)); len(got) != 1 || !strings.Contains(got[0], "too many steps") {
		t.Errorf("%.300q", got)
	}
	slow := mustCompile(t, `{"items":{"pattern":"^(`+strings.Repeat("a?", 400)+`b|`+strings.Repeat("(a|aa)*", 200)+`c)$"}}`)
	if got := problemsOf(t, slow, format.JSON, `["`+strings.Repeat("a", 9<<20)+`"]`); len(got) != 1 {
		t.Errorf("%.300q", got)
	}
	open := mustCompile(t, `{"additionalProperties":{"$ref":"#"},"maximum":5,"multipleOf":3}`)
	problemsOf(t, open, format.Properties, strings.Repeat("a.", 1<<19)+"b=1")
	problemsOf(t, open, format.Properties, strings.Repeat(strings.Repeat("x", 1000)+".", 3000)+"b[99999999999]=1\nb[999999999]=1")
	problemsOf(t, open, format.JSON, `{"a":1e999999999,"b":-1e999999999,"c":1e-999999999,"d":[1e400]}`)
	problemsOf(t, open, format.JSON, `{"a":0.`+strings.Repeat("1", 9<<20)+`}`)
	repeated := mustCompile(t, `{"items":{"pattern":"^(a?){1000}$"}}`)
	if got := problemsOf(t, repeated, format.JSON, `["`+strings.Repeat("a", 9<<20)+`"]`); len(got) != 1 || !strings.Contains(got[0], "too many steps") {
		t.Errorf("%.300q", got)
	}
	if s, _ := Compile(`{"pattern":"(` + strings.Repeat("a", 4000) + `){800}"}`); s != nil {
		t.Error("a pattern of 3.2 million instructions is accepted")
	}
	if s, _ := Compile(`{"allOf":[` + strings.Repeat("{},", 200_000) + `true]}`); s != nil {
		t.Error("a schema with 200,000 subschemas is accepted")
	}
	mustCompile(t, `{"allOf":[`+strings.Repeat(`{"maximum":1e1000000},`, 10_000)+`true]}`)
	lists := mustCompile(t, `{"$defs":{"a":{"type":["array","integer"],"items":{"$ref":"#/$defs/a"}}},"properties":{"a":{"$ref":"#/$defs/a"}}}`)
	if got := problemsOf(t, lists, format.Properties, "a=1,2"); len(got) != 0 {
		t.Errorf("%q", got)
	}
	problemsOf(t, lists, format.Properties, "a=x,y")
	endless := mustCompile(t, `{"properties":{"a":{"$ref":"#"},"b":{"$ref":"#"},"c":{"$ref":"#"},"d":{"$ref":"#"},"e":{"$ref":"#"},"f":{"$ref":"#"}}}`)
	endless.Complete(t.Context(), format.Properties, "a")
	endless.Complete(t.Context(), format.JSON, strings.Repeat("[", 5<<20))
	endless.Complete(t.Context(), format.JSON, `{"a":`+strings.Repeat("1", 5<<20))
	endless.Complete(t.Context(), format.YAML, strings.Repeat("- ", 5<<20)+"a")
	problemsOf(t, open, format.Properties, "a"+strings.Repeat("[0]", 3<<20)+"=1")
}

func TestCheckStopsWaitingWhenContextEnds(t *testing.T) {
	s := mustCompile(t, "{}")
	doc, err := format.Parse(format.JSON, []byte("{}"))
	if err != nil {
		t.Fatal(err)
	}
	s.busy <- struct{}{} // another validation
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Check(ctx, doc); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	s.release()
	if _, err := s.Check(t.Context(), doc); err != nil {
		t.Error(err)
	}
}

func TestComplete(t *testing.T) {
	s := mustCompile(t, springSchema)
	for _, tt := range []struct {
		typ    format.Type
		before string
		want   string // inserted texts, joined by |
		typed  string
	}{
		{format.YAML, "", "endpoints:|logging:|server:|spring:", ""},
		{format.YAML, "server:\n  po", "compression:|port: |shutdown: ", "po"},
		{format.YAML, "server:\n  port: 1\n\n  # more\n  shutdown: ", "immediate|graceful", ""},
		{format.YAML, "server:\n  port: 1\nspring:\n  datasource:\n    hikari:\n      ", "maximum-pool-size: |minimum-idle: ", ""},
		{format.YAML, "spring.datasource.hikari:\n  m", "maximum-pool-size: |minimum-idle: ", "m"},
		{format.YAML, "endpoints:\n- host: a\n  ", "host: |port: |timeout: ", ""},
		{format.YAML, "endpoints:\n  - host: a\n  - ", "host: |port: |timeout: ", ""},
		{format.YAML, "endpoints:\n- host: a\nse", "endpoints:|logging:|server:|spring:", "se"},
		{format.YAML, "logging:\n  level:\n    com.example: \"D", "TRACE|DEBUG|INFO|WARN|ERROR|OFF", "D"},
		{format.YAML, "a: b\n---\nserver:\n  compression:\n    enabled: t", "true|false", "t"},
		{format.YAML, "spring:\n  application:\n    name: x\n      ", "", ""},
		{format.YAML, "# se", "", ""},

		{format.JSON, `{"server": {`, `"compression": |"port": |"shutdown": `, ""},
		{format.JSON, `{"server": {"port": 1, "s`, `compression": |port": |shutdown": `, "s"},
		{format.JSON, `{"server": {"shutdown": `, `"immediate"|"graceful"`, ""},
		{format.JSON, `{"endpoints": [{"host": "a"}, {"`, `host": |port": |timeout": `, ""},
		{format.JSON, `{"server": {"port": 8080 }`, "", ""},
		{format.JSON, `{/* "x": { */ "server": {"shutdown": `, `"immediate"|"graceful"`, ""},
		{format.JSON, `{"server": { // `, "", ""},
		{format.JSON, `{"server": { /* `, "", ""},
		{format.JSON, `{"server"`, "", ""},

		{format.Properties, "a=b\nserver.c", "server.compression.enabled=|server.compression.mime-types=|server.port=|server.shutdown=", "server.c"},
		{format.Properties, "server.shutdown = g", "immediate|graceful", "g"},
		{format.Properties, "logging.level.com.example=", "TRACE|DEBUG|INFO|WARN|ERROR|OFF", ""},
		{format.TOML, "a", "", ""},
	} {
		options, typed := s.Complete(t.Context(), tt.typ, tt.before)
		var got []string
		for _, o := range options {
			got = append(got, o.Insert)
		}
		if strings.Join(got, "|") != tt.want || typed != tt.typed {
			t.Errorf("%s %q: %q after %q", tt.typ, tt.before, got, typed)
		}
	}
	options, _ := s.Complete(t.Context(), format.YAML, "server:\n  ")
	if o := options[1]; o.About != (About{Type: "integer", Text: "HTTP port of the service", Default: "8080"}) {
		t.Errorf("%+v", o)
	}
}

func TestDescribe(t *testing.T) {
	s := mustCompile(t, springSchema)
	for _, tt := range []struct {
		typ              format.Type
		text, at         string
		wantPath, wanted string
	}{
		{format.YAML, "# 𝄞\nserver:\n  port: 1\n", "ort", "server.port", "HTTP port of the service"},
		{format.Properties, "server.shutdown=immediate", "down", "server.shutdown", "What happens to running requests when the service stops"},
		{format.JSON, `{"endpoints":[{"port":1}], "server":{"port":1}}`, `rt":1}}`, "server.port", "HTTP port of the service"},
		{format.YAML, "server:\n  port: 1\n", "1", "", ""},
	} {
		doc, err := format.Parse(tt.typ, []byte(tt.text))
		if err != nil {
			t.Fatal(err)
		}
		offset := 0
		for _, r := range tt.text[:strings.Index(tt.text, tt.at)] {
			if offset++; r > 0xffff {
				offset++
			}
		}
		if path, about, _ := s.Describe(t.Context(), doc, tt.text, offset); path != tt.wantPath || about.Text != tt.wanted {
			t.Errorf("%q: %q %+v", tt.text, path, about)
		}
	}
}

func FuzzCheck(f *testing.F) {
	s := mustCompile(f, springSchema)
	types := []format.Type{format.YAML, format.JSON, format.TOML, format.Properties}
	f.Add(0, validYAML)
	f.Add(1, `{"server":{"port":1e5,"shutdown":null},"endpoints":[{}]}`)
	f.Add(2, "[[endpoints]]\na.b = [1, {c = 2}]\n[endpoints.x]\n")
	f.Add(3, "server.port=1\nserver.port.x=1\nserver[a.b]=1\nendpoints[0]=1\nendpoints[0].port=2\nendpoints=x\n.=\na..b=1\n[=1\n[]=2\n")
	f.Fuzz(func(t *testing.T, i int, content string) {
		typ := types[uint(i)%4]
		s.Complete(t.Context(), typ, content)
		doc, err := format.Parse(typ, []byte(content))
		if err != nil {
			return
		}
		lines := strings.Count(content, "\n") + strings.Count(content, "\r") + 1
		all, err := s.Check(t.Context(), doc)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range all {
			if p.Line < 1 || p.Line > lines || p.Column < 1 || p.EndColumn < p.Column || p.Text == "" || strings.Contains(p.Text, "%!") {
				t.Errorf("%+v", p)
			}
			if strings.Contains(p.Text, "can't be validated") {
				t.Errorf("%+v", p)
			}
		}
		s.Describe(t.Context(), doc, content, len(content)/2)
	})
}
