package mask

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
)

// editCase is an edit of `stored`. In `edited`, $1 and $2 are the secrets that the placeholders there must get, and these have no numbers.
type editCase struct {
	name, stored, edited string
	typ                  format.Type
	// want is the result if the secrets aren't a777 and b777. refusal is a part of the error.
	want, refusal string
}

func (c editCase) run(t *testing.T) {
	if c.typ == "" {
		c.typ = format.YAML
	}
	if c.want == "" {
		c.want = strings.NewReplacer("$1", "a777", "$2", "b777").Replace(c.edited)
	}
	var h versions
	h.add(c.typ, c.stored)
	got, err := h.resolve(c.typ, strings.NewReplacer("$1", Placeholder, "$2", Placeholder).Replace(c.edited), false)
	if c.refusal == "" && got != c.want {
		t.Errorf("published %q, %v; want %q", got, err, c.want)
	}
	isRefused := fault.CodeOf(err) == CodeHidden && strings.Contains(err.Error(), c.refusal)
	if c.refusal != "" && (!isRefused || strings.Contains(err.Error(), "777")) {
		t.Errorf("published %q, %v; want a refusal with %q and without a secret", got, err, c.refusal)
	}
}

const twoBlocks = "a: {url: m, user: um, pwd: a777}\nb: {url: s, user: us, pwd: b777}\n"

func TestBlockTakesAnotherName(t *testing.T) {
	const sameUser, doubt = "a: {url: m, user: root, pwd: a777}\nb: {url: s, user: root, pwd: b777}\n", "in line 1 or in line 2"
	const profile, item = "on-profile: %s\nurl: %s\nuser: u%[2]s\npwd: %s\n", "- {name: %s, url: %s, user: u%[2]s, pwd: %s}\n"
	f := fmt.Sprintf
	for _, c := range []editCase{
		{name: "with a new value", stored: twoBlocks, edited: "a: {url: s, user: us, pool: 9, pwd: $2}\n"},
		{name: "the other is commented out", stored: twoBlocks,
			edited: "#a: {url: m, user: um, pwd: $1}\na: {url: s, user: us, pwd: $2}\n"},
		{name: "the other gets a new secret", stored: twoBlocks,
			edited: "b: {url: m, user: um, pwd: new}\na: {url: s, user: us, pwd: $2}\n"},
		{name: "nested secret", stored: "a: {url: m, db: x, auth: {pwd: a777}}\nb: {url: s, db: y, auth: {pwd: b777}}\n",
			edited: "a: {url: s, db: y, auth: {pwd: $2}}\n"},
		{name: "secret in a URL", stored: "a: {url: 'db://u:a777@m', db: x}\nb: {url: 'db://u:b777@s', db: y}\n",
			edited: "a: {url: 'db://u:$2@s', db: y}\n"},
		{name: "variables", typ: format.Text,
			stored: "OLD_URL=m\nOLD_USER=um\nOLD_PASSWORD=a777\nNEW_URL=s\nNEW_USER=us\nNEW_PASSWORD=b777\n",
			edited: "OLD_URL=s\nOLD_USER=us\nOLD_PASSWORD=$2\n"},
		{name: "prefix removed", typ: format.Properties, stored: "url=m\nuser=um\npwd=a777\nnew.url=s\nnew.user=us\nnew.pwd=b777\n",
			edited: "url=s\nuser=us\npwd=$2\n"},
		{name: "braces", typ: format.Text, stored: "db a {\n url m;\n user um;\n pwd=a777\n}\ndb b {\n url s;\n user us;\n pwd=b777\n}\n",
			edited: "db a {\n url s;\n user us;\n pwd=$2\n}\n"},
		{name: "profiles", stored: f(profile, "a", "m", "a777") + "---\n" + f(profile, "b", "s", "b777"),
			edited: f(profile, "b", "m", "$1") + "---\n" + f(profile, "a", "s", "$2")},
		{name: "list items", stored: f(item, "a", "m", "a777") + f(item, "b", "s", "b777"),
			edited: f(item, "b", "m", "$1") + f(item, "a", "s", "$2")},

		{name: "one value tells", stored: sameUser, edited: "a: {url: s, user: root, pwd: $2}\n", refusal: doubt},
		{name: "one number tells", stored: "a: {port: 1, pwd: a777}\nb: {port: 2, pwd: b777}\n",
			edited: "a: {port: 2, pwd: $2}\n", refusal: doubt},
		{name: "renamed and edited", stored: twoBlocks, edited: "a: {url: x, user: us, pwd: $2}\n", refusal: doubt},
		{name: "nested, renamed and edited", stored: twoBlocks, edited: "x: {a: {url: x, user: us, pwd: $2}}\n", refusal: doubt},

		{name: "all values are new", stored: twoBlocks, edited: "a: {url: x, user: ux, pwd: $1}\nb: {url: y, user: uy, pwd: $2}\n"},
		{name: "URLs swapped", stored: twoBlocks, edited: "a: {url: s, user: um, pwd: $1}\nb: {url: m, user: us, pwd: $2}\n"},
		{name: "URL of a deleted block", stored: twoBlocks, edited: "a: {url: s, user: um, pwd: $1}\n"},
		{name: "same URL", stored: sameUser, edited: "a: {url: s, user: root, pwd: $1}\nb: {url: s, user: root, pwd: $2}\n"},
		{name: "URL handed on", stored: sameUser, edited: "a: {url: s, user: root, pwd: $1}\nb: {url: x, user: root, pwd: $2}\n"},
		{name: "switches", stored: "a: {use: true, pwd: a777}\nb: {use: false, pwd: b777}\n",
			edited: "a: {use: false, pwd: $1}\nb: {use: true, pwd: $2}\n"},
		{name: "another stage", stored: "a: {url: m, pool: 5, pwd: a777}\nb: {url: s, pool: 9, pwd: b777}\n",
			edited: "a: {url: x, pool: 9, pwd: $1}\nb: {url: y, pool: 5, pwd: $2}\n"},
	} {
		t.Run(c.name, c.run)
	}
}

