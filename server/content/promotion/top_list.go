package promotion

import (
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// This file handles a content that is one list, such as a JSON array of routes. The keys of its items start with their labels, as
// [orders].uri does. Where a list under a key is one value, such a list is a content without keys, and is merged by lines.

// haveKeys reports whether two contents may be compared by keys. Each is nil if it can't be parsed.
func haveKeys(source, target *format.Fields) bool {
	if source.TopList() != nil && target.TopList() != nil {
		return hasNamedItem(source.TopList())
	}
	isSection := func(fields *format.Fields) bool { return fields != nil && fields.TopList() == nil }
	return isSection(source) && isSection(target)
}

// withContent returns `whole`, the differences with each list as one value. If `list` isn't nil, it is the source's TopList, and the
// result has the difference of the two contents in its place.
func withContent(whole map[string]*key, list *format.Field, source, target *File) map[string]*key {
	if list == nil {
		return whole
	}
	content := &key{Difference: wholeDifference(source, target, nil)}
	if byLines := compareLines(source, target); byLines != nil {
		content.Difference = byLines[0]
	}
	for i := range source.Versions {
		content.edits = append(content.edits, step{Version: &source.Versions[i], index: i})
	}
	return map[string]*key{digest(list.ID): content}
}

// topListByLines returns the difference of two contents whose lists can't be compared item by item. It asks again about the keys
// that were kept while they could.
func topListByLines(list *key, source, target *File) []Difference {
	byLines := compareLines(source, target)
	for i := range byLines {
		byLines[i].MergedMarks = slices.Concat(byLines[i].MergedMarks, list.MergedMarks)
	}
	return byLines
}

// contentMark returns the Difference.SourceMark of a version that is compared by lines.
func contentMark(v *Version) string { return digest(string(mask.Plain(v.Text))) }
