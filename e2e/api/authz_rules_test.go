package api

import (
	"encoding/base64"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
)

const secret = "nobody of dev may see this"

// startWithDevUser starts a server with a user who has full access to the namespace dev only. The namespaces prod and
// public each contain a configuration and a service.
func startWithDevUser(t *testing.T, opts ...servertest.Option) (s *servertest.Server, prod config.Key, service naming.Key) {
	s = start(t, opts...)
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(ctx, by, "dev", password, "devs"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Users().Accounts.Permit(ctx, by, false, auth.Permission{Role: "devs", Resource: "dev:*:*", Action: auth.ReadWrite}); err != nil {
		t.Fatal(err)
	}
	prod = config.Key{Namespace: "prod", Group: "g", DataID: "a"}
	service = naming.Key{Namespace: "prod", Group: "g", Name: "a"}
	for _, k := range []config.Key{prod, {Namespace: "public", Group: "g", DataID: "a"}} {
		if _, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: k, Content: []byte(secret)}); err != nil {
			t.Fatal(err)
		}
		of := naming.Key{Namespace: k.Namespace, Group: k.Group, Name: k.DataID}
		if err := s.Naming().RegisterPersistent(ctx, naming.Actor{}, of, naming.Instance{IP: "10.0.0.1", Port: 80, Weight: 1, Healthy: true, Enabled: true, Metadata: naming.MetadataOf(map[string]string{"s": secret})}); err != nil {
			t.Fatal(err)
		}
	}
	return s, prod, service
}

// namespaceVariants returns request parameters that select the namespace in every possible way, mixing permitted and
// forbidden namespaces.
func namespaceVariants() (all []url.Values) {
	base := url.Values{
		"dataId": {"a"}, "group": {"g"}, "groupName": {"g"}, "serviceName": {"a"}, "pageNo": {"1"}, "pageSize": {"10"}, "ip": {"10.0.0.1"}, "port": {"80"}, "ephemeral": {"false"},
		"content": {"changed"}, "weight": {"3"}, "enabled": {"false"}, "role": {"r"}, "username": {"dev"}, "newPassword": {password}, "resource": {"*:*:*"}, "action": {"rw"},
		"namespaceName": {"x"}, "customNamespaceId": {"x"}, "entry": {"pushEnabled"}, "value": {"false"}, "clusterName": {"DEFAULT"}, "healthy": {"false"}, "checkPort": {"1"}, "useInstancePort4Check": {"false"},
		"healthChecker": {`{"type":"NONE"}`}, "metadata": {"{}"}, "consistencyType": {"persist"}, "instances": {`[{"ip":"10.0.0.1","port":80,"clusterName":"DEFAULT"}]`}, "protectThreshold": {"1"},
	}
	for _, namespaces := range []string{
		"tenant=dev&namespaceId=dev&namespace=dev", "tenant=dev", "namespaceId=dev", "namespace=dev", "tenant=prod", "namespaceId=prod", "namespace=prod",
		"tenant=dev&namespaceId=prod", "tenant=prod&namespaceId=dev", "namespace=dev&tenant=prod", "tenant=dev&namespaceId=", "",
	} {
		one, _ := url.ParseQuery(namespaces)
		for k, v := range base {
			one[k] = v
		}
		all = append(all, one)
	}
	for _, more := range []string{"search=accurate", "search=blur", "show=all", "beta=true", "export=true&ids=1,2,3", "exportV2=true&ids=1,2,3", "import=true", "clone=true", "delType=ids&ids=1,2,3"} {
		extra, _ := url.ParseQuery(more)
		one := url.Values{}
		for _, from := range []url.Values{base, {"tenant": {"dev"}}, extra} {
			for k, v := range from {
				one[k] = v
			}
		}
		all = append(all, one)
	}
	return all
}

//nacre:test nopostgres // slow, and checks only permissions
func TestNamespaceWriterCannotAccessOtherNamespaces(t *testing.T) {
	t.Parallel()
	s, prod, service := startWithDevUser(t)
	before := s.Configs().Revision()
	login := "Basic " + base64.StdEncoding.EncodeToString([]byte("dev:"+password))
	done, variants := map[string]int{}, namespaceVariants()
	for _, route := range guardedRoutes(s) {
		method, path, _ := strings.Cut(route, " ")
		for _, said := range variants {
			status, body := requestAs(t, s, login, method, path, said)
			if strings.Contains(body, secret) {
				t.Errorf("%s with %s shows %.300s", route, said.Encode(), body)
				break
			}
			if status == http.StatusMethodNotAllowed { // the path has no handler for the method, whatever the parameters
				break
			}
			if status < 300 {
				done[method]++
			}
		}
	}
	if done["GET"] < 100 || done["POST"] < 10 || done["PUT"] < 10 || done["DELETE"] < 10 {
		t.Errorf("hardly anything was permitted, so that this shows nothing: %v", done)
	}
	for _, k := range []config.Key{prod, {Namespace: "public", Group: "g", DataID: "a"}} {
		if item := s.Configs().Item(k); item == nil || string(item.Formal.Content) != secret || item.Formal.Revision > before {
			t.Errorf("%s was changed: %+v", k, item)
		}
	}
	for _, k := range []naming.Key{service, {Namespace: "public", Group: "g", Name: "a"}} {
		v := s.Naming().Lookup(k, naming.Query{})
		if len(v.Hosts) != 1 || v.Hosts[0].Weight != 1 {
			t.Errorf("%s was changed: %+v", k, v.Hosts)
		}
	}
	if u := s.Users().User("dev"); len(u.Roles) != 1 || len(s.Users().Accounts.Permissions()) != 1 {
		t.Errorf("it gave itself rights: %v %v", u.Roles, s.Users().Accounts.Permissions())
	}
}

