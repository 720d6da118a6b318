package ops

import (
	"cmp"
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
)

// Service reads one service, which need not exist. It is bound to the key for which a caller's permission was
// checked, and must not outlive that request.
type Service struct {
	d      *Deps
	key    naming.Key
	caller Caller
	// showsSecrets means that the caller is known to get the secrets in metadata; see Service.hides.
	showsSecrets bool
}

// Read returns a service, or a Denied fault if the caller may not read it.
func (s Services) Read(c Caller, k naming.Key) (Service, error) {
	service := Service{d: s.d, key: k, caller: c, showsSecrets: c.getsMetadata(k)}
	if service.showsSecrets { // this implies the permission, so applications need only one check
		c.noteAccess(auth.Read, auth.OfService(k), nil)
	} else if err := c.allow(auth.Read, auth.OfService(k)); err != nil {
		return Service{}, err
	}
	return service, nil
}

// Key returns the key of the service.
func (s Service) Key() naming.Key { return s.key }

// Exists reports whether the service has instances, had some recently, or was created explicitly.
func (s Service) Exists() bool { return s.d.Naming.Exists(s.key) }

// Summary returns the numbers and settings of the service, or false if it doesn't exist.
func (s Service) Summary() (naming.Summary, bool) { return s.d.Naming.Queries.Summary(s.key) }

// Settings returns the settings, or nil if there are none.
func (s Service) Settings() *naming.Service { return s.d.Naming.State().Service(s.key) }

// Lookup returns the service as applications see it.
func (s Service) Lookup(q naming.Query) *naming.View { return s.d.Naming.Lookup(s.key, q) }

// Instances returns the instances of a cluster or, for "", of all clusters.
func (s Service) Instances(cluster string) []*naming.Instance {
	return s.d.Naming.Instances(s.key, cluster)
}

// KnownInstances returns all instances, including those from before a restart of the server that haven't registered again.
func (s Service) KnownInstances() []*naming.Instance { return s.d.Naming.KnownInstances(s.key) }

// Absent returns the listed instances with whose clients no node is in contact, and for how long that has been so.
func (s Service) Absent() map[naming.InstanceID]time.Duration {
	return s.d.Naming.Queries.Absent(s.key)
}

// Instance returns an instance with its override applied, or nil.
func (s Service) Instance(id naming.InstanceID) *naming.Instance {
	return s.d.Naming.Instance(s.key, id)
}

// Registered returns an instance without its override, or nil.
func (s Service) Registered(id naming.InstanceID) *naming.Instance {
	return s.d.Naming.Queries.Diagnose(s.key, id).Registered
}

// Persistent returns the record of a persistent instance, or nil.
func (s Service) Persistent(ip string, port int) *naming.Persistent {
	return s.d.Naming.State().Persistent(s.key, ip, port)
}

// Override returns the override of an instance, or nil.
func (s Service) Override(id naming.InstanceID) *naming.Override {
	return s.d.Naming.State().Override(s.key, id)
}

// Overrides returns all overrides.
func (s Service) Overrides() []*naming.Override { return s.d.Naming.State().Overrides(s.key) }

// DrainTime returns the present on the clock of an override's drain.
func (s Services) DrainTime(o *naming.Override) int64 { return s.d.Naming.Overrides.DrainTime(o) }

// LocalDrain returns the drain of an override on the clock of this node.
func (s Services) LocalDrain(o *naming.Override) naming.Drain {
	return s.d.Naming.Overrides.LocalDrain(o)
}

// hiddenPassword replaces the password of a health check. In a change, it means that the password stays.
const hiddenPassword = "******"

func withoutPassword(x naming.Cluster) naming.Cluster {
	if x.Checker.Password != "" {
		x.Checker.Password = hiddenPassword
	}
	return x
}

// Cluster returns the settings of a cluster, or the defaults. The password of its health check is hidden.
func (s Service) Cluster(name string) naming.Cluster {
	return withoutPassword(*s.d.Naming.State().Cluster(s.key, name))
}

// Clusters returns the clusters that have settings or instances; see Cluster.
func (s Service) Clusters() (list []naming.Cluster) {
	for _, x := range s.d.Naming.Queries.Clusters(s.key) {
		list = append(list, withoutPassword(*x))
	}
	return list
}

// Publishers returns the clients that registered instances.
func (s Service) Publishers() []naming.Publisher { return s.d.Naming.Queries.Publishers(s.key) }

// Subscribers returns the subscribers on all nodes, and the nodes that did not respond.
func (s Service) Subscribers(ctx context.Context) ([]clusterquery.Subscriber, []clusterquery.MissingNode) {
	return s.d.Nodes.Subscribers(ctx, s.key)
}

// Diagnose explains the state of instances, in the order of ids.
func (s Service) Diagnose(ctx context.Context, ids ...naming.InstanceID) []naming.Diagnosis {
	return s.d.Nodes.DiagnoseInstances(ctx, s.key, ids...)
}

