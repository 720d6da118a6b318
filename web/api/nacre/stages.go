package nacre

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
	"github.com/nacre-server/nacre/web/httpconn"
)

// stagesAPI are the operations on environments and promotions.
type stagesAPI struct{ *api }

type stagesIn struct {
	readIn
	Namespace string `query:"namespace" doc:"only this namespace, with the stages that share it" example:"shop"`
}

func (a stagesAPI) listStages(c *fiber.Ctx, in *stagesIn) (*apitypes.StageList, error) {
	if err := a.Ops.Configs.RequireSome(a.Caller(c), auth.View, in.Namespace); err != nil {
		return nil, err
	}
	list := a.Ops.Stages.List(a.Caller(c))
	if in.Namespace != "" {
		list = a.Ops.Stages.In(a.Caller(c), in.Namespace)
	}
	out := &apitypes.StageList{Stages: []apitypes.Stage{}}
	for _, s := range list {
		row := apitypes.Stage{ID: s.String(), Name: s.Name, Previous: s.Previous.String(), Next: []string{}, Stored: s.Stored}
		for _, next := range s.Next {
			row.Next = append(row.Next, next.String())
		}
		out.Stages = append(out.Stages, row)
	}
	return out, nil
}

type stageBody struct {
	Previous *string `json:"previous" optional:"true" doc:"ID or name of the namespace before it, empty for none; if it is missing, the names decide"`
}

type setStageIn struct {
	accessIn
	Body stageBody `body:"true"`
}

func (a stagesAPI) setPrevious(c *fiber.Ctx, in *setStageIn) (*apitypes.StageList, error) {
	previous := in.Body.Previous
	if text(previous) != "" {
		found, err := a.FindNamespace(c, *previous)
		if err != nil {
			return nil, err
		}
		previous = &found.ID
	}
	if err := a.Ops.Stages.SetPrevious(c.UserContext(), a.Caller(c), nacos.Namespace(in.Namespace), previous); err != nil {
		return nil, err
	}
	return a.listStages(c, &stagesIn{})
}

// differencesIn selects differences between stages.
type differencesIn struct {
	From   string   `query:"from" doc:"source: a namespace ID or name, or NAMESPACE/WORD if stages share one (default: the stage before the target)" example:"test"`
	To     []string `query:"to" doc:"targets (default: the stages after the source)" example:"prod"`
	Files  []string `query:"file" doc:"only these files of the source, as GROUP/DATAID or DATAID" example:"app.yaml"`
	App    string   `query:"app" doc:"only the files of this application"`
	Change int64    `query:"change" doc:"only the keys that the change with this history row has set"`
}

func (a stagesAPI) stageOf(c *fiber.Ctx, name string) (stages.Stage, error) {
	s := stages.Parse(name)
	if s.Namespace == "" {
		return s, nil
	}
	found, err := a.FindNamespace(c, s.Namespace)
	if err == nil && found.Unknown && a.Caller(c).SeesNamespace(found.ID) {
		err = unknownNamespace(found)
	}
	s.Namespace = found.ID
	return s, err
}

func (in *differencesIn) releaseOf(a stagesAPI, c *fiber.Ctx, choices []apitypes.PromotionChoice) (r promote.Release, err error) {
	const maxChoices = 1000
	if len(choices) > maxChoices {
		return r, fault.New(fault.Invalid, "there are %d choices, at most %d are allowed", len(choices), maxChoices)
	}
	r.App = in.App
	if in.Change != 0 {
		r.Changes = []int64{in.Change}
	}
	r.From, err = a.stageOf(c, in.From)
	if err != nil {
		return r, err
	}
	for _, name := range in.To {
		to, err := a.stageOf(c, name)
		if err != nil {
			return r, err
		}
		r.Targets = append(r.Targets, to)
	}
	r.From, r.Targets, err = a.Promotions.Ends(a.Caller(c), r.From, r.Targets)
	for _, name := range in.Files {
		group, dataID, hasGroup := strings.Cut(name, "/")
		if !hasGroup {
			group, dataID = resource.DefaultGroup, name
		}
		r.Files = append(r.Files, config.Key{Namespace: r.From.Namespace, Group: group, DataID: dataID})
	}
	for _, choice := range choices {
		r.Choices = append(r.Choices, promote.NamedChoice(choice))
	}
	return r, err
}

