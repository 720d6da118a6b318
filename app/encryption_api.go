package app

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/rootkey/rootkeypb"
)

// Status implements ops.Encryption.
func (e *encryption) Status() secret.Status {
	s := secret.Status{Enabled: e.keyring.Active()}
	s.Encrypted, s.Total = e.node.configs.SealedCount()
	if all := e.roots.All(); len(all) > 0 {
		s.MasterKey, s.History = all[0].Master, all[0].History > 0 || e.beganEmpty.Load()
	} else if ids := e.keyring.MasterIDs(); len(ids) > 0 && e.canPostpone() {
		s.Enabled, s.MasterKey, s.History = true, ids[0], true
	} else if len(ids) > 0 {
		s.Waiting = e.waiting()
	}
	return s
}

// Rotate implements ops.Encryption.
func (e *encryption) Rotate(ctx context.Context, by journal.Actor) (secret.Status, error) {
	missing := e.missingOn(ctx, true)
	switch {
	case len(e.keyring.MasterIDs()) == 0:
		return e.Status(), fault.New(fault.Conflict, "no master key is configured; set master-key-file on all nodes and restart them")
	case missing != "":
		const text = "nothing was changed, because the master key %s can't be confirmed on %s; " +
			"give all nodes this key, and start or remove those that are down"
		return e.Status(), fault.New(fault.Unavailable, text, e.keyring.MasterIDs()[0], missing)
	}
	if err := e.activate(ctx, true); err != nil {
		return e.Status(), err
	}
	m := &rootkeypb.Rotate{Actor: &rootkeypb.Actor{User: by.User, Ip: by.IP}}
	all := e.roots.All()
	// In stored data, a single root key may have stayed in use through a rotation, so replace it in any case.
	due := len(all) == 1
	for _, r := range all {
		wrapped, err := e.keyring.Rewrap(r.Root())
		if err != nil {
			return e.Status(), err
		}
		m.Roots, due = append(m.Roots, rootPB(wrapped)), due || wrapped.Master != r.Master
	}
	if fresh := e.keyring.NewRoot(clock.Millis(e.node.clock)); due && fresh != nil {
		m.Fresh = rootPB(fresh)
		if _, err := e.submit(ctx, rootkey.KindRotate, m); err != nil {
			return e.Status(), err
		}
		e.log.Info("master key rotated", "master_key", m.Roots[0].Master, "user", by.User)
	}
	return e.Status(), e.confirmRotation(ctx, e.keyring.MasterIDs()[0])
}

// confirmTimeout is how long the nodes may take to store rotated root keys durably.
const confirmTimeout = 10 * time.Second

// confirmRotation blocks until all nodes have durably stored their root keys, encrypted with the given master key.
// Until then, a node may still need the previous master key after a power failure, because its database is written
// later than its log.
func (e *encryption) confirmRotation(ctx context.Context, master string) error {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	for {
		var missing []string
		for _, a := range e.node.nodes.RootKeys(ctx, true) {
			if a.Err != nil || slices.ContainsFunc(a.Value, func(r *secret.Root) bool { return r.Master != master }) {
				missing = append(missing, cmp.Or(a.Name, a.ID, "this node"))
			}
		}
		if len(missing) == 0 {
			return nil
		}
		select {
		case <-time.After(confirmInterval):
		case <-ctx.Done():
			return fault.New(fault.Unavailable, "the master key was replaced, but not yet confirmed by %s; keep the former key, and run the command again",
				strings.Join(missing, ", "))
		}
	}
}

// confirmInterval is how long a node gets to apply the rotation before it is asked again.
const confirmInterval = 50 * time.Millisecond
