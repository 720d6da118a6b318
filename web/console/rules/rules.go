// Package rules implements the console pages for validation rules.
package rules

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/check"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/static"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/rules"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// Section is the console section for validation rules.
var Section = page.Section{
	Path: page.PathRules, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "rules", In: page.PathSettings, Access: page.Members, Routes: routes,
}

const (
	pathEdit   = page.PathRules + "/edit"
	pathCheck  = page.PathRules + "/check"
	pathRemove = page.PathRules + "/remove"

	// scanTime limits the validation of existing configurations while a page is loading.
	scanTime = time.Second
)

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathRules, on((*view).list))
	r.Get(pathEdit, on((*view).editPage))
	r.Post(pathEdit, on((*view).save))
	r.Post(pathCheck, on((*view).check))
	r.Post(pathRemove, on((*view).remove))
}

type view struct{ *page.Request }

func (v *view) list() error {
	w := views.TextsIn(v.Words)
	found := v.Ops.Rules.List(v.Caller())
	pageNo := paging.Number(v.Ctx, "page")
	m := views.List{
		Page: v.Frame(w.Title, page.PathRules), Texts: w, Pager: paging.Links(v.Request, page.PathRules, url.Values{}, pageNo, len(found)),
		Empty: components.Empty{Icon: "rules", Title: w.None, Text: w.NoneText, Href: pathEdit, Action: w.New, Creates: true},
	}
	for _, r := range paging.Rows(found, pageNo) {
		row := views.Row{
			Name: r.Name, Href: editURL(r.Name), Desc: r.Desc, Names: r.DataID, User: r.User, Changed: v.Moment(r.ModifiedMs),
			Effect: components.State{Kind: "off", Text: w.Warns},
		}
		if r.Enforced {
			row.Effect = components.State{Kind: "good", Text: w.Enforced}
		}
		if r.Group != "*" {
			row.Names = r.Group + " / " + r.DataID
		}
		var names []string
		for _, n := range v.VisibleNamespaces(r.Namespaces) {
			switch {
			case n == "*":
				names = append(names, w.AllNamespaces)
			case strings.Contains(n, "*"):
				names = append(names, n)
			default:
				names = append(names, v.NamespaceName(n))
			}
		}
		row.Namespaces = strings.Join(names, ", ")
		m.Rows = append(m.Rows, row)
	}
	return v.Render(views.ListPage(m))
}

func editURL(name string) string { return pathEdit + "?" + url.Values{"name": {name}}.Encode() }

func (v *view) editPage() error {
	name := v.Ctx.Query("name")
	if name == "" {
		return v.show(fiber.StatusOK, &schema.Rule{Namespaces: []string{v.Namespace}, Group: "*", Schema: example}, "", nil)
	}
	r, err := v.Ops.Rules.Get(v.Caller(), name)
	if err != nil {
		return err
	}
	var report *schema.Report
	if v.Ops.Rules.MayChange(v.Caller(), r) {
		found, err := v.Ops.Rules.Scan(v.Ctx.UserContext(), v.Caller(), *r, v.Ctx.Query("from"), scanTime)
		if err != nil {
			return err
		}
		report = &found
	}
	return v.show(fiber.StatusOK, r, "", report)
}

// example is the schema of a new rule.
const example = `{
  "type": "object",
  "properties": {
    "server": {
      "type": "object",
      "properties": {
        "port": { "type": "integer", "minimum": 1, "maximum": 65535, "description": "Port that the application listens on" }
      }
    }
  }
}
`

