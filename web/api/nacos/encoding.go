package nacos

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
)

// HeaderWarning is the response header for a request that succeeded but looks like a mistake.
const HeaderWarning = "Nacre-Warning"

// CheckContent rejects a publish with two contents. If the content seems to lack URL encoding, it warns in
// HeaderWarning and in the log. That is only a guess, so such content is stored as any form decoder reads it.
func (d *Deps) CheckContent(c *fiber.Ctx, p *Params, k config.Key) error {
	if err := p.RequireUnique("content"); err != nil {
		return err
	}
	if effect := p.encodingSlip(); effect != "" {
		c.Set(HeaderWarning, "The parameter 'content' may not be URL-encoded: "+effect+". Encode it, for example with curl --data-urlencode 'content@app.yaml'")
		d.Log.Warn("published content may not be URL-encoded", "namespace", k.Namespace, "group", k.Group, "dataId", k.DataID, "client", d.ClientIP(c), "effect", effect)
	}
	return nil
}

// encodingSlip says how decoding changes the content if it was sent without URL encoding. It returns "" if the
// content looks encoded or doesn't change. The text never quotes the content, which may contain secrets.
//
// Encoded content is recognized by two properties of encoders: they escape either all or none of the occurrences of
// a byte, and they always escape certain bytes.
func (p *Params) encodingSlip() string {
	return cmp.Or(slipIn(p.origin.query, false), slipIn(p.origin.form, true))
}

const (
	// escapedByAll are bytes that every encoder escapes, besides control characters and non-ASCII bytes.
	escapedByAll = " \"<>\\^`{|}"
	// escapedInValues are bytes that are escaped when a single value is encoded. Only whole-URL encoders, such as
	// JavaScript's encodeURI, leave them unescaped, and those are the wrong choice for a value.
	escapedInValues = "=#"
	// escapedInForms are bytes that form encoders almost always escape, but query string encoders (Spring's
	// UriComponentsBuilder, axios) may not.
	escapedInForms = ":,;?@$[]"
	// escapedByHand are bytes that scripts escape manually in otherwise unencoded text.
	escapedByHand = "%&+=;#\r\n"
)

// spelling records which bytes occur literally in a value and which as escape sequences.
type spelling struct{ raw, escaped [256]bool }

func spellingOf(value []byte) (s spelling) {
	for i := 0; i < len(value); i++ {
		c := value[i]
		if c != '%' || i+2 >= len(value) || unhex(value[i+1]) < 0 || unhex(value[i+2]) < 0 {
			s.raw[c] = true
			continue
		}
		s.escaped[byte(unhex(value[i+1])<<4|unhex(value[i+2]))] = true
		i += 2
	}
	return s
}

func (s *spelling) hasRaw(chars string) bool {
	return slices.ContainsFunc([]byte(chars), func(c byte) bool { return s.raw[c] })
}

func (s *spelling) hasEscapes() bool { return slices.Contains(s.escaped[:], true) }

// isASCIIText reports whether the value has literal ASCII bytes that every encoder would escape.
func (s *spelling) isASCIIText() bool {
	return s.hasRaw(escapedByAll) || slices.Contains(s.raw[:' '], true) || s.raw[0x7F]
}

// isText reports whether the value has any literal bytes that every encoder would escape.
func (s *spelling) isText() bool { return s.isASCIIText() || slices.Contains(s.raw[0x80:], true) }

// ownEscapes reports whether an unencoded value contains escape sequences that belong to its text, such as
// http%3A%2F%2F in a link.
//
// In a query string, some escape sequences may come from the HTTP client instead: clients escape spaces in
// any URL, and URL parsers (browsers, Node, Postman, OkHttp) also escape quotes and non-ASCII bytes, but not
// braces. In a form, unescaped non-ASCII bytes don't prove that the value is unencoded, because some scripts
// don't encode them.
func (s *spelling) ownEscapes(form bool) bool {
	text, alsoInText := s.isText(), escapedByHand
	if form {
		text = s.isASCIIText() || text && s.hasRaw(escapedInValues+escapedInForms)
	} else {
		alsoInText += escapedByAll + "'"
	}
	for c, escaped := range s.escaped {
		switch {
		case !escaped || c == '+':
		case s.raw[c]:
			return true
		case text && strings.IndexByte(alsoInText, byte(c)) < 0 && (form || c >= ' ' && c < 0x7F):
			return true
		}
	}
	return false
}

