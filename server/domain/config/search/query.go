package search

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Query has the conditions that a configuration must meet. The zero value matches all.
type Query struct {
	// All conditions in Terms must match, and none of those in Not.
	Terms, Not Terms
	// PatternsOnly keeps patterns from also matching as text. Without it, *.xml finds a content with mapper/*.xml, too.
	PatternsOnly bool
	// Within is the ID of the only namespace to search. "" means all namespaces.
	Within string
	// Only, if set, is the only configuration to search.
	Only *config.Key
	// Keep, if set, reports whether a configuration may be returned. It must not block.
	Keep func(config.Key) bool
	// KeepGroup, if set, returns how many configurations of a group Keep accepts, so that the search can skip
	// or count them without calling Keep. The group "" means the whole namespace.
	KeepGroup func(namespace, group string) Kept
	// KeepPrefixes, if set, narrows down a group for which KeepGroup returns KeptSome: Keep accepts only Data IDs
	// with one of these prefixes. They must be sorted, and none may start with another.
	KeepPrefixes func(namespace, group string) []Prefix
	// shown, if set, returns a configuration as the user may see it. Content searches then match only this masked
	// version, and never the placeholders of secrets.
	shown func(config.Key, *config.Item) *config.Item
	// Enough, if not 0, lets the search end early once it has found this many results beyond the requested page.
	// The search may end sooner if it must hide secrets to check the results. See Result.More.
	Enough int
	// Least is the number of results before which Enough doesn't end the search.
	Least int
	// MaxHits limits the matches that the rows of a page list together, beyond the FirstHits of each. The default is 100,000.
	// SkipHits is for callers that need neither hits nor their number.
	MaxHits  int
	SkipHits bool
	// CountsMatches also counts the matches of the other pages; see Result.Count.
	CountsMatches bool
	// Key and Value must occur in the same line of a content: Key as whole parts of the path of a key
	// (spring.redis.host, list[0].name) in any spelling, and Value in its value. Only yaml, json, toml,
	// properties and xml contents have keys.
	Key, Value string
	// IsKeyPartial lets Key match within a part, too, for suggestions while a user types.
	IsKeyPartial bool
	// ChangedAfterMs and ChangedBeforeMs limit the time of the last change, including canaries. 0 means no
	// limit.
	ChangedAfterMs, ChangedBeforeMs int64
	// ReadAfterMs and ReadBeforeMs limit the time of the last read. 0 means no limit.
	ReadAfterMs, ReadBeforeMs int64
	// FitsReads reports whether a configuration is within these limits. The caller must set it if there are any. It must not block.
	FitsReads func(config.Key) bool
	// Listener is one of the constants below, or "" to ignore listeners.
	Listener string
	// HasListener reports whether a configuration has a listener or, for ListenerBehind, one that is out of
	// date. The caller must set it if Listener is set. It must not block.
	HasListener func(config.Key) bool
	// Order is the order of the results. Descending reverses it.
	Order      Order
	Descending bool
	// NamesFirst puts the results that have all words in their data ID before the others. Order applies within both parts.
	NamesFirst bool
}

// SearchesContents reports whether the query looks for something in contents, so that its results can have matches.
func (q *Query) SearchesContents() bool {
	isText := func(word string) bool { return !q.PatternsOnly || !slices.Contains(q.Terms.Patterns, word) }
	return q.Key != "" || q.Value != "" || slices.ContainsFunc(q.Terms.Words, isText)
}

// Kept says whether Query.Keep accepts some, none or all of the configurations in a group or namespace.
type Kept uint8

// The values of Kept. KeptSome is always a valid answer.
const (
	KeptSome Kept = iota
	KeptNone
	KeptAll
)

// Prefix is a Data ID prefix. All reports whether Query.Keep accepts all Data IDs with this prefix.
type Prefix struct {
	Text string
	All  bool
}

func (q *Query) kept(namespace, group string) Kept {
	switch {
	case q.Keep == nil:
		return KeptAll
	case q.KeepGroup == nil:
		return KeptSome
	}
	return q.KeepGroup(namespace, group)
}

// Values of Query.Listener: no listeners, at least one, or at least one that is out of date.
const (
	ListenerNone   = "none"
	ListenerAny    = "any"
	ListenerBehind = "behind"
)

// Terms are search conditions. All comparisons ignore case. A configuration meets Query.Terms if it matches
// all Words and at least one entry of each other list that isn't empty.
type Terms struct {
	// Words must occur in the dataId, the group, the description, the formal content, the content of a
	// canary, or the path of a key.
	Words []string
	// Patterns are those of the Words that also match a whole data ID, with * for any text.
	Patterns []string
	// Namespaces, Types and Tags must match exactly. Groups and By match substrings. By is the author of the last
	// change.
	Namespaces, Groups, Types, Tags, By []string
	// Attributes match substrings of the other attributes.
	Attributes map[config.Fields][]string
}

