package ops

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// maxRequestBytes limits the total size of the contents in a request, which is stored by one command. A request for a
// single configuration may be larger.
const maxRequestBytes = 8 << 20

// storedItem describes a change in the stored contents of a request.
type storedItem struct {
	Size       int               `json:"size"`
	Attributes config.Attributes `json:"attributes"`
	Keep       config.Fields     `json:"keep,omitzero"`
	Gray       string            `json:"gray,omitzero"`
	Rule       *canary.Rule      `json:"rule,omitzero"`
	// GrayBase is the revision of the canary that is replaced, 0 if there is none.
	GrayBase uint64 `json:"grayBase,omitzero"`
	// CanaryBase is Change.Base if there is such a canary. A new one is based on the revision that the request replaces.
	CanaryBase uint64        `json:"canaryBase,omitzero"`
	Rollout    *rollout.Plan `json:"rollout,omitzero"`
	// BaseMD5 is the MD5 of the content that is replaced. It detects changes that other programs made in the MySQL
	// database while no server was running. Such changes leave the revision unchanged, because only a running
	// server increments it.
	BaseMD5 string `json:"baseMd5,omitzero"`
	// Typed is the result of typedSecrets for the author.
	Typed string `json:"typed,omitzero"`
	// StopCanaries is set by a rollback.
	StopCanaries bool `json:"stopCanaries,omitzero"`
	// GoesBack is set by an undo or a restore, which need no rollout.
	GoesBack bool `json:"goesBack,omitzero"`
	// Undoes is set by an undo. Unlike a restore, that takes back only the keys of one change.
	Undoes bool `json:"undoes,omitzero"`
	// Conditional is Change.Conditional.
	Conditional bool `json:"conditional,omitzero"`
	// Origin is set by a promotion.
	Origin config.Origin `json:"origin,omitzero"`
	// Applied is config.Note.Applied. A merge clears it, because the folder lacks the other changes.
	Applied bool `json:"applied,omitzero"`
	// InCreated means that the namespace had been created. If it no longer is, the request must not bring it back. That covers a request
	// that is opened during the deletion, and a deletion by a Nacos server on the same database.
	InCreated bool `json:"inCreated,omitzero"`
	// Earlier has the texts that updates have replaced, oldest first.
	Earlier []earlierText `json:"earlier,omitempty"`

	content []byte
}

// typedSecrets returns a digest of what the caller typed, if that has secrets although the caller may not read the
// current ones. These may be guesses. Otherwise it returns "".
func (o Configs) typedSecrets(c Caller, ch *candidate) string {
	if digest := ch.keptGuess(c); digest != "" {
		return digest
	}
	if ch.Remove || c.reads(ch.Key) {
		return ""
	}
	if bytes.Equal(mask.Plain(ch.known), mask.Plain(o.proposed(&ch.PublishRequest).Masked())) {
		return ""
	}
	return config.MD5(ch.known)
}

// proposed returns the content that a publish would store.
func (o Configs) proposed(p *config.PublishRequest) Content {
	v := &stored{secrets: &o.d.Configs.Secrets, key: p.Key, typ: p.Type, text: p.Content, whole: p.IsSecret()}
	if e := o.formal(p.Key); e != nil {
		v.whole = v.whole || e.IsSecret()
		if p.Gray != nil || p.Keep&config.FieldType != 0 {
			v.typ = e.Type
		}
	}
	if p.Gray != nil {
		v.gray = p.Gray.Name
	}
	return Content{v}
}

// pending is like proposed for a content that is already stored, in a request or as a canary. It stays secret after its
// configuration was deleted.
func (o Configs) pending(ctx context.Context, p *config.PublishRequest) (Content, error) {
	hides, err := o.d.Configs.Secrets.HidesVersions(ctx, p.Key)
	of := o.proposed(p)
	of.v.whole = of.v.whole || hides
	return of, err
}

