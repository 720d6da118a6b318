package rules

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about validation rules. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Title                             string
	New, NewTitle                     string
	Name, AppliesTo, Effect, Changed  string
	Enforced, Warns                   string
	AllNamespaces                     string
	None, NoneText                    string
	Namespaces, NamespacesHint        string
	Group, DataID, PatternHint        string
	Schema, Settings                  string
	Enforce, EnforceHint              string
	OwnSchema, OwnSchemaHint          string
	Check                             string
	SaveAnyway                        string
	NameBad, PatternBad               string
	SchemaBad, TwoSchemas             string
	NameTaken                         string // name
	Conflict, RemoveChanged           string // name
	BrokenText                        string // number of configurations
	Back                              string
	Unlisted                          string // number of configurations
	Existing                          string
	AllValid                          string // number of configurations
	SomeBroken                        string // broken configurations, checked configurations (counts)
	Partly                            string // checked configurations, all configurations (counts)
	Unmatched                         string
	Place                             string // line, key
	Line                              string // line
	More                              string
	Saved, Removed                    string // name
	RemoveTitle                       string // name
	RemoveText, RemoveStays, ReadOnly string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Validation rules",
	New:   "New rule", NewTitle: "New validation rule",
	Name: "Name", AppliesTo: "Applies to", Effect: "Effect", Changed: "Changed",
	Enforced: "Enforced", Warns: "Warning only", AllNamespaces: "All namespaces",
	None: "No validation rules", NoneText: "A rule checks configurations against a JSON Schema before they are published, and completes keys in the editor.",
	Namespaces: "Namespaces", NamespacesHint: "IDs, separated by commas. * for all.",
	Group: "Group", DataID: "Data ID", PatternHint: "* stands for any text, for example application*.yml.",
	Schema: "JSON Schema", Settings: "Settings",
	Enforce: "Refuse invalid contents", EnforceHint: "In the console and all APIs. Otherwise the editor only warns.",
	OwnSchema: "Use the schema of each configuration", OwnSchemaHint: "From its attribute “schema”, if that contains a JSON Schema.",
	Check: "Check configurations", SaveAnyway: "Enforce anyway",
	NameBad:       "Enter 1 to 128 characters.",
	NameTaken:     "A rule with the name %s exists. Choose another name.",
	PatternBad:    "Enter names or patterns of 1 to 256 characters, without spaces.",
	SchemaBad:     "This is not a valid JSON Schema. Fix the errors below.",
	TwoSchemas:    "You entered a schema, but the rule uses the schema of each configuration. Turn that off, or clear the schema.",
	RemoveChanged: "Another user has changed %s, so it was not deleted. This is its current version.",
	Conflict:      "Another user has changed or deleted %s. Open the rule again to see its current version.",
	BrokenText:    "%s existing configuration{|s} break{s|} this rule. Applications keep their content, but the next change must follow the rule.",
	Back:          "Back to rules", Unlisted: "%s more not listed",
	Existing: "Existing configurations",
	AllValid: "%s configuration{|s} checked: no problems.", SomeBroken: "%s of %s checked configurations break this rule.",
	Partly: "Checked %s of %s so far.", Unmatched: "No existing configuration matches this rule.",
	Place: "Line %s, %s", Line: "Line %s", More: "Check more",
	Saved: "Saved %s.", Removed: "Deleted %s.",
	RemoveTitle: "Delete %s?", RemoveText: "Contents are no longer checked against this rule.", RemoveStays: "Configurations are not changed.",
	ReadOnly: "You can change this rule only with write permission for all configurations that it applies to.",
}

var chinese = Texts{
	Title: "校验规则",
	New:   "新建规则", NewTitle: "新建校验规则",
	Name: "名称", AppliesTo: "适用范围", Effect: "方式", Changed: "修改时间",
	Enforced: "强制", Warns: "仅警告", AllNamespaces: "全部命名空间",
	None: "没有校验规则", NoneText: "规则在发布前使用 JSON Schema 校验配置，并在编辑器中补全键。",
	Namespaces: "命名空间", NamespacesHint: "命名空间 ID，以逗号分隔，* 表示全部。",
	Group: "Group", DataID: "Data ID", PatternHint: "* 表示任意文本，例如 application*.yml。",
	Schema: "JSON Schema", Settings: "设置",
	Enforce: "拒绝不符合规则的内容", EnforceHint: "对控制台和所有 API 生效。不勾选时编辑器仅显示警告。",
	OwnSchema: "使用各配置自己的 Schema", OwnSchemaHint: "取自配置的 schema 属性（内容为 JSON Schema 时）。",
	Check: "检查现有配置", SaveAnyway: "仍然强制",
	NameBad:       "请输入 1 到 128 个字符。",
	NameTaken:     "已存在名为 %s 的规则，请使用其他名称。",
	PatternBad:    "请输入 1 到 256 个字符的名称或通配模式，不能包含空格。",
	SchemaBad:     "不是有效的 JSON Schema，请修正以下错误。",
	TwoSchemas:    "已填写 Schema，但该规则使用各配置自己的 Schema。请关闭该选项，或清空 Schema。",
	RemoveChanged: "%s 已被其他用户修改，因此未删除。以下是当前版本。",
	Conflict:      "%s 已被其他用户修改或删除，请重新打开该规则查看当前版本。",
	BrokenText:    "现有 %s 个配置不符合该规则。应用继续使用现有内容，但下次修改时必须符合规则。",
	Back:          "返回规则列表", Unlisted: "另有 %s 个未列出",
	Existing: "现有配置",
	AllValid: "已检查 %s 个配置，没有问题。", SomeBroken: "%s 个配置不符合规则，共检查 %s 个。",
	Partly: "目前已检查 %s 个，共 %s 个。", Unmatched: "没有现有配置匹配该规则。",
	Place: "第 %s 行，%s", Line: "第 %s 行", More: "继续检查",
	Saved: "已保存 %s。", Removed: "已删除 %s。",
	RemoveTitle: "删除 %s？", RemoveText: "内容将不再按该规则校验。", RemoveStays: "现有配置不受影响。",
	ReadOnly: "需要拥有该规则所涉及全部配置的写权限才能修改。",
}
