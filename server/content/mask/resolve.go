package mask

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// Version is a content with its type.
type Version struct {
	Type Type
	Text []byte
	// Name identifies the configuration or canary. Revision is 0 for a text that isn't stored, or to get positions.
	Name     string
	Revision uint64
	// Parsed, if set, has the contents that other steps of the same job have read.
	Parsed *format.Contents
}

// Ref is the number in a placeholder that stands for one value of one version. Its digits are a check of the version's
// name (5), a check of its masked text and the following digits (4), the length of the secret's index (1), that
// index, and the revision. None of them depends on a secret.
type Ref string

const minRef = 12

// hasRef reports whether a value is a placeholder with a Ref.
func hasRef(value []byte) bool {
	m := placeholders.FindSubmatch(value)
	return m != nil && len(m[1]) >= minRef
}

func check(digits int, parts ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, parts...))
	return fmt.Sprintf("%020d", binary.BigEndian.Uint64(sum[:]))[20-digits:]
}

// Of reports whether the version has this name.
func (n Ref) Of(name string) bool { return string(n[:5]) == check(5, name) }

// Revision returns the revision of the version.
func (n Ref) Revision() uint64 {
	_, revision := n.split()
	return revision
}

func (n Ref) split() (index int, revision uint64) {
	end := min(len(n), 10+int(n[9]-'0'))
	index, _ = strconv.Atoi(string(n[10:end]))
	revision, _ = strconv.ParseUint(string(n[end:]), 10, 64)
	return index, revision
}

// label returns the number in the placeholder of a secret, "" if its key identifies it.
func (h *sheet) label(s *secret) string {
	// Without a number, a comment that becomes active would get the value of its namesake.
	needsRef := s.number != "" || s.listed || s.commented && s.hasNamesake
	if h.Revision == 0 || !needsRef {
		return s.number
	}
	return h.ref(s)
}

func (h *sheet) ref(s *secret) string {
	if h.digest == nil {
		visible := h.print(func(int, *secret) string { return "" })
		sum := sha256.Sum256(bytes.ReplaceAll(visible, []byte("\r"), nil)) // editors convert line endings
		h.digest = sum[:8]
	}
	i, _ := slices.BinarySearchFunc(h.secrets, s.from, func(s secret, from int) int { return s.from - from })
	index := strconv.Itoa(i)
	rest := fmt.Sprint(len(index)) + index + fmt.Sprint(h.Revision)
	return check(5, h.Name) + check(4, h.digest, rest) + rest
}

// Show is like Hide for a text that may be edited and published later: its numbers are Refs.
func (r *Rules) Show(v Version) []byte {
	r = r.Using(v.Parsed)
	spans, _ := r.find(v.Type, v.Text)
	h := &sheet{Version: v}
	h.masked, h.secrets = hide(spans, v.Text)
	if slices.ContainsFunc(h.secrets, func(s secret) bool { return s.number == "" && !s.unlisted }) {
		r.sharing(nil).locate(h, v.Type) // This is expensive, because it parses and searches the masked text, too.
	}
	return h.show()
}

func (h *sheet) show() []byte {
	return h.print(func(_ int, s *secret) string { return s.placeholder(h.label(s)) })
}

// Renumber replaces the Refs of one version in a text with the placeholders of the secrets that another version has in
// the same places and, if byValue is set, with the same values. The other Refs stay.
func (r *Rules) Renumber(text []byte, from, to Version, byValue bool) []byte {
	r = r.sharing(from.Parsed)
	was, now := r.read(from), r.read(to)
	shown := make(map[*secret]string) // as by Show, which doesn't align
	for _, h := range []*sheet{was, now} {
		for i := range h.secrets {
			shown[&h.secrets[i]] = placeholderOf(h.label(&h.secrets[i]))
		}
	}
	r.align(was, now)
	renamed, used, passed := make(map[string]string), make(map[*secret]bool), make(map[**secret]int)
	for i := range was.secrets {
		s := &was.secrets[i]
		near := now.near(s)
		if byValue {
			near = now.same(was, s)
		}
		if len(near) == 0 || from.Revision == 0 {
			continue
		}
		ref := placeholderOf(was.ref(s))
		for at := &near[0]; passed[at] < len(near) && renamed[ref] == ""; passed[at]++ {
			t := near[passed[at]]
			if used[t] {
				continue
			}
			renamed[ref], used[t] = shown[t], true
			if shown[s] == Placeholder { // only an editor gives it a Ref, where its key doesn't identify it
				renamed[ref] = placeholderOf(now.ref(t))
			}
		}
	}
	return placeholders.ReplaceAllFunc(text, func(p []byte) []byte { return []byte(cmp.Or(renamed[string(p)], string(p))) })
}

