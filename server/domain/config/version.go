package config

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// ExternalRevision is the revision of content that another program wrote to the database. The content keeps it
// until this server changes the content, which assigns a higher revision. The value is not 0, because 0 means that
// there is no content.
const ExternalRevision = 1

// Offsets for identifying versions that have no unique revision. createdByRow+NID identifies the content created by
// a history row's change. replacedByRow+NID identifies the content replaced by that change. These numbers are above
// all revisions and below 2^53, the limit for exact integers in JavaScript.
const (
	createdByRow  = 1 << 52
	replacedByRow = 1 << 51
	// maxRevision is the exclusive upper limit for imported revisions. It is far below replacedByRow, so that
	// the revisions of later changes stay below replacedByRow, too.
	maxRevision = 1 << 50
)

// At returns the number that identifies the row's change in requests. This is usually the row's revision. The
// number is derived from NID instead if the row has no revision (another program wrote it) or if another change has
// the same revision (see Displaced).
func (h *History) At() uint64 {
	if (h.Revision == 0 || h.Displaced) && h.NID > 0 {
		return createdByRow + uint64(h.NID)
	}
	return h.Revision
}

// HistoryRowID returns the NID encoded in a revision number (see History.At), or 0 for an ordinary revision.
// `replaced` is true if the number identifies the content before the row's change, and false if it identifies the
// content after it.
func HistoryRowID(revision uint64) (nid int64, replaced bool) {
	switch {
	case revision >= 2*createdByRow:
	case revision > createdByRow:
		return int64(revision - createdByRow), false
	case revision > replacedByRow:
		return int64(revision - replacedByRow), true
	}
	return 0, false
}

// Version is the state of a configuration or canary after one change.
type Version struct {
	// NID is the ID of the change's history row, 0 if there is no such row. The version is then known only
	// from the current content or from the history row of the next change. Its Op is OpUpdate, because it is
	// unknown whether the change was an insert.
	NID      int64
	Key      Key
	Revision uint64
	// Op is OpInsert, OpUpdate or OpDelete.
	Op          string
	PublishType string
	// GrayName is the name of the canary, "" for the formal content.
	GrayName string
	// User and IP identify the author of the change. AtMs is its time.
	User, IP string
	AtMs     int64
	// Owner is the owner of a removed configuration, "" for other changes.
	Owner string
	Note
	// Known is false if the content after the change is no longer stored. The fields below are zero in this
	// case and after a removal.
	Known bool
	// Live reports whether this version is the current one. Only Versions.List sets it reliably.
	Live bool
	// MD5 and Size describe the content after the change.
	MD5  string
	Size int64
	// After is the content after the change, with its attributes. It is nil after a removal and in results of
	// Versions.List.
	After *Body
}

// Body is the content of a version with its attributes.
type Body struct {
	Content []byte
	MD5     string
	Attributes
	// Rule is the rule of a canary, zero for formal content.
	Rule canary.Rule
}

// attributes returns the canary's attributes. Canaries have only an application name and a data key of their
// own.
func (g *Gray) attributes() Attributes {
	return Attributes{Type: TypeText, AppName: g.AppName, EncryptedDataKey: g.EncryptedDataKey}
}

// Versions reads past versions of configurations. A history row stores the content before its change, so each
// version is reconstructed from neighbouring rows and the current content. Versions is safe for concurrent use.
type Versions struct {
	state   *State
	queries Queries
}

