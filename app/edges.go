package app

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/app/memory"
	"github.com/nacre-server/nacre/app/redirect"
	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/setuplink"
	"github.com/nacre-server/nacre/server/edge/rpc"
	"github.com/nacre-server/nacre/server/telemetry/metrics/machine"
	"github.com/nacre-server/nacre/web"
	v1 "github.com/nacre-server/nacre/web/api/v1"
	"github.com/nacre-server/nacre/web/udp"
)

// edges has the servers of all protocols.
type edges struct {
	*operations
	web        *web.Server
	rpc        *rpc.Server
	datagrams  *udp.Pusher // nil if UDP push is disabled
	redirector *redirect.Redirector
	capacity   *capacity.Guard
	machine    *machine.Meter
}

// newEdges creates the HTTP and gRPC servers, and registers the routes of routes.go. The two servers and the redirector need
// each other, so they get methods of the edges, which they don't call before the server runs.
func newEdges(o *operations) (_ *edges, err error) {
	set := o.settings
	s := &edges{operations: o, capacity: capacity.New(o.log, memory.Usage), machine: new(machine.Meter)}
	s.readLimits()
	s.redirector = &redirect.Redirector{
		Verdict: s.verdict, Electing: s.isElecting, Connections: s.sdkConnections, Log: s.log, Interval: s.tuning.RedirectInterval,
		ReleasePolls: func() int { return s.web.Parker().Release() },
	}
	s.rpc = rpc.New(rpc.Config{
		Ops: s.ops, Clock: s.clock, Log: s.log, Ready: s.checkOpen, AcceptsClients: s.acceptClient, Peer: s.randomPeer,
		Count: s.metrics.Reads("grpc"), Callers: s.callers,
		TLS: s.tls.config(), TLSOnly: set.TLSOnly, Capacity: s.capacity, IsProxy: func(ip string) bool { return s.web.IsProxy(ip) },
		Limits: rpc.Limits{
			Message: int(set.GRPCMaxMessage), Connections: set.GRPCMaxConnections, PerIP: set.GRPCMaxConnectionsPerIP, Rate: set.GRPCMaxRate,
		},
	})
	s.web, err = web.New(web.Config{
		Settings: set, Clock: s.clock, Log: s.log, Requests: s.requestLog, Storage: s.storage(),
		Ready: s.notReadyReasons, CheckOpen: s.checkOpen, ReadyForReads: s.readyForReads,
		TLS: s.tls.config(), HTTP2: s.rpc.Handle, Capacity: s.capacity, OnShutdown: s.feed.Drained,
		PollHeader: v1.PollHeader, Count: s.metrics.Requests().Count, Callers: s.callers,
	})
	if err != nil {
		return nil, err
	}
	s.onClose(func() error {
		s.stopRefusing()
		return s.shutdown(context.Background())
	})
	if s.udpConn != nil {
		s.datagrams = udp.New(udp.Config{Services: s.ops.Services, Log: s.log, Claimed: set.UDPPush == settings.UDPClaimed})
	}
	s.registerRoutes()
	return s, nil
}

// shutdown disconnects the clients of both protocols concurrently and stops serving.
func (s *edges) shutdown(ctx context.Context) error {
	setuplink.Remove(s.settings.DataDir)
	s.naming.KeepInstances()
	var both errgroup.Group
	both.Go(func() error { return s.rpc.Shutdown(ctx) })
	both.Go(func() error { return s.web.Shutdown(ctx) })
	return both.Wait()
}
