package api

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
)

// tokenID matches the random ID of a token, which can contain any short word.
var tokenID = regexp.MustCompile(`"id":"[a-z2-7]{10}"`)

// TestTokensAreLimitedToTheirScope sends the requests for the namespace dev with an administrator's API tokens.
func TestTokensAreLimitedToTheirScope(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	ids := seedMarkedData(t, s)
	login := func(access string, namespaces ...string) string {
		secret, _, err := s.Users().APITokens.Create(t.Context(), auth.Actor{User: "nacos"}, auth.TokenRequest{Owner: "nacos", Name: access + strings.Join(namespaces, "-"), Access: access, Namespaces: namespaces})
		if err != nil {
			t.Fatal(err)
		}
		return "Bearer " + secret
	}
	logins := map[string]string{"of prod": login(apitoken.AccessWrite, "prod"), "reader": login(apitoken.AccessRead, "dev"), "writer": login(apitoken.AccessWrite, "dev")}
	rows, err := s.Configs().Queries.History(t.Context(), config.Key{Namespace: "dev", Group: "g", DataID: "a"}, "", 1, 9)
	if err != nil || len(rows.Items) == 0 {
		t.Fatal(rows, err)
	}
	fill := strings.NewReplacer("NID", wireID(rows.Items[0].NID), "ID", ids["dev"], "REV", "1")
	for _, one := range devRequests {
		if strings.Contains(one.request, "SET") {
			continue
		}
		method, target, _ := strings.Cut(fill.Replace(one.request), " ")
		for _, user := range []string{"of prod", "reader", "writer"} {
			status, body := send(t, s, logins[user], method, target, one.form)
			refused := status == http.StatusForbidden || status == http.StatusUnauthorized
			switch {
			case user == "of prod" && strings.Contains(body, mark), user != "of prod" && strings.Contains(body, secret):
				t.Errorf("%s shows the token %s another namespace: %.300s", one.request, user, body)
			case user == "reader" && one.writes != refused, user == "of prod" && one.writes && !refused, user == "writer" && refused:
				t.Errorf("%s answers the token %s %d %.300s", one.request, user, status, body)
			}
		}
	}
	for _, tt := range []struct {
		token, request, body string
		status               int
	}{
		{"writer", "GET /nacos/v1/auth/users?pageNo=1&pageSize=9", "", 403},
		{"writer", "PUT /nacos/v1/auth/users?username=dev&newPassword=seventeen+quiet+lighthouses", "", 403},
		{"writer", "PUT /nacos/v3/auth/user?username=nacos&newPassword=seventeen+quiet+lighthouses", "", 403},
		{"writer", "POST /nacos/v1/console/namespaces", "customNamespaceId=x&namespaceName=x", 403},
		{"writer", "POST /nacre/v1/tokens", `{"name":"more","access":"admin"}`, 403},
		{"writer", "GET /nacre/v1/tokens", "", 200},
		{"writer", "POST /nacre/v1/locks", `{"key":"a","owner":"w"}`, 200},
		{"reader", "POST /nacre/v1/locks", `{"key":"b","owner":"w"}`, 403},
		{"reader", "POST /nacre/v1/requests/1?action=comment&text=x", "", 403},
		{"writer", "POST /nacre/v1/requests/1?action=comment&text=x", "", 404},
		{"reader", "GET /nacre/v1/requests", "", 200},
		{"reader", "GET /metrics", "", 200},
		{"reader", "GET /console/settings/users", "", 303},
	} {
		method, target, _ := strings.Cut(tt.request, " ")
		if status, body := send(t, s, logins[tt.token], method, target, tt.body); status != tt.status || strings.HasSuffix(target, "/tokens") && strings.Contains(tokenID.ReplaceAllString(body, ""), "prod") {
			t.Errorf("%s answers the token %s %d %.300s", tt.request, tt.token, status, body)
		}
	}
	admin := login(apitoken.AccessAdmin)
	if status, body := send(t, s, admin, http.MethodPost, "/nacre/v1/tokens", `{"name":"more","owner":"dev","namespaces":["dev"]}`); status != http.StatusOK || !strings.Contains(body, `"token":"nacre_`) {
		t.Error(status, body)
	}
	// A token that another one created ends with it.
	if all := s.Users().APITokens.List("dev"); len(all) != 1 || len(all[0].Parents) != 1 {
		t.Errorf("the new token has no parent: %+v", all)
	}
	// SDKs log in with the token as the password, and then send it as the access token.
	token := strings.TrimPrefix(logins["writer"], "Bearer ")
	if status, body := send(t, s, "", http.MethodPost, "/nacos/v3/auth/user/login", "username=nacos&password="+token); status != http.StatusOK || !strings.Contains(body, `"accessToken":"`+token) || !strings.Contains(body, `"globalAdmin":false`) {
		t.Error(status, body)
	}
	if status, body := send(t, s, "", http.MethodGet, "/nacos/v1/cs/configs?dataId=a&group=g&tenant=prod&accessToken="+strings.TrimPrefix(logins["of prod"], "Bearer "), ""); status != http.StatusOK || body != secret {
		t.Error(status, body)
	}
	h, err := s.Configs().Queries.History(t.Context(), config.Key{Namespace: "dev", Group: "g", DataID: "new"}, "", 1, 9)
	if err != nil || len(h.Items) == 0 || h.Items[0].SrcUser != "nacos" || h.Items[0].Note().Token != "writedev" {
		t.Errorf("the history doesn't show the token: %+v %v", h, err)
	}

	// A ticket for full exports is valid only as long as the API token used to obtain it.
	_, body := send(t, s, "", http.MethodPost, "/nacre/v1/archive/tickets", `{"user":"nacos","password":"`+strings.TrimPrefix(admin, "Bearer ")+`"}`)
	_, rest, _ := strings.Cut(body, `"ticket":"`)
	ticket, _, _ := strings.Cut(rest, `"`)
	for _, valid := range []bool{true, false} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+"/nacre/v1/archive", nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Nacre-Ticket", ticket)
		res, err := http.DefaultTransport.RoundTrip(req)
		if err != nil {
			t.Fatal(err)
		}
		_ = res.Body.Close()
		if (res.StatusCode == http.StatusOK) != valid {
			t.Errorf("an export with a valid token (%v) is answered with %d", valid, res.StatusCode)
		}
		for _, own := range s.Users().APITokens.List("nacos") {
			if _, err := s.Users().APITokens.Revoke(t.Context(), auth.Actor{User: "nacos"}, own.ID); err != nil {
				t.Fatal(err)
			}
		}
	}
}
