package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Outcomes says what became of changes, and which change is the likely cause of an incident. It derives both from the
// history, the timeline, and what the nodes know of their clients.
type Outcomes struct{ d *Deps }

// PhaseSuperseded means that a later version exists, which may still include the change. Only outcomes use this phase.
const PhaseSuperseded Phase = "superseded"

// ChangeHealth is the health of the applications that use a change.
type ChangeHealth string

// The values of ChangeHealth. It is "" if there is nothing to say: the change has no clients, is no longer current and
// caused no incident, or is a canary that hasn't failed.
const (
	HealthPassed     ChangeHealth = "healthy"
	HealthNotChecked ChangeHealth = "notChecked"
	HealthChecking   ChangeHealth = "checking"
	HealthUnknown    ChangeHealth = "unknown"
	// HealthDegraded means that a service that uses the file fails, and the change is not the likely cause. Only the API
	// shows it.
	HealthDegraded ChangeHealth = "degraded"
	HealthFailed   ChangeHealth = "failed"
)

// healthOrder lists the values of ChangeHealth from best to worst. A change of several files gets the worst of their
// values.
var healthOrder = []ChangeHealth{"", HealthNotChecked, HealthPassed, HealthChecking, HealthUnknown, HealthDegraded, HealthFailed}

// ChangeStart says whether a running process has started with a change, and so has tested the values that are read only once.
type ChangeStart string

// The values of ChangeStart. It is "" if the change has no clients, is no longer current, or is a deletion.
const (
	StartSeen   ChangeStart = "started"
	StartNotYet ChangeStart = "notYet"
	// StartUnknown means that a client polls or has reconnected since the change, that a reader which doesn't subscribe has read
	// it, or that a node did not respond.
	StartUnknown ChangeStart = "unknown"
)

// startOrder ranks the values of ChangeStart. If the files of a change have different values, the change gets the one that comes
// last here.
var startOrder = []ChangeStart{"", StartSeen, StartUnknown, StartNotYet}

// Outcome is what became of a change. Its Phase is PhaseUnknown if the caller may not view it, or its history has expired.
type Outcome struct {
	// Last is the newest history row of the change: a rollout has one for each step. Its NID can be 0.
	Last  Version
	Phase Phase
	// Files is the number of configurations in the change.
	Files int
	// Of the Clients that should have the change, Received have it, and Lost were served it and have disconnected. Clients
	// also includes those that an earlier change has lost; see Clients.Lost. OnCanary get a canary instead.
	// All are 0 once the change is no longer current.
	Clients, Received, Lost, OnCanary int
	// Missing are the nodes that did not respond. Their clients are not counted.
	Missing []clusterquery.MissingNode
	Start   ChangeStart
	// Left is Loss.Left. These clients aren't among the Clients.
	Left int
	// Readers are the applications that have read a file of a current change in the last 30 days, and don't subscribe to it.
	// Of a file with clients, it has only the running applications that may lack the change. MayHaveReaders is Readers.MayLackSome
	// for the files without clients.
	Readers        []Reader
	MayHaveReaders bool

	// HasInstances means that a service uses a file of the change, or that an instance is registered in the file's namespace.
	// Otherwise there is nothing that could be checked.
	HasInstances bool

	Health ChangeHealth
	// Checked counts the instances that passed a check after the change, and Unchecked the services without any.
	Checked, Unchecked int
	// Failure explains HealthFailed or HealthDegraded. It is nil if only Lost or a rollout shows the failure.
	Failure *Failure
	// Failures has one for each service that failed in the same way, including Failure.
	Failures Story
	// SuspectOf is an ongoing failure of a service that this change may have caused, or nil if there is none. Only
	// failures for which no change has been identified as the likely cause count.
	SuspectOf *Failure
	// FailedEarlier is the newest earlier version of the file that has caused a failure that hasn't ended, or nil. It is
	// set only for a current change.
	FailedEarlier *Version
	// UndoConflicts means that the change can't be undone, because later edits conflict with the undo. It is computed only
	// if the change has caused a failure or is suspected of one.
	UndoConflicts bool
	// DeletesUsedFile means that undoing the change would delete a file that a running process has started with. For a failed
	// change, it is enough that a process may have started with the file.
	DeletesUsedFile bool
	// Undo is the change that took this one back, or that ended its canary.
	Undo *Version
	// Promoted has the changes that carried this one to other stages.
	Promoted []Version
}

