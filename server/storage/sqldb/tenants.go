package sqldb

import (
	"cmp"
	"context"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// chooseTenant picks the tenant_id for new rows in the default namespace. The id is empty, as in Nacos 1 and 2, if
// there are old rows without a tenant_id, or old tables. It is 'public', as in Nacos 3, otherwise or if Nacos 3
// has already copied the rows. The choice is stored in the database, and all nodes read it in each transaction. It
// changes only if Nacos 3 copies the rows later.
func (m *DB) chooseTenant(ctx context.Context) error {
	var copies, old bool
	for _, table := range []string{"config_info", "config_info_gray"} {
		for _, look := range []struct {
			found *bool
			where string
			args  []any
		}{
			{&copies, "tenant_id IN (?, ?) AND src_user = ?", []any{storage.TenantOld, storage.TenantNew, storage.Copier}},
			{&old, "tenant_id = ?", []any{storage.TenantOld}},
		} {
			has, err := hasRows(ctx, m.pool, "SELECT 1 FROM "+table+" WHERE "+look.where+" LIMIT 1", look.args...)
			if err != nil {
				return err
			}
			*look.found = *look.found || has
		}
	}
	if !old && !copies {
		var err error
		if old, err = m.isOfOldNacos(ctx); err != nil {
			return err
		}
	}
	outdated := " WHERE id = 1 AND default_tenant IS NULL"
	tenant := storage.TenantNew
	switch {
	case copies:
		outdated = " WHERE id = 1 AND COALESCE(default_tenant, '') <> '" + tenant + "'"
	case old:
		tenant = storage.TenantOld
	}
	found, err := hasRows(ctx, m.pool, "SELECT 1 FROM nacre_revision"+outdated)
	if found {
		_, err = m.pool.ExecContext(ctx, "UPDATE nacre_revision SET default_tenant = ?"+outdated, tenant)
	}
	return err
}

// isOfOldNacos reports whether the database has a table that only Nacos up to 2.4 creates, and no configuration that
// shows an upgrade to Nacos 3. The tables of 2.5 and 3.0 are the same.
func (m *DB) isOfOldNacos(ctx context.Context) (bool, error) {
	if _, hasTable := m.columns[[2]string{"config_info_aggr", "id"}]; !hasTable {
		return false, nil
	}
	isUpgraded, err := hasRows(ctx, m.pool, "SELECT 1 FROM config_info WHERE tenant_id = '"+storage.TenantNew+"' LIMIT 1")
	return !isUpgraded, err
}

// form has the properties that decide which of two rows with the same key is used.
type form struct {
	tenant, user string
	modified     storage.Millis
	id           int64
}

// preferred orders rows with the same key. The row to use comes first. tenant is the tenant_id that new rows
// get.
func preferred(tenant string, a, b form) int {
	rank := func(is bool) int {
		if is {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(rank(a.user == storage.Copier), rank(b.user == storage.Copier)), cmp.Compare(b.modified, a.modified),
		cmp.Compare(rank(b.tenant == tenant), rank(a.tenant == tenant)), cmp.Compare(b.id, a.id))
}

func formOf(e *config.Entry) form {
	return form{e.Key.Namespace, e.SrcUser, storage.Millis(e.ModifiedMs), e.ID}
}

func formOfGray(g *config.Gray) form {
	return form{g.Key.Namespace, g.SrcUser, storage.Millis(g.ModifiedMs), g.ID}
}
