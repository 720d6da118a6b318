package servertest

import (
	"runtime"
	"testing"
	"time"
	"weak"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/ops"
)

// A package has hundreds of test servers, which would need gigabytes if a timer or a cleanup kept each of them.
func TestServerIsReleasedWhenItsTestEnds(t *testing.T) {
	var s *Server
	var released weak.Pointer[app.Server]
	t.Run("server", func(t *testing.T) {
		s = Start(t, AdminPassword(loginPassword))
		released = weak.Make(s.srv)
		s.mustPublish(t, "a", "x")
		admin := s.Ops().CallerOf(s.Users().User("nacos"), ops.Origin{Session: "browser"})
		succeed(t, s.Ops().Drafts.Stash(t.Context(), admin, "form", []byte("kept by a timer"), time.Hour))
	})
	await.True(t, "the server is garbage", func() bool {
		runtime.GC()
		return released.Value() == nil
	})
	runtime.KeepAlive(s)
}
