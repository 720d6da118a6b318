package mask

import (
	"bytes"
	"regexp"
	"strings"
)

// keyStart matches the first line of a key block: PEM, OpenSSH, SSH2, PGP, OpenVPN or PuTTY.
var keyStart = regexp.MustCompile(`----[- ]BEGIN [\w ]{0,30}(?:PRIVATE KEY|SECRET KEY|Static key)[\w ]{0,10}-{4,5}|Private-Lines: \d+`)

// keyEnd matches the start of the line after a key block.
var keyEnd = regexp.MustCompile(`----[- ]END|Private-MAC`)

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
	// named is the level of the next member's value, as in name="password" value="…".
	named level
}

type parent struct {
	indent int
	name   string
}

// lines finds the secrets in text[from:to] without knowing its syntax. It understands name=value, name: value,
// XML elements, indentation, URLs and private keys.
func (f *finder) lines(from, to int, prefix string) {
	(&scan{finder: f, prefix: prefix}).run(from, to)
}

// run searches a range, which may have key blocks.
func (s *scan) run(from, to int) {
	s.to = to
	if s.prefix != "" && s.openKey == s.prefix {
		from = s.keyBlock(from)
	}
	blocks := bytes.Contains(s.text[from:to], []byte("BEGIN ")) || bytes.Contains(s.text[from:to], []byte("Private-Lines"))
	for blocks {
		m := keyStart.FindIndex(s.text[from:to])
		if m == nil {
			break
		}
		s.search(from, from+len(bytes.TrimRight(s.text[from:from+m[0]], "\"'\\")))
		s.to = to
		from = s.keyBlock(from + m[1])
	}
	s.search(from, to)
}

// search searches a range without key blocks.
func (s *scan) search(from, to int) {
	for s.to = to; from < to; {
		end := lineEnd(s.text, from, to)
		if s.depth < 2 && bytes.IndexByte(s.text[from:end], '\\') >= 0 {
			s.unescaped(from, end, s.prefix, separators)
		}
		from = max(s.line(from, end), end+1)
	}
}