// damaged matches placeholders, and what is left of one after a slip.
var damaged = regexp.MustCompile(`(?i)\(\s*\(\s*hidden|hidden[-\w]*\s*\)\s*\)`)

// Suspect is a quick check of whether a content may have a placeholder, even a damaged one.
func Suspect(content []byte) bool {
	return (bytes.Contains(content, []byte("idden")) || bytes.Contains(content, []byte("IDDEN"))) && damaged.Match(content)
}

// isMark reports whether a value has a placeholder or is a damaged one. A long value may be program code.
func isMark(value []byte) bool {
	return Suspect(value) && (len(value) < 60 || placeholders.Match(value))
}

// Edit is a text to publish, which may have placeholders.
type Edit struct {
	Version
	// Now is the current version, which has the values.
	Now Version
	// Pending is the unpublished version that has the values for Changed. If it is zero, that mark is refused.
	Pending Version
	// Past returns the version that a Ref names, or a fault that completes the sentence "The placeholder …".
	Past func(Ref) (Version, error)
	// Reads means that the author may read the secrets, so that the result may depend on them.
	Reads bool
}

// OnlyFrom returns an Edit.Past that knows one version.
func OnlyFrom(v Version) func(Ref) (Version, error) {
	return func(n Ref) (Version, error) {
		if !n.Of(v.Name) || n.Revision() != v.Revision {
			return Version{}, problem("stands for a hidden value of another version")
		}
		return v, nil
	}
}

// maxVersions limits the versions that the placeholders of one text may come from.
const maxVersions = 20

// resolver finds the values for the placeholders of an Edit.
type resolver struct {
	*Rules
	Edit
	edited, now *sheet
	past        map[string]*sheet
	// sources has the stored secret for each placeholder, and `used` those that no other key can get.
	sources map[*secret]*secret
	used    map[*secret]bool
	// parsedBytes is the size of the texts that were tried; see maxParsedBytes.
	parsedBytes int
	// isPartial means that the resolver continues after a placeholder that it refuses.
	isPartial bool
	refusals  []Refusal
}

// Resolve returns the text with the current values in place of its placeholders. It returns an Invalid fault with
// CodeHidden if a placeholder is damaged, if it is uncertain which value it stands for, or if the value would move to
// another key or list item without its block, change, be visible, or make the text invalid.
func (r *Rules) Resolve(e Edit) ([]byte, error) {
	if e.usesPending() {
		return r.resolveAllWithPending(e)
	}
	return r.newResolver(e).resolve()
}

func (r *Rules) newResolver(e Edit) *resolver {
	r = r.sharing(cmp.Or(e.Parsed, e.Now.Parsed))
	return &resolver{
		Rules: r, Edit: e, edited: r.read(e.Version), now: r.read(e.Now),
		past: make(map[string]*sheet), sources: make(map[*secret]*secret), used: make(map[*secret]bool),
	}
}

func (x *resolver) resolve() ([]byte, error) {
	e := x.Edit
	if e.Reads && bytes.Equal(e.Text, e.Now.Text) || e.Type == e.Now.Type && bytes.Equal(e.Text, x.now.masked) {
		return e.Now.Text, nil
	}
	if text := bytes.TrimSpace(e.Text); bytes.HasPrefix(text, []byte("(")) && !placeholders.Match(text) && isMark(text) {
		return nil, x.refuse(0, text, problem("is a damaged placeholder"))
	}
	// The text may have words that look like placeholders, as often as the current version shows them.
	words := make(map[string]int)
	for _, m := range x.now.words() {
		words[string(e.Now.Text[m[0]:m[1]])]++
	}
	for _, m := range x.edited.words() {
		word := e.Text[m[0]:m[1]]
		if words[string(word)]--; words[string(word)] < 0 {
			if err := x.refuse(m[0], word, errMisplaced); x.stopsAt(err) {
				return nil, err
			}
		}
	}
	x.align(x.edited, x.now)
	marks := x.marks()
	if err := x.findSources(marks); err != nil {
		return nil, err
	}
	marks = slices.DeleteFunc(marks, func(s *secret) bool { return x.sources[s] == nil })
	if len(marks) == 0 {
		return e.Text, nil
	}
	if x.edited.syntax != x.now.syntax && format.Detect("", x.edited.masked) != format.Detect("", x.now.masked) {
		return nil, x.refuseMark(marks[0], problem("stands for a hidden value, which can't be converted to another format"))
	}
	if err := x.checkAliases(); err != nil {
		return nil, err
	}
	return x.fill(marks)
}

