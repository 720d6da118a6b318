package format

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"
)

// checkReaders reports content that go-yaml accepts, but SnakeYAML (used by Spring) rejects or interprets
// differently.
func (p *yamlParser) checkReaders(docs []*yaml.Node) {
	p.tabs(docs)
	valid := !slices.ContainsFunc(p.list, func(f found) bool { return f.severity == Error })
	for _, doc := range docs {
		p.readAsJava(doc)
		if valid { // otherwise, a duplicate key may be reported already
			p.sameKeys(doc, 0, make(map[uint64]*yaml.Node))
		}
	}
}

// tabs reports the first tab in a place where SnakeYAML allows only spaces, which is everywhere except in strings
// and comments. go-yaml ignores such tabs, so this method finds them by replacing them with a character that
// go-yaml rejects in the same places.
func (p *yamlParser) tabs(docs []*yaml.Node) {
	if bytes.IndexByte(p.text, '\t') < 0 {
		return
	}
	first := len(p.text)
	for _, doc := range docs {
		first = min(first, p.tabAfterPlain(doc))
	}
	_, _, err := loadYAML(afterIndicator.ReplaceAll(bytes.ReplaceAll(p.text, []byte{'\t'}, []byte{'`'}), []byte("$1 `")))
	if e := (*yaml.LoadError)(nil); errors.As(err, &e) {
		start, at := p.offset(e.Mark.Line, 1), p.offset(e.Mark.Line, e.Mark.Column)
		if i := bytes.LastIndexByte(p.text[start:min(at+1, len(p.text))], '\t'); i >= 0 {
			first = min(first, start+i)
		}
	}
	if first < len(p.text) {
		p.fail("yamlTab", first, first+1)
	}
}

// afterIndicator matches a YAML indicator directly before a replaced tab. A space must be inserted between
// them, because go-yaml would otherwise read both as one text.
var afterIndicator = regexp.MustCompile("([:?-])`")

// tabAfterPlain returns the offset of the first tab that indents a line inside or directly after an unquoted
// scalar. It searches n and its descendants. If there is no such tab, it returns the length of the content.
func (p *yamlParser) tabAfterPlain(n *yaml.Node) int {
	if !isPlain(n) {
		for _, c := range n.Content {
			if at := p.tabAfterPlain(c); at < len(p.text) {
				return at
			}
		}
		return len(p.text)
	}
	left := len(n.Value) // a plain text has no escapes, so it has the same letters as the source
	for _, space := range " \t\n" {
		left -= strings.Count(n.Value, string(space))
	}
	newLine := false
	for at := p.offset(n.Line, n.Column); at < len(p.text); at++ {
		switch c := p.text[at]; {
		case c == '\n' || c == '\r':
			newLine = true
		case c == '\t' && newLine:
			return at
		case c == ' ' || c == '\t':
		case left == 0:
			return len(p.text)
		default:
			newLine = false
			left--
		}
	}
	return len(p.text)
}

// isPlain reports whether n is a scalar without quotes or a tag.
func isPlain(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Style == 0 }

// readAsJava reports tags that SnakeYAML rejects, and keys and values that it interprets differently than
// written.
func (p *yamlParser) readAsJava(n *yaml.Node) {
	if p.full() {
		return
	}
	intended := n.Kind != yaml.ScalarNode && n.Tag == strings.ToUpper(n.Tag) // a section of ShardingSphere, such as !SHARDING
	tagged := n.Style&yaml.TaggedStyle != 0 && !intended
	if tag := n.Tag; tagged && !coreTags[strings.TrimPrefix(tag, "tag:yaml.org,2002:")] && !coreTags[strings.TrimPrefix(tag, "!!")] && tag != "!" {
		at := p.offset(n.Line, n.Column)
		p.warn("yamlTag", at, at+len(tag))
	}
	for i, c := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			p.keyAsJava(c, n.Content[i+1], n.Style&yaml.FlowStyle != 0)
		} else {
			var key *yaml.Node
			if n.Kind == yaml.MappingNode {
				key = n.Content[i-1]
			}
			p.valueSlips(key, c)
			if isPlain(c) {
				p.valueAsJava(key, c)
			}
		}
		p.readAsJava(c)
	}
}

