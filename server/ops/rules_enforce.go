package ops

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/check"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/aescipher"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// Rules are enforced on the real content, but explained with the content as the caller knows it. So no text, position
// or number of findings depends on a secret.

// quotes reports whether messages for the caller may depend on the secrets of a configuration. In the console they never
// do, because revealing a secret is a separate, audited step.
func (c Caller) quotes(k config.Key) bool { return c.from.Session == "" && c.reads(k) }

// contentOf returns a publish as the rules see it, with the attributes that it keeps.
func (o Rules) contentOf(r *config.PublishRequest) *schema.Content {
	a := r.Attributes
	keep := r.Keep & config.AllFields
	if r.Gray != nil { // a canary has its own data key, and the configuration's other attributes
		a = config.Attributes{EncryptedDataKey: r.EncryptedDataKey}
		keep = config.AllFields &^ config.FieldDataKey
	}
	if e := Configs(o).formal(r.Key); e != nil {
		a.Copy(keep, &e.Attributes)
	}
	return &schema.Content{Key: r.Key, Type: a.Type, Text: r.Content, Schema: a.Get(config.FieldSchema), DataKey: a.EncryptedDataKey}
}

// shown returns a content as the caller knows it: with the given text, and with what the caller sees of its base.
func (o Rules) shown(c Caller, whole *schema.Content, text []byte, together peers) *schema.Content {
	out := *whole
	out.Text = text
	k, inherits := stages.BaseOf(whole.Key)
	if !inherits || c.quotes(k) {
		return &out
	}
	base := Configs(o).current(k, "")
	if ch := together(k); ch != nil && ch.Remove {
		base = Content{}
	} else if ch != nil {
		base = Configs(o).proposed(&ch.PublishRequest)
	}
	out.Base = &schema.Content{Key: k}
	if base.IsSecret() || !c.May(auth.View, auth.OfConfig(k)) {
		out.Partial = true
	} else if base.v != nil {
		out.Base.Type = base.v.typ
		out.Base.Text = base.Masked()
	}
	return &out
}

// changedBase returns the file that a profile inherits from if both change together, and otherwise nil.
func (o Rules) changedBase(profile config.Key, together peers) *schema.Content {
	k, inherits := stages.BaseOf(profile)
	if !inherits {
		return nil
	}
	ch := together(k)
	if ch == nil {
		return nil
	}
	if ch.Remove {
		return &schema.Content{Key: k}
	}
	return o.contentOf(&ch.PublishRequest)
}

// refuse returns a fault if a content breaks an enforced rule. `known` is its text as the caller knows it.
func (o Rules) refuse(ctx context.Context, c Caller, content *schema.Content, known []byte, together peers) error {
	content.Base = o.changedBase(content.Key, together)
	if c.quotes(content.Key) {
		known = nil
	} else if known == nil {
		known = []byte(mask.Placeholder)
	}
	whole := *content
	if whole.DataKey != "" && aescipher.Applies(whole.Key.DataID) {
		if text, ok := aescipher.Decrypt(whole.DataKey, whole.Text); ok {
			whole.Text, whole.DataKey = text, ""
		}
	}
	if known == nil {
		return o.d.Rules.Refuse(ctx, &whole, o.shown(c, &whole, whole.Text, together))
	}
	// Otherwise a list of unique items would confirm a guess that is added next to a placeholder.
	whole.Repeats = !c.reads(whole.Key) && !bytes.Equal(known, content.Text)
	return o.d.Rules.Refuse(ctx, &whole, o.shown(c, content, known, together))
}

// keepSchema keeps the attribute schema while an enforced rule uses it, unless a change has its own. A deleted
// configuration counts like an existing one.
func (o Configs) keepSchema(ctx context.Context, ch *candidate) (err error) {
	if ch.Gray != nil || ch.Remove || o.d.Rules == nil {
		return nil
	}
	if !slices.ContainsFunc(o.d.Rules.Rules(ch.Key), func(r *schema.Rule) bool { return r.OwnSchema && r.Enforced }) {
		return nil
	}
	var before config.Attributes
	if e := o.formal(ch.Key); e != nil {
		before = e.Attributes
	} else if before, err = o.d.Configs.Secrets.LastAttributes(ctx, ch.Key); err != nil {
		return err
	}
	old := before.Get(config.FieldSchema)
	if ch.Schema != nil && ch.Keep&config.FieldSchema == 0 {
		if *ch.Schema != old {
			ch.oldSchema = &old
		}
	} else if o.d.Rules.IsSchema(old) {
		ch.Give(config.FieldSchema, old)
	}
	return nil
}

// checkRules returns a fault if a complete change breaks an enforced rule, or changes one without permission.
func (o Configs) checkRules(ctx context.Context, c Caller, ch *candidate, together peers) error {
	if o.d.Rules == nil || len(o.d.Rules.Rules(ch.Key)) == 0 {
		return nil
	}
	if ch.kind == kindPromoteCanary {
		return o.enforceRules(ctx, c, &ch.PublishRequest, together)
	}
	content := Rules(o).contentOf(&ch.PublishRequest)
	content.Parsed = ch.Parsed
	known := ch.known
	if ch.From.v != nil {
		known = ch.From.Masked()
	}
	if err := o.allowSchema(c, ch); err != nil {
		return err
	}
	if old := ch.oldSchema; old != nil && !o.d.Rules.IsSchema(content.Schema) { // the publish that removes a schema must still follow it
		content.Schema = *old
	}
	return Rules(o).refuse(ctx, c, content, known, together)
}

