package released

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// projects is the number of namespaces for which the user emil has a role. It is above 100, which needs journal level 8.
const projects = 101

// storeVersion10 stores the kinds of data that format version 10 added, and credentials whose end follows from rules of the
// server. It returns the paths that show them.
func storeVersion10(admin client, f *facts) []string {
	var permissions []string
	for i := range projects {
		permissions = append(permissions, fmt.Sprintf(`{"resource":"project-%d:*:*","action":"r"}`, i))
	}
	admin.ok("POST /nacre/v1/users",
		fmt.Sprintf(`{"name":"emil","password":%q,"permissions":[%s]}`, passwordOf("emil"), strings.Join(permissions, ",")))
	f.AccessToken = clientOf(admin.t, admin.base, "emil").token
	const tokenForEmil = `{"name":"deploy","owner":"emil","access":"read","namespaces":["project-0"]}`
	f.TokenForOtherOwner = admin.find(admin.ok("POST /nacre/v1/tokens", tokenForEmil), `"(nacre_[a-z0-9]{43})"`)

	// Of a host's two instances, one has a drain of its own.
	const register = "POST /nacos/v1/ns/instance"
	admin.ok(register, "serviceName=courier&ip=192.0.2.60&port=80&ephemeral=false")
	admin.ok(register, "serviceName=courier&ip=192.0.2.60&port=81&ephemeral=false")
	admin.ok("POST /nacre/v1/naming/drain?service=courier&ip=192.0.2.60&port=80&over=0s&wait=0s", "")
	admin.ok("POST /nacre/v1/naming/host?ip=192.0.2.60&over=0s&wait=0s&force=true", "")
	return []string{"/nacre/v1/tokens?user=emil", "/nacre/v1/naming/overrides?service=courier"}
}

// subtractRolloutCanaries corrects the recorded numbers of encrypted contents for a backup, which leaves out the canaries of
// rollouts.
func subtractRolloutCanaries(keys exchange) {
	const canaries = 4
	counts := keys.Answer.(map[string]any)
	for _, name := range []string{"encrypted", "total"} {
		counts[name] = counts[name].(float64) - canaries
	}
}

func useVersion10(t *testing.T, base string, rec recording, whole bool) {
	admin := clientOf(t, base, "nacos")
	read := func(project int) string {
		return fmt.Sprintf("GET /nacos/v1/cs/configs?tenant=project-%d&group=g&dataId=missing", project)
	}
	emil := clientOf(t, base, "emil")
	emil.expect(http.StatusNotFound, read(projects-1), "")
	emil.expect(http.StatusForbidden, read(projects), "")

	admin.ok("DELETE /nacre/v1/naming/host?ip=192.0.2.60", "")
	if listed := admin.ok("GET /nacos/v1/ns/instance/list?serviceName=courier", "", `"port":81`); strings.Contains(listed, `"port":80`) {
		t.Errorf("after the host's drain, consumers get the instance with its own drain, want only port 81: %s", listed)
	}

	// A new password ends an access token of the release, but not an API token.
	application, script := client{t: t, base: base, token: rec.AccessToken}, client{t: t, base: base, token: rec.TokenForOtherOwner}
	if whole { // a restored server signs with another key
		application.expect(http.StatusNotFound, read(0), "")
	}
	admin.ok("PUT /nacos/v1/auth/users", "username=emil&newPassword=another+long+password+41")
	application.expect(http.StatusForbidden, read(0), "")
	script.expect(http.StatusNotFound, read(0), "")
}
