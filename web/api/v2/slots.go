package v2

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/nacos"
)

// Searches in contents are expensive. As in Nacos, only a few may run or wait at the same time, and the wait
// is limited.
const (
	searchesAtOnce   = 2
	searchesInQueue  = 4
	searchQueueLimit = 8 * time.Second
)

// slots limits the number of running and waiting searches.
type slots struct {
	running chan struct{}
	waiting atomic.Int64
}

func newSlots() *slots { return &slots{running: make(chan struct{}, searchesAtOnce)} }

// take waits up to `limit` for a slot. The caller must call `done` to release the slot. If too many searches are
// already waiting, take fails immediately.
func (s *slots) take(ctx context.Context, limit time.Duration) (done func(), err error) {
	done = func() { <-s.running }
	select {
	case s.running <- struct{}{}:
		return done, nil
	default:
	}
	defer s.waiting.Add(-1)
	if s.waiting.Add(1) > searchesInQueue {
		return nil, errTooManySearches
	}
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case s.running <- struct{}{}:
		return done, nil
	case <-timer.C:
	case <-ctx.Done():
	}
	return nil, errTooManySearches
}

var errTooManySearches = nacos.Refuse(fiber.StatusServiceUnavailable, nacos.ServerError, "server limit match.")
