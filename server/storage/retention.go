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
	var rows []HistoryRow
	err = db.Select("nid, gmt_modified").Where("gmt_modified <= ?", Millis(ms)).Order("gmt_modified DESC, nid DESC").Limit(1).Find(&rows).Error
	if len(rows) > 0 {
		nid, modifiedMs = rows[0].NID, int64(rows[0].GmtModified)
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
		var beyond []HistoryRow
		err := tx.Select("gmt_modified").Where("gmt_modified < ?", Millis(ms)).Order("gmt_modified").Limit(1).Offset(config.MaxTrim).Find(&beyond).Error
		if err != nil {
			return err
		}
		if len(beyond) > 0 {
			ms = min(ms, int64(beyond[0].GmtModified)+2*zoneShift)
		}
		found.BeforeMs = ms
		var staying []HistoryRow
		err = tx.Select("gmt_modified").Where("gmt_modified < ? AND nid + 0 > ?", Millis(ms), nid).Order("gmt_modified").Limit(1).Find(&staying).Error
		if err != nil {
			return err
		}
		if len(staying) > 0 {
			found.BeforeMs, found.Kept = int64(staying[0].GmtModified), true
			if isExternal(tx) {
				found.BeforeMs -= zoneShift
			}
		}
		some := tx.Model(&HistoryRow{}).Select("nid").Where("gmt_modified < ?", Millis(found.BeforeMs)).Limit(config.MaxTrim)
		return tx.Table("(?) AS h", some).Count(&found.Rows).Error
	})
	return found, done(err)
}

// zoneShift is the maximum error, in ms, of a time read from an external database if its time zone is unknown: an
// hour, around changes to and from daylight saving time.
const zoneShift = 3_600_000
