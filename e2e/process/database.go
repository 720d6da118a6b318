package process

import "strings"

// DatabaseArgs returns the flags that make a server of any release use the MySQL or PostgreSQL database of a DSN.
func DatabaseArgs(dsn string) []string {
	if strings.HasPrefix(dsn, "postgres://") {
		return []string{"--storage", "postgres", "--postgres-url", dsn}
	}
	return []string{"--storage", "mysql", "--mysql-dsn", dsn}
}
