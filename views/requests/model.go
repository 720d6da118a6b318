// Package requests contains the views for approval requests.
package requests

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/views/publish"
)

// List is the page that lists requests.
type List struct {
	layout.Page
	Texts  *Texts
	Answer []components.State
	Tabs   []components.Tab
	Rows   []Row
	Pager  components.Pager
	Empty  *components.Empty
}

// Row is a request in the list. Changes names its configurations.
type Row struct {
	Href, Number, Title, Changes string
	Author                       string
	State                        components.State
	Created                      components.Moment
}

// Request is the page about a request.
type Request struct {
	layout.Page
	Texts         *Texts
	Heading, Text string
	Created       components.Moment
	State         components.State
	// Summary says what changes, for how many clients, and how.
	Summary string
	// Notes are sentences about the state, such as the reason why the request was rejected. SetHref links to the
	// published changes, "" for none.
	Notes   []string
	SetHref string
	// Checks are the problems that keep the request from being published. Update shows the button that merges newer versions into
	// the request. MergeHref links to the page that resolves a conflict, and UndoHref to the undo of the published changes.
	Checks                 []components.State
	Update, Stale, Blocked bool
	MergeHref, UndoHref    string
	// Publish is the scheduled publish time, zero if there is none.
	Publish components.Moment
	Problem string
	Items   []Item
	// Secrets says that secrets are hidden, "" if none are. Reveal is nil unless the user may show them.
	Secrets string
	Reveal  *components.Reveal
	// Outcome is zero before the request is published.
	Outcome outcome.Model
	// Clients describes the affected clients.
	Clients      []Clients
	ClientsTitle string
	Comments     []components.Comment
	Comment      components.CommentForm
	// Action is the target of all forms, and Hidden has their hidden fields.
	Action string
	Hidden [][2]string
	// Review reports whether the user can approve or reject the request. Withdraw, PublishNow and Cancel
	// report whether the user can take those actions; a user who can publish it can also schedule it. WhyNot explains
	// why the user can't approve it, "" if no explanation is needed.
	Review, Withdraw, PublishNow, Cancel bool
	WhyNot                               string
	Reason, PublishAt                    components.Field
	// RefreshURL is requested every PaceMs, "" for never. UpdatedHref replaces the actions if the diffs are outdated.
	RefreshURL, PaceMs, UpdatedHref string
}

// Item is one of the configurations that a request changes.
type Item struct {
	Change, Href, DataID, Group string
	// Canary describes the clients of a canary, "" for none.
	Canary string
	// Note explains the diff, "" for none.
	Note string
	// Origin is nil unless the change was promoted.
	Origin   *environments.Origin
	Overlaps publish.Overlaps
	history.Difference
}

// Clients is the number of clients that listen to a configuration.
type Clients struct {
	Name, Number, Href string
	// Outcome replaces Number after publishing.
	Outcome outcome.Model
}
