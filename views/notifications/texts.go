package notifications

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about notifications. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Title                              string
	New, NewTitle, Create              string
	Name, Kind, To, Events, LastResult string
	Deliveries                         string
	Message, Time, Status              string
	None, NoneText                     string
	NoDeliveries, NoDeliveriesText     string
	Messages                           string
	Fails, Waits                       string // name
	NoneFails                          string
	Untested                           string
	LastDelivered                      string // time ago
	IsPaused                           string
	Webhook, Mail                      string
	DingTalk, Feishu, WeCom            string
	URL, URLHint, URLKept              string
	Key, KeyNew, KeyOptional, KeyKept  string
	Recipients, RecipientsHint         string
	Namespaces, NamespacesHint         string
	Groups, GroupsHint                 string
	Owner, OwnerHint                   string
	Stale                              string
	Language, English, Chinese         string
	Disabled, DisabledState            string
	NameRule                           string
	ConfigChanged, ApprovalRequested   string
	ApprovalDecided, ClientStale       string
	InstanceUnhealthy, NodeDown        string
	ServiceIncident, InstanceCrashed   string
	ServerFinding                      string
	Outage                             string
	CertificateExpiring, InstanceHeld  string
	RolloutPaused, RolloutEnded        string
	Delivered, Pending, Failed         string
	Attempts                           string // number of attempts, duration
	NextAttempt                        string // duration
	Reason                             string // placeholder: the error text of the server or the receiver
	Test, Retry                        string
	TestQueued                         string // name
	RetryQueued, AlreadyDelivered      string
	Saved, Added, Removed              string // name
	RemoveTitle, RemoveChanged         string // name
	RemoveText, RemoveStays            string
	SecretText                         string
	NoServer                           string
	NameTaken, TooMany                 string
	NameBad, URLBad, KeyBad            string
	RecipientsBad, EventsBad           string
	GroupUnused, OwnerUnused           string
	StaleBad, FilterBad                string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Notifications",
	New:   "New target", NewTitle: "New notification target", Create: "Create target",
	Name: "Name", Kind: "Type", To: "Destination", Events: "Events", LastResult: "Last message",
	Deliveries: "Deliveries",
	Message:    "Message", Time: "Time", Status: "Status",
	None: "No notification targets", NoneText: "Get a message when production changes, a node goes down or a client misses a change.",
	NoDeliveries: "No messages yet.", NoDeliveriesText: "Send a test message to check the settings.",
	Messages:      "Messages",
	Fails:         "Messages to %s fail.",
	Waits:         "Messages to %s are pending.",
	NoneFails:     "No target is failing.",
	Untested:      "No active target has been sent a message recently.",
	LastDelivered: "The last message was delivered %s.",
	IsPaused:      "Notifications are paused.",
	Webhook:       "Webhook", Mail: "Mail", DingTalk: "DingTalk", Feishu: "Feishu", WeCom: "WeCom",
	URL: "URL", URLHint: "Not shown again after saving.", URLKept: "Leave empty to keep the current URL.",
	Key: "Signing key", KeyNew: "Leave empty to create one.", KeyOptional: "Only if the robot requires signatures.", KeyKept: "Leave empty to keep the current key.",
	Recipients: "Recipients", RecipientsHint: "One mail address per line.",
	Namespaces: "Namespaces", NamespacesHint: "Comma-separated IDs. Empty: all, with configuration changes only from production namespaces.",
	Groups: "Groups", GroupsHint: "Comma-separated. Empty: all.",
	Owner: "Owner", OwnerHint: "Only configurations of this owner.",
	Stale:    "Client out of date after (minutes)",
	Language: "Language", English: "English", Chinese: "Chinese",
	Disabled: "Pause notifications", DisabledState: "Paused",
	NameRule:      "Up to 64 characters, without a slash. Cannot be changed later.",
	ConfigChanged: "Configuration changed", ApprovalRequested: "Approval requested", ApprovalDecided: "Approval decided", ClientStale: "Client out of date",
	InstanceUnhealthy: "Instance unhealthy", ServiceIncident: "Incident", InstanceHeld: "Instances held", NodeDown: "Node down or check failed", ServerFinding: "Check failed", Outage: "Outage", CertificateExpiring: "TLS certificate expires",
	InstanceCrashed: "Instance crashed", RolloutPaused: "Rollout paused", RolloutEnded: "Rollout ended",
	Delivered: "Delivered", Pending: "Pending", Failed: "Failed",
	Attempts: "%s attempt{|s}, %s", NextAttempt: "Next attempt in %s.", Reason: "Reason: %s",
	Test: "Send test message", Retry: "Retry", TestQueued: "Sending a test message to %s.", RetryQueued: "Sending the message again.",
	Saved: "Saved %s.", Added: "Created %s.", Removed: "Deleted %s.",
	AlreadyDelivered: "The message has already been delivered.",
	RemoveChanged:    "Another user has changed %s, so it was not deleted. Check its current settings below.",
	RemoveTitle:      "Delete %s?",
	RemoveText:       "Pending messages are not sent, and the delivery log is deleted.",
	RemoveStays:      "Other targets still receive messages.",
	SecretText:       "Copy this key to the receiver now. It is not shown again.",
	NoServer:         "Mail needs an SMTP server. Set smtp-addr and smtp-from, and restart the server.",
	NameTaken:        "This name is already in use.", TooMany: "Limit of 200 notification targets reached.",
	NameBad: "Enter 1 to 64 characters, without a slash.", URLBad: "Enter a URL that starts with https:// or http://.",
	KeyBad:        "Enter whsec_ followed by 24 to 64 bytes in Base64, or leave it empty.",
	RecipientsBad: "Enter 1 to 100 mail addresses.", EventsBad: "Select at least one event.",
	StaleBad: "Enter a number from 1 to 43200.", FilterBad: "Enter up to 200 names with up to 256 bytes each.",
	GroupUnused: "No configuration or service has the group %s.", OwnerUnused: "No configuration has the owner %s.",
}

