package console_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/auth"
)

// fields builds a form from name-value pairs.
func fields(pairs ...string) url.Values {
	f := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		f.Add(pairs[i], pairs[i+1])
	}
	return f
}

var madeUp = regexp.MustCompile(`data-copy-text="([a-z2-7]{5}(?:-[a-z2-7]{5}){3})"`)

func TestCreateAndDeleteUsers(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.get("/console/settings/users").is(200, "nacos you", "ROLE_ADMIN", "just now")
	s.follow(s.post("/console/settings/users", fields("name", " shop ", "password", password, "roles", auth.RoleAdmin, "role", "reader"))).is(200, "shop", "reader")
	if u := s.Users().User("shop"); !slices.Equal(u.Roles, []string{auth.RoleAdmin, "reader"}) {
		t.Errorf("its roles are %v", u.Roles)
	}
	a := s.post("/console/settings/users", fields("name", "billing")).is(200, "Password of billing", "not shown again")
	s.newBrowser(t).tryLogin("billing", first(madeUp, a.body)).is(303)
	s.get("/console/settings/users").is(200, "billing").hides("Password of")
	s.get("/console/settings/users?q=READER").is(200, "shop").hides("billing")
	s.get("/console/find?q=SHO").is(200, `"kind":"users"`, "/console/settings/users/user?user=shop")
	s.get("/console/settings/users?q=nothing").is(200, "No matching users")

	for name, tc := range map[string]struct {
		form   url.Values
		status int
		says   string
	}{
		"a name that is taken": {fields("name", "shop", "password", "typed for nothing", "role", "kept"), 409, "This user name is already taken"},
		"a name with a space":  {fields("name", "a b", "role", "kept"), 400, "starting with a letter or digit"},
		"a short password":     {fields("name", "x", "password", "tiny-one", "role", "kept"), 400, "at least 12 characters"},
		"a role with a space":  {fields("name", "x", "role", "kept kept"), 400, "starting with a letter or digit"},
	} {
		t.Run("refuses "+name, func(t *testing.T) {
			tc.form.Set("roles", "reader")
			a := s.post("/console/settings/users", tc.form).is(tc.status, tc.says)
			for _, kept := range []string{`value="` + tc.form.Get("name") + `"`, `value="` + tc.form.Get("role") + `"`, `value="reader" checked`} {
				if !strings.Contains(a.body, kept) {
					t.Errorf("%s is gone", kept)
				}
			}
			if pw := tc.form.Get("password"); pw != "" && strings.Contains(a.body, pw) {
				t.Error("the page has the password")
			}
		})
	}

	created := fmt.Sprint(s.Users().User("shop").CreatedMs) // the page of an administrator has no such form
	s.post("/console/settings/users/remove", fields("user", "shop", "shown", created)).is(409, "Remove the role ROLE_ADMIN before")
	s.post("/console/settings/users/remove", fields("user", "nobody")).is(404, "User not found")
	s.follow(s.post("/console/settings/users/user", fields("user", "shop", "role", auth.RoleAdmin, "take", "true"))).is(200, "reader")
	s.follow(s.deleteUser("shop")).is(200).hides("shop")
}

func TestPasswordReset(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.post("/console/settings/users", fields("name", "shop", "password", password)).is(303)
	shop := s.newBrowser(t)
	shop.tryLogin("shop", password).is(303)
	s.get("/console/settings/users/user?user=shop").is(200, "1 active", "Last active")
	s.post("/console/settings/users/password", fields("user", "shop", "password", "tiny-one")).is(400, "at least 12 characters")
	s.follow(s.post("/console/settings/users/password", fields("user", "shop", "password", "battery staple horse 9"))).is(200, "Sessions None")
	shop.get("/console/account").is(303)
	a := s.post("/console/settings/users/password", fields("user", "shop")).is(200, "Password of shop")
	shop.tryLogin("shop", first(madeUp, a.body)).is(303)
	s.post("/console/settings/users/password", fields("user", admin, "password", "battery staple horse 9")).to("/console/account")
	s.newBrowser(t).tryLogin(admin, password).is(303)
}

