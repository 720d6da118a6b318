package api

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// linesSince returns up to five audit entries after line number `last`, newest first, and the number of the latest
// line.
func linesSince(t *testing.T, s *servertest.Server, last uint64) ([]audit.Entry, uint64) {
	t.Helper()
	page, err := s.Audit().Find(t.Context(), audit.Filter{}, 0, 5)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for n < len(page.Entries) && page.Entries[n].Seq > last {
		n++
	}
	if n > 0 {
		last = page.Entries[0].Seq
	}
	return page.Entries[:n], last
}

// unauditedRoutes matches non-GET routes that aren't audited: queries, heartbeats, and no-ops that exist only for
// compatibility.
var unauditedRoutes = regexp.MustCompile(`/(health/server|push/state|service/names|catalog/instances|instance/list|instance/beat|ops/localCache)$`)

// failed matches response bodies that report an error or that nothing was updated.
var failed = regexp.MustCompile(`"code":([1-9]\d{2,5}),|"updated":\[\]`)

// TestEachChangeWritesOneAuditEntry calls every route as an administrator and as a user without permissions.
func TestEachChangeWritesOneAuditEntry(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(ctx, by, "guest", password); err != nil {
		t.Fatal(err)
	}
	admin, guest := "Basic "+base64.StdEncoding.EncodeToString([]byte("nacos:"+password)), "Basic "+base64.StdEncoding.EncodeToString([]byte("guest:"+password))
	config1, service := config.Key{Namespace: "dev", Group: "g", DataID: "a"}, naming.Key{Namespace: "dev", Group: "g", Name: "a"}
	there := func() { // creates the objects that the requests need, if missing
		_, _ = s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: config1, Content: []byte("x")})
		_ = s.Naming().RegisterPersistent(ctx, naming.Actor{}, service, naming.Instance{IP: "10.0.0.1", Port: 80, Weight: 1, Healthy: true, Enabled: true})
		if s.Users().User("dev") == nil {
			_ = s.Users().Accounts.AddUser(ctx, by, "dev", password, "devs")
		}
		_, _ = requestAs(t, s, admin, http.MethodPost, "/nacos/v1/console/namespaces", map[string][]string{"customNamespaceId": {"dev"}, "namespaceName": {"x"}})
	}
	said := namespaceVariants()[0]
	said.Set("password", password)
	for name, value := range map[string]string{"namespaceShowName": "x", "logName": "x", "logLevel": "info", "count": "5", "connectionId": "x"} {
		said.Set(name, value)
	}
	done, refused := 0, 0
	for _, route := range guardedRoutes(s) {
		method, path, _ := strings.Cut(route, " ")
		if method == http.MethodGet || unauditedRoutes.MatchString(path) {
			continue
		}
		if method != http.MethodPost || !strings.Contains(path, "/auth/user") {
			there()
		} else if u := s.Users().User("dev"); u != nil {
			_ = s.Users().Accounts.RemoveUser(ctx, by, "dev")
		}
		_, last := linesSince(t, s, 0)
		status, body := requestAs(t, s, admin, method, path, said)
		lines, last := linesSince(t, s, last)
		if status < 300 && !(failed.MatchString(body) && !strings.Contains(body, `"code":200,`)) && !slices.Contains(open, route) {
			if done++; len(lines) != 1 || lines[0].Result != audit.Done || lines[0].User != "nacos" || lines[0].IP == "" || lines[0].Via == "" {
				t.Errorf("%s is answered with %.200s and leaves %s", route, body, actions(lines))
			}
		}
		if status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented || slices.Contains(open, route) {
			continue
		}
		if route == "PUT /nacos/v3/auth/user" { // same denial as in v1, which is logged only once in ten minutes
			continue
		}
		status, _ = requestAs(t, s, guest, method, path, said)
		if lines, _ = linesSince(t, s, last); status == http.StatusForbidden {
			if refused++; len(lines) != 1 || lines[0].Result != audit.Refused || lines[0].User != "guest" || lines[0].Action != "access.denied" || lines[0].Part != route && lines[0].Part != "user.password" {
				t.Errorf("%s is refused and leaves %s", route, actions(lines))
			}
		}
	}
	if done < 60 || refused < 100 {
		t.Errorf("%d changes and %d refusals show little", done, refused)
	}
}

func actions(lines []audit.Entry) string {
	all := make([]string, len(lines))
	for i, l := range lines {
		all[i] = fmt.Sprintf("[%s %s %s %s by %s via %s]", l.Action, l.Name, l.Part, l.Result, l.User, l.Via)
	}
	return fmt.Sprint(len(lines), " lines ", strings.Join(all, ""))
}
