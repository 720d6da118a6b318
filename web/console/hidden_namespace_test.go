package console_test

import (
	"html"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/ops"
)

// The namespace that the users of this file may not view.
const hiddenID, hiddenName = "prod-zq7", "Takeover"

// siteWithHiddenNamespace returns a server on which everything in dev has a twin in the hidden namespace, or spans both.
func siteWithHiddenNamespace(t *testing.T) *site {
	s := signedIn(t, servertest.With(withAuth))
	s.post("/console/settings/namespaces", fields("id", "dev", "name", "Development")).is(303)
	s.post("/console/settings/namespaces", fields("id", hiddenID, "name", hiddenName)).is(303)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	client := s.connectListener(delivery.Client{ID: "c1", IP: "127.0.0.9", App: "cart", Tenant: hiddenID})
	provider := s.Naming().Open(naming.Client{ID: "c1", IP: "127.0.0.9", App: "cart", Tenant: hiddenID}, nil)
	atEnd(t, func() { provider.Close("the test has ended") })
	var together []ops.Change
	for _, ns := range []string{hiddenID, "dev"} {
		k := config.Key{Namespace: ns, Group: "shop", DataID: "app.yml"}
		s.publish(ns, k.Group, k.DataID, "port: 1\n", "alice")
		client.listen(k, "port: 1\n")
		together = append(together, ops.Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte("port: 2\n")}})
		s.publish(ns, k.Group, "canary.yml", "port: 1\n", "alice")
		s.publishAs("alice", config.PublishRequest{Key: config.Key{Namespace: ns, Group: k.Group, DataID: "canary.yml"}, Content: []byte("port: 3\n"),
			Gray: &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.9")}})
		service := naming.Key{Namespace: ns, Group: k.Group, Name: "cart"}
		must(nil, provider.Register(service, naming.Instance{IP: "127.0.0.9", Port: 80, Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}))
	}
	must(s.Ops().Configs.Apply(t.Context(), s.Ops().System(), together, ops.Options{}, ""))
	for _, c := range together {
		c.Content = []byte("port: 4\n")
		s.Propose(t, admin, ops.NewRequest{Changes: []ops.Change{c}})
	}
	s.publish(hiddenID, "shop", "missing.yml", "port: 1\n", "alice")
	client.listen(config.Key{Namespace: "dev", Group: "shop", DataID: "missing.yml"}, "")
	s.publish(hiddenID, "shop", "copied.yml", "port: 1\n", "alice")
	clone := s.post("/console/configs/clone", fields("ns", hiddenID, "target", "dev", "row", "ns="+hiddenID+"&group=shop&dataId=copied.yml"))
	confirmed := formValues(clone.is(200))
	confirmed.Set("target", "dev")
	s.post("/console/configs/clone", confirmed).is(303)
	rule := schema.Rule{Name: "ports", Namespaces: []string{"dev", hiddenID}, Group: "*", DataID: "*.yml", Schema: `{"required":["host"]}`}
	must(s.Ops().Rules.Save(t.Context(), s.Ops().System(), ops.RuleChange{Rule: rule}))
	s.later(2 * time.Minute)
	s.Recorder().Sample()
	must(nil, s.Recorder().Store(t.Context()))
	return s
}

// wantNoMention fails if the headers or the body of a response have one of the texts.
func (a answer) wantNoMention(texts ...string) {
	a.t.Helper()
	all := a.Header.Get("Location") + a.Header.Get("Content-Disposition") + a.body
	for _, text := range texts {
		if at := strings.Index(all, text); at >= 0 {
			a.t.Errorf("%s %s names %s: %s", a.Request.Method, a.Request.URL.RequestURI(), text, all[max(at-120, 0):min(at+40, len(all))])
		}
	}
}

var consoleLink = regexp.MustCompile(`(?:href|hx-get)="(/console/[^"#]*)`)

// crawl opens pages and all that they link to, and returns their number. It opens two pages per path and set of parameters.
func (b *browser) crawl(queue []string, check func(answer)) (pages int) {
	seen, perForm := make(map[string]bool), make(map[string]int)
	for given := len(queue); len(queue) > 0; queue, given = queue[1:], given-1 {
		u, err := url.Parse(queue[0])
		if err != nil {
			b.t.Fatal(err)
		}
		form := u.Path + "?" + strings.Join(slices.Sorted(maps.Keys(u.Query())), "&")
		isEnough := given <= 0 && perForm[form] >= 2
		if seen[queue[0]] || isEnough || strings.HasPrefix(u.Path, "/console/manual") || u.Query().Has("lang") {
			continue
		}
		seen[queue[0]] = true
		perForm[form]++
		a := b.get(queue[0])
		check(a)
		for _, m := range consoleLink.FindAllStringSubmatch(a.body, -1) {
			queue = append(queue, html.UnescapeString(m[1]))
		}
		if to := a.Header.Get("Location"); strings.HasPrefix(to, "/") {
			queue = append(queue, to)
		}
	}
	return len(seen)
}

func TestNoPageNamesAHiddenNamespace(t *testing.T) {
	t.Parallel()
	race.SkipSequential(t)
	s := siteWithHiddenNamespace(t)
	s.get("/console/find?q=take").is(200, hiddenName)
	gets, posts := routes(t, "GET"), routes(t, "POST")
	const object = "group=shop&dataId=app.yml&name=cart&id=1&key=port"
	actions := []string{"v", "rw"}
	if testing.Short() {
		actions = actions[1:]
	}
	for _, action := range actions {
		user := s.member(t, "user-"+action, "dev:*:*", action)

		// What the user didn't type must not appear at all.
		queue := []string{"/", "/?all=1"}
		for _, path := range gets {
			queue = append(queue, path, path+"?all=1", path+"?ns=dev&"+object, path+"?ns=prod-zq8", path+"?ns=Takeove")
		}
		for _, q := range []string{"", "take", "prod", "app", "cart", "port", "roll back", "undo", "compare", "127.0.0.9"} {
			queue = append(queue, "/console/find?q="+url.QueryEscape(q))
		}
		if n := user.crawl(queue, func(a answer) { a.wantNoMention(hiddenID, hiddenName) }); n < len(queue)+20 {
			t.Errorf("only %d pages were reached from %d", n, len(queue))
		}
		for _, path := range posts {
			if path != "/console/logout" && !strings.HasPrefix(path, "/console/account") {
				form := fields("name", "ports", "namespaces", "dev", "group", "*", "dataId", "*", "schema", "{}", "version", "1", "id", "1", "do", "approve")
				user.post(path, form).wantNoMention(hiddenID, hiddenName)
			}
		}

		// An ID that the user has guessed may be repeated, but must not lead to the name.
		for _, query := range []string{"ns=ID", "in=ID", "ns=dev&from=ID&target=ID&to=ID&namespaces=ID&q=ID&row=" + url.QueryEscape("ns=dev&"+object)} {
			query = strings.ReplaceAll(query, "ID", hiddenID) + "&" + object
			form, _ := url.ParseQuery(query)
			for _, path := range append(gets, "/") {
				user.get(path + "?" + query).wantNoMention(hiddenName)
			}
			for _, path := range posts {
				if path != "/console/logout" && !strings.HasPrefix(path, "/console/account") {
					user.post(path+"?"+query, maps.Clone(form)).wantNoMention(hiddenName)
				}
			}
		}
	}
}
