package publish

import (
	"strconv"

	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/components"
)

func pressed(is bool) string { return strconv.FormatBool(is) }

// hasSelection reports whether there are several checkboxes.
func (m *Changes) hasSelection() bool {
	boxes := 0
	for i := range m.Files {
		if f := &m.Files[i]; f.hasCheckbox() {
			boxes += 1 + len(f.Same)
		}
	}
	return boxes > 1
}

// isSingle reports whether the review shows the changes of exactly one file, and nothing else has shown them.
func (m *Model) isSingle() bool {
	return m.Tally == nil && len(m.Files) == 1 && len(m.Files[0].Same) == 0 && m.Files[0].Open
}

// isOfEditor reports whether the page's heading names its only file.
func (m *Model) isOfEditor() bool { return m.Editor != "" && m.isSingle() }

func (m Model) changes() Changes {
	return Changes{Files: m.Files, IsSingle: m.isSingle(), IsNamed: m.isOfEditor(), Views: views(m)}
}

func (f *File) hasCheckbox() bool { return f.Token != "" && f.CanBeWritten() }

// inputAttributes returns the attributes of the element around the fields that determine the changes.
func (m *Model) inputAttributes() templ.Attributes {
	if !m.Live {
		return templ.Attributes{"data-inputs": true}
	}
	attributes := templ.Attributes{
		"data-inputs": "live", "hx-post": m.Refresh, "hx-trigger": "input delay:300ms", "hx-sync": "this:replace",
		"hx-select": "#outcome", "hx-target": "#outcome", "hx-swap": "outerMorph",
		"hx-select-oob": "#answer:outerMorph,#commit-labels:outerMorph",
	}
	if m.Tally != nil {
		attributes["hx-select-oob"] = "#tally:outerMorph,#open-count:outerMorph,#commit-labels:outerMorph"
	}
	return attributes
}

// splitFiles separates the files of a review. `shown` has the files that must be displayed in full, because they have a
// problem or no list of changed keys. `folded` is a copy of the review with only the other files.
func (m Model) splitFiles() (shown []File, folded Model) {
	folded = m
	folded.Files = nil
	for _, f := range m.Files {
		if f.Problem != "" || f.Keys == nil {
			shown = append(shown, f)
		} else {
			folded.Files = append(folded.Files, f)
		}
	}
	return shown, folded
}

// inBar returns the field with its label repeated as the placeholder, for use in the bar with the submit button.
func inBar(f components.Field) components.Field {
	f.Placeholder = f.Label
	return f
}
