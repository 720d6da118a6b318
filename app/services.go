package app

import (
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// Delivery returns the delivery ledger, for tests.
func (s *Server) Delivery() *delivery.Ledger { return s.ledger }

// Configs returns the configuration service, for tests.
func (s *Server) Configs() *config.Service { return s.configs }

// Users returns the user service, for tests.
func (s *Server) Users() *auth.Service { return s.users }

// Naming returns the service registry, for tests.
func (s *Server) Naming() *naming.Registry { return s.naming }

// Notify returns the notification service, for tests.
func (s *Server) Notify() *notify.Service { return s.notify }

// Audit returns the audit log, for tests.
func (s *Server) Audit() *audit.Log { return s.audit.log }

// Drafts returns the draft service, for tests.
func (s *Server) Drafts() *draft.Service { return s.drafts }

// Locks returns the lock service, for tests.
func (s *Server) Locks() *lock.Service { return s.locks }

// Requests returns the requests for approval, for tests.
func (s *Server) Requests() *review.Service { return s.requests }

// Routes returns the method and path of every route, for tests.
func (s *Server) Routes() []string {
	var all []string
	for _, r := range s.web.App().GetRoutes(true) {
		all = append(all, r.Method+" "+r.Path)
	}
	return all
}

// RequestTypes returns the type of every gRPC request that the server handles, for tests.
func (s *Server) RequestTypes() []string { return s.rpc.RequestTypes() }

// Ops returns the operations that the edges use.
func (s *Server) Ops() *ops.Ops { return s.ops }

// Promotions returns the service that promotes configurations between stages for the console and the API.
func (s *Server) Promotions() *promote.Service { return s.promotions }
