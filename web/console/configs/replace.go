package configs

import (
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// replace replaces a text in the selected configurations.
func (v *view) replace(keys []config.Key) error {
	w := configs.TextsIn(v.Words)
	find := v.Value("find")
	with := v.Value("with")
	r := v.reviewOf(pathReplace, w.ReplaceTitleOne, w.ReplaceTitle, keys)
	r.Gradual = true
	r.Inputs = []components.Field{
		{Name: "find", Label: w.ReplaceFind, Value: find, Required: true, Autocomplete: "off"},
		{Name: "with", Label: w.ReplaceWith, Value: with, Autocomplete: "off"},
	}
	if find == "" && !r.IsRefresh() && !r.IsConfirmed() {
		r.Inputs[0].Value = v.Value("searched")
	}
	if find == "" || find == with {
		return v.askForInput(r, keys, w.ReplaceNothing)
	}
	r.Empty = &components.Empty{Icon: "search", Title: w.NoneTitle, Text: i18n.Fill(w.ReplaceNone, find)}
	hasSecrets := false
	for _, k := range keys {
		if e := v.Published(k); e != nil {
			hasSecrets = hasSecrets || e.Content.HasSecrets()
			v.addReplacement(r, e, find, with)
		}
	}
	if hasSecrets {
		r.Notes = append(r.Notes, components.SecretTextsIn(v.Words).NotSearched)
		r.Empty.Text = i18n.Fill(w.ReplaceNoneShown, find)
	}
	if err := r.Plan(); err != nil {
		return err
	}
	return r.Serve(r.Together(func(written []review.File) (string, string) {
		return r.Back, i18n.Fill(w.Replaced, v.Count(len(written)))
	}))
}

// addReplacement adds a configuration to the review if it contains the text.
func (v *view) addReplacement(r *review.Review, e *ops.Config, find, with string) {
	w := configs.TextsIn(v.Words)
	ch, matches, err := v.Ops.Configs.Substitute(e, find, with)
	f := review.File{Change: ch, NoDiff: e.Opaque}
	switch {
	case matches == 0:
		return
	case e.Opaque:
		f.Problem = w.ReplaceEncrypted
	case err != nil:
		f.Problem = v.ErrorText(err)
	default:
		f.Problem = v.breaks(e, ch.Content)
	}
	f.Notes = []string{i18n.Fill(w.ReplaceMatches, v.Count(matches))}
	f.Token = review.Token(e.Key, e.Revision, config.MD5(ch.Content))
	f.Checked = true
	r.Files = append(r.Files, f)
}

// breaks returns the first error that the replacement causes in the content, "" for none. It also returns ""
// if the published content already has errors.
func (v *view) breaks(e *ops.Config, content []byte) string {
	problems := textview.Problems(v.Request, nil, e.Type, e.Key, content)
	if !textview.HasErrors(problems) || textview.HasErrors(textview.Problems(v.Request, nil, e.Type, e.Key, e.Content.Masked())) {
		return ""
	}
	p := problems[slices.IndexFunc(problems, func(p format.Problem) bool { return p.Severity == format.Error })]
	return i18n.Fill(configs.TextsIn(v.Words).ReplaceBreaks, strconv.Itoa(p.Line), textview.ProblemText(v.Request, p))
}
