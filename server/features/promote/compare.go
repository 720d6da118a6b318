package promote

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// PendingQuery selects differences between the source stage From and the target stage To. To find the hot fixes that were made only in the
// target, swap From and To.
type PendingQuery struct {
	From, To stages.Stage
	// Files limits the comparison to these files of the source. If it is empty, all files are compared.
	Files []config.Key
	// App limits the comparison to an application's files: the files that have the application as an attribute, are named after it, or are
	// used by its clients.
	App string
	// Changes limits the comparison to the keys that these changes of the source have set. Each is the ID of a history row. A row that
	// belongs to a change set selects the whole set.
	Changes []int64
	// Again selects only the keys whose change reached the target and was then undone there, and offers them for promotion
	// again. If Again is set, the IDs in Changes refer to the target's history instead of the source's.
	Again bool
	// Filter is a search text. If a file's name contains the text, all its keys are selected; otherwise only the keys that contain the
	// text. A file that the target lacks is selected as a whole if any key matches.
	Filter string
	// Quick avoids long waits, for pages that show only a summary of pending changes. Comparing a whole stage with too many
	// files then fails with ErrTooManyFiles. If too many results aren't cached yet, the comparison fails with an Unavailable
	// fault, and continues in the background.
	Quick bool

	// named has the choices of a promotion, because they can ask for a list as one value.
	named []NamedChoice
}

// Limits of a comparison with PendingQuery.Quick: the number of files in the source stage, and the number of file pairs that aren't cached
// yet, so that their histories must be read.
const (
	maxQuickFiles = 5000
	maxQuickReads = 1000
)

// ErrTooManyFiles means that a stage is too large for PendingQuery.Quick.
var ErrTooManyFiles = fault.New(fault.Limited, "too many configurations for a quick comparison")

// KeyDifference is a key that differs between two stages.
type KeyDifference struct {
	promotion.Difference
	// SourceChange and TargetChange are the key's last changes in the source and in the target. Change is TargetChange for a hot fix or an
	// undone value, and otherwise SourceChange. Each may be nil.
	Change, SourceChange, TargetChange *ops.StageChange
	// Selected means that the key is to be promoted. Compare sets it for the keys that can be promoted without asking the
	// user. In a ReleasePlan, the user's decision overrides that default. A selected key still isn't published while
	// another key of its file needs a decision.
	Selected bool
	// Decision is what the user has chosen for the key in a plan: Take, Skip or Keep. It is "" if no choice applies.
	Decision Decision
	// Partners names a few related keys, as FILE:KEY, that would be left behind if this key were promoted. Keys are
	// related if, for example, one edit changed them all.
	Partners []string
	// IsPartner means that this key isn't offered for promotion, although it belongs together with a key that is offered.
	IsPartner bool

	// hasHiddenPartner means that the key was changed in a change set that includes a file which the caller may not view.
	hasHiddenPartner bool
}

// Waits reports whether the key needs a decision, and has none.
func (k *KeyDifference) Waits() bool { return k.Answer == promotion.Decide && k.Decision == "" }

// FileDifferences lists the keys in which a file of the source differs from its counterpart in the target. If the target lacks the file,
// Target is nil, and all keys are listed.
type FileDifferences struct {
	ops.FilePair
	Keys []KeyDifference
	// Request is the number of an open approval request that would change the target file, or 0 if there is none.
	Request uint64
	// Canary means that the target file has a canary release or a rollout in progress.
	Canary bool
	// SinceMs is the time from which the file's history was compared. It is later than Differences.SinceMs if the file has too many
	// versions to read them all.
	SinceMs int64

	// keyType is the file's format, which decides how a key name that a user types is matched. In YAML, for example,
	// maxSize also matches max-size.
	keyType format.Type
	// sets maps each change set that has changed the source file to the ID of one of its history rows.
	sets map[string]int64
}

// Differences is the result of comparing two stages.
type Differences struct {
	From, To stages.Stage
	// Files has only the files that differ between the stages.
	Files []FileDifferences
	// SinceMs is the time since which the history is complete. A key that was changed earlier may look as if it had always differed between
	// the stages.
	SinceMs int64
	// Unreadable counts the pairs of files that can't be compared, because at least one of the two is secret or encrypted as a
	// whole.
	Unreadable int

	// unselected has the differences that the query leaves out.
	unselected []FileDifferences
}

