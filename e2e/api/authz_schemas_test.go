package api

import (
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/auth"
)

// TestRulesFollowPermissions checks that a user with write access to the "dev" namespace can manage validation
// rules there and nowhere else.
func TestRulesFollowPermissions(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	s.CreateNamespaces(t, "dev")
	body := func(namespace string) string {
		return `{"namespaces":["` + namespace + `"],"dataId":"*","schema":"{}"}`
	}
	for _, tt := range []struct {
		user, method, target, body string
		status                     int
		has, hasNot                string
	}{
		{"nacos", "PUT", "/all", body("*"), 200, `"matching":2`, ""},
		{"nacos", "PUT", "/prod", body("prod"), 200, "", ""},
		{"dev", "PUT", "/dev", body("dev"), 200, `"modifiedBy":"dev"`, ""},
		{"dev", "PUT", "/x", body("prod"), 403, "", ""},
		{"dev", "PUT", "/x", body("*"), 403, "", ""},
		{"dev", "PUT", "/x", body("dev*"), 403, "", ""},
		{"dev", "POST", "", body("prod"), 403, "", "matching"},
		{"dev", "PUT", "/prod", body("dev"), 403, "", ""}, // would remove the rule from prod
		{"dev", "DELETE", "/prod", "", 403, "", ""},
		{"dev", "GET", "/prod", "", 404, "", ""},
		{"dev", "GET", "", "", 200, `"total":2`, `"name":"prod"`},
		{"dev", "DELETE", "/dev", "", 200, `"existed":true`, ""},
	} {
		status, answer := send(t, s, loginOf(tt.user), tt.method, "/nacre/v1/schemas"+tt.target, tt.body)
		if status != tt.status || !strings.Contains(answer, tt.has) || tt.hasNot != "" && strings.Contains(answer, tt.hasNot) {
			t.Errorf("%s %s %s %s: %d %s", tt.user, tt.method, tt.target, tt.body, status, answer)
		}
	}
	// A schema with a pattern could reveal the prefix of a password that the user may not see.
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(ctx, by, "viewer", password, "viewers"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Users().Accounts.Permit(ctx, by, false, auth.Permission{Role: "viewers", Resource: "dev:*:*", Action: auth.ViewWrite}); err != nil {
		t.Fatal(err)
	}
	for _, request := range []string{"POST /nacre/v1/schemas", "PUT /nacre/v1/schemas/x"} {
		method, target, _ := strings.Cut(request, " ")
		if status, answer := send(t, s, loginOf("viewer"), method, target, body("dev")); status != http.StatusForbidden || !strings.Contains(answer, "the permission v hides secrets") {
			t.Errorf("%s of a user who may not see secrets: %d %s", request, status, answer)
		}
	}
	if status, answer := send(t, s, loginOf("dev"), http.MethodPost, "/nacre/v1/validate", `{"content":"a: 1","namespace":"prod","dataId":"a"}`); status != http.StatusForbidden {
		t.Errorf("validation for another namespace: %d %s", status, answer)
	}
}

func TestMissingFieldsKeepProductionAndEnforcement(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	const dev, rule = "/nacre/v1/namespaces/dev", `{"namespaces":["dev"],"dataId":"*","schema":"{}"`
	for _, tt := range []struct {
		user, method, target, body string
		status                     int
		has                        string
	}{
		{"nacos", "POST", "/nacre/v1/namespaces", `{"id":"dev","name":"a","production":true}`, 200, `"production":true`},
		{"nacos", "PUT", dev, `{"name":"b"}`, 200, `"production":true`},
		{"nacos", "PUT", "/nacos/v1/console/namespaces", "namespace=dev&namespaceShowName=c", 200, "true"},
		{"dev", "PUT", dev, `{"production":false}`, 403, ""},
		{"dev", "GET", dev, "", 200, `"production":true`},
		{"nacos", "PUT", "/nacre/v1/namespaces/public", `{"production":true}`, 200, `"production":true`},
		{"dev", "PUT", "/nacre/v1/schemas/r", rule + `,"enforced":true}`, 200, ""},
		{"nacos", "PUT", "/nacre/v1/schemas/r", rule + `}`, 200, `"enforced":true`},
		{"nacos", "PUT", "/nacre/v1/schemas/r", rule + `,"enforce":false}`, 400, ""},
		{"dev", "PUT", "/nacre/v1/schemas/r", rule + `,"enforced":false}`, 403, "protected namespace"},
		{"nacos", "PUT", dev, `{"production":false}`, 200, `"name":"c"`},
		{"dev", "PUT", "/nacre/v1/schemas/r", rule + `,"enforced":false}`, 200, `"enforced":false`},
	} {
		if status, answer := send(t, s, loginOf(tt.user), tt.method, tt.target, tt.body); status != tt.status || !strings.Contains(answer, tt.has) {
			t.Errorf("%s %s %s %s: %d %s", tt.user, tt.method, tt.target, tt.body, status, answer)
		}
	}
}
