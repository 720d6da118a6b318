package outcomeview

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
)

// OfFiles returns one line for each file in a table: the outcome of its last change and, as on the file's own page, an
// earlier change whose failure hasn't ended.
func OfFiles(r *page.Request, keys []config.Key) ([]views.Model, []ops.Outcome) {
	w := views.TextsIn(r.Words)
	models, list := OfChanges(r, r.Ops.Outcomes.Current(r.Caller(), keys))
	for i := range list {
		cause := list[i].FailedEarlier
		if cause == nil || list[i].IsBroken() {
			continue
		}
		parts := slices.DeleteFunc(models[i].Parts, func(p views.Part) bool { return p.Title == w.DegradedHint })
		for j := range parts {
			if parts[j].Kind == "good" { // a file that causes a failure shows nothing in green
				parts[j].Kind, parts[j].Minor = "off", true
			}
		}
		models[i].Parts = append(parts, views.Part{
			State: components.State{Kind: "bad", Text: i18n.Fill(w.RevisionFailed, page.RevisionName(cause.Revision))},
			Href:  page.ConfigURL(keys[i], page.TabContent),
		})
	}
	return models, list
}
