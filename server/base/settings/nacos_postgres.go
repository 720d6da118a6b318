package settings

import (
	"cmp"
	"net/url"
	"regexp"
	"strings"
)

var postgresJDBC = regexp.MustCompile(`^(?i:jdbc:postgresql)://([^\s/@?]+)/([^\s?]+)(?:\?(.*))?$`)

// postgresParams maps the parameters of a JDBC URL that matter here to those of libpq. The others tune the Java driver.
var postgresParams = map[string]string{
	"currentschema": "search_path", "options": "options",
	"sslmode": "sslmode", "sslrootcert": "sslrootcert", "sslcert": "sslcert", "sslkey": "sslkey", "sslpassword": "sslpassword",
}

// readPostgres derives the URL of PostgreSQL from the properties.
func (f *nacosFiles) readPostgres() {
	address, origin := f.read(urlKeys...)
	parts := postgresJDBC.FindStringSubmatch(address)
	if parts == nil {
		f.fail(origin, masked, "must be like jdbc:postgresql://host:5432/database; or set %s", Env("postgres-url"))
		return
	}
	user, password := f.readAccount()
	given := jdbcParams(parts[3])
	params := make(url.Values)
	if ssl, isSet := given["ssl"]; isSet && !strings.EqualFold(ssl, "false") {
		params.Set("sslmode", "verify-full") // as in the Java driver
	}
	for jdbc, libpq := range postgresParams {
		if given[jdbc] != "" {
			params.Set(libpq, given[jdbc])
		}
	}
	// The Java driver gives its sessions the zone of the JVM, in which Nacos has written all times.
	givenZone, zoneVariable := f.first("TZ", "TIME_ZONE")
	if zone, ok := timeZone(givenZone); ok && zone != "" {
		params.Set("timezone", zone)
	}
	f.takeover.ZoneFrom = f.sourceOf(zoneVariable)
	f.takeover.LikelyZone = f.likelyZone("")
	f.takeover.JDBCParams = origin
	login := url.UserPassword(cmp.Or(given["user"], user), cmp.Or(given["password"], password))
	query := strings.ReplaceAll(params.Encode(), "+", "%20") // libpq knows no + for a space
	f.postgresURL = strings.TrimSuffix("postgres://"+login.String()+"@"+parts[1]+"/"+parts[2]+"?"+query, "?")
	f.origins[postgresOrigin] = origin
}

// postgresOrigin stands for the variable with the URL, which the image of Nacos doesn't have.
const postgresOrigin = "the URL of PostgreSQL"

// usePostgres selects PostgreSQL, which `variable` names as the platform.
func (n *nacosEnv) usePostgres(variable string) {
	if storage := n.own("storage"); storage != "" && storage != StoragePostgres {
		return
	}
	n.set("storage", StoragePostgres, variable)
	switch {
	case n.ownsDSN():
	case n.postgresURL != "":
		n.set("postgres-url", n.postgresURL, postgresOrigin)
	case len(n.errs) == 0 && n.env["PGDATABASE"]+n.env["PGSERVICE"] == "":
		n.fail(variable, n.env[variable], "selects PostgreSQL, but no property has its URL; mount the application.properties of Nacos, or set %s", Env("postgres-url"))
	}
}
