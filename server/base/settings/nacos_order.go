package settings

// Nacos takes a property from the first of these sources that has it: a Java option, an environment variable named after the
// property, a mounted file, and the file in its Docker image. Most of the image's own variables, such as
// NACOS_APPLICATION_PORT, only fill placeholders in these files. An operator who sets such a variable expects it to
// count, although Nacos may have used another source. If the two select different values, the server refuses to start,
// because only the operator knows which value is in use.

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// placedValue is the value of a setting together with its source for messages, such as "server.port in JAVA_OPT".
type placedValue struct{ value, origin string }

// nacosSetting lists the environment variables and the properties that configure one setting of Nacos.
type nacosSetting struct {
	// variables are the setting's environment variables in the Docker image of Nacos, highest precedence first. If none is
	// set, the last variable receives the value of the property.
	variables []string
	// keys are the setting's property names in Nacos, highest precedence first.
	keys []string
	// own is the name of Nacre's own setting, which overrides all these variables and properties.
	own    string
	secret bool
}

// orderedSettings are the settings for which Nacos prefers a property to the environment variable of its Docker image.
var orderedSettings = []nacosSetting{
	{own: "http-addr", variables: []string{"NACOS_APPLICATION_PORT"}, keys: []string{"nacos.server.main.port", "server.port"}},
	{own: "console-addr", variables: []string{"NACOS_CONSOLE_PORT"}, keys: []string{"nacos.console.port"}},
	{
		own: "context-path", variables: []string{"SERVER_SERVLET_CONTEXTPATH"},
		keys: []string{"nacos.server.contextPath", "server.servlet.contextPath", "server.servlet.context-path", "server.contextPath"},
	},
	{own: "storage", variables: []string{"SPRING_DATASOURCE_PLATFORM"}, keys: platformKeys},
	{
		own: "ldap-url", variables: append(springNames("nacos.plugin.auth.type"), "NACOS_AUTH_SYSTEM_TYPE"),
		keys: []string{"nacos.plugin.auth.type", "nacos.core.auth.system.type"},
	},
}

var (
	databaseURL      = nacosSetting{own: "mysql-dsn", keys: urlKeys}
	databaseUser     = nacosSetting{own: "mysql-dsn", keys: userKeys}
	databasePassword = nacosSetting{own: "mysql-dsn", keys: passwordKeys, secret: true}
)

// normalize converts a value of the setting to a form in which equivalent values are equal. For example, the context
// paths "/nacos/" and "nacos" both become "nacos". Passwords must match exactly.
func (s nacosSetting) normalize(value string) string {
	if s.secret {
		return value
	}
	switch s.own {
	case "context-path":
		return strings.Trim(value, "/")
	case "storage":
		return storageName(strings.ToLower(value))
	case "ldap-url":
		return strings.ToLower(value)
	}
	return value
}

// show quotes a setting's value for an error message. It masks a secret value, and hides the parts of a JDBC URL that can
// contain a password.
func (s nacosSetting) show(value string) string {
	if s.secret {
		return masked
	}
	if externalJDBC(value) {
		value, _, _ = strings.Cut(value, "?")
		if strings.ContainsAny(value, "@=") {
			return masked
		}
	}
	return strconv.Quote(value)
}

// checkAgreement makes the server refuse to start if two sources give one setting different values. ofNacos is the value
// that Nacos would use. The conflict is ignored if Nacre's own setting is set.
func (f *nacosFiles) checkAgreement(s nacosSetting, ofNacos, other placedValue) {
	if f.own(s.own) != "" || s.normalize(ofNacos.value) == s.normalize(other.value) {
		return
	}
	f.hasConflict = true
	if strings.HasSuffix(filepath.ToSlash(ofNacos.origin), customFile) {
		f.fail("nacos-env", "on", "two settings disagree: %s has %s, but %s has %s; remove the property from %s, because %s",
			ofNacos.origin, s.show(ofNacos.value), other.origin, s.show(other.value), customFile, customFileCaveat)
		return
	}
	f.fail("nacos-env", "on", "two settings disagree: %s has %s, which Nacos uses, but %s has %s; give both the right value, or remove the wrong one",
		ofNacos.origin, s.show(ofNacos.value), other.origin, s.show(other.value))
}

