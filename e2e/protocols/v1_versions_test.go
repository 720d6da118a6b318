package protocols

import (
	"bytes"
	"mime/multipart"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

// publishPaths are the publish endpoints of all Nacos API versions.
var publishPaths = []string{configs, "/nacos/v2/cs/config", "/nacos/v3/admin/cs/config", "/nacos/v3/console/cs/config"}

// Scripts often mix parameter names from different API versions. Ignoring such a name would publish to, or
// delete from, the default namespace.
func TestParameterNamesWorkInAllAPIVersions(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	for _, path := range publishPaths {
		var list []scenario
		for _, namespace := range []string{"tenant", "namespaceId", "namespace"} {
			for _, group := range []string{"group", "groupName"} {
				key := "?dataId=a.yaml&" + group + "=g&" + namespace + "=dev"
				list = append(list,
					scenario{Name: "publish", Method: "POST", Path: path, Form: form("dataId", "a.yaml", group, "g", namespace, "dev", "content", "x"), Published: []string{"+dev/g/a.yaml"}},
					scenario{Name: "read", Method: "GET", Path: path + key, Has: []string{"x"}},
					scenario{Name: "delete", Method: "DELETE", Path: path + key, Published: []string{"-dev/g/a.yaml"}})
			}
		}
		list = append(list, scenario{Name: "two that disagree", Method: "POST", Path: path, Status: 400,
			Form: form("dataId", "a.yaml", "group", "g", "tenant", "dev", "namespaceId", "prod", "content", "x"), Has: []string{"their values differ"}})
		t.Run(path, func(t *testing.T) { run(t, s, list) })
	}
	service := "?serviceName=shop&ip=10.0.0.1&port=80&"
	run(t, s, []scenario{
		{Name: "an instance in v1 with the namespace of v3", Method: "POST", Path: "/nacos/v1/ns/instance" + service + "tenant=dev&group=g&cluster=c1", Want: "ok"},
		{Name: "it is there", Method: "GET", Path: "/nacos/v1/ns/instance/list?serviceName=shop&namespaceId=dev&groupName=g&clusters=c1", Has: []string{`"ip":"10.0.0.1"`}},
		{Name: "and not in the default namespace", Method: "GET", Path: "/nacos/v1/ns/instance/list?serviceName=shop&groupName=g", Has: []string{`"hosts":[]`}},
		{Name: "two namespaces", Method: "DELETE", Path: "/nacos/v1/ns/instance" + service + "tenant=dev&namespaceId=prod&group=g", Status: 400, Has: []string{"their values differ"}},
	})
}

func TestCanaryPublishAcceptsAllTargetFormats(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	const beta = "+public/g/a.yaml#beta"
	for _, path := range publishPaths {
		t.Run(path, func(t *testing.T) {
			run(t, s, []scenario{
				{Name: "in a field", Method: "POST", Path: path, Form: content("b", "betaIps", "10.0.0.1, 10.0.0.2；10.1.0.0/16"), Published: []string{beta}},
				{Name: "read from an address", Method: "GET", Path: configs + name, Header: map[string]string{"X-Forwarded-For": "10.0.0.2"}, Want: "b"},
				{Name: "read from a network", Method: "GET", Path: configs + name, Header: map[string]string{"X-Forwarded-For": "10.1.2.3"}, Want: "b"},
				{Name: "for all others nothing changed", Method: "GET", Path: configs + name, Header: map[string]string{"X-Forwarded-For": "10.2.2.3"}, Status: 404},
				{Name: "in the header", Method: "POST", Path: path, Form: content("b"), Header: map[string]string{"betaIps": "10.0.0.3 10.0.0.4"}, Published: []string{"~" + beta[1:]}},
				{Name: "read from the last", Method: "GET", Path: configs + name, Header: map[string]string{"X-Forwarded-For": "10.0.0.4"}, Want: "b"},
				{Name: "nonsense", Method: "POST", Path: path, Form: content("b", "betaIps", "shop-1"), Status: 400, Has: []string{"is not an IP address"}},
				{Name: "by labels", Method: "POST", Path: path, Form: content("b", "grayRuleExp", "region=hz"), Published: []string{"+public/g/a.yaml#tagv2_region_hz"}},
				{Name: "its removal", Method: "DELETE", Path: path + name + "&tag=tagv2_region_hz", Published: []string{"-public/g/a.yaml#tagv2_region_hz"}},
				{Name: "the end", Method: "DELETE", Path: configs + name + "&beta=true", Published: []string{"-" + beta[1:]}},
			})
		})
	}
}

func TestPublishExplainsMalformedForm(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	for k, v := range map[string]string{"dataId": "a.yaml", "group": "g"} {
		if err := w.WriteField(k, v); err != nil {
			t.Fatal(err)
		}
	}
	if part, err := w.CreateFormFile("content", "a.yaml"); err != nil {
		t.Fatal(err)
	} else if _, err = part.Write([]byte("a: 1")); err != nil {
		t.Fatal(err)
	}
	w.Close()
	const asFile = "--x\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.yaml\"\r\n\r\na: 1\r\n--x--\r\n"
	for _, path := range publishPaths {
		t.Run(path, func(t *testing.T) {
			run(t, s, []scenario{
				{Name: "JSON", Method: "POST", Path: path, ContentType: "application/json", Body: `{"dataId":"a","group":"g","content":"x"}`, Status: 400, Has: []string{"the body is JSON"}},
				{Name: "JSON from curl -d", Method: "POST", Path: path, ContentType: formType, Body: `{"dataId":"a","group":"g","content":"x"}`, Status: 400, Has: []string{"the body is JSON"}},
				{Name: "a file", Method: "POST", Path: path, ContentType: w.FormDataContentType(), Body: b.String(), Status: 400, Has: []string{"it was uploaded as a file"}},
				{Name: "a file under another name", Method: "POST", Path: path + "?dataId=a.yaml&group=g", ContentType: "multipart/form-data; boundary=x", Body: asFile, Status: 400, Has: []string{"a file was uploaded under another name"}},
				{Name: "a file as the body", Method: "POST", Path: path + "?dataId=a.yaml&group=g", ContentType: formType, Body: "currency=EUR\nlimit=5\n", Status: 400, Has: []string{"the body has no field with this name"}},
				{Name: "two contents", Method: "POST", Path: path + "?dataId=a.yaml&group=g&content=x", ContentType: formType, Body: "content=y", Status: 400, Has: []string{"'content' was sent twice"}},
				{Name: "a stray percent sign", Method: "POST", Path: path, ContentType: formType, Body: "dataId=a.yaml&group=g&content=rate: 100%", Status: 400, Has: []string{"--data-urlencode"}},
				{Name: "an ampersand", Method: "POST", Path: path, ContentType: formType, Body: "dataId=a.yaml&group=g&content=url: jdbc:mysql://db/x?a=1&b=2", Published: []string{"+public/g/a.yaml"},
					WantHeader: map[string]string{"Nacre-Warning": "The parameter 'content' may not be URL-encoded: it ends at its first '&'. Encode it, for example with curl --data-urlencode 'content@app.yaml'"}},
				{Name: "ends the content", Method: "GET", Path: configs + name, Want: "url: jdbc:mysql://db/x?a=1"},
				{Name: "which is deleted", Method: "DELETE", Path: configs + name, Published: []string{"-public/g/a.yaml"}},
				{Name: "no type", Method: "POST", Path: path, Body: "dataId=a.yaml&group=g&content=x", Status: 400, Has: []string{"no Content-Type of a form"}},
				{Name: "an encoded one with more parameters", Method: "POST", Path: path + "?traceId=1", ContentType: formType, Body: "dataId=a.yaml&group=g&content=a%3D1%26b%3D2&sign=x%3D", Published: []string{"+public/g/a.yaml"}},
				{Name: "an outdated MD5 in a field", Method: "POST", Path: path, Form: content("lost", "casMd5", strings.Repeat("0", 32)), Status: 500},
				{Name: "is whole", Method: "GET", Path: configs + name, Want: "a=1&b=2"},
				{Name: "the right MD5 in a field", Method: "POST", Path: path, Form: content("new", "casMd5", config.MD5([]byte("a=1&b=2"))), Published: []string{"~public/g/a.yaml"}},
				{Name: "and goes", Method: "DELETE", Path: configs + name, Published: []string{"-public/g/a.yaml"}},
			})
		})
	}
}
