package console_test

import (
	"html"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/settings"
)

// codeOf returns the text of the code snippet with this ID on a page.
func codeOf(page, id string) string {
	return html.UnescapeString(first(regexp.MustCompile(`(?s)id="`+id+`-code"[^>]*><code>(.*?)</code>`), page))
}

func TestAddAndReplaceNode(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t)
	lead := c.Leader()
	s, old := sites[lead], sites[(lead+1)%3]
	s.get("/console/cluster").is(200, "Add node", "Replace")
	page := s.get("/console/cluster/add?at=10.0.0.4:8848").is(200, "With 4 voters, the quorum is 3 and the fault tolerance is 1: no improvement.",
		"With two more nodes 5 5 3 2", "Waiting for 10.0.0.4:8848", "NACRE_CLUSTER_KEY, the same as on this node", "9849, 7848, 7849 (TCP and UDP)").hides("the key of a cluster in a test", "loopback")
	file := filepath.Join(t.TempDir(), "nacre.yaml")
	if err := os.WriteFile(file, []byte(codeOf(page.body, "file")), 0o600); err != nil {
		t.Fatal(err)
	}
	fromFile, _, err := settings.Load(settings.Input{Flags: map[string]string{"config": file}, Environ: []string{"NACRE_CLUSTER_KEY=the key of the cluster"}})
	if err != nil {
		t.Fatal(err)
	}
	fromEnv, _, err := settings.Load(settings.Input{Environ: append(strings.Split(codeOf(page.body, "environment"), "\n"), "NACRE_CLUSTER_KEY=the key of the cluster")})
	if err != nil {
		t.Fatal(err)
	}
	for _, got := range []settings.Settings{fromFile, fromEnv} {
		if got.HTTPAddr != "10.0.0.4:8848" || len(got.Members) != 4 || !strings.Contains(strings.Join(got.Members, ","), old.Members().Self().Addr()+"?peer_port=") || got.Mode != settings.ModeCluster {
			t.Errorf("the page's settings are %+v", got)
		}
	}

	at := c.Add().Members().Self().Addr()
	s.shows("/console/cluster/add?at="+at, at+" has joined the cluster", "The cluster has 4 voters, a quorum of 3 and a fault tolerance of 1.")
	replace := "/console/cluster/add?" + url.Values{"replace": {old.Members().Self().ID}}.Encode()
	s.get(replace).is(200, "Replace "+old.Members().Self().Addr(), "Until you remove the old node, there are 5 voters", "Wait until the new node is a voter")
	s.shows(replace+"&at="+at, "there are 4 voters", "The cluster keeps 3 nodes, with a quorum of 2 and a fault tolerance of 1", "Remove node")
	s.submit(replace+"&at="+at, pathRemoveNode).is(303)
	if err := old.Stop(); err != nil {
		t.Fatal(err)
	}
	s.shows(replace+"&at="+at, "The old node is no longer a member")
}

func TestDeadNodeIsReplacedAtSameAddress(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t)
	lead := c.Leader()
	s, gone := sites[lead], sites[(lead+1)%3]
	name, id := gone.Members().Self().Addr(), gone.Members().Self().ID
	if err := gone.Stop(); err != nil {
		t.Fatal(err)
	}
	s.shows("/console/cluster/add?replace="+id, name+" is down. A new node at the same address replaces it", "Now 3 2 2 0", "After the replacement 3 3 2 1", "Automatic once the new node is a voter")
	s.get("/console/cluster/add?at=10.0.0.4:8848&replace="+id).is(200, "The node does not respond.", "Remove node").hides("Stop the node")
	s.get("/console/cluster/add").is(200, name+" is down but still counts as a voter", "the quorum rises to 3, and the fault tolerance stays 0")
	if err := sites[(lead+2)%3].Stop(); err != nil {
		t.Log(err) // expected without a quorum: no other node can take over
	}
	s.shows("/console/cluster/add", "No quorum: 1 of 3 nodes up, 2 required.", "No node can join")
	s.get("/console/cluster/backup").is(200) // marked as possibly out of date
}

func TestStandaloneServerExplainsClusterSetup(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.get("/console/cluster").is(200, "Create cluster").hides("Replace")
	s.get("/console/cluster/add").is(200, "Create a cluster", "nacre cluster new-key", "Other machines cannot reach a loopback address")
	page := s.get("/console/cluster/add?this=10.0.0.1:8848&at=10.0.0.2:8848").is(200, "Applications must log in", "Start 10.0.0.2:8848", s.Dir+"/token.key")
	for _, id := range []string{"first", "next"} {
		if code := codeOf(page.body, id); !strings.Contains(code, "--members 10.0.0.1:8848,10.0.0.2:8848 ") || !strings.Contains(code, "--cluster-key-file cluster.key") {
			t.Errorf("%s: %s", id, code)
		}
	}
	for _, wrong := range []string{"10.0.0.2:80", "10.0.0.2:65000", "$(id):8848", "a b", "10.0.0.2:x"} {
		page := s.get("/console/cluster/add?"+url.Values{"at": {wrong}}.Encode()).is(200, "Enter a host and a port from 1001 to 64534")
		if code := codeOf(page.body, "next"); strings.Contains(code, wrong) || !strings.Contains(code, "HOST:") {
			t.Errorf("%q stands in a command: %s", wrong, code)
		}
	}
	reader := s.newBrowser(t)
	reader.tryLogin(s.reader(t), password).is(303)
	reader.get("/console/cluster/add").is(403, "can't view this page")
}
