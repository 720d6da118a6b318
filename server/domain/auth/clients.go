package auth

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/lockout"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

const (
	// maxCachedResults is the maximum number of cached password checks.
	maxCachedResults = 10_000
	// maxGuesses is how many different wrong passwords one address may send, in total and per user name, before
	// it is locked.
	maxGuesses = 20
	// maxWaitingClients is how many applications may wait for their password check. After an outage all of
	// them connect at once.
	maxWaitingClients = 1000
)

// checkResult is the cached result for a pair of user name and password.
type checkResult uint8

const (
	notChecked     checkResult = iota
	countedAsGuess             // counted as a guess, but not compared because the address was locked
	wrongPassword
	placeholderPassword // matches, but is a placeholder set by Nacos
	correctPassword
)

// Clients checks the passwords of applications. After an outage, thousands of applications can send the
// same password at once, and bcrypt takes 50 ms. So each pair of name and password is compared once and the
// result is cached. An application that retries a wrong password every few seconds counts as a single guess
// and doesn't cause a lock.
type Clients struct {
	*store
	log       *SecurityLog
	tokens    *AccessTokens
	twoFactor *TwoFactor
	directory *Directory

	salt []byte
	// `networks` counts wrong passwords per address. A locked address can only use credentials that are cached as
	// correct. `names` counts wrong passwords per pair of user name and address. A locked pair is rejected even if
	// its credentials are cached as correct.
	networks, names *lockout.Guard
	hasher          *passwords.Hasher
	comparisons     singleflight.Group

	mu      sync.Mutex
	results map[[sha256.Size]byte]checkedLogin
}

// checkedLogin is a cached password check.
type checkedLogin struct {
	result checkResult
	at     time.Time
	// user is the name of the LDAP user that the password belongs to, or "" for a local user.
	user string
}

func newClients(st *store, log *SecurityLog, tokens *AccessTokens, tf *TwoFactor, d *Directory) *Clients {
	salt := make([]byte, sha256.Size)
	_, _ = rand.Read(salt) // never fails
	return &Clients{
		store: st, log: log, tokens: tokens, twoFactor: tf, directory: d,
		salt: salt, networks: lockout.New(maxGuesses), names: lockout.New(maxGuesses),
		hasher:  passwords.NewHasher(max(1, runtime.GOMAXPROCS(0)/2), maxWaitingClients),
		results: make(map[[sha256.Size]byte]checkedLogin),
	}
}

// key returns the cache key of a name, the user's password hash and a password. The key is salted per
// process, so it reveals nothing about the password.
func (cl *Clients) key(name, hash, password string) (key [sha256.Size]byte) {
	mac := hmac.New(sha256.New, cl.salt)
	for _, part := range []string{name, hash, password} {
		sum := sha256.Sum256([]byte(part))
		mac.Write(sum[:])
	}
	mac.Sum(key[:0])
	return key
}

// lookUp returns the user of a name, nil if there is none, the hash to compare the password with, and the cache key.
func (cl *Clients) lookUp(name, password string) (u *User, hash string, key [sha256.Size]byte) {
	u = cl.state.User(name)
	hash = hashToCompare(cl.hasher, u)
	return u, hash, cl.key(name, hash, password)
}

func (cl *Clients) cachedResult(key [sha256.Size]byte) checkedLogin {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	return cl.results[key]
}

func (cl *Clients) remember(key [sha256.Size]byte, result checkedLogin) {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	if len(cl.results) >= maxCachedResults {
		clear(cl.results)
	}
	cl.results[key] = result
}

