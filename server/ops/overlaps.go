package ops

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops/readers"
)

// Overlap is another file of an application that sets some of the same keys. Only the application knows which one wins.
type Overlap struct {
	File config.Key
	// Changed has the keys that the change adds, edits or removes, and Unchanged the others. Both are spelled as in File,
	// and have its values, with secrets hidden.
	Changed, Unchanged []format.Setting
}

// An OverlapFinder reads at most this many files and bytes.
const maxOverlapFiles, maxOverlapBytes = 500, 1 << 20

// OverlapFinder finds the overlaps of the files of one review. It sees only what its caller may view.
type OverlapFinder struct {
	o Configs
	c Caller
	// usedWith has, for each configuration, the lists of those that a client or an application subscribes to or reads with it.
	usedWith map[config.Key][][]config.Key
	settings map[config.Key][]format.Setting
	bytes    int
}

// Overlaps returns a finder for changes of these configurations.
func (o Configs) Overlaps(ctx context.Context, c Caller, keys []config.Key) *OverlapFinder {
	f := &OverlapFinder{o: o, c: c, usedWith: map[config.Key][][]config.Key{}, settings: map[config.Key][]format.Setting{}}
	for _, k := range keys {
		f.usedWith[k] = nil
	}
	add := func(together []config.Key) {
		for _, k := range together {
			if lists, wanted := f.usedWith[k]; wanted {
				f.usedWith[k] = append(lists, together)
			}
		}
	}
	for _, usage := range o.d.Nodes.Connections(ctx).Usages {
		var together []config.Key
		for _, u := range usage.Configs {
			together = append(together, u.Key)
		}
		add(together)
	}
	for _, s := range o.d.Timeline.Subjects() {
		if s.IsApp() && s.Key.Name != "" {
			seen, _ := c.seenApp(s)
			add(seen.Configs)
		}
	}
	namespaces := make(map[string]bool)
	for _, k := range keys {
		namespaces[k.Namespace] = true
	}
	for namespace := range namespaces {
		x := o.d.readRecordOf(ctx, readers.Filter{Namespace: namespace})
		for _, r := range x.byNamespace[namespace] {
			if r.App == "" { // it may stand for several programs
				continue
			}
			var together []config.Key
			for _, file := range x.filesOf(r) {
				together = append(together, r.Key(file))
			}
			add(together)
		}
	}
	return f
}

// HasSiblings reports whether an application uses k together with other files. Otherwise, Of finds nothing, and no content needs parsing.
func (f *OverlapFinder) HasSiblings(k config.Key) bool { return len(f.siblings(k)) > 0 }

// Of returns the overlaps of a change, given the settings before and after it. Those with changed keys come first.
// `unread` is the number of files that were left out, because there are too many.
func (f *OverlapFinder) Of(k config.Key, before, after []format.Setting) (list []Overlap, unread int) {
	old, now := byProperty(before), byProperty(after)
	if len(old)+len(now) == 0 || apprecords.Is(k) {
		return nil, 0
	}
	var unchanged []Overlap
	for _, other := range f.siblings(k) {
		settings, ok := f.read(other)
		if !ok {
			unread++
		}
		switch overlap := overlapWith(other, settings, old, now); {
		case overlap.Changed != nil:
			list = append(list, overlap)
		case overlap.Unchanged != nil:
			unchanged = append(unchanged, overlap)
		}
	}
	return append(list, unchanged...), unread
}

// maxWarnedOverlaps limits the warnings that a changed key is also set in another file. It is the maximum number of other files for one
// change, and of keys named for each file.
const maxWarnedOverlaps = 5

// overlapTimeout limits the search for other files that set a changed key, so that an unresponsive node doesn't delay the response to a
// publish for long.
const overlapTimeout = 3 * time.Second

// warnOfOverlaps warns the caller if a key that a change has edited is also set in another file of the same application.
func (o Configs) warnOfOverlaps(ctx context.Context, c Caller, k config.Key, before, after Content) {
	if o.d.Nodes == nil || max(before.Size(), after.Size()) > maxOverlapBytes {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, max(overlapTimeout, o.d.MinTimeout))
	defer cancel()
	finder := o.Overlaps(ctx, c, []config.Key{k})
	if !finder.HasSiblings(k) {
		return
	}
	list, _ := finder.Of(k, before.settings(), after.settings())
	for _, overlap := range list[:min(len(list), maxWarnedOverlaps)] {
		var keys []string
		for _, s := range overlap.Changed[:min(len(overlap.Changed), maxWarnedOverlaps)] {
			keys = append(keys, s.Field)
		}
		if keys != nil {
			c.warn("%s: %s also sets %.300s; the order in which the application loads its files decides which value it uses",
				k.DataID, overlap.File, strings.Join(keys, ", "))
		}
	}
}

