// Package mask replaces the secrets in contents with placeholders, and restores them in contents that users have
// edited.
//
// Rules name the keys whose values are secret. Passwords in URLs, connection strings and private keys are secret
// under any key. Content that can't be parsed is searched line by line, and values are hidden when in doubt. All
// functions take time proportional to the size of the content.
package mask

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/content/format"
)

// Rules decide which keys have secret values. They are immutable.
type Rules struct {
	list          string
	marks, except [][]string // the parts of each key, normalized

	keyLevels *keyLevels
	// parsed has the contents of the job that these rules serve, nil for none; see Using.
	parsed *format.Contents
}

// Using returns the same rules for one job. They parse and search a text only if `parsed`, which may be nil, doesn't have the result yet.
func (r *Rules) Using(parsed *format.Contents) *Rules {
	if parsed == nil {
		return r
	}
	own := *r
	own.parsed = parsed
	return &own
}

// sharing is Using for a job that reads its texts several times, even if no other step shares them.
func (r *Rules) sharing(parsed *format.Contents) *Rules {
	return r.Using(cmp.Or(parsed, r.parsed, new(format.Contents)))
}

// ParseRules parses a comma-separated list of keys, such as "*password, jwt.key, !*.token.ttl". A key matches the
// whole path of a value or its end, and everything below it. Case, dashes and underscores don't matter, and * stands
// for any text within one part of the path. An exclamation mark makes an exception. The keys add to the built-in names.
func ParseRules(list string) (*Rules, error) {
	r := &Rules{list: list, keyLevels: new(keyLevels)}
	for _, rule := range settings.SplitSecretKeys(list) {
		key, exception := strings.CutPrefix(rule, "!")
		parts := strings.Split(strings.TrimPrefix(strings.TrimSpace(key), "*."), ".")
		for i := range parts {
			if parts[i] = normalize(parts[i]); parts[i] == "" || len(parts[i]) > 200 || strings.ContainsAny(parts[i], " \t\n=:") {
				return nil, fault.New(fault.Invalid, "invalid key %q, must be a name such as password, *token or jwt.key", rule)
			}
		}
		if exception {
			r.except = append(r.except, parts)
		} else {
			r.marks = append(r.marks, parts)
		}
	}
	return r, nil
}

// Default returns the rules with only the built-in names.
func Default() *Rules { return &Rules{keyLevels: new(keyLevels)} }

// List returns the text from which the rules were parsed.
func (r *Rules) List() string { return r.list }

var ignored = strings.NewReplacer("-", "", "_", "", "@", "", `"`, "")

// normalize prepares one part of a path for comparison. It removes list indexes, the @ of an XML attribute, dashes
// and underscores, and folds case.
func normalize(part string) string {
	if i := strings.IndexByte(part, '['); i > 0 {
		part = part[:i]
	}
	for i := 0; i < len(part); i++ {
		if c := part[i]; c == '-' || c == '_' || c == '@' || c == '"' || c >= 'A' && c <= 'Z' || c >= 0x80 {
			return strings.ToLower(ignored.Replace(part))
		}
	}
	return part
}

// matcher applies rules to the keys of one content. It caches the parts of paths, which are repeated often.
type matcher struct {
	*Rules
	parts map[string]part
}

type part struct {
	meaning
	text           string // normalized
	marks, excepts bool   // a single-part rule or exception matches this part
}

// maxCached is the maximum number of cached parts.
const maxCached = 100_000

func (m *matcher) part(raw string) part {
	if i := strings.IndexByte(raw, '['); i > 0 && strings.Trim(raw[i:], "[]0123456789") == "" {
		raw = raw[:i]
	}
	if p, known := m.parts[raw]; known {
		return p
	}
	p := part{text: normalize(raw)}
	p.marks, p.excepts = single(m.marks, p.text), single(m.except, p.text)
	p.meaning = meaningOf(raw)
	if len(m.parts) < maxCached {
		m.parts[strings.Clone(raw)] = p
	}
	return p
}

func single(rules [][]string, text string) bool {
	for _, r := range rules {
		if len(r) == 1 && matches(r[0], text) {
			return true
		}
	}
	return false
}

// secret reports whether this path names a secret.
func (m *matcher) secret(path string) bool { return m.level(path) == always }

// level returns the level of the value with this path. Of several rules that match, the one for the longest path
// applies, and exceptions take precedence.
func (m *matcher) level(path string) level {
	var seen [16]part
	all := seen[:0]
	marked, own, below := false, never, never
	for raw := range strings.SplitSeq(path, ".") {
		p := m.part(raw)
		if p.bare && len(all) > 0 {
			name := all[len(all)-1].text + "-" + raw
			if len(all) > 1 && all[len(all)-1].text == "config" { // jwt.config.key
				name = all[len(all)-2].text + "-" + raw
			}
			if both := m.part(name); both.below != never {
				p.meaning = both.meaning
			}
		}
		all = append(all, p)
		if own = max(p.own, below); p.setting && below != ifNotTiny {
			own = p.own
		} else if p.measure && own != always {
			own = min(own, ifText)
		}
		below, marked = max(below, p.below), marked || p.marks || ends(m.marks, all)
		if p.excepts || ends(m.except, all) {
			marked, own, below = false, never, never
		}
	}
	if marked {
		return always
	}
	return own
}

// ends reports whether a rule with several parts matches the end of path.
func ends(rules [][]string, path []part) bool {
next:
	for _, r := range rules {
		if len(r) == 1 || len(r) > len(path) {
			continue
		}
		for i, p := range path[len(path)-len(r):] {
			if !matches(r[i], p.text) {
				continue next
			}
		}
		return true
	}
	return false
}

// matches reports whether pattern matches the whole text. * stands for any text.
func matches(pattern, text string) bool {
	first, rest, ok := strings.Cut(pattern, "*")
	if !ok {
		return pattern == text
	}
	text, ok = strings.CutPrefix(text, first)
	for ok {
		piece, more, found := strings.Cut(rest, "*")
		if !found {
			return strings.HasSuffix(text, rest)
		}
		_, text, ok = strings.Cut(text, piece)
		rest = more
	}
	return false
}
