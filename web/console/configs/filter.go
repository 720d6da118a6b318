package configs

import (
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// filter contains the search, the filters and the sort order from the URL of the list.
type filter struct {
	text               string // may contain operators
	group, kind, owner string
	all                bool   // all namespaces
	sort               string // key in `orders`; "-" prefix if descending; "" for default
	only               string // ID of the only row, which then lists all its matches; "" for all rows
}

// orders maps each sortable column to its search order.
var orders = map[string]search.Order{"group": search.ByGroup, "name": search.ByName, "modified": search.ByModified, "size": search.BySize, "app": search.ByApp}

// maxGroups is the maximum number of suggested groups.
const maxGroups = 200

func (v *view) filter() filter {
	value := func(name string) string { return strings.TrimSpace(v.Ctx.Query(name)) }
	f := filter{text: value("q"), group: value("group"), kind: value("type"), owner: value("owner"), all: v.Scope() == "", sort: value("sort")}
	f.only = value("only")
	if _, ok := orders[strings.TrimPrefix(f.sort, "-")]; !ok {
		f.sort = ""
	}
	return f
}

func (f filter) isByApp() bool { return strings.TrimPrefix(f.sort, "-") == "app" }

func (f filter) values(ns string) url.Values {
	q := url.Values{"ns": {ns}}
	all := ""
	if f.all {
		all = "1"
	}
	for _, p := range [][2]string{
		{"q", f.text}, {"group", f.group}, {"type", f.kind}, {"owner", f.owner}, {"all", all}, {"sort", f.sort}, {"only", f.only},
	} {
		if p[1] != "" {
			q.Set(p[0], p[1])
		}
	}
	return q
}

func (f filter) href(ns string) string { return page.PathConfigs + "?" + f.values(ns).Encode() }

// String returns the search text with the filters appended as search operators, such as "group:web".
func (f filter) String() string {
	terms := []string{f.text}
	for _, p := range [][2]string{{"group", f.group}, {"type", f.kind}, {"owner", f.owner}} {
		if p[1] != "" {
			terms = append(terms, p[0]+":"+page.QuoteSearch(p[1]))
		}
	}
	return strings.TrimSpace(strings.Join(terms, " "))
}

// query converts the filter to a search query. The caller must set the namespace. It returns an Invalid fault
// if the search text is malformed.
func (f filter) query(nowMs int64) (search.Query, error) {
	q, err := search.Parse(f.String(), nowMs)
	q.Order, q.Descending = orders[strings.TrimPrefix(f.sort, "-")], strings.HasPrefix(f.sort, "-")
	q.NamesFirst = f.sort == ""
	q.PatternsOnly = true // "select all" must not include a file for its content
	if f.only != "" && err == nil {
		q.Only = new(config.Key)
		*q.Only, err = rowKey(f.only)
	}
	return q, err
}

// addTypes adds the options of the filter by type.
func (v *view) addTypes(m *configs.List, f filter) {
	w := m.Texts
	m.Types = []components.Option{{Text: w.AllTypes}}
	for _, t := range format.Types() {
		m.Types = append(m.Types, components.Option{Value: string(t), Text: review.TypeName(v.Words, string(t))})
	}
	if known := page.Select(f.kind, m.Types...); !slices.ContainsFunc(known, func(o components.Option) bool { return o.Selected }) {
		m.Types = append(m.Types, components.Option{Value: f.kind, Text: f.kind, Selected: true})
	}
}

// sortable returns the heading of a column that sorts the list.
func (v *view) sortable(f filter, column, text string) components.Column {
	c, next := components.Column{Text: text}, f
	next.sort = column
	if column == "modified" { // show the newest configurations first
		next.sort = "-" + column
	}
	switch {
	case f.sort == column, f.sort == "" && column == "group":
		c.Order, next.sort = "ascending", "-"+column
	case f.sort == "-"+column:
		c.Order, next.sort = "descending", column
	}
	c.Href = next.href(v.Namespace)
	return c
}

// searchedText returns the text in the contents that a query looks for, "" if there is not exactly one.
func searchedText(q search.Query) string {
	words := slices.DeleteFunc(slices.Clone(q.Terms.Words), func(w string) bool { return slices.Contains(q.Terms.Patterns, w) })
	switch {
	case q.Value != "":
		return q.Value
	case len(words) == 1:
		return words[0]
	}
	return ""
}
