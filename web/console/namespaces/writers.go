package namespaces

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/web/console/page"
)

// maxWriters limits how many users with write access a namespace's row names. Further users are only counted, except that
// a single further user is named too, instead of being shown as "1 more".
const maxWriters = 4

// user is a candidate for the list of users who may write to a namespace, with the functions that check the write
// permissions.
type user struct {
	link                  components.Tab
	writesAll, writesSome func(auth.Resource) bool
	// only has the namespaces that the user's permissions name, so that others need no check. It is nil if any is possible.
	only map[string]bool
}

// users returns the users whose write permissions the list of namespaces shows. Administrators see each enabled
// user who isn't an administrator. Other users see only themselves.
func (v *view) users() []user {
	w := views.TextsIn(v.Words)
	list := []user{{link: components.Tab{Text: w.You}, writesAll: v.CanWrite, writesSome: v.CanWriteSome}}
	if !v.IsAdmin() {
		return list
	}
	admin, err := v.Ops.Accounts.Manage(v.Caller())
	// Manage fails only if the user has lost the administrator role since the check above.
	if err != nil {
		return list
	}
	list = nil
	for _, u := range admin.Users() {
		if !u.HasRole(auth.RoleAdmin) && !u.Disabled() {
			list = append(list, user{
				link:       components.Tab{Text: u.ShortName(), Href: page.UserURL(u.Name)},
				writesAll:  func(r auth.Resource) bool { return admin.May(u, auth.Write, r) },
				writesSome: func(r auth.Resource) bool { return admin.MaySome(u, auth.Write, r) },
				only:       namedBy(admin.PermissionsOf(u)),
			})
		}
	}
	return list
}

// namedBy returns the namespaces of some permissions, or nil if one of them has a pattern instead.
func namedBy(permissions []auth.Permission) map[string]bool {
	ids := make(map[string]bool)
	for _, p := range permissions {
		id, _, _ := strings.Cut(p.Resource, ":")
		if id == "" || strings.Contains(id, "*") {
			return nil
		}
		ids[id] = true
	}
	return ids
}

// writers returns the users who may change the configurations of a namespace, and the users who may change its services.
// If both lists are equal, they are shown as one line.
func (v *view) writers(id string, users []user) []views.Writers {
	w := views.TextsIn(v.Words)
	configs := v.writersOf(auth.Resource{Namespace: id, Kind: auth.Configs}, users)
	services := v.writersOf(auth.Resource{Namespace: id, Kind: auth.Services}, users)
	lines := []views.Writers{{Kind: w.OfConfigs, Users: configs}, {Kind: w.OfServices, Users: services}}
	if slices.Equal(configs, services) {
		lines = []views.Writers{{Users: configs}}
	}
	for i, line := range lines {
		if more := len(line.Users) - maxWriters; more > 1 {
			lines[i].Users = append(line.Users[:maxWriters], components.Tab{Text: i18n.Fill(v.Words.Parts.MoreKeys, v.Count(more)), Href: page.PathUsers})
		}
	}
	return slices.DeleteFunc(lines, func(line views.Writers) bool { return len(line.Users) == 0 })
}

func (v *view) writersOf(r auth.Resource, users []user) (list []components.Tab) {
	for _, u := range users {
		if u.only != nil && !u.only[r.Namespace] {
			continue
		}
		writesAll := u.writesAll(r)
		if !writesAll && !u.writesSome(r) {
			continue
		}
		if !writesAll {
			u.link.Text = i18n.Fill(views.TextsIn(v.Words).Partly, u.link.Text)
		}
		list = append(list, u.link)
	}
	return list
}
