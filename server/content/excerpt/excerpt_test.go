package excerpt

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func excerptsOf(t format.Type, texts ...string) (excerpts []string) {
	var contents [][]byte
	for _, text := range texts {
		contents = append(contents, []byte(text))
	}
	for _, text := range Of(t, contents, func(name string) bool { return name == "needed" }) {
		excerpts = append(excerpts, string(text))
	}
	return excerpts
}

func TestExcerptsKeepWhatDiffers(t *testing.T) {
	// Each text has two versions, with 1 and 2 in place of %d. `want` is "" if there are no excerpts.
	for _, c := range []struct {
		name       string
		typ        format.Type
		text, want string
	}{
		{name: "nested", typ: format.YAML, text: "a:\n  b: x\n  c:\n    d: %d\n    e: y\nf: z\n", want: "a:\n  c:\n    d: %d\n"},
		{name: "CRLF", typ: format.YAML, text: "---\r\na: %d\r\n\r\nb:\r\n- x\r\n", want: "a: %d\r\n\r\n"},
		{name: "a list stays whole", typ: format.YAML, text: "a:\n- id: x\n  n: %d\n- id: y\nb: 1\n", want: "a:\n- id: x\n  n: %d\n- id: y\n"},
		{name: "a block scalar", typ: format.YAML, text: "a: |\n  b: %d\n  c: 1\nd: [1,\n  2]\n", want: "a: |\n  b: %d\n  c: 1\n"},
		{name: "a needed sibling", typ: format.YAML, text: "a:\n  needed: x\n  b: %d\nc:\n  needed: y\n", want: "a:\n  needed: x\n  b: %d\n"},
		{name: "two spellings", typ: format.YAML, text: "zh-CN: %d\nzh_CN: 1\nen: 1\n", want: "zh-CN: %d\nzh_CN: 1\n"},
		{name: "a dotted key", typ: format.YAML, text: "a:\n  b: %d\n  c: 1\na.b: 3\nd: 1\n", want: "a:\n  b: %d\n  c: 1\na.b: 3\n"},
		{name: "a quote that spans keys", typ: format.YAML, text: "a: \"%d\nb: 1\nc: x\"\nd: 1\n"},
		{name: "an invalid common key", typ: format.YAML, text: "a: %d\nb:\n  c: x: y\n"},
		{name: "a repeated common key", typ: format.YAML, text: "a: %d\nb:\n  c: 1\n  c: 2\n"},
		{name: "an alias", typ: format.YAML, text: "a: &x %d\nb: *x\nc: 1\n"},
		{name: "documents", typ: format.YAML, text: "a: %d\nb: 1\n---\nc: 1\n"},
		{name: "a lone CR", typ: format.YAML, text: "a: %d\nb: 1\ra: 3\n"},
		{name: "properties", typ: format.Properties, text: "# x\na.b=%d\na.c = 1\nd=1,\\\n  a.b=2\n", want: "# x\na.b=%d\n"},
		{name: "items of properties", typ: format.Properties, text: "a[0]=%d\na[1]=1\nb=1\n", want: "a[0]=%d\na[1]=1\n"},
		{name: "documents of properties", typ: format.Properties, text: "a=%d\nb=1\n#---\nc=1\n"},
		{name: "an invalid escape", typ: format.Properties, text: "a=%d\nb=\\u12\n"},
		{name: "TOML", typ: format.TOML, text: "a = %d\nb = 1\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var want []string
			if c.want != "" {
				want = []string{fmt.Sprintf(c.want, 1), fmt.Sprintf(c.want, 2)}
			}
			if got := excerptsOf(c.typ, fmt.Sprintf(c.text, 1), fmt.Sprintf(c.text, 2)); !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestSectionKeepsAKey(t *testing.T) {
	got := excerptsOf(format.YAML, "a:\n  long: 1\n  b: 1\n", "a:\n  long: 1\n  b: 1\n  c: 1\n")
	if want := []string{"a:\n  b: 1\n", "a:\n  b: 1\n  c: 1\n"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// FuzzExcerptsAgreeWithTheParser puts two different pieces between a common start and end.
func FuzzExcerptsAgreeWithTheParser(f *testing.F) {
	f.Add(true, "a:\n  b: 'x' \n  # c\n  c:\n  - d: 1\n    e: \"2\"\n  - f\n  g: ", "1", "|+\n   x\n", "\n\n  h: x #y\ni: -1\nj:\n")
	f.Add(true, "---\na.b: 1\nc[0]: [x]\nd:\n  e: >\n    x\n", "  f: 1\n", "", "g:\n  - - x\n  -\n    h: ~\n")
	f.Add(false, "a.b = 1\n! c\\\nd=x\\\n  y\n", "e[0]=1\n", "a-b=2\n", "e[1]=\\u0041\n f=1")
	f.Fuzz(func(t *testing.T, isYAML bool, start, first, second, end string) {
		typ := format.Properties
		if isYAML {
			typ = format.YAML
		}
		texts := []string{start + first + end, start + second + end}
		var omitted []string
		for i, text := range excerptsOf(typ, texts...) {
			whole, err := format.ReadFields(typ, []byte(texts[i]))
			part, partErr := format.ReadFields(typ, []byte(text))
			if err != nil || partErr != nil {
				t.Fatalf("%q has the excerpt %q: got %v and %v, want no errors", texts[i], text, err, partErr)
			}
			var rest strings.Builder
			for _, a := range format.Align(whole, part) {
				switch {
				case a.B == nil && a.Err == nil:
					fmt.Fprintf(&rest, "%q=%q ", a.A.Key, a.A.Value)
				case a.A == nil || a.B == nil || a.A.Text != a.B.Text:
					t.Fatalf("%q has the excerpt %q, in which %q differs", texts[i], text, a.ID)
				}
			}
			omitted = append(omitted, strings.Join(slices.Sorted(strings.FieldsSeq(rest.String())), " "))
		}
		if omitted != nil && omitted[0] != omitted[1] {
			t.Errorf("the excerpts of %q lack different keys: %q", texts, omitted)
		}
	})
}
