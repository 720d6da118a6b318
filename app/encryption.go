package app

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/rootkey/rootkeypb"
)

// encryption manages this node's keys for encrypting stored contents. It also encrypts contents that are still
// unencrypted.
type encryption struct {
	*keys
	node  *node
	roots *rootkey.State

	// beganEmpty is set if the history had no row when this process created the first root key, so that none is in clear.
	beganEmpty atomic.Bool

	activating sync.Mutex // held while activate asks the other nodes

	mu sync.Mutex // guards the fields below; only held briefly
	// `blocked` explains why contents are still stored unencrypted although a master key is configured. It is "" if
	// nothing blocks encryption.
	blocked string
	// `history` is the history row ID (NID) up to which rows have been encrypted.
	history int64
}

const (
	// sealInterval is how often the leader looks for unencrypted contents, which other programs can write to a
	// shared database. sealRetry is the interval used while encryption is not possible.
	sealInterval = time.Minute
	sealRetry    = 2 * time.Second
	// startRetry is the interval until it is known whether the server waits for a restore; see canPostpone.
	startRetry = 20 * time.Millisecond
	// historyStep is how many history rows are encrypted before the progress is saved. After a leader change, the
	// new leader resumes from the last saved position.
	historyStep = 10_000
	rootTimeout = 10 * time.Second
	// rootAttempts is how many times a node asks its peers for a root key that it can't decrypt with its master
	// keys.
	rootAttempts = 5
)

// newEncryption also lets the keyring create the first root key, and fetch newer root keys from other nodes.
func newEncryption(n *node) *encryption {
	e := &encryption{keys: n.keys, node: n, roots: n.roots}
	e.keyring.Activate = func(ctx context.Context) error { return e.activate(ctx, false) }
	e.keyring.Newer = e.newerRoot
	return e
}

// masterIDs returns the IDs of the master keys. If `again` is true, it reloads the keys first. A key that the stored data
// needs stays loaded even if the source has lost it, but isn't in that result.
func (s *store) masterIDs(ctx context.Context, again bool) ([]string, error) {
	if !again {
		return s.keys.keyring.MasterIDs(), nil
	}
	source := s.keys.readSource(ctx)
	if source.err != nil {
		return nil, fault.Wrap(fault.Unavailable, source.err, "%s", source.err.Error())
	}
	var inUse, ids []string
	for _, root := range s.roots.All() {
		inUse = append(inUse, root.Master)
	}
	s.keys.keyring.ReloadMasters(source.masters, inUse)
	for _, m := range source.masters {
		ids = append(ids, m.ID)
	}
	return ids, nil
}

// rootKeys returns the root keys in their stored form. If `synced` is true, it first waits until they are durable
// in the database.
func (s *store) rootKeys(ctx context.Context, synced bool) ([]*secret.Root, error) {
	// Catch up first. Otherwise, the list could include a rotation that is still being applied, which Sync doesn't
	// wait for.
	if synced {
		if err := s.backend.Strong(ctx); err != nil {
			return nil, err
		}
	}
	var list []*secret.Root
	for _, r := range s.roots.All() {
		list = append(list, r.Root())
	}
	if synced {
		return list, s.backend.Sync(ctx)
	}
	return list, nil
}

// newerRoot fetches the current version of a root key from another node, or returns nil if there is none. A joining
// node needs this: it may replay the log from the beginning, but has only the current master key. newerRoot blocks
// until a node answers, for a limited time.
func (e *encryption) newerRoot(id string) (found *secret.Root) {
	if e.node.cluster == nil {
		return nil
	}
	own := e.keyring.MasterIDs()
	for attempt := range rootAttempts {
		if attempt > 0 {
			<-time.After(time.Second) // the node may not have found the others yet
		}
		for _, a := range e.node.nodes.RootKeys(context.Background(), false) {
			for _, r := range a.Value {
				if a.Local || r.ID != id {
					continue
				}
				if found = r; slices.Contains(own, r.Master) {
					return found
				}
			}
		}
		if found != nil {
			return found
		}
	}
	return nil
}

// missingOn returns the nodes that don't have this node's preferred master key, with the reasons, or "" if all have
// it. If `again` is true, all nodes reload their keys first.
func (e *encryption) missingOn(ctx context.Context, again bool) string {
	var missing []string
	key := ""
	for _, a := range e.node.nodes.MasterKeys(ctx, again) {
		switch {
		case a.Err != nil:
			missing = append(missing, fmt.Sprintf("%s (%s)", cmp.Or(a.Name, a.ID), fault.TextOf(a.Err)))
		case a.Local && len(a.Value) > 0:
			key = a.Value[0]
		case len(a.Value) == 0:
			missing = append(missing, cmp.Or(a.Name, a.ID)+" (no master key)")
		case !slices.Contains(a.Value, key):
			missing = append(missing, fmt.Sprintf("%s (other key: %s)", cmp.Or(a.Name, a.ID), a.Value[0]))
		}
	}
	return strings.Join(missing, ", ")
}

