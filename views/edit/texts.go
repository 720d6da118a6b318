package edit

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of the editor. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Title, NewTitle, Variant                                string // Title: dataId; Variant: name of the canary
	DataIDHint                                              string
	TypeAuto, TypeAutoIs, TypeText                          string // TypeAutoIs: type
	TagsHint                                                string // TagsHint: maximum number
	Attributes                                              string
	Review, Format, Back                                    string
	DraftSaved, DraftSaving, DraftSaveFailed, DraftConflict string
	NotDiscarded                                            string
	KeepThisVersion, LoadOtherVersion                       string
	DraftLoaded, Discard, Discarded, Drafts                 string // DraftLoaded: time ago; Drafts: number
	OtherDraft, OtherDraftAdvice, ReplaceDraft, OpenDraft   string
	DraftHidden, RevealDraft                                string
	DraftHiddenText, DraftUnreadable                        string // time ago

	Newer                                                    string // user, time ago
	Deleted                                                  string
	Problems, NoProblems, Place, NotChecked, TooLargeToCheck string // Place: line, column
	Error, Warning                                           string
	ChangeWarning                                            string // warning about a change that was made
	ValuesKept                                               string // data ID, keys
	RestartNeeded                                            string // data ID, addresses, keys
	InvalidContent                                           string // type
	BreaksRule                                               string // number of rules, their names
	NameMissing, NameLong, NameChars                         string // NameLong: maximum length
	DescLong, TagsMany, TagLong                              string // maximum length or number
	ContentEmpty, ContentTooLarge                            string // ContentTooLarge: size, limit
	MixedLineEndings, CRLF                                   string
	NotText, NotTextText, TooLarge, TooLargeText             string // TooLargeText: size, limit
	Applied                                                  string
	Encrypted, TypeMismatch                                  string // TypeMismatch: detected type, current type
	IsCiphertext                                             string
	UnresolvedConflicts, UnresolvedConflict                  string
	MergeTitle, MergeDeleted                                 string // MergeDeleted: user, time ago
	MergeCause                                               string // revision, its author, comment and time
	MergeCauses                                              string // list of MergeCause
	MergeKept                                                string // Newer or MergeCauses
	MergeSecret                                              string
	MergeUndo, MergeRequest                                  string // revision or request; Newer or MergeCauses
	NameTaken, OpenTaken                                     string // OpenTaken: data ID
	MergeClean, MergeConflicts, MergeNoBase                  string // MergeConflicts: number of conflicts
	MergeTheirs, MergeMine, MergeBase, MergeNow              string // MergeBase, MergeNow: revision
	MergeYours                                               string
	MergeQuestions, MergeContinue, MergeDecided              string
	AnswerMine, AnswerTheirs, AnswerEmpty                    string
	FormatFailed, FormatUnavailable                          string
	ReadOnly, TextKept, AskOwner                             string // ReadOnly: user, resource; AskOwner: team

	EditsRequest, ContinuesRequest, RequestClosed, RequestUpdated string // request
	BackToRequest, ReviewChanges, RequestedSecrets                string

	ReviewShort, Find, FindAndReplace, WrapLines, SaveDraft string
	CheckNow, ChangeType, ValidSchema, ShowChanges          string
	NewerAdvice, DeletedAdvice                              string
	CheckDenied, CheckFailed                                string
	DraftLoginEnded, LoginEnded, RequestFailed              string
	SecretsHidden, Reveal, TypeSecret                       string
	ProblemCount, Instances, Clients                        string // number
	And, WillReceive, NoClients                             string
	NoResponse                                              string // the text about the receivers, nodes
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

// ForScript returns the texts that the editor's script needs.
func (w *Texts) ForScript() map[string]string {
	return map[string]string{
		"none": w.NoProblems, "notChecked": w.NotChecked, "big": w.TooLargeToCheck, "auto": w.TypeAutoIs, "error": w.Error, "warning": w.Warning,
		"saved": w.DraftSaved, "saving": w.DraftSaving, "failed": w.DraftSaveFailed,
		"draftLoginEnded": w.DraftLoginEnded, "loginEnded": w.LoginEnded, "requestFailed": w.RequestFailed,
		"checkDenied": w.CheckDenied, "checkFailed": w.CheckFailed,
	}
}

