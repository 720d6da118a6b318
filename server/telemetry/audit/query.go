package audit

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/resource"
)

// Filter selects lines. Empty fields match everything.
type Filter struct {
	// Actor is a case-insensitive substring of the user name, token name or IP address.
	Actor string `json:"actor,omitempty"`
	// Action is a complete action such as config.publish, or the part before the dot.
	Action string `json:"action,omitempty"`
	// Namespace also selects the changes of permissions that cover it, and of the members of Roles. Roles has one name per line.
	Namespace string `json:"namespace,omitempty"`
	Roles     string `json:"roles,omitempty"`
	// Text is a case-insensitive substring of the entry's Group, Name or Part.
	Text   string `json:"text,omitempty"`
	Result string `json:"result,omitempty"`
	// FromMs and ToMs limit the time, in ms since 1970. ToMs is exclusive.
	FromMs int64 `json:"fromMs,omitempty"`
	ToMs   int64 `json:"toMs,omitempty"`
}

// Page is a page of matching lines, newest first.
type Page struct {
	Entries []Entry `json:"entries"`
	// Next is the cursor for the next page, which contains lines with lower numbers. It is 0 if there are no more
	// lines. It can be set even if no lines were found, because one request reads only part of a large log.
	Next uint64 `json:"next"`
	// ReachedMs is the time of the line numbered Next. All remaining lines are older.
	ReachedMs int64 `json:"reachedMs,omitempty"`
}

const (
	// maxBytesRead is how many bytes of the log are read per request.
	maxBytesRead = 32 << 20
	// maxPage is the approximate size limit of a response in bytes. It is below the limit for requests
	// between nodes, which is 1 MiB.
	maxPage = 512 << 10
	// maxEarlyLines is how many consecutive lines older than FromMs it takes to end the search. The search doesn't
	// stop at the first such line, because the clock may have been wrong for a while.
	maxEarlyLines = 10_000
)

// Find returns the newest lines that match f, up to a limit of `most` lines. If `before` is not 0, it searches only
// lines with a lower number. It doesn't find events that are still queued; see Written.
func Find(dir string, f Filter, before uint64, most int) (Page, error) {
	found, err := segments(dir)
	if err != nil {
		return Page{}, err
	}
	s := search{Filter: f, before: before, most: most, left: maxBytesRead, requiredBytes: f.requiredBytes()}
	s.namespaceField = appendField(nil, "namespace", f.Namespace)
	s.Text, s.Actor = strings.ToLower(f.Text), strings.ToLower(f.Actor)
	for _, text := range []string{s.Text, s.Actor} {
		if text != "" && !strings.ContainsFunc(text, escaped) {
			s.requiredFolded = append(s.requiredFolded, []byte(text))
		}
	}
	for i := len(found) - 1; i >= 0 && !s.complete; i-- {
		if before > 0 && found[i].first >= before {
			continue
		}
		if err := s.file(found[i]); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return s.Page, err
		}
	}
	if !s.complete || s.Next == 0 {
		s.Next, s.ReachedMs = 0, 0
	}
	return s.Page, nil
}

type search struct {
	Filter
	Page
	before         uint64
	most           int
	left           int64
	size           int
	namespaceField []byte
	requiredBytes  [][]byte // see Filter.requiredBytes
	requiredFolded [][]byte // the texts of the case-insensitive filters, in lower case
	folded         []byte   // a buffer for the current line in lower case
	complete       bool     // the page is complete; there may be more lines before Next
	early          int      // number of consecutive lines before FromMs
}

// requiredBytes returns byte sequences that every matching line contains. Lines without them don't have to be
// parsed.
func (f *Filter) requiredBytes() (all [][]byte) {
	if f.Result != "" {
		all = append(all, appendField(nil, "result", f.Result))
	}
	if f.Action != "" {
		all = append(all, []byte(`,"action":"`+f.Action))
	}
	return all
}

func (s *search) file(of segment) error {
	file, err := os.Open(of.path)
	if err != nil {
		return err
	}
	defer file.Close()
	return readLinesBackwards(file, of.size, func(line []byte, _ int64) bool {
		s.left -= int64(len(line))
		seq, _, _, err := split(line)
		if err != nil {
			return true // skip invalid lines; nacre audit verify reports them
		}
		if s.before > 0 && seq >= s.before {
			return true
		}
		s.line(line, seq)
		return !s.complete
	})
}

