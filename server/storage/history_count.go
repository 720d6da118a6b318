package storage

import (
	"fmt"
	"sync"
	"time"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
)

const (
	minCachedCount  = 200 // shorter histories are counted each time
	maxCachedCounts = 1024
	// recountInterval limits how long a count misses rows that another program deleted from the middle of the history.
	recountInterval = 10 * time.Minute
)

// HistoryCounts caches the lengths of long histories, which Nacos' APIs return with each page, so that only new rows
// are counted. The zero value is ready for concurrent use.
type HistoryCounts struct {
	mu     sync.Mutex
	counts map[string]historyCount
}

type historyCount struct {
	rows   int
	newest int64 // the nid up to which rows are counted
	// oldest has the nids of the oldest row of all configurations, and of this one. A trim of its rows deletes one of them.
	oldest [2]int64
	at     time.Time
}

// count returns the number of rows in r, which has those of a key and an application.
func (c *HistoryCounts) count(tx *gorm.DB, key config.Key, appName string, r historyRange) (int, error) {
	of := fmt.Sprintf("%q", []string{key.Namespace, key.Group, key.DataID, appName}) // a copy, because requests reuse their memory
	all, err := byTime(tx, true).positions(oldestFirst, 0, 1)
	if err != nil || len(all) == 0 {
		return 0, err
	}
	own, err := rangeOfKey(tx, key).rows("nid", oldestRow, 1)
	if err != nil || len(own) == 0 {
		return 0, err
	}
	oldest := [2]int64{all[0].NID, own[0].Row.NID}
	c.mu.Lock()
	known := c.counts[of]
	c.mu.Unlock()
	if now := clock.Mono(); known.oldest != oldest || now.Sub(known.at) > recountInterval {
		known = historyCount{oldest: oldest, at: now}
	}
	for _, run := range r.where("nid > ?", known.newest) {
		var added struct{ Total, Newest int64 }
		if err := run.Select("count(*) AS total, coalesce(max(nid), 0) AS newest").Scan(&added).Error; err != nil {
			return 0, err
		}
		known.rows += int(added.Total)
		known.newest = max(known.newest, added.Newest)
	}
	if known.rows < minCachedCount {
		return known.rows, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil || len(c.counts) >= maxCachedCounts {
		c.counts = make(map[string]historyCount)
	}
	c.counts[of] = known
	return known.rows, nil
}
