package users

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// kindCustom stands for a pattern that is typed as a whole in the form for a new permission.
const kindCustom auth.Kind = "custom"

// directoryNotice returns a warning if the LDAP directory can't be used, otherwise "".
func (v *view) directoryNotice() string {
	err := v.admin.Directory.Problem()
	if err == nil {
		return ""
	}
	return i18n.Fill(views.TextsIn(v.Words).DirectoryProblem, textview.Short(err.Error()))
}

// authNotice returns a warning if authentication is off, because permissions then don't restrict
// applications. Otherwise it returns "".
func (v *view) authNotice() string {
	if v.Settings.Auth {
		return ""
	}
	return views.TextsIn(v.Words).AuthOff
}

// readResource reads a resource and an action from the request.
func (v *view) readResource() (on auth.Resource, action string) {
	part := func(name string) string { return strings.TrimSpace(v.Value(name)) }
	on = auth.Resource{Namespace: part("ns"), Group: part("group"), Kind: auth.Kind(part("kind")), Name: part("name")}
	switch on.Kind {
	case auth.Locks:
		on = auth.OfLock(on.Name)
	case auth.AI:
		on = auth.OfAI(on.Namespace, on.Name)
	}
	return on, part("action")
}

// readPermissions reads the permissions from the form. If the form has a resource name but no kind, it returns two
// permissions: one for configurations and one for services.
func (v *view) readPermissions(role string) (list []auth.Permission) {
	on, action := v.readResource()
	text := v.Ctx.FormValue("resource")
	if v.Ctx.FormValue("take") == "" { // permissions to be deleted must match exactly
		text = strings.TrimSpace(text)
	}
	if text != "" || on.Kind == kindCustom {
		return []auth.Permission{{Role: role, Resource: text, Action: action}}
	}
	kinds := []auth.Kind{on.Kind}
	if on.Kind == "" && on.Name != "" {
		kinds = []auth.Kind{auth.Configs, auth.Services}
	}
	for _, on.Kind = range kinds {
		list = append(list, auth.Permission{Role: role, Resource: on.String(), Action: action})
	}
	return list
}

// hasUnusedGroup reports whether the form for a new permission has a group that its kind of resources can't have. Dropping the group
// would grant more than was entered.
func (v *view) hasUnusedGroup() bool {
	on, _ := v.readResource()
	group := strings.TrimSpace(v.Value("group"))
	return v.IsWrite() && v.Ctx.FormValue("resource") == "" && group != "" && group != "*" && group != on.Group
}

// permitForm returns the form for a new permission, filled with the submitted values and the given error, "" for none. It is open after an
// error, and if the address names a permission.
func (v *view) permitForm(wrong string) *views.PermissionForm {
	w, levels := views.TextsIn(v.Words), views.AccessTextsIn(v.Words)
	f := &views.PermissionForm{IsOpen: wrong != "" || v.Ctx.Query("action") != ""}
	on, action, pattern := auth.Resource{Namespace: resource.DefaultNamespace, Kind: auth.Configs}, "", ""
	if f.IsOpen { // otherwise, selecting all namespaces must be an explicit choice
		on, action = v.readResource()
		pattern = v.Ctx.FormValue("resource")
	}
	var actions []components.Option
	for _, level := range []string{auth.View, auth.Read, auth.ViewWrite, auth.ReadWrite, auth.Write} {
		actions = append(actions, components.Option{Value: level, Text: levelName(levels, level)})
	}
	f.Actions = page.Select(action, append(actions, components.Option{Value: auth.Emergency, Text: w.Emergency})...)
	f.Namespaces = v.NamespaceOptions(on.Namespace)
	f.Kinds = page.Select(string(on.Kind), kindOptions(w, auth.Configs, auth.Services, auth.Locks, auth.AI, "", kindCustom)...)
	f.Group = components.Field{Name: "group", Label: w.Group, Value: on.Group, Placeholder: w.All, Autocomplete: "off"}
	f.Name = components.Field{Name: "name", Label: w.Name, Value: on.Name, Placeholder: w.All, Hint: w.NameHint, Autocomplete: "off"}
	f.Resource = components.Field{Name: "resource", Label: w.Text, Value: pattern, Hint: w.TextHint, Autocomplete: "off"}
	f.Resource.Placeholder = "*:*:*" // the styles need one to see whether the field is empty
	switch {
	case pattern != "" || on.Kind == kindCustom:
		f.Resource.Error = wrong
	case v.hasUnusedGroup():
		f.Group.Value, f.Group.Error = v.Value("group"), wrong
	default:
		f.Name.Error = wrong
	}
	return f
}
