package ops

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// SingleValue is the value of one key in a configuration.
type SingleValue struct {
	format.Scalar
	// Hidden means that the value is or contains a placeholder for a secret.
	Hidden   bool
	Revision uint64
}

// Value returns the value of a key in the published content, with secrets as Text gives them.
func (o Configs) Value(ctx context.Context, c Caller, k config.Key, key format.Key) (SingleValue, error) {
	if err := c.allow(auth.View, auth.OfConfig(k)); err != nil {
		return SingleValue{}, err
	}
	if o.current(k, "").Size() > cheapToParse {
		leave, err := o.d.keyQueues.enter(ctx, k)
		if err != nil {
			return SingleValue{}, err
		}
		defer leave()
	}
	now, outline, err := o.outline(c, k, nil)
	if err != nil {
		return SingleValue{}, err
	}
	value, err := outline.Get(key)
	if err != nil {
		return SingleValue{}, keyFault(k, err)
	}
	if value.Warning != "" {
		c.warn("%s: %s", k.DataID, value.Warning)
	}
	masked := !bytes.Equal(outline.Content(), now.clear())
	if !masked {
		c.revealPart(now, strconv.Itoa(key.Document)+" "+key.Path, func(hidden []byte) bool {
			outline, err := format.NewOutline(now.keyType(), hidden)
			if err != nil {
				return true
			}
			shown, err := outline.Get(key)
			return err != nil || shown.Text != value.Text
		})
	}
	return SingleValue{Scalar: value, Hidden: masked && mask.Has([]byte(value.Text)), Revision: now.Revision()}, nil
}

// outline parses the published content as the caller sees it, so that no result depends on a secret that they may not read.
func (o Configs) outline(c Caller, k config.Key, parsed *format.Contents) (Content, *format.Outline, error) {
	e := o.formal(k)
	if e == nil {
		return Content{}, nil, cmp.Or(o.d.doubt(), error(config.NotFound(k)))
	}
	if e.Opaque() {
		return Content{}, nil, fault.New(fault.Invalid, "%s was encrypted by a client, so the server can't read its keys", k)
	}
	now := o.formalContent(e).Using(parsed)
	text := c.workingText(now)
	if now.IsSecret() && IsPlaceholder(text) {
		return Content{}, nil, fault.New(fault.Denied, "%s has the tag %s, so its keys need an API login with the permission r", k, config.TagSecret)
	}
	outline, err := parsed.Of(format.TypeOf(e.Type, k.DataID, text), text).NewOutline()
	if err != nil {
		return Content{}, nil, keyFault(k, err)
	}
	return now, outline, nil
}

func keyFault(k config.Key, err error) error {
	return fault.Wrap(fault.KindOf(err), err, "%s: %s", k.DataID, fault.TextOf(err)).WithCode(fault.CodeOf(err))
}

// KeyChange sets and removes keys in the published content of a configuration, in order, as one change.
type KeyChange struct {
	Key     config.Key
	Edits   []format.Edit
	Comment string
	// IfMatch and IfRevision are as in Change. Without them, the edits apply to the latest version.
	IfMatch    string
	IfRevision uint64
	Rollout    *rollout.Plan
	// Request opens a request for approval instead of publishing.
	Request bool
}

// KeyResult is the result of a KeyChange. Unless Written is set, Result describes the published version.
type KeyResult struct {
	Result
	Written bool
	Edits   []format.Edited
	// Request is the number of the request, 0 for none.
	Request uint64
	// Existing is as in Opened.
	Existing review.Status

	before, after Content // the old and the new content; both are zero if the edit changes nothing
}

const (
	// maxKeyEdits and maxKeyWork limit one change, which in the worst case parses the content once for each edit. The work is in bytes.
	maxKeyEdits = 1000
	maxKeyWork  = 64 << 20
	// cheapToParse is the size up to which reads don't wait for each other. Parsing can take 300 times as much memory.
	cheapToParse = 32 << 10
)

// EditKeys makes all edits or none, through Write or Requests.Open. If another change comes first, it repeats them on that
// version. It needs the permissions to view and to write, and writes nothing if the content would stay the same.
func (o Configs) EditKeys(ctx context.Context, c Caller, kc KeyChange) (KeyResult, error) {
	if err := o.AllowEdit(c, kc.Key); err != nil {
		return KeyResult{}, err
	}
	r, err := o.editKeysInTurn(ctx, c, kc)
	if err == nil && r.after.v != nil {
		o.warnOfOverlaps(ctx, c, kc.Key, r.before, r.after)
	}
	return r, err
}

