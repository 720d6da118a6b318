package configs

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// codeReverts is the code with which the API refuses a file that would revert a later change.
const codeReverts fault.Code = "reverts"

// findReverts asks the server which changes would revert what someone has changed since the last run.
func (r *applier) findReverts() error {
	for _, step := range r.steps() {
		query := r.query()
		query.Set("apply", apitypes.ApplyCheck)
		answer, err := planChanges(r.env, r.server, query, bodiesOf(step), nil)
		switch {
		case client.IsNotUnderstood(err):
			return r.acceptOldServer()
		case client.StatusCode(err) == http.StatusRequestEntityTooLarge: // the write is refused, too
			continue
		case err != nil:
			return err
		}
		for i, c := range step {
			c.Reverts = answer.Changes[i].Refused
		}
	}
	return nil
}

// acceptOldServer returns an error if a server of the previous release would have to check a change of a content.
func (r *applier) acceptOldServer() error {
	r.isOldServer = true
	changesContent := func(c *plannedChange) bool { return c.Action != actionMark && c.Action != actionStop }
	if r.Overwrite || !slices.ContainsFunc(r.report.Changes, changesContent) {
		return nil
	}
	return r.server.TooOld(r.env.Context(), fmt.Sprintf("the server at %s can't tell whether the folder would revert a colleague's change. "+
		"Nothing was changed. Upgrade the server, or add --overwrite.", r.server.URL))
}

// withApply adds the parameter that marks and guards the changes of a write.
func (r *applier) withApply(query url.Values) url.Values {
	switch {
	case r.isOldServer:
	case r.Overwrite:
		query.Set("apply", apitypes.ApplyOverwrite)
	default:
		query.Set("apply", apitypes.ApplyGuard)
	}
	return query
}

// reverts returns a line for each change that would revert another one.
func (r *applier) reverts() string {
	var b strings.Builder
	for _, c := range r.report.Changes {
		if c.Reverts != "" {
			fmt.Fprintf(&b, "%s: %s\n", output.Printable(c.name()), output.Printable(c.Reverts))
		}
	}
	return b.String()
}

// revertError returns the error that stops a run because of reverts, or nil.
func (r *applier) revertError() error {
	list := r.reverts()
	if list == "" || r.Overwrite {
		return nil
	}
	err := errors.New(list + "Nothing was changed. To keep these changes, make them in the folder, too. To revert them, add --overwrite.")
	return command.Exit(command.ExitConflict, command.Classify(fault.Conflict, codeReverts, err))
}

// recordUnchanged tells the server which revisions equal their files without having been written, and which configurations are pruned.
// Without that, the server couldn't know that the folder has taken over a fix.
func (r *applier) recordUnchanged() error {
	var files []apitypes.AppliedFile
	for _, name := range r.unchanged {
		if current := r.existing[name]; current != nil {
			files = append(files, apitypes.AppliedFile{Group: name.Group, DataID: name.DataID, Revision: current.Revision})
		}
	}
	for _, c := range r.report.Changes {
		if c.Action == actionDelete {
			files = append(files, apitypes.AppliedFile{Group: c.Group, DataID: c.DataID})
		}
	}
	for part := range slices.Chunk(files, recordedFiles) {
		query := url.Values{"namespace": {r.namespace}}
		err := r.server.Call(r.env.Context(), http.MethodPost, "/changes/applied", query, apitypes.AppliedBody{Files: part}, &struct{}{})
		if client.IsNotUnderstood(err) || client.StatusCode(err) == http.StatusForbidden { // such a run only compares
			return nil
		}
		if err != nil {
			return fmt.Errorf("record the unchanged files: %w\nRun the command again.", err)
		}
	}
	return nil
}

// recordedFiles is the number of files in one request of recordUnchanged. It stays below the 1 MiB that proxies often allow.
const recordedFiles = 2000

// countUnchanged notes a file whose published version needs no change.
func (r *applier) countUnchanged(group, dataID string) {
	r.report.Unchanged++
	r.unchanged = append(r.unchanged, importexport.Name{Group: group, DataID: dataID})
}
