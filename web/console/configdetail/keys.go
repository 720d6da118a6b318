package configdetail

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/stageview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const (
	pathKeys     = page.PathConfig + "/" + page.TabKeys
	pathEditKeys = pathKeys + "/review"
	// showDifferences is the value of the parameter "show" that hides the keys that are equal in all stages.
	showDifferences = "differences"
	// maxCellBytes is the size up to which a value can be edited in its cell.
	maxCellBytes = 2000
	// cellField begins the name of each cell's field.
	cellField = "cell"
)

// keys shows the keys of the configuration, with its stages side by side. The page polls this handler, which answers 204
// No Content until the configuration changes in one of the stages.
func (v *view) keys() error {
	// The stamp, which identifies the current versions in all stages, is read before the table of keys. If the configuration
	// changes in between, the stamp is outdated, and the next poll refreshes the page.
	stamp := v.stampOfStages()
	item, shown := v.Item(v.key), v.Ctx.Query(paramShown)
	switch {
	case shown == stamp:
		return v.Ctx.SendStatus(fiber.StatusNoContent)
	case item.Published() == nil && shown != "":
		return v.reload()
	case item.Published() == nil:
		return v.missing(v.key, page.TabKeys)
	}
	table, err := v.Promotions.Keys(v.Ctx.UserContext(), v.Caller(), v.key)
	if err != nil {
		return err
	}
	w := views.TextsIn(v.Words)
	m := views.KeyTable{
		Texts: w, Address: pathKeys, Action: pathEditKeys, Hidden: page.KeyFields(v.key), Filter: strings.TrimSpace(v.Value("q")), Show: v.Value("show"),
	}
	rows := slices.DeleteFunc(slices.Clone(table.Rows), func(r promote.KeyRow) bool { return !matches(&r, m.Filter) })
	different := slices.DeleteFunc(slices.Clone(rows), func(r promote.KeyRow) bool { return !r.Differs })
	if len(table.Columns) > 1 {
		at := func(show string) string { return page.ConfigURL(v.key, page.TabKeys, "q", m.Filter, "show", show) }
		m.Views = []components.Tab{
			{Text: w.AllKeys + " " + v.Count(len(rows)), Href: at(""), Current: m.Show != showDifferences},
			{Text: w.Differences + " " + v.Count(len(different)), Href: at(showDifferences), Current: m.Show == showDifferences},
		}
	}
	if m.Show == showDifferences {
		rows = different
	}
	switch {
	case len(table.Rows) == 0:
		m.Empty = &components.Empty{Icon: "key", Title: w.NoKeys, Text: w.NoKeysText}
	case len(rows) == 0:
		m.Empty = &components.Empty{Icon: "search", Title: w.NoMatchingKeys, Text: m.Filter}
	}
	for i := range table.Columns {
		m.Columns = append(m.Columns, v.keyColumn(&table.Columns[i]))
		m.Editable = m.Editable || len(table.Rows) > 0 && v.mayEdit(&table.Columns[i])
	}
	number := paging.Number(v.Ctx, "page")
	for _, r := range paging.Rows(rows, number) {
		row := views.KeyRow{ID: "key-" + shortToken(r.ID), Name: textview.Short(r.Key), Profile: r.Profile}
		row.HistoryHref = page.ConfigURL(v.key, page.TabHistory, "q", "key:"+page.QuoteSearch(r.Key))
		if v.canWrite() {
			row.EditHref = page.PathEdit + page.KeyQuery(v.key, "key", r.Key)
		}
		for i := range r.Cells {
			row.Cells = append(row.Cells, v.keyCell(table, &r, i))
		}
		m.Rows = append(m.Rows, row)
	}
	at := url.Values{"ns": {v.key.Namespace}, "group": {v.key.Group}, "dataId": {v.key.DataID}, "q": {m.Filter}, "show": {m.Show}}
	m.Pager = paging.Links(v.Request, pathKeys, at, number, len(rows))
	m.RefreshURL = page.ConfigURL(v.key, page.TabKeys, "q", m.Filter, "show", m.Show, "page", strconv.Itoa(number), paramShown, stamp)
	return v.Render(views.KeysPage(v.head(v.key, item, page.TabKeys), m))
}

func matches(r *promote.KeyRow, text string) bool {
	if strings.Contains(format.Canonical(r.Key), format.Canonical(text)) {
		return true
	}
	text = strings.ToLower(text)
	return slices.ContainsFunc(r.Cells, func(c promote.KeyCell) bool { return strings.Contains(strings.ToLower(c.Text), text) })
}

func (v *view) mayEdit(c *promote.KeyColumn) bool {
	return c.Config != nil && c.Problem == "" && v.CanWrite(auth.OfConfig(c.Key))
}

func (v *view) keyColumn(c *promote.KeyColumn) views.KeyColumn {
	w := views.TextsIn(v.Words)
	m := views.KeyColumn{DataID: c.Key.DataID}
	m.Name = cmp.Or(c.Name, v.NamespaceName(c.Key.Namespace))
	m.Protected = v.IsProtected(c.Key.Namespace)
	m.Note = map[string]string{promote.ColumnWithoutKeys: w.NoKeys, promote.ColumnSecret: w.SecretFile}[c.Problem]
	if c.Config == nil {
		m.Note = w.NoFile
	} else {
		m.Href = page.ConfigURL(c.Key, page.TabContent)
	}
	return m
}

