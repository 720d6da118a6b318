package cli_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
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

// watchLine is a line of watch --json.
type watchLine struct{ Kind, DataID, Position string }

// watchOnce runs watch --json with flags that include --count, and returns its lines.
func watchOnce(t *testing.T, shell *clitest.Shell, flags string) (all []watchLine) {
	t.Helper()
	for text := range strings.Lines(shell.Want(0, clitest.Words("watch --json --kind config.published "+flags))) {
		all = append(all, parseWatchLine(t, text))
	}
	return all
}

func parseWatchLine(t *testing.T, text string) (line watchLine) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &line); err != nil || line.Position == "" {
		t.Fatalf("want JSON with a position, got %q: %v", text, err)
	}
	return line
}

// firstPosition publishes the first configuration of a server, and returns the position of this change.
func firstPosition(t *testing.T, shell *clitest.Shell) string {
	t.Helper()
	shell.Want(0, clitest.Words("put first --content 1"))
	return watchOnce(t, shell, "--since 0 --count 1")[0].Position
}

// startWatch runs watch --json until the test ends. It returns a function that waits for the next line.
func startWatch(t *testing.T, shell *clitest.Shell, flags string) (next func() watchLine) {
	ctx, stop := context.WithTimeout(t.Context(), 2*await.Limit)
	out, in := io.Pipe()
	var stderr strings.Builder
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer in.Close()
		cli.Main(ctx, clitest.Words("watch --json --kind config.published "+flags), cli.Env{Stdout: in, Stderr: &stderr, Environ: shell.Environ, HintTimeout: await.Limit})
	}()
	t.Cleanup(func() {
		stop()
		out.Close()
		<-done
	})
	lines := bufio.NewScanner(out)
	return func() watchLine {
		t.Helper()
		if !lines.Scan() {
			t.Fatalf("want another line, but watch has ended:\n%s", &stderr)
		}
		return parseWatchLine(t, lines.Text())
	}
}

func TestWatchContinuesAfterAPosition(t *testing.T) {
	t.Parallel()
	shell := clitest.NewShell(t, servertest.Start(t).URL)
	position := firstPosition(t, shell)
	for _, name := range []string{"a", "b", "c"} {
		shell.Want(0, clitest.Words("put "+name+" --content 1"))
	}

	lines := watchOnce(t, shell, "--count 2 --after "+position)
	if len(lines) != 2 || lines[0].DataID != "a" || lines[1].DataID != "b" {
		t.Fatalf("printed %v, want the changes of a and b", lines)
	}
	shell.Want(0, clitest.Words("watch --kind config --count 1 --after "+lines[0].Position), "DEFAULT_GROUP/b", "to continue from here: --after "+lines[1].Position+"\n")
}

func TestWatchPrintsGapForAnotherServersPosition(t *testing.T) {
	t.Parallel()
	foreign := firstPosition(t, clitest.NewShell(t, servertest.Start(t).URL))
	shell := clitest.NewShell(t, servertest.Start(t).URL)
	shell.Want(0, clitest.Words("put other --content 2"))

	next := startWatch(t, shell, "--after "+foreign)
	gap := next()
	if gap.Kind != "gap" {
		t.Fatalf("printed %v, want a gap", gap)
	}
	shell.Want(0, clitest.Words("put later --content 1"))
	if line := next(); line.DataID != "later" {
		t.Errorf("printed %v after the gap, want the change of later", line)
	}
	if lines := watchOnce(t, shell, "--count 1 --after "+gap.Position); len(lines) != 1 || lines[0].DataID != "later" {
		t.Errorf("printed %v after the gap's position, want the change of later", lines)
	}
}

func TestWatchContinuesOnTheNextNode(t *testing.T) {
	t.Parallel()
	cluster := servertest.Cluster(t, 3)
	leader := cluster.Nodes[cluster.Leader()]
	follower := cluster.Nodes[(cluster.Leader()+1)%3]
	shell := clitest.NewShell(t, leader.URL)
	next := startWatch(t, shell, "--server "+follower.URL+","+leader.URL+" --after "+firstPosition(t, shell))

	for i := range 4 {
		if i == 2 {
			if err := follower.Stop(); err != nil {
				t.Fatal(err)
			}
		}
		name := fmt.Sprint("file", i)
		shell.Want(0, clitest.Words("put "+name+" --content 1"))
		if line := next(); line.DataID != name {
			t.Fatalf("printed %v, want the change of %s", line, name)
		}
	}
}

func TestWatchSkipsAnAddressThatRefusesItsStream(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	shell := clitest.NewShell(t, server.URL)
	position := firstPosition(t, shell)
	shell.Want(0, clitest.Words("put second --content 1"))
	refusing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/readyz" { // a proxy that reports itself as ready, but reaches no node
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	defer refusing.Close()

	lines := watchOnce(t, shell, "--count 1 --after "+position+" --server "+refusing.URL+","+server.URL)
	if len(lines) != 1 || lines[0].DataID != "second" {
		t.Errorf("printed %v, want the change of second", lines)
	}
	shell.Want(command.ExitFail, clitest.Words("watch --server "+refusing.URL), "returned status 502")
}
