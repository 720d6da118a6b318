package format

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
)

// literal is a value to write.
type literal struct {
	kind Kind
	text string
	// quote is the quote of the value that it replaces, 0 for none.
	quote byte
	date  bool
	// warning says if applications may read the value differently than the user expects.
	warning string
}

// literalOf returns the value of an edit. old is the value whose kind and quotes it takes, or nil.
func (o *Outline) literalOf(edit Edit, old *entry) (literal, error) {
	l := literal{kind: edit.As, text: edit.Value, quote: edit.Quote}
	if old == nil {
		old = new(entry)
	} else {
		l.quote = cmp.Or(l.quote, o.quoteOf(old))
	}
	if lower := strings.ToLower(l.text); isBool(lower) && cmp.Or(l.kind, old.kind) == Bool {
		l.text = lower
	}
	switch {
	case l.kind == Number && !o.isNumber(l.text):
		return l, fault.New(fault.Invalid, "the value of %s is not a number, such as 20 or 0.5", edit.Path)
	case l.kind == Bool && !isBool(l.text):
		return l, fault.New(fault.Invalid, "the value of %s must be true or false", edit.Path)
	case l.kind != Null:
	case placeholder.MatchString(l.text):
		l.kind = String
	case o.typ == Properties:
		l.warning = propertyWarning(edit, old.value)
	case old.kind == Null:
		l.kind = kindOfNew(l.text)
		l.warning = textWarning(edit)
	default:
		return o.keepKind(edit, l, old)
	}
	if o.typ == Properties {
		l.kind = String
	}
	return l, nil
}

// placeholder matches a reference that an application or a build replaces, with a value of any kind.
var placeholder = regexp.MustCompile(`^(?:[$#]\{.+\}|\{\{.+\}\}|@[\w.-]+@)$`)

// keepKind gives a value the kind of an old one, or refuses it.
func (o *Outline) keepKind(edit Edit, l literal, old *entry) (literal, error) {
	refuse := func(kind, advice string) (literal, error) {
		return l, fault.New(fault.Invalid, "%s must be %s, as in line %d; %s, or choose another type",
			edit.Path, kind, o.line(old.start), advice).WithCode(CodeOtherType)
	}
	l.kind = old.kind
	switch old.kind {
	case List:
		return refuse("a list", "set its items, such as "+edit.Path+"[0]")
	case Object:
		return refuse("a section", "set its keys, such as "+edit.Path+".name")
	case Number:
		if !o.isNumber(l.text) {
			return refuse("a number", "write it like 20 or 0.5")
		}
		if _, changed := javaText(l.text); changed && o.typ == YAML {
			l.warning = edit.Path + " stays a number, which Spring spells differently, as 1.1 for 1.10; for a version, choose the type string"
		}
	case Bool:
		switch {
		case isBool(l.text), o.typ == YAML && isSwitchWord(l.text):
		case strings.EqualFold(old.value, "off") && logLevel.MatchString(l.text):
			l.kind = String
		default:
			return refuse("a boolean", "write true or false")
		}
	default:
		l.date = l.quote == 0 && o.isDate(old.value) && o.isDate(l.text)
		if o.isTOMLDate(old) && !l.date {
			return refuse("a date or time", "write it like 2025-12-31")
		}
		if placeholder.MatchString(old.value) && kindOfNew(l.text) != String {
			l.warning = edit.Path + " stays a string, like the placeholder before; for a number or boolean, choose that type"
		}
	}
	return l, nil
}

// logLevel matches the levels besides OFF, which YAML 1.1 reads as a boolean.
var logLevel = regexp.MustCompile(`(?i)^(?:all|trace|debug|info|warn|warning|error|fatal)$`)

// kindOfNew returns the kind of a value that replaces none.
func kindOfNew(text string) Kind {
	if isBool(text) {
		return Bool
	}
	_, changed := javaText(text)
	if !isNumber(text) || changed || strings.ContainsAny(text, "eE") || text == "-0" {
		return String // also a version such as 1.10, or a hash
	}
	return Number
}

// textWarning warns if a new value becomes a string, although it looks like another kind.
func textWarning(edit Edit) string {
	text := edit.Value
	switch {
	case isBool(strings.ToLower(text)) && !isBool(text):
		return edit.Path + " is now a string; a boolean is true or false, in lower case"
	case strings.IndexAny(text, "[{") == 0 && json.Valid([]byte(text)):
		return fmt.Sprintf("%s is now a string; for a list or section, set %[1]s[0] or %[1]s.name", edit.Path)
	}
	return ""
}

// propertyWarning warns if a property no longer looks like a number or boolean. Properties have no kinds to keep.
func propertyWarning(edit Edit, old string) string {
	old, text := strings.ToLower(strings.TrimSpace(old)), strings.ToLower(edit.Value)
	switch {
	case isNumber(old) && !isNumber(text):
		return edit.Path + " was a number, and the new value is not"
	case isBool(old) && !isBool(text) && !isSwitchWord(text):
		return edit.Path + " was a boolean, and the new value is not"
	}
	return ""
}

