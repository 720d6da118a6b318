package ops

// This file keeps the texts that updates of a request have replaced, so that a reviewer sees what changed since their last look.

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// The limits of the earlier texts of one request, which are stored with its contents. The oldest are dropped first.
const (
	maxEarlierUpdates = 20
	maxEarlierBytes   = 1 << 20
)

// earlierText is a change of a request before an update replaced it.
type earlierText struct {
	// Updates is review.Request.Updates before that update.
	Updates    uint32            `json:"updates"`
	Base       uint64            `json:"base,omitzero"`
	GrayBase   uint64            `json:"grayBase,omitzero"`
	Attributes config.Attributes `json:"attributes"`
	Keep       config.Fields     `json:"keep,omitzero"`
	Typed      bool              `json:"typed,omitzero"`
	Content    []byte            `json:"content"`
}

// replaced returns the earlier texts of change i of r, followed by its current one.
func (it *storedItem) replaced(r *review.Request, i int) []earlierText {
	return append(slices.Clip(it.Earlier), earlierText{
		Updates: r.Updates, Base: r.Items[i].Base, Attributes: it.Attributes, Keep: it.Keep, Typed: it.Typed != "", Content: it.content,
		GrayBase: it.GrayBase,
	})
}

// hasEarlier reports whether the changes that a request had after this number of updates were replaced, and are still stored.
func hasEarlier(items []storedItem, updates uint32) bool {
	return slices.ContainsFunc(items, func(it storedItem) bool {
		e := it.earlierAt(updates)
		return e != nil && e.Updates == updates
	})
}

// earlierAt returns the text of a change after this number of updates, or nil if that is its current text. Check hasEarlier first.
func (it *storedItem) earlierAt(updates uint32) *earlierText {
	if at := slices.IndexFunc(it.Earlier, func(e earlierText) bool { return e.Updates >= updates }); at >= 0 {
		return &it.Earlier[at]
	}
	return nil
}

// restore returns copies of a request and of its change i that have the earlier text.
func (e *earlierText) restore(r *review.Request, i int, it *storedItem) (*review.Request, *storedItem) {
	earlier, item := *r, *it
	earlier.Items = slices.Clone(r.Items)
	earlier.Items[i].Base = e.Base
	item.Attributes, item.Keep, item.GrayBase, item.content = e.Attributes, e.Keep, e.GrayBase, e.Content
	return &earlier, &item
}

// limitEarlier drops the texts of the oldest updates that exceed the limits. `latest` is the highest earlierText.Updates.
func limitEarlier(items []storedItem, latest uint32) {
	sizes := make([]int, maxEarlierUpdates) // by age
	for i := range items {
		for _, e := range items[i].Earlier {
			if age := latest - e.Updates; age < maxEarlierUpdates {
				sizes[age] += len(e.Content)
			}
		}
	}
	kept := uint32(0)
	for total := 0; kept < maxEarlierUpdates && total+sizes[kept] <= maxEarlierBytes; kept++ {
		total += sizes[kept]
	}
	for i := range items {
		items[i].Earlier = slices.DeleteFunc(slices.Clone(items[i].Earlier), func(e earlierText) bool { return latest-e.Updates >= kept })
	}
}

func forgetEarlier(items []storedItem) {
	for i := range items {
		items[i].Earlier = nil
	}
}

// RequestEdit is what updates have done to one change of a request.
type RequestEdit struct {
	Key config.Key
	// Old and New are the two sides for a diff, with hidden secrets. Old includes what others have published since, unless that conflicts.
	Old, New      []byte
	Type          string
	Before, After config.Attributes
}

// EditsSince returns how the changes of a request differ from those that it had after this number of updates. isKnown is false if
// those are no longer stored.
func (o Requests) EditsSince(ctx context.Context, c Caller, id uint64, updates uint32) (list []RequestEdit, isKnown bool, _ error) {
	r, err := o.find(c, id)
	if err != nil {
		return nil, false, err
	}
	items, err := o.load(ctx, r)
	if err != nil || !hasEarlier(items, updates) {
		return nil, false, err
	}
	for i := range items {
		earlier := items[i].earlierAt(updates)
		if earlier == nil || r.Items[i].Remove {
			continue
		}
		edit, err := o.editSince(ctx, c, r, i, &items[i], earlier)
		if err != nil {
			return nil, false, err
		}
		list = append(list, edit)
	}
	return list, true, nil
}

// editSince compares change i of a request with an earlier text of it.
func (o Requests) editSince(ctx context.Context, c Caller, r *review.Request, i int, it *storedItem, e *earlierText) (RequestEdit, error) {
	p, base, text, err := o.proposal(ctx, r, i, it)
	if err != nil {
		return RequestEdit{}, err
	}
	earlier, earlierItem := e.restore(r, i, it)
	was, oldBase, oldText, err := o.proposal(ctx, earlier, i, earlierItem)
	if err != nil {
		return RequestEdit{}, err
	}
	edit := RequestEdit{Key: r.Key(&r.Items[i]), Type: p.Type, Before: was.After, After: p.After}
	mayBeGuess := (e.Typed || it.Typed != "") && !c.reads(edit.Key)
	canMerge := e.Base != r.Items[i].Base && base.v != nil && oldBase.v != nil
	if canMerge && !mayBeGuess {
		onto := &Config{Content: base, Attributes: p.Before}
		if merged, ok := merge(Body{Content: oldBase, Attributes: was.Before}, Body{Content: oldText, Attributes: was.After}, onto); ok {
			oldText, edit.Before = merged.Content, merged.Attributes
		}
	}
	edit.Old, edit.New = Lens{}.Pair(oldText, text)
	if mayBeGuess {
		edit.New = markAllSecrets(edit.New)
	}
	return edit, nil
}
