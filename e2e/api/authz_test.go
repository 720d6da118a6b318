package api

import (
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
)

const password = "correct horse battery staple"

func start(t *testing.T, opts ...servertest.Option) *servertest.Server {
	return servertest.Start(t, append(opts, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }))...)
}

// open lists the routes that need no login. The rule table gives the reason for each.
var open = []string{
	"POST /nacos/v1/auth/login", "POST /nacos/v1/auth/users/login", "POST /nacos/v3/auth/user/login", "POST /nacos/v1/auth/users/admin", "POST /nacos/v3/auth/user/admin",
	"GET /nacos/v1/console/health/liveness", "GET /nacos/v1/console/health/readiness", "GET /nacos/v2/console/health/liveness", "GET /nacos/v2/console/health/readiness",
	"GET /nacos/v3/console/health/liveness", "GET /nacos/v3/console/health/readiness", "GET /nacos/v3/admin/core/state", "GET /nacos/v3/admin/core/state/liveness",
	"GET /nacos/v3/admin/core/state/readiness", "GET /nacos/v1/console/server/state", "GET /nacos/v3/console/server/state", "GET /nacos/v3/console/server/announcement",
	"GET /nacos/v3/console/server/guide", "GET /nacos/actuator/health", "GET /nacos/v1/cs/health", "GET /nacos/v1/ns/operator/metrics", "GET /nacos/v1/ns/ops/metrics",
	"GET /nacos/", "GET /nacos/index.html", "GET /nacre/openapi.json", "GET /nacre/v1/archive", "POST /nacre/v1/archive/tickets", "DELETE /nacre/v1/archive/tickets", "POST /nacre/v1/archive/rows",
	"POST /nacre/v1/archive/parts", "POST /nacre/v1/archive/restore", "GET /nacre/v1/archive/restore", "DELETE /nacre/v1/archive/restore", "GET /nacre/v1/archive/backups",
}

var part = regexp.MustCompile(`[:*][a-zA-Z]*`)

// guardedRoutes returns the API routes, with sample values for path parameters.
func guardedRoutes(s *servertest.Server) []string {
	var all []string
	for _, route := range s.Routes() {
		method, path, _ := strings.Cut(route, " ")
		if !slices.Contains([]string{"GET", "POST", "PUT", "DELETE", "PATCH"}, method) || !strings.HasPrefix(path, "/nacos/") && !strings.HasPrefix(path, "/nacre/") && path != "/metrics" {
			continue
		}
		all = append(all, method+" "+part.ReplaceAllString(path, "x"))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func TestProtectedRoutesRequireLogin(t *testing.T) {
	t.Parallel()
	s := start(t)
	tricks := []struct {
		name, value string
	}{
		{"", ""}, {"User-Agent", "Nacos-Server"}, {"serverIdentity", "security"}, {"Authorization", "Bearer "}, {"Authorization", "Basic bmFjb3M6"},
		{"accessToken", "AUTH_DISABLED"}, {"X-Forwarded-For", "127.0.0.1"}, {"X-Original-URL", "/livez"}, {"X-HTTP-Method-Override", "GET"},
		{"Authorization", "Bearer eyJhbGciOiJub25lIn0.eyJzdWIiOiJuYWNvcyIsImV4cCI6OTk5OTk5OTk5OX0."},
	}
	routes := guardedRoutes(s)
	if len(routes) < 250 {
		t.Fatalf("only %d routes were found", len(routes))
	}
	for _, route := range routes {
		method, path, _ := strings.Cut(route, " ")
		for _, trick := range tricks {
			if status := ask(t, s, method, path, trick.name, trick.value, nil); status != 405 && (status == 401 || status == 403) == slices.Contains(open, route) {
				t.Errorf("%s with %s: %s is answered with %d", route, trick.name, trick.value, status)
				break
			}
		}
	}
}

func TestPathVariantsDoNotBypassLogin(t *testing.T) {
	t.Parallel()
	s := start(t)
	for _, path := range []string{
		"/nacos/v1/cs/configs/", "//nacos/v1/cs/configs", "/nacos//v1/cs/configs", "/nacos/v1/cs/%63onfigs", "/nacos/v1/cs/configs;a=b", "/nacos/./v1/cs/configs",
		"/nacos/v1/auth/login/../../cs/configs", "/livez/../nacos/v1/cs/configs", "/nacos/v1/cs/configs%00", "/nacos/v1/cs/configs%2f", "/NACOS/v1/cs/configs",
	} {
		if status := ask(t, s, http.MethodGet, path+"?dataId=a&group=g", "", "", nil); status < 300 {
			t.Errorf("%s is answered with %d", path, status)
		}
	}
}

func ask(t *testing.T, s *servertest.Server, method, path, header, value string, form url.Values) int {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, s.URL+path, strings.NewReader(form.Encode()))
	if err != nil {
		t.Fatal(err)
	}
	if form != nil {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if header != "" {
		req.Header.Set(header, value)
	}
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if _, err := io.Copy(io.Discard, res.Body); err != nil { // drain the body so that the connection is reused
		t.Error(err)
	}
	return res.StatusCode
}
