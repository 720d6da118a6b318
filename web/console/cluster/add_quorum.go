package cluster

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/quorum"
	views "github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// growth has the facts that decide how a new node changes the fault tolerance.
type growth struct {
	now quorum.Count
	// hasJoined means that `now` already includes the new node.
	hasJoined bool
	// replacesVoter means that a voter of `now` is removed once the new node has joined. isOldUp is the state of that voter.
	replacesVoter, isOldUp bool
	// leavesFirst means that the leader removes that voter before the new node gets its vote.
	leavesFirst bool
}

// describe returns the sentence and the table rows that say how the fault tolerance changes.
func (g growth) describe(f *page.Format) (text string, rows []views.QuorumRow) {
	w := views.AddTextsIn(f.Words)
	stage := func(name string, c quorum.Count) {
		rows = append(rows, views.QuorumRow{
			Stage: name, Members: f.Count(c.Voters), Up: f.Count(c.Up), Needed: f.Count(c.Needed()), Tolerated: f.Count(c.Tolerance()),
		})
	}
	say := func(text string, c quorum.Count) string {
		return i18n.Fill(text, f.Count(c.Voters), f.Count(c.Needed()), f.Count(c.Tolerance()))
	}
	stage(w.Now, g.now)
	joined := g.now.WithNewVoter()
	if g.hasJoined {
		joined = g.now
	}
	switch {
	case !g.now.HasQuorum():
		return w.ChangesNone, rows
	case g.replacesVoter && g.leavesFirst && !g.hasJoined:
		after := joined.WithoutVoter(g.isOldUp)
		stage(w.After, after)
		return say(w.ChangesMore, after), rows
	case g.replacesVoter:
		if !g.hasJoined {
			stage(w.Both, joined)
		}
		stage(w.After, joined.WithoutVoter(g.isOldUp))
		return say(w.ChangesReplace, joined), rows
	case g.hasJoined:
		return say(w.ChangesDone, joined), rows
	}
	stage(w.OneMore, joined)
	stage(w.TwoMore, joined.WithNewVoter())
	switch {
	case joined.Tolerance() > g.now.Tolerance():
		return say(w.ChangesMore, joined), rows
	case g.now.Up < g.now.Voters:
		return say(w.ChangesRises, joined), rows
	}
	return say(w.ChangesSame, joined), rows
}

// addQuorum shows how the new node changes the quorum, and warns if members are down.
func (v *view) addQuorum(m *views.AddNode, j *addition) {
	w := views.AddTextsIn(v.Words)
	if j.Here.Database != "" {
		m.Changes = w.ChangesShared
		return
	}
	g := growth{now: j.Count(), hasJoined: j.hasJoined()}
	if j.old != nil {
		g.replacesVoter, g.isOldUp, g.leavesFirst = slices.Contains(j.Voters, j.oldID), j.IsUp(j.oldID), j.inheritedName() != ""
	}
	m.Changes, m.QuorumRows = g.describe(&v.Format)
	if !g.now.HasQuorum() {
		m.Alerts = append(m.Alerts, i18n.Fill(w.NoMajority, v.Count(g.now.Up), v.Count(g.now.Voters), v.Count(g.now.Needed())))
		return
	}
	for i := range j.Answers {
		if a := &j.Answers[i]; a.Err != nil && a.ID != j.oldID && slices.Contains(j.Voters, a.ID) {
			m.Alerts = append(m.Alerts, i18n.Fill(w.Missing, a.DisplayName()))
		}
	}
}
