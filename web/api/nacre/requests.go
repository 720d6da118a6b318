package nacre

import (
	"fmt"
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// requestsAPI are the operations on requests for approval.
type requestsAPI struct{ *api }

func sideOf(content []byte, a *config.Attributes, rule *canary.Rule) *apitypes.RequestSide {
	s := &apitypes.RequestSide{Content: string(content), Attributes: make(map[string]string)}
	for _, f := range config.AttributeFields {
		if text := a.Get(f.ID); text != "" {
			s.Attributes[f.Name] = text
		}
	}
	if rule != nil {
		s.Rule = rule.JSON()
	}
	return s
}

func (a requestsAPI) bodyOf(c *fiber.Ctx, r *review.Request) *apitypes.ApprovalBody {
	b := &apitypes.ApprovalBody{
		ID: r.ID, Namespace: r.Namespace, Comment: r.Title, Author: r.Author, CreatedMs: r.CreatedMs, Status: string(r.Status), PublishMs: r.PublishMs, Emergency: r.Emergency,
		Reviewer: r.Reviewer, ReviewedMs: r.ReviewedMs, ClosedMs: r.ClosedMs, Reason: r.Reason, Set: r.Set, Rollout: r.CoversRollout(), Changes: []apitypes.RequestChange{}, Comments: []apitypes.RequestComment{},
	}
	if b.Updates = uint64(r.Updates); a.Ops.Requests.IsStale(r) {
		b.Status = string(review.Stale)
	}
	if end := a.Ops.Requests.RolledBack(a.Caller(c), r); end != nil {
		b.Status = string(rollout.RolledBack)
		b.Reason = end.Reason()
	}
	for _, i := range r.Items {
		b.Changes = append(b.Changes, apitypes.RequestChange{Group: i.Group, DataID: i.DataID, Delete: i.Remove, GrayName: i.Gray, Revision: i.Base, MD5: i.MD5, Size: i.Size})
	}
	for _, c := range r.Comments {
		b.Comments = append(b.Comments, apitypes.RequestComment{User: c.User, AtMs: c.AtMs, Text: c.Text, Change: c.Item, Side: c.Side, Line: c.Line})
	}
	return b
}

type requestsIn struct {
	Namespace string `query:"namespace" doc:"namespace ID or name (default: all)" example:"dev"`
	Open      bool   `query:"open" doc:"only requests that are open, approved or scheduled"`
	pageIn
	readIn
}

type requestPage struct {
	Total    int                      `json:"total"`
	Page     int                      `json:"page"`
	Pages    int                      `json:"pages"`
	Requests []*apitypes.ApprovalBody `json:"requests" doc:"newest first; only those about configurations that the caller may view"`
}

func (a requestsAPI) requests(c *fiber.Ctx, in *requestsIn) (*requestPage, error) {
	if in.Namespace != "" {
		in.Namespace = nacos.Namespace(in.Namespace)
	}
	found := a.Ops.Requests.List(a.Caller(c), in.Namespace, in.Open)
	out := &requestPage{Total: len(found), Page: in.Page, Pages: in.pageCount(len(found)), Requests: []*apitypes.ApprovalBody{}}
	for _, one := range nacos.PageOfList(found, in.Page, in.Size) {
		b := a.bodyOf(c, one)
		if one.Status == review.Published && (one.Canary != "" || one.Items[0].Gray != "") {
			b.Progress = &apitypes.Progress{Stage: string(a.Ops.Requests.Phase(c.UserContext(), a.Caller(c), one.ID))}
		}
		out.Requests = append(out.Requests, b)
	}
	return out, nil
}

type requestIn struct {
	ID uint64 `path:"id" doc:"number of the request" min:"1" max:"9007199254740991"`
}

type getRequestIn struct {
	requestIn
	Contents bool `query:"contents" doc:"add the old and the new version of each change, with secrets hidden"`
	Reveal   bool `query:"reveal" doc:"like contents, with the secrets that the caller may read; this is audited"`
	readIn
}

func (a requestsAPI) getRequest(c *fiber.Ctx, in *getRequestIn) (*apitypes.ApprovalBody, error) {
	r, err := a.Ops.Requests.Get(a.Caller(c), in.ID)
	if err != nil {
		return nil, err
	}
	out := a.bodyOf(c, r)
	if err := a.addOutlook(c, r, out); err != nil {
		return nil, err
	}
	if !in.Contents && !in.Reveal {
		return out, nil
	}
	list, err := a.Ops.Requests.Proposals(c.UserContext(), a.Caller(c), in.ID, 0, in.Reveal)
	for i, p := range list {
		out.Changes[i].Old, out.Changes[i].New = sideOf(p.Old, &p.Before, p.OldRule), sideOf(p.New, &p.After, p.Rule)
		out.Changes[i].Revision = p.Base
		out.Changes[i].New.Rollout = (*apitypes.RolloutPlan)(p.Rollout)
		out.Changes[i].Origin, err = a.describeOrigin(c, p.Origin)
		if err != nil {
			break
		}
	}
	return out, err
}

// addOutlook adds what publishing a request would disturb or, afterwards, who has its change.
func (a requestsAPI) addOutlook(c *fiber.Ctx, r *review.Request, out *apitypes.ApprovalBody) error {
	if !r.Status.IsClosed() {
		b, err := a.Ops.Requests.Blockers(c.UserContext(), a.Caller(c), r.ID)
		out.Disturbs = disturbsOf(b.Disturbs)
		out.Sees = coverageTexts(a.Ops.Requests.Sees(c.UserContext(), a.Caller(c), r.ID))
		return err
	}
	if r.Status != review.Published {
		return nil
	}
	p, err := a.Ops.Requests.Progress(c.UserContext(), a.Caller(c), r.ID)
	out.Progress = progressOf(p)
	return err
}

func progressOf(p ops.Progress) *apitypes.Progress {
	out := &apitypes.Progress{Change: p.NID, Stage: string(p.Phase), Rollout: p.Rollout, Reason: p.Reason}
	out.Incomplete, out.Unreached = len(p.Missing) > 0, unreached(p.Missing)
	for _, f := range p.Files {
		out.Files = append(out.Files, apitypes.Reach{Group: f.Key.Group, DataID: f.Key.DataID, Clients: f.Clients, Have: f.Have, OnCanary: f.OnCanary})
	}
	return out
}

type openRequestIn struct {
	Namespace string               `query:"namespace" empty:"allowed" doc:"namespace of all changes (default: public)" example:"dev"`
	Comment   string               `query:"comment" empty:"allowed" doc:"reason for the changes; plain text, up to 512 characters" example:"more workers"`
	PublishMs int64                `query:"publishMs" doc:"when to publish the changes once they are approved, in ms since 1970 (default: no fixed time)" example:"1720000000000"`
	Direct    bool                 `query:"direct" doc:"publish at publishMs without an approval; needs the permission to publish the changes now"`
	Reuse     bool                 `query:"reuse" doc:"expect that the request may exist already, and get no warning if it does"`
	Merge     bool                 `query:"merge" doc:"check ifMd5 and ifRevision only now, and merge later changes of other keys, as without a condition"`
	Apply     string               `query:"apply" enum:"guard,overwrite" doc:"the changes are the files of a folder, as for changeConfigs"`
	Body      apitypes.ChangesBody `body:"true"`
}

// openRequest requests approval for changes, or schedules them.
func (a requestsAPI) openRequest(c *fiber.Ctx, in *openRequestIn) (*apitypes.ApprovalBody, error) {
	ns := nacos.Namespace(in.Namespace)
	changes, err := changesOf(ns, in.Body.Changes, "")
	if err != nil {
		return nil, err
	}
	if in.Apply != "" {
		markApplied(changes, in.Apply)
	}
	for i := range changes {
		ch := &changes[i]
		isBase := in.Merge || in.Apply != ""
		ch.Conditional = !isBase && (ch.IfMatch != "" || ch.IfRevision != 0)
	}
	r, err := a.Ops.Requests.Open(c.UserContext(), a.Caller(c), ops.NewRequest{
		Namespace: ns, Title: in.Comment, PublishMs: in.PublishMs, Direct: in.Direct, Changes: changes,
	})
	if err != nil {
		return nil, err
	}
	if r.Existing != "" && !in.Reuse {
		c.Response().Header.Add(nacos.HeaderWarning, fmt.Sprintf("request %d already has these changes, so no other was opened", r.ID))
	}
	out := a.bodyOf(c, r.Request)
	out.Existing = string(r.Existing)
	return out, nil
}

type actIn struct {
	requestIn
	Action    string `query:"action" required:"true" enum:"approve,reject,withdraw,publish,schedule,cancel,comment,update" doc:"cancel: the schedule, not the approval; update: merge the current versions into a stale request, and clear the approval"`
	Updates   int64  `query:"updates" empty:"allowed" min:"0" max:"1000000" doc:"the field updates of the request as it was reviewed; approve needs it if the request was updated"`
	Text      string `query:"text" empty:"allowed" doc:"comment or reason, up to 2000 characters" example:"looks good"`
	PublishMs int64  `query:"publishMs" doc:"schedule: when to publish, in ms since 1970" example:"1720000000000"`
	Change    int    `query:"change" empty:"allowed" doc:"comment: number of the change, from 1 (default: the whole request)"`
	Side      string `query:"side" empty:"allowed" enum:"old,new" doc:"comment: content that line refers to"`
	Line      int    `query:"line" empty:"allowed" doc:"comment: line, from 1 (default: the whole change)"`
}

// act reviews, publishes or comments on a request.
func (a requestsAPI) act(c *fiber.Ctx, in *actIn) (*apitypes.ApprovalBody, error) {
	r, err := a.Ops.Requests.Act(c.UserContext(), a.Caller(c), in.ID, review.Action{
		Name: in.Action, Text: in.Text, Item: in.Change, Side: in.Side, Line: in.Line, PublishMs: in.PublishMs,
		IfUpdates: in.Updates != 0, Updates: uint32(in.Updates), //nolint:gosec // limited by its tag
	})
	if err != nil {
		return nil, err
	}
	return a.bodyOf(c, r), nil
}

type approvalsAnswer struct {
	Namespaces []string `json:"namespaces" doc:"IDs of the namespaces in which changes require an approval"`
}

func (a requestsAPI) approvals(c *fiber.Ctx, _ *readIn) (*approvalsAnswer, error) {
	return &approvalsAnswer{Namespaces: append([]string{}, a.Ops.Requests.Policies(a.Caller(c))...)}, nil
}

type setApprovalIn struct {
	Namespace string `query:"namespace" required:"true" doc:"namespace ID or name" example:"prod"`
	Required  bool   `query:"required" required:"true" doc:"whether changes in the namespace require an approval" example:"true"`
	Reason    string `query:"reason" enum:"required" doc:"no effect, because skipping an approval always needs a reason"`
}

func (a requestsAPI) setApproval(c *fiber.Ctx, in *setApprovalIn) (*approvalsAnswer, error) {
	if in.Reason != "" && !in.Required {
		return nil, fault.New(fault.Invalid, "reason=required contradicts required=false")
	}
	if err := a.Ops.Requests.SetPolicy(c.UserContext(), a.Caller(c), nacos.Namespace(in.Namespace), in.Required); err != nil {
		return nil, err
	}
	if in.Required && !a.Ops.Namespaces.Access(a.Caller(c), nacos.Namespace(in.Namespace)).Exempts(apprecords.Dubbo) {
		c.Response().Header.Add(nacos.HeaderWarning, "if Dubbo or Sentinel write configurations in this namespace, exempt them with PATCH /nacre/v1/access")
	}
	return a.approvals(c, nil)
}

func (a requestsAPI) operations() []endpoint {
	example := apitypes.ApprovalBody{
		ID: 12, Namespace: "prod", Comment: "more workers", Author: "alice", CreatedMs: exampleMs, Status: "approved", Reviewer: "bob", ReviewedMs: exampleMs + 60_000,
		Changes:  []apitypes.RequestChange{{Group: "DEFAULT_GROUP", DataID: "app.yaml", Revision: 42, MD5: exampleMD5, Size: 11}},
		Comments: []apitypes.RequestComment{{User: "bob", AtMs: exampleMs + 30_000, Text: "enough memory?", Change: 1, Side: "new", Line: 3}},
	}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listRequests", Method: http.MethodGet, Path: "/requests", Summary: "List requests for approval.",
			Example: requestPage{Total: 1, Page: 1, Pages: 1, Requests: []*apitypes.ApprovalBody{&example}},
		}, a.requests),
		jsonEndpoint(openapi.Operation{
			ID: "openRequest", Method: http.MethodPost, Path: "/requests", Summary: "Request an approval of changes, or schedule them.",
			OnlyCreates: true,
			Text: "The changes are the same as those of changeConfigs. They are published together once another user has approved them. " +
				"The server must know the author, so this needs a login. " +
				"If an open request has the same changes and time, it is returned instead, with the field existing.",
			Faults: []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusServiceUnavailable}, Example: example,
		}, a.openRequest),
		jsonEndpoint(openapi.Operation{
			ID: "getRequest", Method: http.MethodGet, Path: "/requests/{id}", Summary: "Get a request for approval.",
			Faults: []int{http.StatusForbidden, http.StatusNotFound}, Example: example,
		}, a.getRequest),
		jsonEndpoint(openapi.Operation{
			ID: "actOnRequest", Method: http.MethodPost, Path: "/requests/{id}", Summary: "Approve, reject, publish, schedule, update, withdraw or comment on a request.",
			Text: "409 means that the state of the request doesn't allow the action, or that the request is stale. " +
				"Authors can't approve their own requests. An action whose goal is reached already succeeds. Only schedule takes publishMs.",
			Faults: []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable}, Example: example,
		}, a.act),
		jsonEndpoint(openapi.Operation{
			ID: "listApprovals", Method: http.MethodGet, Path: "/approvals", Summary: "List the namespaces in which changes require an approval.",
			Example: approvalsAnswer{Namespaces: []string{"prod"}},
		}, a.approvals),
		jsonEndpoint(openapi.Operation{
			ID: "setApproval", Method: http.MethodPut, Path: "/approvals", Summary: "Set whether changes in a namespace require an approval.",
			Text:   "Needs an administrator, even if the API doesn't require a login.",
			Faults: []int{http.StatusForbidden, http.StatusNotFound}, Example: approvalsAnswer{Namespaces: []string{"prod"}},
		}, a.setApproval),
	}
}
