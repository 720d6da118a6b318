package format

import "unicode"

// .NET joins the names of a JSON key with colons, and ignores their case. It refuses a file in which two values then have one key.

// dotNetKey has hashes of a value's key: as .NET reads it, and as it is written.
type dotNetKey struct{ read, written uint64 }

func (k dotNetKey) child(name string) dotNetKey {
	const prime = 1099511628211
	k.read = (k.read ^ ':') * prime
	k.written = (k.written ^ (unicode.MaxRune + 1)) * prime
	for _, c := range name {
		k.read = (k.read ^ uint64(unicode.ToUpper(c))) * prime
		k.written = (k.written ^ uint64(c)) * prime
	}
	return k
}

// twinFinder follows the keys of a JSON object while it is parsed. A nil twinFinder does nothing.
type twinFinder struct {
	// path has the keys of the sections around the current value, and then its own.
	path []dotNetKey
	// name is the last name of the current value's key.
	name  string
	first map[uint64]firstValue // by dotNetKey.read
}

type firstValue struct {
	written uint64
	at      int
}

func newTwinFinder() *twinFinder {
	return &twinFinder{path: []dotNetKey{{}}, first: make(map[uint64]firstValue)}
}

// moveTo goes to a member or an item of the section at the given depth, from 1.
func (t *twinFinder) moveTo(depth int, name string) {
	if t != nil {
		t.path, t.name = append(t.path[:depth], t.path[depth-1].child(name)), name
	}
}

// checkTwin warns if the current value, whose key starts at an offset, has an earlier twin. A key that is written twice in
// the same way has a warning of its own.
func (p *jsonParser) checkTwin(at int) {
	t := p.twins
	if t == nil {
		return
	}
	key := t.path[len(t.path)-1]
	first, isKnown := t.first[key.read]
	switch {
	case !isKnown && len(t.first) < MostPairs:
		t.first[key.read] = firstValue{key.written, at}
	case isKnown && first.written != key.written && !p.full():
		end := p.At
		if p.text[at] == '"' {
			end = quotedEnd(p.text, at)
		}
		p.warn("jsonTwin", at, end, shown(t.name), p.line(first.at))
	}
}
