package nacre

import (
	"fmt"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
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
	if n := len(in.Body.Configs); n == 0 || n > maxPlan {
		return nil, fault.New(fault.Invalid, "the list has %d configurations, must have 1 to %d", n, maxPlan)
	}
	ns := nacos.Namespace(in.Namespace)
	out := &planAnswer{Revision: a.Configs.Revision(), Configs: make([]planRow, 0, len(in.Body.Configs))}
	seen, access := make(map[config.Key]bool, len(in.Body.Configs)), a.AccessOf(c)
	for _, it := range in.Body.Configs {
		k := config.Key{Namespace: ns, Group: it.Group, DataID: it.DataID}
		row := planRow{Group: it.Group, DataID: it.DataID, State: planInvalid}
		if err := access.Allow(auth.Write, auth.OfConfig(k)); err != nil {
			row.Reason = fault.TextOf(err)
		} else {
			row = a.planOne(c, k, it, seen)
		}
		switch row.State {
		case planNew:
			out.New++
		case planSame:
			out.Same++
		case planConflict:
			out.Conflict++
		case planInvalid:
			out.Invalid++
		}
		out.Configs = append(out.Configs, row)
	}
	return out, nil
}

func (a *api) planOne(c *fiber.Ctx, k config.Key, it planItem, seen map[config.Key]bool) planRow {
	row := planRow{Group: it.Group, DataID: it.DataID, State: planNew}
	invalid := func(format string, args ...any) planRow {
		row.State, row.Reason = planInvalid, fmt.Sprintf(format, args...)
		return row
	}
	if seen[k] {
		return invalid("duplicate entry in the list")
	}
	seen[k] = true
	if err := a.Configs.Check(config.PublishRequest{Key: k, Content: []byte("x")}); err != nil {
		return invalid("%s", fault.TextOf(err))
	}
	if limit := int64(a.Configs.MaxContent()); it.Size > limit {
		return invalid("the content has %d bytes, at most %d are allowed", it.Size, limit)
	}
	existing := a.Configs.Item(k)
	if existing == nil || existing.Formal == nil {
		return row
	}
	row.MD5, row.Revision, row.State = existing.Formal.MD5, existing.Formal.Revision, planConflict
	same := existing.Formal.MD5
	if !a.SeesMD5s(c, k) {
		// Compare with the masked content. Otherwise the user could confirm guessed secrets.
		same = config.MD5(a.Configs.Secrets.HideEntry(existing.Formal).Content)
	}
	if same == it.MD5 {
		row.State = planSame
	}
	return row
}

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