// coreTags are the types that the safe constructor of SnakeYAML supports.
var coreTags = names("null bool int float binary timestamp omap pairs set str seq map merge")

// keyAsJava checks the key k with the value v. inBraces is set in {key: value}.
func (p *yamlParser) keyAsJava(k, v *yaml.Node, inBraces bool) {
	if inBraces && k.Kind == yaml.MappingNode && k.Style&yaml.FlowStyle != 0 {
		at := p.offset(k.Line, k.Column)
		p.warn("yamlTemplate", at, at+1)
	}
	if k.Kind != yaml.ScalarNode || isMerge(k) {
		return
	}
	if i, c := hidden(k.Value, true); i >= 0 && k.Style != yaml.DoubleQuotedStyle {
		p.warnHidden(p.offset(k.Line, k.Column), i, c)
	}
	if !isPlain(k) {
		return
	}
	empty := isPlain(v) && v.Value == ""
	// In braces, a key without a value may be a password, which no message must quote.
	if text, changed := javaText(k.Value); changed && (!inBraces || !empty) {
		at := p.offset(k.Line, k.Column)
		p.warn("yamlKeyChanged", at, at+len(k.Value), shown(k.Value), text)
	}
	if empty {
		if i := strings.IndexByte(k.Value, ':'); inBraces && i > 0 {
			at := p.offset(k.Line, k.Column) + i
			p.warn("yamlSpace", at, at+1)
		}
		p.commentedOut(min(p.offset(k.Line, k.Column)+len(k.Value), len(p.text)), isPassword(k))
	}
}

// commentedOut warns about a value that is ignored because it starts with "#". `at` is the end offset of the
// value's key. A comment that isn't a single word is probably intended, and gets no warning. The same
// goes for decorations such as "##", except in a password.
func (p *yamlParser) commentedOut(at int, password bool) {
	rest := bytes.TrimLeft(p.text[at:], " ")
	if len(rest) < 2 || rest[0] != ':' {
		return
	}
	rest = bytes.TrimLeft(rest[1:], " ")
	if oneWordComment.Match(rest) && (password || strings.IndexByte("#=*-", rest[1]) < 0) {
		from := len(p.text) - len(rest)
		p.warn("yamlCommentedOut", from, p.lineEnd(p.line(from)))
	}
}

// valueAsJava checks the unquoted value n. k is its key, nil in a list.
func (p *yamlParser) valueAsJava(k, n *yaml.Node) {
	if read, changed := javaText(n.Value); changed && (!isBool(read) || expectsText(k)) {
		at := p.offset(n.Line, n.Column)
		p.warn("yamlChanged", at, at+len(n.Value))
	}
	if i, c := hidden(n.Value, false); i >= 0 {
		p.warnHidden(p.offset(n.Line, n.Column), i, c)
	}
}

// Numbers in YAML 1.1 that users may not expect: binary, octal, hexadecimal and base 60, numbers with a sign,
// integers with an exponent, and underscores other than between thousands.
var (
	oddInt    = regexp.MustCompile(`^[-+]?(0b[01_]+|0[0-7_]+|0x[0-9a-fA-F_]+|[1-9][0-9_]*(:[0-5]?[0-9])+)$|^\+[0-9][0-9_]*$|^-?[1-9][0-9]*_[0-9_]*$`)
	thousands = regexp.MustCompile(`^-?[1-9][0-9]{0,2}(_[0-9]{3})+$`)
	oddFloat  = regexp.MustCompile(`^[0-9]+[eE][0-9]+$|^[-+]?[0-9]+\.[0-9]+0$`)
)

