package storage

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/draft"
)

// DraftRow is a draft. Memory holds only Info, which includes a digest of the content and the attributes.
type DraftRow struct {
	draft.Info
	Full draft.Draft
}

// DraftTable has the drafts of users.
var DraftTable = Table[DraftRow]{
	Name: "nacre_draft", Key: []string{"username", "data_id", "group_id", "tenant_id"},
	Columns: func(r *DraftRow, column Column) {
		column("username", (*Word)(&r.User))
		keyColumns(&r.Key, column)
		column("version", &r.Version)
		column("gmt_modified", &r.SavedMs)
		column("base_revision", &r.BaseRevision)
		column("base_md5", &r.BaseMD5)
		column("size", &r.Size)
		column("digest", &r.Digest)
	},
	Rest: func(r *DraftRow, column Column) {
		column("type", &r.Full.Type)
		column("c_desc", &r.Full.Desc)
		column("app_name", &r.Full.AppName)
		column("config_tags", &r.Full.Tags)
		column("owner", &r.Full.Owner)
		column("encrypted_data_key", &r.Full.DataKey)
		column("content", &r.Full.Content)
	},
	Rows: func(c journal.Change) (before, after *DraftRow, ok bool) {
		change, ok := c.(draft.Change)
		if change.Before != nil {
			before = &DraftRow{Info: *change.Before}
		}
		if change.After != nil {
			after = &DraftRow{*change.AfterInfo, *change.After}
		}
		return before, after, ok
	},
	Change: func(before, after *DraftRow) journal.Change {
		info := func(r *DraftRow) *draft.Info {
			if r == nil {
				return nil
			}
			i := r.Info // a copy, so that r.Full can be freed
			return &i
		}
		return draft.Change{Before: info(before), AfterInfo: info(after)}
	},
	Log: func(r *DraftRow) LogKey {
		return LogKey{"draft", r.User, r.Key.Namespace, r.Key.Group, r.Key.DataID}
	},
	Logged: func(k LogKey) (*DraftRow, bool) {
		return &DraftRow{Info: draft.Info{User: k[1], Key: resource.ConfigKey{Namespace: k[2], Group: k[3], DataID: k[4]}}}, k[0] == "draft"
	},
	Hashes: func(r *DraftRow, column Column) {
		id := RowID(r.User, r.Key.DataID, r.Key.Group, r.Key.Namespace)
		column("row_id", &id)
	},
}

// WholeDrafts is DraftTable with the columns that are not in memory.
var WholeDrafts = func() Table[DraftRow] {
	whole := DraftTable
	whole.Columns = func(r *DraftRow, column Column) {
		DraftTable.Columns(r, column)
		DraftTable.Rest(r, column)
	}
	return whole
}()

// Draft returns the complete draft. The row must have been read with WholeDrafts.
func (r *DraftRow) Draft() *draft.Draft {
	d := r.Full
	d.User, d.Key, d.Version, d.SavedMs, d.BaseRevision, d.BaseMD5 = r.User, r.Key, r.Version, r.SavedMs, r.BaseRevision, r.BaseMD5
	return &d
}
