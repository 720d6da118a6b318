package textview

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// ProblemText returns the text of a problem in the user's language.
func ProblemText(r *page.Request, p format.Problem) string {
	text := r.Words.Problem(p.Code)
	switch {
	case text == "":
		return p.Text
	case len(p.Args) == 0:
		return text
	}
	return fmt.Sprintf(text, p.Args...)
}

// Problems validates the content of the configuration k, as format.CheckChange does. If it contains unresolved
// conflicts of the editor's merge, only these are returned. `parsed` may be nil.
func Problems(r *page.Request, parsed *format.Contents, typ string, k config.Key, content []byte) []format.Problem {
	if limit := r.Ops.Configs.MaxContent(); len(content) > limit { // it isn't parsed
		text := i18n.Fill(edit.TextsIn(r.Words).ContentTooLarge, r.Words.Size(int64(len(content))), r.Words.Size(int64(limit)))
		return []format.Problem{{Line: 1, Column: 1, EndColumn: 1, Severity: format.Error, Text: text}}
	}
	if left := ConflictMarks(content); len(left) > 0 {
		list := make([]format.Problem, 0, len(left))
		for _, line := range left {
			list = append(list, format.Problem{Line: line, Column: 1, EndColumn: 1 + len(diff.MarkMine),
				Severity: format.Error, Text: edit.TextsIn(r.Words).UnresolvedConflict})
		}
		return list
	}
	return r.Published(k).CheckChange(parsed, typ, k.DataID, content)
}

// HasErrors reports whether list contains errors and not just warnings.
func HasErrors(list []format.Problem) bool {
	return slices.ContainsFunc(list, func(p format.Problem) bool { return p.Severity == format.Error })
}

// ConflictMarks returns the line numbers of unresolved merge conflicts.
func ConflictMarks(content []byte) []int {
	if !bytes.Contains(content, []byte(diff.MarkMine)) {
		return nil
	}
	var left []int
	open, n := 0, 0
	middle := false
	for line := range bytes.Lines(content) {
		n++
		switch string(bytes.TrimRight(line, "\n")) {
		case diff.MarkMine:
			open, middle = n, false
		case diff.MarkMiddle:
			middle = open > 0
		case diff.MarkTheirs:
			if middle {
				left = append(left, open)
			}
			open, middle = 0, false
		}
	}
	return left
}

// TypeOf returns the type of content. For plain text the type is detected, because clients may publish
// without a type.
func TypeOf(typ string, k config.Key, content []byte) string {
	return string(format.TypeOf(typ, k.DataID, content))
}
