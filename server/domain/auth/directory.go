package auth

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/ldap"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

const (
	// User.Hash starts with ldapMark for LDAP users, or with ldapDisabled if their directory account was disabled
	// or removed. The prefix is followed by a digest of each role that was granted through an LDAP group, and
	// then by the entryTag, if that is known.
	ldapMark     = "{ldap}"
	ldapDisabled = ldapMark + "-"
	// entryMark starts the entryTag.
	entryMark = "#"
	// roleDigest is the length of one role digest in User.Hash. maxGroupRoles is the maximum number of digests,
	// which must fit into a column of 500 characters.
	roleDigest, maxGroupRoles = 8, 60
	// maxUserName is the maximum number of characters in a user name.
	maxUserName = 50
	// directoryInterval is how often LDAP users are synced, and how long the result of a login is cached.
	// directoryOutage is how long after their last login applications can still log in while the directory is down.
	directoryInterval = 5 * time.Minute
	directoryOutage   = 12 * time.Hour
	// maxMissing guards against a wrong setting or an incomplete directory. A sync disables no users if the number
	// missing from the directory exceeds both maxMissing and half of all active users.
	maxMissing = 3
)

// Directory authenticates users against the LDAP directory and keeps their accounts in sync with it.
type Directory struct {
	*store
	log      *SecurityLog
	hasher   *passwords.Hasher
	accounts *Accounts
	ldap     *ldap.Directory // nil if none is configured
}

// InDirectory reports whether the user logs in through the LDAP directory.
func (u *User) InDirectory() bool { return strings.HasPrefix(u.Hash, ldapMark) }

// Disabled reports whether the LDAP directory has removed or disabled the user, who then has no access.
func (u *User) Disabled() bool { return strings.HasPrefix(u.Hash, ldapDisabled) }

// directoryHash returns the User.Hash of an LDAP user with the given group roles.
func directoryHash(disabled bool, roles []string) string {
	hash := ldapMark
	if disabled {
		hash = ldapDisabled
	}
	for _, role := range slices.Compact(slices.Sorted(slices.Values(roles))) {
		hash += digestOf(role)
	}
	return hash
}

func digestOf(role string) string {
	sum := sha256.Sum256([]byte(role))
	return hex.EncodeToString(sum[:roleDigest/2])
}

// entryTag returns the end of User.Hash that identifies an entry of the directory, or "" for an unknown ID.
// It is as long as a role's digest.
func entryTag(id string) string {
	if id == "" {
		return ""
	}
	return entryMark + digestOf(id)[len(entryMark):]
}

// entryTag returns the tag of the entry for which the user was created, "" if it is unknown.
func (u *User) entryTag() string {
	if _, tag, found := strings.Cut(u.Hash, entryMark); found && u.InDirectory() {
		return entryMark + tag
	}
	return ""
}

// isNamesakeOf reports whether an account has the user's name, but is another entry, and so may be another person.
func (u *User) isNamesakeOf(a ldap.Account) bool {
	return u.entryTag() != "" && a.ID != "" && u.entryTag() != entryTag(a.ID)
}

// groupRoles returns the roles that were granted through LDAP groups. All other roles were assigned by
// administrators.
func (u *User) groupRoles() (roles []string) {
	if !u.InDirectory() {
		return nil
	}
	var digests []string
	for d := range slices.Chunk([]byte(strings.TrimPrefix(strings.TrimPrefix(u.Hash, ldapMark), "-")), roleDigest) {
		digests = append(digests, string(d))
	}
	for _, role := range u.Roles {
		if slices.Contains(digests, digestOf(role)) {
			roles = append(roles, role)
		}
	}
	return roles
}

// ShortName returns the user name that the user types to log in.
func (u *User) ShortName() string {
	if u.InDirectory() {
		return u.Name[len(ldapPrefix):]
	}
	return u.Name
}

// Problem returns the error from the last attempt to use the LDAP directory, or nil.
func (d *Directory) Problem() error {
	if d.ldap == nil {
		return nil
	}
	return d.ldap.Problem()
}

// Check connects to the LDAP directory and returns the result of each step, none if there is no directory.
func (d *Directory) Check(ctx context.Context) []ldap.Finding {
	if d.ldap == nil {
		return nil
	}
	return d.ldap.Check(ctx, "", "")
}

// Configured reports whether users can log in through an LDAP directory.
func (d *Directory) Configured() bool { return d.ldap != nil }

