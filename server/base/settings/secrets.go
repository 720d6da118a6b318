package settings

import (
	"regexp"
	"strings"
)

// DefaultSecretKeys are keys that usually have secret values.
const DefaultSecretKeys = "*password, *passwords, *passwd, *pwd, *passphrase, pass, *secret, *secrets, *secretkey, *token, *tokens, *apikey, " +
	"*accesskey, *privatekey, *signingkey, *encryptionkey, encrypt.key, *credential, *credentials, authorization, requirepass, masterauth"

var secretKey = regexp.MustCompile(`^!?[\w*-]+(?:\.[\w*-]+)*$`)

func (s *Settings) checkSecretKeys() *Error {
	for key := range strings.SplitSeq(s.SecretKeys, ",") {
		if key = strings.TrimSpace(key); key != "" && !secretKey.MatchString(key) {
			return wrong("secret-keys", key, "must be a key such as password, *token or jwt.key, or an exception such as !*.token.ttl")
		}
	}
	return nil
}
