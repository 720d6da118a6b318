package settings

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// nacosEnv derives settings from the environment variables of the container image nacos/nacos-server, so that existing
// manifests also work with Nacre.
type nacosEnv struct {
	env map[string]string
	// `own` returns the value of a setting that was set by its Nacre name, otherwise "". Such settings take
	// precedence.
	own func(name string) string
	// `values` holds the derived settings. `from` holds the variable that each one was derived from.
	values, from map[string]string
	// origins has the property and file of the variables that stand for a property.
	origins map[string]string
	// isRead has the environment variables from which a property of Nacos was read, such as SERVER_PORT or JAVA_OPT.
	isRead map[string]bool
	// hasConflict means that two sources, such as a file and an environment variable, give one setting different values.
	hasConflict bool
	// wasStandalone means that the property nacos.standalone is true, which makes Nacos a single server like the variable
	// MODE does.
	wasStandalone bool
	// namedDatabase is the place of a JDBC URL in the settings of Nacos, if there is one.
	namedDatabase string
	postgresURL   string   // from the properties
	notes         []string // warnings for the user
	errs          []error

	takeover Takeover
	// mysqlURL is the JDBC URL in the properties, if there is one. unreadURLs are those in sources that Nacre doesn't apply.
	mysqlURL   placedValue
	unreadURLs []placedValue
	// embeddedOption is the place of the Java option that made Nacos use Derby, and javaZone the value of user.timezone.
	embeddedOption, javaZone string
}

// The ports at which Nacos serves clients and its console.
const (
	nacosPort        = "8848"
	nacosConsolePort = "8080"
)

// readNacosEnv derives settings from the variables of the image nacos/nacos-server. Its notes name each variable
// that has no effect, with the reason.
func readNacosEnv(environ []string, own func(name string) string) *nacosEnv {
	files := []string{"conf/application.properties", "conf/application.yml", "conf/application.yaml"}
	n := resolveNacosEnv(environ, own, append(files, customFile))
	if _, err := os.Stat(filepath.Join(n.home(), customFile)); err == nil {
		n.checkCustomFile(resolveNacosEnv(environ, own, files))
	}
	return n
}

// resolveNacosEnv derives settings from the environment and from these files in the home folder of Nacos.
func resolveNacosEnv(environ []string, own func(name string) string, files []string) *nacosEnv {
	n := &nacosEnv{
		env: make(map[string]string), own: own, values: make(map[string]string), from: make(map[string]string),
		origins: make(map[string]string), isRead: make(map[string]bool),
	}
	for _, pair := range environ {
		if name, value, _ := strings.Cut(pair, "="); strings.TrimSpace(value) != "" {
			n.env[name] = strings.TrimSpace(value)
		}
	}
	n.readFiles(environ, files)
	n.readAddresses()
	n.readCluster()
	n.readStorage()
	n.readLogin()
	n.readLDAP()
	if enabled, variable := n.first("TOMCAT_ACCESSLOG_ENABLED"); choice(onOff, enabled) == "on" {
		n.set("access-log", AccessOn, variable)
	}
	n.noteUnused()
	n.checkUnreadData()
	n.noteSkipped(environ)
	return n
}

// first returns the value and name of the first variable that is set.
func (n *nacosEnv) first(names ...string) (value, name string) {
	for _, name := range names {
		if v, ok := n.env[name]; ok {
			return v, name
		}
	}
	return "", names[0]
}

// port is like first, for ports. It ignores values such as tcp://10.0.0.9:8080, which Kubernetes sets for a
// service called nacos-server, nacos-console or mysql-service.
func (n *nacosEnv) port(names ...string) (value, name string) {
	if value, name = n.first(names...); strings.Contains(value, "://") {
		return "", ""
	}
	return value, name
}

func (n *nacosEnv) set(setting, value, variable string) {
	n.values[setting], n.from[setting] = value, variable
}

func (n *nacosEnv) fail(variable, value, want string, args ...any) {
	n.errs = append(n.errs, wrong(n.nameOf(variable), value, want, args...))
}

// nameOf returns a variable's name or, if it stands for a property, that property with its file.
func (n *nacosEnv) nameOf(variable string) string { return cmp.Or(n.origins[variable], variable) }

