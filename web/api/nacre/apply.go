package nacre

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// markApplied marks changes as the files of a folder. `mode` is the parameter apply.
func markApplied(changes []ops.Change, mode string) {
	for i := range changes {
		changes[i].Note.Applied = true
		changes[i].KeepFixes = mode == apitypes.ApplyGuard
	}
}

// checkApply answers a request for changes with apply=check.
func (a *api) checkApply(c *fiber.Ctx, in *changesIn) (*apitypes.ChangesAnswer, error) {
	list, ns, by := in.Body.Changes, nacos.Namespace(in.Namespace), a.CallerAs(c, in.Operator)
	if err := a.Ops.Configs.RequireSome(by, auth.View, ns); err != nil {
		return nil, err
	}
	if !in.DryRun || len(list) > maxChanges {
		return nil, fault.New(fault.Invalid, "apply=check needs dryRun, and at most %d changes", maxChanges)
	}
	changes, err := changesOf(ns, list, "")
	if err != nil {
		return nil, err
	}
	faults, err := a.Ops.Configs.Reverts(c.UserContext(), by, changes)
	answer := &apitypes.ChangesAnswer{Changes: make([]apitypes.ChangeRow, len(faults))}
	for i, f := range faults {
		row := &answer.Changes[i]
		row.Group, row.DataID = list[i].Group, list[i].DataID
		if f != nil {
			row.State, row.Refused = planConflict, f.Text
		}
	}
	return answer, err
}

type appliedIn struct {
	Namespace string               `query:"namespace" doc:"namespace of the files (default: public)" example:"dev"`
	Body      apitypes.AppliedBody `body:"true"`
}

type appliedAnswer struct{}

func (a *api) recordApplied(c *fiber.Ctx, in *appliedIn) (*appliedAnswer, error) {
	ns := nacos.Namespace(in.Namespace)
	revisions := make(map[config.Key]uint64, len(in.Body.Files))
	for _, f := range in.Body.Files {
		revisions[config.Key{Namespace: ns, Group: f.Group, DataID: f.DataID}] = f.Revision
	}
	return &appliedAnswer{}, a.Ops.Configs.RecordApplied(c.UserContext(), a.Caller(c), ns, revisions)
}
