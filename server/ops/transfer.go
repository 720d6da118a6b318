package ops

import (
	"cmp"
	"context"
	"io"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// Upload is an archive to import.
type Upload struct {
	Namespace string
	// File is Size bytes long. It is nil if none was uploaded.
	File io.ReaderAt
	Size int64
	// Loose and Encoding are those of importexport.Limits for this file.
	Loose    bool
	Encoding charset.Encoding
	// Dumped is set if the file is an SQL dump. It is the ID of the dump's namespace to import.
	Dumped string
	// Dialect is the SQL dialect of the dump. If it is "", the dialect is detected.
	Dialect sqldump.Dialect
}

func (u *Upload) open(limits importexport.Limits) (*importexport.Archive, error) {
	if u.Dumped == "" {
		return importexport.Open(u.File, u.Size, limits)
	}
	dump, err := importexport.OpenDump(u.File, u.Size, u.Dialect, limits)
	if err != nil {
		return nil, err
	}
	n := dump.Namespace(u.Dumped)
	if n == nil {
		return nil, fault.New(fault.NotFound, "the dump has no namespace %q", u.Dumped)
	}
	return &n.Archive, nil
}

// Limits returns the limits of archives, including defaults.
func (o Configs) Limits() importexport.Limits {
	l := o.d.Limits
	l.MaxContent = o.MaxContent()
	return l.WithDefaults()
}

// checkTarget returns a fault unless a namespace exists and the caller may change something in it.
func (o Configs) checkTarget(c Caller, namespace string) error {
	if err := o.RequireSome(c, auth.Write, namespace); err != nil {
		return err
	}
	if namespace == resource.DefaultNamespace || o.d.Namespaces.Exists(namespace) {
		return nil
	}
	return fault.New(fault.NotFound, "namespace %q does not exist", namespace).WithCode(importexport.CodeNamespaceAbsent)
}

// Described returns the change that imports a content with the attributes of d. Those that d lacks stay unchanged.
// md5 is the digest of the content, which the caller adds.
func (o Configs) Described(namespace string, d *importexport.Description, md5 string) Change {
	k := config.Key{Namespace: namespace, Group: d.Group, DataID: d.DataID}
	e := o.formal(k)
	if e != nil && !e.Opaque() { // the server keeps its own data key; taking it only for an equal content would confirm a guess
		md5 = ""
	}
	return Change{PublishRequest: importexport.Request(d, namespace, md5, e)}
}

// Unpack checks an archive and returns it, with one change for each of its items.
func (o Configs) Unpack(c Caller, u Upload) (*importexport.Archive, []Change, error) {
	if u.File == nil {
		if err := o.RequireSome(c, auth.Write, u.Namespace); err != nil {
			return nil, nil, err
		}
		return nil, nil, fault.New(fault.Invalid, "no file uploaded").WithCode(importexport.CodeEmpty)
	}
	if err := o.checkTarget(c, u.Namespace); err != nil {
		return nil, nil, err
	}
	limits := o.Limits()
	if limits.MaxZIP > 0 && u.Size > limits.MaxZIP {
		return nil, nil, fault.New(fault.Invalid, "the ZIP has %d bytes, at most %d are allowed (setting import-max-zip)", u.Size, limits.MaxZIP)
	}
	limits.Loose, limits.Encoding = u.Loose, u.Encoding
	a, err := u.open(limits)
	if err != nil {
		return nil, nil, err
	}
	changes := make([]Change, len(a.Items))
	for i := range a.Items {
		changes[i] = o.Described(u.Namespace, &a.Items[i].Description, a.Items[i].MD5)
		changes[i].Load = func() ([]byte, error) { return a.Content(i) }
	}
	Stages(o).MarkLaterImport(u.Namespace, changes, false)
	return a, changes, nil
}

// Import publishes the configurations of an archive as Nacos does. Nothing is written unless the whole archive is
// readable and fits into the quotas. After that, each configuration is independent.
func (o Configs) Import(ctx context.Context, c Caller, u Upload, policy config.IfPresent, allowMissingKeys bool) (importexport.Report, error) {
	a, changes, err := o.Unpack(c, u)
	if err != nil {
		return importexport.Report{}, err
	}
	for i := range changes {
		if strings.EqualFold(path.Ext(changes[i].Key.DataID), ".props") && a.Items[i].Given().Type == nil {
			changes[i].Type = config.TypeText // Nacos doesn't know this extension
		}
	}
	left := a.Unrecognized
	changes = slices.DeleteFunc(changes, func(ch Change) bool {
		ch.Content = []byte("-") // Open has checked the real one
		err := o.Check(ch.PublishRequest)
		if err != nil {
			left = append(left, importexport.IllegalItem(nameOf(ch.Key), err))
		}
		return err != nil
	})
	if len(changes) == 0 {
		return importexport.Report{Unrecognized: left}, importexport.NothingRead(left)
	}
	report, err := o.transfer(ctx, c, changes, Options{Each: true, Existing: policy, KeepKeys: !allowMissingKeys})
	report.Unrecognized = left
	isRefused := report.Succeeded == 0 && len(report.Failed) > 0
	if err == nil && !isRefused {
		err = Stages(o).finishArchive(ctx, c, u.Namespace, changes)
	}
	return report, err
}

// transfer applies the changes of an import or clone if all that the caller may make fit into the quotas.
func (o Configs) transfer(ctx context.Context, c Caller, changes []Change, opts Options) (importexport.Report, error) {
	var keys []config.Key
	for i := range changes {
		if k := changes[i].Key; c.May(auth.Write, auth.OfConfig(k)) {
			keys = append(keys, k)
		}
	}
	if err := o.d.Configs.CheckRoom(keys); err != nil {
		return importexport.Report{}, err
	}
	plan, err := o.Apply(ctx, c, changes, opts, "")
	return plan.Report(changes), err
}

func nameOf(k config.Key) importexport.Name {
	return importexport.Name{Group: k.Group, DataID: k.DataID}
}

// Report returns the result of Apply for these changes in the terms of an import.
func (p *Plan) Report(changes []Change) (report importexport.Report) {
	for i := range p.Rows {
		r := &p.Rows[i]
		name := nameOf(r.Key)
		switch {
		case r.Fault != nil, r.State == Aborted && r.Existed:
			report.Failed = append(report.Failed, importexport.Failure{Name: name, Fault: r.Fault})
		case r.Revision > 0:
			report.Succeeded++
			if importexport.IsEncrypted(name.DataID) && changes[i].EncryptedDataKey == "" {
				report.WithoutKey = append(report.WithoutKey, name)
			}
		case r.State == Skipped, r.State == Aborted, r.State == Same:
			report.Skipped = append(report.Skipped, name)
		}
	}
	return report
}

// Copy returns the change that copies a configuration with all its attributes, except for apply marks.
func Copy(from *Config, to config.Key) Change {
	return Change{From: from.Content, PublishRequest: config.PublishRequest{
		Key: to, Attributes: from.Attributes, Note: config.Note{Kind: config.NoteClone, From: from.Revision},
	}}
}

// Clone copies configurations, selected by row ID, as Nacos does. An ID may be selected several times, and unknown ones
// are ignored. Nothing is written unless the caller may read all originals and write all copies, and all names are
// valid and distinct.
func (o Configs) Clone(ctx context.Context, c Caller, namespace string, picks []importexport.Pick, policy config.IfPresent) (none importexport.Report, _ error) {
	if len(picks) == 0 {
		if err := o.RequireSome(c, auth.Write, namespace); err != nil {
			return none, err
		}
		return none, fault.New(fault.Invalid, "no configurations selected").WithCode(importexport.CodeNothingSelected)
	}
	if err := o.checkTarget(c, namespace); err != nil {
		return none, err
	}
	names := make(map[int64][]importexport.Name, len(picks))
	ids := make([]int64, len(picks))
	for i, p := range picks {
		names[p.ID] = append(names[p.ID], p.Name)
		ids[i] = p.ID
	}
	entries, err := o.selected(ctx, importexport.Selection{IDs: ids})
	if err != nil {
		return none, err
	}
	if len(entries) == 0 {
		return none, fault.New(fault.Invalid, "none of the selected configurations exists").WithCode(importexport.CodeEmpty)
	}
	var changes []Change
	sources := make(map[config.Key]int64, len(picks))
	for _, e := range entries {
		for _, n := range names[e.ID] {
			to := config.Key{Namespace: namespace, Group: cmp.Or(n.Group, e.Key.Group), DataID: cmp.Or(n.DataID, e.Key.DataID)}
			if err := c.allowFound(auth.Read, e.Key); err != nil {
				return none, err
			}
			if err := c.allow(auth.Write, auth.OfConfig(to)); err != nil {
				return none, err
			}
			if err := o.Check(config.PublishRequest{Key: to, Content: e.Content, Attributes: e.Attributes}); err != nil {
				return none, err
			}
			switch id, twice := sources[to]; {
			case !twice:
				sources[to] = e.ID
				changes = append(changes, Copy(o.configOf(c, e), to))
			case id != e.ID:
				return none, fault.New(fault.Invalid, "several of the selected configurations would be copied to %s; rename one of them", to).WithCode(importexport.CodeSameName)
			}
		}
	}
	return o.transfer(ctx, c, changes, Options{Each: true, Existing: policy})
}

// RemoveIDs deletes the configurations with these row IDs. Unknown IDs are ignored. If one can't be deleted, none is.
func (o Configs) RemoveIDs(ctx context.Context, c Caller, ids []int64) error {
	if err := o.RequireSome(c, auth.Write, ""); err != nil || len(ids) == 0 {
		return err
	}
	entries, err := o.selected(ctx, importexport.Selection{IDs: ids})
	if err != nil {
		return err
	}
	changes := make([]Change, len(entries))
	for i, e := range entries {
		changes[i] = Removal(e.Key, "", config.Note{})
	}
	_, err = o.Apply(ctx, c, changes, Options{}, "")
	return err
}

// selected returns the current entries of a selection, ordered by ID.
func (o Configs) selected(ctx context.Context, sel importexport.Selection) (entries []*config.Entry, _ error) {
	filters := []config.Filter{{Namespace: sel.Namespace, DataID: sel.DataID, Group: sel.Group, AppName: sel.AppName, PageNo: 1, PageSize: math.MaxInt32}}
	if len(sel.IDs) > 0 {
		filters = nil
		for part := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(sel.IDs))), 500) {
			filters = append(filters, config.Filter{IDs: part, PageNo: 1, PageSize: len(part)})
		}
	}
	for _, f := range filters {
		page, err := o.d.Configs.List(ctx, f)
		if err != nil {
			return nil, err
		}
		for _, listed := range page.Items {
			k := listed.Key
			inGroup := f.Group == "" || k.Group == f.Group
			named := f.DataID == "" || resource.MatchPattern(f.DataID, []byte(k.DataID))
			e := o.formal(k)
			exists := e != nil && e.ID == listed.ID
			if exists && inGroup && named {
				entries = append(entries, e)
			}
		}
	}
	return entries, nil
}

