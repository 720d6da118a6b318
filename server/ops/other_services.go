package ops

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// maxNamesLength limits the names in a warning, in bytes. Warnings are headers, and proxies refuse responses with long ones.
const maxNamesLength = 500

// Compared says in what the services of an instance are compared, after a request has changed one of them.
type Compared struct{ State, Weight bool }

// OtherServices are the services of an instance that differ from the one that a request was given.
type OtherServices struct {
	// Services has those that the caller may read.
	Services []Registration
	// HasHidden means that the instance also has services that the caller may not read, whether they differ or not.
	HasHidden bool
	// Commands take the Services offline or online, too. There is no command for a weight.
	Commands []advice.Command
	// OpenPorts lists the other ports at which the process of a leaving instance is online. No warning names them, because the same
	// command may change them next.
	OpenPorts []int
}

// OtherServices compares an instance's other services with the service k, and adds a warning about those that differ to the response.
// It returns nil if there is nothing to report.
func (s Services) OtherServices(c Caller, k naming.Key, id naming.InstanceID, what Compared) *OtherServices {
	if what == (Compared{}) {
		return nil
	}
	i := s.Visible(c).InstanceAt(k, id, nil)
	if i == nil {
		return nil
	}
	given := i.In(k, id.Cluster)
	if given == nil || given.Gone {
		return nil
	}
	isLeaving := !given.Enabled || given.IsDraining()
	var inOtherState, withOtherWeight []Registration
	for _, r := range i.Services {
		hasOtherState := r.IsKeptOffline()
		if isLeaving {
			hasOtherState = r.Enabled
		}
		switch {
		case r.Key == k:
		case what.State && hasOtherState:
			inOtherState = append(inOtherState, r)
		case what.Weight && hasOtherWeight(given, &r):
			withOtherWeight = append(withOtherWeight, r)
		}
	}
	others := &OtherServices{Services: slices.Concat(inOtherState, withOtherWeight), HasHidden: i.HasHidden}
	switch {
	case inOtherState == nil:
	case isLeaving:
		c.warn("%s still gets calls through %s; don't stop its process yet", i.Address(), namesOf(inOtherState))
		others.Commands = s.offlineCommands(c, i, given, inOtherState)
	default:
		c.warn("%s is still offline or draining in %s", i.Address(), namesOf(inOtherState))
		others.Commands = s.onlineCommands(c, i, inOtherState)
	}
	if withOtherWeight != nil {
		c.warn("%s keeps another weight in %s", i.Address(), namesOf(withOtherWeight))
	}
	if i.HasHidden {
		c.warn("%s also has services that you may not read; they were not changed, and may still get calls", i.Address())
	}
	if what.State && isLeaving && i.Port != 0 {
		others.OpenPorts = slices.DeleteFunc(s.CallsAt(c, i.IP, i.Port).OpenPorts, func(port int) bool { return port == i.Port })
	}
	if len(others.Services)+len(others.OpenPorts) == 0 && !i.HasHidden {
		return nil
	}
	return others
}

// hasOtherWeight reports whether an override makes the weights of two registrations differ. It ignores the lower weight of a drain.
func hasOtherWeight(a, b *Registration) bool {
	weightOf := func(r *Registration) *float64 { return cmp.Or(r.Override, &naming.Override{}).Weight }
	if weightOf(a) == nil && weightOf(b) == nil {
		return false
	}
	return *cmp.Or(weightOf(a), &a.Weight) != *cmp.Or(weightOf(b), &b.Weight)
}

// namesOf returns the services of sorted registrations as the command line spells them. It only counts those that don't fit.
func namesOf(list []Registration) string {
	var names []string
	for n := range list {
		names = append(names, list[n].Key.Group+"/"+list[n].Key.Name)
	}
	names = slices.Compact(names)
	length := len(names[0])
	for n := 1; n < len(names); n++ {
		if length += len(names[n]); length > maxNamesLength {
			return fmt.Sprintf("%s and %d more", strings.Join(names[:n], ", "), len(names)-n)
		}
	}
	return strings.Join(names, ", ")
}

// offlineCommands returns the commands that take the services in `online` offline in the same way as `given`.
func (s Services) offlineCommands(c Caller, i *AppInstance, given *Registration, online []Registration) []advice.Command {
	var flags []string
	if d := drainOf(given.Override); d.UntilMs > d.FromMs {
		flags = []string{"--drain", (time.Duration(d.UntilMs-d.FromMs) * time.Millisecond).String()}
	}
	online = withoutAny(online, func(r Registration) bool { return r.IsDraining() })
	isLast := func(r Registration) bool { return s.IsLastOnHost(&r) } // the command for a host would be refused
	if len(online) > 1 && s.isWholeHost(c, i) && !slices.ContainsFunc(online, isLast) {
		return []advice.Command{advice.New(append([]string{"host", "offline", i.IP}, flags...)...)}
	}
	return instanceCommands("offline", online, flags...)
}

// onlineCommands returns the commands that bring the services in `offline` online.
func (s Services) onlineCommands(c Caller, i *AppInstance, offline []Registration) []advice.Command {
	outlastsHostDrain := func(r Registration) bool { return !r.WithHost() || setsOffline(r.Override) }
	if s.isWholeHost(c, i) && !slices.ContainsFunc(offline, outlastsHostDrain) {
		return []advice.Command{advice.New("host", "online", i.IP)}
	}
	return instanceCommands("online", offline)
}

// isWholeHost reports whether the caller can change an instance with a command for its host, and that changes nothing else.
func (s Services) isWholeHost(c Caller, i *AppInstance) bool {
	return s.MayChange(c, i) && len(s.calledAt(i.IP, 0)) == 1
}

func instanceCommands(state string, list []Registration, flags ...string) (commands []advice.Command) {
	for n := range list {
		r := &list[n]
		args := []string{"instance", state, r.Key.Group + "/" + r.Key.Name, r.Of().Address(), "-n", r.Key.Namespace}
		commands = append(commands, advice.New(append(args, flags...)...))
	}
	return slices.CompactFunc(commands, func(a, b advice.Command) bool { return a.Text == b.Text }) // one command covers all clusters
}
