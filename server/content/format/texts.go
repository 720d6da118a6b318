package format

import (
	"fmt"
	"maps"
	"strings"

	"github.com/nacre-server/nacre/server/base/excerpt"
)

// texts maps problem codes to messages. %s and %d are replaced by the Args in order.
var texts = map[string]string{
	"bom":         "byte order mark at the start of the content: many parsers read it as part of the first key; delete it",
	"utf8":        "byte %d is not valid UTF-8: save the content as UTF-8",
	"nul":         "NUL character: delete it",
	"cr":          "%d lines end with a carriage return only, which not every parser treats as a line break: use LF",
	"mixedBreaks": "mixed line breaks: %d lines end with %s, the others of %d do not",
	"tooDeep":     "nested deeper than %d levels, the most that parsers accept",
	"hidden":      "invisible character %s: parsers read it as part of the text, not as a space; replace or delete it",
	"invisible":   "invisible character %s: replace it with a normal space, or delete it",
	"lookAlike":   "full-width or typographic character %s: replace it with %s",
	"conflict":    "marker of a merge conflict: keep one version and delete the markers",
	"sameKey":     "Spring reads this as the same key as in line %d, so one value is lost: delete one",

	"jsonEmpty":       "empty content: JSON needs a value, at least {}",
	"jsonEnd":         "unexpected end: the %s in line %d is not closed",
	"jsonString":      "string not closed on this line: add a \"",
	"jsonAfter":       "unexpected content after the end of the JSON value: delete it",
	"jsonValue":       "expected a value, found %s",
	"jsonWord":        "not a JSON value: put strings in \"double quotes\"; only true, false, null and numbers go without",
	"jsonNumber":      "not a JSON number: write it like 0.5, -3 or 1e9",
	"jsonKey":         "expected a key in \"double quotes\", found %s",
	"jsonColon":       "missing ':' after the key",
	"jsonComma":       "missing ',' before this",
	"jsonTrailing":    "trailing comma: .NET accepts it, but strict JSON parsers such as Jackson don't; delete it, or check that your applications accept it",
	"jsonMismatch":    "unexpected %s: the %s in line %d is still open",
	"jsonSingleQuote": "single quotes are not allowed in JSON: use \"",
	"jsonComment":     "# does not start a comment in JSON: use // or delete it",

	"jsonOpenComment":  "unclosed comment: end it with */",
	"jsonFirstComment": "this is the file's first comment, and strict JSON parsers reject comments: check that your applications accept them",
	"jsonEscape":       "unknown escape %s: write \\\\ for a backslash",
	"jsonControl":      "control character %d in a string: write it as %s",
	"jsonDuplicate":    "duplicate key %s, also in line %d: most parsers use the last one",
	"jsonTwin":         "key %s differs from the one in line %d only in case or nesting: .NET rejects a file with both",

	"yamlSyntax":       "invalid YAML: %s",
	"yamlTab":          "tab: Spring and other parsers refuse it here; use spaces",
	"yamlStart":        "a value can't start with %s: put it in quotes",
	"yamlColon":        "second \": \" in this line: put a value that contains \": \" in quotes",
	"yamlDeeper":       "indented deeper than the key above, which already has a value: fix the indentation",
	"yamlIndent":       "indentation does not match any block above",
	"yamlKey":          "expected \"key: value\": add a colon and a space, or indent the line to continue the text above",
	"yamlSpace":        "missing space after ':'",
	"yamlWideColon":    "full-width colon: use ':' and a space",
	"yamlEquals":       "'=' does not separate key and value in YAML: use ':' and a space",
	"yamlDash":         "a list can't start on the line of its key: start it on the next line",
	"yamlBlock":        "text after | or > must start on the next line: put a value that starts with | or > in quotes",
	"yamlComment":      "missing space before the comment: strict parsers reject it",
	"yamlFlow":         "%s in line %d is not closed: expected ',' or %s here",
	"yamlQuote":        "quoted text that starts here is not closed on its line",
	"yamlAfterQuote":   "the quoted text ends before this: write %s for a quote inside it",
	"yamlEnd":          "expected a value: close the [ or { above",
	"yamlEscape":       "unknown escape in double quotes: write \\\\ for a backslash, or use 'single quotes'",
	"yamlAnchor":       "unknown anchor: put a text that starts with * in quotes",
	"yamlControl":      "control characters are not allowed: delete it",
	"yamlDirective":    "unknown directive: put a text that starts with % in quotes",
	"yamlDuplicate":    "duplicate key %s, already in line %d",
	"yamlLoop":         "alias %s refers to a value that contains it",
	"yamlExpansion":    "aliases expand to more than %d values: parsers refuse it",
	"yamlLarge":        "not checked: possibly more than %d values, which parsers need very long for",
	"yamlJava":         "%d characters: SnakeYAML, and so Spring, refuses more than %d by default",
	"yamlPlain":        "the whole content is one text without keys: is the space after a colon missing?",
	"yamlTag":          "unknown tag, which Spring refuses: put a text that starts with ! in quotes",
	"yamlChanged":      "Spring changes this value, as it reads 010 as 8, 1.10 as 1.1, 12:30 as 750 and no as false: put it in quotes if it is a text",
	"yamlKeyChanged":   "Spring reads the key %s as %s: put it in quotes",
	"yamlTemplate":     "{{ starts a map, so the value is lost: put a template in quotes",
	"yamlCommentedOut": "the value is empty, since # starts a comment: put a text that starts with # in quotes",
	"yamlIndicator":    "%s at the start of a value is YAML syntax, not part of the text: put the value in quotes",
	"yamlCutOff":       "the value ends here, since # starts a comment: put it in quotes, or add a space after the #",
	"yamlJoined":       "this list item becomes part of the text above: fix the indentation",
	"yamlBackslash":    "a backslash in double quotes changes the character after it: put a path in 'single quotes'",

	"tomlSyntax":    "invalid TOML: %s",
	"tomlDuplicate": "duplicate key %s, already in line %d",
	"tomlTable":     "table %s is already defined in line %d: merge the two",
	"tomlNotTable":  "%s is a value since line %d and can't have keys",
	"tomlClosed":    "%s was completed in line %d and can't get more keys",
	"tomlNotArray":  "%s is not an array of tables, see line %d: write [%s]",
	"tomlNumber":    "not a TOML number",
	"tomlDate":      "this date or time does not exist",

	"propEscape":       "\\u needs four hexadecimal digits: write \\\\u for a backslash and a u",
	"propTrailing":     "trailing white space is part of the value: delete it, or write the last one as \\u0020",
	"propDuplicate":    "duplicate key %s, also in line %d: the last one wins",
	"propNoValue":      "no '=' or ':' in this line: the whole line is a key without a value",
	"propContinuation": "backslash at the end of the last line: delete it",
	"propBackslash":    "the backslash is lost or changes the character after it: write \\\\ for a backslash",
	"propComment":      "this comment is part of the value: move it to its own line, or escape it with a backslash",
	"propQuotes":       "quotes are part of the value: delete them, or escape the first with a backslash",
	"propSpace":        "the key ends at the first space, and the rest is its value: delete the space, or escape it with a backslash",
	"propJoined":       "this backslash makes the next line part of the value: write \\\\ for a backslash, or indent the next line",
	"propSeparator":    "this line starts no document, so the profile also applies to the keys above: write exactly #---, without a comment in the line before or after it",

	"xmlSyntax":      "invalid XML: %s",
	"xmlEmpty":       "no element: XML needs a root element",
	"xmlRoots":       "second root element, the first is in line %d: XML allows only one",
	"xmlOpen":        "<%s> in line %d is not closed: missing </%s>",
	"xmlMismatch":    "unexpected </%s>: <%s> in line %d is still open",
	"xmlEnd":         "unexpected </%s>: no element is open",
	"xmlText":        "text outside the root element",
	"xmlAttribute":   "duplicate attribute %s",
	"xmlEntity":      "unknown entity: write &amp; for an ampersand",
	"xmlSpace":       "missing space between attributes",
	"xmlDeclaration": "the XML declaration must be the very first text, like <?xml version=\"1.0\" encoding=\"UTF-8\"?>",
	"xmlEncoding":    "the declared encoding %s is wrong, since clients receive UTF-8: declare UTF-8 or leave it out",

	// Problems that package check finds in valid contents.
	"schemaType":      "expected %s, found %s",
	"schemaEnum":      "expected one of: %s",
	"schemaConst":     "expected %s",
	"schemaMissing":   "missing key %s",
	"schemaTogether":  "missing key %s, required because of the key %s",
	"schemaUnknown":   "unknown key %s",
	"schemaSimilar":   "unknown key %s: did you mean %s?",
	"schemaKeyName":   "the key %s has a name that is not allowed here",
	"schemaForbidden": "not allowed here",
	"schemaMin":       "must be at least %s",
	"schemaMax":       "must be at most %s",
	"schemaAbove":     "must be greater than %s",
	"schemaBelow":     "must be less than %s",
	"schemaMultiple":  "must be a multiple of %s",
	"schemaShort":     "must have at least %d characters",
	"schemaLong":      "must have at most %d characters",
	"schemaFewItems":  "must have at least %d items",
	"schemaManyItems": "must have at most %d items",
	"schemaFewKeys":   "must have at least %d keys",
	"schemaManyKeys":  "must have at most %d keys",
	"schemaEqual":     "items %d and %d are equal, but must differ",
	"schemaPattern":   "must match the pattern %s",
	"schemaFormat":    "expected a valid value of the format %s",
	"schemaSeveral":   "matches several alternatives, but must match exactly one",
	"schemaOther":     "does not meet the condition %s",

	"htmlOpen": "<%s> is not closed: missing </%s>",
	"htmlEnd":  "unexpected </%s>: no such element is open",
}

// Texts returns the English message of every code, for translation. %s and %d are replaced by the Args in
// order.
func Texts() map[string]string { return maps.Clone(texts) }

func wording(code string, args []any) string {
	if len(args) == 0 {
		return texts[code]
	}
	return fmt.Sprintf(texts[code], args...)
}

// shown shortens s to 40 characters for use in a message.
func shown[T ~string | ~[]byte](s T) string {
	const most = 40
	clean := strings.ToValidUTF8(string(s[:min(len(s), 4*most+4)]), "\ufffd")
	return excerpt.Shorten(clean, most+1) // The limit has one extra character for the ellipsis.
}