// login checks a password against the LDAP directory, creates or updates the user, and returns it. It returns a
// Denied fault with code CodeLogin if the password is wrong or there is no directory, and an Unavailable fault with
// code CodeDirectory if the directory doesn't respond. It returns a Denied fault with code CodeExists if the user belongs to an
// earlier entry with that name.
func (d *Directory) login(ctx context.Context, name, password string) (*User, error) {
	if d.ldap == nil {
		return nil, invalidCredentials()
	}
	if isLDAPUser(name) { // the console shows names with this prefix
		name = name[len(ldapPrefix):]
	}
	a, err := d.ldap.Authenticate(ctx, name, password)
	switch {
	case errors.Is(err, ldap.ErrDenied):
		d.log.logger.Debug("LDAP login rejected", "user", name, "why", truncateForLog(err.Error()))
		return nil, invalidCredentials()
	case err != nil:
		if d.log.logLimit.due("directory\x00"+err.Error(), d.clock.Now()) {
			d.log.logger.Warn("LDAP directory unavailable", "error", err)
		}
		return nil, fault.Wrap(fault.Unavailable, err, "the LDAP directory is unavailable, so only local users can log in").WithCode(CodeDirectory)
	}
	name = d.state.directoryName(name, a.Names)
	if u := d.state.User(name); u != nil && u.isNamesakeOf(a) {
		const text = "user %q belongs to an earlier account of the directory with the same name; an administrator must delete it first"
		return nil, fault.New(fault.Denied, text, name).WithCode(CodeExists)
	}
	return d.syncUser(ctx, name, a)
}

// directoryName returns the local user name for a directory account. `typed` is the name entered at login, and
// `names` lists all names of the account. They all map to one user, because a person with two user accounts could
// approve their own requests. Existing users keep their spelling, because Nacos creates a separate user for each
// spelling that was typed.
func (s *State) directoryName(typed string, names []string) string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, name := range names {
		if strings.EqualFold(typed, name) && s.users[ldapPrefix+typed] != nil {
			return ldapPrefix + typed
		}
		if s.users[ldapPrefix+name] != nil {
			return ldapPrefix + name
		}
		found := ""
		for other := range s.users {
			if strings.EqualFold(other, ldapPrefix+name) && (found == "" || other < found) {
				found = other
			}
		}
		if found != "" {
			return found
		}
	}
	return ldapPrefix + names[0]
}

// checkDirectoryName returns an Invalid fault if name is not valid for an LDAP user. The name is used as a key in
// the tables of Nacos.
func checkDirectoryName(name string) error {
	if utf8.ValidString(name) && utf8.RuneCountInString(name) <= maxUserName && !strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		return nil
	}
	return fault.New(fault.Invalid, "the LDAP user name %q can't be used: it must have up to %d characters", strings.TrimPrefix(name, ldapPrefix), maxUserName-len(ldapPrefix)).WithCode(CodeName)
}

// syncUser creates or updates the local user for an LDAP account and returns it. It writes only if something
// changes. It leaves a user unchanged if an administrator gave them a local password.
func (d *Directory) syncUser(ctx context.Context, name string, a ldap.Account) (*User, error) {
	if err := checkDirectoryName(name); err != nil {
		return nil, err
	}
	before := d.state.User(name)
	switch {
	case before == nil:
		if err := d.accounts.dropLeftovers(ctx, name); err != nil {
			return nil, err
		}
		before = &User{Name: name}
	case !before.InDirectory():
		if placeholder, err := d.hasPlaceholderHash(ctx, before); err != nil || !placeholder {
			return before, err
		}
	}
	for _, role := range before.groupRoles() {
		if slices.Contains(a.UnknownRoles, role) {
			a.Roles = append(a.Roles, role)
		}
	}
	if a.WhyUnknown != "" && d.log.logLimit.due("LDAP groups\x00"+a.WhyUnknown, d.clock.Now()) {
		d.log.logger.Warn("LDAP groups incomplete, unconfirmed roles unchanged", "user", name, "error", a.WhyUnknown)
	}
	if len(a.Roles) > maxGroupRoles {
		a.GroupsMissing = fmt.Sprintf("%d roles, more than %d", len(a.Roles), maxGroupRoles)
	}
	m := &authpb.SyncUser{Name: name, IfHash: before.Hash, Roles: a.Roles, Removed: before.groupRoles(), AtMs: d.state.creationMs(name, clock.Millis(d.clock))}
	if a.Disabled != "" || a.GroupsMissing != "" {
		m.Roles, m.RolesKept = m.Removed, strings.ToValidUTF8(a.GroupsMissing, "")
	}
	if a.GroupsMissing != "" && d.log.logLimit.due("LDAP groups\x00"+a.GroupsMissing, d.clock.Now()) {
		d.log.logger.Warn("read LDAP groups failed, roles unchanged", "user", name, "error", a.GroupsMissing)
	}
	given := mergeRoles(before.Roles, m.Removed, nil)
	m.Hash = directoryHash(a.Disabled != "", slices.DeleteFunc(slices.Clone(m.Roles), func(r string) bool { return slices.Contains(given, r) }))
	m.Hash += cmp.Or(entryTag(a.ID), before.entryTag())
	if m.Hash == before.Hash && slices.Equal(before.Roles, mergeRoles(before.Roles, m.Removed, m.Roles)) {
		return before, nil
	}
	if _, err := d.submit(ctx, KindSyncUser, m); err != nil {
		staysActive := before.InDirectory() && !before.Disabled() && a.Disabled == ""
		if staysActive && !before.losesRole(m.Removed, m.Roles) && d.outage.caused(err) {
			return before, nil // new roles can wait
		}
		return nil, err
	}
	if u := d.state.User(name); u != nil {
		return u, nil
	}
	return nil, unknownUser(name) // deleted meanwhile
}

