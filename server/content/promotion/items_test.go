package promotion

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// withRoutes expands publishes such as "S:a b,t=2" to lists of routes: r: [{id: a}, {id: b, t: 2}]. A % stands for a real =.
func withRoutes(publishes string) string {
	all := strings.Split(publishes, "|")
	for i, p := range all {
		items := strings.Fields(p[2:])
		for j, item := range items {
			items[j] = "{id: " + strings.NewReplacer(",", ", ", "=", ": ", "%", "=").Replace(item) + "}"
		}
		all[i] = p[:2] + "r: [" + strings.Join(items, ", ") + "]"
	}
	return strings.Join(all, "|")
}

func checkRouteAnswers(t *testing.T, cases []answerCase) {
	t.Helper()
	for i := range cases {
		cases[i].publishes = withRoutes(cases[i].publishes)
	}
	checkAnswers(t, format.YAML, cases)
}

func TestKeysOfNamedItemsFollowTheOrdinaryRules(t *testing.T) {
	checkRouteAnswers(t, []answerCase{
		{"beside an own value", "S:a,t=1 b,t=3|T:a,t=1 b,t=9|S:a,t=2 b,t=3", "r[a].t carry pending; r[b].t leave lasting"},
		{"at another index", "S:a,t=1|T:own a,t=1|S:a,t=2", "r[a].t carry pending; r[own] leave lasting"},
		{"an own value", "S:a,t=1|T:a,t=9|S:a,t=2", "r[a].t leave own"},
		{"a conflict", "S:a,t=1|T:a,t=1|T:a,t=9|S:a,t=2", "r[a].t decide own conflict"},
		{"undone", "S:a,t=1|T:a,t=1|S:a,t=2|P:a,t=2|T:a,t=1", "r[a].t leave undone"},
		{"a removed key", "S:a,t=1|T:a,t=1|S:a", "r[a].t decide pending removal"},
		{"an edited predicate", "S:a,p=[Path%/a]|T:a,p=[Path%/a]|S:a,p=[Path%/b]", "r[a].p carry pending"},
		{"another predicate", "S:a,p=[Path%/a]|T:a,p=[Path%/a]|S:a,p=[Host%a]", "r[a].p decide pending removal"},
		{"one of two filters goes", "S:a,f=[Add%x,Add%y]|T:a,f=[Add%x,Add%y]|S:a,f=[Add%z]", "r[a].f decide pending removal"},
		{"a renamed key", "S:a,t=1|T:a,t=9|S:a,u=1", "r[a].u decide pending moved; r[a].t decide own removal"},
		{"no rename from item to item", "S:a,t=1 b|T:a,t=9 b|S:a b,t=1", "r[b].t carry pending; r[a].t decide own removal"},
		{"an address", "S:a|T:a|S:a,host=10.0.0.1", "r[a].host decide pending address"},
		{"beside a secret", "S:a,t=1,password=one-1|T:a,t=1,password=two-2|S:a,t=2,password=one-1", "r[a].t carry pending"},
		{"a changed secret", "S:a,password=one-1|T:a,password=two-2|S:a,password=three-3", "r[a].password leave own needs a value"},
		{"a new item with a secret", "S:a|T:a|S:a b,password=one-1", "r[b].id carry pending; r[b].password decide pending secret needs a value"},
		{"a removed item", "S:a b,t=1|T:a b,t=1,own=2|S:a", "r[b] decide pending removal"},
		{"an item that the target never had", "S:a b|T:a|S:a b,t=1", "r[b].id leave missing; r[b].t carry pending"},
		{"an undone item", "S:a|T:a|S:a b|P:a b|T:a", "r[b].id leave undone"},
		{"similar names", "S:a-b,t=1 a_b,t=1|T:a-b,t=1 a_b,t=1|S:a-b,t=1 a_b,t=2", "r[a_b].t carry pending"},
		{"a number as a name", "S:1,t=1 0,t=1|T:1,t=1 0,t=1|S:1,t=2 0,t=1", "r[#1].t carry pending"},
		{"a name with brackets", "S:'a[x]',t=1|T:'a[x]',t=1|S:'a[x]',t=2", "r[a%5Bx%5D].t carry pending"},
		{"a repeated name", "S:a,t=1 a,t=3|T:a,t=1 a,t=9|S:a,t=2 a,t=3", "r decide own list"},
		{"a name that only the target repeats", "S:a,t=1|T:a,t=1 a,t=9|S:a,t=2", "r decide own list"},
		{"a name that was repeated for a while", "S:a,t=1|T:a,t=9|S:a,t=1 a,t=1|S:a,t=1 b", "r[a].t leave lasting; r[b].id carry pending"},
		{"a name that was repeated at first", "S:a,t=1 a,t=1|T:a,t=1|S:a,t=2", "r[a].t decide own ambiguous"},
	})
	checkAnswers(t, format.YAML, []answerCase{
		{"an item without a name", "S:r: [{id: a, t: 1}, {t: 3}]|T:r: [{id: a, t: 1}, {t: 9}]|S:r: [{id: a, t: 2}, {t: 3}]", "r decide own list"},
		{"named items in an item", "S:r: [{id: a, f: [{name: x, n: 1}, {name: y, n: 3}]}]|T:r: [{id: a, f: [{name: x, n: 1}, {name: y, n: 9}]}]|" +
			"S:r: [{id: a, f: [{name: x, n: 2}, {name: y, n: 3}]}]", "r[a].f[x].n carry pending; r[a].f[y].n leave lasting"},
		{"a new spelling", "S:r: [{id: a, max-n: 1}]|T:r: [{id: a, max-n: 1}]|S:r: [{id: a, maxN: 1}]", "r decide pending moved"},
		{"own spellings", "S:r: [{id: a, max-n: 1}]|T:r: [{id: a, maxN: 1}]|S:r: [{id: a, max-n: 2}]", "r[a].max-n carry pending"},
	})
}

