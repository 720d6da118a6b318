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

// accessTable builds the table of what one user or role may do.
type accessTable struct {
	*view
	w *views.AccessTexts
	// own maps namespace IDs to the actions that the table's selections have granted. The ID "" stands for all namespaces.
	own map[string]string
	// teamRoles has those roles behind `own` that an administrator has named, by namespace ID.
	teamRoles map[string][]auth.NamespaceRole
	// permissions are all that apply, and `all` is their set. rest is the set without those behind `own`.
	permissions []auth.Permission
	all, rest   auth.PermissionSet
	// removable has the permissions that still need a row with Remove. It is nil in the table of a user.
	removable map[auth.Permission]bool
	// membersVersion is the value of membersField in the table of a role.
	membersVersion string
}

// selectedIn returns the namespace whose selection can stand for a permission. A pattern of namespaces has no selection.
func selectedIn(p auth.Permission) (id string, ok bool) {
	id, isWhole := p.WholeNamespace()
	return id, isWhole && (id == "" || isNamespaceID(id))
}

// newTable returns a table of these permissions. Those that isOwn accepts are the settings of their namespace's selection.
func (v *view) newTable(permissions []auth.Permission, isOwn func(auth.Permission) bool) *accessTable {
	t := &accessTable{view: v, w: views.AccessTextsIn(v.Words), own: make(map[string]string), permissions: permissions}
	var rest []auth.Permission
	for _, p := range permissions {
		if id, ok := selectedIn(p); ok && isOwn(p) {
			t.own[id] = auth.AddActions(t.own[id], p.Action)
		} else {
			rest = append(rest, p)
		}
	}
	t.all, t.rest = auth.NewPermissionSet(permissions), auth.NewPermissionSet(rest)
	return t
}

// accessOf returns the table for an existing user.
func (v *view) accessOf(u *auth.User) views.Access {
	ownRoles, teamRoles := make(map[string]bool), make(map[string][]auth.NamespaceRole)
	for _, r := range v.admin.NamespaceRoles(u) {
		ownRoles[r.Role] = true
		if !v.isGenerated(r.Role) {
			teamRoles[r.Namespace] = append(teamRoles[r.Namespace], r)
		}
	}
	t := v.newTable(v.admin.PermissionsOf(u), func(p auth.Permission) bool { return ownRoles[p.Role] })
	t.teamRoles = teamRoles
	m := t.build()
	m.ReadsAll = v.admin.ReadsAll(u)
	return m
}

// accessOfNew returns the table for a user who will get these roles and selections.
func (v *view) accessOfNew(roles []string, own map[string]string) views.Access {
	u := &auth.User{Roles: slices.Sorted(slices.Values(roles))}
	t := v.newTable(v.admin.PermissionsOf(u), func(auth.Permission) bool { return false })
	t.own = own
	m := t.build()
	m.ReadsAll = !v.Settings.Auth
	return m
}

// accessOfRole returns the table for a role. Each of its permissions is either the setting of a selection, or has a row with Remove.
func (v *view) accessOfRole(role, membersVersion string) views.Access {
	t := v.newTable(v.admin.PermissionsOf(withRole(role)), func(auth.Permission) bool { return true })
	t.removable, t.membersVersion = make(map[auth.Permission]bool), membersVersion
	for _, p := range t.permissions {
		_, isSelected := selectedIn(p)
		t.removable[p] = !isSelected
	}
	return t.build()
}

func (t *accessTable) build() views.Access {
	m := views.Access{Texts: t.w, All: t.row("", t.w.AllNamespaces), Names: t.levelNames(), Shown: encodeShown(t.own)}
	m.IsOfRole = t.removable != nil
	listed := map[string]bool{"": true}
	for _, n := range t.FindNamespaces("") {
		if !listed[n.ID] {
			listed[n.ID] = true
			r := t.row(n.ID, t.namespaceLabel(n.ID))
			r.Protected = t.IsProtected(n.ID)
			m.Rows = append(m.Rows, r)
		}
	}
	for _, p := range t.permissions {
		on, ok := p.On()
		isInOne := ok && on.Kind != auth.Locks && isNamespaceID(on.Namespace)
		if isInOne && !listed[on.Namespace] {
			listed[on.Namespace] = true
			r := t.row(on.Namespace, on.Namespace)
			r.IsMissing, r.Protected = true, t.IsProtected(on.Namespace)
			m.Rows = append(m.Rows, r)
		}
		isInAll := ok && on.Kind != auth.Locks && on.Namespace == ""
		if !isInOne && !isInAll || t.removable[p] {
			m.Others = append(m.Others, t.other(p))
		}
	}
	slices.SortStableFunc(m.Rows, productionFirst)
	return m
}

