package archive

import (
	"fmt"
	"io"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// ShowPolicies prints the policies that differ between the server and an archive, and returns how many of them stay.
func ShowPolicies(w io.Writer, differences []backup.PolicyDifference) (kept int) {
	if len(differences) == 0 {
		return 0
	}
	fmt.Fprintf(w, "\npolicies that differ (%d)\n", len(differences))
	t := output.NewTable(w)
	t.Row("applies to", "policy", "on the server", "in the file", "result")
	for _, d := range differences {
		result := "changes"
		if !d.Applied {
			result = "stays"
			kept++
		}
		t.Row(output.Printable(d.Scope), d.Name, output.Printable(d.Server), output.Printable(d.Backup), result)
	}
	t.Flush()
	return kept
}