// allowSchema returns a fault unless the caller may change the attribute schema as keepSchema has found.
func (o Configs) allowSchema(c Caller, ch *candidate) error {
	if ch.oldSchema == nil {
		return nil
	}
	had := o.d.Rules.IsSchema(*ch.oldSchema)
	if !had && !o.d.Rules.IsSchema(ch.Get(config.FieldSchema)) {
		return nil
	}
	if err := mayJudge(c.denial, ch.Key); err != nil {
		return err
	}
	if had && !c.IsAdmin() && Namespaces(o).isProtected(ch.Key.Namespace, func(string) bool { return true }) {
		return protectedFault("the attribute schema of " + ch.Key.DataID)
	}
	return nil
}

// enforceRules is like checkRules for a stored content, of which the caller knows only the masked text.
func (o Configs) enforceRules(ctx context.Context, c Caller, r *config.PublishRequest, together peers) error {
	if o.d.Rules == nil || len(o.d.Rules.Rules(r.Key)) == 0 {
		return nil
	}
	of, err := o.pending(ctx, r)
	if err != nil {
		return err
	}
	return Rules(o).refuse(ctx, c, Rules(o).contentOf(r), of.Masked(), together)
}

// recheckRules applies the current rules to a change of a request or rollout, which may be older than they are. Its fault
// is stored for all to see, so it explains no more than they may know.
func (o Configs) recheckRules(ctx context.Context, by *authority, ch *candidate, together peers) error {
	if ch.oldSchema != nil { // only requests change attributes
		author, _ := Requests(o).author(by.request) // has no permissions if the request has lapsed
		if err := o.allowSchema(author, ch); err != nil {
			return err
		}
	}
	err := o.enforceRules(ctx, Caller{}, &ch.PublishRequest, together)
	if by.mode == modeRollout && permanent(err) != nil {
		return fault.New(fault.Invalid, "the canary breaks a validation rule") // those who may only write see this, too
	}
	return err
}

// permanent returns the fault in err if a retry can't help, and otherwise nil.
func permanent(err error) *fault.Error {
	if f, ok := errors.AsType[*fault.Error](err); ok && !isTemporary(f) {
		return f
	}
	return nil
}

// edits reports whether the caller may view or change a configuration.
func (c Caller) edits(k config.Key) bool {
	return c.May(auth.View, auth.OfConfig(k)) || c.May(auth.Write, auth.OfConfig(k))
}

// Check returns the rule violations in a typed content. `own` replaces the attribute schema unless it is "".
// Placeholders satisfy every condition, unless the caller may read their secrets and isn't in the console.
func (o Rules) Check(ctx context.Context, c Caller, k config.Key, typ, own string, text []byte) ([]schema.Finding, error) {
	if !c.edits(k) {
		if err := c.allow(auth.Read, auth.OfConfig(k)); err != nil {
			return nil, err
		}
		return nil, errLogin
	}
	ch := Change{PublishRequest: config.PublishRequest{Key: k, Content: text, Keep: config.AllFields}}
	ch.Give(config.FieldType, typ)
	if c.quotes(k) && mask.Has(text) {
		filled := ch
		if _, err := Configs(o).fillSecrets(ctx, c, &filled); err == nil {
			text = filled.Content
		} else if fault.CodeOf(err) != mask.CodeHidden {
			return nil, err
		}
	}
	content := o.contentOf(&ch.PublishRequest)
	content.Schema = cmp.Or(own, content.Schema)
	return o.d.Rules.Find(ctx, o.shown(c, content, text, noPeers))
}

// Apply reports whether any rule applies to a configuration that the caller may view or change.
func (o Rules) Apply(c Caller, k config.Key) bool { return c.edits(k) && len(o.d.Rules.Rules(k)) > 0 }

// SchemaOf returns the attribute schema of a configuration that the caller may view or change, otherwise "".
func (o Rules) SchemaOf(c Caller, k config.Key) string {
	if e := Configs(o).formal(k); e != nil && c.edits(k) {
		return e.Get(config.FieldSchema)
	}
	return ""
}

// Complete returns suggestions for the end of a typed text; see schema.Service.Complete.
func (o Rules) Complete(ctx context.Context, c Caller, k config.Key, t format.Type, text string) (options []check.Option, typed string) {
	if !c.edits(k) {
		return nil, ""
	}
	return o.d.Rules.Complete(ctx, k, o.SchemaOf(c, k), t, text)
}

// Describe describes a key in a typed text; see schema.Service.Describe.
func (o Rules) Describe(ctx context.Context, c Caller, k config.Key, t format.Type, text string, offset int) (path string, a check.About, ok bool) {
	if !c.edits(k) {
		return "", a, false
	}
	return o.d.Rules.Describe(ctx, k, o.SchemaOf(c, k), t, text, offset)
}
