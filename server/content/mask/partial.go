package mask

import (
	"bytes"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Refusal is a placeholder that can't be replaced.
type Refusal struct {
	// From and To are its byte range in the edited text.
	From, To int
	// Reason completes the sentence "The placeholder …".
	Reason string
}

// maxRefusals limits the work for a text that is full of wrong placeholders.
const maxRefusals = 200

// ResolvePartly is like Resolve for a text that is still being edited. Placeholders that can't be replaced stay in the text,
// and are returned as refusals. After a refusal that concerns the whole text, such as another format, all placeholders stay.
func (r *Rules) ResolvePartly(e Edit) ([]byte, []Refusal, error) {
	if e.usesPending() {
		return r.resolveWithPending(e)
	}
	x := r.newResolver(e)
	x.isPartial = true
	text, err := x.resolve()
	if fault.CodeOf(err) == CodeHidden {
		return e.Text, x.refusals, nil
	}
	return text, x.refusals, err
}

// stopsAt reports whether the resolver must give up after the error of one placeholder.
func (x *resolver) stopsAt(err error) bool {
	return !x.isPartial || fault.CodeOf(err) != CodeHidden || len(x.refusals) >= maxRefusals
}

// refuseLine records a refusal at the start of a line, for a placeholder whose exact place is unknown.
func (x *resolver) refuseLine(line int, reason string) {
	at := 0
	for range line - 1 {
		at += bytes.IndexByte(x.Text[at:], '\n') + 1
	}
	x.refusals = append(x.refusals, Refusal{From: at, To: at, Reason: reason})
}
