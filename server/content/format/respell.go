package format

import (
	"bytes"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Spellings records how each part of a key is spelled. It maps the normalized path up to that part, without list indexes, to the part's
// spelling: for example, ".pool.maxsize" to "max-size".
type Spellings map[string]string

// eachName calls `visit` for each step of a path that isn't a list index, with the step's position and the map key under which Spellings
// stores it.
func eachName(path keyPath, visit func(i int, id string)) {
	id := ""
	for i, s := range path {
		if !isIndex(s) {
			id += "." + Canonical(s.name)
			visit(i, id)
		}
	}
}

// Spellings returns how the field spells each part of its key and, for a list, of the keys inside the items. A name that the items spell in
// several ways is left out.
func (f *Field) Spellings() Spellings {
	all := make(Spellings)
	for _, l := range append([]leaf{{}}, f.leaves...) {
		path := splitKey(f.Key + l.path.String())
		eachName(path, func(i int, id string) {
			if name, ok := all[id]; ok && name != path[i].name {
				all[id] = ""
			} else {
				all[id] = path[i].name
			}
		})
	}
	maps.DeleteFunc(all, func(_, name string) bool { return name == "" })
	return all
}

// Unlike returns the entries of s for the names that `other` spells differently.
func (s Spellings) Unlike(other Spellings) Spellings {
	unlike := make(Spellings)
	for id, name := range other {
		if own, ok := s[id]; ok && own != name && isSpellingOf(own, name) {
			unlike[id] = own
		}
	}
	return unlike
}

// Of rewrites a key so that its parts are spelled as s records them.
func (s Spellings) Of(key string) string { return s.respell(splitKey(key)).String() }

func (s Spellings) respell(path keyPath) keyPath {
	eachName(path, func(i int, id string) {
		if name, ok := s[id]; ok {
			path[i].name = name
		}
	})
	return path
}

// Respelling is a request to change how a key is spelled, such as from maxSize to max-size. The field At, which may belong to any content,
// selects the key, and Names has the new spellings.
type Respelling struct {
	At    *Field
	Names Spellings
}

// Respell changes the spelling of the keys in `all`, such as from maxSize to max-size. Call it after all other edits were
// verified; `edited` has the keys of those edits. It returns an Invalid fault if a key can't be given its new spelling,
// or if a section's new spelling would also change a key that is in neither list.
func (e *FieldEditor) Respell(all []Respelling, edited []*Field) error {
	if len(all) == 0 {
		return nil
	}
	var p patch
	done := make(map[*entry]bool)
	wanted := make(map[address]Spellings)
	for _, r := range all {
		own := e.Fields.match(r.At)
		if own == nil {
			return cantRespell(r.At.Key)
		}
		wanted[address{own.document, own.Key}] = r.Names
		p = append(p, e.o.respelling(own, r.Names, done)...)
	}
	original := e.o
	if !e.tryIf(p, func(*Fields) bool { return true }) {
		return cantRespell(all[0].At.Key)
	}
	c, err := e.newConfirmation(original)
	if err != nil || len(c.before.all) != len(c.after.all) || len(c.before.at) != len(c.after.at) {
		return cantRespell(all[0].At.Key)
	}
	for _, f := range edited {
		for _, key := range c.before.named(f.Name()) {
			c.selected[key] = c.selected[key] || e.Fields.hasProfile(key.document, f.Profile)
		}
	}
	return c.confirmSpellings(wanted)
}

func (c *confirmation) confirmSpellings(wanted map[address]Spellings) error {
	for i, before := range c.before.all {
		after, keys := c.after.all[i], c.before.keysOf(before.address)
		at := slices.IndexFunc(keys, func(key address) bool { return wanted[key] != nil })
		switch {
		case at >= 0 && after.path != wanted[keys[at]].Of(before.path):
			return cantRespell(before.path)
		case after.text != before.text, at < 0 && after != before && !c.isSelected(c.before, before):
			return changesOtherKey(before.path)
		}
	}
	return nil
}

func cantRespell(key string) error {
	return fault.New(fault.Invalid, "can't change the spelling of %s as it is written; edit the content instead", key)
}

// respelling returns the patch that changes the spelling of a field's key, including the sections that contain it. It skips the entries in
// `done`, which are already patched.
func (o *Outline) respelling(f *Field, names Spellings, done map[*entry]bool) (p patch) {
	for _, l := range append([]leaf{{entry: f.entry}}, f.leaves...) {
		for e := l.entry; e != nil && e.parent != nil; e = e.parent {
			old, path := e.names[0].name, names.respell(splitKey(e.path().String()))
			name := path[max(0, len(path)-len(splitKey(old))):].String()
			if name == old || done[e] {
				continue
			}
			done[e] = true
			if i := bytes.Index(o.text[e.start:max(e.start, e.head)], []byte(old)); i >= 0 {
				p = append(p, splice{e.start + i, e.start + i + len(old), name})
			}
		}
	}
	return p
}

// MovedTo returns a copy of a field with the key that it would have if oldSection were renamed to newSection. Use the copy only as
// Assignment.At, the place to write to.
func (f *Field) MovedTo(oldSection, newSection string) *Field {
	path := splitKey(newSection + f.Key[len(oldSection):])
	for n := range f.path { // Reuse the steps below the section, so that a name with dots isn't split into nested keys.
		if f.path[:n].String() == oldSection {
			path = slices.Concat(splitKey(newSection), f.path[n:])
		}
	}
	moved := *f
	moved.Key, moved.path = path.String(), path
	moved.spelled, moved.relaxed = f.Profile+"\x00"+f.in.spellingOf(path), moved.sectionName(len(path))
	moved.ID = moved.relaxed
	return &moved
}
