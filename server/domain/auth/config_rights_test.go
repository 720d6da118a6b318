package auth

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
)

// rightsOf returns the rights of a user with permissions such as "shop:*:*=r".
func rightsOf(permissions string) ConfigRights {
	users, state := New(clock.System{}, Options{})
	state.LoadUser(&User{Name: "ann", Roles: []string{"role"}})
	for p := range strings.FieldsSeq(permissions) {
		resource, action, _ := strings.Cut(p, "=")
		state.LoadPermission(Permission{Role: "role", Resource: resource, Action: action})
	}
	return users.AccessOf(users.User("ann")).ConfigRights()
}

func TestOnlyNewAccessToConfigurationsExceedsEarlierRights(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, before, after, namespace string
		token                          []string
		want                           bool
	}{
		{name: "unchanged", before: "shop:*:*=r sh*=r", after: "shop:*:*=r sh*=r"},
		{name: "new namespace", before: "dev:*:*=r", after: "dev:*:*=r shop:*:*=v", want: true},
		{name: "new namespace in the filter", before: "dev:*:*=r", after: "shop:*:*=r", namespace: "shop", want: true},
		{name: "new namespace outside the filter", before: "dev:*:*=r", after: "dev:*:*=r shop:*:*=r", namespace: "dev"},
		{name: "default namespace", before: "dev:*:*=r", after: ":*:*=r", namespace: "public", want: true},
		{name: "new group", before: "shop:a:*=r", after: "shop:a:*=r shop:b:config/*=r", namespace: "shop", want: true},
		{name: "secrets", before: "shop:*:*=v", after: "shop:*:*=r", want: true},
		{name: "custom pattern", before: "dev:*:*=r", after: "sh*=r", namespace: "shop", want: true},
		{name: "writing", before: "shop:*:*=r", after: "shop:*:*=rw dev:*:*=w"},
		{name: "services", before: "dev:*:*=r", after: "dev:*:*=r shop:*:naming/*=r"},
		{name: "loss", before: "dev:*:*=r shop:*:*=r", after: "dev:*:*=v"},
		{name: "narrower pattern", before: "*:*:*=r", after: "shop:a:config/app*=r"},
		{name: "wider only outside the filter", before: "shop:a:*=r", after: "*:a:*=r", namespace: "shop"},
		{name: "outside the token", before: "dev:*:*=r", after: "*:*:*=r", token: []string{"dev"}},
		{name: "filter outside the token", before: "dev:*:*=r", after: "*:*:*=r", namespace: "shop", token: []string{"dev"}},
		{name: "within the token", before: "dev:*:*=r", after: "*:*:*=r", token: []string{"dev", "shop"}, want: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			after := rightsOf(tt.after)
			after.namespaces = tt.token
			if got := after.Exceeds(rightsOf(tt.before), tt.namespace); got != tt.want {
				t.Errorf("Exceeds = %t, want %t", got, tt.want)
			}
		})
	}
}
