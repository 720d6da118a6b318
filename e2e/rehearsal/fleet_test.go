package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// Contents to which light clients react.
const (
	harmless     = "fault: none"
	exits        = "fault: exit"
	exitsLate    = "fault: exit late"
	flaps        = "fault: flap"
	reportsDown  = "fault: down"
	hangs        = "fault: hang"
	failsToStart = "fault: start"
	deregisters  = "fault: deregister"
)

func (c *light) serveHealth(w http.ResponseWriter, r *http.Request) {
	switch content := c.content.Load(); {
	case content == hangs:
		<-r.Context().Done()
	case content == reportsDown, c.shared.Load() == reportsDown, c.outage.Load():
		http.Error(w, `{"status":"DOWN"}`, http.StatusServiceUnavailable)
	default:
		fmt.Fprint(w, `{"status":"UP"}`)
	}
}

// boot reads the configuration before the first registration. The client retries after an error, like a container.
func (c *light) boot(ctx context.Context, config *rpctest.Client) error {
	if c.content.Load() != nil {
		return nil
	}
	fetched, err := c.call(ctx, config, "ConfigQueryRequest", object{"tenant": namespace, "group": "DEFAULT_GROUP", "dataId": c.service + ".yml"})
	if err == nil && fetched.Text("content") == failsToStart {
		pass(3)
		return errors.New("failed to start")
	}
	return err
}

// react applies a new content.
func (c *light) react(ctx context.Context, naming *rpctest.Client) error {
	switch c.content.Load() {
	case exits:
		c.kill()
	case exitsLate:
		time.AfterFunc(20*time.Second, c.kill)
	case flaps:
		for range 5 {
			if err := errors.Join(c.changeInstance(ctx, naming, "deregisterInstance"), c.changeInstance(ctx, naming, "registerInstance")); err != nil {
				return err
			}
			pass(2)
		}
	case deregisters:
		return c.changeInstance(ctx, naming, "deregisterInstance")
	}
	return nil
}

func pass(seconds int) {
	time.Sleep(time.Duration(seconds) * time.Second) // not a wait: the course of a scene
}

// deployment is a service of light clients. Several act side by side.
type deployment struct {
	operation
	site      *site
	launching *sync.Mutex
	token     string
	pods      []*light // oldest first
	// brokenAt is when its latest outage began.
	brokenAt time.Time
}

// operation is something that happens to a service with a number of replicas.
type operation struct {
	name     string
	replicas int
	run      func(*deployment)
}

func (s *site) deployAll(operations []operation) (all []*deployment) {
	launching := new(sync.Mutex)
	first := s.startLight("bystander", 1)[0]
	for _, o := range operations {
		o.name = fmt.Sprint(strings.ReplaceAll(o.name, " ", "-"), "-", o.replicas)
		s.publish(o.name+".yml", "version: 1")
		if file := sharedFile(o.name); file != "" {
			s.publish(file, "version: 1")
		}
		d := &deployment{operation: o, site: s, launching: launching, token: first.token}
		all = append(all, d.start(o.replicas))
	}
	return all
}

func sideBySide(all []*deployment, run func(*deployment)) {
	var running sync.WaitGroup
	for _, d := range all {
		running.Go(func() { run(d) })
		time.Sleep(300 * time.Millisecond) // not a wait: spreads the load
	}
	running.Wait()
}

func (d *deployment) file() string { return d.name + ".yml" }

func (d *deployment) launch(n int) *deployment {
	d.launching.Lock()
	defer d.launching.Unlock()
	for range n {
		d.pods = append(d.pods, d.site.launchLight(d.name, d.token))
	}
	return d
}

func (d *deployment) start(n int) *deployment {
	d.launch(n)
	eventually(d.site.t, func() error {
		for _, pod := range d.pods {
			if pod.content.Load() == nil {
				return fmt.Errorf("%s at %s has not started", d.name, pod.ip)
			}
		}
		return nil
	})
	return d
}

func (d *deployment) end(n int, how func(*light)) *deployment {
	for _, pod := range d.pods[:n] {
		how(pod)
	}
	d.pods = d.pods[n:]
	return d
}

func (d *deployment) stop(n int) *deployment { return d.end(n, (*light).stop) }
func (d *deployment) kill(n int) *deployment { return d.end(n, (*light).crash) }

func (d *deployment) wait(seconds int) *deployment {
	pass(seconds)
	return d
}

func (d *deployment) publish(content string) *deployment {
	d.site.publish(d.file(), content)
	d.brokenAt = time.Now()
	return d
}

// turnover returns ordinary operations, after which the service still runs.
func turnover() (all []operation) {
	for _, n := range []int{1, 2, 6} {
		all = append(all,
			operation{"rolling", n, func(d *deployment) {
				for range n {
					d.start(1).wait(5).stop(1)
				}
			}},
			operation{"recreate", n, func(d *deployment) { d.stop(n).wait(45).start(n) }},
			operation{"blue-green", n, func(d *deployment) { d.start(n).wait(20).stop(n) }},
		)
	}
	return append(all,
		operation{"autoscaling", 3, func(d *deployment) { d.start(5).wait(30).stop(5) }},
		operation{"scale-down", 6, func(d *deployment) { d.stop(4) }},
		operation{"eviction", 2, func(d *deployment) { d.stop(1).wait(45).start(1) }},
		operation{"drained machine", 4, func(d *deployment) { d.stop(2).wait(45).start(2) }},
		operation{"blue-green with SIGKILL", 2, func(d *deployment) { d.start(2).wait(15).kill(2) }},
	)
}
