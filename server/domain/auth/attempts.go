package auth

import (
	"context"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/lockout"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

const (
	// maxPersonFailures is the number of wrong passwords or codes in the console that locks a user name.
	maxPersonFailures = 5
	// maxAddressFailures is the number of wrong logins after which an address is slowed down.
	maxAddressFailures = 20
	// maxSlowedLookups is how many logins of slowed addresses may ask the LDAP directory at once.
	maxSlowedLookups = 4
)

// attemptLimiter limits guessing. It locks a name after too many wrong logins for that name. An address is never locked, because
// many clients can share it, as behind a proxy: after too many wrong logins, it only goes through the brake.
type attemptLimiter struct {
	directory        *Directory
	brake            *brake
	names, addresses *lockout.Guard
}

func newAttemptLimiter(d *Directory, b *brake, maxNameFailures int) *attemptLimiter {
	return &attemptLimiter{directory: d, brake: b, names: lockout.New(maxNameFailures), addresses: lockout.New(maxAddressFailures)}
}

// brake limits the work of all slowed addresses together. They have queues of their own, so they don't delay other addresses.
type brake struct {
	// delay is the least time that a failed login takes. It also hides that nothing is hashed for an unknown name.
	delay time.Duration
	// hashing runs one comparison at a time. Names with recent failures pass through `repeated` first, so only one of them at a
	// time is ahead of a name without failures. The lock order is repeated, hashing.
	repeated, hashing, lookups *passwords.Hasher
}

func newBrake() *brake {
	return &brake{
		delay: time.Second, repeated: passwords.NewHasher(1, maxWaitingClients), hashing: passwords.NewHasher(1, maxWaitingClients),
		lookups: passwords.NewHasher(maxSlowedLookups, maxWaitingClients),
	}
}

// account returns the same text for all spellings of a name that can log in as one user. Local names are exact, but LDAP
// ignores case, extra spaces, invisible characters and the differences between Unicode's forms.
func (l *attemptLimiter) account(name string) string {
	if !l.directory.Configured() {
		return name
	}
	if isLDAPUser(name) {
		name = name[len(ldapPrefix):]
	}
	name = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.C, unicode.Variation_Selector) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, norm.NFKC.String(name))
	return strings.ToLower(strings.ToUpper(strings.Join(strings.Fields(name), " ")))
}

// isUser reports whether a name belongs to a local user, or to an LDAP user who has logged in before.
func (l *attemptLimiter) isUser(name string) bool {
	state := l.directory.state
	if state.User(name) != nil {
		return true
	}
	return l.directory.Configured() && (state.User(ldapPrefix+name) != nil || state.User(ldapPrefix+l.account(name)) != nil)
}

// loginAttempt is a running check of a password or code. The caller must call one of end, fail and cancel.
type loginAttempt struct {
	*attemptLimiter
	start           time.Time
	slowed, isFirst bool
	endName         func(lockout.Result)
	endAddress      func(lockout.Result)
}

// begin starts an attempt to log in as `name`, whose failures are counted under `key`. It returns a fault if that key is locked.
func (l *attemptLimiter) begin(key, name, ip string) (_ *loginAttempt, err error) {
	a, now := &loginAttempt{attemptLimiter: l, start: clock.Mono()}, l.directory.clock.Now()
	if a.endName, a.isFirst, err = l.names.Begin(key, l.isUser(name), now); err != nil {
		return nil, err
	}
	if a.endAddress, _, err = l.addresses.Begin(lockout.Network(ip), false, now); err != nil {
		a.slowed, a.endAddress = true, func(lockout.Result) {}
	}
	return a, nil
}

// matches reports whether the password is the local password of u, which may be nil. h is the queue of addresses that aren't slowed.
func (a *loginAttempt) matches(ctx context.Context, h *passwords.Hasher, u *User, password string) (bool, error) {
	hash := hashToCompare(h, u)
	if a.slowed {
		if u == nil || u.Foreign() {
			return false, nil
		}
		if h = a.brake.hashing; !a.isFirst {
			release, err := a.brake.repeated.Acquire(ctx)
			if err != nil {
				return false, err
			}
			defer release()
		}
	}
	same, err := h.Matches(ctx, hash, password)
	return same && u != nil && !u.isTooLong(password), err
}

// askDirectory is Directory.login within the limits of the attempt.
func (a *loginAttempt) askDirectory(ctx context.Context, name, password string) (*User, error) {
	if a.slowed && a.directory.Configured() {
		release, err := a.brake.lookups.Acquire(ctx)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	return a.directory.login(ctx, name, password)
}

// end ends a person's attempt, whose result was err. A success resets the failures of the name, but not those of the address.
func (a *loginAttempt) end(ctx context.Context, err error) {
	switch code := fault.CodeOf(err); {
	case err == nil:
		a.endName(lockout.Passed)
		a.endAddress(lockout.Unchecked)
	case code == CodeLogin, code == CodeCode:
		a.fail(ctx)
	default:
		a.cancel()
	}
}

// cancel ends the attempt without counting it.
func (a *loginAttempt) cancel() {
	a.endName(lockout.Unchecked)
	a.endAddress(lockout.Unchecked)
}

// fail counts the attempt as a failure. For a slowed address it then waits, without holding a place in any queue.
func (a *loginAttempt) fail(ctx context.Context) {
	a.endName(lockout.Failed)
	a.endAddress(lockout.Failed)
	if !a.slowed {
		return
	}
	select {
	case <-ctx.Done():
	case <-time.After(a.brake.delay - clock.Mono().Sub(a.start)):
	}
}
