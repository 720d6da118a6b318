package naming

import (
	"cmp"
	"fmt"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindRegister && kind <= KindOverrides }

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	return s.Decide(cmd)
}

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

// applyChange applies a change of the durable state to the registry. It runs on the goroutine that applies
// commands.
func (r *Registry) applyChange(c journal.Change, by Actor) {
	past := by.historical
	if by == loadActor {
		by = Actor{}
		r.loading.Store(max(modifiedMs(c), 1))
		defer r.loading.Store(0)
	}
	switch c := c.(type) {
	case InstanceChange:
		r.applyPersistent(c, by)
		if r.cfg.PersistentChanged != nil {
			r.cfg.PersistentChanged(c.Before, c.After)
		}
	case ServiceChange:
		r.applyService(cmp.Or(c.After, c.Before).Key, c.After, by)
	case ClusterChange:
		if row := cmp.Or(c.After, c.Before); r.cfg.ClusterChanged != nil {
			r.cfg.ClusterChanged(row.Key, row.Name)
		}
	case OverrideChange:
		row := cmp.Or(c.After, c.Before)
		r.Overrides.trackDrain(c, overrideRow{row.Key, row.Of}, !past && (r.cfg.IsCurrent == nil || r.cfg.IsCurrent()))
		r.applyOverride(row.Key, row.Of, c.After, by)
	case SwitchChange:
		r.switches.SetCluster(r.state.Switches())
		r.switches.ClearLocal(cmp.Or(c.After, c.Before).Entry)
		r.wakeRun()
	}
}

// modifiedMs returns when a loaded instance was last registered, 0 for other rows.
func modifiedMs(c journal.Change) int64 {
	if c, ok := c.(InstanceChange); ok && c.After != nil {
		return c.After.ModifiedMs
	}
	return 0
}

// applyPersistent publishes or removes a persistent instance. Its client is identified by the instance's
// address and port.
func (r *Registry) applyPersistent(c InstanceChange, by Actor) {
	row := cmp.Or(c.After, c.Before)
	a := clientAddr{addr{row.Instance.IP, row.Instance.Port}, false}
	if c.After == nil {
		if client := r.addrSession(a); client != nil {
			client.unpublish(row.Key, reasonDeregistered, by.String())
		}
		return
	}
	instance := c.After.Instance
	instance.Cluster, instance.Metadata = r.interner.text(instance.Cluster), r.interner.metadata(instance.Metadata)
	author := by.String()
	if author == "" { // loaded, or from a restored snapshot
		author = Actor{User: c.After.User, IP: c.After.IP}.String()
	}
	client := r.getOrCreateSession(a)
	instance.IP = client.client.IP
	// This can't fail: the state has accepted the instance, and only this goroutine closes the clients of
	// persistent instances.
	_ = client.publish(row.Key, []*Instance{&instance}, author)
}

func (r *Registry) applyService(k Key, after *Service, by Actor) {
	s, err := r.getOrCreateLocked(&k, true)
	if err != nil {
		return // can't happen: the limit is ignored
	}
	defer r.release(s)
	was := s.exists
	s.setSettings(after)
	kind := ServiceDescribed
	if after != nil {
		s.exists = true
	} else {
		kind = ServiceRemoved
		if s.exists = len(s.sorted) > 0; !s.exists {
			s.kind = anyKind
		}
	}
	if was != s.exists || after == nil {
		r.Queries.keyCache.invalidate()
	}
	s.changed()
	r.events.add(r, Event{Kind: kind, Key: s.key, By: by.String()})
}

// applyOverride sets the override of an instance. If `after` is nil, it removes the override.
func (r *Registry) applyOverride(k Key, id InstanceID, after *Override, by Actor) {
	r.noteOverride(k, id, after, by)
	s := r.lock(&k)
	if s == nil {
		return
	}
	defer r.release(s)
	s.overrides = set(s.overrides, id, after)
	changed := s.remembered[id].Instance != nil
	for n, x := range s.entriesNamed(&Instance{IP: id.IP, Port: id.Port, Cluster: id.Cluster}) {
		before := x.shown
		if x.shown = s.withOverride(x.registered); before.same(x.shown) {
			continue
		}
		changed = true
		if x.pub.heartbeat != nil {
			x.pub.resetHeartbeatTimer()
		}
		if n == 0 {
			s.emitEvent(InstanceOverridden, x, s.registry.difference(before, x.shown), by.String())
		}
	}
	if changed {
		s.changed()
	}
}

func (r *Registry) noteOverride(k Key, id InstanceID, after *Override, by Actor) {
	n := HistoryEntry{AtMs: r.wall(), What: OverrideRemoved, By: by.String()}
	if after != nil {
		n.What, n.Detail = OverrideSet, after.String()
		n.By, n.AtMs = Actor{User: after.User, IP: after.IP}.String(), after.AtMs
	}
	r.history.add(k, id, n)
}

// ProbeUser is the user name that is recorded for changes by health checks.
const ProbeUser = "probe"

