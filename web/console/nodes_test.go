package console_test

import (
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// nodes starts a cluster of three nodes. It also returns a site for each node, in which the administrator is signed in.
func nodes(t *testing.T, opts ...servertest.Option) (*servertest.Nodes, []*site) {
	t.Helper()
	c := servertest.Cluster(t, 3, append(opts, servertest.AdminPassword(password))...)
	var sites []*site
	for _, s := range c.Nodes {
		one := &site{Server: s, clock: &testClock{}}
		one.browser = one.newBrowser(t)
		await.Until(t, func() error {
			if s.Users().Setup.Needed() {
				return errors.New("the administrator is missing")
			}
			for _, m := range s.Members().All() {
				if m.State != cluster.Up {
					return errors.New(m.Addr() + " is " + string(m.State))
				}
			}
			return nil
		})
		one.login()
		sites = append(sites, one)
	}
	return c, sites
}

// shows waits until a page contains all of the texts.
func (b *browser) shows(path string, texts ...string) {
	b.t.Helper()
	await.Until(b.t, func() error {
		text := text(b.get(path).body)
		for _, want := range texts {
			if !strings.Contains(text, want) {
				return errors.New(path + " does not say " + want + ": " + text)
			}
		}
		return nil
	})
}

func TestEveryNodeShowsTheWholeCluster(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t)
	sites[0].shows("/console/cluster", "The cluster is healthy. 3 of 3 nodes are up. Writes continue if one fails.", "this node", "Follower", "Leader", "Matches this node at revision", "Round trip 127.0.0.1:")
	for _, s := range sites {
		s.shows("/", "All 3 nodes are up.")
		for _, other := range sites {
			s.shows("/console/cluster", strings.TrimPrefix(other.URL, "http://"))
		}
	}

	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	sites[0].publish("public", "g", "a", "content", "alice")
	for i, s := range sites {
		await.Until(t, func() error {
			if s.Configs().Item(k) == nil {
				return errors.New("a node does not have what was published")
			}
			return nil
		})
		s.connectListener(delivery.Client{ID: "c" + string(rune('1'+i)), IP: "10.1.2.3", Remote: "10.1.2.3:1"}).listen(k, "content")
	}
	res, err := http.PostForm(sites[0].URL+"/nacos/v1/ns/instance", url.Values{"serviceName": {"beats"}, "ip": {"10.0.0.1"}, "port": {"80"}})
	if err != nil || res.StatusCode != http.StatusOK {
		t.Fatal(res, err)
	}
	res.Body.Close()
	for _, s := range sites { // only one node receives the heartbeats, but all must show them
		await.Until(t, func() error {
			if a := s.get("/console/instance?ns=public&group=DEFAULT_GROUP&name=beats&ip=10.0.0.1&port=80"); !strings.Contains(text(a.body), "Last heartbeat") {
				return errors.New("a node does not say when the last heartbeat was: " + text(a.body))
			}
			return nil
		})
	}
	third := sites[2].Naming().Open(naming.Client{ID: "c3", IP: "10.1.2.3", Remote: "10.1.2.3:1"}, nil)
	for _, k := range []naming.Key{{Namespace: "public", Group: "g", Name: "orders"}, {Namespace: "public", Group: "DEFAULT_GROUP", Name: "beats"}} {
		if _, err := third.Subscribe(k, ""); err != nil {
			t.Fatal(err)
		}
	}
	for _, s := range sites {
		const tab = "/console/config/clients?ns=public&group=g&dataId=a"
		s.shows(tab, "All 3 received")
		if node := strings.TrimPrefix(sites[2].URL, "http://"); !strings.Contains(s.get(tab).body, "10.1.2.3:1 · "+node) {
			t.Errorf("the tooltip of a client doesn't name its node %s", node)
		}
		s.shows("/console/applications/clients?all=1", "10.1.2.3:1")
		s.shows("/console/applications?all=1", "Unnamed 3 clients", "beats 1/1")
		s.shows("/console/service?ns=public&group=DEFAULT_GROUP&name=beats", "Called by")
		await.Until(t, func() error { // events of other nodes arrive with a short delay
			f, _ := feed.ParseFilter("", "client.connected", "10.1.2.3")
			for i, from := range sites {
				events := s.Ops().Feed.OfClient(s.Ops().System(), fmt.Sprint("c", i+1), f, 100)
				others := func(e feed.Event) bool { return "http://"+e.Node != from.URL }
				if len(slices.DeleteFunc(slices.Clone(events), others)) != 1 {
					return fmt.Errorf("the feed does not say once that a client came to node %d: %+v", i+1, events)
				}
			}
			return nil
		})
		s.shows("/console/client?id=c3", "Configurations", "Calls", "orders", strings.TrimPrefix(sites[2].URL, "http://"))
	}

	lead := c.Leader()
	to := sites[(lead+1)%3]
	id := to.Members().Self().ID
	sites[(lead+2)%3].post("/console/cluster/transfer", url.Values{"id": {id}}).is(303)
	await.Until(t, func() error {
		if c.Leader() != (lead+1)%3 {
			return errors.New("another node than the one that was named leads")
		}
		return nil
	})
	sites[0].post("/console/cluster/remove", url.Values{"id": {"nobody"}}).is(404)
}

