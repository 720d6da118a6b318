package format

import (
	"fmt"
	"strings"
	"sync"
	"testing"
)

// questions has everything that can be asked of a Content, with each answer as a text.
var questions = map[string]func(*Content) string{
	"check": func(c *Content) string { return fmt.Sprint(c.Check()) },
	"locate": func(c *Content) string {
		var visited []string
		err := c.Locate(func(p Pair, from, to int) { visited = append(visited, fmt.Sprint(p, from, to)) })
		return fmt.Sprint(visited, err)
	},
	"fields":   func(c *Content) string { return fieldsText(c.Fields()) },
	"settings": func(c *Content) string { return fmt.Sprint(c.Settings()) },
	"tree": func(c *Content) string {
		flat, err := flattenTree(c)
		if err != nil {
			return err.Error()
		}
		return fmt.Sprint(flat.all)
	},
	"edit": func(c *Content) string {
		o, err := c.NewOutline()
		if err == nil {
			_, err = o.ApplyAll([]Edit{{Key: Key{Path: "added"}, Value: "1"}})
		}
		if err != nil {
			return err.Error()
		}
		return string(o.Content())
	},
}

func fieldsText(fields *Fields, err error) string {
	if err != nil {
		return err.Error()
	}
	var lines []string
	for _, f := range fields.All {
		lines = append(lines, fmt.Sprintf("%q", []string{f.ID, f.Key, f.Profile, f.Text, f.Value}))
	}
	return strings.Join(lines, "\n")
}

var sharedSamples = []struct {
	name string
	typ  Type
	text string
}{
	{name: "sections and lists", typ: YAML, text: "db:\n  hosts:\n    - a\n    - {b: 1}\n  port: 010\n"},
	{name: "aliases", typ: YAML, text: "a: &x {p: 1}\nb:\n  <<: *x\n  q: 2\n"},
	{name: "many aliases", typ: YAML, text: "a: &x [" + strings.Repeat("1,", 99) + "1]\nb: [" + strings.Repeat("*x,", 99) + "*x]\n"},
	{name: "documents", typ: YAML, text: "a: 1\n---\nspring.profiles: dev\na: 2\n"},
	{name: "nested profile", typ: YAML, text: "spring:\n  config:\n    activate:\n      onProfile: dev\na: 2\n"},
	{name: "dotted profile", typ: YAML, text: "spring.config:\n  activate.on-profile: dev\na: 2\n"},
	{name: "list of profiles", typ: YAML, text: "spring:\n  profiles: [dev, test]\na: 2\n"},
	{name: "merged profile", typ: YAML, text: "x: &x {profiles: dev}\nspring:\n  <<: *x\n"},
	{name: "duplicate key", typ: YAML, text: "\ufeffa: 1\r\na: 2\r\n"},
	{name: "syntax error", typ: YAML, text: "a: [1\n"},
	{name: "control character", typ: YAML, text: "a: \x01\n"},
	{name: "list at the top", typ: JSON, text: `[{"id": "a"}]`},
	{name: "object", typ: JSON, text: `{"spring": {"profiles": "dev"}}`},
	{name: "properties", typ: Properties, text: "spring.profiles[0]=dev\na=1\n"},
	{name: "tables", typ: TOML, text: "[a]\nb = 1\n"},
}

func TestSharedContentAnswersLikeItsOwn(t *testing.T) {
	t.Parallel()
	for _, sample := range sharedSamples {
		t.Run(sample.name, func(t *testing.T) {
			var parsed Contents
			var askers sync.WaitGroup
			for name, ask := range questions {
				want := ask(NewContent(sample.typ, []byte(sample.text)))
				askers.Go(func() {
					for range 2 {
						if got := ask(parsed.Of(sample.typ, []byte(sample.text))); got != want {
							t.Errorf("%s of the shared content = %s, want %s", name, got, want)
						}
					}
				})
			}
			askers.Wait()
		})
	}
}

func TestAllFieldsFindsEachProfile(t *testing.T) {
	t.Parallel()
	for _, sample := range sharedSamples {
		o, err := NewOutline(sample.typ, []byte(sample.text))
		if err != nil {
			continue
		}
		if got, want := fieldsText(NewContent(sample.typ, []byte(sample.text)).AllFields()), fieldsText(o.fields(true)); got != want {
			t.Errorf("%s: fields = %s, want %s", sample.name, got, want)
		}
	}
}

func TestContentsShareUpToTheirLimits(t *testing.T) {
	t.Parallel()
	var parsed Contents
	text := []byte("a: 1\n")
	first := parsed.Of(YAML, text)
	text[3] = '2'
	if got := parsed.Of(YAML, []byte("a: 1\n")); got != first || parsed.Of(YAML, text) == first || parsed.Of(Properties, got.Text()) == first {
		t.Error("want the same Content exactly for the same text in the same format, also after the caller has changed its bytes")
	}
	isShared := func(text []byte) bool {
		once := parsed.Of(Text, text)
		return parsed.Of(Text, text) == once
	}
	if isShared(make([]byte, mostKeptBytes)) {
		t.Error("a text beyond the limit for bytes was kept")
	}
	for i := range mostKept {
		parsed.Of(Text, fmt.Append(nil, i))
	}
	if isShared([]byte("one more")) {
		t.Error("a text beyond the limit for contents was kept")
	}
}
