package servertest

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
)

// httpDo sends a request and returns status and body.
func httpDo(t *testing.T, method, url, body string, header ...string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	res, err := client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return res.StatusCode, string(b)
}

func TestStrongReadsAndConditionsSeeWhatAnyNodeAcknowledged(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3)
	for i := range 60 {
		writer, reader := c.Nodes[i%3], c.Nodes[(i+1+i/3%2)%3]
		content := fmt.Sprint("value ", i)
		status, body := httpDo(t, "PUT", writer.URL+"/nacre/v1/config?dataId=a&group=g", `{"content":"`+content+`"}`, "Content-Type", "application/json")
		if status != http.StatusOK {
			t.Fatalf("%d %s", status, body)
		}
		switch i % 4 {
		case 0:
			_, body = httpDo(t, "GET", reader.URL+"/nacre/v1/config?dataId=a&group=g&consistency=strong", "")
		case 1:
			_, body = httpDo(t, "GET", reader.URL+"/nacos/v1/cs/configs?dataId=a&group=g", "", "Nacre-Consistency", "strong")
		case 2:
			_, body = httpDo(t, "GET", reader.URL+"/nacos/v3/client/cs/config?dataId=a&groupName=g", "", "Nacre-Consistency", "strong")
		case 3:
			_, after, _ := strings.Cut(body, `"revision":`)
			revision, _, _ := strings.Cut(after, ",")
			content = "changed " + content
			if status, body = httpDo(t, "PUT", reader.URL+"/nacre/v1/config?dataId=a&group=g&ifRevision="+revision, `{"content":"`+content+`"}`, "Content-Type", "application/json"); status != http.StatusOK {
				t.Fatalf("a change of what another node acknowledged just now was refused: %d %s", status, body)
			}
			continue
		}
		if !strings.Contains(body, content) {
			t.Fatalf("read %d: %.200s, want %s", i, body, content)
		}
	}
}

// instanceActionPath is the path of an instance's override or drain, with %s for one of these words.
const instanceActionPath = "/nacre/v1/naming/%s?namespace=public&group=DEFAULT_GROUP&service=orders&ip=10.0.0.1&port=1"

// A node that hasn't applied an override yet must not report that there is none to delete, or the instance
// would stay offline.
func TestDeleteOverrideIsStronglyConsistent(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3)
	connect(t, c.Nodes[0], "shop", 1)
	await.Until(t, func() error { return checkPorts(c, 1) })
	for i := range 30 {
		writer, other := c.Nodes[i%3], c.Nodes[(i+1+i/3%2)%3]
		if status, body := httpDo(t, "PATCH", writer.URL+fmt.Sprintf(instanceActionPath, "override"), `{"enabled":false}`, "Content-Type", "application/json"); status != http.StatusOK {
			t.Fatalf("%d %s", status, body)
		}
		if status, body := httpDo(t, "DELETE", other.URL+fmt.Sprintf(instanceActionPath, "override"), ""); status != http.StatusOK || !strings.Contains(body, "true") {
			t.Fatalf("another node, just after: %d %s", status, body)
		}
	}
}

func TestDeleteOverrideIsRefusedWithoutQuorum(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, Hasty())
	for _, s := range c.Nodes[:2] {
		if err := s.Stop(); err != nil {
			t.Fatal(err)
		}
	}
	for _, what := range []string{"override", "drain"} {
		if status, body := httpDo(t, "DELETE", c.Nodes[2].URL+fmt.Sprintf(instanceActionPath, what), ""); status != http.StatusServiceUnavailable {
			t.Errorf("%s, without the others: %d %s", what, status, body)
		}
	}
}

