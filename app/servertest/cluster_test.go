package servertest

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// client keeps no connections, so that parallel tests share none.
var client = &http.Client{Timeout: await.Limit, Transport: &http.Transport{DisableKeepAlives: true}}

func readyTimeout(d time.Duration) Option {
	return func(o *options) { o.server.Tuning.ReadyTimeout = d }
}

func redirectInterval(d time.Duration) Option {
	return func(o *options) { o.server.Tuning.RedirectInterval = d }
}

// hastyExceptFirst is Hasty for all nodes of a cluster but the first, which takes the writes that must succeed.
func hastyExceptFirst() Option {
	isFirst := true
	return func(o *options) {
		if !isFirst {
			Hasty()(o)
		}
		isFirst = false
	}
}

// proxyTo returns a reverse proxy for the server at target.
func proxyTo(target *url.URL) *httputil.ReverseProxy {
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = client.Transport
	return proxy
}

func publish(s *Server, dataID, content string) error {
	res, err := client.PostForm(s.URL+"/nacos/v1/cs/configs", url.Values{"dataId": {dataID}, "group": {"g"}, "content": {content}})
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if b, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK {
		return fmt.Errorf("publishing %s at %s: %d %s", dataID, s.URL, res.StatusCode, b)
	}
	return nil
}

func read(s *Server, dataID string) (string, error) {
	res, err := client.Get(s.URL + "/nacos/v1/cs/configs?group=g&dataId=" + dataID)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if res.StatusCode != http.StatusOK {
		return "", fmt.Errorf("reading %s: %d %s", dataID, res.StatusCode, b)
	}
	return string(b), err
}

// waitContent waits until every running node returns content for dataID.
func waitContent(t *testing.T, c *Nodes, dataID, content string) {
	t.Helper()
	await.Until(t, func() error {
		for i, s := range c.Nodes {
			if s.stop == nil {
				continue
			}
			if got, err := read(s, dataID); err != nil || got != content {
				return fmt.Errorf("node %d answers %q for %s (%v), want %q", i, got, dataID, err, content)
			}
		}
		return nil
	})
}

func TestClusterServesWritesAcrossRestarts(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3)
	for i, s := range c.Nodes {
		id := fmt.Sprintf("by-%d", i)
		if err := publish(s, id, "v1"); err != nil {
			t.Fatal(err)
		}
		if got, err := read(s, id); err != nil || got != "v1" {
			t.Fatalf("the node that took it answers %q, %v", got, err)
		}
		waitContent(t, c, id, "v1")
	}

	// Stop the leader and restart it with new addresses.
	led := c.Leader()
	if err := c.Nodes[led].Stop(); err != nil {
		t.Fatal(err)
	}
	for i, s := range c.Nodes {
		if i == led {
			continue
		}
		if err := publish(s, "without-leader", fmt.Sprint(i)); err != nil {
			t.Fatal(err)
		}
		waitContent(t, c, "without-leader", fmt.Sprint(i))
	}
	c.Restart(led)
	c.List()
	c.WaitReady()
	if err := publish(c.Nodes[led], "back", "yes"); err != nil {
		t.Fatal(err)
	}
	waitContent(t, c, "back", "yes")

	// Stop all nodes and restart them with new addresses.
	c.stopAll()
	for i := range c.Nodes {
		c.Restart(i)
	}
	c.List()
	c.WaitReady()
	waitContent(t, c, "by-0", "v1")
	waitContent(t, c, "back", "yes")
	if err := publish(c.Nodes[0], "after", "all"); err != nil {
		t.Fatal(err)
	}
	waitContent(t, c, "after", "all")
}
