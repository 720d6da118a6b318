package storage

import (
	"context"
	"fmt"
	"time"

	"gorm.io/gorm"
	"gorm.io/gorm/clause"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
)

// The structs below are rows of Nacos' tables, with the same names and meaning in both databases. Columns
// that Nacos leaves NULL are pointers. Nacre's own columns come last: revision orders changes, row_sum (only
// in SQLite) is the row's checksum.

// Millis is a time in ms since 1970: an INTEGER in SQLite, a date and time in an external database.
type Millis int64

// Scan implements sql.Scanner for the column types of both databases. NULL becomes 0.
func (m *Millis) Scan(v any) error {
	switch v := v.(type) {
	case nil:
		*m = 0
	case int64:
		*m = Millis(v)
	case time.Time:
		*m = Millis(v.UnixMilli())
	default:
		return fmt.Errorf("unexpected type %T for a time", v)
	}
	return nil
}

// GormValue implements gorm.Valuer. The type of the value depends on the database.
func (m Millis) GormValue(_ context.Context, db *gorm.DB) clause.Expr {
	if isExternal(db) {
		return clause.Expr{SQL: "?", Vars: []any{time.UnixMilli(int64(m))}}
	}
	return clause.Expr{SQL: "?", Vars: []any{int64(m)}}
}

// HistoryRow is a row of history.
type HistoryRow struct {
	NID              int64  `gorm:"column:nid;primaryKey;autoIncrement"`
	ID               int64  `gorm:"column:id;autoIncrement:false"`
	DataID           string `gorm:"column:data_id"`
	GroupID          string `gorm:"column:group_id"`
	TenantID         string `gorm:"column:tenant_id"`
	Content          []byte
	MD5              string  `gorm:"column:md5"`
	GmtCreate        Millis  `gorm:"column:gmt_create"`
	GmtModified      Millis  `gorm:"column:gmt_modified"`
	SrcUser          *string `gorm:"column:src_user"`
	SrcIP            *string `gorm:"column:src_ip"`
	OpType           string
	AppName          *string
	EncryptedDataKey *string
	PublishType      *string
	GrayName         *string
	ExtInfo          *string
	Revision         uint64
	// Instant is the column that withInstant adds.
	Instant *int64 `gorm:"column:modified_ms"`
}

// TableName implements GORM's Tabler.
func (HistoryRow) TableName() string { return "his_config_info" }

// TagRow assigns a tag to a configuration. NID determines the order of a configuration's tags.
type TagRow struct {
	ID       int64  `gorm:"column:id;autoIncrement:false"`
	TagName  string `gorm:"column:tag_name"`
	TagType  string `gorm:"column:tag_type"`
	DataID   string `gorm:"column:data_id"`
	GroupID  string `gorm:"column:group_id"`
	TenantID string `gorm:"column:tenant_id"`
	NID      int64  `gorm:"column:nid;primaryKey;autoIncrement"`
}

// Values of columns in tenant_info: the kind of tenant, and its creator.
const (
	TenantKind   = "1"
	tenantSource = "nacos"
)

// History converts the row to a config.History.
func (r *HistoryRow) History() *config.History {
	h := &config.History{
		NID: r.NID, ConfigID: r.ID, Key: resource.ConfigKey{Namespace: NamespaceOf(r.TenantID), Group: r.GroupID, DataID: r.DataID},
		Revision: r.Revision, Content: r.Content, MD5: r.MD5, AppName: TextOf(r.AppName), EncryptedDataKey: TextOf(r.EncryptedDataKey),
		SrcUser: TextOf(r.SrcUser), SrcIP: TextOf(r.SrcIP), Op: r.OpType, PublishType: TextOf(r.PublishType), GrayName: TextOf(r.GrayName),
		ExtInfo: TextOf(r.ExtInfo), CreatedMs: int64(r.GmtCreate), ModifiedMs: int64(r.GmtModified),
	}
	if r.Instant != nil {
		(*Instant)(h).set(*r.Instant)
	}
	return h
}

// TextOf returns the text that s points to, "" for nil.
func TextOf(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
