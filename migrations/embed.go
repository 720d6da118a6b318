// Package migrations holds the database schema migrations, one numbered SQL file per migration. Never change
// what a released migration leaves in a database. Add a new one instead.
package migrations

import (
	"embed"
	"io/fs"
)

//go:embed sqlite/*.sql
var sqliteFiles embed.FS

//go:embed mysql/*.sql
var mysqlFiles embed.FS

//go:embed postgres/*.sql
var postgresFiles embed.FS

// SQLite returns the migrations for the embedded database.
func SQLite() fs.FS { return sub(sqliteFiles, "sqlite") }

// MySQL returns the migrations of a shared database. They only add tables and columns, because Nacos servers
// may use the same database. Migration 5 is written in Go, in server/storage/sqldb: it inspects an older
// Nacos database and adds the missing columns. A file with the line "-- +nacre Compatible" adds only what the previous
// release can ignore, and doesn't raise the version of the schema.
func MySQL() fs.FS { return sub(mysqlFiles, "mysql") }

// Postgres returns the same for PostgreSQL. A migration has the same number for both databases.
func Postgres() fs.FS { return sub(postgresFiles, "postgres") }

func sub(files embed.FS, dir string) fs.FS {
	f, err := fs.Sub(files, dir)
	if err != nil {
		panic(err) // the name is a constant in this file
	}
	return f
}
