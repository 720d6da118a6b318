package importexport

import (
	"cmp"
	"regexp"
	"slices"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/charset"
)

// BlankText is the reason why a blank content is no configuration.
const BlankText = "blank content"

// IsBlank reports whether a content has only white space and control characters.
func IsBlank(content []byte) bool {
	return !slices.ContainsFunc(content, func(c byte) bool { return c > ' ' })
}

// xmlEncoding matches an XML declaration up to the end of its encoding.
var xmlEncoding = regexp.MustCompile(`^(<\?xml\s[^>]*?encoding\s*=\s*["'])[\w.-]+`)

// DecodeFile returns the content for a file that the user has named. If that isn't UTF-8, it corrects an XML
// declaration, because parsers decode the bytes as it says. The error is a *charset.Error.
func DecodeFile(file []byte, e charset.Encoding) ([]byte, error) {
	text, err := e.Decode(file)
	if err == nil && !e.Of(file).IsUTF8() && xmlEncoding.Match(text) {
		text = xmlEncoding.ReplaceAll(text, []byte("${1}UTF-8"))
	}
	return text, err
}

// DecodeEntry is DecodeFile for a file of a folder or archive, to which e may not apply; see Encoding.ForEntry.
// A file that a server has exported keeps its bytes, with a byte order mark or NUL.
func DecodeEntry(file []byte, e charset.Encoding, isExported bool) ([]byte, error) {
	e = e.ForEntry(file)
	if isExported && e.IsUTF8() && utf8.Valid(file) {
		return file, nil
	}
	return DecodeFile(file, e)
}

// DecodeName converts the name of a file from e, unless it is UTF-8. It returns an undecodable name unchanged.
func DecodeName(name string, e charset.Encoding) string {
	startsLikeMark := charset.Default.Of([]byte(name)) != charset.Default // a name has no byte order mark
	if utf8.ValidString(name) || startsLikeMark {
		return name
	}
	text, err := e.ForEntry([]byte(name)).Decode([]byte(name))
	if err != nil {
		return name
	}
	return string(text)
}

// NameError returns the error for a name that DecodeName has left undecoded.
func NameError(e charset.Encoding) *charset.Error { return &charset.Error{As: cmp.Or(e, charset.UTF8)} }
