package config

import (
	"cmp"
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
)

// request returns the request that publishes b with all its attributes. grayName is the name of the canary to
// publish, "" for the formal content.
func (b *Body) request(key Key, grayName string, note Note) PublishRequest {
	d := PublishRequest{Key: key, Content: b.Content, Attributes: b.Attributes, Note: note}
	if grayName != "" {
		d.Gray = &GrayTarget{Name: grayName, Rule: b.Rule}
	}
	return d
}

// Restore publishes an old version with its attributes as a new revision. `revision` identifies the change that
// created the old version. If that change was a removal, Restore publishes the version that was removed. grayName
// is the name of the canary, "" for the formal content. If ifRevision is not 0, it must be the current revision. An
// empty note.Kind becomes NoteRestore, and note.From is set to `revision`. Restore returns a NotFound fault if the
// content is no longer stored, and the errors of Publish.
func (s *Service) Restore(ctx context.Context, by Actor, key Key, grayName string, revision, ifRevision uint64, note Note) (Outcome, error) {
	v, err := s.Versions.At(ctx, key, grayName, revision)
	if err != nil {
		return Outcome{}, err
	}
	body := (*Body)(nil)
	switch {
	case v == nil || !v.Known:
	case v.Op == OpDelete:
		was, err := s.Versions.Replaced(ctx, key, grayName, revision)
		if err != nil {
			return Outcome{}, err
		}
		if was != nil {
			body = was.After
		}
	default:
		body = v.After
	}
	if body == nil {
		return Outcome{}, revisionNotFound(key, revision)
	}
	if grayName != "" {
		if err := s.Secrets.checkLoneCanary(ctx, key); err != nil {
			return Outcome{}, err
		}
	}
	d := body.request(key, grayName, restoreNote(note, revision))
	d.IfRevision = ifRevision
	return s.Publish(ctx, by, d)
}

// RestoreDeleted restores the formal content that was deleted at this revision. If `variants` is true, the same
// command also restores the canaries that were deleted with it. Existing canaries are kept. Outcome.NotRestored
// lists the canaries that were not restored, with the reason. The other fields of the outcome describe the formal
// content. An empty note.Kind becomes NoteRestore; pass NoteUndo to undo a removal.
//
// RestoreDeleted returns a NotFound fault if history has no such removal of formal content, a Conflict fault with
// CodeCAS if the configuration exists again, and the errors of Publish.
func (s *Service) RestoreDeleted(ctx context.Context, by Actor, key Key, revision uint64, variants bool, note Note) (Outcome, error) {
	rows, err := s.Queries.HistoryOf(ctx, key, revision)
	if err != nil {
		return Outcome{}, err
	}
	note = restoreNote(note, revision)
	var drafts, formal []PublishRequest
	var left []NotRestored
	for _, h := range rows {
		switch {
		case h.Op != OpDelete:
			return Outcome{}, revisionNotFound(key, revision)
		case h.GrayName == "":
			formal = append(formal, s.Versions.bodyOf(h).request(key, "", note))
		case variants:
			d := s.Versions.bodyOf(h).request(key, h.GrayName, note)
			d.CASMD5 = absentMD5
			if err := cmp.Or(s.check(&d), s.validate(ctx, &d)); err != nil {
				left = append(left, NotRestored{h.GrayName, fault.TextOf(err)})
				continue
			}
			drafts = append(drafts, d)
		}
	}
	if len(formal) == 0 {
		return Outcome{}, revisionNotFound(key, revision)
	}
	// Canaries have no quota. Without this check, they would be restored even if the quota refuses the formal
	// content.
	if f := s.state.checkQuota(key, s.quota, len(formal[0].Content), !s.state.Get(key).hasFormal()); f != nil {
		return Outcome{}, f
	}
	// The formal content must be last: once it exists, the Skip policy skips all further requests for the
	// key.
	outs, err := s.PublishMany(ctx, by, append(drafts, formal[0]), Skip)
	if err != nil {
		return Outcome{}, err
	}
	out := outs[len(outs)-1]
	if out.Skipped {
		return out, fault.New(fault.Conflict, "configuration %s already exists", key).WithCode(CodeCAS)
	}
	for i, d := range drafts {
		switch err := outs[i].Err(); {
		case fault.CodeOf(err) == CodeCAS:
			left = append(left, NotRestored{d.Gray.Name, "a newer one exists"})
		case err != nil:
			left = append(left, NotRestored{d.Gray.Name, fault.TextOf(err)})
		}
	}
	out.NotRestored = left
	return out, out.Err()
}

// absentMD5 is an expected MD5 that no content has. A publish that expects it fails if the content already
// exists.
const absentMD5 = "absent"

func restoreNote(n Note, from uint64) Note {
	if n.Kind == "" {
		n.Kind = NoteRestore
	}
	n.From = from
	return n
}

func revisionNotFound(k Key, revision uint64) error {
	return fault.New(fault.NotFound, "revision %d of %s is no longer available", revision, k)
}
