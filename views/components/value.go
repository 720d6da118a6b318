package components

import (
	"strings"

	"github.com/a-h/templ"
)

// Value is a changed value. A short one has a single part with its old and new text. A long one is printed once, with the
// differences inside.
type Value struct {
	// Label says that the key was added or removed, and is "" otherwise.
	Label string
	Parts []ValuePart
	// Long means that the value stands below its key.
	Long bool
	// Shortened means that the end of an old or new text is left out.
	Shortened bool
}

// ValuePart is text that hasn't changed, the old and new text of a difference, or a notice, such as that a secret has changed.
type ValuePart struct{ Same, Before, After, Notice string }

// IsEmpty reports whether there is nothing to show.
func (v Value) IsEmpty() bool { return v.Label == "" && len(v.Parts) == 0 }

// IsInline reports whether the differences stand inside the value.
func (v Value) IsInline() bool { return len(v.Parts) > 1 }

// Text returns the value without markup, such as "40 → 60".
func (v Value) Text() string {
	var b strings.Builder
	if v.Label != "" {
		b.WriteString(v.Label + " ")
	}
	for _, p := range v.Parts {
		b.WriteString(p.Same + p.Notice + p.Before)
		if p.Before != "" && p.After != "" {
			b.WriteString(" → ")
		}
		b.WriteString(p.After)
	}
	return strings.TrimSpace(b.String())
}

// unchanged renders a text that may break before the separators of an address or a list. A template would add spaces there.
func unchanged(text string) templ.Component {
	var b strings.Builder
	for text != "" {
		n := strings.IndexAny(text[1:], "?&;,") + 1
		if n == 0 {
			n = len(text)
		}
		b.WriteString("<wbr>" + templ.EscapeString(text[:n]))
		text = text[n:]
	}
	return templ.Raw(b.String())
}

// Keys are the changed keys of a content, or changed attributes.
type Keys struct {
	// Summary counts the changes, and More those that Rows leaves out.
	Summary, More string
	Rows          []KeyChange
	// RevealForm is the ID of the form that the buttons of secrets submit.
	RevealForm string
}

// KeyChange is a changed key. Kind is "added", "removed" or "changed".
type KeyChange struct {
	Kind, Key string
	Value     Value
	// HasSecret means that a part of the value is hidden. Reveal labels the button that shows it, "" for none.
	HasSecret bool
	Reveal    string
	// AlsoIn are other files that set the key.
	AlsoIn []OtherFile
}

// OtherFile is a file that sets a key, too. Label precedes its name, and Place and Value follow.
type OtherFile struct{ Label, Name, Href, Place, Value string }

// splitKey separates the last part of a key from its parents. A dot in brackets separates nothing.
func splitKey(key string) (parents, leaf string) {
	n := strings.LastIndexByte(key, '.') + 1
	if strings.Count(key[n:], "]") > strings.Count(key[n:], "[") {
		n = 0
	}
	return key[:n], key[n:]
}
