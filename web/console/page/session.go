package page

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"strings"
)

// CSRF returns the CSRF token for forms. Its signature lets the server recognize its own tokens after the
// session has expired. The token is masked differently for each page. Otherwise, attackers could guess it
// from the length of compressed responses that also contain text from the URL.
func (r *Request) CSRF() string {
	if r.formToken == "" {
		token := Derive(r.Token, "csrf")
		r.formToken = mask(token) + "." + Derive(formKey, token)
	}
	return r.formToken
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

// formKey signs the CSRF tokens of this process.
var formKey = NewSecret()

// FormToken returns the CSRF token of the request. `issued` reports whether this process created the token, even if
// it belongs to another session.
func (r *Request) FormToken() (token string, issued bool) {
	sent := r.Ctx.Get("X-CSRF-Token")
	if sent == "" {
		sent = r.Ctx.FormValue("csrf")
	}
	return ParseFormToken(sent)
}

// ParseFormToken is like FormToken, but checks the given text instead of reading the token from the request.
func ParseFormToken(sent string) (token string, issued bool) {
	sent, signature, _ := strings.Cut(sent, ".")
	token = unmask(sent)
	return token, Equal(signature, Derive(formKey, token))
}

// HasFormToken reports whether the request contains the CSRF token of its session.
func (r *Request) HasFormToken() bool {
	token, _ := r.FormToken()
	return Equal(token, Derive(r.Token, "csrf"))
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
