package lock

import (
	"reflect"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock/lockpb"
)

func command(t interface{ Fatal(...any) }, kind journal.Kind, m proto.Message) journal.Command {
	b, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return journal.Command{Kind: kind, Body: b}
}

func TestDecideLockCommands(t *testing.T) {
	alice, bob := &lockpb.Actor{User: "alice", Ip: "10.0.0.1"}, &lockpb.Actor{User: "bob"}
	for _, tt := range []struct {
		name string
		kind journal.Kind
		do   proto.Message
		// held is the initial lock on key "a", with token 7 and two renewals. nil means free.
		held     *Lock
		code     fault.Code
		token    uint64 // token of "a" afterwards, 0 if free
		renewals uint64
		rows     int
		told     []Event
	}{
		{name: "a free lock is acquired, with a token after the last", kind: KindAcquire, do: &lockpb.Acquire{Key: "a", Owner: "o", Actor: alice, AtMs: 5, LeaseMs: 10},
			token: 10, rows: 2, told: []Event{{Op: OpAcquire, User: "alice", IP: "10.0.0.1"}}},
		{name: "a token is no less than the time", kind: KindAcquire, do: &lockpb.Acquire{Key: "a", AtMs: 1000, LeaseMs: 10}, token: 1000, rows: 2, told: []Event{{Op: OpAcquire}}},
		{name: "a held lock is refused, however late it is", kind: KindAcquire, do: &lockpb.Acquire{Key: "a", Owner: "o", AtMs: 1 << 40, LeaseMs: 10}, held: &Lock{},
			code: CodeHeld, token: 7, renewals: 2},
		{name: "its owner is refused, too", kind: KindAcquire, do: &lockpb.Acquire{Key: "a", Owner: "o", LeaseMs: 10}, held: &Lock{Owner: "o"}, code: CodeHeld, token: 7, renewals: 2},
		{name: "a lock whose lease ran out changes hands", kind: KindAcquire, do: &lockpb.Acquire{Key: "a", LeaseMs: 10, Lapsed: &lockpb.Lapsed{Key: "a", Token: 7, Renewals: 2}}, held: &Lock{},
			token: 10, rows: 2, told: []Event{{Op: OpExpire}, {Op: OpAcquire}}},
		{name: "a lease that was renewed since has not run out", kind: KindAcquire, do: &lockpb.Acquire{Key: "a", LeaseMs: 10, Lapsed: &lockpb.Lapsed{Key: "a", Token: 7, Renewals: 1}}, held: &Lock{},
			code: CodeHeld, token: 7, renewals: 2},
		{name: "nor has that of the holder after", kind: KindAcquire, do: &lockpb.Acquire{Key: "a", LeaseMs: 10, Lapsed: &lockpb.Lapsed{Key: "a", Token: 6, Renewals: 2}}, held: &Lock{},
			code: CodeHeld, token: 7, renewals: 2},
		{name: "a holder renews", kind: KindRenew, do: &lockpb.Renew{Key: "a", Token: 7, LeaseMs: 20}, held: &Lock{}, token: 7, renewals: 3, rows: 1},
		{name: "who held it before can't renew", kind: KindRenew, do: &lockpb.Renew{Key: "a", Token: 6, LeaseMs: 20}, held: &Lock{}, code: CodeLost, token: 7, renewals: 2},
		{name: "nobody can renew a free lock", kind: KindRenew, do: &lockpb.Renew{Key: "a", LeaseMs: 20}, code: CodeLost},
		{name: "a holder releases", kind: KindRelease, do: &lockpb.Release{Key: "a", Token: 7, Actor: bob}, held: &Lock{Owner: "o"}, rows: 1, told: []Event{{Op: OpRelease, User: "bob"}}},
		{name: "who held it before can't release", kind: KindRelease, do: &lockpb.Release{Key: "a", Token: 6}, held: &Lock{}, token: 7, renewals: 2},
		{name: "anybody releases a lock without an owner", kind: KindRelease, do: &lockpb.Release{Key: "a"}, held: &Lock{}, rows: 1, told: []Event{{Op: OpRelease}}},
		{name: "but not one that has one", kind: KindRelease, do: &lockpb.Release{Key: "a"}, held: &Lock{Owner: "o"}, token: 7, renewals: 2},
		{name: "a free lock can't be released", kind: KindRelease, do: &lockpb.Release{Key: "a"}},
		{name: "a lease that ran out ends", kind: KindExpire, do: &lockpb.Expire{Lapsed: []*lockpb.Lapsed{{Key: "a", Token: 7, Renewals: 2}, {Key: "b", Token: 1}}}, held: &Lock{Owner: "o"},
			rows: 1, told: []Event{{Op: OpExpire}}},
		{name: "one that was renewed since does not", kind: KindExpire, do: &lockpb.Expire{Lapsed: []*lockpb.Lapsed{{Key: "a", Token: 7, Renewals: 1}}}, held: &Lock{}, token: 7, renewals: 2},
	} {
		s := NewState()
		s.Load(Change{After: &Lock{Token: 9}})
		if tt.held != nil {
			l := *tt.held
			l.Key, l.Token, l.Renewals = "a", 7, 2
			s.Load(Change{After: &l})
		}
		var told []Event
		s.onEvent = func(h Event) {
			if h.Lock == nil || h.Lock.Key != "a" {
				t.Errorf("%s: told of %+v", tt.name, h.Lock)
			}
			h.Lock = nil
			told = append(told, h)
		}
		out, changes, err := s.Decide(command(t, tt.kind, tt.do))
		if err != nil || fault.CodeOf(out.Err()) != tt.code {
			t.Errorf("%s: %v, %v", tt.name, out.Err(), err)
		}
		if len(changes) != tt.rows || !reflect.DeepEqual(told, tt.told) {
			t.Errorf("%s: %d rows changed, told %+v", tt.name, len(changes), told)
		}
		l := s.Get("a")
		if l == nil {
			l = &Lock{}
		}
		if l.Token != tt.token || l.Renewals != tt.renewals {
			t.Errorf("%s: held as %+v", tt.name, l)
		}
		if tt.code == "" && out.Lock != nil && out.Lock != l {
			t.Errorf("%s: answered %+v", tt.name, out.Lock)
		}
	}
}

