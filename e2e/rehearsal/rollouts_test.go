package rehearsal

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

type rolloutState struct {
	ID, State, Cause, Reason string
	Step                     int
	AtMs                     int64
	Broken                   []string
	Events                   []rolloutState
}

func (r *rolloutState) hasEnded() bool { return r.State != "running" && r.State != "paused" }

func (r *rolloutState) took() time.Duration {
	return time.Duration(r.AtMs-r.Events[0].AtMs) * time.Millisecond
}

func (r *rolloutState) String() string {
	var causes []string
	for _, e := range r.Events {
		causes = append(causes, e.Cause)
	}
	return fmt.Sprintf("%s after %v %v: %s", r.State, r.took().Round(time.Second), causes, r.Reason)
}

// followRollout returns the latest rollout of a file when `done` accepts it, or when it hasn't changed for waitLimit.
func (s *site) followRollout(dataID string, done func(*rolloutState) bool) *rolloutState {
	for {
		var page struct{ Rollouts []*rolloutState }
		eventually(s.t, func() error {
			return s.tryAPI(admin, "GET /nacre/v1/rollouts?consistency=strong&size=1&dataId="+dataID, nil, &page)
		})
		if r := page.Rollouts[0]; done(r) || time.Since(time.UnixMilli(r.AtMs)) > waitLimit {
			return r
		}
		pass(4)
	}
}

func (d *deployment) rollOut(content string, step time.Duration) {
	d.rollOutFile(d.file(), content, step)
}

func (d *deployment) rollOutFile(dataID, content string, step time.Duration) {
	eventually(d.site.t, func() error { // refused while a node is slow to respond
		return d.site.tryChange(dataID, content, object{"steps": []int{10, 100}, "stepMs": step.Milliseconds()})
	})
}

// awaitStep waits for a step of a harmless rollout. It then puts the pods in the worst order: those with the canary first.
func (d *deployment) awaitStep(step int) *deployment {
	d.site.followRollout(d.file(), func(r *rolloutState) bool { return r.Step >= step || r.hasEnded() })
	d.wait(1)
	slices.SortStableFunc(d.pods, func(a, b *light) int { return strings.Compare(a.content.Load().(string), b.content.Load().(string)) })
	return d
}

func TestRolloutsDuringTurnover(t *testing.T) {
	var operations []operation
	for step, list := range map[int][]operation{
		1: turnover(),
		2: append(turnover(), operation{"scale to zero", 3, func(d *deployment) { d.stop(3) }}),
	} {
		for _, o := range list {
			operations = append(operations, operation{fmt.Sprint("step ", step, " ", o.name), o.replicas, func(d *deployment) {
				o.run(d.awaitStep(step))
			}})
		}
	}
	s := install(t, setup{})
	var completed atomic.Int64
	sideBySide(s.deployAll(operations), func(d *deployment) {
		d.rollOut(harmless, time.Minute)
		d.run(d)
		r := s.followRollout(d.file(), (*rolloutState).hasEnded)
		t.Logf("%s: %v", d.name, r)
		if r.State == "completed" {
			completed.Add(1)
		} else {
			t.Errorf("%s did not complete", d.name)
		}
	})
	t.Logf("%d of %d good rollouts completed without a user", completed.Load(), len(operations))
}

func TestCrashesAreRolledBack(t *testing.T) {
	var operations []operation
	for name, content := range map[string]string{"exit": exits, "down": reportsDown, "deregister": deregisters} {
		for _, n := range []int{1, 2, 3, 4, 6, 12} {
			operations = append(operations, operation{name, n, func(d *deployment) { d.rollOut(content, 5*time.Minute) }})
		}
	}
	s := install(t, setup{})
	sideBySide(s.deployAll(operations), func(d *deployment) {
		d.run(d)
		r := s.followRollout(d.file(), (*rolloutState).hasEnded)
		t.Logf("%s: %v", d.name, r)
		if r.State != "rolledBack" || r.took() > time.Minute {
			t.Errorf("%s was not rolled back within a minute", d.name)
		}
	})
}

// badChange replaces a text of apps/shop.yml. It is stopped by "default", by the "query", or by "nothing".
type badChange struct{ name, old, new, stoppedBy string }

