package promote

import (
	"cmp"
	"context"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unique"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// comparedPair is the result of comparing two files, or of listing the keys of one. It is the same for all callers, and
// immutable.
type comparedPair struct {
	stamp       pairStamp
	differences []promotion.Difference
	cells       []promotion.Cell
	hasKeys     bool
	keyType     format.Type
	// hasFailed means that the comparison has panicked.
	hasFailed bool
	// source and target have the changes in the histories of the two files. `differences` and `cells` refer to them by index.
	source, target []*ops.Version
	// nids[0][i] is the history row ID of source[i], and nids[1][i] that of target[i]. The IDs remain available even after
	// dropUnshown has set entries of those two lists to nil.
	nids                    [2][]int64
	oldest, oldestMs, cutMs int64
	// sets maps each change set that has changed the source file to the ID of one of its history rows.
	sets map[string]int64
}

// dropUnshown saves memory by setting the entries of p.source and p.target to nil that users never see. Only each difference's
// last change in the source and in the target is kept.
func (p *comparedPair) dropUnshown() {
	shown := make(map[*ops.Version]bool)
	for _, d := range p.differences {
		if n := len(d.Changes); n > 0 {
			shown[p.source[d.Changes[n-1]]] = true
		}
		if n := len(d.TargetChanges); n > 0 {
			shown[p.target[d.TargetChanges[n-1]]] = true
		}
	}
	for _, changes := range [][]*ops.Version{p.source, p.target} {
		for i, v := range changes {
			if !shown[v] {
				changes[i] = nil
			}
		}
	}
}

// pairStamp identifies the inputs of a comparison, apart from the history: the state of both files, and the names of their
// stages (see stageWords). A cached result is used only if its stamp still matches.
type pairStamp struct {
	files [2]ops.FileStamp
	words unique.Handle[string]
}

// size estimates the memory that a cached comparison takes, in bytes.
func (p *comparedPair) size() int {
	size := 600 + 100*len(p.sets)
	for _, v := range slices.Concat(p.source, p.target) {
		size += 16
		if v != nil {
			size += 500
		}
	}
	for i := range p.differences {
		size += p.differences[i].Size()
	}
	for i := range p.cells {
		size += 150 + len(p.cells[i].Key) + 2*len(p.cells[i].Text)
	}
	return size
}

// use records in p.oldest and p.cutMs how far back the history h was read. It returns the changes of h and the IDs of their
// history rows.
func (p *comparedPair) use(h *fileHistory) (changes []*ops.Version, nids []int64) {
	if p.oldest == 0 || h.oldest != 0 && h.oldest < p.oldest {
		p.oldest, p.oldestMs = h.oldest, h.oldestMs
	}
	p.cutMs = max(p.cutMs, h.cutMs)
	for _, v := range h.changes {
		changes = append(changes, &v)
		nids = append(nids, v.NID)
	}
	return changes, nids
}

const (
	// The cache of comparisons may use comparedBytes of memory, plus comparedBytesEach for each configuration on the server.
	comparedBytes     = 64 << 20
	comparedBytesEach = 8 << 10
	// comparers is the maximum number of ordinary comparisons that a node runs at a time. Files of more than largeContent bytes
	// have a separate queue, and are compared one pair at a time, because parsing them takes much memory.
	comparers    = 4
	largeContent = 256 << 10
	// maxUnfinished limits the queue of comparisons that Service.Run finishes in the background.
	maxUnfinished = 16
	// maxBatchPairs is the maximum number of file pairs whose histories are read together.
	maxBatchPairs = 25
)

// comparedPairs caches comparisons by source and target, because each reads and parses the history of two files.
type comparedPairs struct {
	turns, largeTurn chan struct{}
	// unfinished queues the comparisons that a request couldn't wait for. Service.Run completes them in the background.
	unfinished chan func(context.Context, ops.Caller)

	mu    sync.Mutex
	pairs map[[2]config.Key]*comparedPair
	size  int
	// oldest and newest are the IDs of the first and the last row of the configuration history, as of the last call of refresh.
	oldest, newest int64
	expiry         config.Expiry
	// configs is the number of configurations that the server had when `oldest` and `newest` were read.
	configs int64
}

func newComparedPairs() *comparedPairs {
	return &comparedPairs{
		turns: make(chan struct{}, comparers), largeTurn: make(chan struct{}, 1), pairs: make(map[[2]config.Key]*comparedPair),
		unfinished: make(chan func(context.Context, ops.Caller), maxUnfinished),
	}
}

// enter limits the number of concurrent comparisons: it waits until the given files may be compared, or until ctx ends. Nil
// files are ignored. After a success, the caller must call `leave` when it is done.
func (c *comparedPairs) enter(ctx context.Context, files ...*ops.Config) (leave func(), _ error) {
	turn := c.turns
	if slices.ContainsFunc(files, func(f *ops.Config) bool { return f != nil && f.Content.Size() > largeContent }) {
		turn = c.largeTurn
	}
	if ctx.Err() == nil {
		select {
		case turn <- struct{}{}:
			return func() { <-turn }, nil
		case <-ctx.Done():
		}
	}
	return nil, fault.Wrap(fault.Unavailable, ctx.Err(), "timeout while reading the history; try again")
}

func (c *comparedPairs) get(keys [2]config.Key, stamp pairStamp) *comparedPair {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.pairs[keys]
	if p == nil || p.stamp != stamp {
		return nil
	}
	usesDeletedRow := p.oldest != 0 && p.oldest < c.oldest
	if usesDeletedRow || c.expiry.Covers(p.oldest, p.oldestMs) {
		return nil
	}
	return p
}

// differingPairs returns the pairs of corresponding files in two stages, except the pairs that the cache knows to be equal. Call
// comparedPairs.refresh first.
func (o *Service) differingPairs(c ops.Caller, from, to stages.Stage) []ops.FilePair {
	words := unique.Make(o.wordsOf(from, to).String())
	return o.ops.Stages.AllPairs(c, from, to, func(keys [2]config.Key, files [2]ops.FileStamp) bool {
		known := o.compared.get(keys, pairStamp{files, words})
		return known != nil && len(known.differences) == 0
	})
}

func (c *comparedPairs) put(keys [2]config.Key, p *comparedPair) {
	c.mu.Lock()
	defer c.mu.Unlock()
	limit := comparedBytes + comparedBytesEach*int(c.configs)
	c.removeLocked(keys)
	c.size += p.size()
	for other := range c.pairs { // Evict arbitrary entries until the new entry fits.
		if c.size <= limit {
			break
		}
		c.removeLocked(other)
	}
	c.pairs[keys] = p
}

func (c *comparedPairs) removeLocked(keys [2]config.Key) {
	if p := c.pairs[keys]; p != nil {
		c.size -= p.size()
		delete(c.pairs, keys)
	}
}

// refresh invalidates the cached comparisons of files whose history has changed. That can happen while a file stays the same,
// because old rows expire and imports add rows.
func (c *comparedPairs) refresh(ctx context.Context, history ops.Stages) error {
	c.mu.Lock()
	seen := c.newest
	if len(c.pairs) == 0 {
		seen = -1
	}
	c.mu.Unlock()
	growth, err := history.HistorySince(ctx, seen)
	if err != nil {
		return err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.oldest = cmp.Or(growth.Oldest, c.newest+1)
	c.newest = max(c.newest, growth.Newest)
	c.configs = growth.Configs
	c.expiry = growth.Expiry
	if !growth.AffectsAny() {
		return nil
	}
	for keys := range c.pairs {
		if growth.Affects(keys[0]) || growth.Affects(keys[1]) {
			c.removeLocked(keys)
		}
	}
	return nil
}

// stageWords has the words that stand for the source stage and for the target stage, such as "test" and "prod". A
// comparison uses them to warn about values that name the source stage, such as db-test.
type stageWords struct{ source, target []string }

func (w stageWords) String() string {
	return strings.Join(w.source, " ") + "/" + strings.Join(w.target, " ")
}

func stampOf(p ops.FilePair, words stageWords) pairStamp {
	return pairStamp{[2]ops.FileStamp{p.Source.Stamp(), p.Target.Stamp()}, unique.Make(words.String())}
}

// comparePair compares two files, neither of which is secret or encrypted as a whole, and caches the result. If the target
// lacks the file, the result lists all keys of the source file, and the caller must still set their State with answerNew.
func (o *Service) comparePair(ctx context.Context, r *ops.StageReader, p ops.FilePair, words stageWords) (result *comparedPair, _ error) {
	cache := o.compared
	leave, err := cache.enter(ctx, p.Source, p.Target)
	if err != nil {
		return nil, err
	}
	defer leave()
	keys := [2]config.Key{p.Source.Key, p.TargetKey}
	result = &comparedPair{stamp: stampOf(p, words)}
	// Another request may have compared these files while this one was waiting.
	if known := cache.get(keys, result.stamp); known != nil {
		return known, nil
	}
	defer func() {
		if cause := recover(); cause != nil { // Comparisons run in goroutines of their own, where a panic would end the process.
			o.log.Error("comparison of stages failed", "source", p.Source.Key.String(), "target", p.TargetKey.String(), "panic", cause, "stack", string(debug.Stack()))
			result = failedPair(p, words)
			cache.put(keys, result)
		}
	}()
	if !isSurelyEqual(p) {
		if err := compareHistories(ctx, r, p, words, result); err != nil {
			return nil, err
		}
	}
	cache.put(keys, result)
	return result, nil
}

// isSurelyEqual reports whether two files have no differences, whatever their histories are. That isn't so for files with secrets,
// because only the history shows whether a secret has changed.
func isSurelyEqual(p ops.FilePair) bool {
	return p.Source.HasSameText(p.Target) && !mask.Has(p.Source.Content.MaskedToRead()) && !mask.Has(p.Target.Content.MaskedToRead())
}

// failedPair returns the result for files that couldn't be compared: one difference that needs a decision.
func failedPair(p ops.FilePair, words stageWords) *comparedPair {
	d := promotion.Difference{
		Answer: promotion.Decide, State: promotion.Unknown, Caution: promotion.Failed, Changes: []int{0},
		Source: promotion.Value{Exists: true}, Target: promotion.Value{Exists: p.Target != nil},
		SourceMark: strconv.FormatInt(p.Source.ModifiedMs, 10),
	}
	return &comparedPair{
		stamp: stampOf(p, words), hasFailed: true, differences: []promotion.Difference{d}, source: []*ops.Version{new(p.Source.LastChange())},
	}
}

func compareHistories(ctx context.Context, r *ops.StageReader, p ops.FilePair, words stageWords, result *comparedPair) error {
	source, err := readHistory(ctx, r, p.Source, p.TargetKey, words.source)
	if err != nil {
		return err
	}
	result.source, result.nids[0] = result.use(source)
	result.sets = source.sets()
	result.keyType = source.Type
	if p.Target == nil {
		// Read the target file's last history row, which shows whether the file was deleted.
		row, err := r.LastRow(ctx, p.TargetKey)
		if row != nil {
			result.target, result.nids[1] = result.use(&fileHistory{changes: []ops.Version{*row}, oldest: row.NID, oldestMs: row.AtMs})
		}
		source.Versions[len(source.Versions)-1].Text = source.currentText() // New reads no other text.
		result.differences = promotion.New(&source.File)
		return err
	}
	target, err := readHistory(ctx, r, p.Target, p.Source.Key, words.target)
	if err != nil {
		return err
	}
	result.target, result.nids[1] = result.use(target)
	result.differences = source.differencesFrom(target)
	result.dropUnshown()
	return nil
}

// cellsOf returns the keys and values of one file, from the cache if possible. The file must not be secret or encrypted as a
// whole. Call comparedPairs.refresh first.
func (o *Service) cellsOf(ctx context.Context, r *ops.StageReader, file *ops.Config, parsed *format.Contents) (*comparedPair, error) {
	cache := o.compared
	keys := [2]config.Key{file.Key}
	result := &comparedPair{stamp: stampOf(ops.FilePair{Source: file}, stageWords{})}
	if known := cache.get(keys, result.stamp); known != nil {
		return known, nil
	}
	leave, err := cache.enter(ctx, file)
	if err != nil {
		return nil, err
	}
	defer leave()
	h, err := readHistory(ctx, r, file, config.Key{}, nil)
	if err != nil {
		return nil, err
	}
	result.source, _ = result.use(h)
	h.Parsed = parsed
	result.cells, result.hasKeys = h.cells()
	cache.put(keys, result)
	return result, nil
}

// compareInTurn compares pairs of files one after another, and reads their histories together. No file may be secret or encrypted as a
// whole.
func (o *Service) compareInTurn(ctx context.Context, c ops.Caller, pairs []ops.FilePair, words stageWords) ([]*comparedPair, error) {
	var files []config.Key
	for _, p := range pairs {
		files = append(files, p.Source.Key, p.TargetKey)
	}
	reader := o.ops.Stages.Reader(c, files...)
	results := make([]*comparedPair, len(pairs))
	for i, p := range pairs {
		var err error
		if results[i], err = o.comparePair(ctx, reader, p, words); err != nil {
			return nil, err
		}
	}
	return results, nil
}

// finishLater queues pairs of files for Service.Run, which compares them in the background and caches the results. It does
// nothing if the queue is full.
func (o *Service) finishLater(pairs []ops.FilePair, words stageWords) {
	finish := func(ctx context.Context, c ops.Caller) {
		for batch := range slices.Chunk(pairs, maxBatchPairs) {
			if _, err := o.compareInTurn(ctx, c, batch, words); err != nil {
				return // A failed comparison isn't cached, so the next request repeats it and gets the error.
			}
		}
	}
	select {
	case o.compared.unfinished <- finish:
	default:
	}
}

// Run finishes the comparisons whose callers stopped waiting, until ctx ends. c must be allowed to view everything.
func (o *Service) Run(ctx context.Context, c ops.Caller) error {
	for {
		select {
		case finish := <-o.compared.unfinished:
			finish(ctx, c)
		case <-ctx.Done():
			return nil
		}
	}
}
