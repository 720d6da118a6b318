package audit

import (
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
)

const (
	// failureGrace is how long writes to the audit log must fail before the server reports a finding to operators. If the
	// cause is a full disk, this delay lets the finding about the disk appear first.
	failureGrace = 30 * time.Second
	// lostFileMemory is how long a finding reports that a file of the audit log was deleted, moved or truncated. The time
	// is long enough for an alert to fire.
	lostFileMemory = 10 * time.Minute
)

// health records the problems of the audit log's writer, so that the server's checks can read them without waiting for the disk.
type health struct {
	mu       sync.Mutex
	failure  error     // error of the last write, or nil
	failedAt time.Time // when the current series of failed writes began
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

// Findings reports if writes to the audit log keep failing, or if one of its files was lost recently. It doesn't wait for
// the disk.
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
