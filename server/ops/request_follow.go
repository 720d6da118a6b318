package ops

// A request means "set these keys", not "replace this file". It is stored as it was made, and merged with the published version
// whenever it is shown or published. The merge has no state, so all nodes agree on it, also after a restart.

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// StaleReason says why a person must update a change of a request. It is "" if the change can be published.
type StaleReason string

// The reasons complete the sentence that starts with the name of the configuration.
const (
	StaleConflict      StaleReason = "has a change that conflicts with it"
	StaleNoKeys        StaleReason = "has changed, and can't be merged by keys"
	StaleDeleted       StaleReason = "was deleted"
	StaleCanaryEnded   StaleReason = "no longer has the canary that it edits"
	StaleCanaryChanged StaleReason = "has a canary that has changed"
	// StaleVersion is for a request that has a condition, restores a version, deletes the configuration, or whose base has expired.
	StaleVersion StaleReason = "has changed, and the request is only for the earlier version"
	// StaleSecret is for a request whose author typed a secret without the permission to read. Whether it merges would confirm a guess.
	StaleSecret StaleReason = "has changed, and the request has secrets that can't be compared"
)

// following is a request whose changes are moved onto later versions of their configurations.
type following struct {
	// Request is a copy, in which Items describe the moved changes.
	*review.Request
	items []storedItem
	files []followedFile
}

// followedFile is what became of one change of a request.
type followedFile struct {
	// onto is the configuration that the change was compared with, nil if it doesn't exist.
	onto *config.Item
	// stale is the reason why the change was left as it is stored.
	stale StaleReason
	// isMerged means that the change now includes other changes.
	isMerged bool
}

func newFollowing(r *review.Request, stored []storedItem) *following {
	moved := *r
	moved.Items = slices.Clone(r.Items)
	return &following{Request: &moved, items: slices.Clone(stored), files: make([]followedFile, len(stored))}
}

