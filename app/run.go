package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/app/memory"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Run runs a server with the given settings. It returns after ctx has ended and the server has stopped.
func Run(ctx context.Context, s settings.Settings, o Options) error {
	memory.Limit(ctx, cmp.Or(o.Log, slog.Default()))
	o.Clock = cmp.Or(o.Clock, clock.FromEnv())
	o.AdminPassword = cmp.Or(o.AdminPassword, os.Getenv("NACRE_ADMIN_PASSWORD"))
	srv, err := New(ctx, s, o)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil // stopped during startup
	}
	if err != nil {
		return err
	}
	var release sync.WaitGroup
	defer release.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	release.Go(func() { memory.Release(ctx) })
	serving, stopServing := context.WithCancel(context.WithoutCancel(ctx))
	defer stopServing()
	release.Go(func() {
		defer stopServing()
		<-ctx.Done()
		srv.life.stopping.Store(true)
		select {
		case <-serving.Done():
		case <-time.After(s.ShutdownDelay): // load balancers need time to notice
		}
	})
	return srv.Run(serving)
}

// Run serves until ctx ends and then shuts down in this order: report not ready, answer long polls, finish
// requests, commit writes, write pending changes to the database. It returns nil after a regular shutdown.
func (s *Server) Run(ctx context.Context) error {
	// Each context outlives the parts that depend on it: requests need the journal (groupCtx), the journal needs
	// the storage (nodeCtx), and the storage needs the connections between nodes (nodesCtx).
	nodesCtx, stopNodes := context.WithCancel(context.WithoutCancel(ctx))
	nodeCtx, stopNode := context.WithCancel(context.WithoutCancel(ctx))
	groupCtx, stopGroup := context.WithCancel(context.WithoutCancel(ctx))
	defer stopNodes()
	defer stopNode()
	defer stopGroup()
	run, runCtx := errgroup.WithContext(ctx)
	var nodes, node, group errgroup.Group
	clusterEnded := make(chan struct{})
	nodes.Go(func() error {
		defer close(clusterEnded)
		return s.topology.run(nodesCtx)
	})
	// The check for an outdated copy of the data folder must run before this node writes anything.
	if err := s.checkStart(ctx); err != nil {
		stopNodes()
		return errors.Join(err, nodes.Wait(), s.Close())
	}
	s.topology.saveIncarnation(s.naming)
	nodeEnded, serving := make(chan struct{}), make(chan struct{})
	node.Go(func() error {
		defer close(nodeEnded)
		return s.backend.Run(nodeCtx)
	})
	group.Go(func() error { return s.group.Run(groupCtx) })
	stopAudit := s.audit.run(ctx)
	run.Go(func() error { return s.serve(runCtx, serving) })
	for _, t := range s.tasks(serving) {
		run.Go(func() error { return s.runTask(runCtx, t) })
	}
	run.Go(func() error {
		select {
		case <-runCtx.Done():
			return nil
		case <-nodeEnded:
			return errors.New("the storage has stopped, writes are not possible")
		case <-clusterEnded:
			return errors.New("connections to other nodes have stopped")
		case <-s.backend.Failed():
			return fmt.Errorf("the database can't be written: %w", s.backend.Err())
		case <-s.encryption.keyring.Lost():
			return s.encryption.keyring.Err()
		}
	})
	err := run.Wait()
	s.times.Finish()
	stopGroup()
	err = errors.Join(err, group.Wait())
	err = errors.Join(err, s.rescueLostFolder(ctx))
	stopAudit() // only now, because the other parts write to the audit log
	stopNode()
	err = errors.Join(err, node.Wait())
	stopNodes()
	err = errors.Join(err, nodes.Wait())
	return errors.Join(err, s.Close())
}

// serve answers requests until ctx ends, and then shuts down. It closes the `serving` channel when it starts
// accepting requests.
func (s *Server) serve(ctx context.Context, serving chan<- struct{}) error {
	err := s.backend.Start(ctx)
	if err != nil && ctx.Err() == nil {
		s.log.Warn("node started but is not ready", "why", fault.TextOf(cmp.Or(s.topology.shutOut(), err)))
	}
	s.topology.waitForClients(ctx)
	if err == nil {
		_ = s.awaitConfirmation(ctx, clock.Mono()) // after a failure, the node serves as in an outage
	}
	s.emptyGuard.Check(ctx)
	if s.emptyGuard.IsWaiting() {
		s.autoBackup.AcceptData()
	} else if err == nil {
		s.autoBackup.NoteLoaded(ctx)
	}
	stopSaving := s.keepLastKnown(ctx)
	defer stopSaving()
	if !s.backend.Shared() {
		// Do this before the first client connects, because that client may log in with this password.
		s.admin.Run(ctx, s.adminPassword)
	}
	s.openFeed(ctx)
	s.stopRefusing()
	s.life.started.Store(true)
	s.trackOpening(s.readVerdict().Clients == nil)
	close(serving)
	servers := []func() error{
		func() error { return s.web.Serve(s.listener) },
		func() error { return s.rpc.Serve(s.grpc) },
		func() error { return s.rpc.Run(context.WithoutCancel(ctx)) },
	}
	if s.console != nil {
		servers = append(servers, func() error { return s.web.ServeConsole(s.console) })
	}
	served, left := make(chan error, len(servers)), len(servers)
	for _, serve := range servers {
		go func() { served <- serve() }()
	}
	if ctx.Err() == nil {
		s.log.Info("serving", "url", s.tls.scheme()+s.Addr()+"/", "console", s.consoleURL()+"/", "grpc", s.GRPCAddr(),
			"configs", s.configs.Stats().Configs, "after", clock.Since(s.clock, s.started).Round(time.Millisecond))
	}
	select {
	case err = <-served:
		left--
	case <-ctx.Done():
		err = nil
	}
	s.feed.Append(feed.Event{Kind: feed.ServerState, Node: s.nodeName(), Text: "stopping"})
	s.storeLastReads(context.WithoutCancel(ctx))
	if shutdownErr := s.shutdown(context.WithoutCancel(ctx)); shutdownErr != nil {
		s.log.Warn("shutdown timed out with requests in flight", "error", shutdownErr)
	}
	for range left {
		err = errors.Join(err, <-served)
	}
	return err
}
