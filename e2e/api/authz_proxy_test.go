package api

import (
	"encoding/base64"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// TestCredentialsWorkAlongsideProxyAuth sends the requests of browsers and SDKs behind a proxy that requires its
// own login.
func TestCredentialsWorkAlongsideProxyAuth(t *testing.T) {
	t.Parallel()
	s := start(t)
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(ctx, by, "guest", password); err != nil {
		t.Fatal(err)
	}
	token, err := s.Users().AccessTokens.Issue(s.Users().User("nacos"))
	if err != nil {
		t.Fatal(err)
	}
	session, err := s.Users().Logins.WithPassword(ctx, "nacos", password, "127.0.0.1", "browser")
	if err != nil {
		t.Fatal(err)
	}
	basic := func(name, password string) string {
		return "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":"+password))
	}
	const read, write = "GET /nacos/v1/cs/configs?search=blur&dataId=&group=&pageNo=1&pageSize=1", "POST /nacos/v1/console/namespaces?customNamespaceId=dev&namespaceName=dev"
	for _, tt := range []struct {
		name, request, authorization, header, cookie string
		ok                                           bool
	}{
		{"parameter beside Basic", write + "&accessToken=" + token, basic("proxy", "user"), "", "", true},
		{"header beside Basic", write, basic("proxy", "user"), token, "", true},
		{"header beside a proxy's Bearer", write, "Bearer eyJhbGciOiJSUzI1NiJ9.e30.x", token, "", true},
		{"token beside Basic of another user", write, basic("guest", password), token, "", true},
		{"token in Authorization", write, "Bearer " + token, "", "", true},
		{"token in Authorization beside a bad one", write, "Bearer " + token, "AUTH_DISABLED", "", true},
		{"Basic beside a bad token", write, basic("nacos", password), "AUTH_DISABLED", "", true},
		{"Basic alone", write, basic("nacos", password), "", "", true},
		{"proxy's Basic alone", read, basic("proxy", "user"), "", "", false},
		{"proxy's Basic beside a bad token", read, basic("proxy", "user"), "x", "", false},
		{"page of the console beside Basic", read, basic("proxy", "user"), "", session, true},
		{"page of the console beside Bearer", read, "Bearer x", "", session, true},
		{"form of another site beside Basic", write, basic("proxy", "user"), "", session, false},
	} {
		method, path, _ := strings.Cut(tt.request, " ")
		req, err := http.NewRequestWithContext(ctx, method, s.URL+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", tt.authorization)
		if tt.header != "" {
			req.Header.Set("accessToken", tt.header)
		}
		if tt.cookie != "" {
			req.AddCookie(&http.Cookie{Name: "nacre_session_" + req.URL.Port(), Value: tt.cookie})
		}
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		_ = res.Body.Close()
		if (res.StatusCode == http.StatusOK) != tt.ok {
			t.Errorf("%s: status %d", tt.name, res.StatusCode)
		}
	}
}

func TestAuditRequiresLoginEvenWithAuthDisabled(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t, servertest.AdminPassword(password))
	res, err := http.Get(s.URL + "/nacre/v1/audit")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusUnauthorized || !strings.Contains(string(body), "login required") || strings.Contains(string(body), "applications") {
		t.Errorf("status %d, %v: %s", res.StatusCode, err, body)
	}
}