// source returns where a derived setting comes from.
func (n *nacosEnv) source(setting string) Source {
	variable := n.from[setting]
	if n.env[variable] == "" && n.origins[variable] == "" {
		return "default of Nacos"
	}
	return Source(n.sourceOf(variable))
}

func (n *nacosEnv) sourceOf(variable string) string {
	return cmp.Or(n.origins[variable], "environment "+variable)
}

func (n *nacosEnv) ownsDSN() bool {
	return slices.ContainsFunc(databases, func(d Database) bool { return n.own(d.Setting) != "" || n.own(d.FileSetting()) != "" })
}

func (n *nacosEnv) readAddresses() {
	port, variable := n.port("NACOS_APPLICATION_PORT", "NACOS_SERVER_PORT")
	n.set("http-addr", "0.0.0.0:"+cmp.Or(port, nacosPort), variable)
	port, variable = n.port("NACOS_CONSOLE_PORT")
	n.set("console-addr", "0.0.0.0:"+cmp.Or(port, nacosConsolePort), variable)
	if at := cmp.Or(n.own("http-addr"), n.values["http-addr"]); at == n.values["console-addr"] {
		delete(n.values, "console-addr") // http-addr serves the console, too
	}
	if path, variable := n.first("SERVER_SERVLET_CONTEXTPATH"); path != "" {
		n.set("context-path", path, variable)
	}
	if ip, variable := n.first("NACOS_SERVER_IP"); ip != "" {
		n.set("advertise-addr", ip, variable)
	}
}

func (n *nacosEnv) readCluster() {
	members, variable := n.first("NACOS_SERVERS", "MEMBER_LIST")
	members = strings.Join(strings.FieldsFunc(members, func(r rune) bool { return strings.ContainsRune(" \t\r\n,;", r) }), ",")
	// The Kubernetes manifests of Nacos have no member list. Instead, their peer finder looks up the pods of a
	// headless service in DNS. The `members` setting accepts the same DNS name.
	if service, ofService := n.first("SERVICE_NAME"); members == "" && service != "" && n.env["POD_NAMESPACE"] != "" {
		members = fmt.Sprintf("%s.%s.svc.%s", service, n.env["POD_NAMESPACE"], cmp.Or(n.env["DOMAIN_NAME"], "cluster.local"))
		variable = ofService
		if replicas := n.env["NACOS_REPLICAS"]; replicas != "" {
			n.set("cluster-size", replicas, "NACOS_REPLICAS")
		}
	}
	conf := n.clusterConf()
	mode, modeVariable := n.first("MODE")
	switch {
	case mode != "":
		n.set("mode", strings.ToLower(mode), modeVariable)
	case members != "": // Nacos defaults to cluster mode; Nacre only with members
		n.set("mode", ModeCluster, variable)
	case conf != "" && n.own("mode") == "" && !n.wasStandalone:
		n.fail("MODE", "", "means cluster for Nacos, with the members in %s, but standalone for Nacre; set MODE=cluster, or MODE=standalone", conf)
	}
	if n.mode() != ModeCluster {
		delete(n.values, "cluster-size")
		return
	}
	switch {
	case n.own("members") != "", n.own("cluster-conf") != "", n.own("address-server") != "":
	case members != "":
		n.set("members", members, variable)
		if conf != "" {
			n.note("no effect of %s: %s lists the members", conf, n.nameOf(variable))
		}
	case conf != "":
		n.set("cluster-conf", conf, conf)
		n.origins[conf] = "mounted file"
	default:
		n.fail("NACOS_SERVERS", "", "must list the members of the cluster, such as \"nacos1:8848 nacos2:8848 nacos3:8848\"; for a single server, set MODE=standalone")
	}
}

func (n *nacosEnv) mode() string { return cmp.Or(n.own("mode"), n.values["mode"], ModeStandalone) }

// mysqlVariable returns the value and name of the environment variable MYSQL_SERVICE_<suffix>. It falls back to
// MYSQL_MASTER_SERVICE_<suffix>, the name that old Docker images of Nacos use.
func (n *nacosEnv) mysqlVariable(suffix string) (value, name string) {
	return n.first("MYSQL_SERVICE_"+suffix, "MYSQL_MASTER_SERVICE_"+suffix)
}

