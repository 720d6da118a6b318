package cluster

import (
	"maps"
	"slices"
)

// noteFormer remembers the entries of the member list that name a member that is being forgotten. Operators edit the list after a
// removal, if at all, and until then such an entry would look like a node that has yet to join. The caller must hold m.mu.
func (m *Members) noteFormer(o Member) {
	if o.Cluster == "" { // it has never joined
		return
	}
	for _, c := range m.list {
		if !c.self && c.isAt(o) {
			m.former[c.entry.Addr()] = true
		}
	}
}

// pruneFormer forgets the former members that are no longer listed, and those at whose address a node answers. The caller must
// hold m.mu.
func (m *Members) pruneFormer() {
	if len(m.list) == 0 { // the list couldn't be read
		return
	}
	maps.DeleteFunc(m.former, func(addr string, _ bool) bool {
		i := slices.IndexFunc(m.list, func(c candidate) bool { return c.entry.Addr() == addr })
		return i < 0 || m.list[i].refused || m.isAliveLocked(m.list[i])
	})
}

// SharesName reports whether a member at another address has the node name of o.
func (m *Members) SharesName(o Member) bool {
	if o.Name == "" {
		return false
	}
	isNamesake := func(x Member) bool { return x.Name == o.Name && x.ID != o.ID && x.Addr() != o.Addr() }
	m.mu.Lock()
	defer m.mu.Unlock()
	return isNamesake(m.self) || slices.ContainsFunc(m.order, func(id string) bool { return isNamesake(m.known[id]) })
}
