// Package importexport implements the console pages that import and export configurations as ZIP files.
package importexport

import (
	"bytes"
	"errors"
	"io"
	"net/url"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/transfer"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// Section is the console section for import and export.
var Section = page.Section{
	Path: page.PathImportExport, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "transfer", In: page.PathConfigs, NoTab: true, PerNamespace: true, Access: page.Members, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathImportExport, on((*view).start))
	r.Get(pathExport, page.Download(on((*view).export)))
	r.Post(pathImport, on((*view).upload))
	r.Get(pathImport, on((*view).serveImport))
	r.Get(pathDump, on((*view).listDump))
	r.Post(pathDump, on((*view).chooseNamespace))
	r.Post(pathDialect, on((*view).chooseDialect))
	r.Post(pathConfirm, on((*view).serveImport))
}

type view struct{ *page.Request }

const (
	pathImport  = page.PathImportExport + "/import"
	pathConfirm = page.PathImportExport + "/confirm"
	pathExport  = page.PathImportExport + "/export"
	// maxRows is the maximum number of configurations listed per page.
	maxRows = 1000
)

func (v *view) start() error { return v.showStart(fiber.StatusOK, "", "") }

// showStart shows the import and export forms. Each form shows its own error: `problem` for the import,
// `exportProblem` for the export.
func (v *view) showStart(status int, problem, exportProblem string) error {
	w := views.TextsIn(v.Words)
	in := auth.Resource{Namespace: v.Namespace, Kind: auth.Configs}
	if err := v.Ops.Configs.AllowBrowse(v.Caller(), v.Namespace); err != nil {
		return err
	}
	v.Ctx.Status(status)
	backup := ""
	if v.IsAdmin() {
		backup = page.PathBackup
	}
	return v.Render(views.StartPage(views.Start{
		Backup: backup, CanImport: v.CanWriteSome(in), ExportText: v.exportText(in),
		Page: v.Frame(w.Title, page.PathImportExport), Texts: w, Problem: problem, ExportProblem: exportProblem,
		Max: strconv.FormatInt(v.Settings.ImportMaxZip, 10), FileHint: i18n.Fill(w.FileHint, v.Words.Size(v.Settings.ImportMaxZip)), TooLarge: v.zipTooLarge(),
		Encoding: components.Field{
			Name: "encoding", Label: w.Encoding, Placeholder: "UTF-8", Hint: w.EncodingHint, Value: v.Ctx.FormValue("encoding"),
			Suggestions: strings.Split(charset.Examples, ", "),
		},
		Group:  components.Field{Name: "group", Label: v.Words.Parts.Group, Placeholder: w.GroupHint, Value: v.Ctx.Query("group")},
		DataID: components.Field{Name: "dataId", Label: v.Words.Parts.DataID, Placeholder: w.DataIDHint, Value: v.Ctx.Query("dataId")},
	}))
}

// exportText says what the user's export of these configurations holds.
func (v *view) exportText(in auth.Resource) string {
	w, c := views.TextsIn(v.Words), v.Caller()
	text := w.ExportHidden
	switch {
	case c.May(auth.Read, in):
		text = w.ExportText
	case c.MaySome(auth.Read, in):
		text = w.ExportPartlyHidden
	}
	if !c.May(auth.View, in) {
		text += " " + w.ExportLimited
	}
	return text
}

func (v *view) zipTooLarge() string {
	return i18n.Fill(views.TextsIn(v.Words).TooLarge, v.Words.Size(v.Settings.ImportMaxZip))
}

// export sends the selected configurations as a ZIP file.
func (v *view) export() error {
	entries, err := v.Ops.Configs.Select(v.Ctx.UserContext(), v.Caller(), auth.View, importexport.Selection{Namespace: v.Namespace, Group: v.Ctx.Query("group"), DataID: v.Ctx.Query("dataId")})
	if err != nil {
		return err
	}
	if len(entries) == 0 {
		return v.showStart(fiber.StatusNotFound, "", i18n.Fill(views.TextsIn(v.Words).ExportNothing, v.NamespaceName(v.Namespace)))
	}
	if names := ops.NotExportable(entries); names != nil {
		return v.showStart(fiber.StatusBadRequest, "", i18n.Fill(views.TextsIn(v.Words).NotExportable, review.FirstNames(names)))
	}
	return nacos.SendZIP(v.Ctx, v.Clock, "application/zip", v.Ops.Configs.Export(v.Caller(), entries, importexport.FormV2))
}