func TestRolesAreGrantedAndRevoked(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.post("/console/settings/users", fields("name", "shop")).is(200)
	s.get("/console/settings/users/user?user=shop").is(200, "No roles")
	s.get("/console/settings/users/user?user=nobody").is(404)
	s.post("/console/settings/users/roles", fields("role", "reader", "user", "nobody")).is(404, "User not found")
	s.post("/console/settings/users/roles", fields("role", "a b", "user", "shop")).is(400, "starting with a letter or digit")
	s.follow(s.post("/console/settings/users/roles", fields("role", "reader", "user", "shop"))).
		is(200, "Has no permission in any namespace", "shop", "Add permission")
	s.follow(s.post("/console/settings/users/role", fields("role", "reader", "user", admin))).is(200, admin)
	s.post("/console/settings/users/role", fields("role", "reader", "user", "nobody")).is(404, "User not found")
	for _, path := range []string{"/console/settings/users/user", "/console/settings/users/role"} {
		s.post(path, fields("role", auth.RoleAdmin, "user", admin, "take", "true")).is(409, "Only another administrator can remove this role from you")
		a := s.follow(s.post(path, fields("role", "reader", "user", "shop", "take", "true"))).is(200)
		if s.Users().User("shop").HasRole("reader") {
			t.Error("it has the role still")
		}
		if s.undo(a); !s.Users().User("shop").HasRole("reader") {
			t.Error("what was undone is not undone")
		}
	}
	s.post("/console/settings/users/permit", fields("role", "reader", "resource", "dev:*:*", "action", "r")).is(303)
	s.follow(s.submit(usersPage+"/role?role=reader", usersPage+"/role/remove")).is(200).hides("reader", "dev:*:*")
	if len(s.Users().Accounts.Permissions()) != 0 || s.Users().User("shop").HasRole("reader") {
		t.Error("something of the role is left")
	}
	shown := s.Users().Accounts.RoleVersion(auth.RoleAdmin)
	s.post("/console/settings/users/role/remove", fields("role", auth.RoleAdmin, "shown", shown)).is(409)
}

func TestPermissionsUsePatterns(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.post("/console/settings/users", fields("name", "shop", "role", "reader")).is(200)
	permit := func(pairs ...string) answer {
		return s.post("/console/settings/users/permit", fields(append(pairs, "role", "reader")...))
	}
	for _, tc := range []struct {
		form []string
		want []string
		says string
	}{
		{[]string{"action", "rw", "ns", "dev"}, []string{"dev:*:*"}, "can edit 1 of 2 namespaces"},
		{
			[]string{"action", "r", "ns", "public", "group", "shop-*", "kind", "config", "name", "app*"},
			[]string{"public:shop-*:config/app*"}, "Configurations in group shop-* app* Read, with secrets Remove",
		},
		{[]string{"action", "w", "kind", "naming"}, []string{"*:*:naming/*"}, "Services Write Remove"},
		{[]string{"action", "r", "name", "x"}, []string{"*:*:config/x", "*:*:naming/x"}, "Services x Read Remove"},
		{[]string{"action", "r", "ns", "dev", "resource", "dev*"}, []string{"dev*"}, "Custom pattern dev* Read"},
	} {
		s.follow(permit(tc.form...)).is(200, tc.says)
		var made []string
		for _, p := range s.Users().Accounts.Permissions() {
			made = append(made, p.Resource)
			a := s.follow(s.post("/console/settings/users/permit", fields("role", "reader", "resource", p.Resource, "action", p.Action, "take", "true"))).is(200)
			if s.undo(a); !slices.Contains(s.Users().Accounts.Permissions(), p) {
				t.Errorf("%v is not back", p)
			}
			s.post("/console/settings/users/permit", fields("role", "reader", "resource", p.Resource, "action", p.Action, "take", "true")).is(303)
		}
		if !slices.Equal(made, tc.want) || len(s.Users().Accounts.Permissions()) != 0 {
			t.Errorf("%v makes %v, want %v; left are %v", tc.form, made, tc.want, s.Users().Accounts.Permissions())
		}
	}
	if a := permit("action", "r", "resource", "nonsense").is(400, "three parts separated by colons"); !strings.Contains(a.body, `value="nonsense"`) {
		t.Error("what was typed is gone")
	}
	permit("action", "r", "ns", "dev", "kind", "custom").is(400, "three parts separated by colons")
	permit("action", "r", "ns", "dev", "name", strings.Repeat("x", 200)).is(400, "up to 128 characters")
	s.post("/console/settings/users/permit", fields("role", "nobodys", "resource", "dev:*:*", "action", "r")).is(404, "This role doesn't exist")
}

