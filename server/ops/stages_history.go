package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Limits of the history that is read for one file.
const (
	maxStageRows     = 1000
	maxStageVersions = 100
	maxStageBytes    = 16 << 20
)

// maxStageBatchBytes limits the contents that a StageReader reads at once.
const maxStageBatchBytes = 8 << 20

// StageHistory has the published versions of a file, oldest first. It is the same for all callers. MaskedTexts and MaskedExcerpts return
// their texts.
type StageHistory struct {
	contents []Content
	// MaxVersions is the maximum number of versions that are read from this file's history.
	MaxVersions int
	// Changes[i] is the change that created version i, without its MD5, or the zero value if that change is unknown. Pass a change through
	// Caller.Shown before a user sees it.
	Changes []Version
	// Oldest is the ID of the oldest history row that was read, or 0 if the file has no history. OldestMs is its time.
	Oldest, OldestMs int64
	// CutMs is set if the history was too long to read completely: the versions before this time were left out. Otherwise it is 0.
	CutMs int64
}

// Shown returns a copy of a change from a StageHistory, without the details that the caller may not see, such as the source of a
// promotion.
func (c Caller) Shown(change *Version) Version {
	v := *change
	v.Note = c.shownNote(v.Note)
	return v
}

// sharedSummary describes a version for a cache that all callers share. It omits the MD5 and the content. The note isn't filtered by
// permissions; Caller.Shown does that later.
func sharedSummary(v config.Version) Version {
	return Version{
		NID: v.NID, Key: v.Key, Revision: v.Revision, Op: v.Op, GrayName: v.GrayName, User: v.User, IP: v.IP, Owner: v.Owner, AtMs: v.AtMs,
		Note: v.Note, Known: v.Known, Live: v.Live, Size: v.Size,
	}
}

// LastChange returns the author, time and revision of a configuration's last change, without reading the history.
func (f *Config) LastChange() Version {
	return Version{Key: f.Key, Revision: f.Revision, Op: config.OpUpdate, User: f.SrcUser, IP: f.SrcIP, AtMs: f.ModifiedMs}
}

// heldVersion is a content with the change that made it.
type heldVersion struct {
	// row stores the content. It is nil for the current one.
	row    *config.Revision
	md5    string
	change Version
	// deleted means that the configuration was deleted at some time since.
	deleted bool
}

// heldVersions returns the distinct contents that history rows have, oldest first, and then the current one. The row of
// an insert has the content after it, and all others the one before.
func heldVersions(now *Config, newestFirst []config.Revision) (list []heldVersion) {
	// `change` describes who created the content that the next call of `add` appends, and when. It is zero if that is
	// unknown.
	var change Version
	add := func(row *config.Revision, md5 string) {
		if len(list) == 0 || md5 == "" || list[len(list)-1].md5 != md5 {
			list = append(list, heldVersion{md5: md5, change: change})
		}
		list[len(list)-1].row = row
		change = Version{}
	}
	origins := make(map[uint64]config.Origin) // by the revisions of canaries
	running := make(map[string]config.Origin)
	for i := range slices.Backward(newestFirst) {
		row := &newestFirst[i]
		v := sharedSummary(row.Version())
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
		change = now.LastChange()
	}
	add(nil, now.Content.v.md5)
	return list
}

// StageReader reads the histories of some files. If they are short, it reads all of them at once, when the first is needed. It isn't
// safe for concurrent use.
type StageReader struct {
	d *Deps
	c Caller
	// unread has the files until their histories have been requested. batch then has the result, and expiry covers its expired rows.
	unread []config.Key
	batch  config.Histories
	expiry config.Expiry
}

// Reader returns a reader that expects to be asked for the given files. It can read other files, too.
func (o Stages) Reader(c Caller, files ...config.Key) *StageReader {
	return &StageReader{d: o.d, c: c, unread: files}
}

func (r *StageReader) readBatch(ctx context.Context) error {
	files := r.unread
	if len(files) == 0 {
		return nil
	}
	r.unread = nil
	batch, err := r.d.Configs.Queries.WholeHistories(ctx, files, maxStageRows-1, maxStageBatchBytes)
	if err != nil || batch == nil {
		return err
	}
	if r.expiry, err = r.d.Configs.Queries.HistoryExpiry(ctx); err != nil {
		return err
	}
	r.batch = batch
	return nil
}

// unexpiredRows returns a file's newest history rows, without those that have outlived the retention. The files of two
// stages keep versions from different times, so a comparison would see a change in one and miss it in the other.
func (r *StageReader) unexpiredRows(ctx context.Context, k config.Key, most int) (rows []config.Revision, err error) {
	if !r.c.views(k) {
		return nil, errHidden
	}
	if err := r.readBatch(ctx); err != nil {
		return nil, err
	}
	expiry := r.expiry
	if batched, isBatched := r.batch[k]; isBatched {
		for _, h := range batched[:min(len(batched), most)] {
			rows = append(rows, config.Revision{History: *h, Size: int64(len(h.Content))})
		}
	} else {
		if rows, err = r.d.Configs.Queries.Revisions(ctx, k, 0, most); err != nil || len(rows) == 0 {
			return nil, err
		}
		expiry, err = r.d.Configs.Queries.HistoryExpiry(ctx)
	}
	return slices.DeleteFunc(rows, func(row config.Revision) bool { return expiry.Covers(row.NID, row.ModifiedMs) }), err
}

