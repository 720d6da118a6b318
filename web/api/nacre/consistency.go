package nacre

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// readIn is the consistency parameter of reads.
type readIn struct {
	Consistency string `query:"consistency" enum:"local,strong" doc:"Default: the response is not older than any acknowledged write or event. If a node of a cluster can't confirm that within 1 s, it returns its own state with the header Nacre-Warning. strong: fails with 503 instead. local: returns the state of this node without waiting; in a cluster, the header Nacre-Staleness-Ms gives the maximum delay"`
}

// isLocal reports whether the read, unless it is strong, is served without an attempt to confirm that the node is up to date.
func (in *readIn) isLocal(a *api) bool {
	return in.Consistency == "local" || a.ConfirmRead == nil
}

// fresh enforces the requested read consistency. It is called before the read.
func (in *readIn) fresh(a *api, c *fiber.Ctx) error {
	isStrong := in.Consistency == nacos.Strong && a.Strong != nil
	if !isStrong && !in.isLocal(a) && !a.ConfirmRead(c.UserContext()) {
		nacos.Exchange{Ctx: c}.Warn(apitypes.UnconfirmedRead)
	}
	return a.Fresh(c, isStrong)
}

// confirmCheck waits until this node is up to date, and fails if it can't confirm that. Unlike a read, a check can't answer with a
// warning instead, because pipelines act on its result.
func (a *api) confirmCheck(c *fiber.Ctx) error { return a.Fresh(c, true) }

// warnIfReadOnly adds a warning to a local read on a node that may have missed changes. Other reads have been confirmed,
// or already have a warning.
func (a *api) warnIfReadOnly(c *fiber.Ctx, in readIn) {
	hasOtherWriters := a.Staleness != nil
	if hasOtherWriters && in.isLocal(a) && a.Ready() != nil {
		nacos.Exchange{Ctx: c}.Warn("this node is read-only, and its data may be out of date")
	}
}
