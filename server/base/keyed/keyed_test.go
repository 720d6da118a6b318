package keyed

import (
	"testing"

	"pgregory.net/rapid"
)

type element struct{ key int }

func (e *element) Key() int { return e.key }

func TestListMatchesMap(t *testing.T) {
	const keys = 2 * indexThreshold
	rapid.Check(t, func(t *rapid.T) {
		var list List[int, *element]
		model := map[int]*element{}
		add := func(key int) {
			if model[key] == nil {
				model[key] = &element{key}
				list.Add(model[key])
			}
		}
		for key := range rapid.SampledFrom([]int{0, indexThreshold, keys}).Draw(t, "length") {
			add(key)
		}
		anyKey := rapid.IntRange(0, keys-1)
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) { add(anyKey.Draw(t, "key")) },
			"remove": func(t *rapid.T) {
				key := anyKey.Draw(t, "key")
				list.Remove(key)
				delete(model, key)
			},
			"": func(t *rapid.T) {
				if list.Len() != len(model) || len(list.Items()) != len(model) {
					t.Fatalf("list has %d elements, want %d", list.Len(), len(model))
				}
				for key := range keys {
					if got, ok := list.Find(key); got != model[key] || ok != (got != nil) {
						t.Fatalf("Find(%d) = %v, %t; want %v", key, got, ok, model[key])
					}
				}
			},
		})
	})
}
