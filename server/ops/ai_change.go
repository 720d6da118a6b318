package ops

import (
	"context"
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/ai"
)

// standIn lets the permissions for a server or agent decide on the configurations that store it.
type standIn struct {
	resource auth.Resource
	covers   map[auth.Resource]bool
}

// deciding returns the resource whose permissions decide on r.
func (c Caller) deciding(r auth.Resource) auth.Resource {
	if c.standIn != nil && c.standIn.covers[r] {
		return c.standIn.resource
	}
	return r
}

// edit makes the changes that `plan` returns, together with the name that they belong to. They pass the same checks as
// all changes of configurations.
func (o AI) edit(ctx context.Context, c Caller, namespace string, plan func() (*ai.Edit, string, error)) (*ai.Edit, error) {
	var e *ai.Edit
	err := o.d.untilCurrent(ctx, config.CodeCAS, func() error {
		planned, name, err := plan()
		if err != nil {
			return err
		}
		e = planned
		return o.write(ctx, c, auth.OfAI(namespace, name), e)
	})
	if err != nil {
		return nil, err
	}
	return e, o.syncEndpoints(ctx, c, e)
}

func (o AI) write(ctx context.Context, c Caller, of auth.Resource, e *ai.Edit) error {
	for _, k := range e.Exposed {
		if r := auth.OfService(k); !c.May(auth.Write, r) {
			if err := c.allow(auth.Read, r); err != nil {
				return err
			}
		}
	}
	opts := Options{Atomic: true, SkipSame: true}
	if d := e.Direct; d != nil {
		now := o.d.Naming.Instances(d.Service.Key, "")
		if slices.ContainsFunc(now, func(i *naming.Instance) bool { return i.Ephemeral }) {
			return fault.New(fault.Conflict, "applications have registered endpoints in service %s, so it can't have a DIRECT one", d.Service.Key)
		}
		// A release that changes only the address needs an approval, too, although no configuration has the address.
		opts.SkipSame = slices.ContainsFunc(now, d.Is) && (len(now) == 1 || !d.Only)
	}
	c.standIn = &standIn{of, make(map[auth.Resource]bool)}
	changes := make([]Change, len(e.Files))
	for i, f := range e.Files {
		c.standIn.covers[auth.OfConfig(f.Key)] = true
		changes[i] = Change{
			PublishRequest: config.PublishRequest{Key: f.Key, Content: f.Content, Attributes: f.Attributes, IfRevision: f.Base},
			Remove:         f.Content == nil, IfAbsent: f.Base == 0, KeepAttributes: true,
		}
	}
	_, err := Configs(o).Apply(ctx, c, changes, opts, "")
	return err
}

// writer returns the writer of a service that belongs to a server or agent.
func (o AI) writer(c Caller, k naming.Key) ServiceWriter {
	return Service{d: o.d, key: k}.writerFor(c)
}

// syncEndpoints registers and removes the fixed endpoints of a change that was made.
func (o AI) syncEndpoints(ctx context.Context, c Caller, e *ai.Edit) (err error) {
	if d := e.Direct; d != nil {
		if err := o.writer(c, d.Service.Key).registerDirect(ctx, d); err != nil {
			return fault.Wrap(fault.KindOf(err), err, "the version was stored, but its endpoint was not; update the version to retry: %s", fault.TextOf(err))
		}
	}
	for _, k := range e.Unused {
		w := o.writer(c, k)
		if err = w.deregisterPersistent(ctx, nil); err == nil {
			err = w.Remove(ctx)
		}
		// A service with running applications ends with the last of them.
		if code := fault.CodeOf(err); err != nil && code != naming.CodeServiceAbsent && code != naming.CodeServiceNotEmpty {
			return fault.Wrap(fault.KindOf(err), err, "the change was made, but the unused service %s was not deleted: %s", k, fault.TextOf(err))
		}
	}
	return nil
}

// registerDirect turns the health checks off first, so that the address is never probed.
func (w ServiceWriter) registerDirect(ctx context.Context, d *ai.Direct) error {
	if err := w.Create(ctx, d.Service); err != nil && fault.CodeOf(err) != naming.CodeServiceExists {
		return err
	}
	if !slices.ContainsFunc(w.Instances(""), d.Is) {
		if err := w.SetCluster(ctx, naming.Cluster{Checker: naming.Checker{Type: naming.CheckNone}}); err != nil {
			return err
		}
	}
	// A fixed endpoint is part of its release and often a public address, so the namespace's networks don't apply.
	if err := w.d.Naming.RegisterPersistent(ctx, w.by, w.key, d.Instance); err != nil || !d.Only {
		return err
	}
	return w.deregisterPersistent(ctx, d)
}

// deregisterPersistent removes all persistent instances except one, which may be nil.
func (w ServiceWriter) deregisterPersistent(ctx context.Context, except *ai.Direct) error {
	for _, i := range w.Instances("") {
		if !i.Ephemeral && (except == nil || !except.Is(i)) {
			if _, err := w.Deregister(ctx, i.IP, i.Port, false); err != nil {
				return err
			}
		}
	}
	return nil
}

