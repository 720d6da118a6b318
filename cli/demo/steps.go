package demo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
)

// script makes things happen to the shop. It reports a result only after it has observed it.
type script struct {
	nodes *cluster
	apps  []*app
	// rounds counts the tours, so that each changes the values again.
	rounds int
}

func (s *script) steps() []step {
	return []step{
		{pathActivity, textChange, s.beginRound, s.goodChange},
		{pathPending, textPending, s.changeStaging, nil},
		{pathGatewayHistory, textPromoted, s.promote, nil},
		{pathOrders, textRollout, nil, s.guardedBadChange},
		{pathOverview, textOutage, nil, s.unguardedBadChange},
		{pathActivity, textUndo, nil, s.recoverPayments},
		{pathCluster, textKill, nil, s.killNode},
		{pathCluster, textRestart, nil, s.restartNode},
	}
}

// users returns the applications whose own file in production has this name.
func (s *script) users(file string) []*app {
	return slices.DeleteFunc(slices.Clone(s.apps), func(a *app) bool { return a.namespace != production || a.file() != file })
}

func (s *script) beginRound(context.Context) error {
	s.rounds++
	return nil
}

// repair restarts the nodes that are down, and undoes the outage of payments.
func (s *script) repair(ctx context.Context) error {
	if _, err := s.nodes.revive(ctx); err != nil {
		return err
	}
	return s.undoOutage(ctx)
}

// deliver publishes a harmless change, and returns how many of its clients have received it.
func (s *script) deliver(ctx context.Context, amount int) (received, all int, _ error) {
	limit := strconv.Itoa(amount + 10*s.rounds)
	change := edit{user: "alice", file: ordersFile, key: "shipping.free-above", value: limit, comment: "Free shipping above " + limit}
	inStaging := change // or it would count as a hot fix
	inStaging.namespace = staging
	if _, err := inStaging.send(ctx, s.nodes); err != nil {
		return 0, 0, err
	}
	answer, err := change.send(ctx, s.nodes)
	if err != nil {
		return 0, 0, err
	}
	if answer.Result != "updated" || answer.InSync == nil || answer.Listeners == nil {
		return 0, 0, fmt.Errorf("%s is %s, not updated", ordersFile, answer.Result)
	}
	return *answer.InSync, *answer.Listeners, nil
}

func (s *script) goodChange(ctx context.Context) (text, error) {
	received, all, err := s.deliver(ctx, 50)
	return textDelivered.with(received, all), err
}

func (s *script) changeStaging(ctx context.Context) error {
	limit := strconv.Itoa(700 + 100*s.rounds)
	change := edit{namespace: staging, user: "alice", file: gatewayFile, key: "rate-limit.per-second", value: limit, comment: "Allow more requests"}
	_, err := change.send(ctx, s.nodes)
	return err
}

// promote changes nothing if the visitor has promoted the change.
func (s *script) promote(ctx context.Context) error {
	query := url.Values{"to": {production}, "file": {gatewayFile}, "operator": {"alice"}, "comment": {"Tested in Staging"}}
	var answer apitypes.PromotionAnswer
	if err := s.nodes.as("alice").Call(ctx, http.MethodPost, "/promotions", query, apitypes.PromotionBody{}, &answer); err != nil {
		return err
	}
	for _, to := range answer.Targets {
		if to.Result != "published" && to.Result != "unchanged" {
			return fmt.Errorf("the promotion is %s %s", to.Result, to.Error)
		}
	}
	return nil
}

// rolloutStep is long enough to read the page. The server tolerates failed checks for a tenth of it.
const rolloutStep = time.Minute