func (s *search) line(line []byte, seq uint64) {
	s.Next, s.ReachedMs = seq, timeOfLine(line)
	if s.FromMs > 0 && s.ReachedMs < s.FromMs {
		s.early++
		// A wrong clock can't explain this many consecutive old lines, so all earlier lines must be too old as
		// well.
		if s.complete = s.early > maxEarlyLines; s.complete {
			s.Next = 0
		}
		return
	}
	s.early = 0
	if s.accepts(line) {
		s.size += len(line)
	}
	s.complete = len(s.Entries) >= s.most || s.left <= 0 || s.size > maxPage
}

// timeOfLine returns the time of a line without parsing the whole line.
func timeOfLine(line []byte) (ms int64) {
	_, rest, _ := bytes.Cut(line, []byte(`,"ms":`))
	for _, c := range rest {
		if c < '0' || c > '9' {
			break
		}
		ms = 10*ms + int64(c-'0')
	}
	return ms
}

// escaped reports whether r may be escaped in a line.
func escaped(r rune) bool {
	return r < ' ' || r == utf8.RuneError || r == '\u2028' || r == '\u2029' || strings.ContainsRune(`"\<>&`, r)
}

func (s *search) accepts(line []byte) bool {
	for _, part := range s.requiredBytes {
		if !bytes.Contains(line, part) {
			return false
		}
	}
	if s.Namespace != "" && !bytes.Contains(line, s.namespaceField) && !isAboutAccess(line) {
		return false
	}
	if len(s.requiredFolded) > 0 {
		s.folded = appendLower(s.folded[:0], line)
		for _, text := range s.requiredFolded {
			if !bytes.Contains(s.folded, text) {
				return false
			}
		}
	}
	if bytes.Contains(line, []byte(`,"action":"`+ActionFile+`"`)) {
		return false // not relevant for users
	}
	var e Entry
	if json.Unmarshal(line, &e) != nil || !s.matches(&e) {
		return false
	}
	s.Entries = append(s.Entries, e)
	return true
}

// appendLower appends bytes.ToLower(text) to dst. It converts ASCII eight bytes at a time, because a search converts
// up to maxBytesRead.
func appendLower(dst, text []byte) []byte {
	const ones, high = 0x0101010101010101, 0x8080808080808080
	for ; len(text) >= 8; text = text[8:] {
		word := binary.LittleEndian.Uint64(text)
		if word&high != 0 {
			break
		}
		upper := (word + (0x80-'A')*ones) &^ (word + (0x7f-'Z')*ones) & high // the high bit of each byte in A-Z
		dst = binary.LittleEndian.AppendUint64(dst, word|upper>>2)
	}
	return append(dst, bytes.ToLower(text)...)
}

// matches reports whether e matches f. Text and Actor must be in lower case.
func (f *Filter) matches(e *Entry) bool {
	switch {
	case f.Namespace != "" && !f.isInNamespace(e), f.Result != "" && e.Result != f.Result:
	case f.Actor != "" && !strings.Contains(strings.ToLower(e.User+"\x00"+e.Token+"\x00"+e.IP), f.Actor):
	case f.Action != "" && e.Action != f.Action && !strings.HasPrefix(e.Action, f.Action+"."):
	case f.FromMs > 0 && e.Ms < f.FromMs, f.ToMs > 0 && e.Ms >= f.ToMs:
	case f.Text != "" && !strings.Contains(strings.ToLower(e.Group+"\x00"+e.Name+"\x00"+e.Part), f.Text):
	default:
		return true
	}
	return false
}

// isAboutAccess is a quick check of whether a line without a namespace can concern one; see Filter.isInNamespace.
func isAboutAccess(line []byte) bool {
	_, action, _ := bytes.Cut(line, []byte(`,"action":"`))
	return bytes.HasPrefix(action, []byte("permission.")) || bytes.HasPrefix(action, []byte("role.")) ||
		bytes.HasPrefix(action, []byte("user.create"))
}

func (f *Filter) isInNamespace(e *Entry) bool {
	switch e.Action {
	case "permission.give", "permission.take":
		return CoversNamespace(e.Part, f.Namespace)
	case "role.give", "role.take", "user.create":
		isListed := func(role string) bool { return role != "" && strings.Contains("\n"+f.Roles+"\n", "\n"+role+"\n") }
		return isListed(e.Part) || slices.ContainsFunc(strings.Split(e.Part, ", "), isListed)
	}
	return e.Namespace == f.Namespace
}

// CoversNamespace reports whether the resource of a permission, such as prod*:*:*, applies in a namespace. The permission's
// action may follow after a space.
func CoversNamespace(permission, namespace string) bool {
	pattern, _, hasGroup := strings.Cut(permission, ":")
	if !hasGroup {
		pattern, _, _ = strings.Cut(pattern, " ")
	}
	return resource.MatchPattern(cmp.Or(pattern, resource.DefaultNamespace), []byte(namespace))
}
