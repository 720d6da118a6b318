package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/readers"
)

// changeClients collects the files of a change that have clients, so that a client of several files can be counted once.
type changeClients struct {
	versions []delivery.FileVersion
	// lost and mostMissing are two lower bounds for the number of the change's clients that have disconnected;
	// countClientsOnce uses the larger. lost has the disconnected clients, of all files, that could be identified.
	// mostMissing is the largest number of disconnected clients of any one file.
	lost        map[process.ID]bool
	mostMissing int
	// unsubscribed has the files of a current change that have no clients, and subscribed those that have some.
	unsubscribed, subscribed []config.Key
}

// add records the version and the disconnected clients of one file of the change, whose outcome is x.
func (c *changeClients) add(x *Outcome, d *clusterquery.Delivery) {
	isPublished := x.IsCurrent() && x.Last.GrayName == ""
	if x.Clients+x.OnCanary == 0 {
		if isPublished {
			c.unsubscribed = append(c.unsubscribed, x.Last.Key)
		}
		return
	}
	if isPublished {
		c.subscribed = append(c.subscribed, x.Last.Key)
	}
	c.versions = append(c.versions, delivery.FileVersion{Key: x.Last.Key, Canary: x.Last.GrayName})
	missing := x.Clients - d.Versions[x.Last.GrayName].Listeners
	c.mostMissing = max(c.mostMissing, missing)
	// If d.LostClients has more clients than this version is missing, some of them were served another version of the
	// file. The list doesn't say which, so don't use it.
	if missing < len(d.LostClients) {
		return
	}
	if c.lost == nil {
		c.lost = make(map[process.ID]bool)
	}
	for _, id := range d.LostClients {
		c.lost[id] = true
	}
}

// countClientsOnce corrects the outcomes in `list`, so that a client of several files of one change counts once. If a node
// doesn't respond, such a client still counts once for each file.
func (b *outcomeBatch) countClientsOnce(ctx context.Context, list []Outcome, clients []changeClients) {
	var asked []int
	var versions [][]delivery.FileVersion
	for i, c := range clients {
		if len(c.versions) > 1 && len(list[i].Missing) == 0 {
			asked, versions = append(asked, i), append(versions, c.versions)
		}
	}
	for n, connected := range b.d.Nodes.Audiences(ctx, versions) {
		x, c := &list[asked[n]], &clients[asked[n]]
		missing := max(c.mostMissing, len(c.lost))
		x.Clients, x.Received, x.OnCanary = connected.Clients+missing, connected.Received, connected.OnCanary
		x.Lost = min(x.Lost, missing)
	}
}

// addReaders sets Outcome.Readers in `list`, and corrects Outcome.Start, which so far covers only subscribers.
func (b *outcomeBatch) addReaders(ctx context.Context, list []Outcome, clients []changeClients) {
	var keys []config.Key
	for _, c := range clients {
		keys = append(append(keys, c.unsubscribed...), c.subscribed...)
	}
	if len(keys) == 0 {
		return
	}
	x := b.d.readRecordOf(ctx, readers.Filter{Keys: keys}) // an outcome has only files that the caller may view
	for i, c := range clients {
		var ofFiles []Readers
		for _, k := range c.unsubscribed {
			ofFiles = append(ofFiles, x.of(k))
		}
		for _, k := range c.subscribed {
			ofFiles = append(ofFiles, x.waitingFor(k))
		}
		joined := JoinReaders(ofFiles)
		list[i].Readers, list[i].MayHaveReaders = joined.List, joined.MayLackSome()
		if list[i].Start == StartNotYet && slices.ContainsFunc(c.subscribed, x.mayHaveStartedWith) {
			list[i].Start = StartUnknown
		}
	}
}

// JoinReaders returns the readers of several files that aren't notified of a change, each once. A reader has the current
// version only if it has that of all its files.
func JoinReaders(files []Readers) (all Readers) {
	at := make(map[[2]string]int)
	for _, file := range files {
		all.IsPartial, all.MayBeNeeded = all.IsPartial || file.IsPartial, all.MayBeNeeded || file.MayBeNeeded
		for _, r := range file.Unsubscribed() {
			i, isListed := at[[2]string{r.App, r.User}]
			if !isListed {
				at[[2]string{r.App, r.User}], all.List = len(all.List), append(all.List, r)
				continue
			}
			x := &all.List[i]
			x.Runs, x.HasCurrent = x.Runs || r.Runs, x.HasCurrent && r.HasCurrent
			x.MayHaveOlder = x.HasCurrent && (x.MayHaveOlder || r.MayHaveOlder)
			x.IdleDays, x.ReadMs = min(x.IdleDays, r.IdleDays), max(x.ReadMs, r.ReadMs)
		}
	}
	slices.SortFunc(all.List, compareReaders)
	return all
}
