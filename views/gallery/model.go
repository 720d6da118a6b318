// Package gallery shows every UI component in every state with fixed data, for design work and visual tests.
package gallery

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
)

// Model is the gallery page.
type Model struct {
	layout.Page
	// Frames are the tabs that select the state of the page layout, such as "warnings".
	Frames []components.Tab
}

// panes are the themes in which the components are shown side by side.
var panes = []string{"light", "dark"}

const (
	long   = "com.example.orders.a-very-long-name-without-a-place-to-break-it-that-goes-on-and-on-and-on-and-on-and-on-until-it-ends.properties"
	arabic = "إعدادات قاعدة البيانات"
	markup = `<img src=x onerror=alert(1)>`
	moment = "2026-01-02T03:04:05Z"
)

// Frame changes the page layout to the named state. The texts are fixed and not translated, like all data of
// the gallery.
func Frame(p *layout.Page, state string) {
	switch state {
	case "warnings":
		p.Insecure = "Anyone who can reach 0.0.0.0:8848 can read and change all configurations."
		p.NotReady = "Not ready: reading the journal"
	case "production":
		p.Namespace = layout.Namespace{ID: "prod", Name: "Production, Frankfurt", Hue: "prod", Count: "1,204", Current: true, Protected: true, Href: "#"}
	case "namespaces":
		p.Namespace.Name = long
		p.Namespaces = nil
		for i, name := range []string{"public", "Staging", long, arabic, "开发环境", markup, "🦪 pearls", "a", "b", "c", "d", "e"} {
			p.Namespaces = append(p.Namespaces, layout.Namespace{ID: name, Name: name, Hue: hues[i], Count: "12", Current: i == 2, Href: "#"})
		}
	case "toast":
		p.Toast = &layout.Toast{Text: "Deleted application.yml.", UndoAction: "#", Undo: []layout.Field{{Name: "revision", Value: "7"}}}
	case "failed":
		p.Toast = &layout.Toast{Text: "Reading the index failed. " + long, Failed: true}
	}
}

// Frames contains the states supported by Frame.
var Frames = []string{"plain", "warnings", "production", "namespaces", "toast", "failed"}

var hues = []string{"0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11"}

var crumbs = []components.Crumb{{Href: "#", Text: "public"}, {Href: "#", Text: arabic}, {Text: long}}

var badges = []components.State{{Kind: "good", Text: "6/6"}, {Kind: "bad", Text: "Failed"}, {Kind: "wait", Text: "5/6 received"}, {Kind: "off", Text: "No clients"}}

var facts = []components.Fact{
	{Name: "Type", Value: "yaml"},
	{Name: "MD5", Value: "9e107d9d372bb6826bd81d3542a419d6", Mono: true, CopyText: "9e107d9d372bb6826bd81d3542a419d6"},
	{Name: "Description", Value: markup + " " + arabic, Title: "unescaped"},
	{Name: "Data ID", Value: long, Mono: true},
}

var sentence = []components.State{
	{Kind: "good", Text: "Healthy."}, {Text: "5 instances online."}, {Kind: "wait", Text: "1 has not received the last change."}, {Kind: "bad", Text: "2 are failing."},
}

var instances = []components.Instances{{Healthy: 4, Failing: 2, Offline: 1}, {Healthy: 180, Failing: 1, Offline: 20}}

var options = []components.Option{{Value: "yaml", Text: "YAML", Selected: true}, {Value: "json", Text: "JSON"}}

// fields returns inputs in each state. Their names start with the name of the pane.
func fields(pane string) []components.Field {
	list := []components.Field{
		{Name: "empty", Label: "Empty", Placeholder: "application.yml"},
		{Name: "filled", Label: "Filled, with a hint", Value: "application.yml", Hint: "Applications load the configuration by this name."},
		{Name: "wrong", Label: "Invalid", Value: markup, Error: "Only letters, digits and . : _ - are allowed.", Hint: "Up to 256 characters.", Required: true},
		{Name: "fixed", Label: "Read-only", Value: long, ReadOnly: true},
		{Name: "secret", Label: "Password", Type: "password", Value: "not shown", Autocomplete: "off"},
		{Name: "rtl", Label: "Right to left", Value: arabic, MaxLength: "64"},
	}
	for i := range list {
		list[i].Name = pane + "-" + list[i].Name
	}
	return list
}

