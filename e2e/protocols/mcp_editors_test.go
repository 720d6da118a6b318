package protocols

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/ai"
)

func release(t *testing.T, s *servertest.Server, namespace, fields string) {
	t.Helper()
	_, err := s.Ops().AI.ReleaseServer(t.Context(), s.Ops().System(), ai.ServerRelease{
		Namespace: namespace, Server: []byte(`{"version":"1",` + fields + `}`),
		Endpoint: []byte(`{"type":"DIRECT","data":{"address":"127.0.0.1","port":"81"}}`),
	})
	if err != nil {
		t.Fatal(err)
	}
}

// askAsEditor requests the list as VS Code does: from its own origin, without a token or a namespace.
func askAsEditor(t *testing.T, s *servertest.Server, method string, status int) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, s.URL+"/v0.1/servers", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Origin", "vscode-file://vscode-app")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != status || res.Header.Get("Access-Control-Allow-Origin") != "*" {
		t.Fatalf("%s: %d %v %s, error %v", method, res.StatusCode, res.Header, body, err)
	}
	return string(body)
}

func TestEditorsGetUsableServersOfPublicNamespaces(t *testing.T) {
	t.Parallel()
	for _, logins := range []bool{true, false} {
		s := servertest.Start(t, servertest.With(func(s *settings.Settings) { s.Auth = logins }))
		release(t, s, "public", `"name":"a/omitted-private","protocol":"mcp-sse"`)
		for _, fields := range []string{
			`"name":"a/omitted-rest","protocol":"http","frontProtocol":"mcp-sse"`,
			`"name":"a/omitted-local","protocol":"stdio","localServerConfig":{"command":"x"}`,
			`"protocol":"stdio","packages":[{"registryType":"npm","identifier":"omitted"}],"name":"a` + strings.Repeat("/a", 63) + `"`,
			`"name":"a/omitted-off","protocol":"mcp-sse","enabled":false`,
			`"name":"a/omitted-package","protocol":"stdio","packages":[{"identifier":"x"}]`,
			`"name":"a/long","protocol":"mcp-sse","websiteUrl":"omitted","repository":{"id":"omitted"},"description":"` + strings.Repeat("天", 100) + `omitted"`,
			`"name":"a/b/c","protocol":"stdio","packages":[{"registryType":"npm","identifier":"c","version":"latest",` +
				`"environmentVariables":[{"name":"KEY","isSecret":true,"value":"omitted-secret"}]}]`,
		} {
			release(t, s, "tools", fields)
		}
		askAsEditor(t, s, http.MethodOptions, http.StatusNoContent)
		askAsEditor(t, s, http.MethodGet, http.StatusForbidden)

		if err := s.Ops().Namespaces.SetAccess(t.Context(), s.Ops().System(), "tools", review.AccessChange{PublicMCP: new(true)}); err != nil {
			t.Fatal(err)
		}
		list := askAsEditor(t, s, http.MethodGet, http.StatusOK)
		for text, want := range map[string]bool{
			`"count":2`: true, `"local.nacre/a--b--c"`: true, `"transport":{"type":"stdio"}`: true, `"isRequired":true`: true,
			"omitted": false, "hidden": false, `"latest"`: false,
		} {
			if strings.Contains(list, text) != want {
				t.Errorf("with logins %v, containing %s should be %v: %s", logins, text, want, list)
			}
		}
	}
}

func TestListedLinksAreURIs(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	release(t, s, "tools", `"name":"a/links","protocol":"mcp-sse","websiteUrl":"https://example.com/天%20a?q={b}#c",`+
		`"repository":{"source":"gitlab","url":"https://example.com/天.git"},`+
		`"icons":[{"src":"http://example.com/a.png"},{"src":"https://example.com/天.png"}]`)
	if err := s.Ops().Namespaces.SetAccess(t.Context(), s.Ops().System(), "tools", review.AccessChange{PublicMCP: new(true)}); err != nil {
		t.Fatal(err)
	}
	list := askAsEditor(t, s, http.MethodGet, http.StatusOK)
	for _, want := range []string{
		`"websiteUrl":"https://example.com/%E5%A4%A9%20a?q=%7Bb%7D#c"`,
		`"url":"https://example.com/%E5%A4%A9.git"`,
		`"icons":[{"src":"https://example.com/%E5%A4%A9.png"}]`,
	} {
		if !strings.Contains(list, want) {
			t.Errorf("missing %s in %s", want, list)
		}
	}
}
