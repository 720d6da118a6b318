package users

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	pathRights = page.PathUsers + "/check"
	// In addition to the resource kinds, the permission check offers kindServer for server-wide pages and
	// kindAccounts for administrator-only pages.
	kindServer   auth.Kind = "server"
	kindAccounts auth.Kind = "accounts"
	// maxAnswers is the maximum number of permissions listed in the result of a permission check.
	maxAnswers = 100
)

// question asks who may do an action on a resource. phrase has both in words, such as "edit app.yml in Production".
type question struct {
	action, phrase string
	on             auth.Resource
}

// check shows whether a user has a permission. If no user is given, it lists the users who have it.
func (v *view) check() error {
	w, levels := views.TextsIn(v.Words), views.AccessTextsIn(v.Words)
	on, action := v.readResource()
	name := strings.TrimSpace(v.Ctx.Query("user"))
	kinds := append(kindOptions(w, auth.Configs, auth.Services, auth.Locks, auth.AI),
		components.Option{Value: string(kindServer), Text: w.ServerPages}, components.Option{Value: string(kindAccounts), Text: w.AccountPages})
	m := views.Check{
		Head: v.head(pathRights, w.Check), Lead: []components.State{{Text: w.CheckLead}},
		User: components.Field{
			Name: "user", Label: w.User, Value: name, Placeholder: w.AllUsers, Autocomplete: "off", Suggestions: suggestions(v.userNames()),
		},
		Actions: page.Select(action,
			components.Option{Value: auth.View, Text: levels.View}, components.Option{Value: auth.Read, Text: levels.Read},
			components.Option{Value: auth.Write, Text: levels.EditVerb}, components.Option{Value: auth.Emergency, Text: w.Emergency}),
		Kinds:      page.Select(string(on.Kind), kinds...),
		Namespaces: v.NamespaceOptions(on.Namespace),
		Group:      components.Field{Name: "group", Label: w.Group, Value: on.Group, Placeholder: w.All, Autocomplete: "off"},
		Name:       components.Field{Name: "name", Label: w.Name, Value: on.Name, Placeholder: w.All, Autocomplete: "off"},
	}
	m.Notice = v.authNotice()
	verb := map[string]string{auth.View: w.ToView, auth.Read: w.ToRead, auth.Write: w.ToEdit, auth.Emergency: w.ToSkipApproval}[action]
	q := question{action: action, on: on}
	switch u := v.admin.User(name); {
	case verb == "": // the form wasn't submitted yet
	case name == "":
		q.phrase = i18n.Fill(verb, v.subjectOf(on))
		v.answerForAll(&m, q)
	case u == nil:
		m.User.Error = w.Unknown
	default:
		q.phrase = i18n.Fill(verb, v.subjectOf(on))
		v.answerFor(&m, u, q)
	}
	return v.Render(views.CheckPage(m))
}

// subjectOf names a resource within a sentence.
func (v *view) subjectOf(on auth.Resource) string {
	w := views.TextsIn(v.Words)
	switch on.Kind {
	case kindServer:
		return w.TheServer
	case kindAccounts:
		return w.TheAccounts
	}
	all := map[auth.Kind]string{auth.Configs: w.AllConfigs, auth.Services: w.AllServices, auth.Locks: w.AllLocks, auth.AI: w.AllAI}
	subject := cmp.Or(on.Name, all[on.Kind], w.AllResources)
	if on.Group != "" && on.Kind != auth.AI {
		subject = i18n.Fill(w.OfGroup, subject, on.Group)
	} else if on.Name != "" && on.Kind != auth.AI && on.Kind != auth.Locks {
		subject = i18n.Fill(w.OfEveryGroup, subject)
	}
	switch {
	case on.Kind == auth.Locks:
		return subject
	case on.Namespace == "":
		return i18n.Fill(w.InEveryNamespace, subject)
	}
	return i18n.Fill(w.InNamespace, subject, v.namespaceLabel(on.Namespace))
}

