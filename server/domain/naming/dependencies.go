package naming

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Touched lists the rows that must be loaded before State can execute a command.
type Touched struct {
	// Rows are single rows. Each is a change whose After has only the key fields set.
	Rows []journal.Change
	// Services are services for which all rows are needed, except the rows of persistent instances.
	Services []Key
	// Counted lists the services for which the number of persistent instances is needed.
	Counted []Key
}

// Touches returns the rows that must be loaded before State can execute cmd. Stores that load rows on demand
// use it.
func Touches(cmd journal.Command) (t Touched, err error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return t, err
	}
	switch m := m.(type) {
	case *namingpb.Register:
		key := keyOf(m.Key)
		t.instance(m.Key, m.Instance.GetOf())
		t.Rows = append(t.Rows, ServiceChange{After: &Service{Key: key}}, ClusterChange{After: &Cluster{Key: key, Name: m.Instance.GetOf().GetCluster()}})
		t.Counted = []Key{key}
	case *namingpb.Deregister:
		t.instance(m.Key, m.Of)
	case *namingpb.Health:
		for _, one := range m.Ones {
			t.instance(one.Key, one.Of)
		}
	case *namingpb.Describe:
		t.Rows, t.Counted = []journal.Change{ServiceChange{After: &Service{Key: keyOf(m.Key)}}}, []Key{keyOf(m.Key)}
	case *namingpb.Remove:
		t.Services, t.Counted = []Key{keyOf(m.Key)}, []Key{keyOf(m.Key)}
	case *namingpb.SetCluster:
		t.Services = []Key{keyOf(m.Key)}
	case *namingpb.Override:
		t.override(m.Key, m.Of)
	case *namingpb.Overrides:
		for _, one := range m.Overrides {
			t.override(one.Key, one.Of)
		}
	case *namingpb.Sweep:
		for _, one := range m.Ones {
			t.override(one.Key, one.Of)
		}
	case *namingpb.Adopt:
		for _, r := range m.Rows {
			t.adopt(r)
		}
	case *namingpb.Switch:
		t.Rows = []journal.Change{SwitchChange{After: &Switch{Entry: m.Entry}}}
	}
	for _, c := range conditionsOf(m) {
		for _, seen := range c.AnyOf {
			t.seen(seen)
		}
	}
	return t, nil
}

func (t *Touched) instance(k *namingpb.Key, id *namingpb.Of) {
	t.Rows = append(t.Rows, InstanceChange{After: &Persistent{Key: keyOf(k), Instance: Instance{IP: id.GetIp(), Port: int(id.GetPort())}}})
}

func (t *Touched) override(k *namingpb.Key, id *namingpb.Of) {
	t.Rows = append(t.Rows, OverrideChange{After: &Override{Key: keyOf(k), Of: idOf(id)}})
}

// Totals are the numbers of rows of each kind.
type Totals struct{ Instances, Services, Overrides int64 }

// Totals returns the numbers of rows.
func (s *State) Totals() Totals {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return Totals{s.persistent, s.described, s.overrides}
}

// SetTotals sets the total numbers of rows, and the number of persistent instances of each service in
// Touched.Counted. Call it if s was loaded only partially, with the rows needed for a group of commands.
func (s *State) SetTotals(all Totals, instances map[Key]int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.persistent, s.described, s.overrides = all.Instances, all.Services, all.Overrides
	for k, n := range instances {
		if n > 0 {
			h := s.getOrCreate(k)
			h.unloaded = n - int64(len(h.instances))
		}
	}
}
