package sqldb

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// For each range of row ids, the database computes a combined digest of its rows, and the node computes the
// same from memory. Only ranges that differ are compared row by row. So a scan reads every row on the server,
// but transfers only a few bytes per thousand rows.
const (
	idsInBucket = 1024
	// rowsInQuery is the approximate number of rows hashed per query. bucketsAtOnce is the number of mismatched
	// ranges compared row by row in one pass over memory.
	rowsInQuery   = 1 << 16
	bucketsAtOnce = 64
	// maxSuspects is about how many keys one scan returns. The next scan finds the rest.
	maxSuspects = 20_000
)

const namespaceColumn = "CASE tenant_id WHEN '' THEN '" + storage.TenantNew + "' ELSE tenant_id END"

// The layouts of the times in a digest.
const (
	secondsLayout  = "20060102150405"
	fractionLayout = "20060102150405.000"
)

// digestText returns the first 60 bits of the SHA-256 of the values, which fit into a signed integer of SQL.
func digestText(values ...string) uint64 {
	sum := sha256.Sum256([]byte(strings.Join(values, "|")))
	return binary.BigEndian.Uint64(sum[:8]) >> 4
}

// attributeDigests returns the SQL expressions of the attributes that a scan compares.
func attributeDigests() (list []string) {
	for _, f := range config.AttributeFields {
		switch {
		case f.Column == "":
		case f.ID == config.FieldType:
			// The default is the same as in storage.Normalize.
			list = append(list, "COALESCE(NULLIF(type, ''), '"+config.TypeText+"')")
		default:
			list = append(list, f.Column)
		}
	}
	return list
}

// scannedTable is a table whose rows are all in memory, except for hidden ones.
type scannedTable struct {
	name, digest string
	// hidden holds the arguments of hiddenRows, which finds the rows to ignore.
	hidden [2]string
	// each calls visit for every row in memory, with its id, its digest and the configuration's key.
	each func(have Held, visit func(id int64, digest uint64, k config.Key))
}

// scannedTables returns the tables of a scan. The checksums of contents reveal changes that left md5 and the time as they were.
func (m *DB) scannedTables() []scannedTable {
	d := m.dialect
	return []scannedTable{
		{
			"config_info", d.digest(append([]string{"id", "data_id", "group_id", namespaceColumn, d.contentSum(), "md5", d.timeText("gmt_modified"),
				"src_user", "src_ip"}, attributeDigests()...)...), [2]string{"config_info", "''"},
			func(have Held, visit func(int64, uint64, config.Key)) {
				have.EachConfig(func(k config.Key, it *config.Item) bool {
					if e := it.Formal; e != nil {
						values := make([]string, 0, 24)
						values = append(values, strconv.FormatInt(e.ID, 10), k.DataID, k.Group, k.Namespace, d.sumOf(e), e.MD5,
							time.UnixMilli(e.ModifiedMs).In(m.zone).Format(secondsLayout), e.SrcUser, e.SrcIP)
						for i := range config.AttributeFields {
							switch f := &config.AttributeFields[i]; {
							case f.Column == "":
							case f.ID == config.FieldDataKey:
								values = append(values, e.Sealing.StoredKey(e.EncryptedDataKey))
							default:
								values = append(values, e.Get(f.ID))
							}
						}
						visit(e.ID, digestText(values...), k)
					}
					return true
				})
			},
		},
		{
			"config_info_gray", d.digest("id", "data_id", "group_id", namespaceColumn, "gray_name", "gray_rule", d.contentSum(), "md5", d.fineTimeText("gmt_modified"),
				"src_user", "src_ip", "app_name", "encrypted_data_key"), [2]string{"config_info_gray", "gray_name"},
			func(have Held, visit func(int64, uint64, config.Key)) {
				have.EachConfig(func(k config.Key, it *config.Item) bool {
					for _, g := range it.Grays {
						sum := d.sumOf(&config.Entry{Content: g.Content, MD5: g.MD5, Sealing: g.Sealing, Attributes: config.Attributes{EncryptedDataKey: g.EncryptedDataKey}})
						visit(g.ID, digestText(strconv.FormatInt(g.ID, 10), k.DataID, k.Group, k.Namespace, g.Name, g.Rule.JSON(), sum, g.MD5,
							time.UnixMilli(g.ModifiedMs).In(m.zone).Format(fractionLayout), g.SrcUser, g.SrcIP, g.AppName, g.Sealing.StoredKey(g.EncryptedDataKey)), k)
					}
					return true
				})
			},
		},
		{
			"config_tags_relation", d.digest("id", "tag_name"), [2]string{"config_info", "''"},
			func(have Held, visit func(int64, uint64, config.Key)) {
				have.EachConfig(func(k config.Key, it *config.Item) bool {
					if e := it.Formal; e != nil {
						for i, tag := range e.Tags {
							if !slices.Contains(e.Tags[:i], tag) {
								visit(e.ID, digestText(strconv.FormatInt(e.ID, 10), tag), k)
							}
						}
					}
					return true
				})
			},
		},
	}
}

// digestSum is the number of rows in a range of ids and their combined digest. At is the index of the range.
// When rows are compared one by one, At is the row's id instead.
type digestSum struct {
	At     int64
	Total  int64
	Digest uint64
}

func (s digestSum) plus(digest uint64) digestSum {
	return digestSum{s.At, s.Total + 1, s.Digest ^ digest}
}

