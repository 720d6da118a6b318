package demo

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/base/apitypes"
)

// script makes things happen to the shop. It reports a result only after it has observed it.
type script struct {
	nodes *cluster
	apps  []*app
	// rounds counts the tours, so that each changes the values again.
	rounds int
	// pause is the time that the visitor's page gets to load before a step of the tour changes something on it.
	pause time.Duration
}

func (s *script) steps() []step {
	return []step{
		{pathActivity, textChange, s.beginRound, s.goodChange},
		{pathPending, textPending, s.changeStaging, nil},
		{pathShippingHistory, textPromoted, s.promote, nil},
		{pathOrders, textRollout, nil, s.guardedBadChange},
		{pathOverview, textOutage, nil, s.unguardedBadChange},
		{pathActivity, textUndo, nil, s.recoverApps},
		{pathCluster, textKill, nil, s.killNode},
		{pathCluster, textRestart, nil, s.restartNode},
	}
}

// users returns the instances in production that use a file.
func (s *script) users(file string) []*app {
	return slices.DeleteFunc(slices.Clone(s.apps), func(a *app) bool { return a.namespace != production || !slices.Contains(a.files(), file) })
}

func (s *script) beginRound(context.Context) error {
	s.rounds++
	return nil
}

// repair restarts the nodes that are down, and rolls back the change with which the tour made applications fail.
func (s *script) repair(ctx context.Context) error {
	if _, err := s.nodes.revive(ctx); err != nil {
		return err
	}
	return s.undoOutage(ctx)
}

// giftCards returns a harmless edit of the limit for gift cards. It edits the checkout application, which never fails in
// the tour, so that Nacre doesn't list the edit as a suspected cause of a later incident.
func giftCards(upTo int) edit {
	limit := strconv.Itoa(upTo)
	return edit{user: "alice", file: checkoutFile, comment: "Gift cards up to " + limit, keys: set("checkout.gift-card-limit", limit)}
}

// deliver publishes a harmless change, and returns how many instances have received it.
func (s *script) deliver(ctx context.Context, amount int) (received, all int, _ error) {
	// The change goes to all stages. In Production alone, it would count as a hot fix.
	answer, err := giftCards(amount+10*s.rounds).send(ctx, s.nodes, development, staging, production)
	if err != nil {
		return 0, 0, err
	}
	if answer.Result != "updated" || answer.InSync == nil || answer.Listeners == nil {
		return 0, 0, fmt.Errorf("%s is %s, not updated", checkoutFile, answer.Result)
	}
	return *answer.InSync, *answer.Listeners, nil
}

func (s *script) goodChange(ctx context.Context) (text, error) {
	received, all, err := s.deliver(ctx, 60)
	return textDelivered.with(received, all), err
}

func (s *script) changeStaging(ctx context.Context) error {
	change := edit{user: "alice", file: shippingFile, comment: "Allow heavier parcels", keys: set("shipping.parcels.max-weight-kg", strconv.Itoa(25+5*s.rounds))}
	_, err := change.send(ctx, s.nodes, development, staging)
	return err
}

func (s *script) promote(ctx context.Context) error {
	return s.nodes.promote(ctx, "Tested in Staging", shippingFile)
}

// rolloutStep is long enough to read the page. The server tolerates failed checks for a tenth of it.
const rolloutStep = time.Minute

func (s *script) guardedBadChange(ctx context.Context) (text, error) {
	plan := &apitypes.RolloutPlan{Steps: []int{25, 50, 100}, StepMs: rolloutStep.Milliseconds()}
	change := edit{user: "bob", file: ordersFile, comment: "Fail faster", keys: set("clients.read-timeout", "300"), rollout: plan}
	answer, err := change.send(ctx, s.nodes, production)
	if err != nil {
		return text{}, err
	}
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
	return textRolledBack.with(len(rollout.Failed)), awaitApps(ctx, s.users(ordersFile), (*app).configProblem)
}

func (s *script) unguardedBadChange(ctx context.Context) (text, error) {
	change := edit{user: "bob", file: databaseFile, comment: "Reduce idle connections", keys: set("spring.datasource.hikari.maximum-pool-size", "4")}
	if _, err := change.send(ctx, s.nodes, production); err != nil {
		return text{}, err
	}
	return textIncident.with(len(databaseUsers())), s.awaitIncidents(ctx, len(databaseServices()))
}

// databaseUsers returns the applications that use databaseFile.
func databaseUsers() []service {
	return slices.DeleteFunc(services(), func(s service) bool { return !slices.Contains(s.extra, databaseFile) })
}

// databaseServices returns the names of the services that databaseUsers provide.
func databaseServices() (names []string) {
	for _, s := range databaseUsers() {
		names = append(names, s.provided()...)
	}
	return names
}

// awaitIncidents waits until exactly `want` of databaseServices have an open incident.
func (s *script) awaitIncidents(ctx context.Context, want int) error {
	type incident struct{ Service string }
	return retry(ctx, func(ctx context.Context) error {
		if err := s.nodes.record(ctx); err != nil {
			return err
		}
		var answer struct{ Incidents []incident }
		if err := s.nodes.anonymous(s.nodes.console).Get(ctx, "/incidents", url.Values{"namespace": {production}}, &answer); err != nil {
			return err
		}
		failing := slices.DeleteFunc(databaseServices(), func(name string) bool { return !slices.Contains(answer.Incidents, incident{name}) })
		if len(failing) != want {
			return fmt.Errorf("%d services have an incident instead of %d", len(failing), want)
		}
		return nil
	})
}

// undoOutage undoes the last change of databaseFile, unless the visitor has repaired it.
func (s *script) undoOutage(ctx context.Context) error {
	users := s.users(databaseFile)
	problem := func(a *app) error { return a.firstProblem(databaseFile) }
	if problem(users[0]) == nil {
		return nil
	}
	if err := s.nodes.undo(ctx, databaseFile); err != nil {
		return err
	}
	return awaitApps(ctx, users, problem)
}

// chartDelay is how far the charts of the cluster can lag: each node takes a sample every 5 seconds, and copies the
// samples of the other nodes every 5 seconds.
const chartDelay = 10 * time.Second

func (s *script) recoverApps(ctx context.Context) (text, error) {
	if err := s.undoOutage(ctx); err != nil {
		return text{}, err
	}
	err := s.awaitIncidents(ctx, 0)
	// Wait for the charts to catch up, so that the tour's next page no longer shows failing instances.
	if err == nil && s.pause > 0 {
		sleep(ctx, chartDelay)
	}
	return textRecovered, err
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
	received, all, err := s.deliver(ctx, 65)
	return textSurvived.with(victim.address(), leader.address(), received, all), err
}

func (s *script) restartNode(ctx context.Context) (text, error) {
	_, err := s.nodes.revive(ctx)
	return textReturned, err
}
