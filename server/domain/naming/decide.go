package naming

import (
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

var messages = journal.Messages{
	KindRegister:   &namingpb.Register{},
	KindDeregister: &namingpb.Deregister{},
	KindHealth:     &namingpb.Health{},
	KindDescribe:   &namingpb.Describe{},
	KindRemove:     &namingpb.Remove{},
	KindSetCluster: &namingpb.SetCluster{},
	KindOverride:   &namingpb.Override{},
	KindSweep:      &namingpb.Sweep{},
	KindSwitch:     &namingpb.Switch{},
	KindAdopt:      &namingpb.Adopt{},
	KindOverrides:  &namingpb.Overrides{},
}

// Decide executes cmd on the current state, and returns the outcome with the changed rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	s.mu.Lock()
	out, changes := s.execute(m)
	s.mu.Unlock()
	out.Changed = len(changes) > 0
	by := Actor{}
	if a, ok := m.(interface{ GetActor() *namingpb.Actor }); ok {
		by = Actor{User: a.GetActor().GetUser(), IP: a.GetActor().GetIp(), Client: a.GetActor().GetClient()}
	}
	_, by.historical = m.(*namingpb.Adopt)
	s.notifyWatcher(changes, by)
	if sw, ok := m.(*namingpb.Switch); ok && len(changes) == 0 {
		// Notify the watcher even if no row changed. Nodes that have a local value for this switch then
		// remove it.
		s.notifyWatcher([]journal.Change{SwitchChange{Before: &Switch{Entry: sw.Entry}}}, by)
	}
	return out, changes, nil
}

// execute decides a command and applies its changes. The caller holds mu.
func (s *State) execute(m proto.Message) (Outcome, []journal.Change) {
	if refusal := s.checkConditions(conditionsOf(m)); refusal != nil {
		return Outcome{Fault: refusal}, nil
	}
	switch m := m.(type) {
	case *namingpb.Adopt:
		return s.adopt(m)
	case *namingpb.Overrides:
		return s.overrideAll(m)
	}
	out, changes := s.decide(m)
	for _, c := range changes {
		s.put(c)
	}
	return out, changes
}

// overrideAll decides and applies the overrides one by one, because each counts towards the limit. If one is refused, it
// reverts the earlier ones.
func (s *State) overrideAll(m *namingpb.Overrides) (_ Outcome, all []journal.Change) {
	for _, one := range m.Overrides {
		out, changes := s.execute(one)
		if out.Fault != nil {
			for _, c := range slices.Backward(all) {
				made := c.(OverrideChange)
				s.put(OverrideChange{Before: made.After, After: made.Before})
			}
			return Outcome{Fault: out.Fault}, nil
		}
		all = append(all, changes...)
	}
	return Outcome{}, all
}

func (s *State) decide(m proto.Message) (Outcome, []journal.Change) {
	switch m := m.(type) {
	case *namingpb.Register:
		return s.register(m)
	case *namingpb.Deregister:
		existing := s.instance(m.Key, m.Of)
		if existing == nil {
			return Outcome{}, nil
		}
		return Outcome{Existed: true}, []journal.Change{InstanceChange{Before: existing}}
	case *namingpb.Health:
		return Outcome{}, s.health(m)
	case *namingpb.Describe:
		return s.describe(m)
	case *namingpb.Remove:
		return s.remove(m)
	case *namingpb.SetCluster:
		return s.setCluster(m)
	case *namingpb.Override:
		return s.override(m)
	case *namingpb.Sweep:
		return Outcome{}, s.sweep(m)
	case *namingpb.Switch:
		return Outcome{}, s.setSwitch(m)
	}
	return Outcome{}, nil
}

func refuse(kind fault.Kind, code fault.Code, format string, args ...any) (Outcome, []journal.Change) {
	return Outcome{Fault: fault.New(kind, format, args...).WithCode(code)}, nil
}

func (s *State) instance(k *namingpb.Key, id *namingpb.Of) *Persistent {
	if h := s.services[keyOf(k)]; h != nil {
		return h.instances[addr{id.GetIp(), int(id.GetPort())}]
	}
	return nil
}

// kindReservation is how long, in ms, a service that was created for ephemeral instances rejects persistent ones.
// RegisterPersistent avoids the rejection by retrying with a later timestamp. The rule can't be removed: a replay of
// the raft log must reach the same decisions.
const kindReservation = 60_000

