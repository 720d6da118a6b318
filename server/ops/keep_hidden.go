package ops

import (
	"context"
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// keepHidden keeps a change from revealing secrets through its tags, its schema or its type. It corrects these
// attributes or refuses the change. The warnings complete a sentence that starts with the data ID.
func (o Configs) keepHidden(ctx context.Context, c Caller, ch *Change) (warnings []string, err error) {
	if o.d.Configs.Secrets.IsSecret(ch.Key) { // another node may just have deleted it
		if err := o.d.Strong(ctx); err != nil {
			return nil, err
		}
	}
	if ch.Gray != nil {
		return nil, o.checkCanaryHidden(ctx, c, ch)
	}
	published := o.formal(ch.Key)
	before, err := o.attributesBefore(ctx, c, ch, published)
	if err != nil {
		return nil, err
	}
	ch.KeepSecret = true // also if the tag is added concurrently
	if before.IsSecret() || copiesSecret(c, ch) {
		warnings, err = keepSecretTag(c, ch, published)
		if err != nil {
			return nil, err
		}
	}
	if err := o.checkSchemaChange(c, ch, &before); err != nil {
		return nil, err
	}
	if err := o.checkAnchors(c, ch, published); err != nil {
		return nil, err
	}
	typeWarnings, err := o.keepType(c, ch)
	return slices.Concat(warnings, typeWarnings), err
}

// checkAnchors refuses a change in plaintext that removes the last YAML alias that hid a value, as it is refused with a placeholder.
// For callers who may not read the value, the refusal would confirm a guess. Stored versions and Nacos' APIs are exempt.
func (o Configs) checkAnchors(c Caller, ch *Change, published *config.Entry) error {
	if published == nil || published.IsSecret() || !mask.MayHaveAliases(published.Content) {
		return nil
	}
	if !c.reads(ch.Key) || c.usesNacosAPI() || copiesOwnVersion(ch) {
		return nil
	}
	after := mask.VersionOf(ch.Key, "", 0, published.Type, ch.Content)
	line := o.d.Configs.Secrets.Rules().Unanchored(o.formalContent(published).version(), after)
	if line == 0 {
		return nil
	}
	return hiddenFault(ch.Key, fmt.Sprintf("viewers would see the value in line %d, because no secret key refers to its anchor any more; "+
		"remove the value or, if it is no secret, its anchor", line))
}

// copiesOwnVersion reports whether a change publishes a stored version of the same configuration.
func copiesOwnVersion(ch *Change) bool { return ch.From.v != nil && ch.From.v.key == ch.Key }

// copiesSecret reports whether a change publishes a stored content that is secret as a whole. Callers who may not read
// another configuration copy only its placeholder.
func copiesSecret(c Caller, ch *Change) bool {
	if !ch.From.IsSecret() {
		return false
	}
	return copiesOwnVersion(ch) || c.reads(ch.From.v.key)
}

// attributesBefore returns the attributes that a change replaces. A deleted configuration counts like an existing one, but
// its history is read only if it can matter.
func (o Configs) attributesBefore(ctx context.Context, c Caller, ch *Change, published *config.Entry) (config.Attributes, error) {
	if published != nil {
		return published.Attributes, nil
	}
	secrets := &o.d.Configs.Secrets
	if !c.reads(ch.Key) || copiesOwnVersion(ch) || secrets.MayHaveBeenSecret(ch.Key) {
		return secrets.LastAttributes(ctx, ch.Key)
	}
	return config.Attributes{}, nil
}

// keepSecretTag gives the tag secret to the change of a secret content, unless a user who may read the content removes it
// on purpose. `published` is nil for a new or deleted configuration.
func keepSecretTag(c Caller, ch *Change, published *config.Entry) (warnings []string, err error) {
	setsTags := ch.Keep&config.FieldTags == 0
	var after config.Attributes
	if setsTags {
		after.Tags = ch.Tags
	} else if published != nil {
		after.Tags = published.Tags
	}
	if after.IsSecret() {
		return nil, nil
	}

	onPurpose := setsTags && ch.Unhide
	if onPurpose && !c.reads(ch.Key) {
		return nil, hiddenFault(ch.Key, "the tag "+config.TagSecret+" can only be removed with the permission to read the content")
	}
	if onPurpose && published != nil { // the caller can't have seen the tag of a deleted configuration
		ch.KeepSecret = false
		return []string{"no longer has the tag " + config.TagSecret + ", so viewers can see all its versions"}, nil
	}

	ch.Tags = append(slices.Clip(after.Tags), config.TagSecret)
	ch.Keep &^= config.FieldTags
	if published == nil && !copiesSecret(c, ch) {
		return []string{"keeps the tag " + config.TagSecret + ", which it had when it was deleted"}, nil
	}
	return nil, nil
}

// checkSchemaChange requires the permission to read for a change of the attribute schema while a rule uses it, because
// its findings can reveal hidden values.
func (o Configs) checkSchemaChange(c Caller, ch *Change, before *config.Attributes) error {
	given := ch.Get(config.FieldSchema)
	changes := ch.Keep&config.FieldSchema == 0 && given != "" && given != before.Get(config.FieldSchema)
	if !changes || c.reads(ch.Key) || o.d.Rules == nil {
		return nil
	}
	if slices.ContainsFunc(o.d.Rules.Rules(ch.Key), func(r *schema.Rule) bool { return r.OwnSchema }) {
		return hiddenFault(ch.Key, "the attribute schema is a validation rule, which can only be changed with the permission to read the content")
	}
	return nil
}

// keepType keeps the type of a configuration if secrets in the new content or in a canary are found only with that
// type. It refuses the change instead if the caller may not read them.
func (o Configs) keepType(c Caller, ch *Change) (warnings []string, err error) {
	it := o.d.Configs.Item(ch.Key)
	if it == nil || it.Formal == nil || it.Formal.IsSecret() {
		return nil, nil
	}
	was := config.KnownType(it.Formal.Type)
	typ := config.KnownType(ch.Type)
	if ch.Keep&config.FieldType != 0 || was == typ {
		return nil, nil
	}

	var texts [][]byte
	if ch.From.v == nil || ch.From.v.typ != typ { // otherwise, it is already shown with this type
		texts = append(texts, ch.Content)
	}
	for _, g := range it.Grays {
		texts = append(texts, g.Content)
	}
	exposed := slices.ContainsFunc(texts, func(text []byte) bool {
		before := mask.VersionOf(ch.Key, "", 0, was, text).Type
		after := mask.VersionOf(ch.Key, "", 0, typ, text).Type
		return before != after && o.d.Configs.Secrets.Rules().Exposes(before, after, text)
	})
	if !exposed {
		return nil, nil
	}
	if !c.reads(ch.Key) {
		return nil, hiddenFault(ch.Key, "the type "+typ+" doesn't hide all secrets that the type "+was+" hides; keep the type")
	}
	ch.Keep |= config.FieldType
	return []string{"keeps the type " + was + ", because the type " + typ + " doesn't hide all its secrets"}, nil
}

// checkCanaryHidden refuses a canary that must be secret if its configuration isn't, because a canary has no tags.
func (o Configs) checkCanaryHidden(ctx context.Context, c Caller, ch *Change) error {
	switch {
	case o.d.Configs.Secrets.IsSecret(ch.Key):
		return nil
	case copiesSecret(c, ch) && !c.reads(ch.Key):
		return hiddenFault(ch.Key, "this version is secret, and nothing would have the tag "+config.TagSecret+" that hides it")
	case ch.From.v != nil:
		return o.checkLoneCanary(ctx, ch.Key)
	case ch.Keep&config.FieldTags == 0 && ch.IsSecret():
		return hiddenFault(ch.Key, "a canary has no tags of its own; publish the configuration with the tag "+config.TagSecret+" first")
	}
	return nil
}

// checkLoneCanary refuses to restore or promote a canary of a deleted secret configuration, because no tag would hide
// the content.
func (o Configs) checkLoneCanary(ctx context.Context, k config.Key) error {
	if o.formal(k) != nil {
		return nil
	}
	before, err := o.d.Configs.Secrets.LastAttributes(ctx, k)
	if err == nil && before.IsSecret() {
		return hiddenFault(k, "it was deleted with the tag "+config.TagSecret+", and a canary has no tags; restore or publish the configuration first")
	}
	return err
}