// isNumber reports whether the format can write a text as a number.
func (o *Outline) isNumber(text string) bool {
	return isNumber(text) || o.typ == TOML && tomlNumber.MatchString(text) && fits(text)
}

// isTOMLDate reports whether an entry is a date or time of TOML, which are its only strings without quotes.
func (o *Outline) isTOMLDate(e *entry) bool {
	return o.typ == TOML && e.kind == String && o.quoteOf(e) == 0
}

func isBool(text string) bool   { return text == "true" || text == "false" }
func isNumber(text string) bool { return fastjson.IsNumber(text) && fits(text) }

// isSwitchWord reports whether Spring reads a word as a boolean although YAML 1.2 doesn't, as with yes and off.
func isSwitchWord(text string) bool {
	read, _ := javaText(text)
	return isBool(read)
}

// isDate reports whether the format can write a text as a date or time, without quotes.
func (o *Outline) isDate(text string) bool {
	return isDate(text) && (o.typ == TOML || strings.Contains(text, "-"))
}

// spell returns the source text of a value.
func (o *Outline) spell(l literal, inBrackets bool) string {
	switch {
	case o.typ == Properties:
		return o.escapeProperty(l.text, "")
	case l.kind != String, l.date:
		return l.text
	case strings.ContainsFunc(l.text, needsEscape):
	case o.typ == YAML && l.quote == 0 && isPlainText(l.text, inBrackets):
		return l.text
	case l.quote == '\'' && !strings.Contains(l.text, "'"):
		return "'" + l.text + "'"
	}
	return doubleQuoted(l.text)
}

var bareName = regexp.MustCompile(`^[\w-]+$`)

// spellName returns the source text of one name of a key.
func (o *Outline) spellName(name string) string {
	switch {
	case o.typ == Properties:
		return o.escapeProperty(name, " =:#!")
	case o.typ == TOML && bareName.MatchString(name), slices.Contains(o.plainNames, name):
		return name
	}
	return o.spell(literal{kind: String, text: name}, true)
}

// yamlNonText matches what some parser of YAML 1.1 or 1.2 reads as another type than string.
var yamlNonText = regexp.MustCompile(`(?i)^(?:yes|no|on|off|true|false|null|~|=|<<)$|^\d{4}-\d\d?-\d|` +
	`^[-+]?(?:0[xob][-+0-9a-f_]+|[\d_:]*\.?[\d_]*(?:e[-+]?[\d_]+)?|\.inf|\.nan)$`)

// isPlainText reports whether all YAML parsers read a printable text without quotes as this string.
func isPlainText(text string, inBrackets bool) bool {
	switch {
	case text == "", strings.TrimSpace(text) != text, yamlNonText.MatchString(text):
		return false
	case strings.ContainsAny(text[:1], "-?:,[]{}#&*!|>'\"%@`"), strings.HasPrefix(text, "..."):
		return false
	case strings.Contains(text+" ", ": "), strings.Contains(text, " #"):
		return false
	}
	return !inBrackets || !strings.ContainsAny(text, ",[]{}?:")
}

func needsEscape(c rune) bool { return c <= 0xffff && !unicode.IsPrint(c) }

// writeEscaped writes a character with the escapes that all four formats share.
func writeEscaped(b *strings.Builder, c rune) {
	switch i := strings.IndexRune("\\\n\r\t", c); {
	case i >= 0:
		b.WriteString(`\` + `\nrt`[i:i+1])
	case needsEscape(c):
		fmt.Fprintf(b, `\u%04x`, c)
	default:
		b.WriteRune(c)
	}
}

func doubleQuoted(text string) string {
	var b strings.Builder
	for _, c := range text {
		if c == '"' {
			b.WriteByte('\\')
		}
		writeEscaped(&b, c)
	}
	return `"` + b.String() + `"`
}

// escapedLetter matches the escape of a character beyond ASCII.
var escapedLetter = regexp.MustCompile(`\\u(?:[1-9a-fA-F][[:xdigit:]]|0[1-9a-fA-F]|00[c-fC-F])`)

// escapeProperty escapes a key or value, with a backslash before each of the `special` characters. Characters beyond ASCII
// are escaped only if the content does so, too.
func (o *Outline) escapeProperty(text, special string) string {
	onlyASCII := utf8.RuneCountInString(text) < len(text) && escapedLetter.Match(o.text)
	var b strings.Builder
	for i, c := range text {
		switch {
		case c == ' ' && i == len(text)-1, c > unicode.MaxASCII && onlyASCII:
			for _, unit := range utf16.AppendRune(nil, c) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
		case strings.ContainsRune(special, c), i == 0 && strings.ContainsRune(" =:", c):
			b.WriteString(`\` + string(c))
		default:
			writeEscaped(&b, c)
		}
	}
	return b.String()
}