func (s *State) register(m *namingpb.Register) (Outcome, []journal.Change) {
	key, i := keyOf(m.Key), instanceOf(m.Instance)
	h := s.services[key]
	var before *Persistent
	if h != nil {
		if h.service != nil && h.service.Ephemeral && h.count() == 0 && m.AtMs-h.service.CreatedMs < kindReservation {
			return Outcome{Fault: kindMismatch(key, true)}, nil
		}
		before = h.instances[addr{i.IP, i.Port}]
	}
	var changes []journal.Change
	if h != nil && h.service != nil && h.service.Ephemeral {
		kind := *h.service // the service has no ephemeral instances, so it can change its kind
		kind.Ephemeral = false
		changes = append(changes, ServiceChange{h.service, &kind})
	}
	after := &Persistent{
		Key: key, Instance: i, User: m.Actor.GetUser(), IP: m.Actor.GetIp(), CreatedMs: m.AtMs, ModifiedMs: m.AtMs,
	}
	if before != nil {
		after.Key, after.CreatedMs = before.Key, before.CreatedMs
		if c := h.clusters[i.Cluster]; before.Instance.Cluster == i.Cluster && (c == nil || c.Checker.Type != CheckNone) {
			// Keep the health that the last probe found.
			i.Healthy, after.Instance.Healthy = before.Instance.Healthy, before.Instance.Healthy
		}
		if before.Instance.same(&i) {
			return Outcome{Existed: true}, nil
		}
		return Outcome{Existed: true}, []journal.Change{InstanceChange{before, after}}
	}
	if h != nil && m.MaxService > 0 && h.count() >= m.MaxService {
		return refuse(fault.Limited, CodeLimit, "service %s has reached the limit of %d persistent instances (setting max-instances-per-service)", key, h.count())
	}
	if m.MaxAll > 0 && s.persistent >= m.MaxAll {
		return refuse(fault.Limited, CodeLimit, "limit of %d persistent instances reached (setting max-instances)", s.persistent)
	}
	return Outcome{}, append(changes, InstanceChange{nil, after})
}

// health returns a change for each instance whose health differs. If an instance is listed twice, the last
// one wins.
func (s *State) health(m *namingpb.Health) (changes []journal.Change) {
	at := make(map[*Persistent]int, len(m.Ones))
	for _, one := range m.Ones {
		existing := s.instance(one.Key, one.Of)
		if existing == nil || existing.Instance.Cluster != one.Of.GetCluster() {
			continue
		}
		if i, duplicate := at[existing]; duplicate {
			changes[i].(InstanceChange).After.Instance.Healthy = one.Healthy
			continue
		}
		after := *existing
		after.Instance.Healthy = one.Healthy
		at[existing] = len(changes)
		changes = append(changes, InstanceChange{existing, &after})
	}
	return slices.DeleteFunc(changes, func(c journal.Change) bool {
		x := c.(InstanceChange)
		return x.Before.Instance.Healthy == x.After.Instance.Healthy
	})
}

func (s *State) describe(m *namingpb.Describe) (Outcome, []journal.Change) {
	key := keyOf(m.Key)
	h := s.services[key]
	var before *Service
	if h != nil {
		before = h.service
	}
	switch {
	case m.Mode == namingpb.Describe_CREATE && (before != nil || h != nil && h.count() > 0):
		return refuse(fault.Conflict, CodeServiceExists, "specified service %s already exists!", key.Grouped())
	case before == nil && m.MaxAll > 0 && s.described >= m.MaxAll:
		return refuse(fault.Limited, CodeLimit, "limit of %d services reached (setting max-services)", s.described)
	}
	after := &Service{
		Key: key, Ephemeral: m.Ephemeral, ProtectThreshold: m.ProtectThreshold, Metadata: pairsOf(m.Metadata),
		Selector: Selector{Type: m.Selector.GetType(), Expression: m.Selector.GetExpression()},
		User:     m.Actor.GetUser(), IP: m.Actor.GetIp(), CreatedMs: m.AtMs, ModifiedMs: m.AtMs,
	}
	if h != nil && h.count() > 0 {
		after.Ephemeral = false
	}
	if before != nil {
		after.Key, after.CreatedMs, after.Ephemeral = before.Key, before.CreatedMs, before.Ephemeral
	}
	return Outcome{Existed: before != nil}, []journal.Change{ServiceChange{before, after}}
}

func (s *State) remove(m *namingpb.Remove) (Outcome, []journal.Change) {
	key := keyOf(m.Key)
	h := s.services[key]
	if h == nil {
		return Outcome{}, nil
	}
	if h.count() > 0 {
		return Outcome{Existed: true, Fault: serviceNotEmpty(key)}, nil
	}
	var changes []journal.Change
	if h.service != nil {
		changes = append(changes, ServiceChange{Before: h.service})
	}
	for _, c := range sorted(h.clusters) {
		changes = append(changes, ClusterChange{Before: c})
	}
	for _, o := range sortedOverrides(h.overrides) {
		changes = append(changes, OverrideChange{Before: o})
	}
	return Outcome{Existed: true}, changes
}

func (s *State) setCluster(m *namingpb.SetCluster) (Outcome, []journal.Change) {
	key := keyOf(m.Key)
	var before *Cluster
	if h := s.services[key]; h != nil {
		before = h.clusters[m.Cluster]
		if n := len(h.clusters); before == nil && m.MaxClusters > 0 && int64(n) >= m.MaxClusters {
			return refuse(fault.Limited, CodeLimit, "service %s has reached the limit of %d clusters", key, n)
		}
	}
	return Outcome{Existed: before != nil}, []journal.Change{ClusterChange{before, clusterOf(m)}}
}

