package ops

import (
	"cmp"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// Audience is a group of users that a route is open to.
type Audience uint8

// The audiences. The zero value is the smallest one.
const (
	ForAdmins          Audience = iota
	ForViewers                  // users who may read all configurations and services
	ForPermitted                // users with a permission for the action on the resource
	ForPartlyPermitted          // users with a permission for a part of the resource
	ForUsers                    // any user
	ForWriters                  // any user, unless with an API token that only permits reading
	ForOwners                   // any user, for changes to their own account; API tokens must permit administration
	ForEveryone
)

// Require returns a Denied fault unless the caller is a user in the audience. It is only for the gates of routes, which
// record the refusal. The action auth.View stands for reading on a route that hides secrets.
func (c Caller) Require(who Audience, action string, r auth.Resource) error {
	if who == ForEveryone {
		return nil
	} else if c.mode != signedIn {
		return errLogin
	}
	a := c.d.Users.AccessOf(c.user) // the APIs that need a login while authentication is off need the permissions, too
	if c.from.Via == journal.ByConsole {
		a, _ = c.access(action)
	}
	if action == auth.View {
		a, action = a.Masked(), auth.Read
	}
	switch who {
	case ForViewers:
		return cmp.Or(a.Allow(auth.Read, auth.All(auth.Configs)), a.Allow(auth.Read, auth.All(auth.Services)))
	case ForPermitted:
		return a.Allow(action, r)
	case ForPartlyPermitted:
		return a.AllowSome(action, r)
	case ForOwners:
		return c.d.Users.RequireLogin(c.user)
	case ForWriters:
		return c.d.Users.RequireWriteScope(c.user)
	case ForUsers:
		return nil
	}
	return c.d.Users.RequireAdmin(c.user)
}
