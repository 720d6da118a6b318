package settings

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"
)

const shopVariables = "SPRING_DATASOURCE_PLATFORM=mysql MYSQL_SERVICE_HOST=db MYSQL_SERVICE_DB_NAME=shop "

func TestEncryptionFollowsTheJDBCParameters(t *testing.T) {
	const (
		params = shopVariables + "MYSQL_SERVICE_DB_PARAM="
		url    = "spring.sql.init.platform=mysql\ndb.url.0=jdbc:mysql://db/shop"
	)
	for _, c := range []struct{ content, env, tls, from string }{
		{"", shopVariables, "", "which doesn't turn TLS off"},
		{"", params + "characterEncoding=utf8", "", "MYSQL_SERVICE_DB_PARAM, which doesn't turn TLS off"},
		{"", params + "useSSL=no", "false", "MYSQL_SERVICE_DB_PARAM"},
		{"", params + "useSSL=true&sslMode=disabled", "false", "MYSQL_SERVICE_DB_PARAM"},
		{"", params + "useSSL=false&verifyServerCertificate=true", "false", "MYSQL_SERVICE_DB_PARAM"},
		{"", params + "requireSSL=true&useSSL=false", "false", "MYSQL_SERVICE_DB_PARAM"},
		{"", params + "useSSL=true&verifyServerCertificate=true", "true", "MYSQL_SERVICE_DB_PARAM"},
		{"", params + "useSSL=false&sslMode=PREFERRED&verifyServerCertificate=true", "preferred", "MYSQL_SERVICE_DB_PARAM"},
		{"", params + "sslMode=REQUIRED", "skip-verify", "MYSQL_SERVICE_DB_PARAM"},
		{url, "", "", "db.url.0 in"},
		{url, params + "useSSL=false", "", "db.url.0 in"},
		{url + "?useSSL=false", params + "characterEncoding=utf8", "false", "db.url.0 in"},
	} {
		s, _, err := withMounted(t, c.content, strings.Fields(c.env)...)
		_, tls, _ := strings.Cut(s.MySQLDSN, "tls=")
		if from := s.Takeover().TLSFrom; err != nil || tls != c.tls || !strings.Contains(from, c.from) {
			t.Errorf("%+v: got %q from %s, %v", c, tls, from, err)
		}
	}
}

func TestLikelyZoneIsNotApplied(t *testing.T) {
	for env, want := range map[string]string{
		"":              "Asia/Shanghai",
		"TZ=Asia/Tokyo": "Asia/Tokyo",
		"TZ=Asia/Tokyo JAVA_OPT=-Duser.timezone=UTC":                  "UTC",
		"TZ=UTC MYSQL_SERVICE_DB_PARAM=connectionTimeZone=Asia/Tokyo": "Asia/Tokyo",
		"MYSQL_SERVICE_DB_PARAM=connectionTimeZone=SERVER":            "",
	} {
		s, _, err := withMounted(t, "", strings.Fields(shopVariables+env)...)
		if got := s.Takeover().LikelyZone; err != nil || got != want || strings.Contains(s.MySQLDSN, "loc=") {
			t.Errorf("%s: got %q, %s, %v", env, got, s.MySQLDSN, err)
		}
	}
}

func TestConflictsDoNotChangeTheDatabase(t *testing.T) {
	const (
		main       = "conf/application.properties"
		profile    = "conf/application-prod.properties"
		derby      = "data/derby-data/service.properties"
		platform   = "spring.sql.init.platform=mysql\n"
		shop       = "db.url.0=jdbc:mysql://db/shop?password=hunter2"
		old        = "db.url.0=jdbc:mysql://db/old?password=hunter2"
		standalone = "JAVA_OPT=-Dnacos.standalone=true "
		prod       = "SPRING_PROFILES_ACTIVE=prod "
	)
	type files map[string]string
	for name, c := range map[string]struct {
		files                   files
		env, database, conflict string
	}{
		"custom file disagrees":     {files{main: platform + shop, customFile: old}, "", "old", "custom.properties"},
		"custom file alone":         {files{customFile: platform + old}, "MODE=standalone", "old", "custom.properties"},
		"custom file agrees":        {files{main: platform + shop, customFile: shop}, "", "shop", ""},
		"custom file for metrics":   {files{customFile: "management.endpoints.web.exposure.include=*"}, shopVariables, "shop", ""},
		"own DSN decides":           {files{customFile: platform + old}, "NACRE_MYSQL_DSN=u@/own", "own", ""},
		"standalone option":         {files{main: old}, standalone, "old", "nacos.standalone in JAVA_OPT.*db.url.0.*NACRE_STORAGE"},
		"embedded option":           {files{main: old}, "JAVA_OPT=-DembeddedStorage=true", "old", "embeddedStorage"},
		"standalone with platform":  {files{main: platform + shop}, standalone, "shop", ""},
		"own storage decides":       {files{main: shop}, standalone + "NACRE_STORAGE=mysql", "shop", ""},
		"JSON":                      {nil, `SPRING_APPLICATION_JSON={"db.url.0":"jdbc:mysql:\/\/db\/shop"}`, "", "SPRING_APPLICATION_JSON.*db/shop"},
		"active profile":            {files{profile: old}, prod + shopVariables, "shop", "application-prod.*db/old"},
		"profile agrees":            {files{profile: "#" + old + "\n" + shop}, prod + shopVariables, "shop", ""},
		"inactive profile":          {files{profile: old}, "", "", ""},
		"Derby":                     {files{derby: ""}, "", "", "derby-data.*nacre migrate follow.*NACRE_STORAGE=embedded"},
		"Derby of a cluster":        {files{derby: ""}, "EMBEDDED_STORAGE=embedded", "", "derby-data"},
		"Derby left on purpose":     {files{derby: ""}, "NACRE_STORAGE=embedded", "", ""},
		"Derby left before a MySQL": {files{derby: ""}, shopVariables, "shop", ""},
	} {
		t.Run(name, func(t *testing.T) {
			home := t.TempDir()
			for path, content := range c.files {
				writeBelow(t, home, path, content)
			}
			s, _, err := withNacosEnv(append(strings.Fields(c.env), "NACOS_HOME="+home)...)
			address, _, _ := strings.Cut(s.MySQLDSN, "?")
			if _, database, _ := strings.Cut(address, "/"); err != nil || database != c.database {
				t.Errorf("the database is %q, want %q; %v", database, c.database, err)
			}
			got := strings.Join(s.Takeover().Conflicts, "\n")
			if !regexp.MustCompile(cmp.Or(c.conflict, "^$")).MatchString(got) || strings.Contains(got, "hunter2") {
				t.Errorf("conflicts: %q, want %q", got, c.conflict)
			}
		})
	}
}

func TestCustomFileIsNotBlamedOnNacos(t *testing.T) {
	home := t.TempDir()
	writeBelow(t, home, customFile, "db.url.0=jdbc:mysql://db/old")
	_, _, err := withNacosEnv(append(strings.Fields(shopVariables), "NACOS_HOME="+home)...)
	if got := fmt.Sprint(err); strings.Contains(got, "Nacos uses") || !strings.Contains(got, "remove the property from "+customFile) {
		t.Error(got)
	}
}