func TestItemsAreCarriedOnlyBetweenAdjacentNeighbors(t *testing.T) {
	const own = "; r[own] leave lasting"
	for _, c := range []struct{ name, before, target, after, answers, taken string }{
		{"between two", "a b", "a b own", "a n b", "r[n].id carry pending" + own, "a n b own"},
		{"at the start", "a", "a own", "n a", "r[n].id carry pending" + own, "n a own"},
		{"at the end, where the target has its own", "a", "a own", "a n", "r[n].id decide pending order" + own, "a n own"},
		{"at the start, where the target has its own", "a", "own a", "n a", "r[n].id decide pending order" + own, "n own a"},
		{"an own item between the neighbors", "a b", "a own b", "a n b", "r[n].id decide pending order" + own, "a n own b"},
		{"neighbors in another order", "a b", "b a", "a n b", "r[n].id decide pending order; r[#order] leave lasting", "n b a"},
		{"beside an item that stays behind", "a x b", "a b", "a x n b", "r[x].id leave missing; r[n].id carry pending", "a n b"},
		{"no shared item", "a", "a", "n", "r[n].id decide pending order; r[a] decide pending removal", "n"},
		{"moved up", "a b c", "a b c own", "c a b", own[2:] + "; r[#order] carry pending", "c a b own"},
		{"moved to the target's own", "a b c", "a b c own", "b c a", own[2:] + "; r[#order] decide pending order", "b c a own"},
		{"moved past the target's own", "a b", "a own b", "b a", own[2:] + "; r[#order] decide pending order", "b a own"},
		{"swapped beside the target's own", "a b", "a b own", "b a", own[2:] + "; r[#order] carry pending", "b a own"},
		{"swapped between the target's own", "a b", "x a b own", "b a", "r[x] leave lasting" + own + "; r[#order] decide pending order", "x b a own"},
		{"moved and added", "a b", "a b", "b n a", "r[n].id carry pending; r[#order] carry pending", "b n a"},
		{"an own order", "a b c", "b a c", "a c b", "r[#order] leave own", "b a c"},
	} {
		publishes := strings.Split(withRoutes("S:"+c.before+"|T:"+c.target+"|S:"+c.after), "|")
		if got := describe(Compare(play(format.YAML, publishes...))); got != c.answers {
			t.Errorf("%s: %q, want %q", c.name, got, c.answers)
		}
		if got, want := takeOpen(format.YAML, publishes...), withRoutes("T:" + c.taken)[2:]; got != want {
			t.Errorf("%s: the target became %q, want %q", c.name, got, want)
		}
	}
	checkRouteAnswers(t, []answerCase{
		{"a move, and a later item in both", "S:a b|T:a b|S:b a|S:b a n|P:a b n", "r[#order] carry pending"},
		{"an addition is no move", "S:a b|T:a b|T:b a|S:a b n|P:b a n", "r[#order] leave hotFix"},
		{"an undone move", "S:a b|T:a b|S:b a|P:b a|T:a b", "r[#order] leave undone"},
	})
}

