package ops

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// checkNamespace refuses to undo a change in another namespace than the one that the caller has named.
func (r *Reversal) checkNamespace(to Target) error {
	named, found := to.Key.Namespace, r.Of.Key.Namespace
	if to.Kind == OneChange && named != "" && named != found {
		return fault.New(fault.Invalid, "change %d is in namespace %s, not in %s", to.NID, found, named)
	}
	return nil
}

// checkGroup refuses to go back if the caller has named a group, but other groups would change, too.
// With a data ID, the group only names the configuration.
func (r *Reversal) checkGroup(to Target) error {
	if to.OnlyGroup == nil || to.Key.DataID != "" {
		return nil
	}
	if to.Kind == ToTime {
		return fault.New(fault.Invalid, "a rollback to a time covers all groups of the namespace; leave out the group, or name one configuration")
	}
	for i := range r.Steps {
		if k := r.Steps[i].Change.Key; *to.OnlyGroup != "" && k.Group != *to.OnlyGroup {
			return fault.New(fault.Invalid, "the change includes %s, which is not in the group %s; leave out the group", k, *to.OnlyGroup)
		}
	}
	return nil
}

// applyConditions compares the conditions of a target with the current version, and makes its step fail if that changes later.
func (o Configs) applyConditions(c Caller, r *Reversal, to Target) error {
	if to.IfMatch == "" && to.IfRevision == 0 {
		return nil
	}
	k := to.Key
	if k.DataID == "" {
		k = r.Of.Key
		hasOthers := slices.ContainsFunc(r.Steps, func(s Reverse) bool { return s.Change.Key != k })
		if to.Kind == ToTime || hasOthers {
			return fault.New(fault.Invalid, "If-Match needs a single configuration; for several, send the ID of the preview")
		}
	}
	now := Change{IfMatch: to.IfMatch, PublishRequest: config.PublishRequest{Key: k}}
	if to.Gray != "" {
		now.Gray = &config.GrayTarget{Name: to.Gray}
	}
	if err := o.checkConditions(c, &now); err != nil {
		return err
	}
	for i := range r.Steps {
		ch := &r.Steps[i].Change
		if ch.Key != k || ch.gray() != to.Gray {
			continue
		}
		for _, revision := range []uint64{now.IfRevision, to.IfRevision} {
			switch {
			case revision == 0:
			case ch.IfAbsent, ch.IfRevision != 0 && ch.IfRevision != revision:
				return conflict("nothing was changed: %s no longer meets the condition", k)
			default:
				ch.IfRevision, ch.Conditional = revision, true
			}
		}
	}
	return nil
}
