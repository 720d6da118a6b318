package console_test

import (
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestClusterPageShowsLocalNode(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a", "x", "")
	s.get("/console/cluster").is(200, "The server is healthy. It is a single node.", "Applied index", strings.TrimPrefix(s.URL, "http://"), s.GRPC, "Fsync p99", "Snapshot None", "Revision 1", "Configurations 1", "Uptime")
	s.get("/console/cluster", "Accept-Language", "zh-CN").is(200, "单节点", "快照")
}

var chartURL = regexp.MustCompile(`data-(?:chart|lanes)="([^"]+)"`)

type chartData struct {
	StepMs int64
	Series []struct {
		Name    string
		Figure  float64
		Partial bool
	}
	Nodes []struct {
		Name string
		Band []struct{ Kind string }
	}
	Marks []struct{ Kind, Text string }
}

// charts returns the data that a Cluster page loads.
func (b *browser) charts(page string) (data chartData) {
	b.t.Helper()
	path := html.UnescapeString(first(chartURL, b.get(page).is(200).body))
	if err := json.Unmarshal([]byte(b.get(path).is(200).body), &data); err != nil {
		b.t.Fatal(err)
	}
	return data
}

func TestChartsUseExistingMetrics(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	past := func(d time.Duration) string {
		return fmt.Sprintf("from=%d&to=%d", time.Now().Add(-d).UnixMilli(), time.Now().UnixMilli())
	}
	// A new server has no past, so its last 24 hours are as detailed as its last minutes.
	for query, stepMs := range map[string]int64{
		"range=24h": 5000, "range=never&node=old": 5000, past(24 * time.Hour): 300_000, past(55 * time.Minute): 15_000,
		"from=1&to=2": 60_000, "from=1&to=9223372036854775807": 300_000, "from=9&to=x": 5000,
	} {
		data := s.charts("/console/cluster?" + query)
		if len(data.Series) != 11 || data.StepMs != stepMs {
			t.Errorf("%s has %d charts with steps of %d ms", query, len(data.Series), data.StepMs)
		}
		for _, line := range data.Series {
			s.get("/nacre/v1/series?names=" + line.Name).is(200)
		}
	}
	s.get("/console/cluster/series?names=none").is(400)
}

func TestChartCountsFailingInstances(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80)
	s.register("orders", "10.0.0.2", 80, "healthy", "false")
	s.register("orders", "10.0.0.3", 80, "healthy", "false", "enabled", "false")
	const large = "/console/cluster/chart?name=failing"
	await.Until(t, func() error {
		if x := s.charts(large).Series[0]; x.Name != "failing" || x.Figure != 1 {
			return fmt.Errorf("the chart has %+v, want 1 failing instance", x)
		}
		return nil
	})
}

func TestChartNamesTheCallersOfAllNodes(t *testing.T) {
	t.Parallel()
	_, sites := nodes(t, servertest.With(withAuth))
	const path, read = "/console/cluster/chart?name=requests", "GET /nacos/v1/console/server/state"
	for _, s := range sites {
		app := s.newBrowser(t)
		app.get("/nacos/v1/console/server/state", "Client-AppName", "<b>orders").is(200)
		app.get("/made-up/path", "Client-AppName", "scanner")
	}
	s := sites[0]
	s.get(path).is(200, "Top applications", "scanner", "Counted from").hides("made-up")
	s.get(path+"&operation="+url.QueryEscape(read)).is(200, "<b>orders 100.0% 3").hides("scanner")
	s.get("/console/cluster/chart?name=errors").is(200).hides("scanner")
	s.get(path+"&from=1000&to=2000").is(200, "Nothing was counted").hides("scanner")
	s.get("/console/cluster/chart?name=none").is(404)
	s.member(t, "anna", "test:*:*", "rw").get(path).is(200, "permission to view all namespaces").hides("scanner", read)
}

func TestEditorSeesWholeClusterWithoutActions(t *testing.T) {
	t.Parallel()
	keyFile := filepath.Join(t.TempDir(), "cluster.key")
	writeKey := func(letter string) {
		if err := os.WriteFile(keyFile, []byte(strings.Repeat(letter+"0123456789", 4)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	writeKey("a")
	withKeyFile := func(s *settings.Settings) { s.ClusterKey, s.ClusterKeyFile = "", keyFile }
	c, sites := nodes(t, servertest.With(withAuth), servertest.With(withKeyFile))
	writeKey("b") // causes a finding that only some users may read
	lead := c.Leader()
	here, there := sites[lead], sites[(lead+1)%3]
	for _, name := range []string{"a", "b", "c"} {
		there.publish("public", "g", name, "x", "")
	}
	recorder := here.Recorder()
	recorder.Sample()
	if err := recorder.Store(t.Context()); err != nil {
		t.Fatal(err)
	}
	here.shows("/console/cluster", "cluster.key")
	anna := here.member(t, "anna", "test:*:*", "rw")
	anna.get("/console/cluster").is(200, "3 of 3 nodes are up.", there.Members().Self().Addr(), "An administrator can see the details").
		hides("cluster.key", "Add node", "Replace", "Make leader", "Remove node")
	anna.get("/console/cluster").hides("Failing instances")
	anna.get("/console/cluster/series?names=failing").is(400)
	anna.get("/nacre/v1/series?names=failing").is(403)
	anna.post("/console/cluster/remove", fields("id", there.Members().Self().ID)).is(403)
	charted := func() error {
		data := anna.charts("/console/cluster")
		// A late sample lowers the rate, so the count isn't exact on a busy machine.
		if x := data.Series[4]; x.Name != "publishes" || x.Figure == 0 || !strings.Contains(fmt.Sprint(data.Marks), "became leader") {
			return fmt.Errorf("no publishes or no election: %+v", data)
		}
		return nil
	}
	await.Until(t, charted)
	if err := there.Stop(); err != nil {
		t.Fatal(err)
	}
	gone := there.Members().Self().Addr()
	anna.shows("/console/cluster", gone+" Down for", gone+" has been down for", "One more failure stops writes.")
	await.Until(t, charted)
	await.Until(t, func() error {
		data, got := anna.charts("/console/cluster"), map[string]string{}
		for _, n := range data.Nodes {
			for _, part := range n.Band {
				got[n.Name] = part.Kind
			}
		}
		want := map[string]string{
			here.Members().Self().Addr(): "leads", gone: "down", sites[(lead+2)%3].Members().Self().Addr(): "follows",
		}
		if !maps.Equal(got, want) || data.Marks[0].Text != gone+" went down" || !data.Series[0].Partial {
			return fmt.Errorf("bands end with %v, want %v, an event for the node that is down, and partial figures: %+v", got, want, data)
		}
		return nil
	})
}

func TestPartialRefreshDoesNotConsumeFlashMessage(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	done := s.post("/console/settings/namespaces", url.Values{"id": {"dev"}, "name": {"Development"}})
	if a := s.get("/", "HX-Request", "true"); strings.Contains(a.body, "Created Development") {
		t.Error("the overview says what the list is to say")
	}
	if a := s.follow(done); !strings.Contains(a.body, "Created Development") {
		t.Error("the list does not say it")
	}
}
