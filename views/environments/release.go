package environments

import (
	"strings"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Release is the part of the review page in which the user chooses the keys that a promotion copies to the target stage.
type Release struct {
	Texts *Texts
	// Seen is a digest of all listed differences. The form sends it back, so that the server notices if they have changed since.
	Seen string
	// Target is the target stage, whose name is shown in the header of the list of decisions.
	Target layout.Namespace
	// Decide has the files for which the user must make a decision. Carry has the other changed files, which are promoted
	// by default.
	Decide, Carry []ReleaseFile
	// LeftChanges has the changes in the source stage that aren't promoted by default, under the heading LeftTitle. Leave
	// has the remaining differences between the stages, which aren't promoted either.
	LeftChanges, Leave []ReleaseFile
	LeftTitle          string
	// Open is the text that counts the decisions that the user has yet to make. Carried counts the keys in the list Carry.
	Open, Carried string
	// Left is a text such as "3 other differences stay as they are". It counts the differences between the stages that
	// don't come from a change in the source stage, and is "" if there are none. LeftHref links to a list of them.
	Left, LeftHref string
}

// ReleaseFile has the keys of one source file that appear in one list on the review page of a promotion, such as the list of
// keys that need a decision.
type ReleaseFile struct {
	Name, Note string
	Keys       []Choice
	// Together names the keys in other files that the user must decide on before this file can be promoted. It is "" if
	// there are none.
	Together string
	// Folded has further keys of the file, in a section that is collapsed at first. Fold is the label of that section.
	Folded     []Choice
	Fold, More string
}

// Choice is one row in the review of a promotion. It stands for a single key, or for a whole section or file that the
// target lacks.
type Choice struct {
	// ID identifies the row in the form. If the key belongs to a section or file that the target lacks, Section is the ID
	// of the row for that section or file. Otherwise Section is "".
	ID, Section   string
	Name, Profile string
	// IsSection means that the row stands for a whole new section or file. Overruled means that the user has excluded the
	// section that contains this key, so the key's own choice has no effect.
	IsSection, Overruled bool
	// Answers has the options Include, Skip and Keep, and is nil for a read-only row. Asks means that the user must choose
	// an option.
	Answers []Answer
	Asks    bool
	// Changed is what the promotion does to the value. If FieldIsNew is set, the row shows only Old and the field instead.
	Changed, Old components.Value
	FieldIsNew   bool
	// Value is the value that the promotion writes. The user can edit it unless ValueLabel is "". Lines means that the
	// value can have several lines.
	Value, ValueLabel, Placeholder string
	Lines                          bool
	// Targets names the target stages that the row applies to, or is "" if it applies to all. Warns means that Note is
	// shown as a warning.
	Targets, Note string
	Warns         bool
	// Change says why and by whom the key was changed, "" if that is unknown.
	Change string
}

// rows returns the height, in lines, of the text area for the value. It is a fallback for browsers that can't size a text
// area to its content.
func (c Choice) rows() int {
	const charactersPerRow = 30
	return 1 + strings.Count(c.Value, "\n") + len(c.Value)/charactersPerRow
}

// Answer is one option for a key in the review of a promotion. Include copies the change to the target stage, Skip leaves
// it out this time, and Keep leaves it out until the key changes again in the source stage.
type Answer struct {
	Value, Text, Title string
	Selected, Disabled bool
}

// Tally summarizes a promotion in three sentences: how many files will be published, how many wait for a decision, and
// how many are refused. Sentences that don't apply are "".
type Tally struct {
	Published, Waiting, Refused string
	// Shown is a digest of the refused files. The form sends it back, so that the server knows which refusals the user has seen.
	Shown string
}
