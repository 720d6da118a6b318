package storetest

import (
	"context"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/rootkey/rootkeypb"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// unbatched is a Journal that commits each command in its own group.
type unbatched struct{ journal.Committer }

func (a unbatched) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	results, err := a.Commit(ctx, []journal.Command{cmd})
	if err != nil {
		return journal.Result{}, err
	}
	return results[0], nil
}

// TestReconcileEncryptedRowsFindsOnlyExternalChanges compares plaintext in memory with encrypted rows.
func TestReconcileEncryptedRowsFindsOnlyExternalChanges(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	db, m := openSQL(t, dsn), open(t, dsn, sqldb.Options{})
	masters, err := secret.ParseMasters(strings.Repeat("k", 40))
	if err != nil {
		t.Fatal(err)
	}
	keys := secret.NewKeyring(masters...)
	keys.Add(keys.NewRoot(1))
	memory := func() (*config.Service, *config.State, sqldb.Held) {
		s, state := config.New(clock.System{}, config.Options{Keyring: keys})
		s.Use(unbatched{m}, m.Queries())
		if _, err := m.Load(t.Context(), state.Load); err != nil {
			t.Fatal(err)
		}
		have := loadState(t, m)
		have.Config, have.EachConfig = state.Get, state.Each
		return s, state, have
	}
	s, _, _ := memory()
	for _, name := range []string{"a", "b", "cipher-aes-c"} {
		for _, gray := range []*config.GrayTarget{nil, {Name: "tag_x", Rule: canary.TagRule("x")}} {
			if _, err := s.Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: public(name), Content: []byte("ours: " + name), Gray: gray}); err != nil {
				t.Fatal(err)
			}
		}
	}
	checkSidesOfAll(t, s, len("ours: a"))
	var n int
	if err := db.QueryRow("SELECT COUNT(*) FROM config_info WHERE content LIKE '%ours%' OR encrypted_data_key NOT LIKE 'nacre:%'").Scan(&n); err != nil || n != 0 {
		t.Errorf("%d rows are in clear, %v", n, err)
	}
	_, state, have := memory()
	if text := string(state.Get(public("cipher-aes-c")).Formal.Content); text != "ours: cipher-aes-c" {
		t.Errorf("loaded %q", text)
	}
	reconcile(t, m, have, 0)
	mustExec(t, db, "UPDATE config_info SET content = 'theirs, by hand' WHERE data_id = 'a'")
	reconcile(t, m, have, 1)
	_, state, have = memory()
	if e := state.Get(public("a")).Formal; string(e.Content) != "theirs, by hand" || e.EncryptedDataKey != "" || e.MD5 != digest("theirs, by hand") {
		t.Errorf("loaded %+v", e)
	}
	reconcile(t, m, have, 0)
}

// TestFollowersGetKeysBeforeEncryptedRows reads a change log that starts before encryption was enabled.
func TestFollowersGetKeysBeforeEncryptedRows(t *testing.T) {
	t.Parallel()
	m := open(t, dbtest.Shared(t).Database(t), sqldb.Options{})
	masters, err := secret.ParseMasters(strings.Repeat("k", 40))
	if err != nil {
		t.Fatal(err)
	}
	keys := secret.NewKeyring(masters...)
	s, _ := config.New(clock.System{}, config.Options{Keyring: keys})
	s.Use(unbatched{m}, m.Queries())
	put := func(names ...string) {
		for _, name := range names {
			if _, err := s.Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: public(name), Content: []byte("of " + name)}); err != nil {
				t.Fatal(err)
			}
		}
	}
	put("a", "b", "c")
	root := keys.NewRoot(1)
	body, err := proto.Marshal(&rootkeypb.Create{Root: &rootkeypb.Root{Id: root.ID, Master: root.Master, Wrapped: root.Wrapped, CreatedMs: 1}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := (unbatched{m}).Submit(t.Context(), journal.Command{Kind: rootkey.KindCreate, Body: body}); err != nil {
		t.Fatal(err)
	}
	keys.Add(root)
	put("a", "b", "c")

	others := secret.NewKeyring(masters...)
	_, state := config.New(clock.System{}, config.Options{Keyring: others})
	follower := journal.Domains{rootkey.NewState(others), state}
	for at, parts := (sqldb.Place{}), 0; ; parts++ {
		part, err := m.Tail(t.Context(), at, 1)
		if err != nil {
			t.Fatal(err)
		}
		follower.ApplyExternal(part.Changes...)
		state.Each(func(k config.Key, it *config.Item) bool {
			if string(it.Formal.Content) != "of "+k.DataID {
				t.Errorf("after part %d, %s has the content %q", parts, k.DataID, it.Formal.Content)
			}
			return true
		})
		if at = part.At; part.Last {
			if parts < 3 {
				t.Errorf("the log has %d parts", parts+1)
			}
			return
		}
	}
}
