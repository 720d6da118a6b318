package api

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// mark is a marker string in the configurations and instances of the "dev" namespace. A response that contains it
// exposes data from that namespace.
const mark = "marked"

var hourAgo = strconv.FormatInt(time.Now().Add(-time.Hour).UnixMilli(), 10)

// seedMarkedData creates the objects that the requests in devRequests access: the same configurations and instances in the namespaces
// dev and prod. It returns the row ID of configuration "a" in each namespace.
func seedMarkedData(t *testing.T, s *servertest.Server) (ids map[string]string) {
	t.Helper()
	ctx, ids := t.Context(), map[string]string{}
	for _, ns := range []string{"dev", "prod"} {
		text := map[string]string{"dev": mark, "prod": secret}[ns]
		k := config.Key{Namespace: ns, Group: "g", DataID: "a"}
		for _, content := range []string{text + " before", text} { // publish twice: the history contains only replaced contents
			if _, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: k, Content: []byte(content)}); err != nil {
				t.Fatal(err)
			}
		}
		gone := config.Key{Namespace: ns, Group: "g", DataID: "gone-" + map[string]string{"dev": mark, "prod": "secret"}[ns]}
		if _, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: gone, Content: []byte(text)}); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Configs().Remove(ctx, journal.Actor{}, gone, "", config.Note{}); err != nil {
			t.Fatal(err)
		}
		i := naming.Instance{IP: "10.0.0.1", Port: 80, Weight: 1, Healthy: true, Enabled: true, Metadata: naming.MetadataOf(map[string]string{"s": text})}
		if err := s.Naming().RegisterPersistent(ctx, naming.Actor{}, naming.Key{Namespace: ns, Group: "g", Name: "a"}, i); err != nil {
			t.Fatal(err)
		}
		ids[ns] = wireID(s.Configs().Item(k).Formal.ID)
	}
	return ids
}

