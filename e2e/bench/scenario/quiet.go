package scenario

import (
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/proc"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

// quiet measures a server whose applications only send heartbeats, and then how fast a change reaches all of them.
// Without applications, it shows what the server does of its own accord.
func quiet(e *Env, res *report.Result) error {
	n := e.opts.Apps
	s, err := e.startServer(peer.Options{Cluster: e.opts.Cluster, AllowUnsynced: true}, 2*n)
	if err != nil {
		return err
	}
	defer s.stop()
	l, err := s.publishLayout(n)
	if err != nil {
		return err
	}
	all := s.newApps(l, 0, n)
	if err := s.rampUp(all); err != nil {
		return err
	}
	if s.watch, err = proc.NewWatch(pidsOf(s.server)...); err != nil {
		return err
	}
	res.Addr, res.Concurrency, res.Ops = s.server.Addr, n, int64(n)
	s.idle(res)
	res.Add("anon_mib", mib(s.usage(res).Anon), report.Lower)
	if n == 0 {
		return nil
	}
	if err := s.measureDelivery(res, l, all); err != nil {
		return err
	}
	res.Add("anon_peak_mib", mib(s.watch.Peak().Anon), report.Lower)
	return nil
}

// pidsOf returns the processes of a server, or of all nodes of a cluster.
func pidsOf(s *peer.Server) (pids []int) {
	if s.Nodes == nil {
		return []int{s.PID}
	}
	for _, node := range s.Nodes {
		pids = append(pids, node.PID)
	}
	return pids
}
