package ops

// This file says what has made a change of a request stale. The server's comments and notifications don't, because they are stored and
// sent on, and a key is part of a content that can become secret.

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/domain/config"
)

// StaleChange is a change of a request that a person must update.
type StaleChange struct {
	Key    config.Key
	Reason StaleReason
	// Keys are those that both the request and later versions change, as far as they are visible with hidden secrets.
	Keys []string
	// Users have changed the configuration, or the canary that the request edits, since. The latest comes first.
	Users []string
}

// describeStale returns why change i of f is stale, and who has made it so.
func (o Requests) describeStale(ctx context.Context, f *following, i int) (s StaleChange, err error) {
	s = StaleChange{Key: f.Key(&f.Items[i]), Reason: f.files[i].stale}
	gray, base := "", f.Items[i].Base
	if s.Reason == StaleCanaryEnded || s.Reason == StaleCanaryChanged {
		gray, base = f.items[i].Gray, f.items[i].GrayBase
	}
	if s.Users, err = o.changersSince(ctx, s.Key, gray, base); err == nil && s.Reason == StaleConflict {
		s.Keys, err = o.conflictingKeys(ctx, f, i)
	}
	return s, err
}

// changersSince returns the users who have changed a canary or, for "", a configuration after a revision. For 0, that is since it was
// last created.
func (o Requests) changersSince(ctx context.Context, k config.Key, gray string, revision uint64) (users []string, _ error) {
	const searched = 50
	list, err := o.d.Configs.Versions.List(ctx, k, 0, searched)
	for i := range list {
		switch v := &list[i]; {
		case v.GrayName != gray:
		case v.Revision <= revision, revision == 0 && v.Op == config.OpDelete:
			return users, nil
		case v.User != "" && !slices.Contains(users, v.User):
			users = append(users, v.User)
		}
	}
	return users, err
}

// conflictingKeys returns the keys of change i that the published version has changed, too, or whose parents or children it has.
func (o Requests) conflictingKeys(ctx context.Context, f *following, i int) (keys []string, _ error) {
	_, base, mine, err := o.proposal(ctx, f.Request, i, &f.items[i])
	if err != nil || f.Items[i].Remove {
		return nil, err
	}
	changedKeys := func(to Content) (names []string) {
		a, b := Lens{}.Pair(base, to)
		changes, _ := diff.Keys(mine.keyType(), a, b) // a content without keys, or a secret one, has none to name
		for _, c := range slices.Concat(changes.Changed, changes.Added, changes.Removed) {
			names = append(names, c.Key)
		}
		return names
	}
	theirs, theirParents := make(map[string]bool), make(map[string]bool)
	for _, key := range changedKeys(Configs(o).formalContent(f.files[i].onto.Formal)) {
		theirs[key] = true
		for _, parent := range parentKeys(key) {
			theirParents[parent] = true
		}
	}
	for _, key := range changedKeys(mine) {
		if theirs[key] || theirParents[key] || slices.ContainsFunc(parentKeys(key), func(parent string) bool { return theirs[parent] }) {
			keys = append(keys, key)
		}
	}
	return keys, nil
}

// parentKeys returns "a.b" and "a" for "a.b[0]".
func parentKeys(key string) (parents []string) {
	for end := strings.LastIndexAny(key, ".["); end > 0; end = strings.LastIndexAny(key[:end], ".[") {
		parents = append(parents, key[:end])
	}
	return parents
}
