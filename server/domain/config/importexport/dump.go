package importexport

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unsafe"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/config"
)

// CodeDump is the fault code for an SQL dump that can't be read.
const CodeDump fault.Code = "transferDump"

// Dump has the configurations and namespaces in an SQL dump of Nacos.
type Dump struct {
	// Namespaces are in the order of the file.
	Namespaces []*DumpNamespace
	// Unread lists the other tables of Nacos that have rows, such as users.
	Unread []string
}

// DumpNamespace is a namespace in a Dump. Its Name is its ID if the dump has none.
type DumpNamespace struct {
	ID, Name, Desc string
	Archive
}

// Len returns the number of configurations, including invalid ones.
func (n *DumpNamespace) Len() int { return len(n.Items) + len(n.Unrecognized) }

// Filled returns the namespaces that have configurations.
func (d *Dump) Filled() []*DumpNamespace {
	return slices.DeleteFunc(slices.Clone(d.Namespaces), func(n *DumpNamespace) bool { return n.Len() == 0 })
}

// Namespace returns the namespace with this ID, nil if there is none.
func (d *Dump) Namespace(id string) *DumpNamespace {
	if i := slices.IndexFunc(d.Namespaces, func(n *DumpNamespace) bool { return n.ID == id }); i >= 0 {
		return d.Namespaces[i]
	}
	return nil
}

const (
	configTable    = "config_info"
	namespaceTable = "tenant_info"
	tagTable       = "config_tags_relation"
)

// dumpTables have their columns in the same order in all versions of Nacos.
var dumpTables = []sqldump.Table{
	{
		Name: configTable, ID: "id", Unique: []string{"data_id", "group_id", "tenant_id"}, Optional: 1,
		Columns: strings.Fields("id data_id group_id content md5 gmt_create gmt_modified src_user src_ip app_name tenant_id c_desc c_use effect type c_schema encrypted_data_key"),
	},
	{
		Name: namespaceTable, ID: "id", Unique: []string{"kp", "tenant_id"},
		Columns: strings.Fields("id kp tenant_id tenant_name tenant_desc create_source gmt_create gmt_modified"),
	},
	{
		Name: tagTable, ID: "nid", Unique: []string{"id", "tag_name", "tag_type"},
		Columns: strings.Fields("id tag_name tag_type data_id group_id tenant_id nid"),
	},
}

var unreadTables = strings.Fields(`config_info_beta config_info_tag config_info_gray config_info_aggr his_config_info users roles permissions
	group_capacity tenant_capacity ai_resource ai_resource_version pipeline_execution`)

// maxInMemory limits the rows of a dump, which, unlike the entries of an archive, are kept in memory.
const maxInMemory = 2 << 30

// maxValue limits one value of a dump. No server accepts a larger configuration.
const maxValue = 64 << 20

// OpenDump reads an SQL dump without executing it. It returns a fault with CodeDump, which names the line, unless it can
// read all configurations and namespaces with certainty. The dialect may be "" to detect it; see CodeDialect.
func OpenDump(r io.ReaderAt, size int64, dialect sqldump.Dialect, limits Limits) (*Dump, error) {
	limits = limits.WithDefaults()
	file, err := newDumpFile(func() (io.Reader, error) { return dumpBytes(r, size, limits.MaxUnpacked) }, limits.Encoding)
	if err != nil {
		return nil, dumpFault(err)
	}
	o := sqldump.Options{Dialect: dialect, Tables: dumpTables, MaxRows: limits.MaxEntries, MaxBytes: min(limits.MaxUnpacked, maxInMemory), MaxValue: maxValue}
	o.DecodedFrom = file.declared
	d, err := readDump(file.text, o, limits)
	if err != nil {
		return nil, file.fault(err)
	}
	return d, nil
}

func dumpFault(err error) error {
	if fault.KindOf(err) != fault.Internal {
		return err
	}
	return fault.Wrap(fault.Invalid, err, "%v", err).WithCode(CodeDump)
}

// readDump reads the configurations and namespaces from the SQL script that `text` opens. If the SQL dialect is unknown, it may read the
// script twice.
func readDump(text func() (io.Reader, error), o sqldump.Options, limits Limits) (*Dump, error) {
	script, err := readScript(text, o)
	if err != nil {
		return nil, err
	}
	databases := script.Databases
	rowsOf := func(db sqldump.Database) []*sqldump.Row {
		return slices.Concat(db.Rows[configTable], db.Rows[namespaceTable])
	}
	databases = slices.DeleteFunc(databases, func(db sqldump.Database) bool { return len(rowsOf(db)) == 0 })
	if len(databases) == 0 {
		return nil, errors.New("the file inserts no rows into the tables config_info and tenant_info of Nacos")
	}
	db := databases[0]
	if len(databases) > 1 {
		other := databases[1]
		return nil, &sqldump.Error{Line: rowsOf(other)[0].Line, Text: fmt.Sprintf("the databases %.64q and %.64q both have rows of Nacos; dump only one", db.Name, other.Name)}
	}
	d := dumpReader{limits: limits, dialect: script.dialect, byID: make(map[string]*DumpNamespace)}
	d.Unread = slices.DeleteFunc(db.Others, func(table string) bool { return !slices.Contains(unreadTables, table) })
	d.readConfigs(db.Rows[configTable], db.Rows[tagTable])
	d.readNamespaces(db.Rows[namespaceTable])
	return &d.Dump, d.err
}

