package console_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fasthttp/websocket"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/web/feedws"
)

func withAuth(set *settings.Settings) { set.Auth = true }

func TestUserManagementRequiresAdmin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.tryLogin(s.reader(t), password).is(303)
	s.get("/console/find?q=nac").is(200).hides(`"users"`)
	if a := s.get("/").is(200); strings.Contains(a.body, "/console/settings/users") {
		t.Error("the navigation has the page")
	}
	paths := slices.DeleteFunc(routes(t, "GET"), func(p string) bool { return !strings.HasPrefix(p, "/console/settings/users") })
	if len(paths) < 5 {
		t.Fatalf("only %v", paths)
	}
	for _, path := range paths {
		s.get(path+"?user=nacos&role=readers").is(403, "reader can't view this page").hides(admin)
	}
	s.get("/console/settings/users", "Accept-Language", "zh-CN").is(403, "reader 无权查看此页面")
}

func TestUsersWithoutPermissionsSeeNothing(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.post("/console/settings/namespaces", fields("id", "dev", "name", "Development")).is(303)
	s.post("/console/settings/users", fields("name", "shop", "password", password, "role", "reader")).is(303)
	shop := s.newBrowser(t)
	shop.tryLogin("shop", password).to("/")
	for _, path := range append(routes(t, "GET"), "/", "/nacos") {
		switch path {
		case "/console", "/console/login", "/console/prefs", "/console/standing":
			continue
		}
		if strings.HasPrefix(path, "/console/account") { // their own sessions, tokens and second factor
			shop.get(path + "?ns=dev").is(200).hides("Development")
			continue
		}
		a := shop.get(path+"?ns=dev").is(403, "No access", "Ask an administrator for access")
		if strings.Contains(a.body, "Development") || strings.Contains(a.body, "/console/configs") {
			t.Errorf("%s tells of the console", path)
		}
	}
	shop.get("/console/configs", "Accept", "application/json").is(403, "No access")
	shop.csrf = shop.get("/").csrfToken()
	shop.post("/console/check", fields("content", "a: 1", "type", "yaml")).is(403, "No access")
	const next = "battery staple horse 9"
	shop.get("/console/account").is(200, "Active sessions")
	shop.follow(shop.post("/console/account/password", fields("old", password, "new", next, "again", next))).is(200)

	s.post("/console/settings/users/permit", fields("role", "reader", "resource", "*:*:*", "action", "r")).is(303)
	shop.get("/console/configs?ns=dev").is(200, "Development")
	shop.post("/console/settings/namespaces", fields("id", "x", "name", "x")).is(403, "ROLE_ADMIN")
	s.post("/console/settings/users/user", fields("user", "shop", "role", "reader", "take", "true")).is(303)
	shop.post("/console/logout", nil).is(303)
	shop.get("/console/account").is(303)
}

func TestNamespaceIsRemembered(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	for _, id := range []string{"dev", "test"} {
		s.post("/console/settings/namespaces", fields("id", id, "name", id)).is(303)
	}
	current := func(x *browser, path string) string {
		return first(regexp.MustCompile(`data-ns="([^"]*)"`), x.get(path).is(200).body)
	}
	for _, c := range [][2]string{
		{"/console/configs", "public"}, {"/console/configs?ns=dev", "dev"}, {"/", "dev"}, {"/console/cluster", "dev"}, {"/console/cluster?in=test", "test"},
		{"/console/services", "test"}, {"/console/services?ns=unknown", "unknown"}, {"/console/services", "test"}, {"/console/services?ns=public", "public"}, {"/", "public"},
	} {
		if got := current(s.browser, c[0]); got != c[1] {
			t.Errorf("%s shows the namespace %s, want %s", c[0], got, c[1])
		}
	}
	menu := s.get("/console/cluster?in=dev").body
	for _, href := range []string{`"/console/configs?ns=dev"`, `"/console/settings/users?in=dev"`} {
		if !strings.Contains(menu, href) {
			t.Errorf("the menu doesn't have %s", href)
		}
	}

	s.post("/console/settings/users", fields("name", "tester", "password", password, "role", "testers")).is(303)
	s.post("/console/settings/users/permit", fields("role", "testers", "resource", "test:*:*", "action", "r")).is(303)
	tester := s.newBrowser(t)
	tester.tryLogin("tester", password).is(303)
	if got := current(tester, "/"); got != "test" {
		t.Errorf("a user who may only read test sees %s", got)
	}
	if menu := tester.get("/").body; strings.Contains(menu, "/console/configs?ns=dev") || strings.Contains(menu, `href="/console/settings/backup`) {
		t.Error("the menu has pages that the user may not open")
	}
}

func TestFeedEndsWhenPermissionIsRevoked(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.post("/console/settings/users", url.Values{"name": {"viewer"}, "password": {password}, "role": {"viewers"}}).is(303)
	viewer := s.newBrowser(t)
	viewer.tryLogin("viewer", password).is(303)
	if _, res, err := viewer.dial(); err == nil || res == nil || res.StatusCode != http.StatusForbidden {
		t.Fatalf("without the right: %v", err)
	}
	s.post("/console/settings/users/permit", fields("role", "viewers", "resource", "*:*:*", "action", auth.Read)).is(303)
	ctx, leave := context.WithTimeout(t.Context(), await.Limit)
	defer leave()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url+"/nacre/v1/feed?since=0", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.SetBasicAuth("viewer", password) // authenticate like nacre watch
	stream, err := s.newBrowser(t).client.Do(req)
	if err != nil || stream.StatusCode != http.StatusOK {
		t.Fatalf("a program with a login: %v, %v", stream, err)
	}
	defer stream.Body.Close()
	c, _, err := viewer.dial()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_ = c.SetReadDeadline(time.Now().Add(await.Limit))
	if _, _, err := c.ReadMessage(); err != nil { // hello
		t.Fatal(err)
	}
	s.post("/console/settings/users/permit", fields("role", "viewers", "resource", "*:*:*", "action", auth.Read, "take", "true")).is(303)
	s.publish("public", "g", "a", "1", "alice")
	var bye *websocket.CloseError
	if _, b, err := c.ReadMessage(); !errors.As(err, &bye) || bye.Code != feedws.CloseEnded {
		t.Errorf("after the right was taken: %s, %v", b, err)
	}
	if b, err := io.ReadAll(stream.Body); err != nil || strings.Contains(string(b), `"dataId":"a"`) {
		t.Errorf("the program was sent %s, %v", b, err)
	}
}
