package naming

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
	"github.com/nacre-server/nacre/server/domain/naming/switches"
)

// maxClusters is the largest number of configured clusters of a service.
const maxClusters = 1000

// Commands submits changes of the durable state to the journal: services, clusters and the health of
// persistent instances.
type Commands struct {
	r       *Registry
	journal journal.Journal
}

// RegisterPersistent registers a persistent instance. It replaces the instance with the same address and
// port. It returns an Invalid fault if a name or value is invalid or the service has ephemeral instances, and
// a Limited fault if a limit is reached.
func (r *Registry) RegisterPersistent(ctx context.Context, by Actor, k Key, i Instance) error {
	if err := checkKey(&k); err != nil {
		return err
	}
	instance, err := r.validatedCopy(i, false)
	if err != nil {
		return err
	}
	if r.hasEphemeralInstances(k) {
		return kindMismatch(k, true)
	}
	m := &namingpb.Register{
		Key: keyPB(k), Instance: instancePB(instance), Actor: by.pb(), AtMs: r.wall(), MaxService: r.cfg.MaxPerService, MaxAll: r.cfg.MaxInstances,
	}
	if _, err = r.Commands.submit(ctx, KindRegister, m); fault.CodeOf(err) == CodeKind {
		// The service was recently created for ephemeral instances, but has none. Retry with a later timestamp,
		// which State accepts; see kindReservation.
		m.AtMs += kindReservation
		_, err = r.Commands.submit(ctx, KindRegister, m)
	}
	return err
}

// DeregisterPersistent removes a persistent instance, and reports whether the instance existed.
func (r *Registry) DeregisterPersistent(ctx context.Context, by Actor, k Key, ip string, port int, only ...Condition) (bool, error) {
	// Submit the command even if this node doesn't know the instance. It may not have applied the
	// registration yet.
	existing := r.state.Persistent(k, ip, port)
	out, err := r.Commands.submit(ctx, KindDeregister, &namingpb.Deregister{
		Key: keyPB(k), Of: &namingpb.Of{Ip: ip, Port: int32(port)}, Actor: by.pb(), AtMs: r.wall(), Conditions: conditionsPB(only),
	})
	if err == nil && existing != nil {
		if o := r.state.Override(k, existing.Instance.Of()); o != nil {
			err = r.Overrides.endWithInstance(ctx, o)
		}
	}
	return out.Existed, err
}

// DeregisterEither deregisters an instance that may be ephemeral or persistent, and reports whether the
// instance existed. The parameter ephemeralFirst says which kind to try first.
func (r *Registry) DeregisterEither(ctx context.Context, by Actor, k Key, ip string, port int, ephemeralFirst bool) (bool, error) {
	if !ephemeralFirst {
		if existed, err := r.DeregisterPersistent(ctx, by, k, ip, port); existed || err != nil {
			return existed, err
		}
		return r.HTTP.Deregister(by, k, ip, port)
	}
	if existed, err := r.HTTP.Deregister(by, k, ip, port); existed || err != nil || r.serviceKind(k) == ephemeralKind {
		return existed, err
	}
	return r.DeregisterPersistent(ctx, by, k, ip, port)
}

func (r *Registry) hasEphemeralInstances(k Key) bool {
	s := r.lock(&k)
	if s == nil {
		return false
	}
	defer s.mu.Unlock()
	return s.presentKind() == ephemeralKind
}

func (r *Registry) serviceKind(k Key) kind {
	s := r.lock(&k)
	if s == nil {
		return anyKind
	}
	defer s.mu.Unlock()
	return s.kind
}

// SetHealth sets the health of a persistent instance. It does nothing if the instance does not exist. It
// returns an Invalid fault with CodeProbed if health checks are enabled for the instance's cluster.
func (cm *Commands) SetHealth(ctx context.Context, by Actor, k Key, id InstanceID, healthy bool) error {
	if id.Cluster == "" {
		id.Cluster = resource.DefaultCluster
	}
	if cm.r.state.Cluster(k, id.Cluster).Checker.Type != CheckNone {
		cm.r.CatchUp(ctx, k, "", 0) // the checks may just have been turned off on another node
	}
	switch {
	case cm.r.state.Cluster(k, id.Cluster).Checker.Type != CheckNone:
		return fault.New(fault.Invalid, "health check is still working, service: %s, cluster: %s", k.Grouped(), id.Cluster).WithCode(CodeProbed)
	case cm.r.state.Persistent(k, id.IP, id.Port) == nil && cm.r.serviceKind(k) == ephemeralKind:
		return kindMismatch(k, true)
	}
	return cm.r.SaveProbeResults(ctx, by, []ProbeResult{{Key: k, Instance: id, Healthy: healthy}})
}

