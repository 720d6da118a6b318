package ops

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/domain/config"
)

// OwnEdit is the last change that a user made to a configuration.
type OwnEdit struct {
	Key  config.Key
	AtMs int64
}

const (
	// editRows is the number of history rows that OwnEdits reads.
	editRows = 200
	// editsPerSet is the maximum number of files from one change set that OwnEdits lists, so that a change of many files doesn't displace
	// all other edits.
	editsPerSet = 2
)

// OwnEdits returns the configurations that the caller has edited most recently, newest first. It omits imports, deleted configurations, and
// configurations that the caller may not view. It searches only the recent history; an older edit is found only if no other user has
// changed the file since.
func (o Configs) OwnEdits(ctx context.Context, c Caller, most int) (list []OwnEdit) {
	user := c.Name()
	if user == "" {
		return nil
	}
	add := func(edit OwnEdit) {
		isFile := o.d.Configs.Item(edit.Key) != nil && !apprecords.Is(edit.Key) && c.views(edit.Key)
		isListed := slices.ContainsFunc(list, func(e OwnEdit) bool { return e.Key == edit.Key })
		if len(list) < most && isFile && !isListed {
			list = append(list, edit)
		}
	}
	found, err := o.d.Configs.Queries.Changes(ctx, config.ChangeFilter{User: user}, editRows)
	inSet := make(map[string]int)
	for _, h := range found.Rows {
		v := h.Version()
		inSet[v.Set]++
		isBulk := v.Kind == config.NoteImport || v.Set != "" && inSet[v.Set] > editsPerSet
		if !isBulk {
			add(OwnEdit{v.Key, v.AtMs})
		}
	}
	unsearchedMs := found.Next.Ms
	if err != nil {
		unsearchedMs = endOfTime
	}
	if unsearchedMs == 0 || len(list) == most {
		return list
	}
	// The history query didn't reach the edits before unsearchedMs, so get these from singleEdits. That reads all
	// configurations, so its result is cached for the current minute. If unsearchedMs is within this minute, it is part of
	// the cache key, because an earlier result could lack the edits up to that time.
	minuteMs := o.d.Clock.Now().Truncate(time.Minute).UnixMilli()
	search := func() []OwnEdit { return o.singleEdits(user) }
	for _, edit := range cached(o.d.oldEdits, uint64(minuteMs), search, user, max(unsearchedMs, minuteMs)) {
		if edit.AtMs < unsearchedMs {
			add(edit)
		}
	}
	return list
}

// singleEdits returns the configurations that a user was the last to change, newest first. The in-memory state doesn't record which changes
// were imports. To leave imports out, singleEdits omits a file if the user changed several other files within a second or two.
func (o Configs) singleEdits(user string) (list []OwnEdit) {
	inSecond := make(map[int64]int)
	o.d.Configs.Each(func(k config.Key, it *config.Item) bool {
		if e := it.Formal; e != nil && e.SrcUser == user {
			second := e.ModifiedMs / 1000
			inSecond[second]++
			if inSecond[second] <= editsPerSet {
				list = append(list, OwnEdit{k, e.ModifiedMs})
			}
		}
		return true
	})
	list = slices.DeleteFunc(list, func(e OwnEdit) bool {
		second := e.AtMs / 1000
		return inSecond[second-1]+inSecond[second]+inSecond[second+1] > editsPerSet
	})
	slices.SortFunc(list, func(a, b OwnEdit) int { return cmp.Or(cmp.Compare(b.AtMs, a.AtMs), compareNames(a.Key, b.Key)) })
	return list
}