type pendingIn struct {
	differencesIn
	All bool `query:"all" empty:"allowed" doc:"list all keys whose answer is leave, not only changed ones and those that belong with a pending key"`
}

type listPendingIn struct {
	pendingIn
	Diff bool `query:"diff" doc:"include diffs and warnings even if more than 20 files would change"`
}

func (a stagesAPI) pending(c *fiber.Ctx, in *listPendingIn) (*apitypes.PromotionAnswer, error) {
	if err := a.confirmCheck(c); err != nil {
		return nil, err
	}
	r, err := in.releaseOf(a, c, nil)
	if err != nil {
		return nil, err
	}
	ctx, stop := httpconn.WhileConnected(c.UserContext(), c.Context())
	defer stop()
	list := a.Promotions.ListRelease
	if in.Diff {
		list = a.Promotions.PlanRelease
	}
	plan, err := list(ctx, a.Caller(c), r)
	if err != nil {
		return nil, explainCancel(err)
	}
	return a.answerOf(ctx, c, plan, in.All)
}

type promotionIn struct {
	pendingIn
	DryRun bool   `query:"dryRun" doc:"check permissions and rules, but change nothing"`
	Check  bool   `query:"check" doc:"only preview; unlike dryRun, it checks no rules and needs only the permission to view"`
	Plan   string `query:"plan" doc:"change nothing unless the promotion is that of this preview"`
	noteIn
	Body apitypes.PromotionBody `body:"true"`
}

func (a stagesAPI) promoteKeys(c *fiber.Ctx, in *promotionIn) (*apitypes.PromotionAnswer, error) {
	if in.DryRun || in.Check {
		if err := a.confirmCheck(c); err != nil {
			return nil, err
		}
	}
	r, err := in.releaseOf(a, c, in.Body.Choices)
	if err != nil {
		return nil, err
	}
	r.Only, r.Comment, r.Rollout = in.Body.Only, in.Comment, planOf(in.Body.Rollout)
	var plan *promote.ReleasePlan
	ctx := c.UserContext()
	if by := a.CallerAs(c, in.Operator); in.DryRun || in.Check {
		var stop func()
		ctx, stop = httpconn.WhileConnected(ctx, c.Context())
		defer stop()
		preview := a.Promotions.CheckRelease
		if in.Check {
			preview = a.Promotions.PlanRelease
		}
		plan, err = preview(ctx, by, r)
	} else {
		plan, err = a.Promotions.Release(ctx, by, r, in.Plan)
	}
	if err != nil {
		return nil, explainCancel(err)
	}
	return a.answerOf(ctx, c, plan, in.All)
}

// explainCancel keeps a request whose client has disconnected from being logged as an internal error.
func explainCancel(err error) error {
	if errors.Is(err, context.Canceled) && fault.KindOf(err) == fault.Internal {
		return fault.Wrap(fault.Unavailable, err, "the request was canceled")
	}
	return err
}

type keepIn struct {
	differencesIn
	Body apitypes.KeepBody `body:"true"`
}

func (a stagesAPI) keep(c *fiber.Ctx, in *keepIn) (*apitypes.KeepAnswer, error) {
	r, err := in.releaseOf(a, c, in.Body.Choices)
	if err != nil {
		return nil, err
	}
	result, err := a.Promotions.KeepNamed(c.UserContext(), a.Caller(c), r)
	return &apitypes.KeepAnswer{Keys: result.Decided, Unkept: append([]string{}, result.Unkept...)}, err
}

