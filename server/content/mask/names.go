package mask

import (
	"regexp"
	"slices"
	"strings"
)

// level says which values of a key are secret. Higher levels hide more.
type level uint8

const (
	never     level = iota
	ifRandom        // may name a secret or anything else: shardKey
	ifText          // a measure of a secret: token.expire
	ifLong          // belongs to a secret: token.other
	ifNotTiny       // may be one of several passwords: passwords.db
	always          // names the secret itself: password
)

var (
	number   = regexp.MustCompile(`^-?\d[\d.,_ *]*[lL]?$`)
	duration = regexp.MustCompile(`^(?i:(?:\d{1,5} ?(?:[nµum]?s|[mhdwy]|(?:sec|second|min|minute|hour|day)s?|[kmg]i?b))+|p(?:\d+d)?t?(?:\d+[hms])*)$`)
)

// hides reports whether a value is secret at this level. That is true of placeholders, so that Resolve finds them.
func (l level) hides(value string) bool {
	switch {
	case l == never || l == always:
		return l == always
	case l == ifRandom:
		return isRandom(value) && !isRoute(value)
	case l == ifLong && isRoute(value):
		return false
	case len(value) < 40 && number.MatchString(value):
		return l == ifLong && len(value) > 5 || l == ifNotTiny && len(value) > 2
	}
	return len(value) >= 40 || !duration.MatchString(value)
}

// isRandom reports whether a value looks generated, unlike a name or a sentence.
func isRandom(value string) bool {
	if strings.HasPrefix(value, "(") && damaged.MatchString(value) {
		return true
	}
	return len(value) >= 10 && !strings.ContainsAny(value, " :{") && strings.ContainsAny(value, "0123456789") && strings.Trim(value, "0123456789.") != "" ||
		len(value) >= 16 && !strings.ContainsAny(value, " :{._-/")
}

// isRoute reports whether a value is a path of ordinary words, such as /api/v1/orders/**.
func isRoute(value string) bool {
	words := strings.FieldsFunc(value, func(c rune) bool { return strings.ContainsRune("/-_.,", c) })
	return strings.HasPrefix(value, "/") && !strings.ContainsAny(value, "+=") && !slices.ContainsFunc(words, isRandom)
}

func oneOf(words string) func(string) bool {
	set := make(map[string]bool)
	for w := range strings.FieldsSeq(words) {
		set[w] = true
	}
	return func(w string) bool { return set[w] }
}

func endsWith(words string) func(string) bool {
	list := strings.Fields(words)
	return func(w string) bool {
		return slices.ContainsFunc(list, func(end string) bool { return strings.HasSuffix(w, end) })
	}
}

// The vocabulary of key names.
var (
	isPassword = endsWith("password passwords passwd pwd pswd passphrase passcode secrets tokens credential credentials mima kouling 密码 密碼 口令")
	isToken    = endsWith("secret token authorization masterauth identityvalue miyao 密钥 秘钥 私钥 令牌")
	// isShort matches names of secrets that mean something else as sections.
	isShort = oneOf("sk ak pw psw psk pat pin auth salt pepper cookie")
	notPass = endsWith("bypass compass multipass proxypass cgipass wsgipass grpcpass")
	// isKeyUse and isLookup match the words before "key" that make it a secret, and that don't.
	isKeyUse = endsWith("secret api access private priv sign signing signature encrypt encryption decrypt crypto cipher encode aes des rsa rc sm hmac jwt " +
		"mch merchant partner pay app master license licence auth account client shared security ssh tls ssl admin")
	isLookup = oneOf("public pub primary foreign route routing binding cache partition sharding sort redis lock")
	isVague  = oneOf("sig sign signature webhook")
	// isFiller matches last words that don't change what a key names.
	isFiller  = oneOf("value val str string text data hex base pem hash plain encrypted enc old new prod dev test v")
	isMeasure = oneOf("max min num count length len size limit limits time timeout ttl expire expires expired expiry expiration validity valid lifetime age " +
		"interval period duration delay window seconds minutes hours days ms millis retry retries attempts strength rounds iterations history rate capacity port version")
	// isSetting matches the last words of keys that say how a secret is used. isPlace does so only in the secret's own name.
	isSetting = oneOf("header prefix type style mode method algorithm alg encoder format pattern regex policy issuer audience file path location alias class enabled " +
		"types modes methods algorithms formats patterns policies issuers audiences paths locations scope scopes")
	isPlace = oneOf("name names url uri endpoint host dir param parameter field column ref label message service store urls uris endpoints hosts")
	// isCarrier matches the parts of a request that can carry a secret.
	isCarrier = oneOf("cookie param parameter field")
)

// words splits a name at punctuation, digits and changes of case, and returns the words in lower case.
func words(name string) (list []string) {
	upper := func(i int) bool { return name[i] >= 'A' && name[i] <= 'Z' }
	lower := func(i int) bool { return i < len(name) && name[i] >= 'a' && name[i] <= 'z' }
	start := 0
	for i := 0; i <= len(name); i++ {
		letter := i < len(name) && (upper(i) || lower(i) || name[i] >= 0x80)
		if letter && (i == start || !upper(i) || upper(i-1) && !lower(i+1)) {
			continue
		}
		if i > start {
			list = append(list, strings.ToLower(name[start:i]))
		}
		if start = i; !letter {
			start++
		}
	}
	return list
}

// meaning is what the words of one part of a path say.
type meaning struct {
	own, below       level // of its own value, and of the values below it
	measure, setting bool
	bare             bool // it gets its meaning from the part before it: "key", "value", "0"
}

// meaningOf judges a name, mainly by its last word.
func meaningOf(name string) (m meaning) {
	list := words(name)
	for len(list) > 0 && isFiller(list[len(list)-1]) && !isToken(strings.Join(list[max(0, len(list)-2):], "")) {
		list = list[:len(list)-1]
	}
	if len(list) == 0 {
		return meaning{bare: true}
	}
	last, before, joined := list[len(list)-1], list[:len(list)-1], strings.Join(list, "")
	m.measure, m.setting = slices.ContainsFunc(list, isMeasure), isSetting(last)
	if (last == "name" || last == "names") && len(before) > 0 { // token-name and file-name, but not user-name
		named := before[len(before)-1]
		m.setting = isToken(named) || isPassword(named) || isSetting(named) || isCarrier(named)
	}
	stem, isKey := strings.CutSuffix(strings.TrimSuffix(joined, "s"), "key")
	switch {
	case m.measure && last == "tokens":
		m.own, m.below = ifText, ifText
	case isPassword(joined), strings.HasSuffix(last, "pass") && !notPass(joined):
		m.own, m.below = always, ifNotTiny
	case isToken(joined):
		m.own, m.below = always, ifLong
	case isShort(last):
		m.own = always
	case isKey && len(before) > 0 && isLookup(before[len(before)-1]):
	case isKey && (isKeyUse(stem) || slices.ContainsFunc(before, isKeyUse) || isPassword(stem) || isToken(stem)):
		m.own, m.below = always, ifLong
	case isKey, isVague(last):
		m.own, m.bare = ifRandom, stem == ""
	case m.setting || isPlace(last):
	case slices.ContainsFunc(before, isPassword):
		m.own = ifNotTiny
	case slices.ContainsFunc(before, isToken):
		m.own = ifLong
	}
	return m
}
