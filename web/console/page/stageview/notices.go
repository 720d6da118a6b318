package stageview

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const (
	// noticeTimeout limits how long a page waits for what it only mentions.
	noticeTimeout = time.Second
	// maxSteps limits the pairs of stages that a page compares, and maxListed the changes and keys that it names for each.
	maxSteps  = 8
	maxListed = 3
)

// Overview returns the newest pending changes into and out of a namespace, or of all for "". It is nil if there are none.
func Overview(ctx context.Context, r *page.Request, namespace string) templ.Component {
	ctx, cancel := r.WithTimeout(ctx, noticeTimeout)
	defer cancel()
	w := views.TextsIn(r.Words)
	var list []views.Summary
	unknown := ""
	steps := stepsOf(r, namespace)
	for _, to := range steps[:min(len(steps), maxSteps)] {
		d, err := r.Ops.Stages.Compare(ctx, r.Caller(), ops.PendingQuery{From: to.Previous, To: to.Stage, Quick: true})
		from := r.Ops.Stages.Name(to.Previous)
		if errors.Is(err, ops.ErrTooManyFiles) {
			compare := components.Tab{Text: w.ViewPending, Href: page.PendingURL(to.Previous, to.Stage)}
			list = append(list, views.Summary{Title: i18n.Fill(w.TooManyFiles, from, to.Name), All: compare})
			continue
		}
		if err != nil {
			unknown = w.TimedOut
			continue
		}
		s := Step{Request: r, From: to.Previous, To: to.Stage, MaxFiles: 1, MaxKeys: maxListed}
		list = s.appendSummary(list, d.OpenByChange(), promotion.Pending, i18n.Fill(w.NotYet, from, to.Name))
		list = s.appendSummary(list, d.ByChange(promotion.HotFix), promotion.HotFix, i18n.Fill(w.HotFixes, to.Name, from))
	}
	if len(steps) > maxSteps && list != nil {
		unknown = cmp.Or(unknown, i18n.Fill(w.MoreStages, r.Count(len(steps)-maxSteps)))
	}
	if list == nil && unknown == "" {
		return nil
	}
	return views.Overview(r.Words, list, unknown)
}

// stepsOf returns the stages whose pending changes concern a namespace, the last stage first.
func stepsOf(r *page.Request, namespace string) []ops.StageInfo {
	all := r.Ops.Stages.List(r.Caller())
	all = append(all, Within(r, cmp.Or(namespace, r.Namespace))...)
	all = slices.DeleteFunc(all, func(s ops.StageInfo) bool {
		isOther := namespace != "" && s.Namespace != namespace && s.Previous.Namespace != namespace
		return s.Previous == (stages.Stage{}) || isOther || !Views(r, s.Stage) || !Views(r, s.Previous)
	})
	slices.Reverse(all)
	return all
}

// Within returns the stages that share a namespace.
func Within(r *page.Request, namespace string) []ops.StageInfo {
	return slices.DeleteFunc(r.Ops.Stages.In(r.Caller(), namespace), func(s ops.StageInfo) bool { return s.Word == "" })
}

// Views reports whether the user may view any configuration of a stage.
func Views(r *page.Request, s stages.Stage) bool {
	return r.Caller().MaySome(auth.View, auth.Resource{Namespace: s.Namespace, Kind: auth.Configs})
}

func (s *Step) appendSummary(list []views.Summary, changes []ops.PendingChange, state promotion.State, title string) []views.Summary {
	if len(changes) == 0 {
		return list
	}
	m := views.Summary{Title: title}
	if len(changes) > maxListed {
		m.All = components.Tab{Text: i18n.Fill(views.TextsIn(s.Words).ViewAll, s.Count(len(changes))), Href: page.PendingURL(s.From, s.To)}
	}
	for i := range changes[:min(len(changes), maxListed)] {
		m.Changes = append(m.Changes, s.Change(&changes[i], state))
	}
	return append(list, m)
}

