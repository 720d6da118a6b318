// Package promotion tells from the histories of two counterparts which of their differences are pending changes, and
// carries chosen ones from one to the other.
//
// All texts have their secrets hidden, so no result can depend on one. All functions are pure.
package promotion

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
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

// Caution is why a key needs a decision before it is promoted.
type Caution string

// The cautions.
const (
	Secret     Caution = "secret"  // it has a hidden value
	NamesStage Caution = "stage"   // its value or profile names the source's stage
	Address    Caution = "address" // it has an internal host that the target doesn't use
	Removal    Caution = "removal"
	// Blocked means that the target has a value where the source has a section, or the reverse.
	Blocked Caution = "blocked"
	// Invalid means that only one of the contents has a syntax error, so that their keys can't be compared.
	Invalid Caution = "invalid"
	// ChangedAgain means that a later change than the chosen one has set the key.
	ChangedAgain Caution = "changedAgain"
)

// Version is one version of a file.
type Version struct {
	Text []byte
	// Revision is 0 if it can't be compared with others. AtMs then gives the order.
	Revision uint64
	AtMs     int64
	// Promoted is the revision of the counterpart from which the version was promoted, 0 for none.
	Promoted uint64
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
	Type format.Type
	// Versions are ordered by age, and end with the current one. The first is no change, even if it created the file.
	Versions []Version
	// Words name its stage, in lower case.
	Words []string
}

func (f *File) text() []byte { return f.Versions[len(f.Versions)-1].Text }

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
	State        State

	Source, Target Value
	// Selected means that a promotion carries it by default.
	Selected bool
	Caution  Caution
	// StageWord is the word that NamesStage has found.
	StageWord string
	// NeedsValue means that the source's value can't be carried, because it is hidden.
	NeedsValue bool
	// MovedFrom is the former name of a renamed key under which the target has a value of its own. The key gets that
	// value, Moved, instead of Source.
	MovedFrom string
	Moved     Value
	// Overwrites means that the lines can't be merged, so that carrying replaces the whole content.
	Overwrites bool
	// Changes has the indexes of the versions that made the difference, oldest first. They are the target's for HotFix
	// and Undone, otherwise the source's.
	Changes []int
	// Reverted has the versions of the source that the target has undone, oldest first.
	Reverted []int
	// SourceMark and TargetMark identify the key together with its value on one side.
	SourceMark, TargetMark string

	movedID string
	merged  []byte // the target with the source's changes, for a whole content
}

// Size estimates the memory that a difference takes, in bytes.
func (d *Difference) Size() int {
	return 400 + len(d.Key) + len(d.Source.Text) + len(d.Target.Text) + len(d.merged)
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

// fieldsOf returns the keys of a text, nil if it has none or is invalid.
func fieldsOf(t format.Type, text []byte) *format.Fields {
	e, err := format.NewFieldEditor(t, text, plain)
	if err != nil {
		return nil
	}
	return e.Fields
}

// absent is the comparable value of a key that a version lacks.
const absent = "\x00"

func canonical(f *format.Field) string {
	if f == nil {
		return absent
	}
	return plain(f.Value)
}

// step is a value, with the index of the version that set it.
type step struct {
	value   string
	version int
}

// timeline has the values of one key, oldest first. It is never empty.
type timeline []step

func (t timeline) last() step    { return t[len(t)-1] }
func (t timeline) changed() bool { return len(t) > 1 }

// had returns the index of the newest earlier step with a value, or -1.
func (t timeline) had(value string) int {
	for i := len(t) - 2; i >= 0; i-- {
		if t[i].value == value {
			return i
		}
	}
	return -1
}

// since returns the versions of the steps after step i.
func (t timeline) since(i int) (versions []int) {
	for _, s := range t[i+1:] {
		versions = append(versions, s.version)
	}
	return versions
}

func (t timeline) with(value string, version int) timeline {
	if len(t) > 0 && t.last().value == value {
		return t
	}
	return append(t, step{value, version})
}

// timelines returns the timelines of some keys. `now` has the current fields. Invalid versions are skipped.
func (f *File) timelines(now *format.Fields, ids []string) []timeline {
	all := make([]timeline, len(ids))
	for version := range f.Versions {
		fields := now
		if version < len(f.Versions)-1 {
			fields = fieldsOf(f.Type, f.Versions[version].Text)
		}
		for i := 0; fields != nil && i < len(ids); i++ {
			all[i] = all[i].with(canonical(fields.Get(ids[i])), version)
		}
	}
	return all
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
	fields := fieldsOf(f.Type, f.text())
	if fields == nil {
		return nil, false
	}
	ids := make([]string, len(fields.All))
	for i, field := range fields.All {
		ids[i] = field.ID
	}
	for i, t := range f.timelines(fields, ids) {
		field := fields.All[i]
		cells = append(cells, Cell{digest(field.ID), field.Key, field.Profile, valueOf(field), t.last().value, t.last().version})
	}
	return cells, true
}
