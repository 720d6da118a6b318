package stageview

import (
	"context"
	"slices"

	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// OfApplication is like Overview for the files of an application.
func OfApplication(ctx context.Context, r *page.Request, app string, files ops.FileTable) templ.Component {
	ctx, cancel := r.WithTimeout(ctx, noticeTimeout)
	defer cancel()
	w := views.TextsIn(r.Words)
	var list []views.Summary
	unknown := ""
	for _, to := range slices.Backward(files.Stages) {
		source := slices.IndexFunc(files.Stages, func(s ops.StageInfo) bool { return s.Stage == to.Previous })
		if source < 0 {
			continue
		}
		q := ops.PendingQuery{From: to.Previous, To: to.Stage, Quick: true, Files: r.Ops.Stages.Comparable(r.Caller(), files, source, to.Stage)}
		if len(q.Files) == 0 {
			continue
		}
		d, err := r.Ops.Stages.Compare(ctx, r.Caller(), q)
		if err != nil {
			unknown = w.TimedOut
			if fault.KindOf(err) == fault.Denied {
				unknown = r.ErrorText(err)
			}
			continue
		}
		s := Step{Request: r, From: to.Previous, To: to.Stage, MaxFiles: maxListed, MaxKeys: maxListed}
		from := r.Ops.Stages.Name(s.From)
		added := s.appendSummary(nil, d.OpenByChange(), promotion.Pending, i18n.Fill(w.NotYet, from, to.Name))
		added = s.appendSummary(added, d.ByChange(promotion.HotFix), promotion.HotFix, i18n.Fill(w.HotFixes, to.Name, from))
		for _, summary := range added {
			if summary.All.Href != "" {
				summary.All.Href = page.PendingURL(s.From, s.To, "app", app)
			}
			list = append(list, summary)
		}
	}
	if list == nil && unknown == "" {
		return nil
	}
	return views.Overview(r.Words, list, unknown)
}
