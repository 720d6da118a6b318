// Package edit contains the views of the configuration editor.
package edit

import (
	"github.com/a-h/templ"

	"slices"
	"strings"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Model is the editor page.
type Model struct {
	layout.Page
	// Select is the range of the content to select, as "from-to" in UTF-16 units, or "".
	Select  string
	Heading string
	// Group links to the configurations of the same group. It is empty for a new configuration.
	Group components.Crumb
	Chips []string
	Live  Concurrent
	// Waiting names the requests and schedules for the configuration.
	Waiting components.WaitingChanges
	// Comments are those on the request that is edited, nil for none.
	Comments templ.Component
	// ReadOnly is the reason why the user can't change the content, "" if the user can change it.
	ReadOnly string
	// Problem is the reason why the content can't be published. Notes are hints about the content.
	Problem string
	Notes   []string
	// DraftState says when the loaded draft was saved.
	DraftState string
	HasDraft   bool
	// OtherDraft is the version of a draft that this text doesn't continue, 0 for none.
	OtherDraft uint64
	// Resumes means that the user returns to a hidden draft, so the script restores what it has kept, as after a reload.
	Resumes bool
	// DiscardURL is the target of the form that discards the draft, "" if there can be none. DiscardFields has its hidden fields.
	DiscardURL    string
	DiscardFields [][2]string
	// SecretsNotice explains the placeholders for secrets, "" if there are none. Reveal is the form that replaces
	// the placeholders with the secrets; it is nil if the user may not see secrets.
	SecretsNotice string
	Reveal        *components.Reveal
	// Drafts links to drafts of new configurations.
	Drafts []DraftLink
	// Merge describes the merge with a concurrent change, nil if there was none.
	Merge *Merge

	// Preloads are the URLs of the editor's scripts.
	Preloads     []string
	Review, Back string
	// ReviewText and BackText label the way to these addresses. BackText is "" for the usual text.
	ReviewText, BackText string
	// Hidden contains the hidden fields of the form.
	Hidden [][2]string
	// Names are the fields for data ID and group, which can only be edited in new configurations.
	Names []components.Field
	// Taken refuses these names. NameURL checks them while the user types.
	Taken   TakenName
	NameURL string
	Types   []components.Option
	// Type is the type used for syntax highlighting.
	Type         string
	TypeName     string
	IsCRLF       bool
	Attributes   []components.Field
	Content      string
	ContentError string
	Problems     []Problem
	// URLs for the editor's script. CheckURL validates the content, FormatURL formats it, DraftURL saves the draft,
	// and ReloadURL reloads the editor. DraftURL is "" for canaries, and for new configurations without a valid
	// data ID and group. Once the user has entered both, the script appends them to NewDraftURL and uses that
	// instead.
	CheckURL, FormatURL, DraftURL, NewDraftURL, ReloadURL string
	DraftVersion                                          string
	// ChoicesQuery is appended to ReloadURL once the draft is saved.
	ChoicesQuery string
	// ReceiversURL counts the instances and clients that will receive the change.
	ReceiversURL string
	// IsStored means that the server has the content, as a draft or a version, so that the page can be loaded again.
	IsStored bool
	// `original` is the text against which changed lines are marked, "" if it equals Content.
	original     string
	marksChanges bool
	// Phrases and ScriptTexts are texts for scripts, as JSON.
	Phrases, ScriptTexts string
}

// SetReadOnly shows the content without buttons to change it. `why` is the reason.
func (m *Model) SetReadOnly(heading, why string) {
	m.ReadOnly, m.Heading, m.Page.Title = why, heading, heading
	m.DraftURL, m.NewDraftURL = "", ""
}

// SetOriginal sets the text against which changed lines are marked, "" for none. Content must be set first.
func (m *Model) SetOriginal(text string) {
	m.marksChanges = text != ""
	if text != m.Content {
		m.original = text
	}
}

func (m *Model) isNew() bool { return len(m.Names) > 0 }

func (m *Model) hasAttributes() bool { return len(m.Types) > 0 && m.ReadOnly == "" }

func (m *Model) hasAttributeError() bool {
	return slices.ContainsFunc(m.Attributes, func(f components.Field) bool { return f.Error != "" })
}

func (m *Model) hasDiffs() bool { return m.Merge != nil && m.Merge.Theirs != nil }

// allProblems returns the problems in the content, and all other reasons why the review refused the form.
func (m *Model) allProblems() []Problem {
	list := WithRefusal(slices.Clone(m.Problems), m.Problem)
	content := components.Field{Name: "content", Label: m.Words.Parts.Content, Error: m.ContentError}
	for _, f := range slices.Concat(m.Names, m.Attributes, []components.Field{content}) {
		if f.Error != "" {
			list = append(list, Problem{Kind: "error", Place: f.Label, Text: f.Error, Field: f.Name, IsRefusal: true})
		}
	}
	return list
}

// WithRefusal adds the reason why a form was refused to its problems, unless these already have an error.
func WithRefusal(list []Problem, reason string) []Problem {
	if reason == "" || slices.ContainsFunc(list, func(p Problem) bool { return p.Kind == "error" }) {
		return list
	}
	return append(list, Problem{Kind: "error", Text: reason, IsRefusal: true})
}

// isLarge reports whether a browser would need seconds to display the content in a textarea. In that case,
// the textarea stays hidden until the editor has loaded.
func (m *Model) isLarge() bool { return len(m.Content) > 1<<20 }

// attributeNames returns the names of the attribute fields, separated by spaces. The script saves the values
// of these fields with the draft.
func (m *Model) attributeNames() string {
	names := make([]string, len(m.Attributes))
	for i, f := range m.Attributes {
		names[i] = f.Name
	}
	return strings.Join(names, " ")
}

// DraftLink is a link to a draft.
type DraftLink struct {
	Href, Text, Note string
	When             components.Moment
}

// Problem is an error or warning in the status bar.
type Problem struct {
	Kind, Label, Place, Text string
	// IsRefusal means that only submitting the form finds the problem. It is listed until the user changes the field with the name Field.
	IsRefusal bool
	Field     string
}

// Concurrent shows who else is editing and whether a newer version was published. The page refreshes this
// notice from URL.
type Concurrent struct{ URL, Editing, Newer, Advice string }

// Merge describes how the user's changes were merged with a concurrent change.
type Merge struct {
	Text, Result string
	Conflict     bool
	Warning      string
	Theirs, Mine *components.Diff
	// TheirAttributes and MyAttributes are nil if that side has changed none.
	TheirAttributes, MyAttributes *components.Keys
	// Questions must be answered before anything is merged.
	Questions []Question
}

// Question asks which value to keep of an attribute that both sides have changed.
type Question struct {
	Name, Label string
	Answers     []components.Option
}

// HiddenDraft is shown instead of the editor while the user's draft has secrets that they haven't revealed.
type HiddenDraft struct {
	layout.Page
	Heading string
	Crumbs  []components.Crumb
	Empty   components.Empty
	// Reveal opens the draft, and passes on the hidden fields Choices. If it is nil, DraftsURL leads to the page that publishes drafts.
	Reveal    *components.Reveal
	Choices   [][2]string
	DraftsURL string
	// DiscardURL and DiscardFields are as in Model.
	DiscardURL    string
	DiscardFields [][2]string
}

// NotEditable is shown instead of the editor if the content can't be edited.
type NotEditable struct {
	layout.Page
	Heading string
	Crumbs  []components.Crumb
	Empty   components.Empty
}

// TakenName says that a configuration with the typed name exists, and links to it. It is zero for a free name.
type TakenName struct {
	Text string
	Link components.Tab
}
