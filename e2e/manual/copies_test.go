package manual

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
)

const dataDir = "/var/lib/nacre"

// copyFolder replaces the folder at the path "to" with a copy of another.
func copyFolder(t *testing.T, from, to string) {
	t.Helper()
	if err := errors.Join(os.RemoveAll(to), os.CopyFS(to, os.DirFS(from))); err != nil {
		t.Fatal(err)
	}
}

func stopAll(t *testing.T, nodes []*machine) {
	together(t, nodes, func(m *machine) error { return m.try("systemctl stop nacre", nil) })
}

func startAll(t *testing.T, nodes []*machine) {
	together(t, nodes, func(m *machine) error { return m.start() })
}

// restoredMachines returns three stopped machines. The first two were restored from snapshots, and only the last one
// has late.yaml.
func restoredMachines(t *testing.T) []*machine {
	nodes := newMachines(t, 3, nil)
	stopAll(t, nodes)
	for _, m := range nodes[:2] {
		copyFolder(t, m.root+dataDir, m.root+"/snapshot")
	}
	startAll(t, nodes)
	nodes[2].await("nacre put late.yaml --content 'late: true'")
	stopAll(t, nodes)
	for _, m := range nodes[:2] {
		copyFolder(t, m.root+"/snapshot", m.root+dataDir)
	}
	return nodes
}

// checkCopies returns the commands that check the result of each case in "Snapshots and clones".
func checkCopies(t *testing.T) string { return steps(t, "Snapshots and clones", 1)[0] }

func TestRunbookRestoredMachines(t *testing.T) {
	t.Parallel()
	step, nodes := steps(t, "Continue with the newest data", 2), restoredMachines(t)
	for _, m := range nodes {
		m.must(step[0], "term", "index")
	}
	nodes[2].must(step[1])
	emptyNode(nodes[0])
	emptyNode(nodes[1])
	awaitThreeMembers(nodes[0], checkCopies(t))
	nodes[0].await("nacre get late.yaml", "late: true")
}

func TestRunbookDivergedNode(t *testing.T) {
	t.Parallel()
	step, nodes := steps(t, "Compare a diverged node", 2), restoredMachines(t)
	ready, diverged := nodes[0], nodes[2]
	startAll(t, nodes[:2])
	nodes[0].mustWork()
	nodes[1].mustWork()
	diverged.must("systemctl start nacre")
	diverged.await(readiness+"; ! nacre get app.yaml", "has diverged from its cluster")
	ready.await("! nacre doctor", "Snapshots and clones in the runbooks")
	ready.await("nacre cluster members | grep SUSPICIOUS", "has diverged")

	saveNode(diverged)
	const rescue = "/var/backups/nacre/rescue.gz"
	ready.write(rescue, diverged.read(rescue))
	ready.await(step[0], "late.yaml", "after.yaml")
	ready.await(step[1])
	emptyNode(diverged)
	awaitThreeMembers(ready, checkCopies(t))
	diverged.await("nacre get late.yaml", "late: true")
}

func TestRunbookClonedMachine(t *testing.T) {
	t.Parallel()
	step, nodes := steps(t, "Rehearse with a clone", 1), newMachines(t, 3, nil)
	original, clone := nodes[2], newMachine(t)
	original.stop(syscall.SIGTERM)
	copyFolder(t, original.root+dataDir, clone.root+dataDir)
	original.must("systemctl start nacre")
	original.mustWork()
	members := strings.Join([]string{nodes[0].address, nodes[1].address, original.address}, ",")
	clone.write("/etc/nacre/cluster.key", original.read("/etc/nacre/cluster.key"))
	clone.set("mode: cluster\ncluster-key-file: /etc/nacre/cluster.key\nmembers: " + members)
	clone.must("systemctl start nacre")
	clone.await(readiness+"; ! nacre get app.yaml", "is a copy of that of the running node "+original.address)

	clone.replaceSettings(members, clone.address)
	clone.must(step[0])
	clone.mustWork()
	clone.must("nacre put app.yaml --content 'rehearsal: true'")
	if out, err := clone.run("nacre cluster members"); err != nil || strings.Count(out, "127.0.0.1:") != 1 {
		t.Errorf("the clone's members: %s, %v", out, err)
	}
	awaitThreeMembers(nodes[0], checkCopies(t))
	original.mustWork()
}
