package publish

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts for reviewing, publishing and canary releases. If a text has placeholders, the
// comment next to it lists their values.
type Texts struct {
	Title, Before, Yours, Nothing             string // Title: dataId; Before: revision
	NothingNew, NothingNewText                string
	Difference, Attributes                    string
	Warnings                                  string
	ImpactNone, ImpactClients, ImpactCanaries string // ImpactClients, ImpactCanaries: number of clients
	ByApp                                     string
	NoApp                                     string
	Comment                                   string
	For, ForAll, ForSomeHint                  string
	ForSomeAttributes, ForSomeReplaces        string // ForSomeReplaces: clients
	SelectBy, ByPercent, ByLabel, ByAddress   string
	PercentRaised                             string // the lowest percentage that reaches a client
	Percent, PercentHint, PercentWrong        string
	Apps, OtherApps, OtherAppsHint            string
	AppMissing, AppWrong                      string // AppWrong: application
	Labels, OtherLabels, OtherLabelsHint      string
	LabelMissing, LabelWrong                  string
	Matches                                   string // matching clients, all clients
	ShowMatches                               string
	Addresses, Others, OthersHint             string
	Clients                                   string // number of clients
	AddressMissing, AddressWrong              string // AddressWrong: address
	CommentLong                               string // maximum number of characters
	Publish, Back                             string
	Done, DoneSome                            string // dataId
	CanaryFor, CanaryTag, CanaryOther         string // CanaryFor: addresses; CanaryTag: tag; CanaryOther: rule
	CanaryPercent, CanaryApps, CanaryLabels   string // percentage; applications; conditions
	CanaryChanged                             string // revision, user
	CanaryReceivers, CanaryNoReceivers        string // CanaryReceivers: number of clients
	CanaryMore                                string // number of entries that aren't listed
	CanaryDiff, CanaryFormal, CanaryContent   string // CanaryFormal: revision; others: name
	CanaryOnly                                string
	Promote, PromoteTitle, PromoteText        string // PromoteText: clients
	PromoteSome                               string // clients that receive the version, all clients
	PromoteStays                              string
	Stop, StopTitle, StopText, Change         string // StopText: clients
	StopStays                                 string
	Uncounted                                 UncountedTexts
	StopOnlyText                              string // clients
	StopOnlyStays                             string
	WidenTitle, WidenText, ChangeClients      string
	Promoted, Stopped, Widened                string // dataId
	WidenExists                               string // clients
	CanaryStale, CanaryNotFound, CanarySince  string
	StaleFiles                                string // names
	NotSteered                                string
	CanaryHeading                             string // name

	GuardedHint, GuardedBlind, Steps, StepTime, PlanWrong        string
	Plan                                                         string // steps, duration
	Running, Paused, RolledBack, Completed                       string
	Pause, Resume, ResumeTitle, Update, ViewChanges, ViewClients string
	Gone, Unhealthy, Failed                                      string // canary clients that failed, all of them, others that failed, all of them
	FailedStarts                                                 string // like Failed
	HealthChecked, Stayed, QueryFailed                           string // checked, all; number; error
	FailedClients, RecoveredClients, StillBroken, NoAnswer       string // addresses
	HealthUnchecked, AllAtOnce, Resumes, KeepPaused              string
	Watching                                                     string // canary clients, others
	Newer, Conflict, Includes                                    string // revision
	Edited, Requested, TooFew, Indistinct, OtherCanary           string
	PausedBy, Silent, Refused, Shared                            string // user; nodes; reason; connections
	Merge, NotMerged, Updated, DoneGuarded                       string // NotMerged, DoneGuarded: dataId

	Destination          string
	Refresh              string
	NoChange             string
	WillDelete           string // configurations
	MayChange, MayCreate string // configurations
	WillChange           string // keys or configurations
	In                   string
	SelectAll            string
	New                  string
	Same                 string
	Overwrites           string
	Deletes              string
	Reverted             string
	NoneSelected         string
	Stale                string
	Expired              string
	AlreadyPublished     string
	AlreadyPublishedText string // revision
	ImpactFiles          string // number
	ImpactApps           string // clients, applications
	PercentName          string
	StepReached          string // percentage
}

var texts = i18n.Add(&english, &chinese)

