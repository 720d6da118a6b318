package backup

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// The states that only rows of a restore have.
const (
	StateDeleted   = "deleted"
	StateWithdrawn = "withdrawn"
	StateKept      = "kept"
	StateSkipped   = "skipped"
)

// RestoreRow is a difference between the server and a backup.
type RestoreRow struct {
	State  string `json:"state" enum:"new,replaced,deleted,withdrawn,kept,skipped,refused"`
	Kind   Kind   `json:"kind" doc:"kind of row in an archive"`
	Name   string `json:"name"`
	Reason string `json:"reason,omitempty" doc:"why the row is kept, skipped or refused, or what follows from it"`
}

// RestoreReport is the preview or the result of a restore.
type RestoreReport struct {
	ID        string       `json:"id" doc:"differs if the changes do"`
	MadeMs    int64        `json:"madeMs" doc:"time of the backup"`
	Revision  uint64       `json:"revision" doc:"revision of the backup"`
	Stale     bool         `json:"stale,omitempty" doc:"whether the backup was taken during an outage, and may be out of date"`
	Namespace string       `json:"namespace,omitempty" doc:"ID of the only namespace that is restored"`
	History   int          `json:"history" doc:"number of versions that are added to the history"`
	Rows      []RestoreRow `json:"rows"`
	Kinds     []KindReport `json:"kinds" doc:"the rows of the backup by kind"`
	// Policies lists the policies that differ, also those that stay.
	Policies []PolicyDifference `json:"policies,omitempty" doc:"policies that differ between the server and the backup"`
	// Accounts is AccountsKept if Rows only names the accounts that differ.
	Accounts AccountRule `json:"accounts" enum:"kept,requested,emptyServer,olderServer" doc:"why the server gets the backup's accounts, or kept"`
	// OtherMasterKey is set if the operator's saved key won't open the next backups.
	OtherMasterKey string `json:"otherMasterKey,omitempty" doc:"ID of the master key that later backups need, if it doesn't stem from that of this backup"`
	// Unfinished is the state before the restore.
	Unfinished bool `json:"unfinished,omitempty" doc:"whether an earlier restore has not finished, and this one takes its place"`
	// Waiting is the state before a preview, and after a restore.
	Waiting bool `json:"waiting,omitempty" doc:"whether the server refuses clients, because it waits for a restore"`
	// Doubting is like Waiting, for a server that found its backups after it had begun to serve.
	Doubting bool `json:"doubting,omitempty" doc:"whether the server reports no configuration as missing until it is restored"`
	// SkipsApproval lists the namespaces whose configurations change without the approval that they require.
	SkipsApproval []string `json:"skipsApproval,omitempty" doc:"namespaces that change without the approval or rollout that they require"`
}

// KindReport counts the rows of one kind in a backup.
type KindReport struct {
	Kind     Kind  `json:"kind"`
	New      int64 `json:"new"`
	Same     int64 `json:"same"`
	Replaced int64 `json:"replaced"`
	Refused  int64 `json:"refused"`
	Kept     int64 `json:"kept,omitempty" doc:"accounts that differ and are left alone"`
	Archive  Count `json:"archive" doc:"the rows in the backup; zero in a preview"`
	Server   Count `json:"server" doc:"the rows on the server after the restore; zero in a preview"`
}

// kind returns the counts of a kind, which are valid until the next call.
func (r *RestoreReport) kind(k Kind) *KindReport {
	i, found := slices.BinarySearchFunc(r.Kinds, k, func(x KindReport, k Kind) int { return slices.Index(Kinds, x.Kind) - slices.Index(Kinds, k) })
	if !found {
		r.Kinds = slices.Insert(r.Kinds, i, KindReport{Kind: k})
	}
	return &r.Kinds[i]
}

func (k *KindReport) count(state string) {
	if (RestoreRow{Kind: k.Kind, State: state}).IsLeftAlone() {
		k.Kept++
		return
	}
	switch state {
	case StateNew:
		k.New++
	case StateReplaced:
		k.Replaced++
	case StateRefused:
		k.Refused++
	default:
		k.Same++
	}
}

// step is the plan for one row of the backup or of the server.
type step struct {
	RestoreRow
	row       journal.Change
	id        rowID
	namespace string
	// before is the digest of the server's row, zero if there is none.
	before Digest
	// first means that the row is deleted before any other is written.
	first bool
	// keepsTag means that the configuration gets the tag secret, which it lacks in the backup.
	keepsTag bool
	// policies are the policies of the row that differ. merged, unless it is nil, is the row to write instead.
	policies []PolicyDifference
	merged   journal.Change
}

// rowID identifies the rows that a restore can delete. It may be ambiguous for others.
type rowID struct {
	kind Kind
	key  config.Key
	name string
}