// devRequests contains requests that access only the namespace dev. ID stands for the row ID of its configuration, NID for the
// ID of a history entry, REV for the revision of the configuration, and SET for the ID of a change set.
var devRequests = []struct {
	request string
	form    string // form or JSON body
	writes  bool
	views   bool   // a write that also needs the permission to view
	shows   string // text in the response to a user with read permission
}{
	{request: "GET /nacos/v1/cs/configs?search=blur&dataId=&group=&tenant=dev&pageNo=1&pageSize=9", shows: mark},
	{request: "GET /nacos/v1/cs/configs?search=accurate&dataId=a&group=g&tenant=dev&pageNo=1&pageSize=9", shows: mark},
	{request: "GET /nacos/v1/cs/configs?export=true&tenant=dev&group=&dataId=&ids=", shows: "PK"},
	{request: "GET /nacos/v1/cs/configs?exportV2=true&ids=ID", shows: "PK"},
	{request: "GET /nacos/v1/cs/configs/catalog?dataId=a&group=g&tenant=dev", shows: "createTime"},
	{request: "GET /nacos/v1/cs/configs/listener?dataId=a&group=g&tenant=dev", shows: "collectStatus"},
	{request: "GET /nacos/v1/cs/listener?ip=10.0.0.1&tenant=dev", shows: "collectStatus"},
	{request: "GET /nacos/v1/cs/history?search=accurate&dataId=a&group=g&tenant=dev&pageNo=1&pageSize=9", shows: `"dataId":"a"`},
	{request: "GET /nacos/v1/cs/history?nid=NID&dataId=a&group=g&tenant=dev", shows: mark},
	{request: "GET /nacos/v1/cs/history/previous?id=ID&dataId=a&group=g&tenant=dev", shows: mark},
	{request: "GET /nacos/v1/cs/history/configs?tenant=dev", shows: `"dataId":"a"`},
	{request: "GET /nacos/v2/cs/config/searchDetail?search=blur&dataId=&group=&config_detail=&tenant=dev&pageNo=1&pageSize=9", shows: mark},
	{request: "GET /nacos/v2/cs/history/list?dataId=a&group=g&namespaceId=dev", shows: `"dataId":"a"`},
	{request: "GET /nacos/v2/cs/history/detail?nid=NID&dataId=a&group=g&namespaceId=dev", shows: mark},
	{request: "GET /nacos/v3/admin/cs/config/list?namespaceId=dev&pageNo=1&pageSize=9", shows: `"dataId":"a"`},
	{request: "GET /nacos/v3/admin/cs/config/export?namespaceId=dev", shows: "PK"},
	{request: "GET /nacos/v3/console/cs/config/export2?ids=ID", shows: "PK"},
	{request: "GET /nacos/v3/admin/cs/history?nid=NID&dataId=a&groupName=g&namespaceId=dev", shows: mark},
	{request: "GET /nacos/v3/admin/cs/history/list?dataId=a&groupName=g&namespaceId=dev&pageNo=1&pageSize=9", shows: `"dataId":"a"`},
	{request: "GET /nacos/v3/admin/cs/config/listener?dataId=a&groupName=g&namespaceId=dev", shows: "listenersStatus"},

	{request: "GET /nacos/v1/ns/service/list?namespaceId=dev&groupName=g&pageNo=1&pageSize=9", shows: `["a"]`},
	{request: "GET /nacos/v1/ns/service/names?namespaceId=dev", shows: "g@@a"},
	{request: "GET /nacos/v1/ns/service/subscribers?namespaceId=dev&groupName=g&serviceName=a", shows: "subscribers"},
	{request: "GET /nacos/v1/ns/instance/statuses?key=dev%23%23g@@a", shows: "10.0.0.1"},
	{request: "GET /nacos/v1/ns/catalog/services?namespaceId=dev&withInstances=true&pageNo=1&pageSize=9", shows: mark},
	{request: "GET /nacos/v1/ns/catalog/service?namespaceId=dev&groupName=g&serviceName=a", shows: `"name":"a"`},
	{request: "GET /nacos/v1/ns/catalog/instances?namespaceId=dev&groupName=g&serviceName=a&clusterName=DEFAULT&pageNo=1&pageSize=9", shows: mark},
	{request: "GET /nacos/v2/ns/catalog/instances?namespaceId=dev&groupName=g&serviceName=a&pageNo=1&pageSize=9", shows: mark},
	{request: "GET /nacos/v2/ns/instance/statuses/dev%23%23g@@a", shows: "10.0.0.1"},
	{request: "GET /nacos/v2/ns/client/service/publisher/list?namespaceId=dev&groupName=g&serviceName=a", shows: "10.0.0.1"},
	{request: "GET /nacos/v2/ns/client/list", shows: "data"},
	{request: "GET /nacos/v3/admin/ns/service/list?namespaceId=dev&pageNo=1&pageSize=9", shows: `"name":"a"`},
	{request: "GET /nacos/v3/admin/ns/service/subscribers?namespaceId=dev&groupName=g&serviceName=a&pageNo=1&pageSize=9", shows: "totalCount"},
	{request: "GET /nacos/prometheus", shows: mark},
	{request: "GET /nacos/prometheus/namespaceId/dev", shows: mark},

	{request: "GET /nacre/v1/configs?namespace=dev", shows: `"dataId":"a"`},
	{request: "GET /nacre/v1/configs?namespace=*", shows: `"dataId":"a"`},
	{request: "GET /nacre/v1/config?namespace=dev&group=g&dataId=a", shows: mark},
	{request: "GET /nacre/v1/search?q=" + mark, shows: mark},
	{request: "GET /nacre/v1/search?namespace=dev", shows: `"dataId":"a"`},
	{request: "GET /nacre/v1/export?namespace=dev", shows: "PK"},
	{request: "GET /nacre/v1/history?namespace=dev&group=g&dataId=a", shows: `"dataId":"a"`},
	{request: "GET /nacre/v1/history/NID", shows: mark},
	{request: "GET /nacre/v1/versions?namespace=dev&group=g&dataId=a", shows: `"revision"`},
	{request: "GET /nacre/v1/outcome?namespace=dev&group=g&dataId=a", shows: `"stage"`},
	{request: "GET /nacre/v1/deleted?namespace=dev", shows: "gone-" + mark},
	{request: "GET /nacre/v1/activity?namespace=dev", shows: "gone-" + mark},
	{request: "GET /nacre/v1/activity", shows: "gone-" + mark},
	{request: "GET /nacre/v1/deleted?namespace=*", shows: "gone-" + mark},
	{request: "GET /nacre/v1/delivery?namespace=dev&group=g&dataId=a", shows: "listeners"},
	{request: "GET /nacre/v1/delivery/clients", shows: "clients"},
	{request: "GET /nacre/v1/namespaces", shows: "namespaces"},
	{request: "GET /nacre/v1/naming/services?namespace=dev", shows: `"service":"a"`},
	{request: "GET /nacre/v1/naming/service?namespace=dev&group=g&service=a", shows: `"service":"a"`},
	{request: "GET /nacre/v1/naming/instances?namespace=dev&group=g&service=a", shows: mark},
	{request: "GET /nacre/v1/naming/instances/events?namespace=dev&group=g&service=a&ip=10.0.0.1&port=80", shows: mark},
	{request: "GET /nacre/v1/naming/overrides?namespace=dev&group=g&service=a", shows: "overrides"},
	{request: "GET /nacre/v1/naming/clients", shows: "clients"},
	{request: "GET /nacre/v1/sd/prometheus", shows: mark},

	{request: "POST /nacre/v1/imports/plan?namespace=dev", form: `{"configs":[{"group":"g","dataId":"new","md5":"x"}]}`, writes: true},
	{request: "POST /nacre/v1/imports?namespace=dev", form: `{"configs":[{"group":"g","dataId":"new","content":"x"}]}`, writes: true},
	{request: "POST /nacre/v1/changes?namespace=dev", form: `{"changes":[{"group":"g","dataId":"new","content":"x"}]}`, writes: true},
	{request: "GET /nacre/v1/changes?set=SET", shows: `"dataId":"set"`},
	{request: "POST /nacre/v1/changes/revert?set=SET", writes: true},
	{request: "GET /nacre/v1/rollback?namespace=dev&atMs=" + hourAgo, writes: true, views: true},
	{request: "POST /nacre/v1/rollback?namespace=dev&atMs=" + hourAgo, writes: true, views: true},
	{request: "POST /nacre/v1/restore?namespace=dev&group=g&dataId=a&revision=REV", writes: true},
	{request: "PATCH /nacre/v1/naming/override?namespace=dev&group=g&service=a&ip=10.0.0.1&port=80", form: `{"weight":2}`, writes: true},
	{request: "DELETE /nacre/v1/naming/override?namespace=dev&group=g&service=a&ip=10.0.0.1&port=80", writes: true},
	{request: "POST /nacre/v1/naming/drain?namespace=dev&group=g&service=a&ip=10.0.0.1&port=80", writes: true},
	{request: "DELETE /nacre/v1/naming/drain?namespace=dev&group=g&service=a&ip=10.0.0.1&port=80", writes: true},
	{request: "PUT /nacos/v1/ns/cluster", form: "namespaceId=dev&groupName=g&serviceName=a&clusterName=DEFAULT&checkPort=1&useInstancePort4Check=true&healthChecker=%7B%22type%22:%22NONE%22%7D", writes: true},
	{request: "DELETE /nacos/v1/cs/configs?delType=ids&ids=ID", writes: true},
}

