package sqlite

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/internal/testutil/trials"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/namespace/namespacepb"
	"github.com/nacre-server/nacre/server/storage"
)

const pageSize = 4096

// crashedDB contains the files of a database as a crash would leave them, and its expected states.
type crashedDB struct {
	file, wal []byte
	older     []byte // the same file, a few transactions earlier
	// `durable` is the last index that Sync returned. `states` contains the hash of the dump at each index.
	durable uint64
	states  map[uint64][32]byte
}

// newCrashedDB writes a small database with rows in each table. Most are synced; the rest are only in the WAL.
func newCrashedDB(t *testing.T) *crashedDB {
	w := &crashedDB{states: make(map[uint64][32]byte)}
	path := filepath.Join(fastDir(t), "nacre.db")
	i, m := openDB(t, Config{Path: path}), newMachine()
	rnd := rand.New(rand.NewPCG(7, 7))
	step := func(group ...journal.Command) {
		t.Helper()
		if err := i.Write(m.apply(t, group)); err != nil {
			t.Fatal(err)
		}
		w.states[m.index] = dumpHash(t, i)
	}
	publishSome := func(n int) {
		for range n {
			p := publish(nthKey(rnd.IntN(40)), kib(rnd.IntN(1000))[:100+rnd.IntN(900)], int64(m.index))
			p.Attributes.TagsGiven, p.Attributes.Tags = true, []string{"a", fmt.Sprint("tag", rnd.IntN(5))}
			if rnd.IntN(5) == 0 {
				r := canary.TagRule("t")
				p.Gray = &configpb.Gray{Name: "tag_t", Type: r.Type, Version: r.Version, Expr: r.Expr, Priority: r.Priority}
			}
			step(command(config.KindPublish, p))
		}
	}
	quota := int64(200)
	step(command(namespace.KindCreate, &namespacepb.Create{Id: "dev", Name: "development", AtMs: 1}),
		command(config.KindSetCapacity, &configpb.SetCapacity{Of: &configpb.SetCapacity_Group{Group: "g"}, Quota: &quota}),
		command(config.KindSetCapacity, &configpb.SetCapacity{Of: &configpb.SetCapacity_Namespace{Namespace: "dev"}, Quota: &quota}),
		command(auth.KindAddFirst, &authpb.AddFirst{Name: "admin", Hash: "h", Roles: []string{auth.RoleAdmin}, Session: &authpb.Session{Id: "s", User: "admin"}}),
		draftOf("small", "text"), draftOf("large", string(bytes.Repeat([]byte("overflow "), 3000))),
		command(config.KindPublish, publish(nthKey(99), string(bytes.Repeat([]byte("overflow "), 3000)), 1)))
	publishSome(60)
	if _, err := i.Sync(testCtx(t), m.index); err != nil {
		t.Fatal(err)
	}
	w.older = read(t, path)
	publishSome(60)
	step(command(config.KindTrimHistory, &configpb.TrimHistory{BeforeMs: 20, Limit: 15}))
	var err error
	if w.durable, err = i.Sync(testCtx(t), m.index); err != nil {
		t.Fatal(err)
	}
	publishSome(30)
	if err := i.onWriter(testCtx(t), func(*writer) error {
		w.file, w.wal = read(t, path), read(t, path+"-wal")
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return w
}

func dumpHash(t interface{ Fatal(...any) }, i *DB) [32]byte {
	h := sha256.New()
	if err := i.Dump(context.Background(), h); err != nil {
		t.Fatal(err)
	}
	return [32]byte(h.Sum(nil))
}

func read(t testing.TB, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// fastDir returns a temporary folder, in memory if possible, because the tests create thousands of databases.
func fastDir(t testing.TB) string {
	dir, err := os.MkdirTemp("/dev/shm", "nacre-test-*")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// mutations are functions that each corrupt a copy of the files and return a description. A nil file means a
// missing file.
var mutations = []func(r *rand.Rand, w *crashedDB, file, wal []byte) (what string, f, l []byte){
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		at, bit := r.IntN(len(file)), r.IntN(8)
		file[at] ^= 1 << bit
		return fmt.Sprintf("bit %d of byte %d flipped", bit, at), file, wal
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		at, bit := r.IntN(100), r.IntN(8)
		file[at] ^= 1 << bit
		return fmt.Sprintf("bit %d of byte %d in the header flipped, and no log", bit, at), file, nil
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		at, bit := r.IntN(len(file)), r.IntN(8)
		file[at] ^= 1 << bit
		return fmt.Sprintf("bit %d of byte %d flipped, and no log", bit, at), file, nil
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		at, bit := r.IntN(len(wal)), r.IntN(8)
		wal[at] ^= 1 << bit
		return fmt.Sprintf("bit %d of byte %d in the log flipped", bit, at), file, wal
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		page := r.IntN(len(file) / pageSize)
		clear(file[page*pageSize:][:pageSize])
		return fmt.Sprintf("page %d zeroed", page+1), file, maybeWAL(r, wal)
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		size := r.IntN(len(file))
		return fmt.Sprintf("the file cut to %d bytes", size), file[:size], maybeWAL(r, wal)
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		size := r.IntN(len(wal))
		return fmt.Sprintf("the log cut to %d bytes", size), file, wal[:size]
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		size := r.IntN(len(wal))
		for n := size; n < len(wal); n++ {
			wal[n] = byte(r.Uint32())
		}
		return fmt.Sprintf("the log torn at byte %d", size), file, wal
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		a, b := r.IntN(len(file)/pageSize), r.IntN(len(file)/pageSize)
		one := bytes.Clone(file[a*pageSize:][:pageSize])
		copy(file[a*pageSize:][:pageSize], file[b*pageSize:][:pageSize])
		copy(file[b*pageSize:][:pageSize], one)
		return fmt.Sprintf("pages %d and %d swapped", a+1, b+1), file, maybeWAL(r, wal)
	},
	func(r *rand.Rand, w *crashedDB, file, wal []byte) (string, []byte, []byte) {
		page := r.IntN(len(w.older) / pageSize)
		copy(file[page*pageSize:][:pageSize], w.older[page*pageSize:][:pageSize])
		return fmt.Sprintf("page %d as it was before", page+1), file, maybeWAL(r, wal)
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		at := r.IntN(len(file)) / 512 * 512
		n := min(512*(1+r.IntN(8)), len(file)-at)
		for k := range n {
			file[at+k] = byte(r.Uint32())
		}
		return fmt.Sprintf("%d bytes from %d on are noise", n, at), file, maybeWAL(r, wal)
	},
	func(_ *rand.Rand, _ *crashedDB, file, _ []byte) (string, []byte, []byte) {
		return "the log lost", file, nil
	},
	func(_ *rand.Rand, _ *crashedDB, _, wal []byte) (string, []byte, []byte) {
		return "the file lost", nil, wal
	},
	func(r *rand.Rand, _ *crashedDB, file, wal []byte) (string, []byte, []byte) {
		return "bytes behind the end", append(file, make([]byte, 1+r.IntN(3*pageSize))...), maybeWAL(r, wal)
	},
}

func maybeWAL(r *rand.Rand, wal []byte) []byte {
	if r.IntN(2) == 0 {
		return nil
	}
	return wal
}

// try opens and verifies the corrupted files. `refused` is set if they were rejected. `failure` is set if they were
// accepted but don't match a valid state.
func (w *crashedDB) try(path string, file, wal []byte) (refused, failure error) {
	if err := removeDatabase(path); err != nil {
		return nil, err
	}
	for suffix, b := range map[string][]byte{"": file, "-wal": wal} {
		if b != nil {
			if err := os.WriteFile(path+suffix, b, 0o600); err != nil {
				return nil, err
			}
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), await.Limit)
	defer cancel()
	i, err := Open(ctx, Config{Path: path, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err, nil
	}
	defer func() { _ = i.Close() }()
	l, err := i.Load(ctx, nothing)
	if err != nil {
		return err, nil
	}
	if err := i.VerifyHistory(ctx); err != nil {
		return err, nil
	}
	if l.Index != i.Written() {
		return nil, fmt.Errorf("written up to %d, loaded up to %d", i.Written(), l.Index)
	}
	if l.Index < w.durable {
		return nil, fmt.Errorf("taken at index %d, but %d was durable", l.Index, w.durable)
	}
	h := sha256.New()
	if err := i.Dump(ctx, h); err != nil {
		return nil, fmt.Errorf("taken, but it can't be read: %w", err)
	}
	if [32]byte(h.Sum(nil)) != w.states[l.Index] {
		return nil, fmt.Errorf("taken at index %d, but it is not what was written up to there", l.Index)
	}
	return nil, nil
}

// TestCorruptDatabaseIsRejectedOrIntact applies each mutation at many random places.
func TestCorruptDatabaseIsRejectedOrIntact(t *testing.T) {
	t.Parallel()
	race.SkipSequential(t)
	w, path := newCrashedDB(t), filepath.Join(fastDir(t), "nacre.db")
	if refused, failure := w.try(path, w.file, w.wal); refused != nil || failure != nil {
		t.Fatalf("undamaged: refused %v, failure %v", refused, failure)
	}
	times, refusals := trials.Count(t, 48)*len(mutations), 0
	seed := trials.Seed(t)
	for n := range times {
		r := rand.New(rand.NewPCG(uint64(n), seed))
		what, file, wal := mutations[n%len(mutations)](r, w, bytes.Clone(w.file), bytes.Clone(w.wal))
		refused, failure := w.try(path, file, wal)
		var corrupt *CorruptError
		var newer *storage.NewerError
		switch {
		case failure != nil:
			t.Fatalf("mutation %d, %s: %v", n, what, failure)
		case refused != nil && !errors.As(refused, &corrupt) && !errors.As(refused, &newer):
			t.Fatalf("mutation %d, %s: the error does not say that the file is damaged: %v", n, what, refused)
		case refused != nil:
			refusals++
		}
	}
	t.Logf("of %d damaged databases %d were refused, the others whole in what was durable", times, refusals)
}
