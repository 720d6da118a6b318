package manual

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

const settingsFile = "/etc/nacre/nacre.yml"

func saveNode(m *machine) {
	m.t.Helper()
	m.must(steps(m.t, "Save what a node serves", 1)[0])
}

// replaceSettings replaces texts in the settings file, like strings.NewReplacer.
func (m *machine) replaceSettings(pairs ...string) {
	m.write(settingsFile, strings.NewReplacer(pairs...).Replace(m.read(settingsFile)))
}

// move gives a stopped machine another address, in the settings of all machines.
func (m *machine) move(all []*machine) {
	old := m.address
	m.address = newMachine(m.t).address
	for _, other := range all {
		other.replaceSettings(old, m.address)
	}
}

func TestRunbookLostNode(t *testing.T) {
	t.Parallel()
	step, nodes := steps(t, "Lost node", 2), newMachines(t, 3, nil)
	lost := nodes[2].address
	nodes[2].stop(syscall.SIGKILL)
	nodes[2].move(nodes)

	emptyNode(nodes[2])
	nodes[0].must(strings.ReplaceAll(step[0], "10.0.0.3:8848", lost), lost+" was removed")
	nodes[0].await(step[1], "Of 3 voters") // only a leader counts them, and an election can follow the removal
	awaitThreeMembers(nodes[0], step[1])
	nodes[2].mustWork()
}

func TestRunbookAllAddressesChanged(t *testing.T) {
	t.Parallel()
	step, nodes := steps(t, "All addresses changed", 2), newMachines(t, 3, nil)
	for _, m := range nodes {
		m.stop(syscall.SIGKILL)
		m.move(nodes)
	}

	together(t, nodes, func(m *machine) error { return m.try(step[0], nil) })
	awaitThreeMembers(nodes[0], step[1])
	nodes[2].mustWork()
}

func TestRunbookSeparateClusters(t *testing.T) {
	t.Parallel()
	nodes := []*machine{newMachines(t, 1, nil)[0], newMachines(t, 1, nil)[0], newMachines(t, 1, nil)[0]}
	for _, m := range nodes {
		m.write("/etc/nacre/cluster.key", "the key that the nodes of this test share\n")
		m.set("mode: cluster\ncluster-key-file: /etc/nacre/cluster.key\nmembers: " + nodes[0].address + "," + nodes[1].address + "," + nodes[2].address)
		m.must("systemctl restart nacre")
		m.await(readiness + " | grep -E '^ready|another cluster'")
	}
	nodes[0].mustWork()
	nodes[0].await("! nacre doctor", nodes[1].address+" belongs to another cluster")
	nodes[1].must("! nacre get app.yaml && "+readiness, "has data of its own")

	nodes[0].stop(syscall.SIGTERM) // the data of a node that was not ready is kept
	nodes[1].stop(syscall.SIGTERM)
	together(t, nodes[:2], func(m *machine) error { return m.try(steps(t, "Empty a node", 1)[0], nil) })
	awaitThreeMembers(nodes[0], steps(t, "Separate clusters", 1)[0])
	nodes[0].must("! nacre get after.yaml", "not found")
	nodes[0].mustWork()
}

func TestRunbooksChangeTheStorageAndLostDatabase(t *testing.T) {
	t.Parallel()
	db, m := mariadbtest.New(t), newMachines(t, 1, nil)[0]
	dsn := db.Database(t)
	saveNode(m)
	m.set("storage: mysql\nmysql-dsn: " + dsn)
	restoreToEmptyServer(m)
	m.must(steps(t, "Change the storage", 1)[0], "mysql")
	m.must("nacre namespaces create dev && nacre put dev/shop/late.yaml --content 'a: 1'")

	db.Kill(t)
	m.await(readiness, "the database")
	saveNode(m)
	if err := db.Start(); err != nil {
		t.Fatal(err)
	}
	m.replaceSettings(dsn, db.Database(t))
	restoreToEmptyServer(m)
	m.must(steps(t, "Lost database", 1)[0], "dev")
	m.mustWork()
}