// Failure is an incident or, if Early is set, failing instances that are no incident yet.
type Failure struct {
	timeline.Incident
	Early bool
	// App is the only application that provides the service, or "".
	App string
}

// HasRecovered reports whether the service is healthy again.
func (f *Failure) HasRecovered() bool { return f.EndMs != 0 && !f.Dismissed && !f.Expired }

// CanBeUndone reports whether any part of the change may still be in effect.
func (x *Outcome) CanBeUndone() bool { return (&Progress{Phase: x.Phase}).CanBeUndone() }

// IsCurrent reports whether clients are served the change.
func (x *Outcome) IsCurrent() bool {
	return x.CanBeUndone() && x.Phase != PhaseSuperseded
}

// IsBroken reports whether the change has caused a failure that hasn't ended.
func (x *Outcome) IsBroken() bool {
	return x.Health == HealthFailed && (x.Failure == nil || x.Failure.EndMs == 0)
}

// IsSuspect reports whether the change may have done harm, although that isn't established. Either it is a possible cause
// of an ongoing failure, or clients disconnected after it while its Health isn't HealthFailed.
func (x *Outcome) IsSuspect() bool {
	return x.SuspectOf != nil || x.Lost > 0 && x.Health != HealthFailed
}

// MaxOutcomes is the most changes that OfIDs takes.
const MaxOutcomes = 100

// Of returns the outcome of each change. A change has one history row for each of its configurations, from any of its stages.
func (o Outcomes) Of(ctx context.Context, c Caller, changes [][]Version) ([]Outcome, error) {
	b := o.newBatch(c)
	parts := make([]changeFiles, len(changes))
	for i, files := range changes {
		var err error
		if parts[i], err = b.readFiles(ctx, files); err != nil {
			return nil, err
		}
	}
	b.effects = o.d.Nodes.Effects(ctx, keysOfChanges(parts))
	for i := range parts {
		if err := b.readUsedFiles(ctx, &parts[i]); err != nil {
			return nil, err
		}
	}
	return b.outcomes(ctx, parts)
}

// maxRead limits the history rows of one call of OfIDs.
const maxRead = 5000

// OfIDs is like Of for the IDs of history rows. With wholeSets, a row stands for all rows of its change set, up to
// maxRead rows in all.
func (o Outcomes) OfIDs(ctx context.Context, c Caller, nids []int64, wholeSets bool) ([]Outcome, error) {
	if err := Configs(o).RequireSome(c, auth.View, ""); err != nil {
		return nil, err
	}
	if len(nids) > MaxOutcomes {
		return nil, fault.New(fault.Invalid, "%d changes requested at once, the limit is %d", len(nids), MaxOutcomes)
	}
	changes := make([][]Version, len(nids))
	read := 0
	for i, nid := range nids {
		rows, err := o.d.Configs.Queries.HistoryAfter(ctx, nid-1, 1) // unlike HistoryRow, it reads no content
		if err != nil {
			return nil, err
		}
		if len(rows) == 0 || rows[0].NID != nid || !c.views(rows[0].Key) {
			continue
		}
		files := []config.Version{rows[0].Version()}
		if wholeSets && files[0].Set != "" {
			files, err = o.d.Configs.Versions.SetOf(ctx, &files[0])
		}
		if err != nil {
			return nil, err
		}
		read += len(files)
		if read > maxRead {
			return nil, fault.New(fault.Invalid, "these changes have more than %d configurations; request fewer at once", maxRead)
		}
		changes[i] = withoutImplied(summariesOf(c, files))
	}
	return o.Of(ctx, c, changes)
}

