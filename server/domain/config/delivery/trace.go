package delivery

import (
	"cmp"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/domain/config"
)

// trace records what a client does; see failpoint.Trace.
func (s *Session) trace(verb, object, version string) {
	if failpoint.CanTrace && s.pollClient == nil {
		failpoint.Trace(s.ledger.wall(), s.ip+"/"+s.client.ID, verb, object, version)
	}
}

// traceChange records the versions of a configuration. `it` may be nil.
func (l *Ledger) traceChange(k config.Key, it *config.Item) {
	if !failpoint.CanTrace || it == nil || it.Formal == nil {
		return
	}
	words := []any{k.DataID, "is", shortMD5(it.Formal.MD5)}
	for _, g := range it.Grays {
		words = append(words, "canary", shortMD5(g.MD5), g.Rule.Expr+"%")
	}
	failpoint.Trace(l.wall(), words...)
}

func shortMD5(md5 string) string { return cmp.Or(md5[:min(len(md5), 6)], "none") }