func importURL(u *upload) string {
	return pathImport + "?" + url.Values{"ns": {u.Namespace}, "id": {u.ID}}.Encode()
}

// upload stores the ZIP file and redirects to the preview of the import.
func (v *view) upload() error {
	if v.Ctx.Query("id") != "" { // another view of the review
		return v.serveImport()
	}
	w := views.TextsIn(v.Words)
	v.Namespace = v.Ctx.FormValue("ns", v.Namespace)
	if v.Caller().SeesNamespace(v.Namespace) && !v.Ops.Namespaces.Exists(v.Caller(), v.Namespace) {
		name := v.Namespace
		v.Namespace = resource.DefaultNamespace
		return v.showStart(fiber.StatusNotFound, i18n.Fill(w.NoNamespace, name), "")
	}
	if err := v.Ops.Configs.RequireSome(v.Caller(), auth.Write, v.Namespace); err != nil {
		return err
	}
	header, err := v.Ctx.FormFile("file")
	if err != nil || header.Size == 0 {
		return v.showStart(fiber.StatusBadRequest, w.NoFile, "")
	}
	if header.Size > v.Settings.ImportMaxZip {
		return v.showStart(fiber.StatusRequestEntityTooLarge, v.zipTooLarge(), "")
	}
	encoding := charset.Default
	if name := strings.TrimSpace(v.Ctx.FormValue("encoding")); name != "" {
		if encoding, err = charset.Named(strings.Clone(name)); err != nil {
			return v.showStart(fiber.StatusBadRequest, i18n.Fill(w.UnknownEncoding, charset.Examples), "")
		}
	}
	file, err := header.Open()
	if err != nil {
		return err
	}
	content, err := io.ReadAll(file)
	if err = errors.Join(err, file.Close()); err != nil {
		return err
	}
	id := page.NewSecret()
	return v.accept(&upload{ID: id, File: id, Name: header.Filename, Namespace: v.Namespace, Encoding: encoding, content: content})
}

// accept checks that an uploaded file can be read, stores it, and redirects to the first page of its import.
func (v *view) accept(u *upload) error {
	next, err := v.inspect(u)
	if err != nil {
		if text := v.fileError(err); text != "" {
			return v.showStart(fiber.StatusBadRequest, text, "")
		}
		return err
	}
	if err := v.keepFile(u); err != nil {
		return err
	}
	return v.Redirect(next)
}

func (v *view) unpack(u *upload) (*importexport.Archive, []ops.Change, error) {
	return v.Ops.Configs.Unpack(v.Caller(), ops.Upload{
		Namespace: u.Namespace, File: bytes.NewReader(u.content), Size: int64(len(u.content)), Loose: true, Encoding: u.Encoding,
		Dumped: u.Dump.Source, Dialect: u.Dump.Dialect,
	})
}

// fileError explains why a file can't be imported. It returns "" if the error isn't caused by the file.
func (v *view) fileError(err error) string {
	w := views.TextsIn(v.Words)
	details := v.ErrorText(err)
	if cause := charset.ErrorOf(err); cause != nil && fault.TextOf(err) == cause.Error() {
		details = v.undecodable(cause)
	} else if cause != nil {
		details = strings.TrimRight(details, ".。") + ". " + v.encodingAdvice(cause)
	}
	switch fault.CodeOf(err) {
	case importexport.CodeEmpty:
		return w.NotZIP + " " + details
	case importexport.CodeNoValidData:
		return w.Empty
	case importexport.CodeBroken:
		return w.Broken + " " + details
	case importexport.CodeDump:
		return w.BadDump + " " + details
	case importexport.CodeMetadata:
		return w.Metadata + " " + details
	case importexport.CodeTooMuch:
		return w.TooMuchData + " " + details
	}
	return ""
}

// undecodable says why an entry can't be decoded, and what to do.
func (v *view) undecodable(e *charset.Error) string {
	w := views.TextsIn(v.Words)
	text := i18n.Fill(w.BadLine, strconv.Itoa(e.Line), e.Encoding())
	if e.Line == 0 {
		text = i18n.Fill(w.BadName, e.Encoding())
	} else if e.IsNUL {
		text = i18n.Fill(w.HasNUL, strconv.Itoa(e.Line))
	}
	return text + " " + v.encodingAdvice(e)
}

func (v *view) encodingAdvice(e *charset.Error) string {
	w := views.TextsIn(v.Words)
	switch {
	case e.HasMark:
		return w.SaveAsUTF8
	case e.IsNUL:
		return w.NameUTF16
	}
	return i18n.Fill(w.NameEncoding, charset.Examples)
}