// OfLast returns the outcome of the last change of a configuration, or a NotFound fault if it has no history.
func (o Outcomes) OfLast(ctx context.Context, c Caller, k config.Key) (Outcome, error) {
	rows, err := Configs(o).Versions(ctx, c, k, 0, 1)
	if err != nil {
		return Outcome{}, err
	}
	if len(rows) == 0 {
		return Outcome{}, config.NotFound(k)
	}
	list, err := o.Of(ctx, c, [][]Version{withoutImplied(rows)[:1]})
	if err != nil {
		return Outcome{}, err
	}
	return list[0], nil
}

// Current returns the last change of each configuration for Of. It is taken from memory, so it has no NID.
func (o Outcomes) Current(c Caller, keys []config.Key) [][]Version {
	changes := make([][]Version, len(keys))
	for i, k := range keys {
		it := o.d.Configs.Item(k)
		if it == nil || !c.views(k) {
			continue
		}
		v := Version{Key: k, Op: config.OpUpdate}
		if e := it.Formal; e != nil {
			v.Revision, v.AtMs, v.User, v.IP = e.Revision, e.ModifiedMs, e.SrcUser, e.SrcIP
		}
		for _, g := range it.Grays {
			if g.Revision > v.Revision {
				v.GrayName, v.Revision, v.AtMs, v.User, v.IP = g.Name, g.Revision, g.ModifiedMs, g.SrcUser, g.SrcIP
			}
		}
		changes[i] = []Version{v}
	}
	return changes
}

// stored returns the fields of a version that identify it in the history.
func (v *Version) stored() config.Version {
	return config.Version{NID: v.NID, Key: v.Key, Revision: v.Revision, Op: v.Op, GrayName: v.GrayName, User: v.User, IP: v.IP, AtMs: v.AtMs, Note: v.Note}
}

// outcomeBatch reads everything at most once for all changes of a call.
type outcomeBatch struct {
	Outcomes
	c       Caller
	nowMs   int64
	readers map[config.Key]*historyReader
	// blamed caches the results of traceBlamed: the history of each change that is blamed for a failure or suspected of
	// one. The key is the ID of the change's history row.
	blamed map[int64]*fileTrace
	// These maps cache two answers for each change set: createsUsed says whether the set created a file that a running
	// process may have started with, and conflicts says whether later changes prevent undoing the set.
	createsUsed, conflicts map[string]bool
	// later has the stages after each namespace. It is nil until it is needed.
	later        map[string][]StageInfo
	viewsService func(naming.Key) bool
	// withInstances has the namespaces in which instances are registered. It is nil until it is needed.
	withInstances []string

	effects clusterquery.Effects
	// failures has those of the services that the caller may view, and failuresOfFile those of the services that use a file.
	failures       map[naming.Key][]*Failure
	failuresOfFile map[config.Key][]*Failure
}

func (o Outcomes) newBatch(c Caller) *outcomeBatch {
	b := &outcomeBatch{
		Outcomes: o, c: c, nowMs: clock.Millis(o.d.Clock),
		readers: make(map[config.Key]*historyReader), failuresOfFile: make(map[config.Key][]*Failure),
		blamed: make(map[int64]*fileTrace), createsUsed: make(map[string]bool), conflicts: make(map[string]bool),
	}
	b.viewsService = Activity(o).scope(c, ActivityQuery{}).hasService
	return b
}

func (b *outcomeBatch) history(k config.Key) *historyReader {
	if b.readers[k] == nil {
		b.readers[k] = Configs(b.Outcomes).readHistory(k)
	}
	return b.readers[k]
}

