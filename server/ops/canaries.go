package ops

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// Codes of Conflict faults.
const (
	// CodeOutdatedCanary means that the configuration was published after its canary.
	CodeOutdatedCanary fault.Code = "outdatedCanary"
	// CodeCanaryConflict means that the published version can't be merged into a canary.
	CodeCanaryConflict fault.Code = "canaryConflict"
)

// active returns the running or paused rollout of a canary, nil if there is none.
func (o Rollouts) active(k config.Key, name string) *rollout.Record {
	if o.d.Rollouts == nil || name != canary.GrayPercent {
		return nil
	}
	var newest *rollout.Record // an older one has lost its canary, which the leader is about to notice
	var revision uint64
	for _, r := range o.d.Rollouts.Select((*rollout.Record).IsActive) {
		if f, ok := r.File(k); ok && f.Revision > revision {
			newest = r
			revision = f.Revision
		}
	}
	if manual := o.d.Rollouts.Record(rollout.ManualID(k, name)); manual != nil && manual.Revision > revision {
		return nil
	}
	return newest
}

// recordOf returns the record that describes a canary as it is. It is nil for canaries that were last written by another
// program or by a restore, and for those of formats 1 and 2, which have no records.
func (o Rollouts) recordOf(g *config.Gray) *rollout.Record {
	if o.d.Rollouts == nil {
		return nil
	}
	for _, r := range []*rollout.Record{o.active(g.Key, g.Name), o.d.Rollouts.Record(rollout.ManualID(g.Key, g.Name))} {
		if r == nil {
			continue
		}
		if f, _ := r.File(g.Key); f.Revision == g.Revision {
			return r
		}
	}
	return nil
}

// newer returns the revision of the configuration if a canary doesn't include its content, and otherwise 0.
func (o Rollouts) newer(it *config.Item, g *config.Gray) uint64 {
	b, isOlder := o.olderBase(it, g)
	if !isOlder || Configs(o).likeness(b, it.Formal) >= equalContent {
		return 0
	}
	return it.Formal.Revision
}

// olderBase returns the base of a canary, and whether the configuration has a later revision. That may have the same content.
func (o Rollouts) olderBase(it *config.Item, g *config.Gray) (_ baseVersion, isOlder bool) {
	e := it.Formal
	if e == nil {
		return baseVersion{}, false
	}
	if r := o.recordOf(g); r != nil {
		f, _ := r.File(g.Key)
		return baseVersion{key: g.Key, revision: f.Base}, f.Base != e.Revision
	}
	return baseVersion{key: g.Key, gray: g.Name, revision: g.Revision}, e.Revision > g.Revision || e.ModifiedMs > g.CreatedMs
}

// canMerge reports whether the configuration has a later revision than the base of a canary. Merging one with the same content
// still has an effect: it continues a rollout that a change in between has paused.
func (o Rollouts) canMerge(it *config.Item, g *config.Gray) bool {
	_, isOlder := o.olderBase(it, g)
	return isOlder
}

func outdated(k config.Key, revision uint64, advice string) error {
	return fault.New(fault.Conflict, "revision %d of %s was published after this canary; update the canary%s", revision, k, advice).WithCode(CodeOutdatedCanary)
}

// baseOf returns the revision of the configuration that a canary includes, 0 if there is none or it is unknown.
func (o Rollouts) baseOf(ctx context.Context, it *config.Item, g *config.Gray) (uint64, error) {
	if r := o.recordOf(g); r != nil {
		f, _ := r.File(g.Key)
		return f.Base, nil
	}
	if it.Formal != nil && o.newer(it, g) == 0 {
		return it.Formal.Revision, nil
	}
	return o.pastBase(ctx, g.Key, g.Name, g.Revision)
}

// pastBase returns the revision that was published when the canary with this name and revision began, 0 if unknown.
func (o Rollouts) pastBase(ctx context.Context, k config.Key, name string, revision uint64) (uint64, error) {
	const searched = 500
	list, err := o.d.Configs.Versions.List(ctx, k, 0, searched)
	began := slices.IndexFunc(list, func(v config.Version) bool {
		return v.GrayName == name && v.Op == config.OpInsert && v.Revision <= revision
	})
	if began >= 0 {
		if i := slices.IndexFunc(list[began:], func(v config.Version) bool { return v.GrayName == "" }); i >= 0 {
			return list[began+i].Revision, err
		}
	}
	return 0, err
}

