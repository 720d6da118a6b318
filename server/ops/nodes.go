package ops

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// Membership changes the cluster. A member is given by its ID, a prefix of it, its node-name or its address.
type Membership interface {
	// Remove returns a Conflict fault if the remaining members would have no quorum, unless force is set.
	Remove(ctx context.Context, member string, force bool) error
	// Transfer makes a member the leader; "" selects any suitable member.
	Transfer(ctx context.Context, member string) error
}

// ErrStandalone is the error of operations that need a cluster.
var ErrStandalone = fault.New(fault.Conflict, "this is a standalone server without other members")

// Clustered reports whether the server runs in cluster mode.
func (o Nodes) Clustered() bool { return o.d.Nodes != nil && o.d.Nodes.Others != nil }

// SingleNode reports whether there are no other nodes.
func (o Nodes) SingleNode() bool { return o.d.Nodes.SingleNode() }

// LocalMember returns this node.
func (o Nodes) LocalMember() clusterquery.Member { return o.d.Nodes.LocalMember() }

// WithNames replaces the IDs of members in a text with their names.
func (o Nodes) WithNames(text string) string {
	if o.Clustered() {
		for _, m := range append(o.d.Nodes.Others(), o.d.Nodes.Self()) {
			text = strings.ReplaceAll(text, m.ID, cmp.Or(m.DisplayName(), m.ID))
		}
	}
	return text
}

// Readiness returns the parts of this node's state that tell whether the cluster accepts writes.
func (o Nodes) Readiness() clusterquery.Node {
	n := o.d.Nodes.LocalNode()
	return clusterquery.Node{Database: n.Database, LeaderID: n.LeaderID, Voters: n.Voters, Reaches: n.Reaches, Removed: n.Removed}
}

// Check returns the states of all nodes and the findings of the checks. Callers who may view only some things get the
// texts only of findings about the health of nodes, and callers without any permission get nothing.
func (o Nodes) Check(ctx context.Context, c Caller) (*checks.Report, error) {
	return o.check(ctx, c, o.d.Nodes.States)
}

// CheckRecent is Check for display only. Instead of waiting for a late node, it uses states that are a few seconds old.
func (o Nodes) CheckRecent(ctx context.Context, c Caller) (*checks.Report, error) {
	return o.check(ctx, c, o.d.Nodes.RecentStates)
}

func (o Nodes) check(ctx context.Context, c Caller, states func(context.Context) []clusterquery.Answer[clusterquery.Node]) (*checks.Report, error) {
	if !c.IsMember() {
		return nil, c.allow(auth.Read, auth.Resource{})
	}
	r := o.d.Check(states(ctx))
	if !c.May(auth.Read, auth.All(auth.Configs)) {
		hideSums(r.Answers)
	}
	if c.ViewsAll() {
		return r, nil
	}
	for i := range r.Answers {
		n := &r.Answers[i].Value
		n.Configs = 0
		n.CertProblem = ""
		n.Passed = nil
		n.Findings = slices.DeleteFunc(slices.Clone(n.Findings), func(f finding.Finding) bool { return f.External || !isAboutHealth(f) })
	}
	r.Findings = slices.DeleteFunc(r.Findings, func(f finding.Finding) bool { return f.External })
	for i, f := range r.Findings {
		if !isAboutHealth(f) {
			r.Findings[i] = finding.Finding{Kind: finding.Restricted, NodeID: f.NodeID, Node: f.Node, NodeName: f.NodeName}
			r.Findings[i].Severity = f.Severity
		}
	}
	return r, nil
}

// isAboutHealth reports whether every user may see a finding. The others describe the server's protection.
func isAboutHealth(f finding.Finding) bool {
	switch f.Check {
	case finding.CheckCapacity, finding.CheckClocks, finding.CheckCluster, finding.CheckConsistency, finding.CheckDisk,
		finding.CheckFiles, finding.CheckInstances, finding.CheckVersions:
		return true
	}
	return false
}

// hideSums replaces the checksums of all contents, which can confirm a guess of a secret, with numbers that only tell
// which nodes agree at a revision.
func hideSums(states []clusterquery.Answer[clusterquery.Node]) {
	first := map[[2]uint64]int{} // the first node with this revision and sum
	for i := range states {
		hide := func(s *config.Sum) {
			k := [2]uint64{s.Revision, s.Sum}
			first[k] = cmp.Or(first[k], i+1)
			s.Sum, _ = strconv.ParseUint(checksum(config.Key{}, strconv.Itoa(first[k]), s.Revision)[:16], 16, 64) // hex digits
		}
		sums := &states[i].Value.Sums
		hide(&sums.Now)
		for j := range sums.Marks {
			hide(&sums.Marks[j])
		}
		for j := range sums.InLog {
			hide(&sums.InLog[j].State)
		}
	}
}

// Inspector has the figures of the whole server.
type Inspector struct {
	nodeFigures
	d *Deps
}

// nodeFigures are methods of clusterquery.Nodes.
type nodeFigures interface {
	Callers(ctx context.Context, q callers.Query) clusterquery.Callers
	Loads(ctx context.Context) []clusterquery.Answer[clusterquery.Load]
	Series(ctx context.Context, node, span string, names []string) (series.Table, error)
	Summary(ctx context.Context) (clusterquery.Summary, []clusterquery.MissingNode)
}