var badChanges = []badChange{
	{"@Value doesn't bind", "page-size: 20", "page-size: many", "default"},
	{"key removed", "  greeting: hello", "", "default"},
	{"wrong indentation", "  payment:", "payment:", "default"},
	{"wrong URL with an indicator", "backend?database", "nowhere", "default"},
	{"wrong URL without one", "backend?payment", "nowhere", "query"},
	{"timeout of 3", "timeout-ms: 3000", "timeout-ms: 3", "query"},
	{"broken YAML", "price: 100", "price: [100", "default"},
	{"wrong price", "price: 100", "price: 1", "nothing"},
	{"fails the next start", "workers: 4", "workers: 0", "default"},
	{"@ConfigurationProperties doesn't bind", " size: 8", " size: many", "default"},
}

func TestBadChanges(t *testing.T) { install(t, setup{}).tryBadChanges(badChanges, "default") }

func TestBadChangesWithQuery(t *testing.T) {
	query := regexp.MustCompile("health-query: >-([^`]*)").FindStringSubmatch(readFile(t, root+"/docs/health.md"))[1]
	query = strings.NewReplacer("\n", "", "[1m]", "[10s]").Replace(query)
	env := []string{"NACRE_HEALTH_QUERY_URL=" + prometheusURL, "NACRE_HEALTH_QUERY='" + query + "'"}
	install(t, setup{env: env}).tryBadChanges(badChanges, "default", "query")
}

func (s *site) tryBadChanges(changes []badChange, guards ...string) {
	s.publish("orders.yml", s.shopConfig())
	replicas := s.startSpring("orders", 2, "-Dcalls=orders", "-Dcalls.interval=500", "-Dmanagement.endpoints.web.discovery.enabled=false") // hides the counters
	stopped := 0
	for _, change := range changes {
		s.awaitInSync("orders.yml", len(replicas))
		replicas[0].awaitCallsTo(replicas...)
		if slices.Contains(guards, "query") {
			s.awaitSeries(`rate(http_server_requests_seconds_count{status="500"}[10s]) > 0`, 0)
		}
		wasStopped := s.tryBadChange(change)
		if wasStopped != slices.Contains(guards, change.stoppedBy) {
			s.t.Errorf("%s: stopped is %v, but the manual says that it is stopped by %s", change.name, wasStopped, change.stoppedBy)
		}
		if wasStopped {
			stopped++
		} else {
			s.publish("orders.yml", s.shopConfig())
		}
	}
	s.t.Logf("%d of %d bad changes were stopped", stopped, len(changes))
	r := s.followRollout("orders.yml", func(r *rolloutState) bool { return strings.Contains(r.Reason, "Recovered") })
	if !strings.Contains(r.Reason, "Recovered or left since: 10.0.1.") {
		s.t.Errorf("the rollback has not repaired the client: %v", r)
	}
}

func (s *site) tryBadChange(change badChange) (stopped bool) {
	plan := object{"steps": []int{50, 100}, "stepMs": 20_000}
	if change.stoppedBy == "default" {
		plan["stepMs"] = 60_000 // gives a busy machine the time to refresh before the rollback
	}
	if err := s.tryChange("orders.yml", s.shopConfig(change.old, change.new), plan); err != nil {
		s.t.Logf("%s: %v", change.name, err)
		return strings.Contains(err.Error(), "needs valid syntax")
	}
	if strings.HasPrefix(change.old, "workers") {
		s.followRollout("orders.yml", func(r *rolloutState) bool { return r.Step == 2 }) // now any new pod gets it
		pod := s.launch("spring", "orders")
		<-pod.exited
		again := exec.CommandContext(s.t.Context(), pod.cmd.Path, pod.cmd.Args[1:]...)
		again.Env = pod.cmd.Env
		if again.Run() == nil {
			s.t.Error("the second start succeeded")
		}
	}
	r := s.followRollout("orders.yml", func(r *rolloutState) bool { return r.hasEnded() || r.Cause == "failedStarts" })
	s.t.Logf("%s: %v", change.name, r)
	if !r.hasEnded() {
		s.api(author, "POST /nacre/v1/rollouts/"+r.ID+"?action=stop", nil, nil)
	}
	return r.Cause == "failures" || r.Cause == "failedStarts"
}

func (s *site) awaitInSync(dataID string, clients int) {
	eventually(s.t, func() error {
		var delivery struct{ Rows []struct{ State string } }
		err := s.tryAPI(admin, "GET /nacre/v1/delivery?namespace="+namespace+"&dataId="+dataID, nil, &delivery)
		if err == nil && strings.Count(fmt.Sprint(delivery.Rows), "inSync") != clients {
			return fmt.Errorf("the clients of %s are %v", dataID, delivery.Rows)
		}
		return err
	})
}
