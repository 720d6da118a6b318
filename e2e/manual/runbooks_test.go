package manual

import (
	"database/sql"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	_ "github.com/mattn/go-sqlite3"

	"github.com/nacre-server/nacre/internal/testutil/porttest"
)

// runbooks is the page whose commands the tests in this file run, each on servers that are broken as it describes.
const runbooks = "docs/runbooks.md"

// steps returns the blocks of commands in a section of the runbooks. It fails unless there are n, so that a new block
// can't go untested.
func steps(t *testing.T, heading string, n int) (scripts []string) {
	t.Helper()
	_, section, _ := strings.Cut(read(t, runbooks), "## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for _, b := range parse(section).run {
		scripts = append(scripts, b.script)
	}
	if len(scripts) != n {
		t.Fatalf("%s: %q has %d blocks of commands, its test knows %d", runbooks, heading, len(scripts), n)
	}
	return scripts
}

func emptyNode(m *machine) {
	m.t.Helper()
	m.must(steps(m.t, "Empty a node", 1)[0])
}

// exampleBackup stands for the file that the reader of a runbook has chosen.
const exampleBackup = "/var/backups/nacre/nacre-20260703T090000Z-e9e92145.gz"

// awaitRestore follows the runbook until the nodes are empty and wait. It returns the command that restores a file.
func awaitRestore(nodes ...*machine) (restore func(file string) string) {
	t := nodes[0].t
	t.Helper()
	step := steps(t, "Restore to an empty server", 6)
	for _, script := range step[1:4] {
		together(t, nodes, func(m *machine) error { return m.try(script, nil) })
	}
	return func(file string) string { return strings.ReplaceAll(step[4], exampleBackup, file) }
}

// restoreToEmptyServer restores rescue.gz.
func restoreToEmptyServer(m *machine) {
	m.t.Helper()
	m.set("backup-dir: /var/backups/nacre")
	m.await(awaitRestore(m)(rescueFile))
	m.replaceSettings(m.local("backup-dir: /var/backups/nacre\n"), "")
}

func TestRunbookRestoreToAnEmptyServer(t *testing.T) {
	t.Parallel()
	step := steps(t, "Restore to an empty server", 6)
	nodes := newMachines(t, 3, func(m *machine) { m.set("backup-dir: /var/backups/nacre") })
	first := nodes[0]
	first.await(step[0], " ok ")
	first.must(`curl -fsS 'http://127.0.0.1:8848/nacos/v1/ns/instance' -d 'serviceName=orders&ip=127.0.0.7&port=80' ` +
		`--data-urlencode 'metadata={"preserved.heart.beat.timeout":"600000","preserved.ip.delete.timeout":"600000"}'`)
	first.await("zcat /var/lib/nacre/instances.json.gz", "127.0.0.7")
	for _, m := range nodes {
		m.stop(syscall.SIGKILL)
		m.must("rm /var/lib/nacre/raft.db")
	}
	nodes[2].must("rm -rf /var/backups/nacre /var/lib/nacre") // a new machine

	restore := awaitRestore(nodes...)
	for _, m := range nodes {
		m.must("curl -si 'http://127.0.0.1:8848/nacos/v1/cs/configs?dataId=app.yaml&group=DEFAULT_GROUP'", "503")
	}
	chosen := "$(" + step[0] + " | grep ' ok ' | head -n 1 | sed 's/.* //')"
	first.await(strings.Replace(restore(chosen), "--yes", "--yes --keep-waiting", 1), "still refuses clients")
	first.must(restore(chosen), "now serves clients") // although the setup link is used up
	first.must("curl -fsS 'http://127.0.0.1:8848/nacos/v1/ns/instance/list?serviceName=orders'", "127.0.0.7")
	for _, m := range nodes {
		m.must(step[5], "public")
		m.mustWork()
	}

	emptyNode(first) // beside its backups, while the cluster has the data
	first.mustWork()
}

const (
	readiness  = "curl -sS http://127.0.0.1:8848/readyz"
	rescueFile = "/var/backups/nacre/rescue.gz"
	takeBackup = "mkdir -p /var/backups/nacre && nacre backup " + rescueFile
)

