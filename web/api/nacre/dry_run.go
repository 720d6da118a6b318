package nacre

import (
	"github.com/nacre-server/nacre/server/domain/config"
)

// dryRunIn turns a change into a test.
type dryRunIn struct {
	DryRun bool `query:"dryRun" doc:"change nothing, only report what would be refused"`
}

// dryRunBody lets a dry run span several requests.
type dryRunBody struct {
	Added map[string]int64 `json:"added" optional:"true" doc:"with dryRun: how many configurations earlier requests would have added to each group, for the quotas"`
}

func (b *dryRunBody) added(namespace string) map[config.Key]int64 {
	all := make(map[config.Key]int64, len(b.Added))
	for group, n := range b.Added {
		all[config.Key{Namespace: namespace, Group: group}] = n
	}
	return all
}
