package namespaces

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/web/console/page"
)

const pathAccess = page.PathNamespaces + "/access"

func (v *view) access(id string) review.AccessChange {
	return v.Ops.Namespaces.Access(v.Caller(), id).AsChange()
}

// exemptions returns a checkbox for each framework that can be exempt from approval.
func (v *view) exemptions(a review.AccessChange) []components.Check {
	check := func(writer apprecords.Writer, label string) components.Check {
		return components.Check{Name: string(writer), Value: "1", Label: label, Checked: slices.Contains(a.Exempt, string(writer))}
	}
	w := views.TextsIn(v.Words)
	return []components.Check{check(apprecords.Dubbo, w.ExemptDubbo), check(apprecords.Sentinel, w.ExemptSentinel)}
}

func (v *view) checkedExemptions() []string {
	exempt := []string{}
	for _, writer := range apprecords.Writers() {
		if v.Ctx.FormValue(string(writer)) != "" {
			exempt = append(exempt, string(writer))
		}
	}
	return exempt
}

// saveExemptions stores the exemptions that were offered with the dialog that turns approval on.
func (v *view) saveExemptions(id string) error {
	exempt := v.checkedExemptions()
	if slices.Equal(exempt, v.access(id).Exempt) {
		return nil
	}
	return v.Ops.Namespaces.SetAccess(v.Ctx.UserContext(), v.Caller(), id, review.AccessChange{Exempt: exempt})
}

func (v *view) accessForm(a review.AccessChange) views.AccessForm {
	w := views.TextsIn(v.Words)
	f := views.AccessForm{
		Action:   pathAccess,
		Checks:   append(v.exemptions(a), components.Check{Name: "publicMcp", Value: "1", Label: w.PublicMCP, Checked: *a.PublicMCP}),
		Networks: components.Field{Name: "networks", Label: w.Networks, Hint: w.NetworksHint, Value: strings.Join(a.Networks, ", "), Placeholder: "10.1.0.0/16, 10.2.0.0/16"},
	}
	f.Checks = append(f.Checks,
		components.Check{Name: "requireRollout", Value: "1", Label: w.RequireRollout, Checked: *a.RequireRollout},
		components.Check{Name: "requireTest", Value: "1", Label: w.RequireTest, Checked: *a.RequireTest})
	if err := a.Check(); err != nil {
		f.Networks.Error = v.ErrorText(err)
		f.Networks.Autofocus = true
	}
	return f
}

func isSeparator(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;，；、", r) }

func (v *view) setAccess() error {
	id := v.Ctx.FormValue("id")
	n, err := v.Ops.Namespaces.Get(v.Caller(), id)
	if n == nil {
		return cmp.Or(err, notFound(id))
	}
	typed := review.AccessChange{
		Exempt:    v.checkedExemptions(),
		Networks:  append([]string{}, strings.FieldsFunc(v.Ctx.FormValue("networks"), isSeparator)...),
		PublicMCP: new(v.Ctx.FormValue("publicMcp") != ""),

		RequireRollout: new(v.Ctx.FormValue("requireRollout") != ""),
		RequireTest:    new(v.Ctx.FormValue("requireTest") != ""),
	}
	if typed.Check() != nil {
		return v.showEdit(fiber.StatusBadRequest, n, formOf(n), typed)
	}
	if err := v.Ops.Namespaces.SetAccess(v.Ctx.UserContext(), v.Caller(), id, typed); err != nil {
		return err
	}
	return v.Done(page.PathNamespaces, i18n.Fill(views.TextsIn(v.Words).Saved, n.Name), "")
}
