package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// Change is a wanted change of a configuration or, if Gray is set, of a canary. Content is what the caller typed, and
// may have placeholders.
type Change struct {
	config.PublishRequest
	// Remove deletes the canary, or the configuration with all its canaries.
	Remove bool
	// From is a stored content to publish instead of Content. Its secrets go to another configuration only if the
	// caller may read them; otherwise they count as placeholders.
	From Content
	// Edits, if set, is the change of a request from which Content was made. RequestedSecret then stands for its secrets.
	Edits *RequestText
	// Load, if set, reads Content when it is needed, so that a large import isn't in memory at once.
	Load func() ([]byte, error)
	// IfAbsent refuses the change if the configuration exists.
	IfAbsent bool
	// IfMatch refuses the change unless the current content has this MD5 or checksum; "*" accepts any. Unlike CASMD5,
	// it needs a current content.
	IfMatch string
	// KeepAttributes gives the attributes only to a new configuration. The data key belongs to the content.
	KeepAttributes bool
	// Unhide says that the caller chose the tags on purpose. Otherwise the tag secret stays.
	Unhide bool
	// Replaces names a canary that Write stops after publishing this one, which takes over its approval.
	Replaces string
	// Base is the revision of the configuration that the content of a canary includes. If it is 0, a new canary is based
	// on the published version, and a running one keeps its base.
	Base uint64
	// Rollout publishes Content as a guarded rollout. The conditions apply to the configuration. A change without
	// conditions joins a rollout that has the same content and plan.
	Rollout *rollout.Plan
	// RevisionIsBase says that IfRevision only names the version from which the content was made, and is no condition of
	// the caller.
	RevisionIsBase bool
	// Conditional says that a user typed IfMatch or IfRevision. As a request, the change is then not merged with later versions.
	Conditional bool
	// RefuseDropped refuses a canary with attributes that only a configuration can have. Nacos' APIs ignore them.
	RefuseDropped bool

	// KeepFixes refuses the change of a folder's file if it would revert what someone has changed since the file was last applied.
	KeepFixes bool
	// MergeCanaries also merges the change into manual canaries. Rollouts always get it.
	MergeCanaries bool
	// Summary is a generated text for the history, in case there is no comment. It never counts as a reason.
	Summary string
	// Digest stands in for Content in a plan, which then leaves out validation rules, quotas and approvals.
	Digest *Digest
	// Parsed, if set, has the contents that earlier steps have parsed for this change, and gets those of later steps; see Carrier.
	Parsed *format.Contents

	// Only this package can ask for the following.

	// kind is set by `complete`. Before that, it has only what the other fields can't say; see kindOf.
	kind         writeKind
	stopCanaries bool // with the publish; only in a change set
	// ofRollout refuses the change of a canary unless that belongs to the rollout with this ID.
	ofRollout string
}

// Digest describes a content that the caller hasn't sent.
type Digest struct {
	MD5  string
	Size int64
}

// Removal returns the change that deletes a canary or, for "", a configuration.
func Removal(k config.Key, gray string, note config.Note) Change {
	ch := Change{PublishRequest: config.PublishRequest{Key: k, Note: note}, Remove: true}
	if gray != "" {
		ch.Gray = &config.GrayTarget{Name: gray}
	}
	return ch
}

func (ch *Change) gray() string {
	if ch.Gray == nil {
		return ""
	}
	return ch.Gray.Name
}

// StopsCanary reports whether the change only ends a canary, which needs no request.
func (ch *Change) StopsCanary() bool { return ch.Remove && ch.Gray != nil }

// goesBack reports whether the change returns all clients to an earlier state.
func (ch *Change) goesBack() bool {
	if ch.kind == kindRevert || ch.kind == kindRevertCreation {
		return true
	}
	return ch.Gray == nil && (ch.Note.Kind == config.NoteRestore || ch.Note.Kind == config.NoteUndo)
}

// continuesRollout reports whether a user restarts the current step of a rollout with the change.
func (ch *Change) continuesRollout() bool { return rolloutKinds.has(ch.kind) }

// changesPublished reports whether the change replaces or deletes the version that all clients get.
func (ch *Change) changesPublished() bool { return ch.Gray == nil || ch.kind == kindPromoteCanary }

func (ch *Change) setItem() config.SetItem {
	if promotes := ch.kind == kindPromoteCanary; ch.Remove || promotes {
		return config.SetItem{Remove: ch.Key, Gray: ch.gray(), Promote: promotes, IfRevision: ch.IfRevision, Note: ch.Note}
	}
	return config.SetItem{Publish: &ch.PublishRequest, IfAbsent: ch.IfAbsent, StopCanaries: ch.stopCanaries}
}

