package ops

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// CreateUser creates a user with its roles and permissions, all or nothing. Permissions may name a namespace by its name.
func (a *Administration) CreateUser(ctx context.Context, name, password string, g auth.Grants) (err error) {
	if g.Permissions, err = a.resolvePermissions(ctx, g.Permissions, nil); err != nil {
		return err
	}
	return a.d.Users.Accounts.AddUserWith(ctx, a.By, name, password, g)
}

// Grant changes the roles and permissions of a user, all or none; see auth.Accounts.Grant. Permissions may name a namespace by its name.
func (a *Administration) Grant(ctx context.Context, user string, g auth.Grants) (_ []auth.Replacement, err error) {
	var stored []auth.Permission
	if u := a.User(user); u != nil {
		stored = a.PermissionsOf(u)
	}
	if g.Permissions, err = a.resolvePermissions(ctx, g.Permissions, stored); err != nil {
		return nil, err
	}
	replaced, err := a.d.Users.Accounts.Grant(ctx, a.By, user, g)
	if err == nil && a.caller.from.Via != journal.ByConsole { // the console says it in the user's language
		for _, r := range replaced {
			for _, role := range r.Left {
				a.caller.warn("%s is no longer a member of the role %s, which allows more on %s", user, role, r.Resource)
			}
		}
	}
	return replaced, err
}

// AddPermissions adds permissions to their roles, and returns them as they are stored. Unlike Permit, it accepts the name of a namespace.
func (a *Administration) AddPermissions(ctx context.Context, list []auth.Permission) ([]auth.Permission, error) {
	list, err := a.resolvePermissions(ctx, list, nil)
	if err != nil {
		return nil, err
	}
	_, err = a.Permit(ctx, a.By, false, list...)
	return list, err
}

// resolvePermissions returns the permissions with the names of namespaces replaced by IDs. A revocation of a resource that is spelled
// exactly as in `stored` stays as it is, because Nacos' APIs store names without resolving them.
func (a *Administration) resolvePermissions(ctx context.Context, list, stored []auth.Permission) (_ []auth.Permission, err error) {
	list = slices.Clone(list)
	names := scopeResolver{d: a.d, caller: a.caller, subject: "permission"}
	for i, p := range list {
		text, rest, hasNamespace := strings.Cut(p.Resource, ":")
		isSame := func(other auth.Permission) bool { return other.Resource == p.Resource }
		if !hasNamespace || text == "" || p.Action == "" && slices.ContainsFunc(stored, isSame) {
			continue
		}
		if text, err = names.resolve(ctx, text); err != nil {
			return nil, err
		}
		list[i].Resource = text + ":" + rest
	}
	return list, nil
}

// scopeResolver looks up the namespaces that the permissions or the API token of one request name.
type scopeResolver struct {
	d      *Deps
	caller Caller
	// subject is what applies to the namespaces, for warnings.
	subject     string
	hasCaughtUp bool
}

// resolve returns the ID for an ID or a name. Patterns stay as they are. So does an unknown ID, with a warning, because its namespace
// may be created later.
func (r *scopeResolver) resolve(ctx context.Context, text string) (string, error) {
	if strings.Contains(text, "*") {
		return text, nil
	}
	if text = strings.TrimSpace(text); text == "" {
		return resource.DefaultNamespace, nil
	}
	if !r.hasCaughtUp && !r.d.Namespaces.Created(text) { // another node may just have created it
		if err := r.d.Strong(ctx); err != nil {
			return "", err
		}
		r.hasCaughtUp = true
	}
	m, err := Namespaces{r.d}.Resolve(r.caller, text)
	switch {
	case err != nil:
		return "", err
	case m.Unknown && resource.CheckNamespace(text) != nil:
		return "", fault.New(fault.Invalid, "%s", m.Problem()).WithCode(m.Code())
	case m.Unknown:
		r.caller.warn("%s", m.Problem())
		r.caller.warn("the %s will apply to it once it exists", r.subject)
	case m.Shadowed != "":
		r.caller.warn("%s", m.Problem())
	}
	return m.ID, nil
}
