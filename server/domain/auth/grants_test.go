package auth

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

func setLevel(t *testing.T, s *Service, by Actor, user, namespace, action string) error {
	_, err := s.Accounts.Grant(t.Context(), by, user, Grants{Levels: []Level{{Namespace: namespace, Action: action}}})
	return err
}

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
		if err := setLevel(t, s, by, user, namespace, action); err != nil {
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
		if err := setLevel(t, s, by, "nobody", "dev", Read); fault.KindOf(err) != fault.NotFound {
			t.Errorf("for an unknown user: %v", err)
		}
		if err := setLevel(t, s, Actor{User: "ben"}, "ben", "prod", Read); fault.KindOf(err) != fault.Denied {
			t.Errorf("by a user without the right: %v", err)
		}
		if err := setLevel(t, s, by, "ben", strings.Repeat("x", 128), Read); fault.KindOf(err) != fault.Invalid {
			t.Errorf("with a resource that is too long: %v", err)
		}
		if got := s.User("ben").Roles; len(got) != 3 {
			t.Errorf("after refused changes ben has the roles %q", got)
		}
	})
}

var byAdmin = Actor{User: "admin"}

// withDeveloper returns a service whose user anna has the role developers, which may edit dev and nothing else.
func withDeveloper(t *testing.T) (*Service, *recordingJournal) {
	t.Helper()
	s, j, _ := withAdmin(t)
	if err := s.Accounts.AddUser(t.Context(), byAdmin, "anna", other, "developers"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Accounts.Permit(t.Context(), byAdmin, false, Permission{"developers", "dev:*:*", ReadWrite}); err != nil {
		t.Fatal(err)
	}
	return s, j
}

func wantRoles(t *testing.T, s *Service, when string, want ...string) {
	t.Helper()
	if got := s.User("anna").Roles; !slices.Equal(got, want) {
		t.Errorf("%s, anna has the roles %q, want %q", when, got, want)
	}
}

func manyLevels(n int) (levels []Level) {
	for i := range n {
		levels = append(levels, Level{Namespace: fmt.Sprint("team", i), Action: ReadWrite})
	}
	return levels
}

func TestRefusedGrantChangesNothing(t *testing.T) {
	readTest := Permission{Resource: "test:*:*", Action: Read}
	for _, tt := range []struct {
		name   string
		grants Grants
		want   fault.Kind
	}{
		{name: "unknown action", grants: Grants{Permissions: []Permission{readTest, {Resource: "a:*:*", Action: "x"}}}, want: fault.Invalid},
		{name: "unknown role", grants: Grants{Permissions: []Permission{readTest}, AddRoles: []string{"nope"}}, want: fault.NotFound},
		{name: "nothing to revoke", grants: Grants{Permissions: []Permission{readTest, {Resource: "a:*:*"}}}, want: fault.NotFound},
		{name: "two actions", grants: Grants{Permissions: []Permission{readTest, {Resource: "test:*:*", Action: Write}}}, want: fault.Invalid},
		{name: "role in both lists", grants: Grants{AddRoles: []string{"developers"}, RemoveRoles: []string{"developers"}}, want: fault.Invalid},
		{
			name:   "assigned role gives more",
			grants: Grants{AddRoles: []string{"developers"}, Permissions: []Permission{{Resource: "dev:*:*", Action: Read}}},
			want:   fault.Conflict,
		},
		{
			name:   "level differs from the shown one",
			grants: Grants{Levels: append(manyLevels(3), Level{Namespace: "dev", Action: View, Shown: new(Read)})},
			want:   fault.Conflict,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, _ := withDeveloper(t)
			if _, err := s.Accounts.Grant(t.Context(), byAdmin, "anna", tt.grants); err == nil || fault.KindOf(err) != tt.want {
				t.Errorf("Grant returned %v, want a fault of the kind %v", err, tt.want)
			}
			wantRoles(t, s, "after the refusal", "developers")
			if got := s.Accounts.Permissions(); len(got) != 1 {
				t.Errorf("after the refusal, the permissions are %v, want only that of developers", got)
			}
		})
	}
}