func (s *script) guardedBadChange(ctx context.Context) (text, error) {
	plan := &apitypes.RolloutPlan{Steps: []int{25, 50, 100}, StepMs: rolloutStep.Milliseconds()}
	change := edit{user: "bob", file: ordersFile, key: "pool.size", value: "0", comment: "Remove the pool limit", rollout: plan}
	answer, err := change.send(ctx, s.nodes)
	if err != nil {
		return text{}, err
	}
	started := clock.Mono()
	var rollout struct {
		State  string
		Failed []string
	}
	err = retry(ctx, func(ctx context.Context) error {
		if err := s.nodes.anonymous(s.nodes.console).Get(ctx, "/rollouts/"+answer.Rollout, nil, &rollout); err != nil {
			return err
		}
		if rollout.State == "running" || rollout.State == "paused" {
			return fmt.Errorf("the rollout is still %s", rollout.State)
		}
		return nil
	})
	if err != nil {
		return text{}, err
	}
	if rollout.State != "rolledBack" {
		return text{}, fmt.Errorf("the rollout was %s before Nacre could roll it back", rollout.State)
	}
	orders := s.users(ordersFile)
	result := textRolledBack.with(len(rollout.Failed), len(orders), clock.Mono().Sub(started).Seconds())
	return result, awaitApps(ctx, orders, (*app).configProblem)
}

func (s *script) unguardedBadChange(ctx context.Context) (text, error) {
	change := edit{user: "bob", file: paymentsFile, key: "pool.size", value: "0", comment: "Tune the pool"}
	if _, err := change.send(ctx, s.nodes); err != nil {
		return text{}, err
	}
	return textIncident, s.awaitIncident(ctx, true)
}

// awaitIncident waits until payments has an open incident, or has none.
func (s *script) awaitIncident(ctx context.Context, open bool) error {
	type incident struct{ Service string }
	return retry(ctx, func(ctx context.Context) error {
		var answer struct{ Incidents []incident }
		if err := s.nodes.anonymous(s.nodes.console).Get(ctx, "/incidents", url.Values{"namespace": {production}}, &answer); err != nil {
			return err
		}
		switch found := slices.Contains(answer.Incidents, incident{"payments"}); {
		case found == open:
			return nil
		case found:
			return errors.New("the incident is still open")
		}
		return errors.New("no incident has started")
	})
}

// undoOutage undoes the last change of payments, unless the visitor has repaired it.
func (s *script) undoOutage(ctx context.Context) error {
	payments := s.users(paymentsFile)
	if payments[0].configProblem() == nil {
		return nil
	}
	query := client.KeyQuery(resource.ConfigKey{Namespace: production, Group: resource.DefaultGroup, DataID: paymentsFile})
	query.Set("operator", "alice")
	if err := s.nodes.as("alice").Call(ctx, http.MethodPost, "/rollback", query, nil, new(struct{})); err != nil {
		return err
	}
	return awaitApps(ctx, payments, (*app).configProblem)
}

func (s *script) recoverPayments(ctx context.Context) (text, error) {
	if err := s.undoOutage(ctx); err != nil {
		return text{}, err
	}
	return textRecovered, s.awaitIncident(ctx, false)
}

// killNode kills the leader, unless that serves the console, and publishes without it.
func (s *script) killNode(ctx context.Context) (text, error) {
	c := s.nodes
	victim, err := c.awaitHealthy(ctx)
	if err != nil {
		return text{}, err
	}
	if victim == c.console {
		victim = c.nodes[nodeCount-1]
	}
	victim.kill()
	var leader *node
	err = retry(ctx, func(ctx context.Context) (err error) {
		leader, err = c.leaderOf(ctx, c.console, victim)
		return err
	})
	if err != nil {
		return text{}, err
	}
	if err := awaitApps(ctx, s.apps, (*app).connectionProblem); err != nil {
		return text{}, err
	}
	received, all, err := s.deliver(ctx, 55)
	return textSurvived.with(victim.number, leader.number, received, all), err
}

func (s *script) restartNode(ctx context.Context) (text, error) {
	_, err := s.nodes.revive(ctx)
	return textReturned, err
}
