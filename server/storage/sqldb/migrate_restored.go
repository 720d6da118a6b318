package sqldb

// Restoring a dump from Nacos into a database that Nacre has already used replaces the tables of Nacos, but leaves Nacre's
// own tables. This file has the extra steps that Nacre needs to take over such a database a second time.

import (
	"context"
	"fmt"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage"
)

// wasRestored reports whether config_info was replaced with a plain table of Nacos after Nacre had taken over the
// database. The sign is that nacre_secret exists while config_info has no column `revision`. An interrupted migration
// can't cause this state, because it adds the column before it creates nacre_secret.
func (c *catalog) wasRestored() bool {
	return c.has("nacre_secret") && c.hasColumn("config_info", "id") && !c.hasColumn("config_info", "revision")
}

// forgetReplacedTable has the statements that delete what Nacre had derived from config_info before a restored dump
// replaced that table. They run before Nacre's columns are added to the table again, so that an interrupted start still
// detects the restore and repeats them.
var forgetReplacedTable = []string{
	acceptLoss,
	"UPDATE nacre_revision SET default_tenant = NULL WHERE id = 1",
}

// checkContents refuses a database that has lost configurations. After a dump of Nacos was restored, it tolerates a small
// loss, because the dump lacks the configurations that were created later. It still refuses a large loss, which suggests
// that the empty schema of Nacos was loaded by mistake. A loss is large if all configurations are missing, or more than
// half of them and at least manyRows.
func (m *DB) checkContents(ctx context.Context, c *catalog) error {
	was, is, err := m.compareStats(m.db.WithContext(ctx))
	missing := was.rows - is.rows
	lostMost := is.rows == 0 || missing >= manyRows && missing > was.rows/2
	if fault.CodeOf(err) == CodeLost && c.wasRestored() && !lostMost {
		return nil
	}
	return err
}

// restoreNotes returns notes for the operator about the data that has survived the restore of a dump from Nacos, such as
// API tokens and canaries.
func (m *DB) restoreNotes(ctx context.Context, c *catalog) ([]string, error) {
	if !c.wasRestored() {
		return nil, nil
	}
	notes := []string{"The tables of Nacos were replaced since Nacre last used them. Nacre's own tables still have the API tokens, " +
		"persistent instances, overrides, rules, requests and rollouts from that time"}
	if !c.hasColumn("config_info_gray", "revision") {
		return notes, nil
	}
	query := "SELECT gray_name, COALESCE(tenant_id, ''), COALESCE(group_id, ''), data_id FROM config_info_gray WHERE revision IS NOT NULL ORDER BY id"
	err := eachResult(ctx, m.pool, query, func(v []string) {
		name := storage.NamespaceOf(v[1]) + "/" + v[2] + "/" + v[3]
		notes = append(notes, fmt.Sprintf("The canary %q of %q is from before the restore. Stop it if it is still active and applications must not get it", v[0], name))
	})
	return notes, err
}
