package app

import (
	"net"
	"net/http"
	"strings"

	"github.com/nacre-server/nacre/app/memory"
	"github.com/nacre-server/nacre/app/redirect"
	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/edge/rpc"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web"
	"github.com/nacre-server/nacre/web/api/access"
	"github.com/nacre-server/nacre/web/api/mcp"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/nacre"
	v1 "github.com/nacre-server/nacre/web/api/v1"
	v2 "github.com/nacre-server/nacre/web/api/v2"
	v3 "github.com/nacre-server/nacre/web/api/v3"
	"github.com/nacre-server/nacre/web/authz"
	"github.com/nacre-server/nacre/web/console"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/feedws"
	"github.com/nacre-server/nacre/web/sso"
	"github.com/nacre-server/nacre/web/udp"
)

// buildServers creates the HTTP and gRPC servers and registers all routes.
func (s *Server) buildServers() (err error) {
	set := s.settings
	var fresh ops.Freshness
	if s.confirmer != nil {
		fresh = freshness{s}
	}
	s.ops = ops.New(ops.Deps{
		Auth: set.Auth, Users: s.users,
		Configs: s.configs, Search: s.search, Delivery: s.ledger, Drafts: s.drafts, ConfigNames: s.configIndex,
		WholeSeconds: set.External(),
		Limits:       importexport.Limits{MaxZIP: set.ImportMaxZip, MaxUnpacked: set.ImportMaxUnpacked},
		Rules:        s.rules, Namespaces: s.namespaces,
		Requests: s.requests,
		Bridges:  s.bridges,
		Rollouts: s.rollouts, Observe: s.nodes.Observe,
		Naming: s.naming, Locks: s.locks, AI: s.catalog, Nodes: s.nodes,
		Notify: s.notify, Feed: s.feed, FeedPast: s.feedPast, Timeline: s.timeline,
		Connections: clients{s}, Members: s.membership(), SetLogLevel: s.setLogLevel,
		Backups: s.backups, Encryption: s.encryption, Check: s.checkStates, Diagnosis: s.diagnosis,
		Clock: s.opts.Clock, Log: s.opts.Log, Strong: s.confirmer.Strong, Freshness: fresh, Audit: s.recordAction,
		Doubt: s.emptyGuard.Doubt, IsCutOff: s.isCutOff,
	})
	s.promotions = promote.New(s.ops, s.opts.Clock, s.opts.Log)
	s.ops.Connect(s.promotions)
	s.redirector = &redirect.Redirector{
		Verdict: s.verdict, Electing: s.isElecting, Connections: s.sdkConnections, Log: s.opts.Log, Interval: s.opts.RedirectInterval,
		ReleasePolls: func() int { return s.web.Parker().Release() },
	}
	s.capacity = capacity.New(s.opts.Log, memory.Usage)
	s.readLimits()
	s.rpc = rpc.New(rpc.Config{
		Ops: s.ops, Clock: s.opts.Clock, Log: s.opts.Log, Ready: s.checkOpen, AcceptsClients: s.acceptClient, Peer: s.randomPeer,
		Count: s.metrics.Reads("grpc"), Callers: s.callers,
		TLS: s.certificate.tlsConfig(), TLSOnly: set.TLSOnly, Capacity: s.capacity, IsProxy: func(ip string) bool { return s.web.IsProxy(ip) },
		Limits: rpc.Limits{Message: int(set.GRPCMaxMessage), Connections: set.GRPCMaxConnections, PerIP: set.GRPCMaxConnectionsPerIP, Rate: set.GRPCMaxRate},
	})
	cfg := web.Config{Settings: s.settings, Clock: s.opts.Clock, Log: s.opts.Log, Requests: s.requestLog, Ready: s.notReadyReasons, CheckOpen: s.checkOpen, ReadyForReads: s.readyForReads, Storage: s.storage(),
		TLS: s.certificate.tlsConfig(), HTTP2: s.rpc.Handle, Capacity: s.capacity,
		OnShutdown: s.feed.Drained,
		PollHeader: v1.PollHeader, Count: s.metrics.Requests().Count, Callers: s.callers}
	if s.web, err = web.New(cfg); err != nil {
		return err
	}
	if s.udpConn != nil {
		s.datagrams = udp.New(udp.Config{Services: s.ops.Services, Log: s.opts.Log, Claimed: set.UDPPush == settings.UDPClaimed})
	}
	app := s.web.App()
	var provider *sso.Provider
	if set.OIDCIssuer != "" {
		provider = sso.New(sso.Config{
			Issuer: set.OIDCIssuer, ClientID: set.OIDCClientID, ClientSecret: set.OIDCClientSecret, NameClaim: set.OIDCNameClaim, GroupsClaim: set.OIDCGroupsClaim, Roles: set.OIDCRoles,
			Scopes: set.OIDCScopes,
		})
	}
	pages := page.Deps{
		Ops: s.ops, Promotions: s.promotions, SSO: provider, Settings: s.settings, Clock: s.opts.Clock, Log: s.opts.Log, Started: s.started, Version: version.Get().Label(),
		Port: s.port, GRPCPort: s.grpc.Addr().(*net.TCPAddr).Port, Ready: s.Ready, ClientIP: s.web.ClientIP, Draining: s.web.Draining(),
	}
	pages.ReadOnly = s.isReadOnly
	pages.RefusesReads = s.refusesReads
	pages.MinTimeout = s.opts.PageTimeout
	if s.cluster != nil {
		pages.Members = s.cluster.members.Shown
	}
	if !set.Auth && set.PublicAddr() == "" {
		app.Use(s.proxy.Handle)
	}
	if s.console != nil {
		console.Separate(app, pages)
	}
	own := s.deps("nacre")
	guard := authz.Config{Ops: s.ops, Clock: s.opts.Clock, ClientIP: s.web.ClientIP, Person: page.SignedInUser(s.ops.Logins)}
	guard.CheckOpen = s.checkOpen
	guard.HidesClient = s.web.HidesClient
	nacre.RefuseOwnBridge(app, s.registryID)
	authz.Add(app, set.Auth, guard)
	if set.ConsoleShared && !set.Auth {
		authz.AddToConsolePort(app, guard)
	}
	authz.AddToFeed(app, feedws.Path, guard)
	if !set.Auth {
		authz.AddToFeed(app, nacre.Prefix+"/feed", guard)
	}
	if s.settings.Metrics {
		s.web.ServeMetrics(http.HandlerFunc(s.serveMetrics))
	}
	access.Register(app, s.deps("v3"))
	v1.Register(app, v1.Deps{Deps: s.deps("v1"), Park: s.web.Parker(), AcceptsListeners: s.redirector.AcceptPolls})
	v2.Register(app, v2.Deps{Deps: s.deps("v2")})
	v3.Register(app, v3.Deps{Deps: s.deps("v3")})
	mcp.Register(app, s.deps("v3"))
	nacreDeps := nacre.Deps{Deps: own, Promotions: s.promotions, Version: version.String(), Node: nodeStatus{s}.apiNode, Draining: s.web.Draining()}
	if s.cluster != nil {
		nacreDeps.Members = clusterOperator{s}
	}
	nacreDeps.ConfirmRead = s.readConfirmation()
	nacreDeps.ServerID = s.registryID
	nacreDeps.Access = s.applicationAccess
	nacre.Register(app, nacreDeps)
	console.Register(app, pages)
	feedws.Register(app, feedws.Deps{Log: s.opts.Log, Subscribe: own.Subscribe, Draining: s.web.Draining()})
	return nil
}

