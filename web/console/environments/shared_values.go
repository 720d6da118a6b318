package environments

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// This file makes the review of a promotion ask only once about a key that has the same value in several new files, such as the
// address of a Redis server that all applications use.

// sharedValues finds the source files that have the same value for a key. Secrets count as the same only if the user may read them.
type sharedValues struct {
	stages ops.Stages
	caller ops.Caller
	stamps map[config.Key]map[ops.ProfileKey]ops.ValueStamp
	first  map[keyValue]config.Key
}

// keyValue is a key with a value, which is its text or, for a secret, its stamp.
type keyValue struct {
	id, text string
	stamp    ops.ValueStamp
}

func newSharedValues(stages ops.Stages, c ops.Caller) *sharedValues {
	return &sharedValues{stages, c, make(map[config.Key]map[ops.ProfileKey]ops.ValueStamp), make(map[keyValue]config.Key)}
}

// firstWith returns the first source file for which it was called with this key and value.
func (s *sharedValues) firstWith(file *promote.FileDifferences, k *promote.KeyDifference) config.Key {
	source := file.Source.Key
	value := keyValue{id: k.ID, text: k.Source.Text}
	if k.Source.Hidden {
		if _, isRead := s.stamps[source]; !isRead {
			s.stamps[source] = s.stages.ValueStamps(s.caller, file.Source)
		}
		stamp, isKnown := s.stamps[source][ops.ProfileKey{Profile: k.Profile, Key: k.Key}]
		if !isKnown {
			return source
		}
		value.stamp = stamp
	}
	if _, isSeen := s.first[value]; !isSeen {
		s.first[value] = source
	}
	return s.first[value]
}

// share adds a further file to a row that asks for a value. It returns the row for that file, which only refers to the question.
func (r *releaseView) share(asked *row, source config.Key, c views.Choice) views.Choice {
	asked.Section, asked.Overruled = "", false // The question stays open if the user excludes its own file.
	if !slices.Contains(asked.otherFiles, source.DataID) {
		asked.otherFiles = append(asked.otherFiles, source.DataID)
	}
	return views.Choice{
		ID: review.Token(c.ID, source), Section: c.Section, Name: c.Name, Profile: c.Profile,
		Note: i18n.Fill(r.w.DecidedWith, asked.source.DataID),
	}
}
