package storetest

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// changeSet tries the items on a copy of the configurations, removals first, and applies them only if none
// was refused.
func (m *model) changeSet(p *configpb.ChangeSet) config.Outcome {
	var out config.Outcome
	try := &model{entries: slices.Clone(m.entries), capacities: m.capacities}
	for _, item := range p.Items {
		if r := item.Remove; r != nil {
			try.entries = slices.DeleteFunc(try.entries, func(e config.Entry) bool { return e.Key == keyOf(r.Key) })
		}
	}
	for _, item := range p.Items {
		code, existed := m.setItemCode(item)
		if q := item.Publish; q != nil && code == "" && !existed {
			if code = try.overQuota(keyOf(q.Key), q.Quota, 0, true); code == "" {
				try.entries = append(try.entries, config.Entry{Key: keyOf(q.Key)})
			}
		}
		one := config.Outcome{Existed: existed}
		if code != "" {
			kind := fault.Limited
			if code == config.CodeCAS {
				kind = fault.Conflict
			}
			one = refused(kind, code, existed)
		}
		out.Items = append(out.Items, one)
		if out.Fault == nil {
			out.Fault = one.Fault
		}
	}
	for i, item := range p.Items {
		switch {
		case out.Fault != nil:
			if out.Items[i].Fault == nil {
				out.Items[i] = refused(fault.Conflict, config.CodeSet, out.Items[i].Existed)
			}
		case item.Remove != nil:
			out.Items[i] = m.remove(item.Remove)
		default:
			unlimited := proto.CloneOf(item.Publish)
			unlimited.Quota = nil
			out.Items[i] = m.publish(unlimited)
		}
	}
	return out
}

// setItemCode returns the fault code for an item considered on its own, without the other items.
func (m *model) setItemCode(item *configpb.ChangeSet_Item) (code fault.Code, existed bool) {
	if r := item.Remove; r != nil {
		at := m.entry(keyOf(r.Key))
		if item.IfRevision != 0 && (at < 0 || m.entries[at].Revision != item.IfRevision) {
			return config.CodeCAS, at >= 0
		}
		return "", at >= 0
	}
	p := item.Publish
	at := m.entry(keyOf(p.Key))
	if at >= 0 && item.IfAbsent {
		return config.CodeCAS, true
	}
	if code := m.overQuota(keyOf(p.Key), p.Quota, len(p.Content), false); code != "" {
		return code, at >= 0
	}
	if at >= 0 && p.CasMd5 != "" && p.CasMd5 != m.entries[at].MD5 {
		return config.CodeCAS, true
	}
	return "", at >= 0
}
