package golden

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
)

// longerPasswords replaces the recorded passwords, which are too short for Nacre.
var longerPasswords = strings.NewReplacer("Adm1n-pw", "Adm1n-pw-of-the-recording", "Us3r-pw", "Us3r-pw-of-the-recording", "N3w-pw", "N3w-pw-of-the-recording",
	"Again1", "Again1-of-the-recording", "Again2", "Again2-of-the-recording")

// startWithAuth starts a server with authentication on and the administrator of the recording.
func startWithAuth(t *testing.T, tl *tally) *replay {
	srv := servertest.Start(t, servertest.AdminPassword(longerPasswords.Replace("Adm1n-pw")), servertest.With(func(s *settings.Settings) {
		s.TrustedProxies, s.Auth = []string{"127.0.0.1"}, true
	}))
	return &replay{t: t, host: strings.TrimPrefix(srv.URL, "http://"), captured: map[string]string{}, tally: tl, users: srv.Users()}
}

// withLogin is part of the name of each row recorded from an SDK with credentials.
const withLogin = "with user and password"

// loggedIn returns a replay for the withLogin rows, which all use the administrator's token.
func (r *replay) loggedIn() *replay {
	in := startWithAuth(r.t, r.tally)
	token, err := in.users.AccessTokens.Issue(in.users.User("nacos"))
	if err != nil {
		r.t.Fatal(err)
	}
	in.captured[ownToken] = token
	return in
}

// ownToken is the placeholder for the token sent in requests. It is separate because each login returns a new
// token.
const ownToken = "token:own"

// asking returns a copy of w with `old` replaced by `own` in the request line and body.
func (w row) asking(old, own string) *row {
	w.Request.Line = strings.ReplaceAll(w.Request.Line, old, own)
	if body, ok := w.Request.Body.(string); ok {
		w.Request.Body = strings.ReplaceAll(body, old, own)
	}
	return &w
}

const (
	// Error responses, and reasons shared by several exceptions.
	badArgument = `{"timestamp":"<time-iso>","status":400,"error":"Bad Request","message":"<text>","path":"<text>"}`
	forbidden   = `{"timestamp":"<time-iso>","status":403,"error":"Forbidden","message":"<text>","path":"<text>"}`

	wrongPassword = "a wrong password is no failure of the server; 403, as up to 2.5"
	saidSo        = "what is refused is answered with the reason, not with 200 and nothing"
	needsLogin    = "it is for those who logged in"
	byAdmin       = "an administrator may set the passwords of others"
	byToken       = "a token is not enough to change a password"
	noHashes      = "hashes of passwords are not shown"
	readableOnly  = "lists show what the user may read"

	// The configurations that the recorded users may read in the default namespace. %s is the group.
	readableV1 = `{"totalCount":1,"pageNumber":1,"pagesAvailable":1,"pageItems":[{"id":"<any>","dataId":"a","group":"%s","content":"x","md5":"9dd4e461268c8034f5c8564e155c67a6","encryptedDataKey":null,"tenant":"","appName":"","type":"text"}]}`
	readableV3 = `{"code":0,"message":"success","data":{"totalCount":1,"pageNumber":1,"pagesAvailable":1,"pageItems":[{"id":"<any>","namespaceId":"public","groupName":"%s","dataId":"a","md5":"9dd4e461268c8034f5c8564e155c67a6","type":"text","appName":"","createTime":0,"modifyTime":0}]}}`
)

