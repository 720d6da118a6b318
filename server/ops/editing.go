package ops

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// The operations in this file take the state of an editor as a Change, whose IfRevision is the version that the user
// started from.

// HasPlaceholders reports whether a text has placeholders for secrets.
func HasPlaceholders(text []byte) bool { return mask.Has(text) }

// IsPlaceholder reports whether a text only stands for a content that is secret as a whole.
func IsPlaceholder(text []byte) bool { return string(bytes.TrimSpace(text)) == mask.Placeholder }

// UnixLines converts line endings to LF, as browsers do in forms. crlf reports whether every line ended with CRLF.
func UnixLines(content []byte) (lf []byte, crlf bool) {
	if bytes.IndexByte(content, '\r') < 0 {
		return content, false
	}
	lf = bytes.ReplaceAll(content, []byte("\r\n"), []byte("\n"))
	crlf = len(content)-len(lf) == bytes.Count(lf, []byte("\n"))
	return bytes.ReplaceAll(lf, []byte("\r"), []byte("\n")), crlf && bytes.IndexByte(lf, '\r') < 0
}

// AsContent returns a text that a user typed for k, so that it can be shown with its secrets hidden.
func (o Configs) AsContent(k config.Key, typ string, text []byte) Content {
	secrets := &o.d.Configs.Secrets
	return Content{&stored{secrets: secrets, key: k, typ: typ, text: text, whole: secrets.IsSecret(k)}}
}

// AllowEdit returns a Denied fault unless the caller may view and change a configuration.
func (o Configs) AllowEdit(c Caller, k config.Key) error {
	if err := c.allow(auth.View, auth.OfConfig(k)); err != nil {
		return err
	}
	return c.allow(auth.Write, auth.OfConfig(k))
}

// Filled returns the content of a change with its placeholders replaced, or the fault that publishing it would cause.
func (o Configs) Filled(ctx context.Context, c Caller, ch Change) (Content, error) {
	if err := c.denial(auth.View, auth.OfConfig(ch.Key)); err != nil {
		return Content{}, err
	}
	if _, err := o.fillSecrets(ctx, c, &ch); err != nil {
		return Content{}, err
	}
	return o.AsContent(ch.Key, ch.Type, ch.Content).Using(ch.Parsed), nil
}

// PartlyFilled is like Filled, but leaves the placeholders in the text that can't be replaced.
func (o Configs) PartlyFilled(ctx context.Context, c Caller, ch Change) (Content, error) {
	filled, err := o.Filled(ctx, c, ch)
	if fault.CodeOf(err) != mask.CodeHidden {
		return filled, err
	}
	base := cmp.Or(o.current(ch.Key, ch.gray()), o.current(ch.Key, ""))
	text, _, err := o.d.Configs.Secrets.Rules().ResolvePartly(o.editOf(ctx, c, &ch, base))
	return o.AsContent(ch.Key, ch.Type, text), err
}

// RefusedPlaceholders returns the placeholders in an editor's text that stand for no secret of the version that the user started from.
// It returns none if that version is no longer available, or if the caller may not edit the configuration.
func (o Configs) RefusedPlaceholders(ctx context.Context, c Caller, ch Change) ([]mask.Refusal, error) {
	mayEdit := c.views(ch.Key) && c.May(auth.Write, auth.OfConfig(ch.Key))
	if !mayEdit || !mask.Suspect(ch.Content) {
		return nil, nil
	}
	base, isKnown, err := o.startedFrom(ctx, c, &ch)
	isWhole := base.IsSecret() && IsPlaceholder(ch.Content) || ch.Edits != nil && IsRequestedWhole(ch.Content)
	if !isKnown || isWhole {
		return nil, err
	}
	_, refusals, err := o.d.Configs.Secrets.Rules().ResolvePartly(o.editOf(ctx, c, &ch, base))
	return refusals, err
}

// startedFrom returns the version that the user started from. If that is no longer available, it returns the current one and false.
func (o Configs) startedFrom(ctx context.Context, c Caller, ch *Change) (_ Content, isKnown bool, _ error) {
	now := cmp.Or(o.current(ch.Key, ch.gray()), o.current(ch.Key, ""))
	if ch.IfRevision == 0 || ch.IfRevision == now.Revision() {
		return now, true, nil
	}
	past, err := o.Version(ctx, c, ch.Key, ch.gray(), ch.IfRevision)
	if err != nil || past == nil || past.After == nil {
		return now, false, err
	}
	return past.After.Content, true, nil
}

// Tagged returns a text for an editor, with tags that show later where each placeholder went; see mask.Rules.Tag.
func (o Configs) Tagged(ctx context.Context, c Caller, ch Change) []byte {
	if !mask.Has(ch.Content) || !c.views(ch.Key) {
		return ch.Content
	}
	base, _, _ := o.startedFrom(ctx, c, &ch) // a tag names a key, so the current version will do
	return o.d.Configs.Secrets.Rules().Tag(o.editOf(ctx, c, &ch, base))
}

