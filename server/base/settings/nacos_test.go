package settings

import (
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// withNacosEnv loads settings as in the container image: NACRE_NACOS_ENV and the data folder are set.
func withNacosEnv(env ...string) (Settings, []string, error) {
	return Load(Input{Environ: append([]string{"NACRE_NACOS_ENV=on", "NACRE_DATA_DIR=/home/nacos/data", "PATH=/bin", "HOSTNAME=nacos1"}, env...)})
}

// value returns a setting as `nacre config check` shows it, unmasked.
func value(s Settings, name string) string { return find(name).get(&s) }

const goodToken = "NACOS_AUTH_TOKEN=b25seSB0aGlzIHRlc3Qga25vd3MgdGhpcyBzZWNyZXQ="

// compose follows the example of nacos-docker for a cluster with MySQL.
const compose = `
services:
  nacos1:
    image: nacos/nacos-server:v2.5.1
    hostname: nacos1
    ports: ["8848:8848", "9848:9848"]
    environment:
      PREFER_HOST_MODE: hostname
      MODE: cluster
      NACOS_SERVERS: nacos1:8848 nacos2:8848 nacos3:8848
      SPRING_DATASOURCE_PLATFORM: mysql
      MYSQL_SERVICE_HOST: mysql
      MYSQL_SERVICE_DB_NAME: nacos_devtest
      MYSQL_SERVICE_PORT: 3306
      MYSQL_SERVICE_USER: nacos
      MYSQL_SERVICE_PASSWORD: n@cos/1:2
      MYSQL_SERVICE_DB_PARAM: characterEncoding=utf8&connectTimeout=1000&socketTimeout=3000&autoReconnect=true&useSSL=false&serverTimezone=Asia/Shanghai&allowPublicKeyRetrieval=true
      NACOS_AUTH_ENABLE: true
      NACOS_AUTH_IDENTITY_KEY: serverIdentity
      NACOS_AUTH_IDENTITY_VALUE: security
      NACOS_AUTH_TOKEN: b25seSB0aGlzIHRlc3Qga25vd3MgdGhpcyBzZWNyZXQ=
      JVM_XMS: 512m
      JVM_XMX: 512m
`

func TestNacosComposeFileIsUnderstood(t *testing.T) {
	var file struct {
		Services map[string]struct{ Environment map[string]string }
	}
	if err := yaml.Unmarshal([]byte(compose), &file); err != nil {
		t.Fatal(err)
	}
	var env []string
	for name, v := range file.Services["nacos1"].Environment {
		env = append(env, name+"="+v)
	}
	s, notes, err := withNacosEnv(env...)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"mode": "cluster", "members": "nacos1:8848,nacos2:8848,nacos3:8848", "storage": "mysql", "auth": "on", "insecure": "off",
		"mysql-dsn": "nacos:n@cos/1:2@tcp(mysql:3306)/nacos_devtest?loc=Asia%2FShanghai&tls=false",
		"http-addr": "0.0.0.0:8848", "console-addr": "0.0.0.0:8080", "data-dir": "/home/nacos/data",
	} {
		if got := value(s, name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if key, err := s.Key(); err != nil || !strings.HasSuffix(goodToken, "="+string(key)) {
		t.Errorf("the cluster key is %q, %v", key, err)
	}
	if key, err := s.NacosKey(); err != nil || string(key) != "only this test knows this secret" {
		t.Errorf("the key of former tokens is %q, %v", key, err)
	}
	if !s.ConsoleShared {
		t.Error("http-addr doesn't serve the console")
	}
	want := []string{
		"no effect of JVM_XMS, JVM_XMX: there is no Java virtual machine; memory follows the container's limit",
		"no effect of NACOS_AUTH_IDENTITY_KEY, NACOS_AUTH_IDENTITY_VALUE: nodes identify each other with the cluster key",
	}
	slices.Sort(notes)
	if !slices.Equal(notes, want) {
		t.Errorf("notes:\n%s\nwant:\n%s", strings.Join(notes, "\n"), strings.Join(want, "\n"))
	}
}

func TestNacosEnvironmentVariables(t *testing.T) {
	for _, c := range []struct {
		name, env string // a variable per line
		want      map[string]string
		note      string // part of a note, "" for none
		err       string // part of the error, "" for none
	}{
		{
			name: "docker run standalone", env: "MODE=standalone\n" + goodToken + "\nNACOS_AUTH_IDENTITY_KEY=a\nNACOS_AUTH_IDENTITY_VALUE=b",
			want: map[string]string{"mode": "standalone", "storage": "sqlite", "auth": "on"}, note: "applications must log in",
		},
		{
			name: "without any variable", want: map[string]string{"mode": "standalone", "storage": "sqlite", "http-addr": "0.0.0.0:8848"}, note: "applications must log in",
		},
		{
			name: "StatefulSet with the peer finder",
			env: "NACOS_REPLICAS=3\nSERVICE_NAME=nacos-headless\nDOMAIN_NAME=cluster.local\nPOD_NAMESPACE=prod\nNACOS_SERVER_PORT=8848\nNACOS_APPLICATION_PORT=8848\nPREFER_HOST_MODE=hostname\n" +
				"MYSQL_SERVICE_HOST=mysql\nMYSQL_SERVICE_PORT=3306\nMYSQL_SERVICE_DB_NAME=nacos\nMYSQL_SERVICE_USER=nacos\nMYSQL_SERVICE_PASSWORD=x\nNACOS_AUTH_ENABLE=true\n" + goodToken +
				"\nNACOS_HEADLESS_SERVICE_HOST=10.0.0.9\nNACOS_HEADLESS_PORT_8848_TCP=tcp://10.0.0.9:8848\nKUBERNETES_PORT=tcp://10.0.0.1:443",
			want: map[string]string{"mode": "cluster", "members": "nacos-headless.prod.svc.cluster.local", "cluster-size": "3", "storage": "mysql"},
		},
		{
			name: "StatefulSet with embedded storage", env: "NACOS_SERVERS=nacos-0.nacos-hs.prod.svc.cluster.local:8848 nacos-1.nacos-hs.prod.svc.cluster.local:8848\nEMBEDDED_STORAGE=embedded\nNACOS_AUTH_ENABLE=true\n" + goodToken,
			want: map[string]string{"mode": "cluster", "members": "nacos-0.nacos-hs.prod.svc.cluster.local:8848,nacos-1.nacos-hs.prod.svc.cluster.local:8848", "storage": "sqlite"},
		},
		{
			name: "member list", env: "MEMBER_LIST=192.168.16.101:8847?raft_port=8807,192.168.16.102?raft_port=8808\nNACOS_AUTH_ENABLE=false",
			want: map[string]string{"mode": "cluster", "members": "192.168.16.101:8847?raft_port=8807,192.168.16.102?raft_port=8808", "auth": "off", "insecure": "on"},
		},
		{
			name: "other ports", env: "MODE=standalone\nNACOS_APPLICATION_PORT=8858\nNACOS_CONSOLE_PORT=8090\nNACOS_SERVER_IP=10.1.2.3\nNACOS_AUTH_ENABLE=false\nTOMCAT_ACCESSLOG_ENABLED=true\nSERVER_SERVLET_CONTEXTPATH=/registry",
			want: map[string]string{"http-addr": "0.0.0.0:8858", "console-addr": "0.0.0.0:8090", "advertise-addr": "10.1.2.3", "access-log": "on", "context-path": "/registry"},
		},
		{
			name: "settings of Nacre win", env: "MODE=cluster\nNACRE_MODE=standalone\nNACOS_SERVERS=a b\nNACRE_HTTP_ADDR=127.0.0.1:9000\nSPRING_DATASOURCE_PLATFORM=mysql\nMYSQL_SERVICE_HOST=db\nMYSQL_SERVICE_DB_NAME=n\nNACRE_STORAGE=sqlite\nNACOS_AUTH_ENABLE=true",
			want: map[string]string{"mode": "standalone", "members": "", "http-addr": "127.0.0.1:9000", "storage": "sqlite", "mysql-dsn": ""}, note: "no effect of MODE: the setting mode takes precedence",
		},
		{
			name: "a service called mysql, as Kubernetes describes it", env: "NACOS_SERVERS=a:8848 b:8848\nMYSQL_SERVICE_HOST=10.0.0.2\nMYSQL_SERVICE_PORT=3306\nNACOS_AUTH_ENABLE=true\n" + goodToken,
			want: map[string]string{"storage": "sqlite"},
		},
		{
			name: "services called nacos-server and nacos-console", env: "MODE=standalone\nNACOS_SERVER_PORT=tcp://10.0.0.9:8848\nNACOS_CONSOLE_PORT=tcp://10.0.0.8:8080\nNACOS_AUTH_ENABLE=true",
			want: map[string]string{"http-addr": "0.0.0.0:8848", "console-addr": "0.0.0.0:8080"},
		},
		{
			name: "time zone and encryption", env: "MODE=standalone\nSPRING_DATASOURCE_PLATFORM=mysql\nMYSQL_SERVICE_HOST=::1\nMYSQL_SERVICE_DB_NAME=n\nMYSQL_SERVICE_USER=u\nMYSQL_SERVICE_PASSWORD=p\nMYSQL_SERVICE_DB_PARAM=useSSL=true&serverTimezone=GMT%2B8\nNACOS_AUTH_ENABLE=true",
			want: map[string]string{"mysql-dsn": "u:p@tcp([::1]:3306)/n?loc=Etc%2FGMT-8&tls=preferred"},
		},
		{
			name: "LDAP", env: "MODE=standalone\nNACOS_AUTH_ENABLE=true\nNACOS_AUTH_SYSTEM_TYPE=ldap\nNACOS_CORE_AUTH_LDAP_URL=ldap://10.0.0.5:389\nNACOS_CORE_AUTH_LDAP_BASEDC=dc=example,dc=com\n" +
				"NACOS_CORE_AUTH_LDAP_USERDN=cn=nacos,${nacos.core.auth.ldap.basedc}\nNACOS_CORE_AUTH_LDAP_PASSWORD=c2VjcmV0\nNACOS_CORE_AUTH_LDAP_FILTER_PREFIX=sAMAccountName\nNACOS_CORE_AUTH_LDAP_TIMEOUT=3000",
			want: map[string]string{"ldap-url": "ldap://10.0.0.5:389", "ldap-base-dn": "dc=example,dc=com", "ldap-bind-dn": "cn=nacos,dc=example,dc=com", "ldap-user-filter": "(sAMAccountName={name})", "ldap-timeout": "3s"}, note: "unencrypted",
		},
		{
			name: "LDAP of Nacos 2.0", env: "MODE=standalone\nNACOS_AUTH_ENABLE=true\nNACOS_AUTH_SYSTEM_TYPE=ldap\nnacos.core.auth.ldap.url=ldap://h\nnacos.core.auth.ldap.userDn=cn={0},dc=example,dc=org",
			want: map[string]string{"ldap-url": "ldap://h", "ldap-base-dn": "dc=example,dc=org", "ldap-bind-dn": "", "ldap-user-filter": "(cn={name})"}, note: "searched anonymously",
		},
		{name: "another login plug-in", env: "MODE=standalone\nNACOS_AUTH_ENABLE=true\nNACOS_AUTH_SYSTEM_TYPE=oauth2", note: "see the settings ldap-url and oidc-issuer"},
		{name: "unknown variable", env: "MODE=standalone\nNACOS_AUTH_ENABLE=true\nNACOS_COLOUR=red", note: "no effect of NACOS_COLOUR: unknown variable"},
		{name: "plug-ins", env: "MODE=standalone\nNACOS_AUTH_ENABLE=true\nNACOS_EXT_PLUGIN_DIRS=/x", note: "there are no Java plug-ins"},
		{name: "no members", env: "MODE=cluster\nNACOS_AUTH_ENABLE=true\n" + goodToken, err: "NACOS_SERVERS"},
		{name: "no secret", env: "NACOS_SERVERS=a b\nNACOS_AUTH_ENABLE=true", err: "NACOS_AUTH_TOKEN"},
		{name: "short secret of a single server", env: "MODE=standalone\nNACOS_AUTH_ENABLE=true\nNACOS_AUTH_TOKEN=secret", note: "creates its own key"},
		{name: "short secret", env: "NACOS_SERVERS=a b\nNACOS_AUTH_ENABLE=true\nNACOS_AUTH_TOKEN=secret", err: "at least 16 characters"},
		{name: "other database", env: "MODE=standalone\nSPRING_DATASOURCE_PLATFORM=postgresql", err: `SPRING_DATASOURCE_PLATFORM "postgresql"`},
		{name: "database in Java options", env: "MODE=standalone\nJAVA_OPT=-Ddb.url.0=jdbc:mysql://db/n?password=c2VjcmV0", err: "would not be used"},
		{name: "no database", env: "MODE=standalone\nSPRING_DATASOURCE_PLATFORM=mysql", err: "MYSQL_SERVICE_HOST"},
		{name: "wrong mode", env: "MODE=single", err: `mode "single" (environment MODE)`},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, notes, err := withNacosEnv(strings.Split(c.env, "\n")...)
			if c.err == "" && err != nil || c.err != "" && (err == nil || !strings.Contains(err.Error(), c.err)) {
				t.Fatalf("error %v, want %q", err, c.err)
			}
			for name, want := range c.want {
				if got := value(s, name); got != want {
					t.Errorf("%s is %q, want %q", name, got, want)
				}
			}
			if all := strings.Join(notes, "\n"); c.err == "" && !strings.Contains(all, c.note) || c.note == "" && c.err == "" && all != "" {
				t.Errorf("notes %q, want %q", all, c.note)
			}
			if strings.Contains(strings.Join(notes, "\n")+errText(err), "c2VjcmV0") {
				t.Error("a message contains the secret")
			}
		})
	}
}

