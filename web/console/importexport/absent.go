package importexport

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/transfer"
)

// finishIfUnchanged handles an import into a stage in which every file of the archive equals the published file. The user
// has nothing to confirm then, so it records right away which of the stage's files are missing from the archive. Without
// this, the removal of a file would go unnoticed if it is the archive's only change.
func (v *view) finishIfUnchanged(namespace string, changes []ops.Change) error {
	if len(changes) == 0 || !v.Ops.Stages.IsSource(v.Caller(), namespace) {
		return nil
	}
	ctx := v.Ctx.UserContext()
	plan, err := v.Ops.Configs.Plan(ctx, v.Caller(), changes, ops.Options{Each: true, SkipSame: true, Approved: true})
	if err != nil || slices.ContainsFunc(plan.Rows, func(r ops.Row) bool { return r.State != ops.Same }) {
		return err
	}
	_, err = v.Ops.Stages.FinishImport(ctx, v.Caller(), namespace, ops.KeysOf(changes))
	return err
}

// describeAbsent returns a sentence that names up to 20 files which exist in the stage but are missing from the archive.
// It returns "" if there are none.
func (v *view) describeAbsent(files []config.Key) string {
	const most = 20
	if len(files) == 0 {
		return ""
	}
	var names []string
	for _, k := range files[:min(len(files), most)] {
		names = append(names, k.DataID)
	}
	if len(files) > most {
		names = append(names, "+"+v.Count(len(files)-most))
	}
	return i18n.Fill(views.TextsIn(v.Words).Absent, strings.Join(names, ", "))
}
