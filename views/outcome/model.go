// Package outcome shows what became of a change, in one line or at length.
package outcome

import (
	"strings"

	"github.com/nacre-server/nacre/views/components"
)

// Model is the outcome of a change. The zero value shows nothing.
type Model struct {
	// ID is the name by which a script refreshes it, every PaceMs. It is "" if its page refreshes it, or if it is final.
	ID, PaceMs string
	// Label names the change if the page is not about it.
	Label string
	// Parts are its states, in the order in which they happened.
	Parts []Part
	// Problem is a sentence about a failure that lasts. Investigate leads to that, and Undo takes the change back. Only the
	// long form shows them.
	Problem           string
	Details           []string
	Investigate, Undo components.Tab
	// Start says whether a process has started with the change, in the long form.
	Start string
}

// Incident is a failure with its likely cause.
type Incident struct {
	Texts *Texts
	// Kind is that of a components.State. State says how it has ended, unless it Lasts.
	Heading, Kind, State string
	Start                components.Moment
	Lasts                bool
	// Cause is nil if there is none, and NoCause then says so.
	Cause   *Suspect
	NoCause string
	// Last is the last change before a failure without a likely cause, nil for none.
	Last *Suspect
	// Others are the other changes before it.
	Others            []Suspect
	OthersText        string
	Investigate, Undo components.Tab
}

// Suspect is a change before an incident.
type Suspect struct {
	Name, Href, What, Facts string
	Outcome                 Model
}

// Part is one state. Href leads to its details, and Title explains it. Both may be "". Minor parts are left out of a line.
type Part struct {
	components.State
	Href, Title string
	Minor       bool
}

// Text returns the words of the line.
func (m Model) Text() string {
	var words []string
	for _, p := range m.Parts {
		if !p.Minor {
			words = append(words, p.Text)
		}
	}
	return strings.Join(words, " · ")
}
