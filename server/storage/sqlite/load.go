package sqlite

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5"
	"database/sql/driver"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/storage"
)

// Load reads all in-memory state. It calls `visit` for each row in id order, as a change with only After set, and
// finally for the config.Counters. It verifies the checksum of every row, the digest of every content, and the row
// count and checksum of every table. On a mismatch, it returns a *CorruptError, and the caller must discard
// everything passed to `visit`.
func (i *DB) Load(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error) {
	return load(ctx, i.cfg, forMemory, visit)
}

// LoadAll is Load including the history and all changes that were passed to Write. It also works while the disk is
// full, and after the files were deleted.
func (i *DB) LoadAll(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error) {
	switch err := i.waitForHanded(ctx); {
	case errors.Is(err, errFull), errors.Is(err, errMoved):
		return i.loadOnWriter(ctx, visit)
	case err != nil:
		return storage.Loaded{}, err
	}
	return load(ctx, i.cfg, forBackup, visit)
}

// VerifyHistory verifies the checksums of the history, which Load skips, and lets SQLite check the structure
// of the file and its indexes. Because it reads the whole file, call it only after the node has started
// serving. If the error is a *CorruptError, the node must stop.
func (i *DB) VerifyHistory(ctx context.Context) error {
	_, err := load(ctx, i.cfg, forCheck, nothing)
	return err
}

// purpose is the reason for reading the database.
type purpose int

const (
	forMemory purpose = iota
	forBackup         // with the history
	forCheck          // the tables that forMemory skips, and the structure of the file
)

// nothing ignores rows, for callers that only verify them.
func nothing(journal.Change) {}

// loader reads a database in one transaction, a row at a time.
type loader struct {
	*conn
	ctx     context.Context
	path    string
	purpose purpose
	totals  map[string]*total
	sum     storage.Checksum
	words   map[string]string  // shared copies of repeated texts
	tagged  map[int64][]string // tags by the id of their configuration
	visit   storage.Column     // cached l.column, to avoid an allocation per call

	// The fields below belong to the current row.
	values []driver.Value // values not read yet
	first  bool           // no value was read yet
	id     int64          // the first value, if it is a number
	bad    bool           // a value's type doesn't match its column
	wrong  string         // description of a value that can't be decoded
}

func load(ctx context.Context, cfg Config, p purpose, visit func(journal.Change)) (_ storage.Loaded, err error) {
	c, err := openConn(connector{cfg.Path, cfg.VFS, modeRead})
	if err != nil {
		return storage.Loaded{}, err
	}
	defer func() { _ = c.Close() }()
	// A transaction gives a consistent view while the writer continues.
	if err := c.exec("BEGIN"); err != nil {
		return storage.Loaded{}, damage(cfg.Path, err)
	}
	return readTables(ctx, c, cfg.Path, p, visit)
}

// readTables reads the database in the open transaction of c.
func readTables(ctx context.Context, c *conn, path string, p purpose, visit func(journal.Change)) (storage.Loaded, error) {
	l := &loader{
		conn: c, ctx: ctx, path: path, purpose: p, totals: make(map[string]*total), words: make(map[string]string), tagged: make(map[int64][]string),
	}
	l.visit = l.column
	m, err := readMeta(path, c)
	if err != nil {
		return storage.Loaded{}, err
	}
	if err := l.tables(&m, visit); err != nil {
		if ctx.Err() != nil {
			return storage.Loaded{}, fmt.Errorf("read %s: %w", path, ctx.Err())
		}
		return storage.Loaded{}, damage(path, err)
	}
	visit(m.counters)
	return storage.Loaded{Index: m.index, Counters: m.counters}, nil
}

func (l *loader) tables(m *meta, visit func(journal.Change)) error {
	for i, p := range parts() {
		if !p.due(l.purpose) {
			continue
		}
		var has total
		l.totals[p.title()] = &has
		if err := p.load(l, visit); err != nil {
			return err
		}
		if want := m.totals[i]; has != want {
			return &CorruptError{Path: l.path, Table: p.title(),
				What: fmt.Sprintf("%d rows with the checksum %016x, expected %d with %016x", has.rows, has.sum, want.rows, want.sum)}
		}
	}
	if l.purpose == forCheck {
		return l.structure()
	}
	return nil
}

