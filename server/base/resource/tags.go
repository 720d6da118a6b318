package resource

import (
	"slices"
	"strings"
)

// Limits on the tags of a configuration, as in Nacos: their number, and the characters of each.
const (
	MaxConfigTags      = 5
	MaxConfigTagLength = 64
)

// TagApply is the default apply mark. An apply mark is a tag that lets `nacre apply --prune` delete a configuration.
const TagApply = "apply"

// MarkDeclaration returns the tag that makes another tag an apply mark, such as apply:git for git.
func MarkDeclaration(mark string) string { return TagApply + ":" + mark }

// ApplyMarks returns those of a configuration's tags that are apply marks, or declare one.
func ApplyMarks(tags []string) (marks []string) {
	for _, tag := range tags {
		if tag == TagApply || strings.HasPrefix(tag, MarkDeclaration("")) || slices.Contains(tags, MarkDeclaration(tag)) {
			marks = append(marks, tag)
		}
	}
	return marks
}

// CopiedTags returns the tags that a configuration gets from an original or an archive. Apply marks belong to one
// configuration, so the original's are dropped. Those in the tags that the target has now stay, if there is room.
func CopiedTags(original, target []string) []string {
	foreign := ApplyMarks(original)
	own := ApplyMarks(target)
	tags := slices.DeleteFunc(slices.Clone(original), func(tag string) bool {
		return slices.Contains(foreign, tag) && !slices.Contains(own, tag)
	})
	for _, mark := range own {
		if !slices.Contains(tags, mark) && len(tags) < MaxConfigTags {
			tags = append(tags, mark)
		}
	}
	return tags
}