// List returns the changes of a configuration and its canaries, newest first and without contents. `before` is 0
// for the first page. For later pages, it is the last Revision of the previous page. `most` limits the length of a
// page, but the changes of one command are never split between pages.
//
// The list includes versions without a history row, which are known only from the current content or from the
// change that replaced them. If the database can't be read, List returns an Unavailable fault.
func (vs *Versions) List(ctx context.Context, key Key, before uint64, most int) ([]Version, error) {
	earlier := vs.state.Get(key)
	nid, replaced := HistoryRowID(before)
	if before != 0 && nid == 0 {
		known, err := vs.queries.HistoryHas(ctx, key, before)
		if err != nil {
			return nil, err
		}
		if !known { // `before` may refer to a version without a history row
			_, older, err := vs.unrecorded(ctx, key, earlier, nil)
			if err != nil {
				return nil, err
			}
			if i := slices.IndexFunc(older, func(v Version) bool { return v.Revision == before }); i >= 0 {
				return older[i+1:], nil
			}
		}
	}
	var rows []Revision
	if !replaced {
		var err error
		if rows, err = vs.queries.Revisions(ctx, key, before, most); err != nil {
			return nil, err
		}
	}
	current := vs.state.Get(key)
	if err := vs.resolveSharedRevisions(ctx, current, rows); err != nil {
		return nil, err
	}
	list := make([]Version, len(rows), len(rows)+1)
	for i := range rows {
		list[i] = rows[i].createdVersion(current)
	}
	isListed := func(v Version) bool {
		return slices.ContainsFunc(list, func(k Version) bool { return k.GrayName == v.GrayName && k.Live })
	}
	lacksCurrent := before == 0 && len(slices.DeleteFunc(earlier.versions(), isListed)) > 0
	if len(rows) >= most && !lacksCurrent {
		return list, nil
	}
	var ends []HistoryEnds
	if before == 0 && len(rows) < most {
		ends = endsOf(rows)
	}
	newer, older, err := vs.unrecorded(ctx, key, earlier, ends)
	if err != nil {
		return nil, err
	}
	if before == 0 {
		list = append(slices.DeleteFunc(newer, isListed), list...)
	}
	if len(rows) < most {
		if i := slices.IndexFunc(older, func(v Version) bool { return v.Revision == before }); i >= 0 {
			older = older[i+1:]
		}
		list = append(list, older...)
	}
	return list, nil
}

// createdVersion returns the version that the row's change created, without its content.
func (r *Revision) createdVersion(current *Item) Version {
	if r.Shared && r.Revision == current.revisionOf(r.GrayName) && current.createdBy(&r.History, false) == nil {
		r.Displaced = true // the current content, created by another change, has this revision
	}
	v := r.History.Version()
	switch {
	case r.Op == OpDelete:
		v.Known = true
	case r.Op == OpInsert:
		v.Known, v.MD5, v.Size = true, r.MD5, r.Size
	case r.Next != nil && r.precedes(r.Next.Op, r.Next.Was):
		v.Known, v.MD5, v.Size = true, r.Next.MD5, r.Next.Size
	}
	if b := current.createdBy(&r.History, r.Next == nil); b != nil {
		v.Known, v.Live, v.MD5, v.Size = true, true, b.MD5, int64(len(b.Content))
	}
	return v
}

// precedes reports whether the row of a later change may store this row's version. `was` is the replaced revision
// recorded in that row, 0 if unknown. An insert stores it only if it copied the configuration after its history from Nacos.
func (h *History) precedes(op string, was uint64) bool {
	if op == OpInsert {
		return h.Revision == 0 && h.IsImported()
	}
	return h.Revision == 0 || was == 0 || was == h.Revision
}

// createdBy returns the current content if the row's change created it, otherwise nil. `newest` means that the row
// is the newest one of its canary or formal content. Rows written by another program have no revision, so only the
// newest of them can be matched with the current content.
func (i *Item) createdBy(row *History, newest bool) *Body {
	switch {
	case row.Shared && !sameSecond(row.ModifiedMs, i.modifiedMs(row.GrayName)):
		return nil
	case row.Revision != 0:
		return i.bodyAt(row.GrayName, row.Revision)
	case newest && row.Op != OpDelete:
		return i.bodyAt(row.GrayName, i.revisionOf(row.GrayName))
	}
	return nil
}

