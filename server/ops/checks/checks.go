// Package checks decides whether the server is in a safe state. It combines what each node reports about itself with the
// view of the cluster from this node.
package checks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

type answer = clusterquery.Answer[clusterquery.Node]

// Facts are the input of the checks.
type Facts struct {
	// Answers has the state of each node, this one first.
	Answers     []answer
	Differences []clusterquery.Difference
	// Agreeing has the IDs of the nodes that had the same configurations as this one in the last regular comparison.
	Agreeing  []string
	Clustered bool
	// Outsiders are the listed members that are not in the cluster.
	Outsiders []Outsider
	// SingleNodeWanted means that the settings ask for a cluster of one node.
	SingleNodeWanted bool
}

// Outsider is a listed member that is not in the cluster. If it is Refused, it runs with another key or cluster.
type Outsider struct {
	// ID is "" unless the member was in the cluster before. It then has one of the Answers, too.
	ID              string
	Address, Reason string
	Refused         bool
	// TooOld is set if its version is the reason for Refused.
	TooOld bool
}

// Report is the result of the checks.
type Report struct {
	Facts
	// Findings has the errors first.
	Findings []finding.Finding
	// Leader is nil if no responding node is the leader.
	Leader *clusterquery.Node
	// Voters has the IDs of the voting members, or with MySQL of all nodes. Responding is the number of those that respond,
	// Up of those that are up (see WhyNotUp), and Needed the quorum.
	Voters                 []string
	Responding, Up, Needed int

	removed []string // see IsRemoved
}

// Run runs all checks.
func Run(f Facts) *Report {
	r := &Report{Facts: f}
	r.findLeader()
	r.dropRemoved()
	r.countVoters()
	for i := range r.Answers {
		a := &r.Answers[i]
		if a.Err == nil {
			r.add(a.Member, ofNode(&a.Value)...)
		}
		if !r.Clustered && a.Value.DatabaseDown != "" {
			r.add(a.Member, notReady(&a.Value).New("", a.Value.DatabaseDown))
		}
		if stalls := r.Stalls(a.ID); stalls > 0 {
			r.add(a.Member, finding.Unstable.New(a.Name, stalls))
		}
	}
	if r.Clustered {
		r.checkMembers()
		r.checkOutliers()
		r.checkClocks()
		r.checkTolerance()
		r.checkAgreement()
	}
	slices.SortStableFunc(r.Findings, func(a, b finding.Finding) int { return cmp.Compare(a.Severity, b.Severity) })
	return r
}

func (r *Report) add(on clusterquery.Member, list ...finding.Finding) {
	for _, f := range list {
		if !f.External {
			f.NodeID = on.ID
			if r.Clustered {
				f.Node = on.Name
			}
			if r.Clustered && on.NodeName != "" {
				f.NodeName = on.DisplayName()
			}
		}
		if !slices.ContainsFunc(r.Findings, func(known finding.Finding) bool { return known.Key() == f.Key() }) {
			r.Findings = append(r.Findings, f)
		}
	}
}

// Disk space is low if it is below both lowDiskPercent and lowDiskBytes, or below criticalDiskBytes.
const (
	lowDiskPercent    = 15
	lowDiskBytes      = 5 << 30
	criticalDiskBytes = 100 << 20
)

// DiskLow reports whether the disk of a node's data folder is nearly full.
func DiskLow(n *clusterquery.Node) bool {
	limit := max(criticalDiskBytes, min(lowDiskBytes, n.DiskTotal/100*lowDiskPercent))
	return n.DiskTotal > 0 && n.DiskFree < limit
}

// ofNode returns a node's own findings, and those that follow from the figures that every version reports.
func ofNode(n *clusterquery.Node) []finding.Finding {
	list := slices.Clone(n.Findings)
	if DiskLow(n) {
		f := finding.DiskLow.New("", finding.MiB(n.DiskFree))
		if n.DiskFree < criticalDiskBytes {
			f.Severity = finding.Error
		}
		list = append(list, f)
	}
	if n.Hold.Instances > 0 {
		list = append(list, finding.InstancesHeld.New("", n.Hold.Instances, time.UnixMilli(n.Hold.UntilMs)))
	}
	if n.CertProblem != "" {
		list = append(list, finding.CertificateUnusable.New("", n.CertProblem))
	}
	switch until := time.UnixMilli(n.CertUntilMs); {
	case n.CertDue && n.CertUntilMs <= n.NowMs:
		list = append(list, finding.CertificateExpired.New("", until))
	case n.CertDue:
		list = append(list, finding.CertificateExpires.New("", until))
	}
	return list
}

// Passed returns the checks without a finding. Their texts name the nodes that weren't checked.
func (r *Report) Passed() []finding.Passed {
	here := &r.Answers[0].Value
	free, until := here.DiskFree, here.CertUntilMs
	var unchecked []string
	for i := range r.Answers {
		a := &r.Answers[i]
		if a.Err != nil {
			unchecked = append(unchecked, a.DisplayName())
			continue
		}
		free = min(free, a.Value.DiskFree)
		until = min(until, cmp.Or(a.Value.CertUntilMs, until))
	}
	var list []finding.Passed
	pass := func(check, text string) {
		if slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.Check == check }) {
			return
		}
		skipped := unchecked
		switch check {
		case finding.CheckVersions:
			skipped = slices.Concat(unchecked, r.unmet())
		case finding.CheckConsistency:
			skipped = slices.Concat(unchecked, r.uncompared())
		}
		skipped = slices.Compact(slices.Sorted(slices.Values(skipped)))
		if len(skipped) > 0 {
			text += finding.NotCheckedOn + strings.Join(skipped, ", ") + ")"
		}
		list = append(list, finding.Passed{Check: check, Text: text})
	}
	pass(finding.CheckCluster, r.tolerance())
	if r.Clustered {
		pass(finding.CheckVersions, "all nodes run version "+here.Version)
		pass(finding.CheckClocks, "the nodes are in sync")
		pass(finding.CheckConsistency, r.agreement())
	}
	pass(finding.CheckInstances, "no mass failure")
	if free > 0 {
		pass(finding.CheckDisk, fmt.Sprintf("at least %.1f GiB free", float64(free)/(1<<30)))
	} else {
		pass(finding.CheckDisk, "free space "+finding.NotChecked)
	}
	if until > 0 {
		pass(finding.CheckCertificate, "valid until "+time.UnixMilli(until).UTC().Format(time.DateOnly)+" on the nodes")
	}
	for _, p := range here.Passed {
		pass(p.Check, p.Text)
	}
	return list
}

// Own returns the findings that this node logs and counts in its metrics: all except those about other nodes that
// respond, and so report them themselves.
func (r *Report) Own() []finding.Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f finding.Finding) bool {
		isOther := f.NodeID != r.Answers[0].ID && r.Responds(f.NodeID)
		return isOther && f.ID != finding.Differs.ID // each of two nodes finds this about the other
	})
}
