package servertest

import (
	"bytes"
	"database/sql"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/crypto/bcrypt"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// nacosDatabase creates a database as the given Nacos version would have left it, with configurations,
// history, a namespace, users and permissions.
func nacosDatabase(t *testing.T, version string) (dsn string) {
	t.Helper()
	dsn = mariadbtest.Shared(t).Database(t)
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	hash, err := bcrypt.GenerateFromPassword([]byte(loginPassword), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	tenant, key, value := "", "", ""
	if version == "3.1" {
		tenant = "public"
	}
	if version == "2.1" { // NOT NULL without a default
		key, value = ", encrypted_data_key", ", ''"
	}
	config := func(tenant, content, old string) []string {
		return []string{
			fmt.Sprintf("INSERT INTO config_info (data_id, group_id, tenant_id, content, md5, src_user, type, app_name, c_desc%s) VALUES ('a.yaml', 'g', '%s', '%s', MD5('%[3]s'), 'amy', 'yaml', 'shop', 'of the shop'%s)", key, tenant, content, value),
			fmt.Sprintf("INSERT INTO config_tags_relation (id, tag_name, tag_type, data_id, group_id, tenant_id) SELECT id, t, '', 'a.yaml', 'g', '%s' FROM config_info JOIN (SELECT 'a' t UNION SELECT 'b') tags WHERE tenant_id = '%[1]s'", tenant),
			fmt.Sprintf("INSERT INTO his_config_info (id, data_id, group_id, tenant_id, content, md5, src_user, op_type%s) SELECT id, 'a.yaml', 'g', '%s', '%s', MD5('%[3]s'), 'bob', 'U'%s FROM config_info WHERE tenant_id = '%[2]s'", key, tenant, old, value),
		}
	}
	all := append(mariadbtest.NacosTables(version),
		"CREATE TABLE `roles` (`username` varchar(50) NOT NULL, `role` varchar(50) NOT NULL, UNIQUE INDEX `idx_user_role` (`username`, `role`))",
		"CREATE TABLE `permissions` (`role` varchar(50) NOT NULL, `resource` varchar(128) NOT NULL, `action` varchar(8) NOT NULL, UNIQUE INDEX `uk_role_permission` (`role`,`resource`,`action`))",
		fmt.Sprintf("INSERT INTO users VALUES ('nacos', '%s', TRUE), ('amy', '%[1]s', TRUE)", hash),
		"INSERT INTO roles VALUES ('nacos', 'ROLE_ADMIN'), ('amy', 'readers')",
		"INSERT INTO permissions VALUES ('readers', 'dev:*:*', 'r')",
		"INSERT INTO tenant_info (kp, tenant_id, tenant_name, tenant_desc, create_source, gmt_create, gmt_modified) VALUES ('1', 'dev', 'Development', '', 'nacos', 1, 1)",
	)
	for _, statement := range append(append(all, config(tenant, "x: 1", "x: 0")...), config("dev", "x: 2", "x: 3")...) {
		if _, err := db.Exec(statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
	return dsn
}

// servesNacosData checks that s has the data of nacosDatabase, including passwords and permissions.
func servesNacosData(t *testing.T, s *Server) {
	t.Helper()
	read := func(user, path string) (int, string) {
		t.Helper()
		token := s.login(t, "username="+user+"&password="+url.QueryEscape(loginPassword)).Token
		return httpDo(t, http.MethodGet, s.URL+path, "", "accessToken", token)
	}
	for _, want := range []struct {
		user, path, text string
		status           int
	}{
		{"nacos", "/nacos/v1/cs/configs?dataId=a.yaml&group=g", "x: 1", 200},
		{"amy", "/nacos/v1/cs/configs?dataId=a.yaml&group=g&tenant=dev", "x: 2", 200},
		{"amy", "/nacos/v1/cs/configs?dataId=a.yaml&group=g", "authorization failed", 403},
		{"nacos", "/nacre/v1/config?dataId=a.yaml&group=g&namespace=dev", `"type":"yaml","appName":"shop","tags":["a","b"],"desc":"of the shop"`, 200},
		{"nacos", "/nacos/v1/cs/history?search=accurate&dataId=a.yaml&group=g&tenant=dev", `"srcUser":"bob"`, 200},
		{"nacos", "/nacre/v1/namespaces/dev", `"name":"Development"`, 200},
	} {
		if status, body := read(want.user, want.path); status != want.status || !strings.Contains(body, want.text) {
			t.Errorf("%s gets %d %s for %s, want %d and %s", want.user, status, body, want.path, want.status, want.text)
		}
	}
}

// TestNacosDatabaseMovesWithEverythingOnMySQL starts a server on a database of Nacos, then moves its data to
// embedded storage.
func TestNacosDatabaseMovesWithEverythingOnMySQL(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"1.4", "2.1", "2.5", "3.1"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			s := Start(t, OnMySQL(nacosDatabase(t, version)), withAuth(true))
			servesNacosData(t, s)
			if version != "2.5" {
				return
			}
			path := filepath.Join(t.TempDir(), "everything.gz")
			if out, code := nacre(t, s, admin, "export", "--everything", "--out", path); code != 0 {
				t.Fatalf("export: %d\n%s", code, out)
			}
			embedded, secret := startEmpty(t, withAuth(true))
			if out, code := nacre(t, embedded, secret, "import", "--everything", path); code != 0 {
				t.Fatalf("import: %d\n%s", code, out)
			}
			servesNacosData(t, embedded)
		})
	}
}

// TestNacosExportIsImportedOnMySQL imports the ZIP that the console of Nacos downloads.
func TestNacosExportIsImportedOnMySQL(t *testing.T) {
	t.Parallel()
	from, to := Start(t, OnMySQL(nacosDatabase(t, "2.5")), withAuth(true)), Start(t)
	token := from.login(t, loginForm).Token
	status, zip := httpDo(t, http.MethodGet, from.URL+"/nacos/v1/cs/configs?exportV2=true&tenant=dev&group=&appName=&ids=", "", "accessToken", token)
	path := filepath.Join(t.TempDir(), "nacos_config_export.zip")
	if err := os.WriteFile(path, []byte(zip), 0o600); status != http.StatusOK || err != nil {
		t.Fatal(status, err)
	}
	if out, code := nacre(t, to, "X=", "import", path, "--namespace=dev", "--create-namespace"); code != 0 {
		t.Fatalf("import: %d\n%s", code, out)
	}
	to.has(t, "dev", "a.yaml", "x: 2", "of the shop")
}

// TestTokensOfNacosStayValidOnMySQL checks tokens that Nacos issued before the migration. They have no "typ" header
// and no claim for the user's creation time.
func TestTokensOfNacosStayValidOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := nacosDatabase(t, "2.5")
	for _, method := range []*jwt.SigningMethodHMAC{jwt.SigningMethodHS256, jwt.SigningMethodHS512} {
		key := bytes.Repeat([]byte("k"), method.Hash.Size())
		token := jwt.NewWithClaims(method, jwt.MapClaims{"sub": "nacos", "exp": (clock.System{}).Now().Add(time.Hour).Unix()})
		delete(token.Header, "typ")
		text, err := token.SignedString(key)
		if err != nil {
			t.Fatal(err)
		}
		for given, want := range map[string]int{base64.StdEncoding.EncodeToString(key): http.StatusOK, "": http.StatusForbidden} {
			s := Start(t, OnMySQL(dsn), withAuth(true), With(func(s *settings.Settings) { s.NacosTokenKey = given }))
			if status, body := httpDo(t, http.MethodGet, s.URL+"/nacos/v1/cs/configs?dataId=a.yaml&group=g", "", "accessToken", text); status != want {
				t.Errorf("%s with the key %q: %d %s, want %d", method.Name, given, status, body, want)
			}
			if err := s.Stop(); err != nil {
				t.Fatal(err)
			}
		}
	}
}
