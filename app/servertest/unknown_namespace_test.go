package servertest

import (
	"net/http"
	"strings"
	"testing"
)

// wantAnswer sends a request such as "PUT /config?dataId=a" to Nacre's API.
func wantAnswer(t *testing.T, s *Server, request, body string, wantStatus int, wantText string, header ...string) {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	status, text := httpDo(t, method, s.URL+"/nacre/v1"+path, body, header...)
	if status != wantStatus || !strings.Contains(text, wantText) {
		t.Errorf("%s %s: %d %s, want %d and %q", request, body, status, text, wantStatus, wantText)
	}
}

func TestOwnAPIRefusesWritesIntoUnknownNamespace(t *testing.T) {
	t.Parallel()
	s := Start(t)
	wantAnswer(t, s, "POST /namespaces", `{"id":"prod","name":"prod"}`, http.StatusOK, "")
	const (
		file    = `[{"group":"g","dataId":"a","content":"1"}]`
		refusal = `"namespace prdo not found, did you mean prod?\nTo create it, run ` + "`nacre namespaces create prdo`"
	)
	for request, body := range map[string]string{
		"PUT /config?dataId=a&": `{"content":"1"}`,
		"POST /changes?":        `{"changes":` + file + `}`,
		"POST /changes?dryRun&": `{"changes":` + file + `}`,
		"POST /imports?":        `{"configs":` + file + `}`,
		"PATCH /naming/override?service=s&ip=192.0.2.1&port=80&": `{"enabled":false}`,
	} {
		wantAnswer(t, s, request+"namespace=prdo", body, http.StatusNotFound, refusal)
	}
	wantAnswer(t, s, "PUT /schemas/r", `{"namespaces":["prdo"],"dataId":"*","schema":"{}"}`, http.StatusNotFound, refusal)
	wantAnswer(t, s, "PUT /schemas/r", `{"namespaces":["prod","team-*"],"dataId":"*","schema":"{}"}`, http.StatusOK, "")
	target := `{"kind":"webhook","url":"` + s.URL + `","disabled":true,"events":["config.changed"],"namespaces":["prdo"]}`
	wantAnswer(t, s, "PUT /notifications/n", target, http.StatusNotFound, refusal)
	// Imports and migrations preview their changes before they create the namespace.
	wantAnswer(t, s, "POST /changes?dryRun&namespace=prdo", `{"changes":`+file+`}`, http.StatusOK, `"new"`, "Nacre-Namespace", "id")
	wantAnswer(t, s, "POST /changes?namespace=prdo", `{"changes":`+file+`}`, http.StatusNotFound, refusal, "Nacre-Namespace", "id")
	wantAnswer(t, s, "GET /namespaces/prdo", "", http.StatusNotFound, "")
}

func TestIDsOfTheDefaultNamespaceCannotBeCreated(t *testing.T) {
	t.Parallel()
	s := Start(t)
	for _, id := range []string{"Public", "PUBLIC", "null", "Null"} {
		wantAnswer(t, s, "POST /namespaces", `{"name":"x","id":"`+id+`"}`, http.StatusBadRequest, "is reserved")
	}
	wantAnswer(t, s, "POST /namespaces", `{"name":"Public","id":"public-2"}`, http.StatusOK, "")
}

func TestScriptsCreateProductionByTheRuleOfTheConsole(t *testing.T) {
	t.Parallel()
	s := Start(t)
	for id, want := range map[string]string{"pre-prod": "false", "non-prod": "false", "shop-prod": "true"} {
		wantAnswer(t, s, "POST /namespaces", `{"name":"`+id+`","id":"`+id+`"}`, http.StatusOK, `"production":`+want)
	}
}