// slipIn implements encodingSlip for one source of parameters: the query string or the form body.
func slipIn(source []byte, form bool) string {
	const name = "content="
	at := 0
	if !bytes.HasPrefix(source, []byte(name)) {
		if at = bytes.Index(source, []byte("&"+name)) + 1; at == 0 {
			return ""
		}
	}
	value, after, _ := bytes.Cut(source[at+len(name):], []byte{'&'})
	s := spellingOf(value)
	unencoded := s.isText() || s.hasRaw(escapedInValues)
	// These bytes alone don't prove that a form value is unencoded: Angular's form encoding leaves them
	// literal but escapes others.
	reserved := form && s.hasRaw(escapedInForms)
	own := (unencoded || reserved) && s.ownEscapes(form)
	unencoded = unencoded || reserved && (own || !s.hasEscapes())
	switch {
	case s.raw['+'] && (s.escaped[' '] || unencoded && (s.raw[' '] || !s.escaped['+'])):
		return "each '+' in it is read as a space"
	case own:
		return "escapes like %20 in it are decoded"
	case s.escaped['&']: // all '&' in the content are escaped, so nothing is cut off
	case unencoded || form && !s.hasEscapes() && !s.raw['+']:
		if cutOff(source[:at], value, after, unencoded) {
			return "it ends at its first '&'"
		}
	}
	return ""
}

// cutOff reports whether an unescaped '&' split off a piece of the content, rather than parameters. Unless
// `unencoded` is set, a piece counts as content only if it looks unencoded itself.
func cutOff(before, value, after []byte, unencoded bool) bool {
	if len(after) == 0 {
		return false
	}
	inLink, sent := unencoded && endsInQuery(value), parametersIn(before)
	login := (sent|parametersIn(after))&parameter([]byte("username")) != 0
	for one := range bytes.SplitSeq(after, []byte{'&'}) {
		if len(one) == 0 {
			continue
		}
		name, rest, assigned := bytes.Cut(one, []byte{'='})
		known := parameter(name)
		if known&^sent != 0 && (string(name) != "password" || login) && !(inLink && isCommonInURLs(textOf(name), textOf(rest))) {
			return false // the remaining parts are parameters, too
		}
		s := spellingOf(one[len(name):])
		if n := spellingOf(name); unencoded || !assigned || n.isText() || s.isText() {
			return true
		}
	}
	return false
}

// publishParameters are the publish parameters of all API versions, under their canonical names (see synonym).
var publishParameters = []string{
	"dataId", "groupName", "namespaceId", "type", "tag", "betaIps", "appName", "srcUser", "configTags", "desc", "use", "effect", "schema",
	"encryptedDataKey", "casMd5", "md5", "username", "password", "accessToken", "grayName", "grayRuleExp", "grayVersion", "grayPriority",
}

// parameter returns the bit that stands for a publish parameter in a bit set, or 0 if name isn't a publish parameter.
func parameter(name []byte) uint32 {
	known, _ := synonym(textOf(name))
	if i := slices.Index(publishParameters, known); i >= 0 {
		return 1 << i
	}
	return 0
}

// parametersIn returns the publish parameters in an encoded query string or form, as a bit set.
func parametersIn(pairs []byte) (set uint32) {
	for one := range bytes.SplitSeq(pairs, []byte{'&'}) {
		name, _, _ := bytes.Cut(one, []byte{'='})
		set |= parameter(name)
	}
	return set
}

// endsInQuery reports whether text ends inside the query string of a URL, such as
// jdbc:mysql://db/shop?useSSL=false.
func endsInQuery(text []byte) bool {
	if i := bytes.LastIndexAny(text, " \t\r\n\"'<>"); i >= 0 {
		text = text[i+1:]
	}
	_, query, found := bytes.Cut(text, []byte{'?'})
	return found && bytes.IndexByte(query, '=') >= 0
}

// isCommonInURLs reports whether this publish parameter is also common in URLs, such as
// nacos://host?namespace=dev&username=shop.
func isCommonInURLs(name, value string) bool {
	switch name {
	case "namespace", "username", "password", "schema", "tag", "use", "effect", "desc":
		return true
	case "type":
		_, known := config.ParseType(value)
		return !known
	}
	return false
}
