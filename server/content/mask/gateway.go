package mask

import (
	"bytes"
	"regexp"
	"strings"
)

var (
	// gatewayName matches the filters and predicates of Spring Cloud Gateway whose arguments are a name and its value.
	gatewayName = regexp.MustCompile(`^(?:(?:Add|Set|Rewrite)RequestParameter|(?:Add|Set)(?:Request|Response)Header|Header|Query|Cookie)$`)
	// isPredicate matches those whose value is a regular expression.
	isPredicate = oneOf("Header Query Cookie")
	// wildcard matches a regular expression without literal text, except for the scheme of an Authorization header.
	wildcard = regexp.MustCompile(`^\^?(?i:bearer ?|basic ?)?(?:[ ().|-]|\\+[dsw.DSW]|\[[^\]]+\]|[*+?]|\{\d+,?\d*\})+\$?$`)
	// gatewayArguments matches that name, and the separator after it.
	gatewayArguments = regexp.MustCompile(`^([\w.\-]+) *, *`)
	// authScheme matches a value of which scan.word hides all but the scheme.
	authScheme = regexp.MustCompile(`^(?i:bearer|basic) `)
)

// gatewayValue hides the value in a short form such as AddRequestHeader=X-Api-Key, abc. The arguments start at `from`.
// It returns the offset after a value that needs no further search, or 0.
func (s *scan) gatewayValue(filter string, from, end int) int {
	head := s.text[from:min(end, from+200)]
	if bytes.IndexByte(head, ',') < 0 || !gatewayName.MatchString(filter) {
		return 0
	}
	m := gatewayArguments.FindSubmatch(head)
	if m == nil {
		return 0
	}
	name, start := string(m[1]), from+len(m[0])
	stop := s.until(start, end, "\r")
	value := s.text[start:stop]
	if isPredicate(filter) && isWildcard(string(value)) {
		return stop
	}
	if authScheme.Match(value) || !s.levelOfName(name).hides(string(value)) {
		return 0
	}
	s.addValue(start, stop, name)
	return stop
}

// isWildcard reports whether the regular expression of a predicate only describes the form of a value, as .+ and \d{6} do.
func isWildcard(pattern string) bool {
	pattern, _, _ = strings.Cut(pattern, " #")
	return len(pattern) < 200 && strings.ContainsAny(pattern, "*+{") && wildcard.MatchString(strings.TrimSpace(pattern))
}

// isOpenPredicate reports whether a member of a predicate's long form has such an expression. `name` is normalized.
func isOpenPredicate(name, value string) bool {
	return (name == "regexp" || name == "genkey1") && isWildcard(value)
}
