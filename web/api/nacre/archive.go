package nacre

import (
	"encoding/json"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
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
	text, err := a.Archives.Open(c.UserContext(), backup.Credentials(in.Body), a.ClientIP(c))
	if err != nil {
		return nil, err
	}
	return &ticketAnswer{text, a.Archives.ID()}, nil
}

// archiveIn is a request for a full export.
type archiveIn struct {
	Ticket string `header:"Nacre-Ticket" required:"true" doc:"ticket returned by openArchive"`
}

// archive responds with all data as of a single revision.
func (a *api) archive(c *fiber.Ctx, in *archiveIn) error {
	user, err := a.Archives.Holder(in.Ticket)
	if err != nil {
		return err
	}
	f, size, err := a.Archives.Create(c.UserContext())
	if a.OnAction != nil {
		a.OnAction(journal.ByOwnAPI, journal.AuditRecord{Action: "server.backup", User: user, IP: a.ClientIP(c)}, err)
	}
	if err != nil {
		return err
	}
	c.Set(fiber.HeaderContentType, mediaGzip)
	c.Set(fiber.HeaderCacheControl, "no-store")
	return c.SendStream(f, int(size)) // closed after sending
}

const mediaGzip = "application/gzip"

// maxRows is the maximum number of rows per request.
const maxRows = 5000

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
	Kind string          `json:"kind" enum:"config,gray,history,quota,namespace,rule,user,permission,instance,service,cluster,override,switch,rootKey,approval,notification,apiToken,twoFactor,twoFactorPolicy,production"`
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
}

type heldCount struct {
	Kind   string `json:"kind"`
	Rows   int64  `json:"rows"`
	Digest string `json:"digest" doc:"carry-less sum of a checksum per row"`
}

func (a *api) importRows(c *fiber.Ctx, in *takeIn) (*takeAnswer, error) {
	user, err := a.Archives.Holder(in.Ticket)
	if err != nil {
		return nil, err
	}
	if n := len(in.Body.Rows); n == 0 || n > maxRows {
		return nil, fault.New(fault.Invalid, "the list has %d rows, must have 1 to %d", n, maxRows)
	}
	lines := make([]backup.Line, len(in.Body.Rows))
	for i, r := range in.Body.Rows {
		lines[i] = backup.Line{Kind: backup.Kind(r.Kind), Row: r.Row}
	}
	result, err := a.Archives.Import(c.UserContext(), backup.ImportOptions{Write: !in.DryRun, Replace: in.Policy == "overwrite", User: user, IP: a.ClientIP(c)}, lines)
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

// closeArchiveIn is a request to invalidate a ticket.
type closeArchiveIn struct {
	Ticket string `header:"Nacre-Ticket" required:"true" doc:"ticket returned by openArchive"`
}

func (a *api) closeArchive(_ *fiber.Ctx, in *closeArchiveIn) (*existedAnswer, error) {
	_, err := a.Archives.Holder(in.Ticket)
	a.Archives.Revoke(in.Ticket)
	return &existedAnswer{Existed: err == nil}, nil
}