// namespaceLabel returns a name that tells a namespace from all others, or the ID if the namespace doesn't exist.
func (v *view) namespaceLabel(id string) string {
	if v.labels == nil {
		v.labels = v.NamespaceLabels()
	}
	return cmp.Or(v.labels[id], id)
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
		Field: fieldOf(id), Name: name, ID: id,
		Own: t.own[id], OfRoles: t.rest.Actions(whole),
	}
	ofTeams := ""
	for _, team := range t.teamRoles[id] {
		r.OwnRoles = append(r.OwnRoles, views.OwnRole{Link: roleLink(team.Role), Actions: team.Action})
		ofTeams = auth.AddActions(ofTeams, team.Action)
	}
	all := ""
	if id != "" {
		all = t.own[""]
	}
	effective := auth.AddActions(t.all.Actions(whole), all, r.Own) // a new user has no roles for its selections yet
	r.Level, r.SkipsApproval = levelOf(effective), strings.Contains(effective, auth.Emergency)
	r.FromAll = all != ""
	r.FromOwn = r.Own != ofTeams && effective != all
	r.FromRoles = effective != auth.AddActions(all, r.Own)
	for _, p := range t.rest.In(id) {
		t.addGrant(&r, p, effective)
	}
	least := levelOf(auth.AddActions(all, r.OfRoles))
	r.Choices = t.choices(&r, least)
	if t.removable != nil {
		t.addSettingRemovals(&r, least)
	}
	return r
}

// addSettingRemovals adds the ways to remove what a role's selection can't: a level that other grants cover, and auth.Emergency.
func (t *accessTable) addSettingRemovals(r *views.AccessRow, least string) {
	level, emergency := levelOf(r.Own), ""
	removal := func(kept string) *views.Removal {
		shown := encodeShown(map[string]string{r.ID: r.Own})
		return &views.Removal{Action: pathRoleAccess, Fields: []string{shownField, shown, membersField, t.membersVersion, r.Field, kept}}
	}
	if level != r.Own {
		emergency = auth.Emergency
		r.RemoveSkip = removal(level)
	}
	if level != "" && auth.AddActions(level, least) == least {
		r.CoveredLevel, r.RemoveCovered = i18n.Fill(t.w.AlsoSet, levelName(t.w, level)), removal(emergency)
	}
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
	on, ok := p.On()
	if r.ID == "" && (!ok || on.Namespace != "") { // the rows of its namespaces show it
		return
	}
	if t.removable[p] && ok && on.Namespace == r.ID {
		r.Parts = append(r.Parts, t.removablePart(p))
		return
	}
	part := t.describe(p)
	part.Actions = t.rest.ActionsThrough(p, r.ID)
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

// describe names the resources of a permission within their namespace, and its role.
func (v *view) describe(p auth.Permission) views.AccessPart {
	texts := views.TextsIn(v.Words)
	m := views.AccessPart{Subject: texts.CustomPattern, Pattern: p.Resource, Role: roleLink(p.Role), IsOwn: v.isGenerated(p.Role)}
	on, ok := p.On()
	if ok {
		m.Subject, m.Pattern = kindName(texts, on.Kind), on.Name
		m.HasNoSecrets = on.Kind == auth.Services || on.Kind == auth.Locks
	}
	if on.Group != "" {
		m.Subject = i18n.Fill(views.AccessTextsIn(v.Words).InGroup, m.Subject, on.Group)
	}
	return m
}

// removablePart returns the one row of a role's permission that has Remove. It shows the actions that would be removed.
func (t *accessTable) removablePart(p auth.Permission) views.AccessPart {
	t.removable[p] = false
	m := t.describe(p)
	m.Level = t.actionsName(p.Action, m.HasNoSecrets)
	m.Remove = &views.Removal{Action: pathPermit, Fields: []string{"resource", p.Resource, "action", p.Action, "take", "true"}}
	return m
}

// other returns the row of a grant that belongs to no single namespace.
func (t *accessTable) other(p auth.Permission) (m views.AccessPart) {
	if t.removable[p] {
		m = t.removablePart(p)
	} else {
		m = t.describe(p)
		m.Level = t.actionsName(t.all.ActionsThrough(p, ""), m.HasNoSecrets)
	}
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
