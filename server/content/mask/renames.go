package mask

import (
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// This file notices that a block has taken the name of another one, as when slave is renamed to master. A placeholder without a
// Ref doesn't show that, but the visible values around it do: they have left one block and arrived in the other.

// layout has the visible values and the secrets of a text by their paths. A path consists of lowercase words that each start with a
// dot, so that ds.master.url, DS_MASTER_URL and masterUrl all are in a block that ends with ".master".
type layout struct {
	values map[string]string
	paths  []string // of the values, sorted
	// secrets has nil for a path with several secrets.
	secrets map[string]*secret
	pathOf  map[*secret]string
}

var wordOfPath = regexp.MustCompile(`\p{Lu}+[\p{Ll}\pN]*|[\p{Ll}\p{Lo}\pN]+`)

func pathOfKey(key string) string {
	return "." + strings.ToLower(strings.Join(wordOfPath.FindAllString(key, -1), "."))
}

func (h *sheet) layout() *layout {
	l := &layout{values: make(map[string]string), secrets: make(map[string]*secret), pathOf: make(map[*secret]string)}
	lists := make(map[string][]string)
	next := 0
	for _, v := range h.namedValues() {
		path := pathOfKey(v.key)
		if value := h.masked[v.from:v.to]; !isHidden(value) {
			lists[path] = append(lists[path], strings.Trim(string(Plain(value)), `"'`))
		}
		for ; next < len(h.secrets) && h.secrets[next].at < v.to; next++ {
			if s := &h.secrets[next]; s.end > v.from && !s.commented {
				l.add(s, path)
			}
		}
	}
	for path, list := range lists {
		slices.Sort(list)
		l.values[path] = strings.Join(list, "\n")
		l.paths = append(l.paths, path)
	}
	slices.Sort(l.paths)
	return l
}

func (l *layout) add(s *secret, path string) {
	path += "~"
	if !strings.HasSuffix(strings.ReplaceAll(path, ".", ""), s.leaf+"~") { // one of the secrets within a value, such as a URL
		path += s.leaf
	}
	l.pathOf[s] = path
	if _, isRepeated := l.secrets[path]; isRepeated {
		s = nil
	}
	l.secrets[path] = s
}

// under returns the paths of the first values of a block.
func (l *layout) under(block string) []string {
	from, _ := slices.BinarySearch(l.paths, block+".")
	to, _ := slices.BinarySearch(l.paths, block+"/") // the character after the dot
	return l.paths[from:min(to, from+maxMembers)]
}

// renames compares the layouts of a stored and an edited text.
type renames struct {
	was, now *layout
	// origins has, for a block of the edited text, the stored blocks that have lost a value to it.
	origins map[string][]string
}

// maxOrigins limits the blocks that one block is compared with. A value that more blocks have lost identifies none of them.
const maxOrigins = 20

// renamesTo compares this sheet with an edited one, which must be the same in each call.
func (h *sheet) renamesTo(edited *sheet) *renames {
	if h.renames != nil {
		return h.renames
	}
	r := &renames{was: h.layout(), now: edited.layout(), origins: make(map[string][]string)}
	h.renames = r
	lost := make(map[string][]string)
	for _, path := range r.was.paths {
		if value := r.was.values[path]; r.now.values[path] != value {
			lost[value] = append(lost[value], path)
		}
	}
	for _, path := range r.now.paths {
		value := r.now.values[path]
		if r.was.values[path] == value || len(lost[value]) > maxOrigins {
			continue
		}
		for _, old := range lost[value] {
			from, to := withoutCommonEnd(old, path)
			if to != path && len(r.origins[to]) < maxOrigins && !slices.Contains(r.origins[to], from) {
				r.origins[to] = append(r.origins[to], from)
			}
		}
	}
	return r
}

// withoutCommonEnd removes the words with which both paths end.
func withoutCommonEnd(a, b string) (string, string) {
	for a != "" && b != "" && a[len(parentOf(a)):] == b[len(parentOf(b)):] {
		a, b = parentOf(a), parentOf(b)
	}
	return a, b
}

// evidence counts the values in which two stored blocks differ, by what an edit did with them. The edited block has the name of one,
// and may be the other one, its origin.
type evidence struct {
	differing int
	// moved counts the values of the origin that the edited block has, and that the origin's name no longer has.
	moved int
	// stayed counts the values that the edited block's name had before, and kept those that the origin's name still has.
	stayed, kept int
}

var (
	onOrOff = regexp.MustCompile(`(?i)^(?:true|false|yes|no|on|off|null|)$`)
	amount  = regexp.MustCompile(`^-?\d+(?:\.\d+)?[a-zA-Z]{0,3}$`)
)

// weigh compares an edited block with the stored blocks `own` and `origin`. Switches identify no block, and numbers do so only
// if nothing else differs.
func (r *renames) weigh(block, own, origin string) evidence {
	var texts, numbers evidence
	for _, path := range r.now.under(block) {
		member := path[len(block):]
		value, ownValue, originValue := r.now.values[path], r.was.values[own+member], r.was.values[origin+member]
		if originValue == ownValue || onOrOff.MatchString(originValue) {
			continue
		}
		e := &texts
		if amount.MatchString(originValue) {
			e = &numbers
		}
		e.differing++
		switch {
		case r.now.values[origin+member] == originValue:
			e.kept++
		case value == originValue:
			e.moved++
		}
		if value == ownValue {
			e.stayed++
		}
	}
	if texts.differing == 0 {
		return numbers
	}
	return texts
}

// claim is a stored secret whose block a placeholder seems to be in.
type claim struct {
	origin *secret
	evidence
}

// isCertain reports whether several values have moved, and none speaks against the claim. A single one, such as a URL, may just
// have been edited.
func (c claim) isCertain() bool { return c.moved > 1 && c.stayed == 0 && c.kept == 0 }

// claims returns the stored secrets that fit the block of the placeholder s better than `own` does.
func (r *renames) claims(s, own *secret) (found []claim) {
	path := r.now.pathOf[s]
	for block := path; block != ""; {
		block = parentOf(block)
		rest := path[len(block):]
		for _, from := range r.origins[block] {
			origin := r.was.secrets[from+rest]
			if origin == nil || r.was.pathOf[origin] == r.was.pathOf[own] {
				continue
			}
			e := r.weigh(block, strings.TrimSuffix(r.was.pathOf[own], rest), from)
			against := max(e.stayed, e.kept)
			// If the origin's name still has a placeholder, and has received nothing, one value was handed on, as in a failover.
			remains := r.now.secrets[from+rest]
			isHandedOn := remains != nil && isMark(remains.raw) && len(r.origins[from]) == 0
			mostMoved := e.moved > 1 && e.moved >= against
			onlyValueMoved := e.moved == 1 && against == 0 && !isHandedOn
			if mostMoved || onlyValueMoved {
				found = append(found, claim{origin, e})
			}
		}
	}
	return found
}

// claimsOn is like renames.claims for a placeholder of the edited text. A Ref or a tag leaves no doubt, so it has none.
func (x *resolver) claimsOn(s, own *secret) []claim {
	namesItsSource := hasRef(s.raw) || x.now.tagged(s.raw) != nil
	isCommented := s.commented || own.commented
	if len(x.now.secrets) < 2 || isCommented || namesItsSource {
		return nil
	}
	return x.now.renamesTo(x.edited).claims(s, own)
}

// byBlock returns the secret of the block that a placeholder is in. That is `own`, which its key names, unless the block was renamed.
func (x *resolver) byBlock(s, own *secret) (*secret, error) {
	switch claims := x.claimsOn(s, own); {
	case len(claims) == 0:
		return own, nil
	case len(claims) == 1 && claims[0].isCertain():
		return claims[0].origin, nil
	default:
		return nil, x.mayBeRenamed(own, claims[0].origin)
	}
}

func (x *resolver) mayBeRenamed(own, other *secret) error {
	return problemf("may stand for the hidden value in line %d or in line %d of the published version, because its block has values of "+
		"the latter (change one of the two blocks per publish, and rename a block only to an unused name)",
		lineOf(x.now.masked, own.at), lineOf(x.now.masked, other.at))
}

// mayReplace reports whether s, whose placeholder names the secret `was` of a stored sheet, has come with its block to a key that has
// its own secret.
func (x *resolver) mayReplace(stored *sheet, was, s *secret) bool {
	r := stored.renamesTo(x.edited)
	from, to := r.was.pathOf[was], r.now.pathOf[s]
	isRenamed := from != "" && to != "" && from != to
	if !isRenamed || len(stored.groups[s.byKey()]) == 0 {
		return false
	}
	origin, block := withoutCommonEnd(from, to)
	if block == to || was.listed && was.siblings != s.siblings {
		return false
	}
	e := r.weigh(block, block, origin)
	if e.differing == 0 {
		return was.scope == s.scope || stored.syntax == format.Text
	}
	return e.moved > 0 && e.moved >= e.stayed
}