func (a stagesAPI) answerOf(ctx context.Context, c *fiber.Ctx, plan *promote.ReleasePlan, all bool) (*apitypes.PromotionAnswer, error) {
	out := &apitypes.PromotionAnswer{From: plan.From.String(), Name: a.Ops.Stages.Name(plan.From), Plan: plan.ID, Set: plan.Set}
	for i := range plan.Targets {
		t := &plan.Targets[i]
		out.SinceMs = max(out.SinceMs, t.SinceMs)
		target := apitypes.PromotionTarget{
			Stage: t.To.String(), Name: t.To.String(), Approval: t.Approval, Request: t.Request, Existing: string(t.Existing),
			Pending: t.Pending(), LeftOut: leftOutOf(t), HotFixes: t.Count(promotion.HotFix),
			Left: append([]string{}, t.Left...), Files: []apitypes.StageFile{}, Warnings: t.Warnings,
		}
		if a.Caller(c).SeesNamespace(t.To.Namespace) {
			target.Name = a.Ops.Stages.Name(t.To)
		}
		if t.Err != nil {
			target.Error = fault.TextOf(t.Err)
		} else {
			out.Keys += t.Kept()
		}
		state := "unchanged"
		for j := range t.Planned {
			f := &t.Planned[j]
			out.SinceMs = max(out.SinceMs, f.SinceMs)
			if f.Carries {
				state = "planned"
			}
			file, err := a.fileOf(c, f, all)
			if err = cmp.Or(err, ctx.Err()); err != nil {
				return nil, explainCancel(err)
			}
			file.Revision, file.Rollout = t.Results[f.TargetKey].Revision, t.Results[f.TargetKey].Rollout
			file.Joined = t.Results[f.TargetKey].Joined
			if len(file.Keys) > 0 {
				target.Files = append(target.Files, file)
			}
		}
		target.Result = cmp.Or(string(t.State), state)
		out.Targets = append(out.Targets, target)
	}
	return out, nil
}

func leftOutOf(t *promote.ReleaseTarget) apitypes.LeftOut {
	out := apitypes.LeftOut{SecretFiles: t.Unreadable, Unviewable: t.Partial}
	for i := range t.Files {
		f := &t.Files[i]
		if f.Target == nil && !slices.ContainsFunc(f.Keys, func(k promote.KeyDifference) bool { return k.IsOpen() }) {
			out.MissingFiles++
			continue
		}
		for j := range f.Keys {
			switch k := &f.Keys[j]; {
			case k.IsOpen():
			case k.Target.Exists:
				out.Differences++
			default:
				out.MissingKeys++
			}
		}
	}
	return out
}

func (a stagesAPI) fileOf(c *fiber.Ctx, f *promote.PromotedFile, all bool) (apitypes.StageFile, error) {
	out := apitypes.StageFile{
		Group: f.Source.Key.Group, DataID: f.Source.Key.DataID, TargetGroup: f.TargetKey.Group, TargetDataID: f.TargetKey.DataID,
		New: f.Target == nil, Waits: f.Waits, WaitsFor: f.WaitsFor, Problem: f.Problem, OpenRequest: f.Request,
	}
	if out.New && f.Waits && f.WaitsFor == nil {
		out.Problem = "a new file needs a decision on values that may belong to its stage"
	}
	for i := range f.Keys {
		k := &f.Keys[i]
		isListed := k.IsOpen() || k.Selected || k.State == promotion.HotFix || k.State == promotion.Undone
		isNamed := k.IsLeftChange() || k.IsPartner || k.Decision != ""
		if !isListed && !isNamed && !all {
			continue
		}
		out.Keys = append(out.Keys, apitypes.StageKey{
			Key: k.Key, Profile: k.Profile, Source: stageValueOf(k.Source), Target: stageValueOf(k.Target), Added: k.Added,
			Answer: string(k.Answer), State: string(k.State), Caution: string(k.Caution), Decision: string(k.Decision),
			Selected: k.Selected && f.Carries, NeedsValue: k.NeedsValue, MovedFrom: k.MovedFrom, Overwrites: k.Overwrites,
			Removed: k.Removed, Change: stageChangeOf(k.Change), Proposed: proposedOf(k),
			InTheWay: k.InTheWay, Partners: k.Partners, LeftChange: k.IsLeftChange(), SecretChanged: k.SecretChanged,
		})
	}
	// The promotion doesn't change this file, so there is no diff to add.
	if f.Change.Key != f.TargetKey {
		return out, nil
	}
	var now ops.Content
	ch := f.Change
	if f.Target != nil {
		now, ch.Type = f.Target.Content, f.Target.Type
	}
	before, after, err := a.Ops.Configs.Preview(a.Caller(c), now, ch)
	out.Diff = diff.Unified(before, after, f.TargetKey.String(), f.TargetKey.String())
	return out, err
}

