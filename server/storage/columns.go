package storage

import (
	"crypto/sha256"
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Column is a function that is called for each column of a row with a pointer to its value. It reads or sets
// the value, or adds it to a checksum. The pointer has one of these types:
//
//	*int64, *uint64, *Millis (a time), *string, *Word (a text that many rows share), **string (one that may be NULL),
//	Coded (a value stored as text), *[]byte (a content), Document (a value stored as JSON)
//
// A row has at most one content or document, which comes last in the checksum.
type Column func(name string, value any)

type (
	// Word is text that many rows have in common.
	Word string
	// Coded is a value that is stored as text.
	Coded interface {
		Encode() string
		Decode(string) error
	}
	// Document is a value that is stored as JSON.
	Document interface {
		Marshal() ([]byte, error)
		Unmarshal([]byte) error
	}
)

// LogKey identifies a row in the change log of an external database by its kind and the parts of its key. Unused parts are empty.
// The format must not change, because nodes with other versions of Nacre read it, too.
type LogKey [5]string

// Table describes a table. It is the only place that lists the table's columns.
type Table[T any] struct {
	Name string
	// Columns passes each column of row to the callback, in the order in which the row's checksum covers them.
	// A column with an empty name is part of the checksum, but not of the table.
	Columns func(row *T, column Column)
	// Key lists the columns of the key.
	Key []string
	// Order is the order in which rows are loaded, "" for the order of the key.
	Order string
	// Rest passes the columns that are not in the checksum to the callback: constants, and values that are not kept
	// in memory. It may be nil.
	Rest func(row *T, column Column)
	// Rows returns the rows before and after a change, nil for none. ok is false if the change belongs to
	// another table.
	Rows func(journal.Change) (before, after *T, ok bool)
	// Change is the reverse of Rows.
	Change func(before, after *T) journal.Change
	// Stored converts a row to its stored form. It is nil for tables without encrypted contents, whose rows need no
	// conversion. Rows read from the database are already in the stored form.
	Stored func(row *T) *T
	// Content returns a row's content and its expected MD5, "" if unknown. It may be nil.
	Content func(row *T) (content []byte, md5 string)
	// Log returns a row's key in the change log of an external database. Logged does the reverse: it returns a row with only
	// its key set, and false if the key belongs to another table. Both are nil if the rows are not in memory.
	Log    func(row *T) LogKey
	Logged func(LogKey) (row *T, ok bool)
	// Hashes passes the columns that only external databases have to the callback. They hold hashes of keys that are too long for an
	// index. The hash of the row's own key comes first. Hashes may be nil.
	Hashes func(row *T, column Column)
	// Instant returns the value of a column that only external databases have; see history_time.go. It is nil except for the history.
	Instant func(row *T) *Instant
	// Hashed returns the key whose hash is in the column key_hash of the SQLite table. It is nil if there is
	// no such column.
	Hashed func(row *T) resource.ConfigKey
}

// InstantColumn visits the column of Instant, if the table has it.
func (t *Table[T]) InstantColumn(row *T, column Column) {
	if t.Instant != nil {
		column(instantColumn, t.Instant(row))
	}
}

// Names returns the column names that a function such as Table.Columns visits.
func Names[T any](list func(*T, Column)) (all []string) {
	if list != nil {
		list(new(T), func(name string, _ any) {
			if name != "" {
				all = append(all, name)
			}
		})
	}
	return all
}

// RowID returns a hash that identifies a row whose key is too long for an index.
func RowID(parts ...string) []byte {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return sum[:16]
}

// ServiceID returns the RowID of a service.
func ServiceID(k naming.Key) []byte { return RowID(k.Namespace, k.Group, k.Name) }
