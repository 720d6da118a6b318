// Package fuzzy implements fuzzy watches. A client watches a pattern of names, and is notified when a matching
// name, such as that of a service, appears or disappears.
//
// A watch begins with an initial sync: the client gets the matching names that it doesn't know yet, and the names
// it knows that no longer match. After that, it gets each change. If a name changes several times before the client
// is notified, only the latest state is sent, and nothing if the client already knows that state.
//
// Clients with the same pattern share its matches. All names are scanned only for the first of these clients, and a
// change is compared with each pattern once, however many clients watch the pattern.
package fuzzy

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Name is a name that can match a pattern, such as the key of a service.
type Name interface {
	comparable
	// Parts returns the three parts that a pattern matches.
	Parts() (namespace, group, name string)
}

func compare[K Name](a, b K) int {
	an, ag, am := a.Parts()
	bn, bg, bm := b.Parts()
	return cmp.Or(strings.Compare(an, bn), strings.Compare(ag, bg), strings.Compare(am, bm))
}

// These constants limit fuzzy watches. Some are limits of Nacos, and the others are Nacre's own.
const (
	// MaxMatches is how many names one pattern may match. If there are more, the client is notified that there
	// are too many, and receives no changes of names beyond the limit.
	MaxMatches = 500
	// BatchSize is the largest number of names in one message of the initial sync.
	BatchSize = 20
	// maxPatterns is the maximum number of different patterns on a node. Each change is compared with all
	// patterns, and each pattern keeps up to MaxMatches names in memory.
	maxPatterns = 1000
	// maxWatches is the maximum number of watches on a node.
	maxWatches = 50_000
)

// Index has the watches of a node. It is safe for concurrent use.
//
// Index and Watch are interfaces so that the packages that can reach one don't compile its methods again.
type Index[K Name] interface {
	// Changed notifies the matching watches that a name now exists, or no longer does. It does not block. Calls
	// for the same name must be in the order of its changes. If there are no watches, it returns at once.
	Changed(k K, exists bool)

	// Watch starts watching a pattern. `over` is true if more than MaxMatches names match. Watch returns a Limited
	// fault if there are too many watches or patterns.
	//
	// `known` lists the names that the client already knows. If `initial` is set, the client expects a message at the
	// end of the initial sync. `notify` is called, on any goroutine, when Next has a message. It must not block.
	//
	// The first watch of a pattern scans all names by calling `each`. So that this scan misses nothing, a change must
	// be visible to `each` before Changed is called for it.
	Watch(p Pattern, known []K, initial bool, each Each[K], notify func()) (w Watch[K], over bool, err error)
}

// Options are the settings of an Index.
type Options struct {
	// RepeatRemovals means that the removals in an initial sync are sent again as normal changes.
	RepeatRemovals bool
}

// index implements Index. Locks are taken in the order group.scanMu, index.mu, group.mu, watch.mu. While notifications
// are sent and names are scanned, no lock except group.scanMu is held.
type index[K Name] struct {
	Options

	watches atomic.Int64

	mu       sync.RWMutex
	byNS     map[string]map[string]*group[K] // by namespace, then by pattern as written
	patterns int
}

// NewIndex returns an index without watches.
func NewIndex[K Name](o Options) Index[K] {
	return &index[K]{Options: o, byNS: make(map[string]map[string]*group[K])}
}

func (x *index[K]) Changed(k K, exists bool) {
	if x.watches.Load() == 0 {
		return
	}
	namespace, _, _ := k.Parts()
	x.mu.RLock()
	var toNotify []*watch[K]
	for _, g := range x.byNS[namespace] {
		if Matches(&g.pattern, k) {
			toNotify = g.change(k, exists, toNotify)
		}
	}
	x.mu.RUnlock()
	for _, w := range toNotify {
		w.notify()
	}
}

// Each calls f for each existing name, until f returns false.
type Each[K Name] func(f func(K) bool)

func (x *index[K]) Watch(p Pattern, known []K, initial bool, each Each[K], notify func()) (w Watch[K], over bool, err error) {
	g, err := x.acquireGroup(p)
	if err != nil {
		return nil, false, err
	}
	g.scanNames(each)
	added := &watch[K]{pattern: p, index: x, group: g, notify: notify}
	return added, g.add(added, known, initial), nil
}

// acquireGroup returns the group of a pattern, and adds one to its number of users.
func (x *index[K]) acquireGroup(p Pattern) (*group[K], error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.watches.Load() >= maxWatches {
		return nil, fault.New(fault.Limited, "fuzzy watches are over the limit: there are %d on this node, no more can be", maxWatches)
	}
	g := x.byNS[p.namespace][p.text]
	if g == nil {
		if x.patterns >= maxPatterns {
			return nil, fault.New(fault.Limited, "fuzzy watch patterns are over the limit: %d are watched on this node, no more can be", maxPatterns)
		}
		g = &group[K]{pattern: p, matched: make(map[K]struct{})}
		if x.byNS[p.namespace] == nil {
			x.byNS[p.namespace] = make(map[string]*group[K])
		}
		x.byNS[p.namespace][p.text] = g
		x.patterns++
	}
	g.users++
	x.watches.Add(1)
	return g, nil
}

