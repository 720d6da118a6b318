package promotion

import (
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
)

// These markers stand in for a key's value in its history. `absent` means that a version lacks the key, and `unclear` means that the key is
// ambiguous there, for example because it has several spellings.
const (
	absent  = "\x00"
	unclear = "\x01"
)

func canonical(f *format.Field) string {
	if f == nil {
		return absent
	}
	return plain(f.Value)
}

// step is one entry in the history of a key: a value, and the version of the file that set it.
type step struct {
	*Version
	index int // the version's index in File.Versions
	value string
	field *format.Field // nil if the version lacks the key, or the file is compared by lines
}

// timeline has the values of one key or of a whole content, oldest first. It is never empty.
type timeline []step

func (t timeline) last() step            { return t[len(t)-1] }
func (t timeline) has(value string) bool { return t.lastIndex(value) >= 0 }

func (t timeline) lastIndex(value string) int {
	for i := range slices.Backward(t) {
		if t[i].value == value {
			return i
		}
	}
	return -1
}

// after returns the indexes of the file's versions that changed the value after the step s.
func (t timeline) after(s step) (versions []int) {
	for _, later := range t {
		if later.index > s.index {
			versions = append(versions, later.index)
		}
	}
	return versions
}

func (t timeline) with(s step) timeline {
	if len(t) > 0 && t.last().value == s.value {
		return t
	}
	return append(t, s)
}

// hadItem reports whether any version of a list contained the given item, or an item with the same "id" or "name".
func (t timeline) hadItem(item format.Item) bool {
	isSame := func(other format.Item) bool {
		return other.Value == item.Value || item.Name != "" && other.Name == item.Name
	}
	return slices.ContainsFunc(t, func(s step) bool { return slices.ContainsFunc(s.field.Items(plain), isSame) })
}

// withoutTrials returns the history of a value without its trials. A trial is an edit that was undone before the other stage adopted it: A,
// B, A becomes just A.
func (t timeline) withoutTrials(other timeline) (kept timeline) {
	for _, s := range t {
		wasFollowed := func(edit step) bool {
			return slices.ContainsFunc(other, func(o step) bool {
				isBetween := o.isAfter(edit.Version) && s.isAfter(o.Version)
				return isBetween && (o.value == edit.value || o.includes(edit.Version))
			})
		}
		if start := kept.lastIndex(s.value); start >= 0 && !slices.ContainsFunc(kept[start+1:], wasFollowed) {
			kept = kept[:start+1]
		} else {
			kept = append(kept, s)
		}
	}
	return kept
}

// since returns the history t without the values that had already been replaced when the version v was published. v is a
// version of the other stage's file.
func (t timeline) since(v *Version) timeline {
	for len(t) > 1 && v.isAfter(t[1].Version) {
		t = t[1:]
	}
	return t
}

// maxParsed limits the memory of the parsed versions of one file, in bytes.
const maxParsed = 256 << 20

// parse returns the file and the fields of each of its versions, with nil for a version that can't be parsed. `now` has the
// fields of the current version. Once maxParsed bytes are used, all older versions get nil, too, and the returned file is a
// copy whose MaxVersions is the number of versions that were read.
func (f *File) parse(now *format.Fields) (*File, []*format.Fields) {
	last := len(f.Versions) - 1
	versions, read := parseNewest(f.Versions[:last], func(v *Version) *format.Fields { return f.fieldsOf(v.Text) }, maxParsed)
	if read < last {
		f = new(*f)
		f.MaxVersions = read + 1
	}
	return f, append(versions, now)
}

// parseNewest parses versions, from the newest on, until they have used up a budget of bytes. It also returns
// how many versions it has read.
func parseNewest(versions []Version, parse func(*Version) *format.Fields, budget int) (all []*format.Fields, read int) {
	all = make([]*format.Fields, len(versions))
	for ; read < len(versions) && budget > 0; read++ {
		i := len(versions) - 1 - read
		all[i] = parse(&versions[i])
		if all[i] != nil {
			budget -= all[i].Size()
		}
	}
	return all, read
}

// timelineOf returns the successive values that a key had in the versions of a file. `key` may be a field of another file. Versions that
// can't be parsed are skipped.
func (f *File) timelineOf(versions []*format.Fields, key *format.Field) (t timeline) {
	for i, fields := range versions {
		if fields == nil {
			continue
		}
		field, err := fields.Match(key)
		s := step{Version: &f.Versions[i], index: i, value: canonical(field), field: field}
		if err != nil {
			s.value = unclear
		}
		t = t.with(s)
	}
	return t
}

