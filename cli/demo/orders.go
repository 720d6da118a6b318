package demo

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// The demo sends commands ("orders") to the standard input of its nodes, one per line. A duration, such as "2h", sets the
// node's clock that far behind the machine's clock. The node replies with an empty line or with an error message.
const (
	// orderRecord makes a node store incidents and events at once.
	orderRecord = "record"
	// orderStop makes a node put its past into its charts, and shut down.
	orderStop = "stop"
	// orderFill makes a node put its past into its charts, and take its own samples from then on.
	orderFill = "fill"
	// orderCopy makes a node fetch the charts of the other nodes at once.
	orderCopy = "copy"
)

// pastClock is a clock that runs behind the machine's clock by an adjustable duration.
type pastClock struct{ ago atomic.Int64 }

func (c *pastClock) Now() time.Time { return clock.System{}.Now().Add(-time.Duration(c.ago.Load())) }

// controls lets the demo steer the server in a node's process.
type controls struct {
	now    pastClock
	record chan chan<- error
	stop   context.CancelFunc
	// backfill is nil for a node that starts in the present, and so has no past to put into its charts.
	backfill func(context.Context, series.Backfill)
	handover chartsHandover
	charts   *pastCharts
	isInPast bool
}

func newControls(ago time.Duration, stop context.CancelFunc) *controls {
	c := &controls{record: make(chan chan<- error), stop: stop, isInPast: ago > 0}
	c.now.ago.Store(int64(ago))
	if c.isInPast {
		c.handover = chartsHandover{opened: make(chan *pastCharts, 1), filled: make(chan struct{})}
		c.backfill = c.handover.hold
	}
	return c
}

// follow executes one command.
func (c *controls) follow(ctx context.Context, order string) error {
	if c.isInPast && c.charts == nil {
		c.charts = <-c.handover.opened
	}
	switch order {
	case orderRecord:
		result := make(chan error, 1)
		c.record <- result
		if c.isInPast {
			c.charts.Recount(ctx)
		}
		return <-result
	case orderStop:
		c.charts.fill(c.now.Now())
		c.stop()
	case orderFill:
		c.charts.fill(c.now.Now())
		c.isInPast = false
		close(c.handover.filled)
	case orderCopy:
		c.charts.CopyPeers(ctx)
	default:
		ago, err := time.ParseDuration(order)
		if err != nil {
			return err
		}
		c.charts.read(c.now.Now())
		c.now.ago.Store(int64(ago))
	}
	return nil
}

// followOrders runs in a node's process. It executes the commands that the demo writes to `in`, and answers each on `out`,
// until `in` is closed.
func (c *controls) followOrders(ctx context.Context, in io.Reader, out io.Writer) {
	for lines := bufio.NewScanner(in); lines.Scan(); {
		reply := ""
		if err := c.follow(ctx, lines.Text()); err != nil {
			reply = err.Error()
		}
		fmt.Fprintln(out, reply)
	}
}

// replies buffers a node's reply to a command until the demo reads it.
type replies chan string

func (r replies) Write(line []byte) (int, error) {
	select {
	case r <- strings.TrimSpace(string(line)):
	default:
	}
	return len(line), nil
}

// order sends a command to the node's process, and waits until the node has executed it.
func (n *node) order(ctx context.Context, order string) error {
	if n.isBusy {
		if _, err := n.awaitReply(ctx); err != nil {
			return err
		}
	}
	n.isBusy = true
	// The write fails only if the node has exited, which awaitReply reports.
	_, _ = fmt.Fprintln(n.orders, order)
	reply, err := n.awaitReply(ctx)
	if reply != "" {
		return fmt.Errorf("node %d: %s", n.number, reply)
	}
	return err
}

func (n *node) awaitReply(ctx context.Context) (string, error) {
	select {
	case reply := <-n.replies:
		n.isBusy = false
		return reply, nil
	case <-n.exited:
		return "", n.failure()
	case <-ctx.Done():
		return "", fmt.Errorf("node %d doesn't respond", n.number)
	}
}

// orderAll sends a command to all running nodes at once. It retries after errors, because a node can't store incidents and events during
// an election.
func (c *cluster) orderAll(ctx context.Context, order string) error {
	nodes := c.running()
	errs := make([]error, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() { errs[i] = retry(ctx, func(ctx context.Context) error { return n.order(ctx, order) }) })
	}
	all.Wait()
	return cmp.Or(errs...)
}

// setClocks sets the clocks of the nodes to a time in the past.
func (c *cluster) setClocks(ctx context.Context, ago time.Duration) error {
	return c.orderAll(ctx, ago.String())
}

// record makes the nodes check the applications now, and store the resulting incidents and events. On their own, the nodes
// do so every 10 seconds.
func (c *cluster) record(ctx context.Context) error { return c.orderAll(ctx, orderRecord) }
