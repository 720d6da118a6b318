package ops

import (
	"cmp"
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// pastChange returns the change that publishes an old version with its attributes.
func (o Configs) pastChange(ctx context.Context, k config.Key, gray string, revision uint64, b *config.Body, note config.Note) (Change, error) {
	from, err := o.pastContent(ctx, k, gray, revision, b)
	ch := Change{PublishRequest: config.PublishRequest{Key: k, Attributes: b.Attributes, Note: note}, From: from}
	if gray != "" {
		ch.Gray = &config.GrayTarget{Name: gray, Rule: b.Rule}
	}
	return ch, err
}

func restoreNote(n config.Note, from uint64) config.Note {
	n.Kind, n.From = cmp.Or(n.Kind, config.NoteRestore), from
	return n
}

func revisionNotFound(k config.Key, revision uint64) error {
	return fault.New(fault.NotFound, "revision %d of %s is no longer available", revision, k)
}

// Rollback returns the change that publishes an old version again: the one that the change with this revision created
// or, for a removal, removed. gray is the name of a canary, "" for the configuration itself.
func (o Configs) Rollback(ctx context.Context, c Caller, k config.Key, gray string, revision uint64, note config.Note) (Change, error) {
	if err := c.allow(auth.Write, auth.OfConfig(k)); err != nil {
		return Change{}, err
	}
	v, err := o.d.Configs.Versions.At(ctx, k, gray, revision)
	if v != nil && v.Op == config.OpDelete {
		v, err = o.d.Configs.Versions.Replaced(ctx, k, gray, revision)
	}
	if err != nil || v == nil || v.After == nil {
		return Change{}, cmp.Or(err, revisionNotFound(k, revision))
	}
	return o.pastChange(ctx, k, gray, v.Revision, v.After, restoreNote(note, revision))
}

// Undelete restores the configuration that was deleted at this revision, and then the canaries that were deleted with
// it. It returns a Conflict fault with config.CodeCAS if the configuration exists again.
func (o Configs) Undelete(ctx context.Context, c Caller, k config.Key, revision uint64, note config.Note) (Result, error) {
	if err := c.allow(auth.Write, auth.OfConfig(k)); err != nil {
		return Result{}, err
	}
	rows, err := o.d.Configs.Queries.HistoryOf(ctx, k, revision)
	if err != nil {
		return Result{}, err
	}
	var formal *Change
	var canaries []Change
	for _, h := range rows {
		if h.Op != config.OpDelete {
			return Result{}, revisionNotFound(k, revision)
		}
		ch, err := o.pastChange(ctx, k, h.GrayName, h.Was(), o.d.Configs.Versions.BodyOf(h), restoreNote(note, revision))
		if err != nil {
			return Result{}, err
		}
		if ch.IfAbsent = true; h.GrayName == "" {
			formal = &ch
		} else {
			canaries = append(canaries, ch)
		}
	}
	if formal == nil {
		return Result{}, revisionNotFound(k, revision)
	}
	out, err := o.Write(ctx, c, *formal)
	if err != nil {
		return out, err
	}
	for _, ch := range canaries {
		switch _, err := o.Write(ctx, c, ch); {
		case fault.CodeOf(err) == config.CodeCAS:
			out.NotRestored = append(out.NotRestored, config.NotRestored{Gray: ch.gray(), Reason: "a newer one exists"})
		case err != nil:
			out.NotRestored = append(out.NotRestored, config.NotRestored{Gray: ch.gray(), Reason: fault.TextOf(err)})
		}
	}
	return out, nil
}

// Revert returns the changes that undo a change set; see config.Service.RevertItems. It needs the permission to change
// all its configurations.
func (o Configs) Revert(ctx context.Context, c Caller, set, comment string) ([]Change, error) {
	if err := o.RequireSome(c, auth.Write, ""); err != nil {
		return nil, err
	}
	list, err := o.d.Configs.Versions.OfSet(ctx, set)
	if err != nil {
		return nil, err
	}
	for i := range list { // first, because a conflict names configurations
		if err := c.allow(auth.Write, auth.OfConfig(list[i].Key)); err != nil {
			return nil, err
		}
	}
	items, err := o.d.Configs.RevertItems(ctx, set, comment)
	if err != nil {
		return nil, err
	}
	changes := make([]Change, len(items))
	for i, item := range items {
		p, ch := item.Publish, &changes[i]
		if p == nil {
			*ch = Removal(item.Remove, "", item.Note)
			ch.IfRevision = item.IfRevision
			continue
		}
		if *ch, err = o.pastChange(ctx, p.Key, "", p.Note.From, &config.Body{Content: p.Content, Attributes: p.Attributes}, p.Note); err != nil {
			return nil, err
		}
		ch.IfRevision, ch.IfAbsent = p.IfRevision, item.IfAbsent
	}
	return changes, nil
}
