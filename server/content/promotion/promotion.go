// Package promotion compares a file in a source stage with the corresponding file in a target stage. From their histories, it decides for
// each difference whether to promote ("carry") it, ask the user, or leave it alone. It also writes the chosen differences into the target's
// text. DESIGN.md has the rules.
//
// All texts have their secrets hidden, so no result can depend on a secret. All functions are pure.
package promotion

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// Answer says what a promotion does with a difference by default.
type Answer string

// The answers: Carry copies the source's change to the target, Decide asks the user, and Leave doesn't change the target.
const (
	Carry  Answer = "carry"
	Decide Answer = "decide"
	Leave  Answer = "leave"
)

// State says why a key differs between a source and a target.
type State string

// The states of a Difference.
const (
	// Pending means that the source changed, added or removed the key, and the target is as the source was before.
	Pending State = "pending"
	// OwnValue means that the source changed the key, but the target has a value of its own.
	OwnValue State = "own"
	// Undone means that the target had the new value, and went back.
	Undone State = "undone"
	// HotFix means that the target changed the key, and the source is as the target was before.
	HotFix State = "hotFix"
	// Lasting means that no change explains the difference.
	Lasting State = "lasting"
	// Missing means that the target lacks the key, and no change explains that.
	Missing State = "missing"
	// Kept means that a user has decided that the difference stays.
	Kept State = "kept"
	// Unknown means that the contents can't be compared, and that the source has changed.
	Unknown State = "unknown"
)

// Caution is the reason why a key needs a decision before it is promoted. On a key that isn't offered for promotion, it is only a warning.
type Caution string

// The cautions.
const (
	Secret     Caution = "secret"    // the source's or the target's value contains a secret
	NamesStage Caution = "stage"     // the key's value or profile names the source's stage
	Address    Caution = "address"   // the value has an address that the target doesn't use
	Removal    Caution = "removal"   // the source has removed the key, or items of its list
	Conflict   Caution = "conflict"  // the target has changed the key, too
	List       Caution = "list"      // the lists can't be merged with certainty
	Ambiguous  Caution = "ambiguous" // the key can't be matched with certainty, as with several spellings
	NoBase     Caution = "noBase"    // no earlier value is known that both stages had
	Moved      Caution = "moved"     // the key was renamed, and the target's value would move to the new name
	Reversal   Caution = "reversal"  // the source has gone back to an earlier value
	// Order means that the target has own items where the source has added or moved one, or has its neighbors in another order.
	// A change of an item's key "order" counts as a move.
	Order Caution = "order"
	// Blocked means that the target has a value where the source has a section, or the reverse.
	Blocked Caution = "blocked"
	// Invalid means that only one of the contents has a syntax error, so that their keys can't be compared.
	Invalid Caution = "invalid"
	// Failed means that an internal error has stopped the comparison of the file.
	Failed Caution = "failed"
	// ChangedAgain means that the source changed the key again, either after the change that the user selected for
	// promotion, or after the user decided to keep the target's value.
	ChangedAgain Caution = "changedAgain"
	// Partial means that the key belongs together with another key, such as one from the same edit, that wouldn't be promoted.
	Partial Caution = "partial"
	// Old means that the change lies in the older half of the retained history. Such a change might just be the undo of
	// an experiment whose start has dropped out of the history, so the user must confirm it.
	Old Caution = "old"
)

// Version is one version of a file.
type Version struct {
	Text []byte
	// Revision is 0 if it can't be compared with others. AtMs then gives the order.
	Revision uint64
	AtMs     int64
	// Promoted is the revision of the counterpart from which the version was promoted, 0 for none.
	Promoted uint64
	Imported bool
	// Set is the ID of the change set that made the version, "" for none.
	Set string
	// MarkedSecrets is like Text, with ((hidden-changed)) for each secret that this version changed. It may be nil if
	// the version changed no line with a secret.
	MarkedSecrets []byte
}

func (v *Version) isAfter(other *Version) bool {
	if v.Revision != 0 && other.Revision != 0 {
		return v.Revision > other.Revision
	}
	return v.AtMs > other.AtMs
}

