package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// shortStep is the step of the rollouts that must run to their end.
	shortStep = 10 * time.Second
	// rolloutPatience detects a hang. It includes the minute that clients get to reconnect.
	rolloutPatience = 3 * time.Minute
	// pollPause keeps long waits from using the processors.
	pollPause = 200 * time.Millisecond

	orderQuery = "?group=DEFAULT_GROUP&dataId=" + orderConfig
)

// site is three nodes and a fleet.
type site struct {
	nodes []*server
	fleet []*member
	// published is the content of the configuration. retry is the time.Duration before a member starts again.
	published string
	retry     atomic.Int64
}

// checkRollouts runs guarded rollouts, one after the other, on one site.
func checkRollouts(args []string) error {
	flags := flag.NewFlagSet("rollout", flag.ExitOnError)
	step := flags.Duration("step", 100*time.Second, "step of the rollouts with a harmful value")
	_ = flags.Parse(args) // exits on error
	k := &site{fleet: newFleet(), published: "version: 1"}
	stop, running := make(chan struct{}), new(sync.WaitGroup)
	defer func() {
		close(stop)
		for _, m := range k.fleet {
			m.kill()
		}
		running.Wait()
		for _, s := range k.nodes {
			s.close()
		}
	}()
	for _, one := range []struct {
		name string
		run  func() error
	}{
		{"40 processes connect to three nodes", func() error { return k.start(running, stop) }},
		{"a value on which applications exit is rolled back", func() error { return k.harm(fatalSetting, *step) }},
		{"a value on which instances turn unhealthy is rolled back", func() error { return k.harm(sickSetting, *step) }},
		{"a rolling restart doesn't roll back a harmless value", k.rollingRestart},
		{"a rollout completes although the leader is killed in each step", k.killLeaders},
	} {
		if err := check(one.name, one.run); err != nil {
			return err
		}
	}
	return nil
}

func (k *site) start(running *sync.WaitGroup, stop <-chan struct{}) error {
	const instanceOffset = 2
	var addresses []string
	for i := range 3 {
		s, err := reserve(1000, 1001, -1000, -999, instanceOffset)
		if err != nil {
			return err
		}
		k.nodes = append(k.nodes, s)
		s.host, s.port = fmt.Sprint("127.0.0.", i+1), k.nodes[0].port // see newCluster
		addresses = append(addresses, s.address())
	}
	servers := strings.Join(addresses, ",")
	for _, s := range k.nodes {
		s.args = []string{"--mode", "cluster", "--members", servers, "--auth", "off"}
		if err := s.launch(); err != nil {
			return err
		}
	}
	for _, s := range k.nodes {
		if err := s.ready(); err != nil {
			return err
		}
	}
	if err := wait(func() error {
		return k.call(http.MethodPut, "/config"+orderQuery, map[string]any{"content": k.published}, nil)
	}); err != nil {
		return err
	}
	k.retry.Store(int64(time.Second))
	for _, m := range k.fleet {
		command := func() *exec.Cmd { return m.command(servers, k.nodes[0].port+instanceOffset, k.nodes[0].dir) }
		running.Go(func() { m.supervise(command, func() time.Duration { return time.Duration(k.retry.Load()) }, stop) })
	}
	return k.awaitFleet(k.published)
}

func wait(try func() error) error {
	return poll(rolloutPatience, func() error {
		err := try()
		if err != nil {
			time.Sleep(pollPause)
		}
		return err
	})
}

// call sends a request to Nacre's API, on the first node that runs. `in` and `out` may be nil.
func (k *site) call(method, path string, in, out any) error {
	s := k.nodes[slices.IndexFunc(k.nodes, func(s *server) bool { return s.cmd.ProcessState == nil })]
	var body []byte
	if in != nil {
		body, _ = json.Marshal(in)
	}
	req, err := http.NewRequest(method, s.url()+"/nacre/v1"+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if body, err = io.ReadAll(res.Body); err == nil && res.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s %s answered %d %s", method, path, res.StatusCode, body)
	}
	if err != nil || out == nil {
		return err
	}
	return json.Unmarshal(body, out)
}

// awaitFleet waits until all members use one of the contents, are subscribed and in sync, and are healthy on all nodes.
func (k *site) awaitFleet(contents ...string) error {
	return wait(func() error {
		type row struct {
			Client    struct{ IP string }
			State     string
			Connected bool
		}
		var delivery struct{ Rows []row }
		if err := k.call(http.MethodGet, "/delivery"+orderQuery+"&size=200", nil, &delivery); err != nil {
			return err
		}
		for _, m := range k.fleet {
			if err := m.mustUse(contents...); err != nil {
				return err
			}
			if !slices.ContainsFunc(delivery.Rows, func(r row) bool { return r.Client.IP == m.ip && r.State == "inSync" && r.Connected }) {
				return fmt.Errorf("%v is not subscribed and in sync", m)
			}
		}
		for _, s := range k.nodes {
			body, err := s.get("/nacos/v1/ns/instance/list?healthyOnly=true&serviceName=" + orderService)
			if err != nil {
				return err
			}
			for _, m := range k.fleet {
				if !bytes.Contains(body, []byte(`"`+m.ip+`"`)) {
					return fmt.Errorf("%s has no healthy instance of %v", s.address(), m)
				}
			}
		}
		return nil
	})
}

type rolloutEvent struct {
	State, Reason string
	Step          int
	AtMs          int64
}

type rollout struct {
	ID string
	rolloutEvent
	Events []rolloutEvent
}

// course returns the states and steps so far, such as "running 1, paused 1".
func (r *rollout) course() string {
	var list []string
	for _, e := range r.Events {
		list = append(list, fmt.Sprint(e.State, " ", e.Step))
	}
	return strings.Join(list, ", ")
}

