// Package passwords checks the strength of new passwords, generates passwords and hashes them.
package passwords

import (
	"crypto/rand"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Fault codes of this package.
const (
	CodeWeak fault.Code = "passwordBad" // Invalid: the new password isn't acceptable
	CodeBusy fault.Code = "loginBusy"   // Limited: too many passwords are being hashed
)

// minLength is the minimum number of characters of a new password.
const minLength = 12

// Check returns nil if the password is acceptable as the user's new password. Otherwise it returns an Invalid fault
// with code CodeWeak, whose text explains the requirement.
func Check(name, password string) error {
	bad := func(format string, args ...any) error {
		return fault.New(fault.Invalid, format, args...).WithCode(CodeWeak)
	}
	n := utf8.RuneCountInString(password)
	switch {
	case !utf8.ValidString(password):
		return bad("the password must be UTF-8")
	case n < minLength:
		return bad("the password has %d characters, must have at least %d", n, minLength)
	case len(password) > MaxBytes:
		return bad("the password has %d bytes, must not exceed %d", len(password), MaxBytes)
	case strings.ContainsRune(password, 0):
		return bad("the password must not contain a zero byte")
	case isGuessable(name, password):
		return bad("this password is too common; choose another one")
	}
	return nil
}

// Generate returns a strong random password that is easy to read out.
func Generate() string {
	text := strings.ToLower(rand.Text()) // contains neither 0 nor 1
	return text[:5] + "-" + text[5:10] + "-" + text[10:15] + "-" + text[15:20]
}