// Untagged returns the text from an editor in the form that can be stored as a draft, merged and published.
func (o Configs) Untagged(ctx context.Context, c Caller, ch Change) []byte {
	if !mask.HasTags(ch.Content) || !c.views(ch.Key) {
		return ch.Content
	}
	base, _, _ := o.startedFrom(ctx, c, &ch) // as in Tagged
	return o.d.Configs.Secrets.Rules().Untag(o.editOf(ctx, c, &ch, base))
}

// editAgainst returns a text as an edit of this version, whose placeholders may name no other version.
func (c Content) editAgainst(text []byte) mask.Edit {
	return mask.Edit{Version: c.withText(text).version(), Now: c.version(), Past: mask.OnlyFrom(c.version())}
}

// pinned returns the result of setting keys in this version. Its secrets stay with their keys, whichever values the other keys got.
func (c Content) pinned(text []byte) []byte {
	return c.v.secrets.Rules().Pin(c.editAgainst(text))
}

// Concealed returns an editor's text with placeholders for the secrets that are as in the version that the user started
// from, or as in the current one. For callers who may not read secrets it changes nothing, which would confirm a guess.
func (o Configs) Concealed(ctx context.Context, c Caller, ch Change) []byte {
	if !c.reads(ch.Key) {
		return ch.Content
	}
	versions := []Content{o.current(ch.Key, ch.gray())}
	if now := versions[0].v; ch.IfRevision != 0 && (now == nil || now.revision != ch.IfRevision) {
		// If the history can't be read, the old secrets stay like typed ones, and the merge reports them as conflicts.
		if base, err := o.Version(ctx, c, ch.Key, ch.gray(), ch.IfRevision); err == nil && base != nil && base.After != nil {
			versions = slices.Insert(versions, 0, base.After.Content)
		}
	}
	for _, of := range versions {
		if of.v != nil {
			ch.Content = hideAsIn(of.Using(ch.Parsed), ch.Type, ch.Content)
		}
	}
	return ch.Content
}

// hideAsIn replaces the secrets of a version with its placeholders in a text with LF line endings.
func hideAsIn(of Content, typ string, text []byte) []byte {
	if of.IsSecret() {
		if was, _ := UnixLines(of.v.text); bytes.Equal(text, was) {
			return []byte(mask.Placeholder)
		}
		return text
	}
	v := of.version()
	v.Text, _ = UnixLines(v.Text)
	return of.v.secrets.Rules().HideUnchanged(mask.VersionOf(of.v.key, "", 0, typ, text), v)
}

// Formatted returns an editor's text as format.Pretty does. It also fails if the new layout would change a hidden
// value, such as an indented block.
func (o Configs) Formatted(ctx context.Context, c Caller, ch Change) ([]byte, error) {
	if err := o.CheckSize(len(ch.Content)); err != nil {
		return nil, err
	}
	t := format.Type(ch.Type)
	laid, err := format.Pretty(t, ch.Content)
	if err != nil || !mask.Has(laid) {
		return laid, err
	}
	values := func(text []byte) []format.Pair {
		ch.Content = text
		filled, _ := o.Filled(ctx, c, ch) // empty after an error
		pairs, _ := format.Flatten(t, filled.clear())
		return pairs
	}
	if !slices.EqualFunc(values(ch.Content), values(laid), func(a, b format.Pair) bool { return a.Key == b.Key && a.Value == b.Value }) {
		return nil, hiddenFault(ch.Key, "formatting would change a hidden value")
	}
	return laid, nil
}

// Preview returns the two sides of the diff from a stored content to the text of a change, with all secrets hidden. For
// callers who may not read secrets, each typed one is marked as changed, whether it is or not. So is one that a renamed block
// brings to another secret's key.
func (o Configs) Preview(c Caller, from Content, ch Change) (before, after []byte, err error) {
	if ch.Load != nil {
		ch.Content, err = ch.Load()
		if err != nil {
			return nil, nil, err
		}
	}
	parsed := ch.ParsedForStep()
	from = from.Using(parsed)
	if v := from.v; v != nil && !v.whole && mask.Has(ch.Content) {
		ch.Content = v.secrets.Rules().MarkReplaced(from.editAgainst(ch.Content))
	}
	if v := from.v; v != nil && (!c.reads(v.key) || mask.Has(ch.Content)) {
		masked := *v
		masked.text = from.Masked()
		masked.md5 = ""
		from = Content{&masked}
	}
	to := o.AsContent(ch.Key, ch.Type, ch.Content).Using(parsed)
	to.v.whole = to.v.whole || ch.IsSecret()
	before, after = Lens{}.Pair(from, to)
	return before, after, nil
}

// CheckChange returns the syntax problems of a content that would replace e, which is nil for a new file.
func (e *Config) CheckChange(parsed *format.Contents, typ, dataID string, content []byte) []format.Problem {
	var published []byte
	if e != nil && format.TypeOf(typ, dataID, content) == format.JSON {
		published = e.Content.Masked()
	}
	if IsPlaceholder(published) { // the result must not depend on a content that is secret as a whole
		return format.CheckConfig(typ, dataID, content)
	}
	return parsed.CheckChange(typ, dataID, published, content)
}
