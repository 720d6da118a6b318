package ops

import (
	"bytes"
	"context"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
)

// KeyEdit returns the change that makes edits in the published content of k, without making it. The change is tied to
// that version. `changes` is false if the content would stay the same, as far as the caller may know.
func (o Configs) KeyEdit(ctx context.Context, c Caller, k config.Key, edits ...format.Edit) (ch Change, changes bool, _ error) {
	ch.Key = k
	if err := o.AllowEdit(c, k); err != nil {
		return ch, false, err
	}
	leave, err := o.d.keyQueues.enter(ctx, k)
	if err != nil {
		return ch, false, err
	}
	defer leave()
	now, outline, err := o.outline(c, k, nil)
	if err != nil {
		return ch, false, err
	}
	before := outline.Content()
	if _, err := o.applyEdits(outline, edits); err != nil {
		return ch, false, keyFault(k, err)
	}
	after := outline.Content() // the outline is large, and not needed any more
	changes = !bytes.Equal(before, after)
	if changes && uncoversSecret(now, edits) {
		return ch, false, hiddenFault(k, "this change would make a hidden value visible; change or remove that value with it")
	}
	ch.Content = now.pinned(after)
	ch.Type = now.v.typ
	ch.IfRevision = now.Revision()
	ch.Keep = config.AllFields &^ config.FieldDataKey
	return ch, changes, nil
}
