package activityview

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// Limits of a summary: the size of the contents in bytes, and the number of keys.
const (
	maxSummarized = 64 << 10
	maxKeys       = 2
	// maxShortKey is the length up to which a key keeps its last two parts.
	maxShortKey = 30
)

// difference is what a change did to a content, with all secrets hidden.
type difference struct {
	diff.KeyChanges
	created       bool
	typ           format.Type
	before, after []byte
	// listsBefore and listsAfter are nil until lengths needs them.
	listsBefore, listsAfter map[string]int
}

// direction says whether a change is made or taken back.
type direction bool

const forwards, backwards direction = false, true

// edits returns the changes that created no file. A row shows neither the keys nor the lines of a new file.
func edits(changes []ops.Version) []ops.Version {
	return slices.DeleteFunc(slices.Clone(changes), func(v ops.Version) bool { return v.Op == config.OpInsert && v.GrayName == "" })
}

// comparison has the contents of a change. They are zero if they are large or no longer stored.
type comparison struct {
	ops.ChangeContents
	// forwards is nil until the contents have been compared.
	forwards *difference
}

// Limits of parsedFile, in texts and in their bytes.
const maxParsed, maxParsedBytes = 32, 512 << 10

// parsedFile has the parsed contents of the file that is being compared, because the content before a change is also the one after
// the previous change.
type parsedFile struct {
	key      config.Key
	contents *format.Contents
}

// of returns the contents for one comparison of k. It drops them if they are of another file, or have grown too large.
func (p *parsedFile) of(k config.Key) *format.Contents {
	isFull := p.contents != nil && (p.contents.Len() >= maxParsed || p.contents.Size() >= maxParsedBytes)
	if p.key != k || isFull {
		p.key, p.contents = k, new(format.Contents)
	}
	return p.contents
}

func hasContents(v *ops.Version) bool { return v.NID != 0 && v.Op != config.OpDelete }

func (b builder) maxSize() int {
	if b.comparesLarge {
		return math.MaxInt32
	}
	return maxSummarized
}

// loadContents reads the contents of those changes that haven't been read yet, all at once.
func (b builder) loadContents(changes []ops.Version) error {
	wanted := make(map[int64]search.Clues)
	for i := range changes {
		if v := &changes[i]; hasContents(v) && b.comparisons[v.NID] == nil {
			wanted[v.NID] = search.Clues{}
			b.comparisons[v.NID] = &comparison{}
		}
	}
	return b.loadMatching(wanted)
}

// loadMatching reads the contents of the changes with these IDs, unless their clues rule them out.
func (b builder) loadMatching(wanted map[int64]search.Clues) error {
	found, err := b.Ops.Activity.ContentsOfAll(b.Ctx.UserContext(), b.Caller(), wanted, b.maxSize())
	for nid, contents := range found {
		b.comparisons[nid] = &comparison{ChangeContents: contents}
	}
	return err
}

// compare returns the difference that a change made. It is empty unless the contents have been loaded.
func (b builder) compare(v *ops.Version, way direction) *difference {
	c := b.comparisons[v.NID]
	if c == nil || c.After == nil {
		return &difference{}
	}
	was, after := cmp.Or(c.Before, &ops.Body{}), c.After
	if max(was.Content.Size(), after.Content.Size()) > b.maxSize() { // a search has loaded them
		return &difference{}
	}
	if way == forwards && c.forwards != nil {
		return c.forwards
	}
	parsed := b.parsed.of(v.Key)
	left, right := b.Ops.Configs.Sides(b.Caller(), ops.Lens{}, was.Content.Using(parsed), after.Content.Using(parsed))
	typ := format.Type(cmp.Or(was.Type, after.Type))
	if typ == format.Text || !typ.Valid() {
		typ = format.Detect(v.Key.DataID, right)
	}
	if way == backwards {
		left, right = right, left
	}
	d := &difference{created: c.Before == nil, typ: typ, before: left, after: right}
	d.KeyChanges, _ = diff.KeysOf(parsed.Of(typ, left), parsed.Of(typ, right)) // a content need not have keys
	if way == forwards {
		c.forwards = d
	}
	return d
}

// keys returns the changed, added and removed keys in `d`, for display in a feed row. It returns nil for a new file.
func (b builder) keys(d *difference) (list []views.Key) {
	if d.created {
		return nil
	}
	w := &b.Words.Parts
	for _, k := range d.Changed {
		list = append(list, keyOf(k, textview.OneLine.Changed(w, k.Before, k.After)))
	}
	for _, k := range d.Added {
		list = b.appendKey(list, d, keyOf(k, textview.OneLine.Added(w.KeyAdded, k.After)), k)
	}
	for _, k := range d.Removed {
		list = b.appendKey(list, d, keyOf(k, textview.OneLine.Removed(w.KeyRemoved, k.Before)), k)
	}
	return list
}

