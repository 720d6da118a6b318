package publish

import "github.com/nacre-server/nacre/views/i18n"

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