// importPage returns the common parts of the import pages.
func (v *view) importPage(u *upload, title, text string) views.Import {
	w := views.TextsIn(v.Words)
	v.Namespace = u.Namespace
	m := views.Import{
		Page: v.Frame(title, page.PathImportExport), Texts: w, Title: title, Text: text, NewImportURL: page.PathImportExport + "?" + url.Values{"ns": {u.Namespace}}.Encode(),
		Crumbs: []components.Crumb{{Href: page.PathImportExport + "?" + url.Values{"ns": {u.Namespace}}.Encode(), Text: w.Title}, {Text: w.ImportTitle}},
	}
	if u.Dump.Listed {
		m.DumpURL = dumpURL(u)
	}
	return m
}

func (v *view) ignoredRow(x importexport.Ignored) views.Row {
	w := views.TextsIn(v.Words)
	reasons := map[importexport.Rule]string{
		importexport.RuleSystem: w.SystemFile, importexport.RuleHidden: w.HiddenFile, importexport.RuleBackup: w.BackupFile, importexport.RuleReadme: w.Readme,
	}
	return views.Row{DataID: x.Path, Reason: reasons[x.Rule]}
}

// lastChange returns when the published configuration was last changed, and by whom.
func (v *view) lastChange(e *ops.Config) string {
	return v.Moment(e.ModifiedMs).Relative + " · " + v.Subject(e.SrcUser, e.SrcIP)
}

func (v *view) unrecognized(x importexport.Unrecognized) string {
	w := views.TextsIn(v.Words)
	if x.Undecodable != nil {
		return v.undecodable(x.Undecodable)
	}
	switch x.Reason {
	case importexport.NotTwoParts:
		return w.NotTwoParts
	case importexport.NotInFile:
		return w.NotInFile
	case importexport.Duplicate:
		return w.Duplicate
	case importexport.Outside:
		return w.OutsideFolder
	case importexport.OtherMetadata:
		return w.OtherMetadata
	}
	return x.Text
}

func (v *view) showResult(u *upload, result *views.Outcome) error {
	w := views.TextsIn(v.Words)
	text := i18n.Fill(w.DoneText, v.Count(result.Succeeded), u.Name, v.NamespaceName(u.Namespace))
	m := views.Result{Import: v.importPage(u, w.DoneTitle, text), Outcome: *result, ConfigsHref: page.ListURL(u.Namespace, "", false)}
	m.Next = v.nextStages(u.Namespace)
	m.UndoAction = page.PathChangeSet
	return v.Render(views.ResultPage(m))
}

func (v *view) outcomeOf(u *upload, report importexport.Report) views.Outcome {
	w := views.TextsIn(v.Words)
	m := views.Outcome{Succeeded: report.Succeeded}
	for _, f := range report.Failed {
		reason := w.Existing
		if f.Fault != nil {
			reason = v.ErrorText(f.Fault)
		}
		m.Failed = append(m.Failed, v.nameRow(u.Namespace, f.Name, reason))
	}
	for _, x := range report.Unrecognized {
		m.Failed = append(m.Failed, views.Row{DataID: x.Item, Reason: v.unrecognized(x)})
	}
	for _, n := range report.WithoutKey {
		m.Warned = append(m.Warned, v.nameRow(u.Namespace, n, w.NoKey))
	}
	for _, n := range report.Skipped {
		m.Skipped = append(m.Skipped, v.nameRow(u.Namespace, n, ""))
	}
	for _, x := range report.Ignored {
		m.Skipped = append(m.Skipped, v.ignoredRow(x))
	}
	m.Failed, m.MoreFailed = v.limit(m.Failed)
	m.Skipped, m.MoreSkipped = v.limit(m.Skipped)
	m.Warned, m.MoreWarned = v.limit(m.Warned)
	return m
}

// limit returns the rows that fit on the page, and a text with the number of rows left out.
func (v *view) limit(list []views.Row) (shown []views.Row, more string) {
	if len(list) <= maxRows {
		return list, ""
	}
	return list[:maxRows], i18n.Fill(views.TextsIn(v.Words).MoreRows, v.Count(len(list)-maxRows))
}

func (v *view) nameRow(ns string, n importexport.Name, reason string) views.Row {
	return views.Row{DataID: n.DataID, Group: n.Group, Reason: reason, Href: page.ConfigURL(config.Key{Namespace: ns, Group: n.Group, DataID: n.DataID}, page.TabContent)}
}
