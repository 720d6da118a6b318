// Package cluster implements the console pages that show cluster nodes and add or remove them.
package cluster

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

// Section is the console section for the cluster.
var Section = page.Section{
	Path: page.PathCluster, Title: func(w *i18n.Words) string { return cluster.TextsIn(w).Title },
	Icon: "cluster", Key: "n", Access: page.Members, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathCluster, on((*view).show))
	r.Get(pathChart, on((*view).chart))
	r.Get(pathSeries, on((*view).series))
	admins := r.For(page.Admins)
	admins.Get(pathAddNode, on((*view).addNode))
	if hasRaft(&r.Deps) {
		admins.Post(pathTransferLeader, on((*view).transferLeader))
		admins.Post(pathRemoveMember, on((*view).removeMember))
	}
}

// hasRaft reports whether there are members to remove and a leader to change.
func hasRaft(d *page.Deps) bool {
	return d.Members != nil && !d.Settings.External()
}

type view struct{ *page.Request }

const (
	pathTransferLeader = page.PathCluster + "/transfer"
	pathRemoveMember   = page.PathCluster + "/remove"
	// operationTimeout is the timeout of membership and leadership changes.
	operationTimeout = 10 * time.Second
)

func (v *view) show() error {
	w := cluster.TextsIn(v.Words)
	s, err := clusterview.Recent(v.Request)
	if err != nil {
		return err
	}
	m := cluster.Model{
		Page: v.Frame(w.Title, page.PathCluster), Texts: w, Headline: headline(&v.Format, clusterview.ConditionOf(v.Request, s)),
		Nodes: v.nodes(s, clusterview.Members(v.Request, s)), Charts: v.charts(s), Wall: v.wall(),
	}
	m.Outages, m.Problems = v.problems(s, m.Nodes)
	m.Page.ShowsHealth = true
	if m.Headline.Kind == cluster.Down {
		m.Runbook = clusterview.RunbookLink(v.Request, runbookFor(s))
	}
	if v.IsAdmin() {
		if m.Add = (components.Tab{Href: pathAddNode, Text: cluster.AddTextsIn(v.Words).Add}); v.Members == nil {
			m.Add.Text = cluster.AddTextsIn(v.Words).Single
		}
	}
	return v.Render(cluster.Page(m))
}

// wall describes the dashboard's mode for screens on a wall. A wall always shows a period that ends now.
func (v *view) wall() cluster.Wall {
	w, selected := activity.TextsIn(v.Words), v.period()
	if v.Ctx.Query("wall") != "" && selected.isLive() {
		return cluster.Wall{IsOn: true, Switch: components.Tab{Href: page.PathCluster + selected.query(), Text: w.LeaveWall}}
	}
	live := period{name: cmp.Or(selected.name, defaultRange)}
	return cluster.Wall{Switch: components.Tab{Href: page.PathCluster + live.query("wall", "1"), Text: w.Wall}}
}

// problems returns the findings that the headline doesn't state. A node that is down gets a card. Other nodes with the same
// finding share a line.
func (v *view) problems(s *clusterview.State, rows []cluster.Node) (cards []cluster.Outage, list []cluster.Problem) {
	causes := slices.DeleteFunc(s.Causes(), func(f finding.Finding) bool { return f.External || isInHeadline(s, f) })
	cards, causes = v.outages(rows, causes)
	for _, f := range clusterview.MergeNodes(causes) {
		text := clusterview.Describe(v.Request, f)
		list = append(list, cluster.Problem{
			Text: text.Problem, Fix: text.Fix, IsError: f.Severity == finding.Error,
			Runbook: clusterview.RunbookLink(v.Request, clusterview.Runbook(f)),
		})
	}
	return cards, list
}

func isInHeadline(s *clusterview.State, f finding.Finding) bool {
	switch f.ID {
	case finding.NoQuorum.ID, finding.AtRisk.ID:
		return s.Up < len(s.Voters)
	case finding.Unreachable.ID: // its advice to remove the node needs a quorum
		return s.Responding < s.Needed
	case finding.NotReady.ID:
		return f.NodeID == s.Here.ID || s.Here.DatabaseDown != ""
	case finding.Removed.ID:
		return f.NodeID == s.Here.ID
	case finding.FolderUnusable.ID:
		return isWhyNotReady(s, f) && !s.IsLeaderless()
	}
	return false
}

