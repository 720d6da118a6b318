package console_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
)

// These origins differ from the Host header, as they do behind a bare proxy_pass.
const (
	proxyOrigin     = "http://config_1.example:8080"
	neighbourOrigin = "http://config_1.example:9090"
)

func (b *browser) loginFrom(origin string, header ...string) answer {
	b.t.Helper()
	form := fields("username", admin, "password", password, "entry", b.get("/console/login").entryToken())
	return b.post("/console/login", form, append(header, "Origin", origin)...)
}

func TestConsoleBehindAProxyThatReplacesHost(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.loginFrom(proxyOrigin).is(403, proxyOrigin, "proxy_set_header Host $http_host;")
	s.loginFrom(neighbourOrigin, "Nacre-Origin", proxyOrigin).is(403)
	s.loginFrom(proxyOrigin, "Nacre-Origin", proxyOrigin, "Sec-Fetch-Site", "same-site").is(403).hides("proxy_set_header")
	s.loginFrom(proxyOrigin, "Nacre-Origin", proxyOrigin).is(303)
	s.csrf = s.get("/console/connect").is(200, "config_1.example:8080").csrfToken()
	s.post("/console/logout", nil, "Origin", proxyOrigin).is(303)

	session := sessionOf(s.loginFrom(proxyOrigin, "Nacre-Origin", proxyOrigin).is(303))
	stale := fields("id", "made", "name", "made", "csrf", s.csrf)
	s.post(pathNamespaces, stale, "Origin", neighbourOrigin).is(403)
	// The neighbour plants the address that its own session got.
	neighbour := s.newBrowser(t)
	neighbour.loginFrom(neighbourOrigin, "Nacre-Origin", neighbourOrigin).is(303)
	planted := session.Name + "=" + session.Value + "; " + neighbour.cookies()
	s.newBrowser(t).post(pathNamespaces, stale, "Origin", neighbourOrigin, "Cookie", planted).is(403)
	s.post(pathNamespaces, stale, "Origin", proxyOrigin).is(303)
}

// A link on another site brings the session's cookie along.
func TestLinksFromOtherSitesOnlyOpenPages(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(func(set *settings.Settings) { set.Auth = true }))
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}
	old := s.publish(k.Namespace, k.Group, k.DataID, "password: hunter2\n", admin)
	revision := s.publish(k.Namespace, k.Group, k.DataID, "password: hunter2\na: 1\n", admin)
	session := sessionOf(s.newBrowser(t).tryLogin(admin, password))
	lax := []string{"Cookie", session.Name + "=" + session.Value, "User-Agent", "Mozilla/5.0"}
	query := keyOf(k, "v", fmt.Sprint(revision), "from", fmt.Sprint(old), "base", fmt.Sprint(revision), "content", "a: 2", "reveal", "1").Encode()
	records := s.get("/nacre/v1/audit").is(200).body

	for name, header := range map[string][]string{
		"plain HTTP": lax,
		"HTTPS":      append([]string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate"}, lax...),
	} {
		b := s.newBrowser(t)
		b.get("/console/config?"+query, header...).is(200, k.DataID)
		b.get("/console/config/raw?get=1&"+query, header...).is(200, "Download this file?")
		b.get("/nacos/v1/cs/configs?"+query, header...).is(403)
		b.get("/nacre/v1/audit", header...).is(401)
		for _, path := range routes(t, "GET") {
			for _, more := range []string{"", "&get=1&file=diff&format=csv"} {
				a := b.get(path+"?"+query+more, header...)
				if a.Header.Get("Content-Disposition") != "" {
					t.Errorf("%s: %s starts a download", name, path)
				}
				if strings.Contains(a.raw, "hunter2") {
					t.Errorf("%s: %s reveals a secret", name, path)
				}
			}
		}
	}
	if s.Configs().Item(k).Formal.Revision != revision {
		t.Error("a link has changed the configuration")
	}
	byAdmin := `"user":"` + admin + `"`
	if now := s.get("/nacre/v1/audit").body; strings.Count(now, byAdmin) != strings.Count(records, byAdmin) {
		t.Errorf("a link has done something that is audited: %s", now)
	}
}
