package sqldb

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// Nodes read each other's changes from the change log, the table nacre_change. It records which rows changed
// at which revision. Each group of commands has one row there, or several if it is large.

const (
	// keysInPart is the maximum number of keys in one row of the log.
	keysInPart = 4096
	// Changes are kept for an hour, but at most for this many revisions. A node that is further behind
	// reloads everything.
	changesKept   = time.Hour
	revisionsKept = 1 << 20
	// Old changes are deleted after trimGroups commits or after trimAfter, whichever comes first, and at most
	// trimAtOnce rows at a time.
	trimGroups = 256
	trimAfter  = time.Minute
	trimAtOnce = 1000
	// presentAtOnce is how many changed rows are read at once. Tail returns early once it has read tailBytes.
	presentAtOnce = 128
	tailBytes     = 16 << 20
)

// ErrTrimmed means that the change log no longer has all changes since a revision. The caller must reload
// everything.
var ErrTrimmed = errors.New("changes since that revision are no longer available")

// logKey returns the change log's key for the row that c changes. ok is false for history, which is not in
// memory.
func (t *transaction) logKey(c journal.Change) (k storage.LogKey, ok bool) {
	if _, ok := c.(config.Unrecorded); ok {
		return unrecordedKey, true
	}
	for _, p := range t.parts {
		for _, table := range p.logged() {
			if k, ok := table.logKey(c); ok {
				return k, true
			}
		}
	}
	return k, false
}

// logChanges writes the keys of all changed rows to the change log, each once, and the new revision to
// nacre_revision.
func (t *transaction) logChanges(node string) error {
	var keys []storage.LogKey
	seen := make(map[storage.LogKey]struct{}, len(t.changes))
	for _, c := range t.changes {
		k, ok := t.logKey(c)
		if _, again := seen[k]; ok && !again {
			seen[k] = struct{}{}
			keys = append(keys, k)
		}
	}
	for part := 0; part == 0 || len(keys) > 0; part++ {
		n := min(len(keys), keysInPart)
		body, err := json.Marshal(keys[:n])
		if err != nil {
			return err
		}
		err = t.tx.Exec("INSERT INTO nacre_change (revision, part, before_revision, node, attempt, changed_at, changed_keys) VALUES (?, ?, ?, ?, ?, "+t.db.dialect.unixTime()+", ?)",
			t.revision, part, t.counted, node, t.attempt, body).Error
		if err != nil {
			return err
		}
		keys = keys[n:]
	}
	return t.tx.Exec("UPDATE nacre_revision SET revision = ?, instances = ?, services = ?, overrides = ? WHERE id = 1",
		t.revision, t.totals.Instances, t.totals.Services, t.totals.Overrides).Error
}

// trim deletes old entries of the change log from time to time. The caller must hold m.writing.
func (m *DB) trim(t *transaction) error {
	m.sinceTrim++
	if now := clock.Mono(); m.sinceTrim < trimGroups && now.Sub(m.trimmed) < trimAfter {
		return nil
	} else {
		m.sinceTrim, m.trimmed = 0, now
	}
	// Keep the newest expired entry. After an hour without writes, it is the entry for the current revision, which
	// all nodes need to verify that the database hasn't been replaced.
	var last uint64
	expired := "changed_at < " + m.dialect.unixTime() + " - ?"
	err := t.tx.Raw("SELECT revision FROM nacre_change WHERE "+expired+" ORDER BY changed_at DESC, revision DESC LIMIT 1",
		int64(changesKept/time.Second)).Scan(&last).Error
	if err == nil && last > 0 {
		err = t.tx.Exec(m.dialect.deleteFirst("nacre_change", expired+" AND revision < ?", "changed_at"),
			int64(changesKept/time.Second), min(last, t.counted), trimAtOnce).Error
	}
	if err != nil || t.counted <= revisionsKept {
		return err
	}
	return t.tx.Exec(m.dialect.deleteFirst("nacre_change", "revision < ?", "revision, part"), t.counted-revisionsKept, trimAtOnce).Error
}

