// Package serviceview describes the health of services, so that all pages agree on it.
package serviceview

import (
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/web/console/page"
)

// Pearls returns the counts for the row of dots that shows the health of instances. Instances of unknown health are drawn
// as empty rings, like offline instances.
func Pearls(t *applications.Tally) components.Instances {
	return components.Instances{
		Healthy: t.Healthy - t.PartlyOffline, PartlyOffline: t.PartlyOffline, Failing: t.Failing(), Offline: t.Offline + t.Unclear + t.Absent,
	}
}

// Count returns a label such as "5/6": the instances that are online and healthy, out of all that aren't offline. It returns the
// zero value if there are no instances at all.
func Count(r *page.Request, t *applications.Tally) components.State {
	if t.Instances+t.Offline == 0 {
		return components.State{}
	}
	s := components.State{Kind: "good", Text: r.Count(t.Online()) + "/" + r.Count(t.Instances)}
	if t.IsFailing() {
		s.Kind = "bad"
	} else if t.Unclear+t.Absent > 0 {
		s.Kind = "wait"
	}
	return s
}
