package transfer

import (
	"fmt"
	"net/url"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// pendingCount is the number of keys that are pending between the imported namespace and a later stage.
type pendingCount struct {
	Stage   string `json:"stage"`
	Pending int    `json:"pending"`
}

// showPending prints, after an import into a stage, how many keys now await promotion to each following stage, and the
// command that promotes them. The import has succeeded, so a failed comparison is only a warning.
func (r *importer) showPending() {
	for _, to := range r.next {
		var a apitypes.PromotionAnswer
		err := r.server.Get(r.env.Context(), "/promotions", url.Values{"from": {r.Namespace}, "to": {to}}, &a)
		if err == nil && len(a.Targets) != 1 {
			err = fmt.Errorf("the server compared %d stages instead of one", len(a.Targets))
		}
		if err != nil {
			r.server.Warn(fmt.Sprintf("pending changes for %s are unknown: %v", to, err))
			continue
		}
		t := &a.Targets[0]
		r.pending = append(r.pending, pendingCount{to, t.Pending})
		title := output.Printable(a.Name + " → " + t.Name)
		command := r.server.Command("promote", "--from", r.Namespace, "--to", to)
		if t.Pending == 0 {
			fmt.Fprintf(r.env.Stdout, "\n%s: 0 pending. To list other differences, run: %s --check --all\n", title, command)
			continue
		}
		fmt.Fprintf(r.env.Stdout, "\n%s: %d pending. To review and promote, run: %s\n", title, t.Pending, command)
	}
}
