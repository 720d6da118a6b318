package auth

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base32"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pquerna/otp"
	"github.com/pquerna/otp/hotp"
	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor/twofactorpb"
)

const (
	// codePeriod is how long an authenticator app shows a code, as in RFC 6238.
	codePeriod = 30 * time.Second
	// challengeLife is the time limit for entering the code after the password.
	challengeLife = 5 * time.Minute
	// recoveryCodes is the number of recovery codes of a user.
	recoveryCodes = 10
	// factorSecretSize is the size of an authenticator secret in bytes, as recommended by RFC 4226.
	factorSecretSize = 20
)

// TwoFactor manages the second factors of users, and the policy that says who must have one.
type TwoFactor struct {
	*store
	log       *SecurityLog
	attempts  *attemptLimiter
	factors   *twofactor.State
	keyring   *secret.Keyring
	minPolicy string // see Options.TwoFactor
}

// codeFormat is the format that all authenticator apps support.
var codeFormat = hotp.ValidateOpts{Digits: otp.DigitsSix, Algorithm: otp.AlgorithmSHA1}

var errWrongCode = fault.New(fault.Denied, "incorrect code; check the time of your device, and try the next code").WithCode(CodeCode)

// codeChallenge is the cause of the fault that Logins.WithPassword returns if the user also needs a code.
type codeChallenge string

// Error implements error.
func (codeChallenge) Error() string { return "second factor required" }

// ChallengeOf returns the text to pass to Logins.WithCode after Logins.WithPassword has returned err, or ""
// if err has another cause.
func ChallengeOf(err error) string {
	var c codeChallenge
	errors.As(err, &c)
	return string(c)
}

// Enabled reports whether the user logs in with a second factor.
func (tf *TwoFactor) Enabled(user string) bool { return tf.factors.Get(user) != nil }

// RecoveryCodesLeft returns the number of a user's unused recovery codes.
func (tf *TwoFactor) RecoveryCodesLeft(user string) int {
	if f := tf.factors.Get(user); f != nil {
		return len(f.Recovery)
	}
	return 0
}

func applicationNeedsToken(user string) error {
	return fault.New(fault.Denied, "user %q logs in with a second factor, so applications and scripts need an API token: create one on the account page, and use it as the password or access token", user).WithCode(CodeNeedsCode)
}

// codeRequired returns the fault of Logins.WithPassword for a user with a second factor, otherwise nil. The
// challenge proves to any node that the password was correct.
func (tf *TwoFactor) codeRequired(u *User) error {
	f := tf.factors.Get(u.Name)
	if f == nil {
		return nil
	}
	until := clock.Millis(tf.clock) + challengeLife.Milliseconds()
	c := codeChallenge(strings.Join([]string{base64.RawURLEncoding.EncodeToString([]byte(u.Name)), strconv.FormatInt(until, 10), signChallenge(u, f, until)}, "."))
	return fault.Wrap(fault.Denied, c, "enter the code of your authenticator app").WithCode(CodeNeedsCode)
}

