package publish

import "github.com/nacre-server/nacre/views/components"

// TargetForm is the part of a form that selects the clients of a canary.
type TargetForm struct {
	// By lists the methods for selecting clients.
	By      []By
	Percent components.Field
	Error   string
	Matches Matches
	// MatchesURL is the URL from which Matches is updated when the choice changes.
	MatchesURL string
	// ShowURL reloads the whole form with the matching clients, for browsers without JavaScript.
	ShowURL string
}

func (m TargetForm) options() (list []components.Option) {
	for _, by := range m.By {
		list = append(list, components.Option{Value: by.Value, Text: by.Text, Selected: by.Selected})
	}
	return list
}

// By is a method for selecting clients. Replaces is a notice that the new canary would replace an existing one, ""
// if it wouldn't. Choice lists the possible values; it is nil for selection by percentage.
type By struct {
	Value, Text, Replaces string
	Selected              bool
	Choice                *Choice
}

// Choice is a list of options and a field for other values.
type Choice struct {
	// Name is the name of the form field.
	Name, Legend string
	Options      []Option
	More         string
	Other        components.Field
}

// Option is a selectable value, taken from a property of the connected clients.
type Option struct {
	Value, Text string
	Selected    bool
}

// Matches describes the connected clients that would receive a canary.
type Matches struct {
	Text string
	// Reach counts them for the filled button, as in "2 of 6 clients". It is "" if the selection is invalid.
	Reach string
	Rows  []Match
	More  string
	// Open shows the rows at first.
	Open bool
	// Absent names the nodes whose clients are unknown, "" for none.
	Absent string
}

// Match is a client with the canary that it receives now, "" for none.
type Match struct {
	Client, App, SDK, Canary string
	State                    components.State
}
