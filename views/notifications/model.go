// Package notifications contains the views for notifications.
package notifications

import (
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// List is the page with all targets.
type List struct {
	Page   layout.Page
	Texts  *Texts
	Live   clients.Refresh
	Answer []components.State
	Rows   []Row
	Empty  components.Empty
}

// Row is a notification target. The To field describes where messages are sent, and Events describes which events
// are sent.
type Row struct {
	Name, Href, Kind, To, Events string
	// State is the result of the delivery that holds up the others, or else of the last one. At is its time, and Note the reason
	// of a failure.
	State components.State
	At    components.Moment
	Note  string
}

// Form is the form for a target. It has only the fields that the kind of target needs.
type Form struct {
	// Stored has the values that the form showed first, as a query, so that only edited fields are saved.
	Stored string

	Texts                     *Texts
	Action, Kind, Button      string
	Problem, CSRF             string
	Name, URL, Key            components.Field
	Recipients                components.Field
	HasURL, HasKey            bool
	Events                    []components.Option
	EventsError               string
	Namespaces, Groups, Owner components.Field
	Stale                     components.Field
	Languages                 []components.Option
	Disabled                  bool
	// IsNew hides the checkbox for disabled targets.
	IsNew bool
}

// New is the page with the form for a new target.
type New struct {
	Page   layout.Page
	Texts  *Texts
	Crumbs []components.Crumb
	// Kinds are links to the forms for the other kinds of targets.
	Kinds []components.Tab
	Form  Form
}

// Target is the page of a target with its deliveries.
type Target struct {
	Page   layout.Page
	Texts  *Texts
	Live   clients.Refresh
	Crumbs []components.Crumb
	Name   string
	CSRF   string
	Remove components.Confirm
	// Problem says why the target wasn't deleted.
	Problem  string
	TestURL  string
	RetryURL string
	Answer   []components.State
	Secret   []components.Fact // a new signing key
	Rows     []Delivery
	Form     Form
}

// Delivery is a row of the delivery log.
type Delivery struct {
	ID, Title string
	At        components.Moment
	State     components.State
	// Detail contains the number of attempts and the duration. Note contains the failure reason and the time of the
	// next attempt.
	Detail, Note string
	MayRetry     bool
}