// Count returns the number of keys that have the given state. A file that the target lacks counts as one key.
func (d *Differences) Count(s promotion.State) int {
	return d.count(func(k *KeyDifference) bool { return k.State == s })
}

// Pending returns the number of keys that would be promoted or need a decision. A file that the target lacks counts as one key.
func (d *Differences) Pending() int { return d.count((*KeyDifference).IsOpen) }

func (d *Differences) count(counts func(*KeyDifference) bool) (n int) {
	for i := range d.Files {
		f := &d.Files[i]
		for j := range f.Keys {
			if !counts(&f.Keys[j]) {
				continue
			}
			n++
			if f.Target == nil {
				break
			}
		}
	}
	return n
}

// PendingChange is a change in one stage, with the differences between the stages that it caused. A change set over several files counts as
// one change.
type PendingChange struct {
	*ops.StageChange
	Files []FileDifferences
}

// ByChange groups the keys that have the given state by their last change, newest first. It omits keys without a known change.
func (d *Differences) ByChange(s promotion.State) []PendingChange {
	return d.byChange(func(k *KeyDifference) bool { return k.State == s })
}

// OpenByChange is like ByChange, but groups the keys that would be promoted or need a decision.
func (d *Differences) OpenByChange() []PendingChange { return d.byChange((*KeyDifference).IsOpen) }

