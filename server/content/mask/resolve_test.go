package mask

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// versions is the history of one configuration. Revisions start at 1.
type versions []Version

func (h *versions) add(t format.Type, text string) {
	*h = append(*h, Version{Type: Either(t), Text: []byte(text), Name: "a", Revision: uint64(len(*h) + 1)})
}

// edit returns a text as an edit of the last version.
func (h versions) edit(t format.Type, text string) Edit {
	return Edit{Version: Version{Type: Either(t), Text: []byte(text)}, Now: h[len(h)-1], Past: func(n Ref) (Version, error) {
		if !n.Of("a") || n.Revision() == 0 || n.Revision() > uint64(len(h)) {
			return Version{}, problem("is unknown")
		}
		return h[n.Revision()-1], nil
	}}
}

func (h versions) resolve(t format.Type, text string, reads bool) (string, error) {
	e := h.edit(t, text)
	e.Reads = reads
	out, err := Default().Resolve(e)
	return string(out), err
}

func TestPlaceholdersAreCertainOrRefused(t *testing.T) {
	list := func(items ...string) string {
		text := "list:\n"
		for _, item := range items {
			name, password, _ := strings.Cut(item, "=")
			text += "- name: " + name + "\n  password: " + password + "\n"
		}
		return text
	}
	const dev, prod = "on-profile: dev\npassword: %s\n", "on-profile: prod\npassword: %s\n"
	two, f := list("a=A1", "b=B2"), fmt.Sprintf
	// In `edited`, $1 and $2 are the placeholders of `first`. `want` is the result, or after ! a part of the refusal.
	for _, c := range []struct {
		name, first, now, edited, want string
		typ                            format.Type
		reads                          bool
	}{
		{name: "reordered", first: two, edited: list("b=$2", "a=$1"), want: list("b=B2", "a=A1")},
		{name: "reordered twice", first: two, now: list("b=B2", "a=A1"), edited: list("b=$2", "a=$1"), want: list("b=B2", "a=A1")},
		{name: "renamed twice", first: two, now: list("c=A1", "b=B2"), edited: list("c=$1", "b=$2"), want: list("c=A1", "b=B2")},
		{name: "changed since", first: two, now: list("a=A3", "b=B2"), edited: list("a=$1"), want: "!changed or removed"},
		{name: "swapped since", first: two, now: list("a=B2", "b=A1"), edited: list("a=$1", "b=$2"), want: "!changed or removed"},
		{name: "one of two equal ones changed", first: list("a=A1", "b=A1"), now: list("a=A3", "b=A1"), edited: list("a=$1"), want: "!changed or removed"},
		{name: "moved", first: two, edited: list("a=$2", "b=$1"), want: "!another list item"},
		{name: "copied", first: two, edited: list("a=$1", "c=$1"), want: "!already has"},
		{name: "other key", first: two + "token: T3\n", edited: "token: $1\n", want: "!another key"},
		{name: "positions", first: list("b=B2", "a=A1"), edited: list("a=((hidden-1))", "b=((hidden-2))"), want: two},
		{name: "list that grew", first: list("b=B2", "a=A1"), edited: list("a=((hidden))"), want: list("a=A1")},
		{name: "replaced item", first: list("b=B2"), edited: list("a=((hidden))"), want: "!for which"},
		{name: "scalars", first: "passwords: [A1, B2]\n", edited: "passwords: [$2, C3, $1]\n", want: "passwords: [B2, C3, A1]\n"},
		{name: "documents", first: f(dev+"---\n"+prod, "A1", "B2"), edited: f(prod+"---\n"+dev, "$2", "$1"), want: f(prod+"---\n"+dev, "B2", "A1")},
		{name: "plain in documents", first: f(dev+"---\n"+prod, "A1", "B2"), edited: f(prod+"---\n"+dev, Placeholder, Placeholder), want: f(prod+"---\n"+dev, "B2", "A1")},
		{name: "other profile", first: f(dev+"---\n"+prod, "A1", "B2"), edited: f(dev+"---\n"+prod, "$2", "$1"), want: "!profile"},
		{name: "other section", typ: format.Text, first: "[db]\npassword=A1\n", edited: "[mail]\npassword=$1\n", want: "!none for this key"},
		{name: "duplicate keys", typ: format.Properties, first: "user=b\npassword=B2\nuser=a\npassword=A1\n", edited: "user=a\npassword=((hidden-1))\nuser=b\npassword=((hidden-2))\n", want: "!for which"},
		{name: "XML", typ: format.XML, first: `<c><s id="a" pwd="A1"/><s id="b" pwd="B2"/></c>`, edited: `<c><s id="b" pwd="((hidden-1))"/><s id="a" pwd="$1"/></c>`, want: `<c><s id="b" pwd="B2"/><s id="a" pwd="A1"/></c>`},
		{name: "converted", first: "password: 'A1'\n", edited: `{"password": "$1"}`, typ: format.JSON, want: "!converted"},
		{name: "wrong type", typ: format.Properties, first: "passwords:\n  db: A1x\n", edited: "passwords:\n  db: $1\nb: 1\n", want: "passwords:\n  db: A1x\nb: 1\n"},
		{name: "word", first: "# see ((hidden))\npassword: A1\n", edited: "# see ((hidden))\npassword: $2\nb: 1\n", want: "# see ((hidden))\npassword: A1\nb: 1\n"},
		{name: "stored slip", first: "password: ((hidden)\n", edited: "password: ((hidden)\nb: 1\n", reads: true, want: "password: ((hidden)\nb: 1\n"},
		{name: "guessed slip", first: "password: ((hidden)\n", edited: "password: ((hidden)\n", want: "!damaged"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.typ == "" {
				c.typ = format.YAML
			}
			var h versions
			first := c.typ
			if first == format.JSON {
				first = format.YAML
			}
			if h.add(first, c.first); c.now != "" {
				h.add(c.typ, c.now)
			}
			for i, mark := range placeholders.FindAllString(string(Default().Show(h[0])), -1) {
				c.edited = strings.ReplaceAll(c.edited, f("$%d", i+1), mark)
			}
			got, err := h.resolve(c.typ, c.edited, c.reads)
			if part, refused := strings.CutPrefix(c.want, "!"); refused && (fault.CodeOf(err) != CodeHidden || !strings.Contains(fault.TextOf(err), part)) || !refused && got != c.want {
				t.Errorf("%s becomes %q, %v", c.edited, got, err)
			}
		})
	}
}

