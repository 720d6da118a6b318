package importexport

import (
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/transfer"
	"github.com/nacre-server/nacre/web/console/page"
)

// maxStages limits the number of target stages for which the result page of an import counts the pending changes.
const maxStages = 8

// nextStages says what is pending between an imported namespace and the stages after it.
func (v *view) nextStages(namespace string) (list []views.NextStage) {
	w := views.TextsIn(v.Words)
	links := environments.TextsIn(v.Words)
	from := stages.Stage{Namespace: namespace}
	source := v.Ops.Stages.Name(from)
	next := v.Ops.Stages.AfterImport(v.Caller(), namespace)
	for _, to := range next[:min(len(next), maxStages)] {
		target := v.Ops.Stages.Name(to)
		m := views.NextStage{Text: i18n.Fill(w.PendingUnknown, source, target)}
		m.Link = components.Tab{Text: links.ViewPending, Href: page.PendingURL(from, to)}
		d, err := v.Promotions.Compare(v.Ctx.UserContext(), v.Caller(), promote.PendingQuery{From: from, To: to})
		// If the stages couldn't be compared, the link keeps its default target, the page of pending changes, where the
		// user can see the error.
		if err == nil {
			pending := d.Pending()
			m.Text = i18n.Fill(w.Pending, source, target, v.Count(pending))
			m.Promotes = pending > 0 && v.MayPromoteTo(to)
		}
		if m.Promotes {
			m.Link = components.Tab{Text: i18n.Fill(links.PromoteTo, target), Href: page.PromoteURL(from, to)}
		}
		list = append(list, m)
	}
	return list
}
