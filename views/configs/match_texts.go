package configs

import "github.com/nacre-server/nacre/views/i18n"

// MatchTexts contains the texts of the matches of a search, and of the actions on them. If a text has placeholders, the comment
// next to it lists their values.
type MatchTexts struct {
	Column                      string
	Matches, Configs            string // number
	Found, FoundAtLeast, Chosen string // Matches, Configs
	ChosenStale, AlsoStale      string // number
	FoundByName                 string // Found, number
	More, SelectAll             string // number
	SelectResult, AllSelected   string
	Selected                    string // number
	Unsearched                  string // number
	NoneSelected, DeleteConfigs string

	SetValue, Replace, RemoveKey        string
	SetTitle, ReplaceTitle, RemoveTitle string
	Value, NoValue                      string
	Find, With, NoFind                  string
	Breaks                              string // line, problem
	Current                             string // key, value
	SetSummary, RemoveSummary           string // keys
	SelectedKeys                        string
	SetDone, ReplaceDone, RemoveDone    string // Keys or Matches, Configs
	Keys                                string // number
	Unchanged                           string // number, matches

	SkipNoKey, SkipCanary, SkipSame, SkipNoText string // matches
	SkippedIn                                   string // matches, data ID
	NotChanged                                  string

	SameSecret, KeepOld     string // number
	SameHint, SameIsPartial string
	SameElsewhere           string // data IDs
}

var matchTexts = i18n.Add(&MatchTexts{
	Column: "Matches", Matches: "%s match{|es}", Configs: "%s configuration{|s}",
	Found: "%s in %s", FoundAtLeast: "At least %s in %s", FoundByName: "%s, and %s more by name or description",
	More: "%s more", SelectAll: "Select all %s", SelectResult: "Select all results", AllSelected: "All results selected",
	Selected:     "Matches selected: %s",
	Unsearched:   "%s configuration{ wasn't|s weren't} searched, because the whole content is hidden:",
	NoneSelected: "No matches selected.", Chosen: "You selected %s in %s.", DeleteConfigs: "Delete configurations",
	ChosenStale: "You selected matches in %s configuration{ that has|s that have} changed since the search.",
	AlsoStale:   "You also selected matches in %s configuration{ that has|s that have} changed since the search.",

	SetValue: "Set value…", Replace: "Replace…", RemoveKey: "Remove key…",
	SetTitle: "Set value", ReplaceTitle: "Replace text", RemoveTitle: "Remove key",
	Value: "New value", NoValue: "Enter the new value.",
	Find: "Find (ignoring case)", With: "Replace with", NoFind: "Enter the text to find.",
	Breaks: "Invalid after replacing, line %s: %s", Current: "%s: %s",
	SetSummary: "Set %s", RemoveSummary: "Remove %s", SelectedKeys: "keys from a search",
	SetDone: "Set %s in %s.", ReplaceDone: "Replaced %s in %s.", RemoveDone: "Removed %s from %s.",
	Keys: "%s key{|s}", Unchanged: "%s selected match{ wasn't|es weren't} changed: %s.",

	SkipNoKey:  "Not changed, because only single keys of YAML, properties, JSON and TOML can be edited: %s.",
	SkipCanary: "Not changed, because only published versions are edited, and no canaries: %s.",
	SkipSame:   "Already as entered: %s.",
	SkipNoText: "Not changed, because the text isn't written there: %s.",
	SkippedIn:  "%s in %s", NotChanged: "Not changed",

	SameSecret: "%s other key{ holds|s hold} the same secret", KeepOld: "%s other key{ keeps|s keep} the old secret.",
	SameHint:      "Select the keys that get the new value too.",
	SameIsPartial: "There is too much to compare, so further keys may hold the same secret.",
	SameElsewhere: "The old secret is also in %s, where it isn't a key that can be set. Change it in the editor.",
}, &MatchTexts{
	Column: "匹配项", Matches: "%s 处匹配", Configs: "%s 个配置",
	Found: "%s，涉及 %s", FoundAtLeast: "至少 %s，涉及 %s", FoundByName: "%s；另有 %s 个配置的名称或描述匹配",
	More: "另有 %s 处", SelectAll: "选择全部 %s 项", SelectResult: "选择全部结果", AllSelected: "已选择全部结果",
	Selected:     "已选择 %s 处匹配",
	Unsearched:   "有 %s 个配置的内容整体隐藏，未被搜索：",
	NoneSelected: "未选择匹配项。", Chosen: "已选择 %s，涉及 %s。", DeleteConfigs: "删除配置",
	ChosenStale: "所选匹配项所在的 %s 个配置在搜索后已变更。", AlsoStale: "另有 %s 个所选配置在搜索后已变更。",

	SetValue: "设置值…", Replace: "替换…", RemoveKey: "删除配置项…",
	SetTitle: "设置值", ReplaceTitle: "替换文本", RemoveTitle: "删除配置项",
	Value: "新值", NoValue: "请输入新值。",
	Find: "查找（不区分大小写）", With: "替换为", NoFind: "请输入要查找的文本。",
	Breaks: "替换后格式无效，第 %s 行：%s", Current: "%s：%s",
	SetSummary: "设置 %s", RemoveSummary: "删除 %s", SelectedKeys: "搜索到的配置项",
	SetDone: "已设置 %s，涉及 %s。", ReplaceDone: "已替换 %s，涉及 %s。", RemoveDone: "已删除 %s，涉及 %s。",
	Keys: "%s 个配置项", Unchanged: "所选匹配项中有 %s 处未更改：%s。",

	SkipNoKey:  "只能编辑 YAML、properties、JSON 和 TOML 中的单个配置项，以下内容不会更改：%s。",
	SkipCanary: "只编辑正式版本，灰度版本中的以下内容不会更改：%s。",
	SkipSame:   "以下内容已与输入一致：%s。",
	SkipNoText: "以下位置没有该文本，不会更改：%s。",
	SkippedIn:  "%s（%s）", NotChanged: "不更改",

	SameSecret: "另有 %s 个配置项使用相同的敏感值", KeepOld: "另有 %s 个配置项仍使用旧的敏感值。",
	SameHint:      "请勾选同样要改为新值的配置项。",
	SameIsPartial: "需要对比的内容过多，可能还有其他配置项使用相同的敏感值。",
	SameElsewhere: "%s 中也有旧的敏感值，但它不是可以单独设置的配置项，请在编辑器中修改。",
})

// MatchTextsIn returns the texts in the language of w.
func MatchTextsIn(w *i18n.Words) *MatchTexts { return matchTexts.In(w) }
