package servertest

import (
	"bytes"
	"database/sql"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/internal/testutil/trials"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func executeSQL(t *testing.T, dsn string, statements ...string) {
	t.Helper()
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, s := range statements {
		if _, err := db.ExecContext(t.Context(), s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
}

// oddRows draws statements that fill every table of Nacos with values that its columns allow, but no API would write.
func oddRows(t *rapid.T) (statements []string) {
	name := []string{"'a'", "'B'", "''", "NULL", "'shop.prod'", "' x y'", "'订单'", "'../up'", "'a,b'", `'q"\'\n'`, "REPEAT('名', 40)"}
	text := append([]string{"CONVERT(X'EDA0BD' USING utf8)", `'\0'`}, name...)
	tenant := append([]string{"'public'"}, name...)
	date := []string{"NOW()", "'0000-00-00'", "'1960-01-01'", "'2999-01-01'"}
	recent := []string{"NOW()", "NOW() - INTERVAL 1 DAY", "'2999-01-01'"} // older history would expire
	number := []string{"0", "1", "7", "4294967295"}
	values := map[string][]string{
		"tenant_id": tenant, "gmt_create": date, "gmt_modified": date, "his_config_info.gmt_modified": recent,
		"content": text, "src_user": text, "c_desc": text, "ext_info": append([]string{`'{"was":"x"}'`}, text...),
		"md5":                {"NULL", "''", "MD5('other')", "UPPER(MD5(content))", "MD5(content)"},
		"encrypted_data_key": {"''", "'of a client'", "'nacre:stale'"},
		"op_type":            {"'I'", "'U'", "'D'", "NULL", "'x'"},
		"id":                 number, "quota": number, "max_size": number, "tenant_info.gmt_create": number, "kp": {"'1'", "'2'"}, "enabled": {"1", "0"},
	}
	const common = "data_id group_id tenant_id content md5 src_user src_ip app_name gmt_create gmt_modified "
	for _, table := range [][2]string{
		{"config_info", common + "type c_desc c_use effect c_schema encrypted_data_key"},
		{"config_info_gray", common + "gray_name gray_rule encrypted_data_key"},
		{"config_info_beta", common + "beta_ips"},
		{"config_info_tag", common + "tag_id"},
		{"his_config_info", common + "id op_type publish_type gray_name ext_info encrypted_data_key"},
		{"config_tags_relation", "id tag_name tag_type data_id group_id tenant_id"},
		{"tenant_info", "kp tenant_id tenant_name tenant_desc gmt_create"},
		{"tenant_capacity", "tenant_id quota max_size gmt_create"},
		{"group_capacity", "group_id quota max_size gmt_create"},
		{"users", "username password enabled"},
		{"roles", "username role"},
		{"permissions", "role resource action"},
	} {
		for range 40 {
			var set []string
			for column := range strings.FieldsSeq(table[1]) {
				from := name
				for _, key := range []string{column, table[0] + "." + column} {
					if values[key] != nil {
						from = values[key]
					}
				}
				set = append(set, column+" = "+rapid.SampledFrom(from).Draw(t, column))
			}
			statements = append(statements, "INSERT IGNORE INTO "+table[0]+" SET "+strings.Join(set, ", "))
		}
	}
	return statements
}

// rewriteArchive returns a copy of an archive in which each MD5 is replaced, and the counts of its rows.
func rewriteArchive(t *testing.T, path string, md5Of func([]byte) string) (string, backup.Counts) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	in, err := os.Open(path)
	must(err)
	defer in.Close()
	out, err := os.Create(filepath.Join(t.TempDir(), "copy.gz"))
	must(err)
	defer out.Close()
	r, err := backup.NewReader(in)
	must(err)
	w, err := backup.NewWriter(out, r.Header)
	must(err)
	counts := backup.Counts{}
	for {
		line, c, err := r.Next()
		if errors.Is(err, io.EOF) {
			must(w.Close())
			return out.Name(), counts
		}
		must(err)
		setMD5(c, md5Of)
		must(w.Add(c))
		counts.Add(line.Kind, backup.DigestOf(c, backup.Seconds))
	}
}

func setMD5(c journal.Change, md5Of func([]byte) string) {
	switch c := c.(type) {
	case config.EntryChange:
		c.After.MD5 = md5Of(c.After.Content)
	case config.GrayChange:
		c.After.MD5 = md5Of(c.After.Content)
	case config.HistoryAdded:
		c.Row.MD5 = md5Of(c.Row.Content)
	}
}

func TestBackupOfOddRowsIsRestoredOnMySQL(t *testing.T) {
	t.Parallel()
	seed := int(trials.Seed(t))
	for i := range 3 {
		t.Run(strconv.Itoa(seed+i), func(t *testing.T) { restoreOddRows(t, seed+i) })
	}
}

func restoreOddRows(t *testing.T, seed int) {
	stop := func(s *Server) {
		if err := s.Stop(); err != nil {
			t.Fatal(err)
		}
	}
	dsn, login := nacosDatabase(t, "2.1"), "NACRE_PASSWORD="+loginPassword
	stop(Start(t, OnMySQL(dsn))) // creates the remaining tables
	executeSQL(t, dsn, rapid.Custom(oddRows).Example(seed)...)
	executeSQL(t, dsn, "DELETE FROM nacre_schema WHERE version_id = 5", "DELETE FROM nacre_secret") // take it over again
	if seed%2 == 1 {
		executeSQL(t, dsn, "DELETE FROM config_info_gray", "DELETE FROM config_info_beta WHERE group_id IS NULL OR tenant_id IS NULL",
			"DELETE FROM config_info_tag WHERE group_id IS NULL OR tenant_id IS NULL") // so that the old tables are copied
	}
	from := Start(t, OnMySQL(dsn))
	path := export(t, from, login)
	_, want := rewriteArchive(t, path, config.MD5)
	stale, _ := rewriteArchive(t, path, func([]byte) string { return "stale" }) // as in stored archives with such rows
	run := func(s *Server, secret string, args ...string) {
		t.Helper()
		if out, code := nacre(t, s, secret, args...); code != 0 {
			t.Fatalf("%v: exit code %d\n%s", args, code, out)
		}
	}
	compare := func(name string, s *Server) {
		t.Helper()
		if _, got := rewriteArchive(t, export(t, s, login), config.MD5); !cmp.Equal(want, got) {
			t.Errorf("%s: %s", name, cmp.Diff(want, got))
		}
	}
	run(from, login, "restore", "--yes", path)
	compare("the same server", from)

	embedded, secret := startEmpty(t)
	run(embedded, secret, "restore", "--yes", stale)
	stop(embedded)
	compare("embedded storage", Start(t, InDir(embedded.Dir)))

	other, secret := startEmpty(t, OnMySQL(mariadbtest.Shared(t).Database(t)))
	run(other, secret, "import", "--everything", stale)
	compare("another database", other)
}

func TestBackupNamesRowThatCannotBeRestoredOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := nacosDatabase(t, "2.5")
	s := Start(t, OnMySQL(dsn))
	executeSQL(t, dsn, "UPDATE his_config_info SET content = REPEAT('x', 11 << 20) WHERE tenant_id = 'dev'")
	path := filepath.Join(t.TempDir(), "backup.gz")
	out, code := nacre(t, s, "NACRE_PASSWORD="+loginPassword, "backup", path)
	if code == 0 || !strings.Contains(out, "dev/g/a.yaml") || !strings.Contains(out, "max-config-size") {
		t.Errorf("exit code %d\n%s", code, out)
	}
	if _, err := os.Stat(path); err == nil {
		t.Error("the failed backup left a file")
	}
}