// UncountedTexts replace the texts of a canary's dialogs while the number of its clients is unknown.
type UncountedTexts struct{ Stop, StopOnly, Promote, Finish string }

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Review %s", Before: "Published (revision %s)", Yours: "Your version", Nothing: "Not published yet",
	NothingNew: "No changes", NothingNewText: "The published content and attributes are identical. Nothing was published.",
	Difference: "Changes", Attributes: "Attributes",
	Warnings:   "Warnings",
	ImpactNone: "No clients.", ImpactClients: "Used by %s client{|s}", ImpactCanaries: "%s of them keep{s|} a canary.",
	ByApp:   "Application",
	NoApp:   "unnamed",
	Comment: "Comment",
	For:     "Rollout", ForAll: "All clients",
	ForSomeHint:       "Only for the selected clients, until you publish it to all.",
	ForSomeAttributes: "A canary does not change type, description, tags, application or owner. Publish these changes separately.",
	ForSomeReplaces:   "Replaces the current canary: %s.",
	SelectBy:          "Select clients by", ByPercent: "Percentage", ByLabel: "Label", ByAddress: "IP address",
	PercentRaised: "Below %s, no connected client receives the canary.",
	Percent:       "Percentage", PercentHint: "From 1 to 100. Raising it later keeps the clients that already have the canary.", PercentWrong: "Enter a whole number from 1 to 100.",
	Apps: "Applications", OtherApps: "Other applications", OtherAppsHint: "Names, separated by commas. Clients that use long polling don't match.",
	AppMissing: "Select or enter at least one application.", AppWrong: "%s is not a valid application name. Use only letters, digits and - _ : .",
	Labels: "Labels", OtherLabels: "Other labels", OtherLabelsHint: "Such as region=hz,sh or region=hz&&env=prod, separated by ||. One match is enough. Clients that use long polling don't match.",
	LabelMissing: "Select or enter at least one label.", LabelWrong: "Enter labels as key=value or key=value1,value2, joined by && and ||.",
	Matches:     "%s of %s client{|s} match{es|}",
	ShowMatches: "Show matching clients",
	Addresses:   "Clients", Others: "Other addresses", OthersHint: "IP addresses or CIDR ranges such as 10.0.0.0/24, separated by commas or spaces.",
	Clients:        "%s client{|s}",
	AddressMissing: "Select or enter at least one address.", AddressWrong: "%s is not a valid IP address or CIDR range.",
	CommentLong: "Must not exceed %s characters or contain control characters.",
	Publish:     "Publish", Back: "Back to editor",
	Done: "Published %s.", DoneSome: "Started a canary release of %s.",
	CanaryFor: "Clients at %s", CanaryTag: "Clients with the tag %s", CanaryOther: "Clients matching the rule %s",
	CanaryPercent: "%s%% of all clients", CanaryApps: "Clients of %s", CanaryLabels: "Clients with the labels %s",
	CanaryChanged:   "Revision %s · %s",
	CanaryReceivers: "%s client{|s} receive{s|} this canary", CanaryNoReceivers: "No client matches this canary", CanaryMore: "%s more",
	CanaryDiff: "Changes in the canary (%s)", CanaryFormal: "Published (revision %s)", CanaryContent: "Canary %s",
	CanaryOnly: "Only this canary is published; all other clients see no content.",
	Promote:    "Publish to all", PromoteTitle: "Publish this canary to all clients?", PromoteText: "All %s client{|s} receive{s|} this version, and the canary ends.", PromoteStays: "The replaced version stays in the history.", PromoteSome: "%s of %s clients receive this version, and the canary ends. The others keep their own canary.",
	Stop: "Stop canary", StopTitle: "Stop this canary?", StopText: "%s client{|s} return{s|} to the published version.", StopStays: "All other clients keep their version. The canary stays in the history.", Change: "Edit canary",
	Uncounted: UncountedTexts{
		Stop:     "Its clients return to the published version.",
		StopOnly: "Its clients will find no configuration, because no other version is published.",
		Promote:  "Clients without another canary receive this version, and the canary ends.",
		Finish:   "The remaining tests are skipped, and the other clients receive this version, too.",
	},
	StopOnlyText: "%s client{|s} will find no configuration, because no other version is published.", StopOnlyStays: "The canary stays in the history.",
	WidenTitle: "Clients of this canary", WidenText: "The content stays the same. Clients that no longer match return to the published version.", ChangeClients: "Change clients",
	Widened: "Changed the clients of the canary of %s.", WidenExists: "Another canary of this type exists: %s. Stop it first.",
	Promoted: "Published the canary of %s to all clients.", Stopped: "Stopped canary of %s.",
	CanaryStale: "This canary has changed. Review the current version, then publish it to all.", CanaryNotFound: "This canary no longer exists.", CanarySince: "The canaries of this configuration have changed. Check the rollout and publish again.",
	NotSteered:    "The canary or rollout changed in the meantime, so nothing was done. Review its current state.",
	CanaryHeading: "Canary: %s",

	GuardedHint:  "Rolls back if clients crash, fail or can't start.",
	GuardedBlind: "A rollout can't see wrong results, such as a wrong price.",
	Steps:        "Steps (%)", StepTime: "Time per step", PlanWrong: "Enter ascending percentages that end with 100, and a time from 1s to 24h.",
	Plan:    "Guarded rollout: %s, %s per step",
	Running: "Rollout running", Paused: "Rollout paused", RolledBack: "Rollout rolled back", Completed: "Rollout completed",
	Pause: "Pause", Resume: "Resume", ResumeTitle: "Resume this rollout?", Update: "Update canary", ViewChanges: "View changes", ViewClients: "View clients",
	Gone: "%s of %s canary clients disconnected, %s of %s others.", Unhealthy: "%s of %s canary clients are unhealthy, %s of %s others.",
	FailedStarts: "%s of %s new canary clients failed to start, %s of %s others.", Stayed: "%s canary client{|s} stayed connected.",
	HealthChecked: "Health checked on %s of %s canary clients.", HealthUnchecked: "None has a working health check.",
	FailedClients: "Failed: %s.", RecoveredClients: "Failed, and have recovered or stopped since: %s.", StillBroken: "Still failing after the rollback: %s.",
	NoAnswer: "Health unknown: no result for %s.", QueryFailed: "Health unknown: the Prometheus query failed (%s).",
	AllAtOnce: "The first step reaches all clients.", Resumes: "Resumes automatically when this is resolved.", KeepPaused: "Keep paused",
	Failed: "%s of %s canary clients failed, %s of %s others.", Watching: "Watching %s canary client{|s} and %s other{|s}.",
	Newer: "Revision %s was published after this canary.", Conflict: "Revision %s conflicts with the canary. Edit the canary to include it.",
	Includes: "This version includes revision %s, which was published after the canary",
	Edited:   "The canary was changed, or another one was started.", Requested: "Paused through the API.", TooFew: "A rollout needs a healthy client.",
	Indistinct:  "A rollout can't tell the clients apart. They share an IP address and an application, as behind a proxy or on one host.",
	OtherCanary: "Stop the running canary, or publish it to all first.",
	PausedBy:    "Paused by %s.", Silent: "No response from %s, so the state of the clients is unknown.", Refused: "The rollout can't continue: %s.",
	Shared: "Can't tell %s client{|s} apart from others with the same IP address and application.",
	Merge:  "Also merge this change into the canary", NotMerged: "Published %s, but the canary doesn't include the change yet.",
	Updated: "Merged the published version into the canary.", DoneGuarded: "Started a guarded rollout of %s.",

	Destination:          "Target namespace",
	Refresh:              "Review changes",
	NoChange:             "Nothing will change",
	WillDelete:           "%s will be deleted",
	MayChange:            "Up to %s will change",
	MayCreate:            "Up to %s will be created",
	WillChange:           "%s will change",
	In:                   "in",
	SelectAll:            "Select all",
	New:                  "New",
	Same:                 "Unchanged",
	Overwrites:           "Will be overwritten",
	Deletes:              "Will be deleted",
	Reverted:             "Reverted changes",
	NoneSelected:         "Select at least one configuration.",
	Stale:                "The configurations or your input changed in the meantime. Nothing was published. Review the changes again.",
	StaleFiles:           "These differ from your review: %s.",
	Expired:              "This review has expired, or belongs to another session.",
	AlreadyPublished:     "Already published",
	AlreadyPublishedText: "This is the current version, revision %s.",
	ImpactFiles:          "%s of the listed configurations {has|have} clients.",
	ImpactApps:           "%s: %s.",
	PercentName:          "by percentage",
	StepReached:          "Rollout at %s%%",
}

