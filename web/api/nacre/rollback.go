package nacre

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

type rollbackAt struct {
	Namespace     string `query:"namespace" required:"true" doc:"namespace ID or name" example:"prod"`
	AtMs          int64  `query:"atMs" min:"1" max:"9007199254740991" doc:"return the namespace to this time, in ms since 1970" example:"1720000000000"`
	DeleteCreated bool   `query:"deleteCreated" doc:"with atMs: also delete the configurations that were created later"`
	Change        int64  `query:"change" min:"1" max:"9007199254740991" doc:"undo the whole change that this history row belongs to, at any stage, and keep later changes"`
	Group         string `query:"group" default:"DEFAULT_GROUP" doc:"with dataId: group name"`
	DataID        string `query:"dataId" doc:"undo the last change of this configuration, unless that is a rollback"`
	Revision      uint64 `query:"revision" doc:"with dataId: restore this version instead, and stop a rollout"`
}

type rollbackIn struct {
	rollbackAt
	ifMatchIn
	Preview string `query:"preview" doc:"ID of a preview; nothing changes if it is outdated" example:"5eb63bbbe01eeed093cb22bb8f5acdc3"`
	Request bool   `query:"request" doc:"open a request for approval instead of publishing"`
	noteIn
	waitIn
}

func (in *rollbackAt) target() (ops.Target, error) {
	k := config.Key{Namespace: nacos.Namespace(in.Namespace), Group: in.Group, DataID: in.DataID}
	to := ops.Target{Key: k, NID: in.Change, Revision: in.Revision, AtMs: in.AtMs, KeepCreated: !in.DeleteCreated}
	given := 0
	for kind, set := range map[ops.TargetKind]bool{ops.ToTime: in.AtMs != 0, ops.OneChange: in.Change != 0, ops.LastChange: in.DataID != ""} {
		if set {
			to.Kind = kind
			given++
		}
	}
	switch {
	case given != 1:
		return to, fault.New(fault.Invalid, "exactly one of the parameters atMs, change and dataId is required")
	case in.Revision != 0 && in.DataID == "":
		return to, fault.New(fault.Invalid, "revision needs dataId")
	case in.Revision != 0:
		to.Kind = ops.ToRevision
	}
	return to, nil
}

// parse returns the target. A missing permission comes before a wrong parameter.
func (in *rollbackAt) parse(a *api, by ops.Caller) (ops.Target, error) {
	to, err := in.target()
	if err != nil {
		return to, cmp.Or(a.Ops.Configs.RequireSome(by, auth.Write, to.Key.Namespace), err)
	}
	return to, nil
}

// rollbackAnswerOf returns a row for each step. `complete` adds the plan or the result to the row of step i.
func (a *api) rollbackAnswerOf(r *ops.Reversal, complete func(i int, row *apitypes.RollbackRow)) *apitypes.RollbackAnswer {
	answer := &apitypes.RollbackAnswer{Preview: r.ID(), Approval: a.Ops.Configs.NeedsApproval(r), Changes: []apitypes.RollbackRow{}}
	answer.UndoneBy = r.UndoneBy
	for i, s := range slices.Concat(r.Steps, r.Kept) {
		row := rollbackRowOf(&s)
		if s.Change.Key.Namespace != r.Of.Key.Namespace {
			row.Namespace = s.Change.Key.Namespace
		}
		if i < len(r.Steps) {
			complete(i, &row)
		} else {
			row.Action = "keep"
			row.Stops = nil
		}
		answer.Changes = append(answer.Changes, row)
	}
	if len(r.Kept) > 0 {
		slices.SortFunc(answer.Changes, func(x, y apitypes.RollbackRow) int {
			return cmp.Or(cmp.Compare(x.DataID, y.DataID), cmp.Compare(x.Group, y.Group))
		})
	}
	return answer
}