func TestUpdateKeepsTheLayoutOfItems(t *testing.T) {
	for _, c := range []struct {
		name          string
		typ           format.Type
		before, after string
	}{
		{"a move", format.YAML, "r:\n  # one\n  - id: a # x\n    t: 1\n  # two\n  - id: b\nz: 1\n", "r:\n  # two\n  - id: b\n  # one\n  - id: a # x\n    t: 1\nz: 1\n"},
		{"a removal", format.YAML, "r:\n- id: a\n# two\n- id: b\n  t: 1\n# three\n- id: c\n", "r:\n- id: a\n# three\n- id: c\n"},
		{"a new key", format.YAML, "r:\n- id: a\n- id: b\n", "r:\n- id: a\n  # why\n  p:\n  - Path=/a/**\n- id: b\n"},
		{"a first key goes", format.YAML, "r:\n- t: 1\n  id: a\n", "r:\n- id: a\n"},
		{"a list in an item", format.YAML, "r:\n- id: a\n  p:\n    - x # one\n  t: 1\n", "r:\n- id: a\n  p:\n    - x # one\n    - y\n  t: 1\n"},
		{"an anchor", format.YAML, "r:\n- id: a\n  t: &t 1\n- id: b\n  t: *t\n", "r:\n- id: a\n  t: &t 2\n- id: b\n  t: *t\n"},
		{"a comment without a space", format.YAML, "r:\n- id: a\n  o: \"*\"# all\n  t: 1\n", "r:\n- id: a\n  o: \"*\"# all\n  t: 2\n"},
		{"a later document wins", format.YAML, "r: [{id: a, t: 1}]\n---\nr: [{id: a, t: 1}]\n", "r: [{id: a, t: 1}]\n---\nr: [{id: a, t: 2}]\n"},
		{"a profile", format.YAML, "r: [{id: a, t: 1}]\n---\nspring.profiles: eu\nr: [{id: b}, {id: a}]\n", "r: [{id: a, t: 1}]\n---\nspring.profiles: eu\nr: [{id: a, t: 2}]\n"},
		{"the last items", format.JSON, "{\"r\": [\n  {\"id\": \"a\"},\n  {\"id\": \"b\"},\n  {\"id\": \"c\"}\n]}", "{\"r\": [\n  {\"id\": \"a\"}\n]}"},
		{"tables", format.TOML, "[[r]]\nname = 'a'\n\n# two\n[[r]]\nname = 'b'\n\n[[r]]\nname = 'c'\n", "[[r]]\nname = 'c'\n\n[[r]]\nname = 'a'\n"},
		{"properties", format.Properties, "r[0].id=a\n# two\nr[1].id=b\nr[2].id=c\nz=1\n", "r[0].id=a\nr[1].id=c\nz=1\n"},
	} {
		if got := takeOpen(c.typ, "S:"+c.before, "T:"+c.before, "S:"+c.after); got != c.after {
			t.Errorf("%s: got %q, want %q", c.name, got, c.after)
		}
	}
}