func TestDamagedPlaceholdersAreRefused(t *testing.T) {
	var h versions
	h.add(format.YAML, "password: A1\nmap-key: a1b2c3d4e5f6\n")
	for _, mark := range []string{"((hidden)", "(hidden))", "((HIDDEN))", "(( hidden ))", "((hidden-changed))", "((hidden-))", "((hidden-000000000000))", "((hidden-999999999999))"} {
		for _, text := range []string{"password: " + mark + "\n", "map-key: " + mark + "\n", mark} {
			if got, err := h.resolve(format.YAML, text, true); !Suspect([]byte(text)) || fault.CodeOf(err) != CodeHidden {
				t.Errorf("%q becomes %q, %v", text, got, err)
			}
		}
	}
}

func TestRevealedSecretsGetTheirPlaceholdersBack(t *testing.T) {
	var h versions
	h.add(format.YAML, "- {id: a, pwd: A1}\r\n- {id: b, pwd: B2}\r\n")
	marks, stored := placeholders.FindAllString(string(Default().Show(h[0])), -1), h[0]
	stored.Text = []byte(strings.ReplaceAll(string(stored.Text), "\r", ""))
	got := Default().HideUnchanged(Version{Type: stored.Type, Text: []byte("- {id: c, pwd: B2}\n- {id: a, pwd: A3}\n")}, stored)
	if want := "- {id: c, pwd: " + marks[1] + "}\n- {id: a, pwd: A3}\n"; string(got) != want {
		t.Errorf("got\n%s", got)
	}
}

