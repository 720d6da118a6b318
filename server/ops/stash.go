package ops

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Stash keeps a value for a caller who is signed in to the console; see clusterquery.Nodes.Stash.
func (o Drafts) Stash(ctx context.Context, c Caller, name string, value []byte, life time.Duration) error {
	if c.user == nil || c.from.Session == "" {
		return errLogin
	}
	o.d.Nodes.Stash(ctx, stashKey(c, name), value, life)
	return nil
}

// Stashed returns a value that the same user has stashed, nil if there is none.
func (o Drafts) Stashed(ctx context.Context, c Caller, name string) ([]byte, error) {
	if c.user == nil || c.from.Session == "" {
		return nil, errLogin
	}
	return o.d.Nodes.Stashed(ctx, stashKey(c, name))
}

func stashKey(c Caller, name string) clusterquery.StashKey {
	return clusterquery.StashKey{Owner: c.user.Name, Name: name}
}
