package settings

import (
	"regexp"
	"slices"
	"strings"
)

// listedDefaults stands for the built-in names in settings that were copied from a version with this default.
const listedDefaults = "*password *passwords *passwd *pwd *passphrase pass *secret *secrets *secretkey *token *tokens *apikey " +
	"*accesskey *privatekey *signingkey *encryptionkey encrypt.key *credential *credentials authorization requirepass masterauth"

var secretKey = regexp.MustCompile(`^!?[\pL\w*-]+(?:\.[\pL\w*-]+)*$`)

// SplitSecretKeys returns the keys that a value of secret-keys adds to the built-in names. A leading + has no effect.
func SplitSecretKeys(list string) (keys []string) {
	for key := range strings.SplitSeq(list, ",") {
		if key = strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(key), "+")); key != "" {
			keys = append(keys, key)
		}
	}
	defaults := strings.Fields(listedDefaults)
	if slices.ContainsFunc(defaults, func(key string) bool { return !slices.Contains(keys, key) }) {
		return keys
	}
	return slices.DeleteFunc(keys, func(key string) bool { return slices.Contains(defaults, key) })
}

func (s *Settings) checkSecretKeys() *Error {
	for _, key := range SplitSecretKeys(s.SecretKeys) {
		if !secretKey.MatchString(key) {
			return wrong("secret-keys", key, "must be a key such as password, *token or jwt.key, or an exception such as !*.token.ttl")
		}
	}
	return nil
}
