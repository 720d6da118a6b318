package activityview

import (
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// action returns the row of what an operator did to a host, or to instances.
func (b builder) action(x *ops.ActivityRow) views.Row {
	a, instances := &x.Actions[0], x.CountInstances()
	r := views.Row{
		ID: fmt.Sprint("action ", a.AtMs, a.Kind, a.Key, a.Address), Icon: "off",
		Author: page.WithToken(b.Subject(a.User, a.From), a.Token),
		Text:   i18n.Fill(b.actionText(a, x.Unfinished), b.Count(instances)),
	}
	if a.Kind == timeline.BroughtOnline || a.Kind == timeline.MarkedHealthy {
		r.Icon = "good"
	}
	targets := make([]target, len(x.Actions))
	for i, a := range x.Actions {
		targets[i] = target{a.Key, a.Address}
	}
	targets = distinct(targets)
	if a.OfHost {
		r.Name, r.Links = a.Host, []views.Link{{Href: page.HostURL(a.Host), Text: b.w.ViewHost}}
		b.listTargets(&r, targets)
		return r
	}
	r.Name = b.servicesName(servicesOf(targets))
	if r.Name == a.Key.Name {
		r.Links = []views.Link{{Href: page.ServiceURL(page.PathService, a.Key), Text: b.w.ViewInstances}}
	}
	if instances == 1 {
		r.Summary = a.Address
	}
	if len(targets) > 1 {
		b.listTargets(&r, targets)
	}
	return r
}

// target is what an operator has acted on: a part of an object, such as the address of an instance in a service.
type target struct {
	key  naming.Key
	part string
}

func servicesOf(targets []target) (keys []naming.Key) {
	for _, t := range targets {
		keys = append(keys, t.key)
	}
	return keys
}

// distinct removes the repetitions from a list, and keeps its order.
func distinct[T comparable](list []T) []T {
	seen := make(map[T]bool, len(list))
	return slices.DeleteFunc(list, func(x T) bool {
		isRepeated := seen[x]
		seen[x] = true
		return isRepeated
	})
}

// listTargets makes an expanded row list each service with the address that was acted on.
func (b builder) listTargets(r *views.Row, targets []target) {
	for _, t := range targets[:min(len(targets), maxMembers)] {
		r.Members = append(r.Members, views.Link{Href: page.ServiceURL(page.PathService, t.key), Text: t.key.Name, Note: t.part})
	}
	if more := len(targets) - maxMembers; more > 0 {
		r.More = i18n.Fill(b.w.More, b.Count(more))
	}
}

func (b builder) actionText(a *timeline.Action, unfinished bool) string {
	switch {
	case unfinished:
		return b.w.DrainBegun
	case a.OfHost && a.Kind == timeline.Drained:
		return b.w.HostDrained
	case a.OfHost:
		return b.w.HostOnline
	}
	return map[timeline.ActionKind]string{
		timeline.Drained: b.w.Drained, timeline.TakenOffline: b.w.TakenOffline, timeline.BroughtOnline: b.w.BroughtOnline,
		timeline.MarkedHealthy: b.w.MarkedHealthy, timeline.MarkedUnhealthy: b.w.MarkedUnhealthy,
	}[a.Kind]
}