// dumpReader converts rows to a Dump. It keeps the first error.
type dumpReader struct {
	Dump
	limits  Limits
	dialect sqldump.Dialect
	byID    map[string]*DumpNamespace
	err     error
}

func (d *dumpReader) text(r *sqldump.Row, column string) string {
	text, err := r.Text(column)
	d.err = cmp.Or(d.err, err)
	return text
}

func (d *dumpReader) key(r *sqldump.Row) config.Key {
	return config.Key{Namespace: cmp.Or(d.text(r, "tenant_id"), resource.DefaultNamespace), Group: d.text(r, "group_id"), DataID: d.text(r, "data_id")}
}

func (d *dumpReader) namespace(id string) *DumpNamespace {
	if d.byID[id] == nil {
		d.byID[id] = &DumpNamespace{ID: id, Name: id}
		d.Namespaces = append(d.Namespaces, d.byID[id])
	}
	return d.byID[id]
}

func (d *dumpReader) readNamespaces(rows []*sqldump.Row) {
	for _, r := range rows {
		id := d.key(r).Namespace
		if d.text(r, "kp") != "1" || id == resource.DefaultNamespace { // Nacos lists only this kind
			continue
		}
		n := d.namespace(id)
		n.Name = cmp.Or(strings.TrimSpace(d.text(r, "tenant_name")), id)
		n.Desc = d.text(r, "tenant_desc")
	}
}

func (d *dumpReader) readConfigs(rows, tagRows []*sqldump.Row) {
	chosen, keyByID := make(map[config.Key]*sqldump.Row), make(map[string]config.Key)
	for _, r := range rows {
		k := d.key(r)
		chosen[k] = d.preferred(chosen[k], r)
		if id, err := r.Text("id"); err == nil {
			keyByID[id] = k
		}
	}
	tags := make(map[config.Key][]string)
	for _, r := range tagRows {
		id, _ := r.Text("id") // if it is generated, the names identify the configuration
		k, known := keyByID[id]
		if !known {
			k = d.key(r)
		}
		tags[k] = append(tags[k], d.text(r, "tag_name"))
	}
	for _, r := range rows {
		if k := d.key(r); chosen[k] == r {
			d.addConfig(k, r, tags[k])
		}
	}
}

// preferred chooses among two rows of one configuration as a takeover does. Nacos 3 stores the default namespace twice.
func (d *dumpReader) preferred(a, b *sqldump.Row) *sqldump.Row {
	if a == nil {
		return b
	}
	const copier = "nacos_namespace_migrate"
	aIsCopy, bIsCopy := d.text(a, "src_user") == copier, d.text(b, "src_user") == copier
	aTime, _ := a.Text("gmt_modified")
	bTime, _ := b.Text("gmt_modified")
	ordered := len(aTime) == len(bTime) && aTime != bTime
	switch {
	case aIsCopy && !bIsCopy, aIsCopy == bIsCopy && ordered && bTime > aTime:
		return b
	case aIsCopy == bIsCopy && !ordered && d.text(a, "content") != d.text(b, "content"):
		d.err = cmp.Or[error](d.err, &sqldump.Error{Line: b.Line, Text: fmt.Sprintf("line %d has the same configuration with another content; remove one of them", a.Line)})
	}
	return a
}

func (d *dumpReader) addConfig(k config.Key, r *sqldump.Row, tags []string) {
	content := d.text(r, "content")
	if d.dialect == sqldump.Postgres {
		content = withStoredLineEnds(content, r)
	}
	raw := unsafe.Slice(unsafe.StringData(content), len(content)) // only read
	it := Item{Description: Describe(Name{k.Group, k.DataID}), Size: int64(len(raw)), MD5: config.MD5(raw)}
	if md5, _ := r.Text("md5"); md5 != "" && !strings.EqualFold(md5, it.MD5) && isGarbled(content, md5) {
		d.err = cmp.Or[error](d.err, &sqldump.Error{Line: r.Line, Text: "the content is garbled and doesn't match its md5, as after > in PowerShell; " +
			"dump it again with mysqldump --result-file or pg_dump --file"})
	}
	it.file = &packedFile{size: it.Size, open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(content)), nil }}
	for _, f := range config.AttributeFields {
		value := d.text(r, f.Column)
		switch f.ID {
		case config.FieldType:
			value, _ = config.ParseType(value)
		case config.FieldTags:
			value = config.JoinTags(tags)
		}
		if value != "" {
			it.Give(f.ID, value)
		}
	}
	why := illegalName(it.Name)
	switch {
	case len(raw) > d.limits.MaxContent:
		why = fmt.Sprintf("it has %d bytes, at most %d are allowed", len(raw), d.limits.MaxContent)
	case secret.IsSealed(it.EncryptedDataKey):
		why = "it is encrypted with a master key; use nacre backup and nacre restore"
	case IsBlank(raw):
		why = cmp.Or(why, BlankText)
	}
	n := d.namespace(k.Namespace)
	if why == "" {
		n.Items = append(n.Items, it)
		return
	}
	n.Unrecognized = append(n.Unrecognized, Unrecognized{Item: shown(it.Name.String()), Reason: Illegal, Text: fmt.Sprintf("line %d: %s", r.Line, why)})
}
