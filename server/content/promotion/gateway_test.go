package promotion

import (
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

// withTopRoutes is withRoutes for a content that is one list.
func withTopRoutes(publishes string) string {
	return strings.ReplaceAll(withRoutes(publishes), ":r: [", ":[")
}

func TestTopListFollowsTheRulesOfLists(t *testing.T) {
	cases := []answerCase{
		{name: "beside an own value", publishes: "S:a,t=1 b,t=3|T:a,t=1 b,t=9|S:a,t=2 b,t=3", want: "[a].t carry pending; [b].t leave lasting"},
		{name: "a new item before an own one", publishes: "S:a|T:a own|S:a n", want: "[n].id decide pending order; [own] leave lasting"},
		{name: "a new host", publishes: "S:a|T:a|S:a n,host=10.0.0.1", want: "[n].id carry pending; [n].host decide pending address"},
		{name: "a removed item", publishes: "S:a b|T:a b|S:a", want: "[b] decide pending removal"},
		{name: "a move", publishes: "S:a b|T:a b|S:b a", want: "[#order] carry pending"},
		{name: "a changed secret", publishes: "S:a,password=one-1|T:a,password=two-2|S:a,password=three-3",
			want: "[a].password leave own needs a value"},
		{name: "the first items", publishes: "S:|T:own|S:n", want: "[n].id decide pending order; [own] leave lasting"},
		{name: "an empty target is merged by lines", publishes: "S:|T:|S:a", want: "carry pending"},
		{name: "a repeated name is merged by lines", publishes: "S:a a|T:a a|S:a a b", want: "carry pending"},
	}
	for i := range cases {
		cases[i].publishes = withTopRoutes(cases[i].publishes)
	}
	checkAnswers(t, format.YAML, append(cases,
		answerCase{name: "single values are merged by lines", publishes: "S:[1]|T:[1]|S:[1, 2]", want: "carry pending"},
		answerCase{name: "a list against a section", publishes: "S:a: 1|T:a: 1|S:[{id: a}]", want: "carry pending"},
	))
}

func TestTopListKeepsItsLayout(t *testing.T) {
	for _, c := range []struct {
		name                        string
		typ                         format.Type
		before, target, after, want string
	}{
		{
			name: "indented JSON", typ: format.JSON,
			before: "[\n  {\"id\": \"a\"}\n]\n", target: "[\n  {\"id\": \"a\"},\n  {\"id\": \"own\"}\n]\n",
			after: "[\n  {\"id\": \"a\"},\n  {\n    \"id\": \"n\"\n  }\n]\n",
			want:  "[\n  {\"id\": \"a\"},\n  {\n    \"id\": \"n\"\n  },\n  {\"id\": \"own\"}\n]\n",
		},
		{
			name: "minified JSON", typ: format.JSON,
			before: `[{"id":"a","t":1,"u":1},{"id":"b"}]`, target: `[{"id":"a","t":1,"u":9},{"id":"b"}]`,
			after: `[{"id":"a","t":2,"u":1},{"id":"n"}]`, want: `[{"id":"a","t":2,"u":9},{"id":"n"}]`,
		},
		{
			name: "a new first item", typ: format.YAML,
			before: "- id: a\n", target: "# own\n- id: a\n  t: 9\n", after: "# new\n- id: n\n- id: a\n",
			want: "# new\n- id: n\n# own\n- id: a\n  t: 9\n",
		},
		{
			name: "a removed first item", typ: format.YAML,
			before: "- id: a\n- id: b\n", target: "- id: a\n\n- id: b\n  t: 9\n", after: "- id: b\n", want: "- id: b\n  t: 9\n",
		},
		{
			name: "a move below a heading", typ: format.YAML,
			before: "- id: a\n- id: b\n", target: "# routes\r\n---\r\n# one\r\n- id: a\r\n- id: b\r\n", after: "- id: b\n- id: a\n",
			want: "# routes\r\n---\r\n- id: b\r\n# one\r\n- id: a\r\n",
		},
		{
			name: "a byte order mark", typ: format.YAML,
			before: "- id: a\n", target: "\ufeff- id: a\n", after: "\ufeff- id: n\n- id: a\n", want: "\ufeff- id: n\n- id: a\n",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := takeOpen(c.typ, "S:"+c.before, "T:"+c.target, "S:"+c.after); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestNewRouteOfTopListGetsTheTargetsHost(t *testing.T) {
	source, target := play(format.JSON, `S:[{"id":"a"}]`, `T:[{"id":"a"}]`, `S:[{"id":"a"},{"id":"n","uri":"http://n.test.internal"}]`)
	list := Compare(source, target)
	got, err := Update(source.text(), new(format.Contents).Of(format.JSON, target.text()), []Pick{{Difference: &list[0]}, {&list[1], new("http://n.internal")}})
	if want := `[{"id":"a"},{"id":"n","uri":"http://n.internal"}]`; string(got) != want || err != nil {
		t.Errorf("got %s and %v, want %s", got, err, want)
	}
}

func TestKeptContentKeepsTheKeysOfItsTopList(t *testing.T) {
	source, target := play(format.YAML, strings.Split(withTopRoutes("S:a,t=1 b,t=1|T:a,t=1 b,t=1|S:a,t=2 b,t=1|S:a,t=2 b,t=2"), "|")...)
	earlier := &File{Type: format.YAML, Versions: source.Versions[:2]}
	kept := compareLines(earlier, target)[0].SourceMark
	var got []string
	for _, d := range Compare(source, target) {
		if slices.Contains(d.FormerMarks, kept) {
			got = append(got, d.Key)
		}
	}
	if want := []string{"[a].t"}; !slices.Equal(got, want) {
		t.Errorf("got the kept keys %q, want %q", got, want)
	}

	kept = Compare(earlier, target)[0].SourceMark
	source.Versions[2].Text = []byte("[{id: a, t: 2}, {id: b, t: 1}, {t: 3}]")
	if d := Compare(source, target)[0]; d.ID != "" || !slices.Contains(d.MergedMarks, kept) {
		t.Errorf("got %+v after an item without a name, want the whole content with the mark %s", d, kept)
	}
}

func TestUnclearFiltersAndOrdersAsk(t *testing.T) {
	header := func(name, value string) string {
		return "a,f=[{name=AddRequestHeader,args={name=" + name + ",value=" + value + "}}]"
	}
	exported := strings.NewReplacer("{name=X", "{_genkey_0=X", "value=", "_genkey_1=").Replace
	otherHeader := "S:" + header("X-Debug", "1") + "|T:" + header("X-Region", "1") + "|S:" + header("X-Debug", "2")
	checkRouteAnswers(t, []answerCase{
		{name: "both added a filter of one type", publishes: "S:a,f=[R%3]|T:a,f=[R%3]|T:a,f=[R%3,Strip%1]|S:a,f=[R%3,Strip%2]",
			want: "r[a].f decide own list"},
		{name: "the target's is in the long form", publishes: "S:a,f=[R%3]|T:a,f=[R%3,{name=Strip}]|S:a,f=[R%3,Strip%2]",
			want: "r[a].f decide own list"},
		{name: "filters of two types", publishes: "S:a,f=[R%3]|T:a,f=[R%3,Own%1]|S:a,f=[R%3,Strip%2]", want: "r[a].f carry pending"},
		{name: "the source has both", publishes: "S:a,f=[Add%x]|T:a,f=[Add%x,Own%1]|S:a,f=[Add%x,Add%y]", want: "r[a].f carry pending"},

		{name: "another header", publishes: otherHeader, want: "r[a].f decide own list"},
		{name: "another header in an exported route", publishes: exported(otherHeader), want: "r[a].f decide own list"},
		{name: "the same header", publishes: strings.ReplaceAll(otherHeader, "X-Region", "X-Debug"),
			want: "r[a].f[AddRequestHeader].args.value carry pending"},

		{name: "an order beside an own route", publishes: "S:a,order=5|T:own,order=1 a,order=5|S:a,order=0",
			want: "r[a].order decide pending order; r[own] leave lasting"},
		{name: "a new route with an order", publishes: "S:a|T:a own|S:n,order=-1 a",
			want: "r[n].id carry pending; r[n].order decide pending order; r[own] leave lasting"},
		{name: "an order beside an own order", publishes: "S:a,order=5 b,order=9|T:a,order=5 b,order=3|S:a,order=1 b,order=9",
			want: "r[a].order decide pending order; r[b].order leave lasting"},
		{name: "an order among shared routes", publishes: "S:a,order=5 b|T:a,order=5 b|S:a,order=-1 b", want: "r[a].order carry pending"},
		{name: "a nested order", publishes: "S:a,m={order=5}|T:a,m={order=5} own|S:a,m={order=0}",
			want: "r[a].m.order carry pending; r[own] leave lasting"},
	})
}