// describe returns the item of a request for a complete change, and fills in its stored form.
func (o Requests) describe(c Caller, ch *candidate, it *storedItem) (review.Item, error) {
	k := ch.Key
	now := o.d.Configs.Item(ch.Key)
	out := review.Item{Group: k.Group, DataID: k.DataID, Remove: ch.Remove, Gray: ch.gray()}
	if !ch.Remove {
		out.MD5 = config.MD5(ch.Content)
		out.Size = int64(len(ch.Content))
		*it = storedItem{Size: len(ch.Content), Attributes: ch.Attributes, Keep: ch.Keep, Typed: Configs(o).typedSecrets(c, ch), content: ch.Content}
		it.StopCanaries = ch.stopCanaries
		it.Origin = ch.Note.Origin
	}
	it.GoesBack = ch.goesBack()
	it.Undoes = it.GoesBack && ch.Note.Kind == config.NoteUndo
	it.Conditional = ch.Conditional
	it.Applied = ch.Note.Applied
	it.InCreated = o.d.Namespaces.Created(k.Namespace)
	if now != nil && now.Formal != nil {
		out.Base, it.BaseMD5 = now.Formal.Revision, now.Formal.MD5
	}
	replaced := out.Base
	if ch.Gray != nil {
		it.Gray = ch.Gray.Name
		it.Rule = &ch.Gray.Rule
		if now.Gray(it.Gray) != nil {
			it.GrayBase = now.Gray(it.Gray).Revision
			it.CanaryBase = ch.Base
		}
		replaced, it.Rollout = it.GrayBase, ch.Rollout
	}
	switch {
	case ch.IfRevision != 0 && ch.IfRevision != replaced:
		return out, conflict("%s no longer has revision %d", k, ch.IfRevision)
	case ch.IfAbsent && replaced != 0:
		return out, conflict("configuration %s already exists", k)
	case ch.Remove && now == nil:
		return out, config.NotFound(k)
	}
	return out, nil
}

// encodeItems returns changes in their stored form: a line of JSON, followed by all contents.
func encodeItems(items []storedItem) ([]byte, error) {
	out, err := json.Marshal(items)
	out = append(out, '\n')
	head := len(out)
	for i := range items {
		out = append(out, items[i].content...)
	}
	if size := len(out) - head; size > maxRequestBytes && len(items) > 1 {
		return nil, fault.New(fault.Limited, "the contents have %d bytes, one request can have %d; make several", size, maxRequestBytes)
	}
	return out, err
}

// load reads the changes of a request from the database.
func (o Requests) load(ctx context.Context, r *review.Request) ([]storedItem, error) {
	all, err := o.d.Requests.Contents(ctx, r.ID)
	if err != nil {
		return nil, err
	}
	return decodeItems(r, all)
}

// decodeItems is the reverse of encodeItems.
func decodeItems(r *review.Request, all []byte) (items []storedItem, _ error) {
	head, rest, _ := bytes.Cut(all, []byte("\n"))
	if err := json.Unmarshal(head, &items); err != nil {
		return nil, fmt.Errorf("contents of request %d: %w", r.ID, err)
	}
	if len(items) != len(r.Items) {
		return nil, fmt.Errorf("contents of request %d have %d changes, not %d", r.ID, len(items), len(r.Items))
	}
	for i := range items {
		n := items[i].Size
		if n < 0 || n > len(rest) {
			return nil, fmt.Errorf("contents of request %d are too short", r.ID)
		}
		items[i].content = rest[:n:n]
		rest = rest[n:]
	}
	return items, nil
}

// change returns change i of a request. It fails if what it replaces has changed since the request was made.
func (it *storedItem) change(r *review.Request, i int) Change {
	item := &r.Items[i]
	ch := Change{Remove: item.Remove, Rollout: it.Rollout, stopCanaries: it.StopCanaries}
	if it.GoesBack {
		ch.kind = kindRevert
	}
	ch.PublishRequest = config.PublishRequest{
		Key: r.Key(item), Content: it.content, Attributes: it.Attributes, Keep: it.Keep,
		Note: config.Note{Comment: r.Title, Request: r.ID, Emergency: r.Emergency, Origin: it.Origin, Applied: it.Applied},
	}
	if it.Rule == nil {
		ch.IfRevision = item.Base
		ch.IfAbsent = item.Base == 0 && !item.Remove
		ch.CASMD5 = it.BaseMD5
		return ch
	}
	ch.Gray = &config.GrayTarget{Name: it.Gray, Rule: *it.Rule}
	ch.IfRevision = it.GrayBase
	ch.Base = it.CanaryBase
	if it.GrayBase == 0 {
		ch.IfAbsent = true
		ch.Base = item.Base // not a hot fix that arrives while this is published
	}
	return ch
}

