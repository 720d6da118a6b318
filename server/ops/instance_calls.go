package ops

import (
	"time"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Calls says whether an address can still get calls, after an operator has taken instances there offline.
type Calls struct {
	// Ending means that an operator has drained all instances at the address, or has taken them offline.
	Ending bool
	// Continue means that a service at the address is online, and not draining.
	Continue bool
	// Left is the time until the last caller's cache has expired. At 0, the processes can be stopped. It needs Ending.
	Left time.Duration
}

// CallsAt returns the state of the calls to a port of a host or, for the port 0, to all its ports. A process can register many
// services at one port, so those that the caller may not read count, too.
func (s Services) CallsAt(c Caller, ip string, port int) Calls {
	var calls Calls
	var isVisible, lacksOverride bool
	for _, i := range s.Visible(Caller{d: s.d, mode: system}).instancesOn(ip, nil) {
		if port != 0 && i.Port != port {
			continue
		}
		calls.Continue = calls.Continue || !i.IsLeaving()
		for n := range i.Services {
			r := &i.Services[n]
			isVisible = isVisible || c.May(auth.Read, auth.OfService(r.Key))
			lacksOverride = lacksOverride || !r.IsKeptOffline()
			calls.Left = max(calls.Left, s.CallsLeft(r.Override))
		}
	}
	if !isVisible || lacksOverride {
		return Calls{Continue: isVisible && calls.Continue}
	}
	return Calls{Ending: true, Left: calls.Left}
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
