package ops

import (
	"cmp"
	"context"
	"maps"
	"slices"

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
	// editsPerSet keeps an import or a replacement from displacing all other edits.
	editsPerSet = 2
)

// OwnEdits returns the configurations that the caller has changed last, newest first. They exist, and the caller may view
// them. It searches the recent history, and beyond that knows only those that no other user has changed since.
func (o Configs) OwnEdits(ctx context.Context, c Caller, most int) []OwnEdit {
	user := c.Name()
	if user == "" {
		return nil
	}
	isFile := func(k config.Key) bool { return o.d.Configs.Item(k) != nil && !apprecords.Is(k) && c.views(k) }
	found, err := o.d.Configs.Queries.Changes(ctx, config.ChangeFilter{User: user}, editRows)
	lastMs := make(map[config.Key]int64)
	inSet := make(map[string]int)
	for _, h := range found.Rows {
		v := h.Version()
		if lastMs[v.Key] != 0 || !isFile(v.Key) || len(lastMs) == most {
			continue
		}
		if inSet[v.Set]++; v.Set == "" || inSet[v.Set] <= editsPerSet {
			lastMs[v.Key] = v.AtMs
		}
	}
	if err != nil {
		found.Next.Ms = endOfTime
	}
	var list []OwnEdit
	for _, k := range slices.SortedFunc(maps.Keys(lastMs), compareNames) {
		list = append(list, OwnEdit{k, lastMs[k]})
	}
	newestFirst := func(a, b OwnEdit) int { return cmp.Compare(b.AtMs, a.AtMs) }
	slices.SortStableFunc(list, newestFirst)
	if len(list) == most || found.Next.Ms == 0 {
		return list
	}
	o.d.Configs.Each(func(k config.Key, it *config.Item) bool {
		e := it.Formal
		if e == nil || e.SrcUser != user || e.ModifiedMs >= found.Next.Ms {
			return true
		}
		isAmongNewest := len(list) < most || e.ModifiedMs > list[most-1].AtMs
		if isAmongNewest && lastMs[k] == 0 && isFile(k) {
			edit := OwnEdit{k, e.ModifiedMs}
			at, _ := slices.BinarySearchFunc(list, edit, newestFirst)
			list = slices.Insert(list, at, edit)[:min(len(list)+1, most)]
		}
		return true
	})
	return list
}
