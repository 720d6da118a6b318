package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/apps"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/proc"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

// overviewLoads are the scenarios that overview runs. The publishes come last, because a server can still be busy
// with them after it has responded.
const overviewLoads = "config-query-grpc,config-get-http,config-publish-grpc"

// overview measures a server's start time and memory, and how fast it delivers, reads and publishes configurations. All
// measurements use the same server process, so that a Java server such as Nacos stays warmed up between them.
func overview(e *Env, res *report.Result) error {
	s, err := e.startSite(peer.Options{}, 3*e.opts.Apps)
	if err != nil {
		return err
	}
	defer s.stop()
	res.Addr = s.server.Addr
	if s.server.ReadyAfter > 0 {
		res.Add("ready_s", s.server.ReadyAfter.Seconds(), report.Lower)
	}
	apps.Sleep(e.ctx, e.opts.Settle)
	if err := s.addCurrentMemory(res, "idle"); err != nil {
		return err
	}
	if err := s.measureFleet(res); err != nil {
		return err
	}
	s.stopApps()
	s.fleet.Wait()
	return s.measureLoads(res)
}

func (s *site) addCurrentMemory(res *report.Result, prefix string) error {
	now, err := proc.Read(s.server.PID)
	if err != nil {
		return err
	}
	res.Add(prefix+"_rss_mib", mib(now.RSS()), report.Lower)
	res.Add(prefix+"_anon_mib", mib(now.Anon), report.Lower)
	return nil
}

// measureFleet connects the applications, and measures the memory and the delivery of changes.
func (s *site) measureFleet(res *report.Result) error {
	l, err := s.publishLayout(s.opts.Apps)
	if err != nil {
		return err
	}
	all := s.newApps(l, 0, s.opts.Apps)
	if err := s.rampUp(all); err != nil {
		return err
	}
	if err := s.addCurrentMemory(res, "fleet"); err != nil {
		return err
	}
	return s.measureDelivery(res, l, all)
}

// measureDelivery repeatedly changes a configuration that all applications read. The changes during the warm-up aren't measured.
func (s *site) measureDelivery(res *report.Result, l *layout, all []*apps.App) error {
	publisher, err := s.fleet.Nodes[0].GRPC.Dial(s.appsCtx, "config", nil)
	if err != nil {
		return err
	}
	shared := l.configs[0]
	warm := time.Now().Add(s.opts.WarmUp)
	var times []time.Duration
	for version := 1; len(times) < max(s.opts.Repeats, 1); version++ {
		measured := !time.Now().Before(warm)
		if measured {
			// Pause before a measured change, so that the applications can renew their listeners after the previous
			// change.
			apps.Sleep(s.ctx, min(s.opts.Settle, time.Second))
		}
		content := payload.Of(shared.ID, version, s.opts.Size)
		shared.Expect(content)
		if err := publisher.Publish(shared.ID, content); err != nil {
			return err
		}
		if err := s.await(all); err != nil {
			return err
		}
		if measured {
			times = append(times, shared.DeliveryTime())
		}
		apps.Sleep(s.ctx, min(s.opts.Settle, ackPause))
	}
	res.Add("to_all_ms", millis(medianOf(times)), report.Lower)
	res.Add("to_all_worst_ms", millis(slices.Max(times)), report.Lower)
	return nil
}

// measureLoads runs the scenarios in overviewLoads, and adds their throughput, p99 latency and CPU time to `res`. Each
// figure's name starts with its scenario, as in config_get_http_p99_ms.
func (s *site) measureLoads(res *report.Result) error {
	target, err := NewTarget(s.target.Name, s.server.Addr, s.server.PID, s.user+":"+peer.Password)
	if err != nil {
		return err
	}
	target.TLS = s.server.TLS
	specs, err := ParseSpecs(overviewLoads, s.opts)
	if err != nil {
		return err
	}
	for i := range specs {
		specs[i].Options.Keep = true
		part := Run(s.ctx, specs[i], target)
		if part.Skipped != "" {
			res.Note(fmt.Sprintf("skipped %s: %s", part.Scenario, part.Skipped))
		}
		res.Ops += part.Ops
		res.Seconds += part.Seconds
		res.AddErrors(part.Errors, part.ErrorSamples)
		for _, figure := range part.Figures {
			if slices.Contains([]string{"ops_per_s", "p99_ms", "cpu_us_per_op"}, figure.Name) {
				res.Add(strings.ReplaceAll(part.Scenario, "-", "_")+"_"+figure.Name, figure.Value, figure.Good)
			}
		}
	}
	return nil
}
