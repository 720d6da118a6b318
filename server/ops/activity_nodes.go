package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

func (o Activity) unstoredDown() []timeline.Node {
	if o.d.UnstoredDown == nil {
		return nil
	}
	return o.d.UnstoredDown()
}

// unstoredRows returns the rows of the nodes that went down during the current outage, in which nothing can be stored.
func (o Activity) unstoredRows(_ context.Context, s *activityScope, _ int) (_ []ActivityRow, horizon config.ChangePosition, _ error) {
	if s.User != "" {
		return nil, horizon, nil
	}
	var found []Occurrence
	for _, n := range o.unstoredDown() {
		if e := n.DownEvent(); s.hasEvent(&e) && s.inPeriod(e.AtMs) {
			found = append(found, Occurrence{Ms: e.AtMs, Event: &e})
		}
	}
	return s.rowsOf(found), horizon, nil
}
