package clusterquery

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// MissingNode is a node that did not respond, and the reason. Each count or list of clients is returned with its missing nodes.
// If there are any, the count is only a lower bound, and callers must name the missing nodes beside it.
type MissingNode struct {
	Member
	Why string `json:"why"`
}

// NamesOf joins the display names of missing nodes.
func NamesOf(missing []MissingNode) string {
	names := make([]string, len(missing))
	for i, m := range missing {
		names[i] = m.DisplayName()
	}
	return strings.Join(names, ", ")
}

// JoinMissing returns the nodes that are in either list, each once. It changes neither list.
func JoinMissing(list, more []MissingNode) []MissingNode {
	for _, m := range more {
		if !hasNode(list, m.ID) {
			list = append(slices.Clip(list), m)
		}
	}
	return list
}

func hasNode(list []MissingNode, id string) bool {
	return slices.ContainsFunc(list, func(m MissingNode) bool { return m.ID == id })
}

// absent returns the nodes that did not respond.
func absent[A any](answers []Answer[A]) (list []MissingNode) {
	for i := range answers {
		if a := &answers[i]; a.Err != nil {
			list = append(list, MissingNode{a.Member, fault.TextOf(a.Err)})
		}
	}
	return list
}
