package search

import (
	"slices"
	"sort"
)

// blockSize is the usual number of rows in a block.
const blockSize = 512

// rows is a sorted list, stored in blocks. It is immutable: rows.with returns a new list and copies only the blocks
// that differ, so the cost of a change barely depends on the length of the list.
type rows struct {
	blocks [][]row // no block is empty
	ends   []int   // the number of rows up to the end of each block
}

// change adds or removes a row.
type change struct {
	row
	present bool
}

func (l *rows) len() int {
	if len(l.ends) == 0 {
		return 0
	}
	return l.ends[len(l.ends)-1]
}

func (l *rows) at(i int) *row {
	b := sort.SearchInts(l.ends, i+1)
	return &l.blocks[b][i-l.ends[b]+len(l.blocks[b])]
}

// search returns the index of the first row for which the predicate `after` is true. The predicate must be false
// for all earlier rows and true for all later ones.
func (l *rows) search(after func(*row) bool) int {
	b := sort.Search(len(l.blocks), func(i int) bool { return after(&l.blocks[i][len(l.blocks[i])-1]) })
	if b == len(l.blocks) {
		return l.len()
	}
	block := l.blocks[b]
	return l.ends[b] - len(block) + sort.Search(len(block), func(i int) bool { return after(&block[i]) })
}

// part returns the rows in the index range [from, to), in blocks.
func (l *rows) part(from, to int) (blocks [][]row) {
	for b := sort.SearchInts(l.ends, from+1); from < to; b++ {
		block := l.blocks[b]
		first := l.ends[b] - len(block)
		blocks = append(blocks, block[from-first:min(to-first, len(block))])
		from = l.ends[b]
	}
	return blocks
}

// add appends a block, or several if it is too large. Small blocks are joined.
func (l *rows) add(block []row) {
	if last := len(l.blocks) - 1; last >= 0 && len(block) > 0 && len(block)+len(l.blocks[last]) <= blockSize/2 {
		l.blocks[last] = slices.Concat(l.blocks[last], block)
		l.ends[last] += len(block)
		return
	}
	for len(block) > 2*blockSize {
		l.append(slices.Clone(block[:blockSize]))
		block = block[blockSize:]
	}
	if len(block) > 0 {
		l.append(slices.Clip(block))
	}
}

func (l *rows) append(block []row) {
	l.ends = append(l.ends, l.len()+len(block))
	l.blocks = append(l.blocks, block)
}

// with returns the list after the changes, which must be sorted. Adding a row twice or removing a missing one
// has no effect.
func (l *rows) with(changes []change, compare func(a, b *row) int) rows {
	out := rows{blocks: make([][]row, 0, len(l.blocks)+1), ends: make([]int, 0, len(l.blocks)+1)}
	for i, block := range l.blocks {
		n := len(changes)
		if i+1 < len(l.blocks) {
			next := &l.blocks[i+1][0]
			n = sort.Search(n, func(j int) bool { return compare(&changes[j].row, next) >= 0 })
		}
		if n == 0 {
			out.append(block)
			continue
		}
		out.add(merge(block, changes[:n], compare))
		changes = changes[n:]
	}
	out.add(merge(nil, changes, compare))
	return out
}

func merge(block []row, changes []change, compare func(a, b *row) int) []row {
	out := make([]row, 0, len(block)+len(changes))
	for i := range changes {
		c := &changes[i]
		at, found := slices.BinarySearchFunc(block, c, func(r row, c *change) int { return compare(&r, &c.row) })
		out = append(out, block[:at]...)
		if c.present {
			out = append(out, c.row)
		}
		if found {
			at++
		}
		block = block[at:]
	}
	return append(out, block...)
}
