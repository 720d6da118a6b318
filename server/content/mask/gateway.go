package mask

import (
	"bytes"
	"regexp"
)

var (
	// gatewayName matches the filters and predicates of Spring Cloud Gateway whose arguments are a name and its value.
	gatewayName = regexp.MustCompile(`^(?:(?:Add|Set)(?:Request|Response)(?:Header|Parameter)|Header|Query|Cookie)$`)
	// gatewayArguments matches that name, and the separator after it.
	gatewayArguments = regexp.MustCompile(`^([\w.\-]+) *, *`)
	// authScheme matches a value of which scan.word hides all but the scheme.
	authScheme = regexp.MustCompile(`^(?i:bearer|basic) `)
)

// gatewayValue hides the value in a short form such as AddRequestHeader=X-Api-Key, abc. The arguments start at `from`.
// It returns the offset after a hidden value, or 0.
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
	if value := s.text[start:stop]; authScheme.Match(value) || !s.levelOfName(name).hides(string(value)) {
		return 0
	}
	s.addValue(start, stop, name)
	return stop
}
