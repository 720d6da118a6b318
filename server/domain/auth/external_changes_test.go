package auth

import (
	"reflect"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

func anyCommand(t *rapid.T) journal.Command {
	user := rapid.SampledFrom([]string{"u", "v"}).Draw(t, "user")
	id := rapid.SampledFrom([]string{"1", "2", "3"}).Draw(t, "id")
	hash := rapid.SampledFrom([]string{"h", "i"}).Draw(t, "hash")
	at := rapid.Int64Range(1, 50).Draw(t, "at")
	session := &authpb.Session{Id: id, User: user, CreatedMs: at, ExpiresMs: at + 10}
	by := &authpb.Actor{User: rapid.SampledFrom([]string{"u", "v"}).Draw(t, "by")}
	role := rapid.SampledFrom([]string{RoleAdmin, "dev"}).Draw(t, "role")
	revoke := rapid.Bool().Draw(t, "take")
	all := map[journal.Kind]proto.Message{
		KindAdopt:   &authpb.Adopt{Users: []*authpb.Adopt_User{{Name: user, Hash: hash, Roles: []string{role}}}, Replace: revoke},
		KindAddUser: &authpb.AddUser{Name: user, Hash: hash, Roles: []string{role}, AtMs: at, Actor: by}, KindRemoveUser: &authpb.RemoveUser{Name: user, Actor: by},
		KindSetRole:          &authpb.SetRole{Role: role, Users: []string{"u", "v"}[:1+int(at%2)], Take: revoke, AtMs: at, Actor: by},
		KindPermit:           &authpb.Permit{Permissions: []*authpb.Permit_Permission{{Role: role, Resource: id, Action: Read}}, Take: revoke, Actor: by},
		KindAdmit:            &authpb.Admit{Session: session, Hash: ForeignMark, Roles: []string{role}, Managed: []string{"a"}, AtMs: at, MaxUser: 2, MaxAll: 3},
		KindSyncUser:         &authpb.SyncUser{Name: user, Hash: rapid.SampledFrom([]string{ldapMark, ldapDisabled}).Draw(t, "mark"), IfHash: rapid.SampledFrom([]string{"", hash, ldapMark}).Draw(t, "before"), Roles: []string{role}, Removed: []string{"dev"}, AtMs: at},
		KindAdoptPermissions: &authpb.AdoptPermissions{Permissions: []*authpb.Permit_Permission{{Role: role, Resource: id, Action: Write}, {Role: role, Resource: id, Action: Read}}},
		KindAddFirst:         &authpb.AddFirst{Name: user, Hash: "h", Roles: []string{RoleAdmin}, AtMs: at, Session: session}, KindSetPassword: &authpb.SetPassword{Name: user, IfHash: hash, Hash: "i", AtMs: at, Keep: id},
		KindOpen: &authpb.Open{Session: session, IfHash: hash, MaxUser: 2, MaxAll: 2}, KindEnd: &authpb.End{Id: id}, KindEndAll: &authpb.EndAll{User: user, Except: id},
		KindSweep: &authpb.Sweep{AtMs: at, Limit: 2}, KindExtend: &authpb.Extend{Sessions: []*authpb.Session{{Id: id, ExpiresMs: at + 20}}},
	}
	kind := KindAddFirst + journal.Kind(rapid.IntRange(0, int(KindSyncUser-KindAddFirst)).Draw(t, "kind"))
	b, err := proto.Marshal(all[kind])
	if err != nil {
		t.Fatal(err)
	}
	return journal.Command{Kind: kind, Body: b}
}

func TestApplyExternalMatchesDecide(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := NewState(), NewState()
		for _, cmd := range rapid.SliceOfN(rapid.Custom(anyCommand), 1, 40).Draw(t, "commands") {
			_, changes, err := a.Decide(cmd)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range append(changes, changes...) {
				b.ApplyExternal(c)
			}
		}
		if !reflect.DeepEqual(a.Users(), b.Users()) || !reflect.DeepEqual(a.Sessions(""), b.Sessions("")) || !reflect.DeepEqual(a.Permissions(), b.Permissions()) {
			t.Fatalf("held %v %v, not %v %v", b.Users(), b.Sessions(""), a.Users(), a.Sessions(""))
		}
	})
}

func TestApplyExternalKeepsSessionLastSeen(t *testing.T) {
	s := NewState()
	s.LoadUser(&User{Name: "u"})
	s.LoadSession(&Session{ID: "1", User: "u", ExpiresMs: 100})
	s.useSession([]byte("1"), 50, true)
	s.ApplyExternal(SessionChange{After: &Session{ID: "1", User: "u", ExpiresMs: 200}})
	if got := s.lastSeen("1"); got != 50 {
		t.Errorf("used last at %d", got)
	}
	s.ApplyExternal(SessionChange{Before: &Session{ID: "1"}})
	if _, _, ok := s.useSession([]byte("1"), 60, true); ok {
		t.Error("a session that ended elsewhere is still open here")
	}
}