// follow moves all changes of a request onto the published versions. An error means that the result is unknown.
func (o Requests) follow(ctx context.Context, r *review.Request, stored []storedItem) (*following, error) {
	f := newFollowing(r, stored)
	for i := range stored {
		if err := o.followFile(ctx, f, i, o.d.Configs.Item(r.Key(&r.Items[i]))); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// loadAndFollow is follow for a request whose changes aren't loaded yet.
func (o Requests) loadAndFollow(ctx context.Context, r *review.Request) (*following, error) {
	stored, err := o.load(ctx, r)
	if err != nil {
		return nil, err
	}
	return o.follow(ctx, r, stored)
}

// followFile moves change i onto a state of its configuration, which is nil if that doesn't exist. The published version has the
// revision 0 if it is only planned.
func (o Requests) followFile(ctx context.Context, f *following, i int, onto *config.Item) (err error) {
	file := &f.files[i]
	file.onto = onto
	var published *config.Entry
	if onto != nil {
		published = onto.Formal
	}
	if file.stale, err = o.checkCanary(ctx, f, i, published); err != nil || file.stale != "" {
		return err
	}
	if file.stale, err = o.followPublished(ctx, f, i, published); err != nil || file.stale != "" {
		return err
	}
	it := &f.items[i]
	if g := onto.Gray(it.Gray); g != nil && it.GrayBase != 0 {
		it.GrayBase = g.Revision
	}
	if published != nil {
		f.Items[i].Base, it.BaseMD5 = published.Revision, published.MD5
	}
	return nil
}

// checkCanary compares the canary that change i would replace with the one that its author saw. It may have gained only what was
// published to all clients since. Any other edit would get the approval of this request.
func (o Requests) checkCanary(ctx context.Context, f *following, i int, published *config.Entry) (StaleReason, error) {
	it, k := &f.items[i], f.Key(&f.Items[i])
	g := f.files[i].onto.Gray(it.Gray)
	switch {
	case it.Rule == nil, it.Rollout != nil: // a new rollout replaces no canary, but waits for it
		return "", nil
	case g == nil && it.GrayBase != 0:
		return StaleCanaryEnded, nil
	case g == nil, g.Revision == it.GrayBase:
		return "", nil
	}
	seen, err := o.pastBody(ctx, k, it.Gray, it.GrayBase)
	switch {
	case seen == nil, seen.Rule != g.Rule:
		return StaleCanaryChanged, err
	case bytes.Equal(seen.Content.clear(), g.Content):
		return "", nil
	}
	base, err := o.pastBody(ctx, k, "", f.Items[i].Base)
	if base == nil || published == nil {
		return StaleCanaryChanged, err
	}
	fixed, ok := merge(Body{Content: base.Content}, Body{Content: seen.Content}, Configs(o).configOf(Caller{}, published))
	if !ok || !bytes.Equal(fixed.Content.clear(), g.Content) {
		return StaleCanaryChanged, nil
	}
	return "", nil
}

// pastBody returns a version of a canary or, for "", of a configuration. It is nil for the revision 0, and if the version has expired.
func (o Requests) pastBody(ctx context.Context, k config.Key, gray string, revision uint64) (*Body, error) {
	if revision == 0 {
		return nil, nil
	}
	v, err := o.d.Configs.Versions.At(ctx, k, gray, revision)
	if err != nil || v == nil || v.After == nil {
		return nil, err
	}
	content, err := Configs(o).pastContent(ctx, k, gray, revision, v.After)
	if err != nil {
		return nil, err
	}
	return &Body{Content: content, Attributes: v.After.Attributes, Rule: v.After.Rule}, nil
}

// followPublished merges change i with a published version, which may be nil, unless that is identical to its base.
func (o Requests) followPublished(ctx context.Context, f *following, i int, published *config.Entry) (StaleReason, error) {
	item, it := &f.Items[i], &f.items[i]
	switch {
	case published == nil && item.Base == 0:
		return "", nil
	case published == nil:
		return StaleDeleted, nil
	case item.Base == 0:
		return StaleConflict, nil
	}
	if published.Revision != 0 {
		l, err := Configs(o).compareBase(ctx, baseVersion{key: published.Key, revision: item.Base}, published)
		switch {
		case err != nil:
			return "", err
		case l == identical && it.BaseMD5 != "" && it.BaseMD5 != published.MD5: // see storedItem.BaseMD5
			return StaleVersion, nil
		case l == identical:
			return "", nil
		}
	}
	switch {
	case item.Remove, it.isForOneVersion():
		return StaleVersion, nil
	case it.Typed != "":
		return StaleSecret, nil
	}
	return o.mergeFile(ctx, f, i, Configs(o).configOf(Caller{}, published))
}

// isForOneVersion reports whether a change must not be merged, because its author chose the whole version that it replaces or restores.
func (it *storedItem) isForOneVersion() bool {
	return it.Conditional || it.StopCanaries || it.GoesBack && !it.Undoes
}

// mergeFile merges change i with a version that differs from its base, if the result changes exactly what the request did.
func (o Requests) mergeFile(ctx context.Context, f *following, i int, now *Config) (StaleReason, error) {
	item, it := &f.Items[i], &f.items[i]
	p, base, mine, err := o.proposal(ctx, f.Request, i, it)
	switch {
	case err != nil:
		return "", err
	case !it.isBasedOn(base):
		return StaleVersion, nil
	case now.Opaque:
		return StaleNoKeys, nil
	}
	merged, ok := merge(Body{Content: base, Attributes: p.Before}, Body{Content: mine, Attributes: p.After}, now)
	if reason := compareChanges(base, mine, now.Content, merged.Content, ok); reason != "" {
		return reason, nil
	}
	hasOtherText := !bytes.Equal(base.clear(), now.Content.clear())
	if hasOtherText && now.IsSecret() && !merged.IsSecret() { // no reviewer has seen what this would reveal
		return StaleConflict, nil
	}
	it.content = merged.Content.clear()
	it.Size = len(it.content)
	it.Applied = false
	if it.Rule == nil {
		it.Attributes.Copy(config.AllFields&^it.Keep&^config.FieldDataKey, &merged.Attributes)
	}
	if it.CanaryBase == item.Base {
		it.CanaryBase = now.Revision
	}
	item.MD5, item.Size = config.MD5(it.content), int64(it.Size)
	f.files[i].isMerged = true
	return "", nil
}

// isBasedOn reports whether a version from the history, which may be zero, is the one from which the change was made.
func (it *storedItem) isBasedOn(base Content) bool {
	return base.v != nil && (it.BaseMD5 == "" || it.BaseMD5 == base.v.md5)
}

// compareChanges returns "" if the change from `now` to `merged` has the same keys, with the same old and new values, as that from
// `base` to `mine`. `merges` is false if the merge had a conflict.
func compareChanges(base, mine, now, merged Content, merges bool) StaleReason {
	t := base.keyType()
	isSame := func(of Content) bool { return of.keyType() == t && bytes.Equal(of.clear(), base.clear()) }
	if isSame(mine) || isSame(now) { // one side has changed only attributes
		if !merges {
			return StaleConflict
		}
		return ""
	}
	if mine.keyType() != t || now.keyType() != t {
		return StaleNoKeys
	}
	parsed := new(format.Contents)
	changes := func(from, to Content) (diff.KeyChanges, error) {
		return diff.KeysOf(parsed.Of(t, from.clear()), parsed.Of(t, to.clear()))
	}
	reviewed, err := changes(base, mine)
	if err != nil {
		return StaleNoKeys
	}
	if !merges {
		return StaleConflict
	}
	resulting, err := changes(now, merged)
	if err != nil {
		return StaleNoKeys
	}
	if !sameKeys(reviewed.Added, resulting.Added) || !sameKeys(reviewed.Changed, resulting.Changed) {
		return StaleConflict
	}
	if !sameKeys(reviewed.Removed, resulting.Removed) {
		return StaleConflict
	}
	return ""
}

// sameKeys compares two lists regardless of their order. It sorts them.
func sameKeys(a, b []diff.KeyChange) bool {
	order := func(x, y diff.KeyChange) int {
		return cmp.Or(cmp.Compare(x.Key, y.Key), cmp.Compare(x.Before, y.Before), cmp.Compare(x.After, y.After))
	}
	slices.SortFunc(a, order)
	slices.SortFunc(b, order)
	return slices.Equal(a, b)
}

// whyStale names the stale changes with their reasons, without quoting contents. It returns "" if there are none.
func (f *following) whyStale() string {
	var reasons []string
	for i, file := range f.files {
		if file.stale != "" {
			reasons = append(reasons, f.Items[i].Group+"/"+f.Items[i].DataID+" "+string(file.stale))
		}
	}
	return strings.Join(reasons, "; ")
}

// staleFault returns a Conflict fault (config.CodeCAS) if a change is stale, and otherwise nil.
func (f *following) staleFault() *fault.Error {
	why := f.whyStale()
	if why == "" {
		return nil
	}
	return fault.New(fault.Conflict, "request %d is stale: %s", f.ID, why).WithCode(config.CodeCAS)
}

// isCurrent reports whether no configuration has changed since it was compared.
func (o Requests) isCurrent(f *following) bool {
	for i := range f.files {
		if o.d.Configs.Item(f.Key(&f.Items[i])) != f.files[i].onto {
			return false
		}
	}
	return true
}

// plannedItem returns a configuration as it will be once all clients have a change. The published version has the revision 0.
func (o Configs) plannedItem(ch *Change) *config.Item {
	if ch.Remove {
		return nil
	}
	e := &config.Entry{Key: ch.Key, Content: ch.Content, Attributes: ch.Attributes}
	planned := &config.Item{Formal: e}
	now := o.d.Configs.Item(ch.Key)
	if now == nil {
		return planned
	}
	if now.Formal != nil {
		kept := ch.Keep
		if ch.Gray != nil {
			kept = config.AllFields
		}
		e.Sealing = now.Formal.Sealing
		e.Attributes.Copy(kept, &now.Formal.Attributes)
	}
	planned.Grays = slices.DeleteFunc(slices.Clone(now.Grays), func(g *config.Gray) bool { return ch.stopCanaries || g.Name == ch.gray() })
	return planned
}
