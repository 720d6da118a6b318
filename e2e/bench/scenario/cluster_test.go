package scenario

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/e2e/bench/peer"
)

// runClusterScenarios runs the cluster scenarios on one cluster.
func runClusterScenarios(t *testing.T, cluster Target) {
	for _, text := range []string{"cluster-publish?", "cluster-publish?leader=true", "cluster-fanout?"} {
		t.Run(text, func(t *testing.T) {
			res := runSpec(t, cluster, text+"&rest=1ms")
			if res.Errors > 0 || res.Skipped != "" || res.Ops == 0 {
				t.Fatalf("%d operations, %d errors %v, skipped %q", res.Ops, res.Errors, res.ErrorSamples, res.Skipped)
			}
			if want := int64(res.Concurrency * testOptions().Repeats); text == "cluster-fanout?" && res.Ops != want {
				t.Errorf("%d deliveries, want %d", res.Ops, want)
			}
			for _, name := range []string{"p99_ms", "cpu_us_per_op", "anon_rest_mib"} {
				if value, _ := res.Figures.Get(name); value <= 0 {
					t.Errorf("%s is %v", name, value)
				}
			}
		})
	}
}

// clusterOf returns a target whose nodes are these servers.
func clusterOf(servers ...*servertest.Server) Target {
	cluster := target(servers[0])
	for _, s := range servers {
		cluster.Nodes = append(cluster.Nodes, peer.Node{GRPCAddr: s.GRPC, PID: cluster.PID})
	}
	return cluster
}

func TestClusterScenariosOnNacre(t *testing.T) {
	t.Parallel()
	cluster := clusterOf(servertest.Cluster(t, 3).Nodes...)
	runClusterScenarios(t, cluster)
	res := runSpec(t, cluster, "cluster-notify")
	if want := int64(3 * testOptions().Repeats); res.Errors > 0 || res.Ops != want {
		t.Errorf("cluster-notify: %d notifications and the errors %v, want %d and none", res.Ops, res.ErrorSamples, want)
	}
}

func TestClusterScenariosOnEtcd(t *testing.T) {
	t.Parallel()
	binary, err := exec.LookPath("etcd")
	if err != nil {
		binary, err = exec.LookPath("../../../.cache/kubernetes/bin/etcd")
	}
	if err != nil {
		t.Skip("etcd is neither in PATH nor in .cache/kubernetes/bin; `make test-chart` installs it")
	}
	cluster, stop, err := StartTarget(t.Context(), Spec{Scenario: Scenario{kind: onCluster}}, peer.Etcd, binary)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)
	if pids := cluster.pids(); len(pids) != 3 {
		t.Errorf("measured processes %v, want three", pids)
	}
	runClusterScenarios(t, cluster)
}

func TestWriteMissingOnOneNodeIsAnError(t *testing.T) {
	t.Parallel()
	unconnected := clusterOf(servertest.Start(t), servertest.Start(t))
	res := runSpec(t, unconnected, "cluster-publish?leader=true&visible=0s")
	if !strings.Contains(strings.Join(res.ErrorSamples, " "), "read back after publish: node 1") {
		t.Errorf("%d errors %v", res.Errors, res.ErrorSamples)
	}
}

func TestClusterScenarioSkipsSingleServer(t *testing.T) {
	if res := runSpec(t, Target{}, "cluster-publish"); res.Skipped == "" {
		t.Errorf("not skipped: %+v", res)
	}
}
