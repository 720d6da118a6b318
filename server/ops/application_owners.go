package ops

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
)

// OwnersOf returns the distinct values of the owner attribute of the configurations that belong to an application. It
// ignores configurations that the caller may not view.
func (o Configs) OwnersOf(c Caller, app string) (owners []string) {
	for _, k := range o.OfApp(c, "", app) {
		e := o.formal(k)
		if belongsTo, _ := o.AppOf(c, k); e == nil || belongsTo != app {
			continue
		}
		if owner := e.Get(config.FieldOwner); owner != "" && !slices.Contains(owners, owner) {
			owners = append(owners, owner)
		}
	}
	return owners
}