func (r *rollout) String() string { return r.course() + ": " + r.Reason }

func (r *rollout) hasEnded() bool { return r.State != "running" && r.State != "paused" }

// begin starts a rollout with the default percentages.
func (k *site) begin(content string, step time.Duration) (*rollout, error) {
	var answer struct{ Rollout string }
	body := map[string]any{"content": content, "rollout": map[string]any{"stepMs": step.Milliseconds()}}
	// It is refused while a node is slow to respond.
	if err := wait(func() error { return k.call(http.MethodPut, "/config"+orderQuery, body, &answer) }); err != nil {
		return nil, err
	}
	r := &rollout{ID: answer.Rollout}
	return r, k.follow(r, func() bool { return true })
}

// follow updates r until `done` returns true or the rollout has ended.
func (k *site) follow(r *rollout, done func() bool) error {
	return wait(func() error {
		if err := k.call(http.MethodGet, "/rollouts/"+r.ID+"?consistency=strong", nil, r); err != nil || r.hasEnded() || done() {
			return err
		}
		return fmt.Errorf("the rollout is at %v", r)
	})
}

// harm rolls out a harmful setting. Applications that exit retry after a fifteenth of the step: 20 s by default.
func (k *site) harm(setting string, step time.Duration) error {
	k.retry.Store(int64(step / 15))
	r, err := k.begin(setting, step)
	if err != nil {
		return err
	}
	if want := "Watching 4 canary clients and 36 others. Health not checked."; r.Events[0].Reason != want {
		return fmt.Errorf("the rollout starts with %q, want %q", r.Events[0].Reason, want)
	}
	if err := k.follow(r, r.hasEnded); err != nil {
		return err
	}
	fmt.Printf("       after %.1f s, with steps of %v: %v\n", float64(r.AtMs-r.Events[0].AtMs)/1000, step, r)
	if r.State != "rolledBack" || r.Step != 1 {
		return fmt.Errorf("want a rollback in the first step, got %v", r)
	}
	if err := k.awaitFleet(k.published); err != nil {
		return err
	}
	for i, m := range k.fleet {
		if reached := m.switchesTo(setting) > 0; reached != (i < fleetSize/10) {
			return fmt.Errorf("%v, number %d of the fleet: received the value is %v", m, i+1, reached)
		}
	}
	return nil
}

// rollingRestart restarts a fifth of the fleet at a time, spread over all steps. It resumes the rollout if that pauses.
func (k *site) rollingRestart() error {
	const content, batches = "version: 2", 5
	k.retry.Store(int64(shortStep / 15))
	r, err := k.begin(content, shortStep)
	if err != nil {
		return err
	}
	reach := func(step int) error {
		return k.follow(r, func() bool {
			if r.State == "paused" {
				fmt.Printf("       paused in step %d: %s\n", r.Step, r.Reason)
				_ = k.call(http.MethodPost, "/rollouts/"+r.ID+"?action=resume", nil, nil) // repeated while it is paused
				return false
			}
			return r.Step >= step
		})
	}
	for batch, step := range [batches]int{1, 2, 2, 3, 3} {
		if err := reach(step); err != nil {
			return err
		}
		for i := batch; i < fleetSize; i += batches {
			k.fleet[i].kill()
		}
		if err := k.awaitFleet(k.published, content); err != nil {
			return err
		}
	}
	if err := reach(4); err != nil {
		return err
	}
	if fmt.Printf("       %v\n", r); r.State != "completed" {
		return fmt.Errorf("want it completed, got %v", r)
	}
	k.published = content
	return k.awaitFleet(content)
}

// leader waits for a leader that is running.
func (k *site) leader() (leader *server, err error) {
	err = wait(func() error {
		var cluster struct {
			Leader  string
			Members []struct{ ID, Address string }
		}
		err := k.call(http.MethodGet, "/cluster", nil, &cluster)
		for _, m := range cluster.Members {
			for _, leader = range k.nodes {
				if m.ID == cluster.Leader && m.Address == leader.address() && leader.cmd.ProcessState == nil {
					return nil
				}
			}
		}
		return errors.Join(errors.New("no leader"), err)
	})
	return leader, err
}

// killLeaders kills the leader in each step, and starts it again when another node has taken over.
func (k *site) killLeaders() error {
	const content = "version: 3"
	r, err := k.begin(content, shortStep)
	if err != nil {
		return err
	}
	for step := 1; step <= 3; step++ {
		if err := k.follow(r, func() bool { return r.Step >= step || r.State == "paused" }); err != nil {
			return err
		}
		// The rollout may already be past the expected step, because replacing and restarting the previous leader can
		// take longer than a step on a busy machine. Being past the step is an error only if timing checks are enabled.
		inStep := r.State == "running" && r.Step == step
		late := r.State == "completed" || r.State == "running" && r.Step > step
		if !inStep && (!late || timingEnabled()) {
			return fmt.Errorf("want step %d, got %v", step, r)
		}
		leader, err := k.leader()
		if err != nil {
			return err
		}
		leader.end(syscall.SIGKILL)
		if _, err := k.leader(); err != nil {
			return err
		}
		if err := leader.start(); err != nil {
			return err
		}
	}
	if err := k.follow(r, func() bool { return r.State == "paused" }); err != nil {
		return err
	}
	if want := "running 1, running 2, running 3, completed 3"; r.course() != want {
		return fmt.Errorf("want %s, got %v", want, r)
	}
	fmt.Printf("       %v\n", r)
	k.published = content
	if err := k.awaitFleet(content); err != nil {
		return err
	}
	for _, m := range k.fleet {
		if n := m.switchesTo(content); n != 1 {
			return fmt.Errorf("%v changed to the new value %d times", m, n)
		}
	}
	return nil
}
