package ops

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
)

// SkipReason says why an action doesn't change a selected match.
type SkipReason int

// The reasons to skip a match.
const (
	// SkipNoKey is for a line that isn't a key with a single value, and for the keys of XML, which can't be edited.
	SkipNoKey SkipReason = iota
	SkipCanary
	// SkipSame means that the match already has the value or the text.
	SkipSame
	// SkipNoText means that the text to replace isn't written in the match.
	SkipNoText
)

// MatchEdit is what an action would do to the selected matches of one configuration.
type MatchEdit struct {
	// Change is tied to the version that has the matches. It has only its key if Changed is 0.
	Change Change
	// Changed is the number of matches that change, and Skipped has the others.
	Changed int
	Skipped []SkippedMatch
	// Affected has the paths of all keys whose value changes, selected or not. It is nil unless the content has YAML aliases, which
	// follow their anchors.
	Affected map[string]bool
}

// SkippedMatch is a selected match that an action doesn't change.
type SkippedMatch struct {
	search.Hit
	Reason SkipReason
}

func (e *MatchEdit) skip(h search.Hit, reason SkipReason) {
	e.Skipped = append(e.Skipped, SkippedMatch{h, reason})
}

// startEdit skips the matches in canaries, and returns the others.
func (o Configs) startEdit(c Caller, s Selected) (e MatchEdit, published []search.Hit, _ error) {
	e.Change.Key = s.Key
	if err := o.AllowEdit(c, s.Key); err != nil {
		return e, nil, err
	}
	if s.IsStale {
		return e, nil, changedSinceSearch(s.Key)
	}
	for _, h := range s.Hits {
		if h.Gray != "" {
			e.skip(h, SkipCanary)
		} else {
			published = append(published, h)
		}
	}
	return e, published, nil
}

func changedSinceSearch(k config.Key) error {
	return fault.New(fault.Conflict, "%s has changed since the search; search again to see its matches", k.DataID)
}

// setContent completes the change of an edit that gives a version another text.
func (e *MatchEdit) setContent(now Content, text []byte) {
	ch := &e.Change
	ch.Content, ch.Type, ch.IfRevision = text, now.v.typ, now.Revision()
	ch.Keep = config.AllFields &^ config.FieldDataKey
	if now.keyType() == format.YAML && mask.MayHaveAliases(text) {
		e.followAliases(now.Masked(), text)
	}
}

// followAliases sets Affected, and counts the skipped matches as changed whose value changes with that of an anchor.
func (e *MatchEdit) followAliases(before, after []byte) {
	was, _ := format.Flatten(format.YAML, mask.Plain(before)) // a content with errors has no values that could follow
	now, _ := format.Flatten(format.YAML, mask.Plain(after))
	values := make(map[string]string, len(was))
	for _, p := range was {
		values[p.Key] = p.Value
	}
	e.Affected = make(map[string]bool)
	for _, p := range now {
		if old, existed := values[p.Key]; existed && old != p.Value {
			e.Affected[p.Key] = true
		}
	}
	skipped := len(e.Skipped)
	e.Skipped = slices.DeleteFunc(e.Skipped, func(m SkippedMatch) bool { return m.IsKey && m.Gray == "" && e.Affected[m.Path] })
	e.Changed += skipped - len(e.Skipped)
}

// SetMatches returns the edit that gives the selected keys a value, without making it.
func (o Configs) SetMatches(ctx context.Context, c Caller, s Selected, value string) (MatchEdit, error) {
	return o.editMatchedKeys(ctx, c, s, format.Edit{Value: value})
}

// RemoveMatches returns the edit that removes the selected keys, without making it.
func (o Configs) RemoveMatches(ctx context.Context, c Caller, s Selected) (MatchEdit, error) {
	return o.editMatchedKeys(ctx, c, s, format.Edit{Remove: true})
}

