package outcomeview

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
)

// OfFiles returns one line for each file in a table: the outcome of its last change and, as on the file's own page, an
// earlier change whose failure hasn't ended.
func OfFiles(r *page.Request, keys []config.Key) ([]views.Model, []ops.Outcome) {
	models, list := OfChanges(r, r.Ops.Outcomes.Current(r.Caller(), keys))
	addEarlierFailures(r, keys, models, list)
	return models, list
}

// OfFilesIn is like OfFiles for the page of an application, which refreshes the lines itself. They count only the application's
// `receipts`. `missing` has the nodes that did not respond when these were counted.
func OfFilesIn(
	r *page.Request, keys []config.Key, receipts map[config.Key]applications.Receipt, reads map[config.Key]ops.Reader,
	missing []clusterquery.MissingNode,
) []views.Model {
	models, list := OfChanges(r, r.Ops.Outcomes.Current(r.Caller(), keys))
	for i := range list {
		x, own := &list[i], receipts[keys[i]]
		if x.Clients+x.OnCanary > 0 { // other applications wait for a restart
			x.Readers = nil
		}
		x.Clients, x.Received, x.OnCanary, x.Left = own.Clients, own.Received, 0, 0
		x.Files, x.Last.Key = 1, keys[i]
		if read, isRead := reads[keys[i]]; isRead && own.Clients == 0 {
			x.Readers = []ops.Reader{read}
		}
		if len(missing) > 0 {
			x.Missing = missing
		}
		if x.Phase == ops.PhaseUnknown { // the delivery is known without the history
			x.Phase = ops.PhasePublished
		}
		models[i] = Describe(r, x)
	}
	addEarlierFailures(r, keys, models, list)
	return models
}

func addEarlierFailures(r *page.Request, keys []config.Key, models []views.Model, list []ops.Outcome) {
	w := views.TextsIn(r.Words)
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
}
