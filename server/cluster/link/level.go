package link

import (
	"cmp"
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
)

// unstatedLevel is the highest level of a node whose hello has none. Once journal.Oldest is higher, Config.ConfirmLevel and
// Config.CheckCaller are never called.
const unstatedLevel = 8

// FixTooOld is what an operator must do about a node that is too old.
const FixTooOld = "stop all nodes, upgrade them, and start them"

// TooOld returns the Denied fault for a node that is too old to run beside another. The text names both, because both show it.
func TooOld(older, newer string) *fault.Error {
	return fault.New(fault.Denied, "node %s is too old to run beside %s; %s", older, newer, FixTooOld).WithCode(CodeTooOld)
}

// checkLevel returns the reason for refusing the node that sent h because of its level, or nil.
func (l *Link) checkLevel(ctx context.Context, h hello, me Identity) *refusal {
	switch {
	case cmp.Or(h.Level, unstatedLevel) < l.cfg.Oldest:
		return refusalFor(TooOld(h.Node, me.Node))
	case h.Level == 0 && l.cfg.ConfirmLevel != nil:
		return refusalFor(l.cfg.ConfirmLevel(ctx, h.Node))
	}
	return nil
}

// refusalFor returns the refusal with the text and code of err, or nil if err is nil.
func refusalFor(err error) *refusal {
	if err == nil {
		return nil
	}
	return &refusal{text: fault.TextOf(err), code: fault.CodeOf(err)}
}