// addValue is like add, but skips harmless values.
func (s *scan) addValue(from, to int, name string) {
	if to-from > 300 || !isHarmless(string(s.text[from:to])) {
		s.add(from, to, name)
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
	if text := bytes.TrimSpace(s.text[from:end]); len(text) > 2 && text[0] == '[' && text[len(text)-1] == ']' && len(text) < 200 && !bytes.ContainsAny(text, "=:") {
		s.section = string(text[1:len(text)-1]) + "."
		return end
	}
	i := from
	for ; i < end; i++ {
		switch s.text[i] {
		case '=', ':', "："[0]:
			if s.text[i] > '=' && !bytes.HasPrefix(s.text[i:end], []byte("：")) {
				continue
			}
			if bytes.HasPrefix(s.text[i:end], []byte("://")) {
				s.url(i+3, end)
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

// keyBlock hides the lines of a key block, which start at an offset, and returns their end.
func (s *scan) keyBlock(from int) int {
	m := keyEnd.FindIndex(s.text[from:s.to])
	if m == nil {
		s.add(from, s.to, "private key")
		s.openKey = s.prefix
		return s.to
	}
	s.openKey = ""
	body := bytes.TrimSuffix(s.text[from:from+m[0]], []byte(`\n`))
	s.add(from+len(body)-len(bytes.TrimPrefix(body, []byte(`\n`))), from+len(body), "private key")
	return from + m[1]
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
	if s.text[pos] == "："[0] {
		value = pos + len("：")
	}
	for value < end && (isSpace(s.text[value]) || s.text[value] == '=' || s.text[value] == '>') {
		value++
	}
	if stop := s.gatewayValue(name, value, end); stop > 0 {
		return stop
	}
	short := normalize(name[strings.LastIndexByte(name, '.')+1:])
	l := s.level(path)
	if isOpenPredicate(short, strings.Trim(string(s.text[value:min(end, value+201)]), "\"' \r")) {
		s.named = never
	} else if holdsValue(short) {
		l, s.named = max(l, s.named), never
	}
	if l == never && !namesKey(short) || s.isPort(from, start, pos, end, first) {
		return pos
	}
	// Only the start of the value decides, so that the search stays linear.
	head := bytes.TrimLeft(s.text[value:min(end, value+200)], "\"'\\")
	text := string(bytes.TrimSpace(head[:until(head, 0, len(head), "\"'\\&;,<}")]))
	text, _, _ = strings.Cut(text, " #")
	if namesKey(short) {
		s.named = s.levelOfName(text)
	}
	if !l.hides(text) && (text != "" || l < ifText) {
		return pos
	}
	return s.value(from, start, value, end, name, first)
}

// isPort reports whether the separator at pos is between a host and its port, as in http://auth:80.
func (s *scan) isPort(from, name, pos, end int, first bool) bool {
	if s.text[pos] != ':' || pos+1 == end || s.text[pos+1] < '0' || s.text[pos+1] > '9' {
		return false
	}
	if first {
		return s.whole && meaningOf(string(s.text[name:pos])).below == never
	}
	return name > from && (s.text[name-1] == '/' || s.text[name-1] == '@')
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
	before := s.text[max(from, name-20):name]
	after := func(text string) bool { return bytes.HasSuffix(before, []byte(text)) }
	switch {
	case after("${"): // a default value
		if value < end && s.text[value] == '-' {
			value++
		}
		if stop = until(s.text, value, end, "}"); bytes.HasPrefix(s.text[value:stop], []byte("${")) {
			stop = min(stop+1, end)
		}
	case after("?") || after("&") || after("&amp;"):
		stop = s.until(value, end, "& \t")
	case !first && (after(";") || after("; ")):
		if stop = value; value < end && s.text[value] == '{' { // ODBC's quotes
			stop = until(s.text, value, end, "}")
		}
		stop = s.until(stop, end, ";")
	case !first && (after(" ") || after("\t")):
		if stop = s.until(value, end, " \t"); stop < end && isScheme(string(s.text[value:stop])) {
			stop = s.until(stop+1, end, " \t")
		} else if stop == value && s.tag != "" { // an attribute with a quote inside its quotes
			stop = until(s.text, value, end, " \t>")
		}
	default:
		if i := bytes.Index(s.text[value:end], []byte(`\n`)); s.prefix != "" && s.depth == 0 && i >= 0 && !bytes.HasPrefix(s.text[value+i:end], []byte(`\n\n`)) {
			stop = value + i // a line break in a string
		}
		if stop == end {
			stop = s.continued(from, value, end)
		}
	}
	s.addValue(value, stop, key)
	return stop
}

// isScheme matches the word before the credentials in an Authorization header.
var isScheme = oneOf("Bearer Basic")

// until returns the end of a word: the first byte of a set or, unless the text is a whole value, a quote or tag.
func (s *scan) until(from, end int, set string) int {
	if s.whole {
		return until(s.text, from, end, set)
	}
	stop := until(s.text, from, end, set+"\"'<>`")
	if stop > from && stop < end && s.text[stop-1] == '\\' && s.text[stop] == '"' {
		stop--
	}
	return stop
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
		s.addValue(start, i, key)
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
	isComment := !empty && bytes.HasPrefix(s.text[from+indent:end], []byte("#"))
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
		case indentOf(line) > indent && !isComment, escapesLineEnd(bytes.TrimRight(s.text[from:end], "\r")):
		case empty && text[0] == '-' && indentOf(line) == indent && !item:
		default:
			return end
		}
		end = next
	}
	return end
}

// escapesLineEnd reports whether a line ends with a backslash that isn't itself escaped.
func escapesLineEnd(line []byte) bool { return (len(line)-len(bytes.TrimRight(line, `\`)))%2 == 1 }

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

// word processes the blank at offset pos. It hides the value in "requirepass secret", "--password secret" and
// "Bearer secret".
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
	if value == end || name == "" || s.text[value] == '=' || s.text[value] == ':' || s.text[value] >= 0x80 {
		return pos
	}
	if isScheme(name) {
		if last := s.until(value, end, " \t\r,"); isRandom(string(s.text[value:last])) {
			s.add(value, last, name)
			return last
		}
		return pos
	}
	option := stop-start-len(name) > 0
	if option && bytes.HasPrefix(s.text[value:end], []byte("--")) ||
		!option && (s.whole || !s.startsLine(from, start) || bytes.IndexByte(bytes.TrimSpace(s.text[value:end]), ' ') >= 0 || isShort(strings.ToLower(name))) || !s.secret(name) {
		return pos
	}
	if last, ok := s.quoted(value, end, name); ok {
		return last
	}
	last := until(s.text, value, end, " \t\r")
	s.addValue(value, last, name)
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
		s.named = s.levelOfName(text)
	case s.secret(s.tag) || text != "" && max(s.level(s.tag), s.named).hides(text):
		s.named = never
		s.addValue(offset, stop, s.tag)
		return stop
	}
	return offset
}