// deps returns the dependencies of the API with the given name.
func (s *Server) deps(api string) nacos.Deps {
	set := s.settings
	deps := nacos.Deps{
		Cluster: s.nacosMembers(), Machine: s.machine, Ops: s.ops, Clock: s.opts.Clock, Log: s.opts.Log,
		Switches: nacos.Switches{Clients: set.APICompatClient, Admins: set.APICompatAdmin, Console: set.APICompatConsole},
		ClientIP: s.web.ClientIP, Ready: s.Ready, Reads: s.metrics.Reads(api),
		Info: nacos.ServerInfo{
			Version: version.String(), Cluster: set.Mode == settings.ModeCluster, Port: s.port, GRPCPort: s.grpc.Addr().(*net.TCPAddr).Port, Address: s.Addr(), AuthEnabled: set.Auth,
			Platform: set.Database().Platform, RetentionDays: set.HistoryRetention, CapacityCheck: set.CapacityCheck,
			QuotaCluster: set.QuotaCluster, QuotaGroup: set.QuotaGroup, QuotaNamespace: set.QuotaNamespace,
			QuotaMaxSize: set.QuotaMaxSize, MaxContent: set.MaxConfigSize, AnnouncementFile: set.AnnouncementFile,
		},
	}
	deps.CheckOpen = s.checkOpen
	if api != "nacre" { // probes of Nacos deployments must not take a read-only node out of service
		deps.Ready = s.readyForReads
	}
	if s.confirmer != nil {
		deps.Strong, deps.Staleness = s.confirmer.Strong, s.confirmer.Staleness
	}
	if s.datagrams != nil {
		deps.Subscribed = s.datagrams.Subscribed
	}
	return deps
}

func (s *Server) setLogLevel(level string) error {
	if s.opts.Level == nil {
		return fault.New(fault.Invalid, "the log level can't be changed at runtime")
	}
	if err := s.opts.Level.UnmarshalText([]byte(strings.TrimSpace(level))); err != nil {
		return fault.Wrap(fault.Invalid, err, "unknown log level %q, must be debug, info, warn or error", level)
	}
	return nil
}
