package clusterquery

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// auditRequest is a request for audit log entries, see audit.Find.
type auditRequest struct {
	Filter audit.Filter `json:"filter"`
	// Before maps a node ID to an entry number. The node searches only entries before that number.
	Before map[string]uint64 `json:"before,omitempty"`
	Most   int               `json:"most"`
}

// errNoAudit is returned by nodes whose audit log is disabled.
var errNoAudit = fault.New(fault.Unavailable, "the audit log is disabled on this node (setting audit)")

func (n *Nodes) localAudit(ctx context.Context, q auditRequest) (audit.Page, error) {
	if n.cfg.Audit == nil {
		return audit.Page{}, errNoAudit
	}
	return n.cfg.Audit.Find(ctx, q.Filter, q.Before[n.self().ID], min(q.Most, maxRows))
}

func (n *Nodes) localAuditCheck(ctx context.Context, _ empty) (audit.Checked, error) {
	if n.cfg.Audit == nil {
		return audit.Checked{}, errNoAudit
	}
	return n.cfg.Audit.Check(ctx)
}

// AuditEntry is an entry of a node's audit log.
type AuditEntry struct {
	audit.Entry
	Node Member
}

// AuditPage is a page of the entries of all nodes, newest first.
type AuditPage struct {
	Rows []AuditEntry
	// Next is the position of the next page, or "" if there is none. It can be set even if no rows were found,
	// because large logs are searched in several steps.
	Next string
	// Missing are the nodes that did not respond. The page has no entries of these nodes.
	Missing []MissingNode
}

// noMoreEntries marks a node that has no further entries in AuditPage.Next. It works because a search before entry
// 1 finds nothing.
const noMoreEntries = 1

// Audit searches the audit logs of all nodes and returns up to `limit` entries that match f. `from` is the Next
// value of the previous page, or "" for the first page. Audit returns an Invalid fault if `from` is invalid.
func (n *Nodes) Audit(ctx context.Context, f audit.Filter, from string, limit int) (AuditPage, error) {
	positions, err := parsePositions(from)
	if err != nil {
		return AuditPage{}, err
	}
	limit = min(limit, maxRows)
	answers := Ask(ctx, &n.Fanout, &n.audit, auditRequest{f, positions, limit})
	out := AuditPage{Missing: absent(answers)}
	left := slices.DeleteFunc(answers, func(a Answer[audit.Page]) bool { return a.Err != nil })
	for len(out.Rows) < limit {
		best := -1
		for i := range left {
			if best < 0 || newestTime(&left[i].Value) > newestTime(&left[best].Value) {
				best = i
			}
		}
		if best < 0 || len(left[best].Value.Entries) == 0 {
			break // no more entries, or the next entries must be requested from their node first
		}
		p := &left[best].Value
		out.Rows = append(out.Rows, AuditEntry{p.Entries[0], left[best].Member})
		p.Entries = p.Entries[1:]
	}
	more := false
	for _, a := range left {
		positions[a.ID] = cmp.Or(a.Value.Next, noMoreEntries)
		if e := a.Value.Entries; len(e) > 0 {
			positions[a.ID] = e[0].Seq + 1
		}
		more = more || positions[a.ID] != noMoreEntries
	}
	if more {
		out.Next = encodePositions(positions)
	}
	return out, nil
}

// newestTime returns the time of the first remaining entry in a page. If the page is used up, it returns an upper
// bound for the times of that node's following entries.
func newestTime(p *audit.Page) int64 {
	if len(p.Entries) > 0 {
		return p.Entries[0].Ms
	}
	return p.ReachedMs
}

// AuditChecks verifies the audit logs of all nodes.
func (n *Nodes) AuditChecks(ctx context.Context) []Answer[audit.Checked] {
	return Ask(ctx, &n.Fanout, &n.auditCheck, empty{})
}

// encodePositions encodes positions as node:entry, separated by commas.
func encodePositions(positions map[string]uint64) string {
	var parts []string
	for id, seq := range positions {
		parts = append(parts, id+":"+strconv.FormatUint(seq, 10))
	}
	slices.Sort(parts)
	return strings.Join(parts, ",")
}

func parsePositions(text string) (map[string]uint64, error) {
	positions := make(map[string]uint64)
	if text == "" {
		return positions, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		id, number, _ := strings.Cut(part, ":")
		seq, err := strconv.ParseUint(number, 10, 64)
		if err != nil || seq == 0 {
			return nil, fault.New(fault.Invalid, "invalid position %q in the audit log; use the value of next from the previous page", text)
		}
		positions[id] = seq
	}
	return positions, nil
}
