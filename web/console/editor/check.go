package editor

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

func (v *view) problemList(list []format.Problem) []edit.Problem {
	var out []edit.Problem
	for _, p := range list {
		one := edit.Problem{
			Kind: p.Severity, Label: edit.TextsIn(v.Words).Warning, Text: textview.ProblemText(v.Request, p),
			Place: i18n.Fill(edit.TextsIn(v.Words).Place, v.Count(p.Line), v.Count(p.Column)),
		}
		if p.Severity == format.Error {
			one.Label = edit.TextsIn(v.Words).Error
		}
		out = append(out, one)
	}
	return out
}

// problemsOf returns the syntax problems of the form's content.
func (v *view) problemsOf(wk *form) []format.Problem {
	return textview.Problems(v.Request, wk.parsed, wk.Type, wk.key, wk.content)
}

// check validates the content while the user types. It detects the type if the form has none or if the query
// parameter "auto" is set.
func (v *view) check() error {
	content := []byte(v.Ctx.FormValue("content"))
	typ := v.Ctx.FormValue("type")
	if typ == "" || v.Ctx.Query("auto") != "" {
		typ = string(format.Detect(v.Ctx.Query("dataId"), content))
	}
	k := v.checkedKey()
	parsed := new(format.Contents)
	list := textview.Problems(v.Request, parsed, typ, k, content)
	isParsed := !textview.HasErrors(list)
	wk := form{key: k, gray: v.Ctx.Query("gray"), base: v.Revision("base"), crlf: v.Ctx.Query("eol") == "crlf", content: content}
	wk.Type, wk.parsed = typ, parsed
	if bytes.Contains(content, []byte(ops.RequestedSecret)) {
		wk.request = v.readRequest(k)
	}
	if wk.isHidden() {
		list, isParsed = nil, true
	} else if isParsed {
		broken, _ := textview.RuleProblems(v.Request, k, typ, textview.SchemaOf(v.Request, k), content)
		list = append(list, broken...)
	}
	if isParsed { // after a syntax error, the keys of the placeholders are uncertain
		list = append(list, v.placeholderProblems(&wk)...)
	}
	isUntouched := wk.isNew() && len(content) == 0
	if text := v.contentError(&wk); text != "" && !isUntouched {
		list = []format.Problem{{Line: 1, Column: 1, EndColumn: 1, Severity: format.Error, Text: text}}
	}
	return v.JSON(fiber.StatusOK, fiber.Map{
		"type": typ, "name": v.typeName(typ), "problems": textview.ScriptProblems(v.Request, list), "completes": v.Ops.Rules.Apply(v.Caller(), k),
	})
}

// format returns the formatted content to the editor's script.
func (v *view) format() error {
	wk := v.readForm()
	laid, problem := v.formatted(wk)
	if problem != "" {
		return v.JSON(fiber.StatusBadRequest, fiber.Map{"error": problem})
	}
	wk.content = laid
	return v.JSON(fiber.StatusOK, fiber.Map{"content": v.editorText(wk)})
}

// formatted returns the formatted content, or an error text if it can't be formatted.
func (v *view) formatted(wk form) (laid []byte, problem string) {
	laid, err := v.Ops.Configs.Formatted(v.Ctx.UserContext(), v.Caller(), wk.change())
	if err == nil {
		return laid, ""
	}
	if textview.HasErrors(v.problemsOf(&wk)) {
		return nil, edit.TextsIn(v.Words).FormatFailed
	}
	return nil, edit.TextsIn(v.Words).FormatUnavailable
}

type formErrors struct {
	problem, dataID, group, content string
	attributes                      map[config.Fields]string
	problems                        []format.Problem
}

// validate checks the form and returns its errors. `ok` reports whether the change can proceed to the review.
func (v *view) validate(wk *form) (m formErrors, ok bool) {
	w := edit.TextsIn(v.Words)
	number := func(n int) string { return v.Count(n) }
	var bad *resource.Violation
	if err := resource.CheckKey(wk.key); errors.As(err, &bad) {
		text := w.NameChars
		switch {
		case bad.Missing:
			text = w.NameMissing
		case bad.Max > 0:
			text = i18n.Fill(w.NameLong, number(bad.Max))
		}
		switch bad.Field {
		case resource.FieldDataID:
			m.dataID = text
		case resource.FieldGroup:
			m.group = text
		default:
			m.problem = v.Words.Parts.Namespace + ": " + text
		}
	}
	m.attributes = make(map[config.Fields]string)
	for _, f := range config.AttributeFields {
		if configview.Edited&f.ID != 0 && f.Max > 0 && utf8.RuneCountInString(wk.Get(f.ID)) > f.Max {
			m.attributes[f.ID] = i18n.Fill(w.DescLong, number(f.Max))
		}
	}
	if len(wk.Tags) > config.MaxTags {
		m.attributes[config.FieldTags] = i18n.Fill(w.TagsMany, number(config.MaxTags))
	}
	for _, t := range wk.Tags {
		if utf8.RuneCountInString(t) > config.MaxTagLength {
			m.attributes[config.FieldTags] = i18n.Fill(w.TagLong, number(config.MaxTagLength))
		}
	}
	m.content = v.contentError(wk)
	switch {
	case m.content != "":
	case wk.isHidden():
	default:
		m.problems = v.problemsOf(wk)
		if left := textview.ConflictMarks(wk.content); len(left) > 0 {
			m.problem = w.UnresolvedConflicts
		} else if textview.HasErrors(m.problems) {
			m.problem = i18n.Fill(w.InvalidContent, v.typeName(wk.Type))
		} else {
			broken, rules := textview.RuleProblems(v.Request, wk.key, wk.Type, wk.Get(config.FieldSchema), wk.content)
			m.problems = append(m.problems, broken...)
			if textview.HasErrors(broken) {
				m.problem = i18n.Fill(w.BreaksRule, v.Count(len(rules)), strings.Join(rules, ", "))
			}
		}
	}
	return m, m.problem+m.dataID+m.group+m.content == "" && len(m.attributes) == 0
}

// contentError says why the content can't be published in any format. It returns "" if it can.
func (v *view) contentError(wk *form) string {
	w := edit.TextsIn(v.Words)
	size, limit := len(wk.publishedContent()), v.Ops.Configs.MaxContent()
	switch {
	case len(bytes.TrimSpace(wk.content)) == 0:
		return w.ContentEmpty
	case size > limit:
		return i18n.Fill(w.ContentTooLarge, v.Words.Size(int64(size)), v.Words.Size(int64(limit)))
	case !utf8.Valid(wk.content):
		return w.NotTextText
	}
	return ""
}

const (
	pathCheck    = "/console/check"
	pathComplete = pathCheck + "/complete"
	pathDescribe = pathCheck + "/describe"
	pathFormat   = "/console/layout"
)