// History returns the most recent published versions of the file `now`. Versions that are secret as a whole are left out.
func (r *StageReader) History(ctx context.Context, now *Config) (*StageHistory, error) {
	rows, err := r.unexpiredRows(ctx, now.Key, maxStageRows)
	if err != nil {
		return nil, err
	}
	h := &StageHistory{MaxVersions: maxStageVersions}
	all := heldVersions(now, rows)
	most := affordableVersions(now, all)
	if len(all) > most {
		all = all[len(all)-most:]
		h.CutMs = all[1].change.AtMs
	} else if len(rows) >= maxStageRows {
		h.CutMs = rows[len(rows)-1].ModifiedMs
	}
	if h.CutMs != 0 {
		h.MaxVersions = len(all)
	}
	if len(rows) > 0 {
		h.Oldest, h.OldestMs = rows[len(rows)-1].NID, rows[len(rows)-1].ModifiedMs
	}
	held, err := r.heldRows(ctx, now.Key, all)
	if err != nil {
		return nil, err
	}
	for _, v := range all {
		content := now.Content
		if v.row != nil {
			content, err = r.heldContent(ctx, v, held[v.row.NID])
			if err != nil {
				return nil, err
			}
		}
		if content.v != nil && !content.IsSecret() {
			h.contents = append(h.contents, content)
			h.Changes = append(h.Changes, v.change)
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

// heldRows returns the rows of a file's past versions with their contents, by NID.
func (r *StageReader) heldRows(ctx context.Context, k config.Key, all []heldVersion) (_ map[int64]*config.History, err error) {
	rows, isBatched := r.batch[k]
	if !isBatched {
		var nids []int64
		for _, v := range all {
			if v.row != nil {
				nids = append(nids, v.row.NID)
			}
		}
		rows, err = r.d.Configs.Queries.HistoryRows(ctx, nids)
	}
	held := make(map[int64]*config.History, len(rows))
	for _, row := range rows {
		held[row.NID] = row
	}
	return held, err
}

// heldContent returns a past content. It is zero if `row` is nil, because it has expired meanwhile.
func (r *StageReader) heldContent(ctx context.Context, v heldVersion, row *config.History) (_ Content, err error) {
	if row == nil {
		return Content{}, nil
	}
	body := r.d.Configs.Versions.BodyOf(row)
	secrets := &r.d.Configs.Secrets
	whole := body.IsSecret()
	if v.deleted && !whole {
		whole, err = secrets.HidesVersion(ctx, row.Key, "", heldRevision(&v.row.History))
	}
	// Without an MD5, it doesn't displace current contents from the cache of masked texts.
	return Content{&stored{secrets: secrets, key: row.Key, typ: body.Type, text: body.Content, whole: whole}}, err
}

// LastRow returns the newest history row of a file, even if the file was deleted, or nil if there is no row. Pass the result through
// Caller.Shown before a user sees it.
func (r *StageReader) LastRow(ctx context.Context, k config.Key) (*Version, error) {
	rows, err := r.unexpiredRows(ctx, k, 1)
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	return new(sharedSummary(rows[0].Version())), nil
}

// HistoryGrowth says which files have new history rows, so that a cache can drop its outdated entries. It only answers for a given file,
// and so reveals no file names.
type HistoryGrowth struct {
	// Oldest and Newest are the IDs of the first and the last row of the history. Oldest is 0 if the history is empty.
	Oldest, Newest int64
	// Expiry covers the rows that comparisons must no longer use.
	Expiry config.Expiry
	// Configs is the number of configurations on the server.
	Configs int64

	all     bool
	changed map[config.Key]bool
}

// AffectsAny reports whether any file may have new history rows.
func (g *HistoryGrowth) AffectsAny() bool { return g.all || len(g.changed) > 0 }

// Affects reports whether a file may have new history rows.
func (g *HistoryGrowth) Affects(k config.Key) bool { return g.all || g.changed[k] }

// HistorySince returns which files have history rows newer than the row with the ID `seen`. If `seen` is negative or too far back, all
// files count as affected.
func (o Stages) HistorySince(ctx context.Context, seen int64) (*HistoryGrowth, error) {
	const mostRows = 20_000
	queries := o.d.Configs.Queries
	_, newest, err := queries.HistoryAge(ctx)
	if err != nil {
		return nil, err
	}
	first, err := queries.HistoryAfter(ctx, 0, 1)
	if err != nil {
		return nil, err
	}
	g := &HistoryGrowth{Newest: newest, Configs: o.d.Configs.Stats().Configs, all: seen < 0 || newest-seen > mostRows}
	g.Expiry, err = queries.HistoryExpiry(ctx)
	if err != nil {
		return nil, err
	}
	if len(first) > 0 {
		g.Oldest = first[0].NID
	}
	if g.all || newest <= seen {
		return g, nil
	}
	added, err := queries.HistoryAfter(ctx, seen, mostRows)
	g.changed = make(map[config.Key]bool)
	for _, row := range added {
		g.changed[row.Key] = true
	}
	return g, err
}
