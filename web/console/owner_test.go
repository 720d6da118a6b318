package console_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

// ownerOf returns the owner of a configuration, or "" if it has none.
func (s *site) ownerOf(ns, group, dataID string) string {
	s.t.Helper()
	e := s.entry(ns, group, dataID)
	if e == nil {
		s.t.Fatalf("%s/%s/%s does not exist", ns, group, dataID)
	}
	return e.Get(config.FieldOwner)
}

func TestOwnerIsPublishedShownAndRestored(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	const group = "DEFAULT_GROUP"
	s.publish("public", group, "a.yaml", "x: 1\n", "")
	s.editAndPublish("a.yaml", "owner", `Team "A" <b>`)
	if got := s.ownerOf("public", group, "a.yaml"); got != `Team "A" <b>` {
		t.Fatalf("the owner is %q", got)
	}
	filter := regexp.MustCompile(`<a class="chip" href="([^"]+)"><span>Owner:`)
	for _, tab := range []string{"", "/clients", "/history"} {
		a := s.get("/console/config"+tab+keyQuery("a.yaml")).is(http.StatusOK, `Owner: Team "A" <b>`)
		link := filter.FindStringSubmatch(a.body)
		if link == nil {
			t.Fatalf("the owner on %q is not a link", tab)
		}
		s.get(strings.ReplaceAll(link[1], "&amp;", "&")).is(http.StatusOK, "1 of 1 configuration", "a.yaml")
	}
	before := s.storedEntry("a.yaml").Revision
	s.editAndReview("a.yaml", "owner", "").is(http.StatusOK, "Owner Removed")
	s.editAndPublish("a.yaml", "owner", "")
	if s.storedEntry("a.yaml").Owner != nil {
		t.Error("an empty field must remove the owner")
	}
	s.get("/console/config" + keyQuery("a.yaml")).is(http.StatusOK).hides("Owner:")
	s.post("/console/config/restore", keyOf(s.storedEntry("a.yaml").Key, "v", revision(before), "now", revision(s.storedEntry("a.yaml").Revision))).is(http.StatusSeeOther)
	if got := s.ownerOf("public", group, "a.yaml"); got != `Team "A" <b>` {
		t.Errorf("the restored owner is %q", got)
	}
	s.editAndReview("a.yaml", "owner", strings.Repeat("x", 129)).is(http.StatusBadRequest, "Must not exceed 128 characters")
}

func TestDeniedUsersSeeTheOwner(t *testing.T) {
	t.Parallel()
	s := teams(t)
	owner := "payments"
	s.publishAs("alice", config.PublishRequest{Key: config.Key{Namespace: "dev", Group: "shop", DataID: "app.yml"}, Content: []byte("port: 3\n"), Attributes: config.Attributes{Owner: &owner}})
	reader := s.member(t, "reader", "dev:*:*", "r")
	const ask = "Ask the owner for access: payments."
	reader.get("/console/config/edit"+shopKey).is(http.StatusOK, "Read-only", ask)
	form := fields("ns", "dev", "group", "shop", "dataId", "app.yml", "type", "yaml", "base", "1", "content", "port: 4\n")
	for _, path := range []string{"/console/config/review", "/console/config/publish"} {
		reader.post(path, form).is(http.StatusForbidden, "port: 4", "Your changes are still here", ask)
	}
}

func TestDraftKeepsOwner(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.yaml", "x: 1\n", "")
	s.editAndPublish("a.yaml", "owner", "payments")
	editor := s.get(editPath + keyQuery("a.yaml")).is(http.StatusOK)
	sent := regexp.MustCompile(`data-draft-with="([^"]*)"`).FindStringSubmatch(editor.body)
	if sent == nil || sent[1] != "desc tags app owner" {
		t.Errorf("the script saves %q with the draft", sent)
	}
	at := "/console/draft" + keyQuery("a.yaml", "base", uintText(s.storedEntry("a.yaml").Revision))
	form := url.Values{"content": {"x: 1\n"}, "type": {"text"}, "owner": {"search"}, "version": {"0"}}
	s.post(at, form).is(http.StatusOK).hides(`"version":0`)
	page := s.get(editPath+keyQuery("a.yaml")).is(http.StatusOK, "Draft saved")
	if got := page.form(reviewPath).Get("owner"); got != "search" {
		t.Errorf("the draft has the owner %q", got)
	}
	s.editAndPublish("a.yaml")
	if got := s.ownerOf("public", "DEFAULT_GROUP", "a.yaml"); got != "search" {
		t.Errorf("the published owner is %q", got)
	}
}

func TestListShowsOwnerColumnOnlyWhenUsed(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "free", "x", "")
	const header = `>Owner</th>`
	if a := s.get("/console/configs").is(http.StatusOK, "free"); strings.Contains(a.body, header) {
		t.Error("without owners, the column must be hidden")
	}
	owner := "team pay"
	s.publishAs("", config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: "owned"}, Content: []byte("x"), Attributes: config.Attributes{Owner: &owner}})
	a := s.get("/console/configs").is(http.StatusOK, "team pay")
	link := regexp.MustCompile(`href="([^"]+)" title="Filter by owner:`).FindStringSubmatch(a.body)
	if !strings.Contains(a.body, header) || link == nil {
		t.Fatal("the list has no owners that filter it")
	}
	s.get(strings.ReplaceAll(link[1], "&amp;", "&")).is(http.StatusOK, "1 of 2 configurations", "owned").hides("free")
	s.get("/console/configs?q=-owner:pay").is(http.StatusOK, "free").hides("owned")
}

