package configs

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of the configuration list and of actions on several configurations. If a text has
// placeholders, the comment next to it lists their values.
type Texts struct {
	Title, SearchLabel, SearchHint, New         string
	Total                                       string // number of configurations
	Behind                                      string // number
	Broken, BrokenEarlier                       string
	Found                                       string // found, total
	FoundMore                                   string // found so far, total
	AllTypes                                    string
	ByApp, NoApplication                        string
	Compare                                     string
	Ungroup                                     string
	ColumnDesc, ColumnListeners                 string
	SelectAll, WithSelected, Export, Clone, Tag string
	HitLine, HitVariant, HitDesc, HitGroup      string // HitLine: number; HitVariant: name
	Variants, VariantsOnly                      string // Variants: number
	FilterBy                                    string // search of the link
	FindIn                                      string // search text

	HelpTitle, HelpWords, HelpStar, HelpQuotes, HelpNot     string
	HelpGroup, HelpNamespace, HelpType, HelpTag             string
	HelpApp, HelpOwner, HelpBy, HelpKey, HelpValue, HelpAge string
	HelpListener, HelpRead                                  string

	EmptyTitle, EmptyText, EmptyConnect string // EmptyTitle: namespace
	EmptyImport, EmptyReadable          string
	NoneTitle, NoneIn, NoneInAll        string // NoneIn: search, namespace; NoneInAll: search
	ShowDeleted                         string // number of configurations
	WidenAll, WidenClear                string // WidenClear: namespace

	NoneSelected, DeleteTitle, DeleteTitleOne, DeleteText string // DeleteTitle: number of configurations
	DeleteChanged                                         string
	DeletedMany, DeletedNone                              string // DeletedMany: number of configurations
	Omitted                                               string // number of configurations

	CloneInEditor                         string
	CloneTitle, CloneTitleOne, CloneText  string // CloneTitle: number of configurations
	CloneNoTarget, CloneButton            string
	Cloned                                string // Cloned: number, namespace
	CloneTwice                            string
	CloneName, CloneGroup, CloneGroupHint string
	Stopped                               string // reason
	ConfirmMismatch                       string // text to type

	DraftsPublished                                  string // number
	DraftEncrypted                                   string
	Drafts                                           string // number
	DraftsText                                       string
	DraftsTitle, DraftsNone, DraftProblem, DraftOpen string

	TagTitle, TagTitleOne, TagAdd, TagRemove, TagHint string // TagTitle: number of configurations
	TagNone, TagSame, Tagged                          string // Tagged: number
	TagInBoth                                         string // tag

	CloneMissing                  string // data ID
	CloneOverwrites, ClonePromote string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Configurations", SearchLabel: "Search configurations", SearchHint: "Data ID, content or key", New: "New configuration",
	Total: "%s configuration{|s}", Found: "%s of %s configuration{|s}", FoundMore: "At least %s of %s configuration{|s}",
	Behind: "has not reached %s client{|s} for over a minute",
	Broken: "failed after its last change", BrokenEarlier: "failed after an earlier change",
	AllTypes: "All types",
	ByApp:    "Group by application", NoApplication: "No application", ColumnDesc: "Description", ColumnListeners: "Received",
	Compare:   "Compare namespaces",
	Ungroup:   "Ungroup",
	SelectAll: "Select all on this page", WithSelected: "With selected", Export: "Export ZIP", Clone: "Copy…", Tag: "Tags…",
	HitLine: "line %s", HitVariant: "canary %s", HitDesc: "description", HitGroup: "group",
	Variants: "%s canar{y|ies}", VariantsOnly: "Canary only",
	FilterBy: "Filter by %s", FindIn: "Search for “%s” in names and contents",

	HelpTitle: "Search syntax",
	HelpWords: "Matches names, groups, descriptions, contents and key paths, ignoring case. All words must match.",
	HelpStar:  "Data IDs; * matches any text", HelpQuotes: "Exact phrase; also escapes colons and stars", HelpNot: "Excludes a word",
	HelpGroup: "Part of the group name", HelpNamespace: "Namespace name or ID", HelpType: "Format: yaml, json, properties, toml, xml, html, text", HelpTag: "Tag",
	HelpApp: "Part of the application name", HelpOwner: "Part of the owning team's name", HelpBy: "Last modified by", HelpKey: "Whole parts of a key path", HelpValue: "Part of a value; combined with key:, both must match the same line",
	HelpAge: "Modified in the last 7 days; use > for earlier; units m, h, d, w", HelpListener: "Clients: none, any, or behind (one has not received the last change)",
	HelpRead: "Not read by any application in the last 30 days",

	EmptyTitle: "No configurations in %s", EmptyText: "Create a configuration here, or publish one with the API:",
	EmptyConnect: "Connect application", EmptyImport: "Import ZIP",
	EmptyReadable: "Configurations that you have access to appear here.",
	NoneTitle:     "No matches", NoneIn: "No configuration matches “%s” in the namespace %s.", NoneInAll: "No configuration matches “%s” in any namespace.",
	ShowDeleted: "Show %s deleted configuration{|s}",
	WidenAll:    "Search all namespaces", WidenClear: "Show all in %s",

	NoneSelected: "No configurations selected.", DeleteTitle: "Delete %s configuration{|s}?", DeleteTitleOne: "Delete this configuration?",
	DeleteText:    "Their clients are notified. You can restore deleted configurations from their history.",
	DeleteChanged: "A selected configuration changed after the list was loaded.",
	DeletedMany:   "Deleted %s configuration{|s}. You can restore them under Deleted configurations.", DeletedNone: "The selected configurations were already deleted.",
	Omitted: "%s of the selected configurations excluded: no write permission.",

	CloneTitle: "Copy %s configuration{|s}", CloneTitleOne: "Copy configuration", CloneText: "Copies the content, format, description, tags, application and owner, and the secrets that you may read. Canaries are not copied. " +
		"To fill a stage, use Promote instead, which asks for its own hosts and passwords.",
	CloneNoTarget: "Select a target namespace.", CloneButton: "Copy",
	CloneInEditor: "Open in editor",
	CloneTwice:    "Same name as another copy",
	CloneName:     "Copy %s as", CloneGroup: "Target group", CloneGroupHint: "Same group",
	Cloned: "Copied %s configuration{|s} to %s.", Stopped: "The other configurations were not changed: %s",
	ConfirmMismatch: "Type %s to confirm. Nothing was changed.",

	DraftsPublished: "Published %s configuration{|s}.", DraftEncrypted: "Encrypted: only the application can change it.",
	Drafts: "%s draft{|s}", DraftsTitle: "Publish drafts", DraftsNone: "You have no drafts in this namespace.",
	DraftsText:   "The selected drafts are published together, as one change.",
	DraftProblem: "This draft has errors, or the configuration has changed since.", DraftOpen: "Open draft",

	TagTitle: "Tags of %s configuration{|s}", TagTitleOne: "Edit tags", TagAdd: "Add", TagRemove: "Remove", TagHint: "Separate tags with commas.",
	TagNone: "Enter at least one tag to add or remove.", TagSame: "The configurations already have these tags.",
	TagInBoth: "The tag %s can't be both added and removed. Enter it in one field only.",
	Tagged:    "Updated the tags of %s configuration{|s}.",

	CloneOverwrites: "Select it to replace all its values, including hosts and passwords.", ClonePromote: "Promote changes only",
	CloneMissing: "%s has no published version to copy.",
}

