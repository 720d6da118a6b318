package stageview

import (
	"cmp"
	"context"
	"net/url"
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

// Promotions has the changes of an application's files that another stage lacks.
type Promotions struct {
	// ByFile has links for each file that has changes to promote to the next stage, or a hot fix that the previous stage lacks. A link's
	// field Current is true if it opens the review of a promotion, and false if it only lists the changes.
	ByFile map[config.Key][]components.Tab
	// Steps has one link for each promotion into or out of the selected namespaces. It covers all files.
	Steps []components.Tab
	// IsIncomplete means that a comparison of stages has failed or timed out.
	IsIncomplete bool
}

// OfApplication compares the files of an application in each stage with those in the stage before it.
func OfApplication(ctx context.Context, r *page.Request, app string, files applications.FileTable) Promotions {
	ctx, cancel := r.WithTimeout(ctx, noticeTimeout)
	defer cancel()
	links := make(map[config.Key][]components.Tab)
	all := Promotions{ByFile: links}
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
			all.IsIncomplete = all.IsIncomplete || fault.KindOf(err) != fault.Denied
			continue
		}
		pendingURL := page.PendingURL(q.From, q.To, "app", app)
		var open []*promote.FileDifferences
		for i := range d.Files {
			f := &d.Files[i]
			if link := promoteLink(r, &q, f, pendingURL); link.Href != "" {
				links[f.Source.Key], open = append(links[f.Source.Key], link), append(open, f)
			}
			if slices.ContainsFunc(f.Keys, isHotFix) {
				links[f.TargetKey] = append(links[f.TargetKey], components.Tab{Href: pendingURL, Text: views.TextsIn(r.Words).HotFix})
			}
		}
		if link := stepLink(r, &q, open, pendingURL); link.Href != "" {
			all.Steps = slices.Insert(all.Steps, 0, link)
		}
	}
	return all
}

// stepLink returns the link that promotes those of the `open` files whose targets the user may write, or else the link that lists
// them. It returns the zero value if there are no such files, or if neither stage is in the selected namespaces.
func stepLink(r *page.Request, q *promote.PendingQuery, open []*promote.FileDifferences, pendingURL string) components.Tab {
	w, isInto := views.TextsIn(r.Words), cmp.Or(r.Scope(), q.To.Namespace) == q.To.Namespace
	if len(open) == 0 || !isInto && r.Scope() != q.From.Namespace {
		return components.Tab{}
	}
	files, keys, isByKey := url.Values{}, 0, true
	for _, f := range open {
		if r.CanWrite(auth.OfConfig(f.TargetKey)) {
			files.Add("file", page.RowID(f.Source.Key))
			n := countOpenKeys(f)
			keys, isByKey = keys+n, isByKey && n > 0
		}
	}
	if len(files) == 0 {
		return components.Tab{Href: pendingURL, Text: i18n.Fill(w.NotPromotedTo, r.Ops.Stages.Name(q.To))}
	}
	action := i18n.Fill(w.PromoteFiles, r.Count(len(files["file"])))
	if isByKey {
		action = i18n.Fill(w.PromoteKeys, r.Count(keys))
	}
	link := components.Tab{Href: page.AddQuery(page.PromoteURL(q.From, q.To), files.Encode()), Current: true}
	if link.Text = i18n.Fill(w.ToStage, action, r.Ops.Stages.Name(q.To)); isInto {
		link.Text = i18n.Fill(w.FromStage, action, r.Ops.Stages.Name(q.From))
	}
	return link
}

func isOpen(k promote.KeyDifference) bool { return k.IsOpen() }

// countOpenKeys returns the number of keys that a promotion would change. It returns 0 for a new file and for a file without keys,
// which are promoted as a whole.
func countOpenKeys(f *promote.FileDifferences) (n int) {
	for _, k := range f.Keys {
		if f.Target != nil && k.ID != "" && k.IsOpen() {
			n++
		}
	}
	return n
}

// promoteLink returns the link that promotes the pending changes of a file, or that only lists them if the user may not
// write to the target. It returns the zero value if the file has no pending changes.
func promoteLink(r *page.Request, q *promote.PendingQuery, f *promote.FileDifferences, pendingURL string) components.Tab {
	w := views.TextsIn(r.Words)
	if !slices.ContainsFunc(f.Keys, isOpen) {
		return components.Tab{}
	}
	if !r.CanWrite(auth.OfConfig(f.TargetKey)) {
		return components.Tab{Href: pendingURL, Text: w.PendingKeys}
	}
	link := components.Tab{Href: page.PromoteURL(q.From, q.To, "file", page.RowID(f.Source.Key)), Text: w.Promote, Current: true}
	if n := countOpenKeys(f); n > 0 {
		link.Text = i18n.Fill(w.PromoteKeys, r.Count(n))
	}
	return link
}
