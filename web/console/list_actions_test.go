package console_test

import (
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

var (
	rowName  = regexp.MustCompile(`(?s)<th scope="row">.*?<bdi>(.*?)</bdi>`)
	takeable = regexp.MustCompile(`name="take" value="([^"]+)"([^>]*)>`)
)

// listedNames returns the names in the list, in its order.
func listedNames(a answer) string {
	var names []string
	for _, m := range rowName.FindAllStringSubmatch(a.body, -1) {
		names = append(names, strings.TrimSpace(m[1]))
	}
	return strings.Join(names, " ")
}

func TestListIsSortedByColumns(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.clock.stop()
	for _, c := range [][3]string{{"g1", "b", "xxx"}, {"g2", "a", "xx"}, {"g3", "c", "x"}} {
		s.publish("public", c[0], c[1], c[2], "")
		s.later(1e9)
	}
	for query, want := range map[string]string{
		"": "b a c", "sort=-group": "c a b", "sort=name": "a b c", "sort=-name": "c b a", "sort=modified": "b a c", "sort=-modified": "c a b",
		"sort=size": "c a b", "sort=-size&q=x": "b a c", "sort=nonsense": "b a c", "sort=-name&all=1": "c b a",
	} {
		if got := listedNames(s.get("/console/configs?" + query)); got != want {
			t.Errorf("%q: %s, want %s", query, got, want)
		}
	}
	a := s.get("/console/configs?sort=-modified&q=x")
	if !strings.Contains(a.body, `aria-sort="descending"><a href="/console/configs?ns=public&amp;q=x&amp;sort=modified">Modified</a>`) {
		t.Error("the heading doesn't reverse the order")
	}

	// A change of tags alone is a modification, too.
	s.later(1e9)
	s.describe("public", "g1", "b", "xxx", "text", "", "new")
	if got := listedNames(s.get("/console/configs?sort=-modified")); got != "b c a" {
		t.Errorf("after a change of tags: %s", got)
	}
}

func TestListIsFilteredWithoutOperators(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.describe("public", "orders", "a.yaml", "x: 1", "yaml", "")
	s.describe("public", "orders", "b.json", "{}", "json", "")
	s.describe("public", "pay", "c.yaml", "x: 2", "yaml", "")
	s.describe("dev", "orders", "d.yaml", "x: 3", "yaml", "")
	page := s.get("/console/configs").is(200, "3 configurations")
	for _, want := range []string{`<option value="orders"></option>`, `<option value="pay"></option>`, `<option value="toml">`} {
		if !strings.Contains(page.body, want) {
			t.Errorf("the page doesn't have %s", want)
		}
	}
	for query, want := range map[string]string{
		"group=orders": "a.yaml b.json", "type=yaml": "a.yaml c.yaml", "group=orders&type=yaml": "a.yaml", "group=orders&all=1&type=yaml": "d.yaml a.yaml", "group=orders&q=x": "a.yaml",
	} {
		if got := listedNames(s.get("/console/configs?" + query)); got != want {
			t.Errorf("%q: %s, want %s", query, got, want)
		}
	}
	s.get("/console/configs?type=toml&group=pay").is(200, "No configuration matches “group:pay type:toml”").hides("Hidden values")
	s.get("/console/configs?q=hunter22").is(200, "No configuration matches “hunter22”", "Hidden values are not searched.")
	filtered := s.get("/console/configs?group=orders&type=yaml&sort=-name", "HX-Request", "true")
	if got := filtered.Header.Get("HX-Replace-Url"); got != "/console/configs?group=orders&ns=public&sort=-name&type=yaml" {
		t.Error(got)
	}
}

// preview posts a form and adds the fields and selected rows of the response to it.
func (b *browser) preview(path string, form url.Values) answer {
	b.t.Helper()
	form.Del("reviewed")
	form.Del("seen")
	form.Del("take")
	a := b.post(path, form).is(200)
	for _, m := range takeable.FindAllStringSubmatch(a.body, -1) {
		if strings.Contains(m[2], " checked") {
			form.Add("take", html.UnescapeString(m[1]))
		}
	}
	shown := formValues(a)
	form["seen"] = shown["seen"]
	form["reviewed"] = shown["reviewed"]
	return a
}

func TestConfigurationsAreClonedUnderOtherNames(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.describe("public", "g", "order-test.yaml", "env: test", "yaml", "described")
	s.describe("public", "g", "pay-test.yaml", "env: test", "yaml", "")
	order, pay := rowOf("public", "g", "order-test.yaml"), rowOf("public", "g", "pay-test.yaml")
	form := url.Values{"ns": {"public"}, "row": {order, pay}, "target": {"public"}, "name " + order: {"order-prod.yaml"}, "name " + pay: {"order-prod.yaml"}}
	s.preview("/console/configs/clone", form).is(200, "New", "Same name as another copy")
	form.Set("name "+pay, "pay-prod.yaml")
	s.post("/console/configs/clone", form).is(409, "changed in the meantime")
	if s.entry("public", "g", "order-prod.yaml") != nil {
		t.Error("cloned before the new names were reviewed")
	}
	s.preview("/console/configs/clone", form)
	s.follow(s.post("/console/configs/clone", form).to("/console/configs?ns=public")).is(200, "4 configurations", "order-prod.yaml", "pay-prod.yaml")
	if e := s.entry("public", "g", "order-prod.yaml"); e == nil || string(e.Content) != "env: test" || *e.Desc != "described" {
		t.Errorf("%+v", e)
	}

	form = url.Values{"ns": {"public"}, "row": {order}, "target": {"public"}, "group": {"h"}}
	s.preview("/console/configs/clone", form).is(200, "New")
	s.follow(s.post("/console/configs/clone", form)).is(200, "order-test.yaml")
	if s.entry("public", "h", "order-test.yaml") == nil {
		t.Error("not cloned to the other group")
	}
}

func TestOneConfigurationIsDuplicated(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.describe("public", "g", "app.yaml", "a: 1", "yaml", "")
	s.describe("public", "g", "app-copy.yaml", "a: 1", "yaml", "")
	page := s.get("/console/config?group=g&dataId=app.yaml").is(200, "Copy to…")
	link := first(regexp.MustCompile(`href="([^"]+)">Copy to…<`), page.body)
	a := s.get(link).is(200, "Copy configuration", "New")
	if !strings.Contains(a.body, `value="app-copy-2.yaml"`) {
		t.Error("the form doesn't suggest a free name")
	}
	s.get(link + "&reviewed=1").is(200)
	if s.entry("public", "g", "app-copy-2.yaml") != nil {
		t.Error("a link has cloned it")
	}
	row := rowOf("public", "g", "app.yaml")
	form := url.Values{"ns": {"public"}, "row": {row}, "target": {"public"}, "name " + row: {"mine.yaml"}}
	s.preview("/console/configs/clone", form)
	s.follow(s.post("/console/configs/clone", form)).is(200, "mine.yaml", "a: 1")
}

func TestTextIsReplacedInSeveralConfigurations(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.describe("public", "g", "a.yaml", "host: db-1\nother: db-1\n", "yaml", "kept", "core")
	s.describe("public", "g", "b.properties", "host=db-1\n", "properties", "")
	s.describe("public", "g", "c", "host=db-2\n", "text", "")
	s.publishAs("", config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: "cipher-d"}, Content: []byte("db-1"), Attributes: config.Attributes{EncryptedDataKey: "key"}})
	const path = "/console/configs/replace"
	form := url.Values{"ns": {"public"}, "search": {"db-"}, "row": {rowOf("public", "g", "a.yaml"), rowOf("public", "g", "b.properties"), rowOf("public", "g", "c"), rowOf("public", "g", "cipher-d")}}
	s.post(path, form).is(200, "5 matches in 4 configurations")
	s.post(path+"?refresh=1", form).is(400, "Enter the text to find")
	form.Set("find", "nowhere")
	form.Set("with", "db-3")
	s.post(path, form).is(200, "the text isn't written there: host, other in a.yaml")

	form.Set("find", "host")
	form.Set("with", "[")
	s.post(path, form).is(200, "Invalid after replacing, line 1")
	form.Set("find", "db-1")
	form.Set("with", "db-3")
	review := s.preview(path, form).is(200, "a.yaml g 2 matches", "b.properties", "only that client can change it", "− host: db- 1", "+ host: db- 3")
	if n := len(form["take"]); n != 2 || strings.Contains(review.body, "db-2") {
		t.Fatalf("%d can be published, want 2", n)
	}

	// The form is rejected if it differs from the reviewed one.
	form.Set("with", "db-4")
	s.post(path, form).is(409, "Nothing was published")
	form.Set("with", "db-3")
	s.publish("public", "g", "b.properties", "host=db-1\nnew=1\n", "bob")
	s.post(path, form).is(409, "Nothing was published", "new=1")
	if got := string(s.entry("public", "g", "a.yaml").Content); !strings.Contains(got, "db-1") {
		t.Errorf("published %q", got)
	}
	s.preview(path, form)
	form.Set("comment", "new database")
	s.post(path, form).is(303)
	if e := s.entry("public", "g", "a.yaml"); string(e.Content) != "host: db-3\nother: db-3\n" || *e.Desc != "kept" || len(e.Tags) != 1 {
		t.Errorf("%+v", e)
	}
	if got := string(s.entry("public", "g", "b.properties").Content); got != "host=db-3\nnew=1\n" {
		t.Errorf("%q", got)
	}
	s.get("/console/config/history?group=g&dataId=a.yaml").is(200, "new database", "Undo change")
}
