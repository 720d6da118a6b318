package app_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
)

// Clients can use a namespace without creating it. It must be listed, and users can rename and delete it.
func TestUsedNamespacesAreListedAndManaged(t *testing.T) {
	t.Parallel()
	srv := servertest.Start(t)
	call := func(method, path, body string) string {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), method, srv.URL+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if strings.HasPrefix(body, "{") {
			req.Header.Set("Content-Type", "application/json")
		}
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		answer, err := io.ReadAll(res.Body)
		if err != nil || res.StatusCode != http.StatusOK {
			t.Errorf("%s %s: %d %s, %v", method, path, res.StatusCode, answer, err)
		}
		return string(answer)
	}
	listed := func(id, name string, want bool) {
		t.Helper()
		for path, parts := range map[string][2]string{
			"/nacos/v1/console/namespaces":          {`"namespace":"` + id + `"`, `"namespaceShowName":"` + name + `"`},
			"/nacos/v2/console/namespace/list":      {`"namespace":"` + id + `"`, `"namespaceShowName":"` + name + `"`},
			"/nacos/v3/console/core/namespace/list": {`"namespace":"` + id + `"`, `"namespaceShowName":"` + name + `"`},
			"/nacos/v3/admin/core/namespace/list":   {`"namespace":"` + id + `"`, `"namespaceShowName":"` + name + `"`},
			"/nacre/v1/namespaces":                  {`"id":"` + id + `"`, `"name":"` + name + `"`},
		} {
			if got := call("GET", path, ""); strings.Contains(got, parts[0]) != want || strings.Contains(got, parts[1]) != want {
				t.Errorf("%s: want %s listed: %t, got %s", path, id, want, got)
			}
		}
	}
	call("POST", "/nacos/v1/cs/configs", "tenant=dev&dataId=a&group=g&content=x")
	call("POST", "/nacos/v1/ns/instance?namespaceId=test&serviceName=s&ip=127.0.0.1&port=80", "")
	listed("dev", "dev", true)
	listed("test", "test", true)
	if got := call("GET", "/nacos/v1/console/namespaces?checkNamespaceIdExist=true&customNamespaceId=dev", ""); got != "false" {
		t.Errorf("an id that can still be created exists: %s", got)
	}
	call("PUT", "/nacre/v1/namespaces/dev", `{"name":"Development"}`)
	call("PUT", "/nacos/v1/console/namespaces", "namespace=test&namespaceShowName=Testing&namespaceDesc=d")
	listed("dev", "Development", true)
	listed("test", "Testing", true)
	call("DELETE", "/nacos/v1/cs/configs?tenant=dev&dataId=a&group=g", "")
	listed("dev", "Development", true)
	call("DELETE", "/nacre/v1/namespaces/dev", "")
	listed("dev", "Development", false)

	call("POST", "/nacos/v1/cs/configs", "tenant=typo&dataId=a&group=g&content=x")
	listed("typo", "typo", true)
	call("DELETE", "/nacos/v1/cs/configs?tenant=typo&dataId=a&group=g", "")
	listed("typo", "typo", false)
}
