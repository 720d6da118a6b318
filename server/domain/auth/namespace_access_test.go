package auth

import (
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestNamespaceAccess(t *testing.T) {
	s, _, _ := withAdmin(t)
	by := Actor{User: "admin"}
	for _, name := range []string{"anna", "ben"} {
		if err := s.Accounts.AddUser(t.Context(), by, name, other); err != nil {
			t.Fatal(err)
		}
	}
	set := func(user, namespace, action string, roles ...string) {
		t.Helper()
		if err := s.Accounts.SetNamespaceAccess(t.Context(), by, user, namespace, action); err != nil {
			t.Fatal(err)
		}
		if got := s.User(user).Roles; !slices.Equal(got, roles) {
			t.Errorf("after %q on %q, %s has the roles %q, want %q", action, namespace, user, got, roles)
		}
	}
	may := func(user, action, namespace string, want bool) {
		t.Helper()
		if got := s.May(s.User(user), action, InNamespace(namespace)); got != want {
			t.Errorf("%s may %s %q: %v, want %v", user, action, namespace, got, want)
		}
	}

	set("anna", "dev", Read, "dev-reader")
	may("anna", Read, "dev", true)
	may("anna", Write, "dev", false)
	may("anna", Read, "prod", false)
	set("ben", "dev", Read, "dev-reader")
	set("anna", "dev", ReadWrite, "dev-editor")
	may("anna", Write, "dev", true)
	may("ben", Write, "dev", false)
	set("anna", "public", Read, "dev-editor", "public-reader")
	set("anna", "", Read, "all-reader", "dev-editor", "public-reader")
	may("anna", Read, "", true)
	set("anna", "", "", "dev-editor", "public-reader")
	set("anna", "dev", "", "public-reader")
	may("anna", Read, "dev", false)
	set("anna", "public", "")

	t.Run("roles with other permissions", func(t *testing.T) {
		if _, err := s.Accounts.SetRole(t.Context(), by, "test-reader", false, "ben"); err != nil { // the role has no permissions yet
			t.Fatal(err)
		}
		if _, err := s.Accounts.SetRole(t.Context(), by, "shop", false, "anna"); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Accounts.Permit(t.Context(), by, false, Permission{"shop", "test:*:*", Read}, Permission{"shop", "dev:shop:*", Read}); err != nil {
			t.Fatal(err)
		}
		set("anna", "test", Read, "shop", "test-reader-2")
		may("ben", Read, "test", false)
		set("anna", "test", "", "shop")
		may("anna", Read, "test", true)
	})
	t.Run("a namespace whose id can't begin a role", func(t *testing.T) {
		set("ben", "_x", Read, "dev-reader", "namespace-a01e47cb4cec0963-reader", "test-reader")
		may("ben", Read, "_x", true)
	})
	t.Run("refused", func(t *testing.T) {
		if err := s.Accounts.SetNamespaceAccess(t.Context(), by, "nobody", "dev", Read); fault.KindOf(err) != fault.NotFound {
			t.Errorf("for an unknown user: %v", err)
		}
		if err := s.Accounts.SetNamespaceAccess(t.Context(), Actor{User: "ben"}, "ben", "prod", Read); fault.KindOf(err) != fault.Denied {
			t.Errorf("by a user without the right: %v", err)
		}
		if err := s.Accounts.SetNamespaceAccess(t.Context(), by, "ben", strings.Repeat("x", 128), Read); fault.KindOf(err) != fault.Invalid {
			t.Errorf("with a resource that is too long: %v", err)
		}
		if got := s.User("ben").Roles; len(got) != 3 {
			t.Errorf("after refused changes ben has the roles %q", got)
		}
	})
}
