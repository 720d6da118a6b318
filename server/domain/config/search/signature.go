package search

import (
	"cmp"
	"encoding/binary"
	"maps"
	"math/bits"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
)

// signed is a configuration with its signature: a Bloom filter of the grams in its names, attributes, contents
// and key paths.
type signed struct {
	key    config.Key
	filter string // the length is a power of two
	// salt varies the hash function. Otherwise, a rare gram that collides with a common one would pass all filters.
	salt byte
}

// Limits of a signature. Within these size limits, a signature is as short as maxDensity allows.
const (
	minSignature = 8        // bytes
	maxSignature = 64 << 10 // bytes
	maxDensity   = 0.5      // share of the bits that are set
)

// gram is a short piece of folded text: any three bytes, or a dot with two bytes on each side. The latter
// distinguishes key paths that consist of the same names.
type gram uint64

// longestGram is the maximum length of a gram in bytes.
const longestGram = 5

// eachGram calls f for the grams of a folded text. It skips dashes, so that all spellings of a key have the same grams.
func eachGram(folded []byte, f func(gram)) {
	var window gram
	length := 0
	for _, b := range folded {
		if format.IsDash(b) {
			continue
		}
		if window, length = window<<8|gram(b), length+1; length >= 3 {
			f(window & 0xff_ffff)
		}
		if length >= longestGram && byte(window>>16) == '.' {
			f(window&0xff_ffff_ffff | 1<<40)
		}
	}
}

// bit returns the position of a gram in a filter of size bytes, which must be a power of two.
func (g gram) bit(salt byte, size int) (index int, mask byte) {
	h := (uint64(g) | uint64(salt)<<48) * 0x9e3779b97f4a7c15
	h = (h ^ h>>32) * 0xd6e8feb86659fd93 >> 40
	return int(h>>3) & (size - 1), 1 << (h & 7)
}

// mayContain reports whether the configuration can contain all grams. It can return false positives, but never
// false negatives.
func (s *signed) mayContain(grams []gram) bool {
	for _, g := range grams {
		if i, mask := g.bit(s.salt, len(s.filter)); s.filter[i]&mask == 0 {
			return false
		}
	}
	return true
}

// exactValue returns the text that represents a type or a tag in a signature. Types and tags match only as a whole.
// The result is the same for all values that strings.EqualFold treats as equal.
func exactValue(value string) string {
	return "\x01\x02" + strings.Map(func(r rune) rune {
		least := r
		for f := unicode.SimpleFold(r); f != r; f = unicode.SimpleFold(f) {
			least = min(least, f)
		}
		return least
	}, value) + "\x02\x01"
}

