package app

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
)

func (s *environment) serveMetrics(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", metrics.ContentType)
	if err := s.metrics.WriteText(w); err != nil {
		s.log.Warn("writing metrics failed", "error", err)
	}
}

// metricSources returns the functions that provide the metrics' values when they are scraped.
func (s *monitoring) metricSources() metrics.Sources {
	var database func() metrics.Database
	if s.backend.Database() != nil {
		database = func() metrics.Database { return s.backend.Database().figures }
	}
	var others func() metrics.Others
	if s.cluster != nil {
		others = func() metrics.Others { return peerMetrics(s.nodes) }
	}
	var certificate func() float64
	if s.tls.isOn() {
		certificate = func() float64 { return float64(s.tls.certificate.Leaf().NotAfter.Unix()) }
	}
	var backupAge func() float64
	if s.autoBackup.IsEnabled() {
		backupAge = s.autoBackup.AgeSeconds
	}
	return metrics.Sources{
		Checks: s.checkMetrics, BackupAge: backupAge,
		Database: database, Others: others, CertificateUntil: certificate,
		Writes: func() metrics.Writes {
			w := s.configs.WriteStats()
			return metrics.Writes{Published: w.Published, Removed: w.Removed, Refused: w.Refused, Failed: w.Failed}
		},
		Held: func() metrics.Held {
			st := s.configs.Stats()
			return metrics.Held{Configs: st.Configs, Grays: st.Grays, Namespaces: int64(s.namespaces.Len()) + 1, ContentBytes: st.Bytes}
		},
		Waiting: s.ledger.WaitingPolls,
		Groups:  s.group.Stats,
		Queued:  s.group.Waiting,
		Fsyncs:  func() uint64 { return s.backend.Stats().Fsyncs },
		Image: func() metrics.Image {
			written, behind := s.backend.Written()
			return metrics.Image{Applied: s.backend.Stats().AppliedIndex, Written: written, BehindBytes: behind}
		},
		Polls: func() metrics.Polls {
			p := s.web.Stats().Polls
			return metrics.Polls{Answered: p.Answered, TimedOut: p.TimedOut, Gone: p.Gone, Refused: p.Refused}
		},
		Conns: func() metrics.Conns {
			c := s.web.Stats().Conns
			return metrics.Conns{Open: c.Open, Accepted: c.Accepted}
		},
		GRPC: func() metrics.GRPC {
			g := s.rpc.Stats()
			return metrics.GRPC{Open: g.Open, Registered: g.Registered, Accepted: g.Accepted, Refused: g.Refused, Requests: g.Requests, Failed: g.Failed, Silent: g.TimedOut}
		},
		Delivery: func() metrics.Delivery {
			if len(s.ledger.IdleSenders()) > 0 { // only these may have moved, and would be counted twice in a sum of all nodes
				s.nodes.ComparePolls(context.Background())
			}
			d := s.ledger.Summary()
			return metrics.Delivery{
				GRPCClients: int64(d.GRPCClients), HTTPClients: int64(d.HTTPClients), Listeners: int64(d.Listenings),
				Behind: int64(d.Behind - d.Looping), Looping: int64(d.Looping), Pushes: d.Pushes, Acks: d.Acks, Resent: d.Resent,
			}
		},
		Feed: func() metrics.Feed {
			readers, cut := s.feed.Readers()
			return metrics.Feed{Events: s.feed.Count(), Readers: readers, Cut: cut}
		},
		Notifications: func() metrics.Notifications {
			n := s.sender.Stats()
			return metrics.Notifications{Delivered: n.Delivered, Failed: n.Failed, Pending: s.notify.Pending()}
		},
		Incidents: func() int {
			return len(slices.DeleteFunc(s.timeline.Incidents(), func(i *timeline.Incident) bool { return i.EndMs != 0 }))
		},
		Rollouts: func() map[string]int {
			counts := make(map[string]int)
			for _, state := range rollout.States {
				counts[string(state)] = len(s.rollouts.Select(func(r *rollout.Record) bool { return r.Plan != nil && r.Last().State == state }))
			}
			return counts
		},
		Naming: func() metrics.Naming {
			n := s.naming.Stats()
			return metrics.Naming{
				Services: n.Services, Instances: n.Instances, Subscriptions: n.Subscriptions,
				Connections: n.Connections, Beating: n.HeartbeatClients, Persistent: n.PersistentClients, Datagram: n.UDPClients,
				Waiting: int64(n.Dirty), Behind: int64(n.PendingClients), Held: int64(s.naming.Hold.State().Instances),
				Absent:          int64(s.naming.Queries.CountAbsent()),
				RegisteredTotal: n.Registered, DeregisteredTotal: n.Deregistered, HeartbeatsTotal: n.Beats, UnhealthyTotal: n.Unhealthy, ExpiredTotal: n.Expired,
				PushesTotal: n.Pushes, AcksTotal: n.Acks, ResentTotal: n.Resent,
			}
		},
		Ready:  func() bool { return s.Ready() == nil },
		Leader: func() bool { return s.backend.Stats().State == "leader" },
		DataBytes: func() (database, log int64) {
			return fileSize(filepath.Join(s.settings.DataDir, databaseFile)), int64(s.backend.Stats().LogBytes)
		},
	}
}

// timedJournal is a journal that measures how long successful writes take.
type timedJournal struct {
	journal.Journal
	observe func(time.Duration)
}

// Submit implements journal.Journal.
func (t timedJournal) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	start := clock.Mono()
	r, err := t.Journal.Submit(ctx, cmd)
	if err == nil {
		t.observe(clock.Mono().Sub(start))
	}
	return r, err
}

func (s *environment) observeChange(d time.Duration) { s.metrics.ChangeSeconds().Observe(d.Seconds()) }

func (s *environment) observePush(d time.Duration) { s.metrics.PushSeconds().Observe(d.Seconds()) }

func (s *environment) observeFsync(d time.Duration) { s.metrics.FsyncSeconds().Observe(d.Seconds()) }

func fileSize(path string) int64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return info.Size()
}
