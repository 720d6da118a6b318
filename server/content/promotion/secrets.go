package promotion

import (
	"bytes"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

const changedPlaceholder = "((hidden-changed))"

// secretHistory knows which versions of a file have changed which of its secrets.
type secretHistory struct {
	file *File
	// edits has the versions of the file that changed a line with a secret.
	edits []secretEdit
}

// secretEdit has the keys of a file before and after the edit that created File.Versions[index]. `before` is nil if the earlier text can't
// be parsed.
type secretEdit struct {
	index         int
	before, after *format.Fields
}

func (f *File) secretHistory() secretHistory {
	h := secretHistory{file: f}
	for i := 1; i < len(f.Versions); i++ {
		if f.Versions[i].MarkedSecrets == nil {
			continue
		}
		if after := f.fieldsOf(f.Versions[i].MarkedSecrets); after != nil {
			h.edits = append(h.edits, secretEdit{i, f.fieldsOf(f.Versions[i-1].Text), after})
		}
	}
	return h
}

// changesOf returns the indexes of the versions that have given a key a secret, or changed it.
func (h secretHistory) changesOf(key *format.Field) (versions []int) {
	for _, edit := range h.edits {
		after, _ := edit.after.Match(key)
		if !valueOf(after).Hidden {
			continue
		}
		var before *format.Field
		if edit.before != nil {
			before, _ = edit.before.Match(key)
		}
		if !valueOf(before).Hidden || strings.Contains(after.Text, changedPlaceholder) {
			versions = append(versions, edit.index)
		}
	}
	return versions
}

// answers reports whether a key's secret in this file was set or changed while `change`, a version of the other stage's
// file, was promoted to this file. The promotion of a later version counts, too.
func (h secretHistory) answers(key *format.Field, change *Version) bool {
	return slices.ContainsFunc(h.changesOf(key), func(i int) bool { return h.file.Versions[i].includes(change) })
}

// unansweredChanges returns the source's versions that changed a key's secret, if the target may still need the same change. The key must
// have a secret in both files. The result is nil if the target has set or changed its secret since then, or if the source's last such
// change was itself promoted from the target.
func unansweredChanges(source, target secretHistory, a format.Aligned) []int {
	if !valueOf(a.A).Hidden || !valueOf(a.B).Hidden {
		return nil
	}
	versions := source.changesOf(a.A)
	if versions == nil {
		return nil
	}
	last := &source.file.Versions[versions[len(versions)-1]]
	isLater := func(i int) bool { return target.file.Versions[i].isAfter(last) }
	if last.Promoted != 0 || isLater(0) || slices.ContainsFunc(target.changesOf(a.B), isLater) {
		return nil
	}
	return versions
}

// changedSecret builds the Difference for a key whose secret the source has changed. Because secrets are hidden, the
// key's value looks the same in both files.
func changedSecret(source *File, a format.Aligned, versions []int) Difference {
	d := differenceOf(a)
	d.State, d.Caution = OwnValue, Secret
	d.Changed, d.SecretChanged = true, true
	d.NeedsValue = true
	d.Changes, d.partOf = versions, source.unitsOf(versions)
	return d
}

// changesSecret reports whether one of the given versions of the file has changed any secret.
func (f *File) changesSecret(versions []int) bool {
	return slices.ContainsFunc(versions, func(i int) bool { return bytes.Contains(f.Versions[i].MarkedSecrets, []byte(changedPlaceholder)) })
}
