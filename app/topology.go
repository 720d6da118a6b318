package app

import (
	"context"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/storage/consensus"
)

// topology is a server's view of the other nodes. clusterNode implements it for a node of a cluster, and documents the
// methods. standalone implements it for a single server.
type topology interface {
	raftCluster(lost func() error) *consensus.Cluster
	join(*store) error
	serveQueries(*clusterquery.Nodes)
	saveIncarnation(*naming.Registry)
	run(context.Context) error
	close() error

	waitForClients(context.Context)
	waiting() error
	joining() error
	shutOut() error
	conflict() error
	rivalFindings() []finding.Finding
	olderNodes() string
	ownsProbe(address string) bool
}

// standalone is the topology of a server without other nodes.
type standalone struct{}

func (standalone) raftCluster(func() error) *consensus.Cluster { return nil }
func (standalone) join(*store) error                           { return nil }
func (standalone) serveQueries(*clusterquery.Nodes)            {}
func (standalone) saveIncarnation(*naming.Registry)            {}
func (standalone) close() error                                { return nil }
func (standalone) waitForClients(context.Context)              {}
func (standalone) waiting() error                              { return nil }
func (standalone) joining() error                              { return nil }
func (standalone) shutOut() error                              { return nil }
func (standalone) conflict() error                             { return nil }
func (standalone) rivalFindings() []finding.Finding            { return nil }
func (standalone) olderNodes() string                          { return "" }
func (standalone) ownsProbe(string) bool                       { return true }

func (standalone) run(ctx context.Context) error {
	<-ctx.Done()
	return nil
}
