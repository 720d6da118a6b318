package requests

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about requests for approval. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Title, Waiting, Mine, Open, Closed string
	Request, Changes, Author, State    string
	None, NoneText, NoneWaiting        string
	Several, SomeWaiting               string // number
	States                             States
	Following                          FollowingTexts

	Heading                      string // number
	RequestedBy                  string // user, time ago
	KeysOf                       string // keys, data ID
	WillCreate, WouldCreate      string // data ID
	WouldChange, WouldDelete     string // keys or configurations
	Deletes, Creates, Edits      string
	Nothing, After, Clients      string
	Before                       string // revision
	Canary                       string // clients
	MoreLines, Unsure            string
	StopsCanaries, RunningCanary string

	ApproveAndPublish, ApproveAndDelete string
	ApproveAndRollOut, ApproveAndCanary string
	ApproveCanaryEdit                   string
	ApproveFor                          string // time
	Approve, ApproveOnly, Reject        string
	Update, PublishesNothing            string
	MergesRevision                      string // revision
	MergesNewer, AllAndCanary           string
	Withdraw, Cancel, Reschedule        string
	PublishAt, TimeMissing              string
	WasUpdated, ShowUpdate              string
	NeedsOther, NeedsWrite              string
	Rollout, AllSteps                   string

	ApprovedBy, RejectedBy                 string // user
	Because                                string // reason
	PublishesAt, PlannedFor, TimePassed    string // time
	RolloutAt                              string // time
	Late                                   string // duration
	AsCanary                               string // name
	Direct, Emergency, ShowChange          string
	AfterTime, AskAnotherTime, AfterMissed string

	Discussion, Comment, AddComment, CommentOnLine string
	Optional, CommentMissing, CloseForm, Outdated  string
	AtLine, AtOldLine                              string // data ID, number
	Unsent                                         string // one of these
	CommentCount                                   string // number

	Edit, EditAsNew, OpenAgain, Dismiss                    string
	ScheduleAgain, ShowComment, HasCommented               string
	OpensChange, OpensChanges, OpensConflict, TakesChanges string
	EditEndsApproval, NeedsNewApproval, StaysOnOverview    string
	KeepsTime, NotPublishedAt                              string // time
	DismissedBy                                            string // user
	UpdatedSince, UpdateTitle, HideUpdate                  string
	UpdateUnknown, WholeRequest, Earlier                   string

	// These follow the name of a user.
	HasUpdated, HasApproved, HasRejected    string
	HasWithdrawn, HasScheduled, HasCanceled string

	ByAuthor                       string // user, one of the following
	IsOpen, IsApproved, IsStale    string // time ago
	IsOpenFor, IsScheduled, WasDue string // time
	WaitingChanges                 string // number

	// These take the number of a request.
	Continues, ContinuedIn, AsRequested, Dismissed string
	Opened, ScheduledDone, Exists, Updated         string
	Approved, Rejected, Withdrawn, Published       string
	Scheduled, Canceled, Commented                 string
	StartedRollout, StartedCanary, UpdatedCanary   string

	RequestApproval, PublishUnapproved string
	ScheduleAndRequest, NoLaterMerge   string
	Reason, ReasonHint, ReasonMissing  string
	RequiresApproval                   string // namespace
	ToNamespace, InNamespace           string // action, namespace
}

