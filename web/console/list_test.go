package console_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

var rowField = regexp.MustCompile(`name="row" value="([^"]+)"`)

func (s *site) describe(ns, group, dataID, content, kind, desc string, tags ...string) {
	s.t.Helper()
	s.publishAs("", config.PublishRequest{
		Key: config.Key{Namespace: ns, Group: group, DataID: dataID}, Content: []byte(content), Attributes: config.Attributes{Type: kind, Desc: &desc, Tags: tags},
	})
}

func rowOf(ns, group, dataID string) string {
	return url.Values{"ns": {ns}, "group": {group}, "dataId": {dataID}}.Encode()
}

func TestListSearchesNameContentKeyAndAttributes(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.describe("public", "orders", "order.yaml", "spring:\n  redis:\n    host: cache-1\n", "yaml", "Where orders are", "core")
	s.describe("public", "orders", "pay.properties", "pay.timeout=30\n", "properties", "", "core", "money")
	s.describe("dev", "orders", "order.yaml", "spring:\n  redis:\n    host: 缓存\n", "yaml", "")
	for name, tc := range map[string]struct {
		query  string
		status int
		shows  []string
		hides  []string
	}{
		"all of a namespace":               {"", 200, []string{"order.yaml", "pay.properties", "2 configurations", "Where orders are"}, []string{"Development"}},
		"a part of a name, in any case":    {"q=ORDER.Y", 200, []string{"order.yaml", "1 of 2"}, []string{"pay.properties"}},
		"a part of a content":              {"q=cache-1", 200, []string{"line 3", "spring.redis. host", "cache-1"}, []string{"pay.properties"}},
		"a key's path":                     {"q=spring.redis.host", 200, []string{"line 3", "spring.redis. host"}, []string{"pay.properties"}},
		"a description":                    {"q=Where", 200, []string{"description", "order.yaml"}, []string{"pay.properties"}},
		"Chinese letters":                  {"q=缓存&all=1", 200, []string{"order.yaml", "Development", "line 3"}, nil},
		"operators":                        {"q=tag:money+type:properties", 200, []string{"pay.properties"}, []string{"order.yaml"}},
		"a key with its value":             {"q=key:pay.timeout+value:30", 200, []string{"pay.properties", "line 1"}, []string{"order.yaml"}},
		"all namespaces":                   {"q=order.yaml&all=1", 200, []string{"2 of 3 configurations", "Development"}, nil},
		"a namespace by its name":          {"q=ns:development&all=1", 200, []string{"1 of 3"}, nil},
		"nothing, and says where it looks": {"q=zzz", 200, []string{"No matches", "namespace public", "Search all namespaces", "Show all in public"}, nil},
		"no more than there are pages":     {"page=99", 200, []string{"1–2 of 2"}, nil},
		"what is wrong with a search":      {"q=grup:x", 400, []string{"did you mean group:?"}, []string{"order.yaml"}},
	} {
		t.Run(name, func(t *testing.T) { s.get("/console/configs?"+tc.query).is(tc.status, tc.shows...).hides(tc.hides...) })
	}
	if a := s.get("/console/configs?q=cache-1"); !strings.Contains(a.body, "<mark>cache-1</mark>") || !strings.Contains(a.body, `#l3"`) {
		t.Error("what was found is not marked, or does not lead to its line")
	}
}

func TestListShows100RowsPerPage(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for i := range 205 {
		s.publish("public", "g", fmt.Sprintf("c%03d", i), "x", "")
	}
	a := s.get("/console/configs").is(200, "c000", "c099", "1–100 of 205").hides("c100")
	if n := len(rowField.FindAllString(a.body, -1)); n != 100 {
		t.Errorf("%d rows", n)
	}
	next := first(regexp.MustCompile(`rel="next" href="([^"]+)"`), a.body)
	s.get(next).is(200, "c100", "c199", "101–200 of 205").hides("c099", "c200")
	s.get("/console/configs?page=3&q=c2").is(200, "1–5 of 5", "c204")
}

func TestLiveSearchUpdatesPageURL(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	a := s.get("/console/configs?ns=public&q=a+b&all=1", "HX-Request", "true").is(200, "No matches").hides("Overview")
	if got := a.Header.Get("HX-Replace-Url"); got != "/console/configs?all=1&ns=public&q=a+b" {
		t.Error(got)
	}
	s.get("/console/configs?ns=public&q=group:", "HX-Request", "true").is(200, "group:")
}

func TestListHidesEmptyColumns(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.describe("public", "g", "a", "x", "yaml", "a description")
	s.get("/console/configs").is(200, "a description", "just now")
	headings := func(want string) {
		t.Helper()
		if got := strings.TrimSpace(text(first(regexp.MustCompile(`(?s)<thead>(.*?)</thead>`), s.get("/console/configs").body))); got != want {
			t.Errorf("the columns are %q, want %q", got, want)
		}
	}
	headings("Data ID Description Modified")
	s.describe("public", "other", "b", "x", "text", "")
	headings("Data ID Group Type Description Modified")
}

