package settings

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/bounded"
)

// Database describes the settings of an external storage.
type Database struct {
	// Storage is the value of the setting storage, and Product the name for messages.
	Storage, Product string
	// Setting is the name of the setting with the DSN, and Form an example of its value.
	Setting, Form string
	// Platform is Nacos' name of the database.
	Platform string

	fields func(*Settings) (dsn, file *string)
}

// DatabaseSummary describes the connection that a DSN selects. It has no password.
type DatabaseSummary struct {
	Host SourcedValue `json:"host"`
	Name SourcedValue `json:"name"`
	// TimeZone has the value "" if the database's own zone is used.
	TimeZone   SourcedValue `json:"timeZone"`
	Encryption SourcedValue `json:"encryption"`
}

// SourcedValue is a value with the flag, variable or property that it came from.
type SourcedValue struct {
	Value string `json:"value"`
	From  string `json:"from"`
}

// FileSetting returns the name of the setting with the file that has the DSN.
func (d Database) FileSetting() string { return d.Setting + "-file" }

var databases = []Database{
	{StorageMySQL, "MySQL", "mysql-dsn", "user:password@tcp(host:3306)/database", "mysql",
		func(s *Settings) (dsn, file *string) { return &s.MySQLDSN, &s.MySQLDSNFile }},
	{StoragePostgres, "PostgreSQL", "postgres-url", "postgres://user:password@host:5432/database", "postgresql",
		func(s *Settings) (dsn, file *string) { return &s.PostgresURL, &s.PostgresURLFile }},
}

// DatabaseOf describes a storage. It returns the zero value unless that is an external database.
func DatabaseOf(storage string) Database {
	for _, d := range databases {
		if d.Storage == storage {
			return d
		}
	}
	return Database{}
}

// IsExternal reports whether a storage is an external database.
func IsExternal(storage string) bool { return DatabaseOf(storage).Storage != "" }

// External reports whether the data is stored in an external database.
func (s Settings) External() bool { return IsExternal(s.Storage) }

// Database describes the external database. It returns the zero value with embedded storage.
func (s Settings) Database() Database { return DatabaseOf(s.Storage) }

// UseDatabase selects an external storage with its DSN.
func (s *Settings) UseDatabase(storage, dsn string) {
	s.Storage = storage
	field, _ := s.Database().fields(s)
	*field = dsn
}

// DSN returns the DSN of the external database, and the file from which it was read. Either may be "".
func (s Settings) DSN() (dsn, file string) {
	if !s.External() {
		return "", ""
	}
	d, f := s.Database().fields(&s)
	return *d, *f
}

// CurrentDSN returns the DSN that its file has now, or the one from the start if there is no such file.
func (s Settings) CurrentDSN() string {
	dsn, file := s.DSN()
	if file == "" {
		return dsn
	}
	current, _ := readDSN(file) // "" after an error
	return cmp.Or(current, dsn)
}

// CheckDSNFile returns an error if a start would now fail to read the file with the DSN.
func (s Settings) CheckDSNFile() error {
	_, file := s.DSN()
	if file == "" {
		return nil
	}
	if _, err := readDSN(file); err != nil {
		return wrong(s.Database().FileSetting(), file, "%s", err)
	}
	return nil
}

func readDSN(path string) (string, error) {
	content, err := bounded.ReadFile(path)
	if err != nil {
		return "", err
	}
	text := strings.TrimSpace(decodeText(content))
	if text == "" {
		return "", errors.New("the file is empty")
	}
	return text, nil
}

// storageName returns the value of Settings.Storage for a text, which may be another name of it.
func storageName(text string) string {
	switch name := choice("sqlite|mysql|postgres|embedded|postgresql", text); name {
	case "embedded":
		return StorageSQLite
	case "postgresql":
		return StoragePostgres
	default:
		return name
	}
}

func storageOption(help string) option {
	o := text("storage", "sqlite|mysql|postgres", StorageSQLite, help, func(s *Settings) *string { return &s.Storage })
	o.set = func(s *Settings, v string) error {
		s.Storage = storageName(v)
		return nil
	}
	return o
}

// loadDSN reads the DSNs from their files. Without a URL of PostgreSQL, libpq's variables may name the database.
func (s *Settings) loadDSN(environ []string) *Error {
	for _, d := range databases {
		dsn, file := d.fields(s)
		if *file == "" {
			continue
		}
		if *dsn != "" {
			return wrong(d.FileSetting(), *file, "can't be combined with %s; remove one of them", d.Setting)
		}
		var err error
		if *dsn, err = readDSN(*file); err != nil {
			return wrong(d.FileSetting(), *file, "must be a readable file with the DSN: %s", whyUnreadable(err))
		}
		s.from[d.Setting] = Source("file " + *file)
	}
	if variable := libpqVariable(environ); s.Storage == StoragePostgres && s.PostgresURL == "" && variable != "" {
		s.PostgresURL = LibpqURL
		s.from["postgres-url"] = Source("environment " + variable)
	}
	return nil
}

// LibpqURL is the URL that leaves everything to libpq's variables, such as PGHOST.
const LibpqURL = "postgres://"

// libpqVariable returns the variable of libpq that names a database, "" if none is set.
func libpqVariable(environ []string) string {
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		if value != "" && (name == "PGDATABASE" || name == "PGSERVICE") {
			return name
		}
	}
	return ""
}

func isPostgresURL(dsn string) bool {
	return strings.HasPrefix(dsn, "postgres://") || strings.HasPrefix(dsn, "postgresql://")
}

// CheckDSN returns an error if the DSN is missing, or belongs to another storage.
func (s Settings) CheckDSN() *Error {
	for _, d := range databases {
		dsn, _ := d.fields(&s)
		switch {
		case d.Storage != s.Storage && *dsn != "":
			return wrong(d.Setting, *dsn, "is only used with storage %s; change the storage or remove this setting", d.Storage)
		case d.Storage != s.Storage:
		case *dsn == "":
			return wrong(d.Setting, "", "is required with storage %s: %s", d.Storage, d.Form)
		case isPostgresURL(*dsn) != (d.Storage == StoragePostgres):
			return wrong(d.Setting, masked, "must be like %s", d.Form)
		}
	}
	return nil
}

func (s Settings) checkStorage(add func(*Error)) {
	add(oneOf("storage", s.Storage, StorageSQLite, StorageMySQL, StoragePostgres))
	add(s.CheckDSN())
	if s.External() && s.RaftAddr != "" {
		add(wrong("raft-addr", s.RaftAddr, "is only used with storage %s; remove this setting", StorageSQLite))
	}
}

// databaseSecrets returns the DSNs and their passwords.
func (s Settings) databaseSecrets() []string {
	list := []string{s.MySQLDSN}
	if i := strings.LastIndexByte(s.MySQLDSN, '/'); i >= 0 {
		if i = strings.LastIndexByte(s.MySQLDSN[:i], '@'); i >= 0 {
			_, password, _ := strings.Cut(s.MySQLDSN[:i], ":")
			list = append(list, password)
		}
	}
	if s.PostgresURL == LibpqURL {
		return list
	}
	// Not url.Parse, which refuses some lists of hosts.
	_, rest, _ := strings.Cut(s.PostgresURL, "://")
	login := rest[:max(strings.LastIndexByte(rest, '@'), 0)]
	_, password, _ := strings.Cut(login, ":")
	decoded, _ := url.PathUnescape(password)
	_, query, _ := strings.Cut(rest, "?")
	params, _ := url.ParseQuery(query)
	return slices.Concat(list, []string{s.PostgresURL, password, decoded}, params["password"], params["sslpassword"])
}
