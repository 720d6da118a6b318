package naming

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/resource"
)

// setApplication changes the App and SDK of a client. They can change because a HeartbeatClient is identified only by its address and port,
// which another application may reuse before the session expires.
func (c *Session) setApplication(app, sdk string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := c.Client(); c.closed || now.App == app && now.SDK == sdk {
		return
	}
	named := *c.client
	named.App, named.SDK = app, sdk
	c.named.Store(&named)
	c.bumpRevision("")
}

// impliedApplication infers the application's name for a registration request that doesn't state it. If the registered
// service has the same name as the client's known application, it returns that name. Otherwise, it returns the name that
// Dubbo has put into the instance's metadata, or "" if there is none.
func (c *Session) impliedApplication(k Key, i *Instance) string {
	if app := c.Client().App; app == k.Name {
		return app
	}
	return dubboApplication(k, i)
}

func dubboApplication(k Key, i *Instance) string {
	if app, _ := i.Metadata.Get("application"); process.IsDubboInterface(k.Name) && len(app) <= resource.MaxServiceName {
		return app
	}
	return ""
}

// reportedApp returns the application name that rollouts use to match an instance with the configuration listeners at the same address. It
// returns "" for a name that was inferred from Dubbo's metadata, because the process's listeners don't send that name.
func (e *entry) reportedApp() string {
	c := e.pub.session.Client()
	if c.Kind == HeartbeatClient && c.App == dubboApplication(e.pub.service.key, e.registered) {
		return ""
	}
	return process.AppName(c.App)
}

// Stopped returns those of the given processes that have shut down cleanly: they deregistered an instance on any node no
// longer ago than `within`, and have no ephemeral instance left. Instances are matched to processes by IP address and
// application name, or by the address alone if either has no name.
func (q *Queries) Stopped(processes []process.ID, within time.Duration) map[process.ID]bool {
	mayBe := func(p process.ID, app string) bool {
		own := process.AppName(p.App)
		return own == "" || app == "" || own == app
	}
	departed := make(map[string][]string) // application names of the deregistered instances, by client IP address
	for _, i := range q.departedSince(q.r.wall() - within.Milliseconds()) {
		departed[i.ClientIP] = append(departed[i.ClientIP], i.App)
	}
	stopped, byAddress := make(map[process.ID]bool), make(map[string][]process.ID)
	for _, p := range processes {
		if slices.ContainsFunc(departed[p.IP], func(app string) bool { return mayBe(p, app) }) {
			stopped[p] = true
			byAddress[p.IP] = append(byAddress[p.IP], p)
		}
	}
	if len(stopped) == 0 {
		return nil
	}
	q.EachPublisher(func(c *Client, _ []Key) {
		for _, p := range byAddress[c.IP] {
			if c.Kind != PersistentClient && mayBe(p, process.AppName(c.App)) {
				delete(stopped, p)
			}
		}
	})
	return stopped
}
