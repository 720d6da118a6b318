// Package cluster contains the views of the cluster pages.
package cluster

import (
	"strings"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Model is the model of the cluster page.
type Model struct {
	layout.Page
	Texts    *Texts
	Headline Headline
	Outages  []Outage
	Problems []Problem
	Nodes    []Node
	Charts   Charts
	Wall     Wall
	// Runbook links to the instructions for ending an outage. Add links to the page that adds a node, and is only set for
	// administrators.
	Runbook, Add components.Tab
}

// Headline is the summary at the top of the cluster page: Title names the cluster's state, and Text explains the
// consequences. Kind is Healthy, Degraded or Down.
type Headline struct{ Kind, Title, Text string }

// title splits the headline into its plain beginning and the words that are red.
func (m *Model) title() (plain, red string) {
	switch {
	case m.Headline.Kind == Down:
		return "", m.Headline.Title
	case m.Headline.Title == m.Texts.IsDegraded:
		plain, _ = strings.CutSuffix(m.Headline.Title, m.Charts.Texts.Degraded)
		return plain, m.Headline.Title[len(plain):]
	}
	return m.Headline.Title, ""
}

// meaning splits the text below the headline into its plain beginning and the warning at its end.
func (m *Model) meaning() (plain, warning string) {
	plain, _ = strings.CutSuffix(m.Headline.Text, m.Texts.AtRisk)
	return plain, m.Headline.Text[len(plain):]
}

// Wall is the dashboard's mode for screens on a wall. Switch enters or leaves it.
type Wall struct {
	IsOn   bool
	Switch components.Tab
}

// Outage is the card of a node that is down. Replace is only set if the user can replace the node.
type Outage struct {
	Title, Text string
	Replace     components.Tab
}

// Problem is a finding, with the steps that fix it.
type Problem struct {
	Text, Fix string
	IsError   bool
	// Runbook links to the instructions that Fix refers to, if any.
	Runbook components.Tab
}

// Backups is the page with the backups, the support bundle and the encryption.
type Backups struct {
	layout.Page
	Answer                      []components.State
	Backup, Support             string // the addresses of the downloads
	BackupManual, SupportManual components.Tab
	Encryption                  Encryption
	Files                       BackupFiles
}

// Encryption describes the encryption of stored contents. Rotate is the dialog that rotates the key, and is nil if the
// server has no master key.
type Encryption struct {
	Manual components.Tab
	State  string
	Rotate *components.Confirm
}

// Values of Health.Kind. They are also valid values of components.State.Kind.
const (
	Healthy  = "good"
	Degraded = "wait"
	Down     = "bad"
)

// Health is the health of the server, with the reason and the consequences.
type Health struct {
	// State is the display name of Kind. Cause is the reason for the state, "" for none. Separator is the
	// text between State and Cause.
	Kind, State, Separator, Cause string
	// Text explains the consequences, "" for none.
	Text string
}

// Title returns the state, followed by its cause if there is one.
func (h Health) Title() string {
	if h.Cause == "" {
		return h.State
	}
	return h.State + h.Separator + h.Cause
}

// Member is the state of a node in a few words.
type Member struct {
	ID, Name, Role string
	// Number is the node's position, starting at 1, among the members sorted by name. It identifies the node's lines in
	// the charts.
	Number int
	Leader bool
	State  components.State
	// Reason briefly explains the node's state. For says how long the node has been in this state, and Since when the
	// state began. Each can be "".
	Reason, For, Since string
	SinceMs            int64
}

// Node is the row of a cluster member. Its details and actions are collapsed. A former member has no State.
type Node struct {
	Member
	// Status is the node's role, or what is wrong with it.
	Status string
	// Uptime ends the row, unless Lag says how far the node is behind the leader. Both are "" if it doesn't respond.
	Uptime, Lag string
	Facts       []components.Fact
	// Actions contains the confirmation dialogs of the possible operations. Replace links to the page for
	// replacing the node. It is only set for administrators.
	Actions []components.Confirm
	Replace components.Tab
}

func (n *Node) pearl() string {
	switch n.State.Kind {
	case Healthy:
		return components.Healthy
	case Down:
		return components.Failing
	}
	return components.Offline
}
