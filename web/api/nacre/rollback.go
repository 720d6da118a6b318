package nacre

import (
	"cmp"
	"net/http"
	"strings"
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
	DataID        string `query:"dataId" doc:"undo the last change of this configuration"`
	Revision      uint64 `query:"revision" doc:"with dataId: restore this version instead"`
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
	to := ops.Target{Key: k, NID: in.Change, Revision: in.Revision, AtMs: in.AtMs}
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

// rollbackPreview is a reversal with its answer. `rows` has the row of each step; those that are kept have no step.
type rollbackPreview struct {
	*ops.Reversal
	answer *apitypes.RollbackAnswer
	rows   []*apitypes.RollbackRow
}

func (in *rollbackAt) planRollback(a *api, c *fiber.Ctx, by ops.Caller, ifMatch string) (*rollbackPreview, error) {
	to, err := in.target()
	if err != nil {
		return nil, cmp.Or(a.Ops.Configs.RequireSome(by, auth.Write, to.Key.Namespace), err)
	}
	to.IfMatch = ifMatch
	if c.Method() == fiber.MethodPost && c.Context().QueryArgs().Has("group") { // a preview ignores surplus input, like all reads
		to.OnlyGroup = new(c.Query("group"))
	}
	r, err := a.Ops.Configs.PlanRollback(c.UserContext(), by, to)
	if err != nil {
		return nil, err
	}
	ns := to.Key.Namespace
	if r.Of.Key.Namespace != ns {
		return nil, fault.New(fault.Invalid, "change %d is in namespace %s, not in %s", in.Change, r.Of.Key.Namespace, ns)
	}
	answer := &apitypes.RollbackAnswer{Approval: a.Ops.Requests.Requires(ns) && !r.OnlyStops(), Changes: make([]apitypes.RollbackRow, len(r.Steps))}
	p := &rollbackPreview{Reversal: r, answer: answer}
	keepsCreated := to.Kind == ops.ToTime && !in.DeleteCreated
	var taken []ops.Reverse
	var tokens []string
	for i, s := range r.Steps {
		row := &answer.Changes[i]
		*row = rollbackRowOf(&s)
		if s.Change.Key.Namespace != ns {
			row.Namespace = s.Change.Key.Namespace
		}
		if s.Change.Remove && keepsCreated {
			row.Action = "keep"
			row.Stops = nil
			continue
		}
		p.rows = append(p.rows, row)
		taken = append(taken, s)
		tokens = append(tokens, s.Token())
	}
	r.Steps = taken
	answer.Preview = config.MD5([]byte(strings.Join(tokens, "\n")))
	return p, nil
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
	p, err := in.planRollback(a, c, a.Caller(c), "")
	if err != nil {
		return nil, err
	}
	rows, err := a.Ops.Configs.CheckRollback(c.UserContext(), a.Caller(c), p.Reversal)
	for i, r := range rows {
		p.rows[i].Disturbs = disturbsOf(r.Disturbs)
		if r.Fault != nil {
			p.rows[i].Refused = r.Fault.Text
		}
	}
	return p.answer, err
}

func (a *api) rollBack(c *fiber.Ctx, in *rollbackIn) (*apitypes.RollbackAnswer, error) {
	wait, err := in.timeout()
	if err != nil {
		return nil, err
	}
	by := a.CallerAs(c, in.Operator)
	p, err := in.planRollback(a, c, by, in.md5())
	if err != nil {
		return nil, err
	}
	if in.Preview != "" && in.Preview != p.answer.Preview {
		return nil, fault.New(fault.Conflict, "nothing was changed: configurations have changed since the preview").WithCode(config.CodeCAS)
	}
	if err := p.Conflicts(); err != nil || len(p.Steps) == 0 {
		return p.answer, err
	}
	p.Comment = in.Comment
	if in.Request && !p.OnlyStops() {
		r, err := a.Ops.Requests.Open(c.UserContext(), by, ops.NewRequest{Namespace: p.Of.Key.Namespace, Title: in.Comment, Changes: p.Changes()})
		if err != nil {
			return nil, err
		}
		p.answer.Request = r.ID
		p.answer.Existing = string(r.Existing)
		return p.answer, nil
	}
	plan, err := a.Ops.Configs.Rollback(c.UserContext(), by, p.Reversal)
	if fault.CodeOf(err) == config.CodeCAS && in.Preview == "" && in.md5() == "" { // an equal call may have come first
		if now, failed := in.planRollback(a, c, by, ""); failed == nil && len(now.Steps) == 0 {
			return now.answer, nil
		}
	}
	if err != nil {
		return nil, err
	}
	p.answer.Set = plan.Set
	deadline := clock.Mono().Add(wait)
	for i, r := range plan.Rows {
		if wait > 0 { // all files share the time
			wait = max(deadline.Sub(clock.Mono()), time.Millisecond)
		}
		p.rows[i].Result, _ = a.published(c, r.Key, wait, r.Result, nil)
	}
	return p.answer, nil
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
