package undo

import (
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/undo"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// maxLater is the number of reverted changes that a file lists.
const maxLater = 20

// frame completes the parts of the review that need no plan.
func (v *view) frame() {
	v.Back = page.ListURL(v.Namespace, "", false)
	v.Crumbs = []components.Crumb{{Href: v.Back, Text: v.NamespaceName(v.Namespace)}}
	query := url.Values{}
	for _, field := range v.Hidden {
		query.Set(field[0], field[1])
	}
	v.Address = page.AddQuery(v.Action, query.Encode())
	if v.Action == page.PathRollBack {
		v.choice.Texts = v.w
		v.choice.Action = v.Action
		v.choice.Namespace = v.Namespace
		v.Intro = views.ChoiceView(v.choice)
	}
}

// addFiles adds a file to the review for each step.
func (v *view) addFiles() error {
	if k := v.back.Of.Key; k.DataID != "" {
		v.Back = page.ConfigURL(k, page.TabHistory)
		v.Crumbs = append(v.Crumbs, components.Crumb{Href: v.Back, Text: k.DataID})
		if v.back.Of.AtMs != 0 {
			v.Lead = v.describe(&v.back.Of)
		}
	}
	v.Empty = &components.Empty{Icon: "good", Title: v.w.Nothing, Text: v.w.NothingSince}
	if v.isUndo() {
		v.Empty.Text = v.w.NothingToUndo
	}
	planned, err := v.Ops.Configs.CheckRollback(v.Ctx.UserContext(), v.Caller(), v.back)
	for i := range planned {
		v.Files = append(v.Files, v.fileOf(&v.back.Steps[i], planned[i]))
	}
	return err
}

func (v *view) fileOf(s *ops.Reverse, plan ops.Row) review.File {
	f := review.File{Change: s.Change, Plan: plan, NoDiff: s.Conflict}
	f.Token = config.MD5([]byte(s.Token()))
	f.Checked = !s.CreatedLater
	if s.Conflict {
		f.Problem = v.w.NoMerge
		if to := v.mergeURL(s); to != "" {
			f.Problem = v.w.Conflict
			f.Fix = components.Tab{Href: to, Text: v.w.Resolve}
		}
		return f
	}
	f.Problem = configview.Refusal(v.Request, plan)
	switch {
	case s.Change.StopsCanary():
		name := s.Change.Gray.Name
		f.State = components.State{Kind: "warn", Text: v.stops(v.Item(s.Change.Key).Gray(name), rollout.Name(v.Words, name))}
	case s.Change.Remove && !v.isUndo():
		f.Notes = []string{v.w.CreatedLater}
	case plan.State == ops.Created:
		f.State = components.State{Kind: "good", Text: v.w.Recreates}
	}
	for _, g := range s.Stops {
		f.Notes = append(f.Notes, v.stops(g, rollout.Label(g.Name, g.Rule)))
	}
	if v.isUndo() {
		return f
	}
	for i := range s.Later[:min(len(s.Later), maxLater)] {
		f.Reverted = append(f.Reverted, v.describe(&s.Later[i]))
	}
	if n := len(s.Later) - maxLater; n > 0 {
		f.Reverted = append(f.Reverted, i18n.Fill(v.w.More, v.Count(n)))
	}
	return f
}

// stops says that a canary ends. g may be nil.
func (v *view) stops(g *ops.Canary, name string) string {
	if g != nil && v.Ops.Rollouts.IsGuarded(g) {
		return v.w.EndsRollout
	}
	return i18n.Fill(v.w.Stops, name)
}

// describe names a change with its author, comment and time.
func (v *view) describe(x *ops.Version) string {
	w := history.TextsIn(v.Words)
	name := i18n.Fill(w.Revision, page.RevisionName(x.Revision))
	if x.GrayName != "" {
		name = i18n.Fill(w.OfCanary, name, rollout.Name(v.Words, x.GrayName))
	}
	author, comment := rollout.Signature(v.Request, x)
	return strings.TrimSuffix(name+" · "+author+" · "+comment, " · ") + " · " + v.Moment(x.AtMs).Clock
}
