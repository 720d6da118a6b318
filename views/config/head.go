// Package config contains the views of a single configuration.
package config

import (
	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// Head contains the common parts of a configuration's tabs.
type Head struct {
	layout.Page
	DataID   string
	Shortcut layout.Shortcut
	// App links to its application, and has no text if none is known.
	App    Link
	Crumbs []components.Crumb
	Tabs   []components.Tab
	// Owner links to the configurations of the same owner. Owner.Text is "" if the configuration has no
	// owner.
	Owner Link
	// Published says who published the current version and how long ago, or is "" if no version is published. PublishedAt
	// is the exact time.
	Published, PublishedAt string
	// Delivery says how many clients have received it. Only the tab Clients has it. DeliveryHint is its tooltip.
	Delivery     []components.State
	DeliveryHint string
	// Outcomes has that of the published version, and of an earlier one that has caused a failure.
	Outcomes []outcome.Model
	Banners  []Banner
	// StatusURL refreshes Outcomes, Banners and Tabs together, every PaceMs.
	StatusURL, PaceMs string
	// Follows means that a refresh also replaces the rest of the page if the configuration has changed.
	Follows bool
	// EditHref links to the editor, "" if the configuration can't be edited.
	EditHref string
	// Menu has the rarely used actions. If RawHref isn't "", the menu also has links to view and to download the raw content.
	Menu    []Link
	RawHref string
	// Notices are shown below the tabs, the most urgent first. A refresh with KeepsNotices leaves them as they are.
	Notices      []Notice
	KeepsNotices bool
	// Waiting follows the notices, and is never folded.
	Waiting components.WaitingChanges
	// Toolbar, if not nil, is shown above the part of the page that Follows replaces.
	Toolbar templ.Component
	// Export is the first item of the menu, and downloads what the tab lists. Its text is "" for none.
	Export Link
	// DeleteHref opens the review of the configuration's deletion. It is "" if the user can't delete it.
	DeleteHref string
	// Readers says who has read the configuration without subscribing, or since when it hasn't been read. It may be "".
	Readers string
}

// Notice is one line about a configuration.
type Notice struct {
	// Code follows Text in a monospace font.
	Text, Code string
	IsFailure  bool
	// Action is the notice's button, if it has a text.
	Action Link
}
