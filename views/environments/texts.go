package environments

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about stages. A comment lists the values of a text's placeholders.
type Texts struct {
	Title, Source, Target, Filter, App, Order string
	NoStages, NoStagesText, NoStagesButton    string
	NotYet, HotFixes, Nothing                 string // source, target; HotFixes has them reversed
	PendingCount                              string // number, source, target
	NoMatches, Secrets                        string
	Undone, OnlyIn                            string // target
	More, MoreFiles, Keys, Files              string // number
	MoreChoices                               string
	MoreStages                                string // placeholder: number
	Incident, NoIncident                      string
	NewFile, Content, NewValue                string
	DeletedIn                                 string // target
	Request, InRequest                        string // number
	Canary                                    string

	PromoteChange, PromoteAgain, PromoteAllAgain      string
	Promote, PromoteMore, PromoteAll, PromoteSelected string
	KeepOut                                           string // placeholders: target stage, data ID
	PromoteTo, Keep, KeptDone                         string // placeholder: name of the target stage
	Unkeep, UnkeptDone, KeepStale                     string

	NoticeNext, NoticePrevious string // stage
	NoticeBack, NoticeFixed    string // stage
	TimedOut, ViewPending      string

	ReviewLead                          string
	Stages                              string // number
	ReviewChanged                       string // number, source
	NoTarget, NoTargetText, MixedStages string
	SelectKeys                          string
	NothingToPromote                    string
	NothingToPromoteText                string
	Targets, AllTargets                 string
	DecisionFor, ValueOf                string // key
	EnterValue                          string // target
	Promoted                            string // number, target

	Decisions, Ready, Leave         string
	OpenDecisions                   string // placeholders: number of open decisions, number of all decisions
	Left, WillPublish, WillRequest  string // placeholder: number
	Waiting, Refused                string // placeholders: number, names
	Include, Skip, KeepValue        string
	IncludeHint, SkipHint, KeepHint string
	LeftChanges                     string // placeholder: name of the source stage
	Together                        string // placeholder: keys
	AlsoAppliesTo, DecidedWith      string // placeholder: files
	NewSection, KeptOnly            string
	AddedItems                      string // placeholder: items
	Notes                           ChoiceTexts

	KeyHistory                                string // key
	Tab, Key, KeyFilter, AllKeys, Differences string
	NotSet, NoFile, NoKeys, SecretFile        string
	NoKeysText, NoMatchingKeys                string
	PendingCell, HotFixCell, UndoneCell       string
	CellLabel                                 string // key, stage
	CellConflict                              string // CellLabel, value
	Overwrite                                 string // CellLabel
	RemovedKey, NotOverwritten                string
	EditHint, ReviewEdits, NoEdits            string
	DiscardEdits, EditCount                   string
	EditsTitle                                string // data ID
	Edited                                    string // number

	OriginFrom                                          string // stage
	OriginState                                         string // stage, state
	OriginSince, OriginUnknown                          string
	OriginHidden, OriginNoClients, OriginClientsUnknown string
	OriginClients                                       string // clients that have it, all

}

