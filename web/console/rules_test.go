package console_test

import (
	"net/url"
	"regexp"
	"testing"
	"time"
)

const (
	editRule   = "/console/settings/rules/edit"
	removeRule = "/console/settings/rules/remove"
)

// ruleForm returns the form of a new rule that limits the key port.
func ruleForm(dataID string) url.Values {
	return url.Values{
		"name": {"ports"}, "namespaces": {"public"}, "group": {"*"}, "dataId": {dataID}, "version": {"0"}, "enforced": {"1"},
		"schema": {`{"properties":{"port":{"maximum":65535}}}`},
	}
}

// hiddenValue returns the value of the first hidden field with a name.
func (a answer) hiddenValue(name string) string {
	return first(regexp.MustCompile(`name="`+name+`" value="([^"]+)"`), a.raw)
}

func TestEnforceAnywayAppliesOnlyToCheckedRule(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yml", "port: 80800\n", "anna")
	s.publish("public", "g", "b.yml", "port: 80800\n", "anna")
	warned := s.post(editRule, ruleForm("a.yml")).is(409, "1 existing configuration breaks this rule", "Enforce anyway")

	wider := ruleForm("*.yml")
	wider.Set("anyway", warned.hiddenValue("anyway"))
	warned = s.post(editRule, wider).is(409, "2 existing configurations break this rule")

	wider.Set("anyway", warned.hiddenValue("anyway"))
	s.follow(s.post(editRule, wider)).is(200, "ports")
}

func TestRuleFormRefusesSchemaThatWouldBeDropped(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	form := ruleForm("*.yml")
	form.Set("own", "1")
	s.post(editRule, form).is(400, "You entered a schema", "maximum")

	// The schema that the form showed is no input.
	saved := s.follow(s.post(editRule, ruleForm("*.yml"))).is(200, "ports")
	form.Set("version", "1")
	form.Set("modified", saved.hiddenValue("modified"))
	s.follow(s.post(editRule, form)).is(200, "ports").hides("maximum")
}

func TestRuleFormsRefuseRecreatedRule(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	page := s.follow(s.post(editRule, ruleForm("old.yml")))
	stale := ruleForm("stale.yml")
	stale.Set("version", page.hiddenValue("version"))
	stale.Set("modified", page.hiddenValue("modified"))

	s.later(time.Second)
	s.follow(s.post(removeRule, stale)).is(200, "No validation rules")
	s.follow(s.post(editRule, ruleForm("new.yml"))).is(200, "ports")

	s.post(editRule, stale).is(409, "Another user has changed or deleted ports")
	s.post(removeRule, stale).is(409, "Another user has changed ports, so it was not deleted")
	s.get("/console/settings/rules").is(200, "new.yml")
}

func TestRuleFormNamesATakenNameAndAsksOnlyOnce(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yml", "port: 80800\n", "anna")
	form := ruleForm("*.yml")
	form.Set("anyway", s.post(editRule, form).is(409, "Enforce anyway").hiddenValue("anyway"))
	saved := s.follow(s.post(editRule, form))

	s.post(editRule, ruleForm("a.*")).is(409, "A rule with the name ports exists").hides("Another user", "Enforce anyway")
	s.post(editRule, saved.form(editRule, "dataId", "a.*")).is(409, "Enforce anyway")
	s.follow(s.post(editRule, saved.form(editRule, "desc", "Valid ports"))).is(200, "ports")

	edit := formValues(s.get("/console/config/edit?ns=public&group=g&dataId=a.yml"))
	edit.Set("content", "port: 90900\n")
	s.post(reviewPath, edit).is(400, "This content breaks 1 validation rule: ports.")
}
