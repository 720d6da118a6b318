package nacre

import (
	"encoding/base64"
	"encoding/json"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// ticketIn contains the credentials for a full export or import.
type ticketIn struct {
	Body ticketBody `body:"true"`
}

type ticketBody struct {
	User     string `json:"user" optional:"true" doc:"name of an administrator"`
	Password string `json:"password" optional:"true"`
	Token    string `json:"token" optional:"true" doc:"API token with the access admin, or access token of an administrator, instead of user and password"`
	SetUp    string `json:"setUp" optional:"true" doc:"secret of the setup link in the server log, instead of a login while no administrator exists"`
}

type ticketAnswer struct {
	Ticket string `json:"ticket" doc:"ticket to send in the header Nacre-Ticket to the same node; expires after ten minutes without use"`
	Server string `json:"server" doc:"ID of the cluster, or of a standalone node"`
}

func (a *api) openArchive(c *fiber.Ctx, in *ticketIn) (*ticketAnswer, error) {
	text, server, err := a.Ops.Backups.OpenTicket(c.UserContext(), a.Caller(c), backup.Credentials(in.Body))
	if err != nil {
		return nil, err
	}
	return &ticketAnswer{text, server}, nil
}

// archiveIn is a request with a ticket.
type archiveIn struct {
	Ticket string `header:"Nacre-Ticket" required:"true" doc:"ticket returned by openArchive"`
}

type exportArchiveIn struct {
	archiveIn
	Stale     bool `query:"stale" doc:"without a quorum or the database, export what this node has, with stale set in the first line"`
	ClearRows bool `query:"clearRows" doc:"with a master key, leave users, services and settings readable; contents stay encrypted"`
}

// archive responds with all data as of a single revision.
func (a *api) archive(c *fiber.Ctx, in *exportArchiveIn) error {
	f, size, err := a.Ops.Backups.Export(c.UserContext(), a.Caller(c), in.Ticket, backup.CreateOptions{Stale: in.Stale, ClearRows: in.ClearRows})
	if err != nil {
		return err
	}
	c.Set(fiber.HeaderContentType, mediaGzip)
	c.Set(fiber.HeaderCacheControl, "no-store")
	return c.SendStream(f, int(size)) // closed after sending
}

const mediaGzip = "application/gzip"

// takeIn is a request to import rows.
type takeIn struct {
	Ticket string   `header:"Nacre-Ticket" required:"true" doc:"ticket returned by openArchive"`
	Policy string   `query:"policy" default:"skip" enum:"skip,overwrite" doc:"how to handle existing rows that differ"`
	DryRun bool     `query:"dryRun" doc:"preview the result without writing anything"`
	Body   takeBody `body:"true"`
}

type takeBody struct {
	Rows []archiveRow `json:"rows" max:"5000" doc:"up to 5000 rows as they appear in an archive"`
}

type archiveRow struct {
	Kind string          `json:"kind" enum:"config,gray,history,quota,namespace,rule,user,permission,instance,service,cluster,override,switch,rootKey,approval,notification,apiToken,twoFactor,twoFactorPolicy,production,rolloutDefault,access,stage,keptValue,request"`
	Row  json.RawMessage `json:"row"`
}

type takeAnswer struct {
	Rows []takenRow  `json:"rows" doc:"results in the order of the request"`
	Held []heldCount `json:"held" doc:"state of these rows on the server"`
}

type takenRow struct {
	State  string `json:"state" enum:"new,same,replaced,conflict,refused" doc:"conflict: a different row exists and was kept"`
	Name   string `json:"name" optional:"true" doc:"rows that were replaced, refused or in conflict"`
	Reason string `json:"reason" optional:"true" doc:"reason for a refusal"`

	Policies []backup.PolicyDifference `json:"policies,omitempty" optional:"true" doc:"policies of the row that differ from the server's"`
}

type heldCount struct {
	Kind   string `json:"kind"`
	Rows   int64  `json:"rows"`
	Digest string `json:"digest" doc:"carry-less sum of a checksum per row"`
}

func (a *api) importRows(c *fiber.Ctx, in *takeIn) (*takeAnswer, error) {
	lines := make([]backup.Line, len(in.Body.Rows))
	for i, r := range in.Body.Rows {
		lines[i] = backup.Line{Kind: backup.Kind(r.Kind), Row: r.Row}
	}
	result, err := a.Ops.Backups.Import(c.UserContext(), a.Caller(c), in.Ticket, !in.DryRun, in.Policy == "overwrite", lines)
	if err != nil {
		return nil, err
	}
	out := &takeAnswer{Rows: make([]takenRow, len(result.Rows)), Held: []heldCount{}}
	for i, r := range result.Rows {
		out.Rows[i] = takenRow(r)
	}
	for _, k := range backup.Kinds {
		if n, ok := result.Existing[k]; ok {
			out.Held = append(out.Held, heldCount{string(k), n.Rows, n.Digest.String()})
		}
	}
	return out, nil
}

func (a *api) closeArchive(_ *fiber.Ctx, in *archiveIn) (*existedAnswer, error) {
	return &existedAnswer{Existed: a.Ops.Backups.CloseTicket(in.Ticket)}, nil
}

type uploadIn struct {
	archiveIn
	Body uploadBody `body:"true"`
}

type uploadBody struct {
	Offset int64  `json:"offset" doc:"number of bytes uploaded so far; 0 starts a new file"`
	Data   string `json:"data" doc:"next part of the file in base64; the first must contain the file's first line"`
}

type uploadAnswer struct {
	Size int64 `json:"size" doc:"offset of the next part"`
}

func (a *api) uploadArchive(_ *fiber.Ctx, in *uploadIn) (*uploadAnswer, error) {
	part, err := base64.StdEncoding.DecodeString(in.Body.Data)
	if err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "data must be base64: %v", err)
	}
	return &uploadAnswer{in.Body.Offset + int64(len(part))}, a.Ops.Backups.Upload(in.Ticket, in.Body.Offset, part)
}

