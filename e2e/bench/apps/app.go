package apps

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// loginInterval is how often the SDK retries a login. It keeps its token when it reconnects.
const loginInterval = 5 * time.Second

// App is an application. It has one connection for discovery, and another if it has configurations.
type App struct {
	wire.Identity
	// Number spreads the first nodes and the timers of applications.
	Number int
	// Port is the port of its instance of the service Identity.App, 0 for none.
	Port     int
	Configs  []*Config
	Services []*Service
	// Lost counts the connections that it had to replace.
	Lost atomic.Int64

	fleet          *Fleet
	stop           context.CancelFunc
	config, naming link
	redone         int // calls of redo that succeeded on the current connection

	mu    sync.Mutex
	md5s  []string      // by Configs; "" for one that was never read
	stale []bool        // by Configs; the next listen request must name it
	lists []wire.Digest // by Services, as pushed on the current connection
}

// Start runs an application until ctx ends or App.Stop is called.
func (f *Fleet) Start(ctx context.Context, a *App) {
	ctx, a.stop = context.WithCancel(ctx)
	a.fleet = f
	a.md5s = make([]string, len(a.Configs))
	a.stale = make([]bool, len(a.Configs))
	a.lists = make([]wire.Digest, len(a.Services))
	a.config.init(a, "config", a.listen)
	a.naming.init(a, "naming", a.redo)
	f.running.Go(func() {
		a.logIn(ctx)
		if len(a.Configs) > 0 {
			f.running.Go(func() { a.config.run(ctx) })
		}
		a.naming.run(ctx)
	})
}

// Stop ends a served application in order: it deregisters its instance and disconnects.
func (a *App) Stop() error {
	defer a.stop()
	conn := a.naming.served.Load()
	if conn == nil {
		return errors.New("deregister: not connected")
	}
	return conn.Deregister(a.instance())
}

// Registered reports whether the application has registered and subscribed on its current connection.
func (a *App) Registered() bool { return a.naming.isServed() }

// Lacks returns what the application waits for, or "" if it is served: it is registered, listens with the expected
// contents, and was pushed the expected instances. The SDK ignores the response when it subscribes again.
func (a *App) Lacks() string {
	if !a.Registered() {
		return "its registration or subscriptions"
	}
	if len(a.Configs) > 0 && !a.config.isServed() {
		return "its listeners"
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for i, c := range a.Configs {
		if a.md5s[i] != c.want.Load().md5 {
			return "the content of " + c.ID
		}
	}
	for i, s := range a.Services {
		if a.lists[i] != *s.want.Load() {
			return "the instances of " + s.Name
		}
	}
	return ""
}

func (a *App) instance() openapi.Instance {
	return openapi.Instance{Service: a.App, IP: a.IP, Port: a.Port, Tag: "SPRING_CLOUD"}
}

func (a *App) logIn(ctx context.Context) {
	for a.Token == "" && ctx.Err() == nil {
		var err error
		if a.Token, err = a.fleet.Login(ctx, a.fleet.Nodes[0].URL); err != nil {
			a.fleet.failed(err)
			Sleep(ctx, loginInterval)
		}
	}
}

// redo registers and subscribes, one call at a time. After an error, it continues with the call that failed.
func (a *App) redo(conn *wire.Conn, first bool) error {
	if first {
		a.redone = 0
		a.mu.Lock()
		clear(a.lists)
		a.mu.Unlock()
	}
	for ; a.redone <= len(a.Services); a.redone++ {
		var err error
		if a.redone > 0 {
			err = conn.Subscribe(a.Services[a.redone-1].Name)
		} else if a.Port != 0 {
			err = conn.Register(a.instance())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *App) serviceChanged(push *wire.Push) {
	a.fleet.Pushes.Add(1)
	name := strings.TrimPrefix(push.Service.Name, openapi.Group+"@@")
	i := slices.IndexFunc(a.Services, func(s *Service) bool { return s.Name == name })
	if i < 0 || push.Digest != *a.Services[i].want.Load() {
		a.fleet.WrongLists.Add(1)
	}
	if i >= 0 {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.lists[i] = push.Digest
	}
}
