package sqldump

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unsafe"
)

const supportedDumps = "only scripts for MySQL, MariaDB and PostgreSQL are supported"

// longToken is the size from which a token gets a buffer of the maximum size, whose unused part takes no real memory.
// A buffer that keeps growing would leave several times its size as garbage.
const longToken = 2 << 20

type tokenKind uint8

const (
	end        tokenKind = iota // of a statement
	eof                         // also after an error
	word                        // a keyword, name, number or variable, in lower case
	quotedName                  // in lower case
	text                        // a string, without quotes and escapes
	symbol
)

// lexer splits a script into tokens as the mysql client and server do. After the first error, it returns only eof, so
// callers needn't check for errors.
type lexer struct {
	in  *bufio.Reader
	err error

	// The current token.
	kind  tokenKind
	token string
	line  int

	nextLine  int
	buf       []byte
	maxToken  int
	delimiter string
	// executable means that the lexer is in a comment /*! … */, whose content counts.
	executable bool
	// discards means that strings are returned empty.
	discards bool
	// ansiQuotes and noEscapes are the SQL modes ANSI_QUOTES and NO_BACKSLASH_ESCAPES.
	ansiQuotes, noEscapes bool
	// postgres selects the dialect of PostgreSQL, and keepsCR leaves CRLF as it is.
	postgres, keepsCR bool
	// ambiguous means that MySQL and PostgreSQL may read a string of the script differently; see Result.Ambiguous.
	ambiguous bool
	// openDumps counts the dumps of PostgreSQL that have started and not ended.
	openDumps int
}

func newLexer(r io.Reader, dialect Dialect, maxToken int) *lexer {
	l := &lexer{in: bufio.NewReaderSize(r, 64<<10), nextLine: 1, delimiter: ";", maxToken: maxToken}
	for l.skipMessage() {
	}
	if dialect == Postgres {
		l.usePostgres()
	}
	return l
}

func (l *lexer) failAt(line int, format string, args ...any) {
	if l.err == nil {
		l.err = &Error{Line: line, Text: fmt.Sprintf(format, args...)}
	}
	l.kind = eof
}

func (l *lexer) fail(format string, args ...any) { l.failAt(l.line, format, args...) }

// invalid stops the lexer with an error, as `fail` does, and marks the error as a syntax error.
func (l *lexer) invalid(format string, args ...any) {
	if l.err == nil {
		l.err = &Error{Line: l.line, Text: fmt.Sprintf(format, args...), Syntax: true}
	}
	l.kind = eof
}

// foreign stops the lexer with an error which says that the script is written for an unsupported database.
func (l *lexer) foreign(what string) {
	if l.err == nil {
		l.err = &Error{Line: l.line, Text: what + " is written for another database; " + supportedDumps, Syntax: true, Foreign: true}
	}
	l.kind = eof
}

// exceed is fail for a limit.
func (l *lexer) exceed(format string, args ...any) {
	if l.err == nil {
		l.err = &Error{Line: l.line, Text: fmt.Sprintf(format, args...), TooLarge: true}
	}
	l.kind = eof
}

// fits reports whether a value may have this size, and fails if not.
func (l *lexer) fits(size int) bool {
	if size > l.maxToken {
		l.exceed("a value has more than %d bytes", l.maxToken)
	}
	return l.err == nil
}

func (l *lexer) peek(n int) []byte {
	b, err := l.in.Peek(n)
	if err != nil && !errors.Is(err, io.EOF) && l.err == nil {
		l.err = err
	}
	return b
}

// skip consumes prefix, which has no line end, if it comes next.
func (l *lexer) skip(prefix string) bool {
	if string(l.peek(len(prefix))) != prefix {
		return false
	}
	_, _ = l.in.Discard(len(prefix)) // it is buffered
	return true
}

// read returns the next byte. Like the mysql client, it reads CRLF as LF, also within strings.
func (l *lexer) read() (c byte, ok bool) {
	if l.err != nil || l.in.Buffered() == 0 && len(l.peek(1)) == 0 {
		return 0, false
	}
	c, _ = l.in.ReadByte() // it is buffered
	if c == '\r' && !l.keepsCR && string(l.peek(1)) == "\n" {
		c, _ = l.in.ReadByte()
		l.ambiguous = true
	}
	if c == '\n' {
		l.nextLine++
	}
	return c, true
}

