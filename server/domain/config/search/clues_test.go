package search

import (
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
)

func cluesOf(t *testing.T, filter string, r *Record, isOnlySource bool) Clues {
	t.Helper()
	q, err := ParseWith(filter, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	return NewRecordMatcher(q).Clues(r, "Added", isOnlySource)
}

func TestCluesRuleOutContents(t *testing.T) {
	const content = "pool:\n  max-size: 20\nurl: jdbc:mysql://10.0.0.2/shop?a=1&b=2\npattern: \\d+\n"
	tests := []struct {
		filter         string
		hasOtherSource bool
		want           bool
	}{
		{filter: "zebra"},
		{filter: "pool zebra"},
		{filter: "pool zebra", hasOtherSource: true, want: true},
		{filter: "pool.zebra"},
		{filter: "key:pool value:zebra"},
		{filter: "30000"},
		{filter: "10.0.0.1"},
		{filter: "10.0.0.2", want: true},
		{filter: "-zebra"},
		{filter: "-pool", want: true},
		{filter: "POOL.maxSize", want: true},
		{filter: "key:max_size value:20", want: true},
		{filter: "anna pool", want: true},
		{filter: "added", want: true},
	}
	for _, tt := range tests {
		t.Run(tt.filter, func(t *testing.T) {
			clues := cluesOf(t, tt.filter, &Record{Texts: []string{"anna"}}, !tt.hasOtherSource)
			if got := clues.MayBeIn(nil, []byte(content)); got != tt.want {
				t.Errorf("MayBeIn = %t, want %t", got, tt.want)
			}
		})
	}
}

func TestCluesAdmitEveryPartOfAChangedKeyOrValue(t *testing.T) {
	tests := []struct {
		name          string
		typ           format.Type
		before, after string
	}{
		{name: "folded YAML", typ: format.YAML, after: "top:\n  note: >\n    first\n    second\n  quoted: 'it''s'\n  Größe: 大小"},
		{name: "YAML escapes", typ: format.YAML, after: "a: \"ze\\\n  bra\"\nb: \"\\x41pple\\u0042\""},
		{name: "YAML lists", typ: format.YAML, before: "l:\n- a", after: "l:\n- a\n- {n: 0x1F00, t: 22:00, f: 1.5e+10, z: ~, y: yes}"},
		{name: "YAML documents", typ: format.YAML, before: "a: 1", after: "a: 1\n---\nbase: &b {port: 8080}\nown: *b"},
		{name: "properties with a backslash", typ: format.Properties, after: "ze\\bra=gi\\zmo\nmax\\ size=1"},
		{name: "properties on two lines", typ: format.Properties, after: "zebra=gir\\\n   affe"},
		{name: "properties with codes", typ: format.Properties, after: "name=\\u4e2d\\u6587"},
		{name: "JSON", typ: format.JSON, before: `{"l": []}`, after: `{"l": [{"a": null}, 2], "u": "a\/b", "e": {}}`},
		{name: "TOML", typ: format.TOML, after: "[server]\nport = 1_000_000\nhosts = ['a', 'b']"},
		{name: "XML entities", typ: format.XML, after: `<a level="warn"><b>&#122;ebra &amp; co</b><b>2</b></a>`},
		{name: "XML CDATA", typ: format.XML, after: `<a><b>ze<![CDATA[bra]]></b></a>`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			changes, err := diff.Keys(tt.typ, []byte(tt.before), []byte(tt.after))
			if err != nil || changes.Empty() {
				t.Fatalf("changes = %v, %v; want some", changes, err)
			}
			for _, k := range slices.Concat(changes.Added, changes.Changed, changes.Removed) {
				text := []rune(k.Key + " " + k.Before + " " + k.After)
				for from := range text {
					for to := from + 1; to <= len(text); to++ {
						word := string(text[from:to])
						clues := NewRecordMatcher(Query{Terms: Terms{Words: []string{word}}}).Clues(&Record{}, "", true)
						if !clues.MayBeIn([]byte(tt.before), []byte(tt.after)) {
							t.Fatalf("MayBeIn = false for %q, want true, because the change shows %q", word, string(text))
						}
					}
				}
			}
		})
	}
}