// javaText returns the text that an application gets when SnakeYAML (used by Spring) parses the unquoted scalar s.
// It returns false if the result is equal or equivalent to s.
func javaText(s string) (string, bool) {
	if s == "" || len(s) > 100 {
		return "", false
	}
	if word := strings.ToLower(s); s == word || s == strings.ToUpper(s) || s[1:] == word[1:] {
		switch word {
		case "yes", "on":
			return "true", true
		case "no", "off":
			return "false", true
		}
	}
	switch {
	case (s[0] < '0' || s[0] > '9') && s[0] != '+' && s[0] != '-':
		return "", false
	case s[0] != '0' && strings.Trim(s, "0123456789") == "": // A plain integer skips the slow regular expressions below.
	case thousands.MatchString(s):
	case oddInt.MatchString(s):
		return javaInt(s)
	case oddFloat.MatchString(s):
		f, _ := strconv.ParseFloat(s, 64)
		return javaFloat(f), true
	}
	return "", false
}

// springText returns the string that a Spring application gets for the unquoted YAML scalar s, such as 1000 for 1_000.
func springText(s string) string {
	if text, changed := javaText(s); changed {
		return text
	}
	if strings.Contains(s, "_") && thousands.MatchString(s) {
		return strings.ReplaceAll(s, "_", "")
	}
	return s
}

// javaInt returns a YAML 1.1 integer in base 10.
func javaInt(s string) (string, bool) {
	digits := strings.ReplaceAll(s, "_", "")
	sign := strings.TrimRight(digits[:1], "+0123456789")
	digits = strings.TrimLeft(digits, "+-")
	n, ok := new(big.Int), true
	switch {
	case strings.Contains(digits, ":"):
		for part := range strings.SplitSeq(digits, ":") {
			value, _ := new(big.Int).SetString(part, 10)
			n.Add(n.Mul(n, big.NewInt(60)), value)
		}
	case strings.HasPrefix(digits, "0b"):
		_, ok = n.SetString(digits[2:], 2)
	case strings.HasPrefix(digits, "0x"):
		_, ok = n.SetString(digits[2:], 16)
	case strings.HasPrefix(digits, "0"):
		_, ok = n.SetString(digits, 8)
	default:
		_, ok = n.SetString(digits, 10)
	}
	if !ok {
		return "", false
	}
	if n.Sign() != 0 {
		return sign + n.String(), sign+n.String() != s
	}
	return "0", s != "0" && s != "-0"
}

// javaFloat formats f like Double.toString in Java.
func javaFloat(f float64) string {
	if math.IsInf(f, 0) {
		return "Infinity"
	}
	if a := math.Abs(f); f == 0 || a >= 1e-3 && a < 1e7 {
		text := strconv.FormatFloat(f, 'f', -1, 64)
		if !strings.Contains(text, ".") {
			text += ".0"
		}
		return text
	}
	mantissa, exponent, _ := strings.Cut(strconv.FormatFloat(f, 'e', -1, 64), "e")
	if !strings.Contains(mantissa, ".") {
		mantissa += ".0"
	}
	power, _ := strconv.Atoi(exponent)
	return mantissa + "E" + strconv.Itoa(power)
}

// hidden finds the first invisible or space-like character, such as a no-break space, that parsers don't
// treat as white space. It checks only positions at which this is probably a mistake: anywhere in a key, at
// the start or end of a value, and after a colon in a value, where a space would have ended a key.
func hidden(text string, key bool) (at int, c rune) {
	last := len(text)
	for i, c := range text {
		if c < 0x80 {
			continue
		}
		joiner := c == '\u200c' || c == '\u200d' // also used between letters and in emoji
		if !joiner && !unicode.In(c, unicode.Zs) && !strings.ContainsRune("\u00ad\u200b\u2060\ufeff", c) {
			continue
		}
		edge := i == 0 || i+len(string(c)) == last
		if edge || key && !joiner || !key && text[i-1] == ':' {
			return i, c
		}
	}
	return -1, 0
}

// warnHidden reports the invisible character c; see the function `hidden`. The character is at index i of a text
// that starts at `offset`.
func (r *report) warnHidden(offset int, i int, c rune) {
	// Escapes or line breaks can make the text differ from its source.
	if !bytes.HasPrefix(r.text[min(offset+i, len(r.text)):], []byte(string(c))) {
		i = max(bytes.IndexRune(r.text[offset:], c), 0)
	}
	r.warn("hidden", offset+i, offset+i+len(string(c)), fmt.Sprintf("U+%04X", c))
}
