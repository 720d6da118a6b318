package nacre

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"runtime/debug"
	"slices"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// auditIn selects entries of the audit log.
type auditIn struct {
	Actor     string `query:"actor" doc:"part of the user name or address, ignoring case" example:"alice"`
	Action    string `query:"action" doc:"action such as config.publish, or its prefix before the dot" example:"config"`
	Namespace string `query:"namespace" doc:"namespace ID or name"`
	Text      string `query:"text" doc:"part of the group or resource name, ignoring case" example:"app.yaml"`
	Result    string `query:"result" enum:"done,refused,unknown" doc:"result of the action"`
	From      int64  `query:"from" doc:"start time (inclusive), in ms since 1970"`
	To        int64  `query:"to" doc:"end time (exclusive), in ms since 1970"`
	Next      string `query:"next" doc:"value of next from the previous page"`
	Size      int    `query:"size" default:"50" min:"1" max:"500" doc:"maximum number of lines"`
	Format    string `query:"format" default:"json" enum:"json,jsonl,csv" doc:"json returns a page; jsonl (one object per line) and csv return all remaining lines"`
	BOM       bool   `query:"bom" doc:"with csv: start with a byte order mark, without which Excel doesn't read the file as UTF-8"`
}

func (in *auditIn) filter() audit.Filter {
	return audit.Filter{Actor: in.Actor, Action: in.Action, Namespace: in.Namespace, Text: in.Text, Result: in.Result, FromMs: in.From, ToMs: in.To}
}

type auditLine struct {
	Node      string `json:"node" doc:"node that handled the request"`
	Seq       uint64 `json:"seq" doc:"sequence number in the audit log of that node"`
	AtMs      int64  `json:"atMs" doc:"time of the result, in ms since 1970"`
	User      string `json:"user" doc:"user; empty for anonymous requests"`
	Token     string `json:"token" doc:"name of the user's API token, or the network of network-users that admitted the request; empty for other logins"`
	From      string `json:"from" doc:"IP address of the client"`
	Via       string `json:"via" doc:"v1, v2, v3, nacre, grpc or console; empty for events of the log itself and for read requests"`
	Action    string `json:"action" doc:"action such as config.publish; login.failed and access.denied for denied access; audit.* for events of the log itself"`
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	Name      string `json:"name" doc:"configuration, service, user, role or other resource"`
	Part      string `json:"part" doc:"canary, instance or permission within the resource"`
	Result    string `json:"result" enum:"done,refused,unknown" doc:"unknown: not confirmed in time, may have taken effect"`
	Why       string `json:"why" doc:"reason for a failure"`
	Revision  uint64 `json:"revision" doc:"revision of the configuration change, else 0"`
	Chain     string `json:"chain" doc:"SHA-256 of this line and the hash of the previous line"`
}

func auditLineOf(r *clusterquery.AuditEntry) auditLine {
	return auditLine{
		Node: cmp.Or(r.Node.Name, r.Node.ID), Seq: r.Seq, AtMs: r.Ms, User: r.User, Token: r.Token, From: r.IP, Via: r.Via, Action: r.Action, Namespace: r.Namespace, Group: r.Group, Name: r.Name,
		Part: r.Part, Result: r.Result, Why: r.Why, Revision: r.Revision, Chain: r.Chain,
	}
}

type auditPage struct {
	Lines     []auditLine              `json:"lines" doc:"entries, newest first"`
	Next      string                   `json:"next" doc:"value for the parameter next, empty on the last page. A page can be empty although more pages follow, because large logs are searched in parts"`
	Unreached []apitypes.UnreachedNode `json:"unreached" doc:"nodes that did not respond; their entries are missing"`
}

func (a *api) audit(c *fiber.Ctx, in *auditIn) error {
	page, err := a.Ops.Nodes.Audit(nacos.Context(c), a.Caller(c), in.filter(), in.Next, in.Size)
	if err != nil {
		return err
	}
	if in.Format != "json" {
		a.exportAudit(c, in.filter(), page, in.Format, in.BOM)
		return nil
	}
	out := auditPage{Lines: make([]auditLine, len(page.Rows)), Next: page.Next, Unreached: unreached(page.Missing)}
	for i := range page.Rows {
		out.Lines[i] = auditLineOf(&page.Rows[i])
	}
	return c.JSON(out)
}

