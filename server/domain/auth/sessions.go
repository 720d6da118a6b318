package auth

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

const (
	// maxSessionLifetime is the maximum lifetime of a session, even if it is in use.
	maxSessionLifetime = 7 * 24 * time.Hour
	// maxSessionsPerUser and maxSessions are the maximum numbers of sessions per user and in total. If a new
	// session exceeds a limit, the oldest sessions end.
	maxSessionsPerUser = 50
	maxSessions        = 10_000
	// maxCommandSessions replaces maxSessionsPerUser for the command line, because a pipeline may log in for each job.
	maxCommandSessions = 1000
	// commandAgent is Session.Agent of a login of the command line.
	commandAgent = "Nacre CLI"
	// maxAgent is the maximum number of bytes stored of a browser's user agent.
	maxAgent = 256
	// extendInterval is the minimum time between two extensions of the same session.
	extendInterval = 10 * time.Minute
)

// Sessions manages the login sessions of the console and the command line. Logins and AccessTokens open them.
type Sessions struct {
	*store
	twoFactor   *TwoFactor
	idleTimeout time.Duration
}

// open opens a session for an authenticated user and returns its token.
func (s *Sessions) open(ctx context.Context, u *User, ip, agent string) (string, error) {
	token, n := s.prepare(u.Name, ip, agent)
	_, err := s.submit(ctx, KindOpen, &authpb.Open{Session: n, IfHash: u.Hash, MaxUser: s.limitOf(u.Name), MaxAll: maxSessions})
	if s.outage.caused(err) {
		err = s.outage.open(ctx, n, u.Hash)
	}
	if err != nil {
		return "", err
	}
	return token, nil
}

// limitOf returns how many sessions a user may have after a login to the console. Those of the command line don't count.
func (s *Sessions) limitOf(user string) int64 {
	limit := int64(maxSessionsPerUser)
	for _, n := range s.state.Sessions(user) {
		if n.Agent == commandAgent && limit < maxCommandSessions {
			limit++
		}
	}
	return limit
}

// openForCommand opens a session that lasts as long as an access token, and returns its ID. No cookie leads to it.
func (s *Sessions) openForCommand(ctx context.Context, u *User, ip string) (id string, _ error) {
	_, n := s.prepare(u.Name, ip, commandAgent)
	n.ExpiresMs = clock.Millis(s.clock) + (TokenLife + tokenGrace).Milliseconds()
	_, err := s.submit(ctx, KindOpen, &authpb.Open{Session: n, IfHash: u.Hash, MaxUser: maxCommandSessions, MaxAll: maxSessions})
	if err != nil {
		return "", err
	}
	return n.Id, nil
}

// hasSession reports whether a session is active. `used` records its use.
func (s *store) hasSession(id []byte, used bool) bool {
	_, _, ok := s.outage.find(id, used)
	return ok
}

func (s *Sessions) prepare(user, ip, agent string) (string, *authpb.Session) {
	token, now := rand.Text(), clock.Millis(s.clock)
	agent = excerpt.LimitBytes(agent, maxAgent)
	return token, &authpb.Session{Id: SessionID(token), User: user, Ip: ip, Agent: agent, CreatedMs: s.twoFactor.sessionStartMs(), ExpiresMs: now + s.idleTimeout.Milliseconds()}
}

// SessionID returns the id of the session that belongs to a token.
func SessionID(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}

// Use returns the user and session of a token. It returns false if the session has ended. It also
// records that the session was used, which delays its expiry. It reads memory only.
func (s *Sessions) Use(token string) (*User, *Session, bool) { return s.find(token, true) }

// Find is like Use, but doesn't count as use of the session. It is meant for automatic requests
// of an open console page, so that the session can expire while the user is away.
func (s *Sessions) Find(token string) (*User, *Session, bool) {
	return s.find(token, false)
}

func (s *Sessions) find(token string, used bool) (*User, *Session, bool) {
	sum := sha256.Sum256([]byte(token))
	var id [2 * sha256.Size]byte
	hex.Encode(id[:], sum[:])
	return s.outage.find(id[:], used)
}

// Await waits for the cluster's latest changes if this node doesn't know the session of a token, since another node may
// have just opened the session. If the wait fails, it returns the fault of Service.CatchUp. While an outage makes the
// node read-only, it ignores that fault, so that the user can sign in again.
func (s *Sessions) Await(ctx context.Context, token string) error {
	if _, _, known := s.Find(token); known || token == "" {
		return nil
	}
	if err := s.CatchUp(ctx, Miss{}); err != nil && !s.outage.isActive() {
		return err
	}
	return nil
}

