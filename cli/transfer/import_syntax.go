package transfer

import (
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/format"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// maxWarningsPerFile keeps one broken file from hiding the warnings of the others.
const maxWarningsPerFile = 5

// warnSyntax prints the problems of the contents that the import would write to standard error. Syntax errors are
// warnings, too, because an import copies contents that may be in use as they are.
func (r *importer) warnSyntax() {
	written := r.byState[stateNew]
	if r.Policy != "skip" {
		written = slices.Concat(written, r.byState[stateConflict])
	}
	for _, i := range written {
		it := &r.src.Items[i]
		content, err := r.src.Content(i)
		if err != nil || importexport.IsEncrypted(it.DataID) {
			continue // writing it reports the error
		}
		problems := format.CheckConfig(it.Type, it.DataID, content)
		if t, _ := format.Named(it.Type, it.DataID); t == "" || t == format.Text {
			// Folders such as /etc have many formats that only resemble a known one.
			problems = slices.DeleteFunc(problems, func(p format.Problem) bool { return p.Code != "conflict" })
		}
		for _, p := range problems[:min(len(problems), maxWarningsPerFile)] {
			fmt.Fprintf(r.env.Stderr, "nacre: warning: %s: line %d: %s\n", output.Printable(it.Path), p.Line, output.Printable(p.Text))
		}
		if more := len(problems) - maxWarningsPerFile; more > 0 {
			fmt.Fprintf(r.env.Stderr, "nacre: warning: %s: %s\n", output.Printable(it.Path), output.Plural(more, "more problem", "more problems"))
		}
	}
}