// request returns the publish request for the item. `existing` is the current configuration, or nil if there is
// none.
func (it *importItem) request(namespace string, existing *config.Entry) config.PublishRequest {
	d := importexport.Describe(importexport.Name{Group: it.Group, DataID: it.DataID})
	a, fields := it.values()
	if it.Keep && existing != nil {
		fields &= config.FieldDataKey
	}
	if a.Type == "" {
		fields &^= config.FieldType
	}
	d.Take(fields, &a)
	return d.Request(namespace, []byte(it.Content), existing)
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

// Maximum number of configurations and bytes of content per batch.
const (
	batchCount = 200
	batchBytes = 1 << 20
)

// importMany publishes in batches. It skips configurations whose content and attributes are unchanged,
// whatever the policy, so a repeated import changes nothing.
func (a *api) importMany(c *fiber.Ctx, in *importIn) (*importAnswer, error) {
	items := in.Body.Configs
	if n := len(items); n == 0 || n > maxImport {
		return nil, fault.New(fault.Invalid, "the list has %d configurations, must have 1 to %d", n, maxImport)
	}
	ns, by := nacos.Namespace(in.Namespace), a.actor(c, in.Operator)
	rows := make([]importRow, len(items))
	seen := make(map[config.Key]bool, len(items))
	var b batch
	var flushed bool
	aborted, access := false, a.AccessOf(c)
	var dry *config.DryRun
	if in.DryRun {
		dry = a.newDryRun(ns, &in.Body.dryRunBody)
	}
	flush := func() error {
		stop, err := a.publishBatch(c, by, dry, &b, policies[in.Policy], rows)
		if flushed && fault.KindOf(err) == fault.Unavailable { // repeating the request would repeat the earlier batches
			return fault.Wrap(fault.Unavailable, err, "the import stopped (%s), but an earlier part took effect; check before retrying", fault.TextOf(err)).WithCode(fault.CodeUnconfirmed)
		}
		aborted, flushed = aborted || stop, flushed || dry == nil && len(b.drafts) > 0
		b = batch{}
		return err
	}
	for i := range items {
		it := &items[i]
		rows[i] = importRow{Group: it.Group, DataID: it.DataID}
		k := config.Key{Namespace: ns, Group: it.Group, DataID: it.DataID}
		if err := access.Allow(auth.Write, auth.OfConfig(k)); err != nil {
			rows[i].Result, rows[i].Reason = importRefused, fault.TextOf(err)
			continue
		}
		existing := a.formal(k)
		d := it.request(ns, existing)
		d.CASMD5, d.Note.Comment = a.Configs.Secrets.ExpectedMD5(c.UserContext(), k, it.IfMD5), in.Comment
		sent := d.Content
		if !aborted && in.Policy != "skip" {
			if err := a.Configs.Secrets.PutBack(&d); err != nil {
				rows[i].Result, rows[i].Reason = importRefused, fault.TextOf(err)
				continue
			}
		}
		switch err := a.Configs.Check(d); {
		case aborted:
			rows[i].Result = importAborted
			continue
		case err != nil:
			rows[i].Result, rows[i].Reason = importRefused, fault.TextOf(err)
			continue
		case seen[d.Key]:
			rows[i].Result, rows[i].Reason = importRefused, "duplicate entry in the list"
			continue
		case same(existing, d) && a.mayCompare(c, existing, sent):
			rows[i].Result, rows[i].MD5 = importSame, config.MD5(d.Content)
			continue
		case in.Policy == "overwrite" && !in.AllowMissingKeys && importexport.LosesKey(existing, config.MD5(d.Content), d.EncryptedDataKey):
			rows[i].Result, rows[i].Reason = importRefused, importexport.MissingKey.Text
			continue
		case importexport.IsEncrypted(it.DataID) && d.EncryptedDataKey == "":
			rows[i].Warning = importexport.MissingKeyWarning
		}
		seen[d.Key] = true
		b.drafts, b.at, b.bytes = append(b.drafts, d), append(b.at, i), b.bytes+len(d.Content)
		if len(b.drafts) >= batchCount || b.bytes >= batchBytes {
			if err := flush(); err != nil {
				return nil, err
			}
		}
	}
	if err := flush(); err != nil {
		return nil, err
	}
	return a.importAnswer(rows), nil
}

// batch is a set of requests that are published together, with the index of the result row for each.
type batch struct {
	drafts []config.PublishRequest
	at     []int
	bytes  int
}

// publishBatch publishes b or, if dry is not nil, only checks it.
func (a *api) publishBatch(c *fiber.Ctx, by config.Actor, dry *config.DryRun, b *batch, policy config.IfPresent, rows []importRow) (aborted bool, err error) {
	if len(b.drafts) == 0 {
		return false, nil
	}
	var outs []config.Outcome
	if dry != nil {
		outs, err = a.checkEach(c, dry, b.drafts, policy)
	} else {
		outs, err = a.Configs.PublishEach(c.UserContext(), by, b.drafts, policy)
	}
	if err != nil {
		return false, err
	}
	for j, out := range outs {
		row := &rows[b.at[j]]
		row.MD5, row.Revision = config.MD5(b.drafts[j].Content), out.Revision
		switch {
		case out.Fault != nil && out.Fault.Code == config.CodeCAS:
			row.Result, row.Reason, row.MD5 = importRefused, "changed since the plan was made", ""
		case out.Fault != nil:
			row.Result, row.Reason, row.MD5 = importRefused, out.Fault.Text, ""
		case out.Skipped && policy == config.Abort:
			row.Result, aborted = importAborted, true
		case out.Skipped:
			row.Result = importSkipped
		case out.Existed:
			row.Result = importUpdated
		default:
			row.Result = importCreated
		}
	}
	return aborted, nil
}

// formal returns the formal (non-canary) version of k, or nil if there is none.
func (a *api) formal(k config.Key) *config.Entry {
	if it := a.Configs.Item(k); it != nil {
		return it.Formal
	}
	return nil
}

// same reports whether publishing d would leave e unchanged. e may be nil.
func same(e *config.Entry, d config.PublishRequest) bool {
	d.Type = config.KnownType(d.Type)
	return e != nil && e.Digest() == config.MD5(d.Content) && e.Differ(&d.Attributes)&^d.Keep == 0
}

// mayCompare reports whether the user may learn that `content` equals the content of e. Users who may not see e's
// secrets must send placeholders in their place. Otherwise they could use the comparison to confirm guessed
// secrets.
func (a *api) mayCompare(c *fiber.Ctx, e *config.Entry, content []byte) bool {
	return a.SeesMD5s(c, e.Key) || config.MD5(content) == config.MD5(a.Configs.Secrets.HideEntry(e).Content)
}

func (a *api) importAnswer(rows []importRow) *importAnswer {
	out := &importAnswer{Revision: a.Configs.Revision(), Configs: rows}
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
	entries, err := a.ExportedConfigs(c, importexport.Selection{
		Namespace: nacos.Namespace(in.Namespace), DataID: in.DataID, Group: in.Group, AppName: in.AppName, IDs: in.IDs,
	})
	if err != nil {
		return err
	}
	return a.SendExport(c, mediaZIP, entries, importexport.FormV2)
}

const mediaZIP = "application/zip"