// NameNamespaces lets namespace conditions contain names as well as IDs. For each entry, it calls `ids` and adds
// the returned IDs.
func (q *Query) NameNamespaces(ids func(name string) []string) {
	for _, list := range []*[]string{&q.Terms.Namespaces, &q.Not.Namespaces} {
		for _, name := range slices.Clone(*list) {
			*list = append(*list, ids(name)...)
		}
	}
}

// Limits on the search text.
const (
	maxQuery = 1024 // bytes
	maxTerms = 32
)

// Parse parses a search text, which consists of words and of operators such as group:order. A minus excludes
// a term. "Quotation marks" keep spaces together and make operators and stars plain text. nowMs is the current time,
// which conditions such as changed:<7d need. If text is invalid, Parse returns an Invalid fault that
// describes the expected form.
func Parse(text string, nowMs int64) (Query, error) { return ParseWith(text, nowMs, nil) }

// ParseWith is like Parse, with operators that the caller applies itself. It stores the value of each in `own`, by its
// name. With a minus, their values are excluded like words.
func ParseWith(text string, nowMs int64, own map[string]*string) (Query, error) {
	var q Query
	if len(text) > maxQuery {
		return q, fault.New(fault.Invalid, "the search has %d bytes, at most %d are allowed", len(text), maxQuery)
	}
	if !utf8.ValidString(text) {
		return q, fault.New(fault.Invalid, "the search must be UTF-8")
	}
	for count := 0; ; count++ {
		t, rest, err := nextTerm(text, own)
		if err != nil || t == (term{}) {
			return q, err
		}
		if count == maxTerms {
			return q, fault.New(fault.Invalid, "the search has more than %d terms", maxTerms)
		}
		if err := q.add(t, nowMs, own); err != nil {
			return q, err
		}
		text = rest
	}
}

type term struct {
	not         bool
	isPattern   bool
	name, value string // name is empty for a word
}

// operators are the names that are valid before a colon.
var operators = func() []string {
	list := []string{"group", "ns", "type", "tag", "by", "key", "value", "changed", "read", "listener"}
	for _, f := range config.AttributeFields {
		if f.Operator != "" {
			list = append(list, f.Operator)
		}
	}
	return list
}()

// nextTerm splits the first term off text. t is zero if there is none.
func nextTerm(text string, own map[string]*string) (t term, rest string, err error) {
	text = strings.TrimLeftFunc(text, unicode.IsSpace)
	if len(text) > 1 && text[0] == '-' && !unicode.IsSpace(rune(text[1])) {
		t.not, text = true, text[1:]
	}
	name, after, ok := strings.Cut(text, ":")
	if lower := strings.ToLower(name); ok && (slices.Contains(operators, lower) || own[lower] != nil) {
		t.name, text = lower, after
	} else if ok && after != "" && !unicode.IsSpace(rune(after[0])) {
		if o := meant(name); o != "" {
			return t, "", fault.New(fault.Invalid, `unknown operator %s:, did you mean %s:? To search for the text itself, use quotation marks: "%s:…"`, name, o, name)
		}
	}
	if t.value, rest, err = cutValue(text); err != nil {
		return t, "", err
	}
	t.isPattern = t.name == "" && isPattern(t.value) && text[0] != '"'
	if t.value == "" && (t.name != "" || rest != "" || t.not) {
		if t.name == "" {
			return t, "", fault.New(fault.Invalid, "empty quotation marks")
		}
		return t, "", fault.New(fault.Invalid, "missing value after %s:, as in %s", t.name, example(t.name))
	}
	return t, rest, nil
}

// cutValue splits off the text up to the next space, or a quoted text. \" is an escaped quotation mark.
func cutValue(text string) (value, rest string, err error) {
	if !strings.HasPrefix(text, `"`) {
		if i := strings.IndexFunc(text, unicode.IsSpace); i >= 0 {
			return text[:i], text[i:], nil
		}
		return text, "", nil
	}
	var b strings.Builder
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			if rest = text[i+1:]; rest != "" && !unicode.IsSpace([]rune(rest)[0]) {
				return "", "", fault.New(fault.Invalid, "missing space after the quotation mark that ends %.60q", b.String())
			}
			return b.String(), rest + " ", nil
		case c == '\\' && i+1 < len(text) && (text[i+1] == '"' || text[i+1] == '\\'):
			i++
			b.WriteByte(text[i])
		default:
			b.WriteByte(c)
		}
	}
	return "", "", fault.New(fault.Invalid, "missing quotation mark after %.60q", b.String())
}

