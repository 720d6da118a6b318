// Package outage reports the periods in which nodes refuse writes. Other notifications and events go through the leader
// and the journal, which an outage takes away. So every node watches itself, keeps its state in a file, and sends
// directly to the targets that it has in memory.
package outage

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// Status is the state of a node's storage. A node that is starting or catching up is neither writable nor in an outage.
type Status struct {
	Writable bool
	// Cause is the kind of the outage, "" for none. Reason describes it.
	Cause  timeline.Kind
	Reason string
}

// Config has the dependencies of a Monitor. All fields are required.
type Config struct {
	// ID identifies this node, and Name returns its address.
	ID     string
	Name   func() string
	Status func() Status
	// Peers returns the reports of the other nodes that respond.
	Peers func(context.Context) []Report
	// Size returns the number of nodes that count for writes, and how many of them must work.
	Size func() (members, needed int)
	// Strong waits until this node has all changes that other nodes have committed.
	Strong func(context.Context) error
	// Send makes one attempt to deliver a message, and returns the delivery with the result.
	Send     func(context.Context, *notify.Target, *notify.Delivery) *notify.Delivery
	Notify   *notify.Service
	Timeline *timeline.Service
	// Delay is how long writes must be refused to count as an outage. It must be longer than an election.
	Delay time.Duration
	// File keeps the state across restarts, which are part of most repairs.
	File  string
	Clock clock.Clock
	Log   *slog.Logger
}

// Report is what a node shares with its peers.
type Report struct {
	ID string `json:"id"`
	// WritableMs is since when the node has had no outage. It is 0 during one, and until the node first accepts writes.
	WritableMs int64 `json:"writableMs,omitzero"`
	// Works means that it accepts writes, or did so moments ago.
	Works bool `json:"works,omitzero"`
	// Last is its current or latest outage, zero for none.
	Last Period `json:"last,omitzero"`
}

// Period is an outage as one node saw it.
type Period struct {
	Cause   timeline.Kind `json:"cause"`
	Reason  string        `json:"reason"`
	StartMs int64         `json:"startMs"`
	EndMs   int64         `json:"endMs,omitzero"`
	// Announcer is the ID of the node that sent the notifications, "" if none has yet.
	Announcer string `json:"announcer,omitzero"`
	// EndSent means that this node has notified of the end.
	EndSent bool `json:"endSent,omitzero"`
	// Own means that the rest of the cluster works. This is no outage of the cluster, and the leader reports the node.
	Own bool `json:"own,omitzero"`
	// Isolated means that the nodes which this one can't reach may accept writes without it.
	Isolated bool `json:"isolated,omitzero"`
}

func (p Period) isOpen() bool { return p.Cause != "" && p.EndMs == 0 }

// state is the content of Config.File.
type state struct {
	Last Period `json:"last,omitzero"`
	// Unrecorded has the outages that have ended, but are not in the timeline yet.
	Unrecorded []timeline.Event `json:"unrecorded,omitempty"`
	Outbox     []message        `json:"outbox,omitempty"`
}

const (
	// checksPerDelay is the number of checks within Config.Delay.
	checksPerDelay = 15
	// recoveryChecks is how many consecutive checks must find the node writable to end an outage.
	recoveryChecks = 3
	// maxBacklog limits the outages and messages that wait to be stored.
	maxBacklog = 1000
)

// Monitor watches one node. Only Report and OthersWork are safe for concurrent use.
type Monitor struct {
	cfg Config
	state
	saved  []byte
	report atomic.Pointer[Report]

	// `failing` and `working` are the current runs of checks that found a cause, or found the node writable.
	failing, working streak
	// `refusing` also counts the checks without a cause, and `shared` those in which the peers didn't work either.
	refusing, shared streak
	writableMs       int64
	othersWork       atomic.Bool
}

type streak struct {
	checks  int
	sinceMs int64
}

func (s *streak) update(holds bool, nowMs int64) {
	switch {
	case !holds:
		*s = streak{}
	case s.checks == 0:
		*s = streak{checks: 1, sinceMs: nowMs}
	default:
		s.checks++
	}
}

// New returns a monitor that continues with the state in the file.
func New(c Config) *Monitor {
	m := &Monitor{cfg: c}
	b, err := os.ReadFile(c.File)
	if err == nil {
		err = json.Unmarshal(b, &m.state)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.Log.Warn("reading the state of outages failed", "file", c.File, "error", err)
	}
	m.saved, _ = json.Marshal(m.state) // has only numbers and texts
	m.publish()
	return m
}

// Report returns the state of this node for its peers.
func (m *Monitor) Report() Report { return *m.report.Load() }

// Run watches the node until ctx ends.
func (m *Monitor) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(m.cfg.Delay / checksPerDelay):
			m.check(ctx)
		}
	}
}

