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
	// maxCachedResults is the maximum number of cached password checks of each kind.
	maxCachedResults = 10_000
	// maxGuesses is how many different wrong passwords one address may send for a user name, before that name is locked for it.
	maxGuesses = 20
	// maxWaitingClients is how many applications may wait for their password check. After an outage all of
	// them connect at once.
	maxWaitingClients = 1000
)

// checkResult is the cached result for a pair of user name and password.
type checkResult uint8

const (
	notChecked     checkResult = iota
	countedAsGuess             // counted as a guess, but not compared because the server was busy or the directory was down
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

	salt        []byte
	attempts    *attemptLimiter // by pair of user name and address
	hasher      *passwords.Hasher
	comparisons singleflight.Group

	mu sync.Mutex
	// The results for unknown names are apart, so that invented names can't evict those of users.
	ofUsers, ofUnknown map[[sha256.Size]byte]checkedLogin
}

// checkedLogin is a cached password check.
type checkedLogin struct {
	result checkResult
	at     time.Time
	// user is the name of the LDAP user that the password belongs to, or "" for a local user.
	user string
}

func newClients(st *store, log *SecurityLog, tokens *AccessTokens, tf *TwoFactor, attempts *attemptLimiter) *Clients {
	salt := make([]byte, sha256.Size)
	_, _ = rand.Read(salt) // never fails
	return &Clients{
		store: st, log: log, tokens: tokens, twoFactor: tf, directory: attempts.directory,
		salt: salt, attempts: attempts,
		hasher:  passwords.NewHasher(max(1, runtime.GOMAXPROCS(0)/2), maxWaitingClients),
		ofUsers: make(map[[sha256.Size]byte]checkedLogin), ofUnknown: make(map[[sha256.Size]byte]checkedLogin),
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

// lookUp returns the user of a name, nil if there is none, and the cache key.
func (cl *Clients) lookUp(name, password string) (u *User, key [sha256.Size]byte) {
	u = cl.state.User(name)
	return u, cl.key(name, hashToCompare(cl.hasher, u), password)
}

func (cl *Clients) cachedResult(key [sha256.Size]byte) checkedLogin {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	if c, ok := cl.ofUsers[key]; ok {
		return c
	}
	return cl.ofUnknown[key]
}

func (cl *Clients) remember(key [sha256.Size]byte, name string, result checkedLogin) {
	results := cl.ofUnknown
	if result.user != "" || cl.attempts.isUser(name) {
		results = cl.ofUsers
	}
	cl.mu.Lock()
	defer cl.mu.Unlock()
	if len(results) >= maxCachedResults {
		clear(results)
	}
	delete(cl.ofUsers, key) // the directory may have lost the user
	results[key] = result
}

// Check verifies the name and password of an application and returns the user. It returns the same
// Denied fault with code CodeLogin for unknown users and wrong passwords.
//
// After 20 different wrong passwords for a name from one address, that name is locked for the address, and Check
// returns a Limited fault with code CodeLocked; see lockout.RetryAfter. Wrong passwords for other names only slow the
// address down; see attemptLimiter. Check returns a Limited fault with code CodeBusy if too many passwords are being compared.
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
		u, err := cl.tokens.Check(ctx, password, Miss{})
		if err == nil && u.Name != name && u.ShortName() != name {
			return nil, invalidCredentials()
		}
		return u, err
	}
	pair, now := lockout.Network(ip)+" "+cl.attempts.account(name), cl.clock.Now()
	u, key := cl.lookUp(name, password)
	c := cl.cachedResult(key)
	var outOfDate error
	if c.result != correctPassword {
		outOfDate = cl.CatchUp(ctx, Miss{})
		u, key = cl.lookUp(name, password)
		c = cl.cachedResult(key)
	}
	if cl.isValid(c, now) {
		if err := cl.attempts.names.Check(pair, now); err != nil {
			return nil, err
		}
	} else {
		checked, err := cl.compare(ctx, key, u, pair, name, password, ip)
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
	before := cl.state.User(name)
	u, err := cl.Check(ctx, name, password, ip)
	if f := cl.twoFactor.factors.Get(name); f != nil && code != "" && fault.CodeOf(err) == CodeNeedsCode {
		if err := cl.twoFactor.checkCode(ctx, f, code, ip); err != nil {
			return nil, err
		}
		if u = cl.state.User(name); u == nil || before != nil && !before.samePassword(u) {
			return nil, invalidCredentials() // the password was replaced during the check
		}
		return u, nil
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

// compare checks a password against the user's hash, then against the LDAP directory, and caches the result. Concurrent calls
// for the same password share one comparison. Each wrong password counts once, under the key `pair`.
func (cl *Clients) compare(ctx context.Context, key [sha256.Size]byte, u *User, pair, name, password, ip string) (checkedLogin, error) {
	result, err, _ := cl.comparisons.Do(string(key[:]), func() (any, error) {
		before := cl.cachedResult(key)
		if cl.isValid(before, cl.clock.Now()) {
			return before, nil // cached since the caller checked
		}
		try, err := cl.attempts.begin(pair, name, ip)
		if err != nil {
			return before, err
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cl.submitTimeout)
		defer cancel()
		c, err := cl.verify(ctx, try, u, name, password)
		if err == nil {
			cl.remember(key, name, c)
		} else if before.result == notChecked {
			// The right password may be cached, so this answer also tells a guesser that the guess was wrong.
			cl.remember(key, name, checkedLogin{result: countedAsGuess})
		}
		wasCorrect := err == nil && before.result == correctPassword
		isNewGuess := c.result != correctPassword && (before.result == notChecked || wasCorrect)
		if isNewGuess {
			try.fail(ctx)
		} else {
			try.cancel() // another application's right password must not reset the failures
		}
		return c, err
	})
	found, _ := result.(checkedLogin)
	return found, err
}

// verify compares a password without the cache.
func (cl *Clients) verify(ctx context.Context, try *loginAttempt, u *User, name, password string) (checkedLogin, error) {
	same, err := try.matches(ctx, cl.hasher, u, password)
	if err != nil {
		return checkedLogin{}, err
	}
	c := checkedLogin{result: wrongPassword, at: cl.clock.Now()}
	if same {
		if c.result = correctPassword; !cl.state.hasPlaceholder(u, password) {
			return c, nil
		}
		c.result = placeholderPassword
	}
	switch found, err := try.askDirectory(ctx, name, password); {
	case err == nil:
		c.result, c.user = correctPassword, found.Name
	case fault.CodeOf(err) != CodeLogin:
		return checkedLogin{}, err
	}
	return c, nil
}