func (d *Differences) byChange(has func(*KeyDifference) bool) (list []PendingChange) {
	index := make(map[string]int)
	for _, f := range d.Files {
		for i := range f.Keys {
			k := &f.Keys[i]
			if !has(k) || k.Change == nil {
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
			file.Keys = append(file.Keys, *k)
		}
	}
	slices.SortStableFunc(list, func(a, b PendingChange) int { return cmp.Or(cmp.Compare(b.AtMs, a.AtMs), cmp.Compare(b.NID, a.NID)) })
	return list
}

// stageComparison answers one PendingQuery.
type stageComparison struct {
	*Service
	PendingQuery
	c ops.Caller
	// rows has the history rows that PendingQuery.Changes selects, and `changed` has the files of these rows. Both are nil if the query
	// names no changes.
	rows    map[int64]bool
	changed map[config.Key]bool
	// targetBeganMs caches the time at which the target stage's first file was created. It is 0 until targetBegan is called.
	targetBeganMs int64
	// unselected collects the differences that the query's filters leave out, for Differences.unselected.
	unselected []FileDifferences
}

// Compare returns the differences between the files of two stages that the caller may view on both sides.
func (o *Service) Compare(ctx context.Context, c ops.Caller, q PendingQuery) (*Differences, error) {
	s := &stageComparison{Service: o, PendingQuery: q, c: c}
	if err := o.ops.Stages.PrepareComparison(ctx, c, q.From, q.To); err != nil {
		return nil, err
	}
	if err := s.compared.refresh(ctx, s.ops.Stages); err != nil {
		return nil, err
	}
	pairs, err := s.pairs(ctx)
	if err != nil {
		return nil, err
	}
	d, err := s.differences(ctx, pairs)
	if err != nil {
		return nil, err
	}
	if err := s.findPartners(ctx, d, pairs); err != nil {
		return nil, err
	}
	d.SinceMs = s.sinceMs(pairs)
	requests := s.openRequests()
	for i := range d.Files {
		f := &d.Files[i]
		f.Request = requests[f.TargetKey]
		f.SinceMs = max(f.SinceMs, d.SinceMs)
		if it := o.ops.Configs.Find(c, f.TargetKey); it != nil {
			f.Canary = len(it.Grays) > 0
		}
	}
	return d, s.markIncidents(ctx, d)
}

// differences compares the given pairs of source and target files. Call comparedPairs.refresh first.
func (s *stageComparison) differences(ctx context.Context, pairs []ops.FilePair) (*Differences, error) {
	compared, err := s.compareAll(ctx, pairs)
	if err != nil {
		return nil, err
	}
	d := &Differences{From: s.From, To: s.To}
	for i, p := range pairs {
		keys, err := s.keysOf(ctx, p, compared[i])
		if err != nil {
			return nil, err
		}
		if len(keys) > 0 {
			d.Files = append(d.Files, FileDifferences{FilePair: p, Keys: keys, SinceMs: compared[i].cutMs, sets: compared[i].sets, keyType: compared[i].keyType})
		}
		if !p.IsReadable() && p.Target != nil {
			d.Unreadable++
		}
	}
	return d, nil
}

func (s *stageComparison) isWholeStage() bool {
	return len(s.Files) == 0 && s.App == "" && s.rows == nil
}

// sinceMs returns the time from which changes are known: the start of the retained history, or the creation of the oldest
// selected source file if that is later.
func (s *stageComparison) sinceMs(pairs []ops.FilePair) int64 {
	firstMs := s.clock.Now().UnixMilli()
	for _, p := range pairs {
		firstMs = min(firstMs, p.Source.CreatedMs)
	}
	if s.isWholeStage() && !s.Quick { // `pairs` omits the files that are equal in both stages, and those may be older.
		firstMs = min(firstMs, s.ops.Configs.FirstCreatedMs(s.c, s.From.Namespace))
	}
	return max(firstMs, s.ops.Configs.HistoryStartMs())
}

// markIncidents links each change in d to the incident that the change likely caused, if any. It doesn't read the
// incidents if no difference has a known change.
func (s *stageComparison) markIncidents(ctx context.Context, d *Differences) (err error) {
	most := ops.MaxStageIncidents
	if s.Quick {
		// A quick query reads fewer incidents to save time. Older changes are still returned, but may not be marked
		// with their incidents.
		most = ops.MaxStageIncidents / 5
	}
	incidents := make(map[string]*ops.StageIncidents) // by namespace, because a change can belong to the source or to the target
	for i := range d.Files {
		for j := range d.Files[i].Keys {
			k := &d.Files[i].Keys[j]
			if k.Change == nil {
				continue
			}
			namespace := k.Change.Key.Namespace
			if incidents[namespace] == nil {
				if incidents[namespace], err = s.ops.Stages.IncidentsIn(ctx, s.c, namespace, most); err != nil {
					return err
				}
			}
			incidents[namespace].Mark(k.Change)
		}
	}
	return nil
}

// pairs returns the source files that the query selects, each with its counterpart in the target. It returns an error if a file that the
// query names explicitly can't be compared.
func (s *stageComparison) pairs(ctx context.Context) (list []ops.FilePair, err error) {
	if err := s.readChanges(ctx); err != nil {
		return nil, err
	}
	byChanges := s.rows != nil && !s.Again
	files := s.Files
	switch {
	case len(files) > 0:
	case byChanges:
		files = slices.SortedFunc(maps.Keys(s.changed), func(a, b config.Key) int { return strings.Compare(a.String(), b.String()) })
		files = slices.DeleteFunc(files, func(k config.Key) bool { return k.Namespace != s.From.Namespace })
	case s.App != "":
		files = s.ops.Stages.FilesOfApp(s.c, s.From.Namespace, s.App)
	case s.Quick && s.ops.Stages.IsLarger(s.c, s.From.Namespace, maxQuickFiles):
		return nil, ErrTooManyFiles
	default:
		return s.differingPairs(s.c, s.From, s.To), nil
	}
	list = s.ops.Stages.Pairs(s.c, s.From, s.To, files)
	found := make(map[config.Key]bool)
	for _, p := range list {
		found[p.Source.Key] = true
	}
	for _, k := range s.Files {
		if !found[k] || k.Namespace != s.From.Namespace {
			return nil, s.ops.Stages.WhyUnpaired(s.c, s.From, k)
		}
	}
	if byChanges {
		list = slices.DeleteFunc(list, func(p ops.FilePair) bool { return !s.changed[p.Source.Key] })
	}
	if s.App == "" {
		return list, nil
	}
	if len(s.Files) > 0 || byChanges {
		own := s.ops.Stages.FilesOfApp(s.c, s.From.Namespace, s.App)
		list = slices.DeleteFunc(list, func(p ops.FilePair) bool { return !slices.Contains(own, p.Source.Key) })
	}
	if len(list) == 0 {
		return nil, fault.New(fault.NotFound, "%s has no configuration of the application %q", s.ops.Stages.Name(s.From), s.App)
	}
	return list, nil
}

// maxChanges is the maximum length of PendingQuery.Changes.
const maxChanges = 100

// readChanges looks up the history rows and the files of the changes that the query names, and stores them in s.rows and s.changed.
func (s *stageComparison) readChanges(ctx context.Context) error {
	if len(s.Changes) > maxChanges {
		return fault.New(fault.Invalid, "there are %d changes, at most %d are allowed", len(s.Changes), maxChanges)
	}
	stage := s.From
	if s.Again {
		stage = s.To
	}
	for _, nid := range s.Changes {
		rows, err := s.ops.Stages.RowsOfChange(ctx, s.c, stage, nid)
		if err != nil {
			return err
		}
		for _, v := range rows {
			if v.GrayName == "" {
				s.addRow(v.Key, v.NID)
			}
		}
	}
	return nil
}

func (s *stageComparison) addRow(file config.Key, nid int64) {
	if s.rows == nil {
		s.rows, s.changed = make(map[int64]bool), make(map[config.Key]bool)
	}
	s.rows[nid], s.changed[file] = true, true
}

func (o *Service) wordsOf(from, to stages.Stage) stageWords {
	words := stageWords{o.ops.Stages.Words(from), o.ops.Stages.Words(to)}
	// Two stages of one kind, such as two production regions, share words such as "prod". A value with such a word suits
	// both stages, so return no words to warn about.
	if slices.Equal(slices.Sorted(slices.Values(words.source)), slices.Sorted(slices.Values(words.target))) {
		return stageWords{}
	}
	return words
}

// compareAll compares each pair of files, using cached results where it can. Call comparedPairs.refresh first.
func (s *stageComparison) compareAll(ctx context.Context, pairs []ops.FilePair) ([]*comparedPair, error) {
	words := s.wordsOf(s.From, s.To)
	results := make([]*comparedPair, len(pairs))
	var uncached []ops.FilePair
	var positions []int // of the uncached pairs in `pairs`
	for i, p := range pairs {
		if !p.IsReadable() {
			results[i] = s.unreadable(p)
			continue
		}
		results[i] = s.compared.get([2]config.Key{p.Source.Key, p.TargetKey}, stampOf(p, words))
		if results[i] == nil {
			uncached, positions = append(uncached, p), append(positions, i)
		}
	}
	if s.Quick && len(uncached) > maxQuickReads {
		s.finishLater(uncached, words)
		return nil, fault.New(fault.Unavailable, "the history is still being read; try again")
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(comparers)
	batchSize := min(maxBatchPairs, len(uncached)/comparers+1)
	for first := 0; first < len(uncached); first += batchSize {
		group.Go(func() error {
			batch, err := s.compareInTurn(groupCtx, s.c, uncached[first:min(first+batchSize, len(uncached))], words)
			for i, result := range batch {
				results[positions[first+i]] = result
			}
			return err
		})
	}
	err := group.Wait()
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		s.finishLater(uncached, words)
	}
	return results, err
}

// unreadable handles a pair of files that can't be compared because a content is secret or encrypted as a whole. It
// guesses from timestamps instead: the files count as different if the source file was edited after the target file's last
// change. If the target lacks the file, they count as different if the source file was created after the target stage got
// its first file. The result then has one difference with the state Unknown, and otherwise none.
func (s *stageComparison) unreadable(p ops.FilePair) *comparedPair {
	result := &comparedPair{source: []*ops.Version{new(p.Source.LastChange())}}
	changedLater := p.Source.CreatedMs > s.targetBegan()
	if p.Target != nil {
		changedLater = p.Source.ModifiedMs > max(p.Source.CreatedMs, p.Target.ModifiedMs)
	}
	if changedLater {
		result.differences = []promotion.Difference{{
			Answer: promotion.Decide, State: promotion.Unknown, Caution: promotion.Secret, Changes: []int{0}, Changed: true,
			Source:     promotion.Value{Exists: true, Hidden: true},
			Target:     promotion.Value{Exists: p.Target != nil, Hidden: p.Target != nil},
			SourceMark: strconv.FormatInt(p.Source.ModifiedMs, 10),
		}}
	}
	return result
}

// openRequests maps each file of the target that has an open approval request to the number of that request.
func (s *stageComparison) openRequests() map[config.Key]uint64 {
	numbers := make(map[config.Key]uint64)
	for _, r := range s.ops.Requests.List(s.c, s.To.Namespace, true) {
		for i := range r.Items {
			k := r.Key(&r.Items[i])
			numbers[k] = cmp.Or(numbers[k], r.ID)
		}
	}
	return numbers
}