// includes reports whether the version was promoted from a counterpart that had a change.
func (v *Version) includes(change *Version) bool {
	return v.Promoted != 0 && v.Promoted >= change.Revision && v.isAfter(change)
}

// File is a configuration in one stage.
type File struct {
	// Name identifies the file among the files of its stage.
	Name string
	Type format.Type
	// MaxVersions is the limit on the number of versions that were read from the file's history, or 0 if there was no limit.
	// The file may have fewer versions.
	MaxVersions int
	// Versions are ordered by age, and end with the current one. The first is no change, even if it created the file.
	Versions []Version
	// Words name its stage, in lower case.
	Words []string
	// Whole is set if the texts of all versions are excerpts, which lack keys that are the same in all versions of the files that are
	// read together. It returns the whole text of the current version. Only CompareExcerpts and Cells take such a file.
	Whole func() []byte
	// Parsed may have some of the texts already. Files that share it parse their equal texts once. It may be nil.
	Parsed *format.Contents
}

func (f *File) text() []byte { return f.Versions[len(f.Versions)-1].Text }

// fieldsOf returns the keys of one of the file's texts, nil if it has none or is invalid.
func (f *File) fieldsOf(text []byte) *format.Fields {
	fields, err := f.Parsed.Of(f.Type, text).Fields()
	if err != nil {
		return nil
	}
	return fields
}

// Value is the value of a key in one file.
type Value struct {
	Exists bool
	// Text is JSON for a list, and "" for a whole content.
	Text string
	// Hidden means that Text has a placeholder.
	Hidden, List bool
}

// Difference is a key that differs. If the files have no keys, their whole contents are one Difference without an ID.
type Difference struct {
	// ID is the same in all stages, and safe in forms and URLs.
	ID           string
	Key, Profile string
	// List is set if the key belongs to a list that is compared item by item, as routes[orders].uri does. It is the difference of the
	// outermost such list as one value. IndexedKey then is Key with the indexes that the items have in the source, or "".
	List       *Difference
	IndexedKey string
	// Section is the outermost section that contains the key and doesn't exist in the target, or "" if there is none.
	Section string

	Answer  Answer
	State   State
	Caution Caution
	// StageWord is the word that NamesStage has found.
	StageWord string
	// InTheWay is set with the caution Blocked. It is the target's key that must be removed before this key can be added.
	InTheWay string
	// Changed means that the source has edited the key, and that the target hasn't got that edit or has undone it.
	Changed bool
	// SecretChanged means that the source has changed a secret in the key's value. Secrets aren't compared between stages, so it is unknown
	// whether the target has the same secret.
	SecretChanged bool

	Source, Target Value
	// Proposed is the value that a promotion writes to the target. Normally it is the source's value. For a renamed key, it can be the
	// target's value under the old name, and for a merged list, it is the target's list plus the Added items.
	Proposed Value
	// Added has the items that a list gains, as JSON. It is nil if the list changes in another way.
	Added []string
	// Removed has the items, as JSON, that the target's list would lose in the promotion.
	Removed []string
	// MovedFrom is the key's old name, if the source has renamed the key and the target has its own value under the old name. If the source
	// has only changed the spelling, MovedFrom is the old spelling.
	MovedFrom string
	// Replaces is the ID of the old key that this key replaces. It is set if the key's section was renamed, or if the target's secret moves
	// from the old key to this key.
	Replaces string
	// NeedsValue means that the source's value can't be carried, because it is hidden.
	NeedsValue bool
	// Overwrites means that the lines can't be merged, so that carrying replaces the whole content.
	Overwrites bool

	// Changes has the indexes of the source's versions whose edits of this key would be promoted, oldest first.
	Changes []int
	// TargetChanges has the indexes of the target's versions that caused the state HotFix or Undone, or the caution Conflict.
	TargetChanges []int
	// SourceMark and TargetMark identify the key together with its value on one side.
	SourceMark, TargetMark string
	// FormerMarks has the other marks under which a decision to keep the difference may be stored: those of its whole List, and the
	// SourceMark that releases with data format version 6 computed for this key, or for the whole map that contains the key.
	FormerMarks []string
	// MergedMarks identifies the source's intermediate values whose lines or list items would be promoted, too, by
	// digests like SourceMark. For example, if a list grew from [a] to [a, b] to [a, b, c] and the target has [a], it has
	// the digest of [a, b].
	MergedMarks []string

	// movedWith is set if only the target has the key, and the source has renamed the key's section. It describes that rename.
	movedWith  *sectionRename
	spellings  format.Spellings
	movedID    string
	item       itemPlace
	sharedSize int // the size of what all keys of a List share, in the first of them
	insertions []format.Insertion
	merged     []byte // for a file that is compared by lines: the target's text with the source's changes

	// These fields say which differences belong together. partOf has the edits that caused this difference. `needs` has what the difference
	// depends on, such as a key that its ${placeholder} names, and `provides` has what other differences may depend on. A difference needs
	// a decision if something that it depends on wouldn't be promoted.
	partOf, needs, provides []unit
	firstChangeMs           int64
}

