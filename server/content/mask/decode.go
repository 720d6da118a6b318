package mask

import (
	"bytes"
	"encoding/xml"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// scalar is a value of a parsed text, as applications read it.
type scalar struct {
	from, to int
	value    string
}

// scalars are in the order of their text.
type scalars []scalar

// readScalars parses a text. It returns false after a syntax error, or if the format has no values.
func readScalars(c *format.Content) (all scalars, ok bool) {
	err := c.Locate(func(p format.Pair, from, to int) {
		if from >= to {
			return
		}
		if c.Type() == format.XML {
			p.Value = decodeXML(c.Text()[from:to], strings.Contains(p.Key, ".@"))
		}
		all = append(all, scalar{from, to, p.Value})
	})
	if err != nil {
		return nil, false
	}
	slices.SortFunc(all, func(a, b scalar) int { return a.from - b.from })
	return slices.Compact(all), true // aliases repeat values
}

// around returns the scalar that contains a range, nil if there is none.
func (all scalars) around(from, to int) *scalar {
	i := sort.Search(len(all), func(i int) bool { return all[i].to > from })
	if i == len(all) || all[i].from > from || all[i].to < to {
		return nil
	}
	return &all[i]
}

var attributeSpaces = strings.NewReplacer("\r\n", " ", "\n", " ", "\r", " ", "\t", " ")

// decodeXML returns the meaning of an element's text or an attribute's value. Entities of a DTD stay as they are.
func decodeXML(raw []byte, isAttribute bool) string {
	text := string(raw)
	if isAttribute {
		text = strings.ReplaceAll(attributeSpaces.Replace(text), ">", "&gt;")
	}
	if !strings.ContainsAny(text, "&<\r") {
		return text
	}
	d := xml.NewDecoder(strings.NewReader(text))
	d.Strict = false
	token, _ := d.RawToken() // the parser has accepted the text
	data, _ := token.(xml.CharData)
	return string(data)
}

// decoded is a secret without the quotes and escapes of its place.
type decoded struct {
	value string
	// isDecoded is false for a secret in a comment, or in a text that can't be parsed.
	isDecoded bool
	inFlow    bool // see isInFlow
}

// delimiter is put around the secrets within a longer value, to find them after the value was decoded. It is a character for private use.
const delimiter = "\ue000"

// decode sets the values of the secrets. It returns false if the text can't be parsed in its declared format.
func (h *sheet) decode() (parses bool) {
	if h.isDecoded {
		return h.parses
	}
	h.isDecoded = true
	var all scalars
	if all, h.parses = readScalars(h.Parsed.Of(h.Type.declared, h.Text)); !h.parses {
		return false
	}
	inner := make(map[int][]*secret) // by the start of their value
	delimited := h.print(func(_ int, s *secret) string {
		v := all.around(s.from, s.to)
		if v == nil {
			return string(s.raw)
		}
		s.inFlow = isInFlow(h.Text, v.to)
		if v.from == s.from && v.to == s.to {
			s.value, s.isDecoded = v.value, true
			return string(s.raw)
		}
		inner[v.from] = append(inner[v.from], s)
		return delimiter + string(s.raw) + delimiter
	})
	if len(inner) == 0 {
		return true
	}
	again, _ := readScalars(h.Parsed.Of(h.Type.declared, delimited))
	for i := 0; i < len(all) && len(again) == len(all); i++ {
		secrets, parts := inner[all[i].from], strings.Split(again[i].value, delimiter)
		if len(parts) != 2*len(secrets)+1 || strings.Join(parts, "") != all[i].value {
			continue
		}
		for j, s := range secrets {
			s.value, s.isDecoded = parts[2*j+1], true
		}
	}
	return true
}

// isInFlow reports whether the YAML value that ends at an offset is in brackets.
func isInFlow(text []byte, end int) bool {
	rest := bytes.TrimLeft(text[end:], " \t\r\n")
	for bytes.HasPrefix(rest, []byte("#")) {
		rest = bytes.TrimLeft(rest[lineEnd(rest, 0, len(rest)):], " \t\r\n")
	}
	return len(rest) > 0 && strings.IndexByte(",]}", rest[0]) >= 0
}

// numeric matches values such as 0123 and 12:30, whose quotes decide their type.
var numeric = regexp.MustCompile(`^[-+]?[\d.][\w.:+-]*$`)

// isRespelled reports whether a secret of this sheet and one of another differ only in quotes and escapes that don't change their meaning.
func (h *sheet) isRespelled(s *secret, other *sheet, t *secret) bool {
	if !h.decode() || !other.decode() {
		return false
	}
	return s.isDecoded && t.isDecoded && s.value == t.value && !numeric.MatchString(s.value)
}
