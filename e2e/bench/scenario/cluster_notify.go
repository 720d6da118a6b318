package scenario

import (
	"time"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// clusterNotify measures the time from a single publish on the leader until one listener is notified. The listener takes
// turns on the nodes, so that they all meet the same state of the machine.
func clusterNotify(e *Env, res *report.Result) error {
	if e.target.Name == peer.Etcd {
		res.Skipped = "only for servers with the protocol of Nacos"
		return nil
	}
	s, err := newClusterStore(e)
	if err != nil {
		return err
	}
	defer s.close()
	w, err := e.publishWatched(s)
	if err != nil {
		return err
	}
	defer w.remove()

	onLeader, onFollowers := newFanout(e, 1), newFanout(e, 1)
	for range e.opts.Repeats {
		for node := range e.nodes {
			fan := onFollowers
			if node == 0 {
				fan = onLeader
			}
			if err := w.notifyOn(node, res, fan); err != nil {
				return err
			}
		}
	}
	last := func(s load.Spread) time.Duration { return s.Last }
	res.Ops, res.Seconds = onLeader.delivered+onFollowers.delivered, onLeader.seconds+onFollowers.seconds
	res.Add("leader_ms", onLeader.median(last), report.Lower)
	res.Add("follower_ms", onFollowers.median(last), report.Lower)
	if onLeader.median(last) > 0 {
		res.Add("follower_per_leader", onFollowers.median(last)/onLeader.median(last), report.Lower)
	}
	return nil
}

// notifyOn connects one listener to a node, and makes one change as a round of fan.
func (w *watchedConfig) notifyOn(node int, res *report.Result, fan *fanout) error {
	round := fan.current.Load()
	conn, err := w.env.nodes[node].Dial(w.env.ctx, "config", func(kind string, push *wire.Push, at time.Time) {
		if kind == wire.KindConfigChanged && push.DataID == w.id {
			round.Notified(0, at)
		}
	})
	if err != nil {
		return err
	}
	defer conn.Close()
	return w.listenAndChange(res, fan, []*wire.Conn{conn})
}
