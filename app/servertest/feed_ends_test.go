package servertest

import (
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestFeedReportsGapWhenItsReaderGainsAccess(t *testing.T) {
	t.Parallel()
	const password = "correct horse battery"
	s := Start(t, AdminPassword(password), With(func(s *settings.Settings) { s.Auth = true }))
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	permit := func(revoke bool, resource, action string) {
		t.Helper()
		succeed(t, onlyError(s.Users().Accounts.Permit(ctx, by, revoke, auth.Permission{Role: "mirrors", Resource: resource, Action: action})))
	}
	publishIn := func(namespace, dataID string) {
		t.Helper()
		request := config.PublishRequest{Key: config.Key{Namespace: namespace, Group: "g", DataID: dataID}, Content: []byte("x")}
		succeed(t, onlyError(s.Configs().Publish(ctx, journal.Actor{}, request)))
	}
	succeed(t, s.Users().Accounts.AddUser(ctx, by, "ann", password, "mirrors"))
	permit(false, "public:*:*", auth.Read)
	permit(false, "shop:*:*", auth.Read)
	login := "Basic " + base64.StdEncoding.EncodeToString([]byte("ann:"+password))
	all := openChanges(t, s, "now", "Authorization", login)
	onlyPublic := openChanges(t, s, "now&namespace=public", "Authorization", login)

	permit(true, "shop:*:*", auth.Read)
	permit(false, "public:*:*", auth.Write)
	publishIn("shop", "hidden")
	publishIn("public", "first")
	all.want("config.published first")

	permit(false, "shop:*:*", auth.Read)
	publishIn("public", "second")
	// The stream may have been about to read when the permission was granted.
	a, _ := all.next()
	b, _ := all.next()
	if got := []string{min(a.what, b.what), max(a.what, b.what)}; !slices.Equal(got, []string{"config.published second", "gap"}) {
		t.Errorf("after the grant, the stream has %q, want a gap and the change", got)
	}
	onlyPublic.want("config.published first", "config.published second")
}

func TestFeedEndsOnANodeThatReachesNoOther(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, OnOwnHost())
	position := openChanges(t, c.Nodes[0], "now").id
	succeed(t, c.Nodes[1].Stop(), c.Nodes[2].Stop())
	await.True(t, "the node has noticed the outage", func() bool {
		status, _ := c.Nodes[0].readyz(t)
		return status == http.StatusServiceUnavailable
	})

	changes := openChanges(t, c.Nodes[0], position) // late, because its request has a time limit
	last := ""
	for changes.lines.Scan() {
		last = changes.lines.Text()
	}
	if !strings.HasPrefix(last, ": closing: this node is disconnected") {
		t.Fatalf("the stream ended with %q and the error %v, want the reason", last, changes.lines.Err())
	}
	if id := openChanges(t, c.Nodes[0], changes.id).id; id != changes.id {
		t.Errorf("a reader that finds no other node resumes at %q, want %s", id, changes.id)
	}
}