var english = Texts{
	Title: "Edit %s", NewTitle: "New configuration", Variant: "canary %s",
	DataIDHint: "An extension such as .yaml sets the type",
	TypeAuto:   "Detect automatically", TypeAutoIs: "Detected: %s", TypeText: "Text",
	TagsHint:   "Up to %s, separated by commas.",
	Attributes: "Attributes",
	Review:     "Review and publish", Format: "Format", Back: "Back to configuration",
	DraftSaved: "Draft saved", DraftSaving: "Saving the draft…", DraftSaveFailed: "Could not save the draft. Retrying; keep this page open.",
	DraftConflict:   "This draft was changed in another tab or on another device. Choose a version to continue saving.",
	NotDiscarded:    "The draft was not discarded, because it was changed in another tab or on another device.",
	KeepThisVersion: "Keep this version", LoadOtherVersion: "Load other version",
	DraftLoaded: "Draft saved %s", Discard: "Discard draft", Discarded: "Draft discarded.", Drafts: "%s unpublished draft{|s}",
	OtherDraft:       "You also have a draft of this configuration.",
	OtherDraftAdvice: "Unless you replace it, the text below is kept only in this tab.",
	ReplaceDraft:     "Replace draft", OpenDraft: "Open draft",
	DraftHidden: "Your draft contains secrets", RevealDraft: "Reveal and continue",
	DraftHiddenText: "It was saved %s. Reveal its secrets to continue editing.",
	DraftUnreadable: "It was saved %s, and you may not read its secrets. Publish it as it is, or discard it to start again.",
	Newer:           "%s published a newer version %s.", NewerAdvice: "Both versions are merged when you review.",
	Deleted: "This configuration has been deleted.", DeletedAdvice: "Publishing recreates it.",
	Problems: "Problems", NoProblems: "No problems", Place: "Line %s, column %s", NotChecked: "Validation failed: the server did not respond.", TooLargeToCheck: "Large content is validated on review.",
	Error: "error", Warning: "warning", ChangeWarning: "Warning: %s.",

	ValuesKept:    "%s: set a value, or restart the Java processes, because they may keep the old value of %s",
	RestartNeeded: "%s: restart the Java processes on %s to drop the old value of %s, or set a value",

	InvalidContent: "This is not valid %s. Fix the errors below, or change the type to Text.",
	BreaksRule:     "This content breaks %s validation rule{|s}: %s. Fix the errors below.",
	NameMissing:    "Enter a name.", NameLong: "Must not exceed %s characters.", NameChars: "Only letters, digits and . : _ - are allowed.",
	DescLong: "Must not exceed %s characters.", TagsMany: "Must not exceed %s tags.", TagLong: "A tag must not exceed %s characters.",
	ContentEmpty: "The content must not be empty. Delete the configuration if you no longer need it.", ContentTooLarge: "The content is too large: %s, the limit is %s.",
	MixedLineEndings: "The published content has mixed line endings. Publishing converts them to LF.",
	CRLF:             "CRLF line endings are preserved.",
	NotText:          "Cannot edit this content", NotTextText: "It is not UTF-8 text, or contains characters that a browser would change. Download the file, edit it, and publish it with the API.",
	TooLarge: "Content too large to edit", TooLargeText: "The content has %s; the editor supports up to %s. Download the file, edit it, and publish it with the API.",
	TypeMismatch:        "The content looks like %s, but the type is %s. Set the matching type to enable validation and key comparison.",
	Applied:             "A folder manages this file through nacre apply. Make your change there, too, or its next run stops.",
	Encrypted:           "Clients have encrypted this content. They cannot decrypt it if you change it here.",
	IsCiphertext:        "I have encrypted the new content with the same data key",
	UnresolvedConflicts: "Some conflicts are unresolved. Choose a side or edit each conflict, then remove the conflict markers.", UnresolvedConflict: "Unresolved conflict: choose a side or edit the text, then remove the conflict markers.",
	ReadOnly: "Read-only: user %s may not change %s.", TextKept: "Your changes are still here: copy them, or publish again when you have access.", AskOwner: "Ask the owner for access: %s.",
	MergeTitle: "Newer version", MergeKept: "%s Your changes are kept.",
	MergeCause: "revision %s (%s)", MergeCauses: "The merge conflicts with %s.",
	MergeUndo:    "You are undoing revision %s. %s “Mine” is the content before the undone change.",
	MergeRequest: "You are editing the change of request %s. %s “Mine” is the requested content.",
	EditsRequest: "Request %s", ContinuesRequest: "New request from %s", BackToRequest: "Back to request", ReviewChanges: "Review changes",
	RequestClosed: "Request %s was closed while you edited it. Your text is kept. Review it again to open it as a new request.",
	RequestUpdated: "Request %s was updated after you opened it. Your text is kept. Review it again to replace that update, " +
		"or go back to the request to see it.",
	RequestedSecrets: "((hidden-changed)) keeps the secret of the request, and ((hidden)) keeps the published one.",
	MergeDeleted:     "%s deleted this configuration %s. Your changes are kept; publishing recreates it.",
	NameTaken:        "This name is taken. Enter another one, or edit the existing configuration.", OpenTaken: "Open %s",
	MergeSecret:    "Both changed a secret. Replace ((hidden-changed)) with its value, or with ((hidden)) to keep the published one.",
	MergeClean:     "Both sets of changes were merged without conflicts. Check the result and review again.",
	MergeConflicts: "%s conflict{|s} {is|are} marked below. Resolve {it|them} and review again.",
	MergeNoBase:    "There is no earlier version to compare with, so every difference is marked as a conflict.",
	MergeTheirs:    "Their changes", MergeMine: "Your changes",
	MergeBase: "Original (revision %s)", MergeNow: "Published (revision %s)", MergeYours: "Your version",
	MergeQuestions: "You both changed the same attribute. Choose which value to keep.", MergeContinue: "Merge",
	MergeDecided: "Both sets of changes were merged as you chose. Check the result and review again.",
	AnswerMine:   "Mine: ", AnswerTheirs: "Theirs: ", AnswerEmpty: "(empty)",
	FormatFailed: "Could not format the content: fix the errors first.", FormatUnavailable: "Formatting is not available for this type.",

	ReviewShort: "Review", Find: "Find", FindAndReplace: "Find and replace", WrapLines: "Wrap lines", SaveDraft: "Save draft",
	CheckNow: "Check now", ChangeType: "Change the type", ValidSchema: "Valid schema", ShowChanges: "Compare",
	DraftLoginEnded: "Your login has ended. Sign in again to save the draft.", LoginEnded: "Your login has ended.",
	RequestFailed: "The request failed. Try again.",
	CheckDenied:   "Validation failed: access denied.", CheckFailed: "Validation failed: the server returned an error.",
	SecretsHidden: "Secrets hidden", Reveal: "Reveal",
	TypeSecret:   "Type the value here.",
	ProblemCount: "%s problem{|s}", Instances: "%s instance{|s}", Clients: "%s client{|s}",
	And: " and ", WillReceive: "will receive it", NoClients: "No clients", NoResponse: "%s (no response from %s)",
}