func TestNamespaceUsersAreLimitedToTheirNamespace(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	ids := seedMarkedData(t, s)
	by := auth.Actor{User: "nacos"}
	for user, action := range map[string]string{"reader": auth.Read, "writer": auth.Write, "stranger": ""} {
		if err := s.Users().Accounts.AddUser(t.Context(), by, user, password, user+"s"); err != nil {
			t.Fatal(err)
		}
		if action != "" {
			if _, err := s.Users().Accounts.Permit(t.Context(), by, false, auth.Permission{Role: user + "s", Resource: "dev:*:*", Action: action}); err != nil {
				t.Fatal(err)
			}
		}
	}
	k := config.Key{Namespace: "dev", Group: "g", DataID: "a"}
	rows, err := s.Configs().Queries.History(t.Context(), k, "", 1, 9)
	if err != nil || len(rows.Items) == 0 {
		t.Fatal(rows, err)
	}
	set, err := s.Configs().ChangeSet(t.Context(), journal.Actor{}, []config.SetItem{{Publish: &config.PublishRequest{Key: config.Key{Namespace: "dev", Group: "g", DataID: "set"}, Content: []byte(mark)}}})
	if err != nil {
		t.Fatal(err)
	}
	fill := strings.NewReplacer("SET", set[0].Set, "NID", wireID(rows.Items[0].NID), "ID", ids["dev"], "REV", wireID(int64(s.Configs().Item(k).Formal.Revision)))
	for _, one := range devRequests {
		method, target, _ := strings.Cut(fill.Replace(one.request), " ")
		for _, user := range []string{"stranger", "reader", "writer"} { // writer last: it may delete what the others need
			status, body := send(t, s, loginOf(user), method, target, one.form)
			if strings.Contains(body, secret) || strings.Contains(strings.ReplaceAll(body, `"production":`, ""), "prod") {
				t.Errorf("%s shows the %s another namespace: %.300s", one.request, user, body)
			}
			refused := status == http.StatusForbidden || status == http.StatusUnauthorized
			switch {
			case user == "reader" && !one.writes:
				if status != http.StatusOK || !strings.Contains(body, one.shows) {
					t.Errorf("%s answers the reader %d %.300s", one.request, status, body)
				}
			case user == "writer" && one.writes && !one.views:
				if status != http.StatusOK {
					t.Errorf("%s answers the writer %d %.300s", one.request, status, body)
				}
			case one.writes && !refused:
				t.Errorf("%s answers the %s %d %.300s", one.request, user, status, body)
			case strings.Contains(body, mark) || strings.Contains(body, "10.0.0.1") || strings.Contains(body, `"a"`):
				t.Errorf("%s shows the %s %.300s", one.request, user, body)
			}
		}
	}
	for _, user := range []string{"reader", "writer", "dev"} {
		body := `[{"cfgId":"` + ids["prod"] + `"}]`
		if status, answer := send(t, s, loginOf(user), http.MethodPost, "/nacos/v1/cs/configs?clone=true&tenant=dev", body); status != http.StatusForbidden {
			t.Errorf("the %s clones from another namespace: %d %s", user, status, answer)
		}
	}
	// Publish the configuration again, because the last request of devRequests deleted it.
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: k, Content: []byte(mark)}); err != nil {
		t.Fatal(err)
	}
	if status, _ := requestAs(t, s, adminLogin, http.MethodPost, "/nacos/v1/console/namespaces", url.Values{"customNamespaceId": {"dev"}, "namespaceName": {"x"}}); status != http.StatusOK {
		t.Fatal(status)
	}
	own := wireID(s.Configs().Item(k).Formal.ID)
	for target, want := range map[string]int{"dev": http.StatusOK, "public": http.StatusForbidden} {
		body := `[{"cfgId":"` + own + `","dataId":"copy"},{"cfgId":"` + own + `","dataId":"copy2"}]`
		if status, answer := send(t, s, devLogin, http.MethodPost, "/nacos/v1/cs/configs?clone=true&tenant="+target, body); status != want || want == http.StatusOK && !strings.Contains(answer, `"succCount":2`) {
			t.Errorf("cloning to %s is answered with %d %s", target, status, answer)
		}
	}
	for _, target := range []string{"/nacos/v1/cs/configs?delType=ids&ids=" + ids["prod"], "/nacos/v3/admin/cs/config/batch?ids=" + ids["prod"]} {
		if status, body := send(t, s, loginOf("writer"), http.MethodDelete, target, ""); status != http.StatusForbidden {
			t.Errorf("%s is answered with %d %s", target, status, body)
		}
	}
}

