package consensus

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
)

// quietPeriod is how long a follower must have received no entries before the commit of the next ones is announced to
// it. Under load, each message carries the commit of the previous one, and announcements would only cost CPU time.
const quietPeriod = 15 * time.Millisecond

// wasQuiet reports whether a follower has acknowledged no entries in the quietPeriod before `sent`. The caller holds t.mu.
func (t *transport) wasQuiet(id raft.ServerID, sent time.Time) bool {
	return sent.Sub(t.lastEntries[id]) >= quietPeriod
}

// scheduleAnnouncement is called when a follower has acknowledged the entries of a request. A single write is announced
// at once, and of a burst only the last one. The caller holds t.mu.
func (t *transport) scheduleAnnouncement(id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, sent time.Time) {
	announcement := announcementOf(request) // raft reuses the request
	switch {
	case t.wasQuiet(id, sent):
		t.announcements.Go(func() { t.announceCommit(id, to, announcement) })
	case t.unannounced[id] == nil:
		t.unannounced[id] = announcement
		t.announcements.Go(func() { t.announceAfterBurst(id, to) })
	default:
		t.unannounced[id] = announcement
	}
	t.lastEntries[id] = clock.Mono()
}

// announceAfterBurst waits until a follower has been quiet for quietPeriod, and announces the commit of its last entries.
func (t *transport) announceAfterBurst(id raft.ServerID, to raft.ServerAddress) {
	for {
		t.mu.Lock()
		left, announcement := quietPeriod-elapsed(t.lastEntries[id]), t.unannounced[id]
		if left <= 0 {
			delete(t.unannounced, id)
			t.mu.Unlock()
			t.announceCommit(id, to, announcement)
			return
		}
		t.mu.Unlock()
		select {
		case <-time.After(left):
		case <-t.stop:
			return
		}
	}
}

// announceCommit waits until the entries that a follower has acknowledged are committed, and then notifies the follower.
// raft would do that only with its next entries, or after commitTimeout.
//
// The announcement is the message without entries that raft sends after that timeout, so every version understands it.
func (t *transport) announceCommit(id raft.ServerID, to raft.ServerAddress, announcement *raft.AppendEntriesRequest) {
	if t.awaitCommit(announcement.LeaderCommitIndex, announcement.Term) {
		// raft's own next message repeats the commit index, and handles a failure or a later term.
		_ = t.NetworkTransport.AppendEntries(id, to, announcement, &raft.AppendEntriesResponse{})
	}
}

// announcementOf returns the message that announces the commit of a request's entries. The follower checks that its log
// has the last of them, and commits nothing beyond it.
func announcementOf(request *raft.AppendEntriesRequest) *raft.AppendEntriesRequest {
	last := request.Entries[len(request.Entries)-1]
	return &raft.AppendEntriesRequest{
		RPCHeader: request.RPCHeader, Term: request.Term,
		PrevLogEntry: last.Index, PrevLogTerm: last.Term, LeaderCommitIndex: last.Index,
	}
}

// awaitCommit reports whether this node has committed an index as the leader of a term. It waits until that is decided.
func (t *transport) awaitCommit(index, term uint64) bool {
	r := t.node.raft.Load()
	if r == nil {
		return false
	}
	for {
		advanced, leaderChange := t.node.fsm.advanced.wait(), t.node.leaderChanged.wait()
		isCommitted := r.CommitIndex() >= index // before the term is read, because a later leader may commit another entry there
		if r.State() != raft.Leader || r.CurrentTerm() != term {
			return false
		}
		if isCommitted {
			return true
		}
		select {
		case <-advanced:
		case <-leaderChange:
		case <-t.stop:
			return false
		}
	}
}
