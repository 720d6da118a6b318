package diff

import (
	"bytes"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// MergeKeys does a three-way merge: it applies the changes in `mine` and `theirs` to `base`. Changes of different keys merge
// even within one line, and it is a conflict if applications would not read exactly the changes of both sides. With
// `wholeLists`, two changes of one list always conflict. Contents without keys, or with syntax errors, are merged by lines.
// Converting the line ends conflicts with nothing.
func MergeKeys(t format.Type, base, mine, theirs []byte, wholeLists bool) Merged {
	return acrossEditors(base, mine, theirs, func(base, mine, theirs []byte) Merged {
		return mergeKeys(t, base, mine, theirs, wholeLists)
	})
}

func mergeKeys(t format.Type, base, mine, theirs []byte, wholeLists bool) Merged {
	byLines := mergeLines(base, mine, theirs)
	if bytes.Equal(base, mine) || bytes.Equal(base, theirs) || bytes.Equal(mine, theirs) {
		return byLines
	}
	var sides keysOfMerge
	for i, text := range [][]byte{base, mine, theirs} {
		fields, err := fieldsOf(format.NewContent(t, text), base, mine, theirs)
		if err != nil {
			return byLines
		}
		sides[i] = fields
	}
	hasBoth := func(text []byte, lists listRule) bool {
		merged, err := fieldsOf(format.NewContent(t, text), base, mine, theirs)
		if wholeLists {
			lists = listsAsOne
		}
		sides[3] = merged
		return err == nil && sides.hasBoth(lists, 0)
	}
	// Items get other indexes when one is inserted, so lists are left to the lines unless they must be exact.
	if len(byLines.Conflicts) == 0 && hasBoth(byLines.Text, listsUnchecked) {
		return byLines
	}
	if text, ok := mergeAdjacent(t, base, mine, theirs); ok && hasBoth(text, listsByIndex) {
		return Merged{Text: text}
	}
	if text, ok := mergeWithinLines(base, mine, theirs); ok && hasBoth(text, listsByIndex) {
		return Merged{Text: text}
	}
	if len(byLines.Conflicts) > 0 {
		return byLines
	}
	return oneConflict(split(base), split(mine), split(theirs))
}

// listRule says how a merge checks a list that both sides have changed.
type listRule int

const (
	listsUnchecked listRule = iota
	listsByIndex
	listsAsOne
)

// keysOfMerge has the keys of the four contents of a three-way merge, in this order: the base, my version, their version and the result.
type keysOfMerge [4]*format.Fields

// hasBoth reports whether the result has the keys of the base with the changes of both sides, and no others. `depth` is
// the number of lists around the keys.
func (m keysOfMerge) hasBoth(lists listRule, depth int) bool {
	for i := range m {
		m[i] = m[i].Like(m[:3]...) // Only the three inputs decide what is a map, so a list that the merge left with a gap is a conflict.
	}
	checked := make(map[*format.Field]bool)
	for _, side := range m {
		for _, f := range side.All {
			if checked[f] || m[3].Fills(f) {
				continue
			}
			var key keyOfMerge
			for i := range m {
				match, err := m[i].Match(f)
				if err != nil {
					return false
				}
				key[i], checked[match] = match, true
			}
			if !key.hasBoth(lists, depth) {
				return false
			}
		}
	}
	return true
}

// keyOfMerge has one key's field in the base, my version, their version and the result of a merge. A field is nil if that content lacks the
// key.
type keyOfMerge [4]*format.Field

func (k keyOfMerge) hasBoth(lists listRule, depth int) bool {
	base, mine, theirs, merged := k[0], k[1], k[2], k[3]
	isList := !slices.ContainsFunc(k[:], func(f *format.Field) bool { return f != nil && f.Kind != format.List })
	switch {
	case isSame(base, mine):
		return isSame(merged, theirs)
	case isSame(base, theirs), isSame(mine, theirs):
		return isSame(merged, mine)
	case !isList, lists == listsAsOne:
		return false
	}
	return lists == listsUnchecked || depth < maxListDepth && k.itemsHaveBoth(depth)
}

func (k keyOfMerge) itemsHaveBoth(depth int) bool {
	var items [4][]format.Item
	longest := 0
	for side, list := range k {
		items[side] = list.Items(asWritten)
		longest = max(longest, len(items[side]))
	}
	for i := range longest {
		var item keysOfMerge
		for side := range item {
			item[side] = new(format.Fields)
			if i < len(items[side]) {
				item[side] = items[side][i].Fields()
			}
		}
		if !item.hasBoth(listsByIndex, depth+1) {
			return false
		}
	}
	return true
}

func isSame(a, b *format.Field) bool {
	var c comparer
	c.field("", a, b)
	return c.Empty()
}

// lineEdit is what one side makes of a line of the base, and what it inserts before that line.
type lineEdit struct{ inserted, line string }

// editsOf returns one edit per line of the base, and one for its end.
func editsOf(base, changed []byte) []lineEdit {
	edits := []lineEdit{{}}
	for _, p := range Lines(base, changed, Options{}).Places() {
		var right strings.Builder
		for _, l := range p.Right {
			right.WriteString(l.Text + "\n")
		}
		for _, l := range p.Same {
			edits[len(edits)-1].line = l.Text + "\n"
			edits = append(edits, lineEdit{})
		}
		if last := &edits[len(edits)-1]; len(p.Left) == 0 {
			last.inserted += right.String()
		} else {
			last.line = right.String()
		}
		edits = append(edits, make([]lineEdit, len(p.Left))...)
	}
	return edits
}

// mergeAdjacent merges line by line. It fails only if both sides change the same line.
func mergeAdjacent(t format.Type, base, mine, theirs []byte) (_ []byte, ok bool) {
	plain := func(text []byte) []byte { // without what only depends on the next line
		if t == format.JSON {
			text = withoutFinalCommas(text)
		}
		return withFinalNewline(text)
	}
	base = plain(base)
	lines, a, b := append(split(base), ""), editsOf(base, plain(mine)), editsOf(base, plain(theirs))
	var text []byte
	for i, line := range lines {
		if text = append(text, a[i].inserted...); a[i].inserted != b[i].inserted {
			text = append(text, b[i].inserted...)
		}
		switch {
		case a[i].line == line, a[i].line == b[i].line:
			text = append(text, b[i].line...)
		case b[i].line == line:
			text = append(text, a[i].line...)
		default:
			return nil, false
		}
	}
	if t == format.JSON {
		text = Commas(text)
	}
	if !bytes.HasSuffix(theirs, []byte("\n")) {
		text = bytes.TrimSuffix(text, []byte("\n"))
	}
	return text, true
}

// softBreak is a line break that only exists during a merge.
const softBreak = "\x00\n"

var breakEntries = strings.NewReplacer(
	",", softBreak+","+softBreak,
	"{", "{"+softBreak,
	"}", softBreak+"}",
)

// mergeWithinLines merges entries that share a line, as in compact JSON or an inline table. It doesn't know quotes, so
// the caller must check the keys of the result.
func mergeWithinLines(base, mine, theirs []byte) (_ []byte, ok bool) {
	var broken [3][]byte
	for i, text := range [][]byte{base, mine, theirs} {
		if bytes.IndexByte(text, 0) >= 0 {
			return nil, false
		}
		broken[i] = []byte(breakEntries.Replace(string(text)))
	}
	text, ok := mergeAdjacent(format.Text, broken[0], broken[1], broken[2])
	return bytes.ReplaceAll(text, []byte(softBreak), nil), ok
}

// oneConflict returns a merge in which everything between the common start and the common end conflicts.
func oneConflict(base, mine, theirs []string) Merged {
	start, end, most := 0, 0, min(len(base), len(mine), len(theirs))
	for start < most && base[start] == mine[start] && base[start] == theirs[start] {
		start++
	}
	last := func(lines []string) string { return lines[len(lines)-1-end] }
	for start+end < most && last(base) == last(mine) && last(base) == last(theirs) {
		end++
	}
	var m merger
	m.write(base[:start]...)
	m.conflict(base[start:len(base)-end], mine[start:len(mine)-end], theirs[start:len(theirs)-end])
	m.write(base[len(base)-end:]...)
	return m.out()
}
