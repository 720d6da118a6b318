package importexport

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/transfer"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// importReview is the review of an upload. It lists the first maxRows items. The others are imported if they are new, and
// overwrite existing configurations only if the user selects that option.
type importReview struct {
	review.Review
	view    *view
	w       *views.Texts
	upload  *upload
	archive *importexport.Archive
	// items has a file for each item of the archive.
	items []review.File
}

// serveImport shows the review or the result of an import or, for the review's form, imports.
func (v *view) serveImport() error {
	if _, err := v.LoadForm(); err != nil {
		return err
	}
	return v.withUpload(func(u *upload) error {
		r := &importReview{Review: review.Review{Request: v.Request}, view: v, w: views.TextsIn(v.Words), upload: u}
		r.describe()
		if err := r.addItems(); err != nil {
			return err
		}
		r.addOtherEntries()
		r.addTotals()
		if r.IsConfirmed() {
			return r.submit()
		}
		return r.Show(fiber.StatusOK, "")
	})
}

func (r *importReview) describe() {
	u := r.upload
	r.Namespace = u.Namespace
	r.Verb = r.w.Import
	r.Address = importURL(u)
	start := page.PathImportExport + "?" + url.Values{"ns": {u.Namespace}}.Encode()
	revision := r.Ops.Configs.Revision() // before the plan, so that any change that it misses has a higher one
	r.Proposal = publish.Proposal{
		Heading: i18n.Fill(r.w.PreviewTitle, r.NamespaceName(u.Namespace)), Lead: i18n.Fill(r.w.PreviewText, u.Name),
		Crumbs: []components.Crumb{{Href: start, Text: r.w.Title}},
		Action: pathConfirm, Back: start, Hidden: [][2]string{{"id", u.ID}, {"revision", strconv.FormatUint(revision, 10)}},
	}
	if u.Dump.Listed {
		r.Back = dumpURL(u)
		r.Links = []components.Tab{{Href: r.Back, Text: r.w.MoreNamespaces}}
	}
}

func (r *importReview) addItems() error {
	archive, changes, err := r.view.unpack(r.upload)
	if err != nil {
		return err
	}
	plan, err := r.Ops.Configs.Plan(r.Ctx.UserContext(), r.Caller(), changes, ops.Options{Each: true, SkipSame: true, Approved: true})
	if err != nil {
		return err
	}
	r.archive = archive
	if absent := r.Ops.Stages.Absent(r.Caller(), r.Namespace, ops.KeysOf(changes)); len(absent) > 0 {
		r.Notes = append(r.Notes, r.view.describeAbsent(absent))
	}
	r.items = make([]review.File, len(changes))
	for i, row := range plan.Rows {
		f := &r.items[i]
		*f = review.File{Change: changes[i], Plan: row}
		f.Change.IfRevision = row.Base
		f.Change.IfAbsent = row.Base == 0
		f.Token = review.Token(row.Key, row.Base)
		f.Checked = row.State == ops.Created
		f.Skipped = row.State == ops.Same
		f.Problem = configview.Refusal(r.Request, row)
		f.NoDiff = !f.CanBeWritten()
		if f.CanBeWritten() && i < maxRows {
			if err := r.addNotes(f, i); err != nil {
				return err
			}
		}
	}
	r.Files = slices.Clone(r.items[:min(len(r.items), maxRows)])
	order := []ops.State{ops.Invalid, ops.Denied, ops.Changed, ops.Created, ops.Same}
	slices.SortStableFunc(r.Files, func(a, b review.File) int {
		return slices.Index(order, a.Plan.State) - slices.Index(order, b.Plan.State)
	})
	return nil
}

// losesKey reports whether a file replaces content that a client has encrypted, and has no data key.
func (r *importReview) losesKey(f review.File) bool {
	now := r.Published(f.Change.Key)
	return f.CanBeWritten() && now != nil && now.Opaque && f.Change.EncryptedDataKey == ""
}

// addNotes says what item i overwrites, and what its first problem is.
func (r *importReview) addNotes(f *review.File, i int) error {
	content, err := r.archive.Content(i)
	if err != nil {
		return err
	}
	if f.Plan.State == ops.Changed {
		f.State = components.State{Kind: "warn", Text: r.w.ConflictNote}
	}
	if now := r.Published(f.Change.Key); now != nil {
		f.Notes = append(f.Notes, r.view.lastChange(now))
	}
	it := &r.archive.Items[i]
	if problems := it.Problems(content); len(problems) > 0 {
		text := r.w.Invalid // the text of a problem can quote the content
		if now := r.Published(f.Change.Key); !f.Change.IsSecret() && (now == nil || !now.IsSecret()) {
			text = textview.ProblemText(r.Request, problems[0])
		}
		f.Notes = append(f.Notes, i18n.Fill(r.w.Slip, strconv.Itoa(problems[0].Line), text))
	}
	if r.losesKey(*f) || importexport.IsEncrypted(it.DataID) && f.Change.EncryptedDataKey == "" {
		f.Notes = append(f.Notes, r.w.NoKey)
	}
	return nil
}

