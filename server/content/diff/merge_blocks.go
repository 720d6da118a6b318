package diff

import (
	"slices"
	"strings"
)

// part is a run of lines in the base, in my version and in their version.
type part [3][]string

// conflicts reports whether both sides have changed the lines differently.
func (p part) conflicts() bool {
	return !slices.Equal(p[1], p[2]) && !slices.Equal(p[0], p[1]) && !slices.Equal(p[0], p[2])
}

// splitConflict splits a block, so that choosing a side doesn't revert a key that only the other side has changed. At
// least one of the parts conflicts: only MergeKeys can tell whether a merge without conflicts is right.
func splitConflict(block part) []part {
	var parts []part
	for _, p := range alignByKeys(block) {
		last := len(parts) - 1
		if last < 0 || !p.conflicts() || !parts[last].conflicts() {
			parts = append(parts, p)
			continue
		}
		for side := range p {
			parts[last][side] = append(parts[last][side], p[side]...)
		}
	}
	if !slices.ContainsFunc(parts, part.conflicts) {
		return []part{block}
	}
	return parts
}

// alignByKeys returns a part for each key that all sides have, and one for each run of added or removed keys between them.
// It returns nil if the lines don't line up: a key occurs twice, has moved, or a side has changed the structure.
func alignByKeys(block part) []part {
	sidesWith := make(map[string]int) // a bit for each side
	for side, lines := range block {
		for _, line := range lines {
			key, _ := keyOfLine(line)
			if sidesWith[key]&(1<<side) != 0 {
				return nil
			}
			sidesWith[key] |= 1 << side
		}
	}
	const allSides = 1<<len(block) - 1
	parts := []part{{}} // The keys of all sides have the odd indexes.
	indexOf := make(map[string]int)
	for side, lines := range block {
		gap := 0
		for _, line := range lines {
			key, hasValue := keyOfLine(line)
			at := gap
			if sidesWith[key] == allSides {
				at, gap = gap+1, gap+2
			} else if !hasValue {
				return nil
			}
			if earlier, ok := indexOf[key]; ok && earlier != at {
				return nil
			}
			indexOf[key] = at
			if gap >= len(parts) {
				parts = append(parts, part{}, part{})
			}
			parts[at][side] = append(parts[at][side], line)
		}
	}
	return slices.DeleteFunc(parts, func(p part) bool { return len(p[0])+len(p[1])+len(p[2]) == 0 })
}

// keyOfLine returns the text before the first colon or equals sign, with its indentation, or else the whole line. hasValue
// is false for a line that other lines may belong to, such as a parent key, a section or the start of a list item.
func keyOfLine(line string) (key string, hasValue bool) {
	i := strings.IndexAny(line, ":=")
	if i < 0 {
		return line, false
	}
	value := strings.TrimSpace(line[i+1:])
	opensBlock := value == "" || strings.ContainsAny(value[:1], "|>&#") || strings.ContainsAny(value[len(value)-1:], `{[\`)
	return line[:i], !opensBlock && !strings.HasPrefix(strings.TrimSpace(line), "-")
}
