package stageview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	fileviews "github.com/nacre-server/nacre/views/config"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const (
	// noticeTimeout limits how long a page waits for what it only mentions.
	noticeTimeout = time.Second
	// maxSteps limits the pairs of stages that a page compares, and maxListed the keys that it names for each.
	maxSteps  = 8
	maxListed = 3
)

// Within returns the stages that share a namespace.
func Within(r *page.Request, namespace string) []ops.StageInfo {
	return slices.DeleteFunc(r.Ops.Stages.In(r.Caller(), namespace), func(s ops.StageInfo) bool { return s.Word == "" })
}

// Views reports whether the user may view any configuration of a stage.
func Views(r *page.Request, s stages.Stage) bool {
	return r.Caller().MaySome(auth.View, auth.Resource{Namespace: s.Namespace, Kind: auth.Configs})
}

// Notices returns the lines about the changes that a configuration has and its neighbors lack, and the reverse.
func Notices(r *page.Request, k config.Key) []fileviews.Notice {
	ctx, cancel := r.WithTimeout(r.Ctx.UserContext(), noticeTimeout)
	defer cancel()
	w := views.TextsIn(r.Words)
	own, previous, next := r.Neighbors(k)
	var list []fileviews.Notice
	failed := false
	add := func(from, to *ops.Counterpart, text string) {
		if from.Config == nil {
			return
		}
		d, err := r.Promotions.Compare(ctx, r.Caller(), promote.PendingQuery{From: from.Stage, To: to.Stage, Files: []config.Key{from.Key}})
		if err != nil || len(d.Files) == 0 {
			failed = failed || err != nil
			return
		}
		keys := slices.DeleteFunc(slices.Clone(d.Files[0].Keys), func(k promote.KeyDifference) bool { return !k.IsOpen() })
		if len(keys) == 0 {
			return
		}
		n := fileviews.Notice{Text: text, Code: keyNames(&d.Files[0], keys)}
		if r.CanWrite(auth.OfConfig(to.Key)) {
			n.Action.Text = i18n.Fill(w.PromoteTo, to.Name)
			n.Action.Href = page.PromoteURL(from.Stage, to.Stage, "file", page.RowID(from.Key))
		}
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
		list = append(list, fileviews.Notice{Text: w.TimedOut})
	}
	return list
}

func keyNames(f *promote.FileDifferences, keys []promote.KeyDifference) string {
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
	case len(o.Progress.Missing) > 0:
		return components.State{Kind: "off", Text: r.AbsentNodes(o.Progress.Missing)}
	case at < 0:
		return components.State{Kind: "off", Text: w.OriginClientsUnknown}
	case o.Progress.Files[at].Clients == 0:
		readers := configview.ReadersOf(r, o.Key)[o.Key]
		return components.State{Kind: "warn", Text: cmp.Or(configview.InPlaceOfNoClients(r, readers), w.OriginNoClients)}
	}
	reach := o.Progress.Files[at]
	state := components.State{Kind: "good", Text: i18n.Fill(w.OriginClients, r.Count(reach.Have), r.Count(reach.Clients))}
	if reach.Have < reach.Clients {
		state.Kind = "wait"
	}
	return state
}
