// Package audit contains the view of the audit log.
package audit

import (
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// List is the audit log page.
type List struct {
	layout.Page
	Texts *Texts
	Live  clients.Refresh
	Verification
	// Actor and Text are the search texts. From and To are dates as YYYY-MM-DD, "" for no limit, and Period names both.
	Actor, Text, From, To, Period string
	Actions, Results              []components.Option
	// CSV and JSONLines are the URLs that export all matching entries, as CSV and as JSON Lines.
	CSV, JSONLines string
	Days           []Day
	// ShowNodes reports whether the table has a column with the node of each entry. ToggleNodes changes that, and has no
	// text on a single server.
	ShowNodes   bool
	ToggleNodes Link
	// Newest and Older link to other pages, and are "" if there is none.
	Newest, Older string
	Empty         components.Empty
}

// Verification says whether the logs of all nodes are intact.
type Verification struct {
	// Verdict ends the page's sentence, or replaces it if its kind is "bad".
	Verdict components.State
	// Logs is empty until the logs have been checked.
	Logs []Log
	// VerifyHref is the URL of the page with Logs. It is "" if Logs is complete.
	VerifyHref string
}

// Log is the result of the integrity check of a node's audit log. Node is "" on a standalone server.
type Log struct {
	Node string
	components.State
}

// Link is a name that links to a page. Href is "" if there is no page.
type Link struct{ Text, Href string }

// Day has the entries of one day.
type Day struct {
	activity.Day
	IsToday bool
	Rows    []Row
}

// Row is an entry of the audit log: an action or a denied attempt.
type Row struct {
	// ID is the unique element ID of the row.
	ID string
	At components.Moment
	// Actor is the user who performed the action, from the address IP through the interface Via.
	Actor, IP, Via string
	ActionText     string
	IsEmergency    bool
	// Object is the resource that was accessed, such as a configuration. Details follow it, such as its group or a canary.
	Object    Link
	Details   []string
	Namespace layout.Namespace
	// Change links to the revision that the action created.
	Change Link
	// Failure is zero after a success.
	Failure components.State
	Reason  string
	Node    string
}