// Select returns the selected configurations on which the caller may do an action, auth.View or auth.Read. It returns a
// Denied fault if there are only others.
func (o Configs) Select(ctx context.Context, c Caller, action string, sel importexport.Selection) (list []*Config, _ error) {
	if len(sel.IDs) > 0 {
		sel.Namespace = ""
	}
	if err := o.RequireSome(c, action, sel.Namespace); err != nil {
		return nil, err
	}
	entries, err := o.selected(ctx, sel)
	if err != nil || len(entries) == 0 {
		return nil, err
	}
	allowed := c.configs(action, "")
	for _, e := range entries {
		if allowed == nil || allowed(e.Key) {
			list = append(list, o.configOf(c, e))
		}
	}
	if len(list) == 0 {
		return nil, c.allowFound(action, entries[0].Key)
	}
	return list, nil
}

// NotExportable returns the names of the configurations that Export would leave out.
func NotExportable(list []*Config) (names []string) {
	held := importexport.Names{}
	for _, x := range list {
		if !held.Add(x.Key) {
			names = append(names, x.Key.Group+"/"+x.Key.DataID)
		}
	}
	return names
}

// Export records an export in the audit log, and returns a function that writes the archive. It has the secrets that the
// caller may read.
func (o Configs) Export(c Caller, list []*Config, form importexport.Form) func(io.Writer) {
	entries := make([]*config.Entry, len(list))
	for i, x := range list {
		entries[i] = &config.Entry{Key: x.Key, Attributes: x.Attributes, ModifiedMs: x.ModifiedMs}
		if c.reads(x.Content.v.key) {
			entries[i].Content = c.revealed(x.Content)
		} else {
			entries[i].Content = x.Content.Masked()
		}
	}
	for _, r := range exportRecords(list) {
		c.audit(r, nil)
	}
	return func(w io.Writer) {
		left, err := importexport.Write(w, entries, form, o.d.Clock.Now())
		if err != nil {
			o.d.Log.Warn("export incomplete", "error", err)
		}
		for _, k := range left {
			o.d.Log.Warn("export skipped a configuration with a duplicate or unsafe name", "config", k.String())
		}
	}
}

const (
	// maxExportRecords is the size up to which an export gets one entry in the audit log for each file.
	maxExportRecords = 100
	// maxExportNames is the length of the list of names in one entry. The audit log cuts longer texts.
	maxExportNames = 1000
)

// exportRecords returns audit records that name each file of an export. The files of a large one share records, so that regular
// exports don't push everything else out of the log.
func exportRecords(list []*Config) (records []journal.AuditRecord) {
	filling := make(map[config.Key]int) // the index of the last record of each group
	for _, x := range list {
		r := journal.AuditRecord{Action: "config.export", Namespace: x.Key.Namespace, Group: x.Key.Group}
		group := config.Key{Namespace: r.Namespace, Group: r.Group}
		switch i, ok := filling[group]; {
		case len(list) <= maxExportRecords:
			r.Name = x.Key.DataID
		case ok && len(records[i].Part)+len(x.Key.DataID) < maxExportNames:
			records[i].Part += ", " + x.Key.DataID
			continue
		default:
			r.Part, filling[group] = x.Key.DataID, len(records)
		}
		records = append(records, r)
	}
	return records
}