func newStep(c journal.Change) *step {
	kind, _ := rowOf(c)
	s := &step{RestoreRow: RestoreRow{Kind: kind, Name: nameOf(c)}, row: c}
	s.id = rowID{kind: kind, name: s.Name}
	switch c := c.(type) {
	case config.EntryChange:
		s.id.key, s.namespace = c.After.Key, c.After.Key.Namespace
	case config.GrayChange:
		s.id.key, s.namespace, s.Name = c.After.Key, c.After.Key.Namespace, fmt.Sprintf("%s (%s)", c.After.Key, c.After.Name)
	case config.CapacityChange:
		if s.namespace = c.After.Namespace; c.After.Group != "" { // only the default namespace has quotas per group
			s.namespace = resource.DefaultNamespace
		}
	case namespace.Change:
		s.namespace = c.After.ID
	case ApprovalRow:
		s.namespace = c.Namespace
	case RolloutDefaultRow:
		s.namespace = c.Namespace
	case AccessRow:
		s.namespace = c.Namespace
	case StageRow:
		s.namespace = c.Namespace
	case KeptRow:
		s.namespace = c.Target.Namespace
	case RequestRow:
		s.namespace = c.Request.Namespace
	case ProductionRow:
		s.namespace = c.Namespace
	case naming.InstanceChange:
		s.namespace = c.After.Key.Namespace
	case naming.ServiceChange:
		s.namespace = c.After.Key.Namespace
	case naming.ClusterChange:
		s.namespace = c.After.Key.Namespace
	case naming.OverrideChange:
		s.namespace = c.After.Key.Namespace
	case FactorPolicyRow:
		s.id.name = "" // there is only one
	case TokenRow:
		s.id.name = c.After.ID
	case PermissionRow:
		s.id.name = fmt.Sprintf("%q", []string{c.Role, c.Resource, c.Action})
	}
	return s
}

func (s *step) isConfig() bool { return s.Kind == Configs || s.Kind == Grays }

func (s *step) changes() bool {
	return s.State != StateSame && s.State != StateKept && s.State != StateSkipped
}

// findNamespace returns the ID of a namespace of the backup, given its ID or its name there or on the server.
func (r *restore) findNamespace(text string) (string, error) {
	ids, named := map[string]bool{resource.DefaultNamespace: true}, map[string]bool{}
	err := r.scan(PhaseComparing, func(list []*step) error {
		for _, s := range list {
			ids[s.namespace] = true
			for _, c := range []journal.Change{s.row, r.existing(s)} {
				if n, ok := c.(namespace.Change); ok && strings.TrimSpace(n.After.Name) == text {
					named[s.namespace] = true
				}
			}
		}
		return nil
	})
	switch all := slices.Sorted(maps.Keys(named)); {
	case err != nil || ids[text]:
		return text, err
	case len(all) == 0 || r.cfg.Namespaces.Created(text):
		return "", fault.New(fault.NotFound, "the backup has no namespace %.128q", text)
	case len(all) > 1:
		return "", fault.New(fault.Invalid, "%d namespaces have the name %q; use one of their IDs: %s", len(all), text, strings.Join(all, ", "))
	default:
		return all[0], nil
	}
}

