package auth

import (
	"maps"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

// withTeam returns a service in which anna has the role `team` with these permissions, each given as resource and action.
func withTeam(t *testing.T, pairs ...string) (*Service, Actor) {
	t.Helper()
	s, _, _ := withAdmin(t)
	by := Actor{User: "admin"}
	if err := s.Accounts.AddUser(t.Context(), by, "anna", other, "team"); err != nil {
		t.Fatal(err)
	}
	for pair := range slices.Chunk(pairs, 2) {
		if _, err := s.Accounts.Permit(t.Context(), by, false, Permission{"team", pair[0], pair[1]}); err != nil {
			t.Fatal(err)
		}
	}
	return s, by
}

func TestSetRoleLevelsAndUndo(t *testing.T) {
	s, by := withTeam(t, ":*:*", "r", "dev:*:*", "r", "dev:*:*", "w", "dev:shop:*", "rw", "prod:*:*", "v")
	before := s.Accounts.Permissions()
	levels := []Level{
		{Namespace: "public", Action: "rw", Shown: new("r")}, {Namespace: "dev", Shown: new("rw")}, {Action: "v", Shown: new("")},
	}
	changes, err := s.Accounts.SetRoleLevels(t.Context(), by, "team", MembersVersion([]string{"anna"}), levels)
	want := []Permission{{"team", "*:*:*", "v"}, {"team", ":*:*", "rw"}, {"team", "dev:shop:*", "rw"}, {"team", "prod:*:*", "v"}}
	if got := s.Accounts.Permissions(); err != nil || !slices.Equal(got, want) {
		t.Fatalf("saving gave %v and the error %v, want %v", got, err, want)
	}
	if again, err := s.Accounts.SetRoleLevels(t.Context(), by, "team", "", levels); err != nil || len(again) > 0 {
		t.Errorf("saving again gave the changes %v and the error %v, want neither", again, err)
	}
	for i := range 2 {
		err := s.Accounts.UndoRoleLevels(t.Context(), by, "team", changes)
		if got := s.Accounts.Permissions(); err != nil || !slices.Equal(got, before) {
			t.Errorf("undo number %d gave %v and the error %v, want %v", i+1, got, err, before)
		}
	}
	if _, err := s.Accounts.SetRoleLevels(t.Context(), by, "team", "", []Level{{Namespace: "dev", Action: "v"}}); err != nil {
		t.Fatal(err)
	}
	if err := s.Accounts.UndoRoleLevels(t.Context(), by, "team", changes); fault.CodeOf(err) != CodeAccessChanged {
		t.Errorf("an undo after a later change gave %v, want the code %s", err, CodeAccessChanged)
	}
}

func TestRefusedRoleLevelsSaveNothing(t *testing.T) {
	s, by := withTeam(t, "prod:*:*", "v")
	before := s.Accounts.Permissions()
	for _, tc := range []struct {
		name, user, role, members string
		second                    Level
		want                      fault.Kind
	}{
		{name: "outdated level", user: by.User, role: "team", second: Level{Namespace: "prod", Shown: new("r")}, want: fault.Conflict},
		{name: "other members", user: by.User, role: "team", members: MembersVersion([]string{"ben"}), want: fault.Conflict},
		{name: "unknown action", user: by.User, role: "team", second: Level{Namespace: "prod", Action: "x"}, want: fault.Invalid},
		{name: "unknown role", user: by.User, role: "gone", want: fault.NotFound},
		{name: "role of administrators", user: by.User, role: RoleAdmin, want: fault.Invalid},
		{name: "no administrator", user: "anna", role: "team", want: fault.Denied},
	} {
		t.Run(tc.name, func(t *testing.T) {
			levels := []Level{{Namespace: "dev", Action: "rw"}, tc.second}
			_, err := s.Accounts.SetRoleLevels(t.Context(), Actor{User: tc.user}, tc.role, tc.members, levels)
			if got := s.Accounts.Permissions(); err == nil || fault.KindOf(err) != tc.want || !slices.Equal(got, before) {
				t.Errorf("saving gave %v and the error %v, want %v and a fault of kind %v", got, err, before, tc.want)
			}
		})
	}
}

func TestGeneratedRoles(t *testing.T) {
	s, by := withTeam(t, "dev:*:*", "rw")
	named := []Permission{
		{"dev-editor", "prod:*:*", "rw"}, {"dev-editor-2024", "dev:*:*", "rw"}, {"dev-viewer", "dev:*:*", "rw"},
		{"dev-reader", "dev:*:*", "r"}, {"dev-reader", "test:*:*", "r"},
	}
	if err := s.Accounts.AddUser(t.Context(), by, "ben", other, rolesOf(named)...); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Accounts.Permit(t.Context(), by, false, named...); err != nil {
		t.Fatal(err)
	}
	grants := Grants{Permissions: []Permission{{Resource: "dev:*:*", Action: "rw"}, {Resource: "prod:*:naming/cart", Action: "r"}}}
	if err := s.Accounts.AddUserWith(t.Context(), by, "carl", other, grants); err != nil {
		t.Fatal(err)
	}
	if got, want := slices.Sorted(maps.Keys(s.Accounts.GeneratedRoles())), s.User("carl").Roles; !slices.Equal(got, want) {
		t.Errorf("the generated roles are %v, want %v", got, want)
	}
}

func TestPermissionSetAgreesWithMay(t *testing.T) {
	var permissions []Permission
	for _, resource := range []string{"*:*:*", ":*:*", "dev:*:*", "d*:*:*", "dev:*", "*:shop:*", "dev:*:naming/*", "*:*:lock/*", "*"} {
		for _, action := range []string{View, Read, Write, EmergencyWrite} {
			permissions = append(permissions, Permission{"team", resource, action})
		}
	}
	targets := []Resource{
		All(Configs), OfLock("x"), OfAI("dev", "x"), {"dev", "", Services, ""}, {"dev", "shop", Configs, "a"}, {"public", "", Configs, ""},
	}
	for i, first := range permissions {
		for _, second := range permissions[i:] {
			state, set := NewState(), NewPermissionSet([]Permission{first, second})
			state.LoadPermission(first)
			state.LoadPermission(second)
			for _, r := range targets {
				want := ""
				for _, action := range []string{Read, View, Write, Emergency} {
					if state.hasPermissionFor([]string{"team"}, action, r, false) {
						want = AddActions(want, action)
					}
				}
				if got := set.Actions(r); got != want {
					t.Errorf("%v and %v allow %q on %s, want %q", first, second, got, r, want)
				}
			}
		}
	}
}
