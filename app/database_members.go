package app

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/cluster/link"
)

// checkDatabase returns an Unavailable fault while a starting node can't rule out that its DSN names another
// database than that of its cluster. Once it has passed, it always does: a wrong node must not stop a running one.
func (n *clusterNode) checkDatabase() error {
	if !n.settings.External() || n.databaseChecked.Load() {
		return nil
	}
	if !n.backend.WasReady() {
		if err := n.backend.Ready(); err != nil {
			return err
		}
	}
	select {
	case <-n.members.FirstSeekDone():
	default:
		return errNotContacted
	}
	err := wrongDatabase(n.backend.ClusterID(), n.members.All(), n.isEmpty())
	if err == nil {
		n.databaseChecked.Store(true)
	}
	return err
}

// wrongDatabase returns a fault if listed members use another database than `id`, and no member that is up uses this
// one. A single such member counts only if this database is empty, because it may be the wrong one itself.
func wrongDatabase(id string, members []cluster.Member, empty bool) error {
	var foreign []string
	for _, m := range members {
		switch {
		case m.Self || m.State == cluster.Down:
		case m.State == cluster.Up && m.Cluster == id:
			return nil
		case m.Listed && (m.Cluster != "" && m.Cluster != id || m.Refusal == link.CodeOtherCluster):
			foreign = append(foreign, m.Addr())
		}
	}
	if len(foreign) == 0 || len(foreign) == 1 && !empty {
		return nil
	}
	return fault.New(fault.Unavailable, "the listed members %s use another database than this node. Correct mysql-dsn or postgres-url and move the data folder aside, "+
		"or remove them from the member list", strings.Join(foreign, ", "))
}
