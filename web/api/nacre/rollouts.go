package nacre

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// rolloutsAPI are the operations on guarded rollouts.
type rolloutsAPI struct{ *api }

// planOf returns the plan with its defaults, nil if p is nil.
func planOf(p *apitypes.RolloutPlan) *rollout.Plan { return (*rollout.Plan)(p).WithDefaults() }

func memberNames(list []rollout.Member) (names []string) {
	for i := range list {
		names = append(names, list[i].Name())
	}
	return names
}

func coverageTexts(list []rollout.Coverage) (texts []string) {
	for _, s := range list {
		texts = append(texts, s.String())
	}
	return texts
}

func rolloutOf(r *rollout.Record) *apitypes.RolloutBody {
	b := &apitypes.RolloutBody{
		ID: r.ID, Namespace: r.Key.Namespace, Group: r.Key.Group, DataID: r.Key.DataID, RolloutPlan: apitypes.RolloutPlan(*r.Plan), BaseRevision: r.Base, Revision: r.Revision,
		Request: r.Authority.Request, CanaryClients: len(r.Groups.Canary), ControlClients: len(r.Groups.Control), Shared: r.Groups.Shared,
		Sees: coverageTexts(r.Events[0].Facts().Sees),
	}
	for _, f := range r.Others {
		b.Others = append(b.Others, f.Key.Group+"/"+f.Key.DataID)
	}
	for i, e := range r.Events {
		b.RolloutEvent = apitypes.RolloutEvent{
			State: string(e.State), Step: e.Step + 1, Percent: e.Percent, Cause: string(e.Cause), Reason: e.Reason(), User: e.User, AtMs: e.AtMs,
			Checked: e.Checked, Resumes: e.EndsByItself(), Failed: memberNames(e.Failed), Broken: memberNames(e.Broken),
			Compared: e.Facts().Compared, Starts: e.Facts().Starts, Share: r.ShareAt(i),
		}
		if i == len(r.Events)-1 {
			b.Summary = e.Summary()
		}
		b.Events = append(b.Events, b.RolloutEvent)
	}
	return b
}

// withDelay returns the API's description of a rollout. If the current step takes longer than planned, the reason is
// appended to the summary.
func (a rolloutsAPI) withDelay(c *fiber.Ctx, r *rollout.Record) *apitypes.RolloutBody {
	b := rolloutOf(r)
	if delay := a.Ops.Rollouts.Delay(c.UserContext(), a.Caller(c), r); delay != "" {
		b.Summary += " " + rollout.English().Delays[delay]
		b.Events[len(b.Events)-1].Summary = b.Summary
	}
	return b
}

type rolloutsIn struct {
	Namespace string `query:"namespace" doc:"namespace ID or name (default: all)" example:"dev"`
	Group     string `query:"group" doc:"only rollouts in this group"`
	DataID    string `query:"dataId" doc:"only rollouts with this data ID"`
	Active    bool   `query:"active" doc:"only rollouts that are running or paused"`
	pageIn
	readIn
}

func (a rolloutsAPI) rollouts(c *fiber.Ctx, in *rolloutsIn) (*apitypes.RolloutPage, error) {
	if in.Namespace != "" {
		in.Namespace = nacos.Namespace(in.Namespace)
	}
	var found []*rollout.Record
	for _, r := range a.Ops.Rollouts.List(a.Caller(c), in.Namespace) {
		named := slices.ContainsFunc(r.Keys(), func(k config.Key) bool {
			return k.Group == cmp.Or(in.Group, k.Group) && k.DataID == cmp.Or(in.DataID, k.DataID)
		})
		if named && (!in.Active || r.IsActive()) {
			found = append(found, r)
		}
	}
	out := &apitypes.RolloutPage{Total: len(found), Page: in.Page, Pages: in.pageCount(len(found)), Rollouts: []*apitypes.RolloutBody{}}
	for _, r := range nacos.PageOfList(found, in.Page, in.Size) {
		out.Rollouts = append(out.Rollouts, a.withDelay(c, r))
	}
	return out, nil
}

type getRolloutIn struct {
	ID string `path:"id" doc:"ID of the rollout" example:"k3q7w2m5xb4d"`
	readIn
}

func (a rolloutsAPI) getRollout(c *fiber.Ctx, in *getRolloutIn) (*apitypes.RolloutBody, error) {
	r, err := a.Ops.Rollouts.Get(a.Caller(c), in.ID)
	if err != nil {
		return nil, err
	}
	return a.withDelay(c, r), nil
}

