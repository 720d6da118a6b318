package page

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/web/origin"
)

// CSRF returns the token for forms: a secret of the session, a dot, and the mark of its user. The secret is masked
// differently for each page. Otherwise, attackers could guess it from the length of compressed responses that also
// contain text from the URL.
func (r *Request) CSRF() string {
	if r.formToken == "" {
		r.formToken = mask(Derive(r.Token, "csrf")) + "." + r.userMark()
	}
	return r.formToken
}

// userMark tells the signed-in user from all others, including earlier ones of the same name. It is no secret.
func (r *Request) userMark() string {
	return Derive(r.User.Name, strconv.FormatInt(r.User.CreatedMs, 10))
}

// inputKey returns the key that encrypts what the user has typed or uploaded. It outlives the session if the nodes
// share a key.
func (r *Request) inputKey() string {
	hasClusterKey := r.Settings.ClusterKey != "" || r.Settings.ClusterKeyFile != ""
	sharesKey := hasClusterKey || r.Settings.External() || !r.Ops.Nodes.Clustered()
	secret := r.Ops.Logins.AccessTokens.SecretOf(r.User)
	if secret == nil || !sharesKey {
		return Derive(r.Token, "input")
	}
	return Derive(string(secret), "input")
}

// mask returns random bytes followed by text XORed with them, as base64.
func mask(text string) string {
	b := make([]byte, 2*len(text))
	_, _ = rand.Read(b[:len(text)]) // never fails
	subtle.XORBytes(b[len(text):], b[:len(text)], []byte(text))
	return base64.RawURLEncoding.EncodeToString(b)
}

// unmask reverses mask. It returns "" for invalid input.
func unmask(text string) string {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(b)%2 != 0 {
		return ""
	}
	n := len(b) / 2
	subtle.XORBytes(b[:n], b[:n], b[n:])
	return string(b[:n])
}

// sentToken returns the two parts of the request's CSRF token.
func (r *Request) sentToken() (secret, userMark string) {
	sent := r.Ctx.Get("X-CSRF-Token")
	if sent == "" {
		sent = r.Ctx.FormValue("csrf")
	}
	masked, userMark, _ := strings.Cut(sent, ".")
	return unmask(masked), userMark
}

func (r *Request) hasSessionToken() bool {
	secret, _ := r.sentToken()
	return r.User != nil && Equal(secret, Derive(r.Token, "csrf"))
}

// IsFromOwnPage reports whether nothing suggests that a page of another origin has sent the request.
func (r *Request) IsFromOwnPage() bool {
	return origin.Own(&r.Ctx.Request().Header, origin.Evidence{Token: r.hasSessionToken(), Address: r.BrowserAddress()})
}

// IsOwnForm reports whether a form comes from a page that was shown to the signed-in user. If the page belongs to an
// earlier session, the browser must vouch for its origin.
func (r *Request) IsOwnForm() bool {
	_, mark := r.sentToken()
	isVouched := mark == r.userMark() && origin.IsStated(&r.Ctx.Request().Header)
	return r.IsFromOwnPage() && (r.hasSessionToken() || isVouched)
}

// IsOthersForm reports whether a form comes from a page that was shown to another user than the signed-in one.
func (r *Request) IsOthersForm() bool {
	secret, mark := r.sentToken()
	return secret != "" && mark != "" && mark != r.userMark()
}

// Equal compares secrets in constant time.
func Equal(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// Derive returns a secret for the given purpose, derived from key.
func Derive(key, purpose string) string {
	m := hmac.New(sha256.New, []byte(key))
	_, _ = m.Write([]byte(purpose))
	return base64.RawURLEncoding.EncodeToString(m.Sum(nil))
}

// NewSecret returns a cryptographically random string.
func NewSecret() string { return rand.Text() }
