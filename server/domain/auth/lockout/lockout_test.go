package lockout

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestLockoutDoublesUpToOneHour(t *testing.T) {
	g, now := New(5), time.UnixMilli(1_800_000_000_000)
	fail := func() error {
		end, _, err := g.Begin("admin", false, now)
		if err == nil {
			end(Failed)
		}
		return err
	}
	for _, want := range []time.Duration{1, 2, 4, 8, 16, 32, 60, 60} {
		want *= time.Minute
		for i := range 5 {
			if err := fail(); err != nil {
				t.Fatalf("failure %d before a lock of %s: %v", i, want, err)
			}
		}
		if err := fail(); RetryAfter(err) != want {
			t.Fatalf("locked for %s, not %s", RetryAfter(err), want)
		}
		now = now.Add(want)
	}
	now = now.Add(2 * time.Hour)
	for range 5 {
		_ = fail()
	}
	if err := fail(); RetryAfter(err) != time.Minute {
		t.Errorf("after a quiet time: %v", err)
	}
}

func TestConcurrentAttemptsAllowNoExtraGuesses(t *testing.T) {
	g, now := New(5), time.UnixMilli(1_800_000_000_000)
	var ends []func(Result)
	for {
		end, _, err := g.Begin("admin", false, now)
		if err != nil {
			if len(ends) != 5 || fault.CodeOf(err) != CodeLocked {
				t.Fatal(len(ends), err)
			}
			break
		}
		ends = append(ends, end)
	}
	ends[0](Unchecked)
	if _, _, err := g.Begin("admin", false, now); err != nil {
		t.Error("one that said nothing counts:", err)
	}
	if _, _, err := g.Begin("eve", false, now); err != nil {
		t.Error("another name:", err)
	}
}

func TestSuccessResetsFailures(t *testing.T) {
	g, now := New(5), time.UnixMilli(1_800_000_000_000)
	for i := range 50 {
		end, _, err := g.Begin("admin", false, now)
		if err != nil {
			t.Fatal(i, err)
		}
		if i%5 == 4 {
			end(Passed)
		} else {
			end(Failed)
		}
	}
}

func TestGuardEvictsLeastRecentlyUsedKeys(t *testing.T) {
	g, now := New(1), time.UnixMilli(1_800_000_000_000)
	for i := range maxGuarded + 10 {
		end, _, err := g.Begin(fmt.Sprint(i), false, now)
		if err != nil {
			t.Fatal(err)
		}
		end(Failed)
		if _, _, err := g.Begin("0", false, now); i > 0 && err == nil {
			t.Fatal("one that is asked for is forgotten, at", i)
		}
	}
	if len(g.byKey) != maxGuarded || g.others.Len() != maxGuarded {
		t.Error(len(g.byKey), g.others.Len())
	}
}

func TestNetworkGroupsIPv6ByPrefix(t *testing.T) {
	for _, tt := range []struct{ ip, want string }{
		{"10.1.2.3", "10.1.2.3"},
		{"::ffff:10.1.2.3", "10.1.2.3"},
		{"2001:db8:1:2:3:4:5:6", "2001:db8:1:2::/64"},
		{"fe80::1%eth0", "fe80::/64"},
		{"", ""},
		{"@", "@"},
	} {
		if got := Network(tt.ip); got != tt.want {
			t.Errorf("%q counts as %q, not %q", tt.ip, got, tt.want)
		}
	}
}