// loadJavaOptions reads the properties that Nacos would get as Java options. They have the form -Dkey=value in
// JAVA_TOOL_OPTIONS and JAVA_OPT. In JAVA_OPT_EXT, the form is --key=value, because the Docker image of Nacos puts that
// variable after the JAR file.
func (f *nacosFiles) loadJavaOptions() {
	for _, source := range []struct{ variable, prefix string }{{"JAVA_TOOL_OPTIONS", "-D"}, {"JAVA_OPT", "-D"}, {"JAVA_OPT_EXT", "--"}} {
		for word := range strings.FieldsSeq(f.environ[source.variable]) {
			option, isProperty := strings.CutPrefix(word, source.prefix)
			if key, value, _ := strings.Cut(option, "="); isProperty && value != "" {
				f.javaOptions[key] = placedValue{value, key + " in " + source.variable}
				f.isRead[source.variable] = f.isRead[source.variable] || isNacosProperty(key)
			}
		}
	}
}

// outsideFiles returns the value of a property from a Java option, or else from the environment variable that is named
// after the property, such as SERVER_PORT for server.port. It marks both sources as read.
func (f *nacosFiles) outsideFiles(key string) placedValue {
	found := f.javaOptions[key]
	delete(f.javaOptions, key)
	// The variable DB_URL is ignored, because it may be meant for another program.
	if key == "db.url" {
		return found
	}
	for _, name := range springNames(key) {
		// Ignore values that start with tcp://. Kubernetes sets SERVER_PORT=tcp://… if a service is called "server".
		if value := f.env[name]; value != "" && !strings.HasPrefix(value, "tcp://") {
			f.isRead[name] = true
			found = cmp.Or(found, placedValue{value, name + " in the environment"})
		}
	}
	return found
}

// peek returns the value of the first property in `keys` that has a value, without marking it as read. It skips properties
// with a ${…} placeholder that can't be resolved.
func (f *nacosFiles) peek(keys ...string) placedValue {
	for _, key := range keys {
		_, isSet := f.properties[key]
		if value, err := f.expand(key); isSet && err == nil && value != "" {
			return placedValue{value, f.place(key)}
		}
	}
	return placedValue{}
}

// loadOverride replaces a setting's value from the property files with the value of a Java option, or of an environment
// variable that is named after the property, such as SERVER_PORT. If the two values differ, the server may refuse to start;
// see checkAgreement.
func (f *nacosFiles) loadOverride(s nacosSetting) {
	earlier := f.peek(s.keys...)
	hasVariable := slices.ContainsFunc(s.variables, func(name string) bool { return f.env[name] != "" })
	for _, key := range s.keys {
		if override := f.outsideFiles(key); override.value != "" {
			f.overrides[key] = override
			f.properties[key] = override.value
		}
	}
	// The override must agree with the value in the files, unless a variable of the Docker image, such as
	// NACOS_APPLICATION_PORT, is set too. In that case, readOrdered compares the override with that variable.
	if earlier.value != "" && !hasVariable {
		f.checkAgreement(s, f.peek(s.keys...), earlier)
	}
}

// readOrdered copies the value of a setting's property to the setting's environment variable. If the variable is already
// set, readOrdered checks that both values agree.
func (f *nacosFiles) readOrdered(s nacosSetting) {
	f.loadOverride(s)
	value, origin := f.read(s.keys...)
	if given, variable := f.first(s.variables...); given == "" {
		f.derive(s.variables[len(s.variables)-1], value, origin)
	} else if value != "" {
		f.checkAgreement(s, placedValue{value, origin}, placedValue{given, variable})
	}
}