func TestRunbookLostChanges(t *testing.T) {
	t.Parallel()
	step, dsn := steps(t, "Lost changes", 3), mariadbtest.New(t).Database(t)
	m := newMachines(t, 1, func(m *machine) { m.set("storage: mysql\nmysql-dsn: " + dsn) })[0]
	m.must("nacre namespaces create dev && nacre put dev/shop/late.yaml --content 'limit: 17'")
	const failOver = "BEGIN; UPDATE nacre_revision SET revision = (SELECT revision - 1 FROM config_info WHERE data_id = 'late.yaml'); " +
		"DELETE FROM nacre_change WHERE revision > (SELECT revision FROM nacre_revision); " +
		"DELETE FROM config_info WHERE data_id = 'late.yaml'; DELETE FROM his_config_info WHERE data_id = 'late.yaml'; COMMIT"
	if _, err := dbtest.Open(t, dsn).ExecContext(t.Context(), failOver); err != nil {
		t.Fatal(err)
	}
	m.await(readiness, "has lost changes", "/var/lib/nacre/lost-")

	m.must(step[0])
	m.must("! nacre get dev/shop/late.yaml && ! nacre doctor", "/var/lib/nacre/lost-")
	m.must("echo 'an earlier loss' >/var/lib/nacre/lost-0.gz")
	m.must(step[1], "so it gets the accounts of the backup")
	m.must("nacre get dev/shop/late.yaml", "limit: 17")
	m.must(step[2])
	m.await("! nacre doctor | grep lost-")
	m.mustWork()
}

func TestRunbookDataOlderThanItsBackup(t *testing.T) {
	t.Parallel()
	step, nodes := steps(t, "Data older than its backup", 2), newMachines(t, 3, nil)
	whileAllAreOff := func(script string) {
		for _, m := range nodes {
			m.stop(syscall.SIGKILL)
		}
		together(t, nodes, func(m *machine) error { return m.try(script+" && systemctl start nacre", nil) })
	}
	first := nodes[0]
	whileAllAreOff("cp -a /var/lib/nacre snapshot")
	first.await("nacre put late.yaml --content 'limit: 17'")
	for _, m := range nodes {
		m.set("backup-dir: /var/backups/nacre")
	}
	whileAllAreOff("true")
	for _, m := range nodes {
		m.await("nacre backups /var/backups/nacre", " ok ")
	}
	whileAllAreOff("rm -r /var/lib/nacre && mv snapshot /var/lib/nacre")
	first.await("[ $(nacre doctor | grep -c 'is an older copy') = 3 ]")

	first.must(strings.ReplaceAll(step[0], exampleBackup, "$(ls /var/backups/nacre/*.gz | head -n 1)"), "so it gets the accounts")
	first.must("nacre get late.yaml", "limit: 17")
	first.await(step[1], "the newest in")
}

func TestRunbookLostPassword(t *testing.T) {
	t.Parallel()
	const fresh = "'seventeen quiet lighthouses'"
	m := newMachines(t, 1, nil)[0]
	m.must("echo " + fresh + " | {\n" + steps(t, "Lost password", 1)[0] + "\n}")
	m.must("! nacre backup old.gz && NACRE_PASSWORD=" + fresh + " nacre backup new.gz")
}

func TestRunbookExpiredCertificate(t *testing.T) {
	t.Parallel()
	step, files := steps(t, "Expired certificate", 2), securetest.Files(t, -time.Hour)
	m := newMachines(t, 1, func(m *machine) {
		m.must("cp " + files.Cert + " /etc/nacre/cert.pem && cp " + files.Key + " /etc/nacre/key.pem")
		m.set("tls-cert-file: /etc/nacre/cert.pem\ntls-key-file: /etc/nacre/key.pem")
	})[0]
	m.must("! "+step[1], "notAfter")

	files.Renew(t, 90*24*time.Hour)
	m.must("cp " + files.Cert + " new.crt && cp " + files.Key + " new.key")
	m.must(step[0])
	m.await(step[1])
}
