package ops

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
)

// KeysOf reads at most this many files and bytes.
const maxKeyFiles, maxKeyBytes = 200, 128 << 10

// KeyValue is what one file sets a key to.
type KeyValue struct {
	File *Config
	// Key is spelled as in File. Value has its secrets hidden, and has all items of a list.
	Key, Profile, Value string
	// IsRepeat means that an earlier file has the same value. It is never set for a secret.
	IsRepeat bool
}

// UsedKey is a key with its values in the files of one namespace. Spellings that Spring binds alike are one key.
type UsedKey struct {
	Values []KeyValue
	name   string
}

// IsSetTwice reports whether several files set the key for the same profile.
func (k *UsedKey) IsSetTwice() bool {
	return slices.ContainsFunc(k.Values, func(a KeyValue) bool {
		return slices.ContainsFunc(k.Values, func(b KeyValue) bool {
			return a.File != b.File && (a.Profile == b.Profile || a.Profile == "" || b.Profile == "")
		})
	})
}

// UsedKeys are the keys of the files that an application uses.
type UsedKeys struct {
	// Keys is sorted by name.
	Keys []UsedKey
	// WithoutKeys has the files that are secret as a whole, invalid, or in a format without keys. TooLarge has those that exceed
	// the limits.
	WithoutKeys, TooLarge []config.Key
}

// KeysOf returns the keys of the published files that the caller may view. It leaves out Dubbo's records.
func (o Configs) KeysOf(c Caller, files []config.Key) (all UsedKeys) {
	var list []*Config
	for _, k := range slices.Compact(slices.SortedFunc(slices.Values(files), compareNames)) {
		if e := o.formal(k); e != nil && c.views(k) && !apprecords.Is(k) {
			list = append(list, o.configOf(c, e))
		}
	}
	index := make(map[[2]string]int) // by namespace and property
	read, bytes := 0, 0
	for _, e := range list {
		if read == maxKeyFiles || bytes+e.Content.Size() > maxKeyBytes {
			all.TooLarge = append(all.TooLarge, e.Key)
			continue
		}
		read, bytes = read+1, bytes+e.Content.Size()
		settings := e.settingsToRead()
		if len(settings) == 0 {
			all.WithoutKeys = append(all.WithoutKeys, e.Key)
		}
		for len(settings) > 0 {
			first, name := settings[0], propertyOf(settings[0])
			n := 1
			for n < len(settings) && continuesList(first, settings[n]) {
				n++
			}
			if name == "" { // what describes the file itself competes with nothing
				name = withoutIndexes(first.Name) + " " + e.Key.String()
			}
			i, isKnown := index[[2]string{e.Key.Namespace, name}]
			if !isKnown {
				i, index[[2]string{e.Key.Namespace, name}] = len(all.Keys), len(all.Keys)
				all.Keys = append(all.Keys, UsedKey{name: name})
			}
			all.Keys[i].add(KeyValue{File: e, Key: withoutIndexes(first.Field), Profile: first.Profile, Value: joinItems(settings[:n])})
			settings = settings[n:]
		}
	}
	slices.SortFunc(all.Keys, func(a, b UsedKey) int {
		if a.name == b.name {
			return compareNames(a.Values[0].File.Key, b.Values[0].File.Key)
		}
		return cmp.Compare(a.name, b.name)
	})
	return all
}

// settingsToRead is like Settings, with placeholders that have no references.
func (e *Config) settingsToRead() []format.Setting {
	if e.Opaque || e.Content.IsSecret() {
		return nil
	}
	all, _ := format.NewContent(e.Content.keyType(), e.Content.MaskedToRead()).Settings() // an invalid content has no keys
	return all
}

// continuesList reports whether two settings are parts of the same list.
func continuesList(first, next format.Setting) bool {
	a, _, isItem := strings.Cut(first.Name, "[")
	b, _, isNextItem := strings.Cut(next.Name, "[")
	return isItem && isNextItem && a == b && first.Profile == next.Profile && withoutIndexes(first.Name) == withoutIndexes(next.Name)
}

// joinItems returns a single value, or the values in a list, as in "a, b" or "[0].host: a, [0].port: 1".
func joinItems(items []format.Setting) string {
	values := make([]string, len(items))
	for i, s := range items {
		values[i] = s.Value
		if path := strings.TrimPrefix(s.Key, withoutIndexes(s.Key)); strings.Contains(path, ".") && !strings.HasPrefix(s.Key, "---") {
			values[i] = path + ": " + s.Value
		}
	}
	return strings.Join(values, ", ")
}

func (k *UsedKey) add(v KeyValue) {
	isSame := func(other KeyValue) bool { return other.Value == v.Value && other.File != v.File }
	v.IsRepeat = !strings.Contains(v.Value, mask.Placeholder) && slices.ContainsFunc(k.Values, isSame)
	k.Values = append(k.Values, v)
}