// requested returns all changes of a request.
func requested(r *review.Request, items []storedItem) []Change {
	want := make([]Change, len(items))
	for i := range items {
		want[i] = items[i].change(r, i)
	}
	return want
}

// changesAttributes reports whether a change does more than promoting its content would. e may be nil.
func (it *storedItem) changesAttributes(e *config.Entry) bool {
	was := config.Attributes{}
	now := it.Attributes
	if e != nil {
		was = e.Attributes
	}
	was.Type = config.KnownType(was.Type)
	now.Type = config.KnownType(now.Type)
	return was.Differ(&now)&^it.Keep&^config.FieldDataKey != 0
}

// Proposal is one change of a request, compared with the version that it is based on. While the request waits, the change is merged
// with the published version, unless it is stale.
type Proposal struct {
	// Base is the revision of Old, 0 if the change creates the configuration.
	Base uint64
	// Old and New are the two sides for a diff; see Lens.Pair. Type is the type of the new one.
	Old, New []byte
	Type     string
	// Before and After are the attributes. They are equal for canaries, for deletions, and if the base has expired.
	Before, After config.Attributes
	// Rule selects the clients of a canary, and OldRule those of the canary that it replaces. Both may be nil.
	Rule, OldRule *canary.Rule
	// Rollout is the plan of a guarded rollout, nil for none.
	Rollout *rollout.Plan
	// Hidden means that secrets are hidden, and Unsure that all are marked, because the caller may not know which change.
	Hidden, Unsure bool
	// StopsCanaries means that publishing stops the canaries of the configuration.
	StopsCanaries bool
	// Origin is zero unless the change is a promotion; see Stages.Origin.
	Origin config.Origin
	// OfCanary compares the change with the running canary that it replaces. It is nil if there is none.
	OfCanary *Sides
	// AsStored is the comparison before the merge, to whose lines comments refer. It is nil if the change isn't merged.
	AsStored *Sides
}

// Sides are the two sides of a diff.
type Sides struct{ Old, New []byte }

// shownChange is a Proposal without its sides, and the contents for them. Those that it lacks are zero.
type shownChange struct {
	Proposal
	before, after             Content
	storedBefore, storedAfter Content
	canary                    Content
}

// show returns change i of a request as it would be published now. f must have it as it is stored.
func (o Requests) show(ctx context.Context, f *following, i int) (s shownChange, err error) {
	k := f.Key(&f.Items[i])
	s.Proposal, s.before, s.after, err = o.proposal(ctx, f.Request, i, &f.items[i])
	if err == nil && !f.Status.IsClosed() {
		err = o.followFile(ctx, f, i, o.d.Configs.Item(k))
	}
	if err == nil && f.files[i].isMerged {
		s.storedBefore, s.storedAfter = s.before, s.after
		s.Proposal, s.before, s.after, err = o.proposal(ctx, f.Request, i, &f.items[i])
	}
	if err != nil || f.files[i].stale == StaleCanaryEnded {
		return s, err
	}
	replaced, err := o.pastBody(ctx, k, f.items[i].Gray, f.items[i].GrayBase)
	if replaced != nil {
		s.OldRule, s.canary = &replaced.Rule, replaced.Content
	}
	return s, err
}

// setSides fills in the diffs of the proposal.
func (s *shownChange) setSides(pair func(before, after Content) (a, b []byte)) {
	sides := func(before, after Content) *Sides {
		if before.v == nil {
			return nil
		}
		a, b := pair(before, after)
		return &Sides{a, b}
	}
	s.Old, s.New = pair(s.before, s.after)
	s.OfCanary = sides(s.canary, s.after)
	s.AsStored = sides(s.storedBefore, s.storedAfter)
}

// markAllSecrets marks each secret of a content as changed.
func markAllSecrets(masked []byte) []byte {
	return bytes.ReplaceAll(mask.Plain(masked), []byte(mask.Placeholder), []byte(mask.Changed))
}

