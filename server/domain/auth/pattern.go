package auth

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// OfPattern returns the resource of a fuzzy watch. The text of the pattern, such as app-*, is used as the name: a
// permission that matches this text also covers every name that the watch can match.
func OfPattern(kind Kind, pattern string) Resource {
	r := Resource{Kind: kind}
	if parts := strings.Split(pattern, ">>"); len(parts) == 3 { // watches reject other formats
		r.Namespace, r.Group, r.Name = strings.TrimSpace(parts[0]), parts[1], parts[2]
	}
	r.Namespace = cmp.Or(r.Namespace, resource.DefaultNamespace)
	return r
}
