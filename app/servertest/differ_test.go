package servertest

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// figure returns the first line of /metrics that starts with name.
func (s *Server) figure(t *testing.T, name string) string {
	t.Helper()
	_, body := httpDo(t, "GET", s.URL+"/metrics", "")
	for line := range strings.Lines(body) {
		if strings.HasPrefix(line, name) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// waitChecksumsMatch waits until every node reaches both peers and all have the same configuration checksums.
func waitChecksumsMatch(t *testing.T, c *Nodes) {
	t.Helper()
	for i, s := range c.Nodes {
		await.Until(t, func() error {
			for _, name := range []string{`nacre_cluster_members{reached="yes"} 2`, `nacre_cluster_members{reached="no"} 0`, "nacre_cluster_nodes_differing 0"} {
				if s.figure(t, name) == "" {
					return fmt.Errorf("node %d does not have the figure %s but %s", i, name, s.figure(t, "nacre_cluster_"))
				}
			}
			for _, other := range c.Nodes {
				if _, same, found := s.Configs().Sums().Compare(other.Configs().Sums()); !same || !found {
					return errors.New("two nodes can't be compared, or have different checksums")
				}
			}
			return nil
		})
	}
}

func TestConfigChecksumsMatchOnAllNodes(t *testing.T) {
	t.Parallel()
	checkChecksums(t)
}

func TestConfigChecksumsMatchOnMySQL(t *testing.T) {
	t.Parallel()
	checkChecksums(t, OnMySQL(mariadbtest.Shared(t).Database(t)))
}

func checkChecksums(t *testing.T, opts ...Option) {
	c := Cluster(t, 3, opts...)
	for i := range 60 {
		c.Nodes[i%3].mustPublish(t, fmt.Sprint("c", i%20), fmt.Sprint("value ", i))
	}
	if status, body := httpDo(t, "PUT", c.Nodes[0].URL+"/nacre/v1/config?dataId=c1&group=g", `{"content":"for some","gray":{"tag":"x"}}`, "Content-Type", "application/json"); status != http.StatusOK {
		t.Fatalf("%d %s", status, body)
	}
	if status, body := httpDo(t, "DELETE", c.Nodes[1].URL+"/nacre/v1/config?dataId=c2&group=g", ""); status != http.StatusOK {
		t.Fatalf("%d %s", status, body)
	}
	waitChecksumsMatch(t, c)
	away := (c.Leader() + 1) % 3
	if err := c.Nodes[away].Stop(); err != nil {
		t.Fatal(err)
	}
	c.Nodes[(away+1)%3].mustPublish(t, "c3", "while one is away")
	c.Restart(away) // loads its stored data, then catches up
	c.List()
	c.WaitReady()
	waitChecksumsMatch(t, c)
}

func TestPublishWaitsForListenersOnAllNodes(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3)
	await.Until(t, c.allUp)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	var acknowledge []func()
	var notified []chanNotifier
	for i, s := range c.Nodes {
		notifier := make(chanNotifier, 1)
		x := s.Delivery().Open(delivery.Client{ID: fmt.Sprint("c", i), Transport: delivery.GRPC, IP: "10.0.0.1"}, notifier)
		listen := func(md5 string) {
			if _, err := x.Listen([]delivery.Watch{{Key: k, MD5: md5}}); err != nil {
				t.Fatal(err)
			}
		}
		listen("")
		notified = append(notified, notifier)
		acknowledge = append(acknowledge, func() { listen(s.Configs().Item(k).Formal.MD5) })
	}
	for i, s := range c.Nodes {
		address := s.URL + "/nacre/v1/config?dataId=a&group=g&wait=sync"
		answer := make(chan string, 1)
		go func() {
			_, body := httpDo(t, "PUT", address+"&timeout=60s", fmt.Sprintf(`{"content":"%d"}`, i), "Content-Type", "application/json")
			answer <- body
		}()
		for _, n := range notified {
			await.Receive(t, "a notification", n)
		}
		waitContent(t, c, "a", fmt.Sprint(i))
		acknowledge[0]()
		acknowledge[1]()
		// Deleting a missing canary changes nothing, but waits for the same clients.
		if _, body := httpDo(t, "DELETE", address+"&timeout=100ms&gray=missing", ""); !strings.HasSuffix(body, `"inSync":2,"listeners":3}`) {
			t.Errorf("after a timeout at node %d: %s", i, body)
		}
		acknowledge[2]()
		if body := await.Receive(t, "the answer to the publish", answer); !strings.HasSuffix(body, `"inSync":3,"listeners":3}`) {
			t.Errorf("at node %d: %s", i, body)
		}
	}
}

// chanNotifier receives a value when a client has pending deliveries.
type chanNotifier chan struct{}

// Notify implements delivery.Notifier.
func (c chanNotifier) Notify() {
	select {
	case c <- struct{}{}:
	default:
	}
}