// CountSubscribers adds the subscribers on other nodes to the service's summary. It returns the nodes that did not
// respond.
func (s Service) CountSubscribers(ctx context.Context, to *naming.Summary) []clusterquery.MissingNode {
	to.Key = s.key
	return s.d.Nodes.CountSubscribers(ctx, to)
}

// ServiceWriter changes one service and its instances in the name of a caller; see Service.
type ServiceWriter struct {
	Service
	by naming.Actor
	// peer is the address that the request came from, whatever the client claims.
	peer   string
	sender diagnosis.Client
	// token is the name of the API token of the caller.
	token     string
	byConsole bool
	force     bool
}

// Change returns the writer of a service, or a Denied fault if the caller may not change it.
func (s Services) Change(c Caller, k naming.Key) (ServiceWriter, error) {
	if err := c.allow(auth.Write, auth.OfService(k)); err != nil {
		return ServiceWriter{}, err
	}
	return Service{d: s.d, key: k}.writerFor(c), nil
}

func (s Service) writerFor(c Caller) ServiceWriter {
	s.caller, s.showsSecrets = c, false
	return ServiceWriter{
		Service: s, by: naming.Actor{User: c.actor().User, IP: c.from.IP}, peer: cmp.Or(c.from.Peer, c.from.IP), sender: c.client(),
		token: c.token(), byConsole: c.from.Via == journal.ByConsole,
	}
}

// From returns a writer that also records the ID of the client that makes the changes.
func (w ServiceWriter) From(client string) ServiceWriter {
	w.by.Client = client
	return w
}

// WithForce returns a writer whose overrides and drains have this InstanceGoal.Force.
func (w ServiceWriter) WithForce(force bool) ServiceWriter {
	w.force = force
	return w
}

// FromApplication returns a writer that records an application name and an SDK version for the heartbeat instances that it registers. It
// keeps references to both strings, so they must not point into a reused buffer.
func (w ServiceWriter) FromApplication(app, sdk string) ServiceWriter {
	w.by.App, w.by.SDK = app, sdk
	return w
}

// CatchUp waits for an instance or, if ip is "", for the service, in case another node has just changed it.
func (w ServiceWriter) CatchUp(ctx context.Context, ip string, port int) {
	w.d.Naming.CatchUp(ctx, w.key, ip, port)
}

// Create creates the service. The key in x is ignored.
func (w ServiceWriter) Create(ctx context.Context, x naming.Service) error {
	if err := (Namespaces{w.d}).require(ctx, w.caller, w.key.Namespace); err != nil {
		return err
	}
	x.Key = w.key
	return w.d.Naming.Commands.CreateService(ctx, w.by, x)
}

// Register registers an instance that lives as long as its heartbeats or, unless ephemeral, until it is deregistered.
func (w ServiceWriter) Register(ctx context.Context, i naming.Instance, ephemeral bool) error {
	if err := cmp.Or(w.checkNetworks(&i, ephemeral), w.fillInstance(&i)); err != nil {
		return err
	}
	if ephemeral {
		return w.noteRegistration(w.d.Naming.HTTP.Register(w.by, w.key, i))
	}
	return w.noteRegistration(w.d.Naming.RegisterPersistent(ctx, w.by, w.key, i))
}

// Deregister undoes Register, and reports whether the instance existed.
func (w ServiceWriter) Deregister(ctx context.Context, ip string, port int, ephemeral bool) (bool, error) {
	if ephemeral {
		return w.d.Naming.HTTP.Deregister(w.by, w.key, ip, port)
	}
	return w.d.Naming.DeregisterPersistent(ctx, w.by, w.key, ip, port)
}

// DeregisterEither is like Deregister for an instance of unknown kind.
func (w ServiceWriter) DeregisterEither(ctx context.Context, ip string, port int, ephemeralFirst bool) (bool, error) {
	return w.d.Naming.DeregisterEither(ctx, w.by, w.key, ip, port, ephemeralFirst)
}

// CheckDeregistered returns a fault that says why an instance is still registered, if it is.
func (w ServiceWriter) CheckDeregistered(ctx context.Context, ip string, port int, ephemeral *bool) error {
	return w.d.Naming.CheckDeregistered(ctx, w.key, ip, port, ephemeral)
}

// Beat records a heartbeat. A full one registers an unknown instance.
func (w ServiceWriter) Beat(i naming.Instance, full bool) (naming.BeatResponse, error) {
	if !full {
		return w.d.Naming.HTTP.Beat(naming.Actor{}, w.key, i, full)
	}
	if err := w.checkNetworks(&i, true); err != nil {
		return naming.BeatResponse{}, err
	}
	response, err := w.d.Naming.HTTP.Beat(w.by, w.key, i, full)
	return response, w.noteRegistration(err)
}

