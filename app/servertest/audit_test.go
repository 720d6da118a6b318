package servertest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// TestAuditAPIMergesLogsOfAllNodes reads the audit log from each node, and again after one node has stopped.
func TestAuditAPIMergesLogsOfAllNodes(t *testing.T) {
	t.Parallel()
	const password = "correct horse battery staple"
	c := Cluster(t, 3)
	await.Until(t, func() error {
		_, err := c.Nodes[c.Leader()].Users().Setup.AddFirst(t.Context(), "nacos", password)
		return err
	})
	for i, s := range c.Nodes {
		if err := publish(s, fmt.Sprint("by-", i), "x"); err != nil {
			t.Fatal(err)
		}
		// The logs are merged by their times in milliseconds, so each publish needs a millisecond of its own.
		publishedMs := time.Now().UnixMilli()
		await.True(t, "the next millisecond has begun", func() bool { return time.Now().UnixMilli() > publishedMs })
	}
	type answer struct {
		Lines []struct{ Node, Name, Via string }
		// Unreached are the nodes that did not answer.
		Unreached []struct{ Address string }
	}
	read := func(s *Server) (a answer, err error) {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+"/nacre/v1/audit?action=config.publish&text=by-", nil)
		if err != nil {
			return a, err
		}
		req.SetBasicAuth("nacos", password)
		res, err := client.Do(req)
		if err != nil {
			return a, err
		}
		defer res.Body.Close()
		body, err := io.ReadAll(res.Body)
		if err == nil && res.StatusCode != http.StatusOK {
			err = fmt.Errorf("%d %s", res.StatusCode, body)
		}
		if err != nil {
			return a, err
		}
		return a, json.Unmarshal(body, &a)
	}
	for i, s := range c.Nodes {
		await.Until(t, func() error {
			a, err := read(s)
			if err == nil && (len(a.Lines) != 3 || len(a.Unreached) != 0) {
				err = fmt.Errorf("node %d says %+v", i, a)
			}
			return err
		})
	}
	a, err := read(c.Nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	for i, l := range a.Lines { // newest first, each from the node that handled the request
		if s := c.Nodes[2-i]; l.Name != fmt.Sprint("by-", 2-i) || "http://"+l.Node != s.URL || l.Via != "v1" {
			t.Errorf("line %d is %+v", i, l)
		}
	}
	if err := c.Nodes[2].Stop(); err != nil {
		t.Fatal(err)
	}
	await.Until(t, func() error {
		a, err := read(c.Nodes[0])
		if err == nil && (len(a.Lines) != 2 || len(a.Unreached) != 1) {
			err = fmt.Errorf("without a node: %+v", a)
		}
		return err
	})
}
