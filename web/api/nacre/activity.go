package nacre

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

type activityIn struct {
	Namespace string   `query:"namespace" doc:"default: all namespaces"`
	FromMs    int64    `query:"fromMs" doc:"start of the period, in ms since 1970"`
	ToMs      int64    `query:"toMs" doc:"end of the period; default: now"`
	Kind      []string `query:"kind" doc:"only these kinds: change, incident, instances, clients, request, rollout or node"`
	App       string   `query:"app" doc:"only this application, with the configurations that its clients subscribed to"`
	Service   string   `query:"service" doc:"only this service, with the configurations that its clients subscribed to"`
	Before    string   `query:"before" doc:"next of the previous page"`
}

type activityAnswer struct {
	Rows []activityRow `json:"rows"`
	Next string        `json:"next" doc:"continues with older rows, even after a short page; empty at the end"`
}

type activityRow struct {
	AtMs      int64  `json:"atMs"`
	SinceMs   int64  `json:"sinceMs,omitempty" doc:"start of an outage or gap, which ended at atMs"`
	Kind      string `json:"kind"`
	Action    string `json:"action,omitempty" doc:"I, U or D for a change; started, recovered, expired or dismissed for an incident; otherwise the name of the step or event"`
	Namespace string `json:"namespace,omitempty"`
	Group     string `json:"group,omitempty"`
	Name      string `json:"name,omitempty" doc:"data ID, service, application or node"`
	Count     int    `json:"count,omitempty" doc:"number of changes or rows that this row combines; it names the first change, or nothing"`
	Change    int64  `json:"change,omitempty" doc:"first history row of the change, for /rollback"`
	Stage     string `json:"stage,omitempty" doc:"how far a canary or rollout has come, as in the progress of a request"`
	Revision  uint64 `json:"revision,omitempty"`
	User      string `json:"user,omitempty"`
	Related   bool   `json:"related,omitempty" doc:"whether the change may be related to an incident"`
	Gained    int    `json:"gained,omitempty" doc:"healthy instances or clients"`
	Lost      int    `json:"lost,omitempty"`
	Left      int    `json:"left,omitempty" doc:"instances that deregistered or were taken offline"`
}

func activityOperations(a *api) []endpoint {
	return append(slices.Concat(outcomeOperations(a), incidentOperations(a)), jsonEndpoint(openapi.Operation{
		ID: "listActivity", Method: http.MethodGet, Path: "/activity", Summary: "List changes, incidents and events, newest first.",
		Faults:  []int{http.StatusServiceUnavailable},
		Example: activityAnswer{Rows: []activityRow{{AtMs: exampleMs, Kind: "incident", Action: "started", Namespace: "dev", Group: "DEFAULT_GROUP", Name: "orders", Lost: 20}}},
	}, a.activity))
}

func (a *api) activity(c *fiber.Ctx, in *activityIn) (*activityAnswer, error) {
	q := ops.ActivityQuery{Namespace: in.Namespace, FromMs: in.FromMs, ToMs: in.ToMs, App: in.App, Service: in.Service}
	for _, k := range in.Kind {
		q.Kinds = append(q.Kinds, ops.RowKind(k))
	}
	if _, err := fmt.Sscanf(in.Before, "%d-%d", &q.Before.Ms, &q.Before.NID); err != nil && in.Before != "" {
		return nil, fault.New(fault.Invalid, "before is %.40q, must be next of the previous page", in.Before)
	}
	p, err := a.Ops.Activity.Rows(nacos.Context(c), a.Caller(c), q, 100)
	if err != nil {
		return nil, err
	}
	out := &activityAnswer{Rows: make([]activityRow, len(p.Rows))}
	for i := range p.Rows {
		out.Rows[i] = activityRowOf(&p.Rows[i])
	}
	if p.Next.Ms != 0 {
		out.Next = fmt.Sprintf("%d-%d", p.Next.Ms, p.Next.NID)
	}
	return out, nil
}

func activityRowOf(r *ops.ActivityRow) activityRow {
	x := activityRow{AtMs: r.Ms, Kind: string(r.Kind), Related: r.Related, Count: len(r.Members) + len(r.Changes)}
	switch e, i, s := r.Event, r.Incident, r.Step; {
	case r.Changes != nil:
		v := &r.Changes[0]
		x.Change = v.NID
		if r.Stages != nil {
			x.Change = r.Stages[0].NID
			x.Stage = string(r.Phase)
		}
		x.Action, x.Namespace, x.Group, x.Name, x.Revision, x.User = v.Op, v.Key.Namespace, v.Key.Group, v.Key.DataID, v.Revision, v.User
	case s != nil:
		x.Action, x.Namespace, x.Group, x.Name, x.User = s.Action, s.Key.Namespace, s.Key.Group, s.Key.DataID, s.User
	case e != nil:
		x.SinceMs = e.SinceMs
		x.Action, x.Namespace, x.Group, x.Name, x.Gained, x.Lost = string(e.Kind), e.Key.Namespace, e.Key.Group, e.Key.Name, e.Up, e.Down
		x.Left = e.Offline
	case i != nil:
		x.Action, x.Namespace, x.Group, x.Name, x.Lost = "started", i.Key.Namespace, i.Key.Group, i.Key.Name, i.Lost
		if r.Ended && i.Dismissed {
			x.Action, x.User = "dismissed", i.User
		} else if r.Ended && i.Expired {
			x.Action = "expired"
		} else if r.Ended {
			x.Action = "recovered"
		}
	}
	return x
}