// configReads lists the configuration reads of every API. Each supports strong consistency through a header
// or a query parameter.
var configReads = []struct {
	path   string
	strong string // the query parameter, or "" to use the header
}{
	{"/nacos/v1/cs/configs?dataId=a&group=g", ""},
	{"/nacos/v1/cs/configs?search=accurate&dataId=a&group=g&pageNo=1&pageSize=10", ""},
	{"/nacos/v1/cs/history?search=accurate&dataId=a&group=g&pageNo=1&pageSize=10", ""},
	{"/nacos/v2/cs/config?dataId=a&group=g", ""},
	{"/nacos/v3/client/cs/config?dataId=a&groupName=g", ""},
	{"/nacos/v3/admin/cs/config?dataId=a&groupName=g", ""},
	{"/nacre/v1/config?dataId=a&group=g", "&consistency=strong"},
	{"/nacre/v1/configs?dataId=a", "&consistency=strong"},
	{"/nacre/v1/search?q=a", "&consistency=strong"},
	{"/nacre/v1/history?dataId=a&group=g", "&consistency=strong"},
	{"/nacre/v1/versions?dataId=a&group=g", "&consistency=strong"},
	{"/nacre/v1/export?dataId=a", "&consistency=strong"},
}

// reads requests configReads[i] and returns the status and the Nacre-Staleness-Ms header.
func (s *Server) reads(t *testing.T, i int, strong bool) (status int, staleness string) {
	t.Helper()
	r := configReads[i]
	url := s.URL + r.path
	if strong {
		url += r.strong
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if strong && r.strong == "" {
		req.Header.Set("Nacre-Consistency", "strong")
	}
	res, err := client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	_, _ = io.Copy(io.Discard, res.Body)
	return res.StatusCode, res.Header.Get("Nacre-Staleness-Ms")
}

// clusterWithKnownStaleness starts three nodes, and waits until each has the configuration "a" and knows its staleness.
func clusterWithKnownStaleness(t *testing.T, opts ...Option) *Nodes {
	t.Helper()
	c := Cluster(t, 3, opts...)
	c.Nodes[0].mustPublish(t, "a", "x")
	waitContent(t, c, "a", "x")
	for _, s := range c.Nodes { // staleness is first measured after the node becomes ready
		await.Until(t, func() error {
			if _, stale := s.reads(t, 0, false); stale == "unknown" {
				return errors.New("a node does not find out how old what it has may be")
			}
			return nil
		})
	}
	return c
}

func TestConfigReadsReportStaleness(t *testing.T) {
	t.Parallel()
	alone := Start(t)
	alone.mustPublish(t, "a", "x")
	shared := settings.IsExternal(os.Getenv(StorageEnv)) // other servers may write to its database
	c := clusterWithKnownStaleness(t)
	for i, r := range configReads {
		if status, stale := alone.reads(t, i, true); status != http.StatusOK || shared != (stale != "") {
			t.Errorf("%s of a node that runs alone: %d, %q", r.path, status, stale)
		}
		for n, s := range c.Nodes {
			begin := time.Now()
			for _, strong := range []bool{true, false} { // the strong read confirms that the node is up to date
				status, stale := s.reads(t, i, strong)
				if ms, err := strconv.Atoi(stale); status != http.StatusOK || err != nil || int64(ms) > time.Since(begin).Milliseconds() {
					t.Errorf("%s at node %d, strong %t: %d, %q", r.path, n, strong, status, stale)
				}
			}
		}
	}
}

func TestConfigReadsAreStaleOrRefusedWithoutQuorum(t *testing.T) {
	t.Parallel()
	c := clusterWithKnownStaleness(t, hastyExceptFirst())
	lead := c.Leader()
	followers := slices.Delete([]int{0, 1, 2}, lead, lead+1)
	for _, i := range []int{followers[0], lead} {
		if err := c.Nodes[i].Stop(); err != nil {
			t.Fatal(err)
		}
	}
	left := c.Nodes[followers[1]] // never the first node
	await.Until(t, func() error {
		_, stale := left.reads(t, 0, false)
		if ms, err := strconv.Atoi(stale); err != nil || ms < 2_000 {
			return fmt.Errorf("without the others the staleness is %q", stale)
		}
		return nil
	})
	var all sync.WaitGroup
	for i, r := range configReads {
		if status, _ := left.reads(t, i, false); status != http.StatusOK {
			t.Errorf("without a majority %s is %d", r.path, status)
		}
		all.Go(func() {
			if status, _ := left.reads(t, i, true); status != http.StatusServiceUnavailable {
				t.Errorf("without a majority a strong read of %s is %d", r.path, status)
			}
		})
	}
	all.Wait()
}
