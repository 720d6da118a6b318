package configs

import (
	"bytes"
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const pathDrafts = page.PathConfigs + "/drafts"

// draftsURL returns the URL of the page with the user's drafts in the current namespace.
func (v *view) draftsURL() string {
	return pathDrafts + "?" + url.Values{"ns": {v.Namespace}}.Encode()
}

// ownDrafts returns the user's drafts in the current namespace, most recently saved first. It omits drafts that the
// user may not publish.
func (v *view) ownDrafts() []draft.Info {
	return slices.DeleteFunc(v.Drafts.Of(v.User.Name), func(d draft.Info) bool {
		on := auth.OfConfig(d.Key)
		return d.Key.Namespace != v.Namespace || !v.CanRead(on) || !v.CanWrite(on)
	})
}

// draftChange is a draft and the change that it makes.
type draftChange struct {
	draft   *draft.Draft
	request config.PublishRequest
	before  []byte // published content, with secrets hidden as required
	problem string // reason why the draft can't be published on this page, "" if it can
	// attributes describes the changed attributes, which the comparison of the contents doesn't show.
	attributes []string
}

// id identifies the configuration and the version of the draft that the user reviewed.
func (c *draftChange) id() string {
	return page.RowID(c.draft.Key) + "&" + url.Values{"from": {strconv.FormatUint(c.draft.BaseRevision, 10)}, "draft": {c.draft.Digest()}}.Encode()
}

// draftChanges returns the changes of the user's drafts in the current namespace.
func (v *view) draftChanges() (list []draftChange, err error) {
	for _, info := range v.ownDrafts() {
		d, err := v.Drafts.Get(v.Ctx.UserContext(), v.User.Name, info.Key)
		if err != nil {
			return nil, err
		}
		if d != nil {
			list = append(list, v.changeOf(d))
		}
	}
	return list, nil
}

func (v *view) changeOf(d *draft.Draft) draftChange {
	w := configs.TextsIn(v.Words)
	c := draftChange{draft: d, request: config.PublishRequest{Key: d.Key, Content: d.Content, IfRevision: d.BaseRevision}}
	now := v.Published(d.Key)
	if now != nil {
		c.before = v.Secrets.HideEntry(now).Content
		c.request.Attributes, c.request.Content = now.Attributes, withLineEnds(d.Content, now.Content)
	}
	own := configview.DraftAttributes(d)
	if own.Type == "" {
		own.Type = string(format.Detect(d.Key.DataID, d.Content))
	}
	c.request.Copy(configview.Edited, &own)
	c.attributes = v.changedAttributes(now, &c.request.Attributes)
	switch {
	case now != nil && now.Opaque():
		c.problem = w.ReplaceEncrypted
	case page.RevisionOf(now) != d.BaseRevision, len(bytes.TrimSpace(d.Content)) == 0, len(textview.ConflictMarks(d.Content)) > 0,
		textview.HasErrors(textview.Problems(v.Request, own.Type, d.Key, d.Content)):
		c.problem = w.DraftProblem
	}
	return c
}

// changedAttributes describes how `after` differs from the attributes of `now`, the published configuration. `now`
// is nil for a new configuration.
func (v *view) changedAttributes(now *config.Entry, after *config.Attributes) (list []string) {
	var before config.Attributes
	if now != nil {
		before = now.Attributes
	}
	pairs := configview.AttributePairs(v.Words, &before, after)
	if now != nil {
		pairs = append(pairs, [3]string{v.Words.Parts.Type, config.KnownType(before.Type), config.KnownType(after.Type)})
	}
	for _, p := range pairs {
		switch {
		case p[1] == p[2]:
		case p[1] == "":
			list = append(list, p[0]+": "+textview.Short(p[2]))
		default:
			list = append(list, p[0]+": "+textview.Short(p[1])+" → "+cmp.Or(textview.Short(p[2]), "–"))
		}
	}
	return list
}

// withLineEnds converts content to the line endings of the published content. Drafts have LF, because browsers
// normalize line endings in forms.
func withLineEnds(content, published []byte) []byte {
	n := bytes.Count(published, []byte("\r\n"))
	if n == 0 || n != bytes.Count(published, []byte("\n")) || n != bytes.Count(published, []byte("\r")) {
		return content
	}
	return bytes.ReplaceAll(content, []byte("\n"), []byte("\r\n"))
}

// publishDrafts shows the user's drafts in a namespace and publishes the selected ones as one change.
func (v *view) publishDrafts() error {
	w := configs.TextsIn(v.Words)
	if !v.Access().SeesNamespace(v.Namespace) {
		return v.RequireRead(auth.Resource{Namespace: v.Namespace, Kind: auth.Configs})
	}
	all, err := v.draftChanges()
	switch {
	case err != nil:
		return err
	case !v.IsWrite():
		return v.showDrafts(fiber.StatusOK, all, "")
	case !confirm.Given(v.Request, v.Namespace):
		return v.showDrafts(fiber.StatusBadRequest, all, i18n.Fill(w.ConfirmMismatch, v.NamespaceName(v.Namespace)))
	}
	taken := v.Values("take")
	var requests []config.PublishRequest
	for i := range all {
		c := &all[i]
		if c.problem != "" || !slices.Contains(taken, c.id()) {
			continue
		}
		c.request.Note = config.Note{Comment: strings.TrimSpace(v.Ctx.FormValue("comment"))}
		if err := v.Configs.Check(c.request); err != nil {
			return v.showDrafts(fiber.StatusBadRequest, all, c.draft.Key.DataID+": "+v.ErrorText(err))
		}
		requests = append(requests, c.request)
	}
	switch {
	case len(requests) < len(taken): // a draft or a configuration has changed since the review
		return v.showDrafts(fiber.StatusConflict, all, w.ReplaceStale)
	case len(requests) == 0:
		return v.showDrafts(fiber.StatusBadRequest, all, w.NoneSelected)
	}
	if v.asksApproval(requests) {
		if err := v.askTogether(requests); err != nil {
			return v.refuse(err, w.ReplaceStale, func(problem string) error { return v.showDrafts(fiber.StatusConflict, all, problem) })
		}
		v.dropDrafts(all, requests)
		return nil
	}
	done, err := v.publishTogether(requests)
	if done == 0 && err != nil {
		return v.refuse(err, w.ReplaceStale, func(problem string) error { return v.showDrafts(fiber.StatusConflict, all, problem) })
	}
	v.dropDrafts(all, requests[:done])
	return v.finish(v.backToListURL(), i18n.Fill(w.Replaced, v.Count(done)), err)
}

// dropDrafts deletes the drafts whose changes were published. It keeps a draft if another browser tab has saved it
// again in the meantime.
func (v *view) dropDrafts(all []draftChange, published []config.PublishRequest) {
	versions := make(map[config.Key]uint64, len(all))
	for i := range all {
		versions[all[i].draft.Key] = all[i].draft.Version
	}
	for i := range published {
		k := published[i].Key
		if own := configview.OwnDraft(v.Request, k); own == nil || own.Version != versions[k] {
			continue
		}
		if err := v.Drafts.Drop(v.Ctx.UserContext(), v.User.Name, k); err != nil {
			v.Log.Warn("delete published draft failed", "key", k.String(), "error", err)
		}
	}
}

func (v *view) showDrafts(status int, all []draftChange, problem string) error {
	w := configs.TextsIn(v.Words)
	m := configs.Replace{Selection: v.selectionPage(v.draftsURL(), w.DraftsTitle, w.DraftsTitle, 1), Drafts: true}
	if m.Problem = problem; len(all) == 0 {
		m.Omitted = w.DraftsNone
	}
	m.Confirm = confirm.Field(v.Request, v.Namespace)
	m.Comment = components.Field{Name: "comment", Label: w.ReplaceComment, Value: v.Ctx.FormValue("comment"), MaxLength: strconv.Itoa(config.MaxComment)}
	taken := v.Values("take")
	left := textview.MaxDiffRows
	for i := range all {
		c := &all[i]
		row := configs.Replacement{SelectedRow: v.selectionRow(c.draft.Key), Problem: c.problem, Matches: strings.Join(append([]string{v.Moment(c.draft.SavedMs).Relative}, c.attributes...), " · ")}
		if row.Href = page.PathEdit + page.KeyQuery(c.draft.Key); c.problem == "" {
			row.CheckboxValue, row.Checked = c.id(), !v.IsWrite() || slices.Contains(taken, c.id())
		}
		files := textview.Files{Address: v.draftsURL(), Name: c.draft.Key.DataID, Number: i + 1}
		if left > 0 || files.Requested(v.Request) {
			before, after := textview.Side{Name: c.draft.Key.DataID, Content: c.before}, textview.Side{Name: w.Draft, Content: c.request.Content}
			row.Diff, _ = textview.DifferenceOf(v.Request, before, after, textview.Options{Type: c.request.Type, Files: files})
		} else {
			row.Diff.Message = v.Words.Parts.DiffCut
			files.Offer(v.Request, &row.Diff, true)
		}
		textview.Limit(&row.Diff, &left)
		m.Changes = append(m.Changes, row)
	}
	return v.RenderStatus(status, configs.ReplacePage(m))
}