// States contains the names of the states of a request.
type States struct{ Open, Approved, Scheduled, Published, Rejected, Withdrawn, Stale, Failed string }

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Approvals", Waiting: "Waiting for me", Mine: "Mine", Open: "Open", Closed: "Closed",
	Request: "Request", Changes: "Configurations", Author: "Author", State: "State",
	None: "No requests", NoneText: "Changes that need an approval or are scheduled appear here.",
	NoneWaiting: "Nothing waits for your approval.",
	Several:     "%s configuration{|s}", SomeWaiting: "%s request{|s} wait{s|} for your approval.",
	States: States{"Open", "Approved", "Scheduled", "Published", "Rejected", "Withdrawn", "Stale", "Failed"},

	Heading: "Request %s", RequestedBy: "Requested by %s %s", KeysOf: "%s of %s", WillCreate: "%s will be created",
	WouldChange: "%s would change", WouldCreate: "%s would be created", WouldDelete: "%s would be deleted",
	Deletes: "Delete", Creates: "Create", Edits: "Change",
	Nothing: "Nothing", After: "Requested", Clients: "Clients", Before: "Revision %s", Canary: "Canary: %s",
	MoreLines:     "Too many lines for one page. Select the name to show these changes.",
	Unsure:        "The author entered secrets without reading the current ones, so all are marked as changed.",
	StopsCanaries: "Also stops the canaries of this configuration.",
	RunningCanary: "Running canary",
	Following:     followingEnglish,

	ApproveAndPublish: "Approve and publish", ApproveAndDelete: "Approve and delete",
	ApproveAndRollOut: "Approve and start rollout", ApproveAndCanary: "Approve and start canary", ApproveFor: "Approve for %s",
	ApproveCanaryEdit: "Approve and update canary",
	Approve:           "Approve", ApproveOnly: "Approve without publishing", Reject: "Reject",
	Update: "Update request", PublishesNothing: "Publishes nothing yet",
	MergesRevision: "Merges revision %s into the request", MergesNewer: "Merges the newer versions into the request",
	AllAndCanary: "All clients, or those of each canary",
	Withdraw:     "Withdraw request", Cancel: "Cancel schedule", Reschedule: "Publish now or change the time",
	PublishAt: "Publish at", TimeMissing: "Enter a date and time.",
	WasUpdated: "This request was updated after you opened it.", ShowUpdate: "Show update",
	NeedsOther: "Another user must approve your request.",
	NeedsWrite: "Approving requires write permission for all these configurations.",
	Rollout:    "The approval also covers widening this canary and publishing it to all clients, until it is stopped.",
	AllSteps:   "The approval covers all steps of the rollout and the final publish.",

	ApprovedBy: "Approved by %s.", RejectedBy: "Rejected by %s.", Because: "Reason: %s",
	RolloutAt:   "Starts its rollout on %s.",
	PublishesAt: "Publishes on %s.", PlannedFor: "Planned for %s, but it can't be published as it is.",
	TimePassed: "The requested time, %s, has passed.",
	Late:       "Published %s late, because no server was available.", AsCanary: "First published as the canary %s.",
	Direct: "Scheduled without an approval.", Emergency: "Emergency: skips the approval or rollout that this namespace requires.",
	ShowChange:     "Show published change",
	AfterTime:      "An approval no longer publishes this request. Once it is approved, publish it or set a new time.",
	AskAnotherTime: "To request another time now, withdraw this request. You can then open its changes as a new request.",
	AfterMissed:    "After the update, publish the request or set a new time.",

	Discussion: "Comments", Comment: "Comment", AddComment: "Add comment", CommentOnLine: "Comment on line",
	Optional: "Optional", CommentMissing: "Enter a comment.", CloseForm: "Cancel", Outdated: "Outdated",
	AtLine: "%s, line %s", AtOldLine: "%s, old line %s", Unsent: "Unsent comment on %s", CommentCount: "%s comment{|s, newest first}",

	Edit: "Edit request", EditAsNew: "Edit as new request", OpenAgain: "Open as new request", Dismiss: "Dismiss",
	ScheduleAgain: "Schedule again", ShowComment: "Show comment", HasCommented: "commented on a line",
	OpensChange: "Opens your change in the editor", OpensChanges: "Opens these changes on today's files",
	OpensConflict: "Opens the conflict in the editor", TakesChanges: "Takes over these deletions",
	EditEndsApproval: "After an edit, the request needs a new approval.", NeedsNewApproval: "Needs a new approval",
	StaysOnOverview: "This schedule stays on the overview until someone edits or dismisses it.",
	KeepsTime:       "Keeps its time, %s", NotPublishedAt: "Not published on %s, as it was scheduled.", DismissedBy: "Dismissed by %s.",
	UpdatedSince: "Updated since your last review.", UpdateTitle: "Changes in the update", HideUpdate: "Hide update",
	UpdateUnknown: "The earlier version of this request is no longer stored.", WholeRequest: "The whole request follows.",
	Earlier: "Earlier request",

	HasUpdated: "updated the request", HasApproved: "approved", HasRejected: "rejected the request",
	HasWithdrawn: "withdrew the request", HasScheduled: "set the time", HasCanceled: "canceled the schedule",

	ByAuthor: "by %s %s", IsOpen: "waits for approval, opened %s", IsApproved: "was approved %s, but isn't published",
	IsStale: "needs an update, opened %s", IsOpenFor: "waits for approval, for %s", IsScheduled: "is scheduled for %s",
	WasDue: "wasn't published on %s", WaitingChanges: "%s waiting change{|s}",

	Continues: "Continues request %s", ContinuedIn: "Continued in request %s", Dismissed: "Dismissed request %s.",
	AsRequested: "As in request %s. It may need an update afterwards.",
	Opened:      "Opened request %s. Another user must approve it.", ScheduledDone: "Scheduled request %s.",
	Exists: "Request %s already has these changes.", Updated: "Updated request %s.",
	Approved: "Approved request %s.", Rejected: "Rejected request %s.", Withdrawn: "Withdrew request %s.", Published: "Published request %s.",
	Scheduled: "Scheduled request %s.", Canceled: "Canceled the schedule of request %s.", Commented: "Commented on request %s.",
	StartedRollout: "Started the rollout of request %s.", StartedCanary: "Started the canary of request %s.",
	UpdatedCanary: "Updated the canary with request %s.",

	RequestApproval: "Request approval", PublishUnapproved: "Publish without approval", ScheduleAndRequest: "Schedule and request",
	NoLaterMerge: "A scheduled change can't be merged into the canary. Clear that option or the time.",
	Reason:       "Publish without approval", ReasonHint: "Enter the reason for the audit log, or leave this empty to request an approval.",
	ReasonMissing:    "Enter the reason for publishing without approval.",
	RequiresApproval: "Changes in %s require the approval of another user.",
	ToNamespace:      "%s to %s", InNamespace: "%s in %s",
}