func TestSecretsAreSpelledForTheirPlace(t *testing.T) {
	for _, c := range []editCase{
		{name: "only what must change", stored: "a:\n  pwd: a}777\n  pin: 777\nb:\n  pwd: b}777\n",
			edited: "a: {pwd: $1, pin: $1}\nb:\n  pwd: $2\n",
			want:   "a: {pwd: \"a}777\", pin: 777}\nb:\n  pwd: b}777\n"},
		{name: "question mark in brackets", stored: "a:\n  pwd: a?777\n", edited: "a: {pwd: $1}\n", want: "a: {pwd: \"a?777\"}\n"},
		{name: "URL into quotes", stored: "url: db://u:a\\n777@h\n", edited: "url: \"db://u:$1@h\"\n",
			want: "url: \"db://u:a\\\\n777@h\"\n"},
		{name: "URL out of quotes", stored: "url: 'db://u:a''777@h'\n", edited: "url: db://u:$1@h\n", want: "url: \"db://u:a'777@h\"\n"},
		{name: "URL in TOML", typ: format.TOML, stored: "url = \"db://u:a'777@h\"\n", edited: "url = 'db://u:$1@h'\n",
			want: "url = \"db://u:a'777@h\"\n"},
		{name: "comment after a text", stored: "pwd: |\n  a777\n", edited: "pwd: $1 # new\n", want: "pwd: \"a777\\n\" # new\n"},
		{name: "value that YAML misreads", stored: "pwd: !a777\n", edited: "pwd: $1\nb: 1\n", want: "pwd: !a777\nb: 1\n"},
		{name: "end of an XML comment", typ: format.XML, stored: `<c><a pwd="a--777"/></c>`,
			edited: `<c><!-- <a pwd="$1"/> --></c>`, refusal: "XML invalid"},
		{name: "from a comment", stored: "b: 1\n#pwd: @a777\n", edited: "b: 1\npwd: $1\n", refusal: "line 2"},
	} {
		t.Run(c.name, c.run)
	}
}

func TestTextThatOnlyLooksLikeYAMLIsNotChecked(t *testing.T) {
	k := resource.ConfigKey{DataID: "notes"}
	got, err := Default().Resolve(Edit{
		Version: VersionOf(k, "", 0, "text", []byte("user: b\npassword: ((hidden))\n")),
		Now:     VersionOf(k, "", 1, "text", []byte("user: a\npassword: @a777\n")),
	})
	if want := "user: b\npassword: @a777\n"; string(got) != want {
		t.Errorf("published %q, %v; want %q", got, err, want)
	}
}

func TestComparisonIgnoresAddedQuotes(t *testing.T) {
	_, got := hidePair(format.YAML, []byte("pwd: a}777\npin: 0777\n"), []byte("{pwd: \"a}777\", pin: '0777'}\n"), "")
	if want := "{pwd: ((hidden)), pin: ((hidden-changed))}\n"; string(got) != want {
		t.Errorf("shown as %q, want %q", got, want)
	}
}

// BenchmarkResolve publishes a text in which all blocks have swapped their names and moved into brackets.
func BenchmarkResolve(b *testing.B) {
	for _, blocks := range []int{2, 200, 4000} {
		var stored, edited strings.Builder
		for i := range blocks {
			fmt.Fprintf(&stored, "db%d:\n  url: host%[1]d\n  user: user%[1]d\n  password: a}%[1]d\n", i)
			fmt.Fprintf(&edited, "db%d: {url: host%d, user: user%[2]d, password: ((hidden))}\n", i^1, i)
		}
		var h versions
		h.add(format.YAML, stored.String())
		b.Run(fmt.Sprint(blocks), func(b *testing.B) {
			for b.Loop() {
				if _, err := h.resolve(format.YAML, edited.String(), false); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