// activate creates the first root key, which turns on encryption. It does nothing if any node in the cluster would
// be unable to decrypt the contents. Publish requests call it with `retry` set to false, so they return immediately
// if an earlier attempt was blocked. Only the leader retries.
func (e *encryption) activate(ctx context.Context, retry bool) error {
	if !retry && e.waiting() != "" {
		return nil
	}
	e.activating.Lock()
	defer e.activating.Unlock()
	before := e.waiting()
	if e.keyring.Active() || before != "" && !retry {
		return nil
	}
	if e.fromFile && e.node.cluster == nil {
		_, _ = e.node.masterIDs(ctx, true) // the key may have been replaced since the start; check reports an unreadable file
	}
	blocked := e.whyBlocked(ctx)
	if blocked != before {
		e.setBlocked(blocked)
		if blocked != "" {
			e.log.Warn("storing contents in clear until all nodes can decrypt them", "why", blocked)
		}
	}
	r := e.keyring.NewRoot(clock.Millis(e.node.clock))
	if blocked != "" || r == nil {
		return nil
	}
	e.beganEmpty.Store(e.hasNoHistory(ctx))
	_, err := e.submit(ctx, rootkey.KindCreate, &rootkeypb.Create{Root: rootPB(r)})
	if err == nil {
		e.log.Info("encrypting stored contents", "master_key", r.Master)
	}
	return err
}

// whyBlocked asks all nodes, and returns why the first root key can't be created now, or "".
func (e *encryption) whyBlocked(ctx context.Context) string {
	if missing := e.missingOn(ctx, false); missing != "" {
		return "master key missing on " + missing
	}
	return ""
}

func (e *encryption) setBlocked(why string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.blocked = why
}

// waiting returns why contents are still stored unencrypted although a master key is configured, or "".
func (e *encryption) waiting() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.blocked
}

func rootPB(r *secret.Root) *rootkeypb.Root {
	return &rootkeypb.Root{Id: r.ID, Master: r.Master, Wrapped: r.Wrapped, CreatedMs: r.CreatedMs}
}

// run encrypts any contents that are still stored unencrypted. It runs until ctx ends, and only on the leader.
func (e *encryption) run(ctx context.Context) error {
	for {
		wait := sealInterval
		if err := e.sealStored(ctx); err != nil && ctx.Err() == nil {
			e.log.Warn("encrypting stored contents failed, retrying", "error", err)
			wait = sealRetry
		} else if !e.keyring.Active() && len(e.keyring.MasterIDs()) > 0 {
			wait = sealRetry
			if e.node.emptyGuard.Err() != nil && !e.node.emptyGuard.IsWaiting() {
				wait = startRetry
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

// sealStored encrypts everything that is still stored unencrypted. History rows and drafts that predate the first
// root key are processed only once.
func (e *encryption) sealStored(ctx context.Context) error {
	if len(e.keyring.MasterIDs()) == 0 || e.canPostpone() && e.hasNoHistory(ctx) {
		return nil
	}
	if err := e.activate(ctx, true); err != nil || !e.keyring.Active() {
		return err
	}
	root := e.roots.All()[0]
	if ids := e.keyring.MasterIDs(); len(ids) > 0 && ids[0] != root.Master {
		e.log.Warn("first master key is not in use, run nacre secrets rotate", "first", ids[0], "in_use", root.Master)
	}
	e.mu.Lock()
	from := max(e.history, root.History)
	e.mu.Unlock()
	upTo, err := e.node.configs.SealStored(ctx, from)
	e.mu.Lock()
	e.history = max(e.history, upTo)
	e.mu.Unlock()
	if err == nil && root.History == 0 {
		err = e.node.drafts.SealStored(ctx)
	}
	if err == nil {
		err = cmp.Or(e.node.requests.SealStored(ctx), e.node.users.TwoFactor.SealStored(ctx))
	}
	if err != nil || root.History > 0 && upTo < root.History+historyStep {
		return err
	}
	_, err = e.submit(ctx, rootkey.KindProgress, &rootkeypb.Progress{Id: root.ID, History: max(upTo, 1)})
	if err == nil && root.History == 0 {
		e.log.Info("all stored contents are encrypted")
	}
	return err
}

func (e *encryption) submit(ctx context.Context, kind journal.Kind, m proto.Message) (rootkey.Outcome, error) {
	return journal.SubmitMessage[rootkey.Outcome](ctx, e.node.journal, rootTimeout, kind, m)
}
