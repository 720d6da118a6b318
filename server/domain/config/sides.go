package config

import "context"

// Sides returns the versions before and after the change of a history row, which must have its content. Before a new
// canary, it is the formal content. A side is nil if there was no content. `known` is false if one is no longer stored.
func (vs *Versions) Sides(ctx context.Context, h *History) (sides [2]*Version, known bool, err error) {
	held := func(row *History, revision uint64) *Version {
		return &Version{Key: h.Key, GrayName: row.GrayName, Revision: revision, After: vs.BodyOf(row)}
	}
	current := vs.state.Get(h.Key)
	switch {
	case h.Op == OpInsert && h.GrayName != "":
		sides[1] = held(h, h.At())
		next, err := vs.queries.HistoryNext(ctx, &History{NID: h.NID, Key: h.Key, PublishType: PublishFormal})
		if next == nil {
			sides[0] = current.version("", current.revisionOf(""))
		} else if next.Op != OpInsert {
			sides[0] = held(next, next.replaced().Revision)
		}
		return sides, true, err
	case h.Op == OpInsert:
		return [2]*Version{nil, held(h, h.At())}, true, nil
	case h.Op == OpDelete:
		return [2]*Version{held(h, h.replaced().Revision)}, true, nil
	}
	sides[0] = held(h, h.replaced().Revision)
	if h.Revision != 0 && !h.Shared { // the usual case needs at most one query
		if sides[1] = current.version(h.GrayName, h.Revision); sides[1] != nil {
			return sides, true, nil
		}
		if next, err := vs.queries.HistoryNext(ctx, h); err != nil {
			return sides, false, err
		} else if next != nil && next.Was() == h.Revision {
			return [2]*Version{sides[0], held(next, h.Revision)}, true, nil
		}
	}
	v, err := vs.At(ctx, h.Key, h.GrayName, h.At())
	if v == nil || v.After == nil {
		return [2]*Version{}, false, err
	}
	return [2]*Version{sides[0], v}, true, err
}