// plan compares the backup with the server and completes the report.
func (r *restore) plan() error {
	r.names = make(map[string]string)
	err := r.scan(PhaseComparing, func(list []*step) error {
		for _, s := range list { // before the comparison, so that no change in between is missed
			s.before = r.digest(s)
			r.mergePolicies(s)
			r.noteNamespace(s)
		}
		results, err := r.compare(list, false)
		for i, result := range results {
			s := list[i]
			s.State, s.Reason = result.State, result.Reason
			r.steps = append(r.steps, s)
			if s.State != StateRefused && r.keepsPolicies(s) {
				s.State, s.Reason = StateKept, keptPolicy
			}
			if s.State != StateRefused && s.keepsTag {
				if s.Reason = "a restore never removes the tag " + config.TagSecret; s.State == StateSame {
					s.State = StateKept
				}
			}
			if s.State != StateSame && r.keepsAccount(s) {
				s.State, s.Reason = r.describeKeptAccount(s)
			}
			r.report.kind(s.Kind).count(s.State)
			s.row = nil // the contents are read again for writing
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := r.planHistory(); err != nil {
		return err
	}
	if err := r.planRequests(); err != nil {
		return err
	}
	if err := r.planExtras(); err != nil {
		return err
	}
	if master := r.upload.unpacked.master; master != "" && r.cfg.OtherMaster != nil {
		r.report.OtherMasterKey = r.cfg.OtherMaster(master)
	}
	id := sha256.New()
	fmt.Fprintln(id, r.report.MadeMs, r.report.Revision)
	for _, s := range slices.Concat(r.steps, r.requests, r.extras) {
		if s.State != StateSame {
			r.report.Rows = append(r.report.Rows, s.RestoreRow)
		}
		r.report.Policies = append(r.report.Policies, s.policies...)
		if !s.changes() {
			continue
		}
		fmt.Fprintln(id, s.State, s.id, s.before, s.policies)
		if r.total++; s.isConfig() && r.cfg.Requests.Protects(s.namespace) && !slices.Contains(r.report.SkipsApproval, s.namespace) {
			r.report.SkipsApproval = append(r.report.SkipsApproval, s.namespace)
		}
	}
	r.report.ID = fmt.Sprintf("%.12x", id.Sum(nil))
	slices.SortStableFunc(r.report.Policies, func(a, b PolicyDifference) int { return cmp.Compare(a.Scope, b.Scope) })
	r.reportLeftOut()
	r.reportEmptiedNamespaces()
	return nil
}

// noteNamespace adds the namespace of a row of the backup to r.names.
func (r *restore) noteNamespace(s *step) {
	if n, ok := s.row.(namespace.Change); ok {
		r.names[s.namespace] = cmp.Or(n.After.Name, s.namespace)
	} else if _, isKnown := r.names[s.namespace]; !isKnown && s.namespace != "" {
		r.names[s.namespace] = ""
	}
}

// reportEmptiedNamespaces lists the namespaces that disappear, because they exist only through configurations that are deleted.
func (r *restore) reportEmptiedNamespaces() {
	emptied, used := make(map[string]bool), make(map[string]bool)
	for _, s := range slices.Concat(r.steps, r.extras) {
		switch {
		case s.isConfig() && s.State == StateDeleted:
			emptied[s.namespace] = true
		case s.isConfig(), s.Kind == Namespaces, s.Kind == Instances, s.Kind == Services:
			used[s.namespace] = true
		}
	}
	for _, id := range slices.Sorted(maps.Keys(emptied)) {
		if services, _ := r.cfg.Naming.Queries.CountIn(id); services > 0 || used[id] || r.cfg.Namespaces.Created(id) {
			continue
		}
		const reason = "it was never created, and exists only while it has configurations or services"
		r.report.Rows = append(r.report.Rows, RestoreRow{State: StateDeleted, Kind: Namespaces, Name: id, Reason: reason})
	}
}

// planExtras decides about the server's rows that the backup doesn't have.
func (r *restore) planExtras() error {
	archived, doomed := make(map[rowID]bool), make(map[config.Key]*step)
	for _, s := range r.steps {
		archived[s.id] = true
	}
	_, err := r.cfg.Read(r.ctx, func(c journal.Change) {
		if groupOf(c) == ofHistory {
			return
		}
		s := newStep(cmp.Or(settingOf(c, nil), c))
		if s.Kind != "" && s.Kind != RootKeys && r.covers(s) && !archived[s.id] {
			r.extras = append(r.extras, s)
		}
	})
	r.planExtraMarks(archived)
	slices.SortStableFunc(r.extras, func(a, b *step) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	for _, s := range r.extras {
		if s.State == "" && isPolicy(s.row) {
			s.before = r.digest(s)
			r.planExtraPolicy(s)
		} else if s.State == "" {
			s.State, s.Reason = r.stateOfExtraRow(s, archived)
			s.before, s.first = r.digest(s), s.State == StateWithdrawn // so that no schedule fires meanwhile
		}
		if s.Kind == Configs {
			doomed[s.id.key] = s
		}
	}
	for _, s := range r.steps { // a configuration is deleted with its canaries, so they must be written after that
		if formal := doomed[s.id.key]; formal != nil && s.State != StateRefused {
			formal.first, s.State, s.before = true, StateNew, Digest{}
		}
	}
	return err
}

// stateOfExtraRow returns what a restore does with an existing row that the backup doesn't have and, if it is kept, why.
func (r *restore) stateOfExtraRow(s *step, archived map[rowID]bool) (state, reason string) {
	if r.keepsAccount(s) {
		return StateKept, onlyOnServer
	}
	by := r.ticket.by
	switch s.Kind {
	case Configs, Grays, Rules:
		if s.isConfig() && resource.CheckKey(s.id.key) != nil {
			return StateKept, "its name is invalid, so it is read-only"
		}
		if r.isOfRollout(s.row) {
			return StateDeleted, "this stops its rollout"
		}
		return StateDeleted, ""
	case Requests:
		return r.stateOfOwnRequest(s.row.(RequestRow).Request)
	case Users, Permissions, Tokens:
		switch {
		case by == nil:
			return StateKept, "deleting it needs an administrator's login"
		case s.Kind == Users && s.Name == by.Name,
			s.Kind == Tokens && by.Token != nil && (s.id.name == by.Token.ID || slices.Contains(by.Token.Parents, s.id.name)):
			return StateKept, "this restore runs with it"
		}
		return StateDeleted, ""
	case Factors:
		if by != nil && s.Name != by.Name && !archived[rowID{kind: Users, name: s.Name}] {
			return StateDeleted, "" // with its user
		}
		return StateKept, "a restore never removes a second factor"
	case Stages, KeptValues:
		return StateKept, "it changes no configuration"
	case Namespaces, Targets:
		return StateKept, "a restore deletes no created namespaces or notification targets"
	}
	return StateKept, "running services may depend on it"
}
