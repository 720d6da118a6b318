package servertest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

const (
	canSwitch    = "Can applications switch?    Yes"
	cannotSwitch = "Can applications switch?    No"
)

// intercept puts a proxy before Nacos. It passes on the requests for which `answer` returns false.
func (m *move) intercept(address string, answer func(http.ResponseWriter, *http.Request) bool) {
	proxy := proxyTo(&url.URL{Scheme: "http", Host: strings.TrimPrefix(address, "http://")})
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !answer(w, r) {
			proxy.ServeHTTP(w, r)
		}
	}))
	m.Cleanup(s.Close)
	m.nacos.URL = s.URL
}

func TestStatusSaysThatApplicationsNeedLogins(t *testing.T) {
	t.Parallel()
	m := newMove(t)
	m.to = Start(t, AdminPassword(loginPassword), withAuth(true))
	m.migrate("follow --once", cli.ExitOK, "`nacre migrate status http://", "/nacos --server http://", "` checks")
	m.migrate("status", cli.ExitDiffers, cannotSwitch, "need no login at Nacos")
	m.migrate("status --ignore logins", cli.ExitOK, canSwitch)

	// Nacos up to 2.1 doesn't say whether it needs logins.
	m.intercept(m.nacos.URL, func(w http.ResponseWriter, r *http.Request) bool {
		isState := strings.HasSuffix(r.URL.Path, "/server/state")
		if isState {
			fmt.Fprint(w, `{"standalone_mode":"standalone","version":"2.0.3"}`)
		}
		return isState
	})
	m.call(m.from, "POST "+ephemeralDB+"1")
	m.migrate("status --before-switch", cli.ExitDiffers, "need no login at Nacos")
	m.migrate("status --before-switch --ignore logins", cli.ExitOK, canSwitch, "No: 1 application still uses Nacos", "together")

	m.call(m.from, "DELETE "+ephemeralDB+"1")
	m.call(m.to, "POST "+ephemeralDB+"1")
	m.migrate("status", cli.ExitOK, canSwitch)
}

// connectFrom makes Nacos report the connection of an application at an address.
func (m *move) connectFrom(ip string) {
	m.intercept(m.nacos.URL, func(w http.ResponseWriter, r *http.Request) bool {
		isList := strings.HasSuffix(r.URL.Path, "/loader/current")
		if isList {
			fmt.Fprintf(w, `{"1":{"metaInfo":{"clientIp":%q,"appName":"orders","labels":{"source":"sdk"}}}}`, ip)
		}
		return isList
	})
}

func TestStatusChecksApplicationsOnOtherMachines(t *testing.T) {
	t.Parallel()
	m := newMove(t)
	m.connectFrom("203.0.113.7")
	m.migrate("status --before-switch", cli.ExitDiffers, cannotSwitch, "applications run at 203.0.113.7; set http-addr")
	m.migrate("status --before-switch --ignore reach", cli.ExitOK, canSwitch)

	// Through a proxy, they can reach Nacre, but need a login.
	m.to = Start(t, AdminPassword(loginPassword), With(func(s *settings.Settings) { s.TrustedProxies = []string{"127.0.0.1"} }))
	m.migrate("status --before-switch", cli.ExitDiffers, "need no login at Nacos")
	m.migrate("status --before-switch --ignore logins", cli.ExitOK, canSwitch)
}

func TestStatusAcceptsApplicationsInAdmittedNetworks(t *testing.T) {
	t.Parallel()
	m := newMove(t)
	m.to = Start(t, AdminPassword(loginPassword), withAuth(true), With(func(s *settings.Settings) { s.NetworkUsers = []string{"127.0.1.0/24=legacy"} }))
	m.connectFrom("127.0.1.7")
	m.migrate("status --before-switch", cli.ExitDiffers, `"legacy" in network-users does not exist`)
	m.call(m.to, "POST auth/users?username=legacy&password="+annaPassword)
	m.migrate("status --before-switch", cli.ExitOK, canSwitch)
	m.connectFrom("127.0.2.7")
	m.migrate("status --before-switch", cli.ExitDiffers, "applications at 127.0.2.7 need no login at Nacos")
}

