package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func writeBelow(t *testing.T, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestMountedSettingsOfNacos(t *testing.T) {
	const (
		main     = "conf/application.properties"
		database = "db.url.0=jdbc:mysql://db/shop\ndb.user=app\ndb.password=hunter2\n"
		plain    = "spring.datasource.platform=mysql\n" + database
		current  = "nacos.plugin.datasource-dialect.type=mysql\nnacos.plugin.datasource.db.num=1\nnacos.plugin.datasource.db.url.0=jdbc:mysql://db/shop\n" +
			"nacos.plugin.datasource.db.user=app\nnacos.plugin.datasource.db.password.0=hunter2\n"
		dsn      = "app:hunter2@tcp(db:3306)/shop"
		template = "spring.sql.init.platform=${PLATFORM:}\ndb.url.0=jdbc:mysql://${DB-HOST}:${DB_PORT:${port:3307}}/shop?serverTimezone=UTC\ndb.user.0=app\n"
	)
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(plain)
	for name, c := range map[string]struct{ file, content, env, dsn, note, refusal string }{
		"plain":               {file: main, content: plain + "nacos.istio=x", dsn: dsn, note: "no effect of nacos.istio"},
		"custom":              {file: "init.d/custom.properties", content: plain, dsn: dsn},
		"BOM and CRLF":        {file: main, content: "\ufeff" + strings.ReplaceAll(plain, "\n", " \r\n"), dsn: dsn},
		"UTF-16":              {file: main, content: utf16, dsn: dsn},
		"escapes":             {file: main, content: plain + "# c \\\ndb.password : a\\:\\\n  \\u0062#", dsn: "app:a:b#@tcp(db:3306)/shop"},
		"placeholders":        {file: main, content: template, env: "PLATFORM=mysql DB_HOST=h", dsn: "app:@tcp(h:3307)/shop?loc=UTC"},
		"Kubernetes":          {file: main, content: plain, env: "MYSQL_SERVICE_HOST=other MYSQL_SERVICE_PORT=1", dsn: dsn},
		"variables":           {file: main, content: plain, env: "SPRING_DATASOURCE_PLATFORM=mysql MYSQL_SERVICE_HOST=h MYSQL_SERVICE_DB_NAME=n", refusal: "two settings disagree"},
		"unused template":     {file: main, content: template, note: "no effect of db.url.0"},
		"no platform":         {file: main, content: database, env: "MODE=standalone", refusal: "would not be used"},
		"Derby and a URL":     {file: main, content: database + "spring.sql.init.platform=derby", refusal: "would not be used"},
		"name of a fork":      {file: main, content: "spring.datasource.url=JDBC:dm://db:5236?password=hunter2", refusal: "would not be used"},
		"embedded on purpose": {file: main, content: database, env: "MODE=standalone NACRE_STORAGE=sqlite", note: "no effect of db.password, db.url.0"},
		"3.3":                 {file: main, content: current, env: "MODE=standalone", dsn: dsn},
		"3.3 wins":            {file: main, content: current + "spring.sql.init.platform=derby\ndb.url.0=jdbc:mysql://old/old\ndb.user.0=old", dsn: dsn},
		"3.3 with Oracle":     {file: main, content: plain + "nacos.plugin.datasource-dialect.type=oracle", refusal: "not supported"},
		"3.3 with Derby":      {file: main, content: "nacos.plugin.datasource-dialect.type=derby"},
		"3.3 as variables":    {file: main, env: "MODE=standalone NACOS_PLUGIN_DATASOURCEDIALECT_TYPE=mysql NACOS_PLUGIN_DATASOURCE_DB_URL_0=jdbc:mysql://db/shop DB_USER=app DB_PASSWORD=hunter2", dsn: dsn},
		"no mode":             {file: main, content: database, dsn: dsn},
		"logins off":          {file: main, content: "nacos.core.auth.enabled=false", note: "doesn't turn off logins"},
		"unset":               {file: main, content: template, env: "PLATFORM=mysql", refusal: "${DB-HOST} is not set"},
		"circle":              {file: main, content: plain + "db.user=${db.user}", refusal: "refers to itself"},
		"no URL":              {file: main, content: "spring.datasource.platform=mysql", refusal: "selects MySQL"},
		"several hosts":       {file: main, content: plain + "db.url.0=jdbc:mysql://a,b/shop?password=hunter2", refusal: "with one host"},
		"PostgreSQL":          {file: main, content: "spring.sql.init.platform=postgresql", refusal: "no property has its URL"},
		"Oracle":              {file: main, content: "spring.sql.init.platform=oracle", refusal: "not supported"},
		"folder":              {file: main + "/x", refusal: "can't read"},
		"YAML":                {file: "conf/application.yml", content: "db: {}", refusal: "only application.properties"},
		"LDAP passwords that differ in case": {
			file: main, content: "nacos.core.auth.system.type=ldap\nnacos.core.auth.ldap.url=ldap://directory\nnacos.core.auth.ldap.password=Hunter2",
			env: "JAVA_OPT=-Dnacos.core.auth.ldap.password=hunter2", refusal: "two settings disagree",
		},
	} {
		t.Run(name, func(t *testing.T) {
			home := t.TempDir()
			writeBelow(t, home, c.file, c.content)
			s, notes, err := withNacosEnv(append(strings.Fields(c.env), "NACOS_HOME="+home)...)
			said := fmt.Sprint(notes, err)
			if (err != nil) != (c.refusal != "") || !strings.Contains(said, c.note+c.refusal) || strings.Contains(said, "hunter2") {
				t.Fatalf("got %s", said)
			}
			if c.note+c.refusal != "" && !strings.Contains(said, home) {
				t.Errorf("the file isn't named: %s", said)
			}
			if err == nil && s.Insecure {
				t.Error("the file turned off logins")
			}
			if err == nil && s.MySQLDSN != c.dsn {
				t.Errorf("the DSN is %q, want %q", s.MySQLDSN, c.dsn)
			}
		})
	}
}

func TestLoginPropertiesOfNacos33(t *testing.T) {
	_, token, _ := strings.Cut(goodToken, "=")
	properties := []string{
		"nacos.core.auth.system.type=nacos", "nacos.core.auth.ldap.url=ldap://old", "nacos.core.auth.ldap.timeout=2000",
		"nacos.plugin.auth.type=ldap", "nacos.plugin.auth.ldap.url=ldaps://new", "nacos.plugin.auth.ldap.base-dn=dc=shop",
		"nacos.plugin.auth.ldap.user-dn=cn=nacos,${nacos.plugin.auth.ldap.base-dn}", "nacos.plugin.auth.ldap.password=hunter2",
		"nacos.plugin.auth.ldap.filter-prefix=cn", "nacos.plugin.auth.nacos.token.secret.key=" + token,
	}
	home := t.TempDir()
	writeBelow(t, home, "conf/application.properties", strings.Join(properties, "\n"))
	var variables []string
	for _, property := range properties {
		key, value, _ := strings.Cut(property, "=")
		variables = append(variables, springVariable(key)+"="+value)
	}
	for name, env := range map[string][]string{"file": {"NACOS_HOME=" + home}, "variables": variables} {
		s, notes, err := withNacosEnv(env...)
		if err != nil || strings.Contains(fmt.Sprint(notes), "no effect") {
			t.Fatalf("%s: %v, %v", name, notes, err)
		}
		for setting, want := range map[string]string{
			"ldap-url": "ldaps://new", "ldap-base-dn": "dc=shop", "ldap-bind-dn": "cn=nacos,dc=shop", "ldap-bind-password": "hunter2",
			"ldap-user-filter": "(cn={name})", "ldap-timeout": "2s", "nacos-token-key": token,
		} {
			if got := value(s, setting); got != want {
				t.Errorf("%s: %s is %q, want %q", name, setting, got, want)
			}
		}
	}
}

func TestMySQLDSNFileIsReadAgain(t *testing.T) {
	dir := t.TempDir()
	path := writeBelow(t, dir, "dsn", "\ufeffa:old@tcp(db)/n\r\n")
	s, _, err := Load(Input{Flags: map[string]string{"storage": StorageMySQL, "mysql-dsn-file": path}})
	if err != nil || s.MySQLDSN != "a:old@tcp(db)/n" {
		t.Fatalf("the DSN is %q, %v", s.MySQLDSN, err)
	}
	writeBelow(t, dir, "dsn", "a:new@tcp(db)/n")
	if got := s.CurrentDSN(); got != "a:new@tcp(db)/n" {
		t.Errorf("the DSN is %q after the change", got)
	}
}
