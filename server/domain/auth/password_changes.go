package auth

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"maps"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// This file makes a new password end the credentials that don't name the password that they were issued for: the tokens
// that Nacos or the previous release signed, and the sessions of a user whose password another program has replaced.
//
// Each node notices a new hash, wherever it comes from, and stores the time as a mark. Marks are rows of the session table,
// because they expire as sessions do and don't belong in backups.

const (
	// markOwner is Session.User of a mark. It is not a valid user name.
	markOwner = "*"
	// markImported is Session.Agent of the mark for a password that was copied from another server.
	markImported = "imported"
	// markLife outlasts the tokens of Nacre. nacosMarkLife is for those of Nacos, whose lifetime is a setting.
	markLife      = TokenLife + tokenGrace + maxClockSkew
	nacosMarkLife = 365 * 24 * time.Hour
)

// passwordStamp identifies the user's password in access tokens. It reveals nothing, because the hash has a random salt.
func (u *User) passwordStamp() string {
	if u.Foreign() {
		return "none" // the Hash of such a user changes with the roles
	}
	sum := sha256.Sum256([]byte(u.Hash))
	return hex.EncodeToString(sum[:8])
}

// samePassword reports whether two versions of a user have the same password, or both have none.
func (u *User) samePassword(o *User) bool { return u.Hash == o.Hash || u.Foreign() && o.Foreign() }

// markID returns the ID of the mark for the user's password. It isn't hexadecimal, so no session token leads to it.
func (u *User) markID() string { return "password-" + SessionID(u.Name + "\x00" + u.Hash)[:40] }

// passwordChange is a new password that this process has noticed, and whose mark may not be stored yet.
type passwordChange struct {
	markID string
	atMs   int64
	// external means that another program has written the hash, so no command has ended the user's sessions.
	external bool
}

// notice remembers that a user got another password. It affects no decision. `before` and `after` may be nil. s.mu must be held.
func (s *State) notice(before, after *User) {
	if s.clock == nil || before == nil || after == nil || before.samePassword(after) {
		return
	}
	c := passwordChange{markID: after.markID(), atMs: clock.Millis(s.clock), external: before.ModifiedMs == after.ModifiedMs}
	s.newPasswords[after.Name] = c
	if c.external {
		s.wake()
	}
}

// wake makes Service.Run clean up after a change by another program.
func (s *State) wake() {
	select {
	case s.woken <- struct{}{}:
	default:
	}
}

// passwordSince returns when a user got the password with this mark, or 0 if no change is known.
func (s *State) passwordSince(name, markID string) (atMs int64, imported bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if mark := s.sessions[markID]; mark != nil {
		return mark.CreatedMs, mark.Agent == markImported
	}
	return s.newPasswords[name].atMs, false
}

// outlivedPassword reports whether another program has replaced the password that opened a session. s.mu must be held.
func (s *State) outlivedPassword(n *Session) bool {
	c := s.newPasswords[n.User]
	return c.external && n.CreatedMs <= c.atMs
}

func (s *State) markPassword(m *authpb.MarkPassword) (Outcome, []journal.Change) {
	if s.sessions[m.Id] != nil {
		return Outcome{}, nil
	}
	mark := &Session{ID: m.Id, User: markOwner, CreatedMs: m.AtMs, ExpiresMs: m.ExpiresMs}
	if m.Imported {
		mark.Agent = markImported
	}
	return Outcome{}, []journal.Change{s.change(mark)}
}

func (a *Accounts) storeMark(ctx context.Context, id string, atMs int64, imported bool) error {
	m := &authpb.MarkPassword{Id: id, AtMs: atMs, ExpiresMs: atMs + a.markLife.Milliseconds(), Imported: imported}
	_, err := a.submit(ctx, KindMarkPassword, m)
	return err
}

// storePasswordChanges ends the sessions that have outlived their password, and stores the marks of the passwords that
// this process has noticed. What fails stays in effect on this node, and the next call tries again.
func (a *Accounts) storePasswordChanges(ctx context.Context) error {
	s := a.state
	s.mu.RLock()
	pending := maps.Clone(s.newPasswords)
	s.mu.RUnlock()
	var errs []error
	for name, c := range pending {
		errs = append(errs, a.storePasswordChange(ctx, name, c))
	}
	return errors.Join(errs...)
}

func (a *Accounts) storePasswordChange(ctx context.Context, name string, c passwordChange) error {
	s := a.state
	for _, n := range s.Sessions(name) {
		if c.external && n.CreatedMs <= c.atMs {
			if _, err := a.submit(ctx, KindEnd, &authpb.End{Id: n.ID, Actor: &authpb.Actor{User: name}}); err != nil {
				return err
			}
		}
	}
	if s.userOf(c.markID) == "" {
		if !journal.CanUse(a.journal, "nacre.auth.MarkPassword") {
			return nil // the mark waits for the last node's upgrade
		}
		if err := a.storeMark(ctx, c.markID, c.atMs, false); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.newPasswords[name] == c {
		delete(s.newPasswords, name)
	}
	return nil
}
