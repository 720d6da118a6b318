package ops

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
)

// ChangeContents has the contents before and after a change. Before a new canary, it is the published content. A side is nil if
// there was none.
type ChangeContents struct{ Before, After *Body }

// Contents returns the ChangeContents of a history row. `known` is false if a side is no longer stored.
func (o Activity) Contents(ctx context.Context, c Caller, nid int64) (before, after *Body, known bool, _ error) {
	h, err := o.d.Configs.Queries.HistoryRow(ctx, nid)
	if h == nil || err != nil {
		return nil, nil, false, err
	}
	if err := c.allowFound(auth.View, h.Key); err != nil {
		return nil, nil, false, err
	}
	sides, known, err := o.d.Configs.Versions.Sides(ctx, h)
	if err != nil {
		return nil, nil, false, err
	}
	both, err := o.contentsOf(ctx, sides, false)
	return both.Before, both.After, known, err
}

// ContentsOfAll is like Contents for many history rows, in a few queries. `wanted` has their IDs. The result lacks a change if the
// caller may not view it, if a side is no longer stored or larger than maxSize bytes, or if its clues rule out both sides. That last
// test also looks at secrets, so use it only to skip a search of the masked contents.
func (o Activity) ContentsOfAll(
	ctx context.Context, c Caller, wanted map[int64]search.Clues, maxSize int,
) (map[int64]ChangeContents, error) {
	found, err := o.d.Configs.Versions.SidesOfAll(ctx, slices.Sorted(maps.Keys(wanted)), maxSize)
	if err != nil {
		return nil, err
	}
	keys := make(map[config.Key]bool)
	for nid, sides := range found {
		if k := keyOfSides(sides); c.views(k) && wanted[nid].MayBeIn(sideText(sides[0]), sideText(sides[1])) {
			keys[k] = true
		} else {
			delete(found, nid)
		}
	}
	isOpen, err := o.d.Configs.Secrets.HidesNoVersion(ctx, slices.Collect(maps.Keys(keys)))
	if err != nil {
		return nil, err
	}
	all := make(map[int64]ChangeContents, len(found))
	for nid, sides := range found {
		if all[nid], err = o.contentsOf(ctx, sides, isOpen[keyOfSides(sides)]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func keyOfSides(sides [2]*config.Version) config.Key { return cmp.Or(sides[0], sides[1]).Key }

func sideText(v *config.Version) []byte {
	if v == nil {
		return nil
	}
	return v.After.Content
}

// contentsOf converts the sides of a change. isOpen is the result of config.Secrets.HidesNoVersion, or false if that is unknown.
func (o Activity) contentsOf(ctx context.Context, sides [2]*config.Version, isOpen bool) (_ ChangeContents, err error) {
	var out [2]*Body
	for i, v := range sides {
		if v == nil {
			continue
		}
		out[i] = &Body{Attributes: v.After.Attributes, Rule: v.After.Rule}
		if isOpen {
			out[i].Content = Configs(o).storedContent(v.Key, v.GrayName, v.Revision, v.After, false)
		} else if out[i].Content, err = Configs(o).pastContent(ctx, v.Key, v.GrayName, v.Revision, v.After); err != nil {
			return ChangeContents{}, err
		}
	}
	return ChangeContents{out[0], out[1]}, nil
}
