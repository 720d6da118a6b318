package storetest

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// addNacosChange adds a history row whose times are this many minutes after the database's current time.
func addNacosChange(created, modified int) string {
	return fmt.Sprintf("INSERT INTO his_config_info (id, data_id, group_id, content, op_type, encrypted_data_key, gmt_create, gmt_modified) "+
		"VALUES (0, 'a', 'g', 'x', 'I', '', NOW() + INTERVAL '%d' MINUTE, NOW() + INTERVAL '%d' MINUTE)", created, modified)
}

const minutesPerDay = 24 * 60

// remoteZone is a zone in which no test database runs.
const remoteZone = "Pacific/Kiritimati"

func TestFirstStartAsksForTheZoneOfNacosOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	mustExec(t, db, mariadbtest.NacosTables("2.1")...)
	opts := patient(sqldb.Options{Takeover: settings.Takeover{JDBCParams: "MYSQL_SERVICE_DB_PARAM", LikelyZone: remoteZone}})
	const past = -3 * minutesPerDay
	for name, c := range map[string]struct {
		created, modified int
		params, refusal   string
	}{
		"same zone":             {past, past, "", ""},
		"wrong clock":           {past, past + 12, "", ""},
		"ahead":                 {past, past + 480, "", "Nacos wrote its history in UTC"},
		"behind":                {past, past - 330, "", "Nacos wrote its history in UTC"},
		"zone is set":           {past, past + 480, "?loc=Asia%2FShanghai", ""},
		"copy from other zone":  {past, past, "?loc=Asia%2FShanghai", ""},
		"wrong zone is set":     {0, 480, "?loc=Local", "in the future"},
		"constant of old table": {1000 * past, past, "", "probably ran in " + remoteZone},
	} {
		t.Run(name, func(t *testing.T) {
			mustExec(t, db, addNacosChange(c.created, c.modified))
			_, err := sqldb.Plan(t.Context(), dsn+c.params, opts)
			if c.refusal != "" {
				checkFault(t, err, fault.Invalid, c.refusal)
				mustRefuse(t, dsn+c.params, opts, fault.Invalid, c.refusal, "serverTimezone=", "MYSQL_SERVICE_DB_PARAM")
			} else if err != nil {
				t.Error(err)
			}
		})
	}

	mustExec(t, db, addNacosChange(past, past+480))
	var log bytes.Buffer
	open(t, dsn+"?loc=Asia%2FShanghai&tls=preferred", sqldb.Options{Log: slog.New(slog.NewTextHandler(&log, nil))})
	if !strings.Contains(log.String(), "time_zone=Asia/Shanghai") || strings.Contains(log.String(), "offers") {
		t.Errorf("the log lacks the zone or the real encryption: %s", &log)
	}
	if open(t, dsn, opts).TakeoverProblems().Zone == "" {
		t.Error("a later start reports no wrong zone")
	}
	mustExec(t, db, "UPDATE his_config_info SET revision = 0") // as in a history that was copied through the API
	if problem := open(t, dsn, opts).TakeoverProblems().Zone; problem != "" {
		t.Error(problem)
	}
}

func TestFirstStartAsksForTheZoneOfNacosOnPostgres(t *testing.T) {
	t.Parallel()
	dsn := postgrestest.Shared(t).Database(t)
	mustExec(t, openSQL(t, dsn), append(postgrestest.NacosTables("plugin"), addNacosChange(-minutesPerDay, -minutesPerDay))...)
	opts := sqldb.Options{Takeover: settings.Takeover{JDBCParams: "db.url.0", LikelyZone: remoteZone}}
	mustRefuse(t, dsn, opts, fault.Invalid, "set TZ="+remoteZone)
	open(t, dsn+"&timezone="+remoteZone, opts)
	if problem := open(t, dsn, opts).TakeoverProblems().Zone; problem != "" {
		t.Errorf("a guess is reported: %s", problem)
	}
}

