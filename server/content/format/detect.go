package format

import (
	"bytes"
	"cmp"
	"strings"
)

var endings = map[string]Type{
	"yaml": YAML, "yml": YAML, "json": JSON, "toml": TOML, "properties": Properties, "props": Properties,
	"xml": XML, "html": HTML, "htm": HTML, "txt": Text, "text": Text, "md": Text, "log": Text, "csv": Text,
}

// detectFrom is how many bytes at the start of the content are examined to detect its type.
const detectFrom = 64 << 10

// Named returns the format that the stored type of a configuration names or, failing that, the extension of its data
// ID. The type "text" names none, because it is what clients get that publish without a type.
func Named(stored, dataID string) (t Type, ok bool) {
	if t, ok = endings[strings.ToLower(stored)]; ok && t != Text {
		return t, true
	}
	if i := strings.LastIndexByte(dataID, '.'); i >= 0 {
		t, ok = endings[strings.ToLower(dataID[i+1:])]
		return t, ok
	}
	return "", false
}

// ByExtension returns the type of a new configuration by the extension of its data ID or file, Text for an unknown one.
func ByExtension(name string) string {
	t, _ := Named("", name)
	return string(cmp.Or(t, Text))
}

// TypeOf returns the format in which a configuration is read: that of Named, or else that of its content.
func TypeOf(stored, dataID string, content []byte) Type {
	if t, ok := Named(stored, dataID); ok {
		return t
	}
	return Detect("", content)
}

// Detect guesses the format of a content: from its file extension if that is known, otherwise from its first
// 64 KiB. Content without a recognizable syntax is Text.
func Detect(dataID string, content []byte) Type {
	if t, ok := Named("", dataID); ok {
		return t
	}
	text := bytes.TrimSpace(bytes.TrimPrefix(content, bom))
	if len(text) > detectFrom {
		end := min(len(text), 2*detectFrom)
		if i := bytes.IndexByte(text[detectFrom:end], '\n'); i >= 0 {
			end = detectFrom + i
		}
		text = text[:end]
	}
	if len(text) == 0 {
		return Text
	}
	startsWith := func(tag string) bool { return bytes.EqualFold(text[:min(len(text), len(tag))], []byte(tag)) }
	switch {
	case startsWith("<!doctype html"), startsWith("<html"):
		return HTML
	case text[0] == '<':
		return XML
	case looksLikeJSON(text):
		return JSON
	}
	return detectLines(text)
}

// looksLikeJSON reports whether text starts with an object or array, apart from comments.
func looksLikeJSON(text []byte) bool {
	text = text[nextJSONToken(text, 0):]
	return bytes.HasPrefix(text, []byte("{")) || bytes.HasPrefix(text, []byte("[")) && looksLikeJSONArray(text)
}

// looksLikeJSONArray reports whether text is probably a JSON array, not the header of a TOML table.
func looksLikeJSONArray(text []byte) bool {
	rest := bytes.TrimSpace(text[nextJSONToken(text, 1):])
	return len(rest) > 0 && (bytes.IndexByte([]byte(`{["]-`), rest[0]) >= 0 && !bytes.HasPrefix(rest, []byte("[")) || rest[0] >= '0' && rest[0] <= '9')
}

// detectLines counts the lines that look like YAML, properties and TOML, and returns the most likely format.
func detectLines(text []byte) Type {
	var yamlLines, propLines, tomlLines, tables, other int
	for line := range bytes.SplitSeq(text, []byte{'\n'}) {
		whole := bytes.TrimRight(line, " \t\r")
		line = bytes.TrimSpace(line)
		if len(line) == 0 || line[0] == '#' || line[0] == '!' {
			continue
		}
		colon, equals := bytes.IndexByte(line, ':'), bytes.IndexByte(line, '=')
		isKey := func(end int) bool {
			return end > 0 && bytes.IndexByte(bytes.TrimSpace(line[:end]), ' ') < 0
		}
		switch {
		case bytes.Equal(line, []byte("---")), bytes.HasPrefix(line, []byte("- ")):
			yamlLines++
		case line[0] == '[' && line[len(line)-1] == ']' && equals < 0:
			tables++
		case isKey(equals) && (colon < 0 || equals < colon):
			if tomlish(bytes.TrimSpace(line[equals+1:])) {
				tomlLines++
			} else {
				propLines++
			}
		case isKey(colon) && (colon == len(line)-1 || line[colon+1] == ' '):
			yamlLines++
		case whole[0] == ' ': // continues a value from a line above
		default:
			other++
		}
	}
	switch most := max(yamlLines, propLines+tomlLines, other); {
	case most == 0 && tables == 0, other == most:
		return Text
	case tables > 0 && propLines == 0 && yamlLines == 0:
		return TOML
	case yamlLines == most:
		return YAML
	case propLines == 0 && hasQuoted(text):
		return TOML
	}
	return Properties
}

// tomlish reports whether b could be a TOML value.
func tomlish(b []byte) bool {
	if len(b) == 0 {
		return false
	}
	return bytes.IndexByte([]byte(`"'[{+-`), b[0]) >= 0 || b[0] >= '0' && b[0] <= '9' ||
		bytes.HasPrefix(b, []byte("true")) || bytes.HasPrefix(b, []byte("false"))
}

// hasQuoted reports whether a value is quoted, which is rare in properties.
func hasQuoted(text []byte) bool {
	return bytes.Contains(text, []byte(`= "`)) || bytes.Contains(text, []byte(`="`)) || bytes.Contains(text, []byte(`= [`))
}
