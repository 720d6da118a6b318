package promote

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/ops"
)

// This file resolves the names that users give to a list that is compared item by item, and to the keys in it.

// withNamedLists makes a list one value again if a choice includes or sets it by its own key, and no choice names a part of it.
func (s *stageComparison) withNamedLists(p ops.FilePair, all []promotion.Difference) []promotion.Difference {
	if len(s.named) == 0 || !slices.ContainsFunc(all, func(d promotion.Difference) bool { return d.List != nil }) {
		return all
	}
	typ := stageType(p.Source)
	return promotion.WithWholeLists(all, func(list *promotion.Difference) (isTaken bool) {
		key := typ.Path(list.Key)
		for i := range s.named {
			n := &s.named[i]
			named := typ.Path(n.Key)
			if !n.appliesTo(p.Source.Key) || list.Profile != cmp.Or(n.Profile, list.Profile) || !named.IsIn(key) {
				continue
			}
			if !named.Is(key) {
				return false
			}
			// A list that is the whole content has no key of its own, and including its file must not replace the target's items.
			mayReplace := list.ID != "" || n.Overwrite
			isTaken = isTaken || n.decision() == Take && mayReplace
		}
		return isTaken
	})
}

// isListOf reports whether a name is that of the whole list to which a key belongs.
func (f *FileDifferences) isListOf(k *KeyDifference, name string) bool {
	return k.List != nil && f.keyType.Path(k.List.Key).Is(f.keyType.Path(name))
}

// withLabels returns routes[orders].uri for routes[0].uri, if that is the item's index in the source. It returns any other name as it is.
func (f *FileDifferences) withLabels(name string) string {
	named := f.keyType.Path(name)
	for i := range f.Keys {
		k := &f.Keys[i]
		if k.IndexedKey == "" || !f.keyType.Path(k.IndexedKey).IsIn(named) {
			continue
		}
		if path := f.keyType.Path(k.Key); !path.IsIn(named) {
			return append(path.Sections(), k.Key)[named.Depth()-1]
		}
	}
	return name
}
