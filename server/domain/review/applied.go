package review

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// A file that nacre apply finds unchanged gets no history row that could say so. Its revision is stored as a mark of a Kept instead, one
// Kept for each namespace. A mark is a digest of the file's name, a colon and the revision.

// appliedFile names the Kept of a namespace. No real file has an empty data ID.
func appliedFile(namespace string) File { return File{Namespace: namespace, Group: resource.TagApply} }

func appliedPrefix(k resource.ConfigKey) string {
	return digest([]byte(k.Group + "\x00" + k.DataID))[:16] + ":"
}

// appliedMarks returns the marks of a file. It has several only after simultaneous calls of SetApplied.
func (s *State) appliedMarks(k resource.ConfigKey) []string {
	whole := resource.ConfigKey(appliedFile(k.Namespace))
	marks, prefix := s.Kept(whole, whole).Marks, appliedPrefix(k)
	from, _ := slices.BinarySearch(marks, prefix)
	to := from
	for to < len(marks) && strings.HasPrefix(marks[to], prefix) {
		to++
	}
	return marks[from:to]
}

// Applied returns the last revision of a configuration that nacre apply found equal to its file, 0 for none.
func (s *State) Applied(k resource.ConfigKey) (revision uint64) {
	for _, mark := range s.appliedMarks(k) {
		_, number, _ := strings.Cut(mark, ":")
		n, _ := strconv.ParseUint(number, 10, 64) // a damaged mark counts as none
		revision = max(revision, n)
	}
	return revision
}

// SetApplied stores results of Applied for configurations of one namespace; 0 removes one. It writes nothing if none changes.
func (s *Service) SetApplied(ctx context.Context, by Actor, namespace string, revisions map[resource.ConfigKey]uint64) error {
	added := Kept{Source: appliedFile(namespace), Target: appliedFile(namespace)}
	var removed []string
	for k, revision := range revisions {
		if s.Applied(k) == revision {
			continue
		}
		removed = append(removed, s.appliedMarks(k)...)
		if revision != 0 {
			added.Marks = append(added.Marks, appliedPrefix(k)+strconv.FormatUint(revision, 10))
		}
	}
	if len(added.Marks)+len(removed) == 0 {
		return nil
	}
	return s.Keep(ctx, by, added, removed, "")
}
