package format

import (
	"github.com/nacre-server/nacre/server/base/fastjson"
)

// JSON may have a comma after the last member of an object or array, because .NET accepts that. Commenting out the last
// key leaves one.

// trailingComma returns the offset of the first trailing comma in a text, or -1 if it has none.
func trailingComma(text []byte) int {
	s := fastjson.Scanner{Text: BlankJSONComments(text)}
	for comma := -1; ; {
		switch kind, from, _ := s.Next(); {
		case kind == fastjson.End:
			return -1
		case kind == ',':
			comma = from
		case comma >= 0 && (kind == '}' || kind == ']'):
			return comma
		default:
			comma = -1
		}
	}
}

// FirstTrailingComma returns a warning about the first trailing comma of a content, if it has one.
func FirstTrailingComma(content []byte) (_ Problem, ok bool) {
	at := trailingComma(content)
	if at < 0 {
		return Problem{}, false
	}
	r := newReport(content)
	r.warn("jsonTrailing", at, at+1)
	return r.problems()[0], true
}
