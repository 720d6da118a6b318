package format

import (
	"slices"
	"strings"
)

// AllFields is a variant of Fields for comparing the versions of one content. Unlike Fields, it keeps the keys that restrict a
// document to a profile, sets Field.Profile even if there is only one document, and also reads XML. A list or single value at the top level
// is a field with an empty key. An XML element counts as a list if it is repeated in the content or in one of the other `versions`.
func (c *Content) AllFields(versions ...[]byte) (*Fields, error) {
	if c.typ == XML {
		o, err := xmlOutline(c.text, versions)
		if err != nil {
			return nil, err
		}
		return o.fields(true)
	}
	return c.allFields.get(func() (*Fields, error) {
		o, err := c.sharedOutline()
		if err != nil {
			return nil, err
		}
		if o.isOneDocumentForAll() { // as most contents are
			return c.Fields()
		}
		return o.fields(true)
	})
}

// isOneDocumentForAll reports whether the content is a single object that certainly isn't restricted to a profile. For such a
// content, Fields and AllFields have the same result.
func (o *Outline) isOneDocumentForAll() bool {
	if len(o.documents) > 1 || o.documents[0].kind != Object {
		return false
	}
	return !o.typ.HasProfiles() || !o.documents[0].mayHaveCondition("")
}

// mayHaveCondition reports whether a key below the entry with this canonical path may restrict its document to profiles.
func (e *entry) mayHaveCondition(parent string) bool {
	return slices.ContainsFunc(e.resolved().children, func(member *entry) bool {
		path := JoinKey(parent, Canonical(member.names.String()))
		if member.merges || isCondition(path) {
			return true
		}
		return mayHoldCondition(path) && member.mayHaveCondition(path)
	})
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

// Settings returns every single value of the content with its key, including the values inside lists. It returns the errors of AllFields.
func (c *Content) Settings() (all []Setting, _ error) {
	fields, err := c.AllFields()
	if err != nil {
		return nil, err
	}
	all = slices.Grow(all, len(fields.All))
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