// proposedOf returns the value that a promotion would write for a key, or nil if that is simply the value in the source stage.
func proposedOf(k *promote.KeyDifference) *string {
	if k.Proposed.Text == k.Source.Text {
		return nil
	}
	return stageValueOf(k.Proposed)
}

func stageValueOf(v promotion.Value) *string {
	if !v.Exists {
		return nil
	}
	return &v.Text
}

func stageChangeOf(ch *ops.StageChange) *apitypes.StageChange {
	if ch == nil {
		return nil
	}
	return &apitypes.StageChange{Change: ch.NID, Revision: ch.Revision, Operator: ch.User, Comment: ch.Comment, AtMs: ch.AtMs, Incident: ch.Incident}
}

// originOf returns nil for a change that wasn't promoted.
func originOf(o config.Origin) *apitypes.Origin {
	if o == (config.Origin{}) {
		return nil
	}
	return &apitypes.Origin{Namespace: o.Namespace, Group: o.Group, DataID: o.DataID, Revision: o.Revision}
}

// describeOrigin is like originOf, with how the change went in the source. It returns nil if the caller may not view that.
func (a *api) describeOrigin(c *fiber.Ctx, o config.Origin) (*apitypes.Origin, error) {
	origin, err := a.Ops.Stages.Origin(c.UserContext(), a.Caller(c), o)
	if origin == nil || origin.Stage == "" {
		return nil, err
	}
	out := originOf(o)
	if origin.Change != nil {
		out.Change, out.Progress = stageChangeOf(origin.Change), progressOf(origin.Progress)
	}
	return out, err
}

type stageKeyTable struct {
	Stages []stageColumn `json:"stages"`
	Keys   []stageKeyRow `json:"keys" doc:"those that differ come first"`
}

type stageColumn struct {
	Stage   string `json:"stage"`
	Group   string `json:"group"`
	DataID  string `json:"dataId"`
	Exists  bool   `json:"exists"`
	Problem string `json:"problem,omitempty" enum:"noKeys,secret" doc:"why its keys are unknown"`
}

type stageKeyRow struct {
	Key     string         `json:"key"`
	Profile string         `json:"profile,omitempty"`
	Differs bool           `json:"differs" doc:"hidden values are not compared"`
	Cells   []stageKeyCell `json:"cells" doc:"one for each stage"`
}

type stageKeyCell struct {
	Value  *string               `json:"value,omitempty" doc:"with secrets hidden; missing if the stage lacks the key"`
	Answer string                `json:"answer,omitempty" enum:"carry,decide,leave" doc:"as in /promotions, against the previous stage"`
	State  string                `json:"state,omitempty" doc:"as in /promotions, against the previous stage"`
	Change *apitypes.StageChange `json:"change,omitempty" doc:"the change that set the value"`
}

type stageKeysIn struct {
	keyIn
	readIn
}

func (a stagesAPI) keys(c *fiber.Ctx, in *stageKeysIn) (*stageKeyTable, error) {
	t, err := a.Promotions.Keys(c.UserContext(), a.Caller(c), in.key())
	if err != nil {
		return nil, err
	}
	out := &stageKeyTable{Keys: []stageKeyRow{}}
	for _, s := range t.Columns {
		out.Stages = append(out.Stages, stageColumn{s.Stage.String(), s.Key.Group, s.Key.DataID, s.Config != nil, s.Problem})
	}
	for _, r := range t.Rows {
		row := stageKeyRow{Key: r.Key, Profile: r.Profile, Differs: r.Differs, Cells: make([]stageKeyCell, len(r.Cells))}
		for i, cell := range r.Cells {
			row.Cells[i] = stageKeyCell{Value: stageValueOf(cell.Value), Answer: string(cell.Answer), State: string(cell.State)}
			if cell.Change != nil {
				row.Cells[i].Change = stageChangeOf(&ops.StageChange{Version: *cell.Change})
			}
		}
		out.Keys = append(out.Keys, row)
	}
	return out, nil
}

