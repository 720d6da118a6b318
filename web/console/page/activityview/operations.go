package activityview

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/timeline"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/audit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// operation returns one feed row for the operator actions in `list`, such as weight changes of a service's instances. The
// row describes the first action, and counts the others.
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
	if len(list) == 1 {
		return r
	}
	r.Summary += " " + i18n.Fill(b.w.More, b.Count(len(list)-1))
	for _, x := range list[:min(len(list), maxMembers)] {
		r.Addresses = append(r.Addresses, x.Part)
	}
	if more := len(list) - maxMembers; more > 0 {
		r.More = i18n.Fill(b.w.More, b.Count(more))
	}
	return r
}
