// Package home contains the view of the home page.
package home

import (
	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Model is the home page.
type Model struct {
	layout.Page
	Texts *Texts
	// Edited has what the user has changed last.
	Edited    []layout.Shortcut
	Health    cluster.Health
	Attention Attention
	Recent    activity.Recent
	// Welcome is nil unless the server is empty. It replaces the chart and the namespaces.
	Welcome *Welcome
	// Chart is nil if it is unknown.
	Chart      *activity.Chart
	Nodes      []cluster.Member
	Namespaces Namespaces
	// Pending lists the changes that wait for the next stage, and may be nil.
	Pending templ.Component
}

// Welcome has the addresses of the first steps.
type Welcome struct{ New, Connect, Move, Import string }

// Namespaces is the table of namespaces. More counts those that it omits, "" for none.
type Namespaces struct {
	Rows []Namespace
	More string
	// HasClients is false if there are too many to count.
	HasClients bool
}

// Namespace sums up a namespace. What it doesn't have is zero.
type Namespace struct {
	layout.Namespace
	Services, Apps     Link
	Instances, Clients components.State
}

// Attention is what needs attention, and what did in the last 24 hours.
type Attention struct {
	Items, Past []Item
	// Total includes the items that are only counted. PastHref leads to all incidents.
	Total    int
	PastHref string
	// Unknown says why there may be more items.
	Unknown []string
}

func (a Attention) isEmpty() bool { return len(a.Items)+len(a.Unknown) == 0 }

// Item is one thing to do. Name is its object, Text the problem, and Note a second line.
type Item struct {
	// Tone is "good", "bad", "wait" or "".
	Tone, Icon                  string
	Name, Text, Note, Namespace string
	Time                        components.Moment
	Action                      Link
	// Undo is the address that undoes the change in Note, "" for none.
	Undo    string
	Dismiss *activity.Dismiss
}

// Step is an example command with its expected output.
type Step struct{ Title, Text, Command, Output string }

// Link is a link to another page of this server.
type Link struct{ Href, Text string }
