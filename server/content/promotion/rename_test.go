package promotion

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func TestNewSpellingAsks(t *testing.T) {
	checkAnswers(t, format.YAML, []answerCase{
		{"respelled", "S:max-retries: 3|T:max-retries: 3|S:maxRetries: 3", "maxRetries decide pending moved"},
		{"followed", "S:max-retries: 3|T:max-retries: 3|S:maxRetries: 3|T:maxRetries: 3", ""},
		{"always different", "S:max-retries: 3|T:maxRetries: 3|S:max-retries: 4", "max-retries carry pending"},
		{"only the target respelled it", "S:max-retries: 3|T:max-retries: 3|T:maxRetries: 3", ""},
		{"followed in a section that always differed", "S:a-b.c-d: 3|T:aB.c-d: 3|S:a-b.cD: 3|T:aB.cD: 3", ""},
	})
}

func TestRespelling(t *testing.T) {
	for _, c := range []struct {
		name                        string
		typ                         format.Type
		before, after, target, want string
	}{
		{"an own value", format.YAML, "h:\n  batch-size: 1\n", "h:\n  batch_size: 1\n", "h:\n  batch-size: 9 # own\n  z: 1\n", "h:\n  batch_size: 9 # own\n  z: 1\n"},
		{"a new value", format.Properties, "a-b.c-d=1", "a-b.cD=2", "aB.c-d = 1", "aB.cD = 2"},
		{"a section", format.YAML, "a-b: {x: 1, r: 1}", "aB: {x: 1, k: 2}", "a-b: {x: 5, r: 1, own: 1}", "aB: {x: 5, own: 1, k: 2}"},
		{"a list", format.Properties, "a-b[0]=1\na-b[1]=2", "aB[0]=1\naB[1]=2", "a-b[0]=1\na-b[1]=3", "aB[0]=1\naB[1]=3"},
		{"in items", format.YAML, "l: [{a-b: 1}]", "l: [{a_b: 1}]", "l: [{a-b: 1}, {a-b: 2}]", "l: [{a_b: 1}, {a_b: 2}]"},
		{"an anchor", format.YAML, "d: &d {a-b: 1}\ne: *d", "d: &d {aB: 1}\ne: *d", "d: &d {a-b: 2}\ne: *d", "d: &d {aB: 2}\ne: *d"},
		{"the target's own alias", format.YAML, "d: {a-b: 1}", "d: {aB: 1}", "d: &d {a-b: 1}\ne: *d", "this would also change e.a-b; select that key too, or edit the content"},
	} {
		if got := takeOpen(c.typ, "S:"+c.before, "T:"+c.target, "S:"+c.after); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestSecretMovesOnlyWithItsSection(t *testing.T) {
	const block = "{port: 1, password: one-1}"
	for _, c := range [][3]string{
		{"redis: " + block, "cache: " + block, "redis.password"},
		{"redis.password: one-1", "data.redis.password: one-1", "redis.password"},
		{"mysql: " + block, "kafka: {port: 2, password: one-1}", ""},
		{"a: " + block + "\nb: " + block, "c: " + block + "\nd: " + block, ""},
		{"a: " + block, "a: {port: 1, token: one-1}", ""},
	} {
		moved := ""
		for _, d := range Compare(play(format.YAML, "S:"+c[0], "T:"+c[0], "S:"+c[1])) {
			if d.Source.Hidden && !d.NeedsValue {
				moved += d.MovedFrom
			}
		}
		if moved != c[2] {
			t.Errorf("%q became %q: %q moves, want %q", c[0], c[1], moved, c[2])
		}
	}
}

// aliasBomb returns YAML that expands to 10^levels values.
func aliasBomb(levels int, layout string) string {
	text := "a0: &a0 {x: 1}\n"
	for i := range levels {
		text += fmt.Sprintf("a%d: &a%[1]d ", i+1) + fmt.Sprintf(layout, strings.Repeat(fmt.Sprintf("*a%d,", i), 10))
	}
	return text
}

func TestContentsBeyondTheLimitsAreComparedByLines(t *testing.T) {
	const deep = 20_000
	nested := func(levels int, inner string) string {
		return strings.Repeat("[", levels) + inner + strings.Repeat("]", levels)
	}
	for typ, texts := range map[format.Type][]string{
		format.YAML: {
			"a: " + nested(deep, ""), "a: &a [*a]", "a: &a {<<: *a}", "a: &a " + nested(600, "") + "\nb: " + nested(600, "*a"),
			aliasBomb(30, "[%s]\n"), aliasBomb(30, "{<<: [%s]}\n"), strings.Repeat(aliasBomb(5, "{<<: [%s]}\n")+"---\n", 50),
		},
		format.JSON:       {`{"a": ` + nested(deep, "") + "}"},
		format.TOML:       {"a = " + nested(deep, ""), strings.Repeat("a.", deep) + "a = 1"},
		format.Properties: {"a" + strings.Repeat("[0]", deep) + "=1", strings.Repeat("a.", deep) + "a=1"},
		format.XML:        {strings.Repeat("<a>", deep) + strings.Repeat("</a>", deep)},
	} {
		for _, text := range texts {
			if list := Compare(play(typ, "S:", "T:", "S:"+text)); len(list) != 1 || list[0].ID != "" || !list[0].IsOpen() {
				t.Errorf("%s %.40q: %.100s", typ, text, describe(list))
			}
		}
	}
}

func TestAliasesCountTowardsTheMemoryOfAHistory(t *testing.T) {
	file := &File{Type: format.YAML}
	parse := func(*Version) *format.Fields { return file.fieldsOf([]byte(aliasBomb(3, "[%s]\n"))) }
	if all, read := parseNewest(make([]Version, 100), parse, 2<<20); read > 3 || all[99] == nil || all[0] != nil {
		t.Errorf("%d versions were read", read)
	}
}
