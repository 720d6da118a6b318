package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
)

// maxPlans limits how often a change is planned. A plan is outdated only if another write to the same data has succeeded.
const maxPlans = 200

// replan calls `write`, which plans a change on the current state and submits it with conditions. While that fails with the
// code `outdated`, replan reads the latest state and calls it again, up to `attempts` times in all. It returns the last error.
func (d *Deps) replan(ctx context.Context, outdated fault.Code, attempts int, write func() error) (err error) {
	for range attempts {
		if err := d.Strong(ctx); err != nil {
			return err
		}
		if err = write(); fault.CodeOf(err) != outdated {
			break
		}
	}
	return err
}

// untilCurrent is replan for a write without a condition of its caller, who therefore never gets the conflict.
func (d *Deps) untilCurrent(ctx context.Context, outdated fault.Code, write func() error) error {
	err := d.replan(ctx, outdated, maxPlans, write)
	if fault.CodeOf(err) == outdated {
		return fault.New(fault.Unavailable, "nothing was changed, because of too many concurrent changes; retry later")
	}
	return err
}
