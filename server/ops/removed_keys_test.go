package ops

import (
	"slices"
	"strings"
	"testing"
)

func TestRemovedKeys(t *testing.T) {
	r := newRig(t)
	for name, c := range map[string]struct{ file, before, after, want string }{
		"key":                {"a.yml", "pay: {limit: 1, open: /admin}", "pay: {limit: 2}", "pay.open"},
		"section":            {"a.yml", "a: 1\nlogging: {level: {root: DEBUG, web: INFO}}", "a: 1", "logging.level.root logging.level.web"},
		"all":                {"a.yml", "a: 1", " \n", "a"},
		"secret":             {"a.yml", "a: 1\npassword: hunter22", "a: 1", "password"},
		"whole list":         {"a.yml", "a: 1\npaths: [x, y]", "a: 1", "paths"},
		"map entry":          {"a.properties", "hosts[a.b]=1\nhosts[c.d]=2", "hosts[a.b]=1", "hosts[c.d]"},
		"later document":     {"a.yml", "a: 1\n---\nb: 2", "a: 1", "b"},
		"shorter list":       {"a.yml", "routes: [{id: x, uri: u}, {id: y}]", "routes: [{id: x}]", ""},
		"emptied list":       {"a.yml", "paths: [x]", "paths: []", ""},
		"list as a text":     {"a.properties", "paths[0]=x", "paths=x,y", ""},
		"other spelling":     {"a.yml", "max-size: 1", "maxSize: 1", ""},
		"filled section":     {"a.yml", "tls: {}\npool:", "tls: {a: 1}\npool: {b: 1}", ""},
		"can't be parsed":    {"a.yml", "a: 1", "b: [", ""},
		"text without keys":  {"a.txt", "one", "two", ""},
		"list without a key": {"a.json", `[{"resource": "auth", "count": 500}]`, " ", ""},
	} {
		content := func(text string) Content {
			return r.Configs.proposed(new(put(keyIn("prod", c.file), text).PublishRequest))
		}
		if got := removedKeys(content(c.before), content(c.after)); !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