func TestNewItemGetsOnlyItsPickedKeys(t *testing.T) {
	source, target := play(format.YAML, strings.Split(withRoutes("S:a|T:a|S:a b,mock=true,password=one-1"), "|")...)
	list := Compare(source, target)
	id, password := Pick{Difference: &list[0]}, Pick{&list[2], new("two-2")}
	for want, picks := range map[string][]Pick{
		"r: [{id: a}, {id: b, password: two-2}]": {id, password},
		"r: [{id: a}, {id: b}]":                  {id},
		"r[b].password is in an item that the target lacks; select the item's id or name too": {password},
		"r[b].id can't get another value in a promotion; edit the target instead":             {{&list[0], new("c")}},
	} {
		got, err := Update(source.text(), new(format.Contents).Of(format.YAML, target.text()), picks)
		if err != nil {
			got = []byte(fault.TextOf(err))
		}
		if string(got) != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// route is the model of an item. A filter is a route without filters of its own.
type route struct {
	id      string
	timeout int // 0 for none
	paths   []string
	filters []route
}

func cloneRoutes(all []route) []route {
	all = slices.Clone(all)
	for i := range all {
		all[i].paths, all[i].filters = slices.Clone(all[i].paths), cloneRoutes(all[i].filters)
	}
	return all
}

// writeRoutes writes a list without the help of package format. `key` is the path of the list, and `indent` that of a YAML item.
func writeRoutes(typ format.Type, key, indent string, all []route) string {
	var items []string
	for i, r := range all {
		at, paths := fmt.Sprintf("%s[%d]", key, i), `"`+strings.Join(r.paths, `", "`)+`"`
		var lines []string
		switch typ {
		case format.YAML:
			next := "\n" + indent + "  "
			lines = []string{indent + "- id: " + r.id, fmt.Sprint(next, "timeout: ", r.timeout), next + "paths:" + next + "- " + strings.Join(r.paths, next+"- "),
				next + "filters:\n" + writeRoutes(typ, "", indent+"    ", r.filters)}
		case format.JSON:
			lines = []string{`{"id": "` + r.id + `"`, fmt.Sprint(`, "timeout": `, r.timeout), `, "paths": [` + paths + "]", `, "filters": [` + writeRoutes(typ, "", "", r.filters) + "]"}
		case format.TOML:
			lines = []string{"[[" + key + "]]\nid = '" + r.id + "'", fmt.Sprint("\ntimeout = ", r.timeout), "\npaths = [" + paths + "]", "\n" + writeRoutes(typ, key+".filters", "", r.filters)}
		default:
			lines = []string{at + ".id=" + r.id, fmt.Sprint("\n", at, ".timeout=", r.timeout), "", "\n" + writeRoutes(typ, at+".filters", "", r.filters)}
			for j, path := range r.paths {
				lines[2] += fmt.Sprintf("\n%s.paths[%d]=%s", at, j, path)
			}
		}
		text := ""
		for j, has := range []bool{true, r.timeout != 0, len(r.paths) > 0, len(r.filters) > 0} {
			if has {
				text += lines[j]
			}
		}
		items = append(items, text)
	}
	if typ == format.JSON {
		return strings.Join(items, "},\n") + "}"
	}
	return strings.Join(items, "\n")
}

func writeGateway(typ format.Type, all []route) string {
	form := map[format.Type]string{format.YAML: "r:\n%s\n", format.JSON: "{\"r\": [\n%s\n]}", format.TOML: "%s\n", format.Properties: "%s\n"}[typ]
	return fmt.Sprintf(form, writeRoutes(typ, "r", "  ", all))
}

func settingsOf(t *rapid.T, typ format.Type, text string) (all []string) {
	pairs, err := format.Flatten(typ, []byte(text))
	if err != nil {
		t.Fatalf("%v:\n%s", err, text)
	}
	for _, p := range pairs {
		all = append(all, p.Key+"="+p.Value)
	}
	return slices.Sorted(slices.Values(all))
}

// editRoutes makes a random edit in the routes, or in the filters of one.
func editRoutes(t *rapid.T, all []route, serial int) []route {
	i := rapid.IntRange(0, len(all)-1).Draw(t, "item")
	switch r := all[i]; rapid.SampledFrom([]string{"add", "remove", "move", "set", "unset", "path", "filters", "filters"}).Draw(t, "edit") {
	case "add":
		return slices.Insert(all, rapid.IntRange(0, len(all)).Draw(t, "at"), route{id: fmt.Sprint("n", serial), timeout: 100 + serial})
	case "remove":
		if len(all) > 1 {
			return slices.Delete(all, i, i+1)
		}
	case "move":
		return slices.Insert(slices.Delete(all, i, i+1), rapid.IntRange(0, len(all)-1).Draw(t, "to"), r)
	case "set":
		all[i].timeout = 100 + serial
	case "unset":
		all[i].timeout = 0
	case "path":
		all[i].paths = slices.Insert(r.paths, 0, fmt.Sprint("/p", serial))
	case "filters":
		if len(r.filters) > 0 {
			all[i].filters = editRoutes(t, r.filters, serial)
		}
	}
	return all
}

// The target has an own value, an own path and an own last route. If all open differences are taken, it gets the source's routes with these.
func TestRoutesArriveWithoutTouchingTheTargetsOwn(t *testing.T) {
	withOwn := func(all []route) []route {
		all = cloneRoutes(all)
		for i := range all {
			if all[i].id == "b" {
				all[i].paths = append(all[i].paths, "/own")
			}
			if at := slices.IndexFunc(all[i].filters, func(f route) bool { return f.id == "fixed" }); at >= 0 {
				all[i].filters[at].paths = append(all[i].filters[at].paths, "/own")
			}
		}
		return append(all, route{id: "all", timeout: 9})
	}
	for _, typ := range []format.Type{format.YAML, format.Properties, format.JSON, format.TOML} {
		t.Run(string(typ), rapid.MakeCheck(func(t *rapid.T) {
			filters := []route{{id: "f", timeout: 4}, {id: "fixed", paths: []string{"/f"}}}
			routes := []route{{"a", 1, nil, filters}, {"b", 2, []string{"/b"}, nil}, {"c", 3, []string{"/c"}, cloneRoutes(filters)}}
			publishes := []string{"S:" + writeGateway(typ, routes), "T:" + writeGateway(typ, withOwn(routes))}
			for serial := range rapid.IntRange(1, 5).Draw(t, "edits") {
				routes = editRoutes(t, routes, serial)
				publishes = append(publishes, "S:"+writeGateway(typ, routes))
			}
			got, want := takeOpen(typ, publishes...), writeGateway(typ, withOwn(routes))
			if !slices.Equal(settingsOf(t, typ, got), settingsOf(t, typ, want)) {
				t.Fatalf("%s\ngot:\n%s\nwant:\n%s", describe(Compare(play(typ, publishes...))), got, want)
			}
		}))
	}
}
