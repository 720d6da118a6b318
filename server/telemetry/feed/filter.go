package feed

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Filter selects events. Zero values select all.
type Filter struct {
	// Namespace selects the events of one namespace, and ServerState events.
	Namespace string
	// Kinds selects by kind, or by the part before its dot: "config" selects all events of configurations.
	Kinds []string
	// Text is a case-insensitive substring of the data ID, group, canary release, lock, user, application, an
	// address or the event's Text.
	Text string
	// Show, when not nil, reports whether the reader may see an event, and clears those fields that the reader
	// must not see.
	Show func(*Event) bool

	lower string
}

// Limits on a filter.
const (
	maxFilterText  = 256
	maxFilterKinds = 32
)

// ParseFilter returns the filter for a reader's request. The parameter kinds is a comma-separated list. It
// returns an Invalid fault if the filter is too long or a kind is unknown.
func ParseFilter(namespace, kinds, text string) (Filter, error) {
	f := Filter{Namespace: strings.TrimSpace(namespace), Text: strings.TrimSpace(text)}
	f.lower = strings.ToLower(f.Text)
	if len(f.Text) > maxFilterText || len(f.Namespace) > maxFilterText {
		return Filter{}, fault.New(fault.Invalid, "the filter text must not exceed %d bytes", maxFilterText)
	}
	for k := range strings.SplitSeq(kinds, ",") {
		if k = strings.TrimSpace(k); k == "" {
			continue
		}
		if !isKnownKind(k) {
			return Filter{}, fault.New(fault.Invalid, "unknown event type %.40q, must be config, gray, client, server, namespace, service, instance, lock, request, rollout, incident or one of %s", k, join(Kinds))
		}
		if f.Kinds = append(f.Kinds, k); len(f.Kinds) > maxFilterKinds {
			return Filter{}, fault.New(fault.Invalid, "the filter must not exceed %d event types", maxFilterKinds)
		}
	}
	return f, nil
}

func join(kinds []Kind) string {
	var b strings.Builder
	for i, k := range kinds {
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(string(k))
	}
	return b.String()
}

func isKnownKind(kind string) bool {
	for _, k := range Kinds {
		if matchesKind(k, kind) {
			return true
		}
	}
	return false
}

func matchesKind(k Kind, want string) bool {
	group, _, _ := strings.Cut(string(k), ".")
	return string(k) == want || group == want
}

// Selects reports whether the filter selects e. It does not call Show.
func (f *Filter) Selects(e *Event) bool {
	if f.Namespace != "" && e.Namespace != f.Namespace && e.Kind != ServerState {
		return false
	}
	if !f.selectsKind(e.Kind) {
		return false
	}
	if f.lower == "" {
		return true
	}
	for _, s := range [...]string{e.DataID, e.Group, e.Gray, e.User, e.IP, e.App, e.ClientIP, e.ClientID, e.Service, e.Instance, e.Cluster, e.Node, e.Lock, e.Text} {
		if strings.Contains(strings.ToLower(s), f.lower) {
			return true
		}
	}
	return false
}

func (f *Filter) selectsKind(k Kind) bool {
	return len(f.Kinds) == 0 || slices.ContainsFunc(f.Kinds, func(want string) bool { return matchesKind(k, want) })
}

func (f *Filter) isVisible(e *Event) bool { return f.Show == nil || f.Show(e) }
