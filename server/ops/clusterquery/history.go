package clusterquery

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

const (
	// copyInterval is how often a node copies the new samples of the others.
	copyInterval = 5 * time.Second
	copyTimeout  = 4 * time.Second
	// staleAfter is the age from which the last sample of a node no longer counts as current.
	staleAfter = 20 * time.Second
	// maxFormer is the number of former members whose histories are kept, each for a day.
	maxFormer = 10
)

// NodeHistory has the time series of a node, in the time of this node's clock.
type NodeHistory struct {
	Member
	series.History
	// Current means that its samples keep arriving. Former means that it is no longer a member.
	Current, Former bool `json:"-"`
}

// histories has copies of the other nodes' time series. So charts need no requests, and show the past of a dead node.
type histories struct {
	// copying lets one CopyHistories or loadHistories run at a time. It is locked before mu.
	copying sync.Mutex
	mu      sync.Mutex
	copies  map[string]NodeHistory
	// saved has the end of each history in the file, by ID. Only CopyHistories and loadHistories use it.
	saved map[string]int64
}

type seriesRequest struct {
	Span  string   `json:"span"`
	Names []string `json:"names"`
	// After is the end of the values that the caller has already.
	After series.Cursor `json:"after,omitzero"`
}

func (n *Nodes) localSeries(_ context.Context, q seriesRequest) (series.Table, error) {
	return n.cfg.Series(q.After, q.Span, q.Names)
}

// Series returns time series of the node with that ID. It returns a NotFound fault for an unknown node, an
// Unavailable fault if the node doesn't respond, and an Invalid fault for unknown names.
func (n *Nodes) Series(ctx context.Context, node, span string, names []string) (series.Table, error) {
	return AskOne(ctx, &n.Fanout, &n.series, node, seriesRequest{Span: span, Names: names})
}

// Histories returns the time series of all members by name, then those of former members. It asks no other node.
func (n *Nodes) Histories() []NodeHistory {
	own := NodeHistory{Member: n.self(), Current: true}
	own.Hour, _ = n.cfg.Series(series.Cursor{}, series.Hour, nil) // fails only for unknown ranges and names
	own.Day, _ = n.cfg.Series(series.Cursor{}, series.Day, nil)
	members, former := n.copiedHistories()
	members = append(members, own)
	slices.SortFunc(members, func(a, b NodeHistory) int {
		return cmp.Or(cmp.Compare(a.DisplayName(), b.DisplayName()), cmp.Compare(a.ID, b.ID))
	})
	return append(members, former...)
}

// copiedHistories returns the histories of the other members, and of former members, the latest first.
func (n *Nodes) copiedHistories() (members, former []NodeHistory) {
	n.histories.mu.Lock()
	copies := maps.Clone(n.histories.copies)
	n.histories.mu.Unlock()
	age := func(h *NodeHistory) time.Duration { return clock.Since(n.cfg.Clock, time.UnixMilli(h.Hour.EndMs())) }
	for _, m := range n.others() {
		h := copies[m.ID]
		h.Member = m
		h.Current = age(&h) < staleAfter
		h.Former = false
		members = append(members, h)
		delete(copies, m.ID)
	}
	for _, h := range copies {
		if age(&h) < 24*time.Hour {
			h.Current = false
			h.Former = true
			former = append(former, h)
		}
	}
	slices.SortFunc(former, func(a, b NodeHistory) int { return cmp.Compare(b.Hour.EndMs(), a.Hour.EndMs()) })
	return members, former[:min(len(former), maxFormer)]
}

// CopyHistories fetches the new samples of all members. Run calls it regularly.
func (n *Nodes) CopyHistories(ctx context.Context) {
	n.histories.copying.Lock()
	defer n.histories.copying.Unlock()
	members, former := n.copiedHistories()
	var all sync.WaitGroup
	for i := range members {
		if h := &members[i]; n.timeoutFor(h.ID) > 0 {
			all.Go(func() { n.extendHistory(ctx, h) })
		}
	}
	all.Wait()
	copies := make(map[string]NodeHistory)
	for _, h := range append(members, former...) {
		copies[h.ID] = h
	}
	n.histories.mu.Lock()
	n.histories.copies = copies
	n.histories.mu.Unlock()
	n.saveHistories()
}

func (n *Nodes) extendHistory(ctx context.Context, h *NodeHistory) {
	extend := func(t *series.Table, span string) bool {
		next, err := AskOneWithin(ctx, &n.Fanout, &n.series, h.ID, seriesRequest{Span: span, After: t.Cursor}, copyTimeout)
		if err != nil {
			return false
		}
		// A smaller difference may be the duration of the request.
		skewMs := clock.Millis(n.cfg.Clock) - next.NowMs
		if next.NowMs != 0 && max(skewMs, -skewMs) > copyTimeout.Milliseconds() {
			next.Shift(skewMs)
		}
		*t = t.Extended(next)
		return true
	}
	if extend(&h.Hour, series.Hour) && h.Hour.EndMs()-h.Day.EndMs() >= time.Minute.Milliseconds() {
		extend(&h.Day, series.Day)
	}
}

// saveHistories writes the histories that couldn't be fetched again after a restart, if they have changed.
func (n *Nodes) saveHistories() {
	members, former := n.copiedHistories()
	lost := slices.DeleteFunc(append(members, former...), func(h NodeHistory) bool { return h.Current || h.Hour.EndMs() == 0 })
	ends := endsOf(lost)
	if maps.Equal(ends, n.histories.saved) {
		return
	}
	n.histories.saved = ends
	if err := series.WriteFile(n.cfg.HistoryFile, lost); err != nil {
		n.cfg.Log.Warn("write charts of other nodes failed", "file", n.cfg.HistoryFile, "error", err)
	}
}

func endsOf(list []NodeHistory) map[string]int64 {
	ends := make(map[string]int64)
	for i := range list {
		ends[list[i].ID] = list[i].Hour.EndMs()
	}
	return ends
}

func (n *Nodes) loadHistories() {
	n.histories.copying.Lock()
	defer n.histories.copying.Unlock()
	var list []NodeHistory
	if err := series.ReadFile(n.cfg.HistoryFile, &list); err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			n.cfg.Log.Warn("read charts of other nodes failed", "file", n.cfg.HistoryFile, "error", err)
		}
		return
	}
	n.histories.saved = endsOf(list)
	n.histories.mu.Lock()
	defer n.histories.mu.Unlock()
	n.histories.copies = make(map[string]NodeHistory)
	for _, h := range list {
		n.histories.copies[h.ID] = h
	}
}
