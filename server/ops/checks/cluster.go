package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// maxLag is the number of log entries that a node may lag behind before it needs attention.
const maxLag = 1000

// Responds reports whether the node with this ID has answered.
func (r *Report) Responds(id string) bool {
	return slices.ContainsFunc(r.Answers, func(a answer) bool { return a.ID == id && a.Err == nil })
}

// IsRefused reports whether the node with this ID runs, but has another key or cluster, or is too old.
func (r *Report) IsRefused(id string) bool {
	return slices.ContainsFunc(r.Outsiders, func(o Outsider) bool { return o.ID == id && o.Refused })
}

// Lag returns how many log entries a node is behind the leader.
func (r *Report) Lag(n *clusterquery.Node) uint64 {
	if r.Leader == nil || n.AppliedIndex >= r.Leader.CommitIndex {
		return 0
	}
	return r.Leader.CommitIndex - n.AppliedIndex
}

// UnknownVoters returns the IDs of the voters that are not known as members.
func (r *Report) UnknownVoters() []string {
	return slices.DeleteFunc(slices.Clone(r.Voters), func(id string) bool {
		return slices.ContainsFunc(r.Answers, func(a answer) bool { return a.ID == id })
	})
}

// unmet returns the IDs of the voters and the addresses of the listed members that this node has never met.
func (r *Report) unmet() []string {
	names := r.UnknownVoters()
	for _, o := range r.Outsiders {
		if o.ID == "" {
			names = append(names, o.Address)
		}
	}
	return names
}

func (r *Report) usesRaft() bool { return r.Clustered && r.Answers[0].Value.Database == "" }

func (r *Report) findLeader() {
	for i := range r.Answers {
		a := &r.Answers[i]
		leads := r.Clustered && a.Err == nil && a.Value.Leader
		if leads && (r.Leader == nil || a.Value.Term > r.Leader.Term) {
			r.Leader = &a.Value
		}
	}
}

func (r *Report) countVoters() {
	for i := range r.Answers {
		r.Voters = append(r.Voters, r.Answers[i].ID)
	}
	if r.usesRaft() {
		r.Voters = r.Answers[0].Value.Voters
		if r.Leader != nil && len(r.Leader.Voters) > 0 {
			r.Voters = r.Leader.Voters
		}
	}
	r.Needed = r.Count().Needed()
	for _, id := range r.Voters {
		if r.Responds(id) {
			r.Responding++
		}
		if r.IsUp(id) {
			r.Up++
		}
	}
}

// checkMembers adds a finding for each member that isn't working, unless another finding is about its address.
func (r *Report) checkMembers() {
	add := func(m clusterquery.Member, kind finding.Kind, args ...any) {
		if !slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.Subject == m.Name && !f.External }) {
			r.add(m, kind.New(m.Name, args...))
		}
	}
	for _, o := range r.Outsiders {
		kind := finding.NotJoined
		if o.TooOld {
			kind = finding.TooOld
		} else if o.Refused {
			kind = finding.Refused
		}
		add(clusterquery.Member{ID: o.ID, Name: o.Address}, kind, o.Reason)
	}
	for i := range r.Answers {
		switch a := &r.Answers[i]; {
		case a.Err != nil && r.Responding < r.Needed && r.hasNewNodeAt(a.Name):
			add(a.Member, finding.Emptied)
		case a.Err != nil:
			add(a.Member, finding.Unreachable)
		case a.Value.NotReady != "":
			if r.Responding >= r.Needed || len(r.Voters) == 0 { // otherwise, the lost quorum is the finding
				add(a.Member, notReady(&a.Value), a.Value.NotReady)
			}
		case r.Lag(&a.Value) >= maxLag:
			add(a.Member, finding.Lags, r.Lag(&a.Value))
		}
	}
	for _, id := range r.UnknownVoters() {
		add(clusterquery.Member{ID: id, Name: id}, finding.Unreachable)
	}
}

// notReady returns the kind of finding for a node that isn't ready. The finding is an error if the node is read-only or its database is
// down, but not if the node is just starting.
func notReady(n *clusterquery.Node) finding.Kind {
	kind := finding.NotReady
	if n.ReadOnly || n.DatabaseDown != "" {
		kind.Severity = finding.Error
	}
	return kind
}

