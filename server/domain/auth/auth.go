// Package auth implements authentication and authorization: users, console sessions, access tokens of
// applications, and permissions of roles.
//
// Everything except tokens is stored through commands of the journal, so a restart doesn't log anyone out. No
// secret is stored: passwords are kept as bcrypt hashes, session tokens as SHA-256. Access tokens of
// applications are signed and not stored.
package auth

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/lockout"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

// RoleAdmin is the role of administrators, who may do everything. Nacos uses the same name.
const RoleAdmin = "ROLE_ADMIN"

// User is an account that can log in. It is immutable.
type User struct {
	Name string
	// Hash is the bcrypt hash of the password. If the user signs in through an identity provider, Hash starts
	// with ForeignMark instead, and for a user of the LDAP directory with ldapMark.
	Hash  string
	Roles []string
	// CreatedMs distinguishes the user from earlier users with the same name. It is 0 for users that Nacos
	// created.
	CreatedMs, ModifiedMs int64
	// Token is the API token that the user's request was sent with, nil for none. It limits what the user may do.
	Token *apitoken.Token
	// LoginExpiresMs is the expiry time of the access token that the request was sent with, 0 for none.
	LoginExpiresMs int64

	// session is the ID of the session of the command line that the request was sent with, nil for none.
	session []byte
	// network is set if the request had no login, and was admitted because of its address.
	network *network
}

// CredentialName returns what the audit log and the history show beside the user: the name of the request's API token,
// or the network that admitted the request. It is "" for an ordinary login.
func (u *User) CredentialName() string {
	switch {
	case u.Token != nil:
		return u.Token.Name
	case u.network != nil:
		return u.network.label
	}
	return ""
}

// HasRole reports whether u has the role. With an API token, administrators have RoleAdmin only if the token
// permits administration.
func (u *User) HasRole(role string) bool {
	return slices.Contains(u.Roles, role) && (role != RoleAdmin || u.Token == nil || u.Token.Access == apitoken.AccessAdmin)
}

// ForeignMark is the prefix of User.Hash for users of an identity provider, who have no password here. The
// text after the prefix identifies the account at the provider. No password hash starts with this prefix.
const ForeignMark = "{oidc}"

// Foreign reports whether the user signs in through an identity provider or the LDAP directory, and has no
// password here.
func (u *User) Foreign() bool { return strings.HasPrefix(u.Hash, ForeignMark) || u.InDirectory() }

// Session is a login session of the console or the command line. It is immutable.
type Session struct {
	// ID is the hexadecimal SHA-256 of the token. It identifies the session but doesn't grant access to it.
	ID              string
	User, IP, Agent string
	CreatedMs       int64
	// ExpiresMs is the expiry time. Using the session extends it.
	ExpiresMs int64
}

// Actor is the user who makes a change.
type Actor struct {
	User, IP string
	// Session is the id of the user's session, "" if there is none.
	Session string
}

// UserChange is a change of a user's row. Before is nil for a new user. After is nil for a deleted user.
type UserChange struct{ Before, After *User }

// Size implements journal.Change.
func (UserChange) Size() int { return 0 }

// SessionChange is a change of a session's row. Before is nil for a new session. After is nil for a session
// that ended.
type SessionChange struct{ Before, After *Session }

// Size implements journal.Change.
func (SessionChange) Size() int { return 0 }

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Ended is the number of sessions that the command ended.
	Ended int
	// Adopted holds the results of an import, in the order of the command.
	Adopted []journal.Adopted
	// Changed is the number of users or permissions that changed.
	Changed int
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// activeSession is a session with the time of its last use, which is kept only in memory.
type activeSession struct {
	*Session
	seenMs atomic.Int64 // time of the last use in Unix milliseconds
}