// Result is the result of one change.
type Result struct {
	// Revision is 0 if nothing changed.
	Revision uint64
	ID       int64
	// MD5 is a checksum instead if the caller may not read secrets. It is "" after a removal.
	MD5     string
	Existed bool
	// NotRestored lists the canaries that weren't restored with a deleted configuration.
	NotRestored []config.NotRestored
	// Rollout is the ID of the rollout of which the change started a step, "" for none.
	Rollout string
	// Joined means that the rollout already had the change, so nothing was written. Write then returns its latest revision.
	Joined bool
	// Disturbs lists the other changes in progress that this one affects.
	Disturbs []Disturbance
}

// Write makes one change. It blocks until the change is durable and readable on this node. A failed condition is a
// Conflict fault with config.CodeCAS. Removing what doesn't exist is no error; see Result.Existed. Removing the canary of
// a rollout stops the whole rollout.
func (o Configs) Write(ctx context.Context, c Caller, ch Change) (Result, error) {
	if ch.StopsCanary() {
		return o.perform(ctx, authority{caller: c}, ch.Key, Rollouts(o).withOtherFiles(ch)...)
	}
	if ch.Rollout != nil {
		return o.startOrJoin(ctx, c, ch)
	}
	return o.perform(ctx, authority{caller: c}, ch.Key, ch)
}

// perform admits and commits changes as one command. It returns the result for the configuration k.
func (o Configs) perform(ctx context.Context, by authority, k config.Key, want ...Change) (Result, error) {
	a, err := o.admit(ctx, by, want...)
	if err != nil {
		o.d.Configs.CountRefusal()
		return Result{}, err
	}
	if err := o.commit(ctx, &a); err != nil {
		return Result{}, err
	}
	for i := range a.changes {
		if a.changes[i].Key == k {
			return o.resultOf(by.caller, &a.changes[i]), nil
		}
	}
	return Result{}, nil
}

// CanaryPromotion names a canary that is to become the published version.
type CanaryPromotion struct {
	Key  config.Key
	Gray string
	Note config.Note
	// IfMatch is the MD5 that the published version must have, "" for any.
	IfMatch string
	// IfRevision refuses the promotion if the canary or the configuration has changed after this revision.
	IfRevision uint64
	// Force allows dropping a revision of the configuration that is newer than the canary's base.
	Force bool
}

// Promote publishes the content of a canary to all clients and ends the canary; see config.Service.PromoteGray. A rollout
// is promoted with all its files. Without Force, it returns a fault with CodeOutdatedCanary if that would drop a newer
// revision of a configuration.
func (o Configs) Promote(ctx context.Context, c Caller, p CanaryPromotion) (Result, error) {
	ch := canaryPromotion(p.Key, p.Gray, p.Note)
	ch.IfRevision = p.IfRevision
	ch.IfMatch = p.IfMatch
	return o.promote(ctx, c, ch, p.Force)
}

func canaryPromotion(k config.Key, gray string, note config.Note) Change {
	p := config.PublishRequest{Key: k, Keep: config.AllFields, Note: note, Gray: &config.GrayTarget{Name: gray}}
	return Change{PublishRequest: p, kind: kindPromoteCanary}
}

func (o Configs) promote(ctx context.Context, c Caller, ch Change, force bool) (Result, error) {
	if err := c.allow(auth.Write, auth.OfConfig(ch.Key)); err != nil {
		return Result{}, err
	}
	if err := config.CheckRemoval(ch.Key, ch.gray(), ch.Note); err != nil {
		return Result{}, err
	}
	if err := o.d.Strong(ctx); err != nil {
		return Result{}, err
	}
	want := Rollouts(o).withOtherFiles(ch)
	for i := range want {
		if err := o.pinPromotion(&want[i], force); err != nil {
			return Result{}, err
		}
	}
	// This comes after pinning, so that a later change of the published version fails the promotion.
	published := Change{IfMatch: ch.IfMatch, PublishRequest: config.PublishRequest{Key: ch.Key}}
	if err := o.checkConditions(c, &published); err != nil {
		return Result{}, err
	}
	return o.perform(ctx, authority{caller: c}, ch.Key, want...)
}

// pinPromotion gives a promotion the content of its canary, and makes it fail if that or the configuration changes.
func (o Configs) pinPromotion(ch *Change, force bool) error {
	it := o.d.Configs.Item(ch.Key)
	g := it.Gray(ch.gray())
	if g == nil {
		return fault.New(fault.NotFound, "%s has no canary %s", ch.Key, ch.gray())
	}
	if newer := Rollouts(o).newer(it, g); newer != 0 && !force {
		return outdated(ch.Key, newer, ", or promote it with force to drop that revision")
	}
	checked := g.Revision
	if it.Formal != nil {
		checked = max(checked, it.Formal.Revision)
	}
	if ch.IfRevision == 0 || ch.IfRevision > checked {
		ch.IfRevision = checked
	}
	ch.Content = g.Content
	if g.Opaque() {
		ch.Give(config.FieldDataKey, g.EncryptedDataKey)
	}
	return nil
}