func TestComparisonsFollowListItems(t *testing.T) {
	_, b := hidePair(format.YAML, []byte("- {id: a, pwd: A1}\n- {id: b, pwd: B2}\n"), []byte("- {id: c, pwd: C3}\n- {id: b, pwd: B2}\n- {id: a, pwd: A4}\n"), "")
	if want := "- {id: c, pwd: ((hidden-3))}\n- {id: b, pwd: ((hidden-2))}\n- {id: a, pwd: ((hidden-changed))}\n"; string(b) != want {
		t.Errorf("got\n%s", b)
	}
}

// TestEntriesKeepTheirPasswords publishes edited copies of any age, with both kinds of numbers.
func TestEntriesKeepTheirPasswords(t *testing.T) {
	syntaxes := map[format.Type][4]string{ // start, entry, separator, end
		format.YAML: {"list:\n", "- name: %s\n  pool: %s\n  password: %s\n", "", ""},
		format.JSON: {"[", `{"name": "%s", "pool": %s, "password": "%s"}`, ",", "]"},
		format.TOML: {"", "[[list]]\nname = \"%s\"\npool = %s\npassword = \"%s\"\n", "", ""},
		format.XML:  {"<c>", `<e name="%s" pool="%s" password="%s"/>`, "", "</c>"},
	}
	entry := regexp.MustCompile(`(?s)(db\d+)\D+(\d).*?password\W+?(P\d+|\(\(hidden[-\d]*\)\))`)
	parse := func(text []byte) (list [][]string) {
		for _, m := range entry.FindAllStringSubmatch(string(text), -1) {
			list = append(list, m[1:])
		}
		return list
	}
	rapid.Check(t, func(t *rapid.T) {
		typ := rapid.SampledFrom([]format.Type{format.YAML, format.JSON, format.TOML, format.XML}).Draw(t, "type")
		write := func(list [][]string) string {
			var parts []string
			for _, e := range list {
				parts = append(parts, fmt.Sprintf(syntaxes[typ][1], e[0], e[1], e[2]))
			}
			return syntaxes[typ][0] + strings.Join(parts, syntaxes[typ][2]) + syntaxes[typ][3]
		}
		var h versions
		h.add(typ, write([][]string{{"db0", "1", "P0"}, {"db1", "1", "P1"}}))
		for step := 2; step < 8; step++ {
			from := rapid.SampledFrom(h).Draw(t, "copy")
			fresh := from.Revision == uint64(len(h))
			if rapid.Bool().Draw(t, "positions") {
				from.Revision = 0
			}
			list := rapid.Permutation(parse(Default().Show(from))).Draw(t, "order")
			switch e, typed := list[0], fmt.Sprint("P", rapid.IntRange(0, 3).Draw(t, "password")); rapid.IntRange(0, 3).Draw(t, "edit") {
			case 0:
				e[1] = fmt.Sprint(step)
			case 1:
				e[2] = typed
			case 2:
				list = append(list, []string{fmt.Sprint("db", step), "1", typed})
			default:
				list = list[min(1, len(list)-1):]
			}
			got, err := h.resolve(typ, write(list), false)
			if err != nil {
				if fresh || fault.CodeOf(err) != CodeHidden {
					t.Fatalf("%s: %v", write(list), err)
				}
				continue
			}
			now := parse(h[len(h)-1].Text)
			for _, e := range list {
				if !Has([]byte(e[2])) {
					continue
				}
				owners := now
				named := func(o []string) bool { return o[0] == e[0] }
				if !slices.ContainsFunc(now, named) { // a removed entry returns only with the password that it had
					owners = parse(from.Text)
				}
				e[2] = owners[slices.IndexFunc(owners, named)][2]
			}
			if got != write(list) {
				t.Fatalf("got\n%s\nwant\n%s", got, write(list))
			}
			h.add(typ, got)
		}
	})
}
