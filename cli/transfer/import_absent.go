package transfer

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// sendNames sends the names of all imported files to the server. If the namespace is a stage that another stage follows,
// the server answers with the files that exist there but are missing from the import. Except in a dry run, the server
// remembers these files, so that a promotion asks before it creates them in the next stage.
func (r *importer) sendNames(dryRun bool) error {
	if !r.namespaceExists || len(r.src.Items) == 0 {
		return nil
	}
	in := apitypes.ImportBody{Configs: []apitypes.ImportItem{}}
	for i := range r.src.Items {
		in.Archive = append(in.Archive, r.src.Items[i].Group+"/"+r.src.Items[i].DataID)
	}
	query := url.Values{"namespace": {r.Namespace}, "operator": {r.Operator}}
	if dryRun {
		query.Set("dryRun", "true")
	}
	var resp apitypes.ImportAnswer
	err := r.server.Call(r.env.Context(), http.MethodPost, "/imports", query, in, &resp)
	switch {
	case err == nil:
		r.absent = resp.Absent
	case client.StatusCode(err) != http.StatusRequestEntityTooLarge, r.next != nil: // without a next stage, nothing needs the names
		return fmt.Errorf("find the files that the import lacks: %w", err)
	}
	return nil
}

func (r *importer) listAbsent() {
	if len(r.absent) == 0 {
		return
	}
	shown := r.absent
	if !r.Verbose {
		shown = shown[:min(len(shown), output.MaxShown)]
	}
	t := r.section("not in this import", len(r.absent))
	for _, name := range shown {
		t.Row(output.Printable(name))
	}
	r.end(t, len(r.absent)-len(shown))
	fmt.Fprintf(r.env.Stdout, "Delete those that were withdrawn with `%s`. The import keeps them, and a promotion asks before it creates an imported one.\n",
		r.server.Command("rm", "-n", r.Namespace, "NAME"))
}