// addOtherEntries lists the entries of the archive that aren't configurations.
func (r *importReview) addOtherEntries() {
	add := func(f publish.File) {
		if len(r.Files) < maxRows {
			r.Files = append(r.Files, review.File{File: f, NoDiff: true})
		}
	}
	for _, x := range r.archive.Unrecognized {
		add(publish.File{DataID: x.Item, Skipped: true, Problem: r.view.unrecognized(x)})
	}
	for _, x := range r.archive.Ignored {
		add(publish.File{DataID: x.Path, Skipped: true, State: components.State{Kind: "off", Text: r.w.Ignored}, Notes: []string{r.view.ignoredRow(x).Reason}})
	}
	if more := len(r.items) + len(r.archive.Unrecognized) + len(r.archive.Ignored) - len(r.Files); more > 0 {
		r.Notes = append(r.Notes, i18n.Fill(r.w.Unlisted, r.Count(more)))
	}
}

// addTotals adds to the review of an import how many files are new, changed, unchanged, invalid or denied. It also adds
// the checkboxes that apply to the import as a whole.
func (r *importReview) addTotals() {
	w := r.w
	counts := map[ops.State]int{ops.Invalid: len(r.archive.Unrecognized)}
	unlisted := make(map[ops.State]int)
	for i := range r.items {
		counts[r.items[i].Plan.State]++
		if i >= maxRows {
			unlisted[r.items[i].Plan.State]++
		}
	}
	var totals []string
	for _, kind := range []struct {
		state ops.State
		text  string
	}{{ops.Created, w.New}, {ops.Changed, w.Conflict}, {ops.Same, w.Same}, {ops.Invalid, w.Invalid}, {ops.Denied, w.Denied}} {
		if n := counts[kind.state]; n > 0 {
			totals = append(totals, kind.text+" "+r.Count(n))
		}
	}
	r.Notes = slices.Insert(r.Notes, 0, strings.Join(totals, " · "))
	if counts[ops.Created]+counts[ops.Changed] == 0 {
		r.Lead = w.Nothing
	}
	r.Unlisted = unlisted[ops.Created] + unlisted[ops.Changed]
	if n := unlisted[ops.Changed]; n > 0 {
		r.Checks = append(r.Checks, components.Check{Name: "rest", Value: "overwrite", Label: i18n.Fill(w.OverwriteRest, r.Count(n)), Checked: r.overwritesRest()})
	}
	if slices.ContainsFunc(r.items, r.losesKey) {
		r.Checks = append(r.Checks, components.Check{Name: "keys", Value: "allow", Label: w.AllowKeys + " · " + w.AllowKeysNote, Checked: !r.keepsKeys()})
	}
}

func (r *importReview) overwritesRest() bool { return r.Value("rest") == "overwrite" }
func (r *importReview) keepsKeys() bool      { return r.Value("keys") != "allow" }

func (r *importReview) submit() error {
	selected, current := r.Selected()
	for _, f := range r.items[min(len(r.items), maxRows):] {
		if f.CanBeWritten() && (!f.Plan.Existed || r.overwritesRest()) {
			current = current && f.Plan.Base <= r.Revision("revision")
			selected = append(selected, f)
		}
	}
	if !current {
		return r.ShowStale()
	}
	if i := slices.IndexFunc(selected, r.losesKey); i >= 0 && r.keepsKeys() {
		return r.Show(fiber.StatusBadRequest, selected[i].Change.Key.DataID+": "+r.w.NoKey)
	}
	return r.Submit(selected, review.Writer{Write: r.write})
}

// write imports the selected files, and reports on all items.
func (r *importReview) write(selected []review.File) error {
	changes := review.Changes(selected)
	plan, err := r.Ops.Configs.ApplyImport(r.Ctx.UserContext(), r.Caller(), changes, r.keepsKeys())
	report := plan.Report(changes)
	if plan.Written == 0 { // the file stays for another attempt
		if err != nil {
			return err
		}
		if len(report.Failed) > 0 {
			return report.Failed[0].Fault
		}
	}
	return r.finish(changes, report, plan.Set, err)
}

// finish completes the report of the changes with the other items, and shows it. `set` is their change set, "" for none.
// err is why the import stopped early.
func (r *importReview) finish(changes []ops.Change, report importexport.Report, set string, err error) error {
	report.Unrecognized = r.archive.Unrecognized
	report.Ignored = r.archive.Ignored
	tried := make(map[config.Key]bool)
	for i := range changes {
		tried[changes[i].Key] = true
	}
	for i := range r.items {
		row := &r.items[i].Plan
		name := importexport.Name{Group: row.Key.Group, DataID: row.Key.DataID}
		if row.Fault != nil {
			report.Failed = append(report.Failed, importexport.Failure{Name: name, Fault: row.Fault})
		} else if !tried[row.Key] {
			report.Skipped = append(report.Skipped, name)
		}
	}
	result := r.view.outcomeOf(r.upload, report)
	result.Set = set
	if err == nil {
		var absent []config.Key
		absent, err = r.Ops.Stages.FinishImport(r.Ctx.UserContext(), r.Caller(), r.Namespace, ops.KeysOf(review.Changes(r.items)))
		result.Absent = r.view.describeAbsent(absent)
	}
	if err != nil {
		result.Problem = r.ErrorText(err)
	}
	if err := r.view.finish(r.upload, result); err != nil {
		return err
	}
	return r.Redirect(importURL(r.upload))
}
