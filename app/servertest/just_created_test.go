package servertest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

func TestNewCredentialsWorkOnAllNodes(t *testing.T) {
	t.Parallel()
	useNewCredentials(t)
}

func TestNewCredentialsWorkOnAllNodesOnMySQL(t *testing.T) {
	t.Parallel()
	useNewCredentials(t, OnDatabase(mariadbtest.Shared(t).Database(t)))
}

func TestNewCredentialsWorkOnAllNodesOnPostgres(t *testing.T) {
	t.Parallel()
	useNewCredentials(t, OnDatabase(postgrestest.Shared(t).Database(t)))
}

// useNewCredentials creates each kind of credential and permission on the leader, and uses it at once on a follower.
func useNewCredentials(t *testing.T, opts ...Option) {
	c := Cluster(t, 3, append(opts, AdminPassword(loginPassword), withAuth(true))...)
	leader := c.Leader()
	users, other := c.Nodes[leader].Users(), c.Nodes[(leader+1)%3]
	c.Nodes[leader].waitAdmin(t)
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	adminToken := other.login(t, loginForm).Token
	var conn *rpctest.Client
	connect := func() {
		await.Until(t, func() (err error) {
			conn, err = rpctest.Dial(ctx, other.GRPC, rpctest.Options{})
			return err
		})
		t.Cleanup(conn.Close)
	}
	connect()

	want := func(status int, method, path string, header ...string) {
		t.Helper()
		if got, body := httpDo(t, method, other.URL+path, "", header...); got != status || strings.Contains(body, `name="password"`) {
			t.Fatalf("%s %s: %d %.300s", method, path, got, body)
		}
	}
	call := func(token, typ string, body map[string]any) {
		t.Helper()
		select {
		case <-conn.Ended(): // on a busy machine, the follower may lose its leader and disconnect its clients
			connect()
		default:
		}
		m, err := conn.CallWith(ctx, typ, map[string]string{"accessToken": token}, body)
		if code := m.Int("errorCode"); err != nil || code != 0 && code != 300 { // 300: the configuration doesn't exist
			t.Fatalf("%s: %s %v", typ, m, err)
		}
	}
	for i := range 5 {
		name := fmt.Sprint("user", i)
		newToken := func(tag string) string {
			request := auth.TokenRequest{Owner: "nacos", Name: name + tag, Access: apitoken.AccessAdmin}
			secret, _, err := users.APITokens.Create(ctx, by, request)
			succeed(t, err)
			return secret
		}
		permit := func(group string) {
			_, err := users.Accounts.Permit(ctx, by, false, auth.Permission{Role: name, Resource: "public:" + group + ":*", Action: auth.ReadWrite})
			succeed(t, err)
		}
		assign := func(role string, revoke bool) {
			_, err := users.Accounts.SetRole(ctx, by, role, revoke, name)
			succeed(t, err)
		}
		want(http.StatusOK, "GET", "/nacre/v1/configs", "Authorization", "Bearer "+newToken("http"))
		call(newToken("grpc"), "ConfigQueryRequest", map[string]any{"dataId": "a", "group": "g"})

		succeed(t, users.Accounts.AddUser(ctx, by, name, newPassword))
		token, err := users.AccessTokens.Issue(users.User(name))
		succeed(t, err)
		want(http.StatusOK, "GET", "/nacre/v1/tokens", "accessToken", token)
		assign(name, false)
		want(http.StatusOK, "POST", "/nacos/v1/auth/permissions?resource=dev:*:*&action=r&role="+name, "accessToken", adminToken)

		permit("read")
		want(http.StatusNotFound, "GET", "/nacos/v1/cs/configs?dataId=a&group=read", "accessToken", token)
		permit("write")
		want(http.StatusOK, "POST", "/nacos/v1/cs/configs?dataId=a&content=x&group=write", "accessToken", token)
		permit("query")
		call(token, "ConfigQueryRequest", map[string]any{"dataId": "a", "group": "query"})
		permit("listen")
		call(token, "ConfigBatchListenRequest", map[string]any{"listen": true, "configListenContexts": []map[string]any{{"dataId": "a", "group": "listen", "md5": ""}}})
		assign(auth.RoleAdmin, false)
		want(http.StatusOK, "GET", "/nacre/v1/users", "accessToken", token)
		assign(auth.RoleAdmin, true)

		var cookie string
		for _, path := range []string{"/console/configs", "/nacre/v1/tokens"} {
			session, err := users.Logins.WithPassword(ctx, name, newPassword, "127.0.0.1", "")
			succeed(t, err)
			cookie = "nacre_session_" + other.URL[strings.LastIndex(other.URL, ":")+1:] + "=" + session
			want(http.StatusOK, "GET", path, "Cookie", cookie)
		}
		assign(auth.RoleAdmin, false)
		want(http.StatusOK, "GET", "/console/settings/users", "Cookie", cookie)
	}
}

func TestNodeWithoutQuorumDoesNotCallUnknownTokenInvalid(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 2, OnOwnHost(), AdminPassword(loginPassword), withAuth(true))
	s := c.Nodes[0]
	known := s.login(t, loginForm).Token
	_, unknown, _ := apitoken.NewSecret()
	want := func(status int, token string) {
		t.Helper()
		if got, body := httpDo(t, "GET", s.URL+"/nacos/v1/cs/configs?dataId=a&group=g", "", "accessToken", token); got != status {
			t.Errorf("got %d %s, want %d", got, body, status)
		}
	}
	want(http.StatusForbidden, unknown)
	succeed(t, c.Nodes[1].Stop())
	await.True(t, "the outage is noticed", func() bool { return s.srv.Ready() != nil })
	want(http.StatusServiceUnavailable, unknown)
	want(http.StatusNotFound, known)
	want(http.StatusForbidden, "malformed")
}
