package clusterquery

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// auditClock is shared by the audit logs of all nodes.
var auditClock = clock.NewFixed(time.Unix(1e9, 0))

// auditLog returns a log that runs until the test ends.
func auditLog(t *testing.T) *audit.Log {
	t.Helper()
	l, err := audit.Open(audit.Options{Dir: t.TempDir(), Clock: auditClock})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); l.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		<-done
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return l
}

func TestAuditMergesLogsOfAllNodes(t *testing.T) {
	w, nodes := newNodes(t, 3)
	for i := range 300 {
		auditClock.Add(time.Second)
		nodes[i%7%3].audit.Note("", journal.AuditRecord{Action: "login", User: fmt.Sprint("u", i)}, nil)
	}
	read := func(limit int) (users []string) {
		t.Helper()
		for from := ""; ; {
			page, err := nodes[1].Audit(t.Context(), audit.Filter{Action: "login"}, from, limit)
			if err != nil || len(page.Missing) > 0 || len(page.Rows) > limit {
				t.Fatal(page, err)
			}
			for _, r := range page.Rows {
				if r.Node.Name == "" {
					t.Errorf("nobody knows where %s logged in", r.User)
				}
				users = append(users, r.User)
			}
			if from = page.Next; from == "" {
				return users
			}
		}
	}
	var want []string
	for i := range 300 {
		want = append(want, fmt.Sprint("u", 299-i))
	}
	for _, limit := range []int{7, 50, 500} {
		if got := read(limit); strings.Join(got, " ") != strings.Join(want, " ") {
			t.Errorf("with %d at a time they are %v", limit, got)
		}
	}
	w.set(w.cut, "id2", true)
	page, err := nodes[0].Audit(t.Context(), audit.Filter{}, "", 10)
	if err != nil || len(page.Missing) != 1 || page.Missing[0].Name != "node2" || len(page.Rows) != 10 {
		t.Errorf("without a node: %+v, %v", page, err)
	}
	checks := nodes[0].AuditChecks(t.Context())
	if len(checks) != 3 || checks[0].Value.Wrong != nil || checks[1].Value.Lines == 0 || checks[2].Err == nil {
		t.Errorf("the checks say %+v", checks)
	}
	for _, from := range []string{"x", "id0:0", "id0:-1", ","} {
		if _, err := nodes[0].Audit(t.Context(), audit.Filter{}, from, 10); fault.KindOf(err) != fault.Invalid {
			t.Errorf("%q is a place: %v", from, err)
		}
	}
}
