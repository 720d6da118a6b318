package namespace

import "regexp"

var production = regexp.MustCompile(`(?i)(^|[^a-z])(prod|production|prd)([^a-z]|$)|生产`)

// IsProduction reports whether the ID or the name of a namespace looks like production. That is only the default
// for namespaces that no administrator has marked.
func IsProduction(id, name string) bool {
	return production.MatchString(id) || production.MatchString(name)
}

// NameOf returns the name of a namespace, or its ID if it has none.
func (s *Service) NameOf(id string) string {
	if n := s.Get(id); n != nil && n.Name != "" {
		return n.Name
	}
	return id
}
