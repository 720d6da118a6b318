package ops

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
)

// fillSecrets gives a change its real content: the stored one that it copies, or the typed one with its placeholders
// replaced. It returns the content as the caller knows it.
func (o Configs) fillSecrets(ctx context.Context, c Caller, ch *Change) (known []byte, err error) {
	if v := ch.From.v; v != nil {
		ch.Content = v.text
		switch {
		case c.reads(v.key):
			return v.text, nil
		case v.key == ch.Key:
			return ch.From.Masked(), nil
		}
		positions := *v // the placeholders get the values that the target has
		positions.revision = 0
		ch.Content = Content{&positions}.Masked()
	}
	if known = ch.Content; !mask.Suspect(known) {
		return known, nil
	}
	if o.resolve(ctx, c, ch) == nil {
		return known, nil
	}
	// The caller may have read from a node that was more up to date.
	if err := o.d.Strong(ctx); err != nil {
		return nil, err
	}
	if err = o.resolve(ctx, c, ch); fault.CodeOf(err) == mask.CodeHidden {
		err = fault.New(fault.Invalid, "%s, %s", ch.Key.DataID, fault.TextOf(err)).WithCode(mask.CodeHidden)
	}
	return known, err
}

// resolve replaces the placeholders in a change with the values of the version that it replaces; a new canary gets
// those of the configuration. If the change has no condition, it gets one, so that it fails if the values change first.
func (o Configs) resolve(ctx context.Context, c Caller, ch *Change) (err error) {
	if ch.Edits != nil && IsRequestedWhole(ch.Content) {
		return o.resolveRequestedWhole(c, ch)
	}
	k := ch.Key
	now := o.current(k, ch.gray())
	base := cmp.Or(now, o.current(k, ""))
	content := base.clear()
	switch whole := base.IsSecret(); {
	case whole && IsPlaceholder(ch.Content):
	case whole && !c.reads(k) && mask.Has(ch.Content):
		return placeholderFault(mask.Placeholder + " stands for the whole content, which is secret; enter a new content, or leave it as it is")
	default:
		content, err = o.d.Configs.Secrets.Rules().Resolve(o.editOf(ctx, c, ch, base))
		if err != nil || bytes.Equal(content, ch.Content) {
			return err
		}
	}
	ch.Content = content
	if now.v != nil && ch.IfRevision == 0 && ch.CASMD5 == "" {
		ch.IfRevision = now.v.revision
		ch.RevisionIsBase = true
	}
	return nil
}

// editOf returns a change as an edit whose placeholders stand for the secrets of `base`.
func (o Configs) editOf(ctx context.Context, c Caller, ch *Change, base Content) mask.Edit {
	k, typ := ch.Key, ch.Type
	if formal := o.current(k, ""); formal.v != nil && (ch.Gray != nil || ch.Keep&config.FieldType != 0) {
		typ = formal.v.typ
	}
	if base.IsSecret() && !c.reads(k) {
		base = Content{}
	}
	return mask.Edit{
		Version: mask.VersionOf(k, "", 0, typ, ch.Content), Now: base.Using(ch.Parsed).version(), Reads: c.reads(k),
		Pending: ch.Edits.secrets(),
		Past:    func(n mask.Ref) (mask.Version, error) { return o.referenced(ctx, k, ch.gray(), n) },
	}
}

// referenced returns the version that a placeholder names: one of k, of the canary `gray`, or of a current canary.
func (o Configs) referenced(ctx context.Context, k config.Key, gray string, n mask.Ref) (none mask.Version, _ error) {
	names := []string{"", gray}
	if it := o.d.Configs.Item(k); it != nil {
		for _, g := range it.Grays {
			names = append(names, g.Name)
		}
	}
	i := slices.IndexFunc(names, func(name string) bool { return n.Of(mask.VersionOf(k, name, 0, "", nil).Name) })
	if i < 0 {
		return none, placeholderFault("stands for a hidden value of another configuration, or of a canary that has ended")
	}
	if now := o.current(k, names[i]); now.v != nil && now.v.revision == n.Revision() {
		return now.version(), nil
	}
	v, err := o.d.Configs.Versions.At(ctx, k, names[i], n.Revision())
	var past Content
	if err == nil && v != nil && v.After != nil {
		past, err = o.pastContent(ctx, k, names[i], n.Revision(), v.After)
	}
	if err == nil && (past.v == nil || past.IsSecret()) {
		err = placeholderFault(fmt.Sprintf("stands for a hidden value of revision %d, which is no longer available", n.Revision()))
	}
	return past.version(), err
}

func placeholderFault(text string) error {
	return fault.New(fault.Invalid, "%s", text).WithCode(mask.CodeHidden)
}

func hiddenFault(k config.Key, problem string) error {
	return placeholderFault(k.DataID + ": " + problem)
}

// compare reports whether publishing a complete change would leave a content as it is. `known` is the new content as
// the caller knows it. For those who may not read the secrets, only placeholders are equal to them: anything else
// would confirm a guess. `unsure` says that nothing but secrets can differ.
func (o Configs) compare(c Caller, now Content, ch *Change, known []byte) (same, unsure bool) {
	if c.reads(ch.Key) || !now.HasSecrets() {
		return bytes.Equal(now.v.text, ch.Content), false
	}
	shown := now.Masked()
	if mask.Has(known) && sameMasked(known, shown) && bytes.Equal(now.v.text, ch.Content) {
		return true, false
	}
	next := *now.v
	next.text, next.md5 = ch.Content, ""
	return false, sameMasked(shown, Content{&next}.Masked())
}
