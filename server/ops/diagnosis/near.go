package diagnosis

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

var extensions = []string{".yaml", ".yml", ".properties", ".json", ".xml", ".toml", ".txt", ".text", ".conf", ".ini", ".html"}

// Stem returns a data ID in lower case, without the extension of its format. Near matches have the same stem.
func Stem(dataID string) string {
	name := strings.ToLower(dataID)
	if ext := path.Ext(name); slices.Contains(extensions, ext) {
		return strings.TrimSuffix(name, ext)
	}
	return name
}

func hasExtension(dataID string) bool {
	return slices.Contains(extensions, strings.ToLower(path.Ext(dataID)))
}

// Wants is the configurations that an application asks for. The zero value has none.
type Wants struct {
	// Missing are those that don't exist.
	Missing []resource.ConfigKey

	// served has those that exist, maybe several times, and isMissing the others.
	served    []resource.ConfigKey
	isMissing map[resource.ConfigKey]bool
	// names is nil until it is needed, which is only if one is missing.
	names *wantedNames
}

type wantedNames struct {
	// served has the stems of the configurations that exist, and namespaces their namespaces.
	served, namespaces map[string]bool
	// extended has the stems that the application asks for with an extension.
	extended map[string]bool
}

// Add adds a configuration that the application reads or subscribes to.
func (w *Wants) Add(k resource.ConfigKey, exists bool) {
	w.names = nil
	if exists {
		w.served = append(w.served, k)
		return
	}
	if w.isMissing == nil {
		w.isMissing = make(map[resource.ConfigKey]bool)
	}
	if !w.isMissing[k] {
		w.isMissing[k] = true
		w.Missing = append(w.Missing, k)
	}
}

func (w *Wants) index() *wantedNames {
	if w.names != nil {
		return w.names
	}
	w.names = &wantedNames{served: map[string]bool{}, namespaces: map[string]bool{}, extended: map[string]bool{}}
	for _, k := range slices.AppendSeq(slices.Clip(w.served), maps.Keys(w.isMissing)) {
		if hasExtension(k.DataID) {
			w.names.extended[Stem(k.DataID)] = true
		}
	}
	for _, k := range w.served {
		w.names.served[Stem(k.DataID)] = true
		w.names.namespaces[k.Namespace] = true
	}
	return w.names
}

// GetsAny reports whether one of the configurations exists.
func (w *Wants) GetsAny() bool { return len(w.served) > 0 }

// IsAlternative reports whether a missing configuration is only another name under which a framework looks. Spring asks
// for orders beside orders.yaml, and Dubbo for dubbo.properties in two groups.
func (w *Wants) IsAlternative(k resource.ConfigKey) bool {
	stem := Stem(k.DataID)
	return w.index().served[stem] || w.index().extended[stem] && !hasExtension(k.DataID)
}

// isProfile reports whether a data ID extends one that the application gets, as orders-dev.yaml does.
func (w *Wants) isProfile(dataID string) bool {
	stem := Stem(dataID)
	for i, c := range stem {
		if c == '-' && w.index().served[stem[:i]] {
			return true
		}
	}
	return false
}

// Match is an existing configuration that an application may have meant.
type Match struct {
	Key resource.ConfigKey
	// Likely is false if the application's other configurations suggest that the missing one is optional.
	Likely bool
}

// Weights of the differences between two keys. A key that differs in all three is no match.
const (
	otherDataID = 1 << iota
	otherGroup
	otherNamespace
	unrelated = otherDataID | otherGroup | otherNamespace
)

func distance(a, b resource.ConfigKey) (d int) {
	if a.DataID != b.DataID {
		d |= otherDataID
	}
	if a.Group != b.Group {
		d |= otherGroup
	}
	if a.Namespace != b.Namespace {
		d |= otherNamespace
	}
	return d
}

// Nearest returns the first of the best matches for a missing configuration. The candidates have its stem.
func (w *Wants) Nearest(k resource.ConfigKey, candidates []resource.ConfigKey) (m Match, found bool) {
	best := unrelated
	for _, c := range candidates {
		if d := distance(k, c); d < best {
			best = d
			m.Key = c
		}
	}
	// Each environment has optional files of its own, so a namespace that provides other files is not the mistake.
	m.Likely = best < otherNamespace || !w.index().namespaces[k.Namespace]
	return m, best < unrelated && (m.Likely || !w.isProfile(k.DataID))
}
