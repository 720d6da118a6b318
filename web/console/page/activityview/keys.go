package activityview

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
)

// Limits of a summary: the size of the contents in bytes, the length of a value in characters, and the number of keys.
const (
	maxSummarized = 64 << 10
	maxValue      = 32
	maxKeys       = 3
)

// difference is what a change did to a content, with all secrets hidden.
type difference struct {
	diff.KeyChanges
	// added and removed count lines. They are set only if no key has changed.
	added, removed int
	created        bool
}

// compare returns the difference that a history row made. It is empty if the contents are large or no longer stored.
func (b builder) compare(v *ops.Version) (d difference, _ error) {
	if v.NID == 0 || v.Op == config.OpDelete {
		return d, nil
	}
	before, after, known, err := b.Ops.Activity.Contents(b.Ctx.UserContext(), b.Caller(), v.NID)
	was := cmp.Or(before, &ops.Body{})
	if err != nil || !known || max(was.Content.Size(), after.Content.Size()) > maxSummarized {
		return d, err
	}
	left, right := b.Ops.Configs.Sides(b.Caller(), ops.Lens{}, was.Content, after.Content)
	typ := format.Type(cmp.Or(was.Type, after.Type))
	if typ == format.Text || !typ.Valid() {
		typ = format.Detect(v.Key.DataID, right)
	}
	d.created = before == nil
	if d.KeyChanges, err = diff.Keys(typ, left, right); err != nil || d.Empty() { // a content need not have keys
		lines := diff.Lines(left, right, diff.Options{})
		d.added, d.removed = lines.Added, lines.Removed
	}
	return d, nil
}

// keys describes the changed keys. Those of a new content aren't news.
func (d *difference) keys() (list []views.Key) {
	if d.created {
		return nil
	}
	for _, k := range d.Changed {
		list = append(list, views.Key{Name: k.Key, Change: unlessSecret(k, shortChange(k.Before, k.After))})
	}
	for _, k := range d.Added {
		list = append(list, views.Key{Name: "+ " + k.Key, Change: unlessSecret(k, short(k.After))})
	}
	for _, k := range d.Removed {
		list = append(list, views.Key{Name: "− " + k.Key})
	}
	return list
}

func unlessSecret(k diff.KeyChange, text string) string {
	if mask.Has([]byte(k.Before)) || mask.Has([]byte(k.After)) {
		return ""
	}
	return text
}

// summarize adds the first keys that the changes touch or, for a single change without keys, its numbers of lines.
func (b builder) summarize(r *views.Row, changes []ops.Version) error {
	var keys []views.Key
	seen := make(map[views.Key]bool)
	for i := range changes {
		d, err := b.compare(&changes[i])
		if err != nil {
			return err
		}
		for _, k := range d.keys() {
			if !seen[k] {
				seen[k] = true
				keys = append(keys, k)
			}
		}
		if len(changes) == 1 && d.added+d.removed > 0 && !d.created {
			r.Delta = i18n.Fill(history.TextsIn(b.Words).LinesPlusMinus, b.Count(d.added), b.Count(d.removed))
		}
	}
	r.Keys = keys[:min(len(keys), maxKeys)]
	if more := len(keys) - maxKeys; more > 0 {
		r.Summary = strings.TrimSuffix(i18n.Fill(b.w.MoreKeys, b.Count(more))+" · "+r.Summary, " · ")
	}
	return nil
}

func short(value string) string {
	if runes := []rune(value); len(runes) > maxValue {
		return string(runes[:maxValue]) + "…"
	}
	return cmp.Or(value, `""`)
}

// shortChange shows two values from shortly before their first difference, if that would otherwise be cut off.
func shortChange(before, after string) string {
	a, b := []rune(before), []rune(after)
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	if same >= maxValue && before != after {
		from := same - maxValue/3
		before = "…" + string(a[from:])
		after = "…" + string(b[from:])
	}
	return short(before) + " → " + short(after)
}
