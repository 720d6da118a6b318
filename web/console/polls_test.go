package console_test

import (
	"crypto/md5"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// longPoll polls the configuration "a" with the MD5 of a content, and returns when the node responds or the test ends.
func (s *site) longPoll(t *testing.T, content string) {
	body := fmt.Sprintf("Listening-Configs=a%%02g%%02%x%%01", md5.Sum([]byte(content)))
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL+"/nacos/v1/cs/configs/listener", strings.NewReader(body))
	if err != nil {
		t.Error(err)
		return
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Client-AppName", "orders")
	request.Header.Set("Long-Pulling-Timeout", "300000")
	if response, err := http.DefaultClient.Do(request); err == nil {
		_, _ = io.Copy(io.Discard, response.Body)
		_ = response.Body.Close()
	}
}

// sumOfMetric adds up a series of all nodes.
func sumOfMetric(t *testing.T, sites []*site, series string) (sum int) {
	t.Helper()
	line := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(series) + ` (\d+)$`)
	for _, s := range sites {
		n, err := strconv.Atoi(first(line, s.get("/metrics").raw))
		if err != nil {
			t.Fatalf("want the metric %s: %v", series, err)
		}
		sum += n
	}
	return sum
}

func TestPollerBehindABalancerCountsOnce(t *testing.T) {
	t.Parallel()
	_, sites := nodes(t)
	var polls sync.WaitGroup
	t.Cleanup(polls.Wait)
	for i := range 4 { // each change ends the waiting poll, and the next one reaches the next node
		content, s := fmt.Sprint("version ", i), sites[i%3]
		s.publish("public", "g", "a", content, "alice")
		polls.Wait()
		polls.Go(func() { s.longPoll(t, content) })
		await.True(t, "the poll waits", func() bool { waiting, _ := s.Delivery().WaitingPolls(); return waiting == 1 })
		for series, want := range map[string]int{
			`nacre_clients{transport="http"}`: 1, `nacre_listeners{state="in_sync"}`: 1, `nacre_listeners{state="behind"}`: 0,
		} {
			if got := sumOfMetric(t, sites, series); got != want {
				t.Errorf("after change %d, the nodes' %s add up to %d, want %d", i, series, got, want)
			}
		}
		sites[1].get("/console/config/clients?ns=public&group=g&dataId=a").is(200, "1/1")
	}
	if got := sumOfMetric(t, sites, "nacre_push_ack_seconds_count"); got == 0 {
		t.Error("no delivery latency was measured, want that of the polls")
	}
}

func TestUnusableFolderIsOneProblemWithItsRunbook(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t)
	dir := c.Nodes[2].Dir
	if err := os.Rename(dir, dir+".moved"); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := os.Rename(dir+".moved", dir); err != nil {
			t.Error(err)
		}
	}()
	const cause = "data folder or one of its databases was deleted"
	for _, s := range []*site{sites[0], sites[2]} {
		s.shows("/console/cluster", cause)
		notices, _, _ := strings.Cut(s.get("/console/cluster").body, `id="nodes"`)
		if n := strings.Count(notices, cause); n != 1 || !strings.Contains(notices, "#lost-data-folder") {
			t.Errorf("want the cause once, with a link to its runbook, but it appears %d times in: %s", n, text(notices))
		}
	}
}