// unrecorded returns the versions that have no history row of their own. `newer` is listed before all history rows.
// It contains current contents that were written by another program or imported after the newest row. `older` is
// listed after all history rows, newest first. It contains the contents replaced by the oldest known changes, and
// current contents without any history rows. If `ends` is nil, it reads them from the database.
func (vs *Versions) unrecorded(ctx context.Context, key Key, current *Item, ends []HistoryEnds) (newer, older []Version, err error) {
	if ends == nil {
		if ends, err = vs.queries.HistoryEnds(ctx, key); err != nil {
			return nil, nil, err
		}
	}
	newest := uint64(0)
	for _, e := range ends {
		newest = max(newest, e.Newest.Revision)
	}
	for _, v := range current.versions() {
		i := slices.IndexFunc(ends, func(e HistoryEnds) bool { return e.Newest.GrayName == v.GrayName })
		if i >= 0 && (ends[i].Newest.Revision == 0 || ends[i].Newest.Revision >= v.Revision) {
			continue
		}
		known, err := vs.queries.HistoryHas(ctx, key, v.Revision)
		switch {
		case err != nil:
			return nil, nil, err
		case i >= 0 && known:
		// Don't add this version to `older`: at the end of a page, its revision would make the next page start at
		// the wrong change.
		case i >= 0 || known || newest > 0 && newest < v.Revision:
			newer = append(newer, v)
		default:
			older = append(older, v)
		}
	}
	for _, e := range ends {
		r := &e.Oldest
		if r.Op == OpInsert {
			continue
		}
		v := r.replaced()
		if was := r.Was(); was != 0 {
			known, err := vs.queries.HistoryHas(ctx, key, was)
			if err != nil {
				return nil, nil, err
			}
			if known {
				v.Revision = replacedByRow + uint64(r.NID)
			}
		}
		v.Known, v.MD5, v.Size = true, r.MD5, r.Size
		older = append(older, v)
	}
	slices.SortFunc(older, func(a, b Version) int {
		return cmp.Or(cmp.Compare(b.Revision, a.Revision), cmp.Compare(a.GrayName, b.GrayName))
	})
	return newer, older, nil
}

// endsOf is like Queries.HistoryEnds for all rows of a configuration, newest first. The result is never nil.
func endsOf(rows []Revision) []HistoryEnds {
	ends := []HistoryEnds{}
	at := make(map[string]int)
	for _, r := range rows {
		if _, seen := at[r.GrayName]; !seen {
			at[r.GrayName] = len(ends)
			ends = append(ends, HistoryEnds{Newest: r.History})
		}
		ends[at[r.GrayName]].Oldest = r
	}
	return ends
}

// replaced returns the version that the row's change replaced, without its content.
func (h *History) replaced() Version {
	v := Version{Key: h.Key, Revision: h.Was(), Op: OpUpdate, PublishType: h.PublishType, GrayName: h.GrayName}
	if v.Revision == 0 {
		v.Revision = replacedByRow + uint64(h.NID)
	}
	return v
}

// version returns the current formal content or canary as a Version, or nil if it has another revision.
func (i *Item) version(grayName string, revision uint64) *Version {
	for _, v := range i.versions() {
		if v.GrayName == grayName && v.Revision == revision {
			v.After = i.bodyAt(grayName, revision)
			return &v
		}
	}
	return nil
}

// versions returns the current formal content and canaries as Versions, without contents.
func (i *Item) versions() []Version {
	if i == nil {
		return nil
	}
	var list []Version
	if e := i.Formal; e != nil {
		list = append(list, Version{
			Key: e.Key, Revision: e.Revision, Op: OpUpdate, PublishType: PublishFormal, User: e.SrcUser, IP: e.SrcIP, AtMs: e.ModifiedMs,
			Known: true, Live: true, MD5: e.MD5, Size: int64(len(e.Content)),
		})
	}
	for _, g := range i.Grays {
		list = append(list, Version{
			Key: g.Key, Revision: g.Revision, Op: OpUpdate, PublishType: PublishGray, GrayName: g.Name, User: g.SrcUser, IP: g.SrcIP, AtMs: g.ModifiedMs,
			Known: true, Live: true, MD5: g.MD5, Size: int64(len(g.Content)),
		})
	}
	return list
}

