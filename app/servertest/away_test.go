package servertest

import (
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// poll long-polls configuration "a" like a Nacos 1 client that has the given content.
func poll(t *testing.T, s *Server, content string) (status int, body string) {
	t.Helper()
	return httpDo(t, "POST", s.URL+"/nacos/v1/cs/configs/listener", fmt.Sprintf("Listening-Configs=a%%02g%%02%x%%01", md5.Sum([]byte(content))),
		"Content-Type", "application/x-www-form-urlencoded", "Long-Pulling-Timeout", "60000")
}

// Nacos 1 clients only switch servers after an error. A node without quorum must reject their polls, or they
// would never learn of changes.
func TestNodeWithoutQuorumRejectsLongPolls(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, hastyExceptFirst())
	last := c.Nodes[2]
	c.Nodes[0].mustPublish(t, "a", "before")
	waitContent(t, c, "a", "before")
	held := make(chan string, 1)
	go func() {
		status, body := poll(t, last, "before")
		held <- fmt.Sprint(status, body)
	}()
	await.Until(t, func() error {
		if len(last.Delivery().ListeningsOfConfig(config.Key{Namespace: "public", Group: "g", DataID: "a"})) == 0 {
			return errors.New("nobody listens")
		}
		return nil
	})
	var stopping sync.WaitGroup // polls are only rejected for a while, which may pass before Stop returns
	defer stopping.Wait()
	stopping.Go(func() {
		for _, s := range c.Nodes[:2] {
			if err := s.Stop(); err != nil {
				t.Error(err)
			}
		}
	})
	if got := await.Receive(t, "the answer to the waiting poll", held); got != "200" {
		t.Errorf("the waiting poll is answered %s", got)
	}
	await.True(t, "polls are rejected", func() bool {
		status, _ := poll(t, last, "other")
		return status == http.StatusServiceUnavailable
	})
	if err := last.holds(t, "a", "before"); err != nil {
		t.Error(err)
	}
	// Polls work again later, as there may be no other node. But only a client without a content is notified.
	both := fmt.Sprintf("Listening-Configs=newer%%02g%%02%x%%01a%%02g%%02%%01", md5.Sum([]byte("1")))
	await.Until(t, func() error {
		status, body := httpDo(t, "POST", last.URL+"/nacos/v1/cs/configs/listener", both,
			"Content-Type", "application/x-www-form-urlencoded", "Long-Pulling-Timeout", "60000")
		if status != http.StatusOK || strings.TrimSpace(body) != "a%02g%01" {
			return fmt.Errorf("%d %s", status, body)
		}
		return nil
	})
	if status, body := poll(t, last, "newer"); status != http.StatusServiceUnavailable {
		t.Errorf("a client with a newer content got %d %s", status, body)
	}
	wantStatus(t, last, http.StatusNotFound, "", "/nacos/v1/cs/configs?group=g&dataId=optional")
	wantStatus(t, last, http.StatusOK, "", "/readyz?for=reads", pathOfInstances)
}

const pathOfInstances = "/nacos/v1/ns/instance/list?serviceName=a"

// readsOfA are the ways in which programs read the configuration "a".
var readsOfA = []string{
	"/nacos/v1/cs/configs?group=g&dataId=a", "/nacos/v1/cs/configs?group=g&dataId=a&show=all", "/nacos/v2/cs/config?group=g&dataId=a",
	"/nacos/v3/client/cs/config?groupName=g&dataId=a", "/nacos/v3/admin/cs/config?groupName=g&dataId=a", "/nacre/v1/config?group=g&dataId=a",
}

// wantStatus waits until each path is answered with this status and text.
func wantStatus(t *testing.T, s *Server, want int, text string, paths ...string) {
	t.Helper()
	for _, path := range paths {
		await.Until(t, func() error {
			if status, body := httpDo(t, "GET", s.URL+path, ""); status != want || !strings.Contains(body, text) {
				return fmt.Errorf("%s: %d %s", path, status, body)
			}
			return nil
		})
	}
}