func (l *lexer) keep(c byte) {
	const maxName = 256
	if l.discards && len(l.buf) >= maxName || !l.fits(len(l.buf)+1) {
		return
	}
	if len(l.buf) == cap(l.buf) && len(l.buf) >= longToken {
		l.buf = append(make([]byte, 0, l.maxToken), l.buf...)
	}
	l.buf = append(l.buf, c)
}

// take returns the bytes that were kept since the last call, "" after an error.
func (l *lexer) take() string {
	kept := l.buf
	l.buf = l.buf[:0]
	switch {
	case l.err != nil:
		return ""
	case len(kept) > max(longToken, l.maxToken/2):
		l.buf = nil
		return asString(kept)
	}
	return string(kept)
}

// asString converts bytes without a copy, so they must not be changed afterwards.
func asString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

func (l *lexer) skipLine() {
	for c, ok := l.read(); ok && c != '\n'; c, ok = l.read() {
	}
}

// toolMessage matches what dump tools write to the terminal, which `docker exec -t` or `2>&1` puts into the file.
// toolError matches those messages that mean an incomplete dump.
var (
	toolMessage = regexp.MustCompile(`^(Warning: |WARNING: |Enter password:|(\S*[/\\])?(mysqldump|mariadb-dump|pg_dump|pg_dumpall)(\.exe)?: )`)
	toolError   = regexp.MustCompile(`^\S+: (Got err|Couldn't|Error \d|error: )`)
)

// skipMessage consumes a line with a message of a dump tool, if it comes next.
func (l *lexer) skipMessage() bool {
	ahead := l.peek(128)
	if l.err != nil || !toolMessage.Match(ahead) {
		return false
	}
	if toolError.Match(ahead) {
		l.failAt(l.nextLine, "the dump tool reported an error here, so the dump is incomplete")
	}
	l.skipLine()
	return true
}

func (l *lexer) restOfLine() string {
	l.buf = l.buf[:0]
	for c, ok := l.read(); ok && c != '\n'; c, ok = l.read() {
		l.keep(c)
	}
	return strings.TrimSpace(l.take())
}

// skipSpace consumes white space and comments.
func (l *lexer) skipSpace() {
	for l.err == nil {
		l.line = l.nextLine
		ahead := l.peek(3)
		// Between statements, the client needs no space after the dashes.
		isComment := bytes.HasPrefix(ahead, []byte("--")) && (l.kind == end || l.postgres || len(ahead) == 2 || ahead[2] <= ' ')
		switch {
		case len(ahead) == 0:
			return
		case ahead[0] == ' ' || ahead[0] >= '\t' && ahead[0] <= '\r':
			l.read()
		case ahead[0] == '#' && !l.postgres, isComment:
			l.countDumps()
			l.skipLine()
		case l.skip("\ufeff"): // files are often concatenated
		case l.executable && l.skip("*/"):
			l.executable = false
		case l.skip("/*"):
			l.comment()
		case l.kind == end && l.skipMessage():
		default:
			return
		}
	}
}

