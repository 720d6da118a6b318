package servertest

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/naming"
)

var orders = naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}

func instanceAt(port int) naming.Instance {
	return naming.Instance{IP: "10.0.0.1", Port: port, Weight: 1, Healthy: true, Enabled: true}
}

// connect opens a client session on s and registers an instance of orders.
func connect(t *testing.T, s *Server, id string, port int) *naming.Session {
	t.Helper()
	c := s.Naming().Open(naming.Client{ID: id, IP: "10.0.0.1"}, nil)
	if err := c.Register(orders, instanceAt(port)); err != nil {
		t.Fatal(err)
	}
	return c
}

// checkPorts checks that every running node lists healthy instances with exactly these ports.
func checkPorts(c *Nodes, ports ...int) error {
	for i, s := range c.Nodes {
		if s.stop == nil {
			continue
		}
		var got []int
		for _, h := range s.Naming().Lookup(orders, naming.Query{HealthyOnly: true}).Hosts {
			got = append(got, h.Port)
		}
		if !slices.Equal(got, ports) {
			return fmt.Errorf("node %d shows %v, want %v", i, got, ports)
		}
	}
	return nil
}

func instanceRequest(s *Server, method, path string, port int) (string, error) {
	form := url.Values{
		"serviceName": {"orders"}, "ip": {"10.0.0.1"}, "port": {fmt.Sprint(port)},
		// Don't expire on a slow machine.
		"metadata": {`{"preserved.heart.beat.timeout":"600000","preserved.ip.delete.timeout":"600000"}`},
	}
	return bodyOf(method, s.URL+path+"?"+form.Encode())
}

// bodyOf sends a request and returns the body of a successful response.
func bodyOf(method, target string) (string, error) {
	req, err := http.NewRequest(method, target, nil)
	if err != nil {
		return "", err
	}
	res, err := client.Do(req)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if res.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s %s: %d %s", method, target, res.StatusCode, b)
	}
	return string(b), err
}

func TestInstancesReplicateToAllNodes(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3)
	first := connect(t, c.Nodes[0], "first", 1)
	connect(t, c.Nodes[1], "second", 2)
	for port := 3; port < 9; port++ { // any node forwards the request to the owner
		if _, err := instanceRequest(c.Nodes[port%3], http.MethodPost, "/nacos/v1/ns/instance", port); err != nil {
			t.Fatal(err)
		}
	}
	await.Until(t, func() error { return checkPorts(c, 1, 2, 3, 4, 5, 6, 7, 8) })
	for _, s := range c.Nodes {
		if answer, err := instanceRequest(s, http.MethodPut, "/nacos/v1/ns/instance/beat", 5); err != nil || !strings.Contains(answer, `"code":10200`) {
			t.Errorf("a heartbeat is answered %s, %v", answer, err)
		}
	}
	if _, err := instanceRequest(c.Nodes[0], http.MethodDelete, "/nacos/v1/ns/instance", 4); err != nil {
		t.Fatal(err)
	}
	first.Close("test")
	await.Until(t, func() error { return checkPorts(c, 2, 3, 5, 6, 7, 8) })

	// Silent instances are held on all nodes, and any node can end the hold.
	var silent []*naming.Session
	for n := range 10 {
		silent = append(silent, c.Nodes[0].Naming().Open(naming.Client{ID: fmt.Sprint("silent", n)}, nil))
		if err := silent[n].Register(orders, naming.Instance{IP: fmt.Sprint("127.0.1.", n+1), Port: 9}); err != nil {
			t.Fatal(err)
		}
		silent[n].SetSilent(true)
	}
	silent[0].CloseSilent()
	await.True(t, "the instance is held", func() bool { return c.Nodes[0].Naming().Hold.State().Instances == 1 })
	for _, step := range [][2]string{{http.MethodGet, `"instances":1,`}, {http.MethodDelete, `"expired":1`}} {
		if answer, err := bodyOf(step[0], c.Nodes[2].URL+"/nacre/v1/naming/hold"); err != nil || !strings.Contains(answer, step[1]) {
			t.Errorf("%s of the hold: %s, %v", step[0], answer, err)
		}
	}
	for _, s := range silent {
		s.Close("test")
	}

	// When a node stops, its instances stay listed. They are not duplicated when a client reconnects to
	// another node.
	stopped := c.Nodes[1].Members().Self().ID
	if err := c.Nodes[1].Stop(); err != nil {
		t.Fatal(err)
	}
	await.True(t, "the other nodes have noticed the stop", func() bool {
		noticed := !slices.ContainsFunc([]*Server{c.Nodes[0], c.Nodes[2]}, func(s *Server) bool {
			return !slices.ContainsFunc(s.Naming().Copies().CopiedRuns(), func(r naming.CopiedRun) bool { return r.Node == stopped && r.DownFor > 0 })
		})
		if err := checkPorts(c, 2, 3, 5, 6, 7, 8); err != nil {
			t.Fatal(err)
		}
		return noticed
	})
	connect(t, c.Nodes[2], "second-again", 2)
	await.Until(t, func() error {
		if p := c.Nodes[0].Naming().Queries.Publishers(orders); !slices.ContainsFunc(p, func(p naming.Publisher) bool { return p.Client.ID == "second-again" }) {
			return fmt.Errorf("registered by %v", p)
		}
		return checkPorts(c, 2, 3, 5, 6, 7, 8)
	})

	// A restarted node has all instances as soon as it is ready.
	c.Restart(1)
	c.List()
	c.WaitReady()
	if err := checkPorts(c, 2, 3, 5, 6, 7, 8); err != nil {
		t.Error(err)
	}
}
