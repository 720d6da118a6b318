package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
)

// ApplyImport makes changes that don't depend on each other. If they fit into one change set, and none is refused, they are one, and
// so have one undo. Otherwise, each is made on its own, as with Options.Each, and the plan has no set.
func (o Configs) ApplyImport(ctx context.Context, c Caller, want []Change, keepKeys bool) (*Plan, error) {
	if fitsOneSet(want) {
		plan, err := o.Apply(ctx, c, want, Options{Atomic: true, KeepKeys: keepKeys}, "")
		// A missing permission isn't tried again, because the audit log would get it twice.
		if f := permanent(err); f == nil || f.Kind == fault.Denied || plan.Written > 0 {
			return plan, err
		}
	}
	return o.Apply(ctx, c, want, Options{Each: true, KeepKeys: keepKeys}, "")
}

func fitsOneSet(want []Change) bool {
	left := maxSetBytes
	for i := 0; i < len(want) && len(want) <= maxSet; i++ {
		content := want[i].Content
		if want[i].Load != nil {
			content, _ = want[i].Load() // the plan reports the error
		}
		if left -= len(content); left < 0 {
			return false
		}
	}
	return len(want) <= maxSet
}
