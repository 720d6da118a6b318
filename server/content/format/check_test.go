package format

import (
	"fmt"
	"strings"
	"testing"
)

// formatProblems returns "line:column-end code" for each problem, with warnings in brackets.
func formatProblems(problems []Problem) string {
	var out []string
	for _, p := range problems {
		s := fmt.Sprintf("%d:%d-%d %s", p.Line, p.Column, p.EndColumn, p.Code)
		if p.Severity == Warning {
			s = "[" + s + "]"
		}
		out = append(out, s)
	}
	return strings.Join(out, " ")
}

func TestCheckReportsPositions(t *testing.T) {
	for _, c := range []struct {
		name, text string
		typ        Type
		want       string
	}{
		{"plain text has no errors", "any: [thing\n", Text, ""},
		{"unknown type is plain text", "any: [thing\n", "unset", ""},
		{"a byte order mark", "\ufeffa: 1\n", YAML, "[1:1-2 bom]"},
		{"mixed line breaks", "a: 1\r\nb: 2\nc: 3\r\n", YAML, "[2:5-5 mixedBreaks]"},
		{"lone carriage return", "a: 1\rb: 2\n", YAML, "[1:5-5 cr]"},
		{"a NUL in a text", "a\x00b", Text, "[1:2-3 nul]"},
		{"bytes that are not UTF-8", "a: 1\nb: \xff\n", YAML, "2:4-5 utf8"},
		{"bytes that are not UTF-8 in a text", "\xff", Text, "[1:1-2 utf8]"},

		{"valid", "# c\na: 1\nb:\n- x\n- 'y'\n---\nb: &x {c: 1}\nd: *x\n", YAML, ""},
		{"empty", "", YAML, ""},
		{"only a comment", "# a\n", YAML, ""},
		{"indentation between two levels", "a: 1\nb:\n  c: 1\n d: 2\n", YAML, "4:2-6 yamlIndent"},
		{"a second colon", "a: b: c", YAML, "1:5-6 yamlColon"},
		{"unclosed list", "x: 1\ny: [1,2\nz: 3\n", YAML, "2:4-5 yamlFlow"},
		{"a tab as indentation", "a:\n\tb: 1\n", YAML, "2:1-2 yamlTab"},
		{"unclosed string", "a: 1\nb: \"x\nc: 2\n", YAML, "2:4-6 yamlQuote"},
		{"a value that begins with @", "a: 中😀\nb: @x", YAML, "2:4-5 yamlStart"},
		{"columns count UTF-16 units", "a: {中😀: @x}", YAML, "1:10-11 yamlStart"},
		{"a line without a colon", "a: 1\nfoo\nb: 2\n", YAML, "2:1-4 yamlKey"},
		{"unknown anchor", "a: *x\n", YAML, "1:4-6 yamlAnchor"},
		{"a star alone", "a: *\n", YAML, "1:4-5 yamlStart"},
		{"invalid escape", `a: "\q"`, YAML, "1:5-7 yamlEscape"},
		{"a control character", "a: 1\nb: \x01", YAML, "2:4-5 yamlControl"},
		{"a list among keys", "a: 1\n- b\n", YAML, "2:1-4 yamlIndent"},
		{"duplicate key", "a: 1\nb:\n  c: 1\n  c: 2\na: 3\n", YAML, "4:3-4 yamlDuplicate 5:1-2 yamlDuplicate"},
		{"duplicate key in the second document", "a: 1\n---\na: 1\na: 2\n", YAML, "4:1-2 yamlDuplicate"},
		{"merging twice", "a: &a {b: 1}\nc:\n  <<: *a\n  <<: *a\n", YAML, ""},
		{"recursive alias", "a: &a [*a]\n", YAML, "1:8-10 yamlLoop"},
		{"comments without a space", "\ufeffa: \"中\"# c\nb: ['x']# d\nc: 'x''#'\n", YAML, "[1:1-2 bom] [1:8-9 yamlComment] [2:9-10 yamlComment]"},
		{"an error after such a comment", "a: \"*\"# c\nb: @x\n", YAML, "[1:7-8 yamlComment] 2:4-5 yamlStart"},
		{"a comment directly after a block's indicator", "a: |# c\n  x\n", YAML, "1:5-6 yamlComment"},
		{"missing space", "server:8080\n", YAML, "[1:1-12 yamlPlain]"},
		{"a tab within a list", "a: [\n\tb\n ]\n", YAML, "2:1-2 yamlTab"},
		{"line with only a tab", "a: 1\n\t\n", YAML, "2:1-2 yamlTab"},
		{"tab in a string", "a: |\n  x:\n  \ty\nb: 1\n", YAML, ""},
		{"lines end at NEL for YAML, not for an editor", "a: 1\u0085b: @x\n", YAML, "1:9-10 yamlStart"},

		{"valid", ` {"a": [1, -2.5e+3, true, null, "\u00e9\n"], "b": {}} `, JSON, ""},
		{"empty", " \n", JSON, "2:1-1 jsonEmpty"},
		{"an error after a trailing comma", "{\n  \"a\": [1,],\n  \"b\": 1 2\n}", JSON, "3:10-11 jsonComma"},
		{"missing comma", "{\"a\": 1\n\"b\": 2}", JSON, "2:1-2 jsonComma"},
		{"missing colon", `{"a" 1}`, JSON, "1:6-7 jsonColon"},
		{"single quotes", `{'a': 1}`, JSON, "1:2-3 jsonSingleQuote"},
		{"a key without quotes", `{a: 1}`, JSON, "1:2-3 jsonKey"},
		{"a comment of YAML", "{\n# why\n}", JSON, "2:1-6 jsonComment"},
		{"an unclosed comment", "{\n/*/ why\n}", JSON, "2:1-3 jsonOpenComment"},
		{"an error after a comment", "[1 // why,\n/* 注 */ 2]", JSON, "2:9-10 jsonComma"},
		{"a word", `{"a": True}`, JSON, "1:7-11 jsonWord"},
		{"leading zero", `[01]`, JSON, "1:2-4 jsonNumber"},
		{"line break in a string", "[\"a\nb\"]", JSON, "1:2-4 jsonString"},
		{"invalid escape", `["\x"]`, JSON, "1:3-5 jsonEscape"},
		{"tab in a string", "[\"a\tb\"]", JSON, "1:4-5 jsonControl"},
		{"the wrong bracket", "{\"a\": [1}", JSON, "1:9-10 jsonMismatch"},
		{"unexpected end", "{\"a\": [1,\n", JSON, "2:1-1 jsonEnd"},
		{"trailing content", "{} {}", JSON, "1:4-5 jsonAfter"},
		{"keys that differ in case", "{\"Cache\": {\"TTL\": 1},\n \"cache\": {\"Ttl\": 2}}", JSON, "[2:12-17 jsonTwin]"},
		{"a colon for a section", "{\"A\": [{\"B\": 1}],\n \"A:0:B\": 2}", JSON, "[2:2-9 jsonTwin]"},
		{"no twins", `{"A": {"x": 1}, "a": {"y": 1}, "a.x": 1, "l": [{"b": 1}, {"B": 1}]}`, JSON, ""},
		{"a list is no file of .NET", `[{"a": 1, "A": 2}]`, JSON, ""},
		{"duplicate key", "{\"a\": 1,\n \"\\u0061\": 2}", JSON, "[1:2-3 jsonDuplicate] [2:2-10 jsonDuplicate]"},
		{"the same key in two objects", `[{"a": 1}, {"a": 1}]`, JSON, ""},

		{"valid", "a = 1\n[b.c]\nd = 'x'\n[b]\ne.f = 2024-02-29\ne.g = +1_000.5e3\n[[h]]\ni = [1, 'x', {j = 0xf_f}]\n", TOML, ""},
		{"a key without a value", "a = 1\nb =\n", TOML, "2:4-4 tomlSyntax"},
		{"duplicate key", "a = 1\na = 2\n", TOML, "2:1-2 tomlDuplicate"},
		{"duplicate table", "[a]\nb = 1\n[a]\n", TOML, "3:2-3 tomlTable"},
		{"a table below a value", "a = 1\n[a.b]\n", TOML, "2:2-3 tomlNotTable"},
		{"a list of tables that is a table", "[a]\n[[a]]\n", TOML, "2:3-4 tomlNotArray"},
		{"keys for an inline table", "a = {}\na.b = 1\n", TOML, "2:1-2 tomlNotTable"},
		{"dotted key for a closed table", "[a.b]\n[a]\nb.c = 1\n", TOML, "3:1-2 tomlClosed"},
		{"a date that does not exist", "a = 2023-02-30\n", TOML, "1:5-15 tomlDate"},

		{"valid", "# c\n! d\na=1\nb : \\\n   2\nc\\ d = \\u4e2d\\\n\n", Properties, ""},
		{"continuation of an empty line", "\\\n# c\na=1\n", Properties, ""},
		{"a broken escape", "a=\\u12\n", Properties, "1:3-7 propEscape"},
		{"white space at the end", "a=1  \nb=2\n", Properties, "[1:4-6 propTrailing]"},
		{"non-ASCII characters", "# 中\na=1\nb=中\n", Properties, ""},
		{"duplicate key", "a=1\nb=2\na=3\n", Properties, "[3:1-2 propDuplicate]"},
		{"a key alone", "a=1\nfoo\n", Properties, "[2:1-4 propNoValue]"},
		{"continuation at the end", "a=1\\", Properties, "[1:4-5 propContinuation]"},

		{"valid", "<?xml version=\"1.0\" encoding=\"GBK\"?>\n<!DOCTYPE a [<!ENTITY b \"c\">]>\n<a x:y='1'><!-- d --><b/>&b;&#65;</a>\n", XML, ""},
		{"empty", "", XML, "1:1-1 xmlEmpty"},
		{"unclosed element", "<a>\n <b>\n</a>", XML, "3:1-4 xmlMismatch"},
		{"unexpected end", "<a>\n <b>", XML, "2:2-4 xmlOpen"},
		{"a second root", "<a/>\n<b/>", XML, "2:1-3 xmlRoots"},
		{"text outside", "<a/>\n x", XML, "2:2-3 xmlText"},
		{"an attribute twice", "<a b='1' b='2'/>", XML, "1:1-17 xmlAttribute"},
		{"an ampersand", "<a>\n x &b; y</a>", XML, "2:4-7 xmlEntity"},
		{"unmatched end tag", "</a>", XML, "1:1-4 xmlEnd"},

		{"valid", "<!doctype html><p>a<br><div><ul><li>x</ul></div>", HTML, ""},
		{"unclosed tag", "<div>\n<b>x</div>", HTML, "[2:1-3 htmlOpen]"},
		{"unmatched end tag", "x</div>", HTML, "[1:2-8 htmlEnd]"},
	} {
		t.Run(string(c.typ)+": "+c.name, func(t *testing.T) {
			if got := formatProblems(Check(c.typ, []byte(c.text))); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
