package ops

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// PendingQuery selects differences between two stages. With From and To swapped, hot fixes are pending.
type PendingQuery struct {
	From, To stages.Stage
	// Files are files of the source, none for all.
	Files []config.Key
	// App selects the files that have this application as an attribute or as their name, or that its clients use.
	App string
	// Change is a history row of the source. It selects the keys that its whole change has set.
	Change int64
	// Quick is for pages that only mention what is pending. Instead of a long wait, the result is ErrTooManyFiles, or an
	// Unavailable fault while the comparison goes on in the background.
	Quick bool
}

// Limits of a quick comparison: the files of a whole stage, and the pairs whose histories it must read.
const (
	maxQuickFiles = 5000
	maxQuickReads = 100
)

// ErrTooManyFiles means that a stage is too large for PendingQuery.Quick.
var ErrTooManyFiles = fault.New(fault.Limited, "too many configurations for a quick comparison")

// StageChange is a change in one stage.
type StageChange struct {
	Version
	// Incident is the ID of an incident that followed it, "" for none.
	Incident string
	// Unchecked means that there are too many later incidents to look for one.
	Unchecked bool
}

// KeyDifference is a key that differs between two stages.
type KeyDifference struct {
	promotion.Difference
	// Change is the last of Difference.Changes, nil if there is none.
	Change *StageChange
	// SourceChange is the change that a promotion would carry: Change, or the one that it has undone. It may be nil.
	SourceChange *StageChange
}

// FileDifferences are the differences of one file of the source. If Target is nil, they are all its keys.
type FileDifferences struct {
	FilePair
	Keys []KeyDifference
	// Request is the number of an open request that changes the target, 0 for none.
	Request uint64
	// Canary means that the target has a canary or a rollout.
	Canary bool
	// SinceMs is later than Differences.SinceMs if the file has too many versions to read them all.
	SinceMs int64
}

// Differences is the result of comparing two stages.
type Differences struct {
	From, To stages.Stage
	// Files has only those that differ.
	Files []FileDifferences
	// SinceMs is the time since which the history is complete. Older changes may look like lasting differences.
	SinceMs int64
}

// Count returns the number of keys with a state. A new file counts once.
func (d *Differences) Count(s promotion.State) (n int) {
	for i := range d.Files {
		f := &d.Files[i]
		for j := range f.Keys {
			if f.Keys[j].State == s && (f.Target != nil || j == 0) {
				n++
			}
		}
	}
	return n
}

// PendingChange is one change with the differences that it has made. A change set is one change.
type PendingChange struct {
	*StageChange
	Files []FileDifferences
}

// ByChange returns the keys with a state by their last change, newest first. It omits keys without a known change.
func (d *Differences) ByChange(s promotion.State) (list []PendingChange) {
	index := make(map[string]int)
	for _, f := range d.Files {
		for _, k := range f.Keys {
			if k.State != s || k.Change == nil {
				continue
			}
			id := cmp.Or(k.Change.Set, k.Change.Key.String()+" "+strconv.FormatUint(k.Change.Revision, 10))
			if _, known := index[id]; !known {
				index[id] = len(list)
				list = append(list, PendingChange{StageChange: k.Change})
			}
			change := &list[index[id]]
			if n := len(change.Files); n == 0 || change.Files[n-1].Source != f.Source {
				change.Files = append(change.Files, f)
				change.Files[n].Keys = nil
			}
			file := &change.Files[len(change.Files)-1]
			file.Keys = append(file.Keys, k)
		}
	}
	slices.SortStableFunc(list, func(a, b PendingChange) int { return cmp.Or(cmp.Compare(b.AtMs, a.AtMs), cmp.Compare(b.NID, a.NID)) })
	return list
}

// stageComparison answers one PendingQuery.
type stageComparison struct {
	Stages
	PendingQuery
	c Caller
	// rows has the history rows of the query's change, by file.
	rows map[config.Key]int64
	// targetBeganMs is when the target got its first file, 0 until that is needed.
	targetBeganMs int64
}

