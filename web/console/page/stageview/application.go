package stageview

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
)

// OfApplication returns links for each of an application's files that has changes to promote to the next stage, or a hot
// fix that the previous stage lacks. A link's field Current is true if it opens the review of a promotion, and false if
// it only lists the changes. isComplete is false if a comparison of stages has failed or timed out.
func OfApplication(ctx context.Context, r *page.Request, app string, files applications.FileTable) (links map[config.Key][]components.Tab, isComplete bool) {
	ctx, cancel := r.WithTimeout(ctx, noticeTimeout)
	defer cancel()
	links, isComplete = make(map[config.Key][]components.Tab), true
	isHotFix := func(k promote.KeyDifference) bool { return k.State == promotion.HotFix }
	for _, to := range slices.Backward(files.Stages) {
		source := slices.IndexFunc(files.Stages, func(s ops.StageInfo) bool { return s.Stage == to.Previous })
		if source < 0 {
			continue
		}
		q := promote.PendingQuery{From: to.Previous, To: to.Stage, Quick: true, Files: files.Comparable(r.Caller(), source, to.Stage)}
		if len(q.Files) == 0 {
			continue
		}
		d, err := r.Promotions.Compare(ctx, r.Caller(), q)
		if err != nil {
			isComplete = isComplete && fault.KindOf(err) == fault.Denied
			continue
		}
		pendingURL := page.PendingURL(q.From, q.To, "app", app)
		for i := range d.Files {
			f := &d.Files[i]
			if link := promoteLink(r, &q, f, pendingURL); link.Href != "" {
				links[f.Source.Key] = append(links[f.Source.Key], link)
			}
			if slices.ContainsFunc(f.Keys, isHotFix) {
				links[f.TargetKey] = append(links[f.TargetKey], components.Tab{Href: pendingURL, Text: views.TextsIn(r.Words).HotFix})
			}
		}
	}
	return links, isComplete
}

// promoteLink returns the link that promotes the pending changes of a file, or that only lists them if the user may not
// write to the target. It returns the zero value if the file has no pending changes.
func promoteLink(r *page.Request, q *promote.PendingQuery, f *promote.FileDifferences, pendingURL string) components.Tab {
	w := views.TextsIn(r.Words)
	open := slices.DeleteFunc(slices.Clone(f.Keys), func(k promote.KeyDifference) bool { return !k.IsOpen() })
	if len(open) == 0 {
		return components.Tab{}
	}
	if !r.CanWrite(auth.OfConfig(f.TargetKey)) {
		return components.Tab{Href: pendingURL, Text: w.PendingKeys}
	}
	link := components.Tab{Href: page.PromoteURL(q.From, q.To, "file", page.RowID(f.Source.Key)), Text: w.Promote, Current: true}
	// The link counts keys only if the file is promoted key by key. A new file, or a file without keys, is promoted as a whole.
	if f.Target != nil && open[0].ID != "" {
		link.Text = i18n.Fill(w.PromoteKeys, r.Count(len(open)))
	}
	return link
}
