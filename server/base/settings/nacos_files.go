package settings

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// nacosFiles translates the settings files that are mounted into the image of Nacos to the variables of that image.
type nacosFiles struct {
	*nacosEnv
	environ map[string]string // unlike env, with empty values
	// properties has the values of all files, and fileOf the file of each property that has not been read.
	properties, fileOf map[string]string
	// javaOptions has the properties from Java options, such as -Dserver.port=8848, that have not been read yet. overrides
	// has the properties from Java options and from the environment that replace the values in the files.
	javaOptions, overrides map[string]placedValue
}

// The properties of the database. Those of Nacos 3.3 come first, because they take precedence.
var (
	platformKeys = []string{"nacos.plugin.datasource-dialect.type", "spring.sql.init.platform", "spring.datasource.platform"}
	urlKeys      = databaseKeys("url")
	userKeys     = databaseKeys("user")
	passwordKeys = databaseKeys("password")
)

const datasourcePrefix = "nacos.plugin.datasource."

func databaseKeys(item string) []string {
	key := "db." + item
	return []string{datasourcePrefix + key + ".0", datasourcePrefix + key, key + ".0", key}
}

// propertyVariables lists the environment variables that take precedence over the property files of Nacos. Each variable
// is followed by the properties that it replaces. The Docker image of Nacos passes these variables as Java options.
var propertyVariables = [][]string{
	{"NACOS_SERVER_IP", "nacos.inetutils.ip-address"},
	{"MEMBER_LIST", "nacos.member.list"},
	{"NACOS_AUTH_ENABLE", "nacos.core.auth.enabled"},
}

func (n *nacosEnv) home() string { return cmp.Or(n.env["NACOS_HOME"], "/home/nacos") }

// readFiles reads the properties of Nacos from its files, Java options and environment, and translates them into the
// equivalent variables of the Docker image of Nacos.
func (n *nacosEnv) readFiles(environ, files []string) {
	f := &nacosFiles{
		nacosEnv: n, environ: map[string]string{}, properties: map[string]string{}, fileOf: map[string]string{},
		javaOptions: map[string]placedValue{}, overrides: map[string]placedValue{},
	}
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		f.environ[name] = value
	}
	for _, name := range files {
		f.load(filepath.Join(n.home(), name))
	}
	f.loadEnvironment()
	f.loadJavaOptions()
	for _, s := range orderedSettings {
		f.readOrdered(s)
	}
	for _, names := range propertyVariables {
		value, origin := f.read(names[1:]...)
		f.derive(names[0], value, origin)
	}
	n.embeddedOption = f.findEmbeddedOption()
	n.javaZone = f.javaOptions["user.timezone"].value
	n.wasStandalone = strings.EqualFold(f.take("nacos.standalone").value, "true")
	f.readTokenKey()
	f.readLDAPProperties()
	f.readCounterparts()
	f.readDatabase()
	n.namedDatabase = f.findDatabase()
	n.unreadURLs = f.findUnreadURLs()
	f.noteJavaOptions()
	unread := make(map[string][]string)
	for _, key := range slices.Sorted(maps.Keys(f.fileOf)) {
		unread[f.fileOf[key]] = append(unread[f.fileOf[key]], key)
	}
	for _, path := range slices.Sorted(maps.Keys(unread)) {
		n.note("%s was read; no effect of %s", path, strings.Join(unread[path], ", "))
	}
}

// readTokenKey sets NACOS_AUTH_TOKEN from the token key in the properties of Nacos. If the variable already has a key that
// is long enough, that key is kept, because Nacre also uses it as the cluster key.
func (f *nacosFiles) readTokenKey() {
	const variable = "NACOS_AUTH_TOKEN"
	value, origin := f.read("nacos.plugin.auth.nacos.token.secret.key", "nacos.core.auth.plugin.nacos.token.secret.key", "nacos.core.auth.default.token.secret.key")
	switch given := f.env[variable]; {
	case given == "", value == "", given == value:
	case len(given) < minKey:
		// A key in NACOS_AUTH_TOKEN that is too short is treated as a dummy, and the key in the properties is used.
		// Operators set such dummies because the Docker image of Nacos 3 requires the variable even if it is unused.
		f.note("no effect of %s: %s takes precedence", variable, origin)
		delete(f.env, variable)
	default:
		f.note("no effect of %s: the variable %s has another key; to accept the login tokens of Nacos, set %s to the key in the file", origin, variable, Env("nacos-token-key"))
		return
	}
	f.derive(variable, value, origin)
}

