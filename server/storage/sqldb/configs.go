package sqldb

import (
	"cmp"
	"maps"
	"slices"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// configPart stores configurations with their canary releases, tags and history, and quotas.
type configPart struct {
	*config.State
	t       *transaction
	formal  table[config.Entry]
	grays   table[config.Gray]
	quotas  [2]table[config.Capacity] // of namespaces, of groups
	keys    map[config.Key]struct{}   // configurations to load, with all their canary releases
	counted bool                      // the group checks quotas, so existing rows must be counted
	// rows and grayRows list the existing database rows of configurations and canary releases. A key in the
	// default namespace may have two rows; see storage.TenantOld.
	rows     map[config.Key][]rowRef
	grayRows map[grayKey][]rowRef
	// stale marks the loaded rows whose stored md5 doesn't match their content.
	stale map[storage.LogKey]bool
	// pullsOld means that the changes of the old tables of canaries are copied before loading.
	pullsOld bool
	configWriter
}

// rowRef is a row's id and tenant_id.
type rowRef struct {
	id     int64
	tenant string
}

type grayKey struct {
	config.Key
	name string
}

func newConfigPart(t *transaction, s *config.State) *configPart {
	return &configPart{
		State: s, t: t, formal: tableOf(&storage.ConfigTable), grays: tableOf(&storage.GrayTable),
		quotas: [2]table[config.Capacity]{tableOf(&storage.TenantCapacityTable), tableOf(&storage.GroupCapacityTable)},
		keys:   make(map[config.Key]struct{}), rows: make(map[config.Key][]rowRef), grayRows: make(map[grayKey][]rowRef), configWriter: newConfigWriter(),
		stale: make(map[storage.LogKey]bool),
	}
}

// touch implements the part interface.
func (p *configPart) touch(cmd journal.Command) error {
	touched, err := config.Touches(cmd)
	for _, k := range touched.Keys {
		p.keys[k] = struct{}{}
	}
	for i := range touched.Capacities {
		p.quotaTable(&touched.Capacities[i]).want(&touched.Capacities[i])
	}
	p.counted = p.counted || touched.Quota
	return err
}

func (p *configPart) quotaTable(c *config.Capacity) *table[config.Capacity] {
	if c.Namespace != "" {
		return &p.quotas[0]
	}
	return &p.quotas[1]
}

// logged implements the part interface.
func (p *configPart) logged() []logged {
	return []logged{wholeKeys[config.Entry]{&p.formal, p}, wholeKeys[config.Gray]{&p.grays, p}, &p.quotas[0], &p.quotas[1]}
}

// wholeKeys wraps a table so that all rows of a configuration are loaded together.
type wholeKeys[T any] struct {
	*table[T]
	of *configPart
}

// wantLogged implements logged.
func (w wholeKeys[T]) wantLogged(k storage.LogKey) bool {
	_, ok := w.Logged(k)
	if ok {
		w.of.keys[config.Key{Namespace: k[1], Group: k[2], DataID: k[3]}] = struct{}{}
	}
	return ok
}

// load implements the part interface.
func (p *configPart) load(t *transaction) error {
	for part := range slices.Chunk(sortedKeys(p.keys), keysAtOnce) {
		if err := p.loadEntries(part); err != nil {
			return err
		}
		if err := p.loadGrays(part); err != nil {
			return err
		}
	}
	for i := range p.quotas {
		if err := p.quotas[i].loadWanted(t, p.State); err != nil {
			return err
		}
	}
	if !p.counted {
		return nil
	}
	return p.loadUsage(slices.Sorted(maps.Keys(p.quotas[0].wanted)), slices.Sorted(maps.Keys(p.quotas[1].wanted)))
}

// byIndex orders keys as the tables' unique indexes do.
func byIndex(a, b config.Key) int {
	return cmp.Or(cmp.Compare(a.DataID, b.DataID), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Namespace, b.Namespace))
}

// whereKeys restricts tx to rows with these keys. The condition is written so that both MySQL and MariaDB use the
// index.
func whereKeys(tx *gorm.DB, keys []config.Key) *gorm.DB {
	type place struct{ namespace, group string }
	ids := map[place][]string{}
	var places []place // in key order, to keep the statement deterministic
	for _, k := range keys {
		p := place{k.Namespace, k.Group}
		if ids[p] == nil {
			places = append(places, p)
		}
		ids[p] = append(ids[p], k.DataID)
	}
	where := tx.Session(&gorm.Session{NewDB: true})
	for _, p := range places {
		where = where.Or("data_id IN ? AND group_id = ? AND tenant_id IN ?", ids[p], p.group, storage.TenantsOf(p.namespace))
	}
	return tx.Where(where)
}