// Proposals returns the changes of a request, starting at index `from`. `reveal` shows the secrets that the caller may
// read, which is audited. It is refused if secrets are hidden and the caller may read none of them.
func (o Requests) Proposals(ctx context.Context, c Caller, id uint64, from int, reveal bool) (list []Proposal, err error) {
	r, err := o.find(c, id)
	if err != nil {
		return nil, err
	}
	items, err := o.load(ctx, r)
	if err != nil {
		return nil, err
	}
	var denied error
	shown := false
	f := newFollowing(r, items)
	for i := from; i < len(items); i++ {
		k := r.Key(&r.Items[i])
		p, err := o.show(ctx, f, i)
		if err != nil {
			return nil, err
		}
		before, after := p.before, p.after
		p.setSides(Lens{}.Pair)
		p.Hidden = !bytes.Equal(p.Old, before.clear()) || after.v != nil && !bytes.Equal(p.New, after.clear())
		if p.Hidden && reveal {
			err := c.refuseReveal(k, c.denial(auth.Read, auth.OfConfig(k)))
			if err == nil {
				p.setSides(func(a, b Content) ([]byte, []byte) { return c.revealed(a), c.revealed(b) })
				p.Hidden = false
				shown = true
			}
			denied = cmp.Or(denied, err)
		}
		mayBeGuess := items[i].Typed != "" && !c.reads(k)
		if mayBeGuess && p.OfCanary != nil {
			p.OfCanary.New = markAllSecrets(p.OfCanary.New)
		}
		switch {
		case !p.Hidden:
		case after.v == nil:
			p.New = nil
		case mayBeGuess && before.v != nil:
			p.New = markAllSecrets(p.New)
			p.Unsure = true
		}
		list = append(list, p.Proposal)
	}
	if denied != nil && !shown {
		return nil, denied
	}
	return list, nil
}

// RevealSecret returns change i of a request with the one secret of this name shown, which is audited. It needs the
// permission to read.
func (o Requests) RevealSecret(ctx context.Context, c Caller, id uint64, i int, name string) (Proposal, error) {
	r, err := o.find(c, id)
	if err != nil {
		return Proposal{}, err
	}
	if i < 0 || i >= len(r.Items) || name == "" {
		return Proposal{}, fault.New(fault.Invalid, "request %d has no secret %.40q in configuration %d", id, name, i+1)
	}
	k := r.Key(&r.Items[i])
	lens, err := Configs(o).Reveal(c, k, name)
	if err != nil {
		return Proposal{}, err
	}
	items, err := o.load(ctx, r)
	if err != nil {
		return Proposal{}, err
	}
	p, err := o.show(ctx, newFollowing(r, items), i)
	if err != nil {
		return Proposal{}, err
	}
	p.setSides(lens.Pair)
	p.Hidden = true
	if p.after.v == nil {
		p.New = nil
	}
	return p.Proposal, nil
}

// proposal returns change i of a request without the sides of its diff, and their contents.
func (o Requests) proposal(ctx context.Context, r *review.Request, i int, it *storedItem) (p Proposal, before, after Content, err error) {
	k := r.Key(&r.Items[i])
	base := r.Items[i].Base
	old, err := o.pastBody(ctx, k, "", base)
	if old != nil {
		p.Before, before = old.Attributes, old.Content
	}
	p.Base = base
	p.After = p.Before
	p.Type = p.Before.Type
	p.Rule = it.Rule
	p.StopsCanaries = it.StopCanaries
	p.Rollout = it.Rollout
	p.Origin = it.Origin
	if err != nil || r.Items[i].Remove {
		return p, before, after, err
	}
	a := it.Attributes
	if it.Rule != nil {
		a = p.Before
	} else {
		a.Copy(it.Keep, &p.Before)
	}
	baseKnown := base == 0 || before.v != nil
	if it.Rule == nil && baseKnown {
		a.Type = config.KnownType(a.Type)
		p.After = a
	}
	p.Type = a.Type
	after, err = Configs(o).pending(ctx, &config.PublishRequest{Key: k, Content: it.content, Attributes: a, Gray: it.change(r, i).Gray})
	after.v.whole = after.v.whole || base != 0 && before.v == nil // an expired base may have been secret
	return p, before, after, err
}
