package ops

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// Caller is the user or client that requests an operation. It comes from Ops.CallerOf or Ops.System, and the zero value may do
// nothing. Each operation uses the permissions that the caller has at that moment.
type Caller struct {
	d    *Deps
	mode mode
	user *auth.User
	from Origin
	// arrived is when the request arrived, from clock.Mono. It is zero unless the caller is signed in and Origin.Request
	// is set.
	arrived time.Time
	// standIn is set only within the operations of AI.
	standIn *standIn
	// ticketToken is the name of the API token that opened the caller's ticket for a backup or restore.
	ticketToken string
}

type mode uint8

const (
	nobody    mode = iota
	anonymous      // authentication is off, and the request has no login
	signedIn
	system // the server itself
)

// Origin describes the request of a caller.
type Origin struct {
	IP string
	// Peer is the address of the connection if IP is only what the client claims. Refusals are logged with it.
	Peer string
	// Via is the interface, such as journal.ByV1.
	Via string
	// Session is the ID of the console session that the user came with, "" for none.
	Session string
	// Operator is the name that an anonymous caller claims to have.
	Operator string
	// Reason is why the caller wants to skip a required approval or rollout. Without one, neither is skipped.
	Reason string
	// Precheck means that a dry run is the first step of a write, which the client gives up if the dry run is refused. Such a
	// refusal is audited like that of the write.
	Precheck bool
	// AssumesNamespace lets a dry run plan changes in a namespace that the client will create before it writes.
	AssumesNamespace bool
	// App is the application that the client names, "" for none. SDK means that the client is an SDK.
	App string
	SDK bool
	// Connection is the ID of the client's gRPC connection, "" over HTTP.
	Connection string
	// OtherHost means that "auth: off" doesn't cover the request's host name, so it is treated as if authentication were on.
	OtherHost bool
	// OptionalLogin means that the request would have been served without its login. The user then has the rights of an
	// anonymous caller in addition to their own.
	OptionalLogin bool
	// Inline means that the request is handled on a goroutine that must not wait; see auth.Miss.
	Inline bool
	// Request is the request being served, or nil. If it is set, the node waits for the cluster's latest changes before it
	// denies a signed-in user a permission, because another node may have just granted that permission.
	Request Request
	// Translator translates warnings into the user's language. It may be nil.
	Translator interface{ Translate(Disturbance) string }
}

// Request is the HTTP or gRPC request that an edge is serving.
type Request interface {
	// Describe returns a text for the audit log, such as "POST /nacos/v1/cs/configs".
	Describe() string
	// Warn adds a warning to the response, with the commands that it suggests. The same text may be given several times.
	Warn(text string, commands ...advice.Command)
}

// CallerOf returns the caller for an authenticated user. If u is nil, the caller is anonymous while authentication is
// off, and may do nothing otherwise.
func (o *Ops) CallerOf(u *auth.User, from Origin) Caller {
	c := Caller{d: o.d, user: u, from: from}
	switch {
	case u != nil:
		c.mode = signedIn
		if from.Request != nil {
			c.arrived = clock.Mono()
		}
	case c.isOpen():
		c.mode = anonymous
	}
	return c
}

// isOpen reports whether the request needs no login.
func (c Caller) isOpen() bool { return !c.d.Auth && !c.from.OtherHost }

// hasOpenRights reports whether the caller may do all that needs no login while authentication is off.
func (c Caller) hasOpenRights() bool {
	return c.mode == anonymous || c.from.OptionalLogin && c.isOpen()
}

// System returns the caller for the server's own work. It has every permission.
func (o *Ops) System() Caller { return Caller{d: o.d, mode: system} }

// Lasting returns a copy of c that can be kept after its request has ended, as for a subscription.
func (c Caller) Lasting() Caller {
	c.arrived = time.Time{}
	c.from = Origin{
		IP: c.from.IP, Peer: c.from.Peer, Via: c.from.Via, Session: c.from.Session,
		OtherHost: c.from.OtherHost, OptionalLogin: c.from.OptionalLogin, Operator: strings.Clone(c.from.Operator),
	}
	return c
}

// Name returns the user's name or, without a login, the name that the caller claims.
func (c Caller) Name() string {
	if c.user != nil {
		return c.user.Name
	}
	return c.from.Operator
}

// actor returns the author for the history. If the login is optional, the claimed name takes precedence over it.
func (c Caller) actor() journal.Actor {
	if c.hasOpenRights() && c.from.Operator != "" {
		return journal.Actor{User: c.from.Operator, IP: c.from.IP}
	}
	return journal.Actor{User: c.Name(), IP: c.from.IP}
}

// access returns the permissions that decide an action. The result is false if the caller has none.
func (c Caller) access(action string) (auth.Access, bool) {
	switch c.mode {
	case system:
		return auth.Access{}, true
	case anonymous:
		return auth.Access{}, action != auth.Emergency
	case signedIn:
		if c.hasOpenRights() && action != auth.Emergency {
			return auth.Access{}, true
		}
		// Without authentication, local users may read what everybody may. A provider of single sign-on may admit anyone.
		onlyReads := action == auth.Read || action == auth.View
		if c.isOpen() && onlyReads && !c.user.Foreign() {
			return auth.Access{}, true
		}
		return c.d.Users.AccessOf(c.user), true
	}
	return auth.Access{}, false
}

// May reports whether the caller may do an action on everything that r covers. Edges use it only to hide what would
// be refused: the operations decide.
func (c Caller) May(action string, r auth.Resource) bool {
	a, ok := c.access(action)
	return ok && a.May(action, c.deciding(r))
}

