package settings

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
)

// Takeover describes how the storage was derived from the settings of Nacos. Only the data shows whether a start is the
// first one, so the storage acts on it, and Load doesn't.
type Takeover struct {
	// Conflicts are reasons why the selected storage may not be the one that Nacos used, each with the setting that
	// decides. They stop a first start. A server that has already used the storage reports them as findings.
	Conflicts []string
	// HostFrom, NameFrom, ZoneFrom and TLSFrom are the sources of these parts of the DSN.
	HostFrom, NameFrom, ZoneFrom, TLSFrom string
	// JDBCParams is the variable or property with the parameters of Nacos' URL, "" if the DSN is Nacre's own setting.
	JDBCParams string
	// LikelyZone is the time zone in which Nacos probably wrote its history, "" if unknown. It is never applied, because
	// older Java drivers use the database's zone.
	LikelyZone string
}

// Takeover returns the sources of the storage's settings, and the conflicts between them.
func (s Settings) Takeover() Takeover {
	t := s.takeover
	for _, from := range []*string{&t.HostFrom, &t.NameFrom, &t.ZoneFrom, &t.TLSFrom} {
		*from = cmp.Or(*from, string(s.from[s.Database().Setting]))
	}
	return t
}

const (
	// imageZone is the time zone of the image nacos/nacos-server.
	imageZone      = "Asia/Shanghai"
	paramsVariable = "MYSQL_SERVICE_DB_PARAM"
)

// likelyZone returns the zone that a current Java driver would use. connectionZone is the URL's connectionTimeZone.
func (n *nacosEnv) likelyZone(connectionZone string) string {
	if strings.EqualFold(connectionZone, "SERVER") {
		return ""
	}
	for _, given := range []string{connectionZone, n.javaZone, n.env["TZ"]} {
		if zone, ok := timeZone(given); ok && zone != "" {
			return zone
		}
	}
	return imageZone
}

// resolveMySQLParams returns the parameters of the DSN, and records their sources.
func (n *nacosEnv) resolveMySQLParams() url.Values {
	t := &n.takeover
	jdbc := n.env[paramsVariable]
	params := n.mysqlParams(jdbc, paramsVariable)
	t.JDBCParams = cmp.Or(t.JDBCParams, n.nameOf(paramsVariable))
	t.ZoneFrom = n.sourceOf(paramsVariable)
	t.TLSFrom = t.ZoneFrom
	if n.mysqlURL.value != "" {
		_, jdbc, _ = strings.Cut(n.mysqlURL.value, "?")
		if !params.Has("tls") {
			t.TLSFrom = n.mysqlURL.origin
		}
	}
	given := jdbcParams(jdbc)
	switch {
	case params.Has("tls"):
	case sslMode(given) == "DISABLED":
		params.Set("tls", "false")
	default:
		t.TLSFrom += ", which doesn't turn TLS off"
	}
	connectionZone := given["connectiontimezone"]
	t.LikelyZone = n.likelyZone(connectionZone)
	namesZone := !slices.Contains([]string{"", "LOCAL", "SERVER"}, strings.ToUpper(connectionZone))
	if namesZone && !params.Has("loc") {
		// Applying it would shift the times that a running server has already written.
		n.note("no effect of connectionTimeZone in %s: before the first start, rename it to serverTimezone", t.JDBCParams)
	}
	return params
}
