// Package manual contains the view of the manual.
package manual

import (
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
)

// Model is a page of the manual. HTML is its content, and TextLang the language tag of that.
type Model struct {
	layout.Page
	Texts *Texts
	// Parts is the table of contents, in the order of Texts.Parts.
	Parts          [5][]Link
	HTML, TextLang string
}

// Link is an entry of the table of contents: a page or, in Sections, a section of the current page.
type Link struct {
	Href, Text string
	Lang       string // of a page and its sections
	Current    bool
	Sections   []Link
}

// Texts contains the texts that the console shows around a page of the manual.
type Texts struct {
	Pages, NotFound string
	// Parts are the headings of the table of contents.
	Parts [5]string
	// Language is the notice that a page is in English, for users of other languages.
	Language string
}

var texts = i18n.Add(&Texts{
	Pages: "Pages of the manual", NotFound: "The manual has no such page.", Language: "This page is in English.",
	Parts: [...]string{"Start", "Use", "Operate", "Look up", "Reference"},
}, &Texts{
	Pages: "手册目录", NotFound: "手册中没有该页面。", Language: "本页只有英文版。",
	Parts: [...]string{"入门", "使用", "运维", "查阅", "参考"},
})

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }
