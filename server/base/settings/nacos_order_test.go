package settings

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// withMounted loads the settings of a single server with a mounted application.properties.
func withMounted(t *testing.T, content string, env ...string) (Settings, []string, error) {
	home := t.TempDir()
	writeBelow(t, home, "conf/application.properties", content)
	return withNacosEnv(append([]string{"NACOS_HOME=" + home, "MODE=standalone", "NACOS_AUTH_ENABLE=true"}, env...)...)
}

// Each of the four places of a port is unset, or has one of two values.
func TestPortIsThatOfNacosOrTheStartIsRefused(t *testing.T) {
	ports := []string{"", "7001", "7002"}
	for n := range 81 {
		option, ownName, inFile, variable := ports[n%3], ports[n/3%3], ports[n/9%3], ports[n/27]
		env := []string{"JAVA_OPT=-Xss1m -Dserver.port=" + option, "NACOS_APPLICATION_PORT=" + variable}
		if ownName != "" {
			env = append(env, "SERVER_PORT="+ownName)
		}
		content, earlier := "", variable
		if inFile != "" {
			content, earlier = "server.port="+inFile, cmp.Or(variable, ownName, inFile)
		}
		want := cmp.Or(option, ownName, inFile, variable, nacosPort)
		s, _, err := withMounted(t, content, env...)
		if earlier != "" && earlier != want {
			if !strings.Contains(errText(err), `"`+want+`", which Nacos uses`) || !strings.Contains(errText(err), `"`+earlier+`"`) {
				t.Errorf("%q, %q: the refusal is %v", content, env, err)
			}
		} else if err != nil || s.HTTPAddr != "0.0.0.0:"+want {
			t.Errorf("%q, %q: got %s, %v; want %s", content, env, s.HTTPAddr, err, want)
		}
	}
}

