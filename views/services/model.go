// Package services contains the views for applications, their services and instances.
package services

import (
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Select is a drop-down list in a filter.
type Select struct {
	Name, Label string
	Options     []components.Option
}

// Filter is the search form above a list. Label is the label of the search field, and Text is the field's current value.
type Filter struct {
	Action, Label, Text string
	Hidden              [][2]string
	Choices             []Select
}

// Hold is the warning that silent instances stay listed.
type Hold struct {
	Title, Text string
	// End is nil for users who may not end the hold.
	End *components.Confirm
}

// Form is a form on the pages for services and instances. If Button is "", the page shows the values without
// input fields.
type Form struct {
	Action, Button, CSRF string
	// Cancel is the text of the link next to the button, "" for no link. Back is the link's URL.
	Cancel, Back string
	Hidden       [][2]string
	Problem      string
	Fields       []FormField
	// Confirms means that the handler may ask for confirmation; see confirm.WantsDialog.
	Confirms bool
}

// FormField is part of a form: a single-line or multi-line field, a drop-down list or a checkbox.
type FormField struct {
	Field components.Field
	// If Check is set, the field is a checkbox. If Rows is set, it is a multi-line field with that many rows. If
	// Options is set, it is a drop-down list. Otherwise, it is a single-line field.
	Rows    string
	Options []components.Option
	Check   bool
	Checked bool
	// Only names the choice for which the field is shown: "http" or "mysql" for these health checks, "check" for any health check,
	// "port" for one with a fixed port, "label" for that selector, or "" for always.
	Only string
	// SliderMax is the maximum of a slider next to the field, "" for no slider. Step is the step size of the
	// slider.
	SliderMax, Step string
}

// class returns the class that hides the field unless it applies. A field with an error is always shown.
func (f FormField) class() string {
	if f.Only == "" || f.Field.Error != "" {
		return ""
	}
	return "only-" + f.Only
}

// value returns the field's value as text, "" for none.
func (f FormField) value() string {
	if f.Check && f.Checked {
		return "✓"
	}
	for _, o := range f.Options {
		if o.Selected {
			return o.Text
		}
	}
	return f.Field.Value
}

// FormPage is a page with a single form.
type FormPage struct {
	layout.Page
	Crumbs []components.Crumb
	Title  string
	Lead   string
	// Targets contains the names of the affected objects. They are listed if there are several.
	Targets []string
	Form    Form
}

// Settings is the page with the settings of a service. New links to the form that adds a cluster of instances to the service.
type Settings struct {
	layout.Page
	Crumbs []components.Crumb
	// Form has the fields of the service, and submits those of the clusters, too. Its Back discards the edits.
	Form             Form
	LastChange, Note string
	Clusters         []Cluster
	New              clients.Link
}

// Cluster is the folded row of a cluster's settings. Check names its health check, and Title names it in the bar of unsaved changes.
type Cluster struct {
	Name, Title, Check string
	Fields             []FormField
	Open               bool
}
