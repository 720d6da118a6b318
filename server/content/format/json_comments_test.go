package format

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

var stringOrComment = regexp.MustCompile(`(?s)("(?:[^"\\]|\\.)*")|//[^\r\n]*|/\*.*?\*/`)

// withoutComments removes the comments of JSON without using the code under test.
func withoutComments(text []byte) []byte { return stringOrComment.ReplaceAll(text, []byte("$1 ")) }

var stringOrTrailingComma = regexp.MustCompile(`(?s)("(?:[^"\\]|\\.)*")|([\[{][ \t\r\n]*,)|,[ \t\r\n]*([\]}])`)

// strictJSON also removes the commas after last members.
func strictJSON(text []byte) []byte {
	return stringOrTrailingComma.ReplaceAll(withoutComments(text), []byte("$1$2$3"))
}

func commentsOf(text string) []string {
	return slices.DeleteFunc(stringOrComment.FindAllString(text, -1), func(s string) bool { return s[0] == '"' })
}

func indented(t *rapid.T, text string) string {
	var b bytes.Buffer
	if err := json.Indent(&b, bytes.TrimSpace(strictJSON([]byte(text))), "", "  "); err != nil {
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
		for i, token := range tokens {
			if strings.Contains("]}", token) && tokens[i-1] != "{" && rapid.Bool().Draw(t, "trailing comma") {
				text += "," + gap.Draw(t, "gap")
			}
			text += token + gap.Draw(t, "gap")
		}
		if problems := Check(JSON, []byte(text)); len(problems) > 0 || Detect("", []byte(text)) != JSON {
			t.Fatalf("%s is not recognized: %v", text, problems)
		}
		if pretty, _ := Pretty(JSON, strictJSON([]byte(text))); string(pretty) != indented(t, plain) {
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

func TestOnlyTheFirstTrailingCommaWarns(t *testing.T) {
	for _, c := range []struct {
		published, content string
		warns              bool
	}{
		{"", "[1,]", true},
		{`[",]"]`, "{\"a\": 1,\n// \"b\": 2\n}", true},
		{`{"a": 1,}`, "[[1,],]", false},
		{"", `[",]"] // ,}`, false},
	} {
		problems := CheckChange("json", "a", []byte(c.published), []byte(c.content))
		warns := slices.ContainsFunc(problems, func(p Problem) bool { return p.Code == "jsonTrailing" })
		if warns != c.warns || slices.ContainsFunc(problems, func(p Problem) bool { return p.Severity == Error }) {
			t.Errorf("%q after %q: %v, want no error, and a warning: %t", c.content, c.published, problems, c.warns)
		}
	}
}

func TestSetRefusesTheTwinOfADotNetKey(t *testing.T) {
	const text = `{"Logging": {"LogLevel": {"Default": "a", "System.Net": "b"}}, "Hosts": ["c"], "Db:Url": "d"}`
	for key, twin := range map[string]string{
		"Logging:LogLevel:Default":    "Logging.LogLevel.Default",
		"logging.loglevel.default":    "Logging.LogLevel.Default",
		"Logging.LogLevel.DEFAULT":    "Logging.LogLevel.Default",
		"Logging:LogLevel:system.net": "Logging.LogLevel.System.Net",
		"Hosts:0":                     "Hosts[0]",
		"Db.Url":                      "Db:Url",
		`Logging.LogLevel."default"`:  "",
		"Logging.LogLevel.Defaults":   "",
		"Logging.LogLevel.Default":    "",
	} {
		_, err := edited(JSON, text, Edit{Key: Key{Path: key}, Value: "x"})
		if (err != nil) != (twin != "") || err != nil && !strings.Contains(err.Error(), "as "+twin+" in line 1") {
			t.Errorf("set %s: %v, want the twin %q", key, err, twin)
		}
		if _, err := edited(JSON, text, Edit{Key: Key{Path: key}, Remove: true}); twin != "" && !strings.Contains(fmt.Sprint(err), "did you mean "+twin) {
			t.Errorf("unset %s: %v, want a hint at %s", key, err, twin)
		}
	}
}
