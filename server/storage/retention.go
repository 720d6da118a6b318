package storage

import (
	"context"
	"strconv"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
)

// The age of the history is a clock.Age. Each of its fields is stored as a row in nacre_meta (SQLite) or
// nacre_secret (external databases).
const agePrefix = "history_age."

// EachAge calls f for each numeric field of the age, with the field's name and a pointer to it.
func EachAge(a *clock.Age, f func(name string, value *int64) error) error {
	if err := f(agePrefix+"ran", &a.RanMs); err != nil {
		return err
	}
	for i := range a.Marks {
		if err := f(agePrefix+strconv.Itoa(i), &a.Marks[i]); err != nil {
			return err
		}
	}
	return nil
}

// A config.Expiry is stored in the same way as the age.
const expiryPrefix = "history_expiry."

// EachExpiry is like EachAge for a config.Expiry.
func EachExpiry(e *config.Expiry, f func(name string, value *int64) error) error {
	if err := f(expiryPrefix+"before", &e.BeforeMs); err != nil {
		return err
	}
	if err := f(expiryPrefix+"nid", &e.NID); err != nil {
		return err
	}
	return f(expiryPrefix+"pruned", &e.PrunedTo)
}

// storedNumbers has the fields of an age or an expiry by name.
type storedNumbers map[string]string

func (n storedNumbers) parse(name string, value *int64) (err error) {
	*value, err = strconv.ParseInt(n[name], 10, 64)
	return err
}

func readNumbers(tx *gorm.DB, prefix string) (storedNumbers, error) {
	table := "nacre_meta"
	if isExternal(tx) {
		table = "nacre_secret"
	}
	var rows []struct{ Name, Value string }
	err := tx.Table(table).Select("name, value").Where("name LIKE ?", prefix+"%").Find(&rows).Error
	values := make(storedNumbers, len(rows))
	for _, r := range rows {
		values[r.Name] = r.Value
	}
	return values, err
}

// HistoryExpiry implements config.Queries.
func (q Queries) HistoryExpiry(ctx context.Context) (e config.Expiry, _ error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return e, err
	}
	values, err := readNumbers(db, expiryPrefix)
	if err == nil && len(values) > 0 {
		err = EachExpiry(&e, values.parse)
	}
	return e, done(err)
}

// HistoryAge implements config.Queries.
func (q Queries) HistoryAge(ctx context.Context) (age *clock.Age, newest int64, err error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, 0, err
	}
	err = db.Transaction(func(tx *gorm.DB) error {
		values, err := readNumbers(tx, agePrefix)
		if err != nil {
			return err
		}
		if len(values) > 0 {
			age = &clock.Age{}
			if err := EachAge(age, values.parse); err != nil {
				return err
			}
		}
		return tx.Model(&HistoryRow{}).Select("coalesce(max(nid), 0)").Scan(&newest).Error
	})
	return age, newest, done(err)
}

// HistoryUntil implements config.Queries.
func (q Queries) HistoryUntil(ctx context.Context, ms int64) (nid, modifiedMs int64, err error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return 0, 0, err
	}
	last, err := byTime(db, true).where("{time} <= ?", Millis(ms)).positions(newestFirst, 0, 1)
	if len(last) > 0 {
		nid, modifiedMs = last[0].NID, last[0].Ms
	}
	return nid, modifiedMs, done(err)
}

// HistoryExpired implements config.Queries. A trim deletes by time only, so the cutoff must be before the oldest
// row to keep.
func (q Queries) HistoryExpired(ctx context.Context, ms, nid int64) (found config.ExpiredHistory, err error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return found, err
	}
	err = db.Transaction(func(tx *gorm.DB) error {
		// Look little further than one trim reaches, or each trim of a backlog would read all of it.
		before := func(ms int64) timeRange { return byTime(tx, true).where("{time} < ?", Millis(ms)) }
		beyond, err := before(ms).positions(oldestFirst, config.MaxTrim, 1)
		if err != nil {
			return err
		}
		if len(beyond) > 0 {
			ms = min(ms, beyond[0].Ms+2*zoneShift)
		}
		found.BeforeMs = ms
		staying, err := before(ms).where("nid + 0 > ?", nid).positions(oldestFirst, 0, 1)
		if err != nil {
			return err
		}
		if len(staying) > 0 {
			found.BeforeMs, found.Kept = staying[0].Ms, true
			if isExternal(tx) {
				found.BeforeMs -= zoneShift
			}
		}
		expired, err := OldestHistory(tx, found.BeforeMs, config.MaxTrim)
		found.Rows = int64(len(expired))
		return err
	})
	return found, done(err)
}

// zoneShift is the maximum error, in ms, of the time of a row without an instant, if the time zone is unknown: an
// hour, around changes to and from daylight saving time.
const zoneShift = 3_600_000