// State holds all users, sessions and permissions in memory and decides commands on them. Only one goroutine
// may write; reads are safe at any time.
type State struct {
	mu               sync.RWMutex
	users            map[string]*User
	removed          map[string]int64 // CreatedMs of deleted users by name, as far as this process knows
	sessions         map[string]*activeSession
	grants           map[string]map[Permission]struct{} // by role
	byNamespace      permissionIndex
	unloadedSessions int64 // number of existing sessions that aren't loaded; see SetOtherSessions

	// These are set only in the state of a Service; see password_changes.go.
	clock        clock.Clock
	newPasswords map[string]passwordChange // by user name
	woken        chan struct{}
}

// NewState returns an empty state.
func NewState() *State {
	return &State{
		users: make(map[string]*User), removed: make(map[string]int64), sessions: make(map[string]*activeSession),
		grants: make(map[string]map[Permission]struct{}), byNamespace: make(permissionIndex),
	}
}

// LoadUser adds a stored user.
func (s *State) LoadUser(u *User) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.users[u.Name] = u
}

// LoadSession adds a stored session.
func (s *State) LoadSession(n *Session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.put(n)
}

// put adds or replaces a session and keeps its time of last use. s.mu must be held.
func (s *State) put(n *Session) {
	h := &activeSession{Session: n}
	if before := s.sessions[n.ID]; before != nil {
		h.seenMs.Store(before.seenMs.Load())
	}
	s.sessions[n.ID] = h
}

// Replace implements journal.Domain. It preserves the times when sessions were last used.
func (s *State) Replace(loaded journal.Domain) {
	from := loaded.(*State)
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, h := range from.sessions {
		if before := s.sessions[id]; before != nil {
			h.seenMs.Store(before.seenMs.Load())
		}
	}
	for name, u := range from.users {
		s.notice(s.users[name], u)
	}
	s.users, s.sessions, s.grants, s.byNamespace = from.users, from.sessions, from.grants, from.byNamespace
}

// maxRemoved is the maximum number of entries in State.removed. Old entries can be dropped, because an entry
// only prevents a new user from getting the same CreatedMs as a deleted user with the same name.
const maxRemoved = 10_000

// remove deletes a user. s.mu must be held.
func (s *State) remove(u *User) {
	delete(s.users, u.Name)
	if len(s.removed) >= maxRemoved {
		clear(s.removed)
	}
	s.removed[u.Name] = u.CreatedMs
}

// creationMs returns the CreatedMs for a user created at nowMs. It differs from the CreatedMs of the previous
// user with this name.
func (s *State) creationMs(name string, nowMs int64) int64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if last, ok := s.removed[name]; ok && last >= nowMs && last < nowMs+1000 {
		return last + 1
	}
	return nowMs
}

// wasRemoved reports whether a user with this name was deleted, as far as this process knows.
func (s *State) wasRemoved(name string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	_, removed := s.removed[name]
	return removed
}

// User returns the user with this name, or nil if there is none.
func (s *State) User(name string) *User {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.users[name]
}

// Users returns all users, sorted by name.
func (s *State) Users() []*User {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.SortedFunc(maps.Values(s.users), func(a, b *User) int { return strings.Compare(a.Name, b.Name) })
}

// Sessions returns the sessions of a user, or all sessions if user is "", the oldest first. They include
// expired sessions that haven't been deleted yet.
func (s *State) Sessions(user string) []*Session {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.sessionsOf(user)
}

func (s *State) sessionsOf(user string) []*Session {
	var found []*Session
	for _, h := range s.sessions {
		if user == "" || h.User == user {
			found = append(found, h.Session)
		}
	}
	slices.SortFunc(found, func(a, b *Session) int {
		return cmp.Or(cmp.Compare(a.CreatedMs, b.CreatedMs), strings.Compare(a.ID, b.ID))
	})
	return found
}

