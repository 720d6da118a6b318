package users

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/users"
)

// accessTable builds the table of what one user may do.
type accessTable struct {
	*view
	w    *views.AccessTexts
	user *auth.User
	// own maps namespace IDs to the actions that the table's selections have granted. The ID "" stands for all namespaces.
	own map[string]string
	// teamRoles has those roles behind `own` that an administrator has named, by namespace ID.
	teamRoles map[string][]string
	// rest is the user without the roles behind `own`, and permissions are those of its roles.
	rest        *auth.User
	permissions []auth.Permission
}

// accessOf returns the table for an existing user.
func (v *view) accessOf(u *auth.User) views.Access {
	ownRoles, teamRoles := make(map[string]bool), make(map[string][]string)
	for _, r := range v.admin.NamespaceRoles(u) {
		ownRoles[r.Role] = r.Namespace == "" || isNamespaceID(r.Namespace) // a pattern has no selection
		if !r.IsGenerated {
			teamRoles[r.Namespace] = append(teamRoles[r.Namespace], r.Role)
		}
	}
	rest := *u
	rest.Roles = slices.DeleteFunc(slices.Clone(u.Roles), func(role string) bool { return ownRoles[role] })
	t := accessTable{view: v, user: u, own: v.ownAccess(u), teamRoles: teamRoles, rest: &rest}
	m := t.build()
	m.Shown = encodeShown(t.own)
	m.ReadsAll = v.admin.ReadsAll(u)
	return m
}

// accessOfNew returns the table for a user who will get these roles and selections.
func (v *view) accessOfNew(roles []string, own map[string]string) views.Access {
	u := &auth.User{Roles: slices.Sorted(slices.Values(roles))}
	t := accessTable{view: v, user: u, own: own, rest: u}
	m := t.build()
	m.ReadsAll = !v.Settings.Auth
	return m
}

func (t *accessTable) build() views.Access {
	t.w = views.AccessTextsIn(t.Words)
	t.permissions = t.admin.PermissionsOf(t.rest)
	m := views.Access{Texts: t.w, All: t.row("", t.w.AllNamespaces), Names: t.levelNames()}
	listed := map[string]bool{"": true}
	add := func(id string) {
		if !listed[id] {
			listed[id] = true
			m.Rows = append(m.Rows, t.row(id, t.NamespaceName(id)))
		}
	}
	for _, n := range t.FindNamespaces("") {
		add(n.ID)
	}
	for _, p := range t.admin.PermissionsOf(t.user) {
		on, ok := p.On()
		if ok && on.Kind != auth.Locks && isNamespaceID(on.Namespace) { // applications can use a namespace that was never created
			add(on.Namespace)
		} else if !ok || on.Kind == auth.Locks || on.Namespace != "" {
			m.Others = append(m.Others, t.other(p))
		}
	}
	slices.SortStableFunc(m.Rows, productionFirst)
	return m
}

func productionFirst(a, b views.AccessRow) int {
	switch {
	case a.Protected == b.Protected:
		return 0
	case a.Protected:
		return -1
	}
	return 1
}

// row returns the row of a namespace, or of all namespaces for the ID "".
func (t *accessTable) row(id, name string) views.AccessRow {
	whole := auth.InNamespace(id)
	r := views.AccessRow{
		Field: fieldOf(id), Name: name, ID: id, Protected: id != "" && t.IsProtected(id),
		Own: t.own[id], OwnRoles: roleLinks(t.teamRoles[id]), OfRoles: t.admin.EffectiveActions(t.rest, whole),
	}
	all := ""
	if id != "" {
		all = t.own[""]
	}
	effective := auth.AddActions(t.admin.EffectiveActions(t.user, whole), all, r.Own) // a new user has no roles for its selections yet
	r.Level, r.SkipsApproval = levelOf(effective), strings.Contains(effective, auth.Emergency)
	r.FromAll = all != ""
	r.FromOwn = r.Own != "" && effective != all
	r.FromRoles = effective != auth.AddActions(all, r.Own)
	for _, p := range t.permissions {
		t.addGrant(&r, p, effective)
	}
	r.Choices = t.choices(&r, levelOf(auth.AddActions(all, r.OfRoles)))
	return r
}

// addGrant adds a permission of a role to a row whose effective actions are given: as a source if it covers the whole
// namespace, and as a part if it covers less.
func (t *accessTable) addGrant(r *views.AccessRow, p auth.Permission, effective string) {
	some, all := p.Covers(r.ID)
	if all && !slices.Contains(r.Roles, roleLink(p.Role)) {
		r.Roles = append(r.Roles, roleLink(p.Role))
	}
	if all || !some {
		return
	}
	if on, ok := p.On(); r.ID == "" && (!ok || on.Namespace != "") { // the rows of its namespaces show it
		return
	}
	part := t.part(p, r.ID)
	part.Level = t.actionsName(auth.AddActions(effective, part.Actions), part.HasNoSecrets)
	part.Covered = part.Level == t.actionsName(effective, part.HasNoSecrets)
	r.Parts = append(r.Parts, part)
}