func (f *nacosFiles) readLDAPProperties() {
	if system, _ := f.first(systemTypes...); !strings.EqualFold(system, "ldap") {
		return
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(f.properties)), maps.Keys(f.javaOptions))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		if strings.HasPrefix(key, ldapPrefix) || strings.HasPrefix(key, oldLDAPPrefix) {
			f.loadOverride(nacosSetting{own: "ldap-url", keys: []string{key}, secret: strings.HasSuffix(key, "password")})
			value, origin := f.read(key)
			f.derive(springVariable(key), value, origin)
		}
	}
}

func (f *nacosFiles) load(path string) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if info, _ := os.Stat(path); info != nil && info.IsDir() && filepath.Base(path) == "custom.properties" {
		return // Docker creates a folder for a missing file, and the examples of Nacos mount this optional one
	}
	var values map[string]string
	switch {
	case err != nil:
	case filepath.Ext(path) != ".properties":
		err = errors.New("only application.properties is supported")
	default:
		values, err = parseProperties(content)
	}
	switch {
	case err != nil && f.hasStorage():
		f.note("no effect of %s: %v", path, err)
	case err != nil:
		f.fail("nacos-env", "on", "can't read the settings of Nacos in %s: %v; correct or remove the file, or set %s", path, err, Env("storage"))
	}
	for key, value := range values {
		f.properties[key] = value
		f.fileOf[key] = path
	}
}

// loadEnvironment adds the properties of the database that only the environment sets, as Spring allows.
func (f *nacosFiles) loadEnvironment() {
	for _, key := range slices.Concat(platformKeys, urlKeys, userKeys, passwordKeys) {
		// Other programs use DB_URL, too, and the image has a variable for the oldest name of the platform.
		if key == "db.url" || key == "spring.datasource.platform" || f.fileOf[key] != "" {
			continue
		}
		if value, _ := f.lookUp(key); value != "" {
			f.properties[key] = value
		}
	}
}

// place describes where a property is set.
func (f *nacosFiles) place(key string) string {
	return cmp.Or(f.overrides[key].origin, key+" in "+cmp.Or(f.fileOf[key], "the environment"))
}

// hasStorage reports whether the storage is selected without a file.
func (f *nacosFiles) hasStorage() bool {
	return f.own("storage") != "" || f.environ["SPRING_DATASOURCE_PLATFORM"] != ""
}

// springVariable returns the environment variable that overrides a property in Spring.
func springVariable(key string) string {
	return strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(key))
}

// springNames returns all names under which Spring finds a property in the environment.
func springNames(key string) []string {
	return []string{key, springVariable(key), springVariable(strings.ReplaceAll(key, "-", ""))}
}

func (f *nacosFiles) lookUp(key string) (string, bool) {
	if override, ok := f.overrides[key]; ok {
		return override.value, true
	}
	for _, name := range springNames(key) {
		if value, ok := f.environ[name]; ok {
			return value, true
		}
	}
	value, ok := f.properties[key]
	return value, ok
}

// expand returns the value of a property, with its placeholders replaced.
func (f *nacosFiles) expand(key string) (string, error) {
	value, err := (&expander{lookUp: f.lookUp}).expand("${" + key + "}")
	value = strings.TrimSpace(value)
	// The Docker images of Nacos 1.4 and 2.0 set the database platform to two literal quotes by default, which means no value.
	if value == `""` && slices.Contains(platformKeys, key) {
		value = ""
	}
	return value, err
}

// read returns the first value of these properties, and a description of its place.
func (f *nacosFiles) read(keys ...string) (value, origin string) {
	for _, key := range keys {
		_, isSet := f.properties[key]
		place := f.place(key)
		delete(f.fileOf, key)
		if !isSet || value != "" {
			continue
		}
		origin = place
		expanded, err := f.expand(key)
		if err != nil {
			f.fail(origin, "", "can't be used: %v", err)
		}
		value = expanded
	}
	return value, origin
}

func (f *nacosFiles) derive(variable, value, origin string) {
	switch set := f.env[variable]; {
	case value == "", set == value:
	case set != "":
		f.note("no effect of %s: the variable %s takes precedence", origin, variable)
	case variable == "NACOS_AUTH_ENABLE" && choice(onOff, value) == "off":
		// Nacos ships its file with this value, and an installation that requires logins may still mount it.
		f.note("no effect of %s: a mounted file doesn't turn off logins; set %s=false to do so", origin, variable)
	default:
		f.env[variable] = value
		f.origins[variable] = origin
	}
}

