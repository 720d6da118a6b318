package ops

import (
	"bytes"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/mask"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// fillSecrets gives a change its real content: the stored one that it copies, or the typed one with its placeholders
// replaced. It returns the content as the caller knows it.
func (o Configs) fillSecrets(_ context.Context, c Caller, ch *Change) (known []byte, err error) {
	if v := ch.From.v; v != nil {
		if ch.Content = ch.From.Masked(); v.key == ch.Key || c.reads(v.key) {
			if known, ch.Content = ch.Content, v.text; c.reads(v.key) {
				known = v.text
			}
			return known, nil
		}
	}
	known = ch.Content
	return known, o.d.Configs.Secrets.PutBack(&ch.PublishRequest)
}

func hiddenFault(k config.Key, problem string) error {
	return fault.New(fault.Invalid, "%s: %s", k.DataID, problem).WithCode(mask.CodeHidden)
}

// keepHidden keeps a change from revealing secrets. The tag secret stays unless somebody who may read the content
// removes it on purpose. The attribute schema needs that permission too, because its findings tell of hidden values.
func (o Configs) keepHidden(ctx context.Context, c Caller, ch *Change) error {
	if ch.Gray != nil {
		if ch.From.v != nil {
			return o.checkLoneCanary(ctx, c, ch.Key)
		}
		return nil
	}
	e, reads := o.formal(ch.Key), c.reads(ch.Key)
	var before config.Attributes
	switch {
	case e != nil:
		before = e.Attributes
	case !reads || ch.From.v != nil && ch.From.v.key == ch.Key: // a deleted configuration counts like an existing one
		var err error
		if before, err = o.d.Configs.Secrets.LastAttributes(ctx, ch.Key); err != nil {
			return err
		}
	}
	kept := ch.Keep&config.FieldTags != 0
	switch {
	case !before.IsSecret(), kept && e != nil, !kept && ch.IsSecret():
	case kept:
		ch.Give(config.FieldTags, config.TagSecret)
	case !ch.Unhide:
		ch.Tags = append(slices.Clip(ch.Tags), config.TagSecret)
	case reads:
		ch.warning = "no longer has the tag " + config.TagSecret + ", so viewers can see all its versions"
	default:
		return hiddenFault(ch.Key, "the tag "+config.TagSecret+" can only be removed with the permission to read the content")
	}
	if own := ch.Get(config.FieldSchema); !reads && ch.Keep&config.FieldSchema == 0 && own != "" && own != before.Get(config.FieldSchema) &&
		o.d.Rules != nil && slices.ContainsFunc(o.d.Rules.Rules(ch.Key), func(r *schema.Rule) bool { return r.OwnSchema }) {
		return hiddenFault(ch.Key, "the attribute schema is a validation rule, which can only be changed with the permission to read the content")
	}
	return nil
}

// checkLoneCanary refuses to restore or promote a canary of a deleted secret configuration for those who may not read
// it: nothing would have the tag that hides the content.
func (o Configs) checkLoneCanary(ctx context.Context, c Caller, k config.Key) error {
	if o.formal(k) != nil || c.reads(k) {
		return nil
	}
	before, err := o.d.Configs.Secrets.LastAttributes(ctx, k)
	if err == nil && before.IsSecret() {
		return hiddenFault(k, "the tag "+config.TagSecret+" can only be removed with the permission to read the content")
	}
	return err
}

// checkPromotion refuses a promotion that would reveal secrets of the canary to a caller who may not read them. That
// happens if the configuration's type has changed to one in which they aren't found.
func (o Configs) checkPromotion(ctx context.Context, c Caller, it *config.Item, g *config.Gray) error {
	before := o.grayContent(it, g)
	after := *before.v
	if after.gray = ""; c.reads(g.Key) || bytes.Equal(before.Masked(), Content{&after}.Masked()) {
		return o.checkLoneCanary(ctx, c, g.Key)
	}
	return hiddenFault(g.Key, "the type "+after.typ+" doesn't hide all secrets of the canary "+g.Name+"; change the type, or let a user promote it who may read the content")
}

// compare reports whether publishing a complete change would leave a content as it is. `known` is the new content as
// the caller knows it. For those who may not read the secrets, only placeholders are equal to them: anything else
// would confirm a guess. `unsure` says that nothing but secrets can differ.
func (o Configs) compare(c Caller, now Content, ch *Change, known []byte) (same, unsure bool) {
	if c.reads(ch.Key) || !now.HasSecrets() {
		return bytes.Equal(now.v.text, ch.Content), false
	}
	if bytes.Equal(known, now.Masked()) && bytes.Equal(now.v.text, ch.Content) && mask.Has(known) {
		return true, false
	}
	next := *now.v
	next.text, next.md5 = ch.Content, ""
	return false, bytes.Equal(now.Masked(), Content{&next}.Masked())
}
