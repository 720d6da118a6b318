package servertest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
)

func awaitPrinted(t *testing.T, s *Server, text string, args ...string) {
	t.Helper()
	await.Until(t, func() error {
		if out, _ := nacre(t, s, admin, args...); !strings.Contains(out, text) {
			return fmt.Errorf("missing %q in:\n%s", text, out)
		}
		return nil
	})
}

func TestCommandsShowAndAcceptNodeNames(t *testing.T) {
	t.Parallel()
	count := 0
	c := Cluster(t, 3, AdminPassword(loginPassword), With(func(s *settings.Settings) {
		s.NodeName = fmt.Sprint("pod", count)
		count++
	}))
	at := c.Leader()
	leader, follower := c.Nodes[at], c.Nodes[(at+1)%3]
	self := follower.Members().Self()
	awaitPrinted(t, leader, self.Name+"  "+self.Addr(), "cluster", "members")
	succeed(t, follower.Stop())
	awaitPrinted(t, leader, self.Name+": ", "doctor")
	wantOutput(t, leader, 0, self.Name+" was removed", "cluster", "remove", self.Name)
}
