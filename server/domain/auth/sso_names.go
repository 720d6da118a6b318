package auth

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

var (
	notInNames = regexp.MustCompile(`[^\pL\pN._@-]+`)
	accents    = regexp.MustCompile(`\pM+`)
)

// accountHash returns the start of what a user of single sign-on has instead of a password hash; see recordMark.
func accountHash(account string) string {
	sum := sha256.Sum256([]byte(account))
	return ForeignMark + base64.RawURLEncoding.EncodeToString(sum[:])
}

// nameOfAccount returns the user name for an account at the provider. An account keeps its user when the person is
// renamed. A new one gets the person's name, with a suffix if that is too long or looks like another user's.
func (s *State) nameOfAccount(wanted, hash string) string {
	namesake := s.User(wanted)
	if namesake != nil && WithoutRoleRecord(namesake.Hash) == hash {
		return wanted
	}
	name := strings.TrimLeft(notInNames.ReplaceAllString(norm.NFC.String(wanted), "_"), "._@-")
	folded := looseName(name)
	taken := isLDAPUser(name)
	for _, u := range s.Users() {
		if WithoutRoleRecord(u.Hash) == hash {
			return u.Name
		}
		taken = taken || looseName(u.Name) == folded
	}
	switch {
	case namesake != nil && !namesake.Foreign():
		return wanted // the login is refused: with two users, one person could approve their own requests
	case !taken && namePattern.MatchString(name):
		return name
	}
	sum := sha256.Sum256([]byte(hash))
	return fmt.Sprintf("%.41s-%x", cmp.Or(name, "user"), sum[:4])
}

// looseName removes letter case and accents, which people overlook and MySQL's usual collations ignore.
func looseName(name string) string {
	return cases.Fold().String(accents.ReplaceAllString(norm.NFKD.String(name), ""))
}
