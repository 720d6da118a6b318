package nacre

import (
	"cmp"

	"github.com/gofiber/fiber/v2"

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
	Namespace string   `query:"namespace" doc:"namespace ID or name (default: public)" example:"dev"`
	Body      planBody `body:"true"`
}

type planBody struct {
	Configs []planItem `json:"configs" max:"10000" doc:"up to 10000 configurations"`
}

// planItem is a configuration to import.
type planItem struct {
	Group  string `json:"group"`
	DataID string `json:"dataId"`
	MD5    string `json:"md5" doc:"MD5 of the new content"`
	Size   int64  `json:"size" optional:"true" doc:"size of the new content in bytes"`
}

// States of a configuration in a plan.
const (
	planNew      = "new"
	planSame     = "same"
	planConflict = "conflict"
	planInvalid  = "invalid"
)

// planRow is the expected result for one configuration.
type planRow struct {
	Group    string `json:"group"`
	DataID   string `json:"dataId"`
	State    string `json:"state" enum:"new,same,conflict,invalid" doc:"conflict: different content exists; invalid: would be refused"`
	MD5      string `json:"md5" doc:"MD5 of the existing content, empty for none"`
	Revision uint64 `json:"revision" doc:"revision of the existing configuration, 0 for none"`
	Reason   string `json:"reason" doc:"reason if invalid, else empty"`
	Unsure   bool   `json:"unsure,omitempty" doc:"the content may be the same: it has secrets that the caller may not compare"`
}

type planAnswer struct {
	Revision uint64    `json:"revision" doc:"latest revision on the server at the time of the plan"`
	New      int       `json:"new"`
	Same     int       `json:"same"`
	Conflict int       `json:"conflict"`
	Invalid  int       `json:"invalid"`
	Configs  []planRow `json:"configs" doc:"in the order of the request"`
}

func (a *api) plan(c *fiber.Ctx, in *planIn) (*planAnswer, error) {
	ns, by := nacos.Namespace(in.Namespace), a.Caller(c)
	if err := a.Ops.Configs.RequireSome(by, auth.Write, ns); err != nil {
		return nil, err
	}
	if n := len(in.Body.Configs); n == 0 || n > maxPlan {
		return nil, fault.New(fault.Invalid, "the list has %d configurations, must have 1 to %d", n, maxPlan)
	}
	want := make([]ops.Digest, len(in.Body.Configs))
	for i, it := range in.Body.Configs {
		want[i] = ops.Digest{Key: config.Key{Namespace: ns, Group: it.Group, DataID: it.DataID}, MD5: it.MD5, Size: it.Size}
	}
	rows, err := a.Ops.Configs.PlanDigests(c.UserContext(), by, want)
	if err != nil {
		return nil, err
	}
	out := &planAnswer{Revision: a.Ops.Configs.Revision(), Configs: make([]planRow, len(rows))}
	counts := map[string]*int{planNew: &out.New, planSame: &out.Same, planConflict: &out.Conflict, planInvalid: &out.Invalid}
	for i, r := range rows {
		row := &out.Configs[i]
		*row = planRow{Group: r.Key.Group, DataID: r.Key.DataID, State: cmp.Or(planStates[r.State], planInvalid), MD5: r.MD5, Revision: r.Base, Unsure: r.Unsure}
		if *counts[row.State]++; r.Fault != nil {
			row.Reason = r.Fault.Text
		}
	}
	return out, nil
}

var planStates = map[ops.State]string{ops.Created: planNew, ops.Same: planSame, ops.Changed: planConflict}

// importIn is a request to publish several configurations.
type importIn struct {
	Namespace string `query:"namespace" doc:"namespace ID or name (default: public)" example:"dev"`
	Policy    string `query:"policy" default:"abort" enum:"abort,skip,overwrite" doc:"how to handle existing configurations with different content"`
	// AllowMissingKeys has the same parameter name as in Nacos' API for importing ZIP files.
	AllowMissingKeys bool `query:"allowMissingKeys" doc:"also replace encrypted configurations if encryptedDataKey is missing; applications cannot decrypt the new content"`
	noteIn
	dryRunIn
	Body importBody `body:"true"`
}

type importBody struct {
	Configs []importItem `json:"configs" max:"1000" doc:"up to 1000 configurations, published in this order"`
	dryRunBody
}

type importItem struct {
	Group   string `json:"group"`
	DataID  string `json:"dataId"`
	Content string `json:"content"`
	IfMD5   string `json:"ifMd5" optional:"true" doc:"replace the existing content only if it has this MD5, as returned by the plan"`
	Keep    bool   `json:"keep" optional:"true" doc:"keep the type, description, tags and other attributes of existing configurations; the given ones apply to new configurations only"`
	givenAttributes
}

