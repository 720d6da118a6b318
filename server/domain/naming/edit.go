package naming

import (
	"cmp"
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Ramp says how to drain an instance: its weight falls to zero within Over, and it goes offline Wait later. The drain
// continues if the instance registers again or a node restarts.
type Ramp struct{ Over, Wait time.Duration }

// The durations of a drain for which an operator gives none.
const (
	DefaultDrainOver = time.Minute
	DefaultDrainWait = 10 * time.Second
)

// MaxDrain limits each duration of a Ramp.
const MaxDrain = 7 * 24 * time.Hour

// Goal is the state that an operator wants for an instance. Unlike a Patch, its effect depends on the present state.
type Goal struct {
	// Patch doesn't store that an instance is enabled, unless the instance has registered as offline. So the application can
	// still take itself offline.
	Patch
	// Clear removes the override, including its drain. The other fields are ignored.
	Clear bool
	// Ramp drains the instance. A drain with the same durations keeps running, and a different one continues from the
	// current weight. If the instance is offline already, its drain is complete at once.
	Ramp *Ramp
	// ForHost means that Ramp is for the instance's whole host. An instance keeps a drain of its own.
	ForHost bool
}

// Edit is a planned change of one instance's override; see Overrides.Plan.
type Edit struct {
	Key Key
	ID  InstanceID
	// Before and After are nil if there is no override.
	Before, After *Override
	// TakesOut means that the instance is serving now, and that the edit drains it, sets its weight to 0 or takes it offline.
	TakesOut bool

	seen    Seen
	message *namingpb.Override
}

// Changes reports whether the edit changes a setting.
func (e *Edit) Changes() bool { return SettingsVersion(e.Before) != SettingsVersion(e.After) }

// SettingsVersion returns a hash of what overrides set, whoever set it and when. An override may be nil.
func SettingsVersion(overrides ...*Override) uint64 {
	rows := make([]any, len(overrides))
	for n, o := range overrides {
		if o != nil {
			c := *o
			c.User, c.IP, c.AtMs, c.Metadata = "", "", 0, append(Metadata{}, o.Metadata...)
			rows[n] = c
		}
	}
	return Hash(rows...)
}

// Serves reports whether an instance with the override o is healthy and online, has a weight above 0, and isn't draining.
// o may be nil.
func Serves(i *Instance, o *Override) bool {
	o = cmp.Or(o, &Override{})
	isOnline := *cmp.Or(o.Enabled, &i.Enabled) && o.Drain == Drain{}
	return i.Healthy && isOnline && *cmp.Or(o.Weight, &i.Weight) != 0
}

// Plan returns the edit that takes an instance to a goal, and changes nothing. The faults are those of Set.
func (ov *Overrides) Plan(ctx context.Context, by Actor, k Key, id InstanceID, g Goal) (Edit, error) {
	id.Cluster = cmp.Or(id.Cluster, resource.DefaultCluster)
	m := g.message()
	if g.Clear {
		m = &namingpb.Override{Clear: true}
	}
	if err := ov.complete(ctx, by, k, id, m, g.Patch); err != nil {
		return Edit{}, err
	}
	k = keyOf(m.Key)
	e := Edit{Key: k, ID: id, Before: ov.r.state.Override(k, id), message: m}
	e.seen = SeenInstance(k, id, e.Before, ov.r.state.Persistent(k, id.IP, id.Port))
	registered := ov.registered(k, id)
	isOffline := registered != nil && !ov.withOverride(registered, e.Before).Enabled
	if r := g.Ramp; r != nil && !g.Clear {
		if min(r.Over, r.Wait) < 0 || max(r.Over, r.Wait) > MaxDrain {
			return Edit{}, fault.New(fault.Invalid, "ramp-down and grace period must be from 0 to %s each", MaxDrain).WithCode(CodeDrain)
		}
		m.Drain = ov.planDrain(e.Before, g, isOffline, m.AtMs)
	}
	if m.GetEnabled() {
		keepOnlineOnlyIfNeeded(m, e.Before, registered)
	}
	after, refusal := patched(e.Before, m)
	if refusal != nil {
		return Edit{}, refusal
	}
	if e.After = after; e.Changes() && after.isRedundantFor(registered) {
		e.After, m.Clear = nil, true
	}
	e.TakesOut = registered != nil && Serves(registered, e.Before) && !Serves(registered, after)
	return e, nil
}

// registered returns an instance without its override, also one from before a restart of the server, or nil.
func (ov *Overrides) registered(k Key, id InstanceID) *Instance {
	s := ov.r.lock(&k)
	if s == nil {
		return nil
	}
	defer s.mu.Unlock()
	if e := s.get(id); e != nil {
		return e.registered
	}
	return s.remembered[id].Instance
}

// withOverride returns i as it is now with the override o, which may be nil.
func (ov *Overrides) withOverride(i *Instance, o *Override) *Instance {
	if o == nil {
		return i
	}
	return o.applyTo(i, ov.DrainTime(o))
}

// planDrain returns the drain for g.Ramp. `before` is the present override, or nil.
func (ov *Overrides) planDrain(before *Override, g Goal, isOffline bool, nowMs int64) *namingpb.Drain {
	r := *g.Ramp
	if isOffline {
		r = Ramp{}
	}
	until := nowMs + r.Over.Milliseconds()
	d := Drain{nowMs, until, until + r.Wait.Milliseconds()}
	if before == nil || before.Drain == (Drain{}) {
		return drainPB(d, g.ForHost, false)
	}
	if !isOffline && before.hasRamp(r) || ov.DrainTime(before) >= before.Drain.OfflineMs {
		d = before.Drain
	} else {
		d = d.continueFrom(ov.LocalDrain(before), nowMs)
	}
	return drainPB(d, g.ForHost && before.HostDrain, !before.HostDrain && (g.ForHost || before.HostAlsoDrained))
}

// hasRamp reports whether the drain of o was requested with these durations.
func (o *Override) hasRamp(r Ramp) bool {
	d, over, wait := o.Drain, r.Over.Milliseconds(), r.Wait.Milliseconds()
	if d.UntilMs-d.FromMs == over && d.OfflineMs-d.UntilMs == wait {
		return true
	}
	// Drain.continueFrom has moved the start of a drain that replaced another one, and its weight may have been 0 already.
	return d.OfflineMs == o.AtMs+over+wait && (d.UntilMs == o.AtMs+over || d.UntilMs <= o.AtMs)
}

func drainPB(d Drain, ofHost, hostAlsoDrained bool) *namingpb.Drain {
	return &namingpb.Drain{FromMs: d.FromMs, UntilMs: d.UntilMs, OfflineMs: d.OfflineMs, OfHost: ofHost, HostAlsoDrained: hostAlsoDrained}
}

// Commit makes the edits that change something, all or none. If one of the edited instances has changed since Plan, or a
// further condition doesn't hold, it returns a Conflict fault with CodeOutdated.
func (ov *Overrides) Commit(ctx context.Context, edits []Edit, conditions ...Condition) error {
	m := new(namingpb.Overrides)
	for _, e := range edits {
		conditions = append(conditions, Condition{e.seen})
		if e.Changes() {
			m.Overrides, m.Actor = append(m.Overrides, e.message), e.message.Actor
		}
	}
	if len(m.Overrides) == 0 {
		return nil
	}
	m.Conditions = conditionsPB(conditions)
	_, err := ov.r.Commands.submit(ctx, KindOverrides, m)
	return err
}
