package apitoken

import (
	"crypto/rand"
	"hash/crc32"
	"strconv"
	"strings"
)

// A token consists of the prefix nacre_ and 43 lower-case letters and digits, which encode the token's id, 130
// random bits and a checksum. Secret scanners recognize this format and can verify the checksum.
const (
	// Prefix is the start of every token.
	Prefix      = "nacre_"
	idSize      = 10
	randomSize  = 26
	sumSize     = 7
	secretSize  = len(Prefix) + idSize + randomSize + sumSize
	sumPosition = secretSize - sumSize
)

// NewSecret returns the id, the secret text and the hash of a new token.
func NewSecret() (id, secret, hash string) {
	id = strings.ToLower(rand.Text()[:idSize])
	secret = Prefix + id + strings.ToLower(rand.Text()[:randomSize])
	secret += checksum(secret)
	return id, secret, hashOf(secret)
}

// IsSecret reports whether text has the form of a token with a correct checksum.
func IsSecret(text string) bool {
	_, ok := parse(text)
	return ok
}

// parse extracts the id from a token. It returns false if the token is malformed or has a wrong checksum.
func parse(text string) (id string, ok bool) {
	if len(text) != secretSize || !strings.HasPrefix(text, Prefix) || text[sumPosition:] != checksum(text[:sumPosition]) {
		return "", false
	}
	return text[len(Prefix):][:idSize], true
}

// checksum returns the CRC-32 of text in base 36, padded with zeros.
func checksum(text string) string {
	sum := strconv.FormatUint(uint64(crc32.ChecksumIEEE([]byte(text))), 36)
	return "0000000"[:sumSize-len(sum)] + sum
}
