package api

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

const (
	otherHost   = "shop.example:8848"
	readConfig  = "GET /nacos/v1/cs/configs?group=g&dataId=a"
	writeConfig = "POST /nacos/v1/cs/configs?group=g&dataId=a&content=Tulip-7"
)

// expectFromHost sends a request with a Host header and pairs of other headers, and checks its status and a part of its body.
func expectFromHost(t *testing.T, s *servertest.Server, host, request string, status int, text string, header ...string) {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(t.Context(), method, s.URL+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Host, req.Close = host, true
	for pair := range slices.Chunk(header, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != status || !strings.Contains(string(body), text) {
		t.Errorf("%s for host %s with %q: got %d %.300s (%v), want %d with %q", request, host, header, res.StatusCode, body, err, status, text)
	}
}

func TestAuthOffRefusesOtherHostNames(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t, servertest.AdminPassword(password))
	for _, route := range guardedRoutes(s) {
		status := http.StatusUnauthorized
		if strings.Contains(route, " /nacos/") {
			status = http.StatusForbidden
		}
		// A path that is open for one method answers the others with 405.
		path := route[strings.IndexByte(route, ' '):]
		if !slices.ContainsFunc(open, func(o string) bool { return strings.HasSuffix(o, path) }) {
			expectFromHost(t, s, otherHost, route, status, "set insecure")
		}
	}
	expectFromHost(t, s, otherHost, "GET /ws/feed", http.StatusForbidden, "set insecure")
	expectFromHost(t, s, otherHost, "GET /console/configs", http.StatusSeeOther, "")
	expectFromHost(t, s, otherHost, readConfig, http.StatusForbidden, "set insecure", "X-Forwarded-Host", "localhost")
	expectFromHost(t, s, otherHost, readConfig, http.StatusForbidden, "set insecure", "accessToken", auth.PlaceholderToken)
	for _, health := range []string{"/livez", "/readyz", "/nacos/actuator/health", "/nacos/v1/console/health/readiness"} {
		expectFromHost(t, s, otherHost, "GET "+health, http.StatusOK, "")
	}
	dialWithoutLogin(t, s)("ConfigQueryRequest", queryDev, "config data not exist")

	for _, header := range [][]string{{"Origin", "http://" + otherHost}, {"Origin", "null"}, {"Sec-Fetch-Site", "cross-site"}} {
		expectFromHost(t, s, "127.0.0.1:8848", writeConfig, http.StatusForbidden, "cross-site", header...)
	}
	expectFromHost(t, s, "localhost:8848", writeConfig, http.StatusOK, "true")
	expectFromHost(t, s, "[::1]:8848", readConfig, http.StatusOK, "Tulip-7", "X-Forwarded-For", "192.0.2.7")

	// With a login, the user's own permissions apply.
	if err := s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "ann", password); err != nil {
		t.Fatal(err)
	}
	for user, status := range map[string]int{"nacos": http.StatusOK, "ann": http.StatusForbidden} {
		token, err := s.Users().AccessTokens.Issue(s.Users().User(user))
		if err != nil {
			t.Fatal(err)
		}
		expectFromHost(t, s, otherHost, readConfig, status, "", "accessToken", token)
		expectFromHost(t, s, otherHost, "GET /nacre/v1/config?group=g&dataId=a", status, "", "accessToken", token)
	}
}

func TestInsecureServesAllHostNames(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t, servertest.With(func(s *settings.Settings) { s.Insecure = true }))
	expectFromHost(t, s, otherHost, writeConfig, http.StatusOK, "true")
}

func TestDefaultServerRefusesWithAdvice(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t, servertest.With(func(s *settings.Settings) { s.Auth = settings.Default().Auth }))
	const advice = "send a user name and password, or an access token; for a local server without logins, set auth: off"
	const toSDK = "User not found! Please check user exist or password is right!. Login required: " + advice
	expectFromHost(t, s, "localhost", readConfig, http.StatusForbidden, toSDK)
	expectFromHost(t, s, "localhost", "GET /nacre/v1/configs", http.StatusUnauthorized, advice)
	expectFromHost(t, s, "localhost", "POST /nacos/v1/auth/login?username=nacos&password=nacos", http.StatusForbidden, "set auth: off")
	dialWithoutLogin(t, s)("ConfigQueryRequest", queryDev, toSDK)
}