func auditOperations(a *api) []endpoint {
	o := rawEndpoint(openapi.Operation{
		ID: "getAudit", Method: http.MethodGet, Path: "/audit", Summary: "List audit log entries. Requires an administrator.",
		Text: "Every node has its own log; the entries of all nodes are merged by time. See `nacre audit verify` for the hash chain.",
		Example: auditPage{
			Lines: []auditLine{{
				Node: "10.0.0.1:8848", Seq: 4711, AtMs: exampleMs, User: "alice", From: "10.0.0.7", Via: "console", Action: "config.publish", Namespace: "dev", Group: "DEFAULT_GROUP", Name: "app.yaml",
				Result: audit.Done, Revision: 42, Chain: "647b9f4ee92a2dbf921380cea8f2f11e647188a2a3ef41b4ee1038274a4266f9",
			}},
			Next: "297263e601a42f46d986831b47a58a18:4711", Unreached: []apitypes.UnreachedNode{},
		},
	}, a.audit)
	o.Out = reflect.TypeFor[*auditPage]()
	return []endpoint{o}
}

// auditSheet contains the column names of a CSV export.
var auditSheet = []string{"time", "node", "seq", "user", "from", "via", "action", "namespace", "group", "name", "part", "result", "why", "revision", "chain", "token"}

// exportAudit streams the given page of the audit log and all pages after it.
func (a *api) exportAudit(c *fiber.Ctx, f audit.Filter, page clusterquery.AuditPage, format string, withBOM bool) {
	media := "application/jsonl; charset=utf-8"
	if format == "csv" {
		media = "text/csv; charset=utf-8"
	}
	c.Set(fiber.HeaderContentType, media)
	now := a.Clock.Now()
	c.Set(fiber.HeaderContentDisposition, "attachment; filename=nacre-audit-"+now.UTC().Format("20060102-150405")+"."+format)
	nodes, by, draining, log := a.Ops.Nodes, a.Caller(c).Lasting(), a.Draining, a.Log // the writer runs after the handler has returned
	c.Context().SetBodyStreamWriter(func(w *bufio.Writer) {
		defer func() {
			if p := recover(); p != nil { // an unrecovered panic would end the process
				log.Error("audit log export panicked", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			}
		}()
		if withBOM && format == "csv" {
			w.WriteString(nacos.ByteOrderMark)
		}
		if err := writeAudit(draining, w, nodes, by, f, page, format, now.UnixMilli()); err != nil {
			log.Warn("audit log export incomplete", "error", err)
		}
	})
}

func writeAudit(ctx context.Context, w *bufio.Writer, nodes ops.Nodes, by ops.Caller, f audit.Filter, page clusterquery.AuditPage, format string, atMs int64) (err error) {
	sheet, lines, unreached := nacos.NewSheet(w), json.NewEncoder(w), make(map[string]auditLine)
	write := func(l auditLine) {
		if format != "csv" {
			_ = lines.Encode(l) // the next flush reports write errors, also for CSV
			return
		}
		sheet.Row(
			time.UnixMilli(l.AtMs).UTC().Format("2006-01-02T15:04:05.000Z"), l.Node, strconv.FormatUint(l.Seq, 10), l.User, l.From, l.Via, l.Action, l.Namespace, l.Group, l.Name, l.Part,
			l.Result, l.Why, strconv.FormatUint(l.Revision, 10), l.Chain, l.Token,
		)
	}
	if format == "csv" {
		sheet.Row(auditSheet...)
	}
	for {
		for i := range page.Rows {
			write(auditLineOf(&page.Rows[i]))
		}
		for _, n := range page.Missing {
			unreached[n.ID] = auditLine{Node: cmp.Or(n.Name, n.ID), AtMs: atMs, Action: "audit.unreached", Result: audit.Unknown, Why: n.Why}
		}
		last := page.Next == "" || ctx.Err() != nil
		if last { // report the nodes that could not be reached, because their entries are missing
			for _, id := range slices.Sorted(maps.Keys(unreached)) {
				write(unreached[id])
			}
		}
		sheet.Flush()
		if err := w.Flush(); err != nil {
			return nil // the client has disconnected
		}
		if last {
			return ctx.Err()
		}
		if page, err = nodes.Audit(ctx, by, f, page.Next, 500); err != nil {
			return err
		}
	}
}
