package app

import (
	"context"
	"encoding/json"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/notify/send"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/ops/outage"
)

const (
	// broadcastTimeout limits the wait for peers during an outage, when some are likely to be down.
	broadcastTimeout = time.Second

	methodOutageReport = "outage/report"
	methodOutageLogins = "outage/logins"
)

// newOutageMonitor connects the parts that work without the journal: notifications of outages, and logins.
func newOutageMonitor(s *node, sender *send.Sender) *outage.Monitor {
	monitor := outage.New(outage.Config{
		ID: s.backend.ID(), Name: func() string { return s.nodes.LocalMember().Name },
		Status: s.storageStatus, Peers: s.outageReports, Size: s.size, Strong: s.confirmer.Strong,
		Send: sender.SendNow, Notify: s.notify, Timeline: s.timeline,
		Delay: s.tuning.OutageDelay, File: filepath.Join(s.settings.DataDir, "outage.json"),
		Clock: s.clock, Log: s.log,
	})
	s.users.Outage.Use(auth.OutageConfig{
		ReadOnly: s.isReadOnly,
		Share:    func(ctx context.Context, update []byte) { s.broadcast(ctx, methodOutageLogins, update) },
		File:     filepath.Join(s.settings.DataDir, "outage-logins.json"),
	})
	if s.cluster == nil {
		return monitor
	}
	s.cluster.peers.Handle(methodOutageReport, func(context.Context, string, []byte) ([]byte, error) {
		return json.Marshal(monitor.Report())
	})
	s.cluster.peers.Handle(methodOutageLogins, func(_ context.Context, _ string, update []byte) ([]byte, error) {
		return nil, s.users.Outage.Receive(update)
	})
	s.cluster.peers.Handle(methodHadLeader, s.handleHadLeader)
	return monitor
}

// isReadOnly reports whether this node has its data, but refuses writes. That includes a node that can't join, so that
// operators can sign in there.
func (s *node) isReadOnly() bool {
	closed := s.checkOpen()
	isUsable := closed == nil || fault.CodeOf(closed) == backup.CodeShutOut
	return isUsable && !s.storageStatus().Writable
}

func (s *node) storageStatus() outage.Status {
	if err := s.folder.Err(); err != nil {
		return outage.Status{Cause: timeline.NoDisk, Reason: fault.TextOf(err)}
	}
	err := s.backend.Ready()
	switch lacking := s.checked.storageQuorum(); {
	case s.emptyGuard.Err() != nil: // an outage ends only when the data is back, with the targets to notify
	case err == nil && lacking != nil:
		return outage.Status{Cause: timeline.NoDisk, Reason: fault.TextOf(lacking)}
	case err == nil:
		return outage.Status{Writable: true}
	case s.backend.ClusterID() == "" || s.backend.Removed() || s.topology.conflict() != nil: // not in service
	case s.backend.Database() != nil:
		return outage.Status{Cause: timeline.NoDatabase, Reason: fault.TextOf(err)}
	case len(s.backend.Voters()) > 1 && s.backend.Leader() == "":
		return outage.Status{Cause: timeline.NoQuorum, Reason: fault.TextOf(err)}
	}
	return outage.Status{}
}

func (s *store) outageReports(ctx context.Context) (all []outage.Report) {
	for _, answer := range s.broadcast(ctx, methodOutageReport, nil) {
		var r outage.Report
		if json.Unmarshal(answer, &r) == nil {
			all = append(all, r)
		}
	}
	return all
}

// broadcast calls a method on the running peers other than exceptIDs, ready or not, and returns the answers that arrive in time.
func (s *store) broadcast(ctx context.Context, method string, body []byte, exceptIDs ...string) [][]byte {
	ctx, cancel := context.WithTimeout(ctx, max(broadcastTimeout, s.tuning.Timeouts.Call))
	defer cancel()
	return s.callPeers(ctx, method, body, exceptIDs...)
}

// callPeers calls a method on all other nodes that aren't down, and returns the successful answers. Unlike broadcast, it
// has no timeout of its own, and waits until ctx ends at most.
func (s *store) callPeers(ctx context.Context, method string, body []byte, exceptIDs ...string) (answers [][]byte) {
	if s.cluster == nil {
		return nil
	}
	var mu sync.Mutex
	var calls sync.WaitGroup
	for _, m := range s.cluster.members.All() {
		if m.Self || m.ID == "" || m.State == cluster.Down || slices.Contains(exceptIDs, m.ID) {
			continue
		}
		calls.Go(func() {
			if answer, err := s.cluster.peers.Call(ctx, m.ID, method, body); err == nil {
				mu.Lock()
				defer mu.Unlock()
				answers = append(answers, answer)
			}
		})
	}
	calls.Wait()
	return answers
}