// Compare returns the differences between the files of two stages that the caller may view on both sides.
func (o Stages) Compare(ctx context.Context, c Caller, q PendingQuery) (*Differences, error) {
	s := &stageComparison{Stages: o, PendingQuery: q, c: c}
	if err := s.check(); err != nil {
		return nil, err
	}
	if o.d.CatchUp != nil {
		o.d.CatchUp(ctx)
	}
	if err := s.d.compared.refresh(ctx, s.d.Configs.Queries); err != nil {
		return nil, err
	}
	pairs, err := s.pairs(ctx)
	if err != nil {
		return nil, err
	}
	compared, err := s.compareAll(ctx, pairs)
	if err != nil {
		return nil, err
	}
	d := &Differences{From: q.From, To: q.To, SinceMs: o.d.Configs.HistoryStartMs()}
	requests := s.openRequests()
	for i, p := range pairs {
		f := FileDifferences{FilePair: p, Keys: s.keysOf(p, compared[i]), Request: requests[p.TargetKey]}
		if len(f.Keys) == 0 {
			continue
		}
		f.SinceMs = max(d.SinceMs, compared[i].cutMs)
		if it := o.d.Configs.Item(p.TargetKey); it != nil {
			f.Canary = len(it.Grays) > 0
		}
		d.Files = append(d.Files, f)
	}
	return d, s.markIncidents(ctx, d)
}

// markIncidents marks the changes that an incident followed. It reads nothing if no difference has a known change.
func (s *stageComparison) markIncidents(ctx context.Context, d *Differences) (err error) {
	most := maxIncidents
	if s.Quick { // only the newest changes are shown
		most = maxIncidents / 5
	}
	incidents := make(map[string]*stageIncidents) // by namespace: a hot fix was made in the target
	for i := range d.Files {
		for _, k := range d.Files[i].Keys {
			if k.Change == nil {
				continue
			}
			namespace := k.Change.Key.Namespace
			if incidents[namespace] == nil {
				if incidents[namespace], err = s.incidentsIn(ctx, s.c, namespace, most); err != nil {
					return err
				}
			}
			incidents[namespace].mark(k.Change)
		}
	}
	return nil
}

func (s *stageComparison) check() error {
	for _, stage := range []stages.Stage{s.From, s.To} {
		if stage.Namespace == "" {
			return fault.New(fault.Invalid, "a source and a target stage are required")
		}
		if err := Configs(s.Stages).RequireSome(s.c, auth.View, stage.Namespace); err != nil {
			return err
		}
		if !s.d.Namespaces.Exists(stage.Namespace) {
			return fault.New(fault.NotFound, "namespace %q not found", stage.Namespace)
		}
	}
	overlap := s.From.Word == s.To.Word || s.From.Word == "" || s.To.Word == ""
	if s.From.Namespace == s.To.Namespace && overlap {
		return fault.New(fault.Invalid, "the source and the target are both %s; choose two stages", s.From.Namespace)
	}
	isOfSource := func(k config.Key) bool { return stages.WordOf(k) == s.From.Word }
	if s.From.Word != "" && !slices.ContainsFunc(s.keysIn(s.From.Namespace), func(k config.Key) bool { return s.c.views(k) && isOfSource(k) }) {
		return fault.New(fault.NotFound, "no configuration of %s has the stage %q in its name", s.From.Namespace, s.From.Word)
	}
	if s.To.Word != "" && stages.WordOf(config.Key{DataID: s.To.Word}) != s.To.Word {
		return fault.New(fault.Invalid, "%q is not the name of a stage, such as test or prod", s.To.Word)
	}
	return nil
}

