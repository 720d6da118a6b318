package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// Freshness says whether a node that shares its storage is up to date.
type Freshness interface {
	// Trust must not block.
	Trust() Trust
	// AwaitCheck waits briefly until a node that was paused has tried to catch up.
	AwaitCheck()
	// Confirm waits until this node has every change that was acknowledged before the call. In an outage, it fails before
	// a client's request would time out.
	Confirm(context.Context) error
}

// Trust says what a node may answer from its memory.
type Trust struct {
	// Reads is the reason to refuse all reads of configurations, and Missing the reason not to answer "not found".
	Reads, Missing error
	// IsCurrent means that the node was recently confirmed to be up to date.
	IsCurrent bool
	// WasPaused means that a read must call Freshness.AwaitCheck first.
	WasPaused bool
}

func (d *Deps) trust() Trust {
	t := Trust{IsCurrent: true}
	if d.Freshness != nil {
		t = d.Freshness.Trust()
	}
	if t.Missing == nil {
		t.Missing = d.doubt()
	}
	return t
}

func (d *Deps) doubt() error {
	if d.Doubt == nil {
		return nil
	}
	return d.Doubt()
}

// mayHaveLost reports whether the server lacks a configuration that may be in an earlier backup.
func (d *Deps) mayHaveLost(k config.Key) bool { return d.doubt() != nil && d.Configs.Item(k) == nil }

// trustForRead waits if the node was paused. If the request must not block, Reads is auth.ErrMustWait instead.
func (d *Deps) trustForRead(c Caller) Trust {
	t := d.trust()
	switch {
	case !t.WasPaused:
		return t
	case c.from.Inline:
		return Trust{Reads: auth.ErrMustWait}
	}
	d.Freshness.AwaitCheck()
	return d.trust()
}

// Trusted runs a read for a program, and refuses it wherever Serve would. The console reads without it, so that operators
// can see what a node has.
func (o Configs) Trusted(c Caller, k config.Key, read func(Caller, config.Key) (*Item, error)) (*Item, error) {
	trust := o.d.trustForRead(c)
	it, err := read(c, k)
	if err := cmp.Or(err, trust.Reads); err != nil {
		return nil, err
	}
	if it == nil {
		return nil, trust.Missing
	}
	return it, nil
}

// mayNotify reports whether the node would answer the read that follows a notification. After a refused read, some SDKs
// loop, and others report a deletion.
func (d *Deps) mayNotify(k config.Key) bool { return d.trust().Reads == nil && !d.mayHaveLost(k) }

// differs reports whether a client has another content than this node would serve it.
func (d *Deps) differs(w delivery.Watch, to canary.Client) bool {
	return w.MD5 != d.Configs.Item(w.Key).MD5For(to)
}

// withhold marks the watches whose contents must not be replaced, and returns the reason as `why`. Clients without a
// content still get one, so that applications can start. `session` is nil for a polling client.
func (d *Deps) withhold(ctx context.Context, c Caller, to canary.Client, session *delivery.Session, ws []delivery.Watch) (why, err error) {
	why, err = d.withholdUnconfirmed(ctx, c, to, session, ws)
	doubt := d.doubt()
	if err != nil || doubt == nil {
		return why, err
	}
	for i, w := range ws {
		if w.MD5 != "" && d.mayHaveLost(w.Key) {
			ws[i].Withheld = true
			why = cmp.Or(why, doubt)
		}
	}
	return why, nil
}

// withholdUnconfirmed confirms that this node is up to date if a client arrives with other contents than the node has. The
// client may have them from a node that is ahead. It marks these watches if the confirmation fails.
func (d *Deps) withholdUnconfirmed(
	ctx context.Context, c Caller, to canary.Client, session *delivery.Session, ws []delivery.Watch,
) (why, err error) {
	if d.Freshness == nil {
		return nil, nil
	}
	t := d.trust()
	if t.Reads != nil {
		return nil, t.Reads
	}
	needsConfirmation := func(w delivery.Watch) bool {
		if !d.differs(w, to) {
			return false
		}
		isEstablished := t.IsCurrent && session != nil && session.IsEstablished(w.Key)
		return !isEstablished
	}
	if !slices.ContainsFunc(ws, needsConfirmation) {
		return nil, nil
	}
	if c.from.Inline {
		return nil, auth.ErrMustWait
	}
	failure := d.Freshness.Confirm(ctx)
	if failure == nil {
		return nil, nil
	}
	t = d.trust()
	for i, w := range ws {
		if w.MD5 != "" && needsConfirmation(w) {
			ws[i].Withheld = true
			why = cmp.Or(t.Missing, failure)
		}
	}
	return why, t.Reads
}
