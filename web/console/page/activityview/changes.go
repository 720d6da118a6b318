package activityview

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// maxSummarizedFiles is the size up to which a change set shows its keys.
const maxSummarizedFiles = 5

// authored returns the versions whose diffs show what the author of the change `x` has edited. Normally, these are
// x.Changes. For a change that is still a canary, it is only the canary's first version, because later steps of a canary
// don't change the content.
func authored(x *ops.ActivityRow) []ops.Version {
	if x.Stages != nil && x.Changes[0].GrayName != "" {
		return x.Stages[:1]
	}
	return x.Changes
}

// change returns the row of a change. One that went through a canary is shown as it began; its outcome says how far it came.
func (b builder) change(x *ops.ActivityRow) views.Row {
	r := b.files(x)
	first := &x.Changes[0]
	if x.Stages != nil {
		first = &x.Stages[0]
		author, comment := rollout.Signature(b.Request, first)
		// The row names the canary's author. If another user has promoted the canary to all clients, the row says
		// "changed" instead of "promoted", because the promotion is shown as a separate step with that user's name.
		if w := history.TextsIn(b.Words); r.Text == w.Promoted && x.Changes[0].User != first.User {
			r.Text = w.Changed
		}
		r.Author = author
		r.Comment = cmp.Or(comment, r.Comment)
	}
	r.ID = "change " + strconv.FormatInt(first.NID, 10)
	r.Changes = views.ChangeRange{BurstKey: x.BurstKey, Count: 1, First: x.NID, Last: x.NID}
	if first.Request != 0 {
		name := i18n.Fill(b.w.Request, strconv.FormatUint(first.Request, 10))
		r.Links = append(r.Links, views.Link{Href: page.RequestURL(first.Request), Text: b.w.ViewRequest})
		r.Summary = strings.TrimPrefix(r.Summary+" · "+name, " · ")
	}
	switch x.Phase {
	case ops.PhaseRolledBack, ops.PhaseStopped, ops.PhaseRollingOut, ops.PhasePaused: // the outcome says so
		r.Text = history.TextsIn(b.Words).Changed
	}
	if len(x.Stages) < 2 {
		return r
	}
	for _, v := range x.Stages[max(len(x.Stages)-maxMembers, 0):] {
		_, what := ChangeKind(b.Request, &v)
		author, comment := rollout.Signature(b.Request, &v)
		note := strings.TrimSuffix(b.Moment(v.AtMs).Clock+" · "+author+" · "+comment, " · ")
		r.Members = append(r.Members, views.Link{Href: b.versionLink(&v).Href, Text: what, Note: note})
	}
	return r
}

// addUndoLinks adds the links "Undo change" and "Restore this version" to the row `r`, if the user may write the file. A
// stopped canary gets no Undo. Restore is only offered for a published version of a single file that is no longer current.
func (b builder) addUndoLinks(r *views.Row, x *ops.ActivityRow) {
	v := &x.Changes[0]
	if !b.Caller().May(auth.Write, auth.OfConfig(v.Key)) {
		return
	}
	stopped := v.GrayName != "" && v.Op == config.OpDelete || x.Phase == ops.PhaseStopped
	if v.NID != 0 && !stopped {
		r.Undo = page.UndoURL(v.NID)
	}
	if len(x.Changes) > 1 {
		return
	}
	_, now := configview.CurrentBody(b.Item(v.Key), "")
	isCurrent := v.Live || v.Revision == now
	if v.GrayName == "" && v.Op != config.OpDelete && !isCurrent {
		r.Restore = page.PathRestore + page.KeyQuery(v.Key, "v", page.VersionID(v.Revision, ""))
	}
}

