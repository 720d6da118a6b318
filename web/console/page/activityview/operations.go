package activityview

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/timeline"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/audit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// operation returns one feed row for the operator actions in `list`, such as weight changes of a service's instances. The
// row describes the first action, and counts the other parts, such as addresses.
func (b builder) operation(list []timeline.Operation) views.Row {
	op := &list[0]
	r := views.Row{
		ID: fmt.Sprint("operation ", op.AtMs, op.Action, op.Key, op.Part), Icon: "settings", Name: cmp.Or(op.Key.Name, b.w.Server),
		Author: page.WithToken(b.Subject(op.User, op.From), op.Token), Text: audit.TextsIn(b.Words).ActionNames.Of(op.Action),
		Summary: op.Part,
	}
	switch subject, _, _ := strings.Cut(op.Action, "."); subject {
	case "namespace":
		r.Name = cmp.Or(op.Key.Name, b.NamespaceName(op.Key.Namespace))
	case "server":
		r.Name, r.Summary = b.w.Server, op.Key.Name
	case timeline.WeightChanged:
		r.Text = i18n.Fill(b.w.WeightChanged, strconv.FormatFloat(op.Before, 'f', -1, 64), strconv.FormatFloat(op.After, 'f', -1, 64))
		r.Links = []views.Link{{Href: page.ServiceURL(page.PathService, op.Key), Text: b.w.ViewInstances}}
	case timeline.MetadataChanged:
		r.Text = b.w.MetadataChanged
		r.Links = []views.Link{{Href: page.ServiceURL(page.PathService, op.Key), Text: b.w.ViewInstances}}
	}
	if op.Action == "token.create" {
		name, scope := audit.TextsIn(b.Words).Token(op.Part)
		r.Summary = name + " · " + scope
	}
	var targets []target
	var parts []string
	for _, x := range list {
		targets, parts = append(targets, target{x.Key, x.Part}), append(parts, x.Part)
	}
	targets, parts = distinct(targets), distinct(parts)
	if len(parts) > 1 {
		r.Summary += " " + i18n.Fill(b.w.More, b.Count(len(parts)-1))
	}
	switch {
	case slices.ContainsFunc(targets, func(t target) bool { return t.key != op.Key }):
		r.Name, r.Links = b.servicesName(servicesOf(targets)), nil
		b.listTargets(&r, targets)
	case len(parts) > 1:
		r.Addresses = parts[:min(len(parts), maxMembers)]
		if more := len(parts) - maxMembers; more > 0 {
			r.More = i18n.Fill(b.w.More, b.Count(more))
		}
	}
	return r
}
