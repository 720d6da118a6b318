package servertest

import (
	"math"
	"net/http"
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
)

// policyRow says how TestPoliciesHold sets and observes a policy.
type policyRow struct {
	// set tightens or loosens the policy. Where possible, the loose state is stored, too, so that a backup has a row with it.
	set func(s *policyScene, tight bool)
	// isTight tries what the tight policy refuses.
	isTight func(s *policyScene) bool
	// isOfServer is set if the policy doesn't belong to a namespace.
	isOfServer bool
}

// policyRows has a row for each ID in policy.List.
var policyRows = map[string]policyRow{
	"approval": {
		set:     func(s *policyScene, tight bool) { s.save(ops.NamespaceSettings{Approval: &tight}) },
		isTight: func(s *policyScene) bool { return s.refuses("writer", s.file(), "1", ops.CodeApproval) },
	},
	"exempt": {
		set: func(s *policyScene, tight bool) {
			exempt := choose(tight, []string{}, []string{"dubbo"})
			s.save(ops.NamespaceSettings{Approval: new(true), Access: review.AccessChange{Exempt: exempt}})
		},
		isTight: func(s *policyScene) bool {
			mapping := config.Key{Namespace: s.namespace, Group: "mapping", DataID: "com.example.Orders"}
			return s.refuses("writer", mapping, s.newKey().DataID, ops.CodeApproval)
		},
	},
	"preselectRollout": {
		set:     func(s *policyScene, tight bool) { s.save(ops.NamespaceSettings{PreselectRollout: &tight}) },
		isTight: func(s *policyScene) bool { return s.Ops().Rollouts.Suggests(s.namespace) },
	},
	"requireRollout": {
		set: func(s *policyScene, tight bool) {
			s.saveAccess(review.AccessChange{RequireRollout: &tight, Exempt: []string{"sentinel"}})
		},
		isTight: func(s *policyScene) bool { return s.refusesWithSubscriber(s.file()) },
	},
	"requireTest": {
		set: func(s *policyScene, tight bool) {
			s.saveAccess(review.AccessChange{RequireRollout: new(true), RequireTest: &tight})
		},
		isTight: func(s *policyScene) bool { return s.refusesWithSubscriber(s.newKey()) },
	},
	"networks": {
		set: func(s *policyScene, tight bool) {
			s.saveAccess(review.AccessChange{Networks: []string{choose(tight, "127.1.0.0/16", "127.0.0.0/8")}})
		},
		isTight: (*policyScene).refusesInstance,
	},
	"publicMcp": {
		set: func(s *policyScene, tight bool) { s.saveAccess(review.AccessChange{PublicMCP: new(!tight)}) },
		isTight: func(s *policyScene) bool {
			status, body := httpDo(s.t, http.MethodGet, s.URL+"/v0/servers?namespaceId="+s.namespace, "")
			if status != http.StatusOK && status != http.StatusUnauthorized && status != http.StatusForbidden {
				s.t.Fatalf("listing MCP servers without a login: %d %s, want 200, 401 or 403", status, body)
			}
			return status != http.StatusOK
		},
	},
	"production": {
		set:     func(s *policyScene, tight bool) { s.save(ops.NamespaceSettings{Production: &tight}) },
		isTight: func(s *policyScene) bool { return s.Ops().Namespaces.IsProduction(s.namespace) },
	},
	"quota": {
		set: func(s *policyScene, tight bool) {
			s.setLimits(config.CapacityLimits{Quota: new(choose[int64](tight, 1, 100))})
		},
		isTight: func(s *policyScene) bool {
			s.file()
			return s.refuses("writer", s.newKey(), "1", config.CodeQuotaNamespace)
		},
	},
	"maxSize": {
		set: func(s *policyScene, tight bool) {
			s.setLimits(config.CapacityLimits{MaxSize: new(choose[int64](tight, 2, 100))})
		},
		isTight: func(s *policyScene) bool { return s.refuses("writer", s.file(), "123", config.CodeMaxSize) },
	},
	"twoFactor": {
		isOfServer: true,
		set: func(s *policyScene, tight bool) {
			who := choose(tight, auth.TwoFactorForAll, auth.TwoFactorForAdmins)
			succeed(s.t, s.Users().TwoFactor.SetPolicy(s.t.Context(), auth.Actor{User: "nacos"}, who))
		},
		isTight: func(s *policyScene) bool {
			return s.Users().TwoFactor.SetupRequired(s.Users().User("writer"), &auth.Session{CreatedMs: math.MaxInt64})
		},
	},
}

func choose[T any](tight bool, ifTight, ifLoose T) T {
	if tight {
		return ifTight
	}
	return ifLoose
}

func (s *policyScene) setLimits(limits config.CapacityLimits) {
	s.t.Helper()
	succeed(s.t, s.Configs().SetCapacity(s.t.Context(), journal.Actor{}, s.namespace, "", limits))
}

// refusesWithSubscriber reports whether a configuration that has a subscriber needs a rollout. After a start, that
// subscriber hasn't reconnected yet.
func (s *policyScene) refusesWithSubscriber(k config.Key) bool {
	s.t.Helper()
	if s.awaitsClients {
		return s.refuses("writer", k, "1", ops.CodeRollout)
	}
	subscriber := s.Delivery().Open(delivery.Client{ID: s.namespace, IP: "127.0.0.1", Transport: delivery.GRPC}, silentClient{})
	defer subscriber.Close()
	succeed(s.t, onlyError(subscriber.Listen([]delivery.Watch{{Key: k}})))
	return s.refuses("writer", k, "1", ops.CodeRollout)
}

// refusesInstance reports whether an instance at 127.2.0.1 is outside the networks of the namespace.
func (s *policyScene) refusesInstance() bool {
	s.t.Helper()
	query := "/nacos/v1/ns/instance?serviceName=orders&ip=127.2.0.1&port=1&namespaceId=" + s.namespace
	login := []string{"Authorization", "Bearer " + strings.TrimPrefix(s.token, "NACRE_TOKEN=")}
	status, body := httpDo(s.t, http.MethodPost, s.URL+query, "", login...)
	if status == http.StatusForbidden && strings.Contains(body, "outside the networks") {
		return true
	}
	if removed, _ := httpDo(s.t, http.MethodDelete, s.URL+query, "", login...); status != http.StatusOK || removed != http.StatusOK {
		s.t.Fatalf("registering and deregistering an instance: %d %s, then %d; want 200 for both", status, body, removed)
	}
	return false
}