var chinese = Texts{
	Title: "配置列表", SearchLabel: "搜索配置", SearchHint: "Data ID、内容或键", New: "新建配置",
	Total: "共 %s 个配置", Found: "找到 %s 个，共 %s 个配置", FoundMore: "至少找到 %s 个，共 %s 个配置",
	Behind: "超过 1 分钟仍有 %s 个客户端未收到",
	Broken: "在最近一次变更后出现故障", BrokenEarlier: "在较早的一次变更后出现故障",
	AllTypes: "全部格式",
	ByApp:    "按应用分组", NoApplication: "不属于应用", ColumnDesc: "描述", ColumnListeners: "已收到",
	Compare:   "对比命名空间",
	Ungroup:   "取消分组",
	SelectAll: "选择本页全部", WithSelected: "对所选配置", Export: "导出 ZIP", Clone: "复制…", Tag: "标签…",
	HitLine: "第 %s 行", HitVariant: "灰度版本 %s", HitDesc: "描述", HitGroup: "Group",
	Variants: "%s 个灰度版本", VariantsOnly: "仅有灰度版本",
	FilterBy: "按 %s 筛选", FindIn: "在名称和内容中搜索“%s”",

	HelpTitle: "搜索语法",
	HelpWords: "匹配名称、Group、描述、内容和键路径，不区分大小写；多个词须全部匹配。",
	HelpStar:  "匹配 Data ID，* 表示任意文本", HelpQuotes: "精确匹配短语；其中的冒号和星号按普通字符处理", HelpNot: "排除某个词",
	HelpGroup: "Group，模糊匹配", HelpNamespace: "命名空间的名称或 ID", HelpType: "格式：yaml、json、properties、toml、xml、html、text", HelpTag: "标签",
	HelpApp: "归属应用，模糊匹配", HelpOwner: "负责团队，模糊匹配", HelpBy: "最后修改人", HelpKey: "键路径中完整的一段或几段", HelpValue: "值，模糊匹配；与 key: 同用时须在同一行",
	HelpAge: "最近 7 天内修改；用 > 表示更早；单位 m、h、d、w（分、时、天、周）", HelpListener: "客户端：none（无）、any（有）、behind（至少一个未收到）",
	HelpRead: "最近 30 天内没有被任何应用读取",

	EmptyTitle: "%s 中没有配置", EmptyText: "在此新建配置，或通过 API 发布：",
	EmptyConnect: "接入应用", EmptyImport: "导入 ZIP",
	EmptyReadable: "您有权查看的配置会显示在这里。",
	NoneTitle:     "无匹配结果", NoneIn: "没有配置匹配“%s”（命名空间 %s）。", NoneInAll: "全部命名空间中都没有配置匹配“%s”。",
	ShowDeleted: "查看 %s 个已删除的配置",
	WidenAll:    "搜索全部命名空间", WidenClear: "显示 %s 的全部配置",

	NoneSelected: "未选择配置。", DeleteTitle: "删除 %s 个配置？", DeleteTitleOne: "删除该配置？",
	DeleteText:    "客户端会收到通知。已删除的配置可以从历史版本中恢复。",
	DeleteChanged: "所选配置在列表加载后已变更。",
	DeletedMany:   "已删除 %s 个配置。可在“已删除的配置”中恢复。", DeletedNone: "所选配置此前已被删除。",
	Omitted: "所选配置中有 %s 个未列出：您没有修改权限。",

	CloneTitle: "复制 %s 个配置", CloneTitleOne: "复制配置", CloneText: "复制内容（含有权读取的敏感值）、格式、描述、标签、归属应用和负责团队，不复制灰度版本。" +
		"要填充一个环境，请改用“同步”，它会询问该环境自己的地址和密码。",
	CloneNoTarget: "请选择目标命名空间。", CloneButton: "复制",
	CloneInEditor: "在编辑器中打开",
	CloneTwice:    "与其他复制的配置重名",
	CloneName:     "将 %s 复制为", CloneGroup: "目标 Group", CloneGroupHint: "与原 Group 相同",
	Cloned: "已复制 %s 个配置到 %s。", Stopped: "其余配置未更改：%s",
	ConfirmMismatch: "请输入 %s 以确认。未做任何修改。",

	DraftsPublished: "已发布 %s 个配置。", DraftEncrypted: "内容已加密，只能由应用修改。",
	Drafts: "%s 份草稿", DraftsTitle: "发布草稿", DraftsNone: "您在此命名空间中没有草稿。",
	DraftsText:   "所选草稿将作为一次变更一起发布。",
	DraftProblem: "草稿有错误，或配置在此之后已被修改。", DraftOpen: "打开草稿",

	TagTitle: "%s 个配置的标签", TagTitleOne: "编辑标签", TagAdd: "添加", TagRemove: "移除", TagHint: "多个标签用逗号分隔。",
	TagNone: "请至少填写一个要添加或移除的标签。", TagSame: "这些配置的标签已符合要求。",
	TagInBoth: "标签 %s 不能同时添加和移除，请只在一个输入框中填写。",
	Tagged:    "已更新 %s 个配置的标签。",

	CloneOverwrites: "勾选后将替换其全部值，包括地址和密码。", ClonePromote: "仅同步变更",
	CloneMissing: "%s 没有可复制的正式版本。",
}