// marks returns the values of the edited text that are placeholders.
func (x *resolver) marks() (marks []*secret) {
	for i := range x.edited.secrets {
		if s := &x.edited.secrets[i]; isMark(s.raw) && !x.isStored(s) {
			marks = append(marks, s)
		}
	}
	return marks
}

// findSources finds the stored secret for each placeholder: by its number or key, or else by its surroundings.
func (x *resolver) findSources(marks []*secret) error {
	var lost []*secret
	problems := make(map[*secret]error)
	for _, s := range marks {
		was, err := x.source(s)
		plain := isAlone(s.raw, []byte(Placeholder))
		isLost := err != nil && plain
		if err == nil {
			was, err = x.byBlock(s, was)
		}
		switch {
		case isLost:
			lost = append(lost, s)
			problems[s] = err
		case err != nil:
			if err := x.refuseMark(s, err); x.stopsAt(err) {
				return err
			}
		case plain && s.commented && was.hasNamesake: // it may be the namesake, commented out just now
			lost = append(lost, s)
			problems[s] = errUncertain
		case x.used[was] && !s.commented:
			if err := x.refuseMark(s, errRepeated); x.stopsAt(err) {
				return err
			}
		default:
			x.take(was, s)
		}
	}
	x.followMoves(lost)
	for _, s := range lost {
		if was := x.sources[s]; was != nil {
			if claims := x.claimsOn(s, was); len(claims) > 0 {
				x.sources[s], problems[s] = nil, x.mayBeRenamed(was, claims[0].origin)
			}
		}
		if x.sources[s] == nil {
			if err := x.refuseMark(s, problems[s]); x.stopsAt(err) {
				return err
			}
		}
	}
	return nil
}

// take gives a stored secret to a placeholder. A comment only copies an active value.
func (x *resolver) take(was, s *secret) {
	x.sources[s] = was
	if !s.commented || was.commented {
		x.used[was] = true
	}
}

// Uncovers reports whether an edit, made in the masked text of a version, leaves a placeholder where a value is no longer
// hidden. It builds no sheets, which take too long for a large content that is full of secrets.
func (r *Rules) Uncovers(v Version, edit func(masked []byte) []byte) bool {
	r = r.Using(v.Parsed)
	spans, _ := r.find(v.Type, v.Text)
	if len(spans) == 0 {
		return false
	}
	masked, at := make([]byte, 0, len(v.Text)), 0
	for _, s := range spans {
		masked = append(append(masked, v.Text[at:s.from]...), s.placeholder("")...)
		at = s.to
	}
	masked = append(masked, v.Text[at:]...)
	after := r.countWords(v.Type, edit(masked))
	return after > 0 && after > r.countWords(v.Type, masked)
}

// countWords returns the number of placeholders in a text that aren't in a secret.
func (r *Rules) countWords(t Type, text []byte) (n int) {
	spans, _ := r.find(t, text)
	for at := 0; ; {
		m := placeholders.FindIndex(text[at:])
		if m == nil {
			return n
		}
		from, to := at+m[0], at+m[1]
		if i := overlap(spans, from, to); i < 0 || spans[i].from > from || spans[i].to < to {
			n++
		}
		at = to
	}
}

// words returns the ranges of the placeholders in the text that aren't in a secret.
func (h *sheet) words() [][]int {
	next := 0
	return slices.DeleteFunc(placeholders.FindAllIndex(h.Text, -1), func(m []int) bool {
		for next < len(h.secrets) && h.secrets[next].to < m[1] {
			next++
		}
		return next < len(h.secrets) && h.secrets[next].from <= m[0]
	})
}

// isStored reports whether a value that looks like a placeholder is the real, current value.
func (x *resolver) isStored(s *secret) bool {
	near := x.now.groups[s.byKey()]
	if len(near) > 1 {
		near = x.now.near(s)
	}
	return x.Reads && len(x.now.withValue(near, s.raw)) > 0
}

// problem completes the sentence "The placeholder …".
func problem(text string) error { return fault.New(fault.Invalid, "%s", text).WithCode(CodeHidden) }

func problemf(text string, args ...any) error { return problem(fmt.Sprintf(text, args...)) }

var (
	errMisplaced = problem("stands for a hidden value, which can't be moved to this place or be part of a text")
	errUncertain = problem("stands for a hidden value, but the visible values don't tell for which")
	errOtherKey  = problem("stands for a hidden value of another key, section or profile")
	errRepeated  = problem("stands for a hidden value that the text already has in another place")
)

func (x *resolver) refuseMark(s *secret, err error) error {
	return x.refuse(s.from, placeholders.Find(s.raw), err)
}

