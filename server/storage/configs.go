package storage

import (
	"cmp"
	"slices"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

func keyColumns(k *resource.ConfigKey, column Column) {
	column("data_id", &k.DataID)
	column("group_id", (*Word)(&k.Group))
	column("tenant_id", (*Word)(&k.Namespace))
}

// ConfigTable has the published configurations. Their tags are in TagTable.
var ConfigTable = Table[config.Entry]{
	Name: "config_info", Key: []string{"id"},
	Columns: func(e *config.Entry, column Column) {
		column("id", &e.ID)
		keyColumns(&e.Key, column)
		column("md5", &e.MD5)
		column("gmt_create", (*Millis)(&e.CreatedMs))
		column("gmt_modified", (*Millis)(&e.ModifiedMs))
		column("src_user", (*Word)(&e.SrcUser))
		column("src_ip", (*Word)(&e.SrcIP))
		for i := range config.AttributeFields {
			f := &config.AttributeFields[i]
			if f.Column == "" {
				continue
			}
			if text, null := e.At(f.ID); text != nil {
				column(f.Column, (*Word)(text))
			} else {
				column(f.Column, null)
			}
		}
		column("revision", &e.Revision)
		column("content", &e.Content)
	},
	Rows: func(c journal.Change) (before, after *config.Entry, ok bool) {
		change, ok := c.(config.EntryChange)
		return change.Before, change.After, ok
	},
	Change: func(before, after *config.Entry) journal.Change {
		return config.EntryChange{Before: before, After: after}
	},
	Log: func(e *config.Entry) LogKey { return LogKey{"config", e.Key.Namespace, e.Key.Group, e.Key.DataID} },
	Logged: func(k LogKey) (*config.Entry, bool) {
		return &config.Entry{Key: config.Key{Namespace: k[1], Group: k[2], DataID: k[3]}}, k[0] == "config"
	},
	Stored:  (*config.Entry).Stored,
	Content: func(e *config.Entry) ([]byte, string) { return e.Content, clearMD5(e.EncryptedDataKey, e.MD5) },
}

// clearMD5 returns the expected MD5 of a stored content. It returns "" if the content is encrypted, because the md5
// column holds the hash of the plaintext.
func clearMD5(key, md5 string) string {
	if secret.IsSealed(key) {
		return ""
	}
	return md5
}

// Normalize converts a row, possibly written by Nacos, to its in-memory form.
func Normalize(e *config.Entry, tags []string) *config.Entry {
	e.Key.Namespace, e.Revision, e.Tags = NamespaceOf(e.Key.Namespace), max(e.Revision, config.ExternalRevision), nil
	for _, tag := range tags { // the unique key of their table allows duplicates
		if !slices.Contains(e.Tags, tag) {
			e.Tags = append(e.Tags, tag)
		}
	}
	e.Type = cmp.Or(e.Type, config.TypeText)
	return e
}

// NormalizeGray does the same as Normalize for a canary release.
func NormalizeGray(g *config.Gray) *config.Gray {
	g.Key.Namespace, g.Revision = NamespaceOf(g.Key.Namespace), max(g.Revision, config.ExternalRevision)
	return g
}

// GrayTable has the canary releases of configurations.
var GrayTable = Table[config.Gray]{
	Name: "config_info_gray", Key: []string{"id"},
	Columns: func(g *config.Gray, column Column) {
		column("id", &g.ID)
		keyColumns(&g.Key, column)
		column("gray_name", (*Word)(&g.Name))
		column("gray_rule", (*ruleText)(&g.Rule))
		column("md5", &g.MD5)
		column("gmt_create", (*Millis)(&g.CreatedMs))
		column("gmt_modified", (*Millis)(&g.ModifiedMs))
		column("src_user", (*Word)(&g.SrcUser))
		column("src_ip", (*Word)(&g.SrcIP))
		column("app_name", (*Word)(&g.AppName))
		column("encrypted_data_key", (*Word)(&g.EncryptedDataKey))
		column("revision", &g.Revision)
		column("content", &g.Content)
	},
	Rows: func(c journal.Change) (before, after *config.Gray, ok bool) {
		change, ok := c.(config.GrayChange)
		return change.Before, change.After, ok
	},
	Change: func(before, after *config.Gray) journal.Change {
		return config.GrayChange{Before: before, After: after}
	},
	Log: func(g *config.Gray) LogKey {
		return LogKey{"gray", g.Key.Namespace, g.Key.Group, g.Key.DataID, g.Name}
	},
	Logged: func(k LogKey) (*config.Gray, bool) {
		return &config.Gray{Key: config.Key{Namespace: k[1], Group: k[2], DataID: k[3]}, Name: k[4]}, k[0] == "gray"
	},
	Stored:  (*config.Gray).Stored,
	Content: func(g *config.Gray) ([]byte, string) { return g.Content, clearMD5(g.EncryptedDataKey, g.MD5) },
}

// ruleText is the rule of a canary release as text.
type ruleText canary.Rule

func (r *ruleText) Encode() string { return (*canary.Rule)(r).JSON() }

func (r *ruleText) Decode(text string) (err error) {
	*(*canary.Rule)(r), err = canary.ParseRule(text)
	return err
}

// HistoryTable has the history of configurations, which is not in memory.
var HistoryTable = Table[config.History]{
	Name: "his_config_info", Key: []string{"nid"},
	Columns: func(h *config.History, column Column) {
		column("nid", &h.NID)
		column("id", &h.ConfigID)
		keyColumns(&h.Key, column)
		column("md5", &h.MD5)
		column("gmt_create", (*Millis)(&h.CreatedMs))
		column("gmt_modified", (*Millis)(&h.ModifiedMs))
		column("src_user", &h.SrcUser)
		column("src_ip", &h.SrcIP)
		column("op_type", &h.Op)
		column("app_name", &h.AppName)
		column("encrypted_data_key", &h.EncryptedDataKey)
		column("publish_type", &h.PublishType)
		column("gray_name", &h.GrayName)
		column("ext_info", &h.ExtInfo)
		column("revision", &h.Revision)
		column("content", &h.Content)
	},
	Change:  func(_, h *config.History) journal.Change { return config.HistoryAdded{Row: h} },
	Stored:  (*config.History).Stored,
	Content: func(h *config.History) ([]byte, string) { return h.Content, clearMD5(h.EncryptedDataKey, h.MD5) },
	Instant: func(h *config.History) *Instant { return (*Instant)(h) },
	Hashed:  func(h *config.History) resource.ConfigKey { return h.Key },
}

// TagTable has a row for each tag of a configuration.
var TagTable = Table[TagRow]{
	Name: "config_tags_relation", Key: []string{"nid"},
	Columns: func(r *TagRow, column Column) {
		column("id", &r.ID)
		column("tag_name", (*Word)(&r.TagName))
		column("data_id", &r.DataID)
		column("group_id", &r.GroupID)
		column("tenant_id", &r.TenantID)
		column("nid", &r.NID)
	},
	Rest: func(r *TagRow, column Column) { column("tag_type", &r.TagType) },
}

// MaxTags is the maximum number of tags per configuration. TagRows reserves this many row numbers for each
// configuration.
const MaxTags = 1 << 16

// TagRows returns the rows of e's tags, nil if e is nil. Each NID is computed from e's id and the tag's
// position.
func TagRows(e *config.Entry) []TagRow {
	if e == nil {
		return nil
	}
	rows := make([]TagRow, len(e.Tags))
	for i, tag := range e.Tags {
		rows[i] = TagRow{ID: e.ID, TagName: tag, DataID: e.Key.DataID, GroupID: e.Key.Group, TenantID: e.Key.Namespace, NID: e.ID*MaxTags + int64(i)}
	}
	return rows
}

// Namespace quotas and group quotas (for the default namespace) are in separate tables. Each table stores only the
// namespace or only the group name, but its checksums cover both.
var (
	TenantCapacityTable = capacityTable("tenant_capacity", "tenant_id", "")
	GroupCapacityTable  = capacityTable("group_capacity", "", "group_id")
)

func capacityTable(name, namespace, group string) Table[config.Capacity] {
	return Table[config.Capacity]{
		Name: name, Key: []string{"id"},
		Columns: func(c *config.Capacity, column Column) {
			column("id", &c.ID)
			column(namespace, &c.Namespace)
			column(group, &c.Group)
			column("quota", &c.Quota)
			column("max_size", &c.MaxSize)
			column("max_aggr_count", &c.MaxAggrCount)
			column("max_aggr_size", &c.MaxAggrSize)
			column("gmt_create", (*Millis)(&c.CreatedMs))
			column("gmt_modified", (*Millis)(&c.ModifiedMs))
		},
		Rows: func(c journal.Change) (before, after *config.Capacity, ok bool) {
			change, ok := c.(config.CapacityChange)
			return change.Before, change.After, ok && (change.After.Namespace != "") == (namespace != "")
		},
		Change: func(before, after *config.Capacity) journal.Change {
			return config.CapacityChange{Before: before, After: after}
		},
		Log: func(c *config.Capacity) LogKey { return LogKey{"quota", c.Namespace, c.Group} },
		Logged: func(k LogKey) (*config.Capacity, bool) {
			return &config.Capacity{Namespace: k[1], Group: k[2]}, k[0] == "quota" && (k[1] != "") == (namespace != "")
		},
	}
}

// HistoryStep is one operation on the history: it adds a row, encrypts a row, or trims old rows. Steps must be
// executed in order, because a trim must not affect rows that are added after it.
type HistoryStep struct {
	Row    *config.History
	Sealed *config.History
	Trim   *config.HistoryTrimmed
}

// TagsOf returns the tags of the configurations with these ids, by id. The tags of a configuration keep their
// order.
func TagsOf(tx *gorm.DB, ids []int64) (map[int64][]string, error) {
	tags := make(map[int64][]string)
	if len(ids) == 0 {
		return tags, nil
	}
	rows, err := Find(tx.Where("id IN "+IDList(ids)).Order("id, nid"), &TagTable, "data_id", "group_id", "tenant_id")
	for _, r := range rows {
		tags[r.ID] = append(tags[r.ID], r.TagName)
	}
	return tags, err
}
