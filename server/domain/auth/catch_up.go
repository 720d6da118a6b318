package auth

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// CodeOutOfDate is the code of the Unavailable fault that a node returns instead of denying access, if it can't get the cluster's latest
// changes. The credentials may be valid, but too new for this node.
const CodeOutOfDate fault.Code = "authOutOfDate"

// ErrMustWait is the result of a Miss that is Inline. Repeat the request where it may wait.
var ErrMustWait = fault.New(fault.Unavailable, "this node must catch up before it answers; try again")

// Miss describes a request whose token, session, user or permission this node doesn't know. The missing record may have just been created
// on another node.
type Miss struct {
	// Since is the time at which the request arrived, from clock.Mono. Zero means now. With the arrival time, a request waits for the
	// cluster only once, even if several of its lookups fail.
	Since time.Time
	// Inline means that the request is handled on a goroutine that must not wait.
	Inline bool
}

// CatchUp waits briefly until this node has the changes that other nodes acknowledged before the request arrived. If it
// returns nil, the caller should repeat its lookup, and refuse the request if the lookup fails again. If m.Inline is set,
// CatchUp returns ErrMustWait instead of waiting.
// If the node can't get the changes, it returns an Unavailable fault with the code CodeOutOfDate.
func (s *store) CatchUp(ctx context.Context, m Miss) error {
	if s.catchUp == nil {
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
