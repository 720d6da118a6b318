package sqldb

// This file finds faults of a database that still answers: lost configurations, or a missing table.

import (
	"context"
	"fmt"
	"strings"
	"time"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// CodeLost is the fault code for a table config_info that was emptied, so that its content must not be served.
const CodeLost fault.Code = "configurationsLost"

const (
	// tableStatsName names the row of nacre_secret that stores the last tableStats. An operator deletes the row to make Nacre
	// accept a database that has lost configurations.
	tableStatsName = "configurations"
	// manyRows is the number of rows from which a loss counts although others remain, if it is most of the table.
	manyRows = 10
)

// tableStats has the statistics by which a loss of configurations is detected: the number of rows in config_info, the
// highest row ID there, and the highest row ID (nid) in the history table.
type tableStats struct {
	rows, lastID, lastNID int64
	// file identifies the table's file if TRUNCATE replaces it, and is otherwise 0.
	file int64
}

func (c tableStats) String() string {
	return strings.TrimSuffix(fmt.Sprintf("%d %d %d %d", c.rows, c.lastID, c.lastNID, c.file), " 0")
}

// acceptLoss is the statement with which an operator accepts a loss.
const acceptLoss = "DELETE FROM nacre_secret WHERE name = '" + tableStatsName + "'"

// loss tracks config_info from a loss of configurations until the table is restored.
type loss struct {
	stored tableStats // the stored statistics that revealed the loss
	rows   int64      // the last size of the table
	since  time.Time  // when that size was first seen, from clock.Mono
}

// checkLoss is compareStats, but keeps returning a fault with CodeLost after a loss until the table has stopped growing. A
// dump that is loaded row by row would otherwise count as restored when half of it is there.
func (m *DB) checkLoss(tx *gorm.DB) (was, is tableStats, err error) {
	last := m.loss.Load()
	was, is, err = m.compareStats(tx)
	current := &loss{stored: was, rows: is.rows, since: clock.Mono()}
	if fault.CodeOf(err) == CodeLost {
		m.loss.Store(current)
		m.missing.Store(nil)
	}
	if err != nil || last == nil {
		return was, is, err
	}
	isAccepted := was != last.stored // by an operator, or by another node
	isComplete := is.rows == was.rows && is.lastID == was.lastID
	hasSettled := is.rows == last.rows && current.since.Sub(last.since) >= m.opts.SettleTime
	if isAccepted || isComplete || hasSettled {
		m.loss.CompareAndSwap(last, nil)
		return was, is, nil
	}
	if is.rows != last.rows {
		m.loss.CompareAndSwap(last, current)
	}
	return was, is, fault.New(fault.Unavailable, "the database %s has lost configurations, and they are being restored: waiting until the table "+
		"config_info has kept its size for %s. To stop waiting, execute %s", m.name, m.opts.SettleTime, acceptLoss).WithCode(CodeLost)
}

// compareStats compares config_info with its stored statistics. It returns a fault with CodeLost if rows have vanished
// without a deletion in the history, and the loss is large or the table was truncated. A loss is large if it is all of
// several rows, or more than half and at least manyRows. It also returns the stored and the current statistics.
func (m *DB) compareStats(tx *gorm.DB) (was, is tableStats, err error) {
	var row struct {
		Configs, LastID, LastNid, TableFile int64
		LastStats                           string
	}
	err = tx.Raw("SELECT (SELECT COUNT(*) FROM config_info) AS configs, (SELECT COALESCE(MAX(id), 0) FROM config_info) AS last_id, "+
		"(SELECT COALESCE(MAX(nid), 0) FROM his_config_info) AS last_nid, "+m.dialect.tableFile()+" AS table_file, "+
		"(SELECT value FROM nacre_secret WHERE name = ?) AS last_stats", tableStatsName).Scan(&row).Error
	if err != nil {
		return was, is, err
	}
	is = tableStats{row.Configs, row.LastID, row.LastNid, row.TableFile}
	if n, _ := fmt.Sscan(row.LastStats, &was.rows, &was.lastID, &was.lastNID, &was.file); n < 3 || is.rows >= was.rows {
		return was, is, nil
	}
	// Nacre and Nacos record each deletion in the history. It may remove two rows; see storage.TenantOld.
	var deleted int64
	if err := tx.Raw("SELECT COUNT(*) FROM his_config_info WHERE nid > ? AND op_type LIKE 'D%'", was.lastNID).Scan(&deleted).Error; err != nil {
		return was, is, err
	}
	missing := was.rows - is.rows - 2*deleted
	lost := missing > 1 && is.rows == 0 || missing >= manyRows && missing > was.rows/2
	if !lost && missing > 0 {
		if lost, err = m.dialect.truncated(tx, was, is); err != nil {
			return was, is, err
		}
	}
	if !lost {
		return was, is, nil
	}
	return was, is, fault.New(fault.Unavailable, "the database %s has lost configurations: the table config_info had %d rows and has %d, and the history doesn't show their deletion. "+
		"Restore the table. To accept the loss instead, for example before `nacre restore`, execute %s",
		m.name, was.rows, is.rows, acceptLoss).WithCode(CodeLost)
}

// Check returns an Unavailable fault in `problem` if the database answers, but has lost its configurations or a table, or
// denies access to a table. Otherwise, unless the database is read-only, it tries to store the current statistics of
// config_info, such as its row count, by which all nodes detect a later loss. It returns `err` if the check fails for
// another reason.
func (m *DB) Check(ctx context.Context) (problem, err error) {
	m.compareClocks(ctx)
	var was, is tableStats
	err = m.snapshot(ctx, reading, func(t *transaction) (err error) {
		was, is, err = m.checkLoss(t.tx)
		return err
	})
	switch cause := causeOf(err); {
	case fault.CodeOf(err) == CodeLost:
		return err, nil
	case cause == causeMissing, cause == causeForbidden:
		return fault.Wrap(fault.Unavailable, err, "%s", fault.TextOf(m.readFault(ctx, err))), nil
	case err != nil || was == is || m.readOnly.Load():
		return nil, err
	}
	if _, err := m.pool.ExecContext(ctx, m.setSecrets(1), tableStatsName, is.String()); err != nil {
		m.opts.Log.Debug("storing the table statistics failed, retrying", "error", err)
	}
	return nil, nil
}
