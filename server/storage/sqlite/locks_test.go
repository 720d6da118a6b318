package sqlite

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/lock/lockpb"
)

func TestLocksRoundTrip(t *testing.T) {
	t.Parallel()
	i := openDB(t, Config{Path: filepath.Join(t.TempDir(), "nacre.db")})
	memory, index := lock.NewState(), uint64(0)
	write := func(group ...journal.Command) {
		t.Helper()
		var all []journal.Change
		for _, cmd := range group {
			_, changes, err := memory.Decide(cmd)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, changes...)
		}
		index++
		if err := i.Write(index, all); err != nil {
			t.Fatal(err)
		}
		if err := i.WaitFor(testCtx(t), index); err != nil {
			t.Fatal(err)
		}
	}
	acquire := func(key string) journal.Command {
		return command(lock.KindAcquire, &lockpb.Acquire{Key: key, Owner: "w<1>", Client: "shop", Actor: &lockpb.Actor{User: "alice", Ip: "::1"}, LeaseMs: 5, AtMs: 7})
	}
	compare := func(step string, want int) {
		t.Helper()
		loaded := lock.NewState()
		if _, err := i.Load(testCtx(t), loaded.Load); err != nil {
			t.Fatalf("%s: %v", step, err)
		}
		if d := cmp.Diff(memory.All(), loaded.All()) + cmp.Diff(memory.Row(""), loaded.Row("")); d != "" || loaded.Len() != want {
			t.Errorf("%s: %d locks, want %d; %s", step, loaded.Len(), want, d)
		}
	}
	write(acquire("a"), acquire("b 世界"))
	compare("two", 2)
	write(command(lock.KindRenew, &lockpb.Renew{Key: "a", Token: 7, LeaseMs: 9}), command(lock.KindRelease, &lockpb.Release{Key: "b 世界", Token: 8}), acquire("c"),
		command(lock.KindRelease, &lockpb.Release{Key: "c", Token: 9}))
	compare("one was renewed, one released, and one held for a moment", 1)
	write(command(lock.KindRelease, &lockpb.Release{Key: "a", Token: 7}))
	compare("none, and the last token", 0)
	if memory.Row("").Token != 9 {
		t.Errorf("the last token is %d", memory.Row("").Token)
	}
}
