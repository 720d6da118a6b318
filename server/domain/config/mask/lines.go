package mask

import (
	"bytes"
	"strings"
)

// keyMark occurs in the first and last line of a PEM private key.
var keyMark = []byte("PRIVATE KEY-----")

// maxValue is the maximum number of bytes to search for the end of a multi-line value.
const maxValue = 64 << 10

// scan is the state of a line-by-line search.
type scan struct {
	*finder
	to     int    // end of the searched text
	prefix string // prepended to all keys
	// parents are the names under which a line is nested, by indentation.
	parents []parent
	section string // of an INI file
	tag     string // the open XML tag
	// named means that the value of the next member is secret, as in name="password" value="…".
	named bool
}

type parent struct {
	indent int
	name   string
}

// lines finds the secrets in text[from:to] without knowing its syntax. It understands name=value, name: value,
// XML elements, indentation, URLs and private keys.
func (f *finder) lines(from, to int, prefix string) {
	s := &scan{finder: f, to: to, prefix: prefix}
	for from < to {
		end := lineEnd(f.text, from, to)
		from = max(s.line(from, end), end+1)
	}
}

func (s *scan) add(from, to int, name string) {
	for from < to && s.text[from] <= ' ' {
		from++
	}
	for to > from && s.text[to-1] <= ' ' {
		to--
	}
	if from < to {
		s.spans = append(s.spans, span{from: from, to: to, key: s.prefix + "~" + normalize(name)})
	}
}

// line searches one line. It returns the offset at which to continue.
func (s *scan) line(from, end int) int {
	if i := bytes.Index(s.text[from:end], keyMark); i >= 0 {
		return s.privateKey(from+i+len(keyMark), end)
	}
	if text := bytes.TrimSpace(s.text[from:end]); len(text) > 2 && text[0] == '[' && text[len(text)-1] == ']' {
		s.section = string(text[1:len(text)-1]) + "."
		return end
	}
	i := from
	for ; i < end; i++ {
		switch s.text[i] {
		case '=', ':':
			if bytes.HasPrefix(s.text[i:end], []byte("://")) {
				s.userinfo(i+3, end)
				i += 2
				continue
			}
			if next := s.assignment(from, i, end); next > i {
				i = next - 1
			}
		case '@':
			s.dsn(from, i, end)
		case ' ', '\t':
			if next := s.word(from, i, end); next > i {
				i = next - 1
			}
		case '<':
			s.tag = s.tagName(i+1, end)
		case '>':
			if s.tag != "" && s.text[max(from, i-1)] != '/' {
				if next := s.element(i + 1); next > i {
					i = next - 1
				}
			}
			s.tag = ""
		}
	}
	return max(i, end)
}

// privateKey hides the lines between the first and the last line of a private key.
func (s *scan) privateKey(from, end int) int {
	stop := bytes.Index(s.text[from:s.to], []byte("-----END"))
	if stop < 0 {
		s.add(from, s.to, "private key")
		return s.to
	}
	stop += from
	if bytes.HasSuffix(s.text[from:stop], []byte(`\n`)) {
		stop -= 2
	}
	if bytes.HasPrefix(s.text[from:stop], []byte(`\n`)) {
		from += 2
	}
	s.add(from, stop, "private key")
	return max(end, lineEnd(s.text, stop, s.to))
}

func isName(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '-' || c == '.' || c == '$' || c == '[' || c == ']' || c >= 0x80
}

func isSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\r' }

// nameBefore returns the byte range of the name that ends before offset pos, without quotes.
func (s *scan) nameBefore(from, pos int) (start, end int) {
	for pos > from && (isSpace(s.text[pos-1]) || s.text[pos-1] == '"' || s.text[pos-1] == '\'' || s.text[pos-1] == '\\') {
		pos--
	}
	for start = pos; start > from && pos-start < 200 && isName(s.text[start-1]); {
		start--
	}
	return start, pos
}

// startsLine reports whether nothing but indentation, quotes and the start of a comment or list precedes a name.
func (s *scan) startsLine(from, name int) bool {
	before := strings.TrimSpace(string(s.text[from:min(name, from+200)]))
	return name-from <= 200 && (strings.Trim(before, "\"'\\#!;/*- \t") == "" || before == "export" || before == "set")
}

// assignment processes the separator at offset pos, which may assign a value to a name. It returns the offset
// at which to continue.
func (s *scan) assignment(from, pos, end int) int {
	start, stop := s.nameBefore(from, pos)
	if start == stop {
		return pos
	}
	name := string(s.text[start:stop])
	first := s.startsLine(from, start)
	path := s.section + name
	if first && s.text[pos] == ':' {
		path = s.nest(start-from, name)
	}
	value := pos + 1
	for value < end && (isSpace(s.text[value]) || s.text[value] == '=' || s.text[value] == '>') {
		value++
	}
	short := normalize(name[strings.LastIndexByte(name, '.')+1:])
	switch {
	case s.secret(path), s.named && holdsValue(short):
		s.named = false
	case namesKey(short):
		key := strings.Trim(string(s.text[value:min(end, value+200)]), " \t\r\"'\\,")
		key, _, _ = strings.Cut(key, `"`)
		s.named = keyLike.MatchString(key) && s.secret(key)
		return pos
	default:
		return pos
	}
	return s.value(from, start, value, end, name, first)
}