var chinese = Texts{
	Title: "审批", Waiting: "待我审批", Mine: "我提交的", Open: "处理中", Closed: "已结束",
	Request: "审批单", Changes: "配置", Author: "提交人", State: "状态",
	None: "没有审批单", NoneText: "需要审批或定时发布的变更会显示在这里。",
	NoneWaiting: "没有待您审批的变更。",
	Several:     "%s 个配置", SomeWaiting: "有 %s 个审批单待您审批。",
	States: States{"待审批", "已批准", "定时发布", "已发布", "已驳回", "已撤回", "已过期", "失败"},

	Heading: "审批单 %s", RequestedBy: "由 %s 提交于 %s", KeysOf: "%s（%s）", WillCreate: "将新建 %s",
	WouldChange: "拟变更 %s", WouldCreate: "拟新建 %s", WouldDelete: "拟删除 %s",
	Deletes: "删除", Creates: "新建", Edits: "修改",
	Nothing: "空", After: "待发布", Clients: "客户端", Before: "版本 %s", Canary: "灰度发布：%s",
	MoreLines:     "内容过多，本页无法全部显示。点击配置名称查看这些变更。",
	Unsure:        "提交人在无权读取现有敏感信息的情况下输入了新值，因此所有敏感信息均标记为已变更。",
	StopsCanaries: "同时停止该配置的灰度发布。",
	RunningCanary: "当前灰度版本",
	Following:     followingChinese,

	ApproveAndPublish: "批准并发布", ApproveAndDelete: "批准并删除",
	ApproveAndRollOut: "批准并开始分批发布", ApproveAndCanary: "批准并开始灰度发布", ApproveFor: "批准，于 %s 发布",
	ApproveCanaryEdit: "批准并更新灰度版本",
	Approve:           "批准", ApproveOnly: "仅批准，暂不发布", Reject: "驳回",
	Update: "更新审批单", PublishesNothing: "暂不发布任何内容",
	MergesRevision: "将版本 %s 合入审批单", MergesNewer: "将更新的版本合入审批单",
	AllAndCanary: "全部客户端或各灰度版本的客户端",
	Withdraw:     "撤回审批单", Cancel: "取消定时发布", Reschedule: "立即发布或修改时间",
	PublishAt: "发布时间", TimeMissing: "请填写日期和时间。",
	WasUpdated: "此审批单在页面打开后已更新。", ShowUpdate: "查看更新",
	NeedsOther: "您提交的审批单需要其他用户批准。",
	NeedsWrite: "批准需要所有相关配置的写权限。",
	Rollout:    "在停止灰度之前，本次批准同时允许扩大灰度范围和全量发布。",
	AllSteps:   "本次批准涵盖所有批次和最终的全量发布。",

	ApprovedBy: "由 %s 批准。", RejectedBy: "由 %s 驳回。", Because: "原因：%s",
	RolloutAt:   "将于 %s 开始分批发布。",
	PublishesAt: "将于 %s 发布。", PlannedFor: "原定于 %s 发布，但目前无法发布。",
	TimePassed: "申请的发布时间 %s 已过。",
	Late:       "由于当时没有可用的服务器，延迟 %s 发布。", AsCanary: "已先作为灰度版本 %s 发布。",
	Direct: "未经审批的定时发布。", Emergency: "紧急变更：跳过该命名空间要求的审批或分批发布。",
	ShowChange:     "查看已发布的变更",
	AfterTime:      "批准后不会再自动发布。请在批准后手动发布，或重新设置发布时间。",
	AskAnotherTime: "如需现在申请其他时间，请先撤回此审批单，再将其中的变更重新提交。",
	AfterMissed:    "更新后，请手动发布此审批单，或重新设置发布时间。",

	Discussion: "评论", Comment: "评论", AddComment: "添加评论", CommentOnLine: "评论行",
	Optional: "可选", CommentMissing: "请填写评论。", CloseForm: "取消", Outdated: "已过时",
	AtLine: "%s 第 %s 行", AtOldLine: "%s 原第 %s 行", Unsent: "未发送的评论：%s", CommentCount: "%s 条评论，最新的在前",

	Edit: "编辑审批单", EditAsNew: "编辑并重新提交", OpenAgain: "重新提交", Dismiss: "忽略",
	ScheduleAgain: "重新定时", ShowComment: "查看评论", HasCommented: "评论了一行内容",
	OpensChange: "在编辑器中打开您的变更", OpensChanges: "基于当前配置打开这些变更",
	OpensConflict: "在编辑器中解决冲突", TakesChanges: "沿用这些删除操作",
	EditEndsApproval: "编辑后，审批单需要重新批准。", NeedsNewApproval: "需要重新批准",
	StaysOnOverview: "在有人编辑或忽略之前，此定时变更会一直显示在概览中。",
	KeepsTime:       "发布时间不变：%s", NotPublishedAt: "未能按计划于 %s 发布。", DismissedBy: "已由 %s 忽略。",
	UpdatedSince: "您上次审阅后已有更新。", UpdateTitle: "本次更新的变更", HideUpdate: "隐藏更新",
	UpdateUnknown: "此审批单的早期版本已不再保存。", WholeRequest: "以下是完整的审批单。",
	Earlier: "更新前",

	HasUpdated: "更新了审批单", HasApproved: "已批准", HasRejected: "驳回了审批单",
	HasWithdrawn: "撤回了审批单", HasScheduled: "设置了发布时间", HasCanceled: "取消了定时发布",

	ByAuthor: "（%s）%s", IsOpen: "待审批，提交于 %s", IsApproved: "已于 %s批准，尚未发布",
	IsStale: "需要更新，提交于 %s", IsOpenFor: "待审批，计划于 %s 发布", IsScheduled: "将于 %s 发布",
	WasDue: "未能于 %s 发布", WaitingChanges: "%s 个待发布变更",

	Continues: "延续自审批单 %s", ContinuedIn: "已重新提交为审批单 %s", Dismissed: "已忽略审批单 %s。",
	AsRequested: "与审批单 %s 相同，提交后可能需要更新。",
	Opened:      "已提交审批单 %s，需要其他用户批准。", ScheduledDone: "已设置定时发布，审批单 %s。",
	Exists: "审批单 %s 已包含这些变更。", Updated: "已更新审批单 %s。",
	Approved: "已批准审批单 %s。", Rejected: "已驳回审批单 %s。", Withdrawn: "已撤回审批单 %s。", Published: "已发布审批单 %s。",
	Scheduled: "已为审批单 %s 设置定时发布。", Canceled: "已取消审批单 %s 的定时发布。", Commented: "已评论审批单 %s。",
	StartedRollout: "已开始审批单 %s 的分批发布。", StartedCanary: "已开始审批单 %s 的灰度发布。",
	UpdatedCanary: "已按审批单 %s 更新灰度版本。",

	RequestApproval: "提交审批", PublishUnapproved: "未经审批直接发布", ScheduleAndRequest: "定时发布并提交审批",
	NoLaterMerge: "定时发布的变更无法合入灰度版本。请取消该选项或清空发布时间。",
	Reason:       "未经审批直接发布", ReasonHint: "填写原因（记入审计日志）后直接发布；留空则提交审批。",
	ReasonMissing:    "请填写未经审批直接发布的原因。",
	RequiresApproval: "%s 中的变更需要其他用户批准。",
	ToNamespace:      "%s到 %s", InNamespace: "%s（%s）",
}