// releaseGroup subtracts one from a group's number of users, and deletes the group if none is left.
func (x *index[K]) releaseGroup(g *group[K]) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.watches.Add(-1)
	if g.users--; g.users > 0 {
		return
	}
	x.patterns--
	ns := g.pattern.namespace
	if delete(x.byNS[ns], g.pattern.text); len(x.byNS[ns]) == 0 {
		delete(x.byNS, ns)
	}
}

// group is a pattern with its watches.
type group[K Name] struct {
	pattern Pattern
	users   int // number of watches, including those that are being added; guarded by index.mu

	scanMu sync.Mutex // held while all names are scanned

	mu          sync.Mutex
	ready       bool           // `matched` is complete, up to MaxMatches
	over        bool           // more names match than fit in `matched`
	matched     map[K]struct{} // at most MaxMatches
	scanChanges map[K]bool     // during a scan, the last state of each name that changed
	watches     []*watch[K]
}

// change records whether a key exists. It appends the watches that must be notified to toNotify, and returns
// the extended list.
func (g *group[K]) change(k K, exists bool, toNotify []*watch[K]) []*watch[K] {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.scanChanges != nil {
		g.scanChanges[k] = exists
	}
	if !g.ready {
		return toNotify
	}
	return g.set(k, exists, toNotify)
}

// set adds a key to the matches or removes it, and queues the change for all watches of the group. It appends
// the watches that must be notified to toNotify, and returns the extended list.
func (g *group[K]) set(k K, exists bool, toNotify []*watch[K]) []*watch[K] {
	if _, matched := g.matched[k]; matched == exists {
		return toNotify
	}
	switch {
	case !exists:
		delete(g.matched, k)
	case len(g.matched) >= MaxMatches:
		g.over = true
		return toNotify
	default:
		g.matched[k] = struct{}{}
	}
	for _, w := range g.watches {
		if w.mark(k, exists) {
			toNotify = append(toNotify, w)
		}
	}
	return toNotify
}

// scanNames scans all names to fill g.matched, unless it is already complete. Changes during the scan are recorded
// in scanChanges.
func (g *group[K]) scanNames(each Each[K]) {
	g.scanMu.Lock()
	defer g.scanMu.Unlock()
	g.mu.Lock()
	if g.ready && !g.over { // after an overflow, scan again: some of the matches may have been removed
		g.mu.Unlock()
		return
	}
	g.scanChanges = make(map[K]bool)
	g.mu.Unlock()

	var found []K
	over := false
	each(func(k K) bool {
		if Matches(&g.pattern, k) {
			if over = len(found) == MaxMatches; over {
				return false
			}
			found = append(found, k)
		}
		return true
	})

	g.mu.Lock()
	var toNotify []*watch[K]
	g.over = over
	for _, k := range found {
		if exists, changed := g.scanChanges[k]; !changed || exists {
			toNotify = g.set(k, true, toNotify)
		}
	}
	for k, exists := range g.scanChanges {
		if exists {
			toNotify = g.set(k, true, toNotify)
		}
	}
	g.ready, g.scanChanges = true, nil
	g.mu.Unlock()
	for _, w := range toNotify {
		w.notify()
	}
}

// add adds a watch. Its first messages are the difference between the matches and the names that the client
// knows.
func (g *group[K]) add(w *watch[K], known []K, initial bool) (over bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	knows := make(map[K]struct{}, len(known))
	var diff []Change[K]
	for _, k := range known {
		if _, duplicate := knows[k]; duplicate {
			continue
		}
		knows[k] = struct{}{}
		if _, ok := g.matched[k]; !ok && !g.over && Matches(&g.pattern, k) {
			diff = append(diff, Change[K]{k, false})
		}
	}
	removals := len(diff)
	for k := range g.matched {
		if _, ok := knows[k]; !ok {
			diff = append(diff, Change[K]{k, true})
		}
	}
	slices.SortFunc(diff[removals:], func(a, b Change[K]) int { return compare(a.Key, b.Key) })
	w.begin(diff, initial)
	if w.index.RepeatRemovals {
		w.repeat(diff[:removals])
	}
	g.watches = append(g.watches, w)
	return g.over
}

func (g *group[K]) remove(w *watch[K]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if i := slices.Index(g.watches, w); i >= 0 {
		g.watches = slices.Delete(g.watches, i, i+1)
	}
}
