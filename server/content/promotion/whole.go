package promotion

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/content/format"
)

// unit identifies a group of differences that should be promoted together: the keys of one edit, of one change set, or of a section that
// the target lacks, or a key and the values that refer to it with a ${placeholder}.
type unit struct {
	kind unitKind
	// file and name identify the group of differences. file is "" if the group can span several files, as a change set can.
	file, name string
}

type unitKind uint8

const (
	editUnit unitKind = iota
	sectionUnit
	referenceUnit
)

// unitsOf returns an identifier for the edit that created each of the given versions, which are indexes into f.Versions. All
// edits of one change set have the same identifier, even across files.
func (f *File) unitsOf(versions []int) (units []unit) {
	for _, i := range versions {
		if set := f.Versions[i].Set; set != "" {
			units = append(units, unit{editUnit, "", set})
		} else {
			units = append(units, unit{editUnit, f.Name, strconv.Itoa(i)})
		}
	}
	return units
}

// reference matches a placeholder of Spring that has no default value.
var reference = regexp.MustCompile(`\$\{([\w.\[\]-]+)\}`)

// namesOf returns a function that computes the set of a file's normalized key names on its first call.
func namesOf(fields *format.Fields) func() map[string]bool {
	return sync.OnceValue(func() map[string]bool {
		names := make(map[string]bool)
		for _, f := range fields.All {
			names[format.Canonical(f.Key)] = true
		}
		return names
	})
}

// addKeyUnits records what a key must be promoted together with: the rest of its section, if the target lacks that section, and the keys
// that new ${placeholders} in its value refer to.
func (d *Difference) addKeyUnits(file string, sourceNames func() map[string]bool) {
	if d.Section != "" {
		section := unit{sectionUnit, file, d.Profile + " " + format.Canonical(d.Section)}
		d.needs = append(d.needs, section)
		d.provides = append(d.provides, section)
	}
	if !d.Target.Exists {
		d.provides = append(d.provides, unit{referenceUnit, file, format.Canonical(d.Key)})
	}
	for _, match := range reference.FindAllStringSubmatch(d.Source.Text, -1) {
		if strings.Contains(d.Target.Text, match[0]) {
			continue
		}
		needed := unit{kind: referenceUnit, name: format.Canonical(match[1])}
		if sourceNames()[needed.name] {
			needed.file = file
		}
		d.needs = append(d.needs, needed)
	}
}

// SpansFiles reports whether the difference may have to be promoted together with a difference in another file.
func (d *Difference) SpansFiles() bool {
	return slices.ContainsFunc(slices.Concat(d.partOf, d.needs), func(u unit) bool { return u.file == "" })
}

// Sets returns the IDs of the change sets whose edits caused the difference. An ID may occur more than once.
func (d *Difference) Sets() (ids []string) {
	for _, u := range d.partOf {
		if u.file == "" {
			ids = append(ids, u.name)
		}
	}
	return ids
}

// AddSet records that the difference was caused by an edit in the change set with the given ID.
func (d *Difference) AddSet(id string) {
	d.partOf = append(slices.Clip(d.partOf), unit{editUnit, "", id})
}

// maxPartners is the maximum number of names that Behind.PartnersOf returns.
const maxPartners = 5

// Behind collects the differences that a promotion leaves out, across files. It maps each group of differences that
// belong together, such as the keys of one edit, to the names of the first few that are left out.
type Behind map[unit][]string

// Add records that a difference isn't promoted. `name` is how messages refer to the difference.
func (b Behind) Add(name string, d *Difference) {
	for _, u := range d.completes() {
		b[u] = appendPartner(b[u], name)
	}
}

// completes returns the groups, such as edits and new sections, that would reach the target incompletely if this difference were left out.
func (d *Difference) completes() []unit {
	units := slices.Concat(d.partOf, d.provides)
	// A ${placeholder} in another file may refer to this key. But that file may belong to another application, so assume a dependency only
	// if the source has recently added the key.
	if d.Changed && !d.Target.Exists {
		units = append(units, unit{referenceUnit, "", format.Canonical(d.Key)})
	}
	return units
}

// Needs collects what a selection of differences depends on: the edits that they are part of, their new sections, and the
// keys that their ${placeholders} refer to. Use it to find the other differences that must be promoted with the
// selection.
type Needs map[unit]bool

// Add records the edits that a difference is part of, and the sections and keys that it depends on.
func (n Needs) Add(d *Difference) {
	for _, u := range slices.Concat(d.partOf, d.needs) {
		n[u] = true
	}
}

// Include reports whether a difference must be promoted together with any difference that was passed to Add.
func (n Needs) Include(d *Difference) bool {
	return slices.ContainsFunc(d.completes(), func(u unit) bool { return n[u] })
}

// PartnersOf returns the names of the first few differences that the promotion leaves out, although they belong together with d.
func (b Behind) PartnersOf(d *Difference) (names []string) {
	for _, u := range slices.Concat(d.partOf, d.needs) {
		for _, name := range b[u] {
			names = appendPartner(names, name)
		}
	}
	return names
}

func appendPartner(names []string, name string) []string {
	if len(names) == maxPartners || slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}
