// Package layout contains the layout around every page of the console.
package layout

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// Page contains the data of the layout.
type Page struct {
	// AnswersForm means that the page is the response to a POST, which a script replaces in the browser's history.
	AnswersForm bool
	// Refusal says why a form of this page was refused, "" for none.
	Refusal string

	Words *i18n.Words
	Title string
	// CSS, JS, Icon and Font are the URLs of the assets.
	CSS, JS, Icon, Font string
	Version             string
	// Theme is "light", "dark", or "auto" to follow the system setting.
	Theme string
	// Nonce is the nonce of the content security policy, which the editor's styles need. CSRF is the token
	// for forms and scripts.
	Nonce, CSRF string
	// InputKey encrypts the typed text that the browser stores. It is masked like CSRF.
	InputKey string
	// ServerMs is the server's time in ms since 1970. Scripts use it to calculate relative times
	// independently of the browser's clock.
	ServerMs string
	// User is the signed-in user. If it is "", the page has no navigation.
	User string
	// CurrentURL is the path and query of this page. Forms use it to return to this page.
	CurrentURL string
	// Nav has the menu items. OtherPages has the pages within them, which the palette finds.
	Nav, OtherPages []Item
	// NamespaceLinks are the links below the namespaces in the menu that switches the namespace.
	NamespaceLinks []Item
	// MenuScope is the namespace that the numbers in the menu are about, "" for all.
	MenuScope string
	// ItemTabs are the tabs of the current menu item, whose name is ItemName.
	ItemTabs []components.Tab
	ItemName string
	// Zone names the time zone of the page. ZoneOffset is its offset in minutes, "" if the page can't be reloaded.
	Zone, ZoneOffset string
	// AllNamespaces reports whether the page is about all namespaces. Namespace.ID is then the one selected last.
	AllNamespaces bool
	// Help links to the part of the manual that explains this page, "" for none.
	Help       string
	Namespace  Namespace
	Namespaces []Namespace
	Themes     []Choice
	Languages  []Choice
	// Insecure warns that the server doesn't require a login. NotReady warns that the server isn't ready.
	// Each is "" if there is nothing to warn about.
	Insecure, NotReady string
	// Announces means that the server has an announcement file, whose current text is Announcement.
	Announces    bool
	Announcement []Phrase
	// ShowsHealth means that the page itself shows the state of the server, instead of NotReady.
	ShowsHealth bool
	// UnknownNamespace warns that the user typed a namespace that doesn't exist.
	UnknownNamespace string
	Toast            *Toast
}

// Item is an entry in the navigation. Users can open the page by pressing G and then the letter in Key.
type Item struct {
	Href, Text, Icon, Key string
	Current               bool
	// Count is the number of items awaiting the user's action, "" for none. Urgent shows it as an alarm.
	Count  string
	Urgent bool
	// Aliases are other names for the palette, separated by commas.
	Aliases string
}

// Namespace is an entry in the namespace menu.
type Namespace struct {
	ID, Name, Href string
	Current        bool
	// Hue is the color: "0" to "11", "all", or "prod" for protected namespaces.
	Hue string
	// Count is the number of configurations in the namespace. Incidents is the text that counts its open incidents, or ""
	// if there are none.
	Count, Incidents string
	// Protected reports whether the name of the namespace looks like production.
	Protected bool
}

// Choice is an option of a user preference, such as the language.
type Choice struct {
	Tag, Name, Href string
	Current         bool
}

// Toast is a message about the last action.
type Toast struct {
	Text string
	// Failed means that the action failed.
	Failed bool
	// NextText and NextHref are a link to the next step, "" for none.
	NextText, NextHref string
	// UndoAction is the target of the undo form and Undo contains its fields. They are empty if the action
	// can't be undone.
	UndoAction string
	Undo       []Field
}

// Field is a hidden field of a form.
type Field struct{ Name, Value string }
