package settings

// The checks in this file find signs that Nacos used other data than Nacre would. They never change the selected storage,
// because a guess must not move a running server to another database.

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const (
	customFile       = "init.d/custom.properties"
	customFileCaveat = "images of Nacos since 2.1.1 ignore that file, and earlier ones prefer conf/application.properties"
)

func (n *nacosEnv) conflict(format string, args ...any) {
	n.takeover.Conflicts = append(n.takeover.Conflicts, fmt.Sprintf(format, args...))
}

// checkCustomFile reports the settings that depend on customFile. `without` is the result of ignoring that file.
func (n *nacosEnv) checkCustomFile(without *nacosEnv) {
	path := filepath.Join(n.home(), customFile)
	changesDatabase := false
	var others []string
	for _, o := range options {
		switch {
		case n.own(o.name) != "", n.values[o.name] == without.values[o.name]:
		case o.name == "storage":
			changesDatabase = changesDatabase || !n.ownsDSN()
		case o.name == "mysql-dsn", o.name == "postgres-url":
			changesDatabase = true
		default:
			others = append(others, o.name)
		}
	}
	if changesDatabase {
		n.conflict("the settings of the database come from %s, but %s; put the right values into conf/application.properties, and remove them from %s",
			path, customFileCaveat, customFile)
	}
	if len(others) > 0 {
		n.note("%s sets %s, but %s; check these values", path, strings.Join(others, ", "), customFileCaveat)
	}
}

// findEmbeddedOption returns the place of the Java option that made Nacos use Derby, or "". A platform overrides it.
func (f *nacosFiles) findEmbeddedOption() string {
	if f.env["SPRING_DATASOURCE_PLATFORM"] != "" {
		return ""
	}
	for _, key := range []string{"nacos.standalone", "embeddedStorage"} {
		if option := f.javaOptions[key]; strings.EqualFold(option.value, "true") {
			return option.origin
		}
	}
	return ""
}

var (
	anyJDBCURL  = regexp.MustCompile(`(?i)jdbc:[^\s"']+`)
	commentLine = regexp.MustCompile(`(?m)^\s*[#!].*`)
)

// findUnreadURLs returns the JDBC URLs in sources that Spring prefers to application.properties, and Nacre doesn't apply.
func (f *nacosFiles) findUnreadURLs() (urls []placedValue) {
	search := func(text, origin string) {
		text = commentLine.ReplaceAllString(text, "")
		text = strings.ReplaceAll(text, `\`, "") // properties may escape colons, and JSON slashes
		for _, found := range anyJDBCURL.FindAllString(text, -1) {
			address, err := (&expander{lookUp: f.lookUp}).expand(found)
			if err == nil && externalJDBC(address) {
				urls = append(urls, placedValue{address, origin})
				return // further URLs are usually those of replicas
			}
		}
	}
	search(f.env["SPRING_APPLICATION_JSON"], "SPRING_APPLICATION_JSON")
	for _, profile := range f.activeProfiles() {
		for _, extension := range []string{".properties", ".yml", ".yaml"} {
			path := filepath.Join(f.home(), "conf", "application-"+profile+extension)
			if content, err := os.ReadFile(path); err == nil {
				search(decodeText(content), path)
			}
		}
	}
	return urls
}

// activeProfiles returns the Spring profiles whose files Nacos read.
func (f *nacosFiles) activeProfiles() (profiles []string) {
	for _, key := range []string{"spring.profiles.active", "spring.profiles.include"} {
		list, _ := f.expand(key) // "" if the property isn't set
		list = cmp.Or(f.javaOptions[key].value, list)
		profiles = append(profiles, strings.Fields(strings.ReplaceAll(list, ",", " "))...)
	}
	return profiles
}

// usesURL reports whether a JDBC URL has the address and name of the selected database.
func (n *nacosEnv) usesURL(address string) bool {
	if parts := jdbcURL.FindStringSubmatch(address); parts != nil {
		return strings.Contains(n.values["mysql-dsn"]+"?", "@tcp("+mysqlAddress(parts[1], parts[2])+")/"+parts[3]+"?")
	}
	parts := postgresJDBC.FindStringSubmatch(address)
	return parts != nil && strings.Contains(n.values["postgres-url"]+"?", "@"+parts[1]+"/"+parts[2]+"?")
}

// checkUnreadData looks for data of Nacos that the server wouldn't serve, unless Nacre's own settings select the data.
func (n *nacosEnv) checkUnreadData() {
	if len(n.errs) > 0 || n.ownsDSN() || n.own("storage") == StorageSQLite {
		return
	}
	const embedded = EnvPrefix + "STORAGE=embedded"
	for _, address := range n.unreadURLs {
		if !n.usesURL(address.value) {
			n.conflict("%s names the database %s, but Nacre takes no settings from there; select the database with %s and its DSN, or the data folder with %s",
				address.origin, databaseURL.show(address.value), Env("storage"), embedded)
		}
	}
	switch derby := n.findDerby(); {
	case n.own("storage") != "":
	case n.values["storage"] != "":
		if n.embeddedOption != "" {
			n.conflict("%s made Nacos use its embedded database, but %s selects MySQL; set %s=mysql to use MySQL, or %s to use the data folder",
				n.embeddedOption, n.nameOf(n.from["storage"]), Env("storage"), embedded)
		}
	case n.namedDatabase != "":
		n.fail(n.namedDatabase, masked, "names a database that would not be used; to use it, set %s and its DSN; to keep the data in the data folder, set %s=%s",
			Env("storage"), Env("storage"), StorageSQLite)
	case derby != "":
		n.conflict("%s has the Derby database of Nacos, which Nacre can't read; run Nacre beside Nacos, and copy the data with `nacre migrate follow` "+
			"(see Move from Nacos in the manual), or set %s to serve without that data", derby, embedded)
	}
}

// findDerby returns the folder with the embedded database of Nacos, or "". A folder that can't be listed counts.
func (n *nacosEnv) findDerby() string {
	data := filepath.Join(n.home(), "data")
	for _, parent := range []string{data, cmp.Or(n.own("data-dir"), data)} {
		path := filepath.Join(parent, "derby-data")
		if _, err := os.Stat(path); err != nil {
			continue
		}
		if files, err := os.ReadDir(path); err != nil || len(files) > 0 {
			return path
		}
	}
	return ""
}