// base is a point at which the two stages agreed on a key, as indexes into the source's and the target's history of values. They agreed if
// they had the same value, or if the source's value was promoted with an edit.
type base struct{ source, target int }

// past is the history of a key or of a whole content in both stages.
type past struct {
	// edits has all values that the source has had. sourceSteps omits the values that the source undid before the target adopted them.
	// targetSteps has all values of the target.
	edits, sourceSteps, targetSteps timeline
	// bases has the points at which both stages agreed, oldest first. `base` is the latest of them or, if there is none, the start of both
	// histories.
	bases []base
	base  base
}

// follows is a callback that reports whether the target's value p.targetSteps[j] was derived from the source's value
// p.sourceSteps[i], although the two differ. This happens if a user edits the value while promoting it. The callback runs
// while p is being built, so p.bases covers only the target's values before j.
type follows func(p *past, i, j int) bool

func isPromoted(p *past, i, j int) bool { return p.targetSteps[j].includes(p.sourceSteps[i].Version) }

// pastOf combines the histories of a value in both stages, and finds the points at which the stages agreed. It replays the edits of both
// stages in chronological order.
func pastOf(edits, targetSteps timeline, follows follows) past {
	p := past{edits: edits, sourceSteps: edits.withoutTrials(targetSteps), targetSteps: targetSteps}
	for i, j := 0, 0; i < len(p.sourceSteps) || j < len(targetSteps); {
		if j == len(targetSteps) || i < len(p.sourceSteps) && !p.sourceSteps[i].isAfter(targetSteps[j].Version) {
			p.sourceStep(i, j)
			i++
		} else {
			p.targetStep(i, j, follows)
			j++
		}
	}
	return p
}

func (p *past) agree(b base) {
	p.base = b
	p.bases = append(p.bases, b)
}

// sourceStep records that the stages agreed if the source's value p.sourceSteps[i] equals the value that the target had
// when the source set it. j is the number of values that the target had had by then. The source's first value may also
// match an earlier value of the target.
func (p *past) sourceStep(i, j int) {
	at := p.targetSteps[:j].lastIndex(p.sourceSteps[i].value)
	if at >= 0 && (i == 0 || at == j-1) {
		p.agree(base{i, at})
	}
}

// targetStep records that the stages agreed if p.targetSteps[j] adopts any value that the source has had since they last
// agreed. i is the number of values that the source has had so far. If the target removes the key, the stages agree only if the
// source lacks the key at that time, too.
func (p *past) targetStep(i, j int, follows follows) {
	isRemoval := j > 0 && p.targetSteps[j].value == absent
	for at := i - 1; at >= p.base.source; at-- {
		isSame := p.sourceSteps[at].value == p.targetSteps[j].value && (!isRemoval || at == i-1)
		if isSame || follows(p, at, j) {
			p.agree(base{at, j})
			return
		}
	}
}

func (p *past) sourceChanged() bool { return p.base.source < len(p.sourceSteps)-1 }
func (p *past) targetChanged() bool { return p.base.target < len(p.targetSteps)-1 }
func (p *past) targetIsLater() bool {
	return p.targetSteps.last().isAfter(p.sourceSteps.last().Version)
}

// isShared reports whether both stages had exactly the same value at the point of agreement b, rather than a value that was
// edited in a promotion.
func (p *past) isShared(b base) bool {
	return p.sourceSteps[b.source].value == p.targetSteps[b.target].value
}

// beforeBase returns the index in sourceSteps of the second most recent value on which both stages agreed, or 0 if there
// is none. For example, if they agreed on A and later on B, it returns the index of A.
func (p *past) beforeBase() int {
	for _, b := range slices.Backward(p.bases) {
		if b.source < p.base.source {
			return b.source
		}
	}
	return 0
}

// gotOwnValue reports whether both stages have changed a key since they last agreed, the source first, and the target still has the key.
func (p *past) gotOwnValue() bool {
	if !p.sourceChanged() || !p.targetChanged() || p.targetSteps.last().value == absent {
		return false
	}
	return p.targetSteps[p.base.target+1].isAfter(p.sourceSteps[p.base.source+1].Version)
}

// isReversal reports whether the source's change might just be a return to an earlier value that isn't meant for the
// target, such as the end of a test or the import of an outdated export.
func (p *past) isReversal() bool { return p.mayEndTrial() || p.mayBeOutdatedImport() }