// nest returns the path of a name with this indentation.
func (s *scan) nest(indent int, name string) string {
	for len(s.parents) > 0 && s.parents[len(s.parents)-1].indent >= indent {
		s.parents = s.parents[:len(s.parents)-1]
	}
	path := ""
	for _, p := range s.parents[max(0, len(s.parents)-8):] {
		path += p.name + "."
	}
	s.parents = append(s.parents, parent{indent, name})
	return path + name
}

// value hides the value of an assignment and returns the offset after it. `name` and `value` are the start offsets
// of the name and the value.
func (s *scan) value(from, name, value, end int, key string, first bool) int {
	if value < end {
		if stop, ok := s.quoted(value, end, key); ok {
			return stop
		}
	}
	stop := end
	before := byte(0)
	if name > from {
		before = s.text[name-1]
	}
	switch {
	case before == '?' || before == '&':
		stop = until(s.text, value, end, "&#\"'<> \t\\")
	case before == ';':
		stop = until(s.text, value, end, ";\"'<>")
	case !first && isSpace(before):
		stop = until(s.text, value, end, "\"'<> \t\\")
	default:
		if i := bytes.Index(s.text[value:end], []byte(`\n`)); s.prefix != "" && i >= 0 && !bytes.HasPrefix(s.text[value+i:end], []byte(`\n\n`)) {
			stop = value + i // a line break in a string
		}
		if stop == end {
			stop = s.continued(from, value, end)
		}
	}
	if !isHarmless(string(s.text[value:min(stop, value+300)])) {
		s.add(value, stop, key)
	}
	return max(stop, value)
}

func until(text []byte, from, end int, set string) int {
	if i := bytes.IndexAny(text[from:end], set); i >= 0 {
		return from + i
	}
	return end
}

// quoted hides a quoted value. It returns false if the value is not quoted or continues after the closing quote.
func (s *scan) quoted(from, end int, key string) (int, bool) {
	quote := s.text[from : from+1]
	switch {
	case s.tag == "" && bytes.HasPrefix(s.text[from:end], []byte(`\"`)):
		quote = s.text[from : from+2]
	case quote[0] != '"' && quote[0] != '\'':
		return 0, false
	}
	start := from + len(quote)
	for i := start; i < end; i++ {
		if len(quote) == 1 && s.text[i] == '\\' && s.tag == "" { // XML has no such escapes
			i++
			continue
		}
		if !bytes.HasPrefix(s.text[i:end], quote) {
			continue
		}
		after := i + len(quote)
		if after < end && (isName(s.text[after]) && s.text[after] != ']' || s.text[after] == quote[0]) {
			return 0, false
		}
		if !isHarmless(string(s.text[start:min(i, start+300)])) {
			s.add(start, i, key)
		}
		return after, true
	}
	// The text continues on the next lines.
	if i := bytes.Index(s.text[end:min(s.to, end+maxValue)], quote); i >= 0 {
		s.add(start, end+i, key)
		return end + i + len(quote), true
	}
	return 0, false
}

