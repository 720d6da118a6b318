package users

import (
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/login"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

const (
	// generatedParam is the query parameter that makes a page list generated roles, too.
	generatedParam = "generated"
	// maxInRow is the maximum number of roles or members in a row of a list.
	maxInRow = 5
)

// showUsers shows the users that match the filter, below a sentence about all users.
func (v *view) showUsers() error {
	w, s, filter := views.TextsIn(v.Words), v.newSummarizer(), v.Ctx.Query("q")
	m := views.List{
		Head: v.head(page.PathUsers, w.Title), Filter: filter, HasProduction: len(s.production) > 0, TwoFactor: v.twoFactorPolicy(),
		Empty: components.Empty{Icon: "search", Title: w.NoneFound, Text: filter, Href: page.PathUsers, Action: w.ShowAll},
	}
	m.Notice = strings.TrimSpace(v.directoryNotice() + " " + v.authNotice())
	all, sets := v.admin.Users(), make(map[string]auth.PermissionSet)
	counted, unprotected := 0, 0
	for _, u := range all {
		if sets[u.Name] = v.permissionsOf(u); m.HasProduction && !s.editsProduction(sets[u.Name]) {
			continue
		}
		if counted++; !usesProvider(u) && !v.admin.TwoFactor.Enabled(u.Name) {
			unprotected++
		}
	}
	m.Lead = v.usersSentence(m.HasProduction, counted, unprotected, len(all))
	found := slices.DeleteFunc(all, func(u *auth.User) bool { return !v.matches(u, strings.TrimSpace(filter)) })
	pageNo := paging.Number(v.Ctx, "page")
	m.Pager = paging.ShortLinks(v.Request, page.PathUsers, url.Values{"q": {filter}}, pageNo, len(found))
	for _, u := range paging.Rows(found, pageNo) {
		r := views.Row{Link: userLink(u.Name), IsSelf: u.Name == v.User.Name, Summary: s.summary(u, sets[u.Name], v.admin.ReadsAll(u))}
		r.Roles = v.firstLinks(v.namedRoles(u.Roles), roleLink, r.Href+"&roles=1")
		r.Sessions, r.LastSeen = v.sessions(u.Name)
		r.TwoFactor, r.HasTwoFactor = v.twoFactorState(u)
		m.Rows = append(m.Rows, r)
	}
	return v.Render(views.ListPage(m))
}

// usersSentence says how many users can edit configurations in production, or without production how many exist, and how many of
// them lack a second factor.
func (v *view) usersSentence(hasProduction bool, counted, unprotected, total int) []components.State {
	w := views.TextsIn(v.Words)
	lead := i18n.Fill(w.UserCount, v.Count(total))
	if hasProduction {
		lead = v.inConsole(i18n.Fill(w.UsersEditProduction, v.Count(counted), v.Count(total)))
	}
	if unprotected == 0 {
		return []components.State{{Kind: "good", Text: i18n.Fill(views.AccessTextsIn(v.Words).End, lead)}}
	}
	return []components.State{{Kind: "good", Text: i18n.Fill(w.Comma, lead)}, {Text: i18n.Fill(w.WithoutTwoFactor, v.Count(unprotected))}}
}

// inConsole limits a statement about who can edit to the console, if the APIs let anyone edit.
func (v *view) inConsole(text string) string {
	if v.Settings.Auth {
		return text
	}
	return i18n.Fill(views.TextsIn(v.Words).InConsole, text)
}

// usesProvider reports whether a user signs in through single sign-on, whose provider decides about a second factor.
func usesProvider(u *auth.User) bool { return u.Foreign() && !u.InDirectory() }

func (v *view) twoFactorState(u *auth.User) (text string, isOn bool) {
	switch w := login.AccountTextsIn(v.Words); {
	case usesProvider(u):
		return views.TextsIn(v.Words).ByProvider, false
	case v.admin.TwoFactor.Enabled(u.Name):
		return w.On, true
	default:
		return w.Off, false
	}
}

// matches reports whether a user's name or a listed role contains the text, or the user has a role of exactly that name.
func (v *view) matches(u *auth.User, text string) bool {
	shown := u.Name + " " + strings.Join(v.namedRoles(u.Roles), " ")
	return strings.Contains(strings.ToLower(shown), strings.ToLower(text)) || slices.Contains(u.Roles, text)
}

// isGenerated reports whether Nacre has created a role to store the setting of single users.
func (v *view) isGenerated(role string) bool {
	if v.generated == nil {
		v.generated = v.admin.GeneratedRoles()
	}
	return v.generated[role]
}

// namedRoles returns the roles that weren't generated.
func (v *view) namedRoles(roles []string) []string {
	return slices.DeleteFunc(slices.Clone(roles), v.isGenerated)
}

// listedRoles returns the roles that the page at an address lists, and the link that shows or hides the generated ones. The link is empty
// if there are none.
func (v *view) listedRoles(roles []string, address string) (listed []string, toggle views.Link) {
	w, named := views.TextsIn(v.Words), v.namedRoles(roles)
	switch {
	case len(named) == len(roles):
		return roles, toggle
	case v.Ctx.Query(generatedParam) != "":
		return roles, views.Link{Text: w.HideGenerated, Href: address}
	}
	return named, views.Link{Text: w.ShowGenerated, Href: page.AddQuery(address, generatedParam+"=1")}
}

// firstLinks returns the links that fit into a row. If names are left out, the last link counts them and leads to `all`.
func (v *view) firstLinks(names []string, link func(string) views.Link, all string) (list []views.Link) {
	for _, name := range names[:min(len(names), maxInRow)] {
		list = append(list, link(name))
	}
	if more := len(names) - maxInRow; more > 0 {
		list = append(list, views.Link{Text: i18n.Fill(v.Words.Parts.MoreKeys, v.Count(more)), Href: all})
	}
	return list
}

// showRoles shows the roles. name and user have the values and errors of the form for a new one.
func (v *view) showRoles(name, user components.Field) error {
	w, s := views.TextsIn(v.Words), v.newSummarizer()
	m := views.Roles{Head: v.head(pathRoles, w.Roles), Name: name, User: user, HasProduction: len(s.production) > 0}
	m.Notice = v.authNotice()
	m.Name.Name, m.Name.Label, m.Name.Required, m.Name.Autocomplete = "role", w.Name, true, "off"
	m.User.Name, m.User.Label, m.User.Required, m.User.Autocomplete = "user", w.FirstMember, true, "off"
	m.User.Hint, m.User.Suggestions = w.FirstMemberHint, suggestions(v.userNames())
	all, holders := v.admin.Roles(), v.holders()
	m.Lead = s.rolesSentence(v.namedRoles(all))
	all, m.Generated = v.listedRoles(all, pathRoles)
	pageNo, kept := paging.Number(v.Ctx, "page"), url.Values{}
	if shown := v.Ctx.Query(generatedParam); shown != "" {
		kept.Set(generatedParam, shown)
	}
	m.Pager = paging.ShortLinks(v.Request, pathRoles, kept, pageNo, len(all))
	for _, role := range paging.Rows(all, pageNo) {
		u := withRole(role)
		r := views.RoleRow{Link: roleLink(role), IsGenerated: v.isGenerated(role), Summary: s.summary(u, v.permissionsOf(u), false)}
		r.Members = v.firstLinks(holders[role], userLink, r.Href)
		m.Rows = append(m.Rows, r)
	}
	return v.Render(views.RolesPage(m))
}

func (s *summarizer) rolesSentence(roles []string) []components.State {
	w := views.TextsIn(s.Words)
	lead := i18n.Fill(w.RoleCount, s.Count(len(roles)))
	if len(s.production) > 0 {
		editors := 0
		for _, role := range roles {
			if s.editsProduction(s.permissionsOf(withRole(role))) {
				editors++
			}
		}
		lead = s.inConsole(i18n.Fill(w.RolesEditProduction, s.Count(editors), s.Count(len(roles))))
	}
	return []components.State{{Kind: "good", Text: i18n.Fill(s.w.End, lead)}}
}