type restoreArchiveIn struct {
	archiveIn
	DryRun bool               `query:"dryRun" doc:"preview the result without writing anything"`
	Body   restoreArchiveBody `body:"true"`
}

type restoreArchiveBody struct {
	Namespace   string `json:"namespace" empty:"refused" optional:"true" doc:"ID or name of the only namespace to restore"`
	Seen        string `json:"seen" empty:"refused" optional:"true" doc:"id of a preview; the restore fails if its changes differ"`
	KeepWaiting bool   `json:"keepWaiting" optional:"true" doc:"a server that waits for a restore keeps refusing clients afterwards"`
	Policies    bool   `json:"policies" optional:"true" doc:"give all policies the backup's values, also where that loosens them"`
	Accounts    bool   `json:"accounts" optional:"true" doc:"restore users, passwords, roles, permissions, API tokens and second factors, too"`
}

func (a *api) restoreArchive(c *fiber.Ctx, in *restoreArchiveIn) (*backup.RestoreReport, error) {
	opts := backup.RestoreOptions{
		Namespace: in.Body.Namespace, Seen: in.Body.Seen, DryRun: in.DryRun, KeepWaiting: in.Body.KeepWaiting, Policies: in.Body.Policies,
		Accounts: in.Body.Accounts,
	}
	return a.Ops.Backups.Restore(c.UserContext(), a.Caller(c), in.Ticket, opts)
}

func (a *api) restoreProgress(_ *fiber.Ctx, in *archiveIn) (*backup.RestoreProgress, error) {
	return a.Ops.Backups.RestoreProgress(in.Ticket)
}

func (a *api) listBackups(c *fiber.Ctx, in *archiveIn) (*backup.Listing, error) {
	return a.Ops.Backups.ListFor(c.UserContext(), a.Caller(c), in.Ticket)
}

type startEmptyAnswer struct {
	Waited bool `json:"waited" doc:"whether the server was waiting for a restore"`
}

func (a *api) startEmpty(c *fiber.Ctx, in *archiveIn) (*startEmptyAnswer, error) {
	waited, err := a.Ops.Backups.StartEmpty(c.UserContext(), a.Caller(c), in.Ticket)
	return &startEmptyAnswer{waited}, err
}
