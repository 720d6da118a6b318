package naming

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

const firstKind journal.Kind = 300

// The kinds of commands of this package. Numbers are never reused.
const (
	KindRegister   = firstKind + 0
	KindDeregister = firstKind + 1
	KindHealth     = firstKind + 2
	KindDescribe   = firstKind + 3
	KindRemove     = firstKind + 4
	KindSetCluster = firstKind + 5
	KindOverride   = firstKind + 6
	KindSweep      = firstKind + 7
	KindSwitch     = firstKind + 8
	KindAdopt      = firstKind + 9
	KindOverrides  = firstKind + 10
)

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was refused, nil if it was accepted.
	Fault *fault.Error
	// Changed is true if the command changed anything. Existed is true if the affected instance, service or
	// setting existed before.
	Changed, Existed bool
	// Adopted has the result of each row that KindAdopt imports, in the order of the rows.
	Adopted []journal.Adopted
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State is the in-memory copy of the durable state, and executes commands on it. Only one goroutine may
// write. Reads are safe at any time.
type State struct {
	// watch is called for each change, without locks, on the goroutine that applies commands. It is nil for a
	// state without a registry.
	watch func(journal.Change, Actor)

	mu         sync.RWMutex
	services   map[Key]*serviceState
	persistent int64
	described  int64
	overrides  int64
	temporary  map[overrideRow]*Override // see Override.EndsWithInstance
	switches   map[string]*Switch
}

type serviceState struct {
	service   *Service
	clusters  map[string]*Cluster
	instances map[addr]*Persistent
	overrides map[InstanceID]*Override
	unloaded  int64 // instances that exist, but are not loaded; see SetTotals
}

// count returns the number of persistent instances, including those that are not loaded.
func (h *serviceState) count() int64 { return int64(len(h.instances)) + h.unloaded }

func (h *serviceState) empty() bool {
	return h.service == nil && len(h.clusters) == 0 && h.count() == 0 && len(h.overrides) == 0
}

// NewState returns an empty state.
func NewState() *State {
	return &State{services: make(map[Key]*serviceState), switches: make(map[string]*Switch)}
}

func (s *State) getOrCreate(k Key) *serviceState {
	h := s.services[k]
	if h == nil {
		h = &serviceState{}
		s.services[k] = h
	}
	return h
}

// put applies a change to the state. The caller holds mu.
func (s *State) put(c journal.Change) {
	switch c := c.(type) {
	case InstanceChange:
		s.persistent += count(c.Before, c.After)
		row := cmp.Or(c.After, c.Before)
		h, a := s.getOrCreate(row.Key), addr{row.Instance.IP, row.Instance.Port}
		h.instances = set(h.instances, a, c.After)
		s.dropIfEmpty(row.Key, h)
	case ServiceChange:
		s.described += count(c.Before, c.After)
		row := cmp.Or(c.After, c.Before)
		h := s.getOrCreate(row.Key)
		h.service = c.After
		s.dropIfEmpty(row.Key, h)
	case ClusterChange:
		row := cmp.Or(c.After, c.Before)
		h := s.getOrCreate(row.Key)
		h.clusters = set(h.clusters, row.Name, c.After)
		s.dropIfEmpty(row.Key, h)
	case OverrideChange:
		s.overrides += count(c.Before, c.After)
		row := cmp.Or(c.After, c.Before)
		h := s.getOrCreate(row.Key)
		h.overrides = set(h.overrides, row.Of, c.After)
		s.temporary = set(s.temporary, overrideRow{row.Key, row.Of}, temporaryOnly(c.After))
		s.dropIfEmpty(row.Key, h)
	case SwitchChange:
		s.switches = set(s.switches, cmp.Or(c.After, c.Before).Entry, c.After)
	}
}

func temporaryOnly(o *Override) *Override {
	if o.EndsWithInstance() {
		return o
	}
	return nil
}

func (s *State) dropIfEmpty(k Key, h *serviceState) {
	if h.empty() {
		delete(s.services, k)
	}
}

func count[T any](before, after *T) (n int64) {
	if before != nil {
		n--
	}
	if after != nil {
		n++
	}
	return n
}

func set[K comparable, V any](m map[K]*V, k K, v *V) map[K]*V {
	if v == nil {
		delete(m, k)
		return m
	}
	if m == nil {
		m = make(map[K]*V)
	}
	m[k] = v
	return m
}

// loadActor is the actor for rows that are loaded at startup.
var loadActor = Actor{Client: "\x00loaded", historical: true}

