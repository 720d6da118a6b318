package sqldb

import (
	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/storage"
)

type namespacePart struct {
	*namespace.State
	table[namespace.Namespace]
	count bool // the number of namespaces is needed
}

// namespaceTable returns the description of tenant_info. Its times are numbers, except in Nacos' own schema for PostgreSQL.
func (c *catalog) namespaceTable() *storage.Table[namespace.Namespace] {
	t := storage.NamespaceTable
	t.Columns = func(n *namespace.Namespace, visit storage.Column) {
		storage.NamespaceTable.Columns(n, func(name string, value any) {
			if c.columns[[2]string{t.Name, name}].isTime {
				value = (*storage.Millis)(value.(*int64))
			}
			visit(name, value)
		})
	}
	return &t
}

func newNamespacePart(t *transaction, s *namespace.State) *namespacePart {
	p := &namespacePart{State: s, table: tableOf(t.db.namespaces, "kp", "create_source")}
	p.only = "kp = '" + storage.TenantKind + "' AND "
	p.within, p.hasNames = []string{"kp"}, true
	return p
}

// touch implements the part interface.
func (p *namespacePart) touch(cmd journal.Command) error {
	ids, all, err := namespace.Touches(cmd)
	for _, id := range ids {
		p.want(&namespace.Namespace{ID: id})
	}
	p.count = p.count || all
	return err
}

// load implements the part interface.
func (p *namespacePart) load(t *transaction) error {
	if err := p.loadWanted(t, p.State); err != nil || !p.count {
		return err
	}
	var n int64
	err := t.tx.Table(p.Name).Where("kp = ?", storage.TenantKind).Count(&n).Error
	p.SetOthers(int(n) - len(p.found))
	return err
}

// read implements the part interface.
func (p *namespacePart) read(tx *gorm.DB, visit func(journal.Change)) error {
	return p.table.read(tx.Where("kp = ? AND tenant_id IS NOT NULL", storage.TenantKind), visit)
}

// logged implements the part interface.
func (p *namespacePart) logged() []logged { return []logged{&p.table} }