func mysqlAddress(host, port string) string {
	return net.JoinHostPort(strings.Trim(host, "[]"), cmp.Or(port, "3306"))
}

func (n *nacosEnv) readStorage() {
	if n.hasConflict {
		// Conflicting settings must not produce a DSN, because `nacre migrate plan` would use the DSN in spite of the error.
		return
	}
	host, hostVariable := n.mysqlVariable("HOST")
	port, _ := n.port("MYSQL_SERVICE_PORT", "MYSQL_MASTER_SERVICE_PORT")
	name, nameVariable := n.mysqlVariable("DB_NAME")
	user, _ := n.mysqlVariable("USER")
	password, _ := n.mysqlVariable("PASSWORD")
	platform, variable := n.first("SPRING_DATASOURCE_PLATFORM")
	switch strings.ToLower(platform) {
	case "mysql":
	case "postgresql", "postgres":
		n.usePostgres(variable)
		return
	case "derby", "":
		// A Nacos cluster uses MySQL by default. Require the database name as well as the host, because Kubernetes
		// sets the host variable for any service called mysql.
		if platform != "" || n.mode() != ModeCluster || strings.EqualFold(n.env["EMBEDDED_STORAGE"], "embedded") || host == "" || name == "" {
			return
		}
		variable = hostVariable
	default:
		n.fail(variable, platform, "must be mysql, postgresql, or empty for embedded storage; other databases are not supported")
		return
	}
	if storage := n.own("storage"); storage != "" && storage != StorageMySQL {
		return
	}
	n.set("storage", StorageMySQL, variable)
	if n.ownsDSN() {
		return
	}
	if host == "" || name == "" {
		n.fail(hostVariable, host, "must name the database server, and MYSQL_SERVICE_DB_NAME the database, as %s selects MySQL", n.nameOf(variable))
		return
	}
	dsn := fmt.Sprintf("%s:%s@tcp(%s)/%s", user, password, mysqlAddress(host, port), url.PathEscape(name))
	if params := n.resolveMySQLParams(); len(params) > 0 {
		dsn += "?" + params.Encode()
	}
	n.set("mysql-dsn", dsn, hostVariable)
	n.takeover.NameFrom = n.sourceOf(nameVariable)
}

// jdbcParams returns the parameters of a JDBC URL by their names in lower case.
func jdbcParams(jdbc string) map[string]string {
	given := make(map[string]string)
	for pair := range strings.SplitSeq(jdbc, "&") {
		name, value, _ := strings.Cut(strings.TrimPrefix(pair, "amp;"), "=")
		if decoded, err := url.PathUnescape(value); err == nil { // unlike in forms, + is a plus sign
			value = decoded
		}
		given[strings.ToLower(strings.TrimSpace(name))] = strings.TrimSpace(value)
	}
	return given
}

// mysqlParams translates the time zone and the TLS parameters of a JDBC URL for Go's MySQL driver. Nacre sets all other
// parameters itself. `variable` is the source of the URL, for error messages.
func (n *nacosEnv) mysqlParams(jdbc, variable string) url.Values {
	given := jdbcParams(jdbc)
	params := make(url.Values)
	if zone := given["servertimezone"]; zone != "" {
		if named, ok := timeZone(zone); ok {
			params.Set("loc", named)
		} else {
			n.fail(variable, "serverTimezone="+zone, "must be a time zone such as Asia/Shanghai or GMT+8")
		}
	}
	switch sslMode(given) {
	case "VERIFY_CA", "VERIFY_IDENTITY":
		params.Set("tls", "true")
	case "REQUIRED":
		params.Set("tls", "skip-verify")
	case "PREFERRED":
		params.Set("tls", "preferred")
	}
	return params
}

// sslMode returns the sslMode that Connector/J derives from the parameters of a JDBC URL, or "" if none is about TLS.
func sslMode(given map[string]string) string {
	switch {
	case given["sslmode"] != "":
		return strings.ToUpper(given["sslmode"])
	case choice(onOff, given["usessl"]) == "off":
		return "DISABLED"
	case choice(onOff, given["verifyservercertificate"]) == "on":
		return "VERIFY_CA"
	case choice(onOff, given["requiressl"]) == "on":
		return "REQUIRED"
	case choice(onOff, given["usessl"]) == "on":
		return "PREFERRED"
	}
	return ""
}

