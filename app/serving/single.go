package serving

import (
	"context"
	"time"
)

// Single does the work of a Confirmer for a server whose storage has no other writers. Such a server can't miss a change.
// It only may not have finished the one whose events it is sending.
type Single struct {
	// Check waits until the change that is being applied is complete.
	Check func(context.Context) error
	// MinReadPatience raises ReadPatience. Only tests set it.
	MinReadPatience time.Duration
}

// Run returns at once, because there is nothing to check regularly.
func (Single) Run(context.Context) error { return nil }

// Strong waits until the change that is being applied is complete.
func (s Single) Strong(ctx context.Context) error { return s.Check(ctx) }

// ConfirmRead waits as Strong does, because lists come from SQLite, but for at most ReadPatience. It always reports true.
func (s Single) ConfirmRead(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, max(ReadPatience, s.MinReadPatience))
	defer cancel()
	_ = s.Check(ctx) // fails if the disk hangs. Memory has the change by then, and lists report the disk
	return true
}

// Wait returns at once, because memory has every acknowledged change.
func (Single) Wait(context.Context, time.Time) error { return nil }

// IsConfirmedSince always reports true.
func (Single) IsConfirmedSince(time.Time) bool { return true }

// Staleness is always 0.
func (Single) Staleness() time.Duration { return 0 }

// Facts always has a recent confirmation.
func (Single) Facts() Confirmation { return Confirmation{Ever: true, Recent: true} }

// WasPaused always reports false, because nothing can change while the only writer is paused.
func (Single) WasPaused() bool { return false }

// AwaitCheck returns at once.
func (Single) AwaitCheck() {}