// Inspect needs the permission to view all configurations and services. A refusal isn't audited, so that pages can
// leave the figures out.
func (o Nodes) Inspect(c Caller) (Inspector, error) {
	for _, all := range []auth.Resource{auth.All(auth.Configs), auth.All(auth.Services)} {
		if !c.May(auth.View, all) {
			return Inspector{}, c.denial(auth.Read, all)
		}
	}
	return Inspector{o.d.Nodes, o.d}, nil
}

// Connected returns the gRPC clients of this node.
func (i Inspector) Connected() []ConnectedClient { return i.d.Connections.Connected() }

// LatestClient returns the client that connected to this node last.
func (i Inspector) LatestClient() (delivery.Client, bool) { return i.d.Delivery.LatestClient() }

// Operator changes how the nodes run, and records each action in the audit log.
type Operator struct{ c Caller }

// Operate needs an administrator, unless authentication is off.
func (o Nodes) Operate(c Caller) (Operator, error) {
	if err := c.allowOperator(); err != nil {
		return Operator{}, err
	}
	return Operator{c}, nil
}

// record audits an action unless its input was invalid, and returns err.
func (o Operator) record(r journal.AuditRecord, err error) error {
	if err == nil || fault.KindOf(err) != fault.Invalid {
		o.c.audit(r, err)
	}
	return err
}

// SetLogLevel sets the minimum log level of this node: debug, info, warn or error.
func (o Operator) SetLogLevel(level string) error {
	return o.record(journal.AuditRecord{Action: "server.log", Name: level}, o.c.d.SetLogLevel(level))
}

// Transfer implements Membership.
func (o Operator) Transfer(ctx context.Context, member string) error {
	if o.c.d.Members == nil {
		return ErrStandalone
	}
	return o.record(journal.AuditRecord{Action: "server.lead", Name: o.c.d.Nodes.NameOf(member)}, o.c.d.Members.Transfer(ctx, member))
}

// Remove implements Membership.
func (o Operator) Remove(ctx context.Context, member string, force bool) error {
	if o.c.d.Members == nil {
		return ErrStandalone
	}
	return o.record(journal.AuditRecord{Action: "server.remove", Name: o.c.d.Nodes.NameOf(member)}, o.c.d.Members.Remove(ctx, member, force))
}

// Balance moves clients away from nodes that exceed the mean by more than a share, such as 0.1.
func (o Operator) Balance(ctx context.Context, share float64) error {
	_, err := o.c.d.Nodes.Balance(ctx, share)
	return o.record(journal.AuditRecord{Action: "server.clients"}, err)
}

// LimitClients is ClientConnections.LimitClients.
func (o Operator) LimitClients(keep int, ip, port string) {
	o.c.d.Connections.LimitClients(keep, ip, port)
	o.c.audit(journal.AuditRecord{Action: "server.clients"}, nil)
}

// Redirect is ClientConnections.Redirect.
func (o Operator) Redirect(id, ip, port string) {
	o.c.d.Connections.Redirect(id, ip, port)
	o.c.audit(journal.AuditRecord{Action: "server.clients", Name: id}, nil)
}

// Reports returns the support reports of all nodes to an administrator, and records that in the audit log.
func (o Nodes) Reports(ctx context.Context, c Caller) ([]clusterquery.Answer[[]clusterquery.File], error) {
	if err := c.allowAdmin(); err != nil {
		return nil, err
	}
	c.audit(journal.AuditRecord{Action: "server.support"}, nil)
	return o.d.Nodes.Reports(ctx), nil
}

// Audit returns a page of the audit logs of all nodes to an administrator; see clusterquery.Nodes.Audit.
func (o Nodes) Audit(ctx context.Context, c Caller, f audit.Filter, from string, limit int) (clusterquery.AuditPage, error) {
	if err := c.allowAdmin(); err != nil {
		return clusterquery.AuditPage{}, err
	}
	if f.Namespace != "" {
		roles, err := o.rolesIn(ctx, f.Namespace)
		if err != nil {
			return clusterquery.AuditPage{}, err
		}
		f.Roles = strings.Join(roles, "\n")
	}
	return o.d.Nodes.Audit(ctx, f, from, limit)
}

// maxFormerRoles limits the entries in which rolesIn looks for roles that have lost a permission.
const maxFormerRoles = 500

// rolesIn returns the roles that have a permission in a namespace, and those that the audit log shows to have had one.
func (o Nodes) rolesIn(ctx context.Context, namespace string) ([]string, error) {
	roles := []string{auth.RoleAdmin}
	for _, p := range o.d.Users.Accounts.Permissions() {
		if audit.CoversNamespace(p.Resource, namespace) {
			roles = append(roles, p.Role)
		}
	}
	taken, err := o.d.Nodes.Audit(ctx, audit.Filter{Action: "permission.take", Namespace: namespace}, "", maxFormerRoles)
	for _, e := range taken.Rows {
		roles = append(roles, e.Name)
	}
	slices.Sort(roles)
	return slices.Compact(roles), err
}

// AuditChecks verifies the audit logs of all nodes for an administrator.
func (o Nodes) AuditChecks(ctx context.Context, c Caller) ([]clusterquery.Answer[audit.Checked], error) {
	if err := c.allowAdmin(); err != nil {
		return nil, err
	}
	return o.d.Nodes.AuditChecks(ctx), nil
}

// NameOf returns the name of a node, which every user may know.
func (o Nodes) NameOf(id string) string { return o.d.Nodes.NameOf(id) }
