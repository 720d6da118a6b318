package console_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestCreateUpdateAndDeleteNamespace(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	form := func(id, name, desc string) url.Values { return url.Values{"id": {id}, "name": {name}, "desc": {desc}} }
	s.follow(s.post("/console/settings/namespaces", form("dev", " Development ", "for <b>us</b>"))).is(200, "Development", "dev", "for <b>us</b>")
	for name, tc := range map[string]struct {
		form   url.Values
		status int
		says   string
	}{
		"an id with a space":        {form("a b", "x", ""), 400, "Enter up to 64 letters"},
		"an id that is taken":       {form("dev", "kept name", ""), 409, "This ID is already in use"},
		"the id of the default one": {form("public", "x", ""), 409, "This ID is already in use"},
		"a name with a sign":        {form("x", "50%", ""), 400, "Enter 1 to 256 characters"},
		"no name":                   {form("x", " ", ""), 400, "Enter 1 to 256 characters"},
		"a long description":        {form("x", "x", strings.Repeat("é", 257)), 400, "Must not exceed 256 characters"},
	} {
		t.Run("refuses "+name, func(t *testing.T) {
			a := s.post("/console/settings/namespaces", tc.form).is(tc.status, tc.says)
			if !strings.Contains(a.body, `value="`+tc.form.Get("name")+`"`) {
				t.Error("what was typed is gone")
			}
		})
	}
	s.follow(s.post("/console/settings/namespaces", form("", "Without an id", ""))).is(200, "Without an id")
	s.post("/console/settings/namespaces", fields("name", " books ", "do", "config")).to("/console/config/new?ns=books")
	s.post("/console/settings/namespaces", form("", "books", "")).is(409, "This ID is already in use")
	s.get("/console/settings/namespaces/edit?id=dev").is(200)
	s.get("/console/settings/namespaces/edit?id=nobody").is(404)
	s.post("/console/settings/namespaces/edit", form("nobody", "x", "")).is(404)
	s.saveSettings("dev", "name", "a#b").is(400, "Enter 1 to 256")
	incomplete := s.post("/console/settings/namespaces/edit", form("dev", "Dev 3", ""), "Accept-Language", "zh-CN").
		is(400, "表单不完整", "请刷新页面后重试")
	if !strings.Contains(incomplete.body, `value="Dev 3"`) {
		t.Error("after a form without its condition, the page lacks the typed name Dev 3")
	}
	s.follow(s.saveSettings("dev", "name", "Dev 2", "desc", "")).is(200, "Dev 2").hides("Development")
	s.publish("dev", "g", "a", "x", "")
	s.get("/console/settings/namespaces/edit?id=dev").is(200, "This namespace still has 1 configuration")
	s.post("/console/settings/namespaces/remove", url.Values{"id": {"dev"}}).is(409, "Dev 2: This namespace still has 1 configuration")
	s.post("/console/settings/namespaces/remove", fields("id", "public", "preview", "any")).is(404)
	s.post("/console/settings/namespaces/remove", fields("id", "nobody", "preview", "any")).is(404)
}

func TestNamespaceWithServicesCannotBeDeleted(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.register("orders", "10.0.0.1", 80, "namespaceId", "dev")
	const held = "This namespace still has 1 service with 1 instance."
	s.get("/console/settings/namespaces/edit?id=dev").is(200, held).hides("Delete Development?")
	s.post("/console/settings/namespaces/remove", url.Values{"id": {"dev"}}).is(409, "Development: "+held)
}

func TestDeletingProductionNamespaceRequiresConfirmation(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("p1", "prod, Frankfurt")
	s.post("/console/settings/namespaces/remove", url.Values{"id": {"p1"}, "typed": {"prod"}}).is(400, "Type prod, Frankfurt to confirm")
	s.get("/console/settings/namespaces").is(200, "prod, Frankfurt", "PROD")
	removed := s.submit("/console/settings/namespaces/edit?id=p1", "/console/settings/namespaces/remove", "typed", "prod, Frankfurt")
	s.follow(removed).is(200).hides("PROD")
}

func TestNamespacesArePaginatedAndFiltered(t *testing.T) {
	t.Parallel()
	race.SkipSequential(t)
	s := signedIn(t)
	for i := range 205 {
		s.namespace(fmt.Sprintf("team-%03d", i), fmt.Sprintf("Team %03d 团队", i))
	}
	for query, want := range map[string]struct {
		rows int
		says string
	}{
		"":               {100, "1–100 of 206"},
		"?page=3":        {6, "201–206 of 206"},
		"?page=9":        {6, "201–206 of 206"},
		"?q=TEAM+20":     {5, "1–5 of 5"},
		"?q=team-10":     {10, "1–10 of 10"},
		"?q=nothing":     {0, "No matching namespaces"},
		"?q=团队&page=2":   {100, "101–200 of 205"},
		"?q=public&page": {1, "1–1 of 1"},
	} {
		a := s.get("/console/settings/namespaces"+query).is(200, want.says)
		if n := strings.Count(a.body, `<th scope="row">`); n != want.rows {
			t.Errorf("%q: %d rows, want %d", query, n, want.rows)
		}
	}
}

