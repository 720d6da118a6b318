package sqldb

import (
	"cmp"
	"crypto/tls"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/nacre-server/nacre/server/base/settings"
)

// The values of settings.DatabaseSummary.Encryption.
const (
	tlsNone       = "none"
	tlsIfOffered  = "TLS if the database offers it"
	tlsIfRequired = "TLS if the database requires it"
	tlsUnverified = "TLS"
	tlsVerified   = "TLS with a verified certificate"
)

// Describe returns what a MySQL DSN or a PostgreSQL URL selects, without connecting. It fails if the DSN is malformed.
func Describe(dsn string, from settings.Takeover) (settings.DatabaseSummary, error) {
	var s settings.DatabaseSummary
	s.Host.From, s.Name.From = from.HostFrom, from.NameFrom
	s.TimeZone.From, s.Encryption.From = from.ZoneFrom, from.TLSFrom
	describe := describeMySQL
	if isPostgresURL(dsn) {
		describe = describePostgres
	}
	err := describe(dsn, &s)
	if s.TimeZone.Value == "" {
		s.TimeZone.From = "the database"
	}
	return s, err
}

func describeMySQL(dsn string, s *settings.DatabaseSummary) error {
	cfg, err := parseMySQL(dsn)
	if err != nil {
		return err
	}
	s.Host.Value, s.Name.Value = cfg.Addr, cfg.DBName
	s.TimeZone.Value = strings.Trim(cfg.Params["time_zone"], `'"`)
	if setsLocation(dsn) {
		s.TimeZone.Value = cfg.Loc.String()
	}
	s.Encryption.Value = describeTLS(cfg.TLS, cfg.TLS != nil && cfg.AllowFallbackToPlaintext)
	return nil
}

func setsLocation(mysqlDSN string) bool { return strings.Contains(mysqlDSN, "loc=") }

func describePostgres(dsn string, s *settings.DatabaseSummary) error {
	cfg, err := parsePostgres(dsn)
	if err != nil {
		return err
	}
	hosts := hostsOf(cfg)
	s.Host.Value, s.Name.Value = addressesOf(hosts), cfg.Database
	s.Encryption.Value = describeTLS(cfg.TLSConfig, len(hosts[0].Fallbacks) > 0)
	s.TimeZone.Value = postgresZone(cfg.RuntimeParams)
	inURL := func(texts ...string) bool {
		return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(strings.ToLower(dsn), strings.ToLower(text)) })
	}
	if !inURL(cfg.Host, "host=") {
		s.Host.From = "PGHOST, PGSERVICE or default"
	}
	if dsn == settings.LibpqURL {
		s.Name.From = "PGDATABASE or PGSERVICE"
	}
	if !inURL("timezone") {
		s.TimeZone.From = "PGTZ, PGOPTIONS or PGSERVICE"
	}
	if !inURL("sslmode=") {
		s.Encryption.From = "PGSSLMODE, PGSERVICE or default"
	}
	return nil
}

// postgresZone returns the time zone that the parameters give a session, or "".
func postgresZone(params map[string]string) (zone string) {
	for name, value := range params {
		if strings.EqualFold(name, "timezone") {
			return value
		}
	}
	for option := range strings.FieldsSeq(params["options"]) {
		if name, value, _ := strings.Cut(option, "="); strings.HasSuffix(strings.ToLower(name), "timezone") {
			zone = value
		}
	}
	return zone
}

func addressesOf(hosts []*pgconn.Config) string {
	addresses := make([]string, len(hosts))
	for i, h := range hosts {
		_, addresses[i] = pgconn.NetworkAddress(h.Host, h.Port)
	}
	return strings.Join(addresses, ",")
}

// describeTLS names the encryption of a first attempt to connect. hasFallback means that the driver also tries the opposite.
func describeTLS(c *tls.Config, hasFallback bool) string {
	switch {
	case c == nil && hasFallback:
		return tlsIfRequired
	case c == nil:
		return tlsNone
	case hasFallback:
		return tlsIfOffered
	case c.InsecureSkipVerify && c.VerifyPeerCertificate == nil:
		return tlsUnverified
	}
	return tlsVerified
}

// logConnection logs m.summary, with the time zone and encryption that the connection really has.
func (m *DB) logConnection() {
	s := m.summary
	switch {
	case !m.usedTLS.Load():
		s.Encryption.Value = tlsNone
	case s.Encryption.Value != tlsVerified:
		s.Encryption.Value = tlsUnverified
	}
	zone := cmp.Or(s.TimeZone.Value, formatOffset(offsetAt(m.opts.Clock.Now(), m.zone)))
	m.opts.Log.Info("connected to database",
		"host", s.Host.Value, "host_from", s.Host.From,
		"name", s.Name.Value, "name_from", s.Name.From,
		"time_zone", zone, "time_zone_from", s.TimeZone.From,
		"encryption", s.Encryption.Value, "encryption_from", s.Encryption.From)
}