var chinese = Texts{
	Title: "通知",
	New:   "新建目标", NewTitle: "新建通知目标", Create: "创建目标",
	Name: "名称", Kind: "类型", To: "发送到", Events: "事件", LastResult: "最近一条消息",
	Deliveries: "发送记录",
	Message:    "消息", Time: "时间", Status: "状态",
	None: "没有通知目标", NoneText: "在生产环境变更、节点宕机或客户端未收到变更时接收消息。",
	NoDeliveries: "还没有消息。", NoDeliveriesText: "发送一条测试消息以检查设置。",
	Messages:      "消息",
	Fails:         "发往 %s 的消息发送失败。",
	Waits:         "发往 %s 的消息正在等待发送。",
	NoneFails:     "没有发送失败的通知目标。",
	Untested:      "最近没有向启用的通知目标发送消息。",
	LastDelivered: "最近一条消息已送达：%s。",
	IsPaused:      "通知已暂停。",
	Webhook:       "网络回调（Webhook）", Mail: "邮件", DingTalk: "钉钉", Feishu: "飞书", WeCom: "企业微信",
	URL: "地址（URL）", URLHint: "保存后不再显示。", URLKept: "留空则保留当前地址。",
	Key: "签名密钥", KeyNew: "留空则自动生成。", KeyOptional: "仅在机器人启用加签时填写。", KeyKept: "留空则保留当前密钥。",
	Recipients: "收件人", RecipientsHint: "每行一个邮箱地址。",
	Namespaces: "命名空间", NamespacesHint: "填写 ID，用逗号分隔。留空表示全部，其中配置变更只通知生产命名空间。",
	Groups: "Group", GroupsHint: "用逗号分隔，留空表示全部。",
	Owner: "负责团队", OwnerHint: "仅通知该团队负责的配置。",
	Stale:    "客户端未同步超过（分钟）",
	Language: "语言", English: "英文", Chinese: "中文",
	Disabled: "暂停通知", DisabledState: "已暂停",
	NameRule:      "最多 64 个字符，不能包含斜杠，创建后不能修改。",
	ConfigChanged: "配置变更", ApprovalRequested: "申请审批", ApprovalDecided: "审批已处理", ClientStale: "客户端配置未同步",
	InstanceUnhealthy: "实例不健康", ServiceIncident: "异常事件", InstanceHeld: "实例保留", NodeDown: "节点宕机或检查未通过", ServerFinding: "检查未通过", Outage: "服务中断", CertificateExpiring: "TLS 证书即将到期",
	InstanceCrashed: "实例异常退出", RolloutPaused: "分批发布暂停", RolloutEnded: "分批发布结束",
	Delivered: "已送达", Pending: "等待中", Failed: "失败",
	Attempts: "尝试 %s 次，用时 %s", NextAttempt: "%s后重试。", Reason: "原因：%s",
	Test: "发送测试消息", Retry: "重试", TestQueued: "正在向 %s 发送测试消息。", RetryQueued: "正在重新发送消息。",
	Saved: "已保存 %s。", Added: "已创建 %s。", Removed: "已删除 %s。",
	AlreadyDelivered: "该消息已送达。",
	RemoveChanged:    "%s 已被其他用户修改，因此未删除。请查看下方的当前设置。",
	RemoveTitle:      "删除 %s？",
	RemoveText:       "等待中的消息不会发送，发送记录将被删除。",
	RemoveStays:      "其他通知目标不受影响。",
	SecretText:       "请立即将此密钥复制到接收端，之后不再显示。",
	NoServer:         "发送邮件需要 SMTP 服务器。请设置 smtp-addr 和 smtp-from 并重启服务器。",
	NameTaken:        "该名称已被使用。", TooMany: "已达到 200 个通知目标的上限。",
	NameBad: "请输入 1 到 64 个字符，不能包含斜杠。", URLBad: "请输入以 https:// 或 http:// 开头的地址。",
	KeyBad:        "请输入 whsec_ 加 24 到 64 字节的 Base64，或留空。",
	RecipientsBad: "请输入 1 到 100 个邮箱地址。", EventsBad: "请至少选择一个事件。",
	StaleBad: "请输入 1 到 43200 之间的数字。", FilterBad: "最多输入 200 个名称，每个最多 256 字节。",
	GroupUnused: "没有配置或服务属于 Group %s。", OwnerUnused: "没有配置的负责团队是 %s。",
}
