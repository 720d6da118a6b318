// Package watch has the command that prints the change feed.
package watch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Cmd prints the change feed of a server.
type Cmd struct {
	Since     string `placeholder:"N" help:"Start after this event number; 0 prints all events that the server still has. Default: only new events."`
	Namespace string `short:"n" placeholder:"ID" help:"Only events of this namespace (public is the default namespace) and of the server."`
	Kind      string `placeholder:"KIND,…" help:"Only these event types: config, gray, client, server, namespace, service, instance, lock, request, rollout, incident, or a full name such as config.published."`
	Text      string `help:"Only events that contain this text, such as a data ID, group, canary, user, application or address."`
	JSON      bool   `name:"json" help:"Print each event as a line of JSON; seq is its number."`
	Outcomes  bool   `help:"Also print what becomes of each change: its delivery, health, undo and promotion."`
	Count     int    `placeholder:"N" help:"Exit after this many events."`
	client.ServerFlags

	timing timing
}

// timing holds the delays and timeouts of watch. Tests change them.
type timing struct {
	// minBackoff is the delay before the first reconnect. The delay doubles with each attempt, but never exceeds
	// maxBackoff.
	minBackoff, maxBackoff time.Duration
	// idleTimeout is the time without data after which the client reconnects. The server sends data at least
	// every 15 seconds.
	idleTimeout time.Duration
}

// Help implements kong.HelpProvider.
func (*Cmd) Help() string {
	return `Prints one line per event until interrupted. After a lost connection it resumes with the next event, so each event is printed once and in order. That is not possible if the node has restarted or dropped events, or if another node answers. It then warns on standard error that events may be missing, or with --json prints a line of the kind gap.

With --outcomes, a line of the kind change.outcome follows whenever the outcome of one of the last 100 changes differs. These lines have no number, and --count ignores them.

Exit codes: 0 interrupted or --count reached, 1 failed, 2 invalid usage.`
}

