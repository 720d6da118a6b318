package configs

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// lineError is a syntax error with the text of its line.
type lineError struct {
	format.Problem
	line string
}

// newLaterErrors returns the errors after the first one that the published content doesn't have. Some may only follow from an
// earlier error, so they can inform, but not refuse.
func (p *publication) newLaterErrors() []lineError {
	published, edited := errorsOf(p.contentType(), p.before.Content), errorsOf(p.contentType(), p.content)
	return slices.DeleteFunc(edited[min(1, len(edited)):], func(e lineError) bool {
		return slices.ContainsFunc(published, func(old lineError) bool { return old.Code == e.Code && old.line == e.line })
	})
}

// errorsOf returns the first few syntax errors of a content. A check stops at the first, so this empties the line of each
// error and checks again.
func errorsOf(t format.Type, content string) (all []lineError) {
	const most = 10
	lines := splitLines(content)
	for len(all) < most {
		problems := format.Check(t, []byte(strings.Join(lines, "\n")))
		i := slices.IndexFunc(problems, func(p format.Problem) bool { return p.Severity == format.Error })
		if i < 0 {
			break
		}
		at := min(max(problems[i].Line, 1), len(lines)) - 1
		if lines[at] == "" {
			break
		}
		all = append(all, lineError{problems[i], lines[at]})
		lines[at] = ""
	}
	return all
}