func (o Configs) editKeysInTurn(ctx context.Context, c Caller, kc KeyChange) (KeyResult, error) {
	leave, err := o.d.keyQueues.enter(ctx, kc.Key)
	if err != nil {
		return KeyResult{}, err
	}
	defer leave()
	attempts := maxPlans
	if kc.IfRevision != 0 || kc.IfMatch != "" {
		attempts = 1
	}
	var r KeyResult
	err = o.d.replan(ctx, config.CodeCAS, attempts, func() (err error) {
		r, err = o.editKeysOnce(ctx, c, &kc)
		return err
	})
	return r, err
}

func (o Configs) editKeysOnce(ctx context.Context, c Caller, kc *KeyChange) (KeyResult, error) {
	parsed := new(format.Contents)
	now, outline, err := o.outline(c, kc.Key, parsed)
	if err != nil {
		return KeyResult{}, err
	}
	conditions := Change{IfMatch: kc.IfMatch, PublishRequest: config.PublishRequest{Key: kc.Key, IfRevision: kc.IfRevision}}
	if err := o.checkConditions(c, &conditions); err != nil {
		return KeyResult{}, err
	}
	before := outline.Content()
	r := KeyResult{Result: Result{Revision: now.Revision(), MD5: c.md5Of(now), Existed: true}}
	r.Edits, err = o.applyEdits(outline, withHiddenQuotes(c, now, outline, kc.Edits))
	if err != nil {
		return KeyResult{}, keyFault(kc.Key, err)
	}
	inCanaries, err := o.compareWithCanaries(c, kc, outline, r.Edits)
	if err != nil {
		return KeyResult{}, err
	}
	after := outline.Content()
	if !bytes.Equal(before, after) {
		if uncoversSecret(now, kc.Edits) {
			return KeyResult{}, hiddenFault(kc.Key, "this change would make a hidden value visible; change or remove that value with it")
		}
		if err := o.submitKeys(ctx, c, kc, now.withText(now.pinned(after)), &r); err != nil {
			return KeyResult{}, err
		}
		r.before, r.after = now.withText(before), now.withText(after)
	}
	for _, edited := range r.Edits {
		if edited.Warning != "" {
			c.warn("%s: %s", kc.Key.DataID, edited.Warning)
		}
	}
	for _, warning := range inCanaries {
		c.warn("%s: %s", kc.Key.DataID, warning)
	}
	return r, nil
}

func (o Configs) applyEdits(outline *format.Outline, edits []format.Edit) ([]format.Edited, error) {
	size := len(outline.Content())
	for _, e := range edits {
		if err := o.CheckSize(len(e.Value)); err != nil {
			return nil, err
		}
		size += len(e.Path) + len(e.Value)
	}
	most := max(1, min(maxKeyEdits, maxKeyWork/(size+1)))
	if len(edits) == 0 || len(edits) > most {
		return nil, fault.New(fault.Invalid, "the change has %d keys, must have 1 to %d for a content of this size", len(edits), most)
	}
	return outline.ApplyAll(edits)
}

// withHiddenQuotes returns edits that keep the quotes of the secrets that they replace in a masked outline. In YAML, a placeholder
// stands for the quotes, too. They tell something about the secret, so only callers who may read it keep them.
func withHiddenQuotes(c Caller, now Content, masked *format.Outline, edits []format.Edit) []format.Edit {
	if now.keyType() != format.YAML || !c.reads(now.v.key) || !mask.Has(masked.Content()) {
		return edits
	}
	edits = slices.Clone(edits)
	unmasked := sync.OnceValues(func() (*format.Outline, error) { return now.v.parsed.Of(format.YAML, now.clear()).NewOutline() })
	for i, edit := range edits {
		if shown, _ := masked.Get(edit.Key); edit.Remove || !mask.Has([]byte(shown.Text)) {
			continue
		}
		if outline, err := unmasked(); err == nil {
			secret, _ := outline.Get(edit.Key) // without a value, there are no quotes to keep
			edits[i].Quote = secret.Quote
		}
	}
	return edits
}