// appendFolded appends the case-folded text: letters that a needle treats as equal get the same form. The length of
// the text doesn't change.
func appendFolded(dst, text []byte) []byte {
	for i := 0; i < len(text); {
		if text[i] < utf8.RuneSelf {
			dst = append(dst, lower(text[i]))
			i++
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		if size == 1 { // invalid UTF-8
			dst = append(dst, text[i])
		} else {
			least := r
			for f := unicode.SimpleFold(r); f != r; f = unicode.SimpleFold(f) {
				if utf8.RuneLen(f) == size {
					least = min(least, f)
				}
			}
			dst = utf8.AppendRune(dst, least)
		}
		i += size
	}
	return dst
}

// grams returns the grams that every match must contain. Texts shorter than three bytes have none.
func (q *Query) grams() (all []gram) {
	texts := []string{q.Key, q.Value}
	for _, word := range q.Terms.Words {
		texts = append(texts, strings.Split(word, "*")...) // it may be a pattern
	}
	// The values in a list are alternatives, so a value is required only if it is the only one.
	for _, list := range [][]string{q.Terms.Types, q.Terms.Tags} {
		if len(list) == 1 {
			texts = append(texts, exactValue(list[0]))
		}
	}
	for _, list := range append(slices.Collect(maps.Values(q.Terms.Attributes)), q.Terms.By) {
		if len(list) == 1 {
			texts = append(texts, list[0])
		}
	}
	for _, text := range texts {
		if utf8.ValidString(text) { // invalid UTF-8 can match part of a letter that folding changes
			eachGram(appendFolded(nil, []byte(text)), func(g gram) { all = append(all, g) })
		}
	}
	return all
}

// signer computes signatures. It reuses its buffers, so it belongs to one goroutine.
type signer struct {
	bits, folded, lastPath []byte
	salt                   byte
}

// sign returns the signature of a configuration.
func (s *signer) sign(k config.Key, it *config.Item) signed {
	s.salt++
	names := namesAndAttributes(k, it)
	length := len(names)
	contents(k, it, func(_ string, _ syntax, content []byte) bool {
		length += len(content)
		return false
	})
	size := min(max(1<<bits.Len(uint(length/2)), minSignature), maxSignature)
	s.bits = append(s.bits[:0], make([]byte, size)...)
	s.add([]byte(names))
	contents(k, it, func(_ string, t syntax, content []byte) bool {
		s.add(content)
		s.addPaths(t, content)
		return false
	})
	for len(s.bits) > minSignature && s.halve() {
	}
	return signed{key: k, filter: string(s.bits), salt: s.salt}
}

// namesAndAttributes joins all texts of a configuration that a query can match, except for its contents.
func namesAndAttributes(k config.Key, it *config.Item) string {
	texts := []string{k.DataID, k.Group}
	e := cmp.Or(it.Formal, &config.Entry{})
	if e.Desc != nil {
		texts = append(texts, *e.Desc)
	}
	texts = append(texts, changedBy(it), exactValue(e.Type))
	for _, tag := range e.Tags {
		texts = append(texts, exactValue(strings.TrimSpace(tag)))
	}
	for _, f := range config.AttributeFields {
		texts = append(texts, e.Get(f.ID))
	}
	return strings.Join(texts, "\x00")
}

func (s *signer) add(text []byte) {
	s.folded = appendFolded(s.folded[:0], text)
	set, salt := s.bits, s.salt
	eachGram(s.folded, func(g gram) {
		i, mask := g.bit(salt, len(set))
		set[i] |= mask
	})
}

// addPaths adds the paths of all keys and, if the content has escapes, their decoded values. It skips the prefix that a
// path shares with the previous one.
func (s *signer) addPaths(t syntax, content []byte) {
	s.lastPath = s.lastPath[:0]
	escaped := t != plain && hasEscapes(t, content)
	walkAll(t, content, func(path, value []byte, _ int) bool {
		if escaped {
			s.add(value)
		}
		from := 0
		for from < min(len(path), len(s.lastPath)) && path[from] == s.lastPath[from] {
			from++
		}
		// Back up to the start of the first character that differs, and further to include the grams that overlap
		// it.
		for back := (utf8.UTFMax - 1) + (longestGram - 1); back > 0 && from > 0; {
			if from--; !format.IsDash(path[from]) {
				back--
			}
		}
		for from > 0 && !utf8.RuneStart(path[from]) {
			from--
		}
		s.add(path[from:])
		s.lastPath = append(s.lastPath[:0], path...)
		return true
	})
}

// halve merges the upper half of the bits into the lower one. It returns false and changes nothing if the
// result would exceed maxDensity.
func (s *signer) halve() bool {
	half, ones := len(s.bits)/2, 0
	low, high := s.bits[:half], s.bits[half:]
	for i := 0; i < half; i += 8 {
		ones += bits.OnesCount64(binary.LittleEndian.Uint64(low[i:]) | binary.LittleEndian.Uint64(high[i:]))
	}
	if float64(ones) > maxDensity*float64(8*half) {
		return false
	}
	for i := range low {
		low[i] |= high[i]
	}
	s.bits = low
	return true
}
