package search

import (
	"bytes"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// keyName is a key or a part of one, prepared for finding it in all the spellings of format.Canonical.
type keyName struct {
	*needle
	bare  *needle   // without dashes; nil if nothing else is left
	names []*needle // the names in the path, without dashes and list indexes
}

func newKeyName(text string) *keyName {
	k := &keyName{needle: newNeedle(text)}
	var bare []byte
	for i := range len(text) {
		if !format.IsDash(text[i]) {
			bare = append(bare, text[i])
		}
	}
	if len(bare) > 0 {
		k.bare = newNeedle(string(bare))
	}
	for s := range strings.FieldsFuncSeq(string(bare), func(r rune) bool { return r == '.' || r == '[' || r == ']' }) {
		if strings.Trim(s, "0123456789") != "" {
			k.names = append(k.names, newNeedle(s))
		}
	}
	return k
}

// mayBeIn reports whether a content has all names of the key, as it must if it has the key without escapes.
func (k *keyName) mayBeIn(content []byte) bool {
	for _, n := range k.names {
		if !n.withDashes(content, nil) {
			return false
		}
	}
	return true
}

// isPartOf reports whether a path has the key as one or several whole parts: port is in server.port and in port[0], but not in
// support or port-range. This is the rule of the operator key:.
func (k *keyName) isPartOf(path []byte) bool {
	if k.bare == nil || !k.bare.withDashes(path, nil) {
		return k.bare == nil && k.index(path) >= 0
	}
	path = withoutDashes(path)
	isBoundary := func(at int) bool {
		return at == 0 || at == len(path) || strings.IndexByte(".[]@", path[at-1]) >= 0 || strings.IndexByte(".[]", path[at]) >= 0
	}
	for at := k.bare.next(path, 0); at < len(path); at = k.bare.next(path, at+1) {
		if isBoundary(at) && isBoundary(at+len(k.bare.lower)) {
			return true
		}
	}
	return false
}

// inPath reports whether a path contains the key anywhere. Another spelling must start at a word, or "test" would be in
// create-stock.
func (k *keyName) inPath(path []byte) bool {
	if k.bare == nil {
		return k.index(path) >= 0
	}
	return k.bare.withDashes(path, func(at int) bool {
		startsWord := at == 0 || format.IsDash(path[at-1]) || path[at-1] == '.' || path[at] == '.' || path[at] != lower(path[at])
		return startsWord && k.bare.loose == nil || k.index(path) >= 0 || k.bare.loose != nil && k.bare.index(withoutDashes(path)) >= 0
	})
}

func withoutDashes(s []byte) []byte {
	return bytes.ReplaceAll(bytes.ReplaceAll(s, []byte{'-'}, nil), []byte{'_'}, nil)
}

// withDashes reports whether s contains the text, possibly with dashes in it, at an index that `accept` allows. A nil
// function allows all. Letters beyond ASCII that have several cases match any letter.
func (n *needle) withDashes(s []byte, accept func(at int) bool) bool {
	for _, b := range n.values {
		for at := after(s, b, 0); at < len(s); at = after(s, b, at+1) {
			if n.reach(s, at, 1) < 0 {
				continue
			}
			if start := n.reach(s, at, -1); start >= 0 && (accept == nil || accept(start)) {
				return true
			}
		}
	}
	return false
}

// reach compares the text with s from the anchor, which is at index `at`, in the direction `step`. It skips the dashes of
// s. It returns the index of the last byte that it compared, or -1 if they differ.
func (n *needle) reach(s []byte, at, step int) int {
	for i := n.anchor + step; i >= 0 && i < len(n.lower); i += step {
		at += step
		for at >= 0 && at < len(s) && format.IsDash(s[at]) {
			at += step
		}
		if at < 0 || at >= len(s) || lower(s[at]) != n.lower[i] && (n.loose == nil || !n.loose[i]) {
			return -1
		}
	}
	return at
}