// Place returns the position of the database's last change. It returns an Unavailable fault if the database
// can't be read. The fault has CodeOtherDatabase if this is not the database that was opened, or an older
// state of it.
func (m *DB) Place(ctx context.Context) (Place, error) {
	var c counter
	err := m.readLog(ctx, func(ctx context.Context) (err error) {
		c, err = m.readCounter(m.db.WithContext(ctx), m.seen.Load(), false)
		return err
	})
	if err != nil {
		return Place{}, err
	}
	m.saw(c.Revision)
	return Place{c.Revision, c.Attempt}, nil
}

// readLog runs a read of the change log within the read timeout. If a slow read fails, the fault names what the database
// was waiting for, such as a lock, because operators see this fault as the reason why the node isn't ready.
func (m *DB) readLog(ctx context.Context, read func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, m.opts.ReadTimeout)
	defer cancel()
	return m.readFault(ctx, m.explainingWaits(ctx, func() error { return read(ctx) }))
}

// Part is a batch of changes read from the change log.
type Part struct {
	// Changes contains each changed row once, ordered by its last change. An existing row is in After, and
	// Before is nil. For a deleted row, Before has only the key. For a draft, AfterInfo is complete and After
	// lacks the text.
	Changes []journal.Change
	// History has the rows of the changes of configurations up to At, in the order of the feed and without contents.
	History []*config.History
	// At is the position after the last group included.
	At Place
	// Last is true if there are no further changes. Otherwise, some rows may already be newer than At. Changes then
	// also contains all root keys, because these rows may be encrypted with a newer one.
	Last bool
}

// Tail returns the changes after a position. It reads whole groups until it has `max` rows or about 16 MiB. It
// returns ErrTrimmed if the log no longer has these changes, or the change identified by after.Change. It can also
// return the same faults as Place.
func (m *DB) Tail(ctx context.Context, after Place, max int) (part Part, err error) {
	err = m.readLog(ctx, func(ctx context.Context) error {
		return m.snapshot(ctx, reading, func(t *transaction) (err error) {
			part, err = t.tail(after, max)
			return err
		})
	})
	if err != nil {
		return Part{At: after}, err
	}
	return part, nil
}

func (t *transaction) tail(after Place, max int) (Part, error) {
	if after.Change != "" {
		if has, err := t.has(after); err != nil || has != Present {
			return Part{}, cmp.Or(err, ErrTrimmed)
		}
	}
	var order []storage.LogKey
	found := make(map[storage.LogKey]journal.Change)
	at, bytes := after, 0
	for at.Revision < t.counted && len(order) < max && bytes < tailBytes {
		keys, next, err := t.keysAfter(at, min(max-len(order), presentAtOnce))
		if err != nil {
			return Part{}, err
		}
		fresh := slices.DeleteFunc(slices.Clone(keys), func(k storage.LogKey) bool { _, has := found[k]; return has })
		changes, err := t.present(fresh)
		if err != nil {
			return Part{}, err
		}
		for i, c := range changes {
			found[fresh[i]] = c
			bytes += storage.SizeOf(c)
		}
		order, at = append(order, keys...), next
	}
	part := Part{At: at, Last: at.Revision == t.counted}
	if !part.Last {
		// These rows can be newer than At, and encrypted with a root key that comes later in the log.
		roots, err := storage.Find(t.tx, &storage.RootKeyTable)
		if err != nil {
			return Part{}, err
		}
		for _, r := range roots {
			part.Changes = append(part.Changes, storage.RootKeyTable.Change(nil, r))
		}
	}
	for _, k := range lastOfEach(order) {
		part.Changes = append(part.Changes, found[k])
	}
	var err error
	if slices.ContainsFunc(part.Changes, isContent) {
		part.History, err = storage.ChangesBetween(t.tx, after.Revision+1, at.Revision, storage.AllRows)
	}
	return part, err
}

// isContent reports whether c changes a configuration or a canary.
func isContent(c journal.Change) bool {
	switch c.(type) {
	case config.EntryChange, config.GrayChange:
		return true
	}
	return false
}

// Presence says whether the database contains a given change. A database that contains a change also contains all earlier changes.
type Presence uint8

// These are the possible results of looking for a change in the database.
const (
	// Unknown means that the database can't tell: its change log no longer covers the revision, or the change has no ID to
	// look for.
	Unknown Presence = iota
	Present
	// Absent means that the database has lost the change. The database may have reused the revision number for a different change.
	Absent
)

