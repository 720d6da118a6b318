package auth

import "slices"

// ConfigRights says which configurations a user may view and read at one moment. It is immutable.
type ConfigRights struct {
	view, read patternSet
	// namespaces limits the rights to those of an API token. It is nil for no limit.
	namespaces []string
}

// ConfigRights returns the user's current rights. It returns the zero value if the user was deleted.
func (a Access) ConfigRights() ConfigRights {
	if a.service == nil {
		all := patternSet{anyNamespace: {Resource{}.String()}}
		return ConfigRights{view: all, read: all}
	}
	var r ConfigRights
	_, r.view = a.readablePatterns(View, Configs)
	_, r.read = a.readablePatterns(Read, Configs)
	if u := a.currentUser(); u != nil && u.Token != nil && !u.Token.Covers("") {
		r.namespaces = u.Token.Namespaces
	}
	return r
}

// Exceeds reports whether r lets the user view or read a configuration that the `earlier` rights didn't, in one namespace
// or, for "", in any. The configuration needn't exist, because the user may have missed its deletion.
func (r ConfigRights) Exceeds(earlier ConfigRights, namespace string) bool {
	exceedsIn := func(id string) bool { return r.view.exceeds(earlier.view, id) || r.read.exceeds(earlier.read, id) }
	switch {
	case r.namespaces == nil:
		return exceedsIn(namespace)
	case namespace == "":
		return slices.ContainsFunc(r.namespaces, exceedsIn)
	}
	return slices.Contains(r.namespaces, namespace) && exceedsIn(namespace)
}

// exceeds reports whether a pattern has configurations in a namespace that no single `earlier` pattern covers.
func (s patternSet) exceeds(earlier patternSet, namespace string) bool {
	for key, patterns := range s {
		for _, pattern := range patterns {
			p := Permission{Resource: pattern}
			if slices.Contains(earlier[key], pattern) || !p.overlaps(namespace, Configs) {
				continue
			}
			on, _ := p.On() // all resources for a custom pattern
			on.Kind = Configs
			if namespace != "" {
				on.Namespace = namespace
			}
			if !earlier.covers(on) {
				return true
			}
		}
	}
	return false
}
