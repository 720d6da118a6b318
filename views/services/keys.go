package services

import (
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// Keys is the tab with the keys of all files that an application uses.
type Keys struct {
	Texts       *KeyTexts
	Twice, Once KeySection
	// Notes name the files whose keys are not shown, or whose values the application may lack.
	Notes []string
	Pager *components.Pager
	// Empty replaces the sections if it isn't nil.
	Empty *components.Empty
}

// KeySection is a table of keys. Count is the number of its rows on all pages.
type KeySection struct {
	ID, Title, Count, Hint string
	Rows                   []KeyRow
}

// KeyRow is a key with its values. Name is the last part of the key, and Path the rest. More counts the values that are left out.
type KeyRow struct {
	Path, Name, EditHref, More string
	Values                     []KeyValue
}

// KeyValue is the value of a key in one file. Changed and Author describe the last change of the file.
type KeyValue struct {
	File           clients.Link
	Value, Profile string
	// NotYet says why the application may lack the published version of the file. It is "" if it has that version.
	NotYet              string
	IsRepeat            bool
	Changed             components.Moment
	Author, HistoryHref string
}

// KeyTexts contains the texts of the tab Keys.
type KeyTexts struct {
	Tabs, OverviewTab, KeysTab, FilterKeys       string
	SetTwice, SetOnce, LoadOrder                 string
	KeyColumn, ValueColumn, SameValue            string
	NoUsedKeys, NoUsedKeysText, NoKeyMatches     string
	FilesWithoutKeys, FilesTooLarge, FilesNotYet string // data IDs
}

var keyTexts = i18n.Add(&KeyTexts{
	Tabs: "Application tabs", OverviewTab: "Overview", KeysTab: "Keys", FilterKeys: "Filter by key, file or value",
	SetTwice: "Set more than once", SetOnce: "Set once",
	LoadOrder: "The application's load order decides which value it uses. Nacre can't see that order.",
	KeyColumn: "Key", ValueColumn: "Value", SameValue: "Same value",
	NoUsedKeys: "No keys", NoKeyMatches: "No matching keys",
	NoUsedKeysText:   "Keys appear here when the application reads a configuration in this namespace, or subscribes to it.",
	FilesWithoutKeys: "Not shown, because their contents are hidden, invalid or without keys: %s.",
	FilesTooLarge:    "Not shown, because the files are too large together: %s.",
	FilesNotYet:      "These are the published values. The application may still use other values from %s.",
}, &KeyTexts{
	Tabs: "应用选项卡", OverviewTab: "概览", KeysTab: "配置项", FilterKeys: "按配置项、文件或值筛选",
	SetTwice: "多处设置", SetOnce: "仅一处设置",
	LoadOrder: "应用使用哪个值取决于它的加载顺序。Nacre 无法得知该顺序。",
	KeyColumn: "配置项", ValueColumn: "值", SameValue: "值相同",
	NoUsedKeys: "没有配置项", NoKeyMatches: "没有匹配的配置项",
	NoUsedKeysText:   "应用读取或监听此命名空间中的配置后，配置项会显示在这里。",
	FilesWithoutKeys: "以下文件的内容已隐藏、无效或没有配置项，因此未显示：%s。",
	FilesTooLarge:    "文件总量过大，以下文件未显示：%s。",
	FilesNotYet:      "这里显示的是已发布的值。对于以下文件，应用可能仍在使用其他值：%s。",
})

// KeyTextsIn returns the texts in the language of w.
func KeyTextsIn(w *i18n.Words) *KeyTexts { return keyTexts.In(w) }
