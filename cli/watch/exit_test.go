package watch_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/watch"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

func TestWatchExitsOnPermanentErrors(t *testing.T) {
	t.Parallel()
	h := watch.NewTestFeed(t, 0)
	for _, tc := range []struct {
		name   string
		args   []string
		code   int
		stderr string
	}{
		{"no server", []string{"--server", "http://" + porttest.Refusing(t)}, command.ExitFail, "cannot connect"},
		{"a number that is none", []string{"--since", "x"}, command.ExitUsage, `--since is "x"`},
		{"an unknown kind", []string{"--kind", "confg"}, command.ExitUsage, "confg"},
		{"an unknown kind among others", []string{"--kind", "config,confg"}, command.ExitUsage, "confg"},
		{"another server", []string{"--server", "http://" + h.Addr + "/nacos"}, command.ExitFail, "is not Nacre"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			code, _, stderr := clitest.Run(t, nil, append([]string{"watch"}, tc.args...)...)
			if code != tc.code || !strings.Contains(stderr, tc.stderr) {
				t.Errorf("exit %d, stderr:\n%s", code, stderr)
			}
		})
	}
	t.Run("event count", func(t *testing.T) {
		for range 5 {
			h.Append(feed.Event{Kind: feed.ServerState, Text: "ready"})
		}
		code, out, stderr := clitest.Run(t, nil, "watch", "--server", "http://"+h.Addr, "--since", "0", "--count", "3")
		if code != command.ExitOK || strings.Count(out, "\n") != 3 || !strings.Contains(stderr, fmt.Sprint("--since ", h.First()+2)) {
			t.Errorf("exit %d\n%s\n%s", code, out, stderr)
		}
	})
	t.Run("nobody takes the output", func(t *testing.T) {
		h.Append(feed.Event{Kind: feed.ServerState, Text: "ready"})
		c := watch.Cmd{Since: "0", ServerFlags: client.ServerFlags{Server: "http://" + h.Addr}}
		env := &command.Env{Stdout: closedPipe{}, Stderr: io.Discard}
		env.Start(t.Context())
		defer env.Close()
		err := c.Run(env)
		if !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("it ended with %v", err)
		}
	})
}

type closedPipe struct{}

func (closedPipe) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

func TestWatchFollowsOutcomes(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	shell := clitest.NewShell(t, server.URL)
	shell.Want(0, clitest.Words("put g/a --content 1"))
	shell.Want(0, clitest.Words("put g/a --content 2"))
	shell.Want(0, clitest.Words("rollback g/a --yes"))
	out, in := io.Pipe()
	defer time.AfterFunc(await.Limit, func() { out.Close() }).Stop()
	env := &command.Env{Stdout: in, Stderr: io.Discard}
	env.Start(t.Context())
	defer env.Close()
	done := make(chan error, 1)
	go func() {
		done <- (&watch.Cmd{Since: "0", Outcomes: true, ServerFlags: client.ServerFlags{Server: server.URL}}).Run(env)
		in.Close()
	}()
	var got []string
	for lines := bufio.NewScanner(out); len(got) < 3 && lines.Scan(); {
		if _, outcome, ok := strings.Cut(lines.Text(), "change.outcome"); ok {
			got = append(got, strings.Join(strings.Fields(outcome), " "))
		}
	}
	want := []string{"public/g/a revision 1 superseded", "public/g/a revision 2 undone by alice", "public/g/a revision 3 no clients"}
	if !slices.Equal(got, want) {
		t.Errorf("printed %q, want %q", got, want)
	}
	out.Close()
	shell.Want(0, clitest.Words("put g/a --content 3"))
	if err := <-done; !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("it ended with %v", err)
	}
}