var zoneOffset = regexp.MustCompile(`^(?:GMT|UTC)?([+-])0?(\d{1,2})(?::?00)?$`)

// timeZone returns the IANA name of a Java time zone.
func timeZone(zone string) (string, bool) {
	if m := zoneOffset.FindStringSubmatch(strings.ReplaceAll(zone, " ", "+")); m != nil {
		// The signs of these names are reversed: Etc/GMT-8 is eight hours ahead of UTC.
		zone = "Etc/GMT" + map[string]string{"+": "-", "-": "+"}[m[1]] + m[2]
	}
	if zone == "CTT" || zone == "PRC" {
		zone = "Asia/Shanghai"
	}
	_, err := time.LoadLocation(zone)
	return zone, err == nil
}

// tokenKeys are the variables with the token signing key: the variable of the Nacos image, and Spring's names
// for the properties of Nacos 3.3 and of its earlier versions.
var tokenKeys = slices.Concat([]string{"NACOS_AUTH_TOKEN"},
	springNames("nacos.plugin.auth.nacos.token.secret.key"), springNames("nacos.core.auth.plugin.nacos.token.secret.key"))

func (n *nacosEnv) readLogin() {
	if on, variable := n.first("NACOS_AUTH_ENABLE"); on != "" {
		n.set("auth", on, variable)
		if choice(onOff, on) == "off" && n.own("auth") == "" {
			n.set("insecure", "on", variable)
		}
	} else if n.own("auth") == "" && n.own("insecure") == "" {
		n.note("applications must log in, as in Nacos 3.3; set NACOS_AUTH_ENABLE=false to let everybody who reaches the ports read and change everything")
	}
	// Access tokens that the former Nacos server signed with this key stay valid.
	if token, variable := n.first(tokenKeys...); token != "" && n.own("nacos-token-key") == "" {
		if _, err := (&Settings{NacosTokenKey: token}).NacosKey(); err == nil {
			n.set("nacos-token-key", token, variable)
		}
	}
	if n.own("cluster-key") != "" || n.own("cluster-key-file") != "" {
		return
	}
	const create = "; create one with `nacre cluster new-key`"
	switch token, variable := n.first(tokenKeys...); {
	case token == "":
		if n.mode() == ModeCluster && n.values["insecure"] == "" && n.own("insecure") == "" {
			n.fail(variable, "", "must have the same secret on all nodes, which use it as their cluster key"+create)
		}
	case n.mode() != ModeCluster && (n.origins[variable] != "" || isKnownNacosKey(token)): // a single server has its own key
	case isKnownNacosKey(token):
		n.fail(variable, masked, "is "+exampleKey)
	case len(token) < minKey && n.mode() != ModeCluster:
		n.note("no effect of %s: it has fewer than %d characters, and a single server creates its own key", variable, minKey)
	case len(token) < minKey:
		n.fail(variable, masked, "must have at least %d characters"+create, minKey)
	default:
		n.set("cluster-key", token, variable)
	}
}

func (n *nacosEnv) note(format string, args ...any) {
	n.notes = append(n.notes, fmt.Sprintf(format, args...))
}