func (v *view) keyCell(table *promote.KeyTable, r *promote.KeyRow, column int) views.KeyCell {
	w := views.TextsIn(v.Words)
	c := &r.Cells[column]
	in := &table.Columns[column]
	m := views.KeyCell{Value: textview.Short(c.Text), Differs: r.Differs}
	switch {
	case in.Config == nil || in.Problem != "":
		m.Absent = "–"
		return m
	case !c.Exists:
		m.Absent = w.NotSet
	}
	if v.mayEdit(in) && len(c.Text) <= maxCellBytes {
		m.Value = c.Text
		m.Field = strings.Join([]string{cellField, shortToken(in.Key), shortToken(cellText(c.Text)), r.ID}, " ")
		m.Label = i18n.Fill(w.CellLabel, textview.Short(r.Key), cmp.Or(in.Name, v.NamespaceName(in.Key.Namespace)))
	}
	m.State.Text = map[promotion.State]string{promotion.HotFix: w.HotFixCell, promotion.Undone: w.UndoneCell}[c.State]
	isOpen := c.Answer == promotion.Carry || c.Answer == promotion.Decide
	if isOpen {
		m.State.Text = w.PendingCell
	}
	previous := slices.IndexFunc(table.Columns, func(other promote.KeyColumn) bool { return other.Stage == in.Previous })
	if isOpen && previous >= 0 && v.mayEdit(in) {
		m.State.Href = page.PromoteURL(in.Previous, in.Stage, "file", page.RowID(table.Columns[previous].Key), "q", r.Key)
	}
	if x := c.Change; x != nil {
		m.Author = v.Subject(x.User, x.IP)
		m.Time = v.Moment(x.AtMs)
		m.ChangeHref = stageview.VersionURL(x)
	}
	return m
}

func shortToken(value any) string { return review.Token(value)[:16] }

// cellText returns a value as a browser sends it back, but with LF line ends.
func cellText(value string) string {
	text, _ := ops.UnixLines([]byte(value))
	return string(text)
}

// editedCells returns the cells of the form that the user has changed, and the fields that repeat them. The name of a field
// has a digest of the value that was shown, so changes by others in the meantime are not taken back.
func (v *view) editedCells() (edits []promote.CellEdit, fields [][2]string) {
	files := map[string]config.Key{shortToken(v.key): v.key}
	for _, c := range v.Ops.Stages.Counterparts(v.Caller(), v.key) {
		files[shortToken(c.Key)] = c.Key
	}
	for name, value := range v.Fields() {
		parts := strings.SplitN(name, " ", 4)
		text := cellText(value)
		if len(parts) < 4 || parts[0] != cellField || parts[2] == shortToken(text) {
			continue
		}
		edits = append(edits, promote.CellEdit{File: files[parts[1]], ID: parts[3], Value: text, Remove: text == ""})
		fields = append(fields, [2]string{name, text})
	}
	return edits, fields
}

// editKeys shows the review of the edited cells, or submits it.
func (v *view) editKeys() error {
	back := page.ConfigURL(v.key, page.TabKeys)
	expired, err := v.LoadForm()
	if err != nil {
		return err
	}
	if expired {
		return review.Expired(v.Request, back)
	}
	w := views.TextsIn(v.Words)
	edits, fields := v.editedCells()
	if len(edits) == 0 {
		return v.Done(back, w.NoEdits, "")
	}
	r := &review.Review{Request: v.Request, Verb: publish.TextsIn(v.Words).Publish, Gradual: true, Atomic: true, Address: pathEditKeys + page.KeyQuery(v.key)}
	r.Proposal = publish.Proposal{
		Heading: i18n.Fill(w.EditsTitle, v.key.DataID), Crumbs: []components.Crumb{{Href: back, Text: v.key.DataID}},
		Action: pathEditKeys, Hidden: append(page.KeyFields(v.key), fields...), Back: back,
		Empty: &components.Empty{Icon: "good", Title: publish.TextsIn(v.Words).NothingNew, Text: w.NoEdits},
	}
	changes, err := v.Promotions.PlanCells(v.Caller(), v.key, edits)
	if err != nil {
		r.Empty = nil
		return r.Show(page.StatusOf(err), v.ErrorText(err))
	}
	for _, ch := range changes {
		f := review.File{Change: ch}
		f.Token = review.Token(ch.Key, ch.IfRevision, config.MD5(ch.Content))
		f.Checked = true
		r.Files = append(r.Files, f)
	}
	if err := r.Plan(); err != nil {
		return err
	}
	if r.Checks, err = v.overwriteChecks(edits, fields); err != nil {
		return err
	}
	if r.IsConfirmed() && slices.ContainsFunc(r.Checks, func(c components.Check) bool { return !c.Checked }) {
		return r.Show(fiber.StatusConflict, w.NotOverwritten)
	}
	return r.Serve(r.Together(func(written []review.File) (string, string) {
		return back, i18n.Fill(w.Edited, v.Count(len(written)))
	}))
}
