package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/incidents"
)

// maxCandidates is the number of history rows of a file that are considered for a failure.
const maxCandidates = 30

var errBlameDenied = fault.New(fault.Denied, "permission denied: finding a cause needs the permission v for everything")

// ChangesBefore returns the changes that reached the instances of each failure, newest first. The leader's recorder
// chooses the suspects among them, and stores its choice in the incident.
func (o Outcomes) ChangesBefore(ctx context.Context, c Caller, failures []incidents.Evidence) ([][]incidents.Change, error) {
	if !c.ViewsAll() {
		return nil, errBlameDenied
	}
	b := suspectFinder{o.newBatch(c), make(map[filePeriod][]suspect)}
	list := make([][]incidents.Change, len(failures))
	for n := range failures {
		var err error
		list[n], err = b.received(ctx, &failures[n])
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}

// Served returns those of `changes` whose content the server has offered to a client at `ip` ever since sinceMs, in all files of
// the change. It doesn't check that the client has fetched the content.
func (o Outcomes) Served(ctx context.Context, c Caller, changes []health.Blame, ip string, sinceMs int64) (list []health.Blame, _ error) {
	if !c.ViewsAll() {
		return nil, errBlameDenied
	}
	for _, change := range changes {
		v, err := o.blamedRow(ctx, &change)
		if err != nil {
			return nil, err
		}
		if v == nil || v.AtMs > sinceMs {
			continue
		}
		rows, err := o.d.Configs.Versions.OfSet(ctx, v.Set)
		if err != nil {
			return nil, err
		}
		served, err := o.servesAll(ctx, append(rows, *v), ip, sinceMs)
		if err != nil {
			return nil, err
		}
		if served {
			list = append(list, change)
		}
	}
	return list, nil
}

// Kept reports whether the values that a change has set are still in all its files, and the change wasn't undone. Later edits of
// other keys don't matter.
func (o Outcomes) Kept(ctx context.Context, c Caller, change health.Blame) (bool, error) {
	if !c.ViewsAll() {
		return false, errBlameDenied
	}
	v, err := o.blamedRow(ctx, &change)
	if v == nil {
		return false, err
	}
	rows, err := o.d.Configs.Versions.OfSet(ctx, v.Set)
	if err != nil {
		return false, err
	}
	b := o.newBatch(c)
	for _, row := range append(rows, *v) {
		f, err := b.trace(ctx, row)
		if err != nil || f.undo != nil || !o.hasValuesOf(ctx, c, &f.last) {
			return false, err
		}
	}
	return true, nil
}

// hasValuesOf reports whether the file's current content still contains the edits of the history row v. It tests this by
// applying the edits again, which must change nothing. It returns false if it can't tell, for example because a version
// has expired.
func (o Outcomes) hasValuesOf(ctx context.Context, c Caller, v *config.Version) bool {
	configs := Configs(o)
	if configs.isLatest(v) {
		return true
	}
	// A version that can't be read, for example because it has expired from the history, is nil and handled below.
	before, _ := configs.versionBefore(ctx, c, v)
	after, _ := configs.readVersion(ctx, c, o.d.Configs.Versions.At, v.Key, v.GrayName, v.Revision)
	if before == nil || after == nil || after.After == nil {
		return false
	}
	now := configs.stepTo(c, v.Key, v.GrayName, after, config.NoteRestore).Now
	if now == nil {
		return false
	}
	merged, ok := merge(*before.After, *after.After, now)
	return ok && diff.SameLines(merged.Content.clear(), now.Content.clear())
}

// Undone reports whether all files of a change were undone or rolled back, and all their clients are up to date. It is false if
// the files have no clients, or if the change's content was published again.
func (o Outcomes) Undone(ctx context.Context, c Caller, change health.Blame) (bool, error) {
	if !c.ViewsAll() {
		return false, errBlameDenied
	}
	v, err := o.blamedRow(ctx, &change)
	if v == nil {
		return false, err
	}
	rows, err := o.d.Configs.Versions.OfSet(ctx, v.Set)
	if err != nil {
		return false, err
	}
	b := o.newBatch(c)
	var keys []config.Key
	for _, row := range append(rows, *v) {
		if slices.Contains(keys, row.Key) {
			continue
		}
		f, err := b.trace(ctx, row)
		if err != nil || f.undo == nil {
			return false, err
		}
		keys = append(keys, row.Key)
	}
	isPublishedAgain, err := o.servesAll(ctx, []config.Version{*v}, "", b.nowMs)
	if err != nil || isPublishedAgain {
		return false, err
	}
	// Ignore nodes that don't respond: the clients of a node that is down reconnect to the other nodes, and are counted
	// there.
	counts, _ := o.d.Nodes.SyncCounts(ctx, keys)
	clients, received := 0, 0
	for _, n := range counts {
		clients += n.Listeners
		received += n.InSync
	}
	return clients > 0 && received == clients, nil
}

// servesAll reports whether a client at `ip` would now get the content of each history row in `rows`, and none of these files has
// changed after sinceMs. A row that deletes a file only requires that the file doesn't exist. A row that ends a canary is
// ignored.
func (o Outcomes) servesAll(ctx context.Context, rows []config.Version, ip string, sinceMs int64) (bool, error) {
	for _, v := range rows {
		it := o.d.Configs.Item(v.Key)
		switch {
		case v.Op == config.OpDelete && (it == nil || v.GrayName != ""):
			continue
		case v.Op == config.OpDelete || it == nil || it.ChangedMs() > sinceMs:
			return false, nil
		}
		stored, err := o.d.Configs.Versions.At(ctx, v.Key, v.GrayName, v.Revision)
		if stored == nil || stored.After == nil || stored.After.MD5 != it.MD5For(canary.Client{IP: ip}) {
			return false, err
		}
	}
	return true, nil
}

// suspectFinder finds the changes that may have caused failures. It caches them by file and period, because services that share a
// file often fail together.
type suspectFinder struct {
	*outcomeBatch
	known map[filePeriod][]suspect
}

type filePeriod struct {
	key          config.Key
	fromMs, toMs int64
}

// suspect is a change that was in effect at some time.
type suspect struct {
	health.Blame
	creates, isUndo bool
	// rule selects the clients of a canary.
	rule canary.Rule
}

// received returns the changes that reached the failing instances between the time when they were known to work and their
// failure, newest first. A change with several history rows, such as a rollout, is listed once, with its newest row.
func (b suspectFinder) received(ctx context.Context, e *incidents.Evidence) (list []incidents.Change, _ error) {
	sinceMs := e.RunningMs
	if e.GoodStartMs != 0 {
		sinceMs = min(sinceMs, e.GoodStartMs)
	}
	for _, use := range Activity(b.Outcomes).usesAt(e.Service, e.FailedMs) {
		if it := b.d.Configs.Item(use.Key); it != nil && it.Formal != nil && it.ChangedMs() <= sinceMs {
			continue
		}
		suspects, err := b.inEffect(ctx, filePeriod{use.Key, sinceMs + 1, e.FailedMs})
		if err != nil {
			return nil, err
		}
		for n, s := range suspects {
			wasPushed := s.AtMs > e.RunningMs && s.AtMs >= use.FromMs
			isUsed := use.UntilMs == 0 || s.AtMs <= use.UntilMs
			hasEvidence := wasPushed || !s.creates
			if isUsed && hasEvidence && b.reaches(&s, e) {
				s.AtMs = s.reachedAllAt(suspects[n+1:], e)
				list = append(list, incidents.Change{Blame: s.Blame, IsUndo: s.isUndo})
			}
		}
	}
	slices.SortFunc(list, func(x, y incidents.Change) int { return cmp.Compare(y.NID, x.NID) })
	listed := make(map[int64]bool)
	return slices.DeleteFunc(list, func(s incidents.Change) bool {
		isListed := listed[s.Change]
		listed[s.Change] = true
		return isListed
	}), nil
}

// reachedAllAt returns the time at which the change s had reached all failing instances. That is normally s.AtMs, but can be the
// time of an earlier rollout step that already covered them all. `earlier` has the older rows of the file, newest first.
func (s *suspect) reachedAllAt(earlier []suspect, e *incidents.Evidence) int64 {
	atMs := s.AtMs
	if e.GoodStartMs != 0 || len(e.IPs) == 0 {
		return atMs
	}
	for _, step := range earlier {
		misses := func(ip string) bool { return ip != "" && !step.rule.Matches(canary.Client{IP: ip}) }
		if step.Change != s.Change || step.Canary == "" || slices.ContainsFunc(e.IPs, misses) {
			break
		}
		atMs = step.AtMs
	}
	return atMs
}

// reaches reports whether a change is known to have reached a failing instance. The tags and labels of clients that are
// gone are unknown.
func (b suspectFinder) reaches(s *suspect, e *incidents.Evidence) bool {
	if s.Canary == "" {
		return true
	}
	apps := []string{"", "unknown", e.Service.Name} // the Java SDK reports "unknown" if it is given no name
	for _, x := range b.d.Timeline.Subjects() {
		if slices.Contains(x.Services, e.Service) {
			apps = append(apps, x.Key.Name)
		}
	}
	for _, app := range apps {
		labels := map[string]string{canary.LabelApp: app}
		if slices.ContainsFunc(e.IPs, func(ip string) bool { return s.rule.Matches(canary.Client{IP: ip, Labels: labels}) }) {
			return true
		}
	}
	return false
}

// inEffect returns the changes of a file in the period p, newest first, from at most maxCandidates history rows. It skips changes
// that were undone or rolled back within the period, and publishes that left the content as it was. The undo itself is listed
// only if the change that it reverted had lasted for at least health.FailAfter.
func (b suspectFinder) inEffect(ctx context.Context, p filePeriod) (list []suspect, _ error) {
	if known, ok := b.known[p]; ok {
		return known, nil
	}
	filter := config.ChangeFilter{Keys: []config.Key{p.key}, SinceMs: p.fromMs, Before: config.ChangePosition{Ms: p.toMs + 1}}
	rows, _, err := b.d.Configs.Versions.Recent(ctx, filter, func(k config.Key) bool { return k == p.key }, maxCandidates)
	if err != nil {
		return nil, err
	}
	traces := make([]*fileTrace, len(rows))
	cancelled, isLateUndo := make(map[int64]bool), make(map[int64]bool)
	for n, v := range slices.Backward(rows) {
		traces[n], err = b.trace(ctx, v)
		if err != nil {
			return nil, err
		}
		// The loop visits the oldest row first, so a row that is already marked as cancelled is the undo of an earlier
		// change. If this undo was itself undone, the second undo makes the original change again, and must stay in the
		// list.
		isUndo := cancelled[v.NID]
		if undo := traces[n].undo; undo != nil && undo.AtMs <= p.toMs && !isUndo {
			cancelled[v.NID] = true
			cancelled[undo.NID] = true
			isLateUndo[undo.NID] = isLateUndo[undo.NID] || undo.AtMs-traces[n].firstMs >= health.FailAfter.Milliseconds()
		} else if undo != nil && undo.AtMs <= p.toMs {
			delete(isLateUndo, v.NID)
		}
	}
	for n, v := range rows {
		if cancelled[v.NID] && !isLateUndo[v.NID] || v.GrayName != "" && v.Op == config.OpDelete {
			continue
		}
		repeat, err := b.history(v.Key).isRepeat(ctx, &v)
		if err != nil {
			return nil, err
		}
		if repeat {
			continue
		}
		s, err := b.suspectOf(ctx, &v, traces[n].first)
		if err != nil {
			return nil, err
		}
		s.isUndo = isLateUndo[v.NID]
		list = append(list, s)
	}
	b.known[p] = list
	return list, nil
}

// suspectOf describes a history row of the change that began with `first`.
func (b suspectFinder) suspectOf(ctx context.Context, v, first *config.Version) (suspect, error) {
	s := suspect{
		Blame:   health.Blame{Change: first.NID, NID: v.NID, Key: v.Key, Canary: v.GrayName, Revision: v.Revision, AtMs: v.AtMs},
		creates: isCreation(v),
	}
	together, err := b.d.Configs.Versions.OfSet(ctx, first.Set)
	for i := range together {
		s.Change = min(s.Change, together[i].NID)
	}
	if err != nil || v.GrayName == "" {
		return s, err
	}
	stored, err := b.d.Configs.Versions.At(ctx, v.Key, v.GrayName, v.Revision)
	if stored != nil && stored.After != nil {
		s.rule = stored.After.Rule
	}
	return s, err
}

// traceBlamed looks up in the history what became of a change that is blamed for a failure or suspected of one, such as
// whether it was undone. It caches the result.
func (b *outcomeBatch) traceBlamed(ctx context.Context, blame *health.Blame) (*fileTrace, error) {
	if f := b.blamed[blame.NID]; f != nil {
		return f, nil
	}
	f, err := b.trace(ctx, config.Version{NID: blame.NID, Key: blame.Key, Revision: blame.Revision, GrayName: blame.Canary, Op: config.OpUpdate, AtMs: blame.AtMs})
	if err == nil {
		b.blamed[blame.NID] = f
	}
	return f, err
}

// causeRows returns the history rows of the likely cause of an incident, from all its stages.
func (b *outcomeBatch) causeRows(ctx context.Context, i *timeline.Incident) ([]int64, error) {
	if i.Blame == nil {
		return nil, nil
	}
	if i.Blame.Canary == "" {
		return []int64{i.Blame.NID}, nil
	}
	f, err := b.traceBlamed(ctx, i.Blame)
	if err != nil {
		return nil, err
	}
	return f.nids, nil
}

// Cause returns the likely cause of an incident. It is nil if there is none, its history has expired, or the caller may not
// view it.
func (o Outcomes) Cause(ctx context.Context, c Caller, i *timeline.Incident) (*Version, error) {
	if err := c.allow(auth.View, auth.OfService(i.Key)); err != nil {
		return nil, err
	}
	if i.Blame == nil || !c.views(i.Blame.Key) {
		return nil, nil
	}
	v, err := o.blamedRow(ctx, i.Blame)
	if v == nil {
		return nil, err
	}
	return new(summaryOf(c, v)), nil
}

// Suspects returns the suspects of an incident that has no likely cause, newest first. It leaves out those whose history has
// expired, or that the caller may not view.
func (o Outcomes) Suspects(ctx context.Context, c Caller, i *timeline.Incident) (list []Version, _ error) {
	if err := c.allow(auth.View, auth.OfService(i.Key)); err != nil || i.Blame != nil {
		return nil, err
	}
	for _, s := range i.Suspects {
		if !c.views(s.Key) {
			continue
		}
		v, err := o.blamedRow(ctx, &s)
		if err != nil {
			return nil, err
		}
		if v != nil {
			list = append(list, summaryOf(c, v))
		}
	}
	return list, nil
}

// blamedRow returns the history row of a blamed change, nil if it has expired.
func (o Outcomes) blamedRow(ctx context.Context, blame *health.Blame) (*config.Version, error) {
	// Use HistoryAfter to read this one row, because HistoryRow would also load the file's content.
	rows, err := o.d.Configs.Queries.HistoryAfter(ctx, blame.NID-1, 1)
	if len(rows) == 0 {
		return nil, err
	}
	v := rows[0].Version()
	// Compare the key, too, because an external database can reuse the ID of a deleted row for another file.
	if v.NID != blame.NID || v.Key != blame.Key {
		return nil, err
	}
	return &v, nil
}

// blamedIn returns the IDs of the history rows that may have caused the incidents between fromMs and toMs, as far as the caller
// may view them. The value is true for a likely cause, and false for a suspect.
func (o Outcomes) blamedIn(ctx context.Context, c Caller, fromMs, toMs int64) (map[int64]bool, error) {
	list, _, err := Activity(o).spans(ctx, Activity(o).scope(c, ActivityQuery{}), fromMs, toMs)
	nids := make(map[int64]bool)
	for _, i := range list {
		for _, named := range i.Named() {
			if c.views(named.Key) {
				nids[named.NID] = nids[named.NID] || i.Blame != nil
			}
		}
	}
	return nids, err
}
