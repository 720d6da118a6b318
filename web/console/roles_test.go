package console_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/nacre-server/nacre/server/domain/auth"
)

const (
	usersPage = "/console/settings/users"
	rolesPage = usersPage + "/roles"
	teamPage  = usersPage + "/role?role=team"
)

// permit gives a role permissions, each written as resource=action.
func (s *site) permit(role string, permissions ...string) {
	for _, p := range permissions {
		resource, action, _ := strings.Cut(p, "=")
		s.post(usersPage+"/permit", fields("role", role, "resource", resource, "action", action)).is(303)
	}
}

func (s *site) wantPermissions(t *testing.T, after string, want ...string) {
	t.Helper()
	var got []string
	for _, p := range s.Users().Accounts.Permissions() {
		got = append(got, p.Resource+"="+p.Action)
	}
	if !slices.Equal(got, want) {
		t.Errorf("after %s, the permissions are %v, want %v", after, got, want)
	}
}

func TestListsSayWhoCanEditProduction(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post(usersPage, fields("name", "anna", "password", password, "access-dev", "rw", "access-prod", "v")).is(303)
	s.post(usersPage, fields("name", "ben", "password", password, "role", "team")).is(303)
	s.post(usersPage, fields("name", "carl", "password", password, "role", "guests")).is(303)
	s.permit("team", "p*:pay:config/*=vw", "prod:*:naming/*=r")
	s.permit("guests", "*:*:lock/*=rw")
	s.permit("guests", "prod:*:naming/cart=rw") // as an application that only registers itself

	s.get(usersPage).is(200, "2 of 4 users can edit production configurations, 2 of them without two-factor login.",
		"anna Can edit 1 of 3 namespaces, and view 1 View , secrets hidden Off Not signed in",
		"ben Can edit 2 of 3 namespaces, only in part Edit in part , secrets hidden team Off",
		"carl Can edit 1 of 3 namespaces, only in part",
		"nacos you Administrator Edit , with secrets ROLE_ADMIN").hides("dev-editor")
	s.get(usersPage+"?q=team").is(200, "2 of 4 users can edit production configurations", "ben").hides("anna")
	s.get(usersPage+"?q=dev-editor").is(200, "anna").hides("ben")
	s.get(usersPage+"?q=editor").is(200, "No matching users")

	roles := s.get(rolesPage).is(200, "2 of 3 roles can edit production configurations.", "Edit in part , secrets hidden ben")
	roles.hides("dev-editor", "prod-viewer")
	s.get(roles.link("Show generated roles")).is(200, "2 of 3 roles", "dev-editor generated Can edit 1 of 3 namespaces None anna")
	anna := s.get(usersPage+"/user?user=anna").is(200, "Roles 0").hides("dev-editor")
	s.get(anna.link("Show generated roles")).is(200, "Roles 2", "dev-editor")
	s.get(usersPage+"/new").is(200, "guests").hides("dev-editor")
	s.get(teamPage).is(200, "Its 1 member can edit 2 of 3 namespaces, including part of production.")
}

func TestRowSaysWhichAccessIsPartial(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post(usersPage, fields("name", "ben", "password", password, "role", "team", "access-dev", "rw")).is(303)
	s.permit("team", "public:*:naming/cart*=rw", "prod:*:config/cart*=r")
	s.get(usersPage).is(200, "ben Can edit 2 of 3 namespaces, 1 of them in part, and view 1, only in part")
}

func TestPermissionsForMissingNamespacesCount(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post(usersPage, fields("name", "anna", "password", password, "access-dev", "rw", "access-old-prod", "rw")).is(303)
	s.member(t, "ben", "team-*:*:*", "r")
	s.get(usersPage+"/user?user=anna").is(200, "Can edit 2 of 4 namespaces, including production.", "old-prod PROD Deleted or never created")
	s.get(usersPage).is(200, "2 of 3 users can edit production configurations", "anna Can edit 2 of 4 namespaces Edit , with secrets",
		"ben Can view 1 of 4 namespaces None")

	created := s.follow(s.post("/console/settings/namespaces", fields("id", "old-prod", "name", "Dev")))
	if want := "Users who already have permissions for this ID: anna."; !strings.Contains(created.body, want) {
		t.Errorf("the page after the creation lacks the message %q", want)
	}
	s.get(usersPage+"/user?user=anna").is(200, "dev (dev)", "Dev (old-prod)")
}

func TestNewRoleMustBeNewAndAssignedRoleMustExist(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post(usersPage, fields("name", "anna", "password", password, "role", "payments", "access-dev", "rw")).is(303)
	s.post(usersPage, fields("name", "bob", "password", password)).is(303)
	for _, role := range []string{"payments", "Payments", "dev-editor", auth.RoleAdmin} {
		s.post(rolesPage, fields("role", role, "user", "bob")).is(409, "This name is taken")
		s.post(usersPage, fields("name", "carl", "role", role)).is(409, "This name is taken")
	}
	const unknown = "This role doesn't exist"
	s.post(usersPage+"/user", fields("user", "bob", "role", "paymnets")).is(404, unknown)
	s.post(usersPage+"/role", fields("user", "bob", "role", "paymnets")).is(404, unknown)
	s.post(usersPage, fields("name", "carl", "other", "paymnets")).is(404, unknown)
	if bob, carl := s.Users().User("bob"), s.Users().User("carl"); len(bob.Roles) > 0 || carl != nil {
		t.Errorf("after the refusals, bob has the roles %v and carl is %v, want neither", bob.Roles, carl)
	}

	// Without permissions, the role ends with its last member.
	s.undo(s.follow(s.post(usersPage+"/user", fields("user", "anna", "role", "payments", "take", "true"))))
	s.post(usersPage, fields("name", "carl", "password", password, "other", "payments")).is(303)
	if !s.Users().User("anna").HasRole("payments") || !s.Users().User("carl").HasRole("payments") {
		t.Error("anna or carl lacks the role payments, want it for both after the undo and the creation")
	}
}

