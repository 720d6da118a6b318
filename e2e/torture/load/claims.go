package load

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// claimInterval is the pause between two questions to a node about the state of the cluster.
const claimInterval = time.Second

// runClaims records what one node says about itself and the cluster.
func (c *client) runClaims(ctx context.Context) {
	for ctx.Err() == nil {
		pause(ctx, claimInterval)
		ids := c.nodes()
		if claim, ok := c.askClaim(ctx, ids[c.home%len(ids)]); ok {
			c.w.rec.Record(history.Entry{Claim: claim})
		}
	}
}

// Reports reports whether one node has a finding about another, or about itself.
func (w *World) Reports(ctx context.Context, node int, s history.Subject) bool {
	c := w.client()
	defer c.api(node).client.CloseIdleConnections()
	claim, ok := c.askClaim(ctx, node)
	return ok && slices.Contains(claim.Findings, s)
}

// askClaim returns false if the node doesn't answer everything.
func (c *client) askClaim(ctx context.Context, id int) (*history.Claim, bool) {
	a, ids := c.api(id), c.nodes()
	claim := &history.Claim{Node: id, Call: c.w.rec.Now()}
	ready := a.do(ctx, http.MethodGet, "/readyz", nil, nil, "")
	claim.Ready = ready.status == http.StatusOK
	var found apitypes.Findings
	if ready.err != nil || !a.getJSON(ctx, "/nacre/v1/findings", &found) {
		return nil, false
	}
	claim.Passed = slices.ContainsFunc(found.Passed, func(p apitypes.PassedCheck) bool { return p.Check == "cluster" })
	for _, f := range found.Findings {
		claim.Findings = append(claim.Findings, history.Subject{What: f.ID, Node: c.w.lab.NodeAt(f.Node)})
	}
	var cluster struct {
		Reached, Needed int
		Members         []struct{ Address, State string }
	}
	if len(ids) > 1 && !a.getJSON(ctx, "/nacre/v1/cluster", &cluster) {
		return nil, false
	}
	claim.Tolerance = max(cluster.Reached-cluster.Needed, 0)
	for _, m := range cluster.Members {
		if m.State == "UP" {
			claim.Up = append(claim.Up, c.w.lab.NodeAt(m.Address))
		}
	}
	if len(ids) > 1 {
		claim.NotUp = slices.DeleteFunc(slices.Clone(ids), func(id int) bool { return slices.Contains(claim.Up, id) })
	}
	claim.Findings = slices.DeleteFunc(claim.Findings, func(s history.Subject) bool { return s.Node != 0 && !slices.Contains(ids, s.Node) })
	claim.Return = c.w.rec.Now()
	return claim, true
}

func (a *api) getJSON(ctx context.Context, path string, out any) bool {
	r := a.do(ctx, http.MethodGet, path, nil, nil, "")
	return r.err == nil && r.status == http.StatusOK && json.Unmarshal(r.body, out) == nil
}

// ReceiveAlarms subscribes to the notifications about nodes, and records them until End is called.
func (w *World) ReceiveAlarms() error {
	return w.addWebhook("torture", `"events":["node.down"]`, w.receiveAlarm)
}

func (w *World) receiveAlarm(_ http.ResponseWriter, r *http.Request) {
	var m struct {
		Type string
		Data struct {
			Phase string
			Items []struct {
				Node, Cause string
				Finding     struct{ ID string }
			}
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&m); err != nil || m.Data.Phase != "started" {
		return
	}
	for _, item := range m.Data.Items {
		s := history.Subject{What: m.Type, Node: w.lab.NodeAt(item.Node)}
		switch {
		case item.Finding.ID != "":
			s.What = item.Finding.ID
		case m.Type == history.Outage && item.Cause != "isolated":
			s.Node = 0
		}
		w.rec.Record(history.Entry{Alarm: &history.Alarm{Subject: s, At: w.rec.Now()}})
	}
}
