package naming

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testRegistry is a registry with an in-memory journal and a record of its events.
type testRegistry struct {
	*Registry
	t        tester
	journal  *journaltest.Journal
	commands []journal.Command // applied by the journal

	mu       sync.Mutex
	events   []Event
	appeared map[Key]bool
}

// tester has the methods that testing.T and rapid.T share.
type tester interface {
	Helper()
	Fatal(...any)
	Errorf(string, ...any)
}

func newTestRegistry(t tester, c Config) *testRegistry {
	w := &testRegistry{t: t, appeared: make(map[Key]bool)}
	c.Events = func(e Event) {
		w.mu.Lock()
		w.events = append(w.events, e)
		if e.Kind <= ServiceGone {
			w.appeared[e.Key] = e.Kind == ServiceAppeared
		}
		w.mu.Unlock()
	}
	r, state := New(c)
	w.Registry, w.journal = r, journaltest.New(state)
	w.journal.OnApply(func(cmd journal.Command, _ []journal.Change) { w.commands = append(w.commands, cmd) })
	r.Use(w.journal)
	return w
}

// run starts Registry.Run and returns a function that stops it.
func (w *testRegistry) run() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = w.Run(ctx)
	}()
	return func() { cancel(); <-done }
}

// expireCopies does what the loops of the registry and of package distro do every second.
func (w *testRegistry) expireCopies() {
	w.reviewAbsences(context.Background())
	w.Copies().Expire()
}

// takeEventKinds returns the kinds of the events since the last call.
func (w *testRegistry) takeEventKinds() (kinds []EventKind) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, e := range w.events {
		kinds = append(kinds, e.Kind)
	}
	w.events = nil
	return kinds
}

func (w *testRegistry) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// mustRemove is like must, for functions that also report whether they removed something.
func (w *testRegistry) mustRemove(_ bool, err error) {
	w.t.Helper()
	w.must(err)
}

// notificationCounter counts the calls of Notify.
type notificationCounter struct{ n atomic.Int64 }

func (o *notificationCounter) Notify() { o.n.Add(1) }

func key(name string) Key { return Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: name} }

// at returns a healthy instance with the given port.
func at(port int) Instance {
	return Instance{IP: "10.0.0.1", Port: port, Weight: 1, Healthy: true, Enabled: true}
}

var alice = Actor{User: "alice", IP: "10.9.9.9"}

func (w *testRegistry) connect(id string) (*Session, *notificationCounter) {
	n := &notificationCounter{}
	return w.Open(Client{ID: id, IP: "10.0.0.1", SDK: "Nacos-Java-Client:v2.3.2"}, n), n
}

// portsText returns the ports of a view. "-" marks an unhealthy instance, "x" a disabled one, and "!" a
// protected view.
func portsText(v *View) string {
	text := ""
	for _, h := range v.Hosts {
		text += fmt.Sprint(h.Port)
		if !h.Healthy {
			text += "-"
		}
		if !h.Enabled {
			text += "x"
		}
		text += " "
	}
	if v.Protected {
		text += "!"
	}
	return text
}

func (w *testRegistry) expect(k Key, q Query, want string) {
	w.t.Helper()
	if got := portsText(w.Lookup(k, q)); got != want {
		w.t.Errorf("%s shows %q, want %q", k, got, want)
	}
}
