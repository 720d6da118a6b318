package auth

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestIndexAnswersLikeAllPermissions(t *testing.T) {
	patterns := []string{"*:*:*", "dev:*:*", ":*:*", "public:g:config/a*", "d*:*:*", "dev:*", "dev*", "prod:g:naming/*", "*:*:lock/a", "*"}
	permission := rapid.Custom(func(t *rapid.T) Permission {
		return Permission{
			Role:     rapid.SampledFrom([]string{"role0", "role1", "other"}).Draw(t, "role"),
			Resource: rapid.SampledFrom(patterns).Draw(t, "resource"),
			Action:   rapid.SampledFrom([]string{Read, Write}).Draw(t, "action"),
		}
	})
	var roles []string // enough for the index to be used
	for i := range 20 {
		roles = append(roles, fmt.Sprint("role", i))
	}
	rapid.Check(t, func(t *rapid.T) {
		s := NewState()
		for _, p := range rapid.SliceOfN(permission, 0, 6).Draw(t, "changes") {
			s.ApplyExternal(PermissionChange{Permission: p, Gone: s.HasPermission(p)})
		}
		r := Resource{
			Namespace: rapid.SampledFrom([]string{"", "dev", "public", "prod", "d*"}).Draw(t, "namespace"),
			Group:     rapid.SampledFrom([]string{"", "g"}).Draw(t, "group"),
			Kind:      rapid.SampledFrom([]Kind{"", Configs, Services, Locks}).Draw(t, "kind"),
			Name:      rapid.SampledFrom([]string{"", "a"}).Draw(t, "name"),
		}
		some, target := rapid.Bool().Draw(t, "some"), r.matchTarget(nil)
		want := slices.ContainsFunc(s.Permissions(), func(p Permission) bool {
			return slices.Contains(roles, p.Role) && p.Allows(Read, r.Kind) && target.matchedBy(p.Resource, some)
		})
		if got := s.hasPermissionFor(roles, Read, r, some); got != want {
			t.Fatalf("with %v, reading %s is allowed: %v, want %v", s.Permissions(), r, got, want)
		}
	})
}
