package sqldb

// CheckDSN reports whether a MySQL DSN or a PostgreSQL URL is malformed, without connecting.
func CheckDSN(dsn string) error {
	if isPostgresURL(dsn) {
		_, err := parsePostgres(dsn)
		return err
	}
	_, err := parseMySQL(dsn)
	return err
}