// uncoversSecret reports whether edits take away what hides another value, such as its name or an alias. Even a caller who
// may read that value hasn't looked at it.
func uncoversSecret(now Content, edits []format.Edit) bool {
	if now.IsSecret() {
		return false
	}
	edits = slices.DeleteFunc(slices.Clone(edits), func(e format.Edit) bool { return mask.Has([]byte(e.Value)) }) // Write judges these
	return now.v.secrets.Rules().Uncovers(now.version(), func(masked []byte) []byte {
		outline, err := now.v.parsed.Of(now.keyType(), masked).NewOutline()
		if err != nil {
			return nil // only the search by lines hides more than a value, and that depends on no other key
		}
		if _, err := outline.ApplyAll(edits); err != nil {
			for _, e := range edits {
				_, _ = outline.Apply(e) // an edit fails only within a hidden part
			}
		}
		return outline.Content()
	})
}

// submitKeys publishes or requests the edited content of the version in r, and completes r.
func (o Configs) submitKeys(ctx context.Context, c Caller, kc *KeyChange, edited Content, r *KeyResult) (err error) {
	ch := Change{Rollout: kc.Rollout, Parsed: edited.v.parsed, PublishRequest: config.PublishRequest{
		Key: kc.Key, Content: edited.v.text, IfRevision: r.Revision, Keep: config.AllFields &^ config.FieldDataKey,
	}}
	ch.RevisionIsBase = kc.IfRevision == 0 && kc.IfMatch == ""
	ch.Conditional = !ch.RevisionIsBase
	if !kc.Request {
		ch.Note.Comment = kc.Comment
		r.Written = true
		r.Result, err = o.Write(ctx, c, ch)
		return err
	}
	opened, err := Requests(o).Open(ctx, c, NewRequest{Namespace: kc.Key.Namespace, Title: kc.Comment, Changes: []Change{ch}})
	if err != nil {
		return err
	}
	r.Request = opened.ID
	r.Existing = opened.Existing
	return nil
}

// compareWithCanaries finds the keys that already have their value, but not in a canary. No merge brings it there, so setting the
// old value only seems to take the canary back. That is refused if a rollout is about to give all clients the other value.
// Otherwise the key stays as it was set, and the result is a warning.
func (o Configs) compareWithCanaries(
	c Caller, kc *KeyChange, published *format.Outline, edited []format.Edited,
) (warnings []string, _ error) {
	isUnchanged := func(e format.Edited) bool { return e.Effect == format.Unchanged }
	it := o.d.Configs.Item(kc.Key)
	if it == nil || !slices.ContainsFunc(edited, isUnchanged) {
		return nil, nil
	}
	for _, g := range it.Grays {
		name := "the canary " + g.Name
		isRollout := Rollouts(o).active(kc.Key, g.Name) != nil
		if isRollout {
			name = "a rollout"
		}
		content := o.grayContent(it, g)
		outline, err := format.NewOutline(content.keyType(), c.workingText(content))
		if err != nil {
			warnings = append(warnings, name+" can't be parsed, so its clients may have other values")
			continue
		}
		for i, e := range kc.Edits {
			if !isUnchanged(edited[i]) || haveSameValue(published, outline, e.Key) {
				continue
			}
			if isRollout && Rollouts(o).newer(it, g) == 0 {
				const refusal = "%s already has this value in %s, but a rollout is replacing it; to keep the value, run %s"
				stop := advice.New("rollout", "rollback", kc.Key.String())
				return nil, fault.New(fault.Conflict, refusal, e.Path, kc.Key, stop).WithCode(CodeOtherCanary)
			}
			warnings = append(warnings, e.Path+" is unchanged, but the clients of "+name+" keep another value until you stop it")
		}
	}
	return warnings, nil
}

// haveSameValue reports whether two contents give a key the same value, or both lack it. All hidden values count as the same.
func haveSameValue(a, b *format.Outline, key format.Key) bool {
	x, errA := a.Get(key)
	y, errB := b.Get(key)
	return (errA == nil) == (errB == nil) && bytes.Equal(mask.Plain([]byte(x.Text)), mask.Plain([]byte(y.Text)))
}

// keyQueues lets the edits of one configuration take turns on this node, so that they don't overtake each other.
type keyQueues [32]queue

func newKeyQueues() (q keyQueues) {
	for i := range q {
		q[i] = newQueue()
	}
	return q
}

func (q *keyQueues) enter(ctx context.Context, k config.Key) (leave func(), _ error) {
	name := k.String()
	return q[xxhash.Sum64String(name)%uint64(len(q))].enter(ctx, "other changes of "+name)
}