func examplePromotion(result string) apitypes.PromotionAnswer {
	key := apitypes.StageKey{
		Key: "payment.retries", Answer: "carry", State: "pending", Source: new("5"), Target: new("3"), Selected: true,
		Change: &apitypes.StageChange{Change: 17, Revision: 42, Operator: "alice", Comment: "more retries", AtMs: exampleMs},
	}
	file := apitypes.StageFile{Group: "DEFAULT_GROUP", DataID: "app.yaml", TargetGroup: "DEFAULT_GROUP", TargetDataID: "app.yaml", Keys: []apitypes.StageKey{key}}
	target := apitypes.PromotionTarget{Stage: "prod", Name: "Production", Result: result, Pending: 1, Left: []string{}, Files: []apitypes.StageFile{file}}
	return apitypes.PromotionAnswer{From: "test", Name: "Test", SinceMs: exampleMs, Plan: "5eb63bbbe01eeed093cb22bb", Targets: []apitypes.PromotionTarget{target}}
}

func (a stagesAPI) operations() []endpoint {
	list := apitypes.StageList{Stages: []apitypes.Stage{
		{ID: "test", Name: "Test", Next: []string{"prod"}}, {ID: "prod", Name: "Production", Previous: "test", Next: []string{}},
	}}
	table := stageKeyTable{
		Stages: []stageColumn{{"test", "DEFAULT_GROUP", "app.yaml", true, ""}, {"prod", "DEFAULT_GROUP", "app.yaml", true, ""}},
		Keys:   []stageKeyRow{{Key: "payment.retries", Differs: true, Cells: []stageKeyCell{{Value: new("5")}, {Value: new("3"), Answer: "carry", State: "pending"}}}},
	}
	faults := []int{http.StatusForbidden, http.StatusNotFound, http.StatusServiceUnavailable}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listStages", Method: http.MethodGet, Path: "/stages", Summary: "List stages in their order.", Example: list,
		}, a.listStages),
		jsonEndpoint(openapi.Operation{
			ID: "setStage", Method: http.MethodPut, Path: "/stages", Summary: "Set the namespace that comes before another.",
			Text: "Needs an administrator, even if the API doesn't require a login.", Faults: faults, Example: list,
		}, a.setPrevious),
		jsonEndpoint(openapi.Operation{
			ID: "getStageKeys", Method: http.MethodGet, Path: "/stages/keys", Summary: "Get the keys of a configuration in all its stages.",
			Faults: faults, Example: table,
		}, a.keys),
		jsonEndpoint(openapi.Operation{
			ID: "listPending", Method: http.MethodGet, Path: "/promotions", Summary: "List the changes that haven't reached the next stage.",
			Text:   "Also lists hot fixes of the target. Hidden values are never compared. Needs the permission to view both sides.",
			Faults: faults, Example: examplePromotion("planned"),
		}, a.pending),
		jsonEndpoint(openapi.Operation{
			ID: "promoteKeys", Method: http.MethodPost, Path: "/promotions", Summary: "Promote changed keys to other stages.",
			Text: "A file with a key that needs a decision waits. Each target gets all other changes or none, under its own permissions and rules. One that requires an approval gets a request. " +
				"With a rollout, each target gets its own. " +
				"The status is 200 even if a target is refused: check the result of each.",
			Faults: append([]int{http.StatusConflict}, faults...), Example: examplePromotion("published"),
		}, a.promoteKeys),
		jsonEndpoint(openapi.Operation{
			ID: "keepValues", Method: http.MethodPost, Path: "/promotions/keep", Summary: "Keep the target's values until the source changes them again.",
			Faults: faults, Example: apitypes.KeepAnswer{Keys: 1, Unkept: []string{}},
		}, a.keep),
	}
}
