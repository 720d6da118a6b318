package ops

import (
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestKeptVersionsGoBackOnlyForTheirOwnFile(t *testing.T) {
	t.Parallel()
	r, ctx := newRigKeeping(t, 2), t.Context()
	quiet, busy := keyIn("dev", "quiet.yaml"), keyIn("dev", "busy.yaml")
	r.publishYAML(quiet, "good")
	r.publishYAML(busy, "good")
	r.now.Add(time.Hour)
	items := []config.SetItem{{Publish: new(put(quiet, "bad").PublishRequest)}, {Publish: new(put(busy, "bad").PublishRequest)}}
	_, err := r.d.Configs.ChangeSet(ctx, journal.Actor{}, items)
	r.must(err)
	r.publishYAML(busy, "later")
	r.publishYAML(busy, "latest")
	r.expireHistory()
	r.restart()
	last := func(k config.Key) config.Version {
		list, err := r.d.Configs.Versions.List(ctx, k, 0, 1)
		r.must(err)
		return list[0]
	}
	set := last(quiet)
	for _, c := range []struct {
		to         Target
		says, want string
	}{
		{Target{Kind: OneChange, NID: set.NID}, "can't be undone as a whole", "bad latest"},
		{Target{Kind: OneSet, Set: set.Set}, "has expired", "bad latest"},
		{Target{Kind: BeforeChange, NID: set.NID, Whole: true}, "history starts at", "bad latest"},
		{Target{Kind: ToTime, Key: config.Key{Namespace: "dev"}, AtMs: set.AtMs - 1000}, "history starts at", "bad latest"},
		{Target{Kind: OneChange, NID: last(busy).NID}, "", "bad later"},
		{Target{Kind: LastChange, Key: quiet}, "stay as they are", "good later"},
		{Target{Kind: ToTime, Key: config.Key{Namespace: "dev"}, AtMs: r.now.Now().Add(-time.Hour).UnixMilli()}, "", "bad latest"},
		{Target{Kind: BeforeChange, NID: set.NID}, "", "good latest"},
	} {
		said := r.attempt("admin", c.to)
		if got := r.text(quiet) + " " + r.text(busy); got != c.want || !strings.Contains(said, c.says) {
			t.Errorf("%+v: %q after %q, want %q after %q", c.to, got, said, c.want, c.says)
		}
	}
}