// pairs returns the files that the query selects. It refuses to leave out one that the query names.
func (s *stageComparison) pairs(ctx context.Context) (list []FilePair, err error) {
	if s.Change != 0 {
		if err := s.readChange(ctx); err != nil {
			return nil, err
		}
	}
	files := s.Files
	switch {
	case len(files) > 0:
	case s.Change != 0:
		files = slices.SortedFunc(maps.Keys(s.rows), func(a, b config.Key) int { return strings.Compare(a.String(), b.String()) })
		files = slices.DeleteFunc(files, func(k config.Key) bool { return k.Namespace != s.From.Namespace })
	case s.App != "":
		files = s.filesOfApp(s.keysIn(s.From.Namespace))
	case s.Quick && s.d.Configs.CountIn(s.From.Namespace) > maxQuickFiles:
		return nil, ErrTooManyFiles
	default:
		return s.differingPairs(s.c, s.From, s.To), nil
	}
	list = s.Pairs(s.c, s.From, s.To, files)
	found := make(map[config.Key]bool)
	for _, p := range list {
		found[p.Source.Key] = true
	}
	for _, k := range s.Files {
		if !found[k] || k.Namespace != s.From.Namespace {
			return nil, s.whyNotFound(k)
		}
	}
	if s.Change != 0 {
		list = slices.DeleteFunc(list, func(p FilePair) bool { return s.rows[p.Source.Key] == 0 })
	}
	if s.App == "" {
		return list, nil
	}
	if len(s.Files) > 0 || s.Change != 0 {
		own := s.filesOfApp(files)
		list = slices.DeleteFunc(list, func(p FilePair) bool { return !slices.Contains(own, p.Source.Key) })
	}
	if len(list) == 0 {
		return nil, fault.New(fault.NotFound, "%s has no configuration of the application %q", s.Name(s.From), s.App)
	}
	return list, nil
}

func (s *stageComparison) whyNotFound(k config.Key) error {
	if err := s.c.allow(auth.View, auth.OfConfig(k)); err != nil {
		return err
	}
	inSource := k.Namespace == s.From.Namespace && (s.From.Word == "" || stages.WordOf(k) == s.From.Word)
	switch {
	case Configs(s.Stages).formal(k) == nil || !inSource:
		return fault.New(fault.NotFound, "configuration %s/%s not found in %s", k.Group, k.DataID, s.Name(s.From))
	case apprecords.Is(k):
		return fault.New(fault.Invalid, "%s is written by applications, and can't be promoted", k)
	}
	return errHidden
}

// readChange sets `rows`.
func (s *stageComparison) readChange(ctx context.Context) error {
	row, err := Configs(s.Stages).historyRow(ctx, s.Change)
	if err != nil {
		return err
	}
	if err := s.c.allowFound(auth.View, row.Key); err != nil {
		return err
	}
	if row.Key.Namespace != s.From.Namespace {
		return fault.New(fault.Invalid, "change %d was not made in %s", s.Change, s.Name(s.From))
	}
	whole, err := Configs(s.Stages).wholeChangeOf(ctx, row.Version())
	if err == nil && !whole.isPublished() {
		return fault.New(fault.Invalid, "change %d is a canary or rollout that was not published to all clients", s.Change)
	}
	s.rows = make(map[config.Key]int64)
	for _, v := range whole.rows {
		if v.GrayName == "" {
			s.rows[v.Key] = v.NID
		}
	}
	return err
}

// filesOfApp returns those of some files that belong to the query's application, or that its clients use.
func (s *stageComparison) filesOfApp(files []config.Key) (own []config.Key) {
	uses := make(map[config.Key]bool)
	for _, app := range Activity(s.Stages).Apps(s.c, s.From.Namespace) {
		for _, k := range app.Configs {
			uses[k] = uses[k] || app.Name == s.App
		}
	}
	for _, k := range files {
		if uses[k] || isOfApp(Configs(s.Stages).formal(k), s.App) {
			own = append(own, k)
		}
	}
	return own
}

// isOfApp reports whether a file, which may be nil, has an application as its attribute or name.
func isOfApp(file *config.Entry, app string) bool {
	if file == nil || !strings.HasPrefix(file.Key.DataID, app) {
		return file != nil && file.AppName == app
	}
	stem, _ := format.SplitProfile(file.Key.DataID, nil)
	return file.AppName == app || stem == app || strings.HasPrefix(stem, app) && strings.LastIndexByte(stem, '.') == len(app)
}

// isReadable reports whether the server may look at the keys of a file, which may be nil.
func isReadable(file *Config) bool { return file == nil || !file.Opaque && !file.Content.IsSecret() }

func (p *FilePair) isReadable() bool { return isReadable(p.Source) && isReadable(p.Target) }

