package source

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/stages"
)

// maxFamilyBytes is how large a request may get to keep a file with its profiles.
const maxFamilyBytes = 8 << 20

// Batches splits items into requests of up to `most` items and `mostBytes`. A file and its profiles, such as app.yml
// and app-prod.yml, stay in one request, because validation rules judge them together. `describe` returns the
// configuration of an item and the size of its content.
func Batches[T any](items []T, most, mostBytes int, describe func(T) (resource.ConfigKey, int)) [][]T {
	type batch struct {
		items []T
		bytes int
	}
	var families []*batch
	byStem := make(map[resource.ConfigKey]*batch)
	for _, item := range items {
		k, size := describe(item)
		stem := stemOf(k)
		family := byStem[stem]
		if family == nil || len(family.items) == most || family.bytes+size > maxFamilyBytes {
			family = new(batch)
			byStem[stem] = family
			families = append(families, family)
		}
		family.items = append(family.items, item)
		family.bytes += size
	}

	var all [][]T
	bytes := 0
	for _, family := range families {
		last := len(all) - 1
		if last < 0 || len(all[last])+len(family.items) > most || bytes+family.bytes > mostBytes {
			all = append(all, family.items)
			bytes = family.bytes
			continue
		}
		all[last] = append(all[last], family.items...)
		bytes += family.bytes
	}
	if len(all) == 1 { // no reason to change the order
		all[0] = slices.Clone(items)
	}
	return all
}

// stemOf returns a configuration's name without profiles.
func stemOf(k resource.ConfigKey) resource.ConfigKey {
	for {
		base, ok := stages.BaseOf(k)
		if !ok {
			return k
		}
		k = base
	}
}