// compareDatabase checks that the properties of Nacos name the same database and account as the variables
// MYSQL_SERVICE_*. If the variable for the user or the password isn't set, it gets the value of the property.
func (f *nacosFiles) compareDatabase() {
	if address := f.peek(urlKeys...); address.value != "" {
		f.compareURL(address)
	}
	for _, part := range []struct {
		suffix  string
		setting nacosSetting
	}{{"USER", databaseUser}, {"PASSWORD", databasePassword}} {
		property := f.peek(part.setting.keys...)
		given, variable := f.mysqlVariable(part.suffix)
		if given == "" {
			f.derive(variable, property.value, property.origin)
		} else if property.value != "" {
			f.checkAgreement(part.setting, property, placedValue{given, variable})
		}
	}
	for _, key := range slices.Concat(urlKeys, userKeys, passwordKeys, databaseKeys("num")) {
		delete(f.fileOf, key)
	}
}

func (f *nacosFiles) compareURL(address placedValue) {
	host, _ := f.mysqlVariable("HOST")
	name, _ := f.mysqlVariable("DB_NAME")
	port, _ := f.port("MYSQL_SERVICE_PORT", "MYSQL_MASTER_SERVICE_PORT")
	given := placedValue{mysqlAddress(host, port) + "/" + name, "MYSQL_SERVICE_HOST with MYSQL_SERVICE_PORT and MYSQL_SERVICE_DB_NAME"}
	url := jdbcURL.FindStringSubmatch(address.value)
	// The pattern jdbcURL can't parse every URL, for example one with several hosts. Such a URL is accepted if it
	// contains MYSQL_SERVICE_HOST and names the database MYSQL_SERVICE_DB_NAME.
	if url == nil {
		location, _, _ := strings.Cut(address.value, "?")
		_, location, _ = strings.Cut(location, "//")
		if !strings.Contains(location, host) || !strings.HasSuffix(location, "/"+name) {
			f.checkAgreement(databaseURL, address, given)
		}
		return
	}
	// Without a host, the variables MYSQL_SERVICE_* don't identify a database, so the JDBC URL is used.
	if host == "" {
		f.useURL(url, address.origin)
		return
	}
	f.checkAgreement(databaseURL, placedValue{mysqlAddress(url[1], url[2]) + "/" + url[3], address.origin}, given)
	hasPlaceholder := slices.ContainsFunc(urlKeys, func(key string) bool { return strings.Contains(f.properties[key], paramsVariable) })
	if !hasPlaceholder {
		f.takeover.JDBCParams = address.origin + " and " + paramsVariable // they must agree
	}
	if f.mysqlParams(url[4], address.origin).Encode() != f.mysqlParams(f.env[paramsVariable], paramsVariable).Encode() {
		f.checkAgreement(databaseURL, placedValue{translatedParams(url[4]), address.origin}, placedValue{translatedParams(f.env[paramsVariable]), paramsVariable})
	}
}

// translatedParams returns only those parameters of a JDBC URL that mysqlParams translates.
func translatedParams(jdbc string) string {
	given := jdbcParams(jdbc)
	var pairs []string
	for _, name := range []string{"serverTimezone", "sslMode", "useSSL", "requireSSL", "verifyServerCertificate"} {
		if value := given[strings.ToLower(name)]; value != "" {
			pairs = append(pairs, name+"="+value)
		}
	}
	return strings.Join(pairs, "&")
}

// noteJavaOptions adds a warning for each Java option that sets a property of Nacos which has no effect in Nacre.
func (f *nacosFiles) noteJavaOptions() {
	for _, key := range slices.Sorted(maps.Keys(f.javaOptions)) {
		if isNacosProperty(key) {
			f.note("no effect of %s: see `nacre serve --help` for settings", f.javaOptions[key].origin)
		}
	}
}

func isNacosProperty(key string) bool {
	prefix, _, _ := strings.Cut(key, ".")
	return slices.Contains([]string{"nacos", "server", "spring", "db"}, prefix)
}
