package transfer

import (
	"net/http"
	"net/url"
	"slices"

	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// check sends the import as a dry run, and marks the configurations that the server would refuse as invalid.
func (r *importer) check() error {
	var err error
	if !r.namespaceExists {
		n := r.newNamespace()
		in := apitypes.CreateNamespaceBody{ID: n.ID, Name: n.Name, Desc: n.Desc}
		err = r.server.Call(r.env.Context(), http.MethodPost, "/namespaces", url.Values{"dryRun": {"true"}}, in, &struct{}{})
	}
	var found importResults
	if err == nil {
		found, err = r.dryRun(r.todo())
	}
	if err != nil {
		return err
	}
	for _, i := range r.todo() {
		for _, d := range found.rows[r.src.Items[i].Path].Disturbs {
			r.server.Warn(d.Text)
		}
	}
	for _, state := range []string{stateNew, stateConflict} {
		r.byState[state] = slices.DeleteFunc(r.byState[state], func(i int) bool {
			path := r.src.Items[i].Path
			row := found.rows[path]
			if row.Result != "failed" {
				return false
			}
			r.plan[i].State = stateInvalid
			r.src.Skipped = append(r.src.Skipped, source.SkippedFile{Path: path, Kind: source.KindRefused, Text: row.Reason})
			return true
		})
	}
	return nil
}
