package configdetail

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// fieldOverwrite is the checkbox with which the user replaces a value that has changed since they began to edit it.
const fieldOverwrite = "overwrite"

// overwriteChecks returns a checkbox for each edit whose key no longer has the value that its cell showed. `fields` has
// the field of each edit.
func (v *view) overwriteChecks(edits []promote.CellEdit, fields [][2]string) (checks []components.Check, _ error) {
	table, err := v.Promotions.Keys(v.Ctx.UserContext(), v.Caller(), v.key)
	if err != nil {
		return nil, err
	}
	w := views.TextsIn(v.Words)
	for i, e := range edits {
		column := slices.IndexFunc(table.Columns, func(c promote.KeyColumn) bool { return c.Key == e.File })
		if column < 0 {
			continue
		}
		var now promote.KeyCell
		key := w.RemovedKey
		if row := slices.IndexFunc(table.Rows, func(r promote.KeyRow) bool { return r.ID == e.ID }); row >= 0 {
			now, key = table.Rows[row].Cells[column], textview.Short(table.Rows[row].Key)
		}
		shown, text := strings.SplitN(fields[i][0], " ", 4)[2], cellText(now.Text)
		if shown == shortToken(text) || text == e.Value {
			continue
		}
		in := &table.Columns[column]
		label := i18n.Fill(w.Overwrite, i18n.Fill(w.CellLabel, key, cmp.Or(in.Name, v.NamespaceName(in.Key.Namespace))))
		if x := now.Change; x != nil {
			label += " · " + v.Subject(x.User, x.IP) + " · " + v.Moment(x.AtMs).Relative
		}
		token := review.Token(e.File, e.ID, text)
		checks = append(checks, components.Check{
			Name: fieldOverwrite, Value: token, Label: label, Checked: slices.Contains(v.Values(fieldOverwrite), token),
		})
	}
	return checks, nil
}
