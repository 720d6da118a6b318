package clusterquery

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/secret"
)

// File is a part of a node's support report.
type File struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// reportTimeout is how long a node may take for its report. It is long because a node with problems may be
// slow.
const reportTimeout = 10 * time.Second

// Reports returns the support reports of all nodes. It takes at most ten seconds.
func (n *Nodes) Reports(ctx context.Context) []Answer[[]File] {
	return AskWithin(ctx, &n.Fanout, &n.report, empty{}, reportTimeout)
}

// MasterKeys returns the ids of the master keys of all nodes. If `again` is true, the nodes reload their keys
// first, which takes at most ten seconds.
func (n *Nodes) MasterKeys(ctx context.Context, again bool) []Answer[[]string] {
	if !again {
		return Ask(ctx, &n.Fanout, &n.masterKeys, false)
	}
	return AskWithin(ctx, &n.Fanout, &n.masterKeys, true, reportTimeout)
}

// RootKeys returns the root keys as each node stores them. If synced is true, the nodes first wait until these are durable in
// their databases. It takes at most ten seconds.
func (n *Nodes) RootKeys(ctx context.Context, synced bool) []Answer[[]*secret.Root] {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	return AskWithin(ctx, &n.Fanout, &n.rootKeys, synced, reportTimeout)
}