func (x *resolver) refuse(at int, mark []byte, err error) error {
	if fault.CodeOf(err) != CodeHidden {
		return err
	}
	from := at + max(0, bytes.Index(x.Text[at:], mark))
	x.refusals = append(x.refusals, Refusal{From: from, To: from + len(mark), Reason: fault.TextOf(err)})
	if mark == nil {
		mark = []byte("the value")
	}
	return problemf("line %d: %s %s; enter the value, or edit a new copy of the content", lineOf(x.Text, at), mark, fault.TextOf(err))
}

func lineOf(text []byte, at int) int { return bytes.Count(text[:at], []byte("\n")) + 1 }

// source returns the secret that a value of the edited text stands for.
func (x *resolver) source(s *secret) (*secret, error) {
	m := placeholders.FindSubmatch(s.raw)
	switch {
	case m == nil:
		return nil, problem("is a damaged placeholder")
	case !isAlone(s.raw, m[0]):
		return nil, errMisplaced
	case string(m[1]) == "changed":
		return nil, problem("marks a change in a comparison, and stands for no value")
	case len(m[1]) >= minRef && x.Past != nil:
		return x.byRef(s, Ref(m[1]))
	case x.now.tagged(s.raw) != nil:
		return x.byTag(s, x.now.tagged(s.raw))
	case len(x.now.groups[s.byKey()]) == 0:
		return nil, problem("stands for a hidden value of the published version, which has none for this key")
	}
	number := string(m[1])
	if tags.Match(s.raw) {
		number = ""
	}
	// pair returns the secrets of a group, if both texts have equally many.
	pair := func(g group) []*secret {
		if now := x.now.groups[g]; len(now) == len(x.edited.groups[g]) {
			return now
		}
		return nil
	}
	if now := pair(s.byKey()); len(now) == 1 && !s.listed && !now[0].listed && (number == "" || s.scope != 0) {
		return now[0], nil
	}
	if now := pair(s.byName()); len(now) == 1 {
		return now[0], nil
	}
	if now := pair(s.bySiblings()); len(now) > 0 {
		i, _ := slices.BinarySearchFunc(x.edited.groups[s.bySiblings()], s.from, func(s *secret, from int) int { return s.from - from })
		if len(now) == 1 && s.siblings != 0 || now[i].number == number && now[i].lead == s.lead { // nothing moves
			return now[i], nil
		}
	}
	return nil, errUncertain
}

// byRef returns the secret that a Ref names, if it is still in its place and current.
func (x *resolver) byRef(s *secret, n Ref) (*secret, error) {
	index, revision := n.split()
	name := string(n[:5]) + fmt.Sprint(revision)
	base := x.past[name]
	if base == nil {
		if len(x.past) == maxVersions {
			return nil, problemf("comes from yet another version, and at most %d are allowed", maxVersions)
		}
		v, err := x.Past(n)
		if err != nil {
			return nil, err
		}
		base = x.now
		if v.Name != x.Now.Name || v.Revision != x.Now.Revision {
			base = x.read(v)
		}
		x.past[name] = base
	}
	if index >= len(base.secrets) || base.ref(&base.secrets[index]) != string(n) {
		return nil, problem("has a damaged number, or comes from another server")
	}
	was := &base.secrets[index]
	if x.edited.syntax == format.Text && base.syntax != format.Text {
		x.locate(base, Only(format.Text))
	}
	if was.byKey() != s.byKey() || was.commented || s.commented {
		return was, x.checkMove(base, was, s)
	}
	if near := base.near(s); len(near) > 0 && was.siblings != s.siblings && (near[0].siblings == s.siblings || was.item != s.item) {
		return nil, problem("stands for a hidden value of another list item")
	}
	// The item may have been edited since, by this very text or by another user.
	groups := [][]*secret{x.now.groups[s.bySiblings()]}
	if len(groups[0]) == 0 {
		groups = slices.DeleteFunc([][]*secret{x.now.near(s), x.now.near(was)}, func(g []*secret) bool { return len(g) == 0 })
	}
	if len(groups) == 0 {
		groups = append(groups, x.now.unknownTo(base, s))
	}
	for _, g := range groups {
		if !x.now.hasValue(g, base, was) {
			return nil, changedSince(revision)
		}
	}
	return was, nil
}

// checkMove refuses the Ref of a secret of `base` in another place, unless it may move there and is still current: in its
// old place or, if this text was published before, in the new one.
func (x *resolver) checkMove(base *sheet, was, s *secret) error {
	if !base.mayBecome(was, s) && !x.mayReplace(base, was, s) {
		return errOtherKey
	}
	if len(x.now.same(base, was)) == 0 && !x.now.hasValue(x.now.near(s), base, was) {
		return changedSince(base.Revision)
	}
	return nil
}

func changedSince(revision uint64) error {
	return problemf("stands for a hidden value of revision %d, which has been changed or removed since", revision)
}
