package storage

import (
	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
)

// The default namespace has two tenant_ids in Nacos' tables. Nacos 1 and 2 write an empty one. Nacos 3 writes
// 'public', and copies the old rows in a one-time migration. Nacre reads both. If a configuration has two rows,
// Nacre prefers an original to a copy, then the newer row, then the row with the tenant_id that it uses for new
// rows. Updates and deletions apply to both rows. SQLite has only 'public'.
const (
	TenantOld = ""
	TenantNew = resource.DefaultNamespace
	// Copier is the src_user of the rows that Nacos 3 has copied.
	Copier = "nacos_namespace_migrate"
)

// TenantsOf returns the tenant_ids that rows of a namespace may have.
func TenantsOf(id string) []string {
	if id == resource.DefaultNamespace {
		return []string{TenantOld, TenantNew}
	}
	return []string{id}
}

// NamespaceOf is the reverse of TenantsOf.
func NamespaceOf(tenant string) string {
	if tenant == TenantOld {
		return resource.DefaultNamespace
	}
	return tenant
}

// InDefault returns the condition that a column has a tenant_id of the default namespace.
func InDefault(db *gorm.DB, column string) string {
	return compared(db, column, " IN ('"+TenantOld+"', '"+TenantNew+"')").sql
}

// inUseSetting is the name of the GORM setting that withTenants uses to pass an inUse value to externalTenants.
const inUseSetting = "nacre:tenants"

type inUse struct {
	tenant string
	copies bool
}

// withTenants returns db with the setting that queries for configurations in the default namespace need.
func withTenants(db *gorm.DB) (*gorm.DB, error) {
	var found struct {
		DefaultTenant *string
		Old, New      bool
	}
	err := db.Raw("SELECT default_tenant, EXISTS (SELECT 1 FROM config_info WHERE tenant_id = ?) AS old, EXISTS (SELECT 1 FROM config_info WHERE tenant_id = ?) AS new "+
		"FROM nacre_revision WHERE id = 1", TenantOld, TenantNew).Scan(&found).Error
	use := inUse{TenantNew, found.Old && found.New}
	if found.DefaultTenant != nil {
		use.tenant = *found.DefaultTenant
	}
	return db.Set(inUseSetting, use).Session(&gorm.Session{}), err
}

// externalTenants returns the conditions for the namespace in f, plus one that hides the shadowed row if a
// configuration has two rows.
func externalTenants(db *gorm.DB, f config.Filter) []condition {
	var all []condition
	switch {
	case f.Namespace == "":
	case f.NamespacePattern:
		all = append(all, matches(db, "CASE tenant_id WHEN '' THEN '"+TenantNew+"' ELSE tenant_id END", f.Namespace, false))
	default:
		all = append(all, isOneOf(db, "tenant_id", TenantsOf(f.Namespace)))
		if f.Namespace != resource.DefaultNamespace {
			return all
		}
	}
	value, _ := db.Get(inUseSetting)
	use, _ := value.(inUse)
	if !use.copies {
		return all
	}
	return append(all, condition{"NOT EXISTS (SELECT 1 FROM config_info o WHERE " + SameName(db, "o.data_id", "config_info.data_id") +
		" AND " + SameName(db, "o.group_id", "config_info.group_id") +
		" AND " + InDefault(db, "config_info.tenant_id") + " AND " + InDefault(db, "o.tenant_id") +
		" AND o.tenant_id = CASE config_info.tenant_id WHEN ? THEN ? ELSE ? END " +
		"AND (coalesce(o.src_user = ?, FALSE), config_info.gmt_modified, o.tenant_id <> ?) < (coalesce(config_info.src_user = ?, FALSE), o.gmt_modified, TRUE))",
		[]any{TenantOld, TenantNew, TenantOld, Copier, use.tenant, Copier}})
}
