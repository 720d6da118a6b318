package mask

import (
	"bytes"
	"slices"
)

// Changed marks a hidden value that differs from that of an earlier version. In an edit with Edit.Pending, it stands for the
// value of that version.
const Changed = "((hidden-changed))"

// MarkChanged hides all secrets of a pending version for an editor. Those that are as in `stored` get its placeholders, and
// the others get Changed. With a zero `stored`, all get Changed.
func (r *Rules) MarkChanged(pending, stored Version) []byte {
	return r.hideUnchanged(pending, stored, func(s *secret) string { return s.placeholder("changed") })
}

// usesPending reports whether an edit has marks that stand for the values of a pending version.
func (e *Edit) usesPending() bool {
	return e.Pending.Text != nil && bytes.Contains(e.Text, []byte(Changed))
}

// resolveWithPending is ResolvePartly for an edit that uses a pending version. It fills in the current values first, so that the
// only placeholders left are those for the pending ones.
func (r *Rules) resolveWithPending(e Edit) ([]byte, []Refusal, error) {
	second := Edit{Version: e.Version, Now: e.Pending, Reads: e.Reads}
	e.Pending = Version{}
	text, refusals, err := r.ResolvePartly(e)
	refusals = slices.DeleteFunc(refusals, func(x Refusal) bool { return string(e.Text[x.From:x.To]) == Changed })
	if err != nil || len(refusals) > 0 {
		return text, refusals, err
	}
	second.Text = bytes.ReplaceAll(text, []byte(Changed), []byte(Placeholder))
	filled, refusals, err := r.ResolvePartly(second)
	if err != nil || len(refusals) == 0 {
		return filled, nil, err
	}
	for i, x := range refusals {
		at := nthIndex(e.Text, Changed, bytes.Count(second.Text[:x.From], []byte(Placeholder)))
		refusals[i] = Refusal{From: at, To: at + len(Changed), Reason: "stands for a hidden value that the request lacks in this place"}
	}
	return text, refusals, nil
}

// nthIndex returns where a word occurs after n earlier occurrences, or else where it occurs last. The text must have the word.
func nthIndex(text []byte, word string, n int) int {
	at := bytes.Index(text, []byte(word))
	for range n {
		next := bytes.Index(text[at+1:], []byte(word))
		if next < 0 {
			break
		}
		at += 1 + next
	}
	return at
}

// resolveAllWithPending is Resolve for an edit that uses a pending version.
func (r *Rules) resolveAllWithPending(e Edit) ([]byte, error) {
	text, refusals, err := r.resolveWithPending(e)
	if err != nil || len(refusals) == 0 {
		return text, err
	}
	x := refusals[0]
	return nil, problemf("line %d: %s %s; enter the value", lineOf(e.Text, x.From), e.Text[x.From:x.To], x.Reason)
}
