// Package demo has the command that shows Nacre on a temporary cluster. The nodes are ordinary servers in child processes.
// The demo sets their clocks back to create several days of history for a sample shop, and gives them the charts of that
// history. Otherwise, it controls the nodes through their settings, APIs and login form.
package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/platform"
)

// Cmd runs the demo.
type Cmd struct {
	Pause time.Duration `hidden:"" default:"2s" help:"Time between opening a page of the tour and what happens on it."`
	Node  string        `hidden:"" help:"Run the node with this settings file until standard input ends."`
	Ago   time.Duration `hidden:"" help:"With --node: time by which its clock is behind at first."`
}

// Help implements kong.HelpProvider.
func (*Cmd) Help() string {
	return "Starts three nodes and the applications of a shop on free loopback ports, and prints a link that signs you in. " +
		"Opening it starts a guided tour. Logins are off for applications on this machine. " +
		"The demo ignores your settings, variables and logins. Ctrl+C stops it and deletes its data."
}

// Run implements the command.
func (c *Cmd) Run(env *command.Env) error {
	signal.Ignore(syscall.SIGPIPE) // it would skip the cleanup
	if c.Node != "" {
		return runNode(env, c.Node, c.Ago)
	}
	dir, err := newFolder()
	if err != nil {
		return fmt.Errorf("create temporary folder: %w; set %s to a writable folder", err, platform.TempVariable)
	}
	ctx, stop := context.WithCancel(env.Context())
	out := &terminal{to: env.ChildStdout(), stop: stop}
	var tasks sync.WaitGroup
	tasks.Go(func() { out.watch(ctx) })
	nodes := newCluster(dir.path, env.Environ)

	err = c.show(ctx, &tasks, nodes, out)
	if ctx.Err() != nil {
		err = nil
	}
	stop()
	tasks.Wait()
	nodes.kill()
	if err := errors.Join(err, dir.remove()); err != nil {
		return err
	}
	out.printf("\nStopped the demo and deleted its data.\n")
	return nil
}

// show starts the demo, and serves the tour until ctx ends.
func (c *Cmd) show(ctx context.Context, tasks *sync.WaitGroup, nodes *cluster, out *terminal) error {
	out.printf("Starting three nodes and a sample shop…\n")
	if err := nodes.start(ctx, shopAge); err != nil {
		return fmt.Errorf("start cluster: %w", err)
	}
	if err := seed(ctx, nodes); err != nil {
		return fmt.Errorf("create sample data: %w", err)
	}
	apps, err := startApps(ctx, tasks, nodes)
	if err != nil {
		return fmt.Errorf("start sample applications: %w", err)
	}
	s := &script{nodes: nodes, apps: apps, pause: c.Pause}
	if err := s.playPast(ctx); err != nil {
		return fmt.Errorf("create sample history: %w", err)
	}
	t := &tour{steps: s.steps(), repair: s.repair, nodes: nodes, out: out, pause: c.Pause}
	signIn, err := serveLinks(ctx, tasks, t)
	if err != nil {
		return err
	}
	t.announce(ctx, textReady.with(t.linkTo(1)))
	out.printf(welcome, signIn, nodes.console.url(), adminUser, nodes.password)
	<-ctx.Done()
	t.stop()
	return nil
}

// terminal prints to standard output, and stops the demo when that is closed.
type terminal struct {
	to   io.Writer
	stop context.CancelFunc
}

func (t *terminal) printf(format string, args ...any) {
	if _, err := fmt.Fprintf(t.to, format, args...); err != nil {
		t.stop()
	}
}

// watch notices a closed output while there is nothing to print.
func (t *terminal) watch(ctx context.Context) {
	f, isFile := t.to.(*os.File)
	for isFile && sleep(ctx, time.Second) {
		if platform.HasNoReader(f) {
			t.stop()
		}
	}
}

// sleep reports false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

const (
	waitLimit     = 90 * time.Second
	firstRetry    = 10 * time.Millisecond
	retryInterval = 100 * time.Millisecond
)

// retry calls try until it succeeds. After waitLimit, it returns the last error.
func retry(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, waitLimit)
	defer cancel()
	for wait := firstRetry; ; wait = min(2*wait, retryInterval) {
		err := try(ctx)
		if err == nil || !sleep(ctx, wait) {
			return err
		}
	}
}
