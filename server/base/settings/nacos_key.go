package settings

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// minNacosKey is the minimum size of the key in bytes, as in Nacos.
const minNacosKey = 32

// knownNacosKeys are substrings of keys that were Nacos defaults or appear in its documentation. Anyone can sign
// tokens with those keys.
var knownNacosKeys = []string{"SecretKey0123456789", "ThisIsMyCustomSecretKey"}

// isKnownNacosKey reports whether text contains one of the knownNacosKeys, either as is or after Base64 decoding.
func isKnownNacosKey(text string) bool {
	decoded, _ := decodeNacosKey(text) // on error, decoded has the bytes decoded so far
	return slices.ContainsFunc(knownNacosKeys, func(known string) bool {
		return strings.Contains(text, known) || strings.Contains(string(decoded), known)
	})
}

// exampleKey describes one of the knownNacosKeys when a cluster refuses it.
const exampleKey = "an example key of Nacos, with which anyone can log in and join the cluster; " +
	"create a key with `nacre cluster new-key`, set it on all nodes, and restart them together"

// decodeNacosKey decodes a Base64 key as Nacos does: it ignores missing padding and a trailing character that
// doesn't complete a byte.
func decodeNacosKey(text string) ([]byte, error) {
	text = strings.TrimRight(strings.TrimSpace(text), "=")
	if len(text)%4 == 1 {
		text = text[:len(text)-1]
	}
	return base64.RawStdEncoding.DecodeString(text)
}

// NacosKey returns the decoded NacosTokenKey, or nil if it is not set. It returns an error for a key that Nacos
// wouldn't accept or that is publicly known.
func (s *Settings) NacosKey() ([]byte, error) {
	if s.NacosTokenKey == "" {
		return nil, nil
	}
	key, err := decodeNacosKey(s.NacosTokenKey)
	switch {
	case err != nil:
		return nil, errors.New("must be the Base64 text from the settings of Nacos")
	case len(key) < minNacosKey:
		return nil, fmt.Errorf("has %d bytes after decoding, must have at least %d", len(key), minNacosKey)
	case isKnownNacosKey(s.NacosTokenKey):
		return nil, errors.New("is a publicly known key, with which anyone can create valid tokens; remove this setting, and restart the applications to let them log in again")
	}
	return key, nil
}