// Notices returns the lines about the changes that a configuration has and its neighbors lack, and the reverse.
func Notices(r *page.Request, k config.Key) templ.Component {
	ctx, cancel := r.WithTimeout(r.Ctx.UserContext(), noticeTimeout)
	defer cancel()
	w := views.TextsIn(r.Words)
	own, previous, next := r.Neighbors(k)
	var list []views.Notice
	failed := false
	add := func(from, to *ops.Counterpart, text string) {
		if from.Config == nil {
			return
		}
		d, err := r.Ops.Stages.Compare(ctx, r.Caller(), ops.PendingQuery{From: from.Stage, To: to.Stage, Files: []config.Key{from.Key}})
		if err != nil || len(d.Files) == 0 {
			failed = failed || err != nil
			return
		}
		keys := slices.DeleteFunc(slices.Clone(d.Files[0].Keys), func(k ops.KeyDifference) bool { return !k.IsOpen() })
		if len(keys) == 0 {
			return
		}
		n := views.Notice{Text: text, Keys: keyNames(&d.Files[0], keys)}
		if r.CanWrite(auth.OfConfig(to.Key)) {
			n.Links = []components.Tab{{Text: w.Promote, Href: page.PromoteURL(from.Stage, to.Stage, "file", page.RowID(from.Key))}}
		}
		n.Links = append(n.Links, components.Tab{Text: w.ViewKeys, Href: page.ConfigURL(k, page.TabKeys)})
		list = append(list, n)
	}
	for _, to := range next[:min(len(next), maxSteps)] {
		add(own, to, i18n.Fill(w.NoticeNext, to.Name))
		if to.Config != nil {
			add(to, own, i18n.Fill(w.NoticeFixed, to.Name))
		}
	}
	if previous != nil && previous.Config != nil {
		add(previous, own, i18n.Fill(w.NoticePrevious, previous.Name))
		add(own, previous, i18n.Fill(w.NoticeBack, previous.Name))
	}
	if failed {
		list = append(list, views.Notice{Text: w.TimedOut})
	}
	return views.Notices(list)
}

func keyNames(f *ops.FileDifferences, keys []ops.KeyDifference) string {
	if f.Target == nil || keys[0].ID == "" {
		return f.Source.Key.DataID
	}
	var names []string
	for i := range keys[:min(len(keys), maxListed)] {
		names = append(names, textview.Short(keys[i].Key))
	}
	if len(keys) > maxListed {
		names = append(names, "…")
	}
	return strings.Join(names, ", ")
}

// Origin describes where a change came from, nil if it wasn't promoted.
func Origin(r *page.Request, of config.Origin) (*views.Origin, error) {
	o, err := r.Ops.Stages.Origin(r.Ctx.UserContext(), r.Caller(), of)
	if o == nil {
		return nil, err
	}
	w := views.TextsIn(r.Words)
	m := &views.Origin{From: i18n.Fill(w.OriginFrom, o.Stage), Since: w.OriginUnknown}
	if o.Stage == "" {
		m.From = w.OriginHidden
	}
	c := o.Change
	if c == nil {
		return m, nil
	}
	m.Source = components.Tab{Text: o.Key.DataID + " · " + r.Subject(c.User, c.IP), Href: VersionURL(&c.Version)}
	m.Comment = textview.Short(c.Comment)
	m.Since = w.OriginSince
	m.Time = r.Moment(c.AtMs)
	if stage := configview.PhaseState(r, o.Progress.Phase); stage.Text != "" {
		stage.Text = i18n.Fill(w.OriginState, o.Stage, stage.Text)
		m.Outcome = append(m.Outcome, stage)
	}
	m.Outcome = append(m.Outcome, clientsOf(r, o))
	switch {
	case c.Incident != "":
		m.Outcome = append(m.Outcome, components.State{Kind: "bad", Text: w.Incident})
	case !c.Unchecked:
		m.Outcome = append(m.Outcome, components.State{Kind: "good", Text: w.NoIncident})
	}
	return m, nil
}

func clientsOf(r *page.Request, o *ops.PromotionOrigin) components.State {
	w := views.TextsIn(r.Words)
	at := slices.IndexFunc(o.Progress.Files, func(f ops.Reach) bool { return f.Key == o.Key })
	switch {
	case at < 0, o.Progress.Incomplete:
		return components.State{Kind: "off", Text: w.OriginClientsUnknown}
	case o.Progress.Files[at].Clients == 0:
		return components.State{Kind: "warn", Text: w.OriginNoClients}
	}
	reach := o.Progress.Files[at]
	state := components.State{Kind: "good", Text: i18n.Fill(w.OriginClients, r.Count(reach.Have), r.Count(reach.Clients))}
	if reach.Have < reach.Clients {
		state.Kind = "wait"
	}
	return state
}
