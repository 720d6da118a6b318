package config

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/finding"
)

const (
	// A file fills the history once it was published minRewrites times without a pause longer than maxRewritePause. People
	// and pipelines pause, and an import publishes each file once.
	minRewrites     = 500
	maxRewritePause = 2 * time.Minute
	// rewritesEndAfter is the pause that ends the finding.
	rewritesEndAfter = 15 * time.Minute

	maxWatchedFiles    = 10_000
	maxRewriteFindings = 3
)

// Rewrites finds the files that a program publishes so often that they fill the history. The zero value is ready for
// concurrent use.
type Rewrites struct {
	mu    sync.Mutex
	files map[Key]rewriteSeries
}

// rewriteSeries describes the publishes of one file since its last pause.
type rewriteSeries struct {
	count           int
	firstMs, lastMs int64
	user, ip        string
}

func (s rewriteSeries) hasEnded(nowMs int64) bool {
	pause := maxRewritePause
	if s.count >= minRewrites {
		pause = rewritesEndAfter
	}
	return nowMs-s.lastMs > pause.Milliseconds()
}

// Changed counts a change; see Options.Stored.
func (r *Rewrites) Changed(k Key, before, after *Item) {
	if !before.hasFormal() || !after.hasFormal() || before.Formal.Revision == after.Formal.Revision {
		return
	}
	e := after.Formal
	r.mu.Lock()
	defer r.mu.Unlock()
	s, isWatched := r.files[k]
	if !isWatched && len(r.files) >= maxWatchedFiles {
		return
	}
	if !isWatched || s.hasEnded(e.ModifiedMs) {
		s = rewriteSeries{firstMs: e.ModifiedMs}
	}
	s.count++
	s.lastMs, s.user, s.ip = e.ModifiedMs, e.SrcUser, e.SrcIP
	if r.files == nil {
		r.files = make(map[Key]rewriteSeries)
	}
	r.files[e.Key] = s
}

// Findings returns findings for the first few files that fill the history. Call it regularly, because it also forgets the
// files that are no longer published.
func (r *Rewrites) Findings(now time.Time) (found []finding.Finding) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.files, func(_ Key, s rewriteSeries) bool { return s.hasEnded(now.UnixMilli()) })
	var names []string
	series := make(map[string]rewriteSeries)
	for k, s := range r.files {
		if s.count >= minRewrites && !apprecords.Is(k) { // each instance of a large deployment writes Dubbo's records
			names = append(names, k.String())
			series[k.String()] = s
		}
	}
	slices.Sort(names)
	for _, name := range names[:min(len(names), maxRewriteFindings)] {
		s := series[name]
		author := cmp.Or(s.user, s.ip, "Nacre")
		if s.user != "" && s.ip != "" {
			author += " (" + s.ip + ")"
		}
		found = append(found, finding.HistoryFilling.New(name, name, s.count, time.UnixMilli(s.firstMs), author))
	}
	return found
}