func TestUndoReturnsSharedRole(t *testing.T) {
	s, _ := withDeveloper(t)
	lower := func() []Replacement {
		replaced, err := s.Accounts.Grant(t.Context(), byAdmin, "anna", Grants{Levels: []Level{{Namespace: "dev", Action: Read}}})
		if err != nil {
			t.Fatal(err)
		}
		wantRoles(t, s, "after lowering dev", "dev-reader")
		return replaced
	}
	replaced := lower()
	for range 2 {
		if err := s.Accounts.Undo(t.Context(), byAdmin, "anna", replaced); err != nil {
			t.Fatal(err)
		}
		wantRoles(t, s, "after the undo", "developers")
	}
	replaced = lower()
	if err := setLevel(t, s, byAdmin, "anna", "dev", View); err != nil {
		t.Fatal(err)
	}
	if err := s.Accounts.Undo(t.Context(), byAdmin, "anna", replaced); fault.CodeOf(err) != CodeAccessChanged {
		t.Errorf("the undo after a later change returned %v, want the code %s", err, CodeAccessChanged)
	}
	wantRoles(t, s, "after the refused undo", "dev-viewer")
}

// interruptedJournal calls `before` ahead of each command, which fails if that returns an error.
type interruptedJournal struct {
	journal.Journal
	before func() error
}

func (j interruptedJournal) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	if err := j.before(); err != nil {
		return journal.Result{}, err
	}
	return j.Journal.Submit(ctx, cmd)
}

func TestGrantNoticesChangeBetweenPlanAndCommit(t *testing.T) {
	for _, tt := range []struct {
		name     string
		shown    *string
		wantCode fault.Code
		wantRole string
	}{
		{name: "without a condition", wantRole: "dev-reader"},
		{name: "with the shown level", shown: new(ReadWrite), wantCode: CodeAccessChanged, wantRole: "dev-viewer"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, j := withDeveloper(t)
			s.Use(interruptedJournal{Journal: j, before: func() error {
				s.Use(j)
				return setLevel(t, s, byAdmin, "anna", "dev", View)
			}})
			_, err := s.Accounts.Grant(t.Context(), byAdmin, "anna", Grants{Levels: []Level{{Namespace: "dev", Action: Read, Shown: tt.shown}}})
			if fault.CodeOf(err) != tt.wantCode {
				t.Errorf("Grant returned %v, want the code %q", err, tt.wantCode)
			}
			wantRoles(t, s, "after both changes", tt.wantRole)
		})
	}
}

func TestEndPermissionsBesidePreviousRelease(t *testing.T) {
	s, j := withDeveloper(t)
	s.Use(journal.Mixed{Journal: j, Older: func() string { return "upgrade 10.0.0.2:8848" }})
	err := s.Accounts.EndPermissions(t.Context(), Actor{}, "dev")
	if fault.KindOf(err) != fault.Unavailable || !strings.Contains(err.Error(), "upgrade 10.0.0.2:8848 first") {
		t.Errorf("EndPermissions without an administrator returned %v, want the advice to upgrade", err)
	}
	if err := s.Accounts.EndPermissions(t.Context(), byAdmin, "dev"); err != nil {
		t.Fatalf("EndPermissions by an administrator returned %v, want no error", err)
	}
	if left, _ := s.Accounts.PermissionsFor("dev"); len(left) > 0 {
		t.Errorf("after EndPermissions, the namespace has the permissions %v, want none", left)
	}
}

func TestRaisedLevelKeepsTeamRole(t *testing.T) {
	s, _ := withTeam(t, "dev:*:*", Read)
	set := func(action string, wantLeft ...string) []Replacement {
		t.Helper()
		replaced, err := s.Accounts.Grant(t.Context(), byAdmin, "anna", Grants{Levels: []Level{{Namespace: "dev", Action: action}}})
		if err != nil || len(replaced) != 1 || !slices.Equal(replaced[0].Left, wantLeft) {
			t.Fatalf("setting %s gave %+v and the error %v, want anna to leave %v", action, replaced, err, wantLeft)
		}
		return replaced
	}
	raised := set(ReadWrite)
	wantRoles(t, s, "after raising the level", "dev-editor", "team")
	if err := s.Accounts.Undo(t.Context(), byAdmin, "anna", raised); err != nil {
		t.Fatal(err)
	}
	wantRoles(t, s, "after the undo", "team")
	set(ReadWrite)
	set(Read)
	wantRoles(t, s, "back at the level of the role", "team")
	set(View, "team")
	wantRoles(t, s, "below the level of the role", "dev-viewer")
}
