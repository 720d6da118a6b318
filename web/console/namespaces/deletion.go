package namespaces

import (
	"cmp"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/web/console/page"
)

// maxResultLine is the size in bytes of a line in the message after a deletion, which must fit into a cookie.
const maxResultLine = 400

// removal returns the dialog that deletes an empty namespace.
func (v *view) removal(n *namespace.Namespace) *components.Confirm {
	w := views.TextsIn(v.Words)
	d := v.Ops.Namespaces.PreviewDeletion(v.Caller(), n.ID)
	c := &components.Confirm{
		ID: "remove", Title: i18n.Fill(w.RemoveTitle, n.Name), Text: w.RemoveText, Unaffected: w.RemoveStays,
		Items: v.describeDeletion(&d, w.Deletion.Ends), Action: pathRemove, Button: v.Words.Parts.Delete,
		Hidden: [][2]string{{"id", n.ID}, {"preview", d.Preview()}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
	}
	if v.IsProtected(n.ID) {
		c.RequiredText = n.Name
	}
	return c
}

func (v *view) delete() error {
	w := views.TextsIn(v.Words)
	id := v.Ctx.FormValue("id")
	name := v.NamespaceName(id)
	if held := v.contentOf(id); held != "" {
		return v.showList(fiber.StatusConflict, views.Form{}, name+": "+held)
	}
	if v.IsProtected(id) && v.Ctx.FormValue("typed") != name {
		return v.showList(fiber.StatusBadRequest, views.Form{}, i18n.Fill(v.Words.Parts.TypeToConfirm, name))
	}
	preview, err := v.Condition("preview")
	if err != nil {
		return err
	}
	opts := ops.DeleteOptions{IfEmpty: true, Preview: preview}
	d, err := v.Ops.Namespaces.Remove(v.Ctx.UserContext(), v.Caller(), id, opts)
	switch {
	case fault.CodeOf(err) == ops.CodeNotAsShown:
		now := append([]string{i18n.Fill(w.Deletion.Changed, name)}, v.describeDeletion(&d, w.Deletion.Ends)...)
		return v.showList(fiber.StatusConflict, views.Form{}, strings.Join(now, " "))
	case fault.KindOf(err) == fault.Conflict && v.contentOf(id) != "": // from another node
		return v.showList(fiber.StatusConflict, views.Form{}, name+": "+v.contentOf(id))
	case err != nil:
		return err
	case !d.Existed:
		return notFound(id)
	}
	message := i18n.Fill(w.Removed, name)
	for _, line := range v.describeDeletion(&d, w.Deletion.Ended) {
		message += " " + excerpt.LimitBytes(line, maxResultLine)
	}
	return v.Done(page.PathNamespaces, message, "")
}

// describeDeletion returns a sentence each for what ends and what stays, and for the users of both. `ends` is the first of them.
func (v *view) describeDeletion(d *ops.NamespaceDeletion, ends string) (lines []string) {
	w := &views.TextsIn(v.Words).Deletion
	add := func(sentence string, names []string) {
		if len(names) > 0 {
			lines = append(lines, i18n.Fill(sentence, strings.Join(names, w.Separator)))
		}
	}
	add(ends, v.referenceNames(d.Ends))
	add(w.LosingUsers, d.LosingUsers)
	add(w.Stays, v.referenceNames(d.Stays))
	add(w.Users, d.Users)
	return lines
}

func (v *view) referenceNames(list []ops.Reference) (names []string) {
	w := &views.TextsIn(v.Words).Deletion
	policies := map[string]string{
		"approval": w.Approval, "exempt": w.Exempt, "preselectRollout": w.PreselectRollout,
		"requireRollout": w.RequireRollout, "requireTest": w.RequireTest, "networks": w.Networks, "publicMcp": w.PublicMCP,
		"production": w.Production, "quota": w.Quota, "maxSize": w.MaxSize,
	}
	others := map[ops.ReferenceKind]string{
		ops.RefRequest: w.Request, ops.RefSchedule: w.Schedule, ops.RefOverrides: w.Overrides, ops.RefRule: w.Rule, ops.RefTarget: w.Target,
		ops.RefPermissions: w.Permissions, ops.RefToken: w.Token,
	}
	for _, ref := range list {
		var name string
		switch isStage := ref.Kind == ops.RefPreviousStage || ref.Kind == ops.RefNextStage; {
		case ref.Kind == ops.RefPolicy:
			name = policies[ref.Name]
		case isStage && ref.Name == "":
			name = w.FirstStage
		case isStage:
			name = i18n.Fill(w.Stage, v.NamespaceName(ref.Name))
		case others[ref.Kind] != "":
			name = i18n.Fill(others[ref.Kind], ref.Name)
		}
		names = append(names, cmp.Or(name, ref.Text))
	}
	return names
}
