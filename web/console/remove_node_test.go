package console_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
)

const pathRemoveNode = "/console/cluster/remove"

// nodeRemoval returns the fields of the page's dialog that removes a node.
func (a answer) nodeRemoval(id string) url.Values {
	a.t.Helper()
	dialog := a.element("the dialog that removes "+id, func(n *html.Node) bool { return attr(n, "id") == "remove-"+id })
	shown := find(dialog, func(n *html.Node) bool { return attr(n, "name") == "shown" })
	return url.Values{"id": {id}, "shown": {attr(shown, "value")}}
}

func TestRemovedNodeIsShownAsRemovedAndThenNotAtAll(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t)
	lead := c.Leader()
	s, old := sites[lead], sites[(lead+1)%3]
	self := old.Members().Self()
	s.shows("/console/cluster", "3 of 3 nodes are up.")
	form := s.get("/console/cluster").is(200, "Stop the node afterwards").nodeRemoval(self.ID)
	s.follow(s.post(pathRemoveNode, form)).says("Removed " + self.Addr() + " from the cluster. Delete its address").hides("Joining")
	s.shows("/console/cluster", self.Addr()+": Was removed from the cluster, but is still running.")
	old.shows("/console/cluster", "This node was removed from the cluster.")
	if err := old.Stop(); err != nil {
		t.Fatal(err)
	}
	s.get("/console/cluster").is(200, "2 of 2 nodes are up.").hides("Unreachable", "Start it", "still running")
	await.True(t, "the removed node is forgotten", func() bool {
		_, known := s.Members().Get(self.ID)
		return !known
	})
	s.get("/").is(200).hides("Listed as a member", "Unreachable")
	s.get("/console/cluster/add").is(200).hides(self.Addr())
}

func TestNodesWithOneNameAreToldApartAndReplaced(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t, servertest.With(func(s *settings.Settings) { s.NodeName = "twin" }))
	lead := c.Leader()
	s, lost := sites[lead], sites[(lead+1)%3]
	for _, x := range sites {
		s.shows("/console/cluster", fmt.Sprintf("Remove twin (%s) from the cluster?", x.Members().Self().Addr()))
	}
	replace := "/console/cluster/add?at=10.0.0.4:8848&replace=" + lost.Members().Self().ID
	if code := codeOf(s.get(replace).body, "command"); strings.Contains(code, "twin") {
		t.Errorf("the command for a node beside a running one has its name: %s", code)
	}
	if err := lost.Stop(); err != nil {
		t.Fatal(err)
	}
	s.shows(replace, "A new node with the same node-name replaces it", "--node-name twin")
}