// Load implements journal.Domain. The registry applies the row without emitting an Event.
func (s *State) Load(c journal.Change) {
	if !isRow(c) {
		return
	}
	s.mu.Lock()
	s.put(c)
	s.mu.Unlock()
	s.notifyWatcher([]journal.Change{c}, loadActor)
}

func (s *State) notifyWatcher(changes []journal.Change, by Actor) {
	if s.watch != nil {
		for _, c := range changes {
			s.watch(c, by)
		}
	}
}

// Replace implements journal.Domain.
func (s *State) Replace(loaded journal.Domain) {
	from := loaded.(*State)
	before := s.Rows()
	s.mu.Lock()
	s.services, s.switches, s.temporary = from.services, from.switches, from.temporary
	s.persistent, s.described, s.overrides = from.persistent, from.described, from.overrides
	s.mu.Unlock()
	s.notifyWatcher(differences(before, s.Rows()), Actor{historical: true})
}

// differences returns the changes that turn `before` into `after`. Both are lists of rows as returned by Rows.
func differences(before, after []journal.Change) (changes []journal.Change) {
	rows := make(map[any]journal.Change, len(before))
	for _, c := range before {
		rows[rowKey(c)] = c
	}
	for _, c := range after {
		k := rowKey(c)
		was := rows[k]
		delete(rows, k)
		if x := combineChanges(was, c); x != nil {
			changes = append(changes, x)
		}
	}
	for _, c := range before { // removed rows, in their original order
		if was, exists := rows[rowKey(c)]; exists {
			changes = append(changes, combineChanges(was, nil))
		}
	}
	return changes
}

// combineChanges returns the change from one row to another of the same kind. Either row may be nil. The
// result is nil if both rows are equal.
func combineChanges(before, after journal.Change) journal.Change {
	switch cmp.Or(after, before).(type) {
	case InstanceChange:
		b, _ := before.(InstanceChange)
		a, _ := after.(InstanceChange)
		if !reflect.DeepEqual(a.After, b.After) {
			return InstanceChange{b.After, a.After}
		}
	case ServiceChange:
		b, _ := before.(ServiceChange)
		a, _ := after.(ServiceChange)
		if !reflect.DeepEqual(a.After, b.After) {
			return ServiceChange{b.After, a.After}
		}
	case ClusterChange:
		b, _ := before.(ClusterChange)
		a, _ := after.(ClusterChange)
		if !reflect.DeepEqual(a.After, b.After) {
			return ClusterChange{b.After, a.After}
		}
	case OverrideChange:
		b, _ := before.(OverrideChange)
		a, _ := after.(OverrideChange)
		if !reflect.DeepEqual(a.After, b.After) {
			return OverrideChange{b.After, a.After}
		}
	case SwitchChange:
		b, _ := before.(SwitchChange)
		a, _ := after.(SwitchChange)
		if !reflect.DeepEqual(a.After, b.After) {
			return SwitchChange{b.After, a.After}
		}
	}
	return nil
}

// The comparable keys that rowKey returns, one type for each kind of row.
type (
	instanceRow struct {
		key  Key
		addr addr
	}
	serviceRow struct{ key Key }
	clusterRow struct {
		key  Key
		name string
	}
	overrideRow struct {
		key Key
		id  InstanceID
	}
	switchRow struct{ entry string }
)

// rowKey returns the key of the row that c changes.
func rowKey(c journal.Change) any {
	switch c := c.(type) {
	case InstanceChange:
		row := cmp.Or(c.After, c.Before)
		return instanceRow{row.Key, addr{row.Instance.IP, row.Instance.Port}}
	case ServiceChange:
		return serviceRow{cmp.Or(c.After, c.Before).Key}
	case ClusterChange:
		row := cmp.Or(c.After, c.Before)
		return clusterRow{row.Key, row.Name}
	case OverrideChange:
		row := cmp.Or(c.After, c.Before)
		return overrideRow{row.Key, row.Of}
	case SwitchChange:
		return switchRow{cmp.Or(c.After, c.Before).Entry}
	}
	return nil
}

// Rows returns the whole state as the changes that create it, in a fixed order: services by key, each with
// its settings, clusters, instances and overrides, then the switches.
func (s *State) Rows() []journal.Change {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var rows []journal.Change
	for _, k := range slices.SortedFunc(maps.Keys(s.services), Key.Compare) {
		h := s.services[k]
		if h.service != nil {
			rows = append(rows, ServiceChange{After: h.service})
		}
		for _, name := range slices.Sorted(maps.Keys(h.clusters)) {
			rows = append(rows, ClusterChange{After: h.clusters[name]})
		}
		for _, a := range slices.SortedFunc(maps.Keys(h.instances), addr.compare) {
			rows = append(rows, InstanceChange{After: h.instances[a]})
		}
		for _, id := range slices.SortedFunc(maps.Keys(h.overrides), InstanceID.Compare) {
			rows = append(rows, OverrideChange{After: h.overrides[id]})
		}
	}
	for _, entry := range slices.Sorted(maps.Keys(s.switches)) {
		rows = append(rows, SwitchChange{After: s.switches[entry]})
	}
	return rows
}