// awaitThreeMembers repeats the check of a runbook until it shows three nodes that are up.
func awaitThreeMembers(m *machine, check string) {
	m.t.Helper()
	m.await("out=$(set -e; " + check + "); echo \"$out\"; [ $(echo \"$out\" | grep -c ' UP ') = 3 ]")
}

func TestRunbookLostQuorum(t *testing.T) {
	t.Parallel()
	step, nodes := steps(t, "Lost quorum", 3), newMachines(t, 3, nil)
	nodes[1].stop(syscall.SIGKILL)
	nodes[2].stop(syscall.SIGKILL)
	nodes[0].await(readiness, "no quorum")

	nodes[0].must(step[0], "term", "index")
	nodes[0].must(step[1])
	together(t, nodes[1:], func(m *machine) error { return m.start() })
	for _, m := range nodes[1:] {
		m.await(readiness+"; ! nacre get app.yaml", "was recovered on "+nodes[0].address)
	}
	nodes[0].mustWork()
	emptyNode(nodes[1])
	emptyNode(nodes[2])
	awaitThreeMembers(nodes[0], step[2])
	nodes[2].mustWork()
}

// ownMounts is an environment variable that marks a test process with its own mount namespace.
const ownMounts = "NACRE_TEST_OWN_MOUNTS"

func TestRunbookFullDisk(t *testing.T) {
	t.Parallel()
	if os.Getenv(ownMounts) == "" {
		cmd := exec.CommandContext(t.Context(), "unshare", "--map-root-user", "--mount", os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), ownMounts+"=1", "NACRE="+binary)
		if err := exec.CommandContext(t.Context(), "unshare", "--map-root-user", "--mount", "true").Run(); err != nil {
			t.Skipf("create a mount namespace: %v", err)
		}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	step := steps(t, "Full disk", 3)
	m := newMachines(t, 1, func(m *machine) {
		dir := m.local("/var/lib/nacre")
		if err := errors.Join(os.MkdirAll(dir, 0o700), syscall.Mount("small", dir, "tmpfs", 0, "size=32m")); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) }) // otherwise, removing the folder fails and says so
	})[0]
	m.must("cat /dev/zero >/var/lib/nacre/audit/0000000000000000.jsonl || true")
	m.await(readiness, "the disk of the data folder is full")

	m.must(step[0], "100%", "audit")
	m.must(step[1])
	m.must(step[2])
	m.mustWork()
}

func TestRunbookLostDataFolder(t *testing.T) {
	t.Parallel()
	step, m := steps(t, "Lost data folder", 1), newMachines(t, 1, nil)[0]
	m.must(takeBackup)
	// The folder is moved first, because rm fails if the running server creates a file in it meanwhile.
	m.must("mv /var/lib/nacre deleted && rm -r deleted")
	m.await(readiness, "was deleted, replaced or unmounted")

	saveNode(m)
	restoreToEmptyServer(m)
	m.must(step[0], "public")
	m.mustWork()
}

func TestRunbookLostMasterKey(t *testing.T) {
	t.Parallel()
	step := steps(t, "Lost master key", 3)
	m := newMachines(t, 1, func(m *machine) {
		m.must("nacre secrets new-key >/etc/nacre/master.key")
		m.set("master-key-file: /etc/nacre/master.key")
	})[0]
	m.await("nacre secrets status -o json", `"enabled": true`)
	m.must("rm /etc/nacre/master.key")

	m.must(step[0])
	m.must(step[1])
	m.must(step[2])
	m.mustWork()
	// The new backup needs only the new key.
	m.must("mv /var/backups/nacre/*.gz /var/backups/nacre/rescue.gz")
	restoreToEmptyServer(m)
	m.mustWork()
}

func TestRunbookLostClusterKey(t *testing.T) {
	t.Parallel()
	step, nodes := steps(t, "Lost cluster key", 4), newMachines(t, 3, nil)
	for _, m := range nodes {
		m.must("rm /etc/nacre/cluster.key")
	}
	nodes[2].must("systemctl stop nacre")
	nodes[2].mustNotStart("cluster.key")

	nodes[0].must(step[0])
	for _, m := range nodes {
		m.write("/etc/nacre/cluster.key", nodes[0].read("/etc/nacre/cluster.key"))
		m.must(step[1])
	}
	together(t, nodes, func(m *machine) error { return m.try(step[2], nil) })
	awaitThreeMembers(nodes[0], step[3])
	nodes[2].mustWork()
}

