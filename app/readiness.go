package app

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/app/serving"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/ops"
)

// lifecycle says how far a server has come.
type lifecycle struct {
	// `unchanged` is set if the node was ready with the same version and settings before it started.
	unchanged bool
	// `loaded` is set once all data is in memory, and has been up to date.
	loaded atomic.Bool
	// `started` is set once the server accepts requests.
	started atomic.Bool
	// `stopping` is set during shutdown-delay.
	stopping atomic.Bool
	// `reconnectUntil` is when clients have had their time to reconnect. It is nil while the node serves none.
	reconnectUntil atomic.Pointer[time.Time]
}

// dataFacts runs for each request, and takes no lock on a node that has joined its cluster.
func (s *node) dataFacts() serving.Data {
	d := serving.Data{
		Starting: !s.life.started.Load(),
		Excluded: s.topology.conflict(),
		Loading:  s.loading(),
		ShutOut:  s.topology.shutOut(),
		Restore:  s.emptyGuard.Err(),
		Single:   s.cluster == nil,
	}
	if d.Excluded == nil && s.backend.Removed() {
		d.Excluded = s.backend.Ready()
	}
	return d
}

// loading returns what the node still has to load before it can serve.
func (s *node) loading() error {
	if s.life.loaded.Load() {
		return nil
	}
	if err := s.topology.waiting(); err != nil {
		return err
	}
	if s.backend.WasReady() {
		s.life.loaded.Store(true)
		return nil
	}
	return s.backend.Loading()
}

// facts returns everything that this node knows about itself.
func (s *node) facts() serving.Facts {
	h := serving.Health{
		Stopping:   s.life.stopping.Load(),
		Folder:     s.folder.Err(),
		Storage:    s.backend.Ready(),
		Pending:    s.topology.joining(),
		Unwritable: cmp.Or(s.checked.storageQuorum(), s.backend.Err()),
		UsesRaft:   !s.settings.External(),
		OthersWork: s.outages.OthersWork(),
		Unchanged:  s.life.unchanged,
	}
	if h.Pending == nil && s.admin.Pending() {
		h.Pending = adminsetup.ErrNoAdministrator
	}
	return serving.Facts{Data: s.dataFacts(), Confirmation: s.confirmer.Facts(), Health: h}
}

// verdict returns what this node serves now.
func (s *node) verdict() serving.Verdict { return serving.Decide(s.facts()) }

// readVerdict is a cheaper verdict for each request. Only its State, Clients, Reads and Missing are valid.
func (s *node) readVerdict() serving.Verdict {
	return serving.Decide(serving.Facts{Data: s.dataFacts(), Confirmation: s.confirmer.Facts()})
}

// Ready returns nil if this server accepts requests, and otherwise an Unavailable fault with the reason.
func (s *node) Ready() error { return s.verdict().Ready }

func (s *node) readyForReads() error { return s.verdict().ReadyForReads }

// checkOpen returns the reason while this node serves no clients at all.
func (s *node) checkOpen() error {
	err := s.readVerdict().Clients
	s.trackOpening(err == nil)
	return err
}

func (s *node) refusesReads() bool { return s.readVerdict().Reads != nil }

// isCutOff implements ops.Deps.IsCutOff. A node can't tell whether the members that seem down are working.
func (s *node) isCutOff() bool {
	if s.cluster == nil || s.readVerdict().State == serving.Current {
		return false
	}
	return slices.ContainsFunc(s.cluster.members.All(), func(m cluster.Member) bool { return m.State == cluster.Down })
}

// checkWrites returns the reason while this node doesn't even try to write.
func (s *node) checkWrites() error {
	if s.readVerdict().State == serving.Current {
		return nil
	}
	return s.verdict().Writes
}

// notReadyReasons returns the reasons for /readyz.
func (s *node) notReadyReasons() []string {
	if err := s.Ready(); err != nil {
		return []string{fault.TextOf(err)}
	}
	return nil
}

// awaitConfirmation waits until this node has everything that was acknowledged before `since`, a time of clock.Mono.
func (s *store) awaitConfirmation(ctx context.Context, since time.Time) error {
	if s.cluster != nil {
		return s.confirmer.Wait(ctx, since)
	}
	ctx, cancel := context.WithTimeout(ctx, serving.Patience-clock.Mono().Sub(since))
	defer cancel()
	// The error is ignored, because a single server has the latest data in memory even while its database is down.
	_ = s.confirmer.Wait(ctx, since)
	return nil
}

// confirmNow waits until this node has everything that was acknowledged before the call.
func (s *store) confirmNow(ctx context.Context) error { return s.awaitConfirmation(ctx, clock.Mono()) }

// readConfirmation returns the function with which a read of Nacre's API waits for the latest state by default. It
// returns nil for a single server on a database, which serves its memory without asking the database.
func (s *store) readConfirmation() func(context.Context) bool {
	if s.cluster == nil && s.settings.External() {
		return nil
	}
	return s.confirmer.ConfirmRead
}

// freshness implements ops.Freshness.
type freshness struct{ *node }

func (s freshness) Trust() ops.Trust {
	v := s.readVerdict()
	isCurrent := v.State == serving.Current
	return ops.Trust{Reads: v.Reads, Missing: v.Missing, IsCurrent: isCurrent, WasPaused: !isCurrent && s.confirmer.WasPaused()}
}

func (s freshness) AwaitCheck() { s.confirmer.AwaitCheck() }

func (s freshness) Confirm(ctx context.Context) error { return s.confirmNow(ctx) }