// outcomes returns an Outcome for each change in `parts`. It combines the history of the change's files with the nodes'
// client counts and the timeline's incidents.
func (b *outcomeBatch) outcomes(ctx context.Context, parts []changeFiles) ([]Outcome, error) {
	var all []*fileTrace
	for _, files := range parts {
		all = append(all, files.read...)
	}
	if err := b.readFailures(ctx, all); err != nil {
		return nil, err
	}
	list, clients := make([]Outcome, len(parts)), make([]changeClients, len(parts))
	for i, files := range parts {
		list[i].Phase = PhaseUnknown
		for _, f := range files.read {
			x, err := b.outcomeOf(ctx, f)
			if err != nil {
				return nil, err
			}
			list[i].add(&x)
			clients[i].add(&x, b.effects.Deliveries[f.last.Key])
		}
		for _, v := range files.unread {
			clients[i].unsubscribed = append(clients[i].unsubscribed, v.Key)
		}
		list[i].Files += len(files.unread)
		list[i].Failures = list[i].Failures.longestOfEach()
	}
	b.countClientsOnce(ctx, list, clients)
	b.addReaders(ctx, list, clients)
	return list, nil
}

func (b *outcomeBatch) outcomeOf(ctx context.Context, f *fileTrace) (Outcome, error) {
	x := Outcome{Last: summaryOf(b.c, &f.last), Phase: f.phase, Files: 1, Promoted: summariesOf(b.c, f.promoted)}
	if f.undo != nil {
		x.Undo = new(summaryOf(b.c, f.undo))
	}
	if x.IsCurrent() {
		b.addDelivery(ctx, &x)
		x.Start = b.startOf(f)
		x.HasInstances = b.hasInstances(f.last.Key)
		x.DeletesUsedFile = x.Start == StartSeen && isCreation(&f.last)
	}
	err := b.addHealth(ctx, &x, f)
	if err == nil && x.IsCurrent() {
		x.FailedEarlier, err = b.failedEarlier(ctx, &f.last)
	}
	isBlamed := x.Health == HealthFailed || x.IsSuspect()
	if err != nil || !isBlamed || !x.CanBeUndone() {
		return x, err
	}
	x.UndoConflicts, err = b.undoConflicts(ctx, &f.last)
	if err == nil && (x.IsBroken() || x.IsSuspect()) {
		x.DeletesUsedFile, err = b.createdUsedFile(ctx, f)
	}
	return x, err
}

// undoConflicts reports whether later changes prevent the undo of v, or of another file in its change set. It checks at most
// maxTraced files, and only those that the caller may undo.
func (b *outcomeBatch) undoConflicts(ctx context.Context, v *config.Version) (bool, error) {
	if conflicts, known := b.conflicts[v.Set]; known || v.NID == 0 {
		return conflicts, nil
	}
	configs := Configs(b.Outcomes)
	rows, err := b.d.Configs.Versions.OfSet(ctx, v.Set)
	if len(rows) == 0 {
		rows = []config.Version{*v}
	}
	rows = slices.DeleteFunc(rows, func(row config.Version) bool {
		return row.GrayName != "" || configs.isLatest(&row) || b.c.allowReversal(auth.OfConfig(row.Key)) != nil
	})
	conflicts := slices.ContainsFunc(rows[:min(len(rows), maxTraced)], func(row config.Version) bool {
		// Ignore an error, such as an expired version. The user sees it later, in the preview of the undo.
		step, _ := configs.undoStep(ctx, b.c, &row)
		return step.Conflict
	})
	if v.Set != "" {
		b.conflicts[v.Set] = conflicts
	}
	return conflicts, err
}

func isCreation(v *config.Version) bool { return v.Op == config.OpInsert && v.GrayName == "" }

// createdUsedFile reports whether a change, or one of its set, created a file that a running process may have started with.
func (b *outcomeBatch) createdUsedFile(ctx context.Context, f *fileTrace) (bool, error) {
	if uses, known := b.createsUsed[f.last.Set]; known {
		return uses, nil
	}
	rows, err := b.d.Configs.Versions.OfSet(ctx, f.last.Set)
	var created []config.Key
	for _, v := range append(rows, f.last) {
		if isCreation(&v) && !slices.Contains(created, v.Key) {
			created = append(created, v.Key)
		}
	}
	uses := false
	for _, d := range b.d.Nodes.Effects(ctx, created).Deliveries {
		starts := d.Starts[""]
		mayHaveStarted := starts.UnseenMs >= f.firstMs || len(d.Missing) > 0
		uses = uses || starts.Any || mayHaveStarted
	}
	if f.last.Set != "" {
		b.createsUsed[f.last.Set] = uses
	}
	return uses, err
}

