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

// watch is a running nacre watch --json.
type watch struct {
	program
	t *testing.T
	// published counts the configurations that the test has published.
	published int
}

// startWatch starts the command, and returns when it prints changes.
func startWatch(t *testing.T, addresses, server string) *watch {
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

func TestWatchMissesNothingInARollingRestart(t *testing.T) {
	t.Parallel()
	for name, addresses := range map[string]func(t *testing.T, nodes ...string) string{
		"several addresses": func(_ *testing.T, nodes ...string) string { return strings.Join(nodes, ",") },
		"a balancer":        func(t *testing.T, nodes ...string) string { return serve(t, roundRobin(nodes...)) },
	} {
		t.Run(name, func(t *testing.T) {
			cluster := process.StartCluster(t, 3, process.Config{Binary: binary, Dir: t.TempDir()})
			w := startWatch(t, addresses(t, cluster.URL(0), cluster.URL(1), cluster.URL(2)), cluster.URL(0))

			before := len(w.lines())
			want := w.restartAll(cluster)
			w.awaitLine(want[len(want)-1])
			if got := w.lines()[before:]; !slices.Equal(got, want) {
				t.Errorf("in a rolling restart, watch printed %q, want %q", got, want)
			}
		})
	}
}