func (o Stages) wordsOf(from, to stages.Stage) stageWords {
	words := stageWords{o.named(from).Words(), o.named(to).Words()}
	if slices.Equal(slices.Sorted(slices.Values(words.source)), slices.Sorted(slices.Values(words.target))) { // such as two regions
		return stageWords{}
	}
	return words
}

// compareAll returns the comparison of each pair. It needs a refreshed cache.
func (s *stageComparison) compareAll(ctx context.Context, pairs []FilePair) ([]*comparedPair, error) {
	words := s.wordsOf(s.From, s.To)
	results := make([]*comparedPair, len(pairs))
	var uncached []FilePair
	for i, p := range pairs {
		if !p.isReadable() {
			results[i] = s.unreadable(p)
			continue
		}
		results[i] = s.d.compared.get([2]config.Key{p.Source.Key, p.TargetKey}, stampOf(p, words))
		if results[i] == nil {
			uncached = append(uncached, p)
		}
	}
	if s.Quick && len(uncached) > maxQuickReads {
		s.finishLater(uncached, words)
		return nil, fault.New(fault.Unavailable, "the history is still being read; try again")
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(comparers)
	for i, p := range pairs {
		if results[i] == nil {
			group.Go(func() (err error) {
				results[i], err = s.comparePair(groupCtx, p, words)
				return err
			})
		}
	}
	err := group.Wait()
	if err != nil && ctx.Err() != nil {
		s.finishLater(uncached, words)
	}
	return results, err
}

// unreadable returns one difference, Unknown, if the source has changed later than the target.
func (s *stageComparison) unreadable(p FilePair) *comparedPair {
	result := &comparedPair{source: []*config.Version{new(lastChange(p.Source))}}
	changedLater := p.Source.CreatedMs > s.targetBegan()
	if p.Target != nil {
		changedLater = p.Source.ModifiedMs > max(p.Source.CreatedMs, p.Target.ModifiedMs)
	}
	if changedLater {
		result.differences = []promotion.Difference{{
			State: promotion.Unknown, Caution: promotion.Secret, Changes: []int{0},
			Source:     promotion.Value{Exists: true, Hidden: true},
			Target:     promotion.Value{Exists: p.Target != nil, Hidden: p.Target != nil},
			SourceMark: strconv.FormatInt(p.Source.ModifiedMs, 10),
		}}
	}
	return result
}

// targetBegan returns when the target got the first of its files.
func (s *stageComparison) targetBegan() int64 {
	if s.targetBeganMs != 0 {
		return s.targetBeganMs
	}
	s.targetBeganMs = math.MaxInt64
	for _, k := range s.keysIn(s.To.Namespace) {
		e := Configs(s.Stages).formal(k)
		if e != nil && e.CreatedMs < s.targetBeganMs && (s.To.Word == "" || stages.WordOf(k) == s.To.Word) {
			s.targetBeganMs = e.CreatedMs
		}
	}
	return s.targetBeganMs
}

// stateOfNew returns the state of a file that the target lacks, and Difference.Changes. It is pending if it was added to
// the source while both stages existed.
func (s *stageComparison) stateOfNew(p FilePair, compared *comparedPair) (promotion.State, []int) {
	first, last := compared.source[0], len(compared.source)-1
	isDeleted := len(compared.target) > 0 && compared.target[0].Op == config.OpDelete && compared.target[0].GrayName == ""
	switch {
	case isDeleted && compared.target[0].AtMs >= compared.source[last].AtMs:
		return promotion.Undone, []int{0}
	case isDeleted, first.Op != config.OpInsert, isBaseline(first), p.Source.CreatedMs < s.targetBegan():
		return promotion.Missing, nil
	}
	changes := make([]int, last+1)
	for i := range changes {
		changes[i] = i
	}
	return promotion.Pending, changes
}

// keysOf completes the differences of a pair for the caller and the query.
func (s *stageComparison) keysOf(p FilePair, compared *comparedPair) (keys []KeyDifference) {
	if len(compared.differences) == 0 {
		return nil
	}
	keptThere := s.d.Requests.Kept(p.Source.Key, p.TargetKey)
	keptHere := s.d.Requests.Kept(p.TargetKey, p.Source.Key)
	isNew := p.Target == nil && isReadable(p.Source)
	var newState promotion.State
	var newChanges []int
	if isNew {
		newState, newChanges = s.stateOfNew(p, compared)
	}
	shown := make(map[*config.Version]*StageChange)
	lastOf := func(changes []*config.Version, indexes []int) *StageChange {
		if len(indexes) == 0 {
			return nil
		}
		v := changes[indexes[len(indexes)-1]]
		if shown[v] == nil {
			shown[v] = &StageChange{Version: summaryOf(s.c, v)}
		}
		return shown[v]
	}
	for _, d := range compared.differences {
		if isNew {
			d.State, d.Changes = newState, newChanges
			d.Selected = d.State == promotion.Pending && d.Caution == ""
		}
		if isNew && d.State == promotion.Undone {
			d.Reverted = []int{len(compared.source) - 1}
		}
		changes, _ := compared.changesOf(d.State)
		carried := sourceChanges(&d)
		k := KeyDifference{Difference: d, Change: lastOf(changes, d.Changes), SourceChange: lastOf(compared.source, carried)}
		isKept := keptThere.Has(d.SourceMark) || d.State == promotion.HotFix && keptHere.Has(d.TargetMark)
		if isKept || isNew && keptThere.Has(newFileMark) {
			k.State, k.Selected = promotion.Kept, false
		}
		if s.Change == 0 || s.belongsToChange(p, &k, carried, compared.nids[0]) {
			keys = append(keys, k)
		}
	}
	return keys
}

// sourceChanges returns the versions of the source that a promotion of a difference would carry.
func sourceChanges(d *promotion.Difference) []int {
	if d.State == promotion.HotFix || d.State == promotion.Undone {
		return d.Reverted
	}
	return d.Changes
}

// newFileMark keeps a target without a file.
const newFileMark = "file"

// belongsToChange reports whether the query's change has set a key. It deselects one that has changed again since.
func (s *stageComparison) belongsToChange(p FilePair, k *KeyDifference, carried []int, nids []int64) bool {
	if p.Target == nil || k.State == promotion.Unknown {
		return true
	}
	at := slices.IndexFunc(carried, func(i int) bool { return nids[i] == s.rows[p.Source.Key] })
	isOffered := k.Selected || k.State == promotion.Undone && k.Caution == ""
	if at >= 0 && at < len(carried)-1 && isOffered {
		k.Selected, k.Caution = false, promotion.ChangedAgain
	}
	return at >= 0
}

// maxIncidents limits the incidents that mark changes.
const maxIncidents = 50

// stageIncidents are the latest incidents of a namespace.
type stageIncidents struct {
	// ids has their IDs by the history rows of their likely causes.
	ids map[int64]string
	// sinceMs is the time since which they are complete.
	sinceMs int64
}

func (in *stageIncidents) mark(c *StageChange) {
	c.Incident = in.ids[c.NID]
	c.Unchecked = c.Incident == "" && c.AtMs < in.sinceMs
}

func (o Stages) incidentsIn(ctx context.Context, c Caller, namespace string, most int) (*stageIncidents, error) {
	list, open, err := Activity(o).latestIncidents(ctx, c, namespace, o.d.Configs.HistoryStartMs(), most)
	found := &stageIncidents{ids: make(map[int64]string)}
	batch := Outcomes(o).newBatch(c)
	for _, incident := range list {
		rows, failed := batch.causeRows(ctx, incident)
		if failed != nil {
			return found, failed
		}
		for _, nid := range rows {
			found.ids[nid] = incident.ID()
		}
	}
	delete(found.ids, 0)
	switch {
	case open >= most: // they come first
		found.sinceMs = math.MaxInt64
	case len(list) == most:
		found.sinceMs = list[most-1].StartMs
	}
	return found, err
}

// openRequests returns the number of an open request for each file of the target that has one.
func (s *stageComparison) openRequests() map[config.Key]uint64 {
	numbers := make(map[config.Key]uint64)
	for _, r := range Requests(s.Stages).List(s.c, s.To.Namespace, true) {
		for i := range r.Items {
			k := r.Key(&r.Items[i])
			numbers[k] = cmp.Or(numbers[k], r.ID)
		}
	}
	return numbers
}
