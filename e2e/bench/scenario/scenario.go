// Package scenario contains the scenarios and runs them.
package scenario

import (
	"fmt"

	"github.com/nacre-server/nacre/e2e/bench/report"
)

// kind is what a scenario needs from a server.
type kind int

const (
	overHTTP kind = iota
	overGRPC
	onCluster  // gRPC to three nodes
	ownServers // the scenario starts Target.Binary itself
)

// Scenario is a kind of load.
type Scenario struct {
	Name    string
	Summary string
	kind    kind
	sockets int // maximum number of connections per worker
	run     func(*Env, *report.Result) error
}

// Scenarios returns all scenarios.
func Scenarios() []Scenario {
	return []Scenario{
		{"config-publish-http", "publish configurations over HTTP, with new content each time", overHTTP, 1, publishHTTP},
		{"config-publish-grpc", "the same over gRPC", overGRPC, 1, publishGRPC},
		{"config-get-http", "read configurations over HTTP", overHTTP, 1, getHTTP},
		{"config-get-http-v3", "the same with the v3 API", overHTTP, 1, getHTTPv3},
		{"config-query-grpc", "the same over gRPC", overGRPC, 1, queryGRPC},
		{"instance-register-http", "register ephemeral instances over HTTP, with new metadata each time", overHTTP, 1, registerHTTP},
		{"instance-beat-http", "send heartbeats of registered instances", overHTTP, 1, beatHTTP},
		{"instance-list-http", "list the instances of a service (-instances)", overHTTP, 1, listHTTP},
		{"instance-register-grpc", "register ephemeral instances over gRPC", overGRPC, 1, registerGRPC},
		{"mixed", "80% reads, 10% publishes, 10% reconnecting listeners", overHTTP, 2, mixed},
		{"steady-http", "-pace reads and -rate publishes per second over HTTP; figures without a prefix are of the reads", overHTTP, 2, steadyHTTP},
		{"steady-grpc", "the same over gRPC", overGRPC, 1, steadyGRPC},
		{"longpoll-idle", "idle long polls: memory and CPU", overHTTP, 2, longPollIdle},
		{"longpoll-fanout", "notify all long polls of a change", overHTTP, 2, longPollFanout},
		{"grpc-idle", "idle gRPC connections with listeners: memory and CPU", overGRPC, 1, grpcIdle},
		{"grpc-fanout", "notify all gRPC listeners of a change", overGRPC, 1, grpcFanout},
		{"naming-fanout-grpc", "notify all gRPC subscribers of a new instance", overGRPC, 1, namingFanout},
		{"grpc-clients", "gRPC clients with instances and heartbeats: memory, CPU, notifications", overGRPC, 1, grpcClients},
		{"scale-load", "publish -total configurations: rate, memory per configuration, search", overHTTP, 1, scaleLoad},
		{"age", "pages, start, retention and restore with -history rows, after a twentieth as many clients", ownServers, 1, age},
		{"age-restore", "only restore and back up -history rows: CPU and memory", ownServers, 1, ageRestore},
		{"cluster-publish", "write to three nodes of Nacre or etcd over gRPC", onCluster, 1, clusterPublish},
		{"cluster-fanout", "deliver a new content to all listeners on three nodes of Nacre or etcd", onCluster, 1, clusterFanout},
		{"cluster-notify", "notify one listener of single publishes, on the leader and on the followers", onCluster, 1, clusterNotify},
		{"overview", "start, memory, delivery to -apps applications, reads and publishes, all in one process", ownServers, 1, overview},
		{"quiet", "CPU, wake-ups, disk writes and memory with -apps idle applications, then one change for all", ownServers, 1, quiet},
		{"storm", "-apps applications return at once after a restart; with -cold, they also log in and read", ownServers, 1, storm},
		{"failover", "the same fleet on three nodes, of which a follower is killed, or the -leader", ownServers, 1, failover},
		{"deployment", "replace a service of -replicas instances that has -subscribers, within -duration", ownServers, 1, deployment},
		{"busy", "deliver -rate changes per second to -apps applications on three nodes, during a deployment", ownServers, 1, busy},
		{"overload", "twice the -apps that the limit of open files allows, or a limit of -memory", ownServers, 1, overload},
	}
}

func find(name string) (Scenario, error) {
	for _, s := range Scenarios() {
		if s.Name == name {
			return s, nil
		}
	}
	return Scenario{}, fmt.Errorf("unknown scenario %q; -list shows them", name)
}
