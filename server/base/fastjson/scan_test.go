package fastjson

import (
	"fmt"
	"strings"
	"testing"
)

func TestNextToleratesInvalidJSON(t *testing.T) {
	for _, c := range []struct {
		name, text string
		singleLine bool
		want       string // kind, range and text of each token
	}{
		{"white space", " \t\r\n", false, ""},
		{"valid", `{"a": [-1,true]}`, false, `{0-1 "1-4a :4-5 [6-7 w7-9-1 ,9-10 w10-14true ]14-15 }15-16`},
		{"words", "x'y\x00 1.e\"\"", false, "w0-4x'y\x00 w5-81.e \"8-10"},
		{"escapes", `"\"\x\u12"1`, false, `"0-10\"\x\u12 w10-111`},
		{"unclosed string", `"a\`, false, `u0-3a\`},
		{"line feed in a string", "\"a\t\nb\"", false, "\"0-6a\t\nb"},
		{"line feed ends a string", "\"a\t\nb\"", true, "\"0-4a\t w4-5b u5-6"},
		{"escaped line feed", "\"a\\\nb\"", true, "\"0-6a\\\nb"},
	} {
		s := Scanner{Text: []byte(c.text), SingleLine: c.singleLine}
		var tokens []string
		for kind, from, text := s.Next(); kind != End; kind, from, text = s.Next() {
			tokens = append(tokens, fmt.Sprintf("%c%d-%d%s", kind, from, s.At, text))
		}
		if got := strings.Join(tokens, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestScalarStopsAtErrorInString(t *testing.T) {
	for text, want := range map[string]int{`"ab`: 3, `"a\`: 2, `"\n\x"`: 3, `"\u00g0"`: 1, "\"12345678\t\"": 9} {
		s := Scanner{Text: []byte(text)}
		if _, ok := s.Scalar(); ok || s.At != want {
			t.Errorf("%q: valid %t at offset %d, want an error at %d", text, ok, s.At, want)
		}
	}
}

func TestIsNumber(t *testing.T) {
	for text, want := range map[string]bool{
		"0": true, "-0.5": true, "12E+3": true, "1e-9": true,
		"": false, "-": false, "01": false, "+1": false, "1.": false, ".5": false, "1e+-1": false, " 1": false,
	} {
		if got := IsNumber(text); got != want {
			t.Errorf("%q: got %t, want %t", text, got, want)
		}
	}
}

func TestFirstRejectsInvalidUTF8OnlyInValue(t *testing.T) {
	for text, want := range map[string]bool{"{\"\xff\":1}": false, "[\"\xe4\",\"\xb8\xad\"]": false, "{}\xff": true} {
		if _, _, got := First([]byte(text)); got != want {
			t.Errorf("%q: got %t, want %t", text, got, want)
		}
	}
}
