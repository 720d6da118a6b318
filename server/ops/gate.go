package ops

import (
	"cmp"

	"github.com/nacre-server/nacre/server/domain/auth"
)

// Audience is a group of users that a route is open to.
type Audience uint8

// The audiences. The zero value is the smallest one.
const (
	ForAdmins  Audience = iota
	ForViewers          // users who may read all configurations and services
	ForUsers            // any user
	ForWriters          // any user, unless with an API token that only permits reading
	ForOwners           // any user, for changes to their own account; API tokens must permit administration
	ForEveryone
)

// Require returns a Denied fault unless the caller is a user in the audience, even if authentication is off. It is only
// for the gates of routes, which record the refusal. `reading` is the permission that ForViewers needs: auth.View on a
// route that hides secrets, otherwise auth.Read.
func (c Caller) Require(who Audience, reading string) error {
	if who == ForEveryone {
		return nil
	} else if c.mode != signedIn {
		return errLogin
	}
	switch who {
	case ForViewers:
		a := c.d.Users.AccessOf(c.user)
		return cmp.Or(a.Allow(reading, auth.All(auth.Configs)), a.Allow(reading, auth.All(auth.Services)))
	case ForOwners:
		return c.d.Users.RequireLogin(c.user)
	case ForWriters:
		return c.d.Users.RequireWriteScope(c.user)
	case ForUsers:
		return nil
	}
	return c.d.Users.RequireAdmin(c.user)
}

// RequirePermission is like Require for the gate of a page about r.
func (c Caller) RequirePermission(action string, r auth.Resource) error { return c.denial(action, r) }