var chinese = Texts{
	Title: "发布预览：%s", Before: "已发布（版本 %s）", Yours: "您的版本", Nothing: "尚未发布",
	NothingNew: "没有变更", NothingNewText: "内容和属性与已发布的版本完全相同，未执行发布。",
	Difference: "变更内容", Attributes: "属性",
	Warnings:   "警告",
	ImpactNone: "没有客户端。", ImpactClients: "有 %s 个客户端使用", ImpactCanaries: "其中 %s 个继续使用灰度版本。",
	ByApp:   "应用",
	NoApp:   "未命名",
	Comment: "备注",
	For:     "发布方式", ForAll: "全量发布",
	ForSomeHint:       "仅发布给所选客户端，直到您执行全量发布。",
	ForSomeAttributes: "灰度发布不会修改格式、描述、标签、归属应用和负责团队，请单独发布这些修改。",
	ForSomeReplaces:   "将替换当前的灰度版本：%s。",
	SelectBy:          "灰度规则", ByPercent: "比例", ByLabel: "标签", ByAddress: "IP 地址",
	PercentRaised: "比例低于 %s 时，已连接的客户端都不会收到灰度版本。",
	Percent:       "客户端比例", PercentHint: "1 到 100。提高比例时，已收到灰度版本的客户端保持不变。", PercentWrong: "请输入 1 到 100 之间的整数。",
	Apps: "应用", OtherApps: "其他应用", OtherAppsHint: "应用名，用逗号分隔。长轮询客户端不会匹配。",
	AppMissing: "请至少选择或填写一个应用。", AppWrong: "%s 不可选：应用名只能包含字母、数字和 - _ : .",
	Labels: "标签", OtherLabels: "其他标签", OtherLabelsHint: "例如 region=hz,sh 或 region=hz&&env=prod，用 || 分隔，满足其一即可。长轮询客户端不会匹配。",
	LabelMissing: "请至少选择或填写一个标签。", LabelWrong: "请按 key=value 或 key=value1,value2 填写标签，用 && 和 || 连接。",
	Matches:     "匹配 %s 个客户端，共 %s 个客户端",
	ShowMatches: "显示匹配的客户端",
	Addresses:   "客户端", Others: "其他地址", OthersHint: "IP 地址或网段（如 10.0.0.0/24），用逗号或空格分隔。",
	Clients:        "%s 个客户端",
	AddressMissing: "请至少选择或填写一个地址。", AddressWrong: "%s 不是有效的 IP 地址或网段。",
	CommentLong: "最多 %s 个字符，不能包含控制字符。",
	Publish:     "发布", Back: "返回编辑器",
	Done: "已发布 %s。", DoneSome: "已开始 %s 的灰度发布。",
	CanaryFor: "地址为 %s 的客户端", CanaryTag: "标签为 %s 的客户端", CanaryOther: "匹配规则 %s 的客户端",
	CanaryPercent: "%s%% 的客户端", CanaryApps: "应用 %s 的客户端", CanaryLabels: "带标签 %s 的客户端",
	CanaryChanged:   "版本 %s · %s",
	CanaryReceivers: "%s 个客户端使用该灰度版本", CanaryNoReceivers: "没有客户端匹配该灰度版本", CanaryMore: "还有 %s 个",
	CanaryDiff: "灰度版本（%s）的变更", CanaryFormal: "正式版本（版本 %s）", CanaryContent: "灰度版本 %s",
	CanaryOnly: "仅有该灰度版本，其他客户端读取不到内容。",
	Promote:    "全量发布", PromoteTitle: "全量发布该灰度版本？", PromoteText: "全部 %s 个客户端都会收到该版本，灰度发布随之结束。", PromoteStays: "被替换的版本可在历史版本中查看。", PromoteSome: "%s / %s 个客户端会收到该版本，灰度发布随之结束。其余客户端保留各自的灰度版本。",
	Stop: "停止灰度发布", StopTitle: "停止该灰度发布？", StopText: "%s 个客户端将恢复为正式版本。", StopStays: "其他客户端不受影响，灰度版本可在历史版本中查看。", Change: "编辑灰度版本",
	Uncounted: UncountedTexts{
		Stop:     "其客户端将恢复为正式版本。",
		StopOnly: "没有正式版本，其客户端将读取不到该配置。",
		Promote:  "未使用其他灰度版本的客户端都会收到该版本，灰度发布随之结束。",
		Finish:   "将跳过剩余的验证，其余客户端也会收到该版本。",
	},
	StopOnlyText: "没有正式版本，%s 个客户端将读取不到该配置。", StopOnlyStays: "灰度版本可在历史版本中查看。",
	WidenTitle: "灰度范围", WidenText: "内容不变。不再匹配的客户端将恢复为正式版本。", ChangeClients: "调整范围",
	Widened: "已调整 %s 的灰度范围。", WidenExists: "已有同类灰度版本：%s。请先停止其灰度发布。",
	Promoted: "%s 的灰度版本已全量发布。", Stopped: "%s 的灰度版本已停止发布。",
	CanaryStale: "该灰度版本已变更，请查看当前版本后再全量发布。", CanaryNotFound: "该灰度版本已不存在。", CanarySince: "该配置的灰度版本已变更，请确认发布方式后重新发布。",
	NotSteered:    "灰度版本或分批发布在此期间已变更，未执行任何操作。请查看当前状态。",
	CanaryHeading: "灰度版本：%s",

	GuardedHint:  "客户端崩溃、出现故障或无法启动时自动回滚。",
	GuardedBlind: "分批发布无法发现业务结果错误，例如价格算错。",
	Steps:        "各批比例 (%)", StepTime: "每批观察时间", PlanWrong: "比例须递增且以 100 结尾，时间须在 1s 到 24h 之间。",
	Plan:    "分批发布：%s，每批 %s",
	Running: "分批发布中", Paused: "分批发布已暂停", RolledBack: "分批发布已回滚", Completed: "分批发布已完成",
	Pause: "暂停", Resume: "继续", ResumeTitle: "继续该分批发布？", Update: "更新灰度版本", ViewChanges: "查看变更", ViewClients: "查看客户端",
	Gone: "灰度客户端已断开 %s / %s，其他客户端 %s / %s。", Unhealthy: "灰度客户端实例异常 %s / %s，其他客户端 %s / %s。",
	FailedStarts: "新灰度客户端启动失败 %s / %s，其他客户端 %s / %s。", Stayed: "%s 个灰度客户端保持连接。",
	HealthChecked: "已检查 %s / %s 个灰度客户端的健康状态。", HealthUnchecked: "它们都没有可用的健康检查。",
	FailedClients: "故障客户端：%s。", RecoveredClients: "已恢复或已下线：%s。", StillBroken: "回滚后仍未恢复：%s。",
	NoAnswer: "健康状态未知：%s 没有检查结果。", QueryFailed: "健康状态未知：Prometheus 查询失败（%s）。",
	AllAtOnce: "第一批即覆盖全部客户端。", Resumes: "问题解决后将自动继续。", KeepPaused: "保持暂停",
	Failed: "灰度客户端故障 %s / %s，其他客户端 %s / %s。", Watching: "正在观察 %s 个灰度客户端和 %s 个其他客户端。",
	Newer: "灰度开始后又发布了版本 %s。", Conflict: "版本 %s 与灰度版本冲突，请编辑灰度版本并手动合入。",
	Includes: "该版本已包含灰度开始后发布的版本 %s",
	Edited:   "灰度版本被修改，或新增了其他灰度版本。", Requested: "已通过 API 暂停。", TooFew: "分批发布至少需要 1 个健康的客户端。",
	Indistinct:  "客户端的 IP 地址和应用名相同（如经过代理或位于同一主机），无法区分，不能分批发布。",
	OtherCanary: "请先停止当前的灰度发布，或将其全量发布。",
	PausedBy:    "由 %s 暂停。", Silent: "节点 %s 无响应，客户端状态未知。", Refused: "分批发布无法继续：%s。",
	Shared: "有 %s 个客户端与其他客户端的 IP 地址和应用名相同，无法区分。",
	Merge:  "同时将该变更合入灰度版本", NotMerged: "已发布 %s，但该变更尚未合入灰度版本。",
	Updated: "已将正式版本合入灰度版本。", DoneGuarded: "已开始 %s 的分批发布。",

	Destination:          "目标命名空间",
	Refresh:              "预览变更",
	NoChange:             "没有变更",
	WillDelete:           "将删除 %s",
	MayChange:            "最多将变更 %s",
	MayCreate:            "最多将新建 %s",
	WillChange:           "将变更 %s",
	In:                   "· 目标",
	SelectAll:            "全选",
	New:                  "新增",
	Same:                 "相同",
	Overwrites:           "将被覆盖",
	Deletes:              "将被删除",
	Reverted:             "将被撤销的变更",
	NoneSelected:         "请至少选择一个配置。",
	Stale:                "配置或您的输入在此期间已变更，未发布任何内容。请重新确认。",
	StaleFiles:           "与预览不一致的配置：%s。",
	Expired:              "此预览已过期，或属于其他会话。",
	AlreadyPublished:     "已发布",
	AlreadyPublishedText: "这就是当前版本（版本 %s）。",
	ImpactFiles:          "所列配置中有 %s 个被客户端使用。",
	ImpactApps:           "%s：%s。",
	PercentName:          "按比例",
	StepReached:          "分批发布已推进到 %s%%",
}
