package servertest

import (
	"bytes"
	"cmp"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/tokenkeys"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

// origin is what a credential stems from, and so ends with.
type origin int

const (
	ofConsole  origin = 1 << iota // a session of the console
	ofCommand                     // nacre login
	ofPassword                    // the password, or an SDK's login with it
	ofToken                       // the user's API token
	ofCreator                     // an API token for another owner that can administer
	ofOthers                      // an API token for another owner that can't

	ofLogin = ofConsole | ofCommand | ofPassword
	ofUser  = ofLogin | ofToken | ofCreator
)

// credential is one way in which a leaver gets in.
type credential struct {
	name string
	origin
	works func() bool
}

// leaver is an administrator who holds every kind of credential on the node `other`. Events happen on the node `first`.
type leaver struct {
	t            *testing.T
	name         string
	first, other *Server
	// adminCookie is the session of nacos on `first`, cookie that of the leaver on `other`.
	adminCookie, cookie string
	home, tokenID, dsn  string
	held                []credential
	// hashBeforeSQL is the hash that a change by SQL has replaced or deleted, "" for none.
	hashBeforeSQL string
}

// credentialEvents are the rows of the table. Whatever a row doesn't end must keep working.
var credentialEvents = []struct {
	name     string
	ends     origin
	needsSQL bool
	happen   func(l *leaver)
}{
	{name: "Set password", ends: ofLogin, happen: func(l *leaver) { l.manage("password", "password", newPassword) }},
	{name: "Set password with its tokens revoked", ends: ofUser, happen: func(l *leaver) {
		l.manage("password", "password", newPassword, "revokeTokens", "true")
	}},
	{name: "Set password to the same one", happen: func(l *leaver) { l.manage("password", "password", loginPassword) }},
	{name: "a new password on the own account page", ends: ofCommand | ofPassword, happen: func(l *leaver) {
		l.submit(l.other, l.cookie, "/console/account/password", "old", loginPassword, "new", newPassword, "again", newPassword)
	}},
	{name: "a new password through Nacos' v1", ends: ofLogin, happen: func(l *leaver) { l.putPassword("v1/auth/users", newPassword) }},
	{name: "a new password through Nacos' v3", ends: ofLogin, happen: func(l *leaver) { l.putPassword("v3/auth/user", newPassword) }},
	{name: "the same password through Nacos' v3", happen: func(l *leaver) { l.putPassword("v3/auth/user", loginPassword) }},
	{name: "a restored password", ends: ofLogin, happen: func(l *leaver) {
		u := *l.first.Users().User(l.name)
		u.Hash = l.otherHash()
		succeed(l.t, onlyError(l.first.Users().Accounts.ImportUsers(l.t.Context(), byNacos, []*auth.User{&u}, true)))
	}},
	{name: "reset-password", ends: ofUser, happen: func(l *leaver) {
		succeed(l.t, l.first.Users().Accounts.Recover(l.t.Context(), auth.Recovery{Name: l.name, Hash: l.otherHash()}))
	}},
	{name: "a new password by SQL", ends: ofLogin, needsSQL: true, happen: func(l *leaver) {
		l.bySQL("UPDATE users SET password = '" + l.otherHash() + "'")
	}},
	{name: "deletion by SQL", ends: ofUser, needsSQL: true, happen: func(l *leaver) { l.bySQL("DELETE FROM users") }},
	{name: "deletion", ends: ofUser, happen: func(l *leaver) {
		succeed(l.t, onlyError(l.first.Users().Accounts.SetRole(l.t.Context(), byNacos, auth.RoleAdmin, true, l.name)))
		out := l.run("NACRE_PASSWORD="+loginPassword, "user", "rm", l.name, "--yes", "--server", l.first.URL)
		for _, want := range []string{"Revoked API token admin-" + l.name + " (nacos)", "reader-" + l.name + " (nacos), which the user created"} {
			if !strings.Contains(out, want) {
				l.t.Errorf("nacre user rm printed %q, want %q in it", out, want)
			}
		}
	}},
	{name: "Sign out everywhere", ends: ofConsole | ofCommand, happen: func(l *leaver) { l.manage("end") }},
	{name: "signing out of the console", ends: ofConsole, happen: func(l *leaver) { l.submit(l.other, l.cookie, "/console/logout") }},
	{name: "nacre logout", ends: ofCommand, happen: func(l *leaver) { l.run("", "logout") }},
	{name: "revoking the API token", ends: ofToken, happen: func(l *leaver) {
		l.submit(l.first, l.adminCookie, "/console/account/tokens/revoke", "id", l.tokenID)
	}},
	{name: "another role", happen: func(l *leaver) {
		succeed(l.t, onlyError(l.first.Users().Accounts.SetRole(l.t.Context(), byNacos, "team", false, l.name)))
	}},
}

var byNacos = auth.Actor{User: "nacos"}

func TestCredentialsEndWithTheirEvents(t *testing.T) {
	t.Parallel()
	playCredentials(t, "")
}

func TestCredentialsEndWithTheirEventsOnMySQL(t *testing.T) {
	t.Parallel()
	playCredentials(t, mariadbtest.Shared(t).Database(t))
}

func TestCredentialsEndWithTheirEventsOnPostgres(t *testing.T) {
	t.Parallel()
	playCredentials(t, postgrestest.Shared(t).Database(t))
}

// playCredentials gives each event its own user, so that all can share one cluster. dsn is "" for embedded storage.
func playCredentials(t *testing.T, dsn string) {
	opts := []Option{AdminPassword(loginPassword), withAuth(true)}
	if dsn != "" {
		opts = append(opts, OnDatabase(dsn))
	}
	c := Cluster(t, 2, opts...)
	first, other := c.Nodes[0], c.Nodes[1]
	first.waitAdmin(t)
	keys, err := tokenkeys.New(settings.Settings{ClusterKey: c.key, DataDir: t.TempDir()}, nil)
	succeed(t, err)
	adminCookie := sessionCookie(t, first, "nacos")

	leavers := make([]*leaver, len(credentialEvents))
	for i, e := range credentialEvents {
		if !e.needsSQL || dsn != "" {
			leavers[i] = &leaver{t: t, name: fmt.Sprint("user", i), first: first, other: other, adminCookie: adminCookie, dsn: dsn}
			leavers[i].equip(keys()[0])
		}
	}
	_, log := httpDo(t, http.MethodGet, first.URL+"/nacre/v1/audit?action=login.failed", "", "Cookie", adminCookie)
	if !strings.Contains(log, `"lines":[]`) {
		t.Errorf("after successful logins, the audit log has %.500s, want no failed login", log)
	}
	for i, l := range leavers {
		if l != nil {
			credentialEvents[i].happen(l)
		}
	}
	for _, l := range leavers {
		if l != nil && l.hashBeforeSQL != "" {
			l.awaitSQL()
		}
	}
	// A node acknowledges a write only after it has applied all earlier ones. Open feeds get this one, or end.
	marker := config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: "marker"}, Content: []byte("x")}
	succeed(t, onlyError(other.Configs().Publish(t.Context(), journal.Actor{}, marker)))

	// Check the ended credentials first: once they are gone, the server has checked all connections since the events.
	for _, ends := range []bool{true, false} {
		for i, l := range leavers {
			if l == nil {
				continue
			}
			for _, held := range l.held {
				if e := credentialEvents[i]; ends == (e.ends&held.origin != 0) && held.works() == ends {
					t.Errorf("after %s, %s works: got %t, want %t", e.name, held.name, ends, !ends)
				}
			}
		}
	}
}

