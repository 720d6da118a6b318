package app

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// callbacks lets a constructor refer to a part that doesn't exist yet. Most of them are needed because the domains and the storage
// need each other: the storage loads the domains, and they ask it whether they are up to date.
//
// There is no server yet while New loads the data, and none in commands on a stopped node. The domains and the storage work
// then, too, so each of their callbacks has an answer for that case.
type callbacks struct{ server atomic.Pointer[Server] }

// connect directs all further calls to a complete server.
func (c *callbacks) connect(s *Server) { c.server.Store(s) }

// The domains call the store.

func (c *callbacks) strong(ctx context.Context) error {
	if s := c.server.Load(); s != nil {
		return s.confirmer.Strong(ctx)
	}
	return nil
}

func (c *callbacks) awaitConfirmation(ctx context.Context, since time.Time) error {
	if s := c.server.Load(); s != nil {
		return s.awaitConfirmation(ctx, since)
	}
	return nil
}

func (c *callbacks) isConfirmedSince(t time.Time) bool {
	s := c.server.Load()
	return s == nil || s.confirmer.IsConfirmedSince(t)
}

func (c *callbacks) appliesPromptly() bool {
	s := c.server.Load()
	return s != nil && s.backend.AppliesPromptly()
}

func (c *callbacks) leads() bool {
	s := c.server.Load()
	return s == nil || s.Leads()
}

func (c *callbacks) ownsProbe(address string) bool {
	s := c.server.Load()
	return s == nil || s.topology.ownsProbe(address)
}

func (c *callbacks) isMemberSilent() bool {
	s := c.server.Load()
	return s != nil && s.isMemberSilent()
}

func (c *callbacks) clusterID() string {
	if s := c.server.Load(); s != nil {
		return s.backend.ClusterID()
	}
	return ""
}

func (c *callbacks) tokenKey() []byte {
	if s := c.server.Load(); s != nil {
		return s.backend.TokenKey()
	}
	return nil
}

func (c *callbacks) recordAction(via string, d journal.AuditRecord, err error) {
	if s := c.server.Load(); s != nil {
		s.audit.record(via, d, err)
	}
}

// The domains call the node and the edges.

func (c *callbacks) nodeName() string {
	if s := c.server.Load(); s != nil {
		return s.nodeName()
	}
	return ""
}

func (c *callbacks) comparePolls(ctx context.Context) {
	if s := c.server.Load(); s != nil {
		s.nodes.ComparePolls(ctx)
	}
}

func (c *callbacks) otherSilences(ctx context.Context) []naming.Silence {
	if s := c.server.Load(); s != nil {
		return s.nodes.OtherSilences(ctx)
	}
	return nil
}

func (c *callbacks) admitsClients() bool {
	s := c.server.Load()
	return s != nil && s.admitsClients()
}

// loginClock is the clock for access tokens and console sessions. It follows the time of the majority of the nodes, so
// that tokens and sessions are valid on all nodes even if the system clock of one node is wrong.
type loginClock struct {
	own   clock.Clock
	later *callbacks
}

func (c loginClock) Now() time.Time {
	if s := c.later.server.Load(); s != nil {
		return s.nodes.MajorityTime()
	}
	return c.own.Now()
}

// The store calls the node and the operations.

func (c *callbacks) checkWrites() error {
	if s := c.server.Load(); s != nil {
		return s.checkWrites()
	}
	return nil
}

func (c *callbacks) recordOperations(ctx context.Context, records []journal.AuditRecord) {
	if s := c.server.Load(); s != nil {
		s.ops.Activity.RecordOperations(ctx, s.ops.System(), records)
	}
}

// saveMemory writes the data in this node's memory as a backup. The storage calls it when the external database may have
// lost changes.
func (c *callbacks) saveMemory(ctx context.Context, w io.Writer) error {
	if s := c.server.Load(); s != nil {
		return s.backups.WriteRescue(ctx, w, s.readMemory)
	}
	return errors.New("only a running server writes backups")
}

// The remaining callbacks need a complete server, and panic before connect. Only requests call them.

// The queries between nodes call the monitoring.

func (c *callbacks) status() nodeStatus { return nodeStatus{c.server.Load().monitoring} }

func (c *callbacks) nodeState() clusterquery.Node { return c.status().state() }

func (c *callbacks) load() clusterquery.Load { return c.status().load() }

func (c *callbacks) supportFiles() []clusterquery.File { return c.status().supportFiles() }

func (c *callbacks) checkNode() ([]finding.Finding, []finding.Passed) { return c.status().checkNode() }

func (c *callbacks) readSeries(after series.Cursor, span string, names []string) (series.Table, error) {
	return c.status().series.ReadAfter(after, span, names)
}

// The operations call the gRPC edge. These methods implement ops.ClientConnections.

func (c *callbacks) clients() clients { return clients{c.server.Load().edges} }

func (c *callbacks) Connected() []ops.ConnectedClient { return c.clients().Connected() }

func (c *callbacks) LimitClients(keep int, ip, port string) { c.clients().LimitClients(keep, ip, port) }

func (c *callbacks) Redirect(id, ip, port string) bool { return c.clients().Redirect(id, ip, port) }

func (c *callbacks) QueryCache(ctx context.Context, id string, k config.Key) (json.RawMessage, error) {
	return c.clients().QueryCache(ctx, id, k)
}
