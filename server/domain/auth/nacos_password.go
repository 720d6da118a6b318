package auth

import (
	"strings"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

const (
	// defaultPassword is the password that Nacos gives to its first user (also named nacos) and to the accounts
	// that it creates for LDAP users.
	defaultPassword = "nacos"
	// ldapPrefix is the name prefix of accounts that Nacos creates for LDAP users. Their real password is in
	// LDAP.
	ldapPrefix = "LDAP_"
)

// isTooLong reports whether the password can't be correct because it is longer than passwords.MaxBytes. Only users
// created by Nacos can have longer passwords; for them, the extra bytes are ignored.
func (u *User) isTooLong(password string) bool {
	return len(password) > passwords.MaxBytes && u.CreatedMs != 0
}

// hasPlaceholder reports whether password, which matches the user's hash, is a placeholder that Nacos set for
// an LDAP user. The placeholder is "nacos" or the value of -Dldap.default.password. In the latter case, all
// LDAP accounts share the same hash.
func (s *State) hasPlaceholder(u *User, password string) bool {
	if password == defaultPassword {
		return u.Name != defaultPassword // for the user nacos, it is the real password
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, o := range s.users {
		if o.Name != u.Name && o.Hash == u.Hash && (isLDAPUser(u.Name) || isLDAPUser(o.Name)) {
			return true // hashes are salted, so equal hashes mean that one was copied
		}
	}
	return false
}

func isLDAPUser(name string) bool {
	return len(name) >= len(ldapPrefix) && strings.EqualFold(name[:len(ldapPrefix)], ldapPrefix)
}

// DefaultUser finds out whether the user nacos still has the password that Nacos gave it. No other user can log in with
// that password; see hasPlaceholder.
type DefaultUser struct {
	*store
	last atomic.Pointer[comparedHash]
}

type comparedHash struct {
	hash      string
	isDefault bool
}

// Check compares the user's hash with the default password if the hash has changed. That takes as long as a login.
func (d *DefaultUser) Check() {
	u := d.state.User(defaultPassword)
	if last := d.last.Load(); u != nil && (last == nil || last.hash != u.Hash) {
		d.last.Store(&comparedHash{u.Hash, passwords.Matches(u.Hash, defaultPassword)})
	}
}

// Findings reports the default password from the Check that found it until it is changed. It doesn't block.
func (d *DefaultUser) Findings() []finding.Finding {
	u, last := d.state.User(defaultPassword), d.last.Load()
	if u == nil || u.Disabled() || last == nil {
		return nil
	}
	if last.isDefault && last.hash == u.Hash {
		return []finding.Finding{finding.KnownPassword.New("")}
	}
	return nil
}