// equip creates the user and all credentials. `key` signs access tokens.
func (l *leaver) equip(key []byte) {
	t, ctx, users := l.t, l.t.Context(), l.other.Users()
	succeed(t, l.first.Users().Accounts.AddUser(ctx, byNacos, l.name, loginPassword, auth.RoleAdmin))
	l.cookie, l.home = sessionCookie(t, l.other, l.name), t.TempDir()
	l.holdOverHTTP("a session", ofConsole, "Cookie", l.cookie)

	l.run("NACRE_PASSWORD="+loginPassword, "login", l.other.URL, "--user", l.name)
	contexts, err := os.ReadFile(filepath.Join(l.home, "nacre", "contexts.yml"))
	succeed(t, err)
	l.holdToken("nacre login", ofCommand, find(t, `token: (\S+)`, string(contexts)))

	l.holdToken("an access token", ofPassword, l.other.login(t, l.loginForm(loginPassword)).Token)
	claims := jwt.MapClaims{"sub": l.name, "exp": time.Now().Add(auth.TokenLife).Unix(), "created": users.User(l.name).CreatedMs}
	earlier, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(key)
	succeed(t, err)
	l.holdToken("an access token that names no password", ofPassword, earlier)
	l.holdConnection("the password", ofPassword, map[string]string{"username": l.name, "password": loginPassword})
	l.holdTicket("the password", ofPassword, backup.Credentials{User: l.name, Password: loginPassword})

	create := func(creator *auth.User, owner, name, access string) (string, *auth.User) {
		r := auth.TokenRequest{Owner: owner, Name: name + "-" + l.name, Access: access, Namespaces: []string{"*"}, Creator: creator}
		secret, _, err := users.APITokens.Create(ctx, auth.Actor{User: creator.Name}, r)
		succeed(t, err)
		holder, err := users.AccessTokens.Verify(secret)
		succeed(t, err)
		return secret, holder
	}
	hold := func(name string, of origin, creator *auth.User, owner, tokenName, access string) *auth.User {
		secret, holder := create(creator, owner, tokenName, access)
		l.holdOverHTTP(name, of, "accessToken", secret)
		return holder
	}
	secret, own := create(users.User(l.name), l.name, "own", apitoken.AccessAdmin)
	l.tokenID = own.Token.ID
	l.holdToken("an SDK's login with an API token", ofToken, l.other.login(t, l.loginForm(secret)).Token)
	hold("a token from an API token", ofToken, own, "nacos", "child", apitoken.AccessRead)
	planted := hold("another owner's admin token", ofCreator, users.User(l.name), "nacos", "admin", apitoken.AccessAdmin)
	hold("a token from another owner's admin token", ofCreator, planted, "nacos", "grandchild", apitoken.AccessRead)
	hold("another owner's read token", ofOthers, users.User(l.name), "nacos", "reader", apitoken.AccessRead)
}