// choices returns the levels of a row. Those that lack an action of `least` are disabled.
func (t *accessTable) choices(r *views.AccessRow, least string) (list []views.AccessChoice) {
	levels := []string{"", auth.View, auth.Read, auth.ViewWrite, auth.ReadWrite}
	if slices.Contains([]string{levelOf(t.own[""]), levelOf(r.Own), levelOf(r.OfRoles)}, auth.Write) {
		levels = append(levels, auth.Write)
	}
	for _, level := range levels {
		list = append(list, views.AccessChoice{
			Value: level, Text: levelName(t.w, level), Selected: level == r.Level, Disabled: auth.AddActions(level, least) != level,
		})
	}
	if r.SkipsApproval || slices.ContainsFunc(r.Parts, func(p views.AccessPart) bool { return !p.Covered }) {
		list[0].Text = t.w.Partial
	}
	return list
}

// part returns the row of a grant within a namespace. The namespace "" stands for those that the grant names.
func (t *accessTable) part(p auth.Permission, namespace string) views.AccessPart {
	texts := views.TextsIn(t.Words)
	m := views.AccessPart{Subject: texts.CustomPattern, Pattern: p.Resource, Role: roleLink(p.Role)}
	m.Actions = t.admin.ActionsThrough(t.rest, p, namespace)
	on, ok := p.On()
	if ok {
		m.Subject, m.Pattern = kindName(texts, on.Kind), on.Name
		m.HasNoSecrets = on.Kind == auth.Services || on.Kind == auth.Locks
	}
	if on.Group != "" {
		m.Subject = i18n.Fill(t.w.InGroup, m.Subject, on.Group)
	}
	return m
}

// other returns the row of a grant that belongs to no single namespace.
func (t *accessTable) other(p auth.Permission) views.AccessPart {
	m := t.part(p, "")
	m.Level = t.actionsName(t.admin.ActionsThrough(t.user, p, ""), m.HasNoSecrets)
	if on, _ := p.On(); on.Namespace != "" {
		m.Subject = i18n.Fill(t.w.InNamespace, m.Subject, on.Namespace)
	}
	return m
}

// levelNames returns the names of all sets of actions as JSON: for configurations, and for resources without secrets.
func (t *accessTable) levelNames() string {
	names := map[string]map[string]string{"configs": {"partial": t.w.Partial}, "others": {}}
	for _, level := range []string{"", auth.View, auth.Read, auth.Write, auth.ViewWrite, auth.ReadWrite} {
		for _, actions := range []string{level, level + auth.Emergency} {
			names["configs"][actions] = t.actionsName(actions, false)
			names["others"][actions] = t.actionsName(actions, true)
		}
	}
	text, _ := json.Marshal(names) // maps of strings can always be encoded
	return string(text)
}

// accessSummary lists the first resources of a user's permissions, each with all that the user may do there.
func (v *view) accessSummary(u *auth.User) string {
	w, texts := views.AccessTextsIn(v.Words), views.TextsIn(v.Words)
	if u.HasRole(auth.RoleAdmin) {
		return texts.Everything
	}
	var places []string
	granting := make(map[string][]auth.Permission)
	for _, p := range v.admin.PermissionsOf(u) {
		place := v.placeOf(p)
		if granting[place] == nil {
			places = append(places, place)
		}
		granting[place] = append(granting[place], p)
	}
	if i := slices.Index(places, w.AllNamespaces); i > 0 {
		places = slices.Insert(slices.Delete(places, i, i+1), 0, w.AllNamespaces)
	}
	var parts []string
	for _, place := range places[:min(len(places), maxSummary)] {
		actions := ""
		for _, p := range granting[place] {
			actions = auth.AddActions(actions, v.admin.ActionsThrough(u, p, ""))
		}
		parts = append(parts, i18n.Fill(w.Pair, place, v.actionsName(actions, false)))
	}
	if more := len(places) - maxSummary; more > 0 {
		parts = append(parts, i18n.Fill(v.Words.Parts.MoreKeys, v.Count(more)))
	}
	if v.admin.ReadsAll(u) {
		parts = append(parts, w.ReadsAll)
	}
	return cmp.Or(strings.Join(parts, " · "), w.None)
}

// placeOf names the namespace of a permission, and says if it covers only a part.
func (v *view) placeOf(p auth.Permission) string {
	texts := views.TextsIn(v.Words)
	on, ok := p.On()
	name := views.AccessTextsIn(v.Words).AllNamespaces
	switch {
	case !ok:
		return p.Resource
	case on.Kind == auth.Locks:
		return texts.Locks
	case on.Namespace != "":
		name = v.NamespaceName(on.Namespace)
	}
	if on != auth.InNamespace(on.Namespace) {
		return i18n.Fill(texts.PartOf, name)
	}
	return name
}
