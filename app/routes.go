package app

import (
	"net"
	"net/http"

	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/version"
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
	"github.com/nacre-server/nacre/web/localhost"
	"github.com/nacre-server/nacre/web/sso"
)

// registerRoutes registers the routes of all APIs and of the console.
func (s *edges) registerRoutes() {
	set := s.settings
	app := s.web.App()
	var provider *sso.Provider
	if set.OIDCIssuer != "" {
		provider = sso.New(sso.Config{
			Issuer: set.OIDCIssuer, ClientID: set.OIDCClientID, ClientSecret: set.OIDCClientSecret, NameClaim: set.OIDCNameClaim, GroupsClaim: set.OIDCGroupsClaim, Roles: set.OIDCRoles,
			Scopes: set.OIDCScopes,
		})
	}
	pages := page.Deps{
		Ops: s.ops, Promotions: s.promotions, SSO: provider, Settings: s.settings, Clock: s.clock, Log: s.log, Started: s.started,
		Version: version.Get().Label(),
		Port:    s.port, GRPCPort: s.grpc.Addr().(*net.TCPAddr).Port, Ready: s.Ready, ClientIP: s.web.ClientIP, Draining: s.web.Draining(),
	}
	pages.ReadOnly = s.isReadOnly
	pages.RefusesReads = s.refusesReads
	pages.MinTimeout = s.tuning.Timeouts.Part
	if s.cluster != nil {
		pages.Members = s.cluster.members.Shown
	}
	if set.OpenToLocalhost() {
		app.Use(localhost.Mark)
	}
	if s.console != nil {
		console.Separate(app, pages)
	}
	own := s.deps("nacre")
	guard := authz.Config{Ops: s.ops, Clock: s.clock, ClientIP: s.web.ClientIP, Person: page.SignedInUser(s.ops.Logins)}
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
	nacreDeps := nacre.Deps{Deps: own, Promotions: s.promotions, Version: version.String(), Node: s.apiNode, Draining: s.web.Draining()}
	if s.cluster != nil {
		nacreDeps.Members = clusterOperator{s.node}
	}
	nacreDeps.Label = version.Get().Label()
	nacreDeps.ConfirmRead = s.readConfirmation()
	nacreDeps.ServerID = s.registryID
	nacreDeps.Access = s.applicationAccess
	nacre.Register(app, nacreDeps)
	console.Register(app, pages)
	feedws.Register(app, feedws.Deps{Log: s.log, Subscribe: own.Subscribe, Draining: s.web.Draining()})
}

// deps returns the dependencies of the API with the given name.
func (s *edges) deps(api string) nacos.Deps {
	set := s.settings
	deps := nacos.Deps{
		Cluster: s.nacosMembers(), Machine: s.machine, Ops: s.ops, Clock: s.clock, Log: s.log,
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
	deps.Strong = s.confirmer.Strong
	if s.backend.Shared() {
		deps.Staleness = s.confirmer.Staleness
	}
	if s.datagrams != nil {
		deps.Subscribed = s.datagrams.Subscribed
	}
	return deps
}