// At returns the version created by the change with this revision, with content and attributes. grayName is the
// name of the canary, "" for the formal content. The result is nil if the change is unknown. Its Known field is
// false if the content is no longer stored. A change without a history row can still be found if its content is
// current or was replaced by a change in the history.
//
// At returns an Unavailable fault if the database can't be read or if the configuration changes too often.
func (vs *Versions) At(ctx context.Context, key Key, grayName string, revision uint64) (*Version, error) {
	if nid, replaced := HistoryRowID(revision); replaced {
		return vs.Replaced(ctx, key, grayName, createdByRow+uint64(nid))
	}
	// The content may change between reading the row and reading the current content. In this case, the next
	// attempt finds the row of the new change, unless the current content has no history row.
	seen := uint64(math.MaxUint64)
	for range 5 {
		row, next, err := vs.rowAt(ctx, key, grayName, revision)
		if err != nil {
			return nil, err
		}
		if row == nil {
			if current := vs.state.Get(key).version(grayName, revision); current != nil || next == nil || next.Was() != revision {
				return current, nil
			}
			v := next.replaced()
			v.setBody(vs.BodyOf(next))
			return &v, nil
		}
		if nid, _ := HistoryRowID(revision); nid == 0 && row.Shared {
			if current := vs.state.Get(key); current.createdBy(row, false) == nil {
				if v := current.version(grayName, revision); v != nil {
					return v, nil
				}
			}
		}
		v := row.Version()
		switch {
		case row.Op == OpDelete:
			v.Known = true
			return &v, nil
		case row.Op == OpInsert:
			v.setBody(vs.BodyOf(row))
			return &v, nil
		}
		current := vs.state.Get(key)
		if b := current.createdBy(row, next == nil); b != nil {
			v.setBody(b)
			return &v, nil
		}
		if next != nil {
			if row.precedes(next.Op, next.Was()) {
				v.setBody(vs.BodyOf(next))
			}
			return &v, nil
		}
		now := current.revisionOf(grayName)
		if now == seen {
			return &v, nil
		}
		seen = now
	}
	return nil, fault.New(fault.Unavailable, "%s changes too often to read it at a single revision; try again", key)
}

// Replaced returns the version that was current before the change with this revision, with content and attributes.
// grayName is the name of the canary, "" for the formal content. The result is nil if the change replaced nothing
// or is not in history. If the database can't be read, Replaced returns an Unavailable fault.
func (vs *Versions) Replaced(ctx context.Context, key Key, grayName string, revision uint64) (*Version, error) {
	row, _, err := vs.rowAt(ctx, key, grayName, revision)
	if err != nil || row == nil || row.Op == OpInsert {
		return nil, err
	}
	v := row.replaced()
	v.setBody(vs.BodyOf(row))
	return &v, nil
}

// NextRevision returns the revision that replaced the given one, 0 if it is the current one or was deleted.
func (vs *Versions) NextRevision(ctx context.Context, key Key, grayName string, revision uint64) (uint64, error) {
	if nid, replaced := HistoryRowID(revision); replaced {
		return createdByRow + uint64(nid), nil
	}
	_, next, err := vs.rowAt(ctx, key, grayName, revision)
	switch now := vs.state.Get(key).revisionOf(grayName); {
	case err != nil:
		return 0, err
	case next == nil && now > revision: // the current content has no history row
		return now, nil
	case next == nil || next.Op == OpDelete:
		return 0, nil
	}
	return next.At(), nil
}

