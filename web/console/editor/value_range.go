package editor

import (
	"fmt"
	"unicode/utf16"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// valueRange returns edit.Model.Select for the value of a key in the editor's text, without its quotes.
func valueRange(wk *form, text []byte, key string) string {
	if key == "" {
		return ""
	}
	units := func(end int) int { return len(utf16.Encode([]rune(string(text[:end])))) }
	start, end := -1, 0
	_ = format.Locate(format.Type(textview.TypeOf(wk.Type, wk.key, text)), text, func(p format.Pair, from, to int) { // nothing is selected after an error
		if p.Key == key {
			start, end = from, to
		}
	})
	if start < 0 {
		return ""
	}
	if end-start >= 2 && text[start] == text[end-1] && (text[start] == '"' || text[start] == '\'') {
		start, end = start+1, end-1
	}
	return fmt.Sprintf("%d-%d", units(start), units(end))
}
