package configs

import (
	"bytes"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// replacement is a configuration in which a text was replaced.
type replacement struct {
	entry   *config.Entry
	content []byte
	matches int
	problem string // reason why the new content can't be published, "" if it can
}

// replace replaces a text in the selected configurations. The user first reviews all changes.
func (v *view) replace(keys []config.Key) error {
	w := configs.TextsIn(v.Words)
	find, with := v.Ctx.FormValue("find"), v.Ctx.FormValue("with")
	switch v.Ctx.FormValue("step") {
	default:
		return v.showReplace(fiber.StatusOK, keys, nil, "")
	case "review", "publish":
		if find == "" || find == with {
			return v.showReplace(fiber.StatusBadRequest, keys, nil, w.ReplaceNothing)
		}
	}
	found := v.replacements(keys, find, with)
	switch {
	case len(found) == 0:
		return v.showReplace(fiber.StatusOK, keys, nil, i18n.Fill(w.ReplaceNone, find))
	case v.Ctx.FormValue("step") == "review":
		return v.showReplace(fiber.StatusOK, keys, found, "")
	}
	taken := map[string]bool{}
	for _, id := range v.Values("take") {
		taken[id] = true
	}
	comment := strings.TrimSpace(v.Ctx.FormValue("comment"))
	var drafts []config.PublishRequest
	for _, r := range found {
		if !confirm.Given(v.Request, r.entry.Key.Namespace) {
			return v.showReplace(fiber.StatusBadRequest, keys, found, i18n.Fill(w.ConfirmMismatch, v.NamespaceName(r.entry.Key.Namespace)))
		}
		if !taken[r.id()] || r.problem != "" {
			continue
		}
		delete(taken, r.id())
		d := republish(r.entry)
		d.Content, d.Note = r.content, config.Note{Comment: comment}
		if err := v.Configs.Check(d); err != nil {
			return v.showReplace(fiber.StatusBadRequest, keys, found, d.Key.DataID+": "+v.ErrorText(err))
		}
		drafts = append(drafts, d)
	}
	switch {
	case len(taken) > 0: // a configuration has changed since the review
		return v.showReplace(fiber.StatusConflict, keys, found, w.ReplaceStale)
	case len(drafts) == 0:
		return v.showReplace(fiber.StatusBadRequest, keys, found, w.NoneSelected)
	}
	if v.asksApproval(drafts) {
		return v.askTogether(drafts)
	}
	done, err := v.publishTogether(drafts)
	if done == 0 && err != nil {
		return v.refuse(err, w.ReplaceStale, func(problem string) error {
			return v.showReplace(fiber.StatusConflict, keys, v.replacements(keys, find, with), problem)
		})
	}
	return v.finish(v.backToListURL(), i18n.Fill(w.Replaced, v.Count(done)), err)
}

// id identifies the configuration, its revision and the new content that the user reviewed.
func (r *replacement) id() string {
	return page.RowID(r.entry.Key) + "&" + url.Values{"from": {strconv.FormatUint(r.entry.Revision, 10)}, "md5": {config.MD5(r.content)}}.Encode()
}

// replacements returns the configurations that contain the text.
func (v *view) replacements(keys []config.Key, find, with string) (found []replacement) {
	w := configs.TextsIn(v.Words)
	for _, k := range keys {
		e := v.Secrets.HideEntry(v.Published(k))
		if e == nil {
			continue
		}
		r := replacement{entry: e, matches: bytes.Count(e.Content, []byte(find))}
		if r.matches == 0 {
			continue
		}
		if e.Opaque() {
			r.content, r.problem = e.Content, w.ReplaceEncrypted
		} else {
			r.content = bytes.ReplaceAll(e.Content, []byte(find), []byte(with))
			r.problem = v.breaks(e, r.content)
		}
		found = append(found, r)
	}
	return found
}

// breaks returns the first error that the replacement causes in the content, "" for none. It also returns ""
// if the published content already has errors.
func (v *view) breaks(e *config.Entry, content []byte) string {
	problems := textview.Problems(v.Request, e.Type, e.Key, content)
	if !textview.HasErrors(problems) || textview.HasErrors(textview.Problems(v.Request, e.Type, e.Key, e.Content)) {
		return ""
	}
	p := problems[slices.IndexFunc(problems, func(p format.Problem) bool { return p.Severity == format.Error })]
	return i18n.Fill(configs.TextsIn(v.Words).ReplaceBreaks, strconv.Itoa(p.Line), textview.ProblemText(v.Request, p))
}

// showReplace shows the form and, unless `found` is nil, the changes.
func (v *view) showReplace(status int, keys []config.Key, found []replacement, problem string) error {
	w := configs.TextsIn(v.Words)
	m := configs.Replace{Selection: v.selectionPage(pathReplace, w.ReplaceTitleOne, w.ReplaceTitle, len(keys))}
	m.Problem = problem
	m.Find = components.Field{Name: "find", Label: w.ReplaceFind, Value: v.Ctx.FormValue("find"), Required: true, Autofocus: found == nil, Autocomplete: "off"}
	m.With = components.Field{Name: "with", Label: w.ReplaceWith, Value: v.Ctx.FormValue("with"), Autocomplete: "off"}
	m.Comment = components.Field{Name: "comment", Label: w.ReplaceComment, Value: v.Ctx.FormValue("comment"), MaxLength: strconv.Itoa(config.MaxComment)}
	for _, k := range keys {
		m.Rows = append(m.Rows, v.selectionRow(k))
	}
	var taken map[string]bool
	if v.Ctx.FormValue("step") == "publish" {
		taken = map[string]bool{}
		for _, id := range v.Values("take") {
			taken[id] = true
		}
	}
	left := textview.MaxDiffRows
	for i, r := range found {
		e := r.entry
		if c := confirm.Field(v.Request, e.Key.Namespace); c != nil {
			m.Confirm = c
		}
		c := configs.Replacement{SelectedRow: v.selectionRow(e.Key), Problem: r.problem, Matches: i18n.Fill(w.ReplaceMatches, v.Count(r.matches))}
		if r.problem == "" {
			c.CheckboxValue, c.Checked = r.id(), taken == nil || taken[r.id()]
		}
		files := textview.Files{Address: pathReplace + "?step=review", Name: e.Key.DataID, Number: i + 1, Posts: true}
		if left > 0 || files.Requested(v.Request) {
			c.Diff, _ = textview.DifferenceOf(v.Request, textview.Side{Name: e.Key.DataID, Content: e.Content}, textview.Side{Name: w.ReplaceAfter, Content: r.content}, textview.Options{Files: files})
		} else {
			c.Diff.Message = v.Words.Parts.DiffCut
			files.Offer(v.Request, &c.Diff, true)
		}
		textview.Limit(&c.Diff, &left)
		m.Changes = append(m.Changes, c)
	}
	return v.RenderStatus(status, configs.ReplacePage(m))
}
