package review

import (
	"fmt"
	"strings"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/publish"
)

// maxFullDiffs is the number of different edits up to which a review shows the lines of those that their keys describe.
const maxFullDiffs = 3

// editOf returns a text that is equal for files with the same changed lines, keys and attributes, wherever these are in
// the file. It is "" if the file must be shown on its own.
func editOf(f *publish.File) string {
	d := &f.Diff
	isPartial := d.Truncated != "" || len(d.Downloads) > 0 || f.Keys != nil && f.Keys.More != ""
	if isPartial || d.Left == "" || f.Problem != "" || f.Fix.Href != "" {
		return ""
	}
	var b strings.Builder
	for _, row := range changedRows(d) {
		fmt.Fprintf(&b, "%s %#v %#v\n", row.Op, row.Left, row.Right)
	}
	fmt.Fprintf(&b, "%q %q %q", d.Message, f.State.Text, f.Reverted)
	for _, keys := range []*components.Keys{f.Attributes, f.Keys} {
		if b.WriteByte('\n'); keys != nil {
			fmt.Fprintf(&b, "%#v", keys.Rows)
		}
	}
	return b.String()
}

func changedRows(d *components.Diff) (rows []components.DiffRow) {
	for _, s := range d.Sections {
		for _, row := range s.Rows {
			if row.Op != "same" {
				rows = append(rows, row)
			}
		}
	}
	return rows
}

// isDescribedByKeys reports whether no more lines change than the listed keys account for.
func isDescribedByKeys(f *publish.File) bool {
	if f.Keys == nil || len(f.Keys.Rows) == 0 || f.Diff.Split {
		return false
	}
	lines := 0
	for _, key := range f.Keys.Rows {
		lines++
		if key.Kind == "changed" {
			lines++
		}
	}
	return len(changedRows(&f.Diff)) <= lines
}
