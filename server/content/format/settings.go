package format

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/memo"
)

// AllFields is a variant of ReadFields for comparing the versions of one content. Unlike ReadFields, it keeps the keys that restrict a
// document to a profile, sets Field.Profile even if there is only one document, and also reads XML. A list or single value at the top level
// is a field with an empty key. An XML element counts as a list if it is repeated in the content or in one of the other `versions`.
func AllFields(t Type, content []byte, versions ...[]byte) (_ *Fields, err error) {
	var o *Outline
	if t == XML {
		o, err = xmlOutline(content, versions)
	} else {
		o, err = sharedOutline(t, content)
	}
	if err != nil {
		return nil, err
	}
	return o.fields(true)
}

// Setting is a key with a single value. A field that is a list has one Setting for each value inside it.
type Setting struct {
	// Key and Value have the same form as in the pairs that Flatten returns.
	Key, Value string
	// Name is the normalized key without the number of its document, so that it can be compared across contents. Profile is the Spring
	// profile of the document.
	Name, Profile string
	// Field is the key of the field that contains the value, such as hosts for hosts[0].
	Field string
}

// Settings returns every single value of a content with its key, including the values inside lists. It returns the errors of AllFields.
func Settings(t Type, content []byte) ([]Setting, error) {
	all, err := recentSettings.Get(t, content, func(content []byte) ([]Setting, error) { return readSettings(t, content) })
	return slices.Clone(all), err
}

var recentSettings memo.Of[Type, []Setting]

func readSettings(t Type, content []byte) (all []Setting, _ error) {
	fields, err := AllFields(t, content)
	if err != nil {
		return nil, err
	}
	for _, f := range fields.All {
		all = append(all, f.Settings()...)
	}
	return all, nil
}

// Settings returns the value of a field or, for a list, the single values in it.
func (f *Field) Settings() []Setting {
	if len(f.leaves) == 0 {
		return []Setting{f.setting("", f.Text)}
	}
	all := make([]Setting, len(f.leaves))
	for i, l := range f.leaves {
		all[i] = f.setting(l.path.String(), l.entry.resolved().text())
	}
	return all
}

func (f *Field) setting(below, value string) Setting {
	s := Setting{Key: f.in.typ.ShownKey(f.FullKey() + below), Value: value, Name: f.Key + below, Profile: f.Profile, Field: f.Key}
	if f.in.typ.HasProfiles() {
		s.Name = Canonical(s.Name)
	}
	return s
}

// FullKey returns the field's key. In a content with several documents, keys after the first document get a prefix, such
// as ---[1] for the second document.
func (f *Field) FullKey() string { return JoinKey(DocumentPath(f.document-1), f.Key) }

// JoinKey returns the key of a value in a section or list item. Either part may be empty.
func JoinKey(parent, key string) string {
	if key == "" || strings.HasPrefix(key, "[") {
		return parent + key
	}
	return child(parent, key)
}

// ShownKey returns a key in the form that users see and Flatten returns. In XML, the first of several repeated elements is shown without
// its index [0].
func (t Type) ShownKey(key string) string {
	if t == XML {
		return strings.ReplaceAll(key, "[0]", "")
	}
	return key
}