// SetHealth sets the health of a persistent instance without a health check. It ignores an unknown instance.
func (w ServiceWriter) SetHealth(ctx context.Context, id naming.InstanceID, healthy bool) error {
	if len(w.Find(ctx, id)) == 0 {
		if summary, _ := w.Summary(); !summary.Ephemeral { // an ephemeral service is refused below
			return nil
		}
	}
	a := w.action(timeline.MarkedUnhealthy, id)
	if healthy {
		a.Kind = timeline.MarkedHealthy
	}
	before := w.Persistent(id.IP, id.Port)
	err := w.d.Naming.Commands.SetHealth(ctx, w.by, w.key, id, healthy)
	isChange := before == nil || before.Instance.Healthy != healthy
	// Record only console users' actions: external health checkers call this after every check.
	if err == nil && w.byConsole && isChange {
		Activity{w.d}.storeActions(ctx, a)
	}
	return err
}

// SetOverride changes the override of an instance, which need not be registered yet. An ID without a cluster stands for
// everything at its address; see overrideTargets. A patch that enables the instance does what Online does.
func (w ServiceWriter) SetOverride(ctx context.Context, id naming.InstanceID, p naming.Patch) error {
	if len(w.Overrides()) == 0 { // overrides outlive the instances that have kept a namespace in use
		if err := (Namespaces{w.d}).require(ctx, w.caller, w.key.Namespace); err != nil {
			return err
		}
	}
	if p.Temporary && !w.byConsole {
		for _, target := range w.overrideTargets(ctx, id) {
			if err := w.setTemporary(ctx, target, p); err != nil {
				return err
			}
		}
		return nil
	}
	goal := naming.Goal{Patch: p}
	if p.Enabled != nil && *p.Enabled {
		goal = Online(p)
		w.CatchUp(ctx, id.IP, id.Port) // the instance may just have registered as offline on another node
		if !w.hasInstance(id) {
			w.caller.warn("%s is not registered in %s; it will be online or offline as it registers", id.Address(), w.key)
		}
	}
	return w.editAll(ctx, goal, func() []naming.InstanceID { return w.overrideTargets(ctx, id) })
}

// setTemporary changes an override for Nacos' APIs, which applications also call for their own instances. So it has no guard,
// and never ends a drain.
func (w ServiceWriter) setTemporary(ctx context.Context, id naming.InstanceID, p naming.Patch) error {
	if err := w.fillPatch(id, &p); err != nil {
		return err
	}
	if w.sender.SDK {
		return w.d.Naming.Overrides.Set(ctx, w.by, w.key, id, p)
	}
	effects := w.watch(id)
	if err := w.d.Naming.Overrides.Set(ctx, w.by, w.key, id, p); err != nil {
		return err
	}
	done := effects()
	done.Limit = programLimit
	// A request from the instance's own IP address presumably comes from the application itself, for example before it
	// shuts down. Don't record it in the timeline as an operator's action.
	if w.by.IP == id.IP {
		done.List = nil
	}
	Activity{w.d}.store(ctx, done)
	return nil
}

// ClearOverride removes the override of an instance, and reports whether it had one. An ID without a cluster stands for
// all overrides at its address.
func (w ServiceWriter) ClearOverride(ctx context.Context, id naming.InstanceID) (existed bool, _ error) {
	err := w.editAll(ctx, naming.Goal{Clear: true}, func() (ids []naming.InstanceID) {
		for _, o := range w.OverridesAt(id) {
			ids = append(ids, o.Of)
		}
		existed = len(ids) > 0
		return ids
	})
	return existed, err
}

// Drain drains instances; see naming.Goal.Ramp.
func (w ServiceWriter) Drain(ctx context.Context, r naming.Ramp, ids ...naming.InstanceID) error {
	return w.editAll(ctx, naming.Goal{Ramp: &r}, func() []naming.InstanceID { return ids })
}

// editAll takes the instances that `find` returns to a goal.
func (w ServiceWriter) editAll(ctx context.Context, goal naming.Goal, find func() []naming.InstanceID) error {
	done, err := Services{w.d}.edit(ctx, w.caller, InstanceOptions{}, func() (list []InstanceGoal, _ error) {
		for _, id := range find() {
			list = append(list, InstanceGoal{Key: w.key, ID: id, Goal: goal, Force: w.force})
		}
		return list, nil
	})
	if err == nil && len(done.Emptied) > 0 {
		w.caller.warn("no other instance of %s is serving", w.key)
	}
	return err
}

// StopDrain undoes Drain, and reports whether the instance was draining. An ID without a cluster stands for all drains at
// its address.
func (w ServiceWriter) StopDrain(ctx context.Context, id naming.InstanceID) (existed bool, _ error) {
	if err := w.d.Strong(ctx); err != nil { // another node may just have started the drain
		return false, err
	}
	for _, o := range w.OverridesAt(id) {
		if !hasDrain(o) {
			continue
		}
		effects := w.watch(o.Of)
		stopped, err := w.d.Naming.Overrides.StopDrain(ctx, w.by, w.key, o.Of)
		if err != nil {
			return existed, err
		}
		existed = existed || stopped
		Activity{w.d}.store(ctx, effects())
	}
	return existed, nil
}