// rowsOf is rows for some configurations in a table.
func (t *transaction) rowsOf(table string, keys []config.Key) *gorm.DB {
	return t.db.dialect.useKeyIndex(whereKeys(t.rows(), keys), table)
}

func (p *configPart) loadEntries(keys []config.Key) error {
	rows, err := storage.Find(p.t.rowsOf(storage.ConfigTable.Name, keys).Order("data_id, group_id, tenant_id"), &storage.ConfigTable)
	if err != nil {
		return err
	}
	slices.SortStableFunc(rows, func(a, b *config.Entry) int { return preferred(p.t.tenant, formOf(a), formOf(b)) })
	var ids []int64
	var first []*config.Entry
	for _, e := range rows {
		ref := rowRef{e.ID, e.Key.Namespace}
		e.Key.Namespace = storage.NamespaceOf(e.Key.Namespace)
		if p.rows[e.Key] == nil {
			ids, first = append(ids, e.ID), append(first, e)
		}
		p.rows[e.Key] = append(p.rows[e.Key], ref)
	}
	tags, err := storage.TagsOf(p.t.tx, ids)
	if err != nil {
		return err
	}
	for _, e := range first {
		p.stale[p.formal.Log(e)] = entryRow(e).derive()
		p.formal.hold(storage.Normalize(e, tags[e.ID]), p.State)
	}
	return nil
}

func (p *configPart) findGrays(keys []config.Key) ([]*config.Gray, error) {
	find := func() ([]*config.Gray, error) {
		return storage.Find(p.t.rowsOf(storage.GrayTable.Name, keys).Order("data_id, group_id, tenant_id, gray_name"), &storage.GrayTable)
	}
	rows, err := find()
	if err != nil || !p.pullsOld {
		return rows, err
	}
	if changed, err := p.t.pullOldCanaries(keys, rows); err != nil || !changed {
		return rows, err
	}
	return find()
}

func (p *configPart) loadGrays(keys []config.Key) error {
	rows, err := p.findGrays(keys)
	if err != nil {
		return err
	}
	slices.SortStableFunc(rows, func(a, b *config.Gray) int { return preferred(p.t.tenant, formOfGray(a), formOfGray(b)) })
	for _, g := range rows {
		ref := rowRef{g.ID, g.Key.Namespace}
		storage.NormalizeGray(g)
		k := grayKey{g.Key, g.Name}
		if p.grayRows[k] == nil {
			p.stale[p.grays.Log(g)] = grayRow(g).derive()
			p.grays.hold(g, p.State)
		}
		p.grayRows[k] = append(p.grayRows[k], ref)
	}
	return nil
}

// loadUsage counts the rows for quota checks. Nacos' own usage columns are unreliable: each server that
// shares the database can be configured not to maintain them.
func (p *configPart) loadUsage(tenants, groups []string) error {
	type count struct {
		Name string
		N    int64
	}
	add := func(set func(name string, n int64), query string, args ...any) error {
		var all []count
		err := p.t.tx.Raw(query, args...).Scan(&all).Error
		for _, c := range all {
			set(c.Name, c.N)
		}
		return err
	}
	ofNamespace := func(name string, n int64) { p.SetUsage(name, "", n) }
	ofGroup := func(name string, n int64) { p.SetUsage("", name, n) }
	// The state has counted only the loaded rows, not the whole table. Reset these counts.
	for _, ns := range tenants {
		ofNamespace(ns, 0)
	}
	for _, g := range groups {
		ofGroup(g, 0)
	}
	byDefault := storage.InDefault(p.t.tx, "tenant_id")
	countBy := func(column, count, where string) string {
		name := storage.WithCase(p.t.tx, column)
		return "SELECT " + name + " AS name, " + count + " AS n FROM config_info WHERE " + where + " GROUP BY name"
	}
	if len(tenants) > 0 {
		if err := add(ofNamespace, countBy("tenant_id", "COUNT(*)", "tenant_id IN ?"), tenants); err != nil {
			return err
		}
	}
	if len(groups) > 0 {
		if err := add(ofGroup, countBy("group_id", "COUNT(DISTINCT data_id)", byDefault+" AND group_id IN ?"), groups); err != nil {
			return err
		}
	}
	return add(func(_ string, n int64) { p.SetUsage("", "", n) }, "SELECT (SELECT COUNT(*) FROM config_info WHERE NOT "+byDefault+") + "+
		"(SELECT "+p.t.db.dialect.countPairs("data_id", "group_id")+" FROM config_info WHERE "+byDefault+") AS n")
}
