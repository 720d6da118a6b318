package api

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/api/apitest"
)

// objectAt returns the object at a path of keys in a JSON document.
func objectAt(t *testing.T, object map[string]any, path ...string) map[string]any {
	t.Helper()
	for _, key := range path {
		var ok bool
		if object, ok = object[key].(map[string]any); !ok {
			t.Fatalf("the document has no %q", path)
		}
	}
	return object
}

// validateAnswer returns an error unless the document declares this response for the operation.
func validateAnswer(doc, op map[string]any, status int, body string) error {
	schema, err := answerSchema(doc, op, status)
	if err != nil {
		return err
	}
	var value any
	if err := json.Unmarshal([]byte(body), &value); err != nil {
		return err
	}
	return apitest.Validate(doc, schema, value)
}

func TestDocumentedLoginsWork(t *testing.T) {
	t.Parallel()
	s := start(t)
	request := auth.TokenRequest{Owner: "nacos", Name: "reader", Access: apitoken.AccessRead}
	token, _, err := s.Users().APITokens.Create(t.Context(), auth.Actor{User: "nacos"}, request)
	if err != nil {
		t.Fatal(err)
	}
	credentials := map[string]string{"bearer": token, "basic": strings.TrimPrefix(adminLogin, "Basic ")}
	doc := servedDocument(t, s.URL)
	requirements, _ := doc["security"].([]any)
	if len(requirements) != len(credentials) {
		t.Fatalf("the document has the logins %v, want bearer and basic", requirements)
	}
	for _, requirement := range requirements {
		for name := range requirement.(map[string]any) {
			scheme := objectAt(t, doc, "components", "securitySchemes", name)["scheme"].(string)
			for value, want := range map[string]int{credentials[scheme]: http.StatusOK, "wrong": http.StatusUnauthorized} {
				if status, body := send(t, s, scheme+" "+value, http.MethodGet, "/nacre/v1/namespaces", ""); status != want {
					t.Errorf("%s: status %d, want %d: %s", scheme, status, want, body)
				}
			}
		}
	}
}

func TestRefusalsMatchDocument(t *testing.T) {
	t.Parallel()
	s := start(t)
	if err := s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "stranger", password); err != nil {
		t.Fatal(err)
	}
	doc := servedDocument(t, s.URL)
	pathParameter := regexp.MustCompile(`\{\w+\}`)
	for path := range objectAt(t, doc, "paths") {
		target := pathParameter.ReplaceAllString(path, "1")
		for method := range objectAt(t, doc, "paths", path) {
			op := objectAt(t, doc, "paths", path, method)
			needsLogin := op["security"] == nil
			status, body := send(t, s, "", strings.ToUpper(method), target, "")
			if needsLogin != (status == http.StatusUnauthorized) {
				t.Errorf("%s %s without a login: status %d, but the document requires a login: %t", method, path, status, needsLogin)
			}
			if err := validateAnswer(doc, op, status, body); err != nil {
				t.Errorf("%s %s without a login: %v", method, path, err)
			}
			status, body = send(t, s, loginOf("stranger"), strings.ToUpper(method), target, "")
			if err := validateAnswer(doc, op, status, body); err != nil {
				t.Errorf("%s %s without permissions: %v", method, path, err)
			}
		}
	}
}

func TestFeedEventsMatchDocument(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	doc := servedDocument(t, s.URL)
	schema := objectAt(t, doc, "paths", "/nacre/v1/feed", "get", "responses", "200", "content", "text/event-stream", "schema")
	f := follow(t, s.URL, "?since=1") // an event of an earlier process
	validateUntil := func(name string) {
		t.Helper()
		for e := (serverEvent{}); e.name != name; {
			if e = f.next(); e.name == "" {
				continue // a heartbeat
			}
			data, err := apitest.Decoded([]byte(e.data))
			if err != nil {
				t.Fatal(err)
			}
			if err := apitest.Validate(doc, schema, map[string]any{"id": fmt.Sprint(e.id), "event": e.name, "data": data}); err != nil {
				t.Errorf("%+v: %v", e, err)
			}
		}
	}
	validateUntil("gap")
	for _, step := range []struct{ method, target, body, event string }{
		{"POST", "/nacre/v1/namespaces", `{"id":"dev","name":"n"}`, "namespace.created"},
		{"PUT", "/nacre/v1/config?dataId=a&comment=why", `{"content":"x"}`, "config.published"},
		{"PUT", "/nacre/v1/config?dataId=a", `{"content":"y","gray":{"tag":"t"}}`, "gray.started"},
		{"DELETE", "/nacre/v1/config?dataId=a", "", "config.removed"},
		{"POST", "/nacre/v1/locks", `{"key":"a","owner":"w"}`, "lock.acquired"},
		{"POST", "/nacos/v1/ns/instance", "serviceName=a&ip=127.0.0.1&port=1", "instance.up"},
	} {
		if status, body := send(t, s, "", step.method, step.target, step.body); status != http.StatusOK {
			t.Fatalf("%s %s: %d %s", step.method, step.target, status, body)
		}
		validateUntil(step.event)
	}
}

func TestReferenceListsAllFeedEvents(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/api.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range feed.Kinds {
		if !strings.Contains(string(page), "`"+string(kind)+"`") {
			t.Errorf("docs/reference/api.md doesn't list the event %s", kind)
		}
	}
}
