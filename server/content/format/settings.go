package format

import "strings"

// AllFields is like ReadFields for comparing the versions of one content. It keeps the keys that restrict a document to a
// profile, gives a single document its profile, and also reads XML. A list or single value at the top is a field with an
// empty key. The other versions tell which elements of XML are lists.
func AllFields(t Type, content []byte, versions ...[]byte) (_ *Fields, err error) {
	var o *Outline
	if t == XML {
		o, err = xmlOutline(content, versions)
	} else {
		o, err = newOutline(t, content, MostPairs)
	}
	if err != nil {
		return nil, err
	}
	return o.fields(true)
}

// Setting is a single value of a field.
type Setting struct {
	// Key and Value are as in Pair.
	Key, Value string
	// Name is the key in its document, in the same spelling for all contents.
	Name, Profile string
	// Field is Field.Key.
	Field string
}

// Settings returns the single values of AllFields, or its error.
func Settings(t Type, content []byte) (all []Setting, _ error) {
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

// FullKey returns the key after its DocumentPath.
func (f *Field) FullKey() string { return JoinKey(DocumentPath(f.document-1), f.Key) }

// JoinKey returns the key of a value in a section or list item. Either part may be empty.
func JoinKey(parent, key string) string {
	if key == "" || strings.HasPrefix(key, "[") {
		return parent + key
	}
	return child(parent, key)
}

// ShownKey returns a key as Flatten has it: in XML, the first of repeated elements has no index.
func (t Type) ShownKey(key string) string {
	if t == XML {
		return strings.ReplaceAll(key, "[0]", "")
	}
	return key
}
