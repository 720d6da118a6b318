package nacre

import (
	"net/http"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

type outcomesIn struct {
	Change []string `query:"change" doc:"history rows, as in /versions and /activity; at most 100" example:"7"`
}

func outcomeOperations(a *api) []endpoint {
	example := apitypes.Outcome{
		Change: 7, Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml", Revision: 42, AtMs: exampleMs, Stage: "published",
		Clients: 6, Received: 6, Start: "notYet", Health: "healthy", Checked: 6,
	}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "getOutcome", Method: http.MethodGet, Path: "/outcome", Summary: "Get the outcome of the last change of a configuration.",
			Text:   "Says which clients have received the change, and whether the services that use it are healthy.",
			Faults: []int{http.StatusNotFound, http.StatusServiceUnavailable}, Example: example,
		}, a.lastOutcome),
		jsonEndpoint(openapi.Operation{
			ID: "listOutcomes", Method: http.MethodGet, Path: "/outcomes", Summary: "Get the outcomes of changes.",
			Faults: []int{http.StatusServiceUnavailable}, Example: apitypes.Outcomes{Outcomes: []apitypes.Outcome{example}},
		}, a.outcomes),
	}
}

func (a *api) lastOutcome(c *fiber.Ctx, in *keyIn) (*apitypes.Outcome, error) {
	x, err := a.Ops.Outcomes.OfLast(nacos.Context(c), a.Caller(c), in.key())
	return new(outcomeOf(x.Last.NID, &x)), err
}

func (a *api) outcomes(c *fiber.Ctx, in *outcomesIn) (*apitypes.Outcomes, error) {
	nids := make([]int64, len(in.Change))
	for i, text := range in.Change {
		nid, err := strconv.ParseInt(text, 10, 64)
		if err != nil || nid < 1 {
			return nil, fault.New(fault.Invalid, "change is %.40q, must be the number of a history row", text)
		}
		nids[i] = nid
	}
	list, err := a.Ops.Outcomes.OfIDs(nacos.Context(c), a.Caller(c), nids, false)
	out := &apitypes.Outcomes{Outcomes: make([]apitypes.Outcome, len(list))}
	for i := range list {
		out.Outcomes[i] = outcomeOf(nids[i], &list[i])
	}
	return out, err
}

func outcomeOf(nid int64, x *ops.Outcome) apitypes.Outcome {
	k := x.Last.Key
	out := apitypes.Outcome{
		Change: nid, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Revision: x.Last.Revision, AtMs: x.Last.AtMs, Stage: string(x.Phase),
		Clients: x.Clients, Received: x.Received, Lost: x.Lost, OnCanary: x.OnCanary, Health: string(x.Health), Checked: x.Checked,
		Incomplete: len(x.Missing) > 0, Unreached: unreached(x.Missing), Start: string(x.Start), Undo: changeRef(x.Undo),
		Readers: ops.ReaderNames(x.Readers), MayHaveReaders: x.MayHaveReaders,
	}
	if x.Failure != nil {
		out.Failure = new(failureOf(x.Failure))
	}
	if len(x.Failures) > 1 {
		for _, f := range x.Failures {
			out.Failures = append(out.Failures, failureOf(f))
		}
	}
	for i := range x.Promoted {
		out.Promoted = append(out.Promoted, *changeRef(&x.Promoted[i]))
	}
	return out
}

func failureOf(f *ops.Failure) apitypes.Failure {
	out := apitypes.Failure{
		Namespace: f.Key.Namespace, Group: f.Key.Group, Service: f.Key.Name, StartMs: f.StartMs, EndMs: f.EndMs, Recovered: f.HasRecovered(),
		Instances: f.Before, Failed: f.Lost,
	}
	if !f.Early {
		out.Incident = f.ID()
	}
	return out
}

// changeRef returns nil for nil.
func changeRef(v *ops.Version) *apitypes.ChangeRef {
	if v == nil {
		return nil
	}
	k := v.Key
	return &apitypes.ChangeRef{Change: v.NID, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Revision: v.Revision, Operator: v.User, AtMs: v.AtMs}
}
