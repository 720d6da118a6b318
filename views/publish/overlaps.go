package publish

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// Overlaps are the other files of an application that set the same keys. Note is "" if there is nothing to say.
type Overlaps struct {
	Files []Overlap
	Note  string
}

// Overlap is one such file. Place is its group or namespace, if these differ.
type Overlap struct {
	Name, Href, Place string
	Keys              []string
	More              string
	// Changed means that the change touches one of the keys.
	Changed bool
}

// MoveBelow moves each key that is among the rows to its row. A key that the other file spells differently stays.
func (m *Overlaps) MoveBelow(w *OverlapTexts, rows []components.KeyChange) {
	for i := range m.Files {
		f := &m.Files[i]
		f.Keys = slices.DeleteFunc(f.Keys, func(setting string) bool {
			for j := range rows {
				if value, ok := strings.CutPrefix(setting, rows[j].Key+" = "); ok {
					rows[j].AlsoIn = append(rows[j].AlsoIn, components.OtherFile{Label: w.AlsoIn, Name: f.Name, Href: f.Href, Place: f.Place, Value: "= " + value})
					return true
				}
			}
			return false
		})
	}
	m.Files = slices.DeleteFunc(m.Files, func(f Overlap) bool { return len(f.Keys) == 0 && f.More == "" })
}

// OverlapTexts contains the texts of Overlaps.
type OverlapTexts struct {
	AlsoIn, Order     string
	MoreFiles, Unread string // number of files
}

var overlapTexts = i18n.Add(&OverlapTexts{
	AlsoIn: "Also set in", Order: "The order in which the application loads its files decides which value it uses.",
	MoreFiles: "More files with the same keys: %s.", Unread: "%s related file{|s} could not be checked for the same keys: too many or too large.",
}, &OverlapTexts{
	AlsoIn: "同名配置项见", Order: "应用加载配置的顺序决定最终生效的值。",
	MoreFiles: "另有 %s 个配置包含同名配置项。", Unread: "有 %s 个相关配置因数量过多或内容过大，未检查同名配置项。",
})

// OverlapTextsIn returns the texts in the language of w.
func OverlapTextsIn(w *i18n.Words) *OverlapTexts { return overlapTexts.In(w) }