func overlapWith(file config.Key, settings []format.Setting, before, after map[string][]format.Setting) Overlap {
	overlap := Overlap{File: file}
	listed := make(map[string]bool)
	for _, s := range settings {
		if listed[s.Field] {
			continue
		}
		old, now := spelledLike(s, before[propertyOf(s)], after[propertyOf(s)])
		appliesToo := func(own format.Setting) bool { return own.Profile == s.Profile || own.Profile == "" || s.Profile == "" }
		if !slices.ContainsFunc(old, appliesToo) && !slices.ContainsFunc(now, appliesToo) {
			continue
		}
		listed[s.Field] = true
		isSame := func(a, b format.Setting) bool { return a.Name == b.Name && a.Value == b.Value }
		if slices.EqualFunc(old, now, isSame) {
			overlap.Unchanged = append(overlap.Unchanged, s)
		} else {
			overlap.Changed = append(overlap.Changed, s)
		}
	}
	return overlap
}

// spelledLike handles a property that a file spells in several ways, such as max-size and maxSize. `before` and `after`
// have the property's entries in the old and the new content. It returns only the entries whose key is spelled like that
// of s, or both lists unfiltered if either lacks that spelling.
func spelledLike(s format.Setting, before, after []format.Setting) (old, now []format.Setting) {
	isOther := func(own format.Setting) bool { return own.Field != s.Field }
	old, now = slices.DeleteFunc(slices.Clone(before), isOther), slices.DeleteFunc(slices.Clone(after), isOther)
	if len(old) == 0 || len(now) == 0 {
		return before, after
	}
	return old, now
}

var listIndex = regexp.MustCompile(`\[\d+\].*`)

// propertyOf returns the name under which Spring binds a setting. A list is one property, because it is replaced as a
// whole. The result is "" for what describes the file itself, such as its profile or imports.
func propertyOf(s format.Setting) string {
	name := format.Canonical(s.Name)
	if strings.HasPrefix(name, "spring.config.") || name == "spring.profiles" {
		return ""
	}
	if strings.Contains(name, "[") {
		return listIndex.ReplaceAllString(name, "")
	}
	return name
}

func byProperty(settings []format.Setting) map[string][]format.Setting {
	all := make(map[string][]format.Setting, len(settings))
	for _, s := range settings {
		if name := propertyOf(s); name != "" {
			all[name] = append(all[name], s)
		}
	}
	return all
}

// siblings returns the other files that the caller may view and that an application may load together with k: those that
// its clients subscribe to or read with it, and those of its namespace that name the same application. Other stages don't count.
func (f *OverlapFinder) siblings(k config.Key) []config.Key {
	app, isAttribute := search.AppOf(k, f.o.d.Configs.Item(k))
	stage := stages.WordOf(k)
	keys := slices.DeleteFunc(f.o.OfApp(f.c, k.Namespace, app), func(other config.Key) bool {
		_, hasAttribute := search.AppOf(other, f.o.d.Configs.Item(other))
		return other.Group != k.Group && !isAttribute && !hasAttribute // only a namesake
	})
	keys = append(keys, slices.Concat(f.usedWith[k]...)...)
	slices.SortFunc(keys, compareNames)
	return slices.DeleteFunc(slices.Compact(keys), func(other config.Key) bool {
		if other == k || apprecords.Is(other) || f.o.formal(other) == nil || !f.c.views(other) {
			return true
		}
		return stage != "" && cmp.Or(stages.WordOf(other), stage) != stage
	})
}

// read returns the settings of a file, or false if they exceed the limits.
func (f *OverlapFinder) read(k config.Key) ([]format.Setting, bool) {
	if settings, ok := f.settings[k]; ok {
		return settings, true
	}
	e := f.o.configOf(f.c, f.o.formal(k))
	if e == nil {
		return nil, true
	}
	if len(f.settings) == maxOverlapFiles || f.bytes+e.Content.Size() > maxOverlapBytes {
		return nil, false
	}
	f.bytes += e.Content.Size()
	f.settings[k] = e.Settings()
	return f.settings[k], true
}