// meant returns the operator that differs from name by one letter, "" if there is none.
func meant(name string) string {
	name = strings.ToLower(name)
	for _, o := range append([]string{"namespace"}, operators...) {
		if o != name && len(o) > 2 && near(o, name) {
			return o
		}
		if o == name {
			return "ns" // the only operator with a long form
		}
	}
	return ""
}

// near reports whether a and b differ by one inserted, deleted or replaced letter.
func near(a, b string) bool {
	if len(a) < len(b) {
		a, b = b, a
	}
	i := 0
	for i < len(b) && a[i] == b[i] {
		i++
	}
	switch len(a) - len(b) {
	case 0:
		return i < len(a) && a[i+1:] == b[i+1:]
	case 1:
		return a[i+1:] == b[i:]
	}
	return false
}

func example(name string) string {
	switch name {
	case "changed":
		return "changed:<7d"
	case "read":
		return "read:>30d"
	case "type":
		return "type:yaml"
	case "key":
		return "key:spring.redis.host"
	case "listener":
		return "listener:none"
	}
	return name + ":word"
}

func (q *Query) add(t term, nowMs int64, own map[string]*string) error {
	if strings.ContainsRune(t.value, 0) {
		return fault.New(fault.Invalid, "the search must not contain a NUL character")
	}
	if held := own[t.name]; held != nil {
		if !t.not {
			return setOnce(held, t)
		}
		t.name = ""
	}
	to := &q.Terms
	if t.not {
		to = &q.Not
	}
	if t.isPattern {
		to.Patterns = append(to.Patterns, t.value)
	}
	lists := map[string]*[]string{"": &to.Words, "ns": &to.Namespaces, "group": &to.Groups, "type": &to.Types, "tag": &to.Tags, "by": &to.By}
	if list := lists[t.name]; list != nil {
		*list = append(*list, t.value)
		return nil
	}
	for _, f := range config.AttributeFields {
		if f.Operator == t.name {
			if to.Attributes == nil {
				to.Attributes = make(map[config.Fields][]string)
			}
			to.Attributes[f.ID] = append(to.Attributes[f.ID], t.value)
			return nil
		}
	}
	if t.not {
		return fault.New(fault.Invalid, "%s: cannot be excluded with a minus", t.name)
	}
	switch t.name {
	case "key":
		return setOnce(&q.Key, t)
	case "value":
		return setOnce(&q.Value, t)
	case "listener":
		q.Listener = strings.ToLower(t.value)
		if q.Listener != ListenerNone && q.Listener != ListenerAny && q.Listener != ListenerBehind {
			return fault.New(fault.Invalid, "invalid listener:%s, must be listener:none, listener:any or listener:behind", t.value)
		}
		return nil
	case "read":
		return setPeriod(&q.ReadAfterMs, &q.ReadBeforeMs, t, nowMs)
	}
	return setPeriod(&q.ChangedAfterMs, &q.ChangedBeforeMs, t, nowMs)
}

func setOnce(held *string, t term) error {
	if *held != "" {
		return fault.New(fault.Invalid, "%s: must not be repeated", t.name)
	}
	*held = t.value
	return nil
}

// setPeriod parses <7d (within the last seven days) or >7d (earlier than that).
func setPeriod(afterMs, beforeMs *int64, t term, nowMs int64) error {
	value := t.value
	longer := strings.HasPrefix(value, ">")
	d, ok := clock.ParseDuration(strings.TrimLeft(value, "<>"))
	if !ok || d == 0 || len(value)-len(strings.TrimLeft(value, "<>")) > 1 {
		const invalid = "invalid %[1]s:%[2]s, must be like %[1]s:<7d (within seven days) " +
			"or %[1]s:>12h (earlier than 12 hours ago), with m, h, d or w"
		return fault.New(fault.Invalid, invalid, t.name, value)
	}
	if longer {
		*beforeMs = nowMs - d.Milliseconds()
	} else {
		*afterMs = nowMs - d.Milliseconds()
	}
	return nil
}

// AsksForReads reports whether the query has the operator read:.
func (q *Query) AsksForReads() bool { return q.ReadAfterMs != 0 || q.ReadBeforeMs != 0 }

// Mask makes q search each configuration as `shown` returns it.
func Mask(q *Query, shown func(config.Key, *config.Item) *config.Item) { q.shown = shown }