// show renders the page of a rule. problem is the reason why the rule wasn't saved, "" for none. report may be
// nil.
func (v *view) show(status int, r *schema.Rule, problem string, report *schema.Report) error {
	w, parts := views.TextsIn(v.Words), v.Words.Parts
	heading := w.NewTitle
	saved, _ := v.Ops.Rules.Get(v.Caller(), r.Name)
	if r.Version > 0 {
		heading = r.Name
	}
	m := views.Form{
		Page: v.Frame(heading, page.PathRules), Texts: w, Heading: heading,
		Preloads: static.Preloads("edit.js"), Problem: problem, Version: strconv.FormatUint(r.Version, 10), Schema: r.Schema, Enforced: r.Enforced, OwnSchema: r.OwnSchema,
		Modified: strconv.FormatInt(r.ModifiedMs, 10),
		CheckURL: pathCheck, Phrases: encode(v.Words.EditorPhrases()), ScriptTexts: v.scriptTexts(),
	}
	m.ReadOnly = r.Version > 0 && saved != nil && !v.Ops.Rules.MayChange(v.Caller(), saved)
	scope := r.Namespaces
	if m.ReadOnly {
		scope = v.VisibleNamespaces(scope)
	} else {
		_ = v.ResolveNamespaces(slices.Clone(scope)) // only for the warning about unknown ones
	}
	names := make([]string, 0, 10)
	for _, n := range v.FindNamespaces("") {
		if names = append(names, n.ID); len(names) == cap(names) {
			break
		}
	}
	m.Fields = []components.Field{
		{Name: "name", Label: w.Name, Value: r.Name, Required: true, ReadOnly: r.Version > 0 || m.ReadOnly, MaxLength: strconv.Itoa(schema.MaxName), Autocomplete: "off"},
		{Name: "namespaces", Label: w.Namespaces, Value: strings.Join(scope, ", "), Hint: w.NamespacesHint, Required: true, ReadOnly: m.ReadOnly, Suggestions: names, Autocomplete: "off"},
		{Name: "group", Label: w.Group, Value: r.Group, Required: true, ReadOnly: m.ReadOnly, MaxLength: strconv.Itoa(schema.MaxPattern), Autocomplete: "off"},
		{Name: "dataId", Label: w.DataID, Value: r.DataID, Hint: w.PatternHint, Required: true, ReadOnly: m.ReadOnly, MaxLength: strconv.Itoa(schema.MaxPattern), Autocomplete: "off"},
		{Name: "desc", Label: parts.Desc, Value: r.Desc, ReadOnly: m.ReadOnly, MaxLength: strconv.Itoa(schema.MaxDesc), Autocomplete: "off"},
	}
	if !r.OwnSchema {
		for _, p := range v.schemaProblems(r.Schema) {
			m.Problems = append(m.Problems, edit.Problem{Kind: p.Severity, Place: i18n.Fill(w.Line, v.Count(p.Line)), Text: textview.ProblemText(v.Request, p)})
		}
	}
	if report != nil {
		m.Report = v.report(r, *report)
		if problem != "" && report.Broken > 0 {
			m.Anyway = digestOf(r)
		}
	}
	if r.Version > 0 && !m.ReadOnly {
		m.Remove = &components.Confirm{
			ID: "remove-rule", Title: i18n.Fill(w.RemoveTitle, r.Name), Text: w.RemoveText, Unaffected: w.RemoveStays, Action: pathRemove, Button: parts.Delete,
			Hidden: [][2]string{{"name", r.Name}, {"version", m.Version}, {"modified", m.Modified}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
		}
	}
	return v.RenderStatus(status, views.RulePage(m))
}

// digestOf returns a digest of what decides which configurations break a rule.
func digestOf(r *schema.Rule) string {
	lines := strings.TrimSpace(strings.ReplaceAll(r.Schema, "\r\n", "\n")) // a form doesn't keep line endings
	text := fmt.Sprintf("%q %q %q %q %t", r.Namespaces, r.Group, r.DataID, lines, r.OwnSchema)
	return strconv.FormatUint(xxhash.Sum64String(text), 36)
}

func (v *view) schemaProblems(text string) []format.Problem {
	_, problems := check.Compile(text)
	return problems
}

func (v *view) report(r *schema.Rule, found schema.Report) *views.Report {
	w := views.TextsIn(v.Words)
	// The address of a later part of the report has the counts of the earlier parts.
	checked := max(v.Ctx.QueryInt("checked"), 0) + found.Checked
	broken := max(v.Ctx.QueryInt("broken"), 0) + found.Broken
	out := &views.Report{IsContinued: v.Ctx.Query("from") != ""}
	switch {
	case found.Matching == 0:
		out.State = components.State{Kind: "off", Text: w.Unmatched}
	case broken > 0:
		out.State = components.State{Kind: "warn", Text: i18n.Fill(w.SomeBroken, v.Count(broken), v.Count(checked))}
	default:
		out.State = components.State{Kind: "good", Text: i18n.Fill(w.AllValid, v.Count(checked))}
	}
	if found.Next != "" {
		out.State.Text += " " + i18n.Fill(w.Partly, v.Count(checked), v.Count(found.Matching))
		if r.Version > 0 {
			next := url.Values{"from": {found.Next}, "checked": {strconv.Itoa(checked)}, "broken": {strconv.Itoa(broken)}}
			out.NextURL = page.AddQuery(editURL(r.Name), next.Encode())
		}
	}
	if unlisted := found.Broken - len(found.First); unlisted > 0 {
		out.Unlisted = i18n.Fill(w.Unlisted, v.Count(unlisted))
	}
	for _, b := range found.First {
		place := i18n.Fill(w.Line, v.Count(b.First.Line))
		if b.First.Path != "" {
			place = i18n.Fill(w.Place, v.Count(b.First.Line), b.First.Path)
		}
		name := b.Key.DataID
		if b.Key.Group != resource.DefaultGroup {
			name = b.Key.Group + " / " + name
		}
		name = v.NamespaceName(b.Key.Namespace) + " / " + name
		if b.Gray != "" {
			name += " (" + b.Gray + ")"
		}
		out.Items = append(out.Items, views.Finding{
			Name: name, Href: page.ConfigURL(b.Key, page.TabContent), Place: place, Text: textview.ProblemText(v.Request, b.First.Problem.Problem),
		})
	}
	return out
}

// scriptTexts returns the texts of the editor's script.
func (v *view) scriptTexts() string {
	texts := edit.TextsIn(v.Words).ForScript()
	texts["none"] = edit.TextsIn(v.Words).ValidSchema // the page may list configurations that break the rule
	return encode(texts)
}

func encode(texts map[string]string) string {
	b, _ := json.Marshal(texts) // encoding strings can't fail
	return string(b)
}

// typed returns the rule as submitted in the form.
func (v *view) typed() schema.Rule {
	value := func(name string) string { return strings.TrimSpace(v.Ctx.FormValue(name)) }
	r := schema.Rule{
		Name: value("name"), Desc: value("desc"), Namespaces: page.SplitTags(value("namespaces")), Group: value("group"), DataID: value("dataId"),
		Schema: strings.ReplaceAll(v.Ctx.FormValue("schema"), "\r\n", "\n"), OwnSchema: value("own") != "", Enforced: value("enforced") == "1",
	}
	r.Version, _ = strconv.ParseUint(value("version"), 10, 64)
	r.ModifiedMs, _ = strconv.ParseInt(value("modified"), 10, 64)
	if r.OwnSchema && !v.isSchemaEdited(&r) {
		r.Schema = ""
	}
	return r
}

// isSchemaEdited reports whether the user has entered a schema, instead of leaving the one that the form showed.
func (v *view) isSchemaEdited(typed *schema.Rule) bool {
	shown := example
	if saved, _ := v.Ops.Rules.Get(v.Caller(), typed.Name); saved != nil && typed.Version > 0 {
		shown = strings.ReplaceAll(saved.Schema, "\r\n", "\n")
	}
	text := strings.TrimSpace(typed.Schema)
	return text != "" && text != strings.TrimSpace(shown)
}

// condition returns the condition that a rule is still as the form showed it. The form of a new rule has the version 0.
func (v *view) condition() (c ops.RuleCondition, err error) {
	if c.Version, err = v.NumberCondition("version"); err != nil || c.Version == 0 {
		return c, err
	}
	modifiedMs, err := v.PositiveCondition("modified")
	c.ModifiedMs = int64(modifiedMs)
	return c, err
}

func (v *view) save() error {
	w, r := views.TextsIn(v.Words), v.typed()
	condition, err := v.condition()
	if err != nil {
		return v.show(fiber.StatusBadRequest, &r, v.ErrorText(err), nil)
	}
	if err := v.ResolveNamespaces(r.Namespaces); err != nil {
		return v.show(fiber.StatusBadRequest, &r, v.ErrorText(err), nil)
	}
	if err := r.Check(); err != nil {
		text := fault.TextOf(err)
		switch fault.CodeOf(err) {
		case schema.CodeName:
			text = w.NameBad
		case schema.CodePattern:
			text = w.PatternBad
		case schema.CodeSchema:
			text = w.SchemaBad
		case schema.CodeTwoSchemas:
			text = w.TwoSchemas
		}
		return v.show(fiber.StatusBadRequest, &r, text, nil)
	}
	onlyCheck := v.Ctx.FormValue("do") == "check"
	saved, _ := v.Ops.Rules.Get(v.Caller(), r.Name)
	if saved != nil && condition.Version == 0 && !onlyCheck { // before the question about enforcing it
		return v.refuseChanged(&r)
	}
	isAccepted := v.Ctx.FormValue("anyway") == digestOf(&r) || saved != nil && saved.Enforced && digestOf(saved) == digestOf(&r)
	if onlyCheck || r.Enforced && !isAccepted {
		report, err := v.Ops.Rules.Scan(v.Ctx.UserContext(), v.Caller(), r, "", 2*scanTime)
		switch {
		case fault.KindOf(err) == fault.Denied:
			return v.show(fiber.StatusForbidden, &r, fault.TextOf(err), nil)
		case err != nil:
			return err
		case onlyCheck:
			return v.show(fiber.StatusOK, &r, "", &report)
		case report.Broken > 0:
			return v.show(fiber.StatusConflict, &r, i18n.Fill(w.BrokenText, v.Count(report.Broken)), &report)
		}
	}
	keep := !r.Enforced && v.Ctx.FormValue("enforced") != "0"
	_, err = v.Ops.Rules.Save(v.Ctx.UserContext(), v.Caller(), ops.RuleChange{Rule: r, KeepEnforced: keep, If: &condition})
	if fault.KindOf(err) == fault.Denied {
		return v.show(fiber.StatusForbidden, &r, fault.TextOf(err), nil)
	}
	if fault.CodeOf(err) == namespace.CodeAbsent {
		return v.show(fiber.StatusBadRequest, &r, v.ErrorText(err), nil)
	}
	if fault.CodeOf(err) == schema.CodeChanged {
		return v.refuseChanged(&r)
	}
	if err != nil {
		return err
	}
	return v.Done(editURL(r.Name), i18n.Fill(w.Saved, r.Name), "")
}

// refuseChanged shows a typed rule again, because its name is taken or another user has changed the stored rule.
func (v *view) refuseChanged(typed *schema.Rule) error {
	text := views.TextsIn(v.Words).Conflict
	if typed.Version == 0 {
		text = views.TextsIn(v.Words).NameTaken
	}
	return v.show(fiber.StatusConflict, typed, i18n.Fill(text, typed.Name), nil)
}

// remove deletes a rule, unless it has changed since its page was loaded.
func (v *view) remove() error {
	w, shown := views.TextsIn(v.Words), v.typed()
	condition, err := v.condition()
	if err != nil {
		return err
	}
	_, err = v.Ops.Rules.Delete(v.Ctx.UserContext(), v.Caller(), shown.Name, &condition)
	if fault.CodeOf(err) == schema.CodeChanged {
		current, err := v.Ops.Rules.Get(v.Caller(), shown.Name)
		if err != nil {
			return err
		}
		return v.show(fiber.StatusConflict, current, i18n.Fill(w.RemoveChanged, current.Name), nil)
	}
	if err != nil {
		return err
	}
	return v.Done(page.PathRules, i18n.Fill(w.Removed, shown.Name), "")
}

// check validates the schema while the user types.
func (v *view) check() error {
	return v.JSON(fiber.StatusOK, fiber.Map{"type": string(format.JSON), "problems": textview.ScriptProblems(v.Request, v.schemaProblems(v.Ctx.FormValue("content")))})
}
