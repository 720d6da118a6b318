package activityview

import (
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/web/console/page/configview"
)

// addOutcomes gives the rows of changes their outcomes.
func (b builder) addOutcomes(out []views.Row, rows []ops.ActivityRow) error {
	for i := range rows {
		if stage := rows[i].Stage; stage != "" {
			setState(&out[i], configview.StageState(b.Request, stage))
		}
	}
	return nil
}
