package format

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

var stringOrComment = regexp.MustCompile(`(?s)("(?:[^"\\]|\\.)*")|//[^\r\n]*|/\*.*?\*/`)

// withoutComments removes the comments of JSON without using the code under test.
func withoutComments(text []byte) []byte { return stringOrComment.ReplaceAll(text, []byte("$1 ")) }

func commentsOf(text string) []string {
	return slices.DeleteFunc(stringOrComment.FindAllString(text, -1), func(s string) bool { return s[0] == '"' })
}

func indented(t *rapid.T, text string) string {
	var b bytes.Buffer
	if err := json.Indent(&b, bytes.TrimSpace(withoutComments([]byte(text))), "", "  "); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return b.String() + "\n"
}

func TestJSONCommentsAreKeptAndIgnored(t *testing.T) {
	tokens := strings.Fields(`{ "a" : 1 , "b" : { "c" : "//\"/*" , "d" : [ 1 , 2 ] } , "e" : { } }`)
	gap := rapid.SampledFrom([]string{"", " ", "\n", "\n  ", "/**/", " // \"x\": 1, /*\n", "\n// 注 }\n", " /* ],\n // \" */", " /*\n*/\n"})
	edits := rapid.SampledFrom(strings.Fields("a=2 b.c=*/ b.d[2]=3 b.f=1 e.g=1 h.i=1 a b b.c b.d[0] b.d[1] e"))
	rapid.Check(t, func(t *rapid.T) {
		plain, text := strings.Join(tokens, ""), gap.Draw(t, "gap")
		for _, token := range tokens {
			text += token + gap.Draw(t, "gap")
		}
		if problems := Check(JSON, []byte(text)); len(problems) > 0 || Detect("", []byte(text)) != JSON {
			t.Fatalf("%s is not recognized: %v", text, problems)
		}
		if pretty, _ := Pretty(JSON, withoutComments([]byte(text))); string(pretty) != indented(t, plain) {
			t.Fatalf("without comments, it is formatted as %s", pretty)
		}
		pretty, err := Pretty(JSON, []byte(text))
		again, _ := Pretty(JSON, pretty)
		if err != nil || !slices.Equal(commentsOf(string(pretty)), commentsOf(text)) || !bytes.Equal(again, pretty) {
			t.Fatalf("%s is formatted as %s, then as %s: %v", text, pretty, again, err)
		}
		edit := editOf(edits.Draw(t, "edit"))
		want, _ := edited(JSON, plain, edit)
		got, err := edited(JSON, text, edit)
		if err != nil || indented(t, got) != indented(t, want) {
			t.Fatalf("%s became %s: %v", text, got, err)
		}
		if !edit.Remove && !slices.Equal(commentsOf(got), commentsOf(text)) {
			t.Fatalf("%s has other comments than %s", got, text)
		}
	})
}

func TestPrettyKeepsJSONCommentsWithTheirKeys(t *testing.T) {
	const want = "// top\n{\n  \"a\": 1, // x\n  /* y */\n  \"b\": [] // z\n}\n"
	if got, err := Pretty(JSON, []byte("// top\n{\"a\":1,// x\r\n/* y */\n\"b\":[ ]// z\n}")); string(got) != want {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestOnlyTheFirstJSONCommentWarns(t *testing.T) {
	for _, c := range []struct {
		published, content string
		warns              bool
	}{
		{"", "[1] // x", true},
		{`["http://h"]`, "// x\n[1]", true},
		{"url: http://h", "[1, /* x */ 2]", true},
		{"[1, /* y */ 2]", "[1] // x", false},
		{"// y\n[1 2]", "[1] // x", false},
		{"", `["http://h"]`, false},
		{"", `[http://h]`, false},
	} {
		problems := CheckChange("json", "a", []byte(c.published), []byte(c.content))
		if slices.ContainsFunc(problems, func(p Problem) bool { return p.Code == "jsonFirstComment" }) != c.warns {
			t.Errorf("%q after %q: %v", c.content, c.published, problems)
		}
	}
}
