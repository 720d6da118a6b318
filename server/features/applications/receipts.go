package applications

import (
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Receipt counts the clients of one application that subscribe to a configuration. Of these Clients, Received have the content that
// they should have, and OnCanary are selected by a canary release.
type Receipt struct{ Clients, Received, OnCanary int }

// Receipts returns a Receipt for each configuration that the application's clients subscribe to. Copies of the application that run on
// one host count one by one.
func (a *Application) Receipts() map[config.Key]Receipt {
	all := make(map[config.Key]Receipt, len(a.Files))
	add := func(uses []clusterquery.ConfigUse) {
		for _, u := range uses {
			r := all[u.Key]
			r.Clients++
			if u.State == delivery.InSync {
				r.Received++
			}
			if u.Canary {
				r.OnCanary++
			}
			all[u.Key] = r
		}
	}
	for _, p := range a.Clients {
		add(p.Configs)
		add(p.Repeated)
	}
	return all
}