// isWhyNotReady reports whether a finding has the reason why this node isn't ready.
func isWhyNotReady(s *clusterview.State, f finding.Finding) bool {
	return f.NodeID == s.Here.ID && s.Here.NotReady != "" && strings.Contains(f.EN.Problem, s.Here.NotReady)
}

// runbookFor returns the part of the manual for a node that refuses writes.
func runbookFor(s *clusterview.State) string {
	if f, found := s.FolderProblem(s.Here.ID); found && isWhyNotReady(s, f) {
		return clusterview.Runbook(f)
	}
	switch {
	case s.Here.DatabaseDown != "":
		return page.HelpDatabase
	case s.Responding < s.Needed:
		return page.HelpQuorum
	}
	return page.HelpRunbooks
}

// lastContact describes when the leader last had contact with a node.
func (v *view) lastContact(s *clusterview.State, id string) string {
	w := cluster.TextsIn(v.Words)
	if s.Leader != nil && s.Leader.ID == id {
		return w.Itself
	}
	if s.Leader != nil {
		for _, x := range s.Leader.Servers {
			if x.ID == id && x.ContactMs >= 0 {
				return i18n.Fill(w.ContactAgo, v.Words.Time.For(time.Duration(x.ContactMs)*time.Millisecond))
			}
		}
		return w.ContactNever
	}
	return w.ContactNoLeader
}

// checksum compares the configurations of a node with those of this node.
func (v *view) checksum(s *clusterview.State, a *clusterquery.Answer[clusterquery.Node]) string {
	w := cluster.TextsIn(v.Words)
	revision, same, found := s.Here.Sums.Compare(a.Value.Sums)
	sum := strconv.FormatUint(a.Value.Sums.Now.Sum, 16)
	switch {
	case !found:
		return sum + " · " + w.ChecksumOther
	case !same:
		return sum + " · " + i18n.Fill(w.ChecksumDiffers, v.Words.Number(int64(revision)))
	case a.Local:
		return sum
	}
	return sum + " · " + i18n.Fill(w.ChecksumSame, v.Words.Number(int64(revision)))
}

func (v *view) memberActions(s *clusterview.State, a *clusterquery.Answer[clusterquery.Node]) (list []components.Confirm) {
	if !hasRaft(&v.Deps) || !v.IsAdmin() || s.IsRemoved(s.Here.ID) {
		return nil
	}
	w := cluster.TextsIn(v.Words)
	if slices.Contains(s.Voters, a.ID) && s.IsUp(a.ID) && !a.Value.Leader && s.Leader != nil {
		list = append(list, components.Confirm{
			ID: "transfer-" + a.ID, NonDestructive: true, Action: pathTransferLeader, Button: w.Transfer,
			Title: i18n.Fill(w.TransferTitle, a.DisplayName()), Text: w.TransferText, Unaffected: w.TransferStays,
			Hidden: [][2]string{{"id", a.ID}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
		})
	}
	if len(s.Voters) > 1 && s.Leader != nil {
		list = append(list, v.removal(s, a))
	}
	return list
}

// millis formats µs as ms, with one decimal below 10 ms.
func millis(micros int64) string {
	if micros < 10_000 {
		return strconv.FormatFloat(float64(micros)/1000, 'f', 1, 64)
	}
	return strconv.FormatInt(micros/1000, 10)
}

// member returns the member named in the form and the state of the cluster. It returns a NotFound fault if
// there is no such member.
func (v *view) member() (id, name string, s *clusterview.State, err error) {
	if s, err = clusterview.Query(v.Request); err != nil {
		return "", "", nil, err
	}
	id = v.Ctx.FormValue("id")
	i := slices.IndexFunc(s.Answers, func(a clusterquery.Answer[clusterquery.Node]) bool { return a.ID == id })
	if i < 0 {
		return "", "", nil, fault.New(fault.NotFound, "%s", cluster.RemoveTextsIn(v.Words).Unknown)
	}
	return id, s.Answers[i].DisplayName(), s, nil
}

func (v *view) transferLeader() error {
	id, name, _, err := v.member()
	if err != nil {
		return err
	}
	op, err := v.Ops.Nodes.Operate(v.Caller())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(v.Ctx.UserContext(), operationTimeout)
	defer cancel()
	if err := op.Transfer(ctx, id); err != nil {
		return err
	}
	v.Log.Info("leadership transferred", "to", name, "id", id, "user", v.User.Name)
	return v.Done(page.PathCluster, i18n.Fill(cluster.TextsIn(v.Words).Transferred, name), "")
}