// useSession returns a session that is valid at nowMs, and its user. If `used` is true, it updates the session's
// time of last use.
func (s *State) useSession(id []byte, nowMs int64, used bool) (*User, *Session, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	h := s.sessions[string(id)]
	if h == nil || h.ExpiresMs <= nowMs {
		return nil, nil, false
	}
	u := s.users[h.User]
	if u == nil || u.Disabled() || s.outlivedPassword(h.Session) {
		return nil, nil, false
	}
	if used {
		h.seenMs.Store(nowMs)
	}
	return u, h.Session, true
}

// lastSeen returns when a session was last used, as far as this process knows, in Unix milliseconds.
func (s *State) lastSeen(id string) int64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	h := s.sessions[id]
	if h == nil {
		return 0
	}
	return max(h.seenMs.Load(), h.CreatedMs)
}

// userOf returns the user of the session with this id, or "" if there is none.
func (s *State) userOf(id string) string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if h := s.sessions[id]; h != nil {
		return h.User
	}
	return ""
}

// empty reports whether there are no users.
func (s *State) empty() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.users) == 0
}

// Fault codes that callers check for. The comment on each code names its fault kind.
const (
	CodeSetUp     fault.Code = "setUpDone"            // Conflict: a user already exists; the setup link has been used
	CodeToken     fault.Code = "setUpToken"           // Denied: wrong setup link
	CodeLogin     fault.Code = fault.CodeLogin        // Denied: unknown user or wrong password
	CodeLocked    fault.Code = lockout.CodeLocked     // Limited: too many failed logins; see lockout.RetryAfter
	CodeDirectory fault.Code = "loginDirectory"       // Unavailable: the LDAP directory doesn't respond
	CodeBusy      fault.Code = passwords.CodeBusy     // Limited: too many concurrent logins
	CodePassword  fault.Code = passwords.CodeWeak     // Invalid: the new password isn't acceptable
	CodeName      fault.Code = "userNameBad"          // Invalid: the user name isn't acceptable
	CodeChanged   fault.Code = "passwordStale"        // Conflict: the password was changed meanwhile
	CodeExists    fault.Code = apitoken.CodeExists    // Conflict: a user with this name already exists
	CodeAdmin     fault.Code = "userIsAdmin"          // Conflict: administrators can't be deleted or remove their own role
	CodeForeign   fault.Code = "userForeign"          // Conflict: the user signs in through single sign-on and has no password
	CodeRole      fault.Code = "roleUnknown"          // NotFound: unknown role
	CodeExpired   fault.Code = fault.CodeTokenExpired // Denied: the client must log in again
	CodeForged    fault.Code = "tokenForged"          // Denied: the token wasn't issued by this server
	CodeMayNot    fault.Code = "mayNot"               // Denied: the user is authenticated but lacks the permission

	CodeAccessChanged fault.Code = "accessChanged" // Conflict: a user's access or a role is no longer as it was shown

	CodeNeedsCode fault.Code = "loginNeedsCode" // Denied: the password is correct, but the user also needs a code; see ChallengeOf
	CodeCode      fault.Code = "loginCode"      // Denied: wrong or already used authenticator code
	CodeChallenge fault.Code = "loginChallenge" // Denied: the login took too long and must be started again
)

const firstKind journal.Kind = 400

// Command kinds of this package. Numbers must not be reused.
const (
	KindAddFirst    = firstKind + 0
	KindSetPassword = firstKind + 1
	KindOpen        = firstKind + 2
	KindExtend      = firstKind + 3
	KindEnd         = firstKind + 4
	KindEndAll      = firstKind + 5
	KindSweep       = firstKind + 6
	KindAdopt       = firstKind + 7
	KindAddUser     = firstKind + 8
	KindRemoveUser  = firstKind + 9
	KindSetRole     = firstKind + 10
	KindPermit      = firstKind + 11

	KindAdoptPermissions = firstKind + 12
	KindAdmit            = firstKind + 13
	KindSyncUser         = firstKind + 14
	KindChangeAccess     = firstKind + 15
	KindMarkPassword     = firstKind + 16
)