func (l *leaver) loginForm(password string) string {
	return url.Values{"username": {l.name}, "password": {password}}.Encode()
}

func (l *leaver) holdToken(name string, of origin, token string) {
	l.holdOverHTTP(name, of, "accessToken", token)
	l.holdConnection(name, of, map[string]string{"accessToken": token})
	if of == ofCommand { // a node has few tickets
		l.holdTicket(name, of, backup.Credentials{Token: token})
	}
}

func (l *leaver) holdOverHTTP(name string, of origin, header, value string) {
	reads := func() bool {
		status, body := httpDo(l.t, http.MethodGet, l.other.URL+"/nacre/v1/configs", "", header, value)
		if status != http.StatusOK && status != http.StatusUnauthorized {
			l.t.Errorf("a request with %s of %s: got %d %s, want 200 or 401", name, l.name, status, body)
		}
		return status == http.StatusOK
	}
	changes := openChanges(l.t, l.other, "now", header, value)
	delivers := func() bool {
		_, ok := changes.next()
		return ok
	}
	l.held = append(l.held, credential{name, of, reads}, credential{"a feed that was opened with " + name, of, delivers})
}

// holdConnection opens a gRPC connection. If it is refused later, the server must also close it.
func (l *leaver) holdConnection(name string, of origin, headers map[string]string) {
	conn, err := rpctest.Dial(l.t.Context(), l.other.GRPC, rpctest.Options{})
	succeed(l.t, err)
	l.t.Cleanup(conn.Close)
	reads := func() bool {
		m, err := conn.CallWith(l.t.Context(), "ConfigQueryRequest", headers, map[string]any{"dataId": "none", "group": "g"})
		return err == nil && m.Int("errorCode") == 300 // the configuration doesn't exist
	}
	if !reads() {
		l.t.Fatalf("a gRPC query with %s of %s failed before any event", name, l.name)
	}
	l.held = append(l.held, credential{"a gRPC connection with " + name, of, func() bool {
		if reads() {
			return true
		}
		await.Receive(l.t, "the end of the connection with "+name+" of "+l.name, conn.Ended())
		return false
	}})
}

