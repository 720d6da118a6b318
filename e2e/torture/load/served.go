package load

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// CheckReads returns nil if a node answers HTTP reads from memory and serves gRPC clients. A node may reject gRPC
// clients if it has missed a change and can't read it from the database. In that case, another node must accept
// them.
func (w *World) CheckReads(ctx context.Context, node int) error {
	return w.Insist(func() error { return w.checkReads(ctx, node) })
}

// CheckReadsOrRefusal is CheckReads for a node that alone has lost the database. That node may answer with 503
// instead, if all other nodes serve reads.
func (w *World) CheckReadsOrRefusal(ctx context.Context, node int) error {
	return w.Insist(func() error {
		err := w.checkReads(ctx, node)
		if err == nil || !w.refusesReads(ctx, node) {
			return err
		}
		var failed error
		for _, other := range w.lab.IDs() {
			if other != node {
				failed = errors.Join(failed, w.checkReads(ctx, other))
			}
		}
		return failed
	})
}

// CheckReadsUnlessBehind is CheckReads while the database answers, but a table may be locked. A node then can't read a
// change that another node committed just before the lock. It may answer with 503 if a node with that change serves reads.
func (w *World) CheckReadsUnlessBehind(ctx context.Context, node int) error {
	return w.Insist(func() error {
		err := w.checkReads(ctx, node)
		if err == nil || !w.refusesReads(ctx, node) {
			return err
		}
		own, unknown := w.revision(ctx, node)
		if unknown != nil {
			return errors.Join(err, unknown)
		}
		for _, other := range w.lab.IDs() {
			revision, unknown := w.revision(ctx, other)
			if unknown == nil && revision > own && w.checkReads(ctx, other) == nil {
				return nil
			}
		}
		return fmt.Errorf("%w, and no node serves a later revision than its %.0f", err, own)
	})
}

var revisionMetric = regexp.MustCompile(`(?m)^nacre_database_revision (\S+)$`)

// revision returns the last revision that a node has read from the database.
func (w *World) revision(ctx context.Context, node int) (float64, error) {
	a := w.client().api(node)
	defer a.client.CloseIdleConnections()
	r := a.do(ctx, http.MethodGet, "/metrics", nil, nil, "")
	found := revisionMetric.FindSubmatch(r.body)
	if found == nil {
		return 0, errors.Join(fmt.Errorf("node %d reports no revision: status %d", node, r.status), r.err)
	}
	return strconv.ParseFloat(string(found[1]), 64)
}

func (w *World) refusesReads(ctx context.Context, node int) bool {
	a := w.client().api(node)
	defer a.client.CloseIdleConnections()
	r := a.do(ctx, http.MethodGet, "/nacos/v1/cs/configs", keyQuery(w.cfg.Keys[0]), nil, "")
	return r.status == http.StatusServiceUnavailable
}

func (w *World) checkReads(ctx context.Context, node int) error {
	c := w.client()
	o := &history.Op{Kind: history.Local, Key: w.cfg.Keys[0]}
	if c.api(node).read(ctx, o); o.Outcome != history.OK {
		return fmt.Errorf("node %d does not answer a read: %s", node, o.Text)
	}
	err := w.queried(ctx, node)
	for _, other := range w.lab.IDs() {
		if !errors.Is(err, errNotAccepted) {
			break
		}
		if other != node && w.queried(ctx, other) == nil {
			return nil
		}
	}
	return err
}

var errNotAccepted = errors.New("gRPC clients are not accepted")

// queried returns nil if a node answers queries over gRPC, and errNotAccepted if it doesn't accept the
// connection.
func (w *World) queried(ctx context.Context, node int) error {
	conn, err := rpctest.Dial(ctx, w.lab.GRPC(node), rpctest.Options{})
	if err != nil {
		return fmt.Errorf("node %d: %w: %w", node, errNotAccepted, err)
	}
	defer conn.Close()
	for _, key := range w.cfg.Keys {
		// If the configuration doesn't exist, the error code is 300, which call accepts.
		if _, err := call(ctx, conn, "ConfigQueryRequest", map[string]any{"dataId": key, "group": Group, "tenant": ""}); err != nil {
			return fmt.Errorf("node %d does not answer a query: %w", node, err)
		}
	}
	return nil
}

// FinalWrite changes a configuration on one node after all other writes have ended. Nodes that share a database
// pick up each other's changes whenever they write. So only a final change, with no writes after it, shows whether
// idle nodes also detect changes.
func (w *World) FinalWrite(ctx context.Context) error {
	c := w.client()
	node := c.nodes()[c.id%len(c.nodes())]
	return w.Insist(func() error {
		o := &history.Op{Kind: history.Put, Key: w.cfg.Keys[0], Value: c.value()}
		c.op(node, o, func(a *api) answer { return a.write(ctx, o) })
		if o.Outcome != history.OK {
			return fmt.Errorf("node %d does not accept the final write: %s", node, o.Text)
		}
		return nil
	})
}

// readFromMemory replaces the configurations in f, which come from the node's list API, with the ones that the node
// serves from memory. This is only needed for nodes that share a database, because their lists come from the
// database.
func (w *World) readFromMemory(ctx context.Context, f *history.Final, keys []string) error {
	if w.lab.Database == nil {
		return nil
	}
	var mu sync.Mutex
	var all errgroup.Group
	all.SetLimit(4)
	a := newAPI(w.lab.URL(f.Node), false)
	defer a.client.CloseIdleConnections()
	for _, key := range keys {
		all.Go(func() error {
			o := &history.Op{Kind: history.Local, Key: key}
			if a.read(ctx, o); o.Outcome != history.OK {
				return fmt.Errorf("node %d does not answer a read of %s: %s", f.Node, key, o.Text)
			}
			mu.Lock()
			defer mu.Unlock()
			if delete(f.Configs, key); o.Revision > 0 {
				f.Configs[key] = history.Held{MD5: history.MD5(o.Value), Revision: o.Revision}
			}
			return nil
		})
	}
	return all.Wait()
}

// readAllFromMemory calls readFromMemory for all configurations that any node lists.
func (w *World) readAllFromMemory(ctx context.Context, finals []*history.Final) error {
	listed := map[string]history.Held{}
	for _, f := range finals {
		maps.Copy(listed, f.Configs)
	}
	keys := slices.Sorted(maps.Keys(listed))
	for _, f := range finals {
		if err := w.readFromMemory(ctx, f, keys); err != nil {
			return err
		}
	}
	return nil
}

// PublishUnrecorded publishes a configuration that the history doesn't know, so that a fault may lose it.
func (w *World) PublishUnrecorded(ctx context.Context, node int, key string) error {
	a := w.client().api(node)
	defer a.client.CloseIdleConnections()
	o := &history.Op{Kind: history.Put, Key: key, Value: key}
	if a.write(ctx, o); o.Outcome != history.OK {
		return fmt.Errorf("node %d does not accept %s: %s", node, key, o.Text)
	}
	return nil
}

// Serves reports whether a node serves a configuration from its memory.
func (w *World) Serves(ctx context.Context, node int, key string) bool {
	return w.servedRevision(ctx, node, key) > 0
}

// servedRevision returns the revision of a configuration in a node's memory, or 0 if the node doesn't serve it.
func (w *World) servedRevision(ctx context.Context, node int, key string) uint64 {
	a := w.client().api(node)
	defer a.client.CloseIdleConnections()
	o := &history.Op{Kind: history.Local, Key: key}
	a.read(ctx, o)
	return o.Revision
}