// Admits reports whether the session with this ID is active and its user doesn't have to set up a second factor first.
// It doesn't count as use of the session.
func (s *Sessions) Admits(id string) bool {
	u, n, ok := s.outage.find([]byte(id), false)
	return ok && !s.twoFactor.SetupRequired(u, n)
}

// Logout ends the session of a token. An unknown token is not an error.
func (s *Sessions) Logout(ctx context.Context, token string) error {
	_, n, ok := s.Use(token)
	if !ok {
		return nil
	}
	return s.logout(ctx, n)
}

// LogoutCommand ends the login of the command line that u authenticated with. It returns a Denied fault if u has sent
// other credentials.
func (s *Sessions) LogoutCommand(ctx context.Context, u *User) error {
	if u.session == nil {
		return fault.New(fault.Denied, "permission denied: these credentials have no session that could be ended").WithCode(CodeMayNot)
	}
	if _, n, ok := s.outage.find(u.session, false); ok {
		return s.logout(ctx, n)
	}
	return nil
}

func (s *Sessions) logout(ctx context.Context, n *Session) error {
	if s.outage.isActive() {
		return s.outage.end(ctx, n)
	}
	_, err := s.end(ctx, Actor{User: n.User, IP: n.IP}, n.ID)
	return err
}

// End ends a session. Administrators can end any session, other users only their own. It returns false
// if the session is unknown or the actor may not end it.
func (s *Sessions) End(ctx context.Context, by Actor, id string) (bool, error) {
	if user := s.state.userOf(id); user == "" || user != by.User && !s.isAdmin(by) {
		return false, nil
	}
	return s.end(ctx, by, id)
}

func (s *Sessions) end(ctx context.Context, by Actor, id string) (bool, error) {
	out, err := s.submit(ctx, KindEnd, &authpb.End{Id: id, Actor: actorPB(by)})
	return out.Ended > 0, err
}

// EndAll ends all sessions of a user except keepID, and returns their number. It returns a Denied fault if
// the actor is neither this user nor an administrator.
func (s *Sessions) EndAll(ctx context.Context, by Actor, user, keepID string) (int, error) {
	if by.User != user && !s.isAdmin(by) {
		return 0, fault.New(fault.Denied, "permission denied: only administrators can end the sessions of other users")
	}
	if s.state.User(user) == nil {
		return 0, nil
	}
	out, err := s.submit(ctx, KindEndAll, &authpb.EndAll{User: user, Except: strings.ToValidUTF8(keepID, ""), Actor: actorPB(by)})
	return out.Ended, err
}

// List returns the active sessions of a user, the newest first.
func (s *Sessions) List(user string) []Session {
	if user == "" {
		return nil
	}
	var found []Session
	now := clock.Millis(s.clock)
	for _, n := range slices.Backward(s.state.Sessions(user)) {
		if n.ExpiresMs > now {
			found = append(found, *n)
		}
	}
	return found
}

// LastSeen returns when a session was last used, in Unix milliseconds. If it hasn't been used since this
// process started, it returns the creation time. It returns 0 for an unknown session.
func (s *Sessions) LastSeen(id string) int64 { return s.state.lastSeen(id) }

func (s *Sessions) extendInterval() time.Duration { return min(extendInterval, s.idleTimeout/10) }

// maintain submits commands that extend the sessions in use and delete expired ones.
func (s *Sessions) maintain(ctx context.Context) error {
	now := clock.Millis(s.clock)
	var extend authpb.Extend
	ended := false
	for _, n := range s.state.Sessions("") {
		if n.ExpiresMs <= now {
			ended = true
			continue
		}
		if n.Agent == commandAgent || n.User == markOwner {
			continue
		}
		until := min(s.state.lastSeen(n.ID)+s.idleTimeout.Milliseconds(), n.CreatedMs+s.lifetimeOf(n.User).Milliseconds())
		later := until - n.ExpiresMs
		if len(extend.Sessions) < maxBatch && later >= s.extendInterval().Milliseconds() {
			extend.Sessions = append(extend.Sessions, &authpb.Session{Id: n.ID, ExpiresMs: until})
		}
	}
	var errs []error
	if len(extend.Sessions) > 0 {
		_, err := s.submit(ctx, KindExtend, &extend)
		errs = append(errs, err)
	}
	if ended {
		_, err := s.submit(ctx, KindSweep, &authpb.Sweep{AtMs: now, Limit: maxBatch})
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