type steerIn struct {
	ID     string `path:"id" doc:"ID of the rollout" example:"k3q7w2m5xb4d"`
	Action string `query:"action" required:"true" enum:"pause,resume,update,promote,stop" doc:"update: merge the published version into the canary; promote: skip the remaining steps"`
	Force  bool   `query:"force" empty:"allowed" doc:"promote: even if that drops a newer revision of the configuration"`
	noteIn
}

func (a rolloutsAPI) steer(c *fiber.Ctx, in *steerIn) (*apitypes.RolloutBody, error) {
	steering := ops.Steering{Action: in.Action, Comment: in.Comment, Force: in.Force}
	r, err := a.Ops.Rollouts.Act(c.UserContext(), a.CallerAs(c, in.Operator), in.ID, steering)
	if err != nil {
		return nil, err
	}
	return rolloutOf(r), nil
}

type updateGrayIn struct {
	keyIn
	Gray string `query:"gray" required:"true" doc:"canary name" example:"beta"`
	noteIn
}

func (a rolloutsAPI) updateGray(c *fiber.Ctx, in *updateGrayIn) (*apitypes.PublishAnswer, error) {
	out, err := a.Ops.Rollouts.Update(c.UserContext(), a.CallerAs(c, in.Operator), in.key(), in.Gray, in.Comment)
	return a.published(c, in.key(), 0, out, err)
}

type rolloutDefaultIn struct {
	Namespace string `query:"namespace" required:"true" doc:"namespace ID or name" example:"prod"`
	Guarded   bool   `query:"guarded" required:"true" doc:"whether the console suggests a guarded rollout" example:"true"`
}

type rolloutDefault struct {
	Guarded bool `json:"guarded"`
}

func (a rolloutsAPI) setDefault(c *fiber.Ctx, in *rolloutDefaultIn) (*rolloutDefault, error) {
	return &rolloutDefault{in.Guarded}, a.Ops.Rollouts.SetDefault(c.UserContext(), a.Caller(c), nacos.Namespace(in.Namespace), in.Guarded)
}

func (a rolloutsAPI) operations() []endpoint {
	e := apitypes.RolloutEvent{State: "running", Step: 1, Percent: 12, Share: 10, Cause: "started", Reason: "Watching 4 canary clients and 36 others. Health checked on 4 of 4.", Checked: 4, User: "alice", AtMs: exampleMs}
	example := apitypes.RolloutBody{
		ID: "k3q7w2m5xb4d", Namespace: "prod", Group: "DEFAULT_GROUP", DataID: "app.yaml", RolloutPlan: apitypes.RolloutPlan(*rollout.DefaultPlan()), RolloutEvent: e,
		BaseRevision: 42, Revision: 43, CanaryClients: 4, ControlClients: 36, Events: []apitypes.RolloutEvent{e},
	}
	faults := []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listRollouts", Method: http.MethodGet, Path: "/rollouts", Summary: "List guarded rollouts.",
			Example: apitypes.RolloutPage{Total: 1, Page: 1, Pages: 1, Rollouts: []*apitypes.RolloutBody{&example}},
		}, a.rollouts),
		jsonEndpoint(openapi.Operation{
			ID: "getRollout", Method: http.MethodGet, Path: "/rollouts/{id}", Summary: "Get a guarded rollout.", Faults: []int{http.StatusNotFound}, Example: example,
		}, a.getRollout),
		jsonEndpoint(openapi.Operation{
			ID: "actOnRollout", Method: http.MethodPost, Path: "/rollouts/{id}", Summary: "Pause, resume, update, promote or stop a guarded rollout.",
			Text:   "Where changes require an approval, promoting needs the permission e. An action whose goal is reached already succeeds.",
			Faults: faults, Example: example,
		}, a.steer),
		jsonEndpoint(openapi.Operation{
			ID: "updateGray", Method: http.MethodPost, Path: "/update-gray", Summary: "Merge the published version into a canary.",
			Text:   "After a conflict, publish the canary with gray.baseRevision.",
			Faults: faults, Example: apitypes.PublishAnswer{ID: 3, MD5: exampleMD5, Revision: 44},
		}, a.updateGray),
		jsonEndpoint(openapi.Operation{
			ID: "setRolloutDefault", Method: http.MethodPut, Path: "/rollout-default", Summary: "Set whether the console suggests guarded rollouts in a namespace.",
			Text:   "Needs an administrator, even if the API doesn't require a login.",
			Faults: []int{http.StatusForbidden, http.StatusNotFound, http.StatusServiceUnavailable}, Example: rolloutDefault{true},
		}, a.setDefault),
	}
}
