package rpc

import (
	"errors"
	"strconv"
	"sync/atomic"
	"time"
)

// sizeGuard rejects messages that are too large for SDKs. Such a message would fail the call or stream, and
// many SDKs then reconnect and request it again in an endless loop.
type sizeGuard struct {
	// `max` is the SDKs' default limit, or the maximum configuration size if that is larger. In the second case,
	// operators must raise the limit in the SDKs, too.
	max    int
	logged atomic.Int64 // time of the last log entry, in ns of Server.mono
}

// sdkMaxMessage is the default maximum message size of SDKs.
const sdkMaxMessage = 10 << 20

// sizeLogInterval is the minimum time between log entries about messages that were not sent.
const sizeLogInterval = time.Minute

// errTooLarge means that a message was not sent because of its size.
var errTooLarge = errors.New("the message is larger than clients can receive")

// fitsClients reports whether clients can receive a message of this size. If not, it logs a warning.
func (s *Server) fitsClients(size int, typ, client string) bool {
	if size <= s.size.max {
		return true
	}
	if now, last := s.mono(), s.size.logged.Load(); (last == 0 || now-last >= int64(sizeLogInterval)) && s.size.logged.CompareAndSwap(last, now) {
		s.cfg.Log.Warn("message held back: larger than clients can receive", "type", typ, "client", client, "bytes", size, "limit", s.size.max)
	}
	return false
}

// tooLarge returns the failure response for a request whose response is too large for the client.
func (s *Server) tooLarge(typ string, size int) reply {
	return s.fail(typedFailure(typ, codeFail, "the answer has "+strconv.Itoa(size)+" bytes, clients can receive "+strconv.Itoa(s.size.max)))
}