func (l *lexer) comment() {
	isExecutable := l.skip("!") || l.skip("M!")
	if isExecutable && l.postgres {
		l.foreign("this comment")
		return
	}
	if isExecutable && !l.skip("99999") { // MySQL runs /*!N ... */ from version N on, so 99999 means never.
		for b := l.peek(1); l.err == nil && len(b) > 0 && isDigit(b[0]); b = l.peek(1) {
			l.read()
		}
		l.executable = true
		return
	}
	for !l.skip("*/") {
		if _, ok := l.read(); !ok {
			l.fail("the comment doesn't end")
			return
		}
	}
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func inWord(c byte) bool {
	isLetter := c|0x20 >= 'a' && c|0x20 <= 'z' || c >= 0x80
	return isLetter || isDigit(c) || strings.IndexByte("_$@", c) >= 0
}

// next moves to the next token.
func (l *lexer) next() {
	l.skipSpace()
	l.buf = l.buf[:0]
	l.kind = l.scan()
	l.token = l.take()
	if l.kind != text {
		l.token = strings.ToLower(l.token)
	}
	if l.err != nil {
		l.kind = eof
	}
}

func (l *lexer) scan() tokenKind {
	if l.skip(l.delimiter) {
		return end
	}
	if l.postgres && l.dollarQuoted() {
		return text
	}
	c, ok := l.read()
	switch {
	case !ok:
		return eof
	case c == '`' && l.postgres:
		l.foreign("this name")
		return eof
	case c|0x20 == 'e' && l.skip("'"):
		if !l.postgres {
			l.foreign("this string")
		}
		l.quoted('\'', true, !l.discards)
		return text
	case c == '`', c == '"' && l.ansiQuotes:
		l.quoted(c, false, true)
		return quotedName
	case c == '\'', c == '"':
		l.quoted(c, !l.noEscapes, !l.discards)
		return text
	}
	l.keep(c)
	if !inWord(c) {
		return symbol
	}
	for l.err == nil {
		ahead := l.peek(len(l.delimiter))
		if len(ahead) == 0 || !inWord(ahead[0]) || string(ahead) == l.delimiter {
			break
		}
		c, _ = l.read()
		if c >= 'A' && c <= 'Z' { // saves a copy of a long hexadecimal value
			c += 'a' - 'A'
		}
		l.keep(c)
	}
	return word
}

func (l *lexer) quoted(quote byte, escapes, keeps bool) {
	for {
		c, ok := l.read()
		l.ambiguous = l.ambiguous || keeps && c == '\\'
		switch {
		case !ok:
			l.invalid("the quote %c isn't closed; the file may be truncated", quote)
			return
		case c == quote && !l.skip(string(quote)):
			return
		case c == '\\' && escapes && l.postgres:
			for _, c := range l.postgresEscape() {
				l.keep(c)
			}
			continue
		case c == '\\' && escapes:
			c, _ = l.read()
			if i := strings.IndexByte("0bnrtZ", c); i >= 0 {
				c = "\x00\b\n\r\t\x1a"[i]
			} else if keeps && (c == '%' || c == '_') { // only patterns resolve these
				l.keep('\\')
			}
		}
		if keeps {
			l.keep(c)
		}
	}
}

// is reports whether the token is one of these keywords or symbols.
func (l *lexer) is(tokens ...string) bool {
	return (l.kind == word || l.kind == symbol) && slices.Contains(tokens, l.token)
}

// accept consumes the token if it is one of these.
func (l *lexer) accept(tokens ...string) bool {
	if !l.is(tokens...) {
		return false
	}
	l.next()
	return true
}

// expect consumes these tokens, one after the other.
func (l *lexer) expect(tokens ...string) {
	for _, t := range tokens {
		if !l.accept(t) {
			l.unexpected(fmt.Sprintf("%q", strings.ToUpper(t)))
		}
	}
}

func (l *lexer) unexpected(want string) {
	if l.kind == eof {
		l.invalid("expected %s, but the file ends; it may be truncated", want)
	}
	l.invalid("expected %s; check the quotes and semicolons, and that this is SQL for MySQL or PostgreSQL", want)
}

func (l *lexer) ended() bool { return l.kind == end || l.kind == eof }

func (l *lexer) isName() bool { return l.kind == word || l.kind == quotedName }

func (l *lexer) name() string {
	if l.kind == text || l.is("[") {
		l.foreign("this name")
	}
	if !l.isName() {
		l.unexpected("a name")
	}
	name := l.token
	l.next()
	return name
}

// skipTerm consumes a token, or everything in a pair of parentheses.
func (l *lexer) skipTerm() {
	for depth := 0; ; {
		switch {
		case l.ended():
			l.unexpected(`")"`)
			return
		case l.is("("):
			depth++
		case l.is(")"):
			depth--
		}
		l.next()
		if depth <= 0 {
			return
		}
	}
}