func clusterOf(m *namingpb.SetCluster) *Cluster {
	c := m.Checker
	return &Cluster{
		Key: keyOf(m.Key), Name: m.Cluster, CheckPort: int(m.CheckPort), UseInstancePort: m.UseInstancePort, Metadata: pairsOf(m.Metadata), ModifiedMs: m.AtMs,
		Checker: Checker{
			Type: c.GetType(), Path: c.GetPath(), Headers: c.GetHeaders(), Expected: int(c.GetExpected()),
			User: c.GetUser(), Password: c.GetPassword(), Command: c.GetCommand(),
		},
	}
}

func (s *State) override(m *namingpb.Override) (Outcome, []journal.Change) {
	key, id := keyOf(m.Key), idOf(m.Of)
	var before *Override
	if h := s.services[key]; h != nil {
		before = h.overrides[id]
	}
	after, refusal := patched(before, m)
	if refusal != nil {
		return Outcome{Existed: before != nil, Fault: refusal}, nil
	}
	existed := before != nil && (!m.StopDrain || before.Drain != Drain{})
	if m.StopDrain && !m.Exact && !existed {
		return Outcome{}, nil // there is no drain to stop
	}
	if after == nil {
		if before == nil {
			return Outcome{}, nil
		}
		return Outcome{Existed: existed}, []journal.Change{OverrideChange{Before: before}}
	}
	if before == nil && m.MaxAll > 0 && s.overrides >= m.MaxAll {
		return refuse(fault.Limited, CodeLimit, "limit of %d instances with overrides reached; remove some", s.overrides)
	}
	return Outcome{Existed: existed}, []journal.Change{OverrideChange{before, after}}
}

// patched returns an override after the change m. nil stands for no override, also in the result.
func patched(before *Override, m *namingpb.Override) (*Override, *fault.Error) {
	if m.Clear {
		return nil, nil
	}
	after := &Override{Key: keyOf(m.Key), Of: idOf(m.Of)}
	if before != nil {
		*after = *before
	}
	after.User, after.IP, after.AtMs = m.Actor.GetUser(), m.Actor.GetIp(), m.AtMs
	after.Brief = m.Brief && (before == nil || before.Brief || replaces(m, before))
	if m.Exact {
		after.Enabled, after.Weight, after.Metadata = nil, nil, nil
	}
	if m.Enabled != nil {
		after.Enabled = m.Enabled
	}
	if m.Weight != nil {
		after.Weight = m.Weight
	}
	if m.ReplaceMetadata {
		after.Metadata = pairsOf(m.Metadata)
	} else {
		after.Metadata = pairsOf(m.Metadata).MergeOver(after.Metadata)
	}
	if d := m.Drain; d != nil {
		after.Drain = Drain{FromMs: d.FromMs, UntilMs: max(d.FromMs, d.UntilMs), OfflineMs: max(d.FromMs, d.UntilMs, d.OfflineMs)}
		after.HostDrain, after.HostAlsoDrained = d.OfHost, d.HostAlsoDrained
	}
	if m.StopDrain {
		after.Drain, after.HostDrain, after.HostAlsoDrained = Drain{}, false, false
	}
	if len(m.DropKeys) > 0 {
		after.Metadata = after.Metadata.Without(m.DropKeys...)
	}
	if err := CheckMetadata(after.Metadata, limitOrMax(m.MaxMetadata)); err != nil {
		return nil, err.(*fault.Error)
	}
	if after.empty() {
		return nil, nil
	}
	return after, nil
}

// replaces reports whether m replaces all settings of an existing override. If it does and m is temporary, a
// permanent override becomes temporary, too.
//
// replaces returns false if both m and the existing override take the instance offline. Otherwise, an application
// that disables its own instance on shutdown would make an operator's permanent setting temporary, and the instance
// would later come back online.
func replaces(m *namingpb.Override, before *Override) bool {
	if before.Enabled != nil && !*before.Enabled && m.Enabled != nil && !*m.Enabled {
		return false
	}
	return m.Enabled != nil && m.Weight != nil && m.ReplaceMetadata && before.Drain == Drain{}
}

func limitOrMax(n int64) int {
	if n <= 0 {
		return math.MaxInt
	}
	return int(n)
}

func (s *State) sweep(m *namingpb.Sweep) (changes []journal.Change) {
	seen := make(map[*Override]bool, len(m.Ones))
	for _, one := range m.Ones {
		h := s.services[keyOf(one.Key)]
		if h == nil {
			continue
		}
		if o := h.overrides[idOf(one.Of)]; o != nil && o.AtMs == one.AtMs && !seen[o] {
			seen[o] = true
			changes = append(changes, OverrideChange{Before: o})
		}
	}
	return changes
}

func (s *State) setSwitch(m *namingpb.Switch) []journal.Change {
	before := s.switches[m.Entry]
	if m.Value == "" {
		if before == nil {
			return nil
		}
		return []journal.Change{SwitchChange{Before: before}}
	}
	if before != nil && before.Value == m.Value {
		return nil
	}
	return []journal.Change{SwitchChange{before, &Switch{
		Entry: m.Entry, Value: m.Value, User: m.Actor.GetUser(), IP: m.Actor.GetIp(), AtMs: m.AtMs,
	}}}
}