func TestNamespaceLimitIsReported(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(func(set *settings.Settings) { set.MaxNamespaces = 1 }))
	s.namespace("one", "one")
	s.post("/console/settings/namespaces", url.Values{"id": {"two"}, "name": {"two"}}).is(429, "Raise the setting max-namespaces")
}

func TestNamespaceIsAcceptedByName(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("a1", "staging")
	s.publish("a1", "g", "app.yaml", "a: 1", "")
	s.get("/console/configs?ns=staging").is(200, "app.yaml")
	if a := s.get("/console/configs?ns=stagin"); !strings.Contains(a.body, "Namespace stagin not found. Did you mean staging (ID a1)?") {
		t.Error("the page has no warning about the unknown namespace")
	}
	s.namespace("a2", "staging")
	s.get("/console/configs?ns=staging").is(400, "a1, a2")
}

func TestNamespacesShowStagesCountsAndWriters(t *testing.T) {
	t.Parallel()
	s, reader, writer, shop := members(t)
	s.post("/console/settings/namespaces", fields("id", "a1", "name", "Production")).is(303)
	s.publish("dev", "shop", "shared.txt", "x", "ann")
	s.publish("dev", "vault", "shared.txt", "x", "ann")
	s.connectListener(delivery.Client{ID: "c1", IP: "127.0.0.2", App: "cart"}).listen(config.Key{Namespace: "dev", Group: "shop", DataID: "shared.txt"}, "x")
	s.connection("c2", naming.Key{Namespace: "dev", Group: "g", Name: "orders"}, "127.0.0.3")

	const path = "/console/settings/namespaces"
	s.get(path).is(200, "4 namespaces. Administrators can write to all of them. Stage order: Development → Production.",
		"Development dev 2 2 Configurations: shop (partly) writer Services: writer"+
			" Production PROD a1 Development 0 0 public")
	for user, row := range map[*browser]string{reader: "2 2 You can only view", writer: "2 2 You", shop: "1 1 Configurations: You (partly)"} {
		user.get(path).is(200, "1 namespace.", "Development dev "+row).wantNoMention("Production", "Administrators", "New namespace", "/settings/users")
	}
}

func TestNamespaceNamedLikeAnotherIDIsToldApart(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("a1", "dev")
	s.publish("a1", "g", "shop.yml", "a: 1", "ann")
	s.connectListener(delivery.Client{ID: "c1", IP: "127.0.0.2", App: "shop"}).listen(config.Key{Namespace: "dev", Group: "g", DataID: "shop.yml"}, "")
	s.get("/console/application?name=shop&all=1").is(200, "does not exist in the namespace with the ID dev, but g / shop.yml exists in dev (ID a1).")
}

// Each namespace has one combination of the things that can give an application a row.
func TestNamespacesCountTheRowsOfTheirLists(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.clock.stop()
	causes := []func(ns, network string){
		func(ns, _ string) {
			k := config.Key{Namespace: ns, Group: "g", DataID: "named.txt"}
			s.publishAs("ann", config.PublishRequest{Key: k, Content: []byte("x"), Attributes: config.Attributes{AppName: "cart"}})
		},
		func(ns, network string) {
			s.publish(ns, "g", "used.txt", "x", "ann")
			s.connectListener(delivery.Client{ID: ns, IP: network + "1", App: "cart"}).listen(config.Key{Namespace: ns, Group: "g", DataID: "used.txt"}, "x")
		},
		func(ns, network string) {
			s.connection(ns+"-provider", naming.Key{Namespace: ns, Group: "g", Name: "cart"}, network+"2")
		},
		func(ns, _ string) {
			for _, group := range []string{"a", "b"} {
				s.post("/console/services/new", serviceParams(naming.Key{Namespace: ns, Group: group, Name: "cart"}, "kind", "persistent")).is(303)
			}
		},
	}
	for n := range 1 << len(causes) {
		ns := fmt.Sprint("team", n)
		s.namespace(ns, ns)
		for i, cause := range causes {
			if n>>i&1 == 1 {
				cause(ns, fmt.Sprintf("127.0.%d.", n))
			}
		}
	}
	counts := s.get("/console/settings/namespaces").is(200).body
	for n := range 1 << len(causes) {
		list := fmt.Sprint("/console/applications?ns=team", n)
		rows := strings.Count(s.get(list).is(200).body, `<th scope="row"`)
		if !strings.Contains(counts, fmt.Sprintf(`href="%s"><bdi>%d<`, list, rows)) {
			t.Errorf("%s has %d rows, but the namespace has another count", list, rows)
		}
	}
}