func TestRemovingMemberBelowQuorumRequiresConfirmation(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t)
	lead := c.Leader()
	gone, left := sites[(lead+1)%3], sites[(lead+2)%3]
	name, leaving := left.Members().Self().Addr(), left.Members().Self().ID
	s := sites[lead]
	s.shows("/console/cluster", "3 of 3 nodes are up.")
	outdated := s.get("/console/cluster").nodeRemoval(leaving)
	if err := gone.Stop(); err != nil {
		t.Fatal(err)
	}
	s.shows("/console/cluster", "The cluster is degraded. 2 of 3 nodes are up. One more failure stops writes.", gone.Members().Self().Addr()+" Down for", "only 1 of them up, and needs 2")
	s.shows("/", "Degraded: 2 of 3 nodes up", "One more failure stops writes.", gone.Members().Self().Addr()+": Unreachable from this node")
	outdated.Set("typed", name)
	s.follow(s.post(pathRemoveNode, outdated)).says(name + " was not removed, because the state of the cluster changed")
	s.post(pathRemoveNode, s.get("/console/cluster").nodeRemoval(leaving)).is(400, name)
	s.shows("/console/cluster", "2 of 3 nodes are up.")
	s.post(pathRemoveNode, s.get("/console/cluster").nodeRemoval(gone.Members().Self().ID)).is(303)
	s.shows("/console/cluster", "2 of 2 nodes are up. Writes stop if one fails.")
}

func TestClusterPageNamesWrongKeyOfMember(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t, servertest.OnOwnHost())
	name := sites[2].Members().Self().Addr()
	c.RestartWithKey(2, "another key that is long enough")
	sites[0].shows("/console/cluster", name+" Down", "Down · Refused", "different cluster key Node ID", "Compare the cluster keys")
	sites[0].shows("/", name+": Listed as a member, but runs apart from this cluster")
}

func TestClusterPageOmitsLogOnMySQL(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t, servertest.OnMySQL(mariadbtest.New(t).Database(t)))
	s := sites[0]
	s.shows("/console/cluster", "3 of 3 nodes are up. Writes continue while one of them reaches the database.", "Matches this node at revision", "Round trip 127.0.0.1:")
	s.get("/console/cluster").is(200, "Database Connected for", "Storage MySQL").hides("Lag", "Last contact", "Fsync p99", "Term", "Applied index", "Make leader")
	s.shows("/", "All 3 nodes are up.")
	id := sites[2].Members().Self().ID
	s.get("/console/cluster/add?replace="+id).is(200, "There is no quorum", "# Use the same NACRE_MYSQL_DSN as the existing nodes.", "--storage mysql", "the old node is removed ten minutes after it stops", "Online").hides("is a voter", "Voters")
	if err := c.Nodes[2].Stop(); err != nil {
		t.Fatal(err)
	}
	s.shows("/console/cluster", "The cluster is degraded. 2 of 3 nodes are up.", "Down for")
	s.get("/console/cluster").is(200).hides("Last contact")
	s.get("/console/cluster/add?replace="+id).is(200, "is down. Start a new node with the same database").hides("replaces it automatically")
}

func TestOpenPagesDetectReadOnlyNode(t *testing.T) {
	t.Parallel()
	_, sites := nodes(t)
	stranger := sites[0].newBrowser(t) // the status is available without a login
	if a := stranger.get("/console/standing"); a.StatusCode != http.StatusOK || a.body != "" {
		t.Fatalf("%d %s", a.StatusCode, a.body)
	}
	for _, s := range sites[1:] {
		if err := s.Stop(); err != nil {
			t.Log(err) // expected without a quorum: no other node can take over
		}
	}
	stranger.shows("/console/standing", "Read-only: no quorum, 1 of 3 nodes up, 2 required. Discovery and reads still work")
	stranger.get("/console/standing?lang=zh-CN").is(200, "只读：未过半数")
	if a := sites[0].get("/console/configs"); !strings.Contains(a.body, "Read-only: no quorum, 1 of 3 nodes up") {
		t.Error("a page that is loaded does not say it")
	}
	members := sites[0].get("/console/cluster").is(200, "This node has no quorum. 1 of 3 nodes is up.", "Running, read-only", "Open runbook")
	if !strings.Contains(members.body, "#lost-quorum") {
		t.Error("the page doesn't link to the runbook for a lost quorum")
	}
	if strings.Contains(members.body, "add?replace=") {
		t.Error("the page offers to replace a node, which needs a quorum")
	}
	overview := sites[0].get("/").is(200, "incidents are not recorded", "No quorum: 1 of 3").hides("nodes are up", "remove it from the cluster")
	if strings.Contains(members.body+overview.body, `id="standing"`) {
		t.Error("the banner repeats what the page says")
	}
}

