package ops

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
)

// List returns the namespaces that the caller sees, except the default one; see namespace.Service.All.
func (o Namespaces) List(c Caller) []*namespace.Namespace {
	return slices.DeleteFunc(o.d.Namespaces.All(), func(n *namespace.Namespace) bool { return !c.SeesNamespace(n.ID) })
}

// Named returns the IDs of the namespaces in List that have this name, ignoring case.
func (o Namespaces) Named(c Caller, name string) (ids []string) {
	for _, n := range o.List(c) {
		if strings.EqualFold(n.Name, name) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// Get returns a namespace, which may be the default one, or nil if there is none. It returns a Denied fault unless the
// caller sees a namespace with this ID.
func (o Namespaces) Get(c Caller, id string) (*namespace.Namespace, error) {
	if !c.SeesNamespace(id) {
		if err := c.allow(auth.Read, auth.InNamespace(id)); err != nil {
			return nil, err
		}
		return nil, errLogin
	}
	if id == resource.DefaultNamespace {
		return &namespace.Namespace{ID: id, Name: id}, nil
	}
	return o.d.Namespaces.Get(id), nil
}

// Exists reports whether a namespace was created or is in use, and the caller sees it.
func (o Namespaces) Exists(c Caller, id string) bool {
	return c.SeesNamespace(id) && o.d.Namespaces.Exists(id)
}

// Created is like Exists, but false for a namespace that exists only because clients use it.
func (o Namespaces) Created(c Caller, id string) bool {
	return c.SeesNamespace(id) && o.d.Namespaces.Created(id)
}

// Resolve looks up an ID or name among the namespaces that the caller sees; see namespace.Service.ResolveName.
func (o Namespaces) Resolve(c Caller, text string) (namespace.Match, error) {
	if c.from.Session != "" { // the console's links have IDs
		return o.d.Namespaces.Resolve(text, c.SeesNamespace)
	}
	m, err := o.d.Namespaces.ResolveName(text, c.SeesNamespace, func(ms int64) bool { return o.hadConfigsBefore(text, ms) })
	if err == nil && m.ID != text && o.Exists(c, text) {
		c.warn("using the namespace with the name %s and the ID %s; an application uses the name as an ID, and sees none of its data", text, m.ID)
	}
	return m, err
}

// hadConfigsBefore reports whether a namespace has a configuration that people created before a time.
func (o Namespaces) hadConfigsBefore(id string, ms int64) (found bool) {
	if o.d.Configs.CountIn(id) == 0 {
		return false
	}
	files := apprecords.Selection{Namespace: id}
	o.d.Configs.Each(func(k config.Key, it *config.Item) bool {
		if files.Has(k) && it.Formal != nil {
			found = found || it.Formal.CreatedMs < ms
		}
		return !found
	})
	return found
}

// ResolveAll is like Resolve for a list; see namespace.Service.ResolveAll.
func (o Namespaces) ResolveAll(c Caller, list []string) (unknown []namespace.Match, err error) {
	return o.d.Namespaces.ResolveAll(list, c.SeesNamespace)
}

// CountConfigs returns the number of configurations in a namespace, 0 if the caller doesn't see it.
func (o Namespaces) CountConfigs(c Caller, id string) int64 {
	if !c.SeesNamespace(id) {
		return 0
	}
	return o.d.Configs.CountIn(id)
}

// CountServices is like CountConfigs for services and their instances.
func (o Namespaces) CountServices(c Caller, id string) (services, instances int) {
	if !c.SeesNamespace(id) {
		return 0, 0
	}
	return o.d.Naming.Queries.CountIn(id)
}

// Len returns the number of created namespaces.
func (o Namespaces) Len() int { return o.d.Namespaces.Len() }

// NameOf returns the name of a namespace, or its ID if it has none. It labels objects that the caller already sees.
func (o Namespaces) NameOf(id string) string { return o.d.Namespaces.NameOf(id) }

// IsProduction reports whether a namespace is marked as production or, without a mark, looks like it.
func (o Namespaces) IsProduction(id string) bool {
	suggested := stages.IsProduction(id, o.NameOf(id))
	if o.d.Requests == nil {
		return suggested
	}
	return o.d.Requests.Production(id, suggested)
}

// isProtected reports whether a namespace is production or requires an approval. A pattern is protected if it looks like
// production or matches such a namespace.
func (o Namespaces) isProtected(pattern string, matches func(id string) bool) bool {
	protected := func(id string) bool { return matches(id) && (o.IsProduction(id) || Requests(o).Requires(id)) }
	if protected(pattern) {
		return true
	}
	if !strings.Contains(pattern, "*") {
		return false
	}
	existing := slices.ContainsFunc(o.d.Namespaces.All(), func(n *namespace.Namespace) bool { return protected(n.ID) })
	withPolicy := o.d.Requests != nil && slices.ContainsFunc(o.d.Requests.Policies(), matches)
	return protected(resource.DefaultNamespace) || existing || withPolicy
}

// NamespaceChange has the wanted properties of a namespace.
type NamespaceChange struct {
	ID, Name, Desc string
	// Production is nil to keep what the namespace has, or what the name of a new one suggests. Only signed-in
	// administrators may change it.
	Production *bool
}

// mark stores whether a namespace is production before it gets its new name. Nothing is stored if no administrator chose
// the value and it follows from the name or the mark anyway.
func (o Namespaces) mark(ctx context.Context, c Caller, n NamespaceChange, production bool) error {
	chosen := n.Production != nil && c.IsAdmin()
	if o.d.Requests == nil || !chosen && o.d.Requests.Production(n.ID, stages.IsProduction(n.ID, n.Name)) == production {
		return nil
	}
	return o.d.Requests.SetProduction(ctx, c.reviewActor(), n.ID, production)
}

// allowMark returns whether a namespace is production after a change. `now` is the default.
func (c Caller) allowMark(want *bool, now bool) (production bool, err error) {
	if want == nil || *want == now {
		return now, nil
	}
	return *want, c.allowAdmin()
}

// startsAsProduction reports whether a new namespace is production by default. One that clients already use keeps its mark, and so
// does the ID of a deleted one.
func (o Namespaces) startsAsProduction(n NamespaceChange) bool {
	switch {
	case stages.SuggestsProduction(n.ID, n.Name):
		return true
	case o.d.Namespaces.Exists(n.ID):
		return o.IsProduction(n.ID)
	}
	return o.d.Requests != nil && o.d.Requests.Production(n.ID, false)
}

// Create creates a namespace, or only checks that it could; see namespace.Service.Create. It reports whether the
// namespace is production.
func (o Namespaces) Create(ctx context.Context, c Caller, n NamespaceChange, dryRun bool) (production bool, err error) {
	if err := c.allowOperator(); err != nil {
		return false, err
	}
	if err := o.d.Strong(ctx); err != nil { // the mark of a namespace that another node has just created must stay
		return false, err
	}
	production, err = c.allowMark(n.Production, o.startsAsProduction(n))
	if err != nil {
		return false, err
	}
	err = o.d.Namespaces.CheckNew(n.ID, n.Name, n.Desc)
	if dryRun {
		if err == nil {
			o.nameHolders(c, n.ID)
		}
		return production, err
	}
	if err == nil { // otherwise Create returns the fault in Nacos' words
		if err := o.mark(ctx, c, n, production); err != nil {
			return false, err
		}
	}
	if err = o.d.Namespaces.Create(ctx, c.actor(), n.ID, n.Name, n.Desc); err == nil {
		o.nameHolders(c, n.ID)
	}
	return production, err
}

// Holders returns the users who have a permission for exactly this ID. Only administrators get them.
func (o Namespaces) Holders(c Caller, id string) (users []string) {
	if c.IsAdmin() {
		_, users = o.d.Users.Accounts.PermissionsFor(id)
	}
	return users
}

// nameHolders warns the creator of a namespace of the users whose permissions are older than it.
func (o Namespaces) nameHolders(c Caller, id string) {
	switch _, users := o.d.Users.Accounts.PermissionsFor(id); {
	case len(users) == 0 || c.from.Via == journal.ByConsole: // the console names the Holders in the user's language
	case c.IsAdmin():
		c.warn("users who already have permissions for the ID %s: %s", id, excerpt.Shorten(strings.Join(users, ", "), maxWarnedList))
	default:
		c.warn("users who already have permissions for the ID %s: %d; an administrator sees their names", id, len(users))
	}
}

// Update changes a namespace; see namespace.Service.Update. A production namespace stays one under any name.
func (o Namespaces) Update(ctx context.Context, c Caller, n NamespaceChange) (existed bool, err error) {
	if err := c.allowOperator(); err != nil {
		return false, err
	}
	if err := namespace.CheckUpdate(n.ID, n.Name, n.Desc); err != nil {
		return false, err
	}
	if err := o.d.Strong(ctx); err != nil || o.d.Namespaces.Get(n.ID) == nil {
		return false, err
	}
	// Create has stored that a name such as pre-prod is no production. That must not outlast a rename to prod.
	name := o.NameOf(n.ID)
	wasPreProduction := stages.IsProduction(n.ID, name) && !stages.SuggestsProduction(n.ID, name)
	production, err := c.allowMark(n.Production, o.IsProduction(n.ID) || wasPreProduction && stages.SuggestsProduction(n.ID, n.Name))
	if err == nil && (production || n.Production != nil) {
		err = o.mark(ctx, c, n, production)
	}
	if err != nil {
		return true, err
	}
	return o.d.Namespaces.Update(ctx, c.actor(), n.ID, n.Name, n.Desc)
}

// SetProduction marks a namespace, which may be the default one. It needs a signed-in administrator.
func (o Namespaces) SetProduction(ctx context.Context, c Caller, id string, production bool) error {
	if err := c.allowAdmin(); err != nil {
		return err
	}
	if !o.d.Namespaces.Exists(id) {
		return fault.New(fault.NotFound, "namespace %q not found", id)
	}
	return o.d.Requests.SetProduction(ctx, c.reviewActor(), id, production)
}