func TestRunbookFailedUpgrade(t *testing.T) {
	t.Parallel()
	step, m := steps(t, "Failed upgrade", 2), newMachines(t, 1, nil)[0]
	m.must(takeBackup + " && systemctl stop nacre")
	// A later version has upgraded the database, and this one was installed again.
	db, err := sql.Open("sqlite3", m.local("/var/lib/nacre/nacre.db"))
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.ExecContext(t.Context(), "INSERT INTO goose_db_version (version_id, is_applied) VALUES (9999, 1)")
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	const why = "was written by a newer version of Nacre"
	m.mustNotStart(why)

	m.must(step[0], why)
	restoreToEmptyServer(m)
	m.must(step[1], "public")
	m.mustWork()
}

func TestRunbookRuinedNamespace(t *testing.T) {
	t.Parallel()
	step, m := steps(t, "Ruined namespace", 3), newMachines(t, 1, nil)[0]
	m.must("nacre namespaces create prod")
	m.must("nacre put prod/shop/a.yaml --content 'a: 1' && nacre put prod/shop/b.yaml --content 'b: 1' && " + takeBackup)
	before := time.Now().Format(time.RFC3339Nano)
	for _, repair := range []string{strings.ReplaceAll(step[0], "14:04", before), strings.ReplaceAll(step[1], exampleBackup, rescueFile)} {
		m.must("nacre put prod/shop/a.yaml --content 'a: ruined' && nacre rm prod/shop/b.yaml --yes")

		m.must(repair)
		m.must(step[2], "a.yaml", "b.yaml")
		m.must("nacre get prod/shop/a.yaml && nacre get prod/shop/b.yaml", "a: 1", "b: 1")
	}
}

func TestRunbookManyInstancesLostAtOnce(t *testing.T) {
	t.Parallel()
	step, m := steps(t, "Many instances lost at once", 3), newMachines(t, 1, nil)[0]
	// These instances accept connections, but never send a heartbeat. Registering them again repeats the fault if a slow
	// machine has spread it out.
	var requests []string
	for n := 2; n <= 21; n++ {
		ip := fmt.Sprint("127.0.0.", n)
		ln, err := net.Listen("tcp", ip+":0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { ln.Close() })
		requests = append(requests, fmt.Sprintf("-fsS --interface %s -X POST -G 'http://127.0.0.1:8848/nacos/v1/ns/instance?serviceName=orders&ip=%[1]s&port=%d' ", ip, ln.Addr().(*net.TCPAddr).Port)+
			`--data-urlencode 'metadata={"preserved.heart.beat.timeout":"2000","preserved.ip.delete.timeout":"2000","preserved.heart.beat.interval":"500"}'`)
	}
	register := "{ curl " + strings.Join(requests, " & curl ") + "; wait; }"
	m.await("nacre services orders | grep -q 127.0.0 || "+register+"\n"+step[0], "holding")

	m.must(step[1])
	m.await(step[2])
	m.await("! nacre services orders | grep 127.0.0")
}

// TestTrialRestoreWorks runs the block of docs/backup.md that starts its own server.
func TestTrialRestoreWorks(t *testing.T) {
	t.Parallel()
	_, script, found := strings.Cut(read(t, "docs/backup.md"), "```sh trial\n")
	script, _, _ = strings.Cut(script, "```")
	port, err := porttest.Free(1000)
	if !found || err != nil {
		t.Fatalf("found the block: %v; port: %v", found, err)
	}
	m := newMachines(t, 1, nil)[0]
	m.must("nacre namespaces create dev && nacre put dev/shop/a.yaml --content 'a: 1' && nacre backup nacre.gz")
	script = strings.ReplaceAll(script, "18848", fmt.Sprint(port))
	m.must(script, "dev")
	m.must("truncate -s -40 nacre.gz && ! "+script, "truncated")
}