// continued returns the end of a value that runs to the end of its line and possibly beyond. The value includes
// following lines that are indented further, are inside its brackets, quotes or list, or follow a backslash.
func (s *scan) continued(from, value, end int) int {
	indent := indentOf(s.text[from:end])
	item := bytes.HasPrefix(bytes.TrimSpace(s.text[from:end]), []byte("-"))
	empty := value >= end || strings.Trim(string(s.text[value:end]), "|>+-0123456789 \r") == ""
	if value < end {
		closing := map[byte]byte{'[': ']', '{': '}', '"': '"', '\'': '\''}[s.text[value]]
		if most := min(s.to, value+maxValue); closing != 0 {
			if i := closes(s.text[value:most], s.text[value], closing); i > 0 && value+i > end {
				return lineEnd(s.text, value+i, s.to)
			}
		}
	}
	for end < s.to {
		next := lineEnd(s.text, end+1, s.to)
		line := s.text[end+1 : next]
		switch text := bytes.TrimSpace(line); {
		case len(text) == 0:
			ahead := end
			for ahead < s.to && len(bytes.TrimSpace(s.text[ahead:lineEnd(s.text, ahead+1, s.to)])) == 0 {
				ahead = lineEnd(s.text, ahead+1, s.to)
			}
			if ahead >= s.to || indentOf(s.text[ahead+1:lineEnd(s.text, ahead+1, s.to)]) <= indent {
				return end
			}
			next = ahead
		case indentOf(line) > indent, bytes.HasSuffix(bytes.TrimRight(s.text[from:end], "\r"), []byte(`\`)):
		case empty && text[0] == '-' && indentOf(line) == indent && !item:
		default:
			return end
		}
		end = next
	}
	return end
}

func indentOf(line []byte) int { return len(line) - len(bytes.TrimLeft(line, " \t")) }

// closes returns the offset after the bracket or quote that closes the first one, 0 if there is none.
func closes(text []byte, opening, closing byte) int {
	depth := 0
	for i, c := range text {
		switch {
		case c == closing && (opening != closing || i > 0):
			if depth--; depth <= 0 {
				return i + 1
			}
		case c == opening:
			depth++
		}
	}
	return 0
}

// userinfo hides the password in the URL whose host starts at offset.
func (s *scan) userinfo(offset, end int) {
	stop := until(s.text, offset, end, " \t\"'<>`\\\r")
	url := s.text[offset:stop]
	colon := bytes.IndexByte(url, ':')
	if colon < 0 {
		return
	}
	at := -1
	if slash := bytes.IndexAny(url, "/?#"); slash < 0 {
		at = bytes.LastIndexByte(url, '@')
	} else if at = bytes.LastIndexByte(url[:slash], '@'); at < 0 && (slash < colon || len(bytes.Trim(url[colon+1:slash], "0123456789")) > 0) {
		// A password with a slash that isn't encoded.
		path, _, _ := bytes.Cut(url, []byte("?"))
		if at = bytes.LastIndexByte(path, '@'); slash < colon {
			return
		}
	}
	if at > colon+1 {
		s.add(offset+colon+1, offset+at, "//")
	}
}

// dsn hides the password before the @ of user:password@tcp(host) and of Oracle's thin:user/password@host.
func (s *scan) dsn(from, at, end int) {
	start := at
	for start > from && bytes.IndexByte([]byte(" \t\"'=<>"), s.text[start-1]) < 0 {
		start--
	}
	token := s.text[start:at]
	separator := -1
	switch rest := s.text[at+1 : end]; {
	case bytes.HasPrefix(rest, []byte("tcp(")), bytes.HasPrefix(rest, []byte("unix(")):
		separator = bytes.IndexByte(token, ':')
	case bytes.Contains(token, []byte("thin:")):
		thin := bytes.Index(token, []byte("thin:"))
		if i := bytes.IndexByte(token[thin:], '/'); i >= 0 {
			separator = thin + i
		}
	}
	if separator >= 0 {
		s.add(start+separator+1, at, "@")
	}
}

// word processes the blank at offset pos. It hides the value in "requirepass secret" and "--password secret".
func (s *scan) word(from, pos, end int) int {
	if pos == from || !isName(s.text[pos-1]) {
		return pos
	}
	start, stop := s.nameBefore(from, pos)
	name := strings.TrimLeft(string(s.text[start:stop]), "-")
	value := pos
	for value < end && isSpace(s.text[value]) {
		value++
	}
	if value == end || name == "" || s.text[value] == '=' || s.text[value] == ':' {
		return pos
	}
	option := stop-start-len(name) > 0
	if !option && (!s.startsLine(from, start) || bytes.IndexByte(bytes.TrimSpace(s.text[value:end]), ' ') >= 0) || !s.secret(name) {
		return pos
	}
	if last, ok := s.quoted(value, end, name); ok {
		return last
	}
	last := until(s.text, value, end, " \t\r")
	s.add(value, last, name)
	return last
}

// tagName returns the name of the XML tag that starts at offset, "" if there is none.
func (s *scan) tagName(offset, end int) string {
	to := offset
	for to < end && (isName(s.text[to]) || s.text[to] == ':') {
		to++
	}
	return string(s.text[offset:to])
}

// element processes the text of the open XML element, s.tag. The text starts at `offset`.
func (s *scan) element(offset int) int {
	short := normalize(s.tag[strings.LastIndexByte(s.tag, ':')+1:])
	stop := until(s.text, offset, s.to, "<")
	if s.secret(s.tag) { // hide the elements in it, too
		if i := bytes.Index(s.text[offset:min(s.to, offset+maxValue)], []byte("</"+s.tag+">")); i >= 0 {
			stop = offset + i
		}
	}
	text := strings.TrimSpace(string(s.text[offset:min(stop, offset+300)]))
	switch {
	case namesKey(short):
		s.named = keyLike.MatchString(text) && s.secret(text)
	case s.secret(s.tag) || s.named && text != "":
		s.named = false
		if !isHarmless(text) {
			s.add(offset, stop, s.tag)
		}
		return stop
	}
	return offset
}