// MaySome is like May, but a permission for a part of r is enough.
func (c Caller) MaySome(action string, r auth.Resource) bool {
	a, ok := c.access(action)
	return ok && a.MaySome(action, r)
}

// IsAdmin reports whether the caller is a signed-in administrator, or the server itself.
func (c Caller) IsAdmin() bool {
	if c.mode != signedIn {
		return c.mode == system
	}
	u := c.d.Users.Current(c.user)
	return u != nil && u.HasRole(auth.RoleAdmin)
}

// ViewsAll reports whether the caller may view all configurations and services.
func (c Caller) ViewsAll() bool {
	return c.May(auth.View, auth.All(auth.Configs)) && c.May(auth.View, auth.All(auth.Services))
}

// IsMember reports whether the caller may view or change anything.
func (c Caller) IsMember() bool {
	return c.MaySome(auth.View, auth.Resource{}) || c.MaySome(auth.Write, auth.Resource{})
}

// SeesNamespace reports whether the caller may view or change any configuration or service of a namespace.
func (c Caller) SeesNamespace(id string) bool {
	a, ok := c.access(auth.View)
	return ok && a.SeesNamespace(id)
}

// reads reports whether the caller may read the secrets of a configuration.
func (c Caller) reads(k resource.ConfigKey) bool { return c.May(auth.Read, auth.OfConfig(k)) }

// configs returns a filter for the configurations that the caller may view or read, as `action` says. It is nil if that
// is all of the namespace or, for "", of all namespaces.
func (c Caller) configs(action, namespace string) func(resource.ConfigKey) bool {
	a, ok := c.access(action)
	if !ok {
		return func(resource.ConfigKey) bool { return false }
	}
	return a.ReadableConfigs(action, namespace)
}

var errLogin = fault.New(fault.Denied, "permission denied: this needs a login").WithCode(auth.CodeMayNot)

// denial returns a Denied fault unless the caller may do an action on everything that r covers.
func (c Caller) denial(action string, r auth.Resource) error {
	a, ok := c.access(action)
	if !ok {
		return errLogin
	}
	return a.Allow(action, c.deciding(r))
}

// catchUp waits for the users, roles and permissions that other nodes had acknowledged before the caller's request.
// Only its first call in a request waits.
func (c Caller) catchUp() error {
	if c.arrived.IsZero() {
		return nil
	}
	miss := auth.Miss{Since: c.arrived, Inline: c.from.Inline}
	return c.d.Users.CatchUp(context.Background(), miss)
}

// finalDenial is like denial, but before it denies a permission, it waits for the cluster's latest changes and checks again. It returns an
// Unavailable fault if this node can't get these changes.
func (c Caller) finalDenial(action string, r auth.Resource) error {
	if c.denial(action, r) == nil {
		return nil
	}
	return cmp.Or(c.catchUp(), c.denial(action, r))
}

// allow checks a permission as finalDenial does, and records a refusal in the audit log.
func (c Caller) allow(action string, r auth.Resource) error {
	err := c.finalDenial(action, r)
	c.noteAccess(action, r, err)
	return c.refused(r, err)
}

var errHidden = fault.New(fault.Denied, "permission denied: this refers to a configuration that you may not view").WithCode(auth.CodeMayNot)

// allowFound is like allow for a configuration that was found by an ID or a search. The fault names it only to a caller
// who may view it, because others could list all names by counting through the IDs.
func (c Caller) allowFound(action string, k resource.ConfigKey) error {
	err := c.allow(action, auth.OfConfig(k))
	if fault.CodeOf(err) == auth.CodeMayNot && !c.May(auth.View, auth.OfConfig(k)) {
		return errHidden
	}
	return err
}

// allowSome is like allow, but a permission for a part of r is enough.
func (c Caller) allowSome(action string, r auth.Resource) error {
	if c.MaySome(action, r) {
		return nil
	}
	if err := c.catchUp(); err != nil || c.MaySome(action, r) {
		return err
	}
	return c.allow(action, r)
}

// allowAdmin returns a Denied fault unless the caller is a signed-in administrator.
func (c Caller) allowAdmin() error {
	if c.IsAdmin() {
		return nil
	}
	if err := c.catchUp(); err != nil || c.IsAdmin() {
		return err
	}
	if c.mode == signedIn {
		if err := c.d.Users.RequireAdmin(c.user); err != nil {
			return c.refused(auth.Resource{}, err)
		}
	}
	return errLogin
}

// allowOperator is like allowAdmin, but also admits anonymous callers while authentication is off.
func (c Caller) allowOperator() error {
	if c.hasOpenRights() {
		return nil
	}
	return c.allowAdmin()
}

// token returns the name of the caller's API token, or of the IP range through which the caller was admitted without a login. Otherwise it
// returns "".
func (c Caller) token() string {
	if c.user == nil {
		return c.ticketToken
	}
	return c.user.CredentialName()
}

// audit records an action of the caller that is no command of the journal. err is the reason if it was refused.
func (c Caller) audit(r journal.AuditRecord, err error) {
	if c.d != nil {
		r.User = c.Name()
		r.IP = c.from.IP
		r.Token = c.token()
		c.d.Audit(c.from.Via, r, err)
		if err == nil && IsOperatorInterface(c.from.Via) {
			o := Activity{c.d}
			o.storeWithin(context.Background(), outageTimeout, o.operationsOf(r.Token, r))
		}
	}
}

// warn adds a warning to the response of a successful request.
func (c Caller) warn(format string, args ...any) {
	if c.from.Request != nil {
		c.from.Request.Warn(fmt.Sprintf(format, args...), advice.In(args)...)
	}
}