// addDelivery counts the clients of a current change.
func (b *outcomeBatch) addDelivery(ctx context.Context, x *Outcome) {
	d := b.effects.Deliveries[x.Last.Key]
	own := d.Versions[x.Last.GrayName]
	x.Missing = d.Missing
	x.Received = own.InSync
	loss := Clients(b.Outcomes).Lost(ctx, b.c, x.Last.Key, d)
	x.Lost = loss.Since[x.Last.GrayName]
	x.Clients = own.Listeners + x.Lost
	if x.Last.GrayName != "" {
		return
	}
	x.Clients += loss.Earlier
	x.Left = loss.Left
	x.OnCanary = d.Total().Listeners - own.Listeners
	// Departures are counted from the last change of any version.
	if x.Last.AtMs/1000 < b.d.Configs.Item(x.Last.Key).ChangedMs()/1000 { // some databases store only seconds
		x.Lost, x.Left = 0, 0
	}
}

// startOf says whether any running process loaded the change f when it started. The change must still be in effect.
func (b *outcomeBatch) startOf(f *fileTrace) ChangeStart {
	d := b.effects.Deliveries[f.last.Key]
	starts, hasClients := d.Starts[f.last.GrayName]
	switch {
	case f.last.Op == config.OpDelete:
		return ""
	case starts.Any:
		return StartSeen
	case len(d.Missing) > 0 || starts.UnseenMs >= f.firstMs:
		return StartUnknown
	case hasClients:
		return StartNotYet
	}
	return ""
}

// phaseOrder ranks the phases. If the files of a change are in different phases, the whole change gets the phase that
// comes last in this list.
var phaseOrder = []Phase{PhaseUnknown, PhaseUndone, PhaseStopped, PhaseRolledBack, PhaseSuperseded, PhasePublished, PhaseCanary, PhaseRollingOut, PhasePaused}

// add merges the outcome of another file of the same change into x. Afterwards, x.Failures may list a service twice.
func (x *Outcome) add(other *Outcome) {
	if x.Files == 0 || slices.Index(phaseOrder, other.Phase) > slices.Index(phaseOrder, x.Phase) {
		x.Last, x.Phase, x.Undo = other.Last, other.Phase, other.Undo
	}
	isWorse := slices.Index(healthOrder, other.Health) > slices.Index(healthOrder, x.Health)
	if isWorse || other.IsBroken() && !x.IsBroken() {
		x.Health, x.Failure = other.Health, other.Failure
	}
	if isWorse {
		x.Failures = nil
	}
	if other.Health == x.Health {
		x.Failures = append(x.Failures, other.Failures...)
	}
	if slices.Index(startOrder, other.Start) > slices.Index(startOrder, x.Start) {
		x.Start = other.Start
	}
	x.Files++
	x.HasInstances = x.HasInstances || other.HasInstances
	x.SuspectOf = cmp.Or(x.SuspectOf, other.SuspectOf)
	x.FailedEarlier = cmp.Or(x.FailedEarlier, other.FailedEarlier)
	x.UndoConflicts = x.UndoConflicts || other.UndoConflicts
	x.DeletesUsedFile = x.DeletesUsedFile || other.DeletesUsedFile
	x.Clients += other.Clients
	x.Received += other.Received
	x.Lost += other.Lost
	x.Left = max(x.Left, other.Left) // the files may share their clients
	x.OnCanary += other.OnCanary
	x.Missing = clusterquery.JoinMissing(x.Missing, other.Missing)
	x.Checked = max(x.Checked, other.Checked) // the files may share their instances
	x.Unchecked = max(x.Unchecked, other.Unchecked)
	x.Promoted = append(x.Promoted, other.Promoted...)
	slices.SortStableFunc(x.Promoted, func(a, b Version) int { return cmp.Compare(a.AtMs, b.AtMs) })
}
