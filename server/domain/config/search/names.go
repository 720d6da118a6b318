package search

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Match is a configuration whose name resembles the search text.
type Match struct {
	Key config.Key
	// Marks are the matching parts of the name.
	Marks []Mark
	score int
}

// Mark is a range of bytes in a field.
type Mark struct {
	Field    string // FieldDataID, FieldGroup or FieldNamespace
	From, To int
}

// FieldNamespace is the field of a Mark in a namespace. Hits are never in this field.
const FieldNamespace = "namespace"

// MaxMatches is the maximum number of names returned.
const MaxMatches = 100

// Names returns up to `most` configurations whose names match `text`, best first. Each word must occur in the
// dataId, the group or the namespace, or its letters must occur in the dataId in the same order. Case is ignored.
// A word with a star must match the whole dataId.
// `keep` is like Query.Keep. Names returns the same faults as Find.
func (x *Index) Names(ctx context.Context, text string, keep func(config.Key) bool, most int) ([]Match, error) {
	var words []word
	for _, w := range strings.Fields(text[:min(len(text), maxQuery)]) {
		one := word{needle: newNeedle(w)}
		if isPattern(w) {
			one.pattern = newPattern(w)
		}
		words = append(words, one)
	}
	if most = min(most, MaxMatches); len(words) == 0 || len(words) > maxTerms || most <= 0 {
		return nil, nil
	}
	list := x.orders[ByGroup].sorted()
	var mu sync.Mutex
	var best []*[]Match // of each worker
	err := x.each(ctx, len(list.blocks), func() bool { return false }, func() func(int) {
		s, own := liker{words: words}, new([]Match)
		mu.Lock()
		defer mu.Unlock()
		best = append(best, own)
		return func(i int) {
			for j := range list.blocks[i] {
				k := &list.blocks[i][j].key
				score := s.like(k, nil)
				if score == 0 {
					continue
				}
				if n := len(*own); n == most { // on a tie, keep the earlier matches
					if last := &(*own)[n-1]; score < last.score || score == last.score && len(k.DataID) >= len(last.Key.DataID) {
						continue
					}
				}
				if keep == nil || keep(*k) {
					*own = insert(*own, Match{Key: *k, score: score}, most)
				}
			}
		}
	})
	if err != nil {
		return nil, err
	}
	var out []Match
	for _, list := range best {
		for _, m := range *list {
			out = insert(out, m, most)
		}
	}
	s := liker{words: words}
	for i := range out {
		s.like(&out[i].Key, &out[i].Marks)
	}
	return out, nil
}

// insert adds m to a sorted list. If the list then has more than `most` entries, the last one is dropped.
func insert(list []Match, m Match, most int) []Match {
	if len(list) == most && byScore(m, list[most-1]) >= 0 {
		return list
	}
	at, _ := slices.BinarySearchFunc(list, m, byScore)
	if len(list) == most {
		list = list[:most-1]
	}
	return slices.Insert(list, at, m)
}

func byScore(a, b Match) int {
	return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(len(a.Key.DataID), len(b.Key.DataID)), ByGroup.compare(&row{key: a.Key}, &row{key: b.Key}))
}

// Scores of one word. A match in the dataId counts the most, then a match in the group, then one in the
// namespace.
const (
	whole      = 1000 // the whole name
	beginning  = 800
	atBoundary = 600 // after a dot, a dash or another boundary
	inside     = 400
	scattered  = 10  // for each letter
	together   = 15  // for each letter that directly follows the previous one
	initial    = 20  // for each letter at a boundary
	mostOfBits = 380 // cap for scattered letters; keeps them below `inside`
)

// outerMatch is a match in a group or namespace. Its score is 0 if there is none.
type outerMatch struct {
	Mark
	score int
}

// liker compares names with search words. It belongs to one goroutine.
type liker struct {
	words []word
	name  []byte // a buffer
	// outer caches the positions of the words in the group and namespace of the previous name, because many names
	// share both.
	outer            []outerMatch
	group, namespace string
}

