// Package watch has the command that prints the change feed.
package watch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Cmd prints the change feed of a server.
type Cmd struct {
	After     string `placeholder:"POSITION" help:"Start after the change with this position, on any node. Default: only new events."`
	Since     string `placeholder:"N" help:"Start after this event number of one node; 0 prints all events that the node still has."`
	Namespace string `short:"n" placeholder:"ID" help:"Only events of this namespace (public is the default namespace) and of the server."`
	Kind      string `placeholder:"KIND,…" help:"Only these event types: config, gray, client, server, namespace, service, instance, lock, request, rollout, incident, or a full name such as config.published."`
	Text      string `help:"Only events that contain this text, such as a data ID, group, canary, user, application or address."`
	JSON      bool   `name:"json" help:"Print each event as a line of JSON; changes and gaps have a position for --after."`
	Hello     bool   `help:"Begin with a line of the kind hello, which has the position at which the stream starts."`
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

// attempt is the result of one request for a stream.
type attempt struct {
	wasOpen bool
	events  int
	took    time.Duration
}

// nextPause returns the delay after an attempt. `last` is the previous delay, or 0. A stream that ends early without
// events counts as a failure.
func (t timing) nextPause(last time.Duration, a attempt) time.Duration {
	hasWorked := a.wasOpen && (a.events > 0 || a.took > t.maxBackoff)
	if hasWorked || last == 0 {
		return t.minBackoff
	}
	return min(2*last, t.maxBackoff)
}

// Help implements kong.HelpProvider.
func (*Cmd) Help() string {
	return `Prints one line per event until interrupted. Changes of configurations and canaries are printed once and in order, also if a node restarts or another one answers. Other events are printed only while the command is connected. To continue where an earlier command stopped, pass its last position to --after.

With --hello, a script has a position before the first change. The line is printed once the stream is open, so a script that loads its files then misses no later change. --count ignores it.

If changes may be missing, for example because they have left the history, the command warns on standard error, or with --json prints a line of the kind gap.

With --since, or with a --kind that selects no changes, it continues by the event numbers of one node. That includes all kinds of events, but a restart or another node causes a gap, after which events can repeat.

With --outcomes, a line of the kind change.outcome follows whenever the outcome of one of the last 100 changes differs. These lines have no number, and --count ignores them.

Exit codes: 0 interrupted or --count reached, 1 failed, 2 invalid usage.`
}

// Run implements the command.
func (c *Cmd) Run(env *command.Env) error {
	filter, err := feed.ParseFilter(c.Namespace, c.Kind, c.Text)
	if err != nil {
		return command.Usage("%v", err)
	}
	if err := c.checkStart(&filter); err != nil {
		return err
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
	w := &watcher{Cmd: c, env: env, position: c.After, number: c.Since, isHelloDue: c.Hello}
	w.usesPositions = c.Since == "" && filter.SelectsChanges()
	w.server.Store(server.OnNode(server.Node()))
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
	if flag := w.resumeFlag(); flag != "" && !c.JSON {
		fmt.Fprintf(env.Stderr, "to continue from here: %s\n", flag)
	}
	if errors.Is(err, errCountReached) {
		return nil
	}
	return err
}

// checkStart returns a usage error if --since is invalid, or --after or --hello don't fit the other flags. Only the server
// can read a position.
func (c *Cmd) checkStart(filter *feed.Filter) error {
	if _, err := strconv.ParseUint(c.Since, 10, 64); c.Since != "" && err != nil {
		return command.Usage("--since is %q, must be an event number", c.Since)
	}
	if c.Hello && (c.Since != "" || !filter.SelectsChanges()) {
		return command.Usage("--hello prints a position, so it needs a --kind that selects changes of configurations, and no --since")
	}
	if c.After == "" {
		return nil
	}
	if c.Since != "" {
		return command.Usage("--after and --since can't be used together")
	}
	if !filter.SelectsChanges() {
		return command.Usage("--after continues only changes of configurations, and --kind %s selects none; use --since", c.Kind)
	}
	return nil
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
	env *command.Env
	// server is the node that gets the requests.
	server atomic.Pointer[client.Client]
	// usesPositions is false if the flags ask for event numbers.
	usesPositions bool
	// position is where any node can continue without repeating or skipping a change, or "" if unknown.
	position string
	// number is where the node of the last stream can continue, or "" with positions.
	number string
	seen   int
	// connected reports whether the last connection attempt succeeded. everConnected reports whether any attempt did.
	connected, everConnected bool
	// isHelloDue means that the line of --hello has not been printed yet.
	isHelloDue bool
	// refusals has the last reason of each node that has refused a stream since one was open.
	refusals map[string]string

	followed followed
	// printing keeps the lines of events and outcomes apart.
	printing sync.Mutex
}

// resumeFlag returns the flag with which another watch continues this one, or "" if this one has not advanced.
func (w *watcher) resumeFlag() string {
	switch {
	case w.position != "" && w.position != w.After:
		return "--after " + w.position
	case w.number != "" && w.number != w.Since:
		return "--since " + w.number
	}
	return ""
}

// run reads the event stream, and reconnects to the next address when it breaks. It returns nil when ctx ends, and an
// error if reconnecting can't help, or if no address accepts the first stream.
func (w *watcher) run(ctx context.Context) error {
	var pause time.Duration
	for count := 1; ; count++ {
		server := w.server.Load()
		w.connected = false
		seen, began := w.seen, clock.Mono()
		err := w.stream(ctx, server)
		if ctx.Err() != nil {
			return nil
		}
		if isPermanent(err) || !w.everConnected && count >= len(server.Nodes) {
			return err
		}
		pause = w.timing.nextPause(pause, attempt{wasOpen: w.connected, events: w.seen - seen, took: clock.Mono().Sub(began)})
		w.reportFailure(server, err)
		w.server.Store(nextNode(server))
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
	}
}

// reportFailure says that a stream has ended or was refused, with the server's reason. It doesn't repeat a refusal.
func (w *watcher) reportFailure(server *client.Client, err error) {
	closed, hasReason := errors.AsType[*closedError](err)
	switch {
	case hasReason:
		fmt.Fprintf(w.env.Stderr, "connection to %s lost, reconnecting: %s\n", server.Node(), output.Printable(closed.reason))
	case w.connected:
		fmt.Fprintf(w.env.Stderr, "connection to %s lost, reconnecting\n", server.Node())
	case client.StatusCode(err) != 0 && w.everConnected && w.refusals[server.Node()] != err.Error():
		w.refusals[server.Node()] = err.Error()
		fmt.Fprintf(w.env.Stderr, "stream refused by %s, retrying: %s\n", server.Node(), output.Printable(err.Error()))
	}
}

// nextNode returns a client for the next of the addresses that the user listed.
func nextNode(server *client.Client) *client.Client {
	if len(server.Nodes) < 2 {
		return server
	}
	next := slices.Index(server.Nodes, server.URL) + 1
	return server.OnNode(server.Nodes[next%len(server.Nodes)])
}

// isPermanent reports whether an error is permanent, so that reconnecting can't help.
func isPermanent(err error) bool {
	if code := client.StatusCode(err); code != 0 {
		return code < http.StatusInternalServerError && code != http.StatusTooManyRequests
	}
	_, isOutput := errors.AsType[*outputError](err)
	return isOutput || errors.Is(err, errCountReached)
}

// open opens a stream with positions or with event numbers.
func (w *watcher) open(ctx context.Context, server *client.Client) (io.ReadCloser, error) {
	if !w.usesPositions {
		return server.Open(ctx, "/feed", w.query("since", w.number))
	}
	body, err := server.Open(ctx, "/feed", w.query("after", cmp.Or(w.position, "now")))
	if client.StatusCode(err) == http.StatusBadRequest && w.After != "" && !w.everConnected {
		return nil, command.Exit(command.ExitUsage, err)
	}
	return body, err
}

// query returns the filter, and the parameter that says where the stream starts.
func (w *watcher) query(parameter, start string) url.Values {
	query := url.Values{}
	for name, value := range map[string]string{parameter: start, "namespace": w.Namespace, "kind": w.Kind, "text": w.Text} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return query
}

// stream connects and prints events until the connection breaks.
func (w *watcher) stream(ctx context.Context, server *client.Client) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	body, err := w.open(ctx, server)
	if err != nil {
		return err
	}
	defer body.Close()
	w.connected, w.everConnected = true, true
	w.refusals = make(map[string]string)
	silent := time.AfterFunc(w.timing.idleTimeout, cancel)
	defer silent.Stop()
	in := newSSEReader(body, func() { silent.Reset(w.timing.idleTimeout) })
	for {
		e, err := in.next()
		if err != nil {
			return err
		}
		if err := w.receive(e); err != nil {
			return err
		}
		if w.Count > 0 && w.seen >= w.Count {
			return errCountReached
		}
	}
}

// receive prints an event, and remembers its ID as the place to continue.
func (w *watcher) receive(e sseEvent) error {
	if err := w.printHello(e.ID); err != nil {
		return err
	}
	if err := w.print(e); err != nil {
		return err
	}
	if w.usesPositions {
		w.position = e.ID
	} else {
		w.number = e.ID
	}
	return nil
}

// print prints an event or a gap. An ID without data prints nothing.
func (w *watcher) print(e sseEvent) error {
	switch {
	case e.Data == "":
		return nil
	case e.Name == kindGap:
		var g gap
		if err := w.decode(e, &g); err != nil {
			return err
		}
		return w.printGap(g)
	}
	var ev feed.Event
	if err := w.decode(e, &ev); err != nil {
		return err
	}
	w.seen++
	hasOutcome := ev.Kind.IsChange() && ev.Kind != feed.GrayEnded
	if w.Outcomes && hasOutcome {
		defer w.followed.add(&ev) // its line comes first
	}
	if w.JSON {
		return w.line(e.Data)
	}
	return w.line(describeEvent(&ev))
}

func (w *watcher) decode(e sseEvent, data any) error {
	if err := json.Unmarshal([]byte(e.Data), data); err != nil {
		return fmt.Errorf("invalid event from %s: %w", w.server.Load().URL, err)
	}
	return nil
}

// hello is the first line with --hello and --json.
type hello struct {
	Kind     string `json:"kind"`
	Position string `json:"position"`
}

// printHello prints the line of --hello if it is due.
func (w *watcher) printHello(position string) error {
	if !w.isHelloDue {
		return nil
	}
	w.isHelloDue = false
	if w.JSON {
		line, _ := json.Marshal(hello{Kind: kindHello, Position: position}) // has only texts
		return w.line(string(line))
	}
	e := feed.Event{AtMs: clock.Millis(clock.System{}), Kind: kindHello, Text: "position " + position}
	return w.line(describeEvent(&e))
}

const (
	kindHello = "hello"
	kindGap   = "gap"
	// missedUnknown is the count that servers send for a gap whose size is unknown.
	missedUnknown = 1
)

// gap is the data of the event gap, and its line with --json.
type gap struct {
	Kind   string `json:"kind"`
	Missed int    `json:"missed"`
	// Position is where the stream continues, or "" in a stream with event numbers.
	Position string `json:"position,omitempty"`
}

func (w *watcher) printGap(g gap) error {
	switch {
	case w.JSON:
		g.Kind = kindGap
		line, _ := json.Marshal(g) // has only numbers and texts
		return w.line(string(line))
	case g.Position != "":
		fmt.Fprintln(w.env.Stderr, "events may be missing: the server can't continue after the last change that was printed")
	case g.Missed == missedUnknown:
		fmt.Fprintln(w.env.Stderr, "events may be missing or repeated: another node has answered, or the node has restarted or dropped an event")
	default:
		fmt.Fprintf(w.env.Stderr, "events may be missing: the node has dropped %d events\n", g.Missed)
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
