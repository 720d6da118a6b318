package page

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/quorum"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
)

// Condition contains the facts that determine the health of the server.
type Condition struct {
	// NotReady is the reason why this node isn't ready, "" if it is ready.
	NotReady string
	// ReadOnly means that it serves reads and discovery all the same.
	ReadOnly bool
	// RefusesReads means that it serves no configurations. It overrides ReadOnly and Leaderless.
	RefusesReads bool
	// Members is the number of voting members, 1 for a standalone server. Up is the number of those that can
	// store, vote and serve.
	Members, Up int
	// Removed means that this node was removed from its cluster.
	Removed bool
	// Leaderless reports whether the cluster has no leader.
	Leaderless bool
	// Database is the name of the MySQL database, "" with embedded storage.
	Database string
	// DatabaseLost means that every node responds, and none reaches the database.
	DatabaseLost bool
	// Problems lists problems that an operator should fix, but that don't stop writes.
	Problems []string
}

// Count returns the figures from which the quorum and the fault tolerance follow.
func (c Condition) Count() quorum.Count {
	return quorum.Count{Voters: c.Members, Up: c.Up, SharesDatabase: c.Database != ""}
}

// Health returns whether the server is healthy, degraded or down. All pages use it, so that they show the
// same state.
func (f *Format) Health(c Condition) cluster.Health {
	w := cluster.TextsIn(f.Words)
	h := cluster.Health{Kind: cluster.Degraded, State: w.Degraded, Separator: w.Separator}
	members := i18n.Fill(w.MembersUp, f.Count(c.Up), f.Count(c.Members))
	switch {
	case c.Removed:
		removed := cluster.RemoveTextsIn(f.Words)
		h.Kind, h.State, h.Text = cluster.Down, removed.State, removed.UseAnother+" "+removed.StopThis
		return h
	case c.RefusesReads:
		h.Kind, h.State = cluster.Down, w.Down
		h.Cause, h.Text = splitReason(c.NotReady)
		return h
	case c.Leaderless && !c.Count().HasQuorum():
		h.Kind, h.State = cluster.Down, w.Down
		h.Cause, h.Text = i18n.Fill(w.NoQuorum, members, f.Count(c.Count().Needed())), w.NoQuorumText
	case c.Leaderless:
		h.Cause, h.Text = cmp.Or(c.NotReady, w.NoLeader), w.NoLeaderText
	case c.NotReady != "":
		h.Kind, h.State = cluster.Down, w.Down
		h.Cause, h.Text = splitReason(c.NotReady)
	case c.Up < c.Members:
		if h.Cause = members; c.Count().Tolerance() == 0 {
			h.Text = w.AtRisk
		}
	case len(c.Problems) == 0:
		h.Kind, h.State = cluster.Healthy, w.Healthy
	}
	if h.Kind == cluster.Down && c.ReadOnly {
		h.State = w.ReadOnly
		h.Text = w.ReadOnlyText
		if _, details := splitReason(c.NotReady); details != "" && !c.Leaderless {
			h.Text = details + " " + h.Text
		}
	}
	return h
}

// splitReason returns the first phrase of a reason with several sentences, which must fit into a headline, and the rest.
func splitReason(reason string) (headline, details string) {
	end := strings.Index(reason, ". ")
	if end < 0 {
		return reason, ""
	}
	if colon := strings.Index(reason[:end], ": "); colon >= 0 {
		end = colon
	}
	details = reason[end+2:]
	first, size := utf8.DecodeRuneInString(details)
	return reason[:end], string(unicode.ToUpper(first)) + strings.TrimSuffix(details[size:], ".") + "."
}

// condition returns the server's condition from this node's local state, without querying other nodes.
func (d *Deps) condition() Condition {
	c := Condition{Members: 1, Up: 1}
	if err := d.Ready(); err != nil {
		c.NotReady = fault.TextOf(err)
		c.ReadOnly = d.ReadOnly()
		c.RefusesReads = d.RefusesReads()
	}
	if !d.Ops.Nodes.Clustered() {
		return c
	}
	n := d.Ops.Nodes.Readiness()
	if n.Database != "" {
		return c
	}
	for _, peer := range n.Reaches {
		if peer.OK && slices.Contains(n.Voters, peer.ID) {
			c.Up++
		}
	}
	c.Members, c.Leaderless, c.Removed = len(n.Voters), n.LeaderID == "", n.Removed && c.NotReady != ""
	return c
}

// notReady returns the warning shown on all pages if the server is down or this node isn't ready. Otherwise
// it returns "".
func (r *Request) notReady() string {
	c := r.condition()
	if h := r.Health(c); h.Kind == cluster.Down || c.NotReady != "" {
		return h.Title() + ". " + h.Text
	}
	return ""
}

// RestoreWait returns the reason if the server waits for a restore, and otherwise "".
func (r *Request) RestoreWait() string {
	if err := r.Ready(); fault.CodeOf(err) == backup.CodeAwaited {
		return r.FaultText(err)
	}
	if err := r.Ops.Backups.Doubt(); err != nil {
		return r.FaultText(err)
	}
	return ""
}
