package auth

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

const (
	// In the User.Hash of single sign-on, recordMark follows the account, and is followed by a digest of each role that the provider gave
	// at the last login. A hash without the mark has no record of these roles.
	recordMark = ";"
	// recordDigest is the length of one digest. maxRecordedRoles of them fit into a column of 500 characters.
	recordDigest, maxRecordedRoles = 5, 90
	// maxSent limits ExternalIdentity.Sent, in bytes.
	maxSent = 2000
	// ssoSessionLifetime limits a session of single sign-on, even if it is in use. Only a login shows that the provider still
	// admits the user.
	ssoSessionLifetime = 12 * time.Hour
	// ssoLoginPart starts the part of a login in the audit log. The provider's roles follow it.
	ssoLoginPart = "single sign-on; "
)

// ExternalIdentity is the identity that a provider has confirmed.
type ExternalIdentity struct {
	// Name is the person's name at the provider. Account is the permanent identifier of the account at the provider.
	Name, Account string
	// Roles are the roles that the provider gives. They replace those that it gave before. Mapped are all roles that it can give.
	Roles, Mapped []string
	// Sent describes what the provider sent, for the audit log.
	Sent string
}

// WithSSO opens a session for a user whom an identity provider has authenticated, and returns its
// token. It creates the user if necessary. It returns a Conflict fault with code CodeExists if the name
// belongs to a user with a local password.
func (l *Logins) WithSSO(ctx context.Context, v ExternalIdentity, ip, agent string) (string, error) {
	hash := accountHash(v.Account)
	v.Name = l.state.nameOfAccount(v.Name, hash)
	sent := excerpt.LimitBytes(v.Sent, maxSent)
	if len(v.Roles) == 0 && len(v.Mapped) > 0 && sent != "" {
		l.log.logger.Info("single sign-on gave no role", "user", v.Name, "why", sent)
	}
	if err := l.accounts.dropLeftovers(ctx, v.Name); err != nil {
		return "", err
	}
	token, n := l.sessions.prepare(v.Name, ip, agent)
	now := clock.Millis(l.clock)
	n.ExpiresMs = min(n.ExpiresMs, now+ssoSessionLifetime.Milliseconds())
	err := l.outage.admit(ctx, &authpb.Admit{
		Session: n, Hash: hash, Sent: sent, Roles: v.Roles, Managed: l.providerRolesOf(ctx, v), Record: true,
		AtMs: l.state.creationMs(v.Name, now), MaxUser: maxSessionsPerUser, MaxAll: maxSessions,
	})
	if err != nil {
		return "", err
	}
	return token, nil
}

// providerRolesOf returns the roles that the provider gave to a user before this login. Without a record, these are the mapped roles,
// and those that can be shown to come from a login. Every other role counts as assigned by hand.
func (l *Logins) providerRolesOf(ctx context.Context, v ExternalIdentity) []string {
	u := l.state.User(v.Name)
	if u == nil || !u.usesSSO() {
		return v.Mapped
	}
	if roles, isRecorded := u.recordedRoles(); isRecorded {
		return roles
	}
	switch {
	case u.CreatedMs != 0 && u.ModifiedMs == u.CreatedMs: // the user has the roles of the first login
		return slices.Concat(v.Mapped, u.Roles)
	case l.auditTrail == nil || len(without(u.Roles, v.Mapped)) == 0:
		return v.Mapped
	}
	return slices.Concat(v.Mapped, rolesFromLogins(l.auditTrail(ctx, u.Name, u.CreatedMs)))
}

// rolesFromLogins returns the roles that a login has given, and no administrator since. The records are of one user, the newest first.
func rolesFromLogins(records []journal.AuditRecord) (roles []string) {
	var byHand []string
	for _, r := range records {
		if r.Action == grantAction("role", false) {
			byHand = append(byHand, r.Part)
		}
		if part, isSSO := strings.CutPrefix(r.Part, ssoLoginPart); isSSO && r.Action == "login" {
			list, _, _ := strings.Cut(part, ";")
			given := strings.Split(list, ", ")
			if checkRole(given[0]) == nil { // otherwise the text explains why there was no role
				roles = append(roles, without(given, byHand)...)
			}
		}
	}
	return sortedSet(roles)
}

// lifetimeOf returns how long a session of a user can last.
func (s *Sessions) lifetimeOf(name string) time.Duration {
	if u := s.state.User(name); u != nil && u.usesSSO() {
		return ssoSessionLifetime
	}
	return maxSessionLifetime
}

func (u *User) usesSSO() bool { return strings.HasPrefix(u.Hash, ForeignMark) }

// WithoutRoleRecord returns a User.Hash without the part that changes with the roles of single sign-on.
func WithoutRoleRecord(hash string) string {
	if strings.HasPrefix(hash, ForeignMark) {
		hash, _, _ = strings.Cut(hash, recordMark)
	}
	return hash
}

// recordedRoles returns those of the user's roles that the provider of single sign-on gave.
func (u *User) recordedRoles() (roles []string, isRecorded bool) {
	_, record, isRecorded := strings.Cut(u.Hash, recordMark)
	for digest := range slices.Chunk([]byte(record), recordDigest) {
		for _, role := range u.Roles {
			if string(digest) == recordDigestOf(role) {
				roles = append(roles, role)
			}
		}
	}
	return roles, isRecorded
}

// withRoleRecord returns the hash of an account to which the provider gave these roles. It has no record if they are too many.
func withRoleRecord(account string, roles []string) string {
	if len(roles) > maxRecordedRoles {
		return account
	}
	hash := account + recordMark
	for _, role := range roles {
		hash += recordDigestOf(role)
	}
	return hash
}

func recordDigestOf(role string) string {
	sum := sha256.Sum256([]byte(role))
	return base64.RawURLEncoding.EncodeToString(sum[:])[:recordDigest]
}

func (s *State) loginExternal(m *authpb.Admit) (Outcome, []journal.Change) {
	name := m.GetSession().GetUser()
	before := s.users[name]
	after := &User{Name: name, Hash: m.Hash, CreatedMs: m.AtMs, ModifiedMs: m.AtMs}
	var byHand []string
	isRecorded := false
	switch {
	case before == nil:
	case !before.Foreign():
		const text = "user %q already exists with a local password; an administrator must delete it first"
		return Outcome{Fault: fault.New(fault.Conflict, text, name).WithCode(CodeExists)}, nil
	case WithoutRoleRecord(before.Hash) != m.Hash:
		const text = "user %q belongs to another account of the identity provider; an administrator must delete it first"
		return Outcome{Fault: fault.New(fault.Conflict, text, name).WithCode(CodeExists)}, nil
	default:
		var replaced []string
		if replaced, isRecorded = before.recordedRoles(); !isRecorded {
			replaced = m.Managed
		}
		after.CreatedMs, byHand = before.CreatedMs, without(before.Roles, replaced)
	}
	after.Roles = mergeRoles(byHand, nil, m.Roles)
	if m.Record || isRecorded {
		after.Hash = withRoleRecord(m.Hash, without(m.Roles, byHand))
	}
	var changes []journal.Change
	if before == nil || before.Hash != after.Hash || !slices.Equal(before.Roles, after.Roles) {
		s.users[name] = after
		changes = append(changes, UserChange{Before: before, After: after})
	}
	out, opened := s.open(&authpb.Open{Session: m.Session, IfHash: after.Hash, MaxUser: m.MaxUser, MaxAll: m.MaxAll})
	return out, append(changes, opened...)
}