var chinese = Texts{
	Title: "编辑 %s", NewTitle: "新建配置", Variant: "灰度版本 %s",
	DataIDHint: ".yaml 等后缀决定格式",
	TypeAuto:   "自动识别", TypeAutoIs: "自动识别：%s", TypeText: "文本",
	TagsHint:   "最多 %s 个，用逗号分隔。",
	Attributes: "属性",
	Review:     "预览并发布", Format: "格式化", Back: "返回配置",
	DraftSaved: "草稿已保存", DraftSaving: "正在保存草稿…", DraftSaveFailed: "草稿保存失败，正在重试，请勿关闭此页面。",
	DraftConflict:   "该草稿已在其他标签页或设备上修改。请选择一个版本以继续保存。",
	NotDiscarded:    "该草稿已在其他标签页或设备上修改，因此未丢弃。",
	KeepThisVersion: "保留此版本", LoadOtherVersion: "加载另一版本",
	DraftLoaded: "草稿保存于%s", Discard: "丢弃草稿", Discarded: "草稿已丢弃。", Drafts: "%s 份未发布的草稿",
	OtherDraft: "您还有一份该配置的草稿。", OtherDraftAdvice: "除非替换该草稿，否则下面的内容只保存在此标签页中。",
	ReplaceDraft: "替换草稿", OpenDraft: "打开草稿",
	DraftHidden: "您的草稿包含敏感值", RevealDraft: "显示并继续",
	DraftHiddenText: "草稿保存于%s。显示敏感值后即可继续编辑。",
	DraftUnreadable: "草稿保存于%s，您无权查看其中的敏感值。可以直接发布，或丢弃后重新编辑。",
	Newer:           "已有新版本发布（%s，%s）。", NewerAdvice: "预览时会合并两个版本。",
	Deleted: "该配置已被删除。", DeletedAdvice: "发布后会重新创建。",
	Problems: "问题", NoProblems: "没有问题", Place: "第 %s 行，第 %s 列", NotChecked: "校验失败：服务器没有响应。", TooLargeToCheck: "内容较大，将在预览时校验。",
	Error: "错误", Warning: "警告", ChangeWarning: "警告：%s。",

	ValuesKept:    "%s：请设置一个值，或重启 Java 进程，因为它们可能保留 %s 的原值",
	RestartNeeded: "%s：请重启 %s 上的 Java 进程以清除 %s 的原值，或为其设置一个值",

	InvalidContent: "这不是有效的 %s。请修正下面的错误，或将格式改为“文本”。",
	BreaksRule:     "内容不符合 %s 条校验规则：%s。请修正下面的错误。",
	NameMissing:    "请输入名称。", NameLong: "最多 %s 个字符。", NameChars: "只能使用字母、数字和 . : _ -。",
	DescLong: "最多 %s 个字符。", TagsMany: "最多 %s 个标签。", TagLong: "每个标签最多 %s 个字符。",
	ContentEmpty: "内容不能为空。如不再需要，请删除该配置。", ContentTooLarge: "内容过大：%s，上限为 %s。",
	MixedLineEndings: "已发布内容的换行符不一致，发布时将统一为 LF。",
	CRLF:             "CRLF 换行符将保持不变。",
	NotText:          "无法编辑该内容", NotTextText: "它不是 UTF-8 文本，或包含会被浏览器改动的字符。请下载后编辑，再通过 API 发布。",
	TooLarge: "内容过大，无法编辑", TooLargeText: "内容大小为 %s，编辑器最多支持 %s。请下载后编辑，再通过 API 发布。",
	TypeMismatch:        "内容看起来是 %s，但格式为“%s”。请选择匹配的格式以启用校验和按键对比。",
	Applied:             "该文件由一个目录通过 nacre apply 管理。请在目录中做同样的修改，否则下次应用会停止。",
	Encrypted:           "该内容由客户端加密。在此修改后客户端将无法解密。",
	IsCiphertext:        "我已用同一个数据密钥加密新内容",
	UnresolvedConflicts: "仍有未解决的冲突。请选择一方或手动修改，并删除冲突标记。", UnresolvedConflict: "未解决的冲突：请选择一方或手动修改，并删除冲突标记。",
	ReadOnly: "只读：用户 %s 无权修改 %s。", TextKept: "您的修改仍保留在此页：可以复制，或在获得权限后重新发布。", AskOwner: "如需权限，请联系负责团队：%s。",
	MergeTitle: "已有新版本", MergeKept: "%s您的修改已保留。",
	MergeCause: "版本 %s（%s）", MergeCauses: "合并时与%s冲突。",
	MergeUndo:    "您正在撤销版本 %s。%s“我的”指被撤销的变更之前的内容。",
	MergeRequest: "您正在编辑审批单 %s 的变更。%s“我的”指审批单中的内容。",
	EditsRequest: "审批单 %s", ContinuesRequest: "基于审批单 %s 新建", BackToRequest: "返回审批单", ReviewChanges: "预览变更",
	RequestClosed:    "审批单 %s 在您编辑期间已结束。您的内容已保留，再次预览即可提交为新的审批单。",
	RequestUpdated:   "审批单 %s 在您打开后已更新。您的内容已保留。再次预览将覆盖该更新，也可以返回审批单查看。",
	RequestedSecrets: "((hidden-changed)) 保留审批单中的敏感值，((hidden)) 保留已发布的值。",
	MergeDeleted:     "该配置已被删除（%s，%s）。您的修改已保留，发布后会重新创建该配置。",
	NameTaken:        "该名称已被使用。请换一个名称，或编辑已有的配置。", OpenTaken: "打开 %s",
	MergeSecret:    "双方修改了同一个敏感值。请将 ((hidden-changed)) 替换为所需的值，或改为 ((hidden)) 以保留已发布的值。",
	MergeClean:     "双方的修改已合并，没有冲突。请确认结果后重新预览。",
	MergeConflicts: "下面标出了 %s 处冲突，请解决后重新预览。",
	MergeNoBase:    "没有可供对比的原始版本，因此每处差异都标记为冲突。",
	MergeTheirs:    "对方的修改", MergeMine: "您的修改",
	MergeBase: "原始内容（版本 %s）", MergeNow: "已发布（版本 %s）", MergeYours: "您的版本",
	MergeQuestions: "双方修改了同一个属性，请选择要保留的值。", MergeContinue: "合并",
	MergeDecided: "双方的修改已按您的选择合并。请确认结果后重新预览。",
	AnswerMine:   "我的：", AnswerTheirs: "对方的：", AnswerEmpty: "（空）",
	FormatFailed: "无法格式化，请先修正错误。", FormatUnavailable: "该格式不支持格式化。",

	ReviewShort: "预览", Find: "查找", FindAndReplace: "查找和替换", WrapLines: "自动换行", SaveDraft: "保存草稿",
	CheckNow: "立即检查", ChangeType: "修改格式", ValidSchema: "Schema 有效", ShowChanges: "对比",
	DraftLoginEnded: "登录已失效，重新登录后将保存草稿。", LoginEnded: "登录已失效。",
	RequestFailed: "请求失败，请重试。",
	CheckDenied:   "校验失败：没有访问权限。", CheckFailed: "校验失败：服务器返回了错误。",
	SecretsHidden: "敏感值已隐藏", Reveal: "显示",
	TypeSecret:   "此处不能使用隐藏的敏感值，请输入实际的值。",
	ProblemCount: "%s 个问题", Instances: "%s 个实例", Clients: "%s 个客户端",
	And: "和 ", WillReceive: "将收到此配置", NoClients: "没有客户端", NoResponse: "%s（%s 无响应）",
}
