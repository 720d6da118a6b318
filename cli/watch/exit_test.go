package watch_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/watch"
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
		{"a position that is none", []string{"--server", "http://" + h.Addr, "--after", "x y"}, command.ExitUsage, `after is "x y"`},
		{"a position and a number", []string{"--after", "1.0-9f3c1a2b", "--since", "0"}, command.ExitUsage, "can't be used together"},
		{"a position without changes", []string{"--after", "1.0-9f3c1a2b", "--kind", "instance"}, command.ExitUsage, "use --since"},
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
