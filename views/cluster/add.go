package cluster

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
)

// AddNode is the model of the page that explains how to add or replace a node.
type AddNode struct {
	layout.Page
	Words         *i18n.Words
	Heading, Lead string
	Crumbs        []components.Crumb
	// Alerts are warnings to consider before adding the node.
	Alerts []string
	// Changes describes how the new node affects the quorum. QuorumRows shows the effect in numbers. It is
	// nil if the cluster needs no quorum.
	Changes    string
	QuorumRows []QuorumRow
	// Fields are the inputs for node addresses. ReplacedID is the ID of the node to replace, "" for none.
	Fields     []components.Field
	ReplacedID string
	// Requirements lists the requirements for starting the node.
	Requirements []components.Fact
	Snippets     []config.Snippet
	Ports        []Ports
	// Progress shows the new node's progress in joining, nil on a standalone server. ProgressURL is the URL from
	// which the page reloads it.
	Progress    *Progress
	ProgressURL string
}

// QuorumRow is a row of the quorum table. For a stage, such as "With one more node", it shows the number of
// voters, how many of them are up, the quorum, and how many more may fail.
type QuorumRow struct{ Stage, Members, Up, Needed, Tolerated string }

// Ports lists the ports that must be open on a node: Apps for applications and browsers, Nodes for other
// nodes.
type Ports struct{ Node, Apps, Nodes string }

// Progress shows the new node's progress in joining the cluster, and the state of all nodes.
type Progress struct {
	State components.State
	Nodes []JoiningNode
	// Removal describes the next step for the replaced node, "" if none is replaced. Remove is the dialog that
	// removes the replaced node, nil if it can't be removed yet or has already been removed.
	Removal string
	Remove  *components.Confirm
}

// JoiningNode is a node in the progress list. Reason explains its state, "" if the reason is unknown.
type JoiningNode struct {
	Name   string
	State  components.State
	Reason string
}
