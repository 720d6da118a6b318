package ops

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
)

// KeysOf reads at most this many files, bytes and lines. Parsing takes about 4 µs for a line of YAML, and a page has 100 ms.
const maxKeyFiles, maxKeyBytes, maxKeyLines = 200, 512 << 10, 20_000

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
	// Files has the files that set them.
	Files []config.Key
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
	var read, size, lines int
	for _, e := range list {
		text, ownLines := e.Content.clear(), 0
		fits := read < maxKeyFiles && size+len(text) <= maxKeyBytes
		if fits && !e.Content.IsSecret() { // JSON may have all its keys in one line
			ownLines = max(bytes.Count(text, []byte("\n")), bytes.Count(text, []byte(",")))
		}
		if !fits || lines+ownLines > maxKeyLines {
			all.TooLarge = append(all.TooLarge, e.Key)
			continue
		}
		read, size, lines = read+1, size+len(text), lines+ownLines
		keys := o.d.fileKeys.of(e)
		if len(keys) == 0 {
			all.WithoutKeys = append(all.WithoutKeys, e.Key)
			continue
		}
		all.Files, all.Keys = append(all.Files, e.Key), slices.Grow(all.Keys, len(keys))
		for _, k := range keys {
			i, isKnown := index[[2]string{e.Key.Namespace, k.name}]
			if !isKnown {
				i, index[[2]string{e.Key.Namespace, k.name}] = len(all.Keys), len(all.Keys)
				all.Keys = append(all.Keys, UsedKey{name: k.name})
			}
			all.Keys[i].add(KeyValue{File: e, Key: k.key, Profile: k.profile, Value: k.value})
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

// fileKey is a key of one file. `name` is the same for all spellings, and `value` has its secrets hidden.
type fileKey struct{ name, key, profile, value string }

// maxCachedKeyBytes limits the memory of a keyCache.
const maxCachedKeyBytes = 16 << 20

// keyCache has the keys of the contents that were shown last, so that a filter or the next page parses nothing. The zero value is empty.
type keyCache struct {
	mu    sync.Mutex
	files map[keyCacheID][]fileKey
	bytes int
}

type keyCacheID struct {
	key      config.Key
	typ, md5 string
}

// of returns the keys of a published file, which must not be modified.
func (c *keyCache) of(e *Config) []fileKey {
	if e.Opaque || e.Content.IsSecret() {
		return nil
	}
	id := keyCacheID{e.Key, e.Content.v.typ, e.Content.v.md5}
	c.mu.Lock()
	keys, isKnown := c.files[id]
	c.mu.Unlock()
	if isKnown {
		return keys
	}
	keys = e.readKeys()
	const overhead = 100
	size := overhead + e.Content.Size()
	for _, k := range keys {
		size += overhead + len(k.name) + len(k.key) + len(k.value)
	}
	if size > maxCachedKeyBytes {
		return keys
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bytes += size; c.files == nil || c.bytes > maxCachedKeyBytes {
		c.files, c.bytes = make(map[keyCacheID][]fileKey), size
	}
	c.files[id] = keys
	return keys
}

func (e *Config) readKeys() []fileKey {
	// The search for secrets has already parsed a text without any.
	parsed := new(format.Contents)
	settings, _ := parsed.Of(e.Content.keyType(), e.Content.Using(parsed).MaskedToRead()).Settings() // an invalid content has no keys
	keys := make([]fileKey, 0, len(settings))
	for len(settings) > 0 {
		first, name := settings[0], propertyOf(settings[0])
		n := 1
		for n < len(settings) && continuesList(first, settings[n]) {
			n++
		}
		if name == "" { // keys such as the profile or the imports never override those of another file
			name = withoutIndexes(first.Name) + " " + e.Key.String()
		}
		keys = append(keys, fileKey{name: name, key: withoutIndexes(first.Field), profile: first.Profile, value: joinItems(settings[:n])})
		settings = settings[n:]
	}
	return keys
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