// Persistent returns a persistent instance, nil when there is none.
func (s *State) Persistent(k Key, ip string, port int) *Persistent {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if h := s.services[k]; h != nil {
		return h.instances[addr{ip, port}]
	}
	return nil
}

// Service returns the settings of a service, or nil if it has no settings.
func (s *State) Service(k Key) *Service {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if h := s.services[k]; h != nil {
		return h.service
	}
	return nil
}

// Owners returns the owners of the services for which keep returns true, sorted and without duplicates. keep must not call
// the registry.
func (s *State) Owners(keep func(Key) bool) []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	owners := map[string]bool{}
	for k, h := range s.services {
		if owner := h.service.Owner(); owner != "" && keep(k) {
			owners[owner] = true
		}
	}
	return slices.Sorted(maps.Keys(owners))
}

// Cluster returns the settings of a cluster, or the default settings if it is not configured.
func (s *State) Cluster(k Key, name string) *Cluster {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if h := s.services[k]; h != nil && h.clusters[name] != nil {
		return h.clusters[name]
	}
	return DefaultClusterOf(k, name)
}

// Clusters returns the configured clusters of a service, sorted by name.
func (s *State) Clusters(k Key) []*Cluster {
	s.mu.RLock()
	defer s.mu.RUnlock()
	h := s.services[k]
	if h == nil {
		return nil
	}
	return slices.SortedFunc(maps.Values(h.clusters), func(a, b *Cluster) int { return strings.Compare(a.Name, b.Name) })
}

// Override returns the override of an instance, nil when there is none.
func (s *State) Override(k Key, id InstanceID) *Override {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if h := s.services[k]; h != nil {
		return h.overrides[id]
	}
	return nil
}

// Overrides returns the overrides of a service, sorted by instance.
func (s *State) Overrides(k Key) []*Override {
	s.mu.RLock()
	defer s.mu.RUnlock()
	h := s.services[k]
	if h == nil {
		return nil
	}
	return slices.SortedFunc(maps.Values(h.overrides), func(a, b *Override) int { return a.Of.Compare(b.Of) })
}

// OverridesAt returns the overrides of the instances at an address, in no particular order.
func (s *State) OverridesAt(ip string) []*Override {
	return slices.DeleteFunc(s.allOverrides(), func(o *Override) bool { return o.Of.IP != ip })
}

// OverridesIn returns the overrides in a namespace, in no particular order.
func (s *State) OverridesIn(namespace string) []*Override {
	return slices.DeleteFunc(s.allOverrides(), func(o *Override) bool { return o.Key.Namespace != namespace })
}

// allOverrides returns the overrides of all services, in no particular order.
func (s *State) allOverrides() []*Override {
	s.mu.RLock()
	defer s.mu.RUnlock()
	all := make([]*Override, 0, s.overrides)
	for _, h := range s.services {
		all = slices.AppendSeq(all, maps.Values(h.overrides))
	}
	return all
}

// hasState reports whether a service has any durable state.
func (s *State) hasState(k Key) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.services[k] != nil
}

// onlyClusters returns the services whose only durable state is configured clusters, in no particular order.
func (s *State) onlyClusters() (keys []Key) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for k, h := range s.services {
		if len(h.clusters) > 0 && h.service == nil && h.count() == 0 && len(h.overrides) == 0 {
			keys = append(keys, k)
		}
	}
	return keys
}

// temporaryOverrides returns the overrides of all services that end with their instance, in no particular order.
func (s *State) temporaryOverrides() []*Override {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.AppendSeq(make([]*Override, 0, len(s.temporary)), maps.Values(s.temporary))
}

// Switches returns the values of the switches that differ from the default, by entry.
func (s *State) Switches() map[string]string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	all := make(map[string]string, len(s.switches))
	for entry, sw := range s.switches {
		all[entry] = sw.Value
	}
	return all
}

// snapshot returns the settings and overrides of a service. The map is the caller's own copy.
func (s *State) snapshot(k Key) (*Service, map[InstanceID]*Override) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	h := s.services[k]
	if h == nil {
		return nil, nil
	}
	return h.service, maps.Clone(h.overrides)
}
