package naming

import (
	"encoding/json"
	"hash/fnv"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Seen is a part of the durable state as the submitter of a command has read it.
type Seen struct{ row *namingpb.Seen }

// Condition holds if at least one of its parts is unchanged. If a condition of a command doesn't hold, the command changes
// nothing and returns a Conflict fault with CodeOutdated.
type Condition []Seen

// SeenInstance describes an instance by its override and its persistent record. Both may be nil.
func SeenInstance(k Key, id InstanceID, o *Override, p *Persistent) Seen {
	return Seen{&namingpb.Seen{Key: keyPB(k), Part: &namingpb.Seen_Instance{Instance: idPB(id)}, Version: Hash(o, p)}}
}

// SeenService describes the settings of a service, which may be nil.
func SeenService(k Key, d *Service) Seen {
	return Seen{&namingpb.Seen{Key: keyPB(k), Version: Hash(d)}}
}

// SeenCluster describes the settings of a cluster, as State.Cluster returns them.
func SeenCluster(c *Cluster) Seen {
	return Seen{&namingpb.Seen{Key: keyPB(c.Key), Part: &namingpb.Seen_Cluster{Cluster: c.Name}, Version: Hash(c)}}
}

// Hash returns a hash of rows. It uses the JSON in which they are stored, so it is the same on all nodes and in the database.
func Hash(rows ...any) uint64 {
	h := fnv.New64a()
	_ = json.NewEncoder(h).Encode(rows) // stored rows can always be encoded
	return h.Sum64()
}

func conditionsPB(all []Condition) (list []*namingpb.Condition) {
	for _, c := range all {
		m := new(namingpb.Condition)
		for _, seen := range c {
			m.AnyOf = append(m.AnyOf, seen.row)
		}
		list = append(list, m)
	}
	return list
}

// conditionsOf returns the conditions of a command's message, if it has any.
func conditionsOf(m any) []*namingpb.Condition {
	if m, ok := m.(interface{ GetConditions() []*namingpb.Condition }); ok {
		return m.GetConditions()
	}
	return nil
}

// checkConditions returns a fault if one of the conditions doesn't hold. The caller holds mu.
func (s *State) checkConditions(all []*namingpb.Condition) *fault.Error {
	for _, c := range all {
		if !slices.ContainsFunc(c.AnyOf, s.isUnchanged) {
			return fault.New(fault.Conflict, "the service was changed at the same time").WithCode(CodeOutdated)
		}
	}
	return nil
}

func (s *State) isUnchanged(seen *namingpb.Seen) bool {
	key := keyOf(seen.Key)
	h := s.services[key]
	if h == nil {
		h = &serviceState{}
	}
	switch part := seen.Part.(type) {
	case *namingpb.Seen_Instance:
		id := idOf(part.Instance)
		return seen.Version == Hash(h.overrides[id], h.instances[addr{id.IP, id.Port}])
	case *namingpb.Seen_Cluster:
		c := h.clusters[part.Cluster]
		if c == nil {
			c = DefaultClusterOf(key, part.Cluster)
		}
		return seen.Version == Hash(c)
	}
	return seen.Version == Hash(h.service)
}

// seen adds the rows that isUnchanged reads.
func (t *Touched) seen(seen *namingpb.Seen) {
	key := keyOf(seen.Key)
	switch part := seen.Part.(type) {
	case *namingpb.Seen_Instance:
		t.override(seen.Key, part.Instance)
		t.instance(seen.Key, part.Instance)
	case *namingpb.Seen_Cluster:
		t.Rows = append(t.Rows, ClusterChange{After: &Cluster{Key: key, Name: part.Cluster}})
	default:
		t.Rows = append(t.Rows, ServiceChange{After: &Service{Key: key}})
	}
}
