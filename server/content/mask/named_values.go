package mask

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// namedValues returns the values of the masked text in order. Their keys have names instead of positions: they start with the
// profile and the section, and a list item has the value of its member "name" or "id". Values that serve as such names are left out.
func (h *sheet) namedValues() []span {
	values := h.withItemNames(h.parsed)
	if h.syntax == format.Text {
		values = h.lineValues()
	}
	var section string
	var profiles []string
	first, next := 0, 0
	endDocument := func() {
		for ; first < next; first++ {
			if values[first].key != "" {
				values[first].key = strings.Join(profiles, ".") + "." + values[first].key
			}
		}
		profiles = nil
	}
	hasSections := h.syntax == format.Text || h.syntax == format.Properties
	for from, to := 0, 0; from < len(h.masked); from = to + 1 {
		to = lineEnd(h.masked, from, len(h.masked))
		line := bytes.TrimSpace(h.masked[from:to])
		named := profile.FindSubmatch(line)
		switch {
		case documents.Match(line):
			endDocument()
		case named != nil && len(profiles) < maxProfiles:
			profiles = append(profiles, shortName(named[1]))
		case hasSections && bytes.HasPrefix(line, []byte("[")) && bytes.HasSuffix(line, []byte("]")):
			section = shortName(line)
		}
		for ; next < len(values) && values[next].from <= to; next++ {
			values[next].key = section + "." + values[next].key
			if named != nil {
				values[next].key = ""
			}
		}
	}
	endDocument()
	return slices.DeleteFunc(values, func(v span) bool { return v.key == "" || len(v.key) > maxPath })
}

// maxProfiles and maxName limit what is added to each key.
const maxProfiles, maxName = 4, 100

func shortName(name []byte) string { return string(name[:min(len(name), maxName)]) }

// withItemNames returns parsed values with the names of their list items in place of indexes.
func (h *sheet) withItemNames(values []span) (named []span) {
	isRepeated := make(map[string]bool) // the first of several XML elements has no index
	for _, v := range values {
		if i := strings.LastIndex(v.key, "[1]"); i >= 0 && h.syntax == format.XML {
			isRepeated[v.key[:i]] = true
		}
	}
	names := make(map[string]string)
	for _, v := range values {
		item, value := parentOf(v.key), h.masked[v.from:v.to]
		isInItem := strings.HasSuffix(item, "]") && isItem(item) || isRepeated[item]
		if isInItem && namesKey(lastName(v.key)) && !Has(value) && names[item] == "" {
			names[item] = shortName(value)
		} else if len(v.key) <= maxPath {
			named = append(named, v)
		}
	}
	for i, v := range named {
		key := v.key
		for item := v.key; item != ""; item = parentOf(item) {
			if name := names[item]; name != "" {
				key = key[:len(item)] + "." + name + key[len(item):]
			}
		}
		named[i].key = KeyOf(key)
	}
	return named
}

// assignedValue matches a line of unknown syntax with its name and value. The value is empty if the line only starts a block.
var assignedValue = regexp.MustCompile(`^[\s-]*(?:export |set )?["']?([\pL\w][\pL\w.\-]*)["']?[\s:=]*(.*?)[\s,;{]*$`)

// lineValues returns the values of a text that can't be parsed, by its lines and their indentation.
func (h *sheet) lineValues() (values []span) {
	parents := []parent{{indent: -1}}
	for from, to := 0, 0; from < len(h.masked); from = to + 1 {
		to = lineEnd(h.masked, from, len(h.masked))
		line := h.masked[from:to]
		m := assignedValue.FindSubmatchIndex(line)
		if m == nil {
			continue
		}
		for parents[len(parents)-1].indent >= m[2] {
			parents = parents[:len(parents)-1]
		}
		key, value := parents[len(parents)-1].name+"."+string(line[m[2]:m[3]]), line[m[4]:m[5]]
		switch opens := len(value) == 0 || bytes.HasSuffix(bytes.TrimSpace(line), []byte("{")); {
		case len(key) > maxPath:
		case opens: // as in "master:" or "upstream master {"
			parents = append(parents, parent{m[2], key + "." + shortName(value)})
		default:
			values = append(values, span{from: from + m[4], to: from + m[5], key: key})
		}
	}
	return values
}
