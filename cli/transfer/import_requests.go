package transfer

import (
	"fmt"
	"net/http"
	"net/url"
)

// States of a configuration in the preview of an import, as in the API.
const (
	stateNew      = "new"
	stateSame     = "same"
	stateConflict = "conflict"
	stateInvalid  = "invalid"
)

type planItem struct {
	Group  string `json:"group"`
	DataID string `json:"dataId"`
	MD5    string `json:"md5"`
	Size   int64  `json:"size"`
}

type planRow struct {
	State  string `json:"state"`
	MD5    string `json:"md5"`
	Reason string `json:"reason"`
	Unsure bool   `json:"unsure"`
}

// requestPlan requests a preview of an import. The rows are in the order of the items.
func (r *importer) requestPlan(items []planItem) ([]planRow, error) {
	var resp struct{ Configs []planRow }
	in := map[string][]planItem{"configs": items}
	query := url.Values{"namespace": {r.Namespace}}
	if err := r.server.Call(r.env.Context(), http.MethodPost, "/imports/plan", query, in, &resp); err != nil {
		return nil, err
	}
	if len(resp.Configs) != len(items) {
		return nil, fmt.Errorf("%s returned a plan for %d of %d configurations", r.server.URL, len(resp.Configs), len(items))
	}
	return resp.Configs, nil
}

// importItem is a configuration to import, with the field names of the API. Omitted attributes keep their
// value on the server.
type importItem map[string]any

type importRow struct {
	Result string `json:"result"`
	Reason string `json:"reason"`
}

// publish imports configurations or, during check, only tests them. The rows are in the order of the items.
func (r *importer) publish(policy string, items []importItem) ([]importRow, error) {
	var resp struct{ Configs []importRow }
	query := url.Values{"namespace": {r.Namespace}, "policy": {policy}, "operator": {r.Operator}}
	if r.AllowMissingKeys {
		query.Set("allowMissingKeys", "true")
	}
	in := map[string]any{"configs": items}
	if r.added != nil {
		query.Set("dryRun", "true")
		in["added"] = r.added
	}
	if err := r.server.Call(r.env.Context(), http.MethodPost, "/imports", query, in, &resp); err != nil {
		return nil, err
	}
	if len(resp.Configs) != len(items) {
		return nil, fmt.Errorf("%s returned results for %d of %d configurations", r.server.URL, len(resp.Configs), len(items))
	}
	return resp.Configs, nil
}