// ChoiceTexts say why a key isn't selected, or what its promotion does.
type ChoiceTexts struct {
	NamesStage                                                string // word
	Deleted                                                   string // targets
	Secret, Address, Removal, Blocked, ChangedAgain, Incident string
	RemovesItems                                              string // items
	Undone, OwnValue, Kept, Missing, HotFix, Lasting, Unknown string
	Overwrites, MergesLines, KeepsSecret, ReplacesSecret      string
	NotImported                                               string
	Invalid, Conflict, List, Ambiguous, NoBase, Reversal      string
	Order                                                     string
	ConflictBy                                                string // target, user, time
	Moved, Respelled                                          string // placeholder: old key
	Partial, Old, SecretChanged, Failed                       string
	Partners, InTheWay                                        string // placeholder: keys
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Pending changes", Source: "Source", Target: "Target", Filter: "Data ID or key", App: "Application", Order: "Order of stages",
	NoStages: "Only one stage", NoStagesText: "Create a namespace for each stage, such as Test and Production, to promote changes between them.", NoStagesButton: "Create namespace",
	NotYet: "Changed in %s, not yet in %s", HotFixes: "Changes made in %s that %s lacks", Nothing: "No change in %s is waiting for %s.", NoMatches: "No pending change matches the filter.",
	PendingCount: "%s change{|s} {is|are} pending from %s to %s.",
	Secrets:      "Hidden values, deleted configurations and the order of keys are not compared.",
	Undone:       "Undone in %s", OnlyIn: "Only in %s",
	More: "%s more", MoreFiles: "%s more. Filter the list to see them.", Keys: "%s key{|s}",
	Files: "%s configuration{|s}", MoreStages: "%s more stage{|s} not compared here.", MoreChoices: "The last keys keep their default. Filter Pending to decide them.",
	Incident: "Followed by an incident", NoIncident: "No incident",
	NewFile: "New configuration", Content: "Content", NewValue: "Value to publish:",
	DeletedIn: "Deleted in %s",
	Request:   "Open request %s", InRequest: "In request %s", Canary: "Canary or rollout running",

	PromoteChange: "Promote this change", Promote: "Promote", PromoteMore: "Promote…", PromoteAll: "Promote all", PromoteSelected: "Promote selected",
	PromoteTo: "Promote to %s", Keep: "Keep %s's value", KeptDone: "%s keeps its value until the next change.",
	PromoteAgain: "Promote again", PromoteAllAgain: "Promote all again", KeepOut: "Keep %s without %s",
	Unkeep: "Stop keeping", UnkeptDone: "The change is pending again.",
	KeepStale: "The configuration changed in the meantime, so nothing was saved. Review the differences again.",

	NoticeNext: "Not yet in %s:", NoticePrevious: "Pending from %s:", NoticeBack: "Changed here, but not in %s:",
	NoticeFixed: "Changed only in %s:", TimedOut: "Pending changes are not known yet.",
	ViewPending: "View changes",

	ReviewLead:    "Only the included keys change.",
	Stages:        "%s stages",
	ReviewChanged: "%s configuration{|s} changed in %s.",
	NoTarget:      "No next stage", NoTargetText: "Select the targets.", MixedStages: "Select configurations of one stage.",
	SelectKeys:       "Include at least one key.",
	NothingToPromote: "Nothing to promote", NothingToPromoteText: "The target has these changes already, or later ones have replaced them. Hidden values are not compared.",
	Targets: "Select targets", AllTargets: "Select all",
	DecisionFor: "Decision for %s", ValueOf: "New value of %s",
	EnterValue: "Value for %s", Promoted: "Promoted %s configuration{|s} to %s.",

	Decisions:     "Decisions",
	Ready:         "Ready",
	Leave:         "Lasting differences",
	OpenDecisions: "%s of %s open",
	Left:          "%s other difference{|s} stay{s|} as {it is|they are}",
	Include:       "Include",
	IncludeHint:   "Makes this change in the target",
	LeftChanges:   "Changed in %s, but not promoted",
	Together:      "Published only after a decision on %s.",
	AlsoAppliesTo: "Your decision also applies to %s.",
	DecidedWith:   "Decided together with the same key in %s.",
	Skip:          "Skip",
	KeepValue:     "Keep",
	SkipHint:      "Leaves the target as it is this time",
	KeepHint:      "Leaves the target as it is until the source changes this again",
	NewSection:    "New section",
	AddedItems:    "adds %s",
	WillPublish:   "%s configuration{|s} will be published",
	WillRequest:   "%s configuration{|s} will be published once approved",
	Waiting:       "%s wait{s|} for a decision: %s",
	Refused:       "%s {is|are} refused: %s. A stage with a refused configuration gets no change.",
	KeptOnly:      "Saved what to keep. Nothing was published.",
	Notes: ChoiceTexts{
		Secret:         "Hidden values are never copied.",
		KeepsSecret:    "The target keeps its own hidden part.",
		ReplacesSecret: "Replaces the target's hidden value.",
		Address:        "An address that the target doesn't use.",
		NamesStage:     "Contains “%s”, which names the source stage.",
		Deleted:        "Deleted in %s. This promotion creates it again.",
		Removal:        "Removed in the source. Include removes it in the target, too.",
		RemovesItems:   "Removes from the list: %s",
		Blocked:        "One side has a value where the other has a section.",
		Invalid:        "One side has a syntax error.",
		NotImported:    "The latest import lacks this file.",
		ChangedAgain:   "A later change set this key again.",
		Conflict:       "The target has changed it, too.",
		ConflictBy:     "%s has changed it, too: %s, %s.",
		List:           "The lists can't be merged with certainty.",
		Order:          "The target has other items at this place. If you include the change, check the new order.",
		Ambiguous:      "The target has a key with a similar spelling.",
		NoBase:         "No earlier value is known that both stages had.",
		Reversal:       "The source went back to an earlier value, perhaps to end a trial or by an old import.",
		Partial:        "Another part of this change would stay behind.",
		Partners:       "Belongs together with %s, which would stay behind.",
		Old:            "This change is old. It may be the undo of a trial that the history no longer has.",
		InTheWay:       "The target's key %s is in the way.",
		SecretChanged:  "The source changed this secret.",
		Respelled:      "New spelling of %s.",
		Failed:         "An internal error stopped the comparison. See the server's log.",
		Incident:       "An incident followed this change.",
		Undone:         "The target had this value, and went back.",
		OwnValue:       "The target has its own value.",
		Kept:           "Kept until the next change.",
		Missing:        "Missing in the target.",
		HotFix:         "Changed in the target.",
		Lasting:        "No change is known.",
		Unknown:        "Secret, encrypted or invalid, so it can't be promoted.",
		Overwrites:     "The lines can't be merged, so Include replaces the whole content.",
		MergesLines:    "The changed lines are merged into the target.",
		Moved:          "Renamed from %s, and keeps the target's value.",
	},

	KeyHistory: "History of %s",
	Tab:        "Keys", Key: "Key", KeyFilter: "Key or value", AllKeys: "All keys", Differences: "Differences",
	NotSet: "Not set", NoFile: "No configuration", NoKeys: "No keys", SecretFile: "Secret content",
	NoKeysText: "Keys are listed for valid YAML, properties, JSON and TOML that isn't secret as a whole.", NoMatchingKeys: "No matching keys",
	PendingCell: "Pending", HotFixCell: "Changed only here", UndoneCell: "Undone",
	CellLabel:    "%s in %s",
	CellConflict: "%s was changed to “%s” while you were editing it. Press Esc in its cell to keep that value.",
	Overwrite:    "Overwrite %s, which was changed meanwhile", RemovedKey: "a removed key",
	NotOverwritten: "A key was changed while you were editing it. Confirm below that you overwrite it, or go back and discard your edit.",
	EditHint:       "Edit values in place. Clear one to remove its key.", ReviewEdits: "Review changes", NoEdits: "No value was changed.",
	DiscardEdits: "Discard", EditCount: "Changed values:",
	EditsTitle: "Edit keys of %s", Edited: "Published %s configuration{|s}.",

	OriginFrom: "Promoted from %s", OriginState: "In %s: %s", OriginSince: "published there", OriginUnknown: "The change there is unknown: it has expired, or you may not view it.",
	OriginClients: "%s/%s received", OriginNoClients: "No clients there", OriginClientsUnknown: "Clients unknown", OriginHidden: "Promoted from another stage",
}

