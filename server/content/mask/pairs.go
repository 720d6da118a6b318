package mask

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// HideValue returns the value of a key-value pair, such as an entry of metadata, with placeholders for its secrets. These have
// no numbers.
func (r *Rules) HideValue(key, value string) string {
	m := matcher{r, make(map[string]part)}
	if m.level(key).hides(value) && !isHarmless(value) {
		return Placeholder
	}
	if !strings.ContainsAny(value, "=:@ <：") {
		return value
	}
	v := valueVersion(value)
	if hidden := r.Hide(v.Type, v.Text); Has(hidden) {
		return string(Plain(hidden))
	}
	return value
}

// RestoreValue replaces the placeholders in an edited result of HideValue with the secrets of the stored value. It returns
// false if one of them stands for none.
func (r *Rules) RestoreValue(key, edited, stored string) (string, bool) {
	switch hidden := r.HideValue(key, stored); hidden {
	case edited:
		return stored, true
	case stored, Placeholder:
		return "", false
	}
	noPast := func(Ref) (Version, error) {
		return Version{}, fault.New(fault.Invalid, "names a version").WithCode(CodeHidden)
	}
	text, err := r.Resolve(Edit{Version: valueVersion(edited), Now: valueVersion(stored), Past: noPast})
	return string(text), err == nil && !Has(text)
}

func valueVersion(value string) Version {
	if strings.HasPrefix(value, "{") || strings.HasPrefix(value, "[") {
		return Version{Type: Only(format.JSON), Text: []byte(value)}
	}
	return Version{Type: Only(format.Text), Text: []byte(value)}
}
