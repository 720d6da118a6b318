package mask

import (
	"regexp"
	"strings"
)

var (
	// withDefault matches a reference such as ${PORT:80}, with its variable and its default.
	withDefault = regexp.MustCompile(`^\$\{([\w.\-]+):-?([^{}]+)\}$`)
	keyFile     = regexp.MustCompile(`^(?:classpath:|file:|[A-Z]:)?[\w./\\-]+\.(?:pem|crt|cer|der|key|jks|p12|pfx|keystore|truststore|json)$`)
	// rateLimit matches requests per period, such as 10:1,300:60.
	rateLimit = regexp.MustCompile(`^\d+:\d+(?:,\d+:\d+)*$`)

	namesFile   = endsWith("file path location")
	isStoreType = oneOf("pem der jks jceks pkcs8 pkcs11 pkcs12 keystore")
)

// describesSecret reports whether both the normalized name and the value of a setting show that it only describes a secret,
// as the path of a key file or the lifetime of a token does. l is the level of its key. A reference is judged by its default.
func (m *matcher) describesSecret(name, value string, l level) bool {
	if l == always || !m.builtIn || len(value) > 200 {
		return false
	}
	variable := never
	if strings.HasPrefix(value, "${") {
		parts := withDefault.FindStringSubmatch(value)
		if parts == nil || m.part(parts[1]).marks {
			return false
		}
		variable, value = m.level(parts[1]), parts[2]
	}
	switch {
	case namesFile(name):
		return keyFile.MatchString(value)
	case strings.HasSuffix(name, "type"):
		return isStoreType(strings.ToLower(value))
	case variable > ifText:
		return false
	case name == "keyalias":
		return keyLike.MatchString(value) && !isRandom(value) && !strings.Contains(value, ":")
	case l == ifText:
		return !l.hides(value) || rateLimit.MatchString(value)
	}
	return variable == ifText && rateLimit.MatchString(value)
}
