package ops

import (
	"cmp"
	"context"
	"fmt"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// baseContent returns the version of the configuration that a canary includes. It is empty if that is unknown.
func (o Rollouts) baseContent(ctx context.Context, it *config.Item, g *config.Gray) (Content, error) {
	base, err := o.baseOf(ctx, it, g)
	if err != nil || base == 0 {
		return Content{}, err
	}
	v, err := o.d.Configs.Versions.At(ctx, g.Key, "", base)
	if err != nil || v == nil || v.After == nil {
		return Content{}, err
	}
	return Configs(o).pastContent(ctx, g.Key, "", base, v.After)
}

// mergeCanary returns the change that merges a newer version of the configuration into a canary, or a fault with
// CodeCanaryConflict.
func (o Rollouts) mergeCanary(ctx context.Context, it *config.Item, g *config.Gray, newer Content) (Change, error) {
	base, err := o.baseContent(ctx, it, g)
	if err != nil {
		return Change{}, err
	}
	own := Configs(o).grayContent(it, g)
	ch := o.again(it, g)
	ch.From.v.md5 = ""
	encrypted := g.Opaque() || it.Formal != nil && it.Formal.Opaque()
	merges := !encrypted && mergeInto(ch.From.v, base, own, newer)
	breaksSyntax := ch.From.syntaxError() != nil && own.syntaxError() == nil && newer.syntaxError() == nil
	if !merges || breaksSyntax {
		return Change{}, fault.New(fault.Conflict, "revision %d of %s conflicts with the canary; edit the canary and publish it with that base revision",
			newer.Revision(), g.Key).WithCode(CodeCanaryConflict)
	}
	ch.Content = ch.From.clear()
	ch.Base = newer.Revision()
	ch.Note.From = newer.Revision()
	ch.Summary = fmt.Sprint("Merged revision ", newer.Revision())
	return ch, nil
}

// syntaxError returns the first error in the format that the type or the extension names, nil if there is none.
func (c Content) syntaxError() *format.Problem {
	t, named := format.Named(c.v.typ, c.v.key.DataID)
	if !named {
		return nil
	}
	for _, p := range format.Check(t, c.v.text) {
		if p.Severity == format.Error {
			return &p
		}
	}
	return nil
}

// checkManualMerge refuses a canary that claims to include the published version, but still has a secret that this has
// replaced. A placeholder hides that from its author.
func (o Rollouts) checkManualMerge(ctx context.Context, ch *Change) error {
	it := o.d.Configs.Item(ch.Key)
	g := it.Gray(ch.gray())
	if g == nil || o.newer(it, g) == 0 || !Configs(o).hasContentOf(it.Formal, ch.Base) {
		return nil
	}
	base, err := o.baseContent(ctx, it, g)
	if err != nil {
		return err
	}
	if Configs(o).proposed(&ch.PublishRequest).hasRetiredSecret(base, Configs(o).formalContent(it.Formal)) {
		return fault.New(fault.Conflict, "the canary of %s still has a secret that revision %d has replaced; enter the new value, or start again from the published version",
			ch.Key, ch.Base).WithCode(CodeCanaryConflict)
	}
	return nil
}

// Merged returns the change that merges the published version into a canary, or a fault with CodeCanaryConflict. With
// secrets, it needs the permission to read them, because a conflict could confirm a guess.
func (o Rollouts) Merged(ctx context.Context, c Caller, k config.Key, name string) (Change, error) {
	if err := c.allow(auth.Write, auth.OfConfig(k)); err != nil {
		return Change{}, err
	}
	if err := o.d.Strong(ctx); err != nil {
		return Change{}, err
	}
	it := o.d.Configs.Item(k)
	g := it.Gray(name)
	if g == nil {
		return Change{}, fault.New(fault.NotFound, "%s has no canary %s", k, name)
	}
	if !o.canMerge(it, g) {
		return Change{}, fault.New(fault.Conflict, "the canary %s already includes the published version", name).WithCode(codeUpToDate)
	}
	base, err := o.baseContent(ctx, it, g)
	if err != nil {
		return Change{}, err
	}
	published := Configs(o).formalContent(it.Formal)
	if base.HasSecrets() || published.HasSecrets() || Configs(o).grayContent(it, g).HasSecrets() {
		if err := c.allow(auth.Read, auth.OfConfig(k)); err != nil {
			return Change{}, err
		}
	}
	return o.mergeCanary(ctx, it, g, published)
}

const codeUpToDate fault.Code = "canaryUpToDate"

// Update merges the published version into a canary, or into all files of its rollout; see Merged. The approval of a
// rollout covers that. A canary that is up to date is no error.
func (o Rollouts) Update(ctx context.Context, c Caller, k config.Key, name, comment string) (Result, error) {
	keys := []config.Key{k}
	r := o.active(k, name)
	if r != nil {
		keys = r.Keys()
	}
	var want []Change
	for _, key := range keys {
		ch, err := o.Merged(ctx, c, key, name)
		if fault.CodeOf(err) == codeUpToDate {
			continue
		}
		if err != nil {
			return Result{}, err
		}
		ch.Note.Comment = comment
		if r != nil {
			ch.kind = kindUpdateRollout
		}
		want = append(want, ch)
	}
	if len(want) > 0 {
		out, err := Configs(o).perform(ctx, authority{caller: c}, k, want...)
		if err != nil || out.Revision != 0 {
			return out, err
		}
	}
	now := Configs(o).current(k, name)
	out := Result{Revision: now.Revision(), MD5: c.md5Of(now), Existed: true}
	if r != nil {
		out.Rollout = r.ID
	}
	return out, nil
}

// deliverFix merges a revision that the caller has just published into a canary, and reports whether the canary now
// includes it. Other writers may have merged it first, or published again since.
func (o Rollouts) deliverFix(ctx context.Context, c Caller, d *Disturbance, revision uint64) bool {
	var err error
	if d.Kind == OfRollout {
		err = o.retrying(ctx, func() error {
			if o.includes(d.Key, d.Canary, revision) {
				return nil
			}
			return o.mergeFixes(ctx, c, o.d.Rollouts.Record(d.Rollout))
		})
	} else {
		_, err = o.Update(ctx, c, d.Key, d.Canary, "")
	}
	if o.includes(d.Key, d.Canary, revision) {
		return true
	}
	if err != nil {
		c.warn("%s: merging failed: %s", d.Key.DataID, fault.TextOf(err))
	}
	return false
}

// includes reports whether a canary has ended, or is based on a revision of its configuration or a later one.
func (o Rollouts) includes(k config.Key, name string, revision uint64) bool {
	it := o.d.Configs.Item(k)
	g := it.Gray(name)
	if g == nil {
		return true
	}
	r := cmp.Or(o.active(k, name), o.recordOf(g))
	if r == nil {
		return o.newer(it, g) == 0
	}
	f, _ := r.File(k)
	return f.Base >= revision
}

// mergeFixes merges the published versions into all files of a rollout that have no conflict. Both sides are live
// already, so the authority of the rollout covers this.
func (o Rollouts) mergeFixes(ctx context.Context, c Caller, r *rollout.Record) error {
	if !r.IsActive() {
		return nil
	}
	var want []Change
	var bases []rollout.File
	for _, f := range r.Files() {
		it := o.d.Configs.Item(f.Key)
		g := it.Gray(r.Name)
		if g != nil && g.Revision != f.Revision && o.d.Rollouts.Record(r.ID) != r {
			return fault.New(fault.Conflict, "the rollout of %s has just changed", f.Key).WithCode(rollout.CodeChanged)
		}
		if g == nil || g.Revision != f.Revision || !o.canMerge(it, g) {
			continue
		}
		ch, err := o.mergeCanary(ctx, it, g, Configs(o).formalContent(it.Formal))
		if fault.CodeOf(err) == CodeCanaryConflict {
			continue
		}
		if err != nil {
			return err
		}
		ch.Note.Request = r.Authority.Request
		want = append(want, ch)
		bases = append(bases, rollout.File{Key: f.Key, Base: ch.Base})
	}
	if len(want) == 0 {
		return nil
	}
	next := o.afterMerge(withBases(r, bases), c.Name())
	_, err := Configs(o).perform(ctx, byRollout(c, next), r.Key, want...)
	if fault.CodeOf(err) == config.CodeCAS { // another writer was faster
		return fault.Wrap(fault.Conflict, err, "%s", fault.TextOf(err)).WithCode(rollout.CodeChanged)
	}
	return err
}
