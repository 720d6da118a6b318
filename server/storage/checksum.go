package storage

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Checksum computes checksums of rows: XXH64 over all columns. Each text is hashed with its length, so that
// the checksum changes if text moves from one column to another. A Checksum is not safe for concurrent use.
type Checksum struct {
	head    []byte
	hash    xxhash.Digest
	Content []byte // of the current row; hashed last
	visit   Column // cached s.Column, to avoid an allocation per row
}

// Int adds a number.
func (s *Checksum) Int(n int64) { s.head = binary.LittleEndian.AppendUint64(s.head, uint64(n)) }

// Text adds a text.
func (s *Checksum) Text(v string) {
	s.head = binary.AppendUvarint(s.head, uint64(len(v)))
	s.head = append(s.head, v...)
}

// Optional adds a text that may be NULL.
func (s *Checksum) Optional(v *string) {
	if v == nil {
		s.head = append(s.head, 0)
		return
	}
	s.head = append(s.head, 1)
	s.Text(*v)
}

func (s *Checksum) key(k resource.ConfigKey) {
	s.Text(k.DataID)
	s.Text(k.Group)
	s.Text(k.Namespace)
}

// Begin starts the checksum of a new row.
func (s *Checksum) Begin() { s.head, s.Content = s.head[:0], nil }

// End adds the row's content and returns the checksum.
func (s *Checksum) End(content []byte) uint64 {
	s.hash.Reset()
	_, _ = s.hash.Write(s.head)
	_, _ = s.hash.Write(content)
	return s.hash.Sum64()
}

// laterColumns are the columns that were added after row checksums were introduced.
var laterColumns = func() (list []string) {
	for _, f := range config.AttributeFields {
		if f.Later {
			list = append(list, f.Column)
		}
	}
	return list
}()

// Nullable adds the value of a column that may be NULL. A column in laterColumns is added with its name, and only
// if it has a value, so that older rows keep their checksums.
func (s *Checksum) Nullable(name string, v *string) {
	if slices.Contains(laterColumns, name) {
		if v == nil {
			return
		}
		s.Text(name)
	}
	s.Optional(v)
}

// Column adds a column's value. Its signature matches the Column function type.
func (s *Checksum) Column(name string, v any) {
	switch v := v.(type) {
	case *int64:
		s.Int(*v)
	case *uint64:
		s.Int(int64(*v))
	case *Millis:
		s.Int(int64(*v))
	case *string:
		s.Text(*v)
	case *Word:
		s.Text(string(*v))
	case **string:
		s.Nullable(name, *v)
	case Coded:
		s.Text(v.Encode())
	case *[]byte:
		s.Content = *v
	case Document:
		s.Content, _ = v.Marshal() // writing the row reports the error
	default:
		panic(fmt.Sprintf("the column %s is a %T", name, v))
	}
}

// Visitor returns s.Column as a function value, which is allocated only once.
func (s *Checksum) Visitor() Column {
	if s.visit == nil {
		s.visit = s.Column
	}
	return s.visit
}

// KeyHash returns the hash by which history is indexed. Two keys may have the same hash, so queries compare
// the key, too.
func (s *Checksum) KeyHash(k resource.ConfigKey) int64 {
	s.Begin()
	s.key(k)
	return int64(s.End(nil))
}
