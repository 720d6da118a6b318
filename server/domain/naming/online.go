package naming

// An override that enables an instance hides the application's own decision to go offline. So it is stored only for an instance
// that has registered as offline, and ends when that instance registers as online, deregisters, or has been gone for a minute.

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// forcesOnline reports whether o enables its instance. o may be nil.
func (o *Override) forcesOnline() bool { return o != nil && o.Enabled != nil && *o.Enabled }

// EndsWithInstance reports whether o, or a part of it, ends soon after its instance is gone. o may be nil.
func (o *Override) EndsWithInstance() bool { return o != nil && o.Brief || o.forcesOnline() }

// Remainder returns the settings of o that outlast its instance, or nil if there are none.
func (o *Override) Remainder() *Override {
	rest := *o
	if o.forcesOnline() {
		rest.Enabled = nil
	}
	if o.Brief || rest.empty() {
		return nil
	}
	return &rest
}

// keepOnlineOnlyIfNeeded rewrites m, which enables an instance, so that the override has an enabled state only if the instance has
// registered as offline. `before` and `registered` may be nil.
func keepOnlineOnlyIfNeeded(m *namingpb.Override, before *Override, registered *Instance) {
	after, refusal := patched(before, m)
	if refusal != nil {
		return // the caller gets the same refusal
	}
	m.Exact, m.Weight, m.Metadata, m.Brief = true, after.Weight, pairsPB(after.Metadata), after.Brief
	m.ReplaceMetadata, m.DropKeys = false, nil
	if registered == nil || registered.Enabled {
		m.Enabled = nil
	}
}

// endNeedlessOnline removes the enabled state from those of the overrides whose instance has registered as online.
func (ov *Overrides) endNeedlessOnline(ctx context.Context, overrides ...*Override) error {
	return ov.endOnline(ctx, slices.DeleteFunc(slices.Clone(overrides), func(o *Override) bool {
		if !o.forcesOnline() {
			return true
		}
		i := ov.registered(o.Key, o.Of)
		return i == nil || !i.Enabled
	}))
}

// endOnline removes the enabled state from overrides, and keeps their other settings and their authors. If one was changed in the
// meantime, it leaves them to Tidy.
func (ov *Overrides) endOnline(ctx context.Context, overrides []*Override) error {
	if len(overrides) == 0 {
		return nil
	}
	for part := range slices.Chunk(overrides, maxSweepBatch) {
		m := new(namingpb.Overrides)
		for _, o := range part {
			seen := SeenInstance(o.Key, o.Of, o, ov.r.state.Persistent(o.Key, o.Of.IP, o.Of.Port))
			m.Conditions = append(m.Conditions, conditionsPB([]Condition{{seen}})...)
			m.Overrides = append(m.Overrides, &namingpb.Override{
				Key: keyPB(o.Key), Of: idPB(o.Of), Actor: Actor{User: o.User, IP: o.IP}.pb(), AtMs: o.AtMs,
				Exact: true, Weight: o.Weight, Metadata: pairsPB(o.Metadata), Brief: o.Brief,
			})
		}
		if out, err := ov.r.Commands.submit(ctx, KindOverrides, m); err != nil && out.Fault == nil {
			return err
		}
	}
	return nil
}

// endWithInstance removes what ends with an instance from the overrides of instances that are gone: a temporary override as a
// whole, and the enabled state of a permanent one.
func (ov *Overrides) endWithInstance(ctx context.Context, overrides ...*Override) error {
	var temporary, permanent []*Override
	for _, o := range overrides {
		if o.Brief {
			temporary = append(temporary, o)
		} else if o.forcesOnline() {
			permanent = append(permanent, o)
		}
	}
	if err := ov.sweep(ctx, temporary...); err != nil {
		return err
	}
	return ov.endOnline(ctx, permanent)
}
