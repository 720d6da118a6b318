package nacre

import (
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

type changesIn struct {
	Namespace string `query:"namespace" empty:"allowed" doc:"namespace of all changes (default: public)" example:"dev"`
	noteIn
	dryRunIn
	Approved bool                 `query:"approved" doc:"with dryRun: assume that the changes were approved"`
	Exact    bool                 `query:"exact" doc:"the contents are what all clients should get: skip unchanged configurations, stop their rollouts of other contents, and publish at once what a rollout can't test"`
	Apply    string               `query:"apply" enum:"guard,overwrite,check" doc:"the changes are the files of a folder, and the history marks them. guard: refuse to revert what was changed since they were last applied; overwrite: revert it; check, with dryRun: only report such reverts, for which the permission to view is enough"`
	Body     apitypes.ChangesBody `body:"true"`
}

// maxChanges is the maximum number of changes in a request.
const maxChanges = 1000

// change applies all changes of a request or, if one of them is rejected, none.
func (a *api) change(c *fiber.Ctx, in *changesIn) (*apitypes.ChangesAnswer, error) {
	if in.Apply == apitypes.ApplyCheck {
		return a.checkApply(c, in)
	}
	list, ns, by := in.Body.Changes, nacos.Namespace(in.Namespace), a.CallerAs(c, in.Operator)
	compares := in.DryRun && !slices.ContainsFunc(list, func(b apitypes.ChangeBody) bool { return !isDigest(&b) })
	needed := auth.Write
	if compares && by.MaySome(auth.View, auth.Resource{Namespace: ns, Kind: auth.Configs}) {
		needed = auth.View
	}
	if err := a.Ops.Configs.RequireSome(by, needed, ns); err != nil {
		return nil, err
	}
	if n := len(list); n == 0 || n > maxChanges {
		return nil, fault.New(fault.Invalid, "the list has %d changes, must have 1 to %d", n, maxChanges)
	}
	changes, err := changesOf(ns, list, in.Comment)
	if err != nil {
		return nil, err
	}
	if in.Apply != "" || in.Exact { // nacre apply of the previous release only sends exact
		markApplied(changes, in.Apply)
	}
	opts := ops.Options{Atomic: true, Exact: in.Exact}
	if !in.DryRun {
		return changesAnswerOf(a.Ops.Configs.Apply(c.UserContext(), by, changes, opts, ""))
	}
	opts.Compare = compares
	opts.Approved = in.Approved
	opts.Added = addedOf(&in.Body.DryRunBody, ns)
	opts.SkipSame = changes[0].Rollout != nil
	plan, err := a.Ops.Configs.Plan(c.UserContext(), by, changes, opts)
	answer, err := changesAnswerOf(plan, err)
	if err != nil {
		return nil, err
	}
	answer.SecretKeys = a.Ops.Configs.SecretKeys()
	for i, r := range plan.Rows {
		row := &answer.Changes[i]
		row.State = string(r.State)
		row.Unsure = r.Unsure
		row.Differs = r.Differs
		if r.Fault != nil && (r.Fault.Code == config.CodeCAS || r.Fault.Code == ops.CodeReverts) {
			row.State = planConflict
		}
	}
	return answer, nil
}

func disturbsOf(list []ops.Disturbance) (out []apitypes.Disturbance) {
	for _, d := range list {
		out = append(out, apitypes.Disturbance{
			Kind: string(d.Kind), Effect: string(d.Effect), Canary: d.Canary, Rollout: d.Rollout, Request: d.Request, Clients: d.Clients, Text: d.String(),
			Keys: d.Keys, Readers: ops.ReaderNames(d.Readers),
		})
	}
	return out
}

func notRestoredOf(r ops.Result) (out []apitypes.NotRestored) {
	for _, n := range r.NotRestored {
		out = append(out, apitypes.NotRestored(n))
	}
	return out
}

func changesAnswerOf(plan *ops.Plan, err error) (*apitypes.ChangesAnswer, error) {
	if err != nil {
		return nil, err
	}
	answer := &apitypes.ChangesAnswer{Set: plan.Set, Changes: make([]apitypes.ChangeRow, len(plan.Rows))}
	for i, r := range plan.Rows {
		answer.Changes[i] = apitypes.ChangeRow{Group: r.Key.Group, DataID: r.Key.DataID, Existed: r.Existed, MD5: r.MD5, Revision: r.Revision, Rollout: r.Rollout, Disturbs: disturbsOf(r.Disturbs)}
		answer.Changes[i].Direct = r.Direct
		answer.Changes[i].Untested = r.Untested
		if r.Fault != nil {
			answer.Changes[i].Refused = r.Fault.Text
		}
	}
	return answer, nil
}

type setIn struct {
	Set string `query:"set" required:"true" doc:"ID of the changes, as returned by changeConfigs and in the history" example:"m1z3k9f0-5eb63bbbe01e"`
	readIn
}

// setAnswer lists changes that were made together.
type setAnswer struct {
	Changes []setChange `json:"changes" doc:"without contents; only those of configurations that the caller may read"`
}

type setChange struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	versionBody
}