func rollbackRowOf(s *ops.Reverse) apitypes.RollbackRow {
	ch := &s.Change
	row := apitypes.RollbackRow{Group: ch.Key.Group, DataID: ch.Key.DataID, Action: "revert", Revision: ch.IfRevision, Restores: ch.Note.From, Reverts: len(s.Later)}
	switch {
	case s.Conflict:
		row.Refused = "a later change of " + ch.Key.DataID + " conflicts with this one; resolve that in the console, or restore a version"
	case ch.StopsCanary():
		row.Action = "stop"
		row.Stops = []string{ch.Gray.Name}
	case ch.Remove:
		row.Action = "delete"
	case ch.IfAbsent:
		row.Action = "recreate"
	}
	if ch.Gray != nil && !ch.Remove {
		row.Canary = ch.Gray.Name
	}
	for _, g := range s.Stops {
		row.Stops = append(row.Stops, g.Name)
	}
	return row
}

func (a *api) previewRollback(c *fiber.Ctx, in *rollbackAt) (*apitypes.RollbackAnswer, error) {
	by := a.Caller(c)
	to, err := in.parse(a, by)
	if err != nil {
		return nil, err
	}
	r, err := a.Ops.Configs.PlanRollback(c.UserContext(), by, to)
	if err != nil {
		return nil, err
	}
	planned, err := a.Ops.Configs.CheckRollback(c.UserContext(), by, r)
	if err != nil {
		return nil, err
	}
	return a.rollbackAnswerOf(r, func(i int, row *apitypes.RollbackRow) {
		row.Disturbs = disturbsOf(planned[i].Disturbs)
		if f := planned[i].Fault; f != nil {
			row.Refused = f.Text
		}
	}), nil
}

func (a *api) rollBack(c *fiber.Ctx, in *rollbackIn) (*apitypes.RollbackAnswer, error) {
	wait, err := in.timeout()
	if err != nil {
		return nil, err
	}
	by := a.CallerAs(c, in.Operator)
	to, err := in.parse(a, by)
	if err != nil {
		return nil, err
	}
	to.IfMatch = in.md5()
	if c.Context().QueryArgs().Has("group") {
		to.OnlyGroup = new(c.Query("group"))
	}
	order := ops.RollbackOrder{Target: to, Preview: in.Preview, Comment: in.Comment, Request: in.Request}
	done, err := a.Ops.Configs.GoBack(c.UserContext(), by, order)
	if err != nil {
		return nil, err
	}
	deadline := clock.Mono().Add(wait)
	answer := a.rollbackAnswerOf(done.Reversal, func(i int, row *apitypes.RollbackRow) {
		if done.Opened.Request != nil {
			return
		}
		if wait > 0 { // all files share the time
			wait = max(deadline.Sub(clock.Mono()), time.Millisecond)
		}
		row.Result, _ = a.published(c, done.Plan.Rows[i].Key, wait, done.Plan.Rows[i].Result, nil)
	})
	answer.Set = done.Plan.Set
	if done.Opened.Request != nil {
		answer.Request = done.Opened.ID
		answer.Existing = string(done.Opened.Existing)
	}
	return answer, nil
}

func rollbackOperations(a *api) []endpoint {
	example := apitypes.RollbackAnswer{Preview: exampleMD5, Changes: []apitypes.RollbackRow{{Group: "DEFAULT_GROUP", DataID: "app.yaml", Action: "revert", Revision: 43, Restores: 41, Reverts: 2}}}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "previewRollback", Method: http.MethodGet, Path: "/rollback", Summary: "Preview an undo, a restore, or the rollback of a namespace.",
			Text:   "Give one of atMs, change and dataId. Needs the permissions to view and change the configurations or, with atMs, the whole namespace, which leaves out Dubbo's records. 400 means that history is missing, that the change to undo changed nothing, or that more than 1000 configurations or 8 MiB would change.",
			Faults: []int{http.StatusForbidden, http.StatusNotFound, http.StatusServiceUnavailable}, Example: example,
		}, a.previewRollback),
		jsonEndpoint(openapi.Operation{
			ID: "rollBack", Method: http.MethodPost, Path: "/rollback", Summary: "Undo a change, restore a version, or roll a namespace back to a time.",
			Text:   "Makes all changes of the preview or none. With atMs, it also stops the canaries of these configurations.",
			Faults: []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable}, Example: example,
		}, a.rollBack),
	}
}