// rowAt is like HistoryAt but also accepts numbers derived from a row's NID (see HistoryRowID).
func (vs *Versions) rowAt(ctx context.Context, key Key, grayName string, revision uint64) (row, next *History, err error) {
	nid, _ := HistoryRowID(revision)
	if nid == 0 {
		row, next, err = vs.queries.HistoryAt(ctx, key, grayName, revision)
		if row != nil && row.Shared {
			next, err = vs.successor(ctx, row)
		}
		return row, next, err
	}
	row, err = vs.queries.HistoryRow(ctx, nid)
	if err != nil || row == nil || row.Key != key || row.GrayName != grayName {
		return nil, nil, err
	}
	if row.Shared {
		next, err = vs.successor(ctx, row)
	} else {
		next, err = vs.queries.HistoryNext(ctx, row)
	}
	return row, next, err
}

// modifiedMs returns when the formal content or canary was last changed, 0 if it doesn't exist.
func (i *Item) modifiedMs(grayName string) int64 {
	if g := i.Gray(grayName); g != nil {
		return g.ModifiedMs
	}
	if grayName == "" && i.hasFormal() {
		return i.Formal.ModifiedMs
	}
	return 0
}

// revisionOf returns the current revision of the formal content or canary, 0 if it doesn't exist.
func (i *Item) revisionOf(grayName string) uint64 {
	if g := i.Gray(grayName); g != nil {
		return g.Revision
	}
	if grayName == "" && i.hasFormal() {
		return i.Formal.Revision
	}
	return 0
}

func (v *Version) setBody(b *Body) {
	v.Known, v.After, v.MD5, v.Size = true, b, b.MD5, int64(len(b.Content))
}

// Version returns the change of a row, without contents.
func (h *History) Version() Version {
	return Version{
		NID: h.NID, Key: h.Key, Revision: h.At(), Op: h.Op, PublishType: h.PublishType, GrayName: h.GrayName,
		User: h.SrcUser, IP: h.SrcIP, AtMs: h.ModifiedMs, Owner: h.removedOwner(), Note: h.Note(),
	}
}

// bodyAt returns the current formal content or canary, or nil if it has another revision.
func (i *Item) bodyAt(grayName string, revision uint64) *Body {
	if g := i.Gray(grayName); g != nil && g.Revision == revision {
		return &Body{Content: g.Content, MD5: g.MD5, Attributes: g.attributes(), Rule: g.Rule}
	}
	if grayName != "" || !i.hasFormal() || i.Formal.Revision != revision {
		return nil
	}
	e := i.Formal
	return &Body{Content: e.Content, MD5: e.MD5, Attributes: e.Attributes}
}

// BodyOf returns the row's content with its attributes. Nacos before 2.5 did not store attributes in history.
// For such a row, BodyOf uses the current attributes, or the detected type if the configuration is deleted.
func (vs *Versions) BodyOf(h *History) *Body {
	b := h.body()
	if h.Info() != "" || h.GrayName != "" {
		return b
	}
	if it := vs.state.Get(h.Key); it.hasFormal() {
		b.Copy(^(FieldAppName | FieldDataKey), &it.Formal.Attributes) // stored in the row itself
	} else {
		b.Type = string(format.Detect(h.Key.DataID, h.Content))
	}
	return b
}

// body returns the row's content with the attributes stored in the row.
func (h *History) body() *Body {
	b := &Body{Content: h.Content, MD5: h.MD5, Attributes: Attributes{Type: TypeText, AppName: h.AppName, EncryptedDataKey: h.EncryptedDataKey}}
	var info struct {
		extInfo
		Rule string `json:"gray_rule"`
	}
	if json.Unmarshal([]byte(h.ExtInfo), &info) != nil {
		return b
	}
	if h.PublishType == PublishGray {
		b.Rule, _ = canary.ParseRule(info.Rule)
		return b
	}
	b.read(&info.extInfo)
	return b
}