func TestRolePageSavesWhatItShowed(t *testing.T) {
	t.Parallel()
	const save = usersPage + "/role/access"
	s := teams(t)
	s.post(usersPage, fields("name", "anna", "password", password, "role", "team")).is(303)
	s.permit("team", "dev:*:*=rw", "dev:shop:*=r")
	edit := func(pairs ...string) url.Values {
		page := s.get(teamPage).is(200)
		shown := page.form(save)
		return fields(append(pairs, "role", "team", "shown", shown.Get("shown"), "members", shown.Get("members"))...)
	}

	form := edit("access-dev", "v", "access-prod", "r")
	s.permit("team", "public:*:*=v")
	saved := s.follow(s.post(save, form)).is(200)
	s.wantPermissions(t, "a save beside a colleague's", "dev:*:*=v", "dev:shop:*=r", "prod:*:*=r", "public:*:*=v")
	s.undo(saved)
	s.wantPermissions(t, "the undo", "dev:*:*=rw", "dev:shop:*=r", "public:*:*=v")

	form = edit("access-dev", "", "access-prod", "rw")
	s.permit("team", "prod:*:*=v")
	s.post(save, form).is(409, "Nothing was saved, because the role team was changed meanwhile")
	form = edit("access-prod", "rw")
	s.post(usersPage+"/role", fields("role", "team", "user", admin)).is(303)
	s.post(save, form).is(409, "Nothing was saved", "Its 2 members")
	admins := fields("role", auth.RoleAdmin, "access-dev", "r", "shown", "", "members", auth.MembersVersion([]string{admin}))
	s.post(save, admins).is(400, "already has all permissions")
	s.wantPermissions(t, "refused saves", "dev:*:*=rw", "dev:shop:*=r", "prod:*:*=v", "public:*:*=v")
}

// removal returns the address and the fields of the form behind a Remove button in a role's table.
func (a answer) removal(subject string) (string, url.Values) {
	a.t.Helper()
	button := a.element("Remove for "+subject, func(n *html.Node) bool { return attr(n, "aria-label") == "Remove: "+subject })
	form := a.element("its form", func(n *html.Node) bool { return attr(n, "id") == attr(button, "form") })
	values := url.Values{}
	for input := range form.ChildNodes() {
		if name := attr(input, "name"); name != "" && name != "csrf" {
			values.Set(name, attr(input, "value"))
		}
	}
	return attr(form, "action"), values
}

func TestEveryPermissionOfRoleCanBeRemoved(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post(usersPage, fields("name", "anna", "password", password, "role", "team")).is(303)
	s.permit("team", "*:*:*=rw")
	for _, tc := range []struct{ permission, subject string }{
		{permission: "prod:*:*=v", subject: "prod"},
		{permission: "prod:*:*=e", subject: "prod: Publish without approval"},
		{permission: "prod:pay:config/app*=r", subject: "Configurations in group pay app*"},
		{permission: "*:shop:*=r", subject: "All resources in group shop"},
		{permission: "p*:*:*=r", subject: "All resources in namespace p*"},
		{permission: "dev:**:*=r", subject: "All resources in group ** in namespace dev"},
		{permission: "gone:*:naming/x=r", subject: "Services x"},
		{permission: "*:*:lock/x=w", subject: "Locks x"},
		{permission: "dev*=r", subject: "Custom pattern dev*"},
	} {
		t.Run(tc.permission, func(t *testing.T) {
			s.permit("team", tc.permission)
			s.post(s.get(teamPage).is(200).removal(tc.subject)).is(303)
			s.wantPermissions(t, "Remove", "*:*:*=rw")
		})
	}
}

func TestForbiddenFileShowsOneSentence(t *testing.T) {
	t.Parallel()
	carol := teams(t).member(t, "carol", "dev:*:*", "r")
	const file = "/console/config?ns=prod&group=shop&dataId=app.yml"
	page := carol.get(file).is(403, "carol can't view this page. Ask an administrator for access.", "Go to overview")
	page.hides("permission denied")
	if strings.Contains(page.body, "unknown-namespace") {
		t.Error("the page for a forbidden file also says that the namespace was not found")
	}
	if !strings.Contains(page.body, `class="switcher-name"><bdi>dev<`) {
		t.Error("the switcher on the page for a forbidden file doesn't show dev")
	}
	carol.get(file, "Accept-Language", "zh-CN").is(403, "carol 无权查看此页面").hides("permission denied")
}
