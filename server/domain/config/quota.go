package config

import (
	"context"
	"fmt"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// String names the owner of the quota row.
func (c capacityKey) String() string {
	if c.namespace == "" {
		return "group " + c.group
	}
	return "namespace " + c.namespace
}

// DefaultLimits returns the limits that the settings give a namespace, a group or, if both are empty, the cluster.
// 0 means no limit.
func (s *Service) DefaultLimits(namespace, group string) Capacity {
	defaults := Capacity{Quota: s.quota.GetCluster(), MaxSize: s.quota.GetMaxSize()}
	switch {
	case namespace != "":
		defaults.Quota = s.quota.GetNamespace()
	case group != "":
		defaults.Quota = s.quota.GetGroup()
	}
	return defaults
}

// CheckRoom checks whether the quotas currently allow publishing all these keys. If not, it returns the quota
// fault.
func (s *Service) CheckRoom(keys []Key) error {
	if !s.quota.GetCheck() {
		return nil
	}
	var order []capacityKey
	added, total := make(map[capacityKey]int64), int64(0)
	for _, k := range keys {
		if s.state.Get(k).hasFormal() {
			continue
		}
		ck := capacityOf(k)
		if added[ck] == 0 {
			order = append(order, ck)
		}
		added[ck]++
		total++
	}
	for _, ck := range order {
		if f := s.state.checkCountQuota(ck, s.quota, added[ck]); f != nil {
			return f
		}
	}
	if total > 0 {
		if f := s.state.checkClusterQuota(s.quota, total); f != nil {
			return f
		}
	}
	return nil
}

// checkCountQuota returns a fault if adding configurations would exceed the quota of the namespace or group ck, or
// the quota of the cluster. `more` is the number of configurations to add.
func (s *State) checkCountQuota(ck capacityKey, q *configpb.Quota, more int64) *fault.Error {
	if f := s.checkOwnQuota(ck, q, more); f != nil {
		return f
	}
	return s.checkClusterQuota(q, more)
}

// checkOwnQuota does the same as checkCountQuota, but ignores the quota of the cluster.
func (s *State) checkOwnQuota(ck capacityKey, q *configpb.Quota, more int64) *fault.Error {
	most, code := q.Namespace, CodeQuotaNamespace
	if ck.namespace == "" {
		most, code = q.Group, CodeQuotaGroup
	}
	if row := s.Capacity(ck.namespace, ck.group); row != nil && row.Quota > 0 {
		most = row.Quota
	}
	if used := s.Usage(ck.namespace, ck.group); most > 0 && used+more > most {
		return fault.New(fault.Limited, "%s has %d configurations, the quota is %d%s", ck, used, most, excessText(more)).WithCode(code)
	}
	return nil
}

func (s *State) checkClusterQuota(q *configpb.Quota, more int64) *fault.Error {
	most := q.Cluster
	if c := s.Capacity("", ""); c != nil && c.Quota > 0 {
		most = c.Quota
	}
	if used := s.Usage("", ""); most > 0 && used+more > most {
		return fault.New(fault.Limited, "the cluster has %d configurations, the quota is %d%s", used, most, excessText(more)).WithCode(CodeQuotaCluster)
	}
	return nil
}

func excessText(more int64) string {
	if more <= 1 {
		return ""
	}
	return fmt.Sprintf("; %d more do not fit", more)
}

// CapacityUse is a quota row with its current usage.
type CapacityUse struct {
	Capacity
	Usage int64
}

// Capacity returns the quota row of a namespace with its usage. If namespace is empty, it returns the row of
// a group in the default namespace. If both are empty, it returns the row of the cluster. As in Nacos, a
// missing row is created.
func (s *Service) Capacity(ctx context.Context, by journal.Actor, namespace, group string) (CapacityUse, error) {
	row := s.state.Capacity(namespace, group)
	if row == nil {
		var err error
		if row, err = s.setCapacity(ctx, by, namespace, group, CapacityLimits{}); err != nil {
			return CapacityUse{}, err
		}
	}
	return CapacityUse{Capacity: *row, Usage: s.state.Usage(namespace, group)}, nil
}

// CapacityLimits are the new limits of a quota row. A limit that is nil stays unchanged.
type CapacityLimits struct{ Quota, MaxSize, MaxAggrCount, MaxAggrSize *int64 }

// SetCapacity changes a quota row. It returns an Invalid fault if no limit is given, if a limit is below 1,
// or for the default namespace, which has quotas only per group.
func (s *Service) SetCapacity(ctx context.Context, by journal.Actor, namespace, group string, l CapacityLimits) error {
	if namespace == resource.DefaultNamespace {
		return fault.New(fault.Invalid, "the namespace public has no quota of its own; set the quota of a group instead")
	}
	given := false
	for _, v := range []*int64{l.Quota, l.MaxSize, l.MaxAggrCount, l.MaxAggrSize} {
		if v == nil {
			continue
		}
		if given = true; *v < 1 {
			return fault.New(fault.Invalid, "a capacity limit is %d, must be at least 1", *v)
		}
	}
	if !given {
		return fault.New(fault.Invalid, "set at least one of quota, maxSize, maxAggrCount and maxAggrSize")
	}
	_, err := s.setCapacity(ctx, by, namespace, group, l)
	return err
}

func (s *Service) setCapacity(ctx context.Context, by journal.Actor, namespace, group string, l CapacityLimits) (*Capacity, error) {
	m := &configpb.SetCapacity{Quota: l.Quota, MaxSize: l.MaxSize, MaxAggrCount: l.MaxAggrCount, MaxAggrSize: l.MaxAggrSize, AtMs: clock.Millis(s.clock), Actor: actorPB(by)}
	if namespace != "" {
		m.Of = &configpb.SetCapacity_Namespace{Namespace: namespace}
	} else {
		m.Of = &configpb.SetCapacity_Group{Group: group}
	}
	out, err := s.submit(ctx, KindSetCapacity, m)
	return out.Capacity, err
}

// Room finds out which changes the quotas would refuse, without making them.
type Room struct {
	service *Service
	added   setRoom
}

// NewRoom returns a Room that starts from the current configurations.
func (s *Service) NewRoom() *Room {
	return &Room{service: s, added: setRoom{decision: &decision{State: s.state}, added: make(map[capacityKey]int64)}}
}

// Assume counts n more configurations in the namespace and group of k, or fewer if n is negative.
func (r *Room) Assume(k Key, n int64) { r.added.add(k, n) }

// Take returns a fault if a change exceeds a quota. Otherwise, it counts the change.
func (r *Room) Take(item SetItem) error {
	s, k := r.service, item.Key()
	now := s.state.Get(k)
	if item.Publish == nil || item.Publish.Gray != nil {
		if item.Publish == nil && now.hasFormal() {
			r.added.add(k, -1)
		}
		return nil
	}
	_, content := item.Publish.forPlugin(now)
	f := s.state.checkQuota(k, s.quota, len(content), false)
	if f == nil && !now.hasFormal() {
		f = r.added.insert(k, s.quota)
	}
	return Outcome{Fault: f}.Err()
}