var areas = []components.Field{
	{Name: "content", Label: "Content", Value: "server:\n  port: 8080\n"},
	{Name: "broken", Label: "Invalid content", Value: "server: [", Error: "Line 1: missing ]."},
}

func area(pane string, f components.Field) components.Field {
	f.Name = pane + "-" + f.Name
	return f
}

func pagers(w *i18n.Parts) []components.Pager {
	return []components.Pager{
		{Words: w, Text: "Page 1 of 1", Rows: "1–3 of 3"},
		{Words: w, Text: "Page 1 of 1,000", Rows: "1–100 of 100,000", Next: "#"},
		{Words: w, Text: "Page 7 of 1,000", Rows: "601–700 of 100,000", Previous: "#", Next: "#"},
	}
}

func confirms(pane string, w *i18n.Parts) []components.Confirm {
	return []components.Confirm{
		{ID: pane + "-sure", Title: "Delete application.yml?", Text: "It can be restored from the history.", Action: "#", Button: "Delete", Words: w},
		{ID: pane + "-typed", Title: "Delete 17 configurations?", Text: "Applications can no longer load them.", Action: "#", Button: "Delete 17", RequiredText: "Production, Frankfurt", Words: w},
	}
}

var empties = []components.Empty{
	{Icon: "config", Title: "No configurations yet", Text: "Publish one here or with curl.", Href: "#", Action: "Publish configuration"},
	{Icon: "search", Title: "No results", Text: "No name or content contains “" + markup + "”."},
}

var changed = []components.DiffSection{
	{FoldLabel: "120 unchanged lines", Rows: []components.DiffRow{same("1", "1", "# the orders service"), same("2", "2", "spring:")}},
	{Rows: []components.DiffRow{
		same("121", "121", "  redis:"),
		{Op: "del", LeftNo: "122", Left: []components.Span{{Text: "    host: "}, {Text: "old", Highlighted: true}, {Text: ".example.com"}}},
		{Op: "add", RightNo: "122", Right: []components.Span{{Text: "    host: "}, {Text: "new", Highlighted: true}, {Text: ".example.com"}}},
		{Op: "add", RightNo: "123", Right: []components.Span{{Text: "    name: " + arabic + " " + long}}},
	}},
	{FoldLabel: "20,000 unchanged lines"},
}

var paired = []components.DiffSection{{Rows: []components.DiffRow{
	same("1", "1", "spring:"),
	{Op: "pair", LeftNo: "2", RightNo: "2", Left: []components.Span{{Text: "  host: "}, {Text: "old", Highlighted: true}}, Right: []components.Span{{Text: "  host: "}, {Text: "new", Highlighted: true}}},
	{Op: "del", LeftNo: "3", Left: []components.Span{{Text: markup}}},
	{Op: "add", RightNo: "3", Right: []components.Span{{Text: arabic}}},
}}}

func same(left, right, text string) components.DiffRow {
	spans := []components.Span{{Text: text}}
	return components.DiffRow{Op: "same", LeftNo: left, RightNo: right, Left: spans, Right: spans}
}

var diffs = []components.Diff{
	{Left: "Revision 3", Right: "Revision 7", Added: "2 lines added", Removed: "1 line removed", Sections: changed, Truncated: "Only the first differences are shown."},
	{Left: "Revision 7", Right: "Current version", Split: true, Added: "2 lines added", Removed: "2 lines removed", Sections: paired},
	{Left: "Revision 7", Right: "Revision 8", Message: "No difference"},
}

var keyChanges = []components.KeyChange{
	{Key: "db.pool.max", Value: components.Value{Label: "Removed", Parts: []components.ValuePart{{Before: "20"}}}},
	{Key: "spring.redis.host", Value: components.Value{Parts: []components.ValuePart{{Before: "old.example.com", After: "new.example.com"}}}},
	{Key: "spring.datasource.url", Value: components.Value{Long: true, Parts: []components.ValuePart{
		{Same: "jdbc:mysql://db.example.com:3306/orders?useSSL="}, {Before: "false", After: "true"}, {Same: "&password="}, {Notice: "Secret changed"},
	}}},
	{Key: "spring.redis.name", Value: components.Value{Label: "Added", Parts: []components.ValuePart{{After: markup}}}},
}

type row struct {
	name, group, about string
	state              components.State
}

var rows = []row{
	{"application.yml", "DEFAULT_GROUP", "Port and pool", badges[0]},
	{long, arabic, markup, badges[1]},
	{"🦪.json", "订单", "开发环境", badges[3]},
}
