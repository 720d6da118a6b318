package configview

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const (
	// maxOverlaps limits the other files that a review names for one, and the keys that it names for each.
	maxOverlaps = 5
	// maxOverlapSize is the size in bytes up to which a changed content is compared with other files.
	maxOverlapSize = 1 << 20
)

// Overlaps describes the other files of an application that set the keys of a change. The contents have secrets hidden.
func Overlaps(r *page.Request, finder *ops.OverlapFinder, k config.Key, before, after *format.Content) (m publish.Overlaps) {
	w := publish.OverlapTextsIn(r.Words)
	isLarge := max(len(before.Text()), len(after.Text())) > maxOverlapSize
	if isLarge || after.Type() == format.XML || !finder.HasSiblings(k) {
		return m
	}
	old, _ := before.Settings() // an invalid content sets nothing
	now, _ := after.Settings()
	list, unread := finder.Of(k, old, now)
	for _, o := range list[:min(len(list), maxOverlaps)] {
		file := publish.Overlap{Name: o.File.DataID, Href: page.ConfigURL(o.File, page.TabContent), Changed: o.Changed != nil}
		if o.File.Namespace != k.Namespace {
			file.Place = r.NamespaceName(o.File.Namespace) + " / " + o.File.Group
		} else if o.File.Group != k.Group {
			file.Place = o.File.Group
		}
		for _, p := range o.Changed {
			file.Keys = append(file.Keys, textview.Short(p.Key)+" = "+cmp.Or(textview.Short(p.Value), `""`))
		}
		for _, p := range o.Unchanged {
			file.Keys = append(file.Keys, textview.Short(p.Key))
		}
		if more := len(file.Keys) - maxOverlaps; more > 0 {
			file.Keys, file.More = file.Keys[:maxOverlaps], i18n.Fill(r.Words.Parts.MoreKeys, r.Count(more))
		}
		m.Files = append(m.Files, file)
	}
	var notes []string
	if len(list) > 0 {
		notes = append(notes, w.Order)
	}
	if more := len(list) - maxOverlaps; more > 0 {
		notes = append(notes, i18n.Fill(w.MoreFiles, r.Count(more)))
	}
	if unread > 0 {
		notes = append(notes, i18n.Fill(w.Unread, r.Count(unread)))
	}
	m.Note = strings.Join(notes, " ")
	return m
}
