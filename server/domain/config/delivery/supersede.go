package delivery

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"sync/atomic"
	"time"
)

// stamp has the low bits of a time of Ledger.mono, in ms.
type stamp uint32

func stampOf(mono int64) stamp { return stamp(mono / int64(time.Millisecond)) } //nolint:gosec // only the low bits are kept

// age returns how long before `now`, a time of Ledger.mono, the stamp was taken.
func (s stamp) age(now int64) time.Duration {
	ms := int32(stampOf(now) - s) //nolint:gosec // a difference of low bits
	return time.Duration(ms)*time.Millisecond + time.Duration(now)%time.Millisecond
}

// longPoll is the length from which a poll always replaces PollClient.earlier.
const longPoll = time.Second

// rememberPoll keeps the last poll as the earlier one, unless it was short and the earlier one is longer and still recent.
// The client must be idle, and the table locked.
func (s *PollClient) rememberPoll() {
	now := s.idle.since
	length := s.pollBegan.age(now)
	isRecent := s.earlier.ended.age(now) < pollClientTimeout
	if isRecent && length < longPoll && length <= s.earlier.began.age(now)-s.earlier.ended.age(now) {
		return
	}
	s.earlier.began = s.pollBegan
	s.earlier.ended = stampOf(now)
}

// sharedHash returns a hash of some texts that is the same on all nodes. It is part of the protocol between them.
func sharedHash(texts ...string) uint64 {
	joined := make([]byte, 0, 256)
	for _, text := range texts {
		joined = append(append(joined, text...), 0)
	}
	sum := sha256.Sum256(joined)
	return binary.BigEndian.Uint64(sum[:])
}

// sender returns the value of PollRecord.Sender.
func (s *PollClient) sender() uint64 {
	p := s.poller()
	return sharedHash(p.IP, p.App, p.SDK, p.Tag, p.Tenant)
}

func (t *pollClientTable) idleClients() []*PollClient {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.idle)
}

// IdleSenders returns the PollRecord.Sender of each polling client that is between two polls and still counts.
func (l *Ledger) IdleSenders() (senders []uint64) {
	for _, s := range l.pollClients.idleClients() {
		if !s.isSuperseded() {
			senders = append(senders, s.sender())
		}
	}
	return senders
}

// PollRecords describes the polling clients of the given senders.
func (l *Ledger) PollRecords(senders []uint64) (records []PollRecord) {
	isWanted := make(map[uint64]bool, len(senders))
	for _, sender := range senders {
		isWanted[sender] = true
	}
	now := l.mono()
	keyHashes := make(map[*topic]uint64)
	for _, s := range l.sessions.snapshot() {
		if s.pollClient == nil || !isWanted[s.pollClient.sender()] {
			continue
		}
		record, topics := s.pollClient.record(now)
		for _, t := range topics {
			if _, known := keyHashes[t]; !known {
				keyHashes[t] = sharedHash(t.key.Namespace, t.key.Group, t.key.DataID)
			}
			record.Keys = append(record.Keys, keyHashes[t])
		}
		slices.Sort(record.Keys)
		if len(topics) > 0 {
			records = append(records, record)
		}
	}
	return records
}

// record returns the client's record without its keys, and the topics of these. A closed client has none.
func (s *PollClient) record(now int64) (r PollRecord, topics []*topic) {
	r = PollRecord{Number: s.number, Sender: s.sender()}
	table := &s.ledger.pollClients
	table.mu.Lock()
	defer table.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return r, nil
	}
	r.Superseded = s.superseded
	r.Behind = !s.outbox.Empty()
	r.Last.Began = s.pollBegan.age(now)
	if r.Idle = s.idle != nil; r.Idle {
		r.IdleSince = s.idle.since
		r.Processes = s.idle.processes
		r.Last.Ended = time.Duration(now - s.idle.since)
	}
	if s.earlier.ended != 0 {
		r.Earlier = &PollSpan{Began: s.earlier.began.age(now), Ended: s.earlier.ended.age(now)}
	}
	for _, e := range s.entries.Items() {
		topics = append(topics, e.topic)
	}
	return r, topics
}

// ApplyVerdicts applies the result of CompareRecords. It skips the clients that have polled since their record was made.
func (l *Ledger) ApplyVerdicts(verdicts []Verdict) {
	byNumber := make(map[uint64]Verdict, len(verdicts))
	for _, v := range verdicts {
		byNumber[v.Number] = v
	}
	for _, s := range l.pollClients.idleClients() {
		v, found := byNumber[s.number]
		if !found {
			continue
		}
		var confirmedMs int64
		if v.ConfirmedAfter > 0 {
			ago := time.Duration(l.mono()-v.IdleSince) - v.ConfirmedAfter
			confirmedMs = l.wall() - ago.Milliseconds()
		}
		for _, e := range s.applyVerdict(v) {
			l.supersedeEntry(e, confirmedMs)
		}
	}
	l.events.flush(l)
}