// Check verifies the name and password of an application and returns the user. It returns the same
// Denied fault with code CodeLogin for unknown users and wrong passwords.
//
// After 20 different wrong passwords, an address is locked, and Check returns a Limited fault with code
// CodeLocked; see lockout.RetryAfter. An application at that address can continue if its correct password was
// verified before, unless there were also too many wrong passwords for its own user name. Check returns
// a Limited fault with code CodeBusy if too many passwords are being compared.
//
// Local users take precedence over LDAP users. While the directory is down, Check returns an
// Unavailable fault with code CodeDirectory, unless the user logged in with this password in the last 12
// hours.
//
// The password can also be an API token of the user. If the user logs in with a second factor, Check accepts
// only such a token, and otherwise returns a Denied fault with code CodeNeedsCode. For a token that has
// ended, it returns the fault of AccessTokens.Check.
//
// A node that can't catch up returns the fault of Service.CatchUp instead of CodeLogin.
func (cl *Clients) Check(ctx context.Context, name, password, ip string) (*User, error) {
	if apitoken.IsSecret(password) {
		u, err := cl.tokens.Check(ctx, password, Miss{IP: ip})
		if err == nil && u.Name != name && u.ShortName() != name {
			return nil, invalidCredentials()
		}
		return u, err
	}
	at, now := lockout.Network(ip), cl.clock.Now()
	u, hash, key := cl.lookUp(name, password)
	c := cl.cachedResult(key)
	var outOfDate error
	if c.result != correctPassword {
		outOfDate = cl.CatchUp(ctx, Miss{IP: ip})
		u, hash, key = cl.lookUp(name, password)
		c = cl.cachedResult(key)
	}
	switch valid := cl.isValid(c, now); {
	case valid && c.result == correctPassword:
		if wait := cl.names.LockedFor(name+"\x00"+at, now); wait > 0 {
			return nil, lockout.Fault(wait)
		}
	case !valid:
		wait := cl.networks.LockedFor(at, now)
		if wait > 0 && !c.survivesOutage(now) {
			// Count the guess only while the name isn't locked. Otherwise an attacker could evict the cached
			// results of other clients.
			if c.result == notChecked && u != nil && cl.names.LockedFor(name+"\x00"+at, now) == 0 {
				cl.names.Fail(name+"\x00"+at, now)
				cl.remember(key, checkedLogin{result: countedAsGuess})
			}
			return nil, lockout.Fault(wait)
		}
		if wait > 0 {
			break
		}
		checked, err := cl.compare(ctx, key, u, hash, name, password, at)
		switch {
		case err == nil:
			c = checked
		case fault.CodeOf(err) != CodeDirectory || !c.survivesOutage(now):
			return nil, err
		}
	}
	if c.result == placeholderPassword {
		cl.log.logPlaceholder(name, ip)
	}
	if c.user != "" {
		u = cl.state.User(c.user)
	}
	if c.result != correctPassword || u == nil || u.Disabled() {
		if outOfDate != nil {
			return nil, outOfDate
		}
		return nil, invalidCredentials()
	}
	cl.log.logDefaultPassword(name, password)
	if cl.twoFactor.Enabled(u.Name) {
		return nil, applicationNeedsToken(u.Name)
	}
	return u, nil
}

// CheckWithCode is like Check, but also accepts the code of a user with a second factor.
func (cl *Clients) CheckWithCode(ctx context.Context, name, password, code, ip string) (*User, error) {
	u, err := cl.Check(ctx, name, password, ip)
	if f := cl.twoFactor.factors.Get(name); f != nil && code != "" && fault.CodeOf(err) == CodeNeedsCode {
		if err := cl.twoFactor.checkCode(ctx, f, code, ip); err != nil {
			return nil, err
		}
		return cl.state.User(name), nil
	}
	return u, err
}

// isValid reports whether the result of a check can be used without a new one. Results that depend on the
// LDAP directory are only valid for a while.
func (cl *Clients) isValid(c checkedLogin, now time.Time) bool {
	if c.result <= countedAsGuess {
		return false
	}
	local := !cl.directory.Configured() || c.result == correctPassword && c.user == ""
	return local || now.Sub(c.at) < directoryInterval
}

// survivesOutage reports whether an LDAP user logged in recently enough to be accepted while the directory is down.
func (c checkedLogin) survivesOutage(now time.Time) bool {
	return c.user != "" && now.Sub(c.at) < directoryOutage
}

// compare checks a password against a hash, then against the LDAP directory, and caches the result. Concurrent
// calls for the same password share one comparison. Each wrong password counts once as a guess from the client's
// network, which is passed as `at`.
func (cl *Clients) compare(ctx context.Context, key [sha256.Size]byte, u *User, hash, name, password, at string) (checkedLogin, error) {
	result, err, _ := cl.comparisons.Do(string(key[:]), func() (any, error) {
		before := cl.cachedResult(key)
		if cl.isValid(before, cl.clock.Now()) {
			return before, nil // cached since the caller checked
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cl.submitTimeout)
		defer cancel()
		release, err := cl.hasher.Acquire(ctx)
		if err != nil {
			return before, err
		}
		release = sync.OnceFunc(release)
		defer release()
		now := cl.clock.Now()
		if wait := cl.networks.LockedFor(at, now); wait > 0 {
			return before, lockout.Fault(wait) // locked by earlier attempts in the queue
		}
		c := checkedLogin{result: correctPassword, at: now}
		switch {
		case !passwords.Matches(hash, password), u == nil, u.isTooLong(password):
			c.result = wrongPassword
		case cl.state.hasPlaceholder(u, password):
			c.result = placeholderPassword
		}
		if c.result != correctPassword && cl.directory.Configured() {
			release() // a slow directory must not delay others
			switch found, err := cl.directory.login(ctx, name, password); {
			case err == nil:
				c.result, c.user = correctPassword, found.Name
			case fault.CodeOf(err) != CodeLogin:
				return before, err
			}
		}
		if c.result != correctPassword && before.result <= countedAsGuess {
			cl.networks.Fail(at, now)
			cl.names.Fail(name+"\x00"+at, now)
		}
		cl.remember(key, c)
		return c, nil
	})
	found, _ := result.(checkedLogin)
	return found, err
}
