package configdetail

import (
	"time"

	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
)

// completedShown is how long the banner of a completed rollout stays.
const completedShown = time.Hour

// result returns the banner of a rollout that has just completed, nil if there is none.
func (v *view) result(item *ops.Item) *views.Banner {
	if item.Published() == nil || len(v.status().canaries) > 0 || v.broken {
		return nil
	}
	m := &views.Banner{ID: "result", Changes: views.Link{Text: publish.TextsIn(v.Words).ViewChanges, Href: page.ConfigURL(v.key, page.TabHistory)}}
	r := v.Ops.Rollouts.At(v.Caller(), v.key, item.Formal.Revision)
	if r == nil || r.Last().State != guarded.Completed || v.Now.Sub(time.UnixMilli(r.Last().AtMs)) > completedShown {
		return nil
	}
	v.addRollout(m, r)
	return m
}
