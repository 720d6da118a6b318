// Package rules contains the views for validation rules.
package rules

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/layout"
)

// List is the page with all rules.
type List struct {
	layout.Page
	Texts *Texts
	Rows  []Row
	// Empty is shown if there are no rules.
	Empty components.Empty
	Pager components.Pager
}

// Row is a rule in the list.
type Row struct {
	Name, Href, Desc string
	// Namespaces and Names say which configurations the rule is for.
	Namespaces, Names string
	Effect            components.State
	User              string
	Changed           components.Moment
}

// Form is the page of one rule.
type Form struct {
	layout.Page
	Texts    *Texts
	Heading  string
	Preloads []string
	// Problem is the reason why the rule wasn't saved.
	Problem string
	Fields  []components.Field
	// Version is the version that the user edits, "0" for a new rule, and Modified its time in ms.
	Version, Modified   string
	Schema              string
	Enforced, OwnSchema bool
	ReadOnly            bool
	// Anyway is set once the user has seen which configurations violate the rule. It identifies the rule that was checked.
	Anyway string
	// CheckURL validates the schema. Phrases and ScriptTexts are the texts of the editor as JSON.
	CheckURL, Phrases, ScriptTexts string
	Problems                       []edit.Problem
	Report                         *Report
	Remove                         *components.Confirm
}

// Report says which existing configurations break a rule.
type Report struct {
	// State counts this part of the report and, if IsContinued is set, the earlier ones.
	State       components.State
	IsContinued bool
	Items       []Finding
	// Unlisted counts the configurations that Items has no room for, and is "" if there are none.
	Unlisted string
	// NextURL loads the next part of the report, "" after the last part.
	NextURL string
}

// Finding is a problem with its location.
type Finding struct{ Name, Href, Place, Text string }