// ProbeResult is the result of probing a persistent instance.
type ProbeResult struct {
	Key      Key
	Instance InstanceID
	Healthy  bool
	// Detail describes the result in words.
	Detail string
}

// SaveProbeResults sets the health of persistent instances to the results of probes. Missing instances are
// ignored.
func (r *Registry) SaveProbeResults(ctx context.Context, by Actor, found []ProbeResult) error {
	ones := make([]*namingpb.Health_One, 0, len(found))
	for _, f := range found {
		ones = append(ones, &namingpb.Health_One{Key: keyPB(f.Key), Of: idPB(f.Instance), Healthy: f.Healthy, Detail: f.Detail})
		r.RecordProbe(f)
	}
	_, err := r.Commands.submit(ctx, KindHealth, &namingpb.Health{Ones: ones, Actor: by.pb(), AtMs: r.wall()})
	return err
}

// RecordProbe adds the result of a probe to the instance's history if the result has a Detail.
func (r *Registry) RecordProbe(f ProbeResult) {
	if f.Detail != "" {
		r.history.add(f.Key, f.Instance, HistoryEntry{AtMs: r.wall(), What: Probed, Detail: f.Detail, By: ProbeUser})
	}
}

// CreateService creates a service. It returns a Conflict fault with CodeServiceExists if the service exists,
// an Invalid fault if a setting is invalid, and a Limited fault if there are too many services.
func (cm *Commands) CreateService(ctx context.Context, by Actor, d Service) error {
	if cm.r.Exists(d.Key) {
		return fault.New(fault.Conflict, "specified service %s already exists!", d.Key.Grouped()).WithCode(CodeServiceExists)
	}
	return cm.saveService(ctx, by, d, namingpb.Describe_CREATE)
}

// UpdateService replaces the settings of an existing service. Whether its instances are ephemeral can't be
// changed. It returns a NotFound fault with CodeServiceAbsent if the service doesn't exist, and an Invalid
// fault if a setting is invalid.
func (cm *Commands) UpdateService(ctx context.Context, by Actor, d Service, only ...Condition) error {
	if !cm.r.ExistsAnywhere(ctx, d.Key) {
		return serviceNotFound(d.Key)
	}
	d.Ephemeral = cm.r.serviceKind(d.Key) != persistentKind
	return cm.saveService(ctx, by, d, namingpb.Describe_ANY, only...)
}

func serviceNotFound(k Key) *fault.Error {
	return fault.New(fault.NotFound, "service %s not found!", k.Grouped()).WithCode(CodeServiceAbsent)
}

func (cm *Commands) saveService(ctx context.Context, by Actor, d Service, mode namingpb.Describe_Mode, only ...Condition) error {
	d.Metadata = d.Metadata.normal()
	if err := checkService(&d, cm.r.cfg.MaxMetadata); err != nil {
		return err
	}
	_, err := cm.submit(ctx, KindDescribe, &namingpb.Describe{
		Key: keyPB(d.Key), Mode: mode, Ephemeral: d.Ephemeral, ProtectThreshold: d.ProtectThreshold, Metadata: pairsPB(d.Metadata),
		Selector: &namingpb.Selector{Type: d.Selector.Type, Expression: d.Selector.Expression}, Actor: by.pb(), AtMs: cm.r.wall(), MaxAll: cm.r.cfg.MaxServices,
		Conditions: conditionsPB(only),
	})
	return err
}

// RemoveService removes a service with its settings, clusters and overrides. It returns a NotFound fault with
// CodeServiceAbsent if the service doesn't exist, and an Invalid fault with CodeServiceNotEmpty if it has
// instances.
func (cm *Commands) RemoveService(ctx context.Context, by Actor, k Key) error {
	cm.r.CatchUp(ctx, k, "", 0)
	exists, n := cm.r.state.hasState(k), 0 // settings may remain after the service's last instance was removed
	s := cm.r.lock(&k)
	if s != nil {
		exists, n = exists || s.exists, len(s.sorted)
		s.mu.Unlock()
	}
	switch {
	case !exists:
		return serviceNotFound(k)
	case n > 0:
		return serviceNotEmpty(k)
	}
	if _, err := cm.submit(ctx, KindRemove, &namingpb.Remove{Key: keyPB(k), Actor: by.pb(), AtMs: cm.r.wall()}); err != nil {
		return err
	}
	if s = cm.r.lock(&k); s == nil {
		return nil
	}
	defer cm.r.release(s)
	if s.exists && s.settings == nil && len(s.sorted) == 0 {
		s.exists, s.kind = false, anyKind
		cm.r.Queries.keyCache.invalidate()
		s.changed()
	}
	return nil
}