// holdTicket opens a ticket for backups. They are spread over both nodes, because of the limit on tickets.
func (l *leaver) holdTicket(name string, of origin, login backup.Credentials) {
	node := map[bool]*Server{true: l.first, false: l.other}[of == ofCommand]
	backups := node.Ops().Backups
	ticket, _, err := backups.OpenTicket(l.t.Context(), node.Ops().System(), login)
	succeed(l.t, err)
	l.held = append(l.held, credential{"a backup's ticket from " + name, of, func() bool { return backups.CloseTicket(ticket) }})
}

func sessionCookie(t *testing.T, s *Server, user string) string {
	t.Helper()
	session, err := s.Users().Logins.WithPassword(t.Context(), user, loginPassword, "127.0.0.1", "")
	succeed(t, err)
	return "nacre_session_" + s.URL[strings.LastIndex(s.URL, ":")+1:] + "=" + session
}

func find(t *testing.T, pattern, text string) string {
	t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if m == nil {
		t.Fatalf("got %.300q, want a match of %s", text, pattern)
	}
	return m[1]
}

// manage submits a form of the leaver's page as the administrator nacos.
func (l *leaver) manage(form string, fields ...string) {
	l.submit(l.first, l.adminCookie, "/console/settings/users/"+form, append(fields, "user", l.name)...)
}

func (l *leaver) submit(s *Server, cookie, path string, fields ...string) {
	_, page := httpDo(l.t, http.MethodGet, s.URL+"/console/account", "", "Cookie", cookie)
	form := url.Values{"csrf": {html.UnescapeString(find(l.t, `name="csrf" value="([^"]+)"`, page))}}
	for pair := range slices.Chunk(fields, 2) {
		form.Set(pair[0], pair[1])
	}
	header := []string{"Cookie", cookie, "Content-Type", "application/x-www-form-urlencoded"}
	if status, body := httpDo(l.t, http.MethodPost, s.URL+path, form.Encode(), header...); status >= http.StatusBadRequest {
		l.t.Fatalf("POST %s: got %d %.300s, want a success", path, status, body)
	}
}

func (l *leaver) putPassword(route, password string) {
	query := url.Values{"username": {l.name}, "newPassword": {password}, "accessToken": {l.first.login(l.t, loginForm).Token}}
	if status, body := httpDo(l.t, http.MethodPut, l.first.URL+"/nacos/"+route+"?"+query.Encode(), ""); status != http.StatusOK {
		l.t.Fatalf("PUT %s: got %d %s, want 200", route, status, body)
	}
}

// run runs a command with the leaver's contexts and an optional variable, and returns its output.
func (l *leaver) run(variable string, args ...string) string {
	var out bytes.Buffer
	env := cli.Env{Stdout: &out, Stderr: &out, Environ: []string{"XDG_CONFIG_HOME=" + l.home, cmp.Or(variable, "NACRE_PASSWORD=")}}
	if code := cli.Main(l.t.Context(), args, env); code != 0 {
		l.t.Fatalf("nacre %s: got exit code %d and %q, want 0", args, code, out.String())
	}
	return out.String()
}

// otherHash returns the hash of another password than the leaver's.
func (l *leaver) otherHash() string {
	password := func(string) (string, error) { return newPassword, nil }
	r, _, err := l.first.Users().Accounts.PlanRecovery(l.t.Context(), l.name, false, password)
	succeed(l.t, err)
	return r.Hash
}

// bySQL changes the leaver's row as another program would.
func (l *leaver) bySQL(statement string) {
	l.hashBeforeSQL = l.first.Users().User(l.name).Hash
	succeed(l.t, onlyError(dbtest.Open(l.t, l.dsn).ExecContext(l.t.Context(), statement+" WHERE username = '"+l.name+"'")))
}

func (l *leaver) awaitSQL() {
	for _, s := range []*Server{l.first, l.other} {
		await.True(l.t, "the node has read the changed row", func() bool {
			u := s.Users().User(l.name)
			return u == nil || u.Hash != l.hashBeforeSQL
		})
	}
}
