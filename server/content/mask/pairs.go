package mask

import (
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// HideValue returns the value of a key-value pair, such as an entry of metadata, with placeholders for its secrets. These have
// no numbers.
func (r *Rules) HideValue(key, value string) string {
	if r.levelOfKey(key).hides(value) && !isHarmless(value) {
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

// maxKeyLevels and maxLeveledKey limit keyLevels in entries and in bytes per key, because clients choose the keys.
const maxKeyLevels, maxLeveledKey = 4096, 200

// keyLevels remembers the levels of keys. Registrations repeat the same few, and splitting a key into words allocates.
type keyLevels struct {
	mu    sync.Mutex
	byKey map[string]level
}

func (r *Rules) levelOfKey(key string) level {
	known := r.keyLevels
	known.mu.Lock()
	l, ok := known.byKey[key]
	known.mu.Unlock()
	if ok {
		return l
	}
	m := matcher{r, make(map[string]part)}
	if l = m.level(key); len(key) > maxLeveledKey {
		return l
	}
	known.mu.Lock()
	defer known.mu.Unlock()
	if known.byKey == nil || len(known.byKey) >= maxKeyLevels {
		known.byKey = make(map[string]level)
	}
	known.byKey[strings.Clone(key)] = l
	return l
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
