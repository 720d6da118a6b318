package settings

import (
	"regexp"
	"slices"
	"strings"
)

// DefaultSecretKeys adds no keys to the built-in names.
const DefaultSecretKeys = "+"

// listedDefaults stands for the built-in names in settings that were copied from a version with this default.
const listedDefaults = "*password *passwords *passwd *pwd *passphrase pass *secret *secrets *secretkey *token *tokens *apikey " +
	"*accesskey *privatekey *signingkey *encryptionkey encrypt.key *credential *credentials authorization requirepass masterauth"

var secretKey = regexp.MustCompile(`^!?[\pL\w*-]+(?:\.[\pL\w*-]+)*$`)

// AddedSecretKeys splits a value of secret-keys. `added` is false if the keys replace the built-in names.
func AddedSecretKeys(list string) (keys []string, added bool) {
	for key := range strings.SplitSeq(list, ",") {
		key, plus := strings.CutPrefix(strings.TrimSpace(key), "+")
		if added = added || plus; key != "" {
			keys = append(keys, strings.TrimSpace(key))
		}
	}
	defaults := strings.Fields(listedDefaults)
	if slices.ContainsFunc(defaults, func(key string) bool { return !slices.Contains(keys, key) }) {
		return keys, added
	}
	return slices.DeleteFunc(keys, func(key string) bool { return slices.Contains(defaults, key) }), true
}

func (s Settings) secretKeysWarnings() []string {
	if _, added := AddedSecretKeys(s.SecretKeys); added {
		return nil
	}
	return []string{"secret-keys replaces the built-in names of secrets, so other passwords are visible; start the list with + to add to them"}
}

func (s *Settings) checkSecretKeys() *Error {
	keys, _ := AddedSecretKeys(s.SecretKeys)
	for _, key := range keys {
		if !secretKey.MatchString(key) {
			return wrong("secret-keys", key, "must be a key such as password, *token or jwt.key, or an exception such as !*.token.ttl")
		}
	}
	return nil
}
