package format

import (
	"fmt"
	"strings"
	"testing"
)

// linesAndCodes returns "line code" for each problem, with a ! after errors.
func linesAndCodes(problems []Problem) string {
	var out []string
	for _, p := range problems {
		out = append(out, fmt.Sprintf("%d %s%s", p.Line, p.Code, map[string]string{Error: "!"}[p.Severity]))
	}
	return strings.Join(out, ", ")
}

// TestSlipsAreReportedWithoutTheirValues uses 777 in every value that may be secret.
func TestSlipsAreReportedWithoutTheirValues(t *testing.T) {
	for _, c := range []struct {
		typ        Type
		text, want string
	}{
		{Properties, "a=1\n<<<<<<< HEAD\nb=1\n=======\nc=2\n>>>>>>> main\n", "2 conflict!"},
		{Properties, "a=1\r\n=======\r\nc=2\r\n>>>>>>> main\r\n", "4 conflict!"},
		{Text, "=======\n>>>>>>> Shop <<<<<<<\n=======\n", ""},
		{Properties, "# =======\narrow=>>>>>>> x\n", ""},
		{Text, "Title\n=======\n<<<<<<<<<< x\n", ""},
		{Text, "a\n>>>>>>> main", "2 conflict!"},
		{XML, "<a>\n>>>>>>> main\n</a>", "2 conflict!"},
		{TOML, "a = '''\n<<<<<<< HEAD\n'''", "2 conflict!"},

		{YAML, "password: &x777\nuser: a\n", "1 yamlIndicator"},
		{YAML, "user: a\npassword: &x777", "2 yamlIndicator"},
		{YAML, "db-password: &x 777\n", "1 yamlIndicator"},
		{YAML, "password: &p x\nagain: *p\ntimeout: &unused 5\nbase: &b\n  c: 1\n", ""},
		{YAML, "password: {x777}\n", "1 yamlIndicator"},
		{YAML, "password: {0777}\n", "1 yamlIndicator"},
		{YAML, "password: {cipher}x777\n", "1 yamlStart!"},
		{YAML, "a: {}\nb: {c: }\nd: !!set {e, f}\ng: [h]\n", ""},
		{YAML, "password: [x777]\n", "1 yamlIndicator"},
		{YAML, "password: !x777\n", "1 yamlTag"},
		{YAML, "password: !x7!777\n", "1 yamlStart!"},
		{YAML, "password: !x^777\n", "1 yamlStart!"},
		{YAML, "password: !x%z777\n", "1 yamlStart!"},
		{YAML, "password: !<777\n", "1 yamlStart!"},
		{YAML, "password: ! x777\n", "1 yamlIndicator"},
		{YAML, "password: *x777\n", "1 yamlAnchor!"},
		{YAML, "password: >7\nuser: a\n", "1 yamlIndicator"},
		{YAML, "password: ##777\n", "1 yamlCommentedOut"},
		{YAML, "password: x #777\ntoken: x # why\n", "1 yamlCutOff"},
		{YAML, "password: x #数据库口令\ntoken: x #see page 2\nsecret: x #default\npwd: #不设置密码\n", ""},
		{YAML, "cache: off\ncountry: NO\nrules:\n- !SHARDING\n  a: 1\n", "2 yamlChanged"},
		{Properties, "log4j.rootLogger=info \nhost=a \n", "2 propTrailing"},
		{Properties, "server.port=80 \nok=Confirm \nspring.redis.password=777 \n", "1 propTrailing, 3 propTrailing"},
		{Properties, "[a]\nport=1\n[b]\nport=2\n", "1 propNoValue"},
		{YAML, "password: 0777\n", "1 yamlChanged"},
		{YAML, "hosts:\n  - a\n   - b\nrange: 1 - 2\n", "3 yamlJoined"},
		{YAML, "server:\n  port:8080\nurl:\n  http://a\n", "2 yamlSpace"},
		{YAML, "dir: \"C:\\temp\"\n", "1 yamlBackslash"},
		{YAML, "pool:\n  max-size: 1\n  maxSize: 2\npool.max_size: 3\n", "3 sameKey, 4 sameKey"},
		{YAML, "a: [{b: 1}, {b: 2}]\nc: {b: 1}\nc.d: 1\n_id: 1\nid: 1\n---\nid: 2\n", ""},
		{JSON, `{"password": x777}`, "1 jsonWord!"},

		{Properties, "a=777 # why\nb=1\t#why\nc= # none\nd=1 // why\n", "1 propComment, 2 propComment, 3 propComment, 4 propComment"},
		{Properties, "a=#fff #eee\nb=Order #5\nc=x \\# y\nd=http://a/#b\ne=#\nf=a #{b}\n", ""},
		{Properties, "password=\"777\"\nb=\"x\" or \"y\"\n", "1 propQuotes"},
		{Properties, "max size=777\nb c\n", "1 propSpace"},
		{Properties, "dir=C:\\\\temp\\\nport=1\nurl=a?\\\nb=c\n", "1 propJoined"},
		{Properties, "max-size=1\nmaxSize=2\n", "2 sameKey"},
		{Properties, "a=1\n#---\na=2\n!--- \na=3\n", ""},
		{Properties, "a=1\n# production\n#---\nspring.config.activate.on-profile=prod\na=2\n", "3 propSeparator, 5 propDuplicate"},
	} {
		problems := Check(c.typ, []byte(c.text))
		if got := linesAndCodes(problems); got != c.want || strings.Contains(fmt.Sprint(problems), "777") {
			t.Errorf("%q: got %q, want %q: %v", c.text, got, c.want, problems)
		}
	}
}

func TestCheckConfigRefusesOnlyTheStoredType(t *testing.T) {
	for _, c := range [][4]string{
		{"yaml", "app", "a: b: c", "1 yamlColon!"},
		{"text", "app.yml", "a: b: c", "1 yamlColon"},
		{"", "app", "a: b: c", ""},
		{"", "app", "a=1 # why\n", "1 propComment"},
		{"text", "app", "[db]\na=b ; c\n", ""},
		{"text", "app.txt", "a=1 # why\n", ""},
		{"text", "app.properties", "<<<<<<< HEAD\na=1\n", "1 conflict!"},
		{"unset", "app", "<<<<<<< HEAD\n", "1 conflict!"},
	} {
		if got := linesAndCodes(CheckConfig(c[0], c[1], []byte(c[2]))); got != c[3] {
			t.Errorf("%q: got %q", c, got)
		}
	}
}