func errText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestNacosEnvIsOffByDefault(t *testing.T) {
	s, _, err := Load(Input{Environ: []string{"MODE=cluster", "NACOS_APPLICATION_PORT=1", "SPRING_DATASOURCE_PLATFORM=mysql"}})
	if err != nil || s.Mode != ModeStandalone || s.HTTPAddr != "127.0.0.1:8848" {
		t.Errorf("%v %+v", err, s)
	}
}

func TestDefaultsOfNacosNameNoVariable(t *testing.T) {
	for _, c := range []struct {
		env, setting string
		want         Source
	}{
		{"", "http-addr", "default of Nacos"},
		{"", "console-addr", "default of Nacos"},
		{"NACOS_CONSOLE_PORT=tcp://10.0.0.8:8080", "console-addr", "default of Nacos"},
		{"NACOS_CONSOLE_PORT=8080", "console-addr", "environment NACOS_CONSOLE_PORT"},
		{"NACOS_AUTH_SYSTEM_TYPE=ldap", "ldap-base-dn", "default of Nacos"},
	} {
		n := readNacosEnv([]string{c.env}, func(string) string { return "" })
		if got := n.source(c.setting); got != c.want || n.values[c.setting] == "" {
			t.Errorf("with %q, %s is %q from %q, want it from %q", c.env, c.setting, n.values[c.setting], got, c.want)
		}
	}
}
