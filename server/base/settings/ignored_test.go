package settings

import (
	"strings"
	"testing"
)

func TestSettingsWithoutEffectAreNamed(t *testing.T) {
	const image = "NACRE_NACOS_ENV=on NACRE_AUTH=on "
	for _, c := range []struct{ env, file, want string }{
		{env: "NACOS_AUTH_ENABLE=true MODE=standalone JVM_XMX=1g", want: "no effect of JVM_XMX, MODE, NACOS_AUTH_ENABLE: "},
		{env: "MYSQL_SERVICE_HOST=db MYSQL_SERVICE_DB_NAME=n", want: "MYSQL_SERVICE_DB_NAME, MYSQL_SERVICE_HOST: "},
		{env: "MYSQL_SERVICE_HOST=db MYSQL_SERVICE_PORT=3306 NACOS_SERVER_PORT=tcp://10.0.0.1:8848 MODE=dev JAVA_OPTS=x NACOS_PASSWORD=x"},
		{env: "NACRE_NACOS_ENV=no NACOS_AUTH_ENABLE=true"},
		{env: image + "MYSQL_SERVICE_HOST=db MYSQL_SERVICE_DB_NAME=n", want: "require SPRING_DATASOURCE_PLATFORM=mysql"},
		{env: image + "MODE=standalone NACOS_SERVERS=a:8848", want: "NACOS_SERVERS: the mode is standalone"},
		{env: image + "NACOS_AUTH_ENABLE=false", want: "NACOS_AUTH_ENABLE: the setting auth takes precedence"},
		{env: image + "NACOS_AUTH_ENABLE=true"},
		{file: "audit: on\n---\nauth: on\n", want: "text after ---"},
		{file: "audit: on\n---\n---\nauth: [\n", want: "text after ---"},
		{file: "# settings\n---\naudit: on\n---\n# end\n"},
		{file: "data-dir: ~/data\n", want: "contains ~, which is taken literally"},
		{file: "data-dir: $HOME/data\n", want: "contains $HOME,"},
		{env: "NACRE_ADVERTISE_ADDR=$(POD_IP)", want: "advertise-addr (environment NACRE_ADVERTISE_ADDR) contains $(POD_IP),"},
		{file: "storage: mysql\nmysql-dsn: u:${PASSWORD:-x}@tcp(db)/n\n", want: "contains ${…},"},
		{env: "NACRE_ADMIN_PASSWORD=${PASSWORD}", want: "NACRE_ADMIN_PASSWORD contains ${…},"},
		{file: "storage: mysql\nmysql-dsn: u:pa$word@tcp(db)/n\ndata-dir: a~b\nmaster-key-command: cat ${KEY}\n"},
	} {
		in := Input{Environ: strings.Fields(c.env)}
		if c.file != "" {
			in.Flags = map[string]string{"config": write(t, c.file)}
		}
		_, warnings, err := Load(in)
		if got := strings.Join(warnings, "\n"); err != nil || (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s%s: got %q, %v, want %q", c.env, c.file, got, err, c.want)
		}
	}
}

func TestAllSwitchesTakeTheSameSpellings(t *testing.T) {
	for _, o := range options {
		for want, spellings := range map[string]string{"on": "ON true Yes 1", "off": "Off FALSE no 0"} {
			if !strings.Contains("|"+o.values+"|", "|"+want+"|") {
				continue
			}
			for _, text := range strings.Fields(spellings) {
				if s := Default(); o.set(&s, text) != nil || o.get(&s) != want {
					t.Errorf("%s %s is %q", o.name, text, o.get(&s))
				}
			}
		}
	}
}