// unused lists the variables that have no effect, with the reason. The first match wins.
var unused = []struct {
	pattern *regexp.Regexp
	why     string
}{
	{regexp.MustCompile(`^(JVM_\w+|JAVA_OPT\w*|NACOS_DEBUG|NACOS_NATIVE_OPTS)$`), "there is no Java virtual machine; memory follows the container's limit"},
	{regexp.MustCompile(`^NACOS_AUTH_IDENTITY_(KEY|VALUE)$`), "nodes identify each other with the cluster key"},
	{regexp.MustCompile(`^NACOS_AUTH_(TOKEN_EXPIRE_SECONDS|CACHE_ENABLE|USER_AGENT_AUTH_WHITE_ENABLE)$|^NACOS_SECURITY_IGNORE_URLS$`), "this can't be changed"},
	{regexp.MustCompile(`^NACOS_AUTH_(ADMIN|CONSOLE)_ENABLE$`), "the console always requires a login, and the admin API follows NACOS_AUTH_ENABLE"},
	{regexp.MustCompile(`^NACOS_((CORE_)?AUTH_SYSTEM|PLUGIN_AUTH)_TYPE$`), "users have a password here, or sign in with LDAP or OpenID Connect, see the settings ldap-url and oidc-issuer"},
	{regexp.MustCompile(`^NACOS_(AI_|AUTH_ALLOW_ANONYMOUS_AI|CONSOLE_AI_)\w+$`), "the AI registries are always on, use the HTTP and gRPC ports, and follow NACOS_AUTH_ENABLE"},
	{regexp.MustCompile(`^NACOS_NAMING_DNS_\w+$`), "set NACRE_DNS_ADDR for the DNS server"},
	{regexp.MustCompile(`^(FUNCTION_MODE|NACOS_DEPLOYMENT_TYPE)$`), "each node serves configurations, services and the console"},
	{regexp.MustCompile(`^NACOS_CONSOLE_(CONTEXTPATH|UI_\w+)$`), "the console has a fixed address, see the setting path-prefix for proxies"},
	{regexp.MustCompile(`^(MYSQL_SLAVE_SERVICE_\w+|MYSQL_DATABASE_NUM)$`), "one database is used; set MYSQL_SERVICE_HOST to an address that leads to the primary"},
	{regexp.MustCompile(`^DB_POOL_\w+$`), "the connections to the database are managed automatically"},
	{regexp.MustCompile(`^(USE_ONLY_SITE_INTERFACES|PREFERRED_NETWORKS|IGNORED_INTERFACES)$`), "set NACOS_SERVER_IP if other nodes can't reach this one"},
	{regexp.MustCompile(`^(NACOS_EXT_PLUGIN_DIRS|CUSTOM_SEARCH_\w+)$`), "there are no Java plug-ins, and only conf/application.properties and init.d/custom.properties are read; see `nacre serve --help` for settings"},
	{regexp.MustCompile(`^NACOS_CORE_PARAM_CHECK_ENABLED$`), "parameters are always checked"},
}

// understood matches variables that need no warning, because they take effect or Nacre doesn't need them. For
// example, PREFER_HOST_MODE is not needed, because a node finds its own name in the member list.
var understood = regexp.MustCompile(`^(NACOS_(SERVERS|APPLICATION_PORT|SERVER_PORT|SERVER_IP|CONSOLE_PORT|REPLICAS|AUTH_ENABLE|AUTH_TOKEN|VERSION|HOME|` +
	`(CORE_AUTH_PLUGIN|PLUGIN_AUTH)_NACOS_TOKEN_SECRET_KEY|(CORE|PLUGIN)_AUTH_LDAP_\w+|PLUGIN_DATASOURCE(_?DIALECT_TYPE|_DB_(NUM|(URL|USER|PASSWORD)(_0)?)))|PREFER_HOST_MODE)$`)

// byKubernetes are variables that Kubernetes sets for services whose names begin with nacos.
var byKubernetes = regexp.MustCompile(`^NACOS_(\w+_)?(SERVICE_HOST|SERVICE_PORT\w*|PORT(_\d+_(TCP|UDP)\w*)?)$`)

// noteUnused adds notes about the variables that have no effect, one note per reason.
func (n *nacosEnv) noteUnused() {
	without := make(map[string][]string)
	for _, name := range slices.Sorted(maps.Keys(n.env)) {
		i := slices.IndexFunc(unused, func(u struct {
			pattern *regexp.Regexp
			why     string
		}) bool {
			return u.pattern.MatchString(name)
		})
		switch {
		case name == "MYSQL_DATABASE_NUM" && n.env[name] == "1", slices.Contains(systemTypes, name) && slices.Contains([]string{"nacos", "ldap"}, strings.ToLower(n.env[name])):
		case n.isRead[name] && !slices.Contains(systemTypes, name):
		case i >= 0:
			without[unused[i].why] = append(without[unused[i].why], name)
		case strings.HasPrefix(name, "NACOS_") && !understood.MatchString(name) && !byKubernetes.MatchString(name):
			without["unknown variable"] = append(without["unknown variable"], name)
		}
	}
	for _, why := range slices.Sorted(maps.Keys(without)) {
		n.note("no effect of %s: %s", strings.Join(without[why], ", "), why)
	}
}