func TestPendingAndKeysAreHiddenUntilUsed(t *testing.T) {
	t.Parallel()
	s := stagedSite(t)
	s.publish("public", "g", "plain.txt", "hello", "bob")
	s.get("/console/configs?ns=public").is(200, "Compare namespaces").hides("Configurations Pending")
	s.get("/console/configs?ns=prod").is(200, "Configurations Pending").hides("Compare namespaces")
	s.get("/console/config?"+rowOf("public", "g", "plain.txt")).is(200, "Published by bob just now. No clients", "Content Clients History")
	s.get("/console/config?"+rowOf("prod", "g", "order.yml")).is(200, "Content Keys Clients History")
}

func TestEmptyNamespaceShowsFirstSteps(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.get("/console/configs?ns=dev").is(200, "No configurations in Development", "curl -X POST '"+s.URL+"/nacos/v1/cs/configs'", "tenant=dev&", "Connect application", "Import ZIP")
}

func TestListEscapesUserInput(t *testing.T) {
	t.Parallel()
	const evil = `"'><img src=x onerror=alert(1)><script>alert(1)</script>`
	s := signedIn(t)
	s.namespace("dev", evil)
	s.describe("dev", "g", "a", evil+"\n", "text", evil, "<b>t</b>")
	row := "ns=dev&group=g&dataId=a"
	for _, path := range []string{
		"/console/configs?ns=dev", "/console/configs?all=1&q=" + url.QueryEscape("onerror"), "/console/configs?ns=dev&q=" + url.QueryEscape(`"`+strings.ReplaceAll(evil, `"`, `\"`)+`"`),
		"/console/configs?q=" + url.QueryEscape("group:"+evil), "/console/config?" + row, "/console/config/snippets?" + row, "/console/config?ns=dev&group=g&dataId=absent",
	} {
		a := s.get(path)
		if strings.Contains(a.body, "<img src=x") || strings.Contains(a.body, "<script>alert") || strings.Contains(a.body, "<b>t</b>") {
			t.Errorf("%s has it as markup", path)
		}
	}
}

func TestBulkDeleteRequiresTypedCount(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, name := range []string{"a", "b", "c"} {
		s.publish("public", "g", name, "x", "")
	}
	rows := url.Values{"row": {rowOf("public", "g", "a"), rowOf("public", "g", "b")}, "ns": {"public"}, "back": {"/console/configs?ns=public&q=group%3Ag"}}
	rows.Set("listed", s.get("/console/configs").hiddenValue("listed"))
	a := s.post("/console/configs/delete", rows).is(200, "Delete 2 configurations?", "Type 2 to confirm")
	if n := len(rowField.FindAllString(a.body, -1)); n != 2 {
		t.Errorf("%d rows are asked about", n)
	}
	rows.Set("typed", "3")
	s.post("/console/configs/delete", rows).is(400, "Type 2 to confirm. Nothing was changed.")
	rows.Set("typed", "2")
	a = s.follow(s.post("/console/configs/delete", rows).to("/console/configs?ns=public&q=group%3Ag")).is(200, "1 of 1")
	if got := rowField.FindAllStringSubmatch(a.body, -1); len(got) != 1 || !strings.Contains(got[0][1], "dataId=c") {
		t.Errorf("left are %v", got)
	}
	s.follow(s.post("/console/configs/delete", rows)).is(200)
	s.follow(s.post("/console/configs/delete", url.Values{"ns": {"public"}})).is(200)
	s.post("/console/configs/delete", url.Values{"row": {"nonsense"}}).is(400)
	s.get("/console/configs/delete").to("/console/configs?ns=public")
}

func TestDeleteCanBeUndone(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.describe("public", "g", "a", "held\n", "yaml", "kept")
	key := url.Values{"ns": {"public"}, "group": {"g"}, "dataId": {"a"}}
	page := s.follow(s.deleteConfig(key)).is(200, "No configurations in public")
	undo := url.Values{}
	for _, name := range []string{"ns", "group", "dataId", "revision"} {
		undo.Set(name, first(regexp.MustCompile(`name="`+name+`" value="([^"]*)"`), page.body[strings.Index(page.body, `id="toasts"`):]))
	}
	if undo.Get("revision") == "" {
		t.Fatal("the page offers no undo")
	}
	s.get("/console/config?"+key.Encode()).is(404, "Configuration not found", "Create configuration", "View history")
	s.follow(s.post("/console/undo", undo)).is(200, "held", "kept")
	review := s.reviewDeletion(key)
	row := fields("row", rowOf("public", "g", "a"), "ns", "public")
	s.post("/console/configs/delete", row).is(400, "The form is incomplete")
	row.Set("listed", s.get("/console/configs").hiddenValue("listed"))
	if h := s.follow(s.post("/console/configs/delete", row)); !strings.Contains(h.body, "data-undo") {
		t.Error("one row is not undone as one page is")
	}
	s.confirmDeletion(review).is(409)
}

