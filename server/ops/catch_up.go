package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// MayBeAhead reports whether a client arrives with a content that this node wouldn't serve it. The client may have it
// from a node that is ahead, such as a leader that has just died. l is nil for a polling client.
func (o Configs) MayBeAhead(c Caller, client canary.Client, l *Listener, ws []delivery.Watch) bool {
	if o.d.CatchUp == nil {
		return false
	}
	client.IP = c.from.IP
	return slices.ContainsFunc(ws, func(w delivery.Watch) bool {
		if w.MD5 == "" || w.MD5 == o.d.Configs.Item(w.Key).MD5For(client) {
			return false
		}
		isNew := l == nil || !l.Listens(w.Key)
		return c.reads(w.Key) && (isNew || o.CheckConfirmed() != nil)
	})
}

// CatchUp waits briefly until this node has the changes that other nodes may already have served. Call it if MayBeAhead is true, so that
// the client doesn't get an older content than it already has. If it returns an error, refuse the request.
func (o Configs) CatchUp(ctx context.Context) error {
	o.d.CatchUp(ctx)
	return o.CheckConfirmed()
}

// CheckConfirmed returns an Unavailable fault if, since this node started, no leader has confirmed that the node's data is
// up to date. The data may then be very old, so the node must neither replace the content that a client has, nor respond
// that a configuration doesn't exist.
func (o Configs) CheckConfirmed() error {
	if o.d.CheckConfirmed == nil {
		return nil
	}
	return o.d.CheckConfirmed()
}
