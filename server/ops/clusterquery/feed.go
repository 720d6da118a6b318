package clusterquery

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// localEventKinds are the kinds of events that nodes exchange: events about a node's own clients and its own state.
// Other events reach every node through the journal or through instance replication.
var localEventKinds = string(feed.ConfigInSync) + ",client,server"

const (
	// followInterval is how often the feeds of other nodes are read while this node's feed has readers.
	followInterval = 250 * time.Millisecond
	// idleFollowInterval is how often the feeds of other nodes are read while this node's feed has no readers.
	idleFollowInterval = 2 * time.Second
	// maxFollowedEvents is how many events are read at once.
	maxFollowedEvents = 200
)

type feedRequest struct {
	// Since is the number of the last event that the reader has received. If it is 0, the reader gets the events of
	// the last AgeMs milliseconds, where AgeMs is the age of the reader's own feed.
	Since uint64 `json:"since"`
	AgeMs int64  `json:"ageMs,omitempty"`
}

type feedResponse struct {
	Epoch  uint64       `json:"epoch"`
	Events []feed.Event `json:"events"`
	Next   uint64       `json:"next"`
	Missed uint64       `json:"missed"`
}

// localFeed returns the events that occurred on this node.
func (n *Nodes) localFeed(_ context.Context, q feedRequest) (feedResponse, error) {
	f := n.cfg.Feed
	a := feedResponse{Epoch: f.Epoch(), Next: q.Since}
	if q.Since == 0 {
		a.Next = f.Before(q.AgeMs)
	}
	filter, err := feed.ParseFilter("", localEventKinds, "")
	if err != nil {
		return a, err
	}
	for len(a.Events) < maxFollowedEvents {
		b := f.Since(a.Next, &filter, maxFollowedEvents-len(a.Events))
		a.Missed += b.Missed
		for i := range b.Events {
			if !b.Events[i].IsReplicated() {
				a.Events = append(a.Events, b.Events[i])
			}
		}
		if b.Next == a.Next {
			break
		}
		a.Next = b.Next
	}
	return a, nil
}

// maxCursors is how many cursors are kept. They include those of former members, so that reading resumes at
// the right event if a node disappears only briefly.
const maxCursors = 64

// cursor is the position in the feed of another node. Each node numbers its events itself.
type cursor struct{ epoch, next uint64 }

// follow adds the events of other nodes to this node's feed and renumbers them in order of arrival. A reader
// therefore needs only one number to resume, as long as it uses the same node. This node keeps a cursor for every
// other node and misses no events if one of them is briefly unreachable.
func (n *Nodes) follow(ctx context.Context) {
	var mu sync.Mutex
	at := make(map[string]cursor)
	wait := time.NewTimer(0)
	defer wait.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-wait.C:
		}
		others := n.others()
		age, open := n.cfg.Feed.Age()
		if !open { // Append would ignore the events
			others = nil
		}
		var all sync.WaitGroup
		for _, m := range others {
			all.Go(func() {
				mu.Lock()
				c := at[m.ID]
				mu.Unlock()
				a, err := AskOne(ctx, &n.Fanout, &n.feed, m.ID, feedRequest{c.next, age})
				if err != nil {
					return
				}
				n.appendEvents(m, c, &a)
				mu.Lock()
				at[m.ID] = cursor{a.Epoch, a.Next}
				mu.Unlock()
			})
		}
		all.Wait()
		for id := range at {
			if len(at) > maxCursors && !contains(others, id) {
				delete(at, id)
			}
		}
		next := idleFollowInterval
		if readers, _ := n.cfg.Feed.Readers(); readers > 0 || !open {
			next = followInterval
		}
		wait.Reset(next)
	}
}

// appendEvents adds another node's events to this node's feed.
func (n *Nodes) appendEvents(m Member, before cursor, a *feedResponse) {
	// A different epoch means that the node restarted. Its first event already reports the restart.
	if a.Missed > 0 && before.epoch == a.Epoch {
		n.cfg.Feed.Append(feed.Event{Kind: feed.ServerState, Node: m.Name, Text: "too many events: " + strconv.FormatUint(a.Missed, 10)})
	}
	for _, e := range a.Events {
		e.Node = m.Name
		n.cfg.Feed.Take(e)
	}
}

func contains(list []Member, id string) bool {
	for _, m := range list {
		if m.ID == id {
			return true
		}
	}
	return false
}
