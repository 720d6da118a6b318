package promotion

import (
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
)

// CompareExcerpts is Compare for two files of one format whose versions are excerpts; see File.Whole. The result is the same as with the
// whole texts. ok is false if the files must be compared by lines, which needs all versions whole.
func CompareExcerpts(source, target *File) (list []Difference, ok bool) {
	sourceFields, targetFields := source.fieldsOf(source.text()), target.fieldsOf(target.text())
	if sourceFields != nil && targetFields != nil && needsCommonKeys(source, target, sourceFields, targetFields) {
		sourceFields, targetFields = source.fieldsOf(source.Whole()), target.fieldsOf(target.Whole())
	}
	if !haveKeys(sourceFields, targetFields) {
		return nil, false
	}
	return compareKeys(source, target, sourceFields, targetFields), true
}

// needsCommonKeys reports whether the answer for a key can depend on the keys that the excerpts lack. Those keys can contain the section
// or the old name of a new key, the key that a ${placeholder} names, or a host that makes an address a known one.
func needsCommonKeys(source, target *File, sourceFields, targetFields *format.Fields) bool {
	forward, backward := newJudge(source, targetFields), newJudge(target, sourceFields)
	hasNewAddress := func(j *judge, from, to *format.Field) bool {
		caution, _ := j.belongsToStage(from, plain(from.Text), to)
		return caution == Address
	}
	return slices.ContainsFunc(format.Align(sourceFields, targetFields), func(a format.Aligned) bool {
		switch {
		case a.A == nil, a.B == nil:
			return true
		case a.A.Text == a.B.Text && a.A.Value == a.B.Value:
			return false
		case a.A.Kind == format.List, a.B.Kind == format.List, reference.MatchString(a.A.Text):
			return true
		}
		return hasNewAddress(forward, a.A, a.B) || hasNewAddress(backward, a.B, a.A)
	})
}
