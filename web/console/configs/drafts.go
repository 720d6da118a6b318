package configs

import (
	"net/url"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// draftsURL returns the URL of the page with the user's drafts in the current namespace.
func (v *view) draftsURL() string {
	return page.PathDrafts + "?" + url.Values{"ns": {v.Namespace}}.Encode()
}

// ownDrafts returns the user's drafts in the current namespace, most recently saved first. It omits drafts that the
// user may not publish.
func (v *view) ownDrafts() []ops.DraftInfo {
	return slices.DeleteFunc(v.Ops.Drafts.All(v.Caller()), func(d ops.DraftInfo) bool { return d.Key.Namespace != v.Namespace || !v.offers(auth.Write, d.Key) })
}

// publishDrafts shows the user's drafts in a namespace and publishes the selected ones as one change.
func (v *view) publishDrafts() error {
	w := configs.TextsIn(v.Words)
	if err := v.Ops.Configs.AllowBrowse(v.Caller(), v.Namespace); err != nil {
		return err
	}
	if _, err := v.LoadForm(); err != nil {
		return err
	}
	r := v.reviewOf(v.draftsURL(), w.DraftsTitle, "", nil)
	r.Lead = w.DraftsText
	r.Gradual = true
	r.Atomic, r.ExpectsRefusals = true, true
	r.Empty = &components.Empty{Icon: "edit", Title: publish.TextsIn(v.Words).NothingNew, Text: w.DraftsNone}
	for _, info := range v.ownDrafts() {
		d, err := v.Ops.Drafts.Get(v.Ctx.UserContext(), v.Caller(), info.Key)
		if err != nil {
			return err
		}
		if d != nil {
			r.Files = append(r.Files, v.draftFile(d))
		}
	}
	if err := r.Plan(); err != nil {
		return err
	}
	for i := range r.Files {
		if f := &r.Files[i]; f.Problem != "" {
			f.Fix = components.Tab{Href: page.PathEdit + page.KeyQuery(f.Change.Key), Text: w.DraftOpen}
		}
	}
	writer := r.Together(func(written []review.File) (string, string) {
		v.dropDrafts(written)
		return r.Back, i18n.Fill(w.DraftsPublished, v.Count(len(written)))
	})
	writer.Requested = v.dropDrafts
	return r.Serve(writer)
}

func draftToken(d *ops.DraftInfo) string { return review.Token(d.Key, d.Base, d.Version) }

func (v *view) draftFile(d *ops.Draft) review.File {
	w := configs.TextsIn(v.Words)
	now := v.Published(d.Key)
	f := review.File{Change: d.Change(now)}
	f.Token = draftToken(&d.DraftInfo)
	f.Checked = true
	f.Notes = []string{v.Moment(d.SavedMs).Relative}
	switch {
	case now != nil && now.Opaque:
		f.Problem = w.DraftEncrypted
	case page.RevisionOf(now) != d.Base, d.Broken:
		f.Problem = w.DraftProblem
	}
	return f
}

// dropDrafts deletes published drafts. It keeps a draft if another browser tab has saved it again in the meantime.
func (v *view) dropDrafts(published []review.File) {
	for _, f := range published {
		k := f.Change.Key
		if own := configview.OwnDraft(v.Request, k); own == nil || draftToken(own) != f.Token {
			continue
		}
		if err := v.Ops.Drafts.Drop(v.Ctx.UserContext(), v.Caller(), k); err != nil {
			v.Log.Warn("delete published draft failed", "key", k.String(), "error", err)
		}
	}
}