func anyCommand(t *rapid.T, tokens []uint64) journal.Command {
	key := rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "key")
	token := rapid.SampledFrom(tokens).Draw(t, "token")
	lapsed := &lockpb.Lapsed{Key: key, Token: token, Renewals: rapid.Uint64Range(0, 1).Draw(t, "renewals")}
	kind := rapid.SampledFrom([]journal.Kind{KindAcquire, KindRenew, KindRelease, KindExpire, KindEnter, KindEnter, KindExtend, KindLeave}).Draw(t, "kind")
	session := rapid.SampledFrom([]string{"s", "t"}).Draw(t, "session")
	m := map[journal.Kind]proto.Message{
		KindAcquire: &lockpb.Acquire{Key: key, Owner: rapid.SampledFrom([]string{"", "o"}).Draw(t, "owner"), AtMs: rapid.Int64Range(0, 50).Draw(t, "at"), LeaseMs: 5, Lapsed: lapsed},
		KindRenew:   &lockpb.Renew{Key: key, Token: token, LeaseMs: 6}, KindRelease: &lockpb.Release{Key: key, Token: token},
		KindExpire: &lockpb.Expire{Lapsed: []*lockpb.Lapsed{lapsed}},
		KindEnter:  &lockpb.Enter{Acquire: &lockpb.Acquire{Key: key, Owner: "o", LeaseMs: 5, Lapsed: lapsed}, Session: session, Reentrant: true},
		KindExtend: &lockpb.Extend{Key: key, Owner: "o", Session: session, LeaseMs: 6}, KindLeave: &lockpb.Leave{Key: key, Owner: "o", Session: session},
	}[kind]
	return command(t, kind, m)
}

// TestApplyExternalMatchesDecide also compares a state that loads only the rows each command
// touches, as with MySQL, and a state filled by Replace.
func TestApplyExternalMatchesDecide(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var decided, taken []Event
		a, b, c := NewState(), NewState(), NewState()
		a.onEvent = func(h Event) { decided = append(decided, h) }
		b.onEvent = func(h Event) { taken = append(taken, h) }
		tokens := []uint64{0}
		last := uint64(0)
		for range rapid.IntRange(1, 30).Draw(t, "n") {
			cmd := anyCommand(t, tokens)
			keys, err := Touches(cmd)
			if err != nil {
				t.Fatal(err)
			}
			part := NewState()
			for _, key := range keys {
				if l := a.Row(key); l != nil {
					part.Load(Change{After: l})
				}
			}
			out, changes, err := a.Decide(cmd)
			if err != nil {
				t.Fatal(err)
			}
			if other, same, err := part.Decide(cmd); err != nil || !reflect.DeepEqual(other, out) || !reflect.DeepEqual(same, changes) {
				t.Fatalf("with what it touches it is decided as %+v, else as %+v (%v)", other, out, err)
			}
			if out.Lock != nil {
				tokens = append(tokens, out.Lock.Token)
				if cmd.Kind == KindAcquire && out.Lock.Token <= last {
					t.Fatalf("the token %d came after %d", out.Lock.Token, last)
				}
				last = max(last, out.Lock.Token)
			}
			for _, c := range changes {
				b.ApplyExternal(c.(Change))
				b.ApplyExternal(Change{Before: c.(Change).Before, After: c.(Change).After}) // applying it again has no effect
			}
		}
		if !reflect.DeepEqual(a.All(), b.All()) || !reflect.DeepEqual(a.Row(""), b.Row("")) || !reflect.DeepEqual(decided, taken) {
			t.Fatalf("held %v, not %v; told %v, not %v", b.All(), a.All(), taken, decided)
		}
		c.Load(Change{After: &Lock{Key: "b", Token: 1}})
		c.Load(Change{After: &Lock{Key: "d", Token: 2}})
		c.Replace(b)
		if !reflect.DeepEqual(a.All(), c.All()) || !reflect.DeepEqual(a.Row(""), c.Row("")) {
			t.Fatalf("replaced, it holds %v, not %v", c.All(), a.All())
		}
	})
}