// scan returns the keys of configurations that may differ between memory and database.
func (m *DB) scan(ctx context.Context, have Held) (map[config.Key]struct{}, error) {
	suspects := make(map[config.Key]struct{})
	hidden := make(map[[2]string]map[int64]bool)
	for _, t := range m.scannedTables() {
		db := m.db.WithContext(ctx)
		differ, err := t.buckets(db, have, m.dialect)
		if err != nil {
			return nil, err
		}
		if len(differ) > 0 && hidden[t.hidden] == nil {
			use, err := tenantInUse(db)
			if err != nil {
				return nil, err
			}
			if hidden[t.hidden], err = m.hiddenRows(db, use, t.hidden[0], t.hidden[1]); err != nil {
				return nil, err
			}
		}
		for part := range slices.Chunk(differ, bucketsAtOnce) {
			if len(suspects) > maxSuspects {
				return suspects, nil
			}
			if err := t.rows(db, have, part, hidden[t.hidden], suspects); err != nil {
				return nil, err
			}
		}
	}
	return suspects, nil
}

func tenantInUse(db *gorm.DB) (string, error) {
	var tenant *string
	if err := db.Raw("SELECT default_tenant FROM nacre_revision WHERE id = 1").Scan(&tenant).Error; err != nil || tenant == nil {
		return storage.TenantNew, err
	}
	return *tenant, nil
}

// buckets returns the ranges of ids whose digests differ between memory and database.
func (t *scannedTable) buckets(db *gorm.DB, have Held, d dialect) ([]int64, error) {
	memory := make(map[int64]digestSum)
	t.each(have, func(id int64, digest uint64, _ config.Key) {
		at := id / idsInBucket
		memory[at] = digestSum{at, memory[at].Total, memory[at].Digest}.plus(digest)
	})
	differ := make(map[int64]struct{})
	for from := int64(0); from >= 0; {
		to, err := t.next(db, from)
		if err != nil {
			return nil, err
		}
		query := db.Table(t.name).Select(d.quotient("id", idsInBucket)+" AS at, COUNT(*) AS total, BIT_XOR("+t.digest+") AS digest").Where("id >= ?", from)
		if to >= 0 {
			query = query.Where("id < ?", to)
		}
		var sums []digestSum
		if err := query.Group("at").Find(&sums).Error; err != nil {
			return nil, err
		}
		for _, s := range sums {
			if memory[s.At] != s {
				differ[s.At] = struct{}{}
			}
			delete(memory, s.At)
		}
		from = to
	}
	for at := range memory {
		differ[at] = struct{}{}
	}
	return slices.Sorted(maps.Keys(differ)), nil
}

// next returns the end of the id range for a query that starts at `from`. The end is exclusive and always the start
// of a bucket. -1 means that the query reads all remaining rows.
func (t *scannedTable) next(db *gorm.DB, from int64) (int64, error) {
	var ids []int64
	err := db.Table(t.name).Where("id >= ?", from).Order("id").Offset(rowsInQuery).Limit(1).Pluck("id", &ids).Error
	if err != nil || len(ids) == 0 {
		return -1, err
	}
	return max(ids[0]/idsInBucket, from/idsInBucket+1) * idsInBucket, nil
}

// rows compares these id ranges row by row and adds the keys of differing rows to `suspects`.
func (t *scannedTable) rows(db *gorm.DB, have Held, buckets []int64, hidden map[int64]bool, suspects map[config.Key]struct{}) error {
	type known struct {
		digestSum
		key config.Key
	}
	memory := make(map[int64]known)
	t.each(have, func(id int64, digest uint64, k config.Key) {
		if _, in := slices.BinarySearch(buckets, id/idsInBucket); in {
			if other, ok := memory[id]; ok && other.key != k {
				suspects[other.key] = struct{}{} // a renamed row has both names until the old one's deletion is recorded
			}
			memory[id] = known{digestSum{id, memory[id].Total, memory[id].Digest}.plus(digest), k}
		}
	})
	var strange []int64
	for _, at := range buckets {
		var sums []digestSum
		err := db.Table(t.name).Select("id AS at, COUNT(*) AS total, BIT_XOR("+t.digest+") AS digest").
			Where("id >= ? AND id < ?", at*idsInBucket, (at+1)*idsInBucket).Group("id").Find(&sums).Error
		if err != nil {
			return err
		}
		for _, s := range sums {
			if m, ok := memory[s.At]; (!ok || m.digestSum != s) && !hidden[s.At] {
				strange = append(strange, s.At)
			} else {
				delete(memory, s.At)
			}
		}
	}
	for _, m := range memory {
		suspects[m.key] = struct{}{}
	}
	for part := range slices.Chunk(strange, keysAtOnce) {
		var keys []idRow
		if err := db.Table(t.name).Distinct("id, data_id, group_id, tenant_id").Where("id IN ?", part).Find(&keys).Error; err != nil {
			return err
		}
		for _, r := range keys {
			suspects[r.key()] = struct{}{}
		}
	}
	return nil
}

// sortedKeys returns a set's keys in the order of the tables' indexes.
func sortedKeys(set map[config.Key]struct{}) []config.Key { return members(set, byIndex) }

// sameTexts reports whether two lists contain the same texts, ignoring order and duplicates.
func sameTexts(a, b []string) bool {
	return slices.Equal(slices.Compact(slices.SortedFunc(slices.Values(a), cmp.Compare[string])), slices.Compact(slices.SortedFunc(slices.Values(b), cmp.Compare[string])))
}
