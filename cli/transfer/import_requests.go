package transfer

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/content/mask"
)

// States of a configuration in the preview of an import, as in the API.
const (
	stateNew      = "new"
	stateSame     = "same"
	stateConflict = "conflict"
	stateInvalid  = "invalid"
)

// planAll asks the server for the state of every item: by its MD5, or by its content if that has placeholders.
func (r *importer) planAll() error {
	const chunk = 1000
	for part := range slices.Chunk(r.src.Items, chunk) {
		items := make([]apitypes.PlanItem, len(part))
		for i, it := range part {
			items[i] = apitypes.PlanItem{Group: it.Group, DataID: it.DataID, MD5: it.MD5, Size: it.Size, GivenAttributes: it.Given()}
		}
		rows, err := r.requestPlan(items)
		if err != nil {
			return err
		}
		r.plan = append(r.plan, rows...)
	}
	if r.Policy != "overwrite" {
		r.keepAttributes()
	}
	return r.planContents()
}

// onlyAttributes lists the attributes that differ if the content doesn't. Otherwise it returns "".
func onlyAttributes(row *apitypes.PlanRow) string {
	if slices.Contains(row.Differs, "content") {
		return ""
	}
	return strings.Join(row.Differs, ", ")
}

// keepAttributes counts equal contents as the same, with a warning if their attributes differ. A missing tag secret
// remains a conflict, because the content would stay visible.
func (r *importer) keepAttributes() {
	kept := 0
	for i := range r.plan {
		row := &r.plan[i]
		differs := onlyAttributes(row)
		if row.State != stateConflict || differs == "" || row.AddsSecret {
			continue
		}
		row.State = stateSame
		kept++
		if r.Verbose || kept <= output.MaxShown {
			r.server.Warn(fmt.Sprintf("%s/%s: only attributes differ: %s", row.Group, row.DataID, differs))
		}
	}
	if kept > 0 {
		r.server.Warn(output.Plural(kept, "configuration keeps its", "configurations keep their") + " attributes; --policy overwrite imports them")
	}
}

// planContents sends a dry run of the items that their MD5 doesn't decide: those with placeholders.
func (r *importer) planContents() error {
	var undecided []int
	for i, row := range r.plan {
		if row.State != stateConflict {
			continue
		}
		if content, err := r.src.Content(i); err == nil && mask.Has(content) {
			undecided = append(undecided, i)
		}
	}
	found, err := r.dryRun(undecided)
	for _, i := range undecided {
		r.plan[i].State = stateConflict
		if found.rows[r.src.Items[i].Path].Result == stateSame {
			r.plan[i].State = stateSame
		}
	}
	return err
}

// dryRun returns what writing these items would do.
func (r *importer) dryRun(items []int) (importResults, error) {
	found := importResults{results: make(map[string]int), rows: make(map[string]apitypes.ImportRow)}
	bar := output.NewProgressBar(r.env.Stderr, "checking", len(items))
	defer bar.End()
	r.added = make(map[string]int64)
	err := r.send(items, &found, bar)
	r.added = nil
	return found, err
}

// requestPlan requests a preview of an import. The rows are in the order of the items.
func (r *importer) requestPlan(items []apitypes.PlanItem) ([]apitypes.PlanRow, error) {
	var resp apitypes.PlanAnswer
	in := apitypes.PlanBody{Configs: items}
	query := url.Values{"namespace": {r.Namespace}}
	if err := r.server.Call(r.env.Context(), http.MethodPost, "/imports/plan", query, in, &resp); err != nil {
		return nil, err
	}
	if len(resp.Configs) != len(items) {
		return nil, fmt.Errorf("%s returned a plan for %d of %d configurations", r.server.URL, len(resp.Configs), len(items))
	}
	r.next = resp.Next
	return resp.Configs, nil
}

// publish imports configurations or, during check, only tests them. The rows are in the order of the items.
func (r *importer) publish(policy string, items []apitypes.ImportItem) ([]apitypes.ImportRow, error) {
	var resp apitypes.ImportAnswer
	query := url.Values{"namespace": {r.Namespace}, "policy": {policy}, "operator": {r.Operator}}
	if r.AllowMissingKeys {
		query.Set("allowMissingKeys", "true")
	}
	if r.Comment != "" {
		query.Set("comment", r.Comment)
	}
	in := apitypes.ImportBody{Configs: items}
	if r.added != nil {
		query.Set("dryRun", "true")
		in.Added = r.added
	}
	if r.added == nil && len(r.byState[stateSame])+len(r.byState[stateConflict]) > 0 {
		query.Set("repeats", "true")
	}
	err := r.server.Precheck(r.DryRun).Call(r.env.Context(), http.MethodPost, "/imports", query, in, &resp)
	if err != nil {
		return nil, err
	}
	r.next = resp.Next
	if len(resp.Configs) != len(items) {
		return nil, fmt.Errorf("%s returned results for %d of %d configurations", r.server.URL, len(resp.Configs), len(items))
	}
	return resp.Configs, nil
}