var jdbcURL = regexp.MustCompile(`^(?i:jdbc:(?:mysql|mariadb))://(\[[^\]]+\]|[^\s:/,@()]+)(?::(\d+))?/([^\s?]+)(?:\?(.*))?$`)

// readDatabase derives all variables of the database, or none.
func (f *nacosFiles) readDatabase() {
	if f.ownsDSN() || f.own("storage") == StorageSQLite {
		return
	}
	isSet := func(key string) bool { return f.properties[key] != "" }
	hadURL := slices.ContainsFunc(urlKeys, isSet)
	for _, s := range []nacosSetting{databaseURL, databaseUser, databasePassword} {
		f.loadOverride(s)
	}
	f.mysqlURL = f.peek(urlKeys...)
	i := slices.IndexFunc(urlKeys, isSet)
	name, _ := f.mysqlVariable("DB_NAME")
	platform := strings.ToLower(f.env["SPRING_DATASOURCE_PLATFORM"])
	storage := cmp.Or(f.own("storage"), storageName(platform), StorageMySQL)
	switch {
	case i < 0:
		return
	case storage == StoragePostgres:
		f.derive("SPRING_DATASOURCE_PLATFORM", cmp.Or(f.env["SPRING_DATASOURCE_PLATFORM"], "postgresql"), f.place(urlKeys[i]))
		f.readPostgres()
		return
	case storage != StorageMySQL:
		return
	case name != "" && f.hasStorage():
		f.compareDatabase()
		return
	}
	if platform == "" {
		// As in Nacos, only a cluster uses MySQL by default.
		isEmbedded := strings.EqualFold(f.env["MODE"], ModeStandalone) || strings.EqualFold(f.env["EMBEDDED_STORAGE"], "embedded")
		_, unresolved := f.expand(urlKeys[i])
		if f.own("storage") == "" && (isEmbedded || unresolved != nil) {
			return
		}
		f.derive("SPRING_DATASOURCE_PLATFORM", "mysql", f.place(urlKeys[i]))
	} else if platform != "mysql" {
		return
	}
	// If the variables MYSQL_SERVICE_* name a database, and neither a file nor the environment has a JDBC URL, use these
	// variables, because the server may already keep its data there. Properties, such as a URL in a Java option, must
	// agree with the variables.
	if name != "" && !hadURL {
		f.compareDatabase()
		return
	}
	address, origin := f.read(urlKeys...)
	url := jdbcURL.FindStringSubmatch(address)
	if url == nil {
		f.fail(origin, masked, "must be like jdbc:mysql://host:3306/database, with one host, unless spring.sql.init.platform is postgresql; or set %s", Env("mysql-dsn"))
		return
	}
	f.useURL(url, origin)
	f.env["MYSQL_SERVICE_USER"], f.env["MYSQL_SERVICE_PASSWORD"] = f.readAccount()
}

// useURL sets the variables MYSQL_SERVICE_* to the host, port, database name and parameters of a JDBC URL. `url` has the
// submatches of the pattern jdbcURL.
func (f *nacosFiles) useURL(url []string, origin string) {
	for suffix, value := range map[string]string{"HOST": url[1], "PORT": url[2], "DB_NAME": url[3], "DB_PARAM": url[4]} {
		f.env["MYSQL_SERVICE_"+suffix] = value
		f.origins["MYSQL_SERVICE_"+suffix] = origin
	}
}

// readAccount returns the login of the database that is used.
func (f *nacosFiles) readAccount() (user, password string) {
	delete(f.fileOf, "db.num")
	delete(f.fileOf, datasourcePrefix+"db.num")
	user, _ = f.read(userKeys...)
	password, _ = f.read(passwordKeys...)
	return user, password
}

// findDatabase returns the place of a JDBC URL, or "". It looks at all properties and Java options, because forks and
// plug-ins have names of their own. A URL with a placeholder that is not set names no database.
func (f *nacosFiles) findDatabase() string {
	for _, key := range slices.Sorted(maps.Keys(f.properties)) {
		value, err := f.expand(key)
		if err == nil && externalJDBC(value) {
			return f.place(key)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f.env)) {
		if strings.HasPrefix(name, "JAVA_OPT") && externalJDBC(f.env[name]) {
			return name
		}
	}
	return ""
}

// externalJDBC reports whether text has the URL of a database other than Derby, which Nacos embeds.
func externalJDBC(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, "jdbc:") && !strings.Contains(text, "jdbc:derby:")
}
