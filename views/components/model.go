// Package components contains the UI components of the console.
package components

import (
	"strings"

	"github.com/nacre-server/nacre/views/i18n"
)

// Crumb is an item of the breadcrumbs. The last one has no Href.
type Crumb struct{ Href, Text string }

// Tab is a link to a tab or another view of a page. Count is shown next to the text unless it is "".
type Tab struct {
	Href, Text, Count, Key string
	Current                bool
	// Option is true if the link toggles a view option. Current then tells whether the option is on.
	Option bool
}

// Pager contains the links to the previous and next page of a list, "" if there is none.
type Pager struct {
	// Text contains the page number, Rows the range of rows.
	Text, Rows     string
	Previous, Next string
	Words          *i18n.Parts
}

// Fact is a property with its value. Mono selects a monospace font for the value. CopyText is the text copied
// by a button next to the value, "" for no button.
type Fact struct {
	Name, Value string
	Mono        bool
	CopyText    string
	Title       string
	// More and MoreHref are a link after the value, "" for none.
	More, MoreHref string
}

// Moment is a point in time, formatted for display.
type Moment struct {
	// Relative is the relative time, Absolute the absolute time in RFC 3339 format. Both are "" for no time.
	Relative, Absolute string
	// Local is the date, time and zone for the viewer. Clock is the viewer's time of day, after the date if that isn't
	// today.
	Local, Clock string
}

// State is a state with its text. Kind is "good", "bad", "wait" or "off".
type State struct{ Kind, Text string }

// Option is an option of a select or a group of radio buttons.
type Option struct {
	Value, Text, Note string
	Selected          bool
}

// Field is a labeled input. Error is shown next to it and announced by screen readers.
type Field struct {
	Name, Label, Value, Hint, Error, Type, Autocomplete, Pattern, Placeholder string
	Required, Autofocus, ReadOnly                                             bool
	MaxLength                                                                 string
	// Form is the ID of the form of an Area that stands outside of it, "" for any other field.
	Form string
	// Suggestions contains suggested values. Other values are allowed too.
	Suggestions []string
}

func (f Field) kind() string {
	if f.Type == "" {
		return "text"
	}
	return f.Type
}

func (f Field) describedBy() string {
	var ids []string
	if f.Hint != "" {
		ids = append(ids, f.Name+"-hint")
	}
	if f.Error != "" {
		ids = append(ids, f.Name+"-error")
	}
	return strings.Join(ids, " ")
}

// Empty is shown instead of an empty list. It explains what the list will contain and links to the next step.
type Empty struct {
	Title, Text  string
	Href, Action string
	Icon         string
	// Creates means that the button shown in place of an empty list creates the first item. The page then hides its usual
	// Create button, so that the action isn't offered twice.
	Creates bool
}

// Confirm is a confirmation dialog for an action that is hard to undo. Text describes the effect of the
// action. Unaffected describes what doesn't change, such as "3 other instances keep serving". RequiredText is
// the text that the user must type, "" for none. NonDestructive marks actions that don't lose data.
type Confirm struct {
	// Primary highlights the button that opens the dialog.
	Primary                         bool
	NonDestructive                  bool
	ID, Title, Text, Action, Button string
	Unaffected, RequiredText        string
	// Items are the names of the affected objects, if the title doesn't name them.
	Items []string
	// Reason is a field that the action needs, such as its reason, nil for none.
	Reason *Field
	// Options are further things that the action can do. Note follows them.
	Options []Check
	Note    string
	Hidden  [][2]string
	CSRF    string
	Words   *i18n.Parts
}

func (c Confirm) class() string {
	if c.NonDestructive {
		return "primary"
	}
	return "danger primary"
}

// Check is a checkbox with its label.
type Check struct {
	Name, Value, Label string
	Checked            bool
}