func (o Configs) editMatchedKeys(ctx context.Context, c Caller, s Selected, edit format.Edit) (MatchEdit, error) {
	e, published, err := o.startEdit(c, s)
	if err != nil {
		return e, err
	}
	stored := o.current(s.Key, "")
	var hits []search.Hit
	for _, h := range published {
		if h.IsKey && (stored.v == nil || stored.keyType().HasTree()) {
			hits = append(hits, h)
		} else {
			e.skip(h, SkipNoKey)
		}
	}
	if len(hits) == 0 {
		return e, nil
	}
	leave, err := o.d.keyQueues.enter(ctx, s.Key)
	if err != nil {
		return e, err
	}
	defer leave()
	now, outline, err := o.outline(c, s.Key, new(format.Contents))
	if err != nil {
		return e, err
	}
	if now.Revision() != s.Revision {
		return e, changedSinceSearch(s.Key)
	}
	if edit.Remove {
		slices.Reverse(hits) // removing an item of a list renumbers those after it
	}
	if !edit.Remove && mask.MayHaveAliases(outline.Content()) {
		hits = aliasesLast(outline, hits)
	}
	edits := make([]format.Edit, len(hits))
	for i, h := range hits {
		edits[i] = edit
		if edits[i].Key, err = outline.KeyAt(h.Path, h.Line); err != nil {
			return e, keyFault(s.Key, err)
		}
	}
	done, err := o.applyEdits(outline, withHiddenQuotes(c, now, outline, edits))
	if err != nil {
		return e, keyFault(s.Key, err)
	}
	for i, h := range hits {
		if done[i].Effect == format.Unchanged {
			e.skip(h, SkipSame)
		} else {
			e.Changed++
		}
	}
	if e.Changed == 0 {
		return e, nil
	}
	if uncoversSecret(now, edits) {
		return e, hiddenFault(s.Key, "this change would make a hidden value visible; change or remove that value with it")
	}
	e.setContent(now, now.pinned(outline.Content()))
	return e, nil
}

// aliasesLast orders matches so that an anchor is set before its aliases, which then have the value already, and stay aliases.
func aliasesLast(outline *format.Outline, hits []search.Hit) []search.Hit {
	var own, aliases []search.Hit
	for _, h := range hits {
		key, _ := outline.KeyAt(h.Path, h.Line) // the edit reports a key that can't be found
		if value, _ := outline.Get(key); value.IsAlias {
			aliases = append(aliases, h)
		} else {
			own = append(own, h)
		}
	}
	return append(own, aliases...)
}

// ReplaceInMatches returns the edit that replaces a text in the selected matches, without making it. Like a search, it ignores case,
// and looks neither at hidden values nor at their placeholders. The texts that it parses are added to `parsed`, for the next steps.
func (o Configs) ReplaceInMatches(c Caller, s Selected, find, with string, parsed *format.Contents) (MatchEdit, error) {
	e, hits, err := o.startEdit(c, s)
	if err != nil || len(hits) == 0 {
		return e, err
	}
	stored := o.formal(s.Key)
	if stored == nil || stored.Revision != s.Revision {
		return e, changedSinceSearch(s.Key)
	}
	if stored.Opaque() {
		return e, fault.New(fault.Invalid, "%s was encrypted by a client, so only that client can change it", s.Key.DataID)
	}
	now := o.formalContent(stored).Using(parsed)
	masked := now.Masked()
	blank := mask.Blank(masked)
	slices.SortStableFunc(hits, func(a, b search.Hit) int { return cmp.Compare(a.Start, b.Start) })
	var text []byte
	copied := 0
	for _, h := range hits {
		reason, isChanged := SkipNoText, false
		from := max(h.Start, copied)
		// An occurrence belongs to the match in which it starts.
		for i := range search.Occurrences(find, blank[from:max(from, min(h.End+len(find)-1, len(blank)))]) {
			switch old := masked[from+i : from+i+len(find)]; {
			case !bytes.Equal(old, blank[from+i:from+i+len(find)]): // find has the characters that blank a placeholder
			case string(old) == with:
				reason = SkipSame
			default:
				text = append(append(text, masked[copied:from+i]...), with...)
				copied, isChanged = from+i+len(find), true
			}
			if len(text) > o.MaxContent() {
				return e, fault.New(fault.Limited, "the content would be larger than %d bytes", o.MaxContent())
			}
		}
		if isChanged {
			e.Changed++
		} else {
			e.skip(h, reason)
		}
	}
	if e.Changed == 0 {
		return e, nil
	}
	e.setContent(now, append(text, masked[copied:]...))
	return e, checkSecretsStay(now, e.Change.Content)
}

// checkSecretsStay returns a fault if a new text gives a hidden value to another key.
func checkSecretsStay(now Content, text []byte) error {
	if !now.HasSecrets() {
		return nil
	}
	_, before := Lens{}.Secrets(now)
	_, after := Lens{}.Secrets(now.withText(text))
	for _, s := range before {
		i := slices.IndexFunc(after, func(t config.Secret) bool { return t.Name == s.Name })
		if i < 0 {
			return hiddenFault(now.v.key, "the replacement would move the hidden value of "+s.Name)
		}
		after = after[i+1:]
	}
	return nil
}
