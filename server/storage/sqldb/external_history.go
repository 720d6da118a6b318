package sqldb

// The history rows of other programs have the revision NULL. When their change is recorded, they get a revision, and so
// become changes of the feed. Those that describe nothing that Nacre serves get 0, which reads like NULL. Rows up to
// DB.baseline are from before the takeover, and stay as they are.

import (
	"fmt"
	"slices"
	"strings"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// unseenRow is a history row of another program whose change has not been recorded.
type unseenRow struct {
	Row        idRow `gorm:"embedded"` // its ID is the nid
	OpType     string
	ContentSum string
	// Superseded means that Nacre has changed the configuration since.
	Superseded bool
}

func (h unseenRow) isDeletion() bool { return strings.HasPrefix(h.OpType, config.OpDelete) }

func (m *DB) unseen(db *gorm.DB) *gorm.DB {
	return db.Table("his_config_info h").Where("h.revision IS NULL AND h.nid > ?", m.baseline.Load())
}

// suspectUnseen adds the keys that have unseen history rows to `suspects`.
func (m *DB) suspectUnseen(db *gorm.DB, suspects map[config.Key]struct{}) error {
	if err := m.lowerBaseline(db); err != nil {
		return err
	}
	var rows []idRow
	err := m.unseen(db).Select("data_id, group_id, tenant_id").Limit(maxSuspects).Find(&rows).Error
	for _, r := range rows {
		suspects[r.key()] = struct{}{}
	}
	return err
}

// unseenHistory returns the unseen history rows of configurations and their canaries, oldest first. The keys must be in index order.
func (t *transaction) unseenHistory(keys []config.Key) (map[grayKey][]unseenRow, error) {
	same := func(column string) string { return " AND " + storage.SameName(t.tx, "l."+column, "h."+column) }
	superseded := "EXISTS (SELECT 1 FROM his_config_info l WHERE l.nid > h.nid AND l.revision > 0" + same("data_id") + same("group_id") +
		same("tenant_id") + " AND COALESCE(l.gray_name, '') = COALESCE(h.gray_name, ''))"
	ids := make([]string, len(keys))
	for i, k := range keys {
		ids[i] = k.DataID
	}
	var rows []unseenRow
	err := t.db.unseen(t.tx).Where("h.data_id IN ?", ids).
		Select("nid AS id, data_id, group_id, tenant_id, gray_name, op_type, " + t.db.dialect.contentSum() + " AS content_sum, " + superseded + " AS superseded").
		Order("nid + 0").Find(&rows).Error // the sum keeps the planner from reading the whole table by its primary key
	found := make(map[grayKey][]unseenRow)
	for _, r := range rows {
		k := grayKey{r.Row.key(), r.Row.GrayName}
		if _, wanted := slices.BinarySearchFunc(keys, k.Key, byIndex); wanted {
			found[k] = append(found[k], r)
		}
	}
	return found, err
}

// giveRevisions gives each row the next revision and the mark of this scan, and adds it to the changes of the transaction.
func (t *transaction) giveRevisions(rows []unseenRow) error {
	for part := range slices.Chunk(rows, storage.RowsAtATime) {
		first := t.revision + 1
		var cases strings.Builder
		nids := make([]int64, len(part))
		for i, r := range part {
			t.revision++
			nids[i] = r.Row.ID
			fmt.Fprintf(&cases, " WHEN %d THEN %d", r.Row.ID, t.revision)
		}
		marked := "CONCAT(COALESCE(ext_info, ''), '" + config.NewScanMark() + "')"
		err := t.exec("UPDATE his_config_info SET revision = CASE nid" + cases.String() + " END, ext_info = " + marked +
			", gmt_modified = gmt_modified WHERE nid IN " + storage.IDList(nids))
		if err != nil {
			return err
		}
		changes, err := storage.ChangesBetween(t.tx, first, t.revision, storage.AllRows)
		if err != nil {
			return err
		}
		for _, h := range changes {
			t.changes = append(t.changes, config.HistoryAdded{Row: h})
		}
	}
	return nil
}

// markSeen marks those of the rows that got no revision.
func (t *transaction) markSeen(unseen map[grayKey][]unseenRow) error {
	var nids []int64
	for _, rows := range unseen {
		for _, r := range rows {
			nids = append(nids, r.Row.ID)
		}
	}
	if len(nids) == 0 {
		return nil
	}
	return t.repair("UPDATE his_config_info SET revision = 0, gmt_modified = gmt_modified WHERE revision IS NULL AND nid IN " + storage.IDList(nids))
}