// readRows reads the rows of a table and verifies their checksums. If `rest` is true, it also reads the columns in
// Table.Rest. For each row with a valid checksum, it calls `check`, which returns a description of any other
// damage, or "" if there is none.
func readRows[T any](l *loader, d *described[T], rest bool, check func(*T) (wrong string)) error {
	columns := d.all
	if rest {
		columns = slices.Concat(d.all, d.rest)
	}
	t := l.totals[d.Name]
	return l.query(l.ctx, "SELECT "+strings.Join(columns, ", ")+" FROM "+d.Name+" ORDER BY "+cmp.Or(d.Order, strings.Join(d.Key, ", ")), func(values []driver.Value) error {
		row := new(T)
		l.values, l.first, l.id, l.bad, l.wrong = values, true, 0, false, ""
		l.sum.Begin()
		d.Columns(row, l.visit)
		has := l.sum.End(l.sum.Content)
		hash := d.Hashed == nil || l.int() == l.sum.KeyHash(d.Hashed(row))
		want := l.int()
		if rest {
			d.Rest(row, l.visit)
		}
		wrong := l.wrong
		switch {
		case l.bad || !hash || uint64(want) != has:
			wrong = "the row's checksum does not match"
		case wrong == "" && d.Content != nil:
			wrong = digest(d.Content(row))
		}
		if wrong == "" {
			wrong = check(row)
		}
		if wrong != "" {
			return &CorruptError{Path: l.path, Table: d.Name, Row: l.id, What: wrong}
		}
		t.add(has)
		return nil
	})
}

// digest returns an error description if the content doesn't match its MD5, and "" otherwise.
func digest(content []byte, want string) string {
	sum := md5.Sum(content)
	var text [2 * md5.Size]byte
	hex.Encode(text[:], sum[:])
	if want != "" && string(text[:]) != want {
		return fmt.Sprintf("the content's MD5 is %s, expected %s", text[:], want)
	}
	return ""
}

// next returns the next value of the row, or the zero value if it has another type.
func next[T any](l *loader) T {
	v, ok := l.values[0].(T)
	l.values, l.first, l.bad = l.values[1:], false, l.bad || !ok
	return v
}

func (l *loader) int() int64 { return next[int64](l) }

func (l *loader) number() int64 {
	first := l.first
	n := l.int()
	if first {
		l.id = n
	}
	l.sum.Int(n)
	return n
}

func (l *loader) text() string {
	s := next[string](l)
	l.sum.Text(s)
	return s
}

// column is a storage.Column that reads the next value and adds it, as stored, to the row's checksum.
func (l *loader) column(name string, v any) {
	if name == "" {
		l.sum.Column(name, v)
		return
	}
	var err error
	switch v := v.(type) {
	case *int64:
		*v = l.number()
	case *uint64:
		*v = uint64(l.number())
	case *storage.Millis:
		*v = storage.Millis(l.number())
	case *string:
		*v = l.text()
	case *storage.Word:
		*v = storage.Word(l.word(l.text()))
	case **string:
		if l.values[0] == nil {
			l.values = l.values[1:]
			l.sum.Nullable(name, nil)
			break
		}
		s := next[string](l)
		l.sum.Nullable(name, &s)
		*v = &s
	case storage.Coded:
		err = v.Decode(l.text())
	case *[]byte:
		*v = next[[]byte](l)
		l.sum.Content = *v
	case storage.Document:
		l.sum.Content = next[[]byte](l)
		err = v.Unmarshal(l.sum.Content)
	default:
		panic(fmt.Sprintf("the column %s is a %T", name, v))
	}
	if err != nil {
		l.wrong = fmt.Sprintf("invalid %s: %v", name, err)
	}
}

// word returns a shared copy of s. This saves memory, because names of groups and users repeat often.
func (l *loader) word(s string) string {
	if s == "" {
		return ""
	}
	if w, ok := l.words[s]; ok {
		return w
	}
	if len(l.words) < 1<<16 {
		l.words[s] = s
	}
	return s
}

// structure lets SQLite check every page and compare every index with its table.
func (l *loader) structure() error {
	var problems [][]byte
	err := l.query(l.ctx, "PRAGMA integrity_check(5)", func(values []driver.Value) error {
		s, _ := values[0].(string)
		problems = append(problems, []byte(s))
		return nil
	})
	if err != nil {
		return err
	}
	if len(problems) == 1 && string(problems[0]) == "ok" {
		return nil
	}
	return &CorruptError{Path: l.path, What: string(bytes.Join(problems, []byte("; ")))}
}
