package api

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
)

// forAnyUser matches the routes that need a login but no permission. They leave out what the user may not see.
var forAnyUser = regexp.MustCompile(`^GET .*/(metrics|operator/switches|health/checkers|selector/types|ai/capabilities|namespaces(/x)?|namespace/(list|check|exist))$` +
	`|^GET /nacre/v1/(approvals|incidents|requests|rollouts|schemas)(/x)?$|^DELETE /nacre/v1/incidents/x$| /nacre/v1/(locks|tokens|validate)(/x)?$|^POST /nacre/v1/(requests|rollouts)/x$`)

// samples has the parts of a valid request that validRequests can't find out. ID stands for a configuration's row ID.
var samples = map[string]struct{ query, body string }{
	"PATCH /nacos/v2/ns/instance":            {query: "serviceName=g@@a"},
	"PUT /nacos/v2/ns/instance/beat":         {query: "serviceName=g@@a"},
	"POST /nacos/v1/cs/configs/listener":     {query: "Listening-Configs=a%02g%02%02prod%01"},
	"POST /nacos/v3/admin/cs/config/clone":   {body: `[{"configId":ID}]`},
	"POST /nacos/v3/console/cs/config/clone": {body: `[{"cfgId":ID}]`},
	"PUT /nacre/v1/config":                   {body: `{"content":"x"}`},
	"PATCH /nacre/v1/config/keys":            {body: `{"keys":[{"key":"a","value":"x"}]}`},
	"PATCH /nacre/v1/naming/override":        {body: `{"weight":2}`},
	"PUT /nacre/v1/stages":                   {body: `{}`},
	"GET /nacre/v1/promotions":               {query: "from=dev&to=prod"},
	"POST /nacre/v1/promotions":              {query: "from=prod&to=dev", body: `{}`},
	"POST /nacre/v1/promotions/keep":         {query: "from=prod&to=dev", body: `{"choices":[{"key":"a"}]}`},
	"POST /nacre/v1/update-gray":             {query: "gray=beta"},
	"GET /nacre/v1/rollback":                 {query: "atMs=" + hourAgo},
	"POST /nacre/v1/rollback":                {query: "atMs=" + hourAgo},
	"POST /nacre/v1/promote":                 {query: "gray=beta"},
	"POST /nacre/v1/imports":                 {body: `{"configs":[{"group":"g","dataId":"a","content":"x"}]}`},
	"POST /nacre/v1/imports/plan":            {body: `{"configs":[{"group":"g","dataId":"a","md5":"x"}]}`},
	"POST /nacre/v1/changes/applied":         {body: `{"files":[{"group":"g","dataId":"a","revision":1}]}`},
	"POST /nacre/v1/changes":                 {body: `{"changes":[{"group":"g","dataId":"a","content":"x"}]}`},
	"POST /nacre/v1/requests":                {body: `{"changes":[{"group":"g","dataId":"a","content":"x"}]}`},
	"PUT /nacre/v1/bridges":                  {body: `{"addresses":["http://127.0.0.1:1/nacos"]}`},
	"PUT /nacre/v1/bridges/run":              {body: `{"instances":true}`},
	"PUT /nacre/v1/bridges/copies":           {body: `{"copies":[]}`},
	"POST /nacre/v1/schemas":                 {body: `{"namespaces":["prod"],"dataId":"a","schema":"{}"}`},
	"PUT /nacre/v1/schemas/x":                {body: `{"namespaces":["prod"],"dataId":"a","schema":"{}"}`},
}