func TestPermissionCheckPage(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.post("/console/settings/users", fields("name", "shop", "role", "reader")).is(200)
	s.post("/console/settings/users/permit", fields("role", "reader", "resource", "dev:*:config/*", "action", "r")).is(303)
	ask := func(pairs ...string) answer {
		return s.get("/console/settings/users/check?" + fields(append(pairs, "ns", "dev", "group", "g", "kind", "config", "name", "app")...).Encode())
	}
	s.get("/console/settings/users/check").is(200, "While authentication is off").hides("can edit", "can view", "cannot")
	ask("user", "shop", "action", "r").is(200, "shop can read app of group g in dev through reader.",
		"shop dev Configurations Read, with secrets Role reader")
	denied := ask("user", "shop", "action", "w").is(200, "shop can't edit app of group g in dev.", "Add permission to reader")
	add := regexp.MustCompile(`href="(/console/settings/users/role\?role=reader&amp;[^"]+)"`)
	if role := s.get(first(add, denied.body)).is(200); !strings.Contains(role.body, `id="permit" open`) {
		t.Error("the link to the role doesn't open the form for the missing permission")
	}
	ask("user", admin, "action", "w").is(200, "nacos can edit app of group g in dev through ROLE_ADMIN.")
	ask("user", "nobody", "action", "w").is(200, "User not found").hides("can't")
	ask("user", "", "action", "r").is(200, "2 of 2 users can read app", "shop")
	ask("user", "", "action", "w").is(200, "1 of 2 users can edit app").hides("reader")
}

func TestUsersAndRolesArePaginated(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	roles := make([]string, 100)
	for i := range roles {
		roles[i] = fmt.Sprintf("role-%03d", i)
	}
	for i := range 2 {
		if err := s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: admin}, fmt.Sprint("user", i), password, roles...); err != nil {
			t.Fatal(err)
		}
	}
	s.get("/console/settings/users/roles").is(200, "1–100 of 101")
	s.get("/console/settings/users/roles?page=2").is(200, "101–101 of 101", "role-099").hides("role-098")
	if a := s.get("/console/settings/users/new").is(200); strings.Count(a.body, `name="roles"`) != 30 || !strings.Contains(a.body, `<option value="role-099">`) {
		t.Error("the form offers other roles")
	}
}

func TestDraftsAreDeletedWithTheirUser(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	add := func(password string) *browser {
		t.Helper()
		s.post("/console/settings/users", fields("name", "alice", "password", password, "roles", auth.RoleAdmin)).is(303)
		b := s.newBrowser(t)
		b.tryLogin("alice", password).is(303)
		b.csrf = b.get("/console/account").csrfToken()
		return b
	}
	const at = "?ns=public&group=DEFAULT_GROUP&dataId="
	before := add("seventeen quiet lighthouses")
	for _, id := range []string{"pay.yaml", "pay-2.yaml"} {
		before.post("/console/draft"+at+id, url.Values{"content": {"password: hunter2"}, "version": {"0"}}, "Accept", "application/json").is(200)
	}
	before.get("/console/config/new").is(200, "pay.yaml", "pay-2.yaml")
	s.post("/console/settings/users/user", fields("user", "alice", "role", auth.RoleAdmin, "take", "true")).is(303)
	s.deleteUser("alice").is(303)
	after := add("thirteen other umbrellas")
	after.get("/console/config/new").is(200).hides("pay.yaml", "pay-2.yaml")
	after.get("/console/config/edit" + at + "pay.yaml").hides("hunter2")
}
