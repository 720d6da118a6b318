package nacre

import (
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// usersAPI are the operations on users and their permissions.
type usersAPI struct{ *api }

func permissionsByRole(admin *ops.Administration) map[string][]apitypes.Permission {
	byRole := make(map[string][]apitypes.Permission)
	for _, p := range admin.Permissions() {
		byRole[p.Role] = append(byRole[p.Role], apitypes.Permission{Resource: p.Resource, Action: p.Action})
	}
	return byRole
}

// effectiveOf returns each resource of a user's permissions once, with all actions that the user has on it.
func effectiveOf(admin *ops.Administration, u *auth.User) []apitypes.Permission {
	permissions := admin.PermissionsOf(u)
	set := auth.NewPermissionSet(permissions)
	list := make([]apitypes.Permission, 0, len(permissions))
	at := make(map[string]int, len(permissions))
	for _, p := range permissions {
		if _, isListed := at[p.Resource]; !isListed {
			at[p.Resource] = len(list)
			list = append(list, apitypes.Permission{Resource: p.Resource})
		}
		entry := &list[at[p.Resource]]
		entry.Action = auth.AddActions(entry.Action, set.ActionsThrough(p, ""))
	}
	return list
}

func userOf(admin *ops.Administration, u *auth.User, byRole map[string][]apitypes.Permission) apitypes.User {
	out := apitypes.User{Name: u.Name, Login: "password", Roles: append([]string{}, u.Roles...), Permissions: []apitypes.Permission{}}
	out.Effective = effectiveOf(admin, u)
	out.ReadsAll = admin.ReadsAll(u)
	switch {
	case u.InDirectory():
		out.Login = "ldap"
	case u.Foreign():
		out.Login = "sso"
	}
	for _, role := range u.Roles {
		out.Permissions = append(out.Permissions, byRole[role]...)
	}
	return out
}

func grantsOf(ch apitypes.UserChange) auth.Grants {
	g := auth.Grants{AddRoles: ch.AddRoles, RemoveRoles: ch.RemoveRoles}
	for _, p := range ch.Permissions {
		g.Permissions = append(g.Permissions, auth.Permission{Resource: p.Resource, Action: p.Action})
	}
	return g
}

func (a usersAPI) listUsers(c *fiber.Ctx, _ *readIn) (*apitypes.UserList, error) {
	admin, err := a.Ops.Accounts.Manage(a.Caller(c))
	if err != nil {
		return nil, err
	}
	out, byRole := &apitypes.UserList{}, permissionsByRole(admin)
	for _, u := range admin.Users() {
		out.Users = append(out.Users, userOf(admin, u, byRole))
	}
	return out, nil
}

// manage returns the accounts for a change. A script's previous command may have gone to another node.
func (a usersAPI) manage(c *fiber.Ctx) (*ops.Administration, error) {
	if a.Strong != nil {
		if err := a.Strong(c.UserContext()); err != nil {
			return nil, err
		}
	}
	return a.Ops.Accounts.Manage(a.Caller(c))
}

type createUserIn struct {
	Body apitypes.NewUser `body:"true"`
}

func (a usersAPI) createUser(c *fiber.Ctx, in *createUserIn) (*apitypes.User, error) {
	admin, err := a.manage(c)
	if err != nil {
		return nil, err
	}
	if err := admin.CreateUser(c.UserContext(), in.Body.Name, in.Body.Password, grantsOf(in.Body.UserChange)); err != nil {
		return nil, err
	}
	return changedUser(admin, in.Body.Name)
}

func changedUser(admin *ops.Administration, name string) (*apitypes.User, error) {
	u := admin.User(name)
	if u == nil {
		return nil, fault.New(fault.NotFound, "user %q was deleted meanwhile", name)
	}
	return new(userOf(admin, u, permissionsByRole(admin))), nil
}

type userIn struct {
	Name string `query:"name" required:"true" doc:"user name" example:"anna"`
}

type changeUserIn struct {
	userIn
	Body apitypes.UserChange `body:"true"`
}

func (a usersAPI) changeUser(c *fiber.Ctx, in *changeUserIn) (*apitypes.User, error) {
	admin, err := a.manage(c)
	if err != nil {
		return nil, err
	}
	if _, err := admin.Grant(c.UserContext(), in.Name, grantsOf(in.Body)); err != nil {
		return nil, err
	}
	return changedUser(admin, in.Name)
}

func (a usersAPI) deleteUser(c *fiber.Ctx, in *userIn) (*apitypes.DeletedUser, error) {
	admin, err := a.manage(c)
	if err != nil {
		return nil, err
	}
	ended := &apitypes.DeletedUser{Sessions: len(admin.Sessions.List(in.Name)), Tokens: []string{}}
	ending, staying := admin.HeldTokens(in.Name)
	ended.KeptTokens = apitoken.Labels(staying)
	for i, label := range apitoken.Labels(ending) {
		if ending[i].Owner == in.Name {
			label = ending[i].Name
		}
		ended.Tokens = append(ended.Tokens, label)
	}
	if err := admin.RemoveUser(c.UserContext(), admin.By, in.Name); err != nil {
		return nil, err
	}
	return ended, nil
}

func (a usersAPI) operations() []endpoint {
	example := apitypes.User{Name: "anna", Login: "password", Roles: []string{"dev-editor"}, Permissions: []apitypes.Permission{{Resource: "dev:*:*", Action: "rw"}}}
	example.Effective = example.Permissions
	faults := []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listUsers", Method: http.MethodGet, Path: "/users", Summary: "List users with their roles and permissions. Requires an administrator.",
			Faults: []int{http.StatusForbidden}, Example: apitypes.UserList{Users: []apitypes.User{example}},
		}, a.listUsers),
		jsonEndpoint(openapi.Operation{
			ID: "createUser", Method: http.MethodPost, Path: "/users", Summary: "Create a user with roles and permissions.", Faults: faults, Example: example,
			OnlyCreates: true,
		}, a.createUser),
		jsonEndpoint(openapi.Operation{
			ID: "changeUser", Method: http.MethodPatch, Path: "/users", Summary: "Grant or revoke roles and permissions of a user.", Faults: faults, Example: example,
		}, a.changeUser),
		jsonEndpoint(openapi.Operation{
			ID: "deleteUser", Method: http.MethodDelete, Path: "/users", Summary: "Delete a user with its sessions and API tokens.",
			Faults: faults, Example: apitypes.DeletedUser{Sessions: 1, Tokens: []string{"ci"}},
		}, a.deleteUser),
	}
}
