// Package cluster contains the views of the cluster pages.
package cluster

import (
	"slices"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Model is the model of the cluster page.
type Model struct {
	layout.Page
	Texts    *Texts
	Headline Headline
	Problems []Problem
	Nodes    Nodes
	Charts   Charts
	// Runbook links to the instructions for ending an outage. Add links to the page that adds a node, and is only set for
	// administrators.
	Runbook, Add components.Tab
}

// Headline is the summary at the top of the cluster page: Title names the cluster's state, and Text explains the
// consequences. Kind is Healthy, Degraded or Down.
type Headline struct{ Kind, Title, Text string }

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

// Nodes is the table of cluster members.
type Nodes struct {
	// States and Lag report whether to show these columns. A healthy single node has no state to show, and nodes with an
	// external database have no lag.
	States, Lag bool
	// Availability is the heading of the column whose bars show when each node was up. It includes the time range of the bars.
	Availability string
	Rows         []Node
}

func (n *Nodes) columns(w *Texts) []components.Column {
	return slices.DeleteFunc([]components.Column{
		{Text: w.Node}, {Text: w.State, Omitted: !n.States}, {Text: n.Availability},
		{Text: w.Lag, Class: "number", Hint: w.LagNote, Omitted: !n.Lag}, {Text: w.Clients, Class: "number"},
		{Text: w.Memory, Class: "number"}, {Text: w.DiskFree, Class: "number"}, {Text: w.Uptime, Class: "number"},
	}, func(c components.Column) bool { return c.Omitted })
}

// Node is a cluster member. Its details and actions are collapsed.
type Node struct {
	Member
	// IsSelf reports whether this node serves the page.
	IsSelf bool
	// Strip shows the states of the node over time. Later parts cover earlier ones.
	Strip                              []StripPart
	Lag, Clients, Memory, Disk, Uptime string
	DiskLow                            bool
	Facts                              []components.Fact
	// Actions contains the confirmation dialogs of the possible operations. Replace links to the page for
	// replacing the node. It is only set for administrators.
	Actions []components.Confirm
	Replace components.Tab
}

// StripPart is a period in which a node had one state. X and Width are percentages of the time range.
type StripPart struct{ Kind, X, Width, Title string }

func (n *Node) pearl() string {
	return map[string]string{Healthy: components.Healthy, Degraded: components.Offline, Down: components.Failing}[n.State.Kind]
}
