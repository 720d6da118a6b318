package console_test

import (
	"bytes"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// silentNodeCase is a cluster with a node that doesn't respond. The only client of the file `far` was on that node, and the file
// `mixed` also has two clients on the node of the site.
type silentNodeCase struct {
	*site
	node       string
	far, mixed config.Key
}

func TestCountsNameTheNodesThatTheyLack(t *testing.T) {
	t.Parallel()
	_, sites := nodes(t)
	c := silentNodeCase{site: sites[0], node: strings.TrimPrefix(sites[2].URL, "http://")}
	c.far = config.Key{Namespace: "public", Group: "g", DataID: "far.yml"}
	c.mixed = config.Key{Namespace: "public", Group: "g", DataID: "mixed.yml"}
	const content = "open: /admin\n"
	for _, k := range []config.Key{c.far, c.mixed} {
		c.publish(k.Namespace, k.Group, k.DataID, content, "alice")
		sites[2].shows("/console/configs", k.DataID)
		java := delivery.Client{ID: "java-" + k.DataID, IP: "127.0.2.1", SDK: "Nacos-Java-Client:v3.1.1"}
		sites[2].connectListener(java).listen(k, content)
	}
	c.shows(page.PathClients, "1 client connected.")
	for _, ip := range []string{"127.0.1.1", "127.0.1.2"} {
		c.connectListener(delivery.Client{ID: ip, IP: ip}).listen(c.mixed, content)
	}
	c.post("/console/services/new", fields("ns", "public", "group", "g", "name", "db", "kind", "persistent")).is(303)
	c.shows(page.ConfigURL(c.mixed, page.TabClients), "All 3 received")
	if err := sites[2].Stop(); err != nil {
		t.Fatal(err)
	}
	await.Until(t, func() error {
		if a := c.get(pageOf("/console/configs/delete", fields("row", page.RowID(c.far)))); a.StatusCode != 200 {
			return fmt.Errorf("a review answers %d, want 200 from the two nodes that are left", a.StatusCode)
		}
		return nil
	})

	c.checkPages()
	c.checkAPIs(t)
	c.checkCommands(t)
	beta := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.2.1")}
	c.publishAs("alice", config.PublishRequest{Key: c.far, Content: []byte("open: /\n"), Gray: beta})
	c.check(c.get(page.ConfigURL(c.far, page.TabContent)), "Clients unknown")
}

// check wants a page to name the node, to have the texts, and to make no claim about all clients.
func (c *silentNodeCase) check(a answer, texts ...string) {
	c.t.Helper()
	a.is(200, append(texts, c.node)...).
		hides("No client", "No connected", " 0 client", "0 of 0", "All 2", "2 clients", "all connected clients")
}

func (c *silentNodeCase) checkPages() {
	const restart = "restart the Java processes on any host connected to"
	for _, one := range []struct {
		key                                   config.Key
		tab, editor, matches, review, deletes string
	}{
		{c.far, "Clients unknown", "Clients unknown", "Clients unknown", restart, "Clients unknown"},
		{c.mixed, "Clients 2+ in 1 application", "2+ clients", "1+ of 2+ clients", "2+ clients", "2+ clients"},
	} {
		query := page.KeyQuery(one.key)
		c.check(c.get(page.ConfigURL(one.key, page.TabContent)))
		c.check(c.get(page.ConfigURL(one.key, page.TabClients)), one.tab)
		c.check(c.get("/console/config/edit/receivers"+query), one.editor)
		c.check(c.get(rollout.PathMatches+query+"&by=ip&others=127.0.1.1"), one.matches)
		c.check(c.reviewDeletion(keyOf(one.key)), one.review)
		c.check(c.post("/console/configs/delete", fields("row", page.RowID(one.key), "dialog", "1")), one.deletes, restart)
		c.check(c.follow(c.post("/console/config/clients/again", keyOf(one.key))))
		edit := formValues(c.get("/console/config/edit" + query))
		edit.Set("content", "open: /other\n")
		c.check(c.post("/console/config/review", edit))
		export := c.get("/console/config/clients.csv" + query)
		c.check(export, "did not respond")
		if got := export.Header.Get("Content-Disposition"); !strings.Contains(got, "incomplete") {
			c.t.Errorf("the export is %q, want a name that says incomplete", got)
		}
	}
	c.check(c.get("/"), "Clients unknown")
	c.check(c.get("/console/configs"))
	c.check(c.get(page.PathClients), "2+ clients connected")
	c.check(c.get(page.PathClients+"?ip=127.0.2.1"), "Clients unknown")
	c.check(c.get(page.PathConnect), "2+ clients connected")
}

func (c *silentNodeCase) checkAPIs(t *testing.T) {
	token := first(regexp.MustCompile(`"accessToken":"([^"]*)"`),
		c.newBrowser(t).post("/nacos/v1/auth/login", url.Values{"username": {admin}, "password": {password}}).raw)
	get := func(path string) answer { return c.newBrowser(t).get(path, "Authorization", "Bearer "+token) }
	for _, path := range []string{
		"/nacos/v1/cs/configs/listener?dataId=far.yml&group=g",
		"/nacos/v1/cs/listener?ip=127.0.2.1",
		"/nacos/v3/admin/cs/config/listener?dataId=far.yml&groupName=g",
		"/nacos/v3/admin/cs/listener?ip=127.0.2.1",
		"/nacos/v1/ns/service/subscribers?serviceName=g@@db",
		"/nacos/v2/ns/client/service/subscriber/list?serviceName=db&groupName=g",
		"/nacos/v3/admin/ns/service/subscribers?serviceName=db&groupName=g",
	} {
		if got := get(path).is(200).Header.Get(nacos.HeaderWarning); !strings.Contains(got, c.node) {
			t.Errorf("%s has the warning %q, want one that names %s", path, got, c.node)
		}
	}
	last, err := c.Ops().Outcomes.OfLast(t.Context(), c.Ops().System(), c.far)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{
		"/delivery?group=g&dataId=far.yml", "/delivery/clients", "/naming/services", "/naming/service?group=g&service=db",
		fmt.Sprint("/outcomes?change=", last.Last.NID),
	} {
		get("/nacre/v1"+path).is(200, `"unreached":[{`, c.node)
	}
	get("/nacre/v1/delivery/clients/java-far.yml").is(404, c.node)
	get("/nacre/v1/naming/clients/java-far.yml").is(404, c.node)
}

func (c *silentNodeCase) checkCommands(t *testing.T) {
	for line, want := range map[string]struct {
		code int
		text string
	}{
		"services":                          {cli.ExitOK, "unknown"},
		"search listener:none":              {1, "incomplete"},
		"set g/far.yml open=/x --wait 50ms": {1, "are not counted"},
	} {
		var out bytes.Buffer
		environ := []string{"NACRE_SERVER=" + c.URL, "NACRE_PASSWORD=" + password}
		code := cli.Main(t.Context(), strings.Fields(line), cli.Env{Stdout: &out, Stderr: &out, Environ: environ})
		says := strings.Contains(out.String(), c.node) && strings.Contains(out.String(), want.text)
		if code != want.code || !says || strings.Contains(out.String(), "0 of 0") {
			t.Errorf("nacre %s exits with %d and prints %q, want %d, %q and the node %s", line, code, &out, want.code, want.text, c.node)
		}
	}
}