// files describes what a change does to its configurations.
func (b builder) files(x *ops.ActivityRow) views.Row {
	v, w := &x.Changes[0], history.TextsIn(b.Words)
	r := views.Row{Name: v.Key.DataID}
	r.Author, r.Comment = rollout.Signature(b.Request, v)
	plain := *v
	plain.From = 0 // only the history of a configuration has revisions
	r.Icon, r.Text = ChangeKind(b.Request, &plain)
	if from := v.Origin; from.DataID != "" {
		r.Icon, r.Text = "swap", i18n.Fill(b.w.PromotedFrom, b.NamespaceName(from.Namespace))
		if from.Namespace == v.Key.Namespace {
			r.Text = i18n.Fill(b.w.PromotedFrom, from.DataID)
		}
	} else if len(x.Changes) > 1 && v.Kind == "" {
		r.Icon, r.Text = "copy", w.SetChanged
	}
	if len(x.Changes) > 1 {
		if x.Stages != nil && v.GrayName != "" {
			v = &x.Stages[0]
		}
		r.Name = i18n.Fill(b.w.Configs, b.Count(len(x.Changes)))
		r.Links = []views.Link{{Href: page.PathChangeSet + "?" + url.Values{"set": {v.Set}}.Encode(), Text: b.w.ViewSet}}
		for i := range x.Changes[:min(len(x.Changes), maxMembers)] {
			_, what := ChangeKind(b.Request, &x.Changes[i])
			r.Members = append(r.Members, views.Link{Href: b.versionLink(&x.Changes[i]).Href, Text: x.Changes[i].Key.DataID, Note: what})
		}
		if more := len(x.Changes) - maxMembers; more > 0 {
			r.More = i18n.Fill(b.w.More, b.Count(more))
		}
		return r
	}
	if v.Key.Group != resource.DefaultGroup {
		r.Group = v.Key.Group
	}
	r.Links = []views.Link{b.versionLink(v)}
	if v.NID != 0 {
		r.Diff = page.PathChangeDiff + "?nid=" + strconv.FormatInt(authored(x)[0].NID, 10)
	}
	return r
}

func (b builder) versionLink(v *ops.Version) views.Link {
	if v.Op == config.OpDelete {
		return views.Link{Href: page.ConfigURL(v.Key, page.TabHistory), Text: b.w.ViewHistory}
	}
	return views.Link{Href: page.PathVersion + page.KeyQuery(v.Key, "v", page.VersionID(v.Revision, v.GrayName)), Text: b.w.ViewVersion}
}

// mayBeOutsideNames reports whether one of the words may be in a namespace's name or in the description of a change, such as "Deleted".
// The database doesn't find these words.
func (b builder) mayBeOutsideNames(words []string) bool {
	w := history.TextsIn(b.Words)
	known := outcomeview.NewVocabulary(b.Request,
		w.Published, w.Changed, w.Removed, w.Restored, w.Imported, w.Cloned, w.Promoted, w.Undone, w.Reverted, w.SetChanged,
		w.CanaryStarted, w.CanaryChanged, w.CanaryEnded, b.w.PromotedFrom, b.w.Configs, b.w.Request)
	return slices.ContainsFunc(words, known.MayHave)
}

// ChangeKind returns the icon and description of a change.
func ChangeKind(r *page.Request, x *ops.Version) (icon, text string) {
	w := history.TextsIn(r.Words)
	if r.Ops.Rollouts.Made(x) {
		own := publish.EvidenceTextsIn(r.Words)
		return "canary", map[string]string{config.OpInsert: own.Began, config.OpUpdate: own.Continued, config.OpDelete: own.Ended}[x.Op]
	}
	if x.GrayName != "" && (x.Kind == "" || x.Op == config.OpDelete) {
		return "canary", i18n.Fill(map[string]string{config.OpInsert: w.CanaryStarted, config.OpUpdate: w.CanaryChanged, config.OpDelete: w.CanaryEnded}[x.Op], rollout.Name(r.Words, x.GrayName))
	}
	kinds := map[string]string{
		config.NoteRestore: w.Restored, config.NoteImport: w.Imported, config.NoteClone: w.Cloned, config.NotePromote: w.Promoted, config.NoteUndo: w.Undone,
	}
	if x.Kind == config.NoteUndo && x.Set != "" {
		return "undo", w.Reverted
	}
	switch text = kinds[x.Kind]; {
	case text != "":
		if x.From != 0 {
			text += ", " + i18n.Fill(w.FromRevision, page.RevisionName(x.From))
		}
		return cmp.Or(map[string]string{config.NotePromote: "canary", config.NoteImport: "upload", config.NoteClone: "copy"}[x.Kind], "undo"), text
	case x.Op == config.OpDelete:
		return "deleted", w.Removed
	case x.Op == config.OpInsert:
		return "upload", w.Published
	}
	return "edit", w.Changed
}