func (a *api) changeSet(c *fiber.Ctx, in *setIn) (*setAnswer, error) {
	if err := a.Ops.Configs.RequireSome(a.Caller(c), auth.View, ""); err != nil {
		return nil, err
	}
	list, _, err := a.Ops.Configs.OfSet(c.UserContext(), a.Caller(c), in.Set)
	if err != nil {
		return nil, err
	}
	out := &setAnswer{}
	for i := range list {
		k := list[i].Key
		out.Changes = append(out.Changes, setChange{k.Namespace, k.Group, k.DataID, versionOf(&list[i])})
	}
	if len(out.Changes) == 0 {
		return nil, fault.New(fault.NotFound, "change set %.40s is unknown, or its history has expired", in.Set)
	}
	return out, nil
}

type revertIn struct {
	Set string `query:"set" required:"true" doc:"ID of the changes" example:"m1z3k9f0-5eb63bbbe01e"`
	noteIn
}

// revertChanges undoes changes that were made together.
func (a *api) revertChanges(c *fiber.Ctx, in *revertIn) (*apitypes.ChangesAnswer, error) {
	by := a.CallerAs(c, in.Operator)
	order := ops.RollbackOrder{Target: ops.Target{Kind: ops.OneSet, Set: in.Set}, Comment: in.Comment}
	done, err := a.Ops.Configs.GoBack(c.UserContext(), by, order)
	if done.Plan == nil { // there were no steps to report
		return nil, err
	}
	return changesAnswerOf(done.Plan, err)
}

func isDigest(b *apitypes.ChangeBody) bool { return b.MD5 != "" && b.Content == "" && !b.Delete }

// changesOf converts the changes in the body of a request.
func changesOf(namespace string, list []apitypes.ChangeBody, comment string) (changes []ops.Change, err error) {
	changes = make([]ops.Change, len(list))
	for i, b := range list {
		k, ch := config.Key{Namespace: namespace, Group: b.Group, DataID: b.DataID}, &changes[i]
		if b.IfAbsent && (b.Delete || b.IfMD5 != "" || b.IfRevision != 0) {
			return nil, fault.New(fault.Invalid, "%s: ifAbsent cannot be combined with delete or another condition", k)
		}
		if b.MD5 != "" && !isDigest(&b) && (b.Delete || !strings.EqualFold(b.MD5, config.MD5([]byte(b.Content)))) {
			return nil, fault.New(fault.Invalid, "%s: md5 only stands in for the content in a dry run; put a condition in ifMd5", k)
		}
		if b.Delete {
			*ch = ops.Removal(k, "", config.Note{})
		} else if *ch, err = changeOf(&apitypes.PublishBody{Content: b.Content, GivenAttributes: b.GivenAttributes}, k); err != nil {
			return nil, fault.New(fault.Invalid, "%s: %s", k, fault.TextOf(err))
		}
		ch.Rollout = planOf(b.Rollout)
		if isDigest(&b) {
			ch.Digest = &ops.Digest{MD5: strings.ToLower(b.MD5)}
		}
		ch.Note.Comment, ch.IfMatch, ch.IfRevision, ch.IfAbsent = comment, b.IfMD5, b.IfRevision, b.IfAbsent
	}
	return changes, nil
}
