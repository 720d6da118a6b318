package nacre

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// dryRunIn turns a change into a test.
type dryRunIn struct {
	DryRun bool `query:"dryRun" doc:"change nothing, only report what would be refused"`
}

// dryRunBody lets a dry run span several requests.
type dryRunBody struct {
	Added map[string]int64 `json:"added" optional:"true" doc:"with dryRun: how many configurations earlier requests would have added to each group, for the quotas"`
}

func (a *api) newDryRun(namespace string, b *dryRunBody) *config.DryRun {
	run := a.Configs.NewDryRun()
	for group, n := range b.Added {
		run.Assume(namespace, group, n)
	}
	return run
}

// checkChanges reports for each change of a request why it would be refused. `approved` assumes an approval.
func (a *api) checkChanges(c *fiber.Ctx, in *changesIn, approved bool) (*changesAnswer, error) {
	ns, list, access := nacos.Namespace(in.Namespace), in.Body.Changes, a.AccessOf(c)
	run := a.newDryRun(ns, &in.Body.dryRunBody)
	run.Approved = approved
	out := &changesAnswer{Changes: make([]changeRow, len(list))}
	seen := make(map[config.Key]bool, len(list))
	check := func(b *changeBody) (changeRow, error) {
		k := config.Key{Namespace: ns, Group: b.Group, DataID: b.DataID}
		row := changeRow{Group: b.Group, DataID: b.DataID}
		if err := access.Allow(auth.Write, auth.OfConfig(k)); err != nil {
			row.Refused = fault.TextOf(err)
			return row, nil
		}
		item, err := a.setItem(c, k, b, config.Note{Comment: in.Comment})
		switch row.Existed = a.formal(k) != nil; {
		case err != nil && (fault.KindOf(err) == fault.Internal || fault.KindOf(err) == fault.Unavailable):
			return row, err
		case err != nil:
			row.Refused = fault.TextOf(err)
		case seen[k]:
			row.Refused = k.String() + " occurs twice in the list of changes"
		case b.IfAbsent && row.Existed:
			row.Refused = "configuration " + k.String() + " already exists"
		default:
			seen[k] = true
			refused, err := run.Check(c.UserContext(), item)
			if refused != nil {
				row.Refused = refused.Text
			}
			return row, err
		}
		return row, nil
	}
	for _, deletions := range []bool{true, false} { // deletions first, because they make room in the quotas
		for i := range list {
			if list[i].Delete != deletions {
				continue
			}
			var err error
			if out.Changes[i], err = check(&list[i]); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// checkEach returns the outcomes that Configs.PublishEach would have, without revisions.
func (a *api) checkEach(c *fiber.Ctx, run *config.DryRun, drafts []config.PublishRequest, policy config.IfPresent) ([]config.Outcome, error) {
	outs, aborted := make([]config.Outcome, len(drafts)), false
	for i := range drafts {
		out := &outs[i]
		if out.Existed = a.formal(drafts[i].Key) != nil; aborted || out.Existed && policy != config.Overwrite {
			out.Skipped, aborted = true, policy == config.Abort
			continue
		}
		var err error
		if out.Fault, err = run.Check(c.UserContext(), config.SetItem{Publish: &drafts[i]}); err != nil {
			return nil, err
		}
	}
	return outs, nil
}