func TestNamespacesAreShownToTheirUsers(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	for _, id := range []string{"dev", "prod"} {
		if status, _ := requestAs(t, s, adminLogin, http.MethodPost, "/nacos/v1/console/namespaces", url.Values{"customNamespaceId": {id}, "namespaceName": {"name of " + id}}); status != http.StatusOK {
			t.Fatal(status)
		}
	}
	by := auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(t.Context(), by, "guest", password, "guests"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Users().Accounts.Permit(t.Context(), by, false, auth.Permission{Role: "guests", Resource: "*:*:lock/*", Action: auth.ReadWrite}); err != nil { // locks don't belong to a namespace, so this user can see none
		t.Fatal(err)
	}
	for _, path := range []string{"/nacos/v1/console/namespaces", "/nacos/v2/console/namespace/list", "/nacos/v3/admin/core/namespace/list", "/nacos/v3/console/core/namespace/list", "/nacre/v1/namespaces"} {
		for login, want := range map[string][3]bool{adminLogin: {true, true, true}, devLogin: {true, false, false}, loginOf("guest"): {}} {
			status, body := requestAs(t, s, login, http.MethodGet, path, nil)
			if got := [3]bool{strings.Contains(body, "name of dev"), strings.Contains(body, "name of prod"), strings.Contains(body, "Default")}; status != http.StatusOK || got != want {
				t.Errorf("%s shows dev, prod and public as %v, want %v: %d %s", path, got, want, status, body)
			}
		}
	}
	for _, target := range []string{"/nacos/v1/console/namespaces?show=all&namespaceId=prod", "/nacos/v2/console/namespace?namespaceId=prod", "/nacos/v3/admin/core/namespace?namespaceId=prod", "/nacre/v1/namespaces/prod"} {
		if status, body := send(t, s, devLogin, http.MethodGet, target, ""); status < 400 || strings.Contains(body, "name of") {
			t.Errorf("%s is answered with %d %s", target, status, body)
		}
	}
}
