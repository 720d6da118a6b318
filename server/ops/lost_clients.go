package ops

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// ConfigClients counts the clients of a configuration: the connected ones, and the lost ones, which disconnected after a
// change and haven't returned.
type ConfigClients struct {
	Key config.Key
	delivery.SyncCounts
	// Lost is the total of Clients.Lost. It is not counted while a node is missing.
	Lost int
	// Missing are the nodes that did not respond. Their clients are not counted.
	Missing []clusterquery.MissingNode
	// LostAfterChange is the part of Lost that was served a change before disconnecting; see Loss.AfterChange.
	LostAfterChange int
}

// Loss counts the missing clients of a configuration. All lists, pages and outcomes take their numbers from it.
type Loss struct {
	// Since has those that a change may have cost, by the name of their canary, "" for the published version.
	Since map[string]int
	// Earlier is the number of other clients that should have the published version. They left before the last change.
	Earlier int
	// AfterChange is the number of missing clients that a change had reached. If the change was a canary, the clients outside the canary
	// don't count.
	AfterChange int
	// Left is the number of clients that have disconnected since the last change without any sign of a crash. They aren't missing.
	Left int
}

// Total counts all missing clients.
func (l Loss) Total() int {
	total := l.Earlier
	for _, n := range l.Since {
		total += n
	}
	return total
}

// Lost counts the clients of k that are missing since the last change, or from the groups of a canary. During an incident
// and after an undo, those that the change before has lost count until they are back. It counts none while a node is
// silent, because its clients only seem to be gone.
func (o Clients) Lost(ctx context.Context, c Caller, k config.Key, d *clusterquery.Delivery) Loss {
	if !c.seesDelivery(k) || len(d.Missing) > 0 {
		return Loss{}
	}
	loss := Loss{Since: make(map[string]int)}
	spared := d.LostSpared
	if d.Crashed {
		maps.Copy(loss.Since, d.LostOf)
	} else {
		loss.Left, spared = d.Lost, 0
	}
	missing := 0
	if it := o.d.Configs.Item(k); it != nil {
		for _, g := range it.Grays {
			ofCanary, ofBoth := Rollouts(o).missingFromGroups(ctx, g, d.Total().Listeners)
			loss.Since[g.Name] = max(loss.Since[g.Name], ofCanary)
			missing = max(missing, ofBoth)
		}
	}
	loss.AfterChange = loss.Total() - spared
	earlier := d.LostEarlier - d.Back
	if earlier > loss.AfterChange && d.CrashedEarlier && o.isRecovering(ctx, k) {
		missing = max(missing, earlier)
		loss.AfterChange = earlier
	}
	loss.Earlier = max(missing-loss.Total(), 0)
	return loss
}

// missingFromGroups counts the members of a canary's groups that are gone and not replaced: those with the canary, and all.
// The groups of a rollout of several files say nothing about one of them.
func (o Rollouts) missingFromGroups(ctx context.Context, g *config.Gray, listeners int) (ofCanary, ofBoth int) {
	r := o.recordOf(g)
	if r == nil || len(r.Keys()) > 1 || len(r.Groups.Canary)+len(r.Groups.Control) <= listeners {
		return 0, 0
	}
	observation := o.observe(ctx, r, nil)
	observation.Checker = nil // Skip the health checks, because only disconnected clients count here.
	gone, _ := r.Groups.Health(observation)
	notReplaced := max(gone.Canary.Of+gone.Control.Of-listeners, 0)
	return min(gone.Canary.Failed, notReplaced), min(gone.Canary.Failed+gone.Control.Failed, notReplaced)
}

// isRecovering reports whether the clients of k have an open incident, or its last change took back another.
func (o Clients) isRecovering(ctx context.Context, k config.Key) bool {
	for _, i := range o.d.Timeline.Incidents() {
		if i.EndMs == 0 && slices.Contains(Activity(o).filesOf(i), k) {
			return true
		}
	}
	ctx, cancel := context.WithTimeout(ctx, max(time.Second, o.d.MinTimeout)) // the rest of a list needs no database
	defer cancel()
	last, err := o.d.Configs.Versions.List(ctx, k, 0, 1)
	if len(last) == 0 {
		return err != nil
	}
	return last[0].Kind == config.NoteUndo || last[0].Kind == config.NoteRestore
}

// SyncCountsWithLost counts the listeners of each key, and the clients that it has lost. The counts are 0 for keys that the caller
// may neither view nor change.
func (o Clients) SyncCountsWithLost(ctx context.Context, c Caller, keys []config.Key) []ConfigClients {
	counts, missing := o.d.Nodes.SyncCounts(ctx, keys)
	var departures map[config.Key]int
	if len(keys) > 0 && len(missing) == 0 {
		departures = o.d.Nodes.Departures(ctx)
	}
	list := make([]ConfigClients, len(keys))
	for i, k := range keys {
		s := &list[i]
		s.Key = k
		if !c.seesDelivery(k) {
			continue
		}
		s.SyncCounts = counts[i]
		s.Missing = missing
		it := o.d.Configs.Item(k)
		mayHaveLost := it != nil && departures[k]+len(it.Grays) > 0
		if mayHaveLost && len(missing) == 0 {
			d := o.d.Nodes.Delivery(ctx, k)
			s.SyncCounts, s.Missing = d.Total(), d.Missing
			loss := o.Lost(ctx, c, k, &d)
			s.Lost = loss.Total()
			s.LostAfterChange = loss.AfterChange
		}
	}
	return list
}

// maxLosses limits the configurations that Losses examines, because each costs a roll call on all nodes.
const maxLosses = 20

// Losses returns up to maxLosses configurations of a namespace ("" for all) whose clients have disconnected after a change
// reached them. It includes only configurations that the caller may view, and lists those with the most disconnections first.
func (o Clients) Losses(ctx context.Context, c Caller, namespace string) []ConfigClients {
	departures := o.d.Nodes.Departures(ctx)
	maps.DeleteFunc(departures, func(k config.Key, _ int) bool {
		return k.Namespace != cmp.Or(namespace, k.Namespace) || !c.May(auth.View, auth.OfConfig(k))
	})
	keys := slices.SortedFunc(maps.Keys(departures), func(a, b config.Key) int {
		return cmp.Or(departures[b]-departures[a], cmp.Compare(a.String(), b.String()))
	})
	list := o.SyncCountsWithLost(ctx, c, keys[:min(len(keys), maxLosses)])
	return slices.DeleteFunc(list, func(s ConfigClients) bool { return s.LostAfterChange == 0 })
}
