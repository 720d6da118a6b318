package follow

import (
	"context"
	"errors"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage/dbtest"
)

func TestNoCallWaitsForSilentDatabase(t *testing.T) {
	t.Parallel()
	server := dbtest.New(t)
	n, m := hastyNode(t, server.Database(t))
	mustPublish(t, n, "before")
	run(t, n)
	server.Pause(t)

	// An earlier call gives up just before the node notices the outage.
	earlier, cancel := context.WithTimeout(t.Context(), askTimeout-tailEvery)
	defer cancel()
	if err := n.Strong(earlier); err == nil {
		t.Fatal("the paused database answered")
	}
	err := publish(t, n, "during")
	if fault.KindOf(err) != fault.Unavailable || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the write ended with %v, want a refusal before its own timeout", err)
	}

	await.True(t, "the node reports the outage", func() bool { return n.Ready() != nil })
	_, historyErr := n.Queries().HistoryEnds(t.Context(), key)
	for call, err := range map[string]error{"history": historyErr, "strong read": n.Strong(t.Context())} {
		if fault.KindOf(err) != fault.Unavailable || errors.Is(err, errSilent) {
			t.Errorf("the %s ended with %v, want a refusal before its own timeout", call, err)
		}
	}

	server.Resume(t)
	await.Until(t, n.Ready)
	if err := n.Strong(t.Context()); err != nil || m.content() != "before" {
		t.Errorf("after the outage, the content is %q: %v", m.content(), err)
	}
	mustPublish(t, n, "after")
}
