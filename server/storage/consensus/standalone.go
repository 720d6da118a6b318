package consensus

import (
	"errors"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/journal"
)

// ReplayStandalone reports whether the data folder is that of a server that has never been in a cluster. If so, it passes
// the entries that the database lacks to cfg.Applier, without storing the results. No other process may use the folder.
func ReplayStandalone(cfg Config) (standalone bool, err error) {
	cfg.Cluster = nil
	n, err := New(cfg)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	if n.Fresh() || n.ClusterID() != "" {
		return false, nil
	}
	if alone, err := n.isAlone(); !alone {
		return false, err
	}
	t := n.log.tail.Load()
	for index := max(cfg.Database.Written()+1, t.first); index <= t.last; index++ {
		var l raft.Log
		if err := n.log.GetLog(index, &l); err != nil {
			return false, err
		}
		if l.Type != raft.LogCommand {
			continue
		}
		_, group, err := journal.DecodeEntry(l.Data)
		if err != nil {
			return false, err
		}
		if _, _, err := cfg.Applier.Apply(index, group); err != nil {
			return false, err
		}
	}
	return true, nil
}

// isAlone reports whether a node that is not running is the only member of its group.
func (n *Node) isAlone() (bool, error) {
	members, err := n.storedMembers()
	return len(members) == 1, err
}