func (m *Monitor) check(ctx context.Context) {
	status := m.cfg.Status()
	now := clock.Millis(m.cfg.Clock)
	m.failing.update(status.Cause != "", now)
	m.working.update(status.Writable, now)
	m.refusing.update(!status.Writable, now)
	switch open := m.Last.isOpen(); {
	case open && m.working.checks >= recoveryChecks:
		m.end(ctx)
	case open:
		wasOwn := m.Last.Own // the peers must see a change before this node acts on it
		peers := m.compare(ctx, false)
		if m.Last.Announcer == "" && !wasOwn {
			m.announce(peers, m.shared.checks > checksPerDelay)
		}
	case !open && m.failing.checks >= checksPerDelay:
		m.Last = Period{Cause: status.Cause, Reason: status.Reason, StartMs: m.failing.sinceMs}
		m.writableMs = 0
		m.shared = streak{}
		m.compare(ctx, true)
		m.cfg.Log.Warn("outage started, writes are failing", "why", status.Reason, "only_this_node", m.Last.Own)
	case !open && m.writableMs == 0:
		m.writableMs = m.working.sinceMs
	}
	m.publish()
	m.deliver(ctx)
	if status.Writable {
		if err := errors.Join(m.recordOutages(ctx), m.recordMessages(ctx)); err != nil {
			m.cfg.Log.Debug("recording an outage failed, retrying", "error", err)
		}
	}
	m.publish()
}

// announce notifies of the start, unless a peer with the same outage has done so. Until it is overdue, this is left to
// the node with the lowest ID.
func (m *Monitor) announce(peers []Report, overdue bool) {
	first := true
	for _, peer := range peers {
		p := peer.Last
		overlaps := p.isOpen() || p.EndMs > m.Last.StartMs
		if p.Cause != m.Last.Cause || !overlaps || p.Own {
			continue
		}
		if p.Announcer != "" {
			m.Last.Announcer = p.Announcer
			return
		}
		first = first && m.cfg.ID < peer.ID
	}
	if (first || overdue) && m.enqueue(notify.Started) {
		m.Last.Announcer = m.cfg.ID
	}
}

func (m *Monitor) end(ctx context.Context) {
	m.othersWork.Store(false)
	if m.Last.Announcer == "" && !m.Last.Own { // a node that started without its database knew no targets
		m.announce(m.cfg.Peers(ctx), m.working.checks > checksPerDelay)
		if m.Last.Announcer == "" && m.working.checks <= checksPerDelay && len(m.targets()) > 0 {
			return
		}
	}
	p := &m.Last
	p.EndMs = max(m.working.sinceMs, p.StartMs)
	m.cfg.Log.Info("outage ended, accepting writes", "after", (time.Duration(p.EndMs-p.StartMs) * time.Millisecond).Round(time.Second))
	for i := range m.Outbox {
		m.Outbox[i].Delivery.NextMs = 0 // the network may be back, too
	}
	peers := m.cfg.Peers(ctx)
	if p.Announcer == m.cfg.ID || !p.Own && !slices.ContainsFunc(peers, m.leavesEndTo) {
		p.EndSent = m.enqueue(notify.Ended)
	}
	e := timeline.Event{Kind: p.Cause, SinceMs: p.StartMs, AtMs: p.EndMs}
	middle := (p.StartMs + p.EndMs) / 2
	if p.Own || slices.ContainsFunc(peers, func(r Report) bool { return r.WritableMs != 0 && r.WritableMs < middle }) {
		e.Key.Name = m.cfg.Name() // the rest of the cluster kept working
	}
	if len(m.Unrecorded) < maxBacklog {
		m.Unrecorded = append(m.Unrecorded, e)
	}
}

// leavesEndTo reports whether a peer notifies of the end. That is the announcer or, if it is lost, the node with the
// lowest ID. After a restore, all nodes have new IDs.
func (m *Monitor) leavesEndTo(peer Report) bool {
	p := peer.Last
	isSame := p.Announcer == m.Last.Announcer && (p.isOpen() || p.EndMs > m.Last.StartMs)
	return peer.ID == m.Last.Announcer || isSame && (p.EndSent || peer.ID < m.cfg.ID)
}

// publish updates the report and the file.
func (m *Monitor) publish() {
	works := m.writableMs != 0 && m.refusing.checks < electionChecks
	m.report.Store(&Report{ID: m.cfg.ID, WritableMs: m.writableMs, Works: works, Last: m.Last})
	b, _ := json.Marshal(m.state) // has only numbers and texts
	if bytes.Equal(b, m.saved) {
		return
	}
	m.saved = b
	if err := atomicfile.Write(m.cfg.File, b); err != nil {
		m.cfg.Log.Warn("saving the state of an outage failed, a restart forgets it", "error", err)
	}
}

func (m *Monitor) recordOutages(ctx context.Context) error {
	for len(m.Unrecorded) > 0 {
		if err := m.cfg.Strong(ctx); err != nil {
			return err
		}
		if err := m.cfg.Timeline.AddOutage(ctx, m.Unrecorded[0]); err != nil {
			return err
		}
		m.Unrecorded = m.Unrecorded[1:]
	}
	return nil
}