func TestCopiesKeepOwner(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.namespace("test", "Test")
	owner, other := "payments", "search"
	s.publishAs("", config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: "a"}, Content: []byte("x"), Attributes: config.Attributes{Owner: &owner}})
	form := url.Values{"ns": {"public"}, "row": {rowOf("public", "g", "a")}, "target": {"dev"}}
	s.preview("/console/configs/clone", form)
	s.follow(s.post("/console/configs/clone", form)).is(http.StatusOK)
	if got := s.ownerOf("dev", "g", "a"); got != owner {
		t.Errorf("the owner of the clone is %q", got)
	}

	file := []byte(s.get("/console/transfer/export?ns=public").is(http.StatusOK).body)
	s.follow(s.post("/console/transfer/confirm", importForm(s.follow(s.upload("test", file)).is(http.StatusOK, "New 1")))).is(http.StatusOK)
	if got := s.ownerOf("test", "g", "a"); got != owner {
		t.Errorf("the imported owner is %q", got)
	}
	s.publishAs("", config.PublishRequest{Key: config.Key{Namespace: "test", Group: "g", DataID: "a"}, Content: []byte("y"), Attributes: config.Attributes{Owner: &other}})
	without := zipOf(t, [2]string{"g/a", "z"}, [2]string{".metadata.yml", "metadata:\n- dataId: a\n  group: g\n  type: text\n"})
	review := importFormAllRows(s.follow(s.upload("test", without)).is(http.StatusOK))
	s.follow(s.post("/console/transfer/confirm", review)).is(http.StatusOK)
	if e := s.entry("test", "g", "a"); string(e.Content) != "z" || e.Get(config.FieldOwner) != other {
		t.Errorf("an import without owners leaves %q with %q", e.Content, e.Get(config.FieldOwner))
	}
}

func TestServiceOwnerIsEditedShownAndSearchable(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80)
	s.register("stock", "10.0.0.2", 80)
	hasOwnerColumn := func() bool {
		list := s.get("/console/services").is(http.StatusOK, "orders").body
		return strings.Contains(text(first(regexp.MustCompile(`(?s)<thead>(.*?)</thead>`), list)), "Owner")
	}
	if hasOwnerColumn() {
		t.Error("the list has a column without owners")
	}
	settings := pageOf("/console/service/settings", serviceParams(ordersKey))
	save := func(owner, metadata string) answer {
		t.Helper()
		return s.post("/console/service/settings", s.get(settings).form("/console/service/settings#problem", "owner", owner, "metadata", metadata))
	}
	save("Team pay", `{"zone":"a"}`).is(http.StatusSeeOther)
	if !hasOwnerColumn() {
		t.Error("the list has no owner column")
	}
	if m := s.Naming().State().Service(ordersKey).Metadata.Map(); len(m) != 2 || m["owner"] != "Team pay" || m["zone"] != "a" {
		t.Errorf("the metadata is %v", m)
	}
	if f := s.get(settings).form("/console/service/settings#problem"); f.Get("owner") != "Team pay" || strings.Contains(f.Get("metadata"), "owner") {
		t.Errorf("the form has %v", f)
	}
	save("search", `{"owner":"billing"}`).is(http.StatusBadRequest, "The metadata has another owner: billing")
	save("", `{"owner":"Team pay"}`).is(http.StatusSeeOther)

	link := regexp.MustCompile(`<a class="chip" href="([^"]+)"><span>Owner:`).FindStringSubmatch(s.get(pageOf("/console/service", serviceParams(ordersKey))).is(http.StatusOK, "Owner: Team pay").body)
	if link == nil {
		t.Fatal("the owner is not a link")
	}
	s.get(strings.ReplaceAll(link[1], "&amp;", "&")).is(http.StatusOK, "orders 1/1", "Team pay").hides("stock")
	if a := s.get("/console/services?owner=pay").is(http.StatusOK, "orders 1/1", "All owners Team pay").hides("stock"); !strings.Contains(a.body, `<option value="pay" selected`) {
		t.Error("the filter doesn't show the chosen owner")
	}
	s.get(pageOf("/console/instance", serviceParams(ordersKey, "ip", "10.0.0.1", "port", "80", "cluster", "DEFAULT"))).is(http.StatusOK, "Owner Team pay")
	for search, found := range map[string]bool{
		"owner:PAY": true, "ord owner:pay": true, `owner:"team p`: true, "owner:pay 10.0.0.1": true, "owner:": true,
		"owner:search": false, "stock owner:pay": false, "owner:pay 10.0.0.2": false,
	} {
		a := s.get("/console/services?" + url.Values{"text": {search}}.Encode()).is(http.StatusOK)
		if strings.Contains(text(a.body), "orders 1/1") != found {
			t.Errorf("%q finds the service: %t, want %t", search, !found, found)
		}
	}
	save("", "").is(http.StatusSeeOther)
	if m := s.Naming().State().Service(ordersKey).Metadata; len(m) != 0 {
		t.Errorf("an empty field leaves %v", m)
	}
}

func TestSearchFindsApplicationsByTheOwnerOfTheirFiles(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for app, owner := range map[string]string{"orders": "Checkout", "stock": "logistics"} {
		k := config.Key{Namespace: "public", Group: "g", DataID: app + ".yml"}
		s.publishAs("", config.PublishRequest{Key: k, Content: []byte("a: 1"), Attributes: config.Attributes{AppName: app, Owner: &owner}})
	}
	s.get("/console/applications?text=owner:checkout").is(http.StatusOK, "orders").hides("stock")
	s.get("/console/applications?text=sto+owner:checkout").is(http.StatusOK, "No matching applications")
}