// Has reports whether the database still contains the change at the position p of the change log. It returns an
// Unavailable fault if the database can't be read, with CodeOtherDatabase if it was replaced or reset to an older state.
func (m *DB) Has(ctx context.Context, p Place) (has Presence, err error) {
	err = m.readLog(ctx, func(ctx context.Context) error {
		return m.snapshot(ctx, reading, func(t *transaction) (err error) {
			has, err = t.has(p)
			return err
		})
	})
	return has, err
}

func (t *transaction) has(p Place) (Presence, error) {
	if p.Change == "" {
		return Unknown, nil
	}
	if p.Revision > t.counted {
		return Absent, nil
	}
	var next struct {
		BeforeRevision uint64
		Attempt        string
	}
	found := t.tx.Raw("SELECT before_revision, attempt FROM nacre_change WHERE revision >= ? ORDER BY revision, part LIMIT 1", p.Revision).Scan(&next)
	switch {
	case found.Error != nil, found.RowsAffected == 0, next.BeforeRevision >= p.Revision:
		return Unknown, found.Error
	case next.Attempt == p.Change:
		return Present, nil
	}
	return Absent, nil
}

// keysAfter returns the keys of rows that changed after a position, and the last position read. It reads whole
// groups until it has at least `max` keys.
func (t *transaction) keysAfter(after Place, max int) (keys []storage.LogKey, at Place, err error) {
	at = after
	for at.Revision < t.counted && len(keys) < max {
		var groups []struct {
			Revision, BeforeRevision uint64
			Part                     int
			Attempt                  string
			ChangedKeys              []byte
		}
		// The inner LIMIT applies to rows, not to groups. The outer query also reads the remaining parts of
		// the last group.
		err := t.tx.Raw("SELECT revision, part, before_revision, attempt, changed_keys FROM nacre_change WHERE revision > ? AND revision <= "+
			"(SELECT MAX(revision) FROM (SELECT revision FROM nacre_change WHERE revision > ? ORDER BY revision LIMIT 16) AS next) ORDER BY revision, part",
			at.Revision, at.Revision).Scan(&groups).Error
		if err != nil {
			return nil, after, err
		}
		if len(groups) == 0 {
			return nil, after, ErrTrimmed
		}
		for _, g := range groups {
			if g.Part == 0 {
				if g.BeforeRevision != at.Revision {
					return nil, after, ErrTrimmed
				}
				if len(keys) >= max {
					break
				}
				at = Place{g.Revision, g.Attempt}
			} else if g.Revision != at.Revision {
				return nil, after, ErrTrimmed // its first part is missing
			}
			var of []storage.LogKey
			if err := json.Unmarshal(g.ChangedKeys, &of); err != nil {
				return nil, after, fmt.Errorf("row %d of nacre_change: %w", g.Revision, err)
			}
			keys = append(keys, of...)
		}
	}
	return lastOfEach(keys), at, nil
}

// lastOfEach returns the keys without duplicates, in the order of their last occurrences.
func lastOfEach(keys []storage.LogKey) []storage.LogKey {
	at := make(map[storage.LogKey]int, len(keys))
	for i, k := range keys {
		at[k] = i
	}
	last := keys[:0]
	for i, k := range keys {
		if at[k] == i {
			last = append(last, k)
		}
	}
	return last
}

// present returns the current state of the rows with these keys.
func (t *transaction) present(keys []storage.LogKey) ([]journal.Change, error) {
	of := make([]logged, len(keys)) // the table that each key belongs to
	err := t.hold(func() error {
		for i, k := range keys {
			for _, p := range t.parts {
				for _, table := range p.logged() {
					if of[i] == nil && table.wantLogged(k) {
						of[i] = table
					}
				}
			}
			if of[i] == nil {
				return fmt.Errorf("unknown row kind %q in the change log", k[0])
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	changes := make([]journal.Change, len(keys))
	for i, k := range keys {
		changes[i] = of[i].present(k)
		if k != unrecordedKey {
			continue
		}
		if changes[i], err = readUnrecorded(t.tx); err != nil {
			return nil, err
		}
	}
	return changes, nil
}