// ReleaseServer stores a version of an MCP server as one change set, and returns the server's ID. A new reference to a
// service that isn't the server's own needs the permission to read or change that service.
func (o AI) ReleaseServer(ctx context.Context, c Caller, r ai.ServerRelease) (id string, err error) {
	err = r.Identify()
	allow := c.allowAI
	if ix := o.d.AI.ServerByID(r.Namespace, r.ID); ix != nil && r.Name == "" {
		r.Name, allow = ix.Name, c.allowFoundServer
	}
	if err := allow(auth.Write, r.Namespace, r.Name); err != nil {
		return "", err
	}
	if err != nil {
		return "", err
	}
	e, err := o.edit(ctx, c, r.Namespace, func() (*ai.Edit, string, error) {
		e, err := o.d.AI.ReleaseServer(&r, o.d.Clock.Now())
		return e, r.Name, err
	})
	if err != nil {
		return "", err
	}
	return e.ID, nil
}

// ReleaseAgent stores a version of an agent's card as one change set.
func (o AI) ReleaseAgent(ctx context.Context, c Caller, r ai.AgentRelease) error {
	name, err := r.Identify()
	if err := c.allowAI(auth.Write, r.Namespace, name); err != nil {
		return err
	}
	if err != nil {
		return err
	}
	_, err = o.edit(ctx, c, r.Namespace, func() (*ai.Edit, string, error) {
		e, err := o.d.AI.ReleaseAgent(&r, o.d.Clock.Now())
		return e, name, err
	})
	return err
}

// Delete deletes a version or, for "", all versions of the server with an ID, or of the server or agent with a name.
func (o AI) Delete(ctx context.Context, c Caller, kind *ai.Kind, namespace, name, id, version string) error {
	_, err := o.edit(ctx, c, namespace, func() (*ai.Edit, string, error) {
		ix, err := AIReader{o.d, c, namespace, auth.Write, false}.find(kind, name, id)
		if err != nil {
			return nil, "", err
		}
		e, err := ix.Delete(version)
		return e, ix.Name, err
	})
	return err
}

// ServerEndpoint is an address of an MCP server. A blank version means the last one.
type ServerEndpoint struct {
	Namespace, Name, Version, Address string
	Port                              int
}

// Endpoints registers the endpoints that live as long as a session. It is safe for concurrent use.
type Endpoints struct {
	d       *Deps
	session ServiceSession

	mu sync.Mutex
	// servers has the MCP endpoint in each service, because SDKs deregister without a version.
	servers map[naming.Key]ServerEndpoint
}

// Endpoints returns the endpoints of a session.
func (o AI) Endpoints(session ServiceSession) *Endpoints { return &Endpoints{d: o.d, session: session} }

// RegisterServer registers an endpoint of an MCP server. If the version refers to a service that isn't the server's own,
// the caller also needs the permission to change that.
func (s *Endpoints) RegisterServer(ctx context.Context, c Caller, e ServerEndpoint) error {
	return AIReader{s.d, c, e.Namespace, auth.Write, false}.with(ctx, ai.Servers, e.Name, "", func(_ ai.View, ix *ai.Index) error {
		k, i, err := ix.Endpoint(e.Version, e.Address, e.Port)
		if err == nil && !ix.Owns(k) {
			err = c.allow(auth.Write, auth.OfService(k))
		}
		if err != nil {
			return err
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if err := (AI{s.d}).writer(c, k).RegisterIn(s.session, i); err != nil {
			return err
		}
		if s.servers == nil {
			s.servers = make(map[naming.Key]ServerEndpoint)
		}
		s.servers[k] = e
		return nil
	})
}

// DeregisterServer undoes RegisterServer, for all versions unless e has one. It also works for a deleted server.
func (s *Endpoints) DeregisterServer(c Caller, e ServerEndpoint) error {
	if err := c.allowAI(auth.Write, e.Namespace, e.Name); err != nil {
		return err
	}
	if err := ai.Servers.CheckName(e.Name); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, registered := range s.servers {
		if e.Version == "" || registered.Version == "" {
			registered.Version = e.Version
		}
		if registered == e {
			AI{s.d}.writer(c, k).DeregisterIn(s.session, naming.Instance{IP: e.Address, Port: e.Port})
			delete(s.servers, k)
		}
	}
	return nil
}

// RegisterAgent replaces the session's endpoints of one version of an agent.
func (s *Endpoints) RegisterAgent(c Caller, namespace, name string, endpoints []ai.AgentEndpoint) error {
	if err := c.allowAI(auth.Write, namespace, name); err != nil {
		return err
	}
	k, list, err := ai.AgentInstances(namespace, name, endpoints)
	if err != nil {
		return err
	}
	return AI{s.d}.writer(c, k).RegisterBatchIn(s.session, list)
}

// DeregisterAgent removes all of the session's endpoints of a version, because SDKs then forget them all.
func (s *Endpoints) DeregisterAgent(c Caller, namespace, name, version string) error {
	k, err := ai.AgentService(namespace, name, version)
	if err := c.allowAI(auth.Write, namespace, name); err != nil {
		return err
	}
	if err != nil {
		return err
	}
	return AI{s.d}.writer(c, k).RegisterBatchIn(s.session, nil)
}
