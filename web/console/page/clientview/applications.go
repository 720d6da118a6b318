package clientview

import (
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/web/console/page"
)

// Applications finds the applications of the listeners on one page. Spring reports no name, so its connections get the
// name of their process.
type Applications struct {
	// Files are the configurations whose listeners the page shows.
	Files        []config.Key
	byConnection map[string]string
}

// Of returns the application of a client, "" if it is unknown. The first unnamed client costs a request to all nodes.
func (a *Applications) Of(r *page.Request, c *delivery.Client) string {
	if name := process.AppName(c.App); name != "" {
		return name
	}
	if a.byConnection == nil {
		a.byConnection = r.Ops.Clients.ApplicationsOf(r.Ctx.UserContext(), r.Caller(), a.Files)
	}
	return a.byConnection[c.ID]
}
