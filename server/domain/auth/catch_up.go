package auth

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/lockout"
)

// CodeOutOfDate is the code of the Unavailable fault that replaces a refusal on a node that can't catch up.
const CodeOutOfDate fault.Code = "authOutOfDate"

// ErrMustWait is the result of a Miss that is Inline. Repeat the request where it may wait.
var ErrMustWait = fault.New(fault.Unavailable, "this node must catch up before it answers; try again")

// Miss is a request whose token, session, user or permission this node doesn't have. Another node may just have
// created it.
type Miss struct {
	IP string
	// Since is the clock.Mono of the request's arrival, or zero for now. All misses of a request then share one wait.
	Since time.Time
	// Inline means that the request is handled on a goroutine that must not wait.
	Inline bool
}

// CatchUp waits briefly for what other nodes acknowledged before the request. If it returns nil, look again, and refuse
// the request if that misses, too. A locked address gets no wait. If the node can't catch up, CatchUp returns an
// Unavailable fault with the code CodeOutOfDate.
func (s *store) CatchUp(ctx context.Context, m Miss) error {
	if s.catchUp == nil || s.isLocked(m.IP) {
		return nil
	}
	if m.Inline {
		return ErrMustWait
	}
	if m.Since.IsZero() {
		m.Since = clock.Mono()
	}
	if err := s.catchUp(ctx, m.Since); err != nil {
		const text = "this node doesn't know the credentials or the permission, but may be out of date; try another node: %s"
		return fault.Wrap(fault.Unavailable, err, text, fault.TextOf(err)).WithCode(CodeOutOfDate)
	}
	return nil
}

func (s *store) isLocked(ip string) bool {
	network, now := lockout.Network(ip), s.clock.Now()
	for _, guard := range s.addressGuards {
		if guard.LockedFor(network, now) > 0 {
			return true
		}
	}
	return false
}