// hasPlaceholderHash reports whether an LDAP user still has the placeholder password that Nacos set.
func (d *Directory) hasPlaceholderHash(ctx context.Context, u *User) (bool, error) {
	same, err := d.hasher.Matches(ctx, u.Hash, defaultPassword)
	return same || err == nil && d.state.hasPlaceholder(u, ""), err
}

// Run syncs the LDAP users periodically until ctx ends, and reports errors to the callback `failed`. Only one node
// needs to run it.
func (d *Directory) Run(ctx context.Context, failed func(error)) error {
	if d.ldap == nil {
		<-ctx.Done()
		return nil
	}
	t := time.NewTicker(directoryInterval)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-t.C:
		}
		if err := d.SyncUsers(ctx); err != nil && ctx.Err() == nil {
			failed(err)
		}
	}
}

// SyncUsers looks up all users who log in through the LDAP directory. It updates their roles, disables users
// who were removed, disabled or replaced by a namesake in the directory, and enables restored ones. If most users are missing, it
// disables none and returns an error.
func (d *Directory) SyncUsers(ctx context.Context) error {
	var names []string
	active := 0
	for _, u := range d.state.Users() {
		if u.InDirectory() {
			names = append(names, u.Name[len(ldapPrefix):])
			if !u.Disabled() {
				active++
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	var errs []error
	var missing []string
	err := d.ldap.Each(ctx, names, func(name string, a ldap.Account, found bool) {
		u := d.state.User(ldapPrefix + name)
		switch {
		case u == nil: // deleted meanwhile
		case found && a.Disabled == "" && !u.isNamesakeOf(a):
			_, err := d.syncUser(ctx, u.Name, a)
			errs = append(errs, err)
		case !u.Disabled():
			missing = append(missing, u.Name)
		}
	})
	if err != nil {
		return errors.Join(append(errs, err)...)
	}
	if len(missing) > maxMissing && len(missing) > active/2 {
		return errors.Join(append(errs, fault.New(fault.Internal, "%d of %d LDAP users not found, so their access was not changed; check ldap-base-dn and ldap-user-filter, or delete the users in the console", len(missing), active))...)
	}
	for _, name := range missing {
		if _, err := d.syncUser(ctx, name, ldap.Account{Disabled: "removed or disabled"}); err != nil {
			errs = append(errs, err)
			continue
		}
		d.log.logger.Info("access ended: LDAP user removed or disabled in the directory", "user", name)
	}
	return errors.Join(errs...)
}

// mergeRoles returns the roles of a user after a login: the assigned roles, plus the previous roles that the
// provider doesn't manage.
func mergeRoles(before, managed, assigned []string) []string {
	after := slices.Clone(assigned)
	for _, role := range before {
		if !slices.Contains(managed, role) {
			after = append(after, role)
		}
	}
	slices.Sort(after)
	return slices.Compact(after)
}

func (s *State) syncUser(m *authpb.SyncUser) (out Outcome, changes []journal.Change) {
	before := s.users[m.Name]
	after := &User{Name: m.Name, Hash: m.Hash, CreatedMs: m.AtMs, ModifiedMs: m.AtMs}
	hash := ""
	if before != nil {
		hash, after.CreatedMs, after.Roles = before.Hash, before.CreatedMs, before.Roles
	}
	if hash != m.IfHash {
		return Outcome{Fault: fault.New(fault.Conflict, "user %q was changed at the same time; log in again", m.Name).WithCode(CodeChanged)}, nil
	}
	after.Roles = mergeRoles(after.Roles, m.Removed, m.Roles)
	s.users[m.Name] = after
	if after.Disabled() {
		out, changes = s.endIf(0, func(n *Session) bool { return n.User == m.Name })
	}
	out.Changed = 1
	return out, append([]journal.Change{UserChange{Before: before, After: after}}, changes...)
}