func TestPropertiesOfNacosAreUsedNamedOrRefused(t *testing.T) {
	const (
		url       = "db.user=app\ndb.password=hunter2\ndb.url.0=jdbc:mysql://db/shop"
		variables = "SPRING_DATASOURCE_PLATFORM=mysql MYSQL_SERVICE_HOST=db MYSQL_SERVICE_DB_NAME=shop MYSQL_SERVICE_USER=app "
		template  = "spring.datasource.platform=${SPRING_DATASOURCE_PLATFORM:\"\"}\ndb.num=1\ndb.user=${MYSQL_SERVICE_USER}\ndb.password=${MYSQL_SERVICE_PASSWORD}\n" +
			"db.url.0=jdbc:mysql://${MYSQL_SERVICE_HOST}:${MYSQL_SERVICE_PORT:3306}/${MYSQL_SERVICE_DB_NAME}?${MYSQL_SERVICE_DB_PARAM:useSSL=false}"
		dsn  = "mysql-dsn=app:hunter2@tcp(db:3306)/shop"
		days = "nacos.config.retention.days="
		key  = "nacos.core.auth.plugin.nacos.token.secret.key="
	)
	_, token, _ := strings.Cut(goodToken, "=")
	for name, c := range map[string]struct{ content, env, want, note, refusal string }{
		"placeholders":          {content: template, env: variables, want: "mysql-dsn=app:@tcp(db:3306)/shop?tls=false"},
		"empty platform":        {content: template, want: "storage=sqlite", note: "db.url.0"},
		"password in the file":  {content: url, env: variables, want: dsn},
		"host in the file":      {content: url, env: "SPRING_DATASOURCE_PLATFORM=mysql MYSQL_SERVICE_DB_NAME=old", want: dsn},
		"one of several hosts":  {content: url + "\ndb.url.0=jdbc:mysql://db,db2/shop", env: variables, want: dsn},
		"other database":        {content: url + "2", env: variables, want: "mysql-dsn=", refusal: `"db:3306/shop2", which Nacos uses.*"db:3306/shop"`},
		"other hosts":           {content: "db.url.0=jdbc:mysql://a,b/shop?password=hunter2", env: variables, refusal: `//a,b/shop".*"db:3306/shop"`},
		"other password":        {content: url, env: variables + "MYSQL_SERVICE_PASSWORD=hunter22", refusal: "db.password in .*MYSQL_SERVICE_PASSWORD"},
		"other zone":            {content: url + "?serverTimezone=UTC", env: variables + "MYSQL_SERVICE_DB_PARAM=serverTimezone=PRC", refusal: "=UTC.*=PRC"},
		"other platform":        {content: "spring.sql.init.platform=derby", env: variables, refusal: `"derby".*"mysql"`},
		"URL in a Java option":  {env: variables + "JAVA_OPT=-Ddb.url.0=jdbc:mysql://new/shop", refusal: `in JAVA_OPT has "new:3306/shop"`},
		"URL as a variable":     {env: variables + "DB_URL_0=jdbc:mysql://new/shop", refusal: `DB_URL_0 in the environment has "new:3306/shop"`},
		"another program":       {env: variables + "DB_URL=x DB_USER=y SERVER_PORT=tcp://a:1", want: "mysql-dsn=app:@tcp(db:3306)/shop"},
		"own setting decides":   {content: "server.port=1", env: "NACOS_APPLICATION_PORT=2 NACRE_HTTP_ADDR=:3", want: "http-addr=:3", note: "takes precedence"},
		"same context path":     {content: "nacos.server.contextPath=/a/", env: "SERVER_SERVLET_CONTEXTPATH=/a", want: "context-path=/a"},
		"path by its own name":  {content: "server.contextPath=/nacos", env: "SERVER_SERVLET_CONTEXTPATH=/a", want: "context-path=/a"},
		"unused short token":    {content: key + token, env: "NACOS_AUTH_TOKEN=hunter2", want: "nacos-token-key=" + token, note: "no effect of NACOS_AUTH_TOKEN"},
		"other token":           {content: key + "hunter2", env: goodToken, want: "nacos-token-key=" + token, note: "NACRE_NACOS_TOKEN_KEY"},
		"retention":             {content: days + "365", want: "history-retention=365"},
		"retention with dots":   {content: days + "60", env: days + "365", want: "history-retention=365"},
		"retention as variable": {env: "NACOS_CONFIG_RETENTION_DAYS=365", want: "history-retention=365"},
		"retention as option":   {env: days + "60 JAVA_OPT_EXT=--" + days + "365", want: "history-retention=365"},
		"shorter retention":     {content: days + "7", want: "history-retention=30", note: `stays 30 instead of "7".*NACRE_HISTORY_RETENTION`},
		"kept versions":         {content: days + "30", want: "history-versions=10"},
		"own kept versions":     {content: days + "60", env: "NACRE_HISTORY_VERSIONS=5", want: "history-versions=5"},
		"endless retention":     {content: days + "99999", want: "history-retention=36500", note: "at most 36500"},
		"address":               {content: "server.address=10.0.0.1", note: "listens on all addresses; set NACRE_HTTP_ADDR"},
		"TLS":                   {env: "SERVER_SSL_ENABLED=true", note: "without TLS; set NACRE_TLS_CERT_FILE"},
		"neutral values":        {content: "server.address=0.0.0.0\nserver.ssl.enabled=false"},
		"unread Java option":    {env: "JAVA_OPT=-Dnacos.core.auth.enabled=false", want: "auth=on", note: "no effect of nacos.core.auth.enabled in JAVA_OPT"},
	} {
		t.Run(name, func(t *testing.T) {
			s, notes, err := withMounted(t, c.content, strings.Fields(c.env)...)
			said, want := strings.Join(notes, "\n")+errText(err), cmp.Or(c.note, c.refusal, "^$")
			if (err != nil) != (c.refusal != "") || !regexp.MustCompile(want).MatchString(said) || strings.Contains(said, "hunter2") {
				t.Errorf("got %q, want %s", said, want)
			}
			if setting, want, ok := strings.Cut(c.want, "="); ok && value(s, setting) != want {
				t.Errorf("%s is %q, want %q", setting, value(s, setting), want)
			}
		})
	}
}

func TestMountedClusterConf(t *testing.T) {
	const members = "# nodes\na:8848\nb:8848\n"
	for _, c := range []struct{ content, env, want string }{
		{members, "MODE=cluster", "cluster true [] <nil>"},
		{members, "MODE=standalone", "standalone false [] <nil>"},
		{members, "NACRE_MODE=standalone", "standalone false [] <nil>"},
		{members, "JAVA_OPT=-Dnacos.standalone=true", "standalone false [] <nil>"},
		{members, "NACOS_SERVERS=c:8848", "cluster.conf: NACOS_SERVERS lists the members] <nil>"},
		{members, "", "set MODE=cluster, or MODE=standalone"},
		{"# none\n\n", "", "standalone false [] <nil>"},
	} {
		home := t.TempDir()
		path := writeBelow(t, home, "conf/cluster.conf", c.content)
		s, notes, err := withNacosEnv("NACOS_HOME="+home, "NACOS_AUTH_ENABLE=true", goodToken, c.env)
		if got := fmt.Sprintln(s.Mode, s.ClusterConf == path, notes, err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
