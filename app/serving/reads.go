package serving

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// ReadPatience is how long a read waits for a confirmation before it is answered from memory.
const ReadPatience = time.Second

// ConfirmRead reports whether this node has everything that was acknowledged before the call. It waits for at most
// ReadPatience, and not at all in an outage. Concurrent calls share a check.
//
// Its check starts without checkSpacing, which would slow down a program that reads many files one after the other.
// So call it only for requests that have passed authentication.
func (c *Confirmer) ConfirmRead(ctx context.Context) bool {
	arrived := clock.Mono()
	if !c.Facts().Recent && !c.WasPaused() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, max(ReadPatience, c.cfg.MinReadPatience))
	defer cancel()
	return c.wait(ctx, arrived, c.urgent) == nil
}
