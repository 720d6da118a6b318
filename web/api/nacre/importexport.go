package nacre

import (
	"cmp"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// maxPlan and maxImport are the maximum numbers of configurations per request.
const (
	maxPlan   = 10_000
	maxImport = 1_000
)

// planIn is a request to preview an import.
type planIn struct {
	Namespace string            `query:"namespace" empty:"allowed" doc:"namespace ID or name (default: public)" example:"dev"`
	Body      apitypes.PlanBody `body:"true"`
}

// States of a configuration in a plan.
const (
	planNew      = "new"
	planSame     = "same"
	planConflict = "conflict"
	planInvalid  = "invalid"
)

func (a *api) plan(c *fiber.Ctx, in *planIn) (*apitypes.PlanAnswer, error) {
	ns, by := nacos.Namespace(in.Namespace), a.Caller(c)
	if err := a.Ops.Configs.RequireSome(by, auth.Write, ns); err != nil {
		return nil, err
	}
	if n := len(in.Body.Configs); n == 0 || n > maxPlan {
		return nil, fault.New(fault.Invalid, "the list has %d configurations, must have 1 to %d", n, maxPlan)
	}
	want := make([]ops.Change, len(in.Body.Configs))
	for i, it := range in.Body.Configs {
		want[i] = importChange(&apitypes.ImportItem{Group: it.Group, DataID: it.DataID, GivenAttributes: it.GivenAttributes}, a.Ops.Configs, ns)
		want[i].Digest = &ops.Digest{MD5: it.MD5, Size: it.Size}
	}
	plan, err := a.Ops.Configs.Plan(c.UserContext(), by, want, ops.Options{Each: true})
	if err != nil {
		return nil, err
	}
	rows := plan.Rows
	out := &apitypes.PlanAnswer{Revision: a.Ops.Configs.Revision(), Configs: make([]apitypes.PlanRow, len(rows))}
	out.Next = a.stagesAfter(by, ns)
	counts := map[string]*int{planNew: &out.New, planSame: &out.Same, planConflict: &out.Conflict, planInvalid: &out.Invalid}
	for i, r := range rows {
		row := &out.Configs[i]
		*row = apitypes.PlanRow{Group: r.Key.Group, DataID: r.Key.DataID, State: cmp.Or(planStates[r.State], planInvalid), MD5: r.MD5, Revision: r.Base, Unsure: r.Unsure, Differs: r.Differs}
		row.AddsSecret = r.AddsSecret
		if *counts[row.State]++; r.Fault != nil {
			row.Reason = r.Fault.Text
		}
	}
	return out, nil
}

func (a *api) stagesAfter(by ops.Caller, namespace string) (ids []string) {
	for _, s := range a.Ops.Stages.AfterImport(by, namespace) {
		ids = append(ids, s.String())
	}
	return ids
}

var planStates = map[ops.State]string{ops.Created: planNew, ops.Same: planSame, ops.Changed: planConflict}

// importIn is a request to publish several configurations.
type importIn struct {
	Namespace string `query:"namespace" empty:"allowed" doc:"namespace ID or name (default: public)" example:"dev"`
	Policy    string `query:"policy" default:"abort" enum:"abort,skip,overwrite" doc:"how to handle existing configurations with different content"`
	// AllowMissingKeys has the same parameter name as in Nacos' API for importing ZIP files.
	AllowMissingKeys bool `query:"allowMissingKeys" doc:"also replace encrypted configurations if encryptedDataKey is missing; applications cannot decrypt the new content"`
	Repeats          bool `query:"repeats" doc:"the import also has configurations that existed before it, so those that it creates are pending changes"`
	noteIn
	dryRunIn
	Body apitypes.ImportBody `body:"true"`
}

// importChange returns the change that imports the item.
func importChange(it *apitypes.ImportItem, o ops.Configs, namespace string) ops.Change {
	d := importexport.Describe(importexport.Name{Group: it.Group, DataID: it.DataID})
	a, fields := valuesOf(&it.GivenAttributes)
	if a.Type == "" {
		fields &^= config.FieldType
	}
	d.Take(fields, &a)
	content := []byte(it.Content)
	ch := o.Described(namespace, &d, config.MD5(content))
	ch.Content, ch.CASMD5, ch.KeepAttributes = content, it.IfMD5, it.Keep
	return ch
}

// Results for a configuration in an import.
const (
	importCreated = "created"
	importUpdated = "updated"
	importSame    = "same"
	importSkipped = "skipped"
	importAborted = "aborted"
	importRefused = "refused"
)

var policies = map[string]config.IfPresent{"abort": config.Abort, "skip": config.Skip, "overwrite": config.Overwrite}

// importMany publishes in batches. It skips configurations whose content and attributes are unchanged,
// whatever the policy, so a repeated import changes nothing.
func (a *api) importMany(c *fiber.Ctx, in *importIn) (*apitypes.ImportAnswer, error) {
	items, ns, by := in.Body.Configs, nacos.Namespace(in.Namespace), a.CallerAs(c, in.Operator)
	if err := a.Ops.Configs.RequireSome(by, auth.Write, ns); err != nil {
		return nil, err
	}
	archive, err := archiveOf(ns, &in.Body)
	if err != nil {
		return nil, err
	}
	if len(items) == 0 && archive != nil {
		return a.finishImport(c, in, archive, []apitypes.ImportRow{})
	}
	if n := len(items); n == 0 || n > maxImport {
		return nil, fault.New(fault.Invalid, "the list has %d configurations, must have 1 to %d", n, maxImport)
	}
	changes := make([]ops.Change, len(items))
	for i := range items {
		changes[i] = importChange(&items[i], a.Ops.Configs, ns)
		changes[i].Note.Comment = in.Comment
	}
	a.Ops.Stages.MarkLaterImport(ns, changes, in.Repeats)
	opts := ops.Options{Each: true, Existing: policies[in.Policy], SkipSame: true, KeepKeys: !in.AllowMissingKeys, Added: addedOf(&in.Body.DryRunBody, ns)}
	var plan *ops.Plan
	if in.DryRun {
		plan, err = a.Ops.Configs.Plan(c.UserContext(), by, changes, opts)
	} else {
		plan, err = a.Ops.Configs.Apply(c.UserContext(), by, changes, opts, "")
	}
	if err != nil {
		return nil, err
	}
	rows := make([]apitypes.ImportRow, len(items))
	for i, r := range plan.Rows {
		row := &rows[i]
		*row = apitypes.ImportRow{Group: r.Key.Group, DataID: r.Key.DataID, Result: importResults[r.State], MD5: cmp.Or(r.MD5, config.MD5(changes[i].Content)), Revision: r.Revision}
		row.Disturbs = disturbsOf(r.Disturbs)
		switch {
		case r.Fault != nil && r.Fault.Code == config.CodeCAS:
			row.Reason, row.MD5 = "changed since the plan was made", ""
		case r.Fault != nil:
			row.Reason, row.MD5 = r.Fault.Text, ""
		case importexport.IsEncrypted(row.DataID) && changes[i].EncryptedDataKey == "":
			row.Warning = importexport.MissingKeyWarning
		}
	}
	return a.finishImport(c, in, archive, rows)
}

// archiveOf parses body.Archive, which names every configuration of the imported archive as GROUP/DATAID. The list is
// needed because an import can be split into several requests, each with only some of the files. archiveOf returns nil if
// the request has no such list.
func archiveOf(namespace string, body *apitypes.ImportBody) (keys []config.Key, _ error) {
	for _, name := range body.Archive {
		group, dataID, ok := strings.Cut(name, "/")
		if !ok {
			return nil, fault.New(fault.Invalid, "archive has %.200q, which is not GROUP/DATAID", name)
		}
		keys = append(keys, config.Key{Namespace: namespace, Group: group, DataID: dataID})
	}
	return keys, nil
}

// finishImport builds the response to an import from the results in `rows`. If `archive` lists the archive's files, the
// response also names the files that exist in the stage but not in the archive. Except in a dry run, these missing files
// are recorded for later promotions.
func (a *api) finishImport(c *fiber.Ctx, in *importIn, archive []config.Key, rows []apitypes.ImportRow) (_ *apitypes.ImportAnswer, err error) {
	ns, by := nacos.Namespace(in.Namespace), a.CallerAs(c, in.Operator)
	out := a.countImport(rows)
	out.Next = a.stagesAfter(by, ns)
	var absent []config.Key
	switch {
	case archive == nil:
	case in.DryRun:
		absent = a.Ops.Stages.Absent(by, ns, archive)
	default:
		absent, err = a.Ops.Stages.FinishImport(c.UserContext(), by, ns, archive)
	}
	for _, k := range absent {
		out.Absent = append(out.Absent, k.Group+"/"+k.DataID)
	}
	return out, err
}

var importResults = map[ops.State]string{
	ops.Created: importCreated, ops.Changed: importUpdated, ops.Same: importSame, ops.Skipped: importSkipped, ops.Aborted: importAborted,
	ops.Denied: importRefused, ops.Invalid: importRefused,
}

func (a *api) countImport(rows []apitypes.ImportRow) *apitypes.ImportAnswer {
	out := &apitypes.ImportAnswer{Revision: a.Ops.Configs.Revision(), Configs: rows}
	counts := map[string]*int{
		importCreated: &out.Created, importUpdated: &out.Updated, importSame: &out.Same,
		importSkipped: &out.Skipped, importAborted: &out.Aborted, importRefused: &out.Refused,
	}
	for i := range rows {
		r := &rows[i]
		*counts[r.Result]++
		if r.Result != importCreated && r.Result != importUpdated {
			r.Warning = ""
		}
	}
	return out
}

// exportIn selects the configurations to export.
type exportIn struct {
	Namespace string  `query:"namespace" empty:"allowed" doc:"namespace ID or name (default: public)" example:"dev"`
	Group     string  `query:"group" doc:"group name" example:"DEFAULT_GROUP"`
	DataID    string  `query:"dataId" doc:"data ID; * is a wildcard" example:"*.yaml"`
	AppName   string  `query:"appName" doc:"application name"`
	IDs       []int64 `query:"ids" max:"10000" doc:"only configurations with these numeric IDs; other filters are ignored" example:"1,2"`
	readIn
}

// export streams a ZIP file in Nacos' newest format, which includes tags.
func (a *api) export(c *fiber.Ctx, in *exportIn) error {
	list, err := a.Ops.Configs.Select(c.UserContext(), a.Caller(c), auth.View, importexport.Selection{
		Namespace: nacos.Namespace(in.Namespace), DataID: in.DataID, Group: in.Group, AppName: in.AppName, IDs: in.IDs,
	})
	if err != nil {
		return err
	}
	if ns, _ := a.ResolveNamespace(c); ns.Unknown && len(in.IDs) == 0 { // serve has resolved it
		return fault.New(fault.NotFound, "nothing to export")
	}
	a.warnIfReadOnly(c, in.readIn)
	return nacos.SendZIP(c, a.Clock, mediaZIP, a.Ops.Configs.Export(a.Caller(c), list, importexport.FormV2))
}

const mediaZIP = "application/zip"
