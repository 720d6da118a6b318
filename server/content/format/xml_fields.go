package format

import "strings"

// xmlOutline returns an outline without positions, which has an entry for each pair of Flatten. An element is a list item if
// the content or one of its other versions repeats it.
func xmlOutline(content []byte, versions [][]byte) (*Outline, error) {
	pairs, err := Flatten(XML, content)
	if err != nil {
		return nil, err
	}
	repeated := make(repeatedElements)
	repeated.add(pairs)
	for _, version := range versions {
		other, _ := Flatten(XML, version) // an invalid version repeats nothing
		repeated.add(other)
	}
	o := &Outline{report: newReport(content), typ: XML, mostValues: MostPairs}
	document := o.addDocument(0)
	for _, p := range pairs {
		o.add(document, &entry{names: repeated.pathOf(p.Key), kind: String, value: p.Value})
	}
	return o, nil
}

// repeatedElements is a tree of the names of elements. Those that are repeated have a child with the name isRepeated.
type repeatedElements map[string]repeatedElements

const isRepeated = "[]"

func (r repeatedElements) add(pairs []Pair) {
	for _, p := range pairs {
		at := r
		for _, s := range splitKey(p.Key[:strings.LastIndexByte(p.Key, ']')+1]) {
			if isIndex(s) {
				at[isRepeated] = repeatedElements{}
				continue
			}
			if at[s.name] == nil {
				at[s.name] = make(repeatedElements)
			}
			at = at[s.name]
		}
	}
}

// pathOf adds the index [0] to the first of repeated elements, which has none in Flatten.
func (r repeatedElements) pathOf(key string) (path keyPath) {
	steps := splitKey(key)
	for i, s := range steps {
		path = append(path, s)
		if isIndex(s) {
			continue
		}
		r = r[s.name]
		hasIndex := i+1 < len(steps) && isIndex(steps[i+1])
		if r[isRepeated] != nil && !hasIndex {
			path = append(path, indexStep(0))
		}
	}
	return path
}
