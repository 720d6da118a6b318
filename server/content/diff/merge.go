package diff

import (
	"slices"
	"strings"
)

// The marker lines around a conflict.
const (
	MarkMine   = "<<<<<<< mine"
	MarkBase   = "|||||||"
	MarkMiddle = "======="
	MarkTheirs = ">>>>>>> theirs"
)

// Conflict is a place that both sides changed differently.
type Conflict struct {
	Base, Mine, Theirs string
	// From and To are the first and last line of the conflict in the merged text, including the markers. Line
	// numbers start at 1.
	From, To int
}

// Merged is the result of merging two changes of one text.
type Merged struct {
	Text      []byte
	Conflicts []Conflict
}

// mergeLines does a three-way merge: it applies the changes in `mine` and `theirs` to `base`. If both changed the same
// or adjacent lines differently, the text contains all three versions between markers, and Conflicts has an entry.
func mergeLines(base, mine, theirs []byte) Merged {
	o, a, b := split(base), split(mine), split(theirs)
	sa, sb := compare(o, a, Options{}), compare(o, b, Options{})
	toA, toB := matches(sa, len(o)), matches(sb, len(o))
	var m merger
	io, ia, ib := 0, 0, 0
	for {
		// Lines that all three texts have in common.
		n := 0
		for io+n < len(o) && toA[io+n] == ia+n && toB[io+n] == ib+n {
			n++
		}
		m.write(o[io : io+n]...)
		io, ia, ib = io+n, ia+n, ib+n
		if io == len(o) && ia == len(a) && ib == len(b) {
			return m.out()
		}
		// Continue to the next line that all three texts have in common.
		no, na, nb := io, len(a), len(b)
		for no < len(o) && (toA[no] < 0 || toB[no] < 0) {
			no++
		}
		if no < len(o) {
			na, nb = toA[no], toB[no]
		}
		m.block(part{o[io:no], a[ia:na], b[ib:nb]})
		io, ia, ib = no, na, nb
	}
}

// matches maps each line of the first text to its index in the second text, or to -1 if it is missing there.
func matches(s *script, n int) []int {
	out := make([]int, n)
	j := 0
	for i := range out {
		if s.a[i] {
			out[i] = -1
			continue
		}
		for s.b[j] {
			j++
		}
		out[i] = j
		j++
	}
	return out
}

type merger struct {
	text      strings.Builder
	lines     int
	conflicts []Conflict
}

func (m *merger) out() Merged { return Merged{[]byte(m.text.String()), m.conflicts} }

func (m *merger) write(lines ...string) {
	for _, l := range lines {
		m.text.WriteString(l)
	}
	m.lines += len(lines)
}

// block merges and writes the lines between two that all three texts have in common.
func (m *merger) block(block part) {
	parts := []part{block}
	if block.conflicts() {
		parts = splitConflict(block)
	}
	for _, p := range parts {
		m.piece(p[0], p[1], p[2])
	}
}

// piece merges and writes a part that differs between the three texts.
func (m *merger) piece(base, mine, theirs []string) {
	switch {
	case slices.Equal(mine, theirs), slices.Equal(base, theirs):
		m.write(mine...)
	case slices.Equal(base, mine):
		m.write(theirs...)
	default:
		m.conflict(base, mine, theirs)
	}
}

// conflict writes the versions of all three texts.
func (m *merger) conflict(base, mine, theirs []string) {
	c := Conflict{strings.Join(base, ""), strings.Join(mine, ""), strings.Join(theirs, ""), m.lines + 1, 0}
	m.write(MarkMine + "\n")
	m.write(whole(mine)...)
	m.write(MarkBase + "\n")
	m.write(whole(base)...)
	m.write(MarkMiddle + "\n")
	m.write(whole(theirs)...)
	m.write(MarkTheirs + "\n")
	c.To = m.lines
	m.conflicts = append(m.conflicts, c)
}

// whole makes sure that the last line ends with a line break, because a marker follows.
func whole(lines []string) []string {
	n := len(lines)
	if n == 0 || strings.HasSuffix(lines[n-1], "\n") {
		return lines
	}
	return append(slices.Clone(lines[:n-1]), lines[n-1]+"\n")
}
