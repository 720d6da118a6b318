package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Limits of the history that is read for one file.
const (
	maxStageRows     = 1000
	maxStageVersions = 100
	maxStageBytes    = 16 << 20
)

// fileHistory has the published versions of a file with their secrets hidden.
type fileHistory struct {
	promotion.File
	// changes has the change that made each version. It is zero if that is unknown.
	changes []config.Version
	// oldest is the oldest history row that was used, 0 for none.
	oldest int64
	// cutMs is the time before which a limit left out versions, 0 if none did.
	cutMs int64
}

func (h *fileHistory) add(text []byte, change config.Version, counterpart config.Key) {
	v := promotion.Version{Text: text, AtMs: change.AtMs, Imported: change.Kind == config.NoteImport}
	if nid, _ := config.HistoryRowID(change.Revision); nid == 0 && change.Revision != config.ExternalRevision {
		v.Revision = change.Revision
	}
	if change.Origin.Key() == counterpart {
		v.Promoted = change.Origin.Revision
	}
	h.Versions = append(h.Versions, v)
	h.changes = append(h.changes, change)
}

// lastChange returns what a configuration itself says about its last change.
func lastChange(of *Config) config.Version {
	return config.Version{Key: of.Key, Revision: of.Revision, Op: config.OpUpdate, User: of.SrcUser, IP: of.SrcIP, AtMs: of.ModifiedMs}
}

// stageType returns the format of a file's keys. It depends on no secret.
func stageType(of *Config) format.Type {
	return format.TypeOf(of.Type, of.Key.DataID, of.Content.Masked())
}

// heldVersion is a content with the change that made it.
type heldVersion struct {
	// row stores the content. It is nil for the current one.
	row    *config.Revision
	md5    string
	change config.Version
	// deleted means that the configuration was deleted at some time since.
	deleted bool
}

// heldVersions returns the distinct contents that history rows have, oldest first, and then the current one. The row of
// an insert has the content after it, and all others the one before.
func heldVersions(now *Config, newestFirst []config.Revision) (list []heldVersion) {
	var change config.Version // made the content that comes next
	add := func(row *config.Revision, md5 string) {
		if len(list) == 0 || md5 == "" || list[len(list)-1].md5 != md5 {
			list = append(list, heldVersion{md5: md5, change: change})
		}
		list[len(list)-1].row = row
		change = config.Version{}
	}
	origins := make(map[uint64]config.Origin) // by the revisions of canaries
	running := make(map[string]config.Origin)
	for i := range slices.Backward(newestFirst) {
		row := &newestFirst[i]
		v := row.Version()
		if row.GrayName != "" {
			if row.Op == config.OpInsert {
				running[row.GrayName] = v.Origin
			}
			origins[row.Revision] = running[row.GrayName]
			continue
		}
		if v.Kind == config.NotePromote {
			v.Origin = origins[v.From]
		}
		switch row.Op {
		case config.OpInsert:
			change = v
			add(row, row.MD5)
		case config.OpDelete:
			add(row, row.MD5)
			for j := range list {
				list[j].deleted = true
			}
		default:
			add(row, row.MD5)
			change = v
		}
	}
	if change.NID == 0 {
		change = lastChange(now)
	}
	add(nil, now.Content.v.md5)
	return list
}

// readHistory returns the history of a file. Versions that are secret as a whole are left out.
func (o Stages) readHistory(ctx context.Context, now *Config, counterpart config.Key, words []string) (*fileHistory, error) {
	rows, err := o.d.Configs.Queries.Revisions(ctx, now.Key, 0, maxStageRows)
	if err != nil {
		return nil, err
	}
	h := &fileHistory{File: promotion.File{Type: stageType(now), Words: words}}
	all := heldVersions(now, rows)
	most := affordableVersions(now, all)
	if len(all) > most {
		all = all[len(all)-most:]
		h.cutMs = all[1].change.AtMs
	} else if len(rows) >= maxStageRows {
		h.cutMs = rows[len(rows)-1].ModifiedMs
	}
	if len(rows) > 0 {
		h.oldest = rows[len(rows)-1].NID
	}
	held, err := o.heldRows(ctx, all)
	if err != nil {
		return nil, err
	}
	for _, v := range all {
		content := now.Content
		if v.row != nil {
			content, err = o.heldContent(ctx, v, held[v.row.NID])
			if err != nil {
				return nil, err
			}
		}
		if content.v != nil && !content.IsSecret() {
			h.add(content.Masked(), v.change, counterpart)
		}
	}
	return h, nil
}

// affordableVersions returns how many of the newest versions are within the limits, but at least two.
func affordableVersions(now *Config, all []heldVersion) int {
	size := int64(now.Content.Size())
	n := 1
	for ; n < min(len(all), maxStageVersions); n++ {
		size += all[len(all)-1-n].row.Size
		if size > maxStageBytes {
			break
		}
	}
	return max(n, 2)
}

// heldRows reads the rows of past versions with their contents, by NID.
func (o Stages) heldRows(ctx context.Context, all []heldVersion) (map[int64]*config.History, error) {
	var nids []int64
	for _, v := range all {
		if v.row != nil {
			nids = append(nids, v.row.NID)
		}
	}
	rows, err := o.d.Configs.Queries.HistoryRows(ctx, nids)
	held := make(map[int64]*config.History, len(rows))
	for _, row := range rows {
		held[row.NID] = row
	}
	return held, err
}

// heldContent returns a past content. It is zero if `row` is nil, because it has expired meanwhile.
func (o Stages) heldContent(ctx context.Context, v heldVersion, row *config.History) (_ Content, err error) {
	if row == nil {
		return Content{}, nil
	}
	body := o.d.Configs.Versions.BodyOf(row)
	secrets := &o.d.Configs.Secrets
	whole := body.IsSecret()
	if v.deleted && !whole {
		whole, err = secrets.HidesVersion(ctx, row.Key, "", heldRevision(&v.row.History))
	}
	// Without an MD5, it doesn't displace current contents from the cache of masked texts.
	return Content{&stored{secrets: secrets, key: row.Key, typ: body.Type, text: body.Content, whole: whole}}, err
}
