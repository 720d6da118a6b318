package console_test

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/web/console/page"
)

// from returns the headers with which a browser sends a form of the page at an address.
func (s *site) from(address string) []string {
	return []string{"Referer", s.url + address, "Accept", "text/html,application/xhtml+xml"}
}

func TestNoFormEndsOnTheErrorPage(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.yml"}
	s.publish(k.Namespace, k.Group, k.DataID, "a: 1", admin)
	for _, path := range routes(t, "POST") {
		if strings.HasPrefix(path, page.PathLogin) || path == page.PathLogout {
			continue
		}
		if a := s.post(path, configParams(k), s.from(page.PathRules)...); a.StatusCode >= 400 && strings.Contains(a.body, "Go to overview") {
			t.Errorf("POST %s ends on the error page, want the page of the form: %d %s", path, a.StatusCode, text(a.body))
		}
	}
}

func TestRefusedPublishToAllStaysOnTheConfiguration(t *testing.T) {
	t.Parallel()
	const promote = "/console/config/canary/promote"
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.yml"}
	s.publish(k.Namespace, k.Group, k.DataID, "port: 80\n", admin)
	beta := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}
	s.publishAs(admin, config.PublishRequest{Key: k, Content: []byte("port: 80800\n"), Gray: beta})
	rule := ruleForm("*.yml")
	rule.Set("anyway", s.post(editRule, rule).hiddenValue("anyway"))
	s.post(editRule, rule).is(303)
	s.saveSettings("public", "approval", "1")

	at := page.ConfigURL(k, page.TabContent)
	const reason = `outage "><b>`
	typed := s.get(at).form(promote, page.FieldReason, reason)
	refused := s.post(promote, typed, s.from(at)...).is(400, "breaks the validation rule ports", "Stop canary")
	if got := refused.form(promote).Get(page.FieldReason); got != reason {
		t.Errorf("reason after the refusal = %q, want %q", got, reason)
	}
	// Without scripts, the browser's address is now that of the action.
	s.post(promote, refused.form(promote), s.from(promote)...).is(400, "breaks the validation rule ports", "Stop canary")

	s.post(promote, refused.form(promote, "formPage", "https://other.example/unknown")).is(400, "Request failed")
	s.post(promote, refused.form(promote, "csrf", "forged"), s.from(at)...).is(403).hides("Stop canary")
}