// hasNewNodeAt reports whether a node that has not joined yet responds at an address.
func (r *Report) hasNewNodeAt(name string) bool {
	return slices.ContainsFunc(r.Answers, func(a answer) bool { return a.Name == name && a.Err == nil && len(a.Value.Voters) == 0 })
}

func (r *Report) checkTolerance() {
	var whole clusterquery.Member
	enough := 2
	if r.usesRaft() {
		enough = 3
	}
	members := len(r.Answers)
	if r.IsRemoved(r.Answers[0].ID) {
		members--
	}
	for _, o := range r.Outsiders {
		if o.ID == "" {
			members++
		}
	}
	members = max(members, len(r.Voters))
	switch {
	case len(r.Voters) == 0, r.Count().Tolerance() > 0: // without voters, the node is still joining
	case r.Responding < r.Needed:
		r.add(whole, finding.NoQuorum.New("", r.Up, len(r.Voters)))
	case !r.acceptsWrites(): // each node has a finding with the reason
	case members >= enough:
		r.add(whole, finding.AtRisk.New(""))
	case members > 1 || !r.SingleNodeWanted:
		r.add(whole, finding.TooFewNodes.New("", enough))
	}
}

// checkAgreement checks that all nodes have the same version and configurations.
func (r *Report) checkAgreement() {
	var versions []string
	for i := range r.Answers {
		if a := &r.Answers[i]; a.Err == nil && !slices.Contains(versions, a.Value.Version) {
			versions = append(versions, a.Value.Version)
		}
	}
	if len(versions) > 1 {
		r.add(clusterquery.Member{}, finding.MixedVersions.New("", strings.Join(versions, ", ")))
	}
	for _, d := range r.Differences {
		if d.Sure {
			r.add(d.Member, finding.Damaged.New("", d.Revision))
		} else {
			r.add(d.Member, finding.Differs.New("", d.Revision, r.Answers[0].DisplayName()))
		}
	}
	if len(r.Differences) > 0 {
		return
	}
	// Compare the checksums that the nodes have just sent, too, because they may be newer than the last periodic comparison.
	here := &r.Answers[0]
	for i := range r.Answers {
		a := &r.Answers[i]
		revision, same, found := here.Value.Sums.Compare(a.Value.Sums)
		if r.usesRaft() && isCurrent(a) && found && !same {
			r.add(a.Member, finding.Differs.New("", revision, here.DisplayName()))
		}
	}
}

// isCurrent reports whether a node has answered and is ready, which implies that it receives changes.
func isCurrent(a *answer) bool { return a.Err == nil && a.Value.NotReady == "" }

// uncompared returns the names of the nodes for which it couldn't be confirmed that they have the same configurations as this node.
func (r *Report) uncompared() (names []string) {
	for i := range r.Answers {
		a := &r.Answers[i]
		_, same, found := r.Answers[0].Value.Sums.Compare(a.Value.Sums)
		if !found { // During a write, the nodes may have no revision in common. Use the last periodic comparison then.
			same = slices.Contains(r.Agreeing, a.ID)
		}
		if !isCurrent(a) || !same {
			names = append(names, a.DisplayName())
		}
	}
	return names
}

// agreement returns the report's text for the case that no node's configurations were found to differ. If some nodes couldn't
// be compared, the text says so.
func (r *Report) agreement() string {
	switch compared := len(r.Answers) - len(r.uncompared()); {
	case len(r.Answers) == 1:
		return "there is no other node to compare with"
	case compared < 2:
		return finding.NotChecked + ": no other node could be compared with this one"
	case compared < len(r.Answers):
		return fmt.Sprintf("%d of %d nodes were compared, and have the same configurations", compared, len(r.Answers))
	}
	return "all nodes have the same configurations"
}

// tolerance describes a cluster without findings.
func (r *Report) tolerance() string {
	switch {
	case !r.Clustered:
		return "standalone server"
	case !r.usesRaft():
		return fmt.Sprintf("all %d members are up", r.Up)
	}
	return r.Count().Summary()
}
