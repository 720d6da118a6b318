package config

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/publish"
)

// Banner describes a canary, or the result of the last change, on all tabs of its configuration.
type Banner struct {
	// ID is the element ID. Bad marks a canary whose clients fail.
	ID, Heading string
	Bad         bool
	// Steps lists the steps of a guarded rollout. Coverage says which health signals the rollout can observe for each
	// application.
	Steps    []publish.Step
	Coverage []string
	// Advice says what the user must do about the rollout. It is "" if no action is needed.
	Advice string
	// Problems are sentences that need attention, and Facts the others.
	Problems, Facts []string
	Changed         components.Moment
	// Receivers links to the clients of the canary, and Changes to its content.
	Receivers, Changes Link
	Sync               components.State

	// The actions are zero for users who can't change the canary. Buttons send Hidden to Action.
	Links   []Link
	Buttons []Button
	Action  string
	Hidden  [][2]string
	// Finish is the text of the button that publishes the canary to all clients.
	Finish string
	// Promote is nil while a newer revision isn't merged. Resume is nil unless it may skip an approval.
	Stop, Promote, Resume *components.Confirm
}

// Button steers a rollout, or updates a canary.
type Button struct {
	Value, Text string
	Primary     bool
}

// Variant is the content of a canary, compared with the published version.
type Variant struct {
	// ID is the element ID.
	ID, Heading, Note string
	Diff              components.Diff
	Keys              *components.Keys
	// Widen is the form that changes which clients receive the canary, nil if the form is closed.
	Widen *Widen
}

// Widen is the form that changes which clients receive a canary.
type Widen struct {
	Action, Cancel string
	Hidden         [][2]string
	Clients        publish.TargetForm
}
