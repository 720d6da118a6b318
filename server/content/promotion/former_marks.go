package promotion

import (
	"regexp"
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
)

var (
	// fromFirstNumber matches a key from its first number in brackets to its end, such as [1001].quota in
	// tenants[1001].quota.
	fromFirstNumber = regexp.MustCompile(`\[\d+\].*`)
	// readOtherwise matches text in a list that releases with data format version 6 may have parsed differently. They
	// read every number in brackets as a list index, and read 22:00 and 1_000 as strings.
	readOtherwise = regexp.MustCompile(`\[\d+\]|\b[\d.]+[:_]\d`)
	// unusualNumber matches a value that starts like a number, but has other characters than digits, such as 22:00 or 1_000.
	unusualNumber = regexp.MustCompile(`^[-+.\d]\d*\D`)
)

// addFormerMarks sets Difference.FormerMarks, so that a user's decision to keep a difference survives an upgrade. Such
// decisions are stored under a digest of the key and its value, and releases with data format version 6 computed other
// digests for some keys. If the target lacks the file, pass the source as `target`, too.
func addFormerMarks(list []*Difference, source, target *File) {
	mayDiffer := func(d *Difference) bool {
		if d.item.lists != nil { // Its list has the mark.
			return false
		}
		inList := d.Source.List && readOtherwise.MatchString(d.Source.Text)
		return inList || fromFirstNumber.MatchString(d.Key) || unusualNumber.MatchString(d.Source.Text)
	}
	isNew := source == target
	if !slices.ContainsFunc(list, func(d *Difference) bool { return (isNew || d.IsOpen()) && mayDiffer(d) }) {
		return
	}
	sourceFields, sourceErr := format.ReadFieldsAsFormat6(source.Type, source.text())
	targetFields, targetErr := format.ReadFieldsAsFormat6(target.Type, target.text())
	if sourceErr != nil || targetErr != nil {
		return
	}
	marks := make(map[[2]string]string)
	for _, a := range format.Align(sourceFields, targetFields) {
		d := differenceOf(a)
		marks[[2]string{d.Profile, d.Key}] = d.SourceMark
	}
	for _, d := range list {
		mark := marks[[2]string{d.Profile, fromFirstNumber.ReplaceAllString(d.Key, "")}]
		if mark != "" && mayDiffer(d) && d.spellings == nil {
			d.FormerMarks = []string{mark}
		}
	}
}