var chinese = Texts{
	Title: "待同步的变更", Source: "源环境", Target: "目标环境", Filter: "Data ID 或配置项", App: "应用", Order: "环境顺序",
	NoStages: "只有一个环境", NoStagesText: "为每个环境（如测试、生产）各建一个命名空间，即可在其间同步变更。", NoStagesButton: "新建命名空间",
	NotYet: "已在 %s 变更，尚未同步到 %s", HotFixes: "在 %s 中所做的变更，%s 尚未包含", Nothing: "%s 没有待同步到 %s 的变更。", NoMatches: "没有匹配的待同步变更。",
	PendingCount: "有 %s 个变更待从 %s 同步到 %s。",
	Secrets:      "隐藏的值、已删除的配置和配置项的顺序不参与对比。",
	Undone:       "已在 %s 撤销", OnlyIn: "仅存在于 %s",
	More: "还有 %s 个", MoreFiles: "还有 %s 个，请筛选后查看。", Keys: "%s 个配置项",
	Files: "%s 个配置", MoreStages: "另有 %s 个环境未在此对比。", MoreChoices: "靠后的配置项保持默认选择，可在“待同步”中筛选后选择。",
	Incident: "随后出现异常事件", NoIncident: "无异常事件",
	NewFile: "新配置", Content: "内容", NewValue: "将发布的值：",
	DeletedIn: "已在 %s 删除",
	Request:   "有进行中的审批单 %s", InRequest: "已在审批单 %s 中", Canary: "正在灰度或分批发布",

	PromoteChange: "同步此变更", Promote: "同步", PromoteMore: "同步…", PromoteAll: "全部同步", PromoteSelected: "同步所选",
	PromoteTo: "同步到 %s", Keep: "保留 %s 的值", KeptDone: "%s 将保留当前值，直到下次变更。",
	PromoteAgain: "再次同步", PromoteAllAgain: "全部再次同步", KeepOut: "保留 %s 的现状，不创建 %s",
	Unkeep: "取消保留", UnkeptDone: "该变更已恢复为待同步。",
	KeepStale: "配置在此期间已变更，未保存任何内容。请重新查看差异。",

	NoticeNext: "尚未同步到 %s：", NoticePrevious: "%s 有待同步的变更：", NoticeBack: "已在此处变更，%s 尚未包含：",
	NoticeFixed: "仅在 %s 中变更：", TimedOut: "暂时无法确定待同步的变更。",
	ViewPending: "查看变更",

	ReviewLead:    "只修改选为“包含”的配置项。",
	Stages:        "%s 个环境",
	ReviewChanged: "%s 个配置已在 %s 变更。",
	NoTarget:      "没有下一个环境", NoTargetText: "请选择目标环境。", MixedStages: "请选择同一环境中的配置。",
	SelectKeys:       "请选择要同步的配置项。",
	NothingToPromote: "没有可同步的内容", NothingToPromoteText: "目标环境已包含这些变更，或它们已被之后的变更取代。隐藏的值不参与对比。",
	Targets: "选择目标环境", AllTargets: "全选",
	DecisionFor: "%s 的处理方式", ValueOf: "%s 的新值",
	EnterValue: "%s 使用的值", Promoted: "已同步 %s 个配置到 %s。",

	Decisions:     "待决定",
	Ready:         "已就绪",
	Leave:         "长期差异",
	OpenDecisions: "%s / %s 项未决定",
	Left:          "其他 %s 处差异保持不变",
	Include:       "包含",
	IncludeHint:   "在目标环境中做此变更",
	LeftChanges:   "已在 %s 变更，但不会同步",
	Together:      "对 %s 做出决定后才会发布。",
	AlsoAppliesTo: "此决定同样适用于 %s。",
	DecidedWith:   "与 %s 中的同一配置项一起决定。",
	Skip:          "跳过",
	KeepValue:     "保留",
	SkipHint:      "本次不修改目标环境",
	KeepHint:      "不修改目标环境，直到源环境再次变更该项",
	NewSection:    "新增的一组配置项",
	AddedItems:    "新增 %s",
	WillPublish:   "将发布 %s 个配置",
	WillRequest:   "审批通过后将发布 %s 个配置",
	Waiting:       "%s 个配置等待决定：%s",
	Refused:       "%s 个配置被拒绝：%s。有配置被拒绝的环境不会有任何变更。",
	KeptOnly:      "已保存保留的配置项，未发布任何内容。",
	Notes: ChoiceTexts{
		Secret:         "隐藏的值不会被复制。",
		KeepsSecret:    "隐藏的部分沿用目标环境的值。",
		ReplacesSecret: "将替换目标环境中隐藏的值。",
		Address:        "目标环境未使用此地址。",
		NamesStage:     "包含源环境的名称“%s”。",
		Deleted:        "已在 %s 删除，同步将重新创建。",
		Removal:        "源环境已删除。选择“包含”将在目标环境中一并删除。",
		RemovesItems:   "从列表中删除：%s",
		Blocked:        "一边是单个值，另一边是一组配置项。",
		Invalid:        "一侧存在语法错误。",
		NotImported:    "最近一次导入中没有此文件。",
		ChangedAgain:   "之后的变更再次修改了该配置项。",
		Conflict:       "目标环境也修改过该项。",
		ConflictBy:     "%s 也修改过该项：%s，%s。",
		List:           "无法确定如何合并这两个列表。",
		Order:          "目标环境的列表在此位置有其他条目。如果包含此变更，请检查新的顺序。",
		Ambiguous:      "目标环境中有拼写相近的配置项。",
		NoBase:         "找不到两个环境共同的旧值。",
		Reversal:       "源环境恢复了较早的值，可能是结束了试验，或导入了旧文件。",
		Partial:        "该变更的另一部分不会同步。",
		Partners:       "与 %s 属于一个整体，而后者不会同步。",
		Old:            "该变更时间较早，可能是在撤销一次已不在历史中的试验。",
		InTheWay:       "与目标环境的配置项 %s 结构冲突。",
		SecretChanged:  "源环境修改了该隐藏值。",
		Respelled:      "%s 的新写法。",
		Failed:         "内部错误导致对比中断，请查看服务端日志。",
		Incident:       "该变更之后出现过异常事件。",
		Undone:         "目标环境用过此值，之后已撤销。",
		OwnValue:       "目标环境有专属值。",
		Kept:           "已保留，直到下次变更。",
		Missing:        "目标环境缺少该项。",
		HotFix:         "已在目标环境修改。",
		Lasting:        "没有已知的变更。",
		Unknown:        "内容保密、已加密或格式有误，无法同步。",
		Overwrites:     "无法按行合并，将覆盖目标环境的全部内容。",
		MergesLines:    "变更的行将合入目标环境。",
		Moved:          "由 %s 改名而来，沿用目标环境的值。",
	},

	KeyHistory: "%s 的历史版本",
	Tab:        "配置项", Key: "配置项", KeyFilter: "配置项或值", AllKeys: "全部配置项", Differences: "差异",
	NotSet: "未设置", NoFile: "没有该配置", NoKeys: "没有配置项", SecretFile: "内容保密",
	NoKeysText: "仅列出格式正确且未整体保密的 YAML、Properties、JSON 和 TOML 的配置项。", NoMatchingKeys: "没有匹配的配置项",
	PendingCell: "待同步", HotFixCell: "仅在此处变更", UndoneCell: "已撤销",
	CellLabel:    "%s（%s 环境）",
	CellConflict: "%s在您编辑期间已被改为“%s”。在该单元格中按 Esc 可保留该值。",
	Overwrite:    "覆盖在此期间已被修改的 %s", RemovedKey: "已删除的配置项",
	NotOverwritten: "有配置项在您编辑期间已被修改。请在下方确认覆盖，或返回并放弃您的修改。",
	EditHint:       "可直接修改值，清空即删除该配置项。", ReviewEdits: "预览变更", NoEdits: "没有修改任何值。",
	DiscardEdits: "放弃修改", EditCount: "已修改的值：",
	EditsTitle: "修改 %s 的配置项", Edited: "已发布 %s 个配置。",

	OriginFrom: "同步自 %s", OriginState: "%s：%s", OriginSince: "发布于", OriginUnknown: "源环境的变更未知：历史已过期，或您无权查看。",
	OriginClients: "%s/%s 已收到", OriginNoClients: "源环境没有客户端", OriginClientsUnknown: "客户端未知", OriginHidden: "同步自其他环境",
}
