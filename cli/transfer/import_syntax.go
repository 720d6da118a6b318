package transfer

import (
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/mask"
)

// maxWarningsPerFile keeps one broken file from hiding the warnings of the others.
const maxWarningsPerFile = 5

// warnSyntax prints the problems of the contents that the import would write to standard error.
func (r *importer) warnSyntax() {
	written := r.byState[stateNew]
	if r.Policy != "skip" {
		written = slices.Concat(written, r.byState[stateConflict])
	}
	for _, i := range written {
		it := &r.src.Items[i]
		content, err := r.src.Content(i)
		if err != nil {
			continue // writing it reports the error
		}
		problems := it.Problems(content)
		shown := problems[:min(len(problems), maxWarningsPerFile)]
		k := resource.ConfigKey{Namespace: r.Namespace, Group: it.Group, DataID: it.DataID}
		mask.Default().HideProblems(mask.VersionOf(k, "", 0, it.Type, content), it.IsSecret(), shown)
		for _, p := range shown {
			fmt.Fprintf(r.env.Stderr, "nacre: warning: %s: line %d: %s\n", output.Printable(it.Path), p.Line, output.Printable(p.Text))
		}
		if more := len(problems) - maxWarningsPerFile; more > 0 {
			fmt.Fprintf(r.env.Stderr, "nacre: warning: %s: %s\n", output.Printable(it.Path), output.Plural(more, "more problem", "more problems"))
		}
	}
}
