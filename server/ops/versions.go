package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// Version is the state of a configuration or canary after one change; see config.Version.
type Version struct {
	NID      int64
	Key      config.Key
	Revision uint64
	// Op is config.OpInsert, config.OpUpdate or config.OpDelete.
	Op, GrayName    string
	User, IP, Owner string
	AtMs            int64
	config.Note
	Known, Live bool
	// MD5 is a checksum instead if the caller may not read secrets.
	MD5  string
	Size int64
	// After is nil after a removal, and in lists.
	After *Body
}

// Body is the content of a version with its attributes, and the rule if it belongs to a canary.
type Body struct {
	Content Content
	config.Attributes
	Rule canary.Rule
}

// shownNote returns a change's note as the caller may see it. If the change was promoted from a file that the caller may not view, that
// origin is removed.
func (c Caller) shownNote(note config.Note) config.Note {
	if note.Origin != (config.Origin{}) && !c.views(note.Origin.Key()) {
		note.Origin = config.Origin{}
	}
	return note
}

func summaryOf(c Caller, v *config.Version) Version {
	shown := c.Shown(new(sharedSummary(*v)))
	shown.MD5 = c.shownMD5(v.Key, v.GrayName, v.Revision, v.MD5)
	return shown
}

func summariesOf(c Caller, list []config.Version) []Version {
	out := make([]Version, len(list))
	for i := range list {
		out[i] = summaryOf(c, &list[i])
	}
	return out
}

// pastContent returns the content of an old version.
func (o Configs) pastContent(ctx context.Context, k config.Key, gray string, revision uint64, b *config.Body) (Content, error) {
	whole, err := o.d.Configs.Secrets.HidesVersion(ctx, k, gray, revision)
	return o.storedContent(k, gray, revision, b, whole || err != nil), err
}

// storedContent is like pastContent if the result of config.Secrets.HidesVersion is known.
func (o Configs) storedContent(k config.Key, gray string, revision uint64, b *config.Body, isHidden bool) Content {
	v := &stored{secrets: &o.d.Configs.Secrets, key: k, gray: gray, revision: revision, typ: b.Type, text: b.Content, md5: b.MD5}
	v.whole = isHidden || b.IsSecret()
	if e := o.formal(k); gray != "" && e != nil {
		v.typ = e.Type
	}
	return Content{v}
}

type versionQuery func(context.Context, config.Key, string, uint64) (*config.Version, error)

func (o Configs) version(ctx context.Context, c Caller, find versionQuery, k config.Key, gray string, revision uint64) (*Version, error) {
	if err := c.allow(auth.View, auth.OfConfig(k)); err != nil {
		return nil, err
	}
	return o.readVersion(ctx, c, find, k, gray, revision)
}

// readVersion is like version, but checks no permission.
func (o Configs) readVersion(ctx context.Context, c Caller, find versionQuery, k config.Key, gray string, revision uint64) (*Version, error) {
	v, err := find(ctx, k, gray, revision)
	if v == nil || err != nil {
		return nil, err
	}
	return o.versionOf(ctx, c, v)
}

// versionOf converts a version with its content.
func (o Configs) versionOf(ctx context.Context, c Caller, v *config.Version) (_ *Version, err error) {
	out := summaryOf(c, v)
	if b := v.After; b != nil {
		out.After = &Body{Attributes: b.Attributes, Rule: b.Rule}
		out.After.Content, err = o.pastContent(ctx, v.Key, v.GrayName, v.Revision, b)
	}
	return &out, err
}

// Version returns the version that the change with this revision created, nil if the change is unknown. gray is the
// name of a canary, "" for the configuration itself.
func (o Configs) Version(ctx context.Context, c Caller, k config.Key, gray string, revision uint64) (*Version, error) {
	return o.version(ctx, c, o.d.Configs.Versions.At, k, gray, revision)
}

// Replaced is like Version for the version before that change. It is nil if the change replaced nothing.
func (o Configs) Replaced(ctx context.Context, c Caller, k config.Key, gray string, revision uint64) (*Version, error) {
	return o.version(ctx, c, o.d.Configs.Versions.Replaced, k, gray, revision)
}

// Versions returns a page of the changes of a configuration and its canaries; see config.Versions.List.
func (o Configs) Versions(ctx context.Context, c Caller, k config.Key, before uint64, most int) ([]Version, error) {
	if err := c.allow(auth.View, auth.OfConfig(k)); err != nil {
		return nil, err
	}
	list, err := o.d.Configs.Versions.List(ctx, k, before, most)
	return summariesOf(c, list), err
}

// OfSet returns the changes of a change set that the caller may view, and the number of the others.
func (o Configs) OfSet(ctx context.Context, c Caller, id string) (list []Version, hidden int, err error) {
	all, err := o.d.Configs.Versions.OfSet(ctx, id)
	n := len(all)
	all = slices.DeleteFunc(all, func(v config.Version) bool { return !c.May(auth.View, auth.OfConfig(v.Key)) })
	return summariesOf(c, all), n - len(all), err
}

// HistoryRow is a row of the history, as Nacos defines it: an insert has the new content, and an update or delete the
// previous one.
type HistoryRow struct {
	NID, ConfigID int64
	Key           config.Key
	// Revision identifies the change.
	Revision uint64
	// Content is empty in lists.
	Content Content
	// MD5 is a checksum instead if the caller may not read secrets.
	MD5                                string
	AppName, EncryptedDataKey, ExtInfo string
	Op, PublishType, GrayName          string
	SrcUser, SrcIP                     string
	CreatedMs, ModifiedMs              int64
	Note                               config.Note
}

// heldRevision returns the revision of the content that a row has.
func heldRevision(h *config.History) uint64 {
	if h.Op == config.OpInsert {
		return h.At()
	}
	return h.Was()
}

// historyRowOf returns a row without its content.
func historyRowOf(c Caller, h *config.History) *HistoryRow {
	note := c.shownNote(h.Note())
	return &HistoryRow{
		NID: h.NID, ConfigID: h.ConfigID, Key: h.Key, Revision: h.At(), MD5: c.shownMD5(h.Key, h.GrayName, heldRevision(h), h.MD5),
		AppName: h.AppName, EncryptedDataKey: h.EncryptedDataKey, ExtInfo: h.InfoWith(note), Op: h.Op, PublishType: h.PublishType, GrayName: h.GrayName,
		SrcUser: h.SrcUser, SrcIP: h.SrcIP, CreatedMs: h.CreatedMs, ModifiedMs: h.ModifiedMs, Note: note,
	}
}

// mapPage converts the items of a page.
func mapPage[From, To any](c Caller, p config.Page[From], convert func(Caller, From) To) config.Page[To] {
	out := config.Page[To]{Total: p.Total, Number: p.Number, Size: p.Size, Items: make([]To, len(p.Items))}
	for i, item := range p.Items {
		out.Items[i] = convert(c, item)
	}
	return out
}

// Deleted returns a page of the deleted configurations that the caller may view, the latest first.
func (o Configs) Deleted(ctx context.Context, c Caller, f config.DeletedFilter, page, size int) (config.Page[*HistoryRow], error) {
	p, err := o.d.Configs.Versions.Deleted(ctx, f, c.configs(auth.View, f.Namespace), page, size)
	return mapPage(c, p, historyRowOf), err
}