func TestConflictsRefuseOnlyAnUnusedDatabaseOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	opts := sqldb.Options{Takeover: settings.Takeover{Conflicts: []string{"two files disagree"}}}
	plan, err := sqldb.Plan(t.Context(), dsn, patient(sqldb.Options{}))
	if err != nil {
		t.Fatal(err)
	}
	mustExec(t, openSQL(t, dsn), plan...)
	mustRefuse(t, dsn, opts, fault.Invalid, "two files disagree")
	open(t, dsn, sqldb.Options{})
	open(t, dsn, opts)
}

//nacre:test nomysqld
func TestTLSWorksWithoutECDHEOnMySQL(t *testing.T) {
	t.Parallel()
	cert, key := rsaCertificate(t)
	// These are among the ciphers of Oracle's MySQL 5.7.
	const ciphers = "--ssl-cipher=DHE-RSA-AES128-GCM-SHA256:AES128-GCM-SHA256:AES256-SHA"
	dsn := mariadbtest.New(t, "--ssl-cert="+cert, "--ssl-key="+key, "--tls-version=TLSv1.2", ciphers).Database(t)
	for params, want := range map[string]string{"": "encryption=TLS", "?tls=skip-verify": "encryption=TLS", "?tls=false": "encryption=none"} {
		var log bytes.Buffer
		open(t, dsn+params, sqldb.Options{Log: slog.New(slog.NewTextHandler(&log, nil))})
		if !strings.Contains(log.String(), want) {
			t.Errorf("with the parameters %q, the log is %s, want %s", params, &log, want)
		}
	}
}

// rsaCertificate returns the paths of a self-signed certificate and its key.
func rsaCertificate(t *testing.T) (cert, key string) {
	t.Helper()
	private, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	write := func(name string, block *pem.Block) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	return write("cert.pem", &pem.Block{Type: "CERTIFICATE", Bytes: der}),
		write("key.pem", &pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(private)})
}

//nacre:test nomysqld
func TestFailedHandshakeRefusesOnlyAnUnusedDatabaseOnMySQL(t *testing.T) {
	t.Parallel()
	pair := securetest.Files(t, time.Hour)
	// Go supports no cipher with CCM.
	dsn := mariadbtest.New(t, "--ssl-cert="+pair.Cert, "--ssl-key="+pair.Key, "--tls-version=TLSv1.2", "--ssl-cipher=ECDHE-ECDSA-AES256-CCM").Database(t)
	mustRefuse(t, dsn, sqldb.Options{}, fault.Invalid, "handshake failed", "tls=false")
	mustRefuse(t, dsn, sqldb.Options{Takeover: settings.Takeover{JDBCParams: "db.url.0"}}, fault.Invalid, "useSSL=false to db.url.0")
	open(t, dsn+"?tls=false", sqldb.Options{})
	if open(t, dsn, sqldb.Options{}).TakeoverProblems().TLS == "" {
		t.Error("the unencrypted connection isn't reported")
	}
	if _, err := sqldb.Plan(t.Context(), dsn+"?tls=preferred", patient(sqldb.Options{})); err == nil {
		t.Error("TLS that the operator asked for was turned off")
	}
}

func TestHistoryRespectsCaseWithAnyCollationOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	mustExec(t, openSQL(t, dsn), append(mariadbtest.NacosTables("2.1"), "ALTER TABLE his_config_info CONVERT TO CHARACTER SET utf8 COLLATE utf8_general_ci")...)
	m := open(t, dsn, sqldb.Options{})
	keys := []config.Key{
		{Namespace: "n", Group: "g", DataID: "q"}, {Namespace: "n", Group: "g", DataID: "Q"},
		{Namespace: "n", Group: "G", DataID: "q"}, {Namespace: "N", Group: "g", DataID: "q"},
	}
	for _, k := range keys {
		mustCommit(t, m, publish(t, k, "x", ""), remove(t, k))
	}
	page, err := m.Queries().History(t.Context(), keys[0], "", 1, 10)
	if err != nil || page.Total != 2 || len(page.Items) != 2 {
		t.Errorf("the history has %d of %d rows, want 2; %v", len(page.Items), page.Total, err)
	}
	page, err = m.Queries().Deleted(t.Context(), config.DeletedFilter{}, 1, 10)
	if err != nil || len(page.Items) != len(keys) {
		t.Errorf("%d deleted configurations, want %d; %v", len(page.Items), len(keys), err)
	}
}
