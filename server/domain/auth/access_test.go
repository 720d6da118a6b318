package auth

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestReadablePrefixes(t *testing.T) {
	s, _, _ := withAdmin(t)
	by := Actor{User: "admin"}
	if err := s.Accounts.AddUser(t.Context(), by, "anna", other); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Accounts.SetRole(t.Context(), by, "shop", false, "anna"); err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{
		"dev:*:config/shop-*", "dev:g:config/shop-eu-*", "dev:g:config/cart.yml", "dev:g:naming/a*", "dev:h:config/*.yml",
	} {
		if _, err := s.Accounts.Permit(t.Context(), by, false, Permission{"shop", pattern, Read}); err != nil {
			t.Fatal(err)
		}
	}
	for _, tt := range []struct {
		namespace, group string
		want             []string
	}{{"dev", "g", []string{"cart.yml", "shop-"}}, {"dev", "h", []string{""}}, {"dev", "i", []string{"shop-"}}, {"prod", "g", nil}} {
		if got := s.AccessOf(s.User("anna")).ReadablePrefixes(tt.namespace, tt.group); !slices.Equal(got, tt.want) {
			t.Errorf("%s, %s: %q, want %q", tt.namespace, tt.group, got, tt.want)
		}
	}
}

// List queries rely on both directions. They skip names without the prefix, and if the permission covers "prefix*",
// they accept names with the prefix unchecked.
func TestDataIDPrefixAgreesWithMatching(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pattern := rapid.StringMatching(`(n|\*)(:g|:\*|:g:\*)?:(config/|\*/|\*)[ab:*]{0,3}`).Draw(t, "pattern")
		covers := func(name string) bool { return Resource{"n", "g", Configs, name}.matchesAny([]string{pattern}) }
		prefix := dataIDPrefix(pattern)
		for _, name := range rapid.SliceOfN(rapid.StringMatching(`[ab:]{1,4}`), 20, 20).Draw(t, "names") {
			if starts := strings.HasPrefix(name, prefix); covers(name) && !starts || covers(prefix+"*") && starts && !covers(name) {
				t.Fatalf("prefix %q, name %q, covered: %t", prefix, name, covers(name))
			}
		}
	})
}