// applyVerdict returns the subscriptions that must no longer count.
func (s *PollClient) applyVerdict(v Verdict) []*entry {
	table := &s.ledger.pollClients
	table.mu.Lock()
	defer table.mu.Unlock()
	if s.idle == nil || s.idle.since != v.IdleSince {
		return nil
	}
	s.idle.processes = max(s.idle.processes, v.Processes)
	if !v.Superseded {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setSuperseded(true)
	return slices.Clone(s.entries.Items())
}

// supersedeEntry stops counting a subscription. confirmedMs is when its process confirmed the pending change on
// another node, 0 if it hasn't.
func (l *Ledger) supersedeEntry(e *entry, confirmedMs int64) {
	s := e.session
	sh, _ := l.shard(e.topic.key)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if current, _ := s.entries.Find(e.topic); current != e || !s.superseded || e.isSuperseded() {
		return
	}
	if confirmedMs != 0 {
		l.observeDelivery(e, confirmedMs)
	}
	e.flags = e.flags&^wokePoll | superseded
	l.addSuperseded(e.topic, 1)
	if e.Pending() {
		l.addBehind(e.topic, -1)
	}
}

// reinstate counts a superseded subscription again, whose client now reports md5. The shard and the session must be locked.
func (l *Ledger) reinstate(e *entry, md5 string) {
	e.flags &^= superseded
	l.addSuperseded(e.topic, -1)
	if !e.Pending() {
		return
	}
	l.addBehind(e.topic, 1)
	if e.md5 != truncateMD5(md5) { // it has received changes on other nodes
		e.sinceMs = l.wall()
	}
}

// addSuperseded changes the number of t's subscriptions that don't count. The shard must be locked.
func (l *Ledger) addSuperseded(t *topic, n int32) {
	t.superseded += n
	l.supersededListenings.Add(int64(n))
}

func (e *entry) isSuperseded() bool { return e.flags&superseded != 0 }

func (s *Session) isSuperseded() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.superseded
}

// setSuperseded changes whether the client counts, but not whether its subscriptions do. The session must be locked.
func (s *Session) setSuperseded(on bool) {
	switch {
	case on && !s.superseded:
		s.ledger.supersededClients.Add(1)
	case !on && s.superseded:
		s.ledger.supersededClients.Add(-1)
	}
	s.superseded = on
}

// observeDelivery calls Config.Acked if the change that a client has confirmed had ended its waiting poll. As for a push,
// a confirmation after ackTimeout isn't measured: the process may have confirmed earlier, on a node that couldn't be asked.
func (l *Ledger) observeDelivery(e *entry, confirmedMs int64) {
	if e.flags&wokePoll == 0 || l.cfg.Acked == nil {
		return
	}
	if took := time.Duration(max(confirmedMs-e.PushedMs, 0)) * time.Millisecond; took < ackTimeout {
		l.cfg.Acked(took)
	}
}

// recompareMs is how often Config.ComparePolls is called while an idle polling client stays out of date.
const recompareMs = 5_000

// comparison is the state of the calls of Config.ComparePolls.
type comparison struct {
	wanted chan struct{}
	// beganMs is when the last finished call began, in ms since 1970.
	beganMs atomic.Int64
}

// awaitsComparison reports whether an idle polling client may have moved to another node before dueMs without this
// node knowing. It requests a comparison if so, or if the last one is old.
func (l *Ledger) awaitsComparison(dueMs int64) bool {
	if l.cfg.ComparePolls == nil {
		return false
	}
	lastMs := l.comparison.beganMs.Load()
	if lastMs < dueMs || l.wall()-lastMs >= recompareMs {
		select {
		case l.comparison.wanted <- struct{}{}:
		default:
		}
	}
	return lastMs < dueMs
}

// compareOnDemand calls Config.ComparePolls for awaitsComparison until ctx ends. The calls wait for other nodes, and
// must not delay the retries of pushes.
func (l *Ledger) compareOnDemand(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.comparison.wanted:
			beganMs := l.wall()
			l.cfg.ComparePolls(ctx)
			l.comparison.beganMs.Store(beganMs)
		}
	}
}