func TestDeletionIsRefusedAfterNewCanary(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.publish("public", "g", "a", "for all", "")
	review := s.reviewDeletion(keyOf(k))
	beta := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.1")}
	s.publishAs("", config.PublishRequest{Key: k, Content: []byte("for some"), Gray: beta})
	s.confirmDeletion(s.confirmDeletion(review).is(409, "beta")).is(303)
}

func TestDeleteInProductionRequiresConfirmation(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("p1", "Production")
	s.publish("p1", "g", "a", "x", "")
	key := url.Values{"ns": {"p1"}, "group": {"g"}, "dataId": {"a"}}
	s.reviewDeletion(key).is(200, "Type Production to confirm")
	s.deleteConfig(key).is(200, "Type Production to confirm")
	s.deleteConfig(key, "typed", "p1").is(400, "Type Production", "Nothing was changed")
	row := url.Values{"row": {rowOf("p1", "g", "a")}, "ns": {"p1"}}
	s.post("/console/configs/delete", row).is(200, "Delete this configuration?", "Type Production")
	s.deleteConfig(key, "typed", "Production").is(303)
}

func TestSelectedConfigsAreExported(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.describe("public", "g", "a", "one", "yaml", "kept", "core")
	s.publish("public", "g", "b", "two", "")
	s.publish("public", "g", "c", "three", "")
	a := s.post("/console/configs/export", url.Values{"row": {rowOf("public", "g", "a"), rowOf("public", "g", "c"), rowOf("public", "g", "gone")}, "ns": {"public"}}).is(200)
	z, err := zip.NewReader(bytes.NewReader([]byte(a.body)), int64(len(a.body)))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, f := range z.File {
		names = append(names, f.Name)
	}
	if got := strings.Join(names, " "); got != "g/a g/c .metadata.yml" {
		t.Error(got)
	}
}

func TestCloneShowsPreview(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.namespace("prod", "Production")
	s.describe("public", "g", "new", "n", "yaml", "described", "core")
	s.describe("public", "g", "same", "s", "text", "")
	s.describe("public", "g", "differs", "d2", "text", "")
	s.publish("dev", "g", "same", "s", "")
	s.publish("dev", "g", "differs", "d1", "")
	form := url.Values{"ns": {"public"}, "row": {rowOf("public", "g", "new"), rowOf("public", "g", "same"), rowOf("public", "g", "differs")}}
	s.post("/console/configs/clone", form).is(200, "Copy 3 configurations", "Development", "Production")
	form.Set("target", "dev")
	s.preview("/console/configs/clone", form).is(200, "will change in Development", "New", "Unchanged", "Will be overwritten", "d1", "d2")
	if len(form["take"]) != 1 {
		t.Fatalf("ticked are %v, want only the new one", form["take"])
	}
	form["take"] = form["seen"]
	s.publish("dev", "g", "differs", "d1a", "")
	s.post("/console/configs/clone", form).is(409, "changed in the meantime")
	if got := s.entry("dev", "g", "new"); got != nil {
		t.Error("something was cloned all the same")
	}
	s.preview("/console/configs/clone", form)
	form["take"] = form["seen"]
	s.follow(s.post("/console/configs/clone", form).to("/console/configs?ns=dev")).is(200, "3 configurations", "described", "core")
	if got := s.entry("dev", "g", "differs"); got == nil || string(got.Content) != "d2" {
		t.Errorf("%+v", got)
	}
	form.Set("target", "prod")
	s.post("/console/configs/clone", form).is(409, "will be created in Production")
	s.preview("/console/configs/clone", form)
	s.post("/console/configs/clone", form).is(400, "Type Production to confirm")
}

