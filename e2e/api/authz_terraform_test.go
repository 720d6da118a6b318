package api

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
)

// terraform sends requests as the Terraform provider does: with the parameter names of both v1 and v3.
type terraform struct {
	t           *testing.T
	host, token string
}

// expect sends a request and checks its status and parts of its body.
func (p terraform) expect(status int, method, path, params string, parts ...string) []byte {
	p.t.Helper()
	target, form := p.host+path, params+"&accessToken="+p.token
	if method == http.MethodGet || method == http.MethodDelete {
		target, form = target+"?"+form, ""
	}
	req, err := http.NewRequestWithContext(p.t.Context(), method, target, strings.NewReader(form))
	if err != nil {
		p.t.Fatal(err)
	}
	req.Close = true
	if form != "" {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		p.t.Fatal(err)
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	if res.StatusCode != status {
		p.t.Fatalf("%s %s%s?%s: status %d, want %d: %s", method, p.host, path, params, res.StatusCode, status, body)
	}
	for _, part := range parts {
		if !strings.Contains(string(body), part) {
			p.t.Errorf("%s %s%s?%s: %s is missing in %s", method, p.host, path, params, part, body)
		}
	}
	return body
}

// TestTerraformReadsWhatItWrote creates, reads, updates and deletes each resource of the provider, at the addresses
// of Nacos 2 and of the image of Nacos 3.
func TestTerraformReadsWhatItWrote(t *testing.T) {
	t.Parallel()
	var console string
	s := servertest.Start(t, servertest.AdminPassword(password), servertest.OnOwnHost(), servertest.With(func(set *settings.Settings) {
		set.ConsoleAddr, set.ConsoleShared = strings.TrimSuffix(set.HTTPAddr, ":0")+":7080", true
		console = "http://" + set.ConsoleAddr
	}))
	const config, namespace, page = "/v3/console/cs/config", "/v3/console/core/namespace", "search=accurate&pageNo=1&pageSize=100"

	// Authentication is off, but the console's port needs a login, and has no other APIs.
	p := terraform{t: t, host: console}
	p.expect(200, "GET", "/v3/console/server/state", "", `"version":"`)
	p.expect(403, "POST", config, "dataId=a&groupName=g&content=x")
	p.expect(403, "GET", "/nacos/v1/console/namespaces", "")
	p.expect(403, "GET", "/v3/auth/user/list", page)
	var login struct{ AccessToken string }
	if err := json.Unmarshal(p.expect(200, "POST", "/v3/auth/user/login", "username=nacos&password="+url.QueryEscape(password)), &login); err != nil {
		t.Fatal(err)
	}
	p.token = login.AccessToken
	p.expect(404, "POST", "/nacos/v1/cs/configs", "dataId=a&group=g&content=x")

	for _, p.host = range []string{s.URL + "/nacos", console, s.URL} {
		p.expect(200, "POST", namespace, "customNamespaceId=dev&namespaceName=Dev&namespaceDesc=d")
		p.expect(200, "GET", namespace+"/list", "", `"namespace":"dev","namespaceShowName":"Dev","namespaceDesc":"d"`)
		p.expect(200, "PUT", namespace, "namespace=dev&namespaceId=dev&namespaceShowName=New&namespaceName=New&namespaceDesc=")
		if body := p.expect(200, "GET", namespace+"/list", "", `"namespaceShowName":"New"`); strings.Contains(string(body), `"namespaceDesc":"d"`) {
			t.Errorf("the description was kept: %s", body)
		}
		for _, id := range []string{"", "public", "dev"} {
			key := "dataId=app.yaml&group=G&groupName=G&tenant=" + id + "&namespaceId=" + id
			p.expect(200, "GET", config, key+"&show=all", `"data":null`)
			p.expect(200, "POST", config, key+"&content=a%3A+1%0A&type=yaml&appName=shop&desc=d&config_tags=a%2Cb&configTags=a%2Cb")
			p.expect(200, "GET", config, key+"&show=all", `"namespaceId":"`+id+`"`, `"groupName":"G"`, `"content":"a: 1\n"`, `"type":"yaml"`, `"appName":"shop"`, `"desc":"d"`, `"configTags":"a,b"`)
			p.expect(200, "GET", config+"/list", key+"&appName=&config_tags=&configTags=&"+page, `"namespaceId":"`+id+`"`)
			terraform{t: t, host: s.URL}.expect(200, "GET", "/nacos/v1/cs/configs", key+"&show=all", `"tenant":"`+id+`"`)
			p.expect(200, "POST", config, key+"&content=a%3A+1%0A&type=text&appName=&desc=&config_tags=&configTags=")
			p.expect(200, "GET", config, key+"&show=all", `"type":"text"`, `"appName":""`, `"desc":""`, `"configTags":null`)
			p.expect(200, "DELETE", config, key)
		}
		p.expect(200, "DELETE", namespace, "namespaceId=dev")
	}

	p.host = console
	resources := []struct{ path, params, listed string }{
		{"/v3/auth/user", "username=shop&password=" + url.QueryEscape(password), `"username":"shop"`},
		{"/v3/auth/role", "username=shop&role=shops", `{"role":"shops","username":"shop"}`},
		{"/v3/auth/permission", "role=shops&resource=:*:*&action=rw", `{"role":"shops","resource":":*:*","action":"rw"}`},
	}
	for _, r := range resources {
		p.expect(200, "POST", r.path, r.params)
		p.expect(200, "GET", r.path+"/list", page, r.listed, `"pageNumber":1,"pagesAvailable":1`)
		defer p.expect(200, "DELETE", r.path, r.params)
	}
}