// toChange returns the change that imports the item.
func (it *importItem) toChange(o ops.Configs, namespace string) ops.Change {
	d := importexport.Describe(importexport.Name{Group: it.Group, DataID: it.DataID})
	a, fields := it.values()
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

// importRow is the result for one configuration.
type importRow struct {
	Group    string `json:"group"`
	DataID   string `json:"dataId"`
	Result   string `json:"result" enum:"created,updated,same,skipped,aborted,refused" doc:"same: already up to date, nothing was written; aborted: stopped at this or an earlier conflict"`
	MD5      string `json:"md5" doc:"MD5 of the given content, empty if refused"`
	Revision uint64 `json:"revision" doc:"revision of the change, 0 if nothing changed"`
	Reason   string `json:"reason" doc:"reason for a refusal, else empty"`
	Warning  string `json:"warning,omitempty" doc:"validation warnings"`
}

type importAnswer struct {
	Revision uint64      `json:"revision" doc:"latest revision on the server after the import"`
	Created  int         `json:"created"`
	Updated  int         `json:"updated"`
	Same     int         `json:"same"`
	Skipped  int         `json:"skipped"`
	Aborted  int         `json:"aborted"`
	Refused  int         `json:"refused"`
	Configs  []importRow `json:"configs" doc:"in the order of the request"`
	warningAnswer
}

var policies = map[string]config.IfPresent{"abort": config.Abort, "skip": config.Skip, "overwrite": config.Overwrite}

// importMany publishes in batches. It skips configurations whose content and attributes are unchanged,
// whatever the policy, so a repeated import changes nothing.
func (a *api) importMany(c *fiber.Ctx, in *importIn) (*importAnswer, error) {
	items, ns, by := in.Body.Configs, nacos.Namespace(in.Namespace), a.CallerAs(c, in.Operator)
	if err := a.Ops.Configs.RequireSome(by, auth.Write, ns); err != nil {
		return nil, err
	}
	if n := len(items); n == 0 || n > maxImport {
		return nil, fault.New(fault.Invalid, "the list has %d configurations, must have 1 to %d", n, maxImport)
	}
	changes := make([]ops.Change, len(items))
	for i := range items {
		changes[i] = items[i].toChange(a.Ops.Configs, ns)
		changes[i].Note.Comment = in.Comment
	}
	opts := ops.Options{Each: true, Existing: policies[in.Policy], SkipSame: true, KeepKeys: !in.AllowMissingKeys, Added: in.Body.added(ns)}
	var plan *ops.Plan
	var err error
	if in.DryRun {
		plan, err = a.Ops.Configs.Plan(c.UserContext(), by, changes, opts)
	} else {
		plan, err = a.Ops.Configs.Apply(c.UserContext(), by, changes, opts, "")
	}
	if err != nil {
		return nil, err
	}
	rows := make([]importRow, len(items))
	for i, r := range plan.Rows {
		row := &rows[i]
		*row = importRow{Group: r.Key.Group, DataID: r.Key.DataID, Result: importResults[r.State], MD5: cmp.Or(r.MD5, config.MD5(changes[i].Content)), Revision: r.Revision}
		switch {
		case r.Fault != nil && r.Fault.Code == config.CodeCAS:
			row.Reason, row.MD5 = "changed since the plan was made", ""
		case r.Fault != nil:
			row.Reason, row.MD5 = r.Fault.Text, ""
		case importexport.IsEncrypted(row.DataID) && changes[i].EncryptedDataKey == "":
			row.Warning = importexport.MissingKeyWarning
		}
	}
	return a.importAnswer(rows), nil
}

var importResults = map[ops.State]string{
	ops.Created: importCreated, ops.Changed: importUpdated, ops.Same: importSame, ops.Skipped: importSkipped, ops.Aborted: importAborted,
	ops.Denied: importRefused, ops.Invalid: importRefused,
}

func (a *api) importAnswer(rows []importRow) *importAnswer {
	out := &importAnswer{Revision: a.Ops.Configs.Revision(), Configs: rows}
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
	Namespace string  `query:"namespace" doc:"namespace ID or name (default: public)" example:"dev"`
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
	return nacos.SendZIP(c, a.Clock, mediaZIP, a.Ops.Configs.Export(a.Caller(c), list, importexport.FormV2))
}

const mediaZIP = "application/zip"