// baseFor returns the revision of the configuration that a canary includes after a change.
func (o Rollouts) baseFor(ctx context.Context, ch *Change) (uint64, error) {
	it := o.d.Configs.Item(ch.Key)
	from := ch.From.v
	copiesCanary := copiesOwnVersion(ch) && from.gray != "" && from.revision != 0
	g := it.Gray(cmp.Or(ch.Replaces, ch.gray()))
	switch {
	case ch.Base != 0 || it == nil:
		return ch.Base, nil
	case copiesCanary:
		if g = it.Gray(from.gray); g == nil || g.Revision != from.revision {
			return o.pastBase(ctx, ch.Key, from.gray, from.revision)
		}
	case g == nil && it.Formal == nil:
		return 0, nil
	case g == nil:
		return it.Formal.Revision, nil
	}
	return o.baseOf(ctx, it, g)
}

// retrying repeats f, with current data, while the leader changes the rollout that f has read.
func (o Rollouts) retrying(ctx context.Context, f func() error) error {
	return o.d.replan(ctx, rollout.CodeChanged, 5, f)
}

// again returns the change that publishes a canary as it is.
func (o Rollouts) again(it *config.Item, g *config.Gray) Change {
	return Change{From: Configs(o).grayContent(it, g), PublishRequest: config.PublishRequest{
		Key: g.Key, Content: g.Content, Attributes: config.Attributes{AppName: g.AppName, EncryptedDataKey: g.EncryptedDataKey},
		Gray: &config.GrayTarget{Name: g.Name, Rule: g.Rule}, IfRevision: g.Revision,
	}}
}

// withOtherFiles returns the stop or promotion of a canary together with those of the other files of its rollout.
func (o Rollouts) withOtherFiles(ch Change) []Change {
	r := o.active(ch.Key, ch.gray())
	if r == nil {
		return []Change{ch}
	}
	var all []Change
	for _, k := range r.Keys() {
		other := ch
		if k != ch.Key {
			other.Key = k
			other.IfRevision = 0
			other.IfMatch = ""
		}
		if ch.kind == kindPromoteCanary || k == ch.Key || o.owns(r, k) {
			all = append(all, other)
		}
	}
	return all
}

// owns reports whether the canary that a rollout has published for k is still running.
func (o Rollouts) owns(r *rollout.Record, k config.Key) bool {
	now := o.active(k, r.Name)
	return now != nil && now.ID == r.ID && o.d.Configs.Item(k).Gray(r.Name) != nil
}

// otherFile returns the canary of k if it is in the same rollout as the canary that ch changes, and otherwise nil.
func (o Rollouts) otherFile(ch *Change, k config.Key) *Change {
	r := o.active(ch.Key, ch.gray())
	it := o.d.Configs.Item(k)
	g := it.Gray(ch.gray())
	if r == nil || g == nil || !r.Has(k) {
		return nil
	}
	return new(o.again(it, g))
}

// IsGuarded reports whether a canary belongs to a rollout.
func (o Rollouts) IsGuarded(g *Canary) bool { return o.active(g.Key, g.Name) != nil }

// checkCanaryAttributes implements Change.RefuseDropped. Attributes that the configuration already has are no loss.
func (o Configs) checkCanaryAttributes(ch *Change) error {
	if !ch.RefuseDropped {
		return nil
	}
	var published config.Attributes
	if e := o.formal(ch.Key); e != nil {
		published = e.Attributes
	}
	const accepted = config.FieldAppName | config.FieldDataKey | config.FieldType
	if dropped := published.Differ(&ch.Attributes) &^ ch.Keep &^ accepted; dropped != 0 {
		return fault.New(fault.Invalid, "a canary changes only the content; publish these attributes of %s separately: %s",
			ch.Key, strings.Join(attributeNames(dropped), ", "))
	}
	return nil
}

// checkCanaryQuota applies the quotas to the new content of a rollout or a canary by percentage. It can reach all clients, and
// would otherwise be refused only when they have it. The canaries that Nacos knows have no quotas, as in Nacos.
func (o Configs) checkCanaryQuota(ch *candidate) error {
	if ch.gray() != canary.GrayPercent {
		return nil
	}
	if g := o.d.Configs.Item(ch.Key).Gray(ch.gray()); g != nil && bytes.Equal(g.Content, ch.Content) {
		return nil
	}
	promoted := ch.PublishRequest
	promoted.Gray = nil
	return o.d.Configs.NewRoom().Take(config.SetItem{Publish: &promoted})
}