// anyMethodReads matches paths that Nacos treats as reads regardless of the method.
var anyMethodReads = regexp.MustCompile(`/ns/(service/names|catalog/instances|instance/statuses|instance/statuses/x)$|/console/ns/instance/list$`)

func TestReadOnlyUserCannotWrite(t *testing.T) {
	t.Parallel()
	s, prod, service := startWithDevUser(t)
	by := auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(t.Context(), by, "viewer", password, "viewers"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Users().Accounts.Permit(t.Context(), by, false, auth.Permission{Role: "viewers", Resource: "*:*:*", Action: auth.Read}); err != nil {
		t.Fatal(err)
	}
	before := s.Configs().Revision()
	login := "Basic " + base64.StdEncoding.EncodeToString([]byte("viewer:"+password))
	harmless := map[string]bool{ // these change nothing, or only the user's own data
		"POST /nacos/v1/cs/configs/listener": true, "PUT /nacos/v1/auth/users": true, "PUT /nacos/v3/auth/user": true, "POST /nacre/v1/validate": true,
	}
	form := namespaceVariants()[7]
	for _, route := range guardedRoutes(s) {
		method, path, _ := strings.Cut(route, " ")
		status, _ := requestAs(t, s, login, method, path, form)
		if r := s.Configs().Revision(); r != before && !strings.HasSuffix(path, "/capacity") { // reading a quota creates it, as in Nacos
			t.Errorf("%s changes something: %d", route, status)
		}
		before = s.Configs().Revision()
		changes := method != http.MethodGet || strings.Contains(path, "/core/loader/") && strings.Contains(strings.ToLower(path), "reload")
		if changes && status < 300 && !slices.Contains(open, route) && !harmless[route] && !anyMethodReads.MatchString(path) && !strings.HasPrefix(path, "/nacre/v1/locks") {
			t.Errorf("%s is answered with %d", route, status)
		}
	}
	if s.Configs().Item(prod) == nil || len(s.Naming().Lookup(service, naming.Query{}).Hosts) != 1 {
		t.Error("something is gone")
	}
}

func TestRepeatedKeyParameterGivesNoAccess(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	for _, namespaces := range [][]string{{"dev", "prod"}, {"prod", "dev"}} {
		form := namespaceVariants()[0]
		form["tenant"], form["namespaceId"], form["namespace"] = namespaces, namespaces, namespaces
		for _, route := range []string{
			"GET /nacos/v1/cs/configs", "POST /nacos/v1/cs/configs", "DELETE /nacos/v2/cs/config", "GET /nacos/v3/admin/cs/config", "GET /nacos/v3/client/cs/config",
			"GET /nacos/v1/ns/instance/list", "PUT /nacos/v2/ns/instance", "DELETE /nacos/v3/admin/ns/instance",
		} {
			method, path, _ := strings.Cut(route, " ")
			if status, body := requestAs(t, s, loginOf("dev"), method, path, form); status != http.StatusBadRequest && status != http.StatusForbidden {
				t.Errorf("%s in %q is answered with %d %s", route, namespaces, status, body)
			}
		}
	}
}

// requestAs sends the parameters in the query for GET and DELETE, and as a form otherwise.
func requestAs(t *testing.T, s *servertest.Server, login, method, path string, said url.Values) (int, string) {
	t.Helper()
	target, body := s.URL+path, io.Reader(nil)
	if method == http.MethodGet || method == http.MethodDelete {
		target += "?" + said.Encode()
	} else {
		body = strings.NewReader(said.Encode())
	}
	req, err := http.NewRequestWithContext(t.Context(), method, target, body)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", login)
	if body != nil {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatalf("%s %s: %v", method, path, err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		t.Errorf("%s %s: %v", method, path, err)
	}
	return res.StatusCode, string(text)
}

func TestNativeAPIEnforcesNamespacePermissions(t *testing.T) {
	t.Parallel()
	s, prod, _ := startWithDevUser(t)
	s.CreateNamespaces(t, "dev")
	login := "Basic " + base64.StdEncoding.EncodeToString([]byte("dev:"+password))
	put := func(query, content string) int {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, s.URL+"/nacre/v1/config?group=g&dataId=a"+query, strings.NewReader(`{"content":"`+content+`"}`))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", login)
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded") // the default of curl -d
		res, err := http.DefaultTransport.RoundTrip(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		return res.StatusCode
	}
	if status := put("&namespace=dev", "x"); status != http.StatusOK {
		t.Errorf("in its own namespace: %d", status)
	}
	for query, content := range map[string]string{"&namespace=prod": "x", "": "x&namespace=dev&tenant=dev"} {
		if status := put(query, content); status != http.StatusForbidden {
			t.Errorf("with %q and the content %s: %d", query, content, status)
		}
	}
	if e := s.Configs().Item(config.Key{Namespace: "dev", Group: "g", DataID: "a"}); e == nil || e.Formal.SrcUser != "dev" {
		t.Errorf("who published it is not known: %+v", e)
	}
	if string(s.Configs().Item(prod).Formal.Content) != secret {
		t.Error("another namespace was changed")
	}
}
