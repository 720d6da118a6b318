package manual

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// lastReleaseWithoutPositions refuses the feed's parameter after.
const lastReleaseWithoutPositions = "d0f0a6d476e238e89324d80f23702d94b553a8ad"

// watch is a running nacre watch --json.
type watch struct {
	program
	t *testing.T
	// published counts the configurations that the test has published.
	published int
}

// startWatch starts the command of a binary, and returns when it prints changes.
func startWatch(t *testing.T, binary, addresses, server string) *watch {
	script := fmt.Sprintf("HOME=$PWD '%s' watch --json --kind config.published --server %s", binary, addresses)
	w := &watch{program: startProgram(t, t.TempDir(), server, script), t: t}
	w.awaitStream(server)
	return w
}

// lines returns the data ID of each printed change, and "gap" for each gap.
func (w *watch) lines() (all []string) {
	for text := range strings.Lines(w.read("stdout")) {
		var line struct{ Kind, DataID string }
		if json.Unmarshal([]byte(text), &line) == nil { // the last line can be incomplete
			all = append(all, cmp.Or(line.DataID, line.Kind))
		}
	}
	return all
}

// publish creates a configuration with a new name, and returns its data ID.
func (w *watch) publish(server string) string {
	w.t.Helper()
	w.published++
	dataID := fmt.Sprint("file", w.published)
	mustCall(w.t, server, http.MethodPut, "/config?dataId="+dataID, map[string]string{"content": "1"})
	return dataID
}

// awaitStream publishes markers until the command has printed one of them.
func (w *watch) awaitStream(server string) {
	w.t.Helper()
	var markers []string
	await.True(w.t, "watch prints a new change", func() bool {
		markers = append(markers, w.publish(server))
		return slices.ContainsFunc(w.lines(), func(line string) bool { return slices.Contains(markers, line) })
	})
	w.awaitLine(markers[len(markers)-1])
}

func (w *watch) awaitLine(dataID string) {
	w.t.Helper()
	await.True(w.t, "watch prints "+dataID, func() bool { return slices.Contains(w.lines(), dataID) })
}

// restartAll restarts each node, with changes before and while it is down. It returns their data IDs.
func (w *watch) restartAll(cluster *process.Cluster) (published []string) {
	for i := range cluster.Len() {
		other := cluster.URL((i + 1) % cluster.Len())
		published = append(published, w.publish(other))
		cluster.Node(i).Terminate(w.t)
		cluster.Leader(w.t.Context(), i)
		published = append(published, w.publish(other), w.publish(other))
		cluster.Start(i)
	}
	return published
}

// checkNoSilentLoss fails if a change was skipped without a gap between the changes around it.
func (w *watch) checkNoSilentLoss() {
	w.t.Helper()
	newest, hasGap := 0, true // nothing is expected before the first line
	for _, line := range w.lines() {
		var number int
		if _, err := fmt.Sscanf(line, "file%d", &number); err != nil {
			hasGap = true
			continue
		}
		if number > newest+1 && !hasGap {
			w.t.Errorf("watch printed %s after file%d, want the changes between them or a gap: %q", line, newest, w.lines())
		}
		if number > newest {
			newest, hasGap = number, false
		}
	}
}

func TestWatchMissesNothingSilentlyInAnUpgradeAndThenUsesPositions(t *testing.T) {
	t.Parallel()
	old := process.Release(t, lastReleaseWithoutPositions, binary)
	for name, addresses := range map[string]func(t *testing.T, nodes ...string) string{
		"several addresses": func(_ *testing.T, nodes ...string) string { return strings.Join(nodes, ",") },
		"a balancer":        func(t *testing.T, nodes ...string) string { return serve(t, roundRobin(nodes...)) },
	} {
		t.Run(name, func(t *testing.T) {
			cluster := process.StartCluster(t, 3, process.Config{Binary: old, Dir: t.TempDir()})
			server := cluster.URL(0)
			w := startWatch(t, binary, addresses(t, cluster.URL(0), cluster.URL(1), cluster.URL(2)), server)

			for i := range cluster.Len() {
				cluster.SetBinary(i, binary)
			}
			w.restartAll(cluster)
			w.awaitStream(server)
			w.checkNoSilentLoss()

			before := len(w.lines())
			want := w.restartAll(cluster)
			w.awaitLine(want[len(want)-1])
			if got := w.lines()[before:]; !slices.Equal(got, want) {
				t.Errorf("in a rolling restart after the upgrade, watch printed %q, want %q", got, want)
			}
		})
	}
}

func TestWatchPrintsAGapWhenItSwitchesBetweenPositionsAndNumbers(t *testing.T) {
	t.Parallel()
	old := process.Start(t, process.Config{Binary: process.Release(t, lastReleaseWithoutPositions, binary), Dir: t.TempDir()})
	config := process.Config{Binary: binary, Dir: t.TempDir()}
	current := process.Start(t, config)
	config.HTTP, config.GRPC = strings.TrimPrefix(current.URL, "http://"), current.GRPC
	w := startWatch(t, binary, current.URL+","+old.URL, current.URL)
	want := w.lines()
	expect := func(line string) {
		t.Helper()
		want = append(want, line)
		eventually(t, strings.Join(want, " "), func() string { return strings.Join(w.lines(), " ") })
	}

	current.Terminate(t)
	expect("gap")
	expect(w.publish(old.URL))

	process.Start(t, config)
	old.Terminate(t)
	expect("gap")
	expect(w.publish(current.URL))
	if gap := `{"kind":"gap","missed":1,"position":"`; strings.Count(w.read("stdout"), gap) != 1 {
		t.Errorf("want a position in the second gap only, got:\n%s", w.read("stdout"))
	}
}

func TestReleasedWatchMissesNothingSilently(t *testing.T) {
	t.Parallel()
	old := process.Release(t, lastReleaseWithoutPositions, binary)
	cluster := process.StartCluster(t, 3, process.Config{Binary: binary, Dir: t.TempDir()})
	w := startWatch(t, old, serve(t, roundRobin(cluster.URL(0), cluster.URL(1), cluster.URL(2))), cluster.URL(0))

	w.restartAll(cluster)

	w.awaitStream(cluster.URL(0))
	w.checkNoSilentLoss()
}