// mayEndTrial reports whether the source's last edit might just end a test of the target's value. For example, the source
// had A, switched to B, which the target already had, and then went back to A.
func (p *past) mayEndTrial() bool {
	taken := p.sourceSteps[p.base.source]
	isEarlier := func(s step) bool { return s.index < taken.index && s.value == p.edits.last().value }
	return taken.isAfter(p.targetSteps[p.base.target].Version) && slices.ContainsFunc(p.edits, isEarlier)
}

// mayBeOutdatedImport reports whether the source's last edit was an import that brought back an earlier value. The user
// may have imported an outdated export by mistake.
func (p *past) mayBeOutdatedImport() bool {
	if len(p.edits) < 2 || !p.edits.last().Imported {
		return false
	}
	now := p.edits.last().value
	first := func(value string) int {
		return slices.IndexFunc(p.edits, func(s step) bool { return s.value == value })
	}
	return p.sourceSteps[:len(p.sourceSteps)-1].has(now) || first(now) < first(p.edits[len(p.edits)-2].value)
}

// missesLastEdit reports whether the source has changed the value, and the target hasn't had the source's latest value at any time since
// that change.
func (p *past) missesLastEdit() bool {
	last := p.edits.last()
	return len(p.edits) > 1 && !p.targetSteps.since(last.Version).has(last.value)
}

// returnsToSharedValue reports whether the source's last edit changed the value from A to B, where A is the target's
// current value, and the target had B only before that edit. Such an edit is ambiguous: the source may have finished
// testing A, or may be retrying B after both stages rolled it back.
func (p *past) returnsToSharedValue() bool {
	if !p.missesLastEdit() {
		return false
	}
	return p.edits[len(p.edits)-2].value == p.targetSteps.last().value && p.targetSteps.has(p.edits.last().value)
}

// missingEdits returns the source's versions that changed a key since the source last had the target's current value. If the source never
// had that value, it returns all versions that changed the key.
func (p *past) missingEdits() []int {
	return p.edits.after(p.edits[max(0, p.edits.lastIndex(p.targetSteps.last().value))])
}

// marksAfter returns a digest, in the form of Difference.SourceMark, for each value that the source had after sourceSteps[since] and before
// its current value.
func (p *past) marksAfter(since int, id string) (marks []string) {
	for i := since + 1; i < len(p.sourceSteps)-1; i++ {
		marks = append(marks, digest(id, p.sourceSteps[i].value))
	}
	return marks
}

// verdict says whether a key should be promoted, judging only by its history in both stages. The checks for secrets,
// hosts and stage names in its value come later.
type verdict struct {
	state State
	// open means that the source has a change to offer to the target. If `doubt` is set, too, the change needs a decision for that reason.
	open  bool
	doubt Caution
	// since is an index into past.sourceSteps. The source's edits after that value are the changes to promote.
	since int
}

func (p *past) verdict() verdict {
	own := p.targetSteps.last().value
	isEdited := len(p.bases) > 0 && !p.isShared(p.base)
	wentBack := p.targetChanged() && p.targetSteps[:p.base.target+1].has(own)
	wentBackTo := p.sourceSteps[:p.base.source+1].lastIndex(own)
	isUndone := wentBack && wentBackTo >= 0
	hadSameValue := slices.ContainsFunc(p.bases, func(b base) bool { return p.isShared(b) && p.sourceSteps[b.source].value != absent })
	v := verdict{state: OwnValue, since: p.base.source}
	if own == absent {
		v.state = Missing
	}

	if !p.sourceChanged() {
		switch {
		case isUndone:
			v.state, v.since = Undone, wentBackTo
		case wentBack && isEdited && p.base.source > 0:
			v.state, v.since = Undone, p.beforeBase()
		case len(p.bases) > 0 && !isEdited:
			v.state = HotFix
		case own == absent:
		case len(p.sourceSteps) > 1:
			v.since = len(p.sourceSteps) - 2
		default:
			v.state = Lasting
		}
		return v
	}

	v.open = true
	switch {
	case p.isShared(p.base) && !p.targetChanged():
		v.state = Pending
	case isUndone && !p.targetIsLater(): // The source has changed the key again after the target's undo.
		v.state, v.since = Pending, wentBackTo
	case p.sourceSteps.last().value == absent:
		v.doubt = Removal
	case !hadSameValue && p.gotOwnValue(): // The target added the key later than the source, with its own value.
		v.open = false
	case len(p.targetSteps) > 1 && (hadSameValue || p.isShared(p.base)):
		v.doubt = Conflict
	case own == absent:
		v.doubt = NoBase
	default: // the stages have always had values of their own
		v.open = false
	}
	return v
}
