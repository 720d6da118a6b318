package ops

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Calls says whether an address can still get calls, after an operator has taken instances there offline.
type Calls struct {
	// Ending means that an operator has drained all instances at the address, or has taken them offline.
	Ending bool
	// Left is the time until the last caller's cache has expired. At 0, the processes can be stopped. It needs Ending.
	Left time.Duration
}

// CallsAt returns the state of the calls to a port of a host or, for the port 0, to all its ports. A process can register many
// services at one port, so those that the caller may not read count, too.
func (s Services) CallsAt(c Caller, ip string, port int) Calls {
	list := slices.DeleteFunc(s.Host(Caller{d: s.d, mode: system}, ip), func(x HostInstance) bool { return port != 0 && x.ID.Port != port })
	calls := Calls{Ending: slices.ContainsFunc(list, func(x HostInstance) bool { return c.May(auth.Read, auth.OfService(x.Key)) })}
	for _, x := range list {
		o := Service{d: s.d, key: x.Key}.Override(x.ID)
		if !setsOffline(o) && !hasDrain(o) {
			return Calls{}
		}
		calls.Left = max(calls.Left, s.CallsLeft(o))
	}
	return calls
}

// CallsLeft returns how long callers may still call an instance that an override drains or takes offline. It returns 0 for any other
// override, and for nil.
func (s Services) CallsLeft(o *naming.Override) time.Duration {
	var offlineFor time.Duration // negative during a drain
	switch {
	case setsOffline(o):
		offlineFor = s.d.Clock.Now().Sub(time.UnixMilli(o.AtMs)) // the override's last change may be later, but not earlier
	case hasDrain(o):
		offlineFor = time.Duration(s.DrainTime(o)-o.Drain.OfflineMs) * time.Millisecond
	default:
		return 0
	}
	return max(0, apitypes.CallerCache-offlineFor)
}

func setsOffline(o *naming.Override) bool { return o != nil && o.Enabled != nil && !*o.Enabled }