// SetCluster sets the configuration of a cluster of an existing service. It returns a NotFound fault with
// CodeServiceAbsent if the service doesn't exist, an Invalid fault if a value is invalid, and a Limited fault
// if the service has too many clusters.
func (cm *Commands) SetCluster(ctx context.Context, by Actor, c Cluster, only ...Condition) error {
	if c.Name == "" {
		c.Name = resource.DefaultCluster
	}
	if err := resource.CheckCluster(c.Name); err != nil {
		return invalidName(err)
	}
	if c.CheckPort < 0 || c.CheckPort > 65535 {
		return fault.New(fault.Invalid, "the port %d must be from 0 to 65535", c.CheckPort).WithCode(CodePort)
	}
	c.UseInstancePort = c.UseInstancePort || c.CheckPort == 0 // port 0 can't be probed
	if err := CheckMetadata(c.Metadata, cm.r.cfg.MaxMetadata); err != nil {
		return err
	}
	x := &c.Checker
	if x.Type = strings.ToUpper(strings.TrimSpace(x.Type)); !slices.Contains([]string{CheckTCP, CheckHTTP, CheckMySQL, CheckGRPC, CheckNone}, x.Type) {
		*x = Checker{Type: CheckNone} // Nacos handles unknown types in the same way
	}
	if n := len(x.Path) + len(x.Headers) + len(x.User) + len(x.Password) + len(x.Command); n > 8192 {
		return fault.New(fault.Invalid, "the health check settings have %d characters, at most 8192 are allowed", n).WithCode(CodeMetadata)
	}
	if !cm.r.ExistsAnywhere(ctx, c.Key) {
		return serviceNotFound(c.Key)
	}
	wasChecked := cm.r.state.Cluster(c.Key, c.Name).Checker.Type != CheckNone
	_, err := cm.submit(ctx, KindSetCluster, &namingpb.SetCluster{
		Key: keyPB(c.Key), Cluster: c.Name, CheckPort: int32(c.CheckPort), UseInstancePort: c.UseInstancePort, Metadata: pairsPB(c.Metadata),
		Checker: &namingpb.Checker{Type: x.Type, Path: x.Path, Headers: x.Headers, Expected: int32(x.Expected), User: x.User, Password: x.Password, Command: x.Command},
		Actor:   by.pb(), AtMs: cm.r.wall(), MaxClusters: maxClusters, Conditions: conditionsPB(only),
	})
	if err != nil || x.Type != CheckNone || !wasChecked {
		return err
	}
	return cm.markClusterHealthy(ctx, by, c.Key, c.Name)
}

// markClusterHealthy marks the persistent instances of a cluster as healthy. It is called when health checks
// are turned off, because their last results then no longer count.
func (cm *Commands) markClusterHealthy(ctx context.Context, by Actor, k Key, cluster string) error {
	var found []ProbeResult
	for _, i := range cm.r.Instances(k, cluster) {
		if !i.Ephemeral && !i.Healthy {
			found = append(found, ProbeResult{Key: k, Instance: i.Of(), Healthy: true})
		}
	}
	if len(found) == 0 {
		return nil
	}
	return cm.r.SaveProbeResults(ctx, by, found)
}

// SetSwitch sets a switch for the whole cluster. If hereOnly is set, it sets the switch only on this node,
// until the node restarts or the switch is set for the cluster. Unknown entries are ignored, as in Nacos. It
// returns an Invalid fault with switches.CodeInvalid if the value is invalid.
func (r *Registry) SetSwitch(ctx context.Context, by Actor, entry, value string, hereOnly bool) error {
	entry, value, err := switches.Check(entry, value)
	if err != nil || entry == "" {
		return err
	}
	if hereOnly {
		r.switches.SetLocal(entry, value)
		r.wakeRun()
		return nil
	}
	if _, err := r.Commands.submit(ctx, KindSwitch, &namingpb.Switch{Entry: entry, Value: value, Actor: by.pb(), AtMs: r.wall()}); err != nil {
		return err
	}
	// Remove the local value explicitly, because the registry may not be notified if the row did not change.
	r.switches.ClearLocal(entry)
	r.wakeRun()
	return nil
}

func (cm *Commands) submit(ctx context.Context, kind journal.Kind, m proto.Message) (Outcome, error) {
	return journal.SubmitMessage[Outcome](ctx, cm.journal, cm.r.cfg.SubmitTimeout, kind, m)
}
