package console_test

import (
	"fmt"
	"maps"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// withTeams starts a server with configurations in the namespaces dev and prod, and signs the administrator in. It
// also returns a function that signs in a user who has a single permission.
func withTeams(t *testing.T) (*site, func(resource, action string) *browser) {
	t.Helper()
	s := signedIn(t, servertest.With(withAuth))
	for _, ns := range []string{"dev", "prod"} {
		s.post("/console/settings/namespaces", fields("id", ns, "name", ns+"-name")).is(303)
		for _, id := range []string{"shop/orders", "shop/stock", "pay/cards"} {
			group, dataID, _ := strings.Cut(id, "/")
			s.publish(ns, group, dataID, "v: 1", "alice")
		}
	}
	s.post("/console/settings/namespaces", fields("id", "secret", "name", "secret-name")).is(303)
	n := 0
	return s, func(resource, action string) *browser {
		t.Helper()
		n++
		name := strings.Repeat("u", n)
		s.post("/console/settings/users", fields("name", name, "password", password, "role", name)).is(303)
		s.post("/console/settings/users/permit", fields("role", name, "resource", resource, "action", action)).is(303)
		b := s.newBrowser(t)
		b.tryLogin(name, password).is(303)
		b.csrf = b.get("/console/account").csrfToken()
		return b
	}
}

func selection(ids ...string) url.Values {
	form := url.Values{"ns": {"dev"}}
	for _, id := range ids {
		group, dataID, _ := strings.Cut(id, "/")
		form.Add("row", rowOf("dev", group, dataID))
	}
	return form
}

func TestReadersSeeTheirNamespaceWithoutButtons(t *testing.T) {
	t.Parallel()
	s, user := withTeams(t)
	s.deleteConfig(fields("ns", "dev", "group", "pay", "dataId", "cards")).is(303)
	reader := user("dev:*:*", "r")
	reader.get("/console/configs").is(200, "2 configurations", "orders", "Export ZIP").hides("New configuration", "Delete ", "Tags…", "Copy…")
	reader.get("/console/configs?all=1&q=v").is(200, "2 matches in 2 configurations", "dev-name").hides("prod-name", "cards")
	reader.get("/console/configs?ns=prod").is(403, "can't view this page").hides("orders")
	reader.get("/console/configs?deleted=1&ns=dev").is(200, "cards").hides("Restore")
	reader.get("/console/configs?deleted=1&ns=prod").is(403)
	reader.get("/console/transfer").is(200, "Export ZIP").hides("Preview import")
	reader.get("/console/transfer/export?ns=prod").is(403)
	reader.get("/console/settings/namespaces").is(200, "dev-name").hides("prod-name", "secret-name", "Create namespace", "Edit", "Delete")
	if find := reader.get("/console/find?q=orders").is(200).body; strings.Count(find, "dataId=orders") != 1 || strings.Contains(find, "prod") {
		t.Errorf("the palette finds %s", find)
	}
	if find := reader.get("/console/find?q=name").is(200).body; !strings.Contains(find, "dev-name") || strings.Contains(find, "prod-name") || strings.Contains(find, "ns=prod") {
		t.Errorf("the palette finds %s", find)
	}

	for _, path := range []string{"/console/configs/delete", "/console/configs/tag"} {
		reader.post(path, selection("shop/orders")).is(403, "may not change")
	}
	clone := selection("shop/orders")
	clone.Set("target", "prod")
	reader.post("/console/configs/clone", clone).is(403, "may not change")
	reader.upload("dev", zipOf(t, [2]string{"g/a", "x"})).is(403, "may not change")
	reader.post("/console/undo", fields("ns", "dev", "group", "pay", "dataId", "cards")).is(403)
	reader.post("/console/settings/namespaces", fields("id", "x", "name", "x")).is(403)
	reader.get("/console/settings/namespaces/edit?id=dev").is(403)
	reader.post("/console/settings/namespaces/remove", fields("id", "secret")).is(403)
}

func TestWritersChangeTheirNamespace(t *testing.T) {
	t.Parallel()
	s, user := withTeams(t)
	writer := user("dev:*:*", "rw")
	writer.get("/console/configs?ns=dev").is(200, "3 configurations", "New configuration", "Delete", "Tags…", "Copy…")
	tags := selection("shop/orders", "pay/cards")
	tags.Set("add", "core")
	writer.preview("/console/configs/tag", tags)
	writer.follow(writer.post("/console/configs/tag", tags)).is(200, "cards pay core", "orders shop core")
	cards := selection("pay/cards")
	cards.Set("listed", writer.get("/console/configs?ns=dev").hiddenValue("listed"))
	writer.follow(writer.post("/console/configs/delete", cards)).is(200, "2 configurations")
	writer.get("/console/configs?deleted=1&ns=dev").is(200, "cards", "Restore")
	file := zipOf(t, [2]string{"shop/new", "x"})
	writer.follow(writer.post("/console/transfer/confirm", importForm(writer.follow(writer.upload("dev", file))))).is(200, "Imported 1")
	writer.upload("prod", file).is(403)
	if s.entry("prod", "shop", "new") != nil {
		t.Error("imported to a namespace of others")
	}
}

func TestListFollowsPermissionsForDataIDs(t *testing.T) {
	t.Parallel()
	_, user := withTeams(t)
	for _, pattern := range []string{"dev:*:config/ord*", "dev:*:config/*ers", "dev:shop:config/orders"} {
		reader := user(pattern, "r")
		reader.get("/console/configs").is(200, "1 configuration", "orders").hides("stock").hides("cards")
		reader.get("/console/configs?q=v").is(200, "1 match in 1 configuration")
		reader.get("/console/configs?q=group:shop").is(200, "1 of 1 configuration")
	}
}

func TestListCapsCountForPerNamePermissions(t *testing.T) {
	t.Parallel()
	if race.Enabled(t) {
		t.Skip("too many pages or rows for the race detector")
	}
	s, user := withTeams(t)
	var publishers sync.WaitGroup
	for p := range 110 {
		publishers.Go(func() {
			for i := range 100 {
				s.publish("dev", "many", fmt.Sprintf("app-%d-%d.yml", p, i), "x", "alice")
			}
		})
	}
	publishers.Wait()
	user("dev:*:config/app-*", "r").get("/console/configs").is(200, "11,000 configurations")
	bySuffix := user("dev:*:config/*.yml", "r")
	bySuffix.get("/console/configs").is(200, "+ configurations", "app-0-0.yml").hides("orders")
	bySuffix.get("/console/configs?q=app-7-42.").is(200, "1 of 10,", "+ configurations")
}

func TestOpeningDeleteDialogDeletesNothing(t *testing.T) {
	t.Parallel()
	s, user := withTeams(t)
	shop := user("dev:shop:config/*", "rw")
	ask := func(ids ...string) url.Values {
		form := selection(ids...)
		form.Set("dialog", "1")
		return form
	}
	shop.post("/console/configs/delete", ask("shop/orders")).is(204)
	shop.post("/console/configs/delete", ask("shop/orders", "shop/stock", "pay/cards")).
		is(200, "Delete 2 configurations?", "orders · shop · dev-name · 0 clients", "1 of the selected configurations excluded").hides("cards")
	if s.entry("dev", "shop", "orders") == nil || s.entry("dev", "shop", "stock") == nil {
		t.Error("a configuration was deleted")
	}
}

func TestGroupUsersAreLimitedToTheirGroup(t *testing.T) {
	t.Parallel()
	s, user := withTeams(t)
	shop := user("dev:shop:config/*", "rw")
	shop.get("/console/configs").is(200, "2 configurations", "orders", "stock", "New configuration").hides("cards")
	shop.get("/console/configs?q=v").is(200, "2 matches in 2 configurations")
	if row := shop.get("/console/settings/namespaces").is(200, "dev-name").hides("prod-name"); !strings.Contains(text(row.body), "dev-name dev 2 ") {
		t.Errorf("the namespace has a wrong number of configurations: %s", text(row.body))
	}

	// Configurations that the user may not change are left out.
	mixed := selection("shop/orders", "pay/cards")
	shop.post("/console/configs/delete", mixed).is(200, "Delete this configuration?", "orders", "1 of the selected configurations excluded").hides("cards")
	if s.entry("dev", "shop", "orders") == nil {
		t.Fatal("deleted without a confirmation")
	}
	if exported := shop.post("/console/configs/export", mixed).is(200).body; strings.Contains(exported, "cards") {
		t.Error("exported a configuration that the user may not read")
	}
	shop.post("/console/configs/delete", selection("pay/cards")).is(403)

	file := zipOf(t, [2]string{"shop/new", "x"}, [2]string{"pay/cards", "x"})
	form := importForm(shop.follow(shop.upload("dev", file)).is(200, "No permission 1"))
	forged := maps.Clone(form) // the review has no checkbox for this file
	forged.Add("take", review.Token(config.Key{Namespace: "dev", Group: "pay", DataID: "cards"}, 0))
	shop.post("/console/transfer/confirm", forged).is(409)
	shop.follow(shop.post("/console/transfer/confirm", form)).is(200, "Imported 1", "Failed", "cards")
	if got := s.entry("dev", "pay", "cards"); string(got.Content) != "v: 1" {
		t.Errorf("the import changed it to %s", got.Content)
	}
}
