package requests

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about requests for approval. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Title, Waiting, Mine, Open, Closed             string
	Request, Changes, Author, State                string
	Several, Reach                                 string // number of configurations, of clients
	Guarded, ForSome, AllSteps                     string
	Update, ApproveAndPublish, StopsCanaries       string
	WasUpdated, ShowUpdate                         string
	Updated                                        string // number
	FileChanged, FileConflicts                     string // names
	Elsewhere                                      string // number
	ViewAll                                        string
	None, NoneText, NoneWaiting                    string
	Heading                                        string // number
	RequestedBy                                    string // user, namespace, time ago
	SomeWaiting                                    string // number
	States                                         States
	Opened, ScheduledDone, Exists                  string // number
	Reason, ReasonHint                             string
	Deletes, Creates, Edits, Canary                string // Canary: clients
	Nothing, After                                 string
	Before                                         string // revision
	Clients                                        string
	ReviewTitle, Approve, Reject, ReviewReason     string
	Withdraw, PublishNow, Schedule, Cancel         string
	PublishAt                                      string
	NeedsOther, NeedsWrite                         string
	ApprovedBy, RejectedBy                         string // user
	Because                                        string // reason
	PublishesAt, Late                              string // Late: duration
	Direct, Emergency, ShowChange                  string
	Discussion, Comment, AddComment, CommentOnLine string
	CloseForm                                      string
	Approved, Rejected, Withdrawn, Published       string // number
	Scheduled, Canceled, Commented                 string // number
	TimeMissing                                    string
	RequestApproval, PublishUnapproved             string
	ScheduleAndRequest, ScheduleUnapproved         string
	NoLaterMerge                                   string
	RequiresApproval                               string // namespace
	ReasonMissing, PublishLater, TimeAfter         string
	MoreLines, SecretsHidden, Unsure, Rollout      string
	ToNamespace, InNamespace                       string // action, namespace
	AsCanary                                       string // name
}

// States contains the names of the states of a request.
type States struct{ Open, Approved, Scheduled, Published, Rejected, Withdrawn, Stale, Failed string }

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Approvals", Waiting: "Waiting for me", Mine: "Mine", Open: "Open", Closed: "Closed",
	Request: "Request", Changes: "Configurations", Author: "Author", State: "State",
	Several: "%s configuration{|s}", Reach: "%s client{|s}", Guarded: "guarded rollout", ForSome: "canary release",
	Update: "Update request", ApproveAndPublish: "Approve and publish",
	StopsCanaries: "Also stops the canaries of this configuration.", Updated: "Updated request %s.",
	WasUpdated: "This request was updated after you opened it.", ShowUpdate: "Show update",
	FileChanged: "Changed since: %s", FileConflicts: "Conflicts with a newer version: %s",
	Elsewhere: "Other namespaces have %s open request{|s}.", ViewAll: "View all namespaces",
	None: "No requests", NoneText: "Changes that need an approval or are scheduled appear here.", NoneWaiting: "Nothing waits for your approval.",
	Heading:     "Request %s",
	RequestedBy: "Requested by %s in %s %s.",
	SomeWaiting: "%s request{|s} wait{s|} for your approval.",
	States:      States{"Open", "Approved", "Scheduled", "Published", "Rejected", "Withdrawn", "Stale", "Failed"},
	Opened:      "Opened request %s. Another user must approve it.", ScheduledDone: "Scheduled request %s.",
	Exists: "Request %s already has these changes.",
	Reason: "Publish without approval", ReasonHint: "Enter the reason for the audit log, or leave this empty to request an approval.",
	Deletes: "Delete", Creates: "Create", Edits: "Change", Canary: "canary for %s",
	Nothing: "Nothing", After: "Requested", Before: "Revision %s",
	Clients:     "Clients",
	ReviewTitle: "Review", Approve: "Approve", Reject: "Reject", ReviewReason: "Reason",
	Withdraw: "Withdraw", PublishNow: "Publish now", Schedule: "Schedule", Cancel: "Cancel schedule", PublishAt: "Publish at",
	NeedsOther: "Another user must approve your request.", NeedsWrite: "Approving requires write permission for all these configurations.",
	ApprovedBy: "Approved by %s.", RejectedBy: "Rejected by %s.", Because: "Reason: %s", PublishesAt: "Publishes", Late: "Published %s late, because no server was available.",
	Direct: "Scheduled without an approval.", Emergency: "Emergency: skips the approval or rollout that this namespace requires.", ShowChange: "Show published change",
	Discussion: "Comments", Comment: "Comment", AddComment: "Add comment", CommentOnLine: "Comment on line", CloseForm: "Cancel",
	Approved: "Approved request %s.", Rejected: "Rejected request %s.", Withdrawn: "Withdrew request %s.", Published: "Published request %s.",
	Scheduled: "Scheduled request %s.", Canceled: "Canceled the schedule of request %s.", Commented: "Commented on request %s.",
	TimeMissing: "Enter a date and time.",
	ToNamespace: "%s to %s", InNamespace: "%s in %s",
	RequestApproval: "Request approval", PublishUnapproved: "Publish without approval",
	ScheduleAndRequest: "Schedule and request", ScheduleUnapproved: "Schedule without approval",
	NoLaterMerge:     "A scheduled change can't be merged into the canary. Clear that option or the time.",
	RequiresApproval: "Changes in %s require the approval of another user.",
	ReasonMissing:    "Enter the reason for publishing without approval.", PublishLater: "Publish later", TimeAfter: "Leave empty to publish after the approval.",
	MoreLines:     "Too many lines for one page. Select the name to show these changes.",
	SecretsHidden: "Secrets are hidden. Those that change are marked.", AsCanary: "First published as the canary %s.",
	Unsure:   "The author entered secrets without reading the current ones, so all are marked as changed.",
	Rollout:  "The approval also covers widening this canary and publishing it to all clients, until it is stopped.",
	AllSteps: "The approval covers all steps of the rollout and the final publish.",
}