// Run implements the command.
func (c *Cmd) Run(env *command.Env) error {
	if _, err := strconv.ParseUint(c.Since, 10, 64); c.Since != "" && err != nil {
		return command.Usage("--since is %q, must be an event number", c.Since)
	}
	if _, err := feed.ParseFilter(c.Namespace, c.Kind, c.Text); err != nil {
		return command.Usage("%v", err)
	}
	if c.timing == (timing{}) {
		c.timing = timing{minBackoff: 500 * time.Millisecond, maxBackoff: 5 * time.Second, idleTimeout: 45 * time.Second}
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	if c.Namespace != "" {
		if c.Namespace, err = server.FindNamespace(env.Context(), c.Namespace); err != nil {
			return err
		}
		server.WarnIfUnknown(c.Namespace, "waiting for events of this namespace anyway")
	}
	server.Transport.ResponseHeaderTimeout = 30 * time.Second
	w := &watcher{Cmd: c, env: env, server: server, lastID: c.Since}
	ctx, stop := context.WithCancel(env.Context())
	var outcomes sync.WaitGroup
	var outcomesErr error
	if c.Outcomes {
		outcomes.Go(func() {
			defer stop()
			outcomesErr = w.followOutcomes(ctx)
		})
	}
	err = w.run(ctx)
	stop()
	outcomes.Wait()
	err = cmp.Or(outcomesErr, err)
	if w.lastID != "" && w.lastID != c.Since && !c.JSON {
		fmt.Fprintf(env.Stderr, "to continue from here: --since %s\n", w.lastID)
	}
	if errors.Is(err, errCountReached) {
		return nil
	}
	return err
}

// errCountReached ends a watch after --count events.
var errCountReached = errors.New("event count reached")

// outputError means that writing to standard output failed.
type outputError struct{ error }

// Unwrap returns the wrapped error.
func (e *outputError) Unwrap() error { return e.error }

// watcher is a running watch.
type watcher struct {
	*Cmd
	env    *command.Env
	server *client.Client
	// lastID is the event number to resume after, or "" if unknown.
	lastID string
	// changedNode is set from a change of node until its gap is printed.
	changedNode bool
	seen        int
	// connected reports whether the last connection attempt succeeded. everConnected reports whether any attempt did.
	connected, everConnected bool

	followed followed
	// printing keeps the lines of events and outcomes apart.
	printing sync.Mutex
}

// run reads the event stream and reconnects when it breaks. It returns nil when ctx ends, and an error if
// reconnecting can't help.
func (w *watcher) run(ctx context.Context) error {
	pause := w.timing.minBackoff
	for {
		w.connected = false
		err := w.stream(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if !w.everConnected || isPermanent(err) {
			return err
		}
		if w.connected {
			pause = w.timing.minBackoff
			fmt.Fprintf(w.env.Stderr, "connection to %s lost, reconnecting\n", w.server.URL)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
		pause = min(2*pause, w.timing.maxBackoff)
	}
}

// isPermanent reports whether an error is permanent, so that reconnecting can't help.
func isPermanent(err error) bool {
	if code := client.StatusCode(err); code != 0 {
		return code < http.StatusInternalServerError && code != http.StatusTooManyRequests
	}
	_, isOutput := errors.AsType[*outputError](err)
	return isOutput || errors.Is(err, errCountReached)
}

// stream connects and prints events until the connection breaks.
func (w *watcher) stream(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	query := url.Values{}
	for name, value := range map[string]string{"since": w.lastID, "namespace": w.Namespace, "kind": w.Kind, "text": w.Text} {
		if value != "" {
			query.Set(name, value)
		}
	}
	node := w.server.Node()
	body, err := w.server.Open(ctx, "/feed", query)
	if w.server.Node() != node && w.lastID != "" { // each node numbers its own events
		if err == nil {
			body.Close()
		}
		w.lastID, w.changedNode = "", true
		return w.stream(ctx)
	}
	if err != nil {
		return err
	}
	defer body.Close()
	w.connected, w.everConnected = true, true
	silent := time.AfterFunc(w.timing.idleTimeout, cancel)
	defer silent.Stop()
	in := newSSEReader(body, func() { silent.Reset(w.timing.idleTimeout) })
	for {
		e, err := in.next()
		if err != nil {
			return err
		}
		if err := w.print(e); err != nil {
			return err
		}
		if e.ID != "" {
			w.lastID = e.ID
		}
		if w.Count > 0 && w.seen >= w.Count {
			return errCountReached
		}
	}
}

func (w *watcher) print(e sseEvent) error {
	if w.changedNode {
		// Only now, with the new node's first number: a script that reads its files after the gap misses no later change.
		w.changedNode = false
		if err := w.printGap(missedUnknown); err != nil {
			return err
		}
	}
	switch {
	case e.Data == "":
		return nil // an event without data only sets the event number
	case e.Name == "gap":
		var gap struct{ Missed int }
		if err := json.Unmarshal([]byte(e.Data), &gap); err != nil {
			return fmt.Errorf("invalid event from %s: %w", w.server.URL, err)
		}
		return w.printGap(gap.Missed)
	}
	w.seen++
	if w.JSON && !w.Outcomes {
		return w.line(e.Data)
	}
	var ev feed.Event
	if err := json.Unmarshal([]byte(e.Data), &ev); err != nil {
		return fmt.Errorf("invalid event from %s: %w", w.server.URL, err)
	}
	isChange := ev.Kind == feed.ConfigPublished || ev.Kind == feed.ConfigRemoved || ev.Kind == feed.GrayStarted || ev.Kind == feed.GrayChanged
	if w.Outcomes && isChange {
		defer w.followed.add(&ev) // its line comes first
	}
	if w.JSON {
		return w.line(e.Data)
	}
	return w.line(describeEvent(&ev))
}

// missedUnknown is the count of a gap whose size is unknown. Servers send it, too.
const missedUnknown = 1

func (w *watcher) printGap(missed int) error {
	if w.JSON {
		return w.line(fmt.Sprintf(`{"kind":"gap","missed":%d}`, missed))
	}
	if missed == missedUnknown {
		fmt.Fprintln(w.env.Stderr, "events may be missing or repeated: another node has answered, or the node has restarted or dropped an event")
	} else {
		fmt.Fprintf(w.env.Stderr, "events may be missing: the node has dropped %d events\n", missed)
	}
	return nil
}

func (w *watcher) line(text string) error {
	w.printing.Lock()
	defer w.printing.Unlock()
	if _, err := fmt.Fprintln(w.env.Stdout, text); err != nil {
		return &outputError{err}
	}
	return nil
}

// describeEvent formats an event as one line.
func describeEvent(e *feed.Event) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s  %-16s", time.UnixMilli(e.AtMs).Format("2006-01-02 15:04:05.000"), e.Kind)
	part := func(show bool, format string, args ...any) {
		if show {
			fmt.Fprintf(&b, "  "+format, args...)
		}
	}
	part(e.DataID != "", "%s/%s/%s", e.Namespace, e.Group, e.DataID)
	part(e.Service != "", "%s/%s/%s", e.Namespace, e.Group, e.Service)
	part(e.Namespace != "" && e.DataID == "" && e.Service == "", "namespace %s", e.Namespace)
	part(e.Instance != "", "instance %s", e.Instance)
	part(e.Lock != "", "lock %s", e.Lock)
	part(e.Request > 0, "request %d", e.Request)
	part(e.Gray != "", "canary %s", e.Gray)
	part(e.Revision > 0, "revision %d", e.Revision)
	part(e.Kind == feed.ConfigInSync, "%d of %d in sync", e.InSync, e.Listeners)
	part(e.User != "", "by %s", e.User)
	part(e.IP != "", "from %s", e.IP)
	part(e.ClientID != "", "client %s", e.ClientID)
	part(e.App != "", "of %s", e.App)
	part(e.SDK != "", "with %s", e.SDK)
	part(e.Text != "", "%s", e.Text)
	return output.Printable(b.String())
}
