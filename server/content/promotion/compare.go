package promotion

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// comparison compares two files that have keys.
type comparison struct {
	source, target *File
	from, into     *format.Fields
	// ids has the keys that differ. The other slices have the same order.
	ids          []string
	mine, theirs []timeline
	list         []Difference
}

// Compare returns the differences of two files: those of the source's keys in its order, then the rest.
func Compare(source, target *File) []Difference {
	c := comparison{source: source, target: target}
	c.from = fieldsOf(source.Type, source.text())
	c.into = fieldsOf(target.Type, target.text())
	if c.from == nil || c.into == nil || source.Type != target.Type {
		return compareLines(source, target)
	}
	for _, f := range c.from.All {
		if canonical(f) != canonical(c.into.Get(f.ID)) {
			c.ids = append(c.ids, f.ID)
		}
	}
	for _, f := range c.into.All {
		if c.from.Get(f.ID) == nil {
			c.ids = append(c.ids, f.ID)
		}
	}
	if len(c.ids) == 0 {
		return nil
	}
	c.mine = source.timelines(c.from, c.ids)
	c.theirs = target.timelines(c.into, c.ids)
	for i, id := range c.ids {
		d := differenceOf(c.from.Get(id), c.into.Get(id))
		d.State, d.Changes = stateOf(source, target, c.mine[i], c.theirs[i])
		if d.State == Undone {
			d.Reverted = c.mine[i].since(c.mine[i].had(c.theirs[i].last().value))
		}
		c.list = append(c.list, d)
	}
	c.findMoves()
	c.addCautions()
	return c.list
}

func differenceOf(from, into *format.Field) Difference {
	f := from
	if f == nil {
		f = into
	}
	return Difference{
		ID: digest(f.ID), Key: f.Key, Profile: f.Profile, Source: valueOf(from), Target: valueOf(into),
		SourceMark: digest(f.ID, canonical(from)), TargetMark: digest(f.ID, canonical(into)),
	}
}

// stateOf returns the state of a key whose current values differ, and Difference.Changes.
func stateOf(source, target *File, mine, theirs timeline) (State, []int) {
	sourceChange := &source.Versions[mine.last().version]
	targetChange := &target.Versions[theirs.last().version]
	targetIsLater := theirs.changed() && (!mine.changed() || targetChange.isAfter(sourceChange))
	sourceHad := mine.had(theirs.last().value)
	targetHad := theirs.had(mine.last().value)

	// A promotion with an edited value counts like one with the source's.
	arrived := func(s step) bool { return target.Versions[s.version].includes(sourceChange) }
	wentBack := targetIsLater && mine.changed() && theirs.had(theirs.last().value) >= 0
	hadOwnValue := theirs.last().value == absent && target.Versions[theirs[max(0, len(theirs)-2)].version].isAfter(sourceChange)
	switch {
	case mine.changed() && theirs.changed() && arrived(theirs.last()):
		return OwnValue, mine.since(len(mine) - 2)
	case theirs.last().value == absent && !theirs.changed() && arrived(theirs.last()): // left out of a new file
		return Missing, nil
	case wentBack && sourceHad >= 0 && (targetHad >= 0 || hadOwnValue || slices.ContainsFunc(theirs, arrived)):
		return Undone, theirs.since(len(theirs) - 2)
	case targetHad >= 0 && (targetIsLater || sourceHad < 0):
		return HotFix, theirs.since(targetHad)
	case sourceHad >= 0:
		return Pending, mine.since(sourceHad)
	case theirs.last().value == absent:
		return Missing, nil
	case mine.changed():
		return OwnValue, mine.since(len(mine) - 2)
	}
	return Lasting, nil
}

