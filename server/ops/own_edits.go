package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/recent"
	"github.com/nacre-server/nacre/server/domain/config"
)

// OwnEdit is the last change that a user made to a configuration.
type OwnEdit struct {
	Key  config.Key
	AtMs int64
}

const (
	// editRows is the number of history rows that OwnEdits reads, and editsKept that of the edits that it remembers.
	editRows, editsKept = 200, 30
	// editsPerSet keeps an import or a replacement from displacing all other edits.
	editsPerSet = 2
	// editsOverlap is searched again, because a change can reach this node after its time.
	editsOverlap = time.Minute
)

// knownEdits has what OwnEdits has found for each user, so that the next call searches only the history since.
type knownEdits struct {
	mu     sync.Mutex
	byUser recent.Map[string, userEdits]
}

// userEdits are the last edits of a user up to a time, newest first. The list must not be changed.
type userEdits struct {
	list    []OwnEdit
	untilMs int64
}

// OwnEdits returns the configurations that the caller has changed last, newest first. They exist, and the caller may view
// them. It searches the recent history, and beyond that knows only those that no other user has changed since.
func (o Configs) OwnEdits(ctx context.Context, c Caller, most int) []OwnEdit {
	user := c.Name()
	if user == "" {
		return nil
	}
	cache := o.d.edits
	cache.mu.Lock()
	known := cache.byUser.Get(user)
	cache.mu.Unlock()
	untilMs := clock.Millis(o.d.Clock) - editsOverlap.Milliseconds()
	list, err := o.editsSince(ctx, user, known)
	if err == nil {
		cache.mu.Lock()
		cache.byUser.Put(strings.Clone(user), userEdits{list, untilMs})
		cache.mu.Unlock()
	}
	list = withoutAny(list, func(e OwnEdit) bool { return !o.isFile(e.Key) || !c.views(e.Key) })
	return list[:min(len(list), most)]
}

func (o Configs) isFile(k config.Key) bool { return o.d.Configs.Item(k) != nil && !apprecords.Is(k) }

// editsSince returns the known edits of a user with those made since. If the history can't be read, it also returns that error.
func (o Configs) editsSince(ctx context.Context, user string, known userEdits) ([]OwnEdit, error) {
	list := slices.Clone(known.list)
	add := func(edit OwnEdit) {
		isTooOld := len(list) == editsKept && edit.AtMs <= list[editsKept-1].AtMs
		if isTooOld || !o.isFile(edit.Key) {
			return
		}
		if at := slices.IndexFunc(list, func(e OwnEdit) bool { return e.Key == edit.Key }); at >= 0 {
			edit.AtMs = max(edit.AtMs, list[at].AtMs)
			list = slices.Delete(list, at, at+1)
		}
		at, _ := slices.BinarySearchFunc(list, edit, func(a, b OwnEdit) int { return cmp.Or(cmp.Compare(b.AtMs, a.AtMs), compareNames(a.Key, b.Key)) })
		list = slices.Insert(list, at, edit)[:min(len(list)+1, editsKept)]
	}
	found, err := o.d.Configs.Queries.Changes(ctx, config.ChangeFilter{User: user, SinceMs: known.untilMs}, editRows)
	inSet := make(map[string]int)
	for _, h := range found.Rows {
		v := h.Version()
		if inSet[v.Set]++; v.Set == "" || inSet[v.Set] <= editsPerSet {
			add(OwnEdit{v.Key, v.AtMs})
		}
	}
	unsearchedMs := found.Next.Ms
	if err != nil {
		unsearchedMs = endOfTime
	}
	if unsearchedMs == 0 {
		return list, err
	}
	o.d.Configs.Each(func(k config.Key, it *config.Item) bool {
		if e := it.Formal; e != nil && e.SrcUser == user && e.ModifiedMs < unsearchedMs && e.ModifiedMs >= known.untilMs {
			add(OwnEdit{k, e.ModifiedMs})
		}
		return true
	})
	return list, err
}
