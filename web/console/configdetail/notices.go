package configdetail

import (
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/stageview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// paramEditing is the query parameter with the stamp of the notices about editing that an open page shows.
const paramEditing = "editing"

// editingNotices returns the notices about who is editing the configuration.
func (v *view) editingNotices() (list []views.Notice) {
	w := views.TextsIn(v.Words)
	others, draft := configview.OtherEditors(v.Request, v.key), configview.OwnDraft(v.Request, v.key)
	if others != "" {
		list = append(list, views.Notice{Text: others})
	}
	if draft != nil {
		open := views.Link{Text: w.OpenDraft, Href: page.PathEdit + page.KeyQuery(v.key)}
		list = append(list, views.Notice{Text: i18n.Fill(w.Draft, v.Moment(draft.SavedMs).Relative), Action: open})
	}
	return list
}

// addContentNotices adds the notices of the content tab. Syntax errors are the most urgent, and pending changes the least.
func (v *view) addContentNotices(h *views.Head, e *ops.Config, text []byte) {
	h.Notices = slices.Concat(v.syntaxErrors(e, text), h.Notices, stageview.Notices(v.Request, e.Key))
}

// syntaxErrors returns the first errors in a content. Warnings are only shown in the editor.
func (v *view) syntaxErrors(e *ops.Config, text []byte) (list []views.Notice) {
	if len(text) > maxChecked || !utf8.Valid(text) || ops.IsPlaceholder(text) {
		return nil
	}
	w := views.TextsIn(v.Words)
	for _, p := range textview.Problems(v.Request, nil, e.Type, e.Key, text) {
		if p.Severity != format.Error || len(list) == maxMistakes {
			continue
		}
		line := strconv.Itoa(p.Line)
		problem := i18n.Fill(configs.TextsIn(v.Words).HitLine, line) + ": " + textview.ProblemText(v.Request, p)
		list = append(list, views.Notice{
			Text: i18n.Fill(w.ParseErrors, e.Type) + " " + problem, IsFailure: true, Action: views.Link{Text: w.GoToLine, Href: "#l" + line},
		})
	}
	return list
}