// validRequests returns a function that makes requests for a route. They are about objects in the namespace prod.
func validRequests(t *testing.T, s *servertest.Server) func(route string) (targets []string, body string) {
	id, k := seedMarkedData(t, s)["prod"], config.Key{Namespace: "prod", Group: "g", DataID: "a"}
	set, err := s.Configs().ChangeSet(t.Context(), journal.Actor{}, []config.SetItem{{Publish: &config.PublishRequest{Key: k, Content: []byte(secret + "!")}}})
	if err != nil {
		t.Fatal(err)
	}
	history, err := s.Configs().Queries.History(t.Context(), k, "", 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	nid, all := wireID(history.Items[0].NID), namespaceVariants()[0]
	with := func(query url.Values, more string) url.Values {
		query = maps.Clone(query)
		parsed, _ := url.ParseQuery(more)
		maps.Copy(query, parsed)
		return query
	}
	all = with(all, "tenant=prod&namespaceId=prod&namespace=prod&targetNamespaceId=prod&service=a&key=prod%23%23g@@a&clientId=x&revision=1&search=blur&config_detail="+
		"&nid="+nid+"&id="+id+"&ids="+id+"&set="+set[0].Set)
	type parameter struct{ Name string }
	var api struct {
		Paths map[string]map[string]struct{ Parameters []parameter }
	}
	_, text := send(t, s, "", http.MethodGet, "/nacre/openapi.json", "")
	if err := json.Unmarshal([]byte(text), &api); err != nil {
		t.Fatal(err)
	}
	inPath := strings.NewReplacer("/history/x", "/history/"+nid, "/statuses/x", "/statuses/prod%23%23g@@a")
	return func(route string) (targets []string, body string) {
		method, path, _ := strings.Cut(route, " ")
		query, functions := maps.Clone(all), []string{""}
		if strings.HasPrefix(path, "/nacre/") { // this API rejects unknown parameters
			known := api.Paths[path][strings.ToLower(method)].Parameters
			maps.DeleteFunc(query, func(name string, _ []string) bool { return !slices.Contains(known, parameter{name}) })
		}
		if query.Has("ids") {
			functions = append(functions, "ids=1")
		}
		if body = samples[route].body; path == "/nacos/v1/cs/configs" { // its parameters select one of many functions
			query.Del("search")
			functions = strings.Split(" search=blur search=accurate show=all beta=true export=true exportV2=true import=true clone=true delType=ids delType=ids&ids=1", " ")
			body = `[{"cfgId":ID}]`
		}
		for _, function := range functions {
			targets = append(targets, inPath.Replace(path)+"?"+with(query, samples[route].query+"&"+function).Encode())
		}
		return targets, strings.ReplaceAll(body, "ID", id)
	}
}

// TestEveryRouteChecksPermissions fails for a new route unless it refuses a user without permissions and, for changes,
// an administrator's read-only token. If the answer is 400, add to `samples`.
func TestEveryRouteChecksPermissions(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	requestsFor, by := validRequests(t, s), auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(t.Context(), by, "stranger", password); err != nil {
		t.Fatal(err)
	}
	token, _, err := s.Users().APITokens.Create(t.Context(), by, auth.TokenRequest{Owner: "nacos", Name: "reader", Access: apitoken.AccessRead, Namespaces: []string{"prod"}})
	if err != nil {
		t.Fatal(err)
	}
	if status, body := send(t, s, adminLogin, http.MethodPost, "/nacos/v1/console/namespaces", "customNamespaceId=prod&namespaceName=prod"); status != http.StatusOK {
		t.Fatal(status, body)
	}
	if status, body := send(t, s, adminLogin, http.MethodPut, "/nacre/v1/schemas/x", samples["PUT /nacre/v1/schemas/x"].body); status >= 300 {
		t.Error(status, body)
	}
	for _, route := range guardedRoutes(s) {
		if slices.Contains(open, route) {
			continue
		}
		method, _, _ := strings.Cut(route, " ")
		changes := method != http.MethodGet && !anyMethodReads.MatchString(route) && !strings.HasSuffix(route, "/listener") && !strings.HasSuffix(route, "/validate")
		targets, body := requestsFor(route)
		for i, target := range targets {
			status, answer := send(t, s, loginOf("stranger"), method, target, body)
			if status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented {
				continue
			}
			if status != http.StatusForbidden && !forAnyUser.MatchString(route) || strings.Contains(answer, secret) {
				t.Errorf("%s (%d) answers a user without permissions %d %.200s", route, i, status, answer)
			}
			if !changes {
				continue
			}
			if status, answer := send(t, s, "Bearer "+token, method, target, body); status != http.StatusForbidden {
				t.Errorf("%s (%d) answers a read-only token %d %.200s", route, i, status, answer)
			}
		}
	}
}

func TestRefusalsDoNotNameWhatAnIDRefersTo(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	seedMarkedData(t, s)
	k := config.Key{Namespace: "prod", Group: "g", DataID: "takeover-plan"}
	set, err := s.Configs().ChangeSet(t.Context(), journal.Actor{}, []config.SetItem{{Publish: &config.PublishRequest{Key: k, Content: []byte("x")}}})
	if err != nil {
		t.Fatal(err)
	}
	history, err := s.Configs().Queries.History(t.Context(), k, "", 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	nid, id := wireID(history.Items[0].NID), wireID(s.Configs().Item(k).Formal.ID)
	for request, body := range map[string]string{
		"GET /nacre/v1/history/" + nid:                       "",
		"GET /nacre/v1/rollback?namespace=dev&change=" + nid: "",
		"POST /nacre/v1/changes/revert?set=" + set[0].Set:    "",
		"GET /nacos/v1/cs/configs?export=true&ids=" + id:     "",
		"DELETE /nacos/v1/cs/configs?delType=ids&ids=" + id:  "",
		"POST /nacos/v1/cs/configs?clone=true&tenant=dev":    `[{"cfgId":` + id + `}]`,
	} {
		method, target, _ := strings.Cut(request, " ")
		if status, answer := send(t, s, loginOf("dev"), method, target, body); status != http.StatusForbidden || strings.Contains(answer, k.DataID) {
			t.Errorf("%s: %d %.200s", request, status, answer)
		}
	}
}