// dbProxy is a TCP proxy for a database. It forwards connections until Cut is called.
type dbProxy struct {
	net.Listener
	to  string
	mu  sync.Mutex
	cut bool
	all []net.Conn
}

func newDBProxy(t *testing.T, to string) *dbProxy {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c := &dbProxy{Listener: ln, to: to}
	var carriers sync.WaitGroup
	carriers.Go(func() {
		for {
			in, err := ln.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", to)
			if err != nil || !c.hold(in, out) {
				in.Close()
				if err == nil {
					out.Close()
				}
				continue
			}
			for from, to := range map[net.Conn]net.Conn{in: out, out: in} {
				carriers.Go(func() {
					_, _ = io.Copy(to, from)
					to.Close()
				})
			}
		}
	})
	t.Cleanup(func() {
		c.Cut()
		ln.Close()
		carriers.Wait()
	})
	return c
}

func (c *dbProxy) hold(conns ...net.Conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all = append(c.all, conns...)
	return !c.cut
}

// Cut closes all current and future connections.
func (c *dbProxy) Cut() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cut = true
	for _, nc := range c.all {
		nc.Close()
	}
}

// A node that lost its database connection redirects its clients and refuses reads, but only while another node has one.
func TestNodeWithoutDatabaseRedirectsClientsOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	_, rest, _ := strings.Cut(dsn, "@tcp(")
	addr, _, _ := strings.Cut(rest, ")")
	cable := newDBProxy(t, addr)
	c := Cluster(t, 1, OnMySQL(dsn))
	well := c.Nodes[0]
	cut := c.start(OnMySQL(strings.Replace(dsn, addr, cable.Addr().String(), 1)), Hasty())
	c.Nodes = append(c.Nodes, cut)
	c.List()
	c.WaitReady()
	well.mustPublish(t, "a", "before")
	await.Until(t, func() error { return cut.holds(t, "a", "before") })
	await.Until(t, func() error { // a node only notifies the members it knows
		if _, body := httpDo(t, "GET", well.URL+"/nacre/v1/cluster", ""); strings.Count(body, `"UP"`) != 2 {
			return fmt.Errorf("it shows %s", body)
		}
		return nil
	})
	clients, changes := grpcClients(t, cut), openChanges(t, cut, "now")
	cable.Cut()
	await.Until(t, func() error {
		if status, body := cut.readyz(t); status != http.StatusServiceUnavailable {
			return fmt.Errorf("readiness is %d %s", status, body)
		}
		return nil
	})
	well.mustPublish(t, "a", "after")
	if status, body := poll(t, cut, "after"); status != http.StatusServiceUnavailable {
		t.Errorf("a client with the newer content got %d %s", status, body)
	}
	for module, client := range clients {
		await.Receive(t, "the redirect of the client for "+module, client.Ended())
	}
	const reason = "another node is up to date"
	wantStatus(t, cut, http.StatusServiceUnavailable, reason, readsOfA...)
	wantStatus(t, cut, http.StatusServiceUnavailable, reason, "/readyz", "/readyz?for=reads")
	for attempt := range 4 { // the Go SDK makes three attempts
		if client, err := rpctest.Dial(t.Context(), cut.GRPC, rpctest.Options{IP: "127.0.0.2"}); err == nil {
			client.Close()
			t.Errorf("attempt %d of a new client was accepted, want all to be refused", attempt+1)
		}
	}
	if c, isOpen := changes.next(); isOpen {
		t.Errorf("the feed sent %+v, want it to end", c)
	}
	wantFeedRefused(t, cut, reason)
	wantStatus(t, cut, http.StatusOK, "", pathOfInstances)
	wantStatus(t, well, http.StatusOK, reason, "/nacre/v1/findings", "/nacre/v1/cluster")

	succeed(t, well.Stop())
	wantStatus(t, cut, http.StatusOK, "before", readsOfA...)
	wantStatus(t, cut, http.StatusOK, "", "/readyz?for=reads")
	if id := openChanges(t, cut, changes.id).id; id != changes.id {
		t.Errorf("in a full outage, the feed resumed at %q, want %s", id, changes.id)
	}
}
