package layout

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/views/i18n"
)

// paletteIcons contains the icons that the command palette uses in addition to the icons of the navigation.
var paletteIcons = []string{"config", "services", "namespaces", "clients", "user", "search", "plus", "manual", "language", "theme-auto", "theme-light", "theme-dark"}

type shortcut struct {
	keys []string
	text string
}

func keyHelp(p *Page) []shortcut {
	w := &p.Words.Frame
	list := []shortcut{
		{[]string{"Ctrl", "K"}, w.KeyPalette},
		{[]string{"/"}, w.KeySearch},
		{[]string{"J", "K"}, w.KeyMove},
		{[]string{"Enter"}, w.KeyOpen},
		{[]string{"X"}, w.KeySelect},
		{[]string{"C"}, w.KeyNew},
		{[]string{"E"}, w.KeyEdit},
		{[]string{"H"}, w.KeyHistory},
		{[]string{"L"}, w.KeyListeners},
		{[]string{"Ctrl", "Enter"}, w.KeyPublish},
		{[]string{"Alt", "N"}, w.KeyNamespace},
		{[]string{"Esc"}, w.KeyEscape},
		{[]string{"?"}, w.KeyHelp},
	}
	for _, i := range slices.Concat(p.Nav, p.OtherPages) {
		if i.Key != "" {
			list = append(list, shortcut{[]string{"G", strings.ToUpper(i.Key)}, i18n.Fill(w.KeyGo, i.Text)})
		}
	}
	return list
}
