package audit

import (
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
)

const (
	// failureGrace is how long writes must fail to be a finding. A full disk has its own finding by then.
	failureGrace = 30 * time.Second
	// lostFileMemory is how long a lost file is a finding: long enough for an alert to fire.
	lostFileMemory = 10 * time.Minute
)

// health is what the checks of the server know of the writer.
type health struct {
	mu       sync.Mutex
	failure  error     // of the last write
	failedAt time.Time // of the first write in that series
	lostFile string
	lostAt   time.Time
}

func (h *health) setFailure(err error, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.failure == nil {
		h.failedAt = now
	}
	h.failure = err
}

func (h *health) setLostFile(name string, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lostFile = name
	h.lostAt = now
}

// Findings reports failing writes and a file that was lost recently. It doesn't wait for the disk.
func (l *Log) Findings() (found []finding.Finding) {
	h, now := &l.health, l.opts.mono()
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.failure != nil && now.Sub(h.failedAt) >= failureGrace:
		found = append(found, finding.AuditFails.New("", h.failure, l.opts.Dir))
	case h.failure == nil && h.lostFile != "" && now.Sub(h.lostAt) < lostFileMemory:
		found = append(found, finding.AuditFileLost.New("", h.lostFile))
	}
	return found
}
