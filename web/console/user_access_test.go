package console_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
)

func TestNewUserGetsAccessToNamespaces(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	for _, id := range []string{"dev", "live"} {
		s.post("/console/settings/namespaces", fields("id", id, "name", "The "+id)).is(303)
		s.publish(id, "g", id+".yaml", "a: 1", admin)
	}
	s.get("/console/settings/users/new").is(200, "All namespaces None View, secrets hidden Read, with secrets Edit, secrets hidden Edit", "The dev None View, secrets hidden Read, with secrets Edit, secrets hidden Edit")
	a := s.post("/console/settings/users", fields("name", "anna", "access-*", "", "access-dev", "r", "access-live", "")).
		is(200, "Password of anna", "Can view 1 of 3 namespaces")
	anna := s.newBrowser(t)
	anna.tryLogin("anna", first(madeUp, a.body)).is(303)
	anna.csrf = anna.get("/console/account").csrfToken()
	anna.get("/console/configs?ns=dev").is(200, "dev.yaml")
	anna.get("/console/config?ns=live&group=g&dataId=live.yaml").is(403)
	change := fields("ns", "dev", "row", rowOf("dev", "g", "dev.yaml"))
	anna.post("/console/configs/delete", change).is(403)
	s.get("/console/settings/users").is(200, "anna Can view 1 of 3 namespaces None")

	raise := s.accessForm("anna", "access-*", "", "access-dev", "rw", "access-live", "r")
	edit := s.follow(s.post("/console/settings/users/access", raise)).is(200)
	s.get("/console/settings/users/user?user=anna&generated=1").is(200, "dev-editor", "live-reader").hides("dev-reader")
	if !strings.Contains(edit.body, "Changed the access of anna") {
		t.Error("the page doesn't say what happened")
	}
	s.get("/console/settings/users").is(200, "anna Can edit 1 of 3 namespaces, and view 1 Read , with secrets")
	anna.get("/console/config?ns=live&group=g&dataId=live.yaml").is(200)
	if s.undo(edit); !slices.Equal(s.Users().User("anna").Roles, []string{"dev-reader"}) {
		t.Errorf("after undoing it, anna has the roles %v", s.Users().User("anna").Roles)
	}
	anna.post("/console/configs/delete", change).is(403)

	t.Run("edit without reading secrets", func(t *testing.T) {
		for _, id := range []string{"dev", "*"} {
			a := s.follow(s.post("/console/settings/users/access", s.accessForm("anna", "access-"+id, "vw"))).is(200)
			s.get("/console/settings/users/user?user=anna&generated=1").is(200, strings.Replace(id, "*", "all", 1)+"-masked-editor")
			if accessRow(t, a.raw, id).level != "vw" {
				t.Errorf("the choice for %s is not shown", id)
			}
			s.undo(a)
		}
		s.get("/console/settings/users/new?lang=zh-CN").is(200, "脱敏查看 只读，含敏感值 脱敏编辑 编辑，含敏感值")
	})
	t.Run("other roles are named", func(t *testing.T) {
		s.post(rolesPage, fields("user", "anna", "role", "shop")).is(303)
		s.post("/console/settings/users/permit", fields("role", "shop", "resource", "live:shop-*:config/*", "action", "r")).is(303)
		s.get("/console/settings/users/user?user=anna").
			is(200, "The live PROD Partial", "Configurations in group shop-* Read, with secrets Role shop")
		s.get("/console/settings/users").is(200, "Read in part , with secrets shop")
	})
	t.Run("refused", func(t *testing.T) {
		s.post("/console/settings/users/access", s.accessForm("anna", "access-dev", "x")).is(400, "unknown action")
		s.post("/console/settings/users/access", s.accessForm("anna", "access-a:b", "r")).is(400)
		s.post("/console/settings/users/access", fields("user", "nobody", "access-dev", "r")).is(404)
		anna.post("/console/settings/users/access", fields("user", "anna", "access-dev", "rw")).is(403)
		a := s.post("/console/settings/users", fields("name", "a b", "access-dev", "rw")).is(400, "starting with a letter")
		if accessRow(t, a.raw, "dev").level != "rw" {
			t.Error("the chosen access is gone")
		}
	})
}

func TestUndoOfAccessReturnsSharedRole(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.post("/console/settings/namespaces", fields("name", "dev")).is(303)
	s.post("/console/settings/users", fields("name", "ben", "password", password, "role", "developers")).is(303)
	s.post("/console/settings/users/permit", fields("role", "developers", "resource", "dev:*:*", "action", "rw")).is(303)
	// The page's script sends every row of a new user, also those that a selected role fills.
	s.post("/console/settings/users", fields("name", "anna", "password", password, "roles", "developers", "access-dev", "")).is(303)
	s.get("/console/settings/users/user?user=anna").is(200, "Role developers")

	lower := fields("user", "anna", "shown", "dev=rw", "access-dev", "v")
	for i := range 500 { // more than the cookie of a message can carry
		lower.Set(fmt.Sprint("access-team", i), "r")
	}
	saved := s.follow(s.post("/console/settings/users/access", lower)).is(200, "team499").hides("Role developers")
	if !strings.Contains(saved.body, "anna no longer has the role developers") {
		t.Error("the page after the save doesn't say that anna has left the role developers")
	}
	if undone := s.undo(saved).is(200, "Role developers"); !strings.Contains(undone.body, "Restored the access of anna") {
		t.Error("the page after the undo doesn't say that the access was restored")
	}
	if roles := s.Users().User("anna").Roles; !slices.Equal(roles, []string{"developers"}) {
		t.Errorf("after the undo, anna has the roles %v, want developers", roles)
	}
}

func TestPagesOfUsersKeepAllNamespacesSelected(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.member(t, "dora", "public:*:*", "r")
	for _, path := range []string{"/console/settings/users", "/console/settings/users/user?user=dora", "/console/settings/users/new"} {
		if got, want := s.get(path).is(200).linkWith("/console/activity"), "/console/activity?all=1"; got != want {
			t.Errorf("%s: the menu leads to %s, want %s", path, got, want)
		}
	}
}
