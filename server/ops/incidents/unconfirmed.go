package incidents

import (
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// unconfirmed has the addresses of a service's unconfirmed instances; see naming.Queries.Confirmed. The value is true if the
// instance was unconfirmed during an incident, which may already count it as lost.
type unconfirmed map[string]bool

func (u unconfirmed) has(address string) bool {
	_, found := u[address]
	return found
}

// countInIncident returns how many of the instances were unconfirmed during an incident.
func (u unconfirmed) countInIncident(list []*naming.Instance) (n int) {
	if len(u) == 0 {
		return 0
	}
	for _, i := range list {
		if u[i.Of().Address()] {
			n++
		}
	}
	return n
}

// findUnconfirmed returns the unconfirmed instances of the services that have an open incident or new instances. It follows
// them until they are confirmed or gone.
func (r *Recorder) findUnconfirmed() map[naming.Key]unconfirmed {
	open := r.openIncidents()
	found := make(map[naming.Key]unconfirmed)
	look := func(k naming.Key) {
		_, list := r.cfg.Naming.Confirmed(k)
		if len(list) == 0 {
			return
		}
		found[k] = make(unconfirmed, len(list))
		for _, i := range list {
			address := i.Of().Address()
			found[k][address] = open[k] != nil || r.unconfirmed[k][address]
		}
	}
	for k := range open {
		look(k)
	}
	for k, t := range r.services {
		if open[k] == nil && len(t.runs.recent)+len(r.unconfirmed[k]) > 0 {
			look(k)
		}
	}
	return found
}

// countConfirmed returns how many serving instances of a service are known to be alive.
func (r *Recorder) countConfirmed(k naming.Key) int {
	if r.staleCopies {
		return 0
	}
	confirmed, _ := r.cfg.Naming.Confirmed(k)
	return confirmed
}

// hasConfirmedRecovery reports whether enough confirmed instances are healthy to end a loss that isn't stored yet.
func (r *Recorder) hasConfirmedRecovery(t *tracker, i *timeline.Incident) bool {
	return t.hasRecovered(i) && !t.isInDoubt(i, r.countConfirmed(i.Key))
}

// mayHaveEnded reports whether a node may have ended so recently that the registry still takes its clients for confirmed.
// `was` is the node in the last batch. A node that stays silent without going down is alive, and other nodes relay its clients.
func (r *Recorder) mayHaveEnded(nowMs int64, n, was *timeline.Node) bool {
	if n.DownMs != 0 {
		delete(r.silentMs, n.ID)
		return was.DownMs == 0
	}
	if n.StartedMs != 0 {
		delete(r.silentMs, n.ID)
		return was.StartedMs != 0 && n.StartedMs != was.StartedMs
	}
	if r.silentMs[n.ID] == 0 {
		r.silentMs[n.ID] = nowMs
	}
	return nowMs-r.silentMs[n.ID] < health.ReconnectTime.Milliseconds()
}
