package distro

import (
	"github.com/nacre-server/nacre/server/base/event"
	"github.com/nacre-server/nacre/server/cluster"
)

// members implements Members for a cluster.
type members struct {
	*cluster.Members
	changed <-chan struct{}
}

// MembersOf returns the members of a cluster for a Sync.
func MembersOf(m *cluster.Members) Members {
	return members{m, event.Subscribe(&m.Changes, cluster.Change.ID).Wake()}
}

// Self implements Members.
func (m members) Self() string { return m.Members.Self().ID }

// Alive implements Members. It includes members that are starting, stopping or suspicious.
func (m members) Alive() (list []string) {
	for _, x := range m.All() {
		if !x.Self && x.ID != "" && x.State != cluster.Down && x.State != cluster.Isolation {
			list = append(list, x.ID)
		}
	}
	return list
}

// Changed implements Members.
func (m members) Changed() <-chan struct{} { return m.changed }
