package ops

import (
	"hash/maphash"
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
)

// ValueStamp is equal for equal values, but reveals nothing else about a secret. It is valid only within this process.
type ValueStamp struct{ sum uint64 }

// StampOfValue returns the stamp of a value, which is JSON for a list.
func StampOfValue(text string) ValueStamp { return ValueStamp{maphash.String(stampSeed, text)} }

// ProfileKey is a key in the documents of one Spring profile.
type ProfileKey struct{ Profile, Key string }

// ValueStamps returns the stamps of a file's values, including secrets and the keys of named list items. It returns nil unless the
// caller may read the file's secrets, and the file has keys.
func (o Stages) ValueStamps(c Caller, file *Config) map[ProfileKey]ValueStamp {
	if !c.reads(file.Key) || !file.IsReadable() {
		return nil
	}
	fields, err := format.ReadFields(file.Content.keyType(), file.Content.clear())
	if err != nil {
		return nil
	}
	byItems := fields.ByItems(func(list *format.Field) bool { return list.Labels() != nil })
	stamps := make(map[ProfileKey]ValueStamp)
	for _, f := range slices.Concat(fields.All, byItems.All) {
		stamps[ProfileKey{f.Profile, f.Key}] = StampOfValue(f.Text)
	}
	return stamps
}
