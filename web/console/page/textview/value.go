package textview

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// Room limits how much of a changed value is shown. Lengths are in characters.
type Room struct {
	// same is shared by all unchanged parts, changed applies to each old and new text, and differences is their number.
	same, changed, differences int
	oneLine                    bool
}

// The rooms of values: a closed row, about three lines, and three lines with all that has changed.
var (
	OneLine    = Room{same: 16, changed: 40, differences: 2, oneLine: true}
	ThreeLines = Room{same: 270, changed: 400, differences: 20}
	AllChanges = Room{same: 270, changed: math.MaxInt, differences: math.MaxInt}
)

const (
	// maxShortValue is the length up to which the old and the new value are both printed.
	maxShortValue = 40
	// minContext is the length of unchanged text that stays on each side of a difference.
	minContext = 8
	// changedSecret stands for a hidden value that differs from the old one.
	changedSecret = "((hidden-changed))"
)

// Changed describes the change of a value. It compares both values in full, and then shortens them. Their secrets must be
// hidden already.
func (room Room) Changed(w *i18n.Parts, before, after string) components.Value {
	v := components.Value{Long: isLong(before) || isLong(after)}
	var pieces []diff.Piece
	if v.Long || strings.Contains(after, changedSecret) {
		pieces = diff.Value(before, after)
	}
	if pieces == nil {
		pieces = []diff.Piece{{Before: cmp.Or(before, `""`), After: cmp.Or(after, `""`)}}
	}
	v.Parts = room.parts(w, pieces)
	v.Shortened = slices.ContainsFunc(pieces, func(p diff.Piece) bool { return room.cuts(p.Before) || room.cuts(p.After) })
	return v
}

// Added describes a new value. With an empty label, it only marks the value as new.
func (room Room) Added(label, value string) components.Value {
	part := components.ValuePart{After: room.cut(cmp.Or(value, `""`))}
	return components.Value{Label: label, Long: isLong(value), Shortened: room.cuts(value), Parts: []components.ValuePart{part}}
}

// Removed is like Added for a value that is gone.
func (room Room) Removed(label, value string) components.Value {
	part := components.ValuePart{Before: room.cut(cmp.Or(value, `""`))}
	return components.Value{Label: label, Long: isLong(value), Shortened: room.cuts(value), Parts: []components.ValuePart{part}}
}

func isLong(value string) bool {
	return len(value) > utf8.UTFMax*maxShortValue || utf8.RuneCountInString(value) > maxShortValue
}

func (room Room) parts(w *i18n.Parts, pieces []diff.Piece) (parts []components.ValuePart) {
	same, differences := 0, 0
	for _, p := range pieces {
		same += utf8.RuneCountInString(p.Same)
		if p.Same == "" {
			differences++
		}
	}
	context := math.MaxInt / 4
	if same > room.same {
		context = max(room.same/(2*max(min(differences, room.differences), 1)), minContext)
	}
	shown := 0
	for i, p := range pieces {
		switch {
		case p.Same != "" && shown == room.differences && shown < differences:
			// The rest has further differences, and must not look unchanged.
			return append(parts, components.ValuePart{Same: "…"}, components.ValuePart{Notice: i18n.Fill(w.MoreChanges, strconv.Itoa(differences-shown))})
		case p.Same != "":
			parts = append(parts, components.ValuePart{Same: room.flat(shortenSame(p.Same, context, i > 0, i < len(pieces)-1))})
			continue
		case p.After == changedSecret:
			parts = append(parts, components.ValuePart{Notice: w.SecretChanged})
		default:
			parts = append(parts, components.ValuePart{Before: room.cut(p.Before), After: room.cut(p.After)})
		}
		shown++
	}
	return parts
}

// shortenSame keeps about `context` characters of an unchanged text next to the difference that it follows, and next to the
// one that it precedes. It cuts between words.
func shortenSame(text string, context int, follows, precedes bool) string {
	head, tail := "", ""
	if len(text) <= context {
		return text
	}
	// Only the ends of a long text are split into words.
	reach := min(len(text), utf8.UTFMax*(context+1))
	if follows || !precedes {
		head = strings.Join(firstWords(diff.ValueWords(text[:reach]), context, 0), "")
	}
	if precedes {
		words := diff.ValueWords(text[len(text)-reach:])
		slices.Reverse(words)
		words = firstWords(words, context, 2*minContext) // the name of a parameter precedes its value
		slices.Reverse(words)
		tail = strings.Join(words, "")
	}
	if len(head)+len(tail)+len("…") >= len(text) {
		return text
	}
	return strings.ToValidUTF8(head+"…"+tail, "")
}

// firstWords returns the words that begin within the first n characters, and end at most `slack` characters after them.
func firstWords(words []string, n, slack int) []string {
	length := 0
	for i, word := range words {
		size := utf8.RuneCountInString(word)
		if length >= n || length+size > n+slack {
			return words[:i]
		}
		length += size
	}
	return words
}

// cuts reports whether an old or new text is too long to be shown in full.
func (room Room) cuts(text string) bool { return utf8.RuneCountInString(text) > room.changed }

// cut shortens an old or new text.
func (room Room) cut(text string) string {
	n := 0
	for at := range text {
		if n++; n > room.changed {
			return room.flat(text[:at]) + "…"
		}
	}
	return room.flat(text)
}

func (room Room) flat(text string) string {
	if room.oneLine {
		return strings.ReplaceAll(text, "\n", "↵")
	}
	return text
}