// permits reports whether the user may perform an action in the console, and returns the permissions that
// allow it. The list is empty if the action needs no permission because authentication is off.
func (v *view) permits(u *auth.User, q question) (bool, []auth.Permission) {
	access, on := page.ConfigAccess, q.on
	switch on.Kind {
	case kindServer:
		access, on = page.AdminsWrite, auth.Resource{}
	case kindAccounts:
		access, on = page.Admins, auth.Resource{}
	}
	if !v.Permits(u, access, q.action, on) {
		return false, nil
	}
	if access == page.AdminsWrite && !u.HasRole(auth.RoleAdmin) {
		on = auth.All(auth.Configs)
	}
	return true, v.admin.GrantingPermissions(u, q.action, on)
}

// answerFor says whether one user may do something, and through which roles. If not, it links to where that can be granted.
func (v *view) answerFor(m *views.Check, u *auth.User, q question) {
	w := views.TextsIn(v.Words)
	allowed, why := v.permits(u, q)
	if !allowed {
		m.Lead = []components.State{{Kind: "good", Text: i18n.Fill(w.UserCannot, u.Name, q.phrase)}}
		v.explainDenial(m, u, q)
		return
	}
	var sources []string
	for _, p := range why {
		m.Grants = append(m.Grants, v.grantRow(u, p))
		source := p.Role
		if v.isGenerated(p.Role) {
			source = w.OwnSetting
		}
		if !slices.Contains(sources, source) {
			sources = append(sources, source)
		}
	}
	if len(sources) == 0 {
		m.Lead = []components.State{{Kind: "good", Text: i18n.Fill(w.UserCan, u.Name, q.phrase)}, {Text: w.AllowedWithoutAuth}}
		return
	}
	m.Lead = []components.State{{Kind: "good", Text: i18n.Fill(w.UserCanThrough, u.Name, q.phrase, strings.Join(sources, w.Separator))}}
}

func (v *view) explainDenial(m *views.Check, u *auth.User, q question) {
	w, on := views.TextsIn(v.Words), q.on
	switch {
	case u.Disabled():
		m.Lead = append(m.Lead, components.State{Text: w.Disabled})
		return
	case on.Kind == kindAccounts || on.Kind == kindServer && q.action != auth.View && q.action != auth.Read:
		m.Lead = append(m.Lead, components.State{Text: i18n.Fill(w.AdminsOnly, u.Name, auth.RoleAdmin)})
		return
	case on.Kind == kindServer:
		on = auth.Resource{}
	}
	m.EditUser = views.Link{Text: i18n.Fill(w.EditAccessOf, u.Name), Href: page.UserURL(u.Name)}
	missing := url.Values{"ns": {on.Namespace}, "group": {on.Group}, "kind": {string(on.Kind)}, "name": {on.Name}, "action": {q.action}}
	for _, r := range roleLinks(v.namedRoles(u.Roles)) {
		r.Href += "&" + missing.Encode()
		m.AddTo = append(m.AddTo, r)
	}
}

// answerForAll counts the users who may do something, and lists the permissions that allow it.
func (v *view) answerForAll(m *views.Check, q question) {
	w := views.TextsIn(v.Words)
	users, may, rows, withoutGrant := v.admin.Users(), 0, 0, false
	for _, u := range users {
		allowed, why := v.permits(u, q)
		if allowed {
			may++
			withoutGrant = withoutGrant || len(why) == 0
		}
		for _, p := range why {
			if rows++; rows <= maxAnswers {
				m.Grants = append(m.Grants, v.grantRow(u, p))
			}
		}
	}
	if rows > maxAnswers {
		m.More = i18n.Fill(v.Words.Parts.MoreKeys, v.Count(rows-maxAnswers))
	}
	m.Lead = []components.State{{Kind: "good", Text: i18n.Fill(w.UsersCan, v.Count(may), v.Count(len(users)), q.phrase)}}
	if withoutGrant {
		m.Lead = append(m.Lead, components.State{Text: w.AllowedWithoutAuth})
	}
}

// grantRow describes a permission of a user in the words of the access table.
func (v *view) grantRow(u *auth.User, p auth.Permission) views.Grant {
	g := views.Grant{User: userLink(u.Name), AccessPart: v.describe(p)}
	g.Level = v.actionsName(p.Action, g.HasNoSecrets)
	switch on, ok := p.On(); {
	case !ok || on.Kind == auth.Locks:
	case on.Namespace == "":
		g.Namespace = views.AccessTextsIn(v.Words).AllNamespaces
	default:
		g.Namespace = v.namespaceLabel(on.Namespace)
	}
	return g
}
