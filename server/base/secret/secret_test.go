package secret

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
)

func master(t testing.TB, text string) *Master {
	list, err := ParseMasters(text)
	if err != nil {
		t.Fatal(err)
	}
	return list[0]
}

func TestSealedContentsOpenOnlyWithTheirKeys(t *testing.T) {
	one, other := master(t, strings.Repeat("a", 32)), master(t, strings.Repeat("b", 32))
	stored := one.wrap(newRoot(), 7)
	ring := NewKeyring(one)
	if key, text, err := ring.Seal(t.Context(), []byte("x")); key != "" || string(text) != "x" || err != nil {
		t.Fatalf("without a root key, got %q %q, %v", key, text, err)
	}
	if !ring.Add(stored) || ring.Err() != nil {
		t.Fatal("root key not accepted", ring.Err())
	}
	again := NewKeyring(other, one)
	again.Add(stored)
	rapid.Check(t, func(t *rapid.T) {
		content := rapid.SliceOf(rapid.Byte()).Draw(t, "content")
		d, err := ring.NewDataKey(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		text := d.Seal(content)
		column := d.Name() + rapid.String().Draw(t, "key of a client")
		name, clientKey := Split(column)
		e, err := again.DataKey(name)
		if err != nil || name+clientKey != column || name != d.Name() || !bytes.Equal(e.Seal(content), text) {
			t.Fatalf("another node seals differently: %v", err)
		}
		if clear, err := e.Open(text); err != nil || !bytes.Equal(clear, content) || Size(column, int64(len(text))) != int64(len(content)) {
			t.Fatalf("got %q, %v, size %d", clear, err, Size(column, int64(len(text))))
		}
		if len(content) > 8 && bytes.Contains(text, content) {
			t.Fatal("the content is in clear")
		}
		text[rapid.IntRange(0, len(text)-2).Draw(t, "at")] ^= 1
		if _, err := e.Open(text); err == nil {
			t.Fatal("a changed text was accepted")
		}
	})
	d, err := ring.NewDataKey(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := d.Open([]byte("password: in clear, by hand")); !errors.Is(err, ErrClear) {
		t.Errorf("a clear text: %v", err)
	}
	key, text, err := ring.Seal(t.Context(), []byte("hello"))
	if err != nil || !IsSealed(key) {
		t.Fatalf("got %q, %v", key, err)
	}
	if clear, err := again.Open(key, text); string(clear) != "hello" || err != nil {
		t.Errorf("got %q, %v", clear, err)
	}
	wrong := NewKeyring(other)
	for range 2 { // each change of a root key adds it again
		if wrong.Add(stored) {
			t.Error("a root key was opened with another master key")
		}
	}
	if _, err := wrong.Open(key, text); fault.CodeOf(err) != CodeKeyMissing {
		t.Errorf("got %v", err)
	}
	if err := wrong.Err(); err == nil || !strings.Contains(err.Error(), one.ID) || !strings.Contains(err.Error(), other.ID) || !strings.Contains(err.Error(), "master-key-file") {
		t.Errorf("the error names neither cause nor fix: %v", err)
	}
}

// TestAddUsesRewrappedRootKeyAfterRotation adds a root key wrapped before a rotation to a keyring that has
// only the new master key.
func TestAddUsesRewrappedRootKeyAfterRotation(t *testing.T) {
	former, current := master(t, strings.Repeat("a", 32)), master(t, strings.Repeat("b", 32))
	before, both := former.wrap(newRoot(), 7), NewKeyring(current, former)
	both.Add(before)
	after, err := both.Rewrap(before)
	if err != nil {
		t.Fatal(err)
	}
	ring := NewKeyring(current)
	ring.Newer = func(id string) *Root {
		if id != after.ID {
			return nil
		}
		return after
	}
	if !ring.Add(before) || ring.Err() != nil || !ring.Active() {
		t.Errorf("the root key was not accepted: %v", ring.Err())
	}
}

func TestParseMasters(t *testing.T) {
	list, err := ParseMasters("# current\n" + NewMasterText() + "\n\n  " + strings.Repeat("k", 40) + "  \r\n")
	if err != nil || len(list) != 2 || list[0].ID == list[1].ID {
		t.Errorf("got %v, %v", list, err)
	}
	for text, want := range map[string]string{"": "no master key", "#x\n": "no master key", "short\n": "at least 32"} {
		if _, err := ParseMasters(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func BenchmarkSeal(b *testing.B) {
	ring := NewKeyring(master(b, strings.Repeat("a", 32)))
	ring.Add(ring.masters[0].wrap(newRoot(), 0))
	d, _ := ring.NewDataKey(b.Context())
	for _, size := range []int{1 << 10, 100 << 10} {
		content := bytes.Repeat([]byte("k: v\n"), size/5)
		sealed := d.Seal(content)
		b.Run("seal", func(b *testing.B) {
			b.SetBytes(int64(size))
			for b.Loop() {
				d.Seal(content)
			}
		})
		b.Run("open", func(b *testing.B) {
			b.SetBytes(int64(size))
			for b.Loop() {
				_, _ = d.Open(sealed)
			}
		})
	}
}