func keyOf(k diff.KeyChange, value components.Value) views.Key {
	key := views.Key{Name: k.Key, Short: lastParts(k.Key, 2), Value: value}
	if len(key.Short) > maxShortKey {
		key.Short = lastParts(k.Key, 1)
	}
	if !mask.Has([]byte(k.Before)) && !mask.Has([]byte(k.After)) {
		key.Change = value.Text()
	}
	return key
}

// lastParts returns the last n parts of a key. A dot in brackets separates none.
func lastParts(key string, n int) string {
	depth := 0
	for i := len(key) - 1; i > 0; i-- {
		switch {
		case key[i] == ']':
			depth++
		case key[i] == '[':
			depth--
		case key[i] == '.' && depth == 0:
			if n--; n == 0 {
				return key[i+1:]
			}
		}
	}
	return key
}

// appendKey appends an added or removed key. For an entry with keys of its own, such as a route, it gives the length of its
// list instead, once.
func (b builder) appendKey(keys []views.Key, d *difference, key views.Key, k diff.KeyChange) []views.Key {
	isEntry := strings.HasSuffix(k.Key, "]") && strings.HasPrefix(k.Before+k.After, "{")
	if !isEntry {
		return append(keys, key)
	}
	list := k.Key[:max(strings.LastIndex(k.Key, "["), 0)]
	if slices.ContainsFunc(keys, func(x views.Key) bool { return x.Name == list }) {
		return keys
	}
	before, after := d.lengths(list)
	if before == after || before == 0 || list == "" {
		return append(keys, key)
	}
	value := textview.OneLine.Changed(&b.Words.Parts, b.Count(before), i18n.Fill(b.w.Entries, b.Count(after)))
	key = views.Key{Name: list, Short: lastParts(list, 1), Value: value, Change: value.Text()}
	return append(keys, key)
}

// lengths returns the number of entries of a list before and after the change. Both are 0 for a list within another, whose
// index may have moved.
func (d *difference) lengths(list string) (before, after int) {
	if d.listsBefore == nil {
		d.listsBefore, d.listsAfter = listLengths(d.typ, d.before), listLengths(d.typ, d.after)
	}
	return d.listsBefore[list], d.listsAfter[list]
}

// listLengths returns the number of entries of each list, by its key. It is empty if the content can't be read.
func listLengths(typ format.Type, content []byte) map[string]int {
	lengths := make(map[string]int)
	fields, err := format.NewContent(typ, content).AllFields()
	if err != nil {
		return lengths
	}
	for _, f := range fields.All {
		if f.Kind == format.List {
			lengths[typ.ShownKey(f.FullKey())] = len(f.Items(func(text string) string { return text }))
		}
	}
	return lengths
}

// summarize adds the first keys that the changes touch or, for a single change without keys, its numbers of lines.
func (b builder) summarize(r *views.Row, changes []ops.Version) error {
	return b.addKeys(r, changes, forwards)
}

func (b builder) addKeys(r *views.Row, changes []ops.Version, way direction) error {
	var keys []views.Key
	seen := make(map[[2]string]bool)
	changes, isSingle := edits(changes), len(changes) == 1
	if err := b.loadContents(changes); err != nil {
		return err
	}
	for i := range changes {
		d := b.compare(&changes[i], way)
		for _, k := range b.keys(d) {
			if id := [2]string{k.Name, k.Value.Text()}; !seen[id] {
				seen[id] = true
				keys = append(keys, k)
			}
		}
		if !isSingle || !d.Empty() || d.created {
			continue
		}
		if lines := diff.Lines(d.before, d.after, diff.Options{}); lines.Added+lines.Removed > 0 {
			r.Delta = i18n.Fill(history.TextsIn(b.Words).LinesPlusMinus, b.Count(lines.Added), b.Count(lines.Removed))
		}
	}
	if b.isSearched != nil && len(keys) > maxKeys {
		others := slices.DeleteFunc(slices.Clone(keys), func(k views.Key) bool { return b.isSearched(k.Name) })
		keys = append(slices.DeleteFunc(keys, func(k views.Key) bool { return !b.isSearched(k.Name) }), others...)
	}
	r.Keys = keys[:min(len(keys), maxKeys)]
	if len(r.Keys) > 1 && keys[0].Short == keys[1].Short {
		keys[0].Short, keys[1].Short = keys[0].Name, keys[1].Name
	}
	if more := len(keys) - maxKeys; more > 0 {
		r.Summary = strings.TrimSuffix(i18n.Fill(b.w.MoreKeys, b.Count(more))+" · "+r.Summary, " · ")
	}
	return nil
}