func TestNamingPagesReportUnreachableNodesAndFailedWrites(t *testing.T) {
	t.Parallel()
	_, sites := nodes(t)
	s, k := sites[0], naming.Key{Namespace: "public", Group: "g", Name: "db"}
	s.post("/console/services/new", serviceParams(k, "kind", "persistent")).is(303)
	s.post("/console/service/add", serviceParams(k, "ip", "10.0.0.1", "port", "3306")).is(303)
	c := sites[1].connectListener(delivery.Client{ID: "far", IP: "10.1.2.3", Remote: "10.1.2.3:1"})
	s.shows("/console/client?id=far", "10.1.2.3:1")
	s.shows(pageOf("/console/service", serviceParams(k)), "10.0.0.1:3306")
	c.Close()
	s.publish("public", "g", "app.yaml", "a: 1", "alice")
	s.subscriber("near", "127.0.1.1", "orders", "a: 1")
	s.subscriber("nearby", "127.0.1.2", "orders", "a: 1")
	s.shows(listenersOf, "All 2 received")
	s.shows("/console/client?id=near", "every change")
	for _, other := range sites[1:] {
		if err := other.Stop(); err != nil {
			t.Log(err) // expected without a quorum: no other node can take over
		}
	}
	s.shows("/console/client?id=far", "Client not found", "Some nodes did not respond", strings.TrimPrefix(sites[1].URL, "http://"))
	for _, path := range []string{listenersOf, "/console/client?id=near"} {
		s.get(path).is(200, "Some nodes did not respond", strings.TrimPrefix(sites[1].URL, "http://")).hides("All 2", "every change")
	}
	s.shows("/console/config/edit/receivers?ns=public&group=g&dataId=a", "Clients unknown")
	for _, path := range []string{"/console/services?ns=public", pageOf("/console/service", serviceParams(k))} {
		s.shows(path, "Some nodes did not respond. Their data is not included")
	}

	one := serviceParams(k, "ip", "10.0.0.1", "port", "3306", "cluster", "DEFAULT")
	shown := func(path string) string { return shownIn(s.get(pageOf(path, one))) }
	var posts sync.WaitGroup // each form waits for the timeout of writes
	defer posts.Wait()
	for path, form := range map[string]url.Values{
		"/console/services/new":     serviceParams(naming.Key{Namespace: "public", Group: "g", Name: "other"}),
		"/console/service/settings": serviceParams(k, "shown", shown("/console/service/settings")),
		"/console/service/cluster":  serviceParams(k, "cluster", "HZ", "checker", "TCP", "shown", shown("/console/service/cluster")),
		"/console/service/add":      serviceParams(k, "ip", "10.0.0.2", "port", "3306"),
		"/console/instance":         serviceParams(k, "ip", "10.0.0.1", "port", "3306", "edit", "metadata", "shown", shown("/console/instance")),
	} {
		form.Set("metadata", `{"typed":"with care"}`)
		posts.Go(func() {
			a := s.post(path, form)
			keepsInput := strings.Contains(html.UnescapeString(a.body), `{"typed":"with care"}`)
			if a.StatusCode != http.StatusServiceUnavailable || !keepsInput || !strings.Contains(a.body, `role="alert"`) {
				t.Errorf("%s answers %d, want 503 with an alert and with what was typed: %s", path, a.StatusCode, text(a.body))
			}
		})
	}
}

func TestListenerSearchIncludesAllNodes(t *testing.T) {
	t.Parallel()
	_, sites := nodes(t)
	s := sites[0]
	for _, name := range []string{"unused.txt", "synced.txt", "stale.txt"} {
		s.publish("public", "g", name, "x", "")
	}
	for _, other := range sites[1:] {
		other.shows("/console/configs", "stale.txt")
	}
	sites[1].listenWithMD5("one", "public", "g", "synced.txt", config.MD5([]byte("x")))
	sites[2].listenWithMD5("two", "public", "g", "stale.txt", config.MD5([]byte("old")))
	s.shows("/console/configs?q=listener:none", "1 of 3", "unused.txt")
	s.shows("/console/configs?q=listener:any", "2 of 3", "synced.txt", "stale.txt")
	s.shows("/console/configs?q=listener:behind", "1 of 3", "stale.txt")
	s.shows("/nacre/v1/search?q=listener:none", `"total":1`, "unused.txt")

	if err := sites[2].Stop(); err != nil {
		t.Fatal(err)
	}
	s.shows("/console/configs?q=listener:none", "2 of 3", "Some nodes did not respond")
	s.shows("/nacre/v1/search?q=listener:none", `"total":2`, `"unreached"`)
}

func TestDashboardShowsNodeName(t *testing.T) {
	t.Parallel()
	name := servertest.With(func(s *settings.Settings) { s.NodeName = "nacre-7" })
	s := &site{Server: servertest.Start(t, name, servertest.AdminPassword(password)), clock: &testClock{}}
	s.browser = s.newBrowser(t)
	s.login()
	s.shows("/console/cluster", "nacre-7")
}