func TestBulkTagChange(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("prod", "Production")
	s.describe("public", "g", "a", "one\n", "yaml", "kept", "core", "old")
	s.describe("public", "g", "b", "two\n", "yaml", "")
	s.describe("prod", "g", "c", "three\n", "yaml", "")
	rows := url.Values{"ns": {"public"}, "row": {rowOf("public", "g", "a"), rowOf("public", "g", "b")}}
	s.post("/console/configs/tag", rows).is(200, "Tags of 2 configurations", "core, old")
	s.post("/console/configs/tag?refresh=1", rows).is(400, "Enter at least one tag")
	rows.Set("add", "1,2,3,4,5,6")
	s.post("/console/configs/tag", rows).is(200, "at most 5 are allowed")
	rows.Set("add", "new，core")
	rows.Set("remove", "old, absent")
	s.preview("/console/configs/tag", rows).is(200, "core, old → core, new")
	s.follow(s.post("/console/configs/tag", rows)).is(200, "2 configurations")
	a := s.entry("public", "g", "a")
	if strings.Join(a.Tags, " ") != "core new" || string(a.Content) != "one\n" || a.Type != "yaml" || *a.Desc != "kept" {
		t.Errorf("%+v", a)
	}
	if b := s.entry("public", "g", "b"); strings.Join(b.Tags, " ") != "new core" && strings.Join(b.Tags, " ") != "core new" {
		t.Errorf("%+v", b.Tags)
	}
	before := s.Configs().Revision()
	s.preview("/console/configs/tag", rows).is(200, "already have these tags")
	if s.Configs().Revision() != before {
		t.Error("tags that were there were published again")
	}
	rows.Set("row", rowOf("prod", "g", "c"))
	s.preview("/console/configs/tag", rows)
	s.post("/console/configs/tag", rows).is(303)
	s.publish("prod", "g", "d", "four", "")
	rows.Set("add", "more")
	rows.Add("row", rowOf("prod", "g", "d"))
	s.preview("/console/configs/tag", rows)
	s.post("/console/configs/tag", rows).is(400, "Type Production")
}

func (s *site) entry(ns, group, dataID string) *config.Entry {
	if it := s.Configs().Item(config.Key{Namespace: ns, Group: group, DataID: dataID}); it != nil {
		return it.Formal
	}
	return nil
}

func TestPaletteFindsConfigsAndNamespaces(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.publish("dev", "orders", "order-service.yaml", "x", "")
	a := s.get("/console/find?q=ordsrv", "Accept", "application/json").is(200)
	var got struct {
		Groups []struct {
			Kind    string
			Entries []struct{ Text, Where, Href string }
		}
	}
	if err := json.Unmarshal([]byte(a.body), &got); err != nil {
		t.Fatal(err)
	}
	if len(got.Groups) == 0 || got.Groups[0].Kind != "configs" || got.Groups[0].Entries[0].Text != "order-service.yaml" || got.Groups[0].Entries[0].Where != "orders · Development" {
		t.Errorf("%+v", got)
	}
	s.get(got.Groups[0].Entries[0].Href).is(200, "order-service.yaml")
	if a := s.get("/console/find?q=develop", "Accept", "application/json"); !strings.Contains(a.body, `"namespaces"`) {
		t.Error(a.body)
	}
	s.get("/console/find?q=", "Accept", "application/json").is(200, `{"groups":[]}`)
}

// silentClient is a client that ignores notifications.
type silentClient struct{}

func (silentClient) Notify() {}

// listenWithMD5 connects a client that listens to a configuration. md5 is the MD5 of the content that the client has.
func (s *site) listenWithMD5(id, ns, group, dataID, md5 string) {
	s.t.Helper()
	session := s.Delivery().Open(delivery.Client{ID: id, Transport: delivery.GRPC, IP: "10.0.0.1", App: "shop", SDK: "test"}, silentClient{})
	atEnd(s.t, session.Close)
	if _, err := session.Listen([]delivery.Watch{{Key: config.Key{Namespace: ns, Group: group, DataID: dataID}, MD5: md5}}); err != nil {
		s.t.Fatal(err)
	}
}

func TestListShowsSubscriberSyncState(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "idle", "x", "")
	s.publish("public", "g", "fresh", "x", "")
	s.publish("public", "g", "stale", "x", "")
	s.listenWithMD5("one", "public", "g", "fresh", config.MD5([]byte("x")))
	s.listenWithMD5("two", "public", "g", "stale", config.MD5([]byte("x")))
	s.listenWithMD5("three", "public", "g", "stale", config.MD5([]byte("old")))
	s.get("/console/configs").is(200, "1/1").hides("Not checked")
	s.register("other", "127.0.0.9", 80)
	s.get("/console/configs").is(200, "idle", "No clients", "1/1 · Not checked", "1/2 received")
	s.get("/console/configs?q=listener:behind").is(200, "1 of 3", "stale")
	s.get("/console/configs?q=listener:none").is(200, "1 of 3", "idle")
	s.get("/console/config?group=g&dataId=stale").is(200, "1/2 received")
	s.post("/console/configs/delete", url.Values{"row": {rowOf("public", "g", "stale"), rowOf("public", "g", "fresh")}, "ns": {"public"}}).is(200, "fresh", "2 configurations will be deleted in public for 3 clients")
	if a := s.get("/console/find?q=three", "Accept", "application/json"); !strings.Contains(a.body, `/console/client?id=three`) {
		t.Error(a.body)
	}
}
