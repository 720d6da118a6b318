package page

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/namespaces"
)

// maxHoldersNote limits the list of users in a HoldersNote, in bytes, because the message must fit into a cookie.
const maxHoldersNote = 400

// NamespaceLabels returns the names of the visible namespaces by their IDs. A name that several have is followed by the ID.
func (r *Request) NamespaceLabels() map[string]string {
	all := r.FindNamespaces("")
	labels, uses := make(map[string]string, len(all)), make(map[string]int, len(all))
	for _, n := range all {
		if _, isListed := labels[n.ID]; !isListed {
			labels[n.ID] = cmp.Or(n.Name, n.ID)
			uses[strings.ToLower(labels[n.ID])]++
		}
	}
	for id, name := range labels {
		if uses[strings.ToLower(name)] > 1 {
			labels[id] = name + " (" + id + ")"
		}
	}
	return labels
}

// HoldersNote returns a sentence that names the users who have permissions for the ID of a new namespace, or "" if there are none.
func (r *Request) HoldersNote(id string) string {
	users, w := r.Ops.Namespaces.Holders(r.Caller(), id), &namespaces.TextsIn(r.Words).Deletion
	if len(users) == 0 {
		return ""
	}
	return i18n.Fill(w.Holders, excerpt.LimitBytes(strings.Join(users, w.Separator), maxHoldersNote))
}
