// Package migrations holds the steps that build the tables, numbered SQL files of which each is one
// step. A released step is never changed: what comes later is a further step.
package migrations

import (
	"embed"
	"io/fs"
)

//go:embed sqlite/*.sql
var sqliteFiles embed.FS

//go:embed mysql/*.sql
var mysqlFiles embed.FS

// SQLite returns the steps of the embedded database.
func SQLite() fs.FS { return sub(sqliteFiles, "sqlite") }

// MySQL returns the migrations of a shared database. They only add tables and columns, because Nacos servers
// may use the same database. Migration 5 is written in Go, in server/storage/mysql: it inspects an older
// Nacos database and adds the missing columns.
func MySQL() fs.FS { return sub(mysqlFiles, "mysql") }

func sub(files embed.FS, dir string) fs.FS {
	f, err := fs.Sub(files, dir)
	if err != nil {
		panic(err) // the name is a constant of this file
	}
	return f
}
