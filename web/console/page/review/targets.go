package review

import (
	"cmp"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

// PathResult is the page that says what became of each namespace of a review. ShowResult serves it.
const PathResult = page.PathConfigs + "/result"

// resultLife is how long that page can be loaded again.
const resultLife = 8 * time.Hour

// outcome is what became of some files of one namespace.
type outcome struct {
	Namespace, Names string
	State            ops.TargetState
	Request          uint64
	Reason           string
	// Rollout is a file of the rollout that has started, nil for none.
	Rollout *config.Key
}

// result is what the page at PathResult shows.
type result struct {
	Heading, Back, Set string
	Outcomes           []outcome
}

// refused returns the files that can't be written.
func (r *Review) refused() []File {
	return slices.DeleteFunc(slices.Clone(r.Files), func(f File) bool { return f.Problem == "" })
}

// spreads reports whether the files can have different results: they and the refused ones are in several namespaces, or the
// review promises one change and leaves some out.
func (r *Review) spreads(files []File) bool {
	isPartial := r.Atomic && !r.ExpectsRefusals && len(r.refused()) > 0
	isWide := len(namespacesOf(append(r.refused(), files...))) > 1
	return isPartial || isWide
}

// writePerNamespace publishes or requests the files as each namespace requires. Unless all are published, it leads to the
// result.
func (r *Review) writePerNamespace(files []File, w Writer) error {
	d := &r.Decision
	done, err := r.Ops.Configs.ApplyPerNamespace(r.Ctx.UserContext(), r.Caller(), ops.Spread{
		Changes: Changes(files), Title: cmp.Or(d.Comment, r.Summary), PublishMs: d.PublishMs, SkipApproval: !d.Asks, Atomic: r.Atomic,
	})
	if err != nil {
		return err
	}
	var results []TargetResult
	for _, t := range done.Targets {
		own := TargetResult{Namespace: t.Namespace, State: t.State, Request: t.Request}
		for _, at := range t.Changes {
			f := files[at]
			f.Plan = done.Rows[at]
			own.Files = append(own.Files, f)
		}
		if t.Err != nil {
			own.Reason = r.ErrorText(t.Err)
		}
		if t.Request != 0 && w.Requested != nil {
			w.Requested(own.Files)
		}
		results = append(results, own)
	}
	for _, f := range r.refused() {
		results = append(results, TargetResult{Namespace: f.Change.Key.Namespace, Files: []File{f}, State: ops.TargetRefused, Reason: f.Problem})
	}
	return r.FinishTargets(results, done.Set, w.done)
}

// TargetResult is the result of a write in one of its target namespaces: for example, the files were published, submitted
// for approval or refused.
type TargetResult struct {
	Namespace string
	// Files are the files for this namespace. The field Plan of each file has the result of writing it.
	Files   []File
	State   ops.TargetState
	Request uint64
	// Reason says why the write has failed in this namespace. It is "" after a success.
	Reason string
}

// FinishTargets redirects the user after a write to several namespaces. `done` gets the written files, and returns the next
// page and its message. If `done` names no page, or the files weren't published in every namespace, the user gets a page
// with the result for each namespace instead.
func (r *Review) FinishTargets(results []TargetResult, set string, done func(written []File) (to, message string)) error {
	out := result{Heading: r.Heading, Back: r.Back, Set: set}
	var written []File
	for _, t := range results {
		o := outcome{Namespace: t.Namespace, Names: Names(t.Files), State: t.State, Request: t.Request, Reason: t.Reason}
		for _, f := range t.Files {
			if f.Plan.Revision != 0 && t.State != ops.TargetRefused {
				written = append(written, f)
			}
			if f.Plan.Rollout != "" && o.Rollout == nil {
				o.Rollout = &f.Change.Key
			}
		}
		out.Outcomes = append(out.Outcomes, o)
	}
	to, message := done(written)
	isOpen := func(o outcome) bool { return o.State != ops.TargetPublished || o.Reason != "" }
	if to != "" && !slices.ContainsFunc(out.Outcomes, isOpen) {
		return r.DoneWith(to, r.withUndo(page.Flash{Text: message}, set))
	}
	id := page.NewSecret()
	encoded, _ := json.Marshal(out) // strings and numbers can't fail
	if err := r.Stash("result/"+id, encoded, resultLife); err != nil {
		return out.show(r.Request) // the changes are made, so their result must not be lost
	}
	return r.Redirect(PathResult + "?id=" + url.QueryEscape(id))
}

// withUndo adds the button that undoes a change set, if that has all changes.
func (r *Review) withUndo(f page.Flash, set string) page.Flash {
	if r.Atomic && set != "" {
		f.To = page.PathChangeSet
		f.Undo = []layout.Field{{Name: "set", Value: set}}
	}
	return f
}

// ShowResult serves PathResult.
func ShowResult(r *page.Request) error {
	encoded, err := r.Stashed("result/" + r.Value("id"))
	if err != nil {
		return err
	}
	var out result
	if json.Unmarshal(encoded, &out) != nil {
		return Expired(r, page.PathActivity)
	}
	return out.show(r)
}

func (out *result) show(r *page.Request) error {
	w := publish.ManyTextsIn(r.Words)
	m := publish.Result{Page: r.Frame(w.Result, page.PathConfigs), Heading: out.Heading, Back: out.Back, Set: out.Set, UndoAction: page.PathChangeSet}
	var counts []string
	for _, kind := range []struct {
		state             ops.TargetState
		tone, name, count string
	}{
		{ops.TargetUnknown, "warn", w.Unknown, w.CountUnknown},
		{ops.TargetRefused, "bad", w.Refused, w.CountRefused},
		{ops.TargetRequested, "wait", w.Requested, w.CountRequested},
		{ops.TargetScheduled, "wait", w.Scheduled, w.CountScheduled},
		{ops.TargetStarted, "wait", w.Started, w.CountStarted},
		{ops.TargetPublished, "good", w.Published, w.CountPublished},
	} {
		before := len(m.Rows)
		for _, o := range out.Outcomes {
			if o.State == kind.state {
				m.Rows = append(m.Rows, o.row(r, components.State{Kind: kind.tone, Text: kind.name}))
			}
		}
		if n := len(m.Rows) - before; n > 0 {
			counts = append(counts, i18n.Fill(kind.count, r.Count(n)))
		}
	}
	slices.Reverse(counts)
	m.Summary = strings.Join(counts, " · ")
	changes, _, _ := r.Ops.Configs.OfSet(r.Ctx.UserContext(), r.Caller(), m.Set) // the result matters more than its outcome
	models, _ := outcomeview.OfChanges(r, [][]ops.Version{slices.DeleteFunc(changes, func(v ops.Version) bool { return v.GrayName != "" && v.Op == config.OpDelete })})
	m.Outcome = models[0]
	return r.Render(publish.ResultPage(m))
}

func (o *outcome) row(r *page.Request, state components.State) publish.ResultRow {
	row := publish.ResultRow{Namespace: r.NamespaceItem(o.Namespace, r.NamespaceName(o.Namespace), page.PathConfigs), Names: o.Names, State: state, Reason: o.Reason}
	if o.Request != 0 {
		text := i18n.Fill(publish.ManyTextsIn(r.Words).Request, strconv.FormatUint(o.Request, 10))
		row.Link = components.Tab{Href: page.RequestURL(o.Request), Text: text}
	}
	if o.Rollout != nil {
		row.Link = components.Tab{Href: page.ConfigURL(*o.Rollout, page.TabContent), Text: publish.ManyTextsIn(r.Words).ViewRollout}
	}
	return row
}
