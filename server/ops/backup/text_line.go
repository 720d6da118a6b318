package backup

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// textLinePrefixes has the starts of the lines that decodeTextLine takes.
var textLinePrefixes = map[Kind][]byte{
	Configs: []byte(`{"kind":"config","row":`),
	History: []byte(`{"kind":"history","row":`),
}

// decodeTextLine decodes the usual line of a large archive: a configuration or a history row whose content is text. Package json would
// pass over that content six times. The change is nil for any other line, including a damaged one, which Reader.Next then judges.
func decodeTextLine(text []byte) (Line, journal.Change) {
	text, ends := bytes.CutSuffix(text, []byte("}\n"))
	for kind, prefix := range textLinePrefixes {
		if row, begins := bytes.CutPrefix(text, prefix); begins && ends {
			return Line{kind, row}, decodeTextRow(kind, row)
		}
	}
	return Line{}, nil
}

// decodeTextRow reads the content itself, and decodes the other fields with a placeholder for it.
func decodeTextRow(kind Kind, row []byte) journal.Change {
	const field, placeholder = `,"content":`, "((content))"
	at := bytes.Index(row, []byte(field+`"`))
	if at < 0 {
		return nil
	}
	start := at + len(field)
	scanner := fastjson.Scanner{Text: row, At: start}
	value, ok := scanner.Scalar()
	if !ok || !utf8.Valid(value.Bytes()) {
		return nil
	}
	c, err := decodeClear(kind, slices.Concat(row[:start], []byte(`"`+placeholder+`"`), row[scanner.At:]))
	if err != nil {
		return nil
	}
	content := contentField(c)
	if string(*content) != placeholder || value.Content(content) != nil { // the row may have the field twice
		return nil
	}
	return c
}

// contentField returns the address of the content of a configuration or a history row.
func contentField(c journal.Change) *[]byte {
	if h, ok := c.(config.HistoryAdded); ok {
		return &h.Row.Content
	}
	return &c.(config.EntryChange).After.Content
}