// signChallenge signs a challenge with the user's secret, which all nodes know. It becomes invalid when the
// password or the second factor changes.
func signChallenge(u *User, f *twofactor.Factor, until int64) string {
	mac := hmac.New(sha256.New, []byte(f.Secret))
	for _, part := range []string{"login", u.Name, u.Hash, strconv.FormatInt(until, 10)} {
		sum := sha256.Sum256([]byte(part))
		mac.Write(sum[:])
	}
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

// challenged returns the user that a challenge was issued to, or nil if the challenge is invalid or has expired.
func (tf *TwoFactor) challenged(challenge string) (*User, *twofactor.Factor) {
	encoded, rest, _ := strings.Cut(challenge, ".")
	time, mac, _ := strings.Cut(rest, ".")
	name, _ := base64.RawURLEncoding.DecodeString(encoded)
	until, _ := strconv.ParseInt(time, 10, 64)
	u, f := tf.state.User(string(name)), tf.factors.Get(string(name))
	if u == nil || f == nil || until <= clock.Millis(tf.clock) || subtle.ConstantTimeCompare([]byte(mac), []byte(signChallenge(u, f, until))) != 1 {
		return nil, nil
	}
	return u, f
}

// lockKey returns the key under which the wrong passwords and codes of a person are counted. It changes with the second factor, so
// that an administrator who turns two-factor login off also ends the lock, on all nodes.
func (tf *TwoFactor) lockKey(name string) string {
	var enabledMs int64
	if f := tf.factors.Get(name); f != nil {
		enabledMs = f.EnabledMs
	}
	return strconv.FormatInt(enabledMs, 10) + " " + tf.attempts.account(name)
}

// checkCode verifies a code and marks it as used. Failures count against both the user and the address.
func (tf *TwoFactor) checkCode(ctx context.Context, f *twofactor.Factor, code, ip string) (err error) {
	now := tf.clock.Now()
	try, err := tf.attempts.begin(tf.lockKey(f.User), f.User, ip)
	if err != nil {
		return err
	}
	defer func() { try.end(ctx, err) }()
	secret, err := tf.keyring.Open(f.Key, []byte(f.Secret))
	if err != nil {
		return err
	}
	m := usedCode{User: f.User, EnabledMs: f.EnabledMs, IP: ip}
	if m.Step = matchingStep(string(secret), code, now); m.Step == 0 {
		if m.Recovery = recoveryHash(code); !slices.Contains(f.Recovery, m.Recovery) {
			return errWrongCode
		}
	}
	return tf.outage.useCode(ctx, m)
}

// matchingStep returns the TOTP time step that matches the code, or 0 if the code is wrong. It tolerates one step
// of clock skew.
func matchingStep(secret, code string, now time.Time) int64 {
	code = strings.ReplaceAll(strings.TrimSpace(code), " ", "")
	current := now.Unix() / int64(codePeriod.Seconds())
	for _, step := range []int64{current, current - 1, current + 1} {
		want, err := hotp.GenerateCodeCustom(secret, uint64(step), codeFormat)
		if err == nil && subtle.ConstantTimeCompare([]byte(code), []byte(want)) == 1 {
			return step
		}
	}
	return 0
}

// recoveryHash returns the hash of a recovery code, ignoring case, spaces and dashes.
func recoveryHash(code string) string {
	code = strings.ToLower(strings.NewReplacer(" ", "", "-", "").Replace(strings.TrimSpace(code)))
	sum := sha256.Sum256([]byte(code))
	return hex.EncodeToString(sum[:])
}

// newRecoveryCodes returns recovery codes and their hashes.
func newRecoveryCodes() (codes, hashes []string) {
	for range recoveryCodes {
		text := strings.ToLower(rand.Text()[:16])
		codes = append(codes, text[:4]+"-"+text[4:8]+"-"+text[8:12]+"-"+text[12:])
		hashes = append(hashes, recoveryHash(text))
	}
	return codes, hashes
}

// NewFactorSecret returns a new secret for an authenticator app.
func NewFactorSecret() string {
	b := make([]byte, factorSecretSize)
	_, _ = rand.Read(b) // never fails
	return base32.StdEncoding.EncodeToString(b)
}

// FactorURL returns the URL that an authenticator app reads from a QR code. issuer identifies the server in
// the app. The Key Uri Format allows no colon in either name, and apps don't read '+' as a space.
func FactorURL(issuer, user, secret string) string {
	escape := func(name string) string {
		return strings.ReplaceAll(url.QueryEscape(strings.ReplaceAll(name, ":", " ")), "+", "%20")
	}
	return "otpauth://totp/" + escape(issuer) + ":" + escape(user) + "?secret=" + secret + "&issuer=" + escape(issuer)
}

// enable stores a new secret for the actor if the code matches it, and returns new recovery codes.
func (tf *TwoFactor) enable(ctx context.Context, by Actor, secret, code string) ([]string, error) {
	step := matchingStep(secret, code, tf.clock.Now())
	if step == 0 {
		return nil, errWrongCode
	}
	key, stored, err := tf.keyring.Seal(ctx, []byte(secret))
	if err != nil {
		return nil, err
	}
	codes, hashes := newRecoveryCodes()
	_, err = tf.submitFactor(ctx, twofactor.KindEnable, &twofactorpb.Enable{
		User: by.User, Secret: string(stored), Key: key, Step: step, Recovery: hashes, AtMs: clock.Millis(tf.clock), Actor: &twofactorpb.Actor{User: by.User, Ip: by.IP},
	})
	if err != nil {
		return nil, err
	}
	tf.log.logChange(by, "two-factor login enabled", "user", by.User)
	return codes, nil
}

// Disable turns two-factor login off for a user. Users need a code to do so for themselves; administrators can
// do it for others. It returns the faults of Logins.WithCode for a wrong code.
func (tf *TwoFactor) Disable(ctx context.Context, by Actor, user, code string) error {
	f := tf.factors.Get(user)
	switch {
	case by.User != user && !tf.isAdmin(by):
		return tf.log.denyNonAdmin(ctx, by, "twofactor.disable", user)
	case f == nil:
		return nil
	case by.User == user:
		if err := tf.checkCode(ctx, f, code, by.IP); err != nil {
			return err
		}
	}
	err := tf.disable(ctx, by, user)
	if err == nil {
		tf.log.logChange(by, "two-factor login disabled", "user", user)
	}
	return err
}

func (tf *TwoFactor) disable(ctx context.Context, by Actor, user string) error {
	if !tf.Enabled(user) {
		return nil
	}
	_, err := tf.submitFactor(ctx, twofactor.KindDisable, &twofactorpb.Disable{User: user, Actor: &twofactorpb.Actor{User: by.User, Ip: by.IP}})
	return err
}

// SealStored encrypts all authenticator secrets that are still stored unencrypted. It does nothing if encryption is
// off.
func (tf *TwoFactor) SealStored(ctx context.Context) error {
	for _, f := range tf.factors.All() {
		if f.Key != "" {
			continue
		}
		key, stored, err := tf.keyring.Seal(ctx, []byte(f.Secret))
		if err != nil || key == "" {
			return err
		}
		if _, err := tf.submitFactor(ctx, twofactor.KindSeal, &twofactorpb.Seal{User: f.User, EnabledMs: f.EnabledMs, Secret: string(stored), Key: key}); err != nil {
			return err
		}
	}
	return nil
}

// Factor returns the second factor of a user, or nil if there is none.
func (tf *TwoFactor) Factor(user string) *twofactor.Factor { return tf.factors.Get(user) }

// CheckFactor returns a fault if a second factor of another server can't be imported.
func (tf *TwoFactor) CheckFactor(f *twofactor.Factor) error {
	if f.User == "" || f.Secret == "" || f.EnabledMs <= 0 || len(f.Recovery) > recoveryCodes {
		return fault.New(fault.Invalid, "a second factor needs a user, a secret and a time")
	}
	_, err := tf.keyring.Open(f.Key, []byte(f.Secret))
	return err
}

// ImportFactor imports a user's second factor from another server, which turns two-factor login on. It replaces an
// existing factor.
func (tf *TwoFactor) ImportFactor(ctx context.Context, by Actor, f *twofactor.Factor) error {
	clear, err := tf.keyring.Open(f.Key, []byte(f.Secret))
	if err != nil {
		return err
	}
	key, stored, err := tf.keyring.Seal(ctx, clear)
	if err != nil {
		return err
	}
	_, err = tf.submitFactor(ctx, twofactor.KindEnable, &twofactorpb.Enable{
		User: f.User, Secret: string(stored), Key: key, Step: f.Step, Recovery: f.Recovery, AtMs: f.EnabledMs, Actor: &twofactorpb.Actor{User: by.User, Ip: by.IP},
	})
	return err
}

func (tf *TwoFactor) submitFactor(ctx context.Context, kind journal.Kind, m proto.Message) (twofactor.Outcome, error) {
	return journal.SubmitMessage[twofactor.Outcome](ctx, tf.journal, tf.submitTimeout, kind, m)
}