func TestRestoreKeepsLastOfDuplicateRows(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	w, err := backup.NewWriter(&file, backup.Header{})
	if err != nil {
		t.Fatal(err)
	}
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	for _, content := range []string{"shadowed", "served"} {
		err = errors.Join(err, w.Add(config.EntryChange{After: &config.Entry{Key: k, Content: []byte(content)}}))
	}
	path := filepath.Join(t.TempDir(), "old.gz")
	if err := errors.Join(err, w.Close(), os.WriteFile(path, file.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	s, secret := startEmpty(t)
	if out, code := nacre(t, s, secret, "restore", "--yes", path); code != 0 {
		t.Fatalf("exit code %d\n%s", code, out)
	}
	if got := s.Configs().Item(k).Formal; got.MD5 != config.MD5([]byte("served")) {
		t.Errorf("restored %+v", got)
	}
}

func TestNamespaceWithUnpublishableRowsIsRestoredOnMySQL(t *testing.T) {
	t.Parallel()
	dsn, login := nacosDatabase(t, "2.5"), "NACRE_PASSWORD="+loginPassword
	executeSQL(t, dsn, "INSERT INTO config_info (data_id, group_id, tenant_id, content) VALUES ('blank', 'g', 'dev', ''), ('my app', 'g', 'dev', 'x')")
	path := export(t, Start(t, OnMySQL(dsn)), login)
	other := nacosDatabase(t, "2.5")
	executeSQL(t, other, "INSERT INTO config_info (data_id, group_id, tenant_id, content) VALUES ('not deletable', 'g', 'dev', 'x')")
	s := Start(t, OnMySQL(other))
	out, code := nacre(t, s, login, "restore", "--yes", "--namespace=dev", path)
	if n := s.Configs().CountIn("dev"); code != 0 || n != 4 || !strings.Contains(out, "read-only") {
		t.Errorf("exit code %d, %d configurations\n%s", code, n, out)
	}
}