// IsLeftChange reports whether the source has changed the key, but the change isn't offered for promotion. The preview of a promotion
// always lists such keys.
func (d *Difference) IsLeftChange() bool { return d.Changed && !d.IsOpen() }

// IsOpen reports whether the difference is offered for promotion: it is either promoted by default, or needs the user's decision.
func (d *Difference) IsOpen() bool { return d.Answer != Leave }

// Offer marks a difference for promotion. Its answer becomes Carry or, if it has a caution, Decide.
func (d *Difference) Offer() {
	d.Answer = Carry
	if d.Caution != "" {
		d.Answer = Decide
	}
}

// Ask makes a difference need the user's decision. `why` becomes the reason, unless the difference already has a caution.
func (d *Difference) Ask(why Caution) {
	d.Answer = Decide
	if d.Caution == "" {
		d.Caution = why
	}
}

// Size estimates the memory that a difference takes, in bytes.
func (d *Difference) Size() int {
	return 800 + d.sharedSize + 32*len(d.MergedMarks) + len(d.IndexedKey) + 40*(len(d.partOf)+len(d.provides)) + len(d.Key) + len(d.Source.Text) + len(d.Target.Text) + 2*len(d.Proposed.Text) + len(d.merged) + len(strings.Join(d.Removed, ""))
}

func digest(parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:8])
}

// plain removes the numbers of placeholders, which differ between files and versions.
func plain(text string) string {
	if !isHidden(text) {
		return text
	}
	return string(mask.Plain([]byte(text)))
}

func isHidden(text string) bool { return mask.Has([]byte(text)) }

func valueOf(f *format.Field) Value {
	if f == nil {
		return Value{}
	}
	return Value{Exists: true, Text: plain(f.Text), Hidden: isHidden(f.Text), List: f.Kind == format.List}
}

// Cell is a key of one file.
type Cell struct {
	ID, Key, Profile string
	Value
	// Mark is equal in two cells if their values are, apart from hidden parts.
	Mark string
	// Version is the index of the version that set the value.
	Version int
}

// Cells returns the keys of a file. ok is false if it has none, or is invalid.
func Cells(f *File) (cells []Cell, ok bool) {
	newest := f.fieldsOf(f.text())
	fields := newest
	if f.Whole != nil {
		fields = f.fieldsOf(f.Whole())
	}
	if newest == nil || fields == nil || fields.TopList() != nil {
		return nil, false
	}
	f, versions := f.parse(newest)
	cells = make([]Cell, len(fields.All))
	for i, field := range fields.All {
		cells[i] = Cell{ID: digest(field.ID), Key: field.Key, Profile: field.Profile, Value: valueOf(field), Mark: canonical(field)}
		if len(versions) == 1 {
			continue
		}
		if inExcerpt, _ := newest.Match(field); inExcerpt != nil { // Any other key has never changed.
			cells[i].Version = f.timelineOf(versions, field).last().index
		}
	}
	return cells, true
}
