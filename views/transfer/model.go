// Package transfer contains the views for import and export.
package transfer

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Start is the page with the import and export forms.
type Start struct {
	layout.Page
	Texts *Texts
	// Problem is the error of the import, ExportProblem that of the export.
	Problem, ExportProblem string
	// ExportText says what the export holds for this user.
	ExportText string
	// Max is the maximum file size in bytes, TooLarge the error for larger files.
	FileHint, Max, TooLarge string
	Encoding, Group, DataID components.Field
	// CanImport reports whether to show the import form.
	CanImport bool
	// Backup links to the backup of all data, "" for users who aren't administrators.
	Backup string
}

// Import contains the common parts of the import pages.
type Import struct {
	layout.Page
	Texts       *Texts
	Title, Text string
	Crumbs      []components.Crumb
	// NewImportURL is the URL for another import.
	NewImportURL string
	// DumpURL is the URL of the list of namespaces, "" unless the file is an SQL dump with such a list.
	DumpURL string
}

// Row is an entry of the file in the result.
type Row struct{ DataID, Group, Href, Reason string }

// Outcome is what an import did.
type Outcome struct {
	Succeeded                           int
	Failed, Skipped, Warned             []Row
	MoreFailed, MoreSkipped, MoreWarned string
	Problem                             string
	// Absent names the files that exist in the stage but are missing from the import. It is "" if there are none.
	Absent string
	// Set is the change set of the import, "" if its files were written one by one.
	Set string
}

// Result is the page with the outcome of an import.
type Result struct {
	Import
	Outcome
	ConfigsHref string
	// UndoAction is the target of the form that undoes the change set.
	UndoAction string
	// Next has the stages that follow the imported namespace, to which the import can be promoted.
	Next []NextStage
}

// NextStage is an entry on the result page of an import. It says how many keys can be promoted from the imported
// namespace to a following stage. Link opens the review of that promotion if Promotes is true, and otherwise the list of
// pending changes.
type NextStage struct {
	Text     string
	Link     components.Tab
	Promotes bool
}

// Dump is the page that lists the namespaces of an SQL dump.
type Dump struct {
	Import
	ID                    string
	Rows                  []DumpRow
	Problem, More, Unread string
}

// DumpRow is a namespace of an SQL dump.
type DumpRow struct {
	ID, Name, Configs string
	State             components.State
	// Action and Here are the texts of the buttons that import it under its own ID and into the current namespace, "" for none.
	Action, Here string
}