func TestStatusComparesAccounts(t *testing.T) {
	t.Parallel()
	m := newMove(t, withAuth(true))
	m.migrate("status", cli.ExitOK, canSwitch) // the user nacos has one password
	for _, name := range []string{"anna", "both"} {
		m.call(m.from, "POST auth/users?password="+annaPassword+"&username="+name)
	}
	if err := m.to.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "both", newPassword); err != nil {
		t.Fatal(err)
	}
	m.migrate("status", cli.ExitDiffers, "not on Nacre: user anna", "its own user both")
	m.migrate("follow --once --everything", cli.ExitOK, "warning: Nacre has its own user both")
	m.migrate("status", cli.ExitDiffers, "its own user both")
	m.migrate("follow --once --everything --overwrite", cli.ExitOK, "the user nacos now has the password", "the user both now has")
	m.migrate("status", cli.ExitOK, canSwitch)
}

func TestStatusNamesUsersWithoutPasswordHash(t *testing.T) {
	t.Parallel()
	m := newMove(t, withAuth(true))
	m.intercept(m.from.URL, func(w http.ResponseWriter, r *http.Request) bool {
		isUserList := strings.HasSuffix(r.URL.Path, "/auth/users") || strings.HasSuffix(r.URL.Path, "/auth/user/list")
		if isUserList {
			fmt.Fprint(w, `{"totalCount":1,"pagesAvailable":1,"pageItems":[{"username":"anna"}]}`)
		}
		return isUserList
	})
	m.migrate("status", cli.ExitDiffers, "no password hash of anna", "give them the same passwords on Nacre")
}

func TestStatusListsWhatStaysBehind(t *testing.T) {
	t.Parallel()
	m := newMove(t)
	// Nacos 3.2 lists them like this; its other fields are left out.
	lists := map[string]string{"skills": `{"name":"pdf"}`, "prompt": `{"promptKey":"greeting"}`, "mcp": `{"name":"weather"}`}
	m.intercept(m.from.URL, func(w http.ResponseWriter, r *http.Request) bool {
		row := lists[strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, "/nacos/v3/admin/ai/"), "/list")]
		if row != "" {
			fmt.Fprintf(w, `{"code":0,"data":{"totalCount":1,"pagesAvailable":1,"pageItems":[%s]}}`, row)
		}
		return row != ""
	})
	m.migrate("status", cli.ExitDiffers, cannotSwitch, "1 skill in public: pdf", "1 prompt in public: greeting", "1 MCP server in public: weather")
	m.call(m.to, "POST cs/configs?group=nacos-ai-prompt&dataId=greeting.json&content=%7B%7D")
	m.migrate("status -o json", cli.ExitDiffers, "\"1 skill in public: pdf\",\n    \"1 MCP server")
	m.migrate("status --ignore ai", cli.ExitOK)

	m.from.mustPublish(t, "a", "1")
	m.call(m.from, "POST cs/configs?group=g&content=beta&dataId=a", "betaIps", "127.0.0.1")
	m.migrate("follow --once", cli.ExitOK)
	m.migrate("status --ignore ai", cli.ExitDiffers, cannotSwitch, "beta: not copied")
}

func TestChangeThatIsNotCopiedIsAFinding(t *testing.T) {
	t.Parallel()
	m := newMove(t)
	m.from.mustPublish(t, "a", "1")
	m.migrate("follow --once", cli.ExitOK)
	m.to.mustPublish(t, "a", "here")
	m.migrate("status", cli.ExitOK, "detached  public/g/a: changed on this server")
	m.from.mustPublish(t, "a", "2")
	startBridge(t, m.nacos.URL, m.to)
	await.Until(t, func() error {
		if _, body := httpDo(t, http.MethodGet, strings.Replace(m.to.URL, "://", "://"+url.UserPassword("nacos", loginPassword).String()+"@", 1)+"/nacre/v1/findings", ""); !strings.Contains(body, "bridge-uncopied") {
			return fmt.Errorf("the findings are %s", body)
		}
		return nil
	})
}