// loginExceptions are the exceptions related to authentication.
var loginExceptions = slices.Concat([]exception{
	{file: "auth", row: "login before any user exists", reason: wrongPassword, status: 403, body: forbidden},
	{file: "auth", row: "server state says first admin is to be made", reason: "the server was started with its administrator", edit: func(v any) any {
		o := v.(map[string]any)
		o["auth_admin_request"], o["server_port"], o["version"] = "false", "<any>", "<any>"
		o["datasource_platform"] = os.Getenv(servertest.StorageEnv)
		return v
	}},
	{file: "auth", row: "no identity: trailing slash", reason: "2.5 ignores the slash", edit: func(v any) any {
		v.(map[string]any)["path"] = "/nacos/v1/cs/configs"
		return v
	}},
	{file: "auth", row: "first admin", reason: "the first administrator is not whoever comes first", status: 200,
		body: `{"code":409,"message":null,"data":"have admin user cannot use it","noRight":false}`},
	{file: "auth", row: "login v3 nothing", reason: "as in v1", status: 400, body: badArgument},
	{file: "auth", row: "no identity: unknown path", reason: "what is there and what is not is not told to strangers", status: 403, body: forbidden},
	{file: "auth", row: "server identity header", reason: "no header makes anybody trusted", status: 403, body: forbidden},
	{file: "auth", row: "forged token", reason: "one answer to every token that is none", status: 403, body: forbidden},
	{file: "auth", row: "v1 user create nacos", reason: "the name is like any other", status: 400, body: badArgument},
	{file: "auth", row: "token of deleted user", reason: "its token is no longer one", status: 403, body: forbidden},
},
	each(wrongPassword, 403, forbidden, "login wrong password", "login unknown user", "login v3 wrong password", "login v3 unknown user"),
	each(byToken, 403, forbidden, "as userv1: own password change", "as userv3: own password change", "login with new password"),
	each(byToken, 200, `{"accessToken":"<token>","tokenTtl":18000,"globalAdmin":false,"username":"userv1"}`, "login with old password"),
	each(readableOnly, 200, fmt.Sprintf(readableV1, "gpv1"), "as userv1: search default namespace"),
	each(readableOnly, 200, fmt.Sprintf(readableV1, "gpv3"), "as userv3: search default namespace"),
	each(readableOnly, 200, fmt.Sprintf(readableV3, "gpv1"), "as userv1: v3 console config list of default namespace"),
	each(readableOnly, 200, fmt.Sprintf(readableV3, "gpv3"), "as userv3: v3 console config list of default namespace"),
	each(needsLogin, 403, forbidden, "no identity: capacity", "no identity: capacity set", "no identity: switches", "no identity, console: v1 namespaces", "no identity, console: v2 namespaces"),
	each(saidSo, 400, badArgument,
		"v1 user create again", "v1 user create password of 73 characters", "v1 role add again", "v1 role add unknown user", "v1 role add ROLE_ADMIN", "v1 user delete admin",
		"v3 user create again", "v3 user create nacos", "v3 user create password of 73 characters", "v3 role add again", "v3 role add unknown user", "v3 role add ROLE_ADMIN", "v3 user delete admin",
		"v1 permission add unknown role", "v3 permission add unknown role"),
	each(byAdmin, 200, `{"code":200,"message":null,"data":"update user ok!","noRight":false}`,
		"v1 password set by admin", "v1 password set by admin, token in header", "v1 password set by admin, all in the query"),
	each(byAdmin, 200, `{"code":0,"message":"success","data":"update user ok!"}`,
		"v3 password set by admin", "v3 password set by admin, token in header", "v3 password set by admin, all in the query"),
	[]exception{
		{file: "old-apis-off", row: "open: login", reason: "it needs none, and gives a token that says so", status: 200,
			body: `{"accessToken":"AUTH_DISABLED","tokenTtl":300,"globalAdmin":false,"username":"nacos"}`},
		{file: "old-apis-off", row: "users", reason: "strangers are not told of users, in whatever way", status: 403, body: forbidden},
	},
	each(saidSo, 400, badArgument, "v1 password set of unknown user", "v3 password set of unknown user"),
	edited(noHashes, withoutHashes, "v1 users", "v1 users filter", "v1 users blur", "v3 users", "v3 users filter", "v3 users blur"),
)

// each returns the same exception for each of the rows.
func each(reason string, status int, body string, rows ...string) (all []exception) {
	for _, row := range rows {
		all = append(all, exception{file: "auth", row: row, reason: reason, status: status, body: body})
	}
	return all
}

func edited(reason string, edit func(any) any, rows ...string) (all []exception) {
	for _, row := range rows {
		all = append(all, exception{file: "auth", row: row, reason: reason, edit: edit})
	}
	return all
}

func withoutHashes(v any) any {
	for _, one := range page(v)["pageItems"].([]any) {
		one.(map[string]any)["password"] = ""
	}
	return v
}

// Tools that delete a user first and its roles afterwards work with Nacos.
//
//nacre:test mysql
//nacre:test nopostgres // runs on MariaDB instead
func TestRoleOfDeletedUserCanBeRemoved(t *testing.T) {
	t.Parallel()
	srv := servertest.Start(t, servertest.AdminPassword("correct horse battery"))
	token, err := srv.Users().AccessTokens.Issue(srv.Users().User("nacos"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/nacos/v1/auth/roles", "/nacos/v3/auth/role"} {
		for method, want := range map[string]int{http.MethodDelete: 200, http.MethodPost: 400} {
			req, err := http.NewRequestWithContext(t.Context(), method, srv.URL+path+"?role=editors&username=gone&accessToken="+token, nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Close = true
			res, err := http.DefaultClient.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			res.Body.Close()
			if res.StatusCode != want {
				t.Errorf("%s %s: got %d, want %d", method, path, res.StatusCode, want)
			}
		}
	}
}