// like returns a score for how well a name matches all words, 0 if it doesn't. If marks is not nil, the
// matching ranges are appended to it.
func (l *liker) like(k *config.Key, marks *[]Mark) int {
	l.name = append(l.name[:0], k.DataID...)
	if l.outer == nil || k.Group != l.group || k.Namespace != l.namespace {
		l.findOuter(k)
	}
	sum := 0
	for i := range l.words {
		w := &l.words[i]
		if from, to, ok := w.pattern.find(l.name); ok {
			sum += whole
			if marks != nil && from < to {
				*marks = append(*marks, Mark{FieldDataID, from, to})
			}
		} else if at := w.index(l.name); at >= 0 {
			sum += wholeWordScore(l.name, at, len(w.lower))
			if marks != nil {
				*marks = append(*marks, Mark{FieldDataID, at, at + len(w.lower)})
			}
		} else if o := l.outer[i]; o.score > 0 {
			sum += o.score
			if marks != nil {
				*marks = append(*marks, o.Mark)
			}
		} else if score := spread(l.name, w.lower, marks); score > 0 {
			sum += score
		} else {
			return 0
		}
	}
	return sum
}

// findOuter finds the words in the group and the namespace of k.
func (l *liker) findOuter(k *config.Key) {
	l.group, l.namespace, l.outer = k.Group, k.Namespace, make([]outerMatch, len(l.words))
	for i, w := range l.words {
		for j, f := range [...]struct{ field, text string }{{FieldGroup, k.Group}, {FieldNamespace, k.Namespace}} {
			if at := w.index([]byte(f.text)); at >= 0 {
				l.outer[i] = outerMatch{Mark{f.field, at, at + len(w.lower)}, wholeWordScore([]byte(f.text), at, len(w.lower)) / (j + 2)}
				break
			}
		}
	}
}

// wholeWordScore rates a search word that matches `length` consecutive bytes of `name`, starting at the offset `at`. The
// score depends on whether the match is the entire name, starts the name, starts a word in it, or lies inside a word.
func wholeWordScore(name []byte, at, length int) int {
	switch {
	case length == len(name):
		return whole
	case at == 0:
		return beginning
	case boundary(name, at):
		return atBoundary
	}
	return inside
}

// boundary reports whether a part of a name starts at i.
func boundary(name []byte, i int) bool {
	if i == 0 || strings.IndexByte(".-_:", name[i-1]) >= 0 {
		return true
	}
	return name[i] >= 'A' && name[i] <= 'Z' && name[i-1] >= 'a' && name[i-1] <= 'z'
}

// spread returns the score of a word whose letters occur in a name in the same order, 0 if they don't. word
// must be in lowercase.
func spread(name, word []byte, marks *[]Mark) int {
	end, j := 0, 0
	for ; end < len(name) && j < len(word); end++ {
		if word[j] >= utf8.RuneSelf {
			return 0 // the bytes of such a letter could be in different letters
		}
		if lower(name[end]) == word[j] {
			j++
		}
	}
	if j < len(word) {
		return 0
	}
	// Match backwards from the last letter: this keeps the letters closer together than matching forwards.
	score, last := 0, -1
	first := 0
	if marks != nil {
		first = len(*marks)
	}
	for i := end - 1; j > 0; i-- {
		if lower(name[i]) != word[j-1] {
			continue
		}
		j--
		switch {
		case boundary(name, i):
			score += initial
		case last == i+1:
			score += together
		default:
			score += scattered
		}
		if marks != nil {
			if last == i+1 {
				(*marks)[len(*marks)-1].From = i
			} else {
				*marks = append(*marks, Mark{FieldDataID, i, i + 1})
			}
		}
		last = i
	}
	if marks != nil {
		slices.Reverse((*marks)[first:])
	}
	return max(min(score, mostOfBits)-(end-last-len(word)), 1)
}

// Keys returns all configurations of a namespace, sorted by group and dataId.
func (x *Index) Keys(namespace string) iter.Seq[config.Key] {
	list := x.orders[ByGroup].sorted()
	from := list.search(func(r *row) bool { return r.key.Namespace >= namespace })
	to := list.search(func(r *row) bool { return r.key.Namespace > namespace })
	return func(yield func(config.Key) bool) {
		for _, block := range list.part(from, to) {
			for i := range block {
				if !yield(block[i].key) {
					return
				}
			}
		}
	}
}

// Groups returns the first `most` groups of a namespace, in sorted order.
func (x *Index) Groups(namespace string, most int) (groups []string) {
	list := x.orders[ByGroup].sorted()
	for at := list.search(func(r *row) bool { return r.key.Namespace >= namespace }); at < list.len() && len(groups) < most; {
		k := list.at(at).key
		if k.Namespace != namespace {
			break
		}
		groups = append(groups, k.Group)
		at = list.search(func(r *row) bool {
			return r.key.Namespace > namespace || r.key.Namespace == namespace && r.key.Group > k.Group
		})
	}
	return groups
}
