// Package app builds a Nacre node from its parts, runs it and stops it.
//
// New lists the parts in the order of their creation. Each constructor takes the parts that it needs, and its result keeps
// them, mostly as embedded fields. So the methods of a part can reach the earlier parts, but no later one. Where a part needs
// a later one, it calls it through callbacks.go, or the later part's constructor hands it a function.
//
// To add background work, list it in tasks.go. run.go has the order in which a server starts to serve, and stops.
package app

import (
	"context"
	"errors"
	"log/slog"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
)

// New creates a server. Its ports are open, but refuse requests until Run serves them. If New fails, it releases
// everything. Otherwise, the caller must call Run or Close.
func New(ctx context.Context, set settings.Settings, opts Options) (_ *Server, err error) {
	env := newEnvironment(set, opts) // environment.go: settings, log, clock and counters
	defer func() {
		if err != nil {
			err = errors.Join(err, env.close())
		}
	}()
	if err := env.checkFirstStart(); err != nil {
		return nil, err
	}

	// The master key may have to wait for a key store. The ports stay closed meanwhile, so that clients turn to other nodes.
	keys, err := readKeys(ctx, env) // keys.go: the certificate and the master keys
	if err != nil {
		return nil, err
	}
	ports, err := openPorts(env, keys) // ports.go
	if err != nil {
		return nil, err
	}
	folder, err := lockFolder(ctx, env) // folder.go: the data folder
	if err != nil {
		return nil, err
	}

	later := new(callbacks)                         // callbacks.go: calls from earlier parts to later ones
	domains, err := newDomains(folder, keys, later) // domains.go: configurations, services, users and so on, still empty
	if err != nil {
		return nil, folder.explain(err)
	}
	store, err := openStore(ctx, ports, folder, domains, later) // store.go: loads the domains, and joins the cluster
	if err != nil {
		return nil, folder.explain(err)
	}
	node := newNode(store, later)            // node.go: what this node may serve, and its queries to other nodes
	operations := newOperations(node, later) // operations.go: everything that users can do
	edges, err := newEdges(operations)       // edges.go: the HTTP routes, the console and gRPC
	if err != nil {
		return nil, folder.explain(err)
	}
	server := &Server{newMonitoring(edges)} // monitoring.go: checks, metrics and charts

	later.connect(server)
	return server, nil
}

// Server is one node. Its parts are connected and loaded, but not running until Run is called.
type Server struct{ *monitoring }

// Close releases everything that New acquired. Run calls it at the end, so it is only needed if the server is not run.
func (s *Server) Close() error { return s.close() }

// Options configure a server in addition to its settings. Zero values select the defaults.
type Options struct {
	Log *slog.Logger
	// Level is the minimum level of Log. APIs can change it. If Level is nil, the level is fixed.
	Level *slog.LevelVar
	Clock clock.Clock
	// AdminPassword, if not empty, is the password of the first administrator, "nacos". It is only used on the
	// first start.
	AdminPassword string
	// Reload requests a reload of the files that can change at runtime. Nil means never.
	Reload <-chan struct{}
	// Tuning is only set by tests and the demo.
	Tuning Tuning
}
