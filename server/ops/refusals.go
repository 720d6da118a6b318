package ops

// This file writes refusals by a policy to the audit log. The journal records those that it decides itself, such as the
// approval of one's own request.

import (
	"cmp"
	"context"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// HeaderPrecheck is the HTTP header for Origin.Precheck.
const HeaderPrecheck = "Nacre-Precheck"

// isByPolicy reports whether err is a refusal by a policy, rather than by a permission or for invalid input.
func isByPolicy(err error) bool {
	switch fault.CodeOf(err) {
	case CodeApproval, CodeRollout, CodeNetwork, schema.CodeBroken:
		return true
	case config.CodeQuotaCluster, config.CodeQuotaGroup, config.CodeQuotaNamespace, config.CodeMaxSize:
		return true
	}
	return false
}

// refused records err in the audit log if it says that a user lacks a permission for r, or that a policy refuses the
// caller's write to r. It returns err.
func (c Caller) refused(r auth.Resource, err error) error {
	if err == nil {
		return nil
	}
	lacksPermission := c.user != nil && fault.CodeOf(err) == auth.CodeMayNot
	breaksPolicy := (c.mode == signedIn || c.mode == anonymous) && isByPolicy(err)
	if !lacksPermission && !breaksPolicy {
		return err
	}
	// The log outlives the request.
	r.Namespace, r.Group, r.Name = strings.Clone(r.Namespace), strings.Clone(r.Group), strings.Clone(r.Name)
	attempt := auth.Attempt{Name: strings.Clone(c.Name()), IP: cmp.Or(c.from.Peer, c.from.IP), Resource: r}
	if c.from.Request != nil {
		attempt.Request = c.from.Request.Describe()
	}
	ctx := journal.WithToken(journal.WithSource(context.Background(), c.from.Via), c.token())
	switch {
	case fault.CodeOf(err) == schema.CodeBroken: // its message may quote the content
		why := fault.New(fault.Invalid, "%s breaks a validation rule", r.Name).WithCode(schema.CodeBroken)
		c.d.Users.Log.RecordRefusal(ctx, attempt, why)
	case breaksPolicy:
		c.d.Users.Log.RecordRefusal(ctx, attempt, err)
	case c.from.Via == journal.ByConsole:
		c.d.Users.Log.RecordDenial(ctx, attempt, err)
	default:
		return c.d.Users.RecordRejection(ctx, attempt, err)
	}
	return err
}

// auditRefusal records the first change of a list that each policy refuses, so that a large import leaves few entries.
func (p *planner) auditRefusal(k config.Key, f *fault.Error) {
	if !p.audits || !isByPolicy(f) || p.audited[f.Code] {
		return
	}
	p.audited[f.Code] = true
	_ = p.by.caller.refused(auth.OfConfig(k), f)
}
