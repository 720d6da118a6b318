package backup

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review"
)

// ProductionRow says whether a namespace is a production namespace, whatever its name suggests.
type ProductionRow struct {
	Namespace  string `json:"namespace"`
	Production bool   `json:"production"`
}

// Size implements journal.Change.
func (ProductionRow) Size() int { return 0 }

func (r ProductionRow) row() (Kind, any)       { return Production, &r }
func (r ProductionRow) name() string           { return r.Namespace }
func (r ProductionRow) check(*importRun) error { return review.CheckPolicy(r.Namespace) }

func (r ProductionRow) existing(t *importRun) journal.Change {
	now := t.cfg.Requests.Production(r.Namespace, false)
	if now != t.cfg.Requests.Production(r.Namespace, true) { // no mark
		return nil
	}
	return ProductionRow{r.Namespace, now}
}

func (r ProductionRow) adopt(t *importRun) error {
	return t.cfg.Requests.SetProduction(t.ctx, review.Actor{User: t.options.User, IP: t.options.IP}, r.Namespace, r.Production)
}
