package cli_test

import (
	"bufio"
	"errors"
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
)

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