// findMoves finds the added keys that replace one for which the target has a value of its own.
func (c *comparison) findMoves() {
	byValue := make(map[string][]int)
	for i, d := range c.list {
		if t := c.mine[i]; d.State == OwnValue && !d.Source.Exists {
			byValue[t[len(t)-2].value] = append(byValue[t[len(t)-2].value], i)
		}
	}
	for i := range c.list {
		d := &c.list[i]
		if d.State != Pending || d.Target.Exists {
			continue
		}
		added := c.mine[i][c.mine[i].had(absent)+1]
		most := 0
		for _, old := range byValue[added.value] {
			former := c.into.Get(c.ids[old])
			n := likeness(c.from.Get(c.ids[i]), former)
			if n > most && c.mine[old].last().version >= added.version {
				most = n
				d.MovedFrom, d.Moved, d.movedID = former.Key, valueOf(former), former.ID
			}
		}
	}
}

// likeness rates whether one key is the new name of another. It is 0 unless they end alike or have the same section.
func likeness(a, b *format.Field) (n int) {
	if a.Profile != b.Profile {
		return 0
	}
	x, y := strings.Split(a.Name(), "."), strings.Split(b.Name(), ".")
	if len(x) > 1 && slices.Equal(x[:len(x)-1], y[:len(y)-1]) {
		return 1
	}
	for n < len(x) && n < len(y) && x[len(x)-1-n] == y[len(y)-1-n] {
		n++
	}
	return 2 * n
}

// addCautions decides what is selected.
func (c *comparison) addCautions() {
	forward := newJudge(c.source, c.from, c.into)
	backward := newJudge(c.target, c.into, c.from)
	for i := range c.list {
		d := &c.list[i]
		from, into := c.from.Get(c.ids[i]), c.into.Get(c.ids[i])
		switch {
		case from == nil:
			d.Caution = Removal
		case d.movedID != "":
			d.Caution, d.NeedsValue = secretCaution(d.Moved, Value{})
		default:
			forward.judge(d, from, into)
		}
		// A file that began as a copy of the source has got its own hosts since.
		if d.State == HotFix && from != nil && into != nil {
			if caution, _ := backward.belongsToStage(into, from); caution != "" {
				d.State, d.Changes = Lasting, nil
			}
		}
		d.Selected = d.State == Pending && d.Caution == ""
	}
	if c.target.Type != format.Properties {
		c.findBlocked()
	}
}

// findBlocked finds the new keys that can only be added if a key of the target is removed. If that removal is pending,
// both are selected.
func (c *comparison) findBlocked() {
	removed := make(map[string]*Difference)
	below := make(map[string][]*Difference)
	for i := range c.list {
		if d := &c.list[i]; !d.Source.Exists {
			removed[c.ids[i]] = d
			for _, section := range sectionsOf(c.ids[i]) {
				below[section] = append(below[section], d)
			}
		}
	}
	for i := range c.list {
		d := &c.list[i]
		if d.Target.Exists {
			continue
		}
		inTheWay := slices.Clone(below[c.ids[i]])
		for _, section := range sectionsOf(c.ids[i]) {
			if r := removed[section]; r != nil {
				inTheWay = append(inTheWay, r)
			}
		}
		if slices.ContainsFunc(inTheWay, func(r *Difference) bool { return r.State != Pending }) {
			d.Caution, d.Selected = Blocked, false
		}
		for _, r := range inTheWay {
			if d.Selected {
				r.Caution, r.Selected = "", true
			}
		}
	}
}

// sectionsOf returns the IDs that the sections around a field would have.
func sectionsOf(id string) (sections []string) {
	for i := range len(id) {
		if id[i] == '.' {
			sections = append(sections, id[:i])
		}
	}
	return sections
}

// New returns the differences of a file that the target lacks: all its keys, without states.
func New(source *File) (list []Difference) {
	fields := fieldsOf(source.Type, source.text())
	if fields == nil || len(fields.All) == 0 {
		d := wholeDifference(source, &File{Versions: []Version{{}}}, source.text())
		d.Target = Value{}
		return []Difference{d}
	}
	j := judge{words: source.Words}
	for _, f := range fields.All {
		d := differenceOf(f, nil)
		j.judge(&d, f, nil)
		list = append(list, d)
	}
	return list
}