// AuditRecords implements journal.Domain. Results of probes and automatic cleanup are not audited.
func (*State) AuditRecords(_ string, cmd journal.Command, outcome journal.Outcome) []journal.AuditRecord {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Execute returns the same error, which stops the node
	}
	by, ok := m.(interface{ GetActor() *namingpb.Actor })
	if !ok || by.GetActor() == nil || by.GetActor().User == ProbeUser && by.GetActor().Ip == "" {
		return nil
	}
	if out, ok := outcome.(Outcome); ok && fault.CodeOf(out.Err()) == CodeOutdated {
		return nil // the submitter plans the change again
	}
	switch m := m.(type) {
	case *namingpb.Register:
		return auditEntry("instance.register", by.GetActor(), m.Key, m.Instance.GetOf())
	case *namingpb.Deregister:
		if out, ok := outcome.(Outcome); ok && !out.Existed {
			return nil
		}
		return auditEntry("instance.remove", by.GetActor(), m.Key, m.Of)
	case *namingpb.Health:
		var all []journal.AuditRecord
		for _, one := range m.Ones {
			all = append(all, auditEntry("instance.health", by.GetActor(), one.Key, one.Of)...)
		}
		return all
	case *namingpb.Describe:
		if m.Mode == namingpb.Describe_CREATE {
			return auditEntry("service.create", by.GetActor(), m.Key, nil)
		}
		return auditEntry("service.update", by.GetActor(), m.Key, nil)
	case *namingpb.Remove:
		return auditEntry("service.remove", by.GetActor(), m.Key, nil)
	case *namingpb.SetCluster:
		d := auditEntry("service.cluster", by.GetActor(), m.Key, nil)
		d[0].Part = m.Cluster
		return d
	case *namingpb.Override:
		return auditOverride(m)
	case *namingpb.Overrides:
		var all []journal.AuditRecord
		for _, one := range m.Overrides {
			all = append(all, auditOverride(one)...)
		}
		return all
	case *namingpb.Switch:
		return []journal.AuditRecord{{Action: "naming.switch", User: m.Actor.User, IP: m.Actor.Ip, Name: m.Entry, Part: m.Value}}
	case *namingpb.Adopt:
		return []journal.AuditRecord{{Action: "service.adopt", User: m.Actor.User, IP: m.Actor.Ip, Part: fmt.Sprintf("%d rows", len(m.Rows))}}
	}
	return nil
}

func auditOverride(m *namingpb.Override) []journal.AuditRecord {
	switch {
	case m.Drain != nil:
		return auditEntry("instance.drain", m.Actor, m.Key, m.Of)
	case m.Clear:
		return auditEntry("instance.restore", m.Actor, m.Key, m.Of)
	}
	return auditEntry("instance.override", m.Actor, m.Key, m.Of)
}

func auditEntry(action string, by *namingpb.Actor, k *namingpb.Key, id *namingpb.Of) []journal.AuditRecord {
	d := journal.AuditRecord{Action: action, User: by.GetUser(), IP: by.GetIp(), Namespace: k.GetNamespace(), Group: k.GetGroup(), Name: k.GetName()}
	if id != nil {
		id := idOf(id)
		id.Cluster = cmp.Or(id.Cluster, resource.DefaultCluster)
		d.Part = id.String()
	}
	return []journal.AuditRecord{d}
}

// isRow reports whether c changes a row of the registry.
func isRow(c journal.Change) bool {
	switch c.(type) {
	case InstanceChange, ServiceChange, ClusterChange, OverrideChange, SwitchChange:
		return true
	}
	return false
}

// ApplyExternal implements journal.Domain. The actor of a change is known only if the new row names its
// author. Rows that are already up to date are ignored.
func (s *State) ApplyExternal(changes ...journal.Change) {
	for _, c := range changes {
		if isRow(c) {
			s.applyExternal(c)
		}
	}
}

func (s *State) applyExternal(c journal.Change) {
	s.mu.Lock()
	// Compare with the current row of this node. c.Before is the row that another node replaced, which may be
	// different.
	change := combineChanges(s.currentRow(c), c)
	if change != nil {
		s.put(change)
	}
	s.mu.Unlock()
	if change != nil {
		s.notifyWatcher([]journal.Change{change}, authorOf(change))
	}
}

// currentRow returns this node's current version of the row that c changes, as a change whose Before is nil.
// The caller holds mu.
func (s *State) currentRow(c journal.Change) journal.Change {
	h := s.services[serviceOf(c)]
	if h == nil {
		h = &serviceState{}
	}
	switch k := rowKey(c).(type) {
	case instanceRow:
		return InstanceChange{After: h.instances[k.addr]}
	case serviceRow:
		return ServiceChange{After: h.service}
	case clusterRow:
		return ClusterChange{After: h.clusters[k.name]}
	case overrideRow:
		return OverrideChange{After: h.overrides[k.id]}
	case switchRow:
		return SwitchChange{After: s.switches[k.entry]}
	}
	return nil
}

// serviceOf returns the key of the service that c affects. For a switch, it returns the zero Key.
func serviceOf(c journal.Change) Key {
	switch k := rowKey(c).(type) {
	case instanceRow:
		return k.key
	case serviceRow:
		return k.key
	case clusterRow:
		return k.key
	case overrideRow:
		return k.key
	}
	return Key{}
}

// authorOf returns the author of a change, if its new row has one.
func authorOf(c journal.Change) Actor {
	switch c := c.(type) {
	case InstanceChange:
		// Health changes come from probes, not from the user who registered the instance.
		if c.After != nil && (c.Before == nil || c.Before.Instance.Healthy == c.After.Instance.Healthy) {
			return Actor{User: c.After.User, IP: c.After.IP}
		}
	case ServiceChange:
		if c.After != nil {
			return Actor{User: c.After.User, IP: c.After.IP}
		}
	case OverrideChange:
		if c.After != nil {
			return Actor{User: c.After.User, IP: c.After.IP}
		}
	}
	return Actor{}
}