var chinese = Texts{
	Title: "审批", Waiting: "待我审批", Mine: "我提交的", Open: "处理中", Closed: "已结束",
	Request: "审批单", Changes: "配置", Author: "提交人", State: "状态",
	Several: "%s 个配置", Reach: "%s 个客户端", Guarded: "分批发布", ForSome: "灰度发布",
	Update: "更新审批单", ApproveAndPublish: "批准并发布",
	StopsCanaries: "同时停止该配置的灰度发布。", Updated: "已更新审批单 %s。",
	WasUpdated: "此审批单在页面打开后已更新。", ShowUpdate: "查看更新",
	FileChanged: "之后已变更：%s", FileConflicts: "与更新的版本冲突：%s",
	Elsewhere: "其他命名空间有 %s 个进行中的审批单。", ViewAll: "查看全部命名空间",
	None: "没有审批单", NoneText: "需要审批或定时发布的变更会显示在这里。", NoneWaiting: "没有待您审批的变更。",
	Heading:     "审批单 %s",
	RequestedBy: "由 %s 在 %s 提交于%s。",
	SomeWaiting: "有 %s 个审批单待您审批。",
	States:      States{"待审批", "已批准", "定时发布", "已发布", "已驳回", "已撤回", "已过期", "失败"},
	Opened:      "已提交审批单 %s，需要其他用户批准。", ScheduledDone: "已设置定时发布，审批单 %s。",
	Exists: "审批单 %s 已包含这些变更。",
	Reason: "未经审批直接发布", ReasonHint: "填写原因（记入审计日志）后直接发布；留空则提交审批。",
	Deletes: "删除", Creates: "新建", Edits: "修改", Canary: "灰度发布：%s",
	Nothing: "空", After: "待发布", Before: "版本 %s",
	Clients:     "客户端",
	ReviewTitle: "审批", Approve: "批准", Reject: "驳回", ReviewReason: "原因",
	Withdraw: "撤回", PublishNow: "立即发布", Schedule: "定时发布", Cancel: "取消定时发布", PublishAt: "发布时间",
	NeedsOther: "您提交的审批单需要其他用户批准。", NeedsWrite: "批准需要所有相关配置的写权限。",
	ApprovedBy: "由 %s 批准。", RejectedBy: "由 %s 驳回。", Because: "原因：%s", PublishesAt: "发布时间", Late: "由于当时没有可用的服务器，延迟 %s 发布。",
	Direct: "未经审批的定时发布。", Emergency: "紧急变更：跳过该命名空间要求的审批或分批发布。", ShowChange: "查看已发布的变更",
	Discussion: "评论", Comment: "评论", AddComment: "添加评论", CommentOnLine: "评论行", CloseForm: "取消",
	Approved: "已批准审批单 %s。", Rejected: "已驳回审批单 %s。", Withdrawn: "已撤回审批单 %s。", Published: "已发布审批单 %s。",
	Scheduled: "已为审批单 %s 设置定时发布。", Canceled: "已取消审批单 %s 的定时发布。", Commented: "已评论审批单 %s。",
	TimeMissing: "请填写日期和时间。",
	ToNamespace: "%s到 %s", InNamespace: "%s（%s）",
	RequestApproval: "提交审批", PublishUnapproved: "未经审批直接发布",
	ScheduleAndRequest: "定时发布并提交审批", ScheduleUnapproved: "未经审批定时发布",
	NoLaterMerge:     "定时发布的变更无法合入灰度版本。请取消该选项或清空发布时间。",
	RequiresApproval: "%s 中的变更需要其他用户批准。",
	ReasonMissing:    "请填写未经审批直接发布的原因。", PublishLater: "定时发布", TimeAfter: "留空则在批准后发布。",
	MoreLines:     "内容过多，本页无法全部显示。点击配置名称查看这些变更。",
	SecretsHidden: "敏感信息已隐藏，有变更的值已标记。", AsCanary: "已先作为灰度版本 %s 发布。",
	Unsure:   "提交人在无权读取现有敏感信息的情况下输入了新值，因此所有敏感信息均标记为已变更。",
	Rollout:  "在停止灰度之前，本次批准同时允许扩大灰度范围和全量发布。",
	AllSteps: "本次批准涵盖所有批次和最终的全量发布。",
}
