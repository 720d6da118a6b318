package audit

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/views/i18n"
)

// Texts contains the texts of the audit log page. If a text has placeholders, the comment next to it lists
// their values.
type Texts struct {
	Title                                         string
	CSV, JSONLines                                string
	ShowNodes, HideNodes                          string
	InAll, InNamespace                            string // InNamespace: namespace; the verdict and FullStop follow
	FullStop                                      string
	Verify, Verified, Verifying, NotVerified      string
	VerifiedOnAll                                 string // number of nodes
	VerifiedOnSome                                string // verified nodes, all nodes (counts)
	Tampered, TamperedOn                          string // TamperedOn: names of nodes
	VerifiedText                                  string // number of lines, start of the last hash
	VerifyingText                                 string // number of remaining files
	Text, Actor                                   string
	Action, AllActions                            string
	OutsideNamespaces                             string
	AllResults                                    string
	From, To, DayHint                             string
	AnyDay                                        string
	Since, Until                                  string // date
	Namespace, Source                             string
	Time, User, ActionColumn, Resource, Result    string
	Node                                          string
	Success, DeniedResult, Unconfirmed            string
	Anonymous, Server                             string
	Change                                        string // revision
	TokenRead, TokenWrite                         string // namespaces
	TokenAdmin, NoNamespace, AllNamespaces        string
	None, NoneText                                string
	NoneFound, Searched, SearchOlder              string
	ShowAll                                       string
	ByConsole                                     string
	Configs, Canaries, Namespaces                 string
	Services, Instances                           string
	Users, Roles, Permissions                     string
	Tokens, Logins, LoginFailures, Denied         string
	ServerActions, Log                            string
	Requests, Emergencies                         string
	Rules, MasterKeys, Switches, Locks, Incidents string
	TwoFactor, Logouts, Notifications             string

	Rollouts    string
	ActionNames ActionNames
}

// ActionNames contains a text for each action in the audit log.
type ActionNames struct {
	ConfigPublish, ConfigRemove, ConfigQuota, ConfigAdopt, ConfigReveal, ConfigExport                           string
	GrayPublish, GrayRemove, GrayPromote                                                                        string
	NamespaceCreate, NamespaceUpdate, NamespaceRemove, NamespaceAdopt                                           string
	ServiceCreate, ServiceUpdate, ServiceRemove, ServiceCluster, ServiceAdopt, ServiceReveal                    string
	InstanceRegister, InstanceRemove, InstanceHealth, InstanceOverride, InstanceRestore, InstanceDrain, Switch  string
	InstanceEndHold                                                                                             string
	UserCreate, UserPassword, UserRemove, UserAdopt, UserLDAP                                                   string
	RoleAssign, RoleRevoke, PermissionGrant, PermissionRevoke, PermissionAdopt                                  string
	Login, LoginFailed, LoginNetwork, Logout, AccessDenied                                                      string
	LockRelease, RuleSave, RuleDelete                                                                           string
	NotifySave, NotifyRemove, NotifyTest, NotifyRetry, IncidentDismiss                                          string
	TokenCreate, TokenRevoke, TwoFactorEnable, TwoFactorDisable, TwoFactorRecovery                              string
	RolloutRunning, RolloutPaused, RolloutCompleted, RolloutRolledBack, RolloutOn, RolloutOff                   string
	ProductionOn, ProductionOff, NamespaceAccess, NamespaceStage, ConfigKeep                                    string
	EmergencyPublish, EmergencyRemove, EmergencyPromote, ApprovalOn, ApprovalOff                                string
	RequestOpen, RequestComment, RequestApprove, RequestReject, RequestWithdraw, RequestSchedule, RequestUpdate string
	RequestDismiss                                                                                              string
	RequestCancel, RequestPublished, RequestStale, RequestBlocked, RequestFailed, MasterKeyRotate               string
	BridgeSave, BridgeForget                                                                                    string
	ServerLog, ServerTransferLeader, ServerRemove, ServerClients, ServerBackup, ServerRestore, ServerSupport    string
	AuditStart, AuditStop, AuditTruncated, AuditGap, TwoFactorRequire                                           string
}

// Of returns the text for an action, or the action itself if it has no text.
func (d *ActionNames) Of(action string) string { return cmp.Or(d.byAction()[action], action) }

// byAction returns the texts by action. Each action that the audit log can contain has an entry; a test checks that.
func (d *ActionNames) byAction() map[string]string {
	return map[string]string{
		"config.publish": d.ConfigPublish, "config.remove": d.ConfigRemove, "config.quota": d.ConfigQuota, "config.adopt": d.ConfigAdopt, "config.reveal": d.ConfigReveal, "config.export": d.ConfigExport,
		"gray.publish": d.GrayPublish, "gray.remove": d.GrayRemove, "gray.promote": d.GrayPromote,
		"rollout.running": d.RolloutRunning, "rollout.paused": d.RolloutPaused, "rollout.completed": d.RolloutCompleted, "rollout.rolledBack": d.RolloutRolledBack,
		"rollout.stopped": d.RolloutRolledBack, "namespace.rolloutOn": d.RolloutOn, "namespace.rolloutOff": d.RolloutOff,
		"namespace.productionOn": d.ProductionOn, "namespace.productionOff": d.ProductionOff, "namespace.access": d.NamespaceAccess,
		"namespace.stage": d.NamespaceStage, "config.keep": d.ConfigKeep,
		"namespace.create": d.NamespaceCreate, "namespace.update": d.NamespaceUpdate, "namespace.remove": d.NamespaceRemove, "namespace.adopt": d.NamespaceAdopt,
		"service.create": d.ServiceCreate, "service.update": d.ServiceUpdate, "service.remove": d.ServiceRemove, "service.cluster": d.ServiceCluster, "service.adopt": d.ServiceAdopt,
		"service.reveal":    d.ServiceReveal,
		"instance.register": d.InstanceRegister, "instance.remove": d.InstanceRemove, "instance.health": d.InstanceHealth, "instance.override": d.InstanceOverride,
		"instance.restore": d.InstanceRestore, "instance.drain": d.InstanceDrain, "instance.endHold": d.InstanceEndHold, "naming.switch": d.Switch,
		"user.create": d.UserCreate, "user.password": d.UserPassword, "user.remove": d.UserRemove, "user.adopt": d.UserAdopt, "user.ldap": d.UserLDAP,
		"role.give": d.RoleAssign, "role.take": d.RoleRevoke, "permission.give": d.PermissionGrant, "permission.take": d.PermissionRevoke, "permission.adopt": d.PermissionAdopt,
		"login": d.Login, "login.failed": d.LoginFailed, "login.network": d.LoginNetwork, "logout": d.Logout, "access.denied": d.AccessDenied, "lock.release": d.LockRelease, "rule.save": d.RuleSave, "rule.delete": d.RuleDelete,
		"notify.save": d.NotifySave, "notify.remove": d.NotifyRemove, "notify.test": d.NotifyTest, "notify.retry": d.NotifyRetry, "incident.dismiss": d.IncidentDismiss,
		"token.create": d.TokenCreate, "token.revoke": d.TokenRevoke,
		"twofactor.enable": d.TwoFactorEnable, "twofactor.disable": d.TwoFactorDisable, "twofactor.recovery": d.TwoFactorRecovery, "twofactor.require": d.TwoFactorRequire,
		"server.follow": d.BridgeSave, "server.forget": d.BridgeForget,
		"server.log": d.ServerLog, "server.lead": d.ServerTransferLeader, "server.remove": d.ServerRemove, "server.clients": d.ServerClients, "server.backup": d.ServerBackup, "server.restore": d.ServerRestore, "server.support": d.ServerSupport,
		"emergency.publish": d.EmergencyPublish, "emergency.remove": d.EmergencyRemove, "emergency.promote": d.EmergencyPromote,
		"namespace.approvalOn": d.ApprovalOn, "namespace.approvalOff": d.ApprovalOff,
		"request.open": d.RequestOpen, "request.comment": d.RequestComment, "request.approve": d.RequestApprove, "request.reject": d.RequestReject,
		"request.dismiss": d.RequestDismiss,
		"request.update":  d.RequestUpdate, "request.withdraw": d.RequestWithdraw, "request.schedule": d.RequestSchedule, "request.cancel": d.RequestCancel,
		"request.published": d.RequestPublished, "request.stale": d.RequestStale, "request.blocked": d.RequestBlocked, "request.failed": d.RequestFailed,
		"secrets.rotate": d.MasterKeyRotate,
		"audit.start":    d.AuditStart, "audit.stop": d.AuditStop, "audit.cut": d.AuditTruncated, "audit.gap": d.AuditGap,
	}
}

// Token returns the name of the API token that an entry "token.create" describes in its part, and what the token permits.
func (t *Texts) Token(part string) (name, scope string) {
	i := strings.LastIndex(part, ": ")
	if i < 0 {
		return part, ""
	}
	name, scope = part[:i], part[i+len(": "):]
	access, namespaces, _ := strings.Cut(scope, " in ")
	switch namespaces {
	case "", "no namespace":
		namespaces = t.NoNamespace
	case "*":
		namespaces = t.AllNamespaces
	}
	switch access {
	case "read":
		return name, i18n.Fill(t.TokenRead, namespaces)
	case "write":
		return name, i18n.Fill(t.TokenWrite, namespaces)
	case "admin":
		return name, t.TokenAdmin
	}
	return name, scope
}

// Kind is a category of actions. ID is the part of the action names before the dot, and Text is its display name.
type Kind struct{ ID, Text string }

// Kinds returns all kinds of actions in the order of the filter.
func (t *Texts) Kinds() []Kind {
	all := []Kind{
		{"config", t.Configs}, {"gray", t.Canaries}, {"rollout", t.Rollouts}, {"request", t.Requests}, {"emergency", t.Emergencies}, {"rule", t.Rules}, {"secrets", t.MasterKeys},
		{"namespace", t.Namespaces}, {"service", t.Services}, {"instance", t.Instances}, {"naming", t.Switches}, {"lock", t.Locks}, {"incident", t.Incidents},
		{"user", t.Users}, {"role", t.Roles}, {"permission", t.Permissions}, {"token", t.Tokens}, {"twofactor", t.TwoFactor},
		{"login", t.Logins}, {"logout", t.Logouts}, {"access", t.Denied}, {"notify", t.Notifications}, {"server", t.ServerActions}, {"audit", t.Log},
	}
	for _, action := range slices.Sorted(maps.Keys(t.ActionNames.byAction())) {
		kind, _, _ := strings.Cut(action, ".")
		if !slices.ContainsFunc(all, func(k Kind) bool { return k.ID == kind }) {
			all = append(all, Kind{kind, kind})
		}
	}
	return all
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Audit log",
	CSV:   "Export CSV", JSONLines: "Export JSONL",
	ShowNodes: "Show nodes", HideNodes: "Hide nodes",
	InAll: "Changes, logins and denied attempts in all namespaces, ", InNamespace: "Changes and denied attempts in %s, ", FullStop: ".",
	Verify: "verify log", Verified: "verified", Verifying: "verifying", NotVerified: "not verified",
	VerifiedOnAll: "verified on all %s nodes", VerifiedOnSome: "verified on %s of %s nodes",
	Tampered: "The audit log was tampered with", TamperedOn: "The audit log was tampered with on %s",
	VerifiedText: "%s line{|s}, hash %s…", VerifyingText: "Verifying, %s file{|s} remaining",
	Text: "Resource", Actor: "User or address",
	Action: "Action", AllActions: "All actions",
	OutsideNamespaces: "Show logins and all namespaces",
	AllResults:        "All results",
	From:              "From", To: "To", DayHint: "Both days are included.",
	AnyDay: "Any day", Since: "Since %s", Until: "Until %s",
	Namespace: "Namespace", Source: "From",
	Time: "Time", User: "User", ActionColumn: "Action", Resource: "Resource", Result: "Result", Node: "Node",
	Success: "Success", DeniedResult: "Denied", Unconfirmed: "Unconfirmed",
	Anonymous: "anonymous", Server: "server",
	Change:    "Revision %s",
	TokenRead: "read in %s", TokenWrite: "write in %s",
	TokenAdmin: "administration", NoNamespace: "no namespace", AllNamespaces: "all namespaces",
	None: "No entries", NoneText: "Changes made by users and applications appear here.",
	NoneFound: "No matching entries", Searched: "Try other filters or a longer period.",
	SearchOlder: "No match in the latest part of the log. Select Show older to continue the search.",
	ShowAll:     "Show all",
	ByConsole:   "console",
	Configs:     "Configurations", Rollouts: "Guarded rollouts", Canaries: "Canaries", Requests: "Requests for approval", Emergencies: "Emergencies", Namespaces: "Namespaces", Services: "Services", Instances: "Instances",
	Users: "Users", Roles: "Roles", Permissions: "Permissions", Tokens: "API tokens", Logins: "Logins", LoginFailures: "Failed logins", Denied: "Access denied",
	ServerActions: "Server operations", Log: "Audit log",
	Rules: "Validation rules", MasterKeys: "Master key", Switches: "Naming switches", Locks: "Locks", Incidents: "Incidents",
	TwoFactor: "Two-factor login", Logouts: "Logouts", Notifications: "Notifications",
	ActionNames: ActionNames{
		ConfigPublish: "Published a configuration", ConfigRemove: "Deleted a configuration", ConfigQuota: "Set a quota", ConfigAdopt: "Imported configurations", ConfigReveal: "Revealed secrets", ConfigExport: "Exported configurations",
		ServiceReveal:  "Revealed secrets in metadata",
		RolloutRunning: "Started a step of a rollout", RolloutPaused: "Paused a rollout", RolloutCompleted: "Completed a rollout", RolloutRolledBack: "Rolled back a rollout",
		RolloutOn: "Made guarded rollouts the default", RolloutOff: "Removed guarded rollouts as the default",
		GrayPublish: "Published a canary", GrayRemove: "Stopped a canary", GrayPromote: "Published a canary to all",
		NamespaceCreate: "Created a namespace", NamespaceUpdate: "Updated a namespace", NamespaceRemove: "Deleted a namespace", NamespaceAdopt: "Imported a namespace",
		ServiceCreate: "Created a service", ServiceUpdate: "Updated a service", ServiceRemove: "Deleted a service", ServiceCluster: "Updated a service cluster", ServiceAdopt: "Imported services",
		InstanceRegister: "Registered an instance", InstanceRemove: "Deregistered an instance", InstanceHealth: "Set an instance's health", InstanceOverride: "Overrode an instance",
		InstanceRestore: "Reset an instance override", InstanceDrain: "Drained an instance", InstanceEndHold: "Ended an instance hold", Switch: "Changed a naming switch",
		UserCreate: "Created a user", UserPassword: "Changed a password", UserRemove: "Deleted a user", UserAdopt: "Imported a user", UserLDAP: "Updated a user from LDAP",
		RoleAssign: "Assigned a role", RoleRevoke: "Removed a role", PermissionGrant: "Granted a permission", PermissionRevoke: "Revoked a permission", PermissionAdopt: "Imported permissions",
		Login: "Signed in", LoginFailed: "Failed to sign in", LoginNetwork: "Admitted without a login", Logout: "Signed out", AccessDenied: "Access denied", LockRelease: "Released a lock", RuleSave: "Saved a validation rule", RuleDelete: "Deleted a validation rule",
		NotifySave: "Saved a notification target", NotifyRemove: "Deleted a notification target", NotifyTest: "Sent a test notification", NotifyRetry: "Retried a notification", IncidentDismiss: "Dismissed an incident",
		TokenCreate: "Created an API token", TokenRevoke: "Revoked an API token",
		TwoFactorEnable: "Turned two-factor login on", TwoFactorDisable: "Turned two-factor login off", TwoFactorRecovery: "Used a recovery code", TwoFactorRequire: "Changed who must use two-factor login",
		EmergencyPublish: "Published in an emergency", EmergencyRemove: "Deleted in an emergency", EmergencyPromote: "Published a canary to all in an emergency",
		NamespaceAccess: "Changed application access", NamespaceStage: "Changed stage order", ConfigKeep: "Changed kept values",
		ProductionOn: "Marked a namespace as production", ProductionOff: "Marked a namespace as non-production",
		ApprovalOn: "Required approval in a namespace", ApprovalOff: "Stopped requiring approval in a namespace",
		RequestOpen: "Opened a request", RequestComment: "Commented on a request", RequestApprove: "Approved a request", RequestReject: "Rejected a request",
		RequestDismiss: "Dismissed a schedule",
		RequestUpdate:  "Updated a request", RequestWithdraw: "Withdrew a request", RequestSchedule: "Scheduled a request", RequestCancel: "Canceled a schedule",
		RequestPublished: "Published a request", RequestStale: "Closed a stale request", RequestBlocked: "Reported a blocked schedule", RequestFailed: "Failed to publish a request",
		MasterKeyRotate: "Rotated the master key",
		BridgeSave:      "Followed a Nacos server", BridgeForget: "Ended a move from Nacos",
		ServerLog: "Changed the log level", ServerTransferLeader: "Transferred leadership", ServerRemove: "Removed a node", ServerClients: "Redirected clients",
		ServerBackup: "Downloaded a backup", ServerRestore: "Restored a backup", ServerSupport: "Downloaded a support bundle",
		AuditStart: "Server started", AuditStop: "Server stopped", AuditTruncated: "Latest entries lost in a crash", AuditGap: "Entries missing",
	},
}

var chinese = Texts{
	Title: "审计日志",
	CSV:   "导出 CSV", JSONLines: "导出 JSONL",
	ShowNodes: "显示节点", HideNodes: "隐藏节点",
	InAll: "所有命名空间中的变更、登录和被拒绝的操作，", InNamespace: "%s 中的变更和被拒绝的操作，", FullStop: "。",
	Verify: "校验日志", Verified: "已校验", Verifying: "正在校验", NotVerified: "未校验",
	VerifiedOnAll: "已在全部 %s 个节点上校验", VerifiedOnSome: "已校验 %s 个节点，共 %s 个",
	Tampered: "审计日志已被篡改", TamperedOn: "%s 上的审计日志已被篡改",
	VerifiedText: "共 %s 行，哈希 %s…", VerifyingText: "正在校验，还剩 %s 个文件",
	Text: "配置、服务、用户…", Actor: "用户或地址",
	Action: "操作", AllActions: "全部操作",
	OutsideNamespaces: "显示登录记录和所有命名空间",
	AllResults:        "全部结果",
	From:              "从", To: "到", DayHint: "含起止当天。",
	AnyDay: "全部日期", Since: "%s 起", Until: "截至 %s",
	Namespace: "命名空间", Source: "来源",
	Time: "时间", User: "用户", ActionColumn: "操作", Resource: "对象", Result: "结果", Node: "节点",
	Success: "成功", DeniedResult: "已拒绝", Unconfirmed: "未确认",
	Anonymous: "匿名", Server: "服务器",
	Change:    "版本 %s",
	TokenRead: "可读：%s", TokenWrite: "可写：%s",
	TokenAdmin: "管理权限", NoNamespace: "无命名空间", AllNamespaces: "所有命名空间",
	None: "暂无记录", NoneText: "用户和应用所做的变更会显示在这里。",
	NoneFound: "没有匹配的记录", Searched: "请尝试其他筛选条件或更长的时间段。",
	SearchOlder: "最新部分没有匹配的记录，点击“查看更早”继续查找。",
	ShowAll:     "显示全部",
	ByConsole:   "控制台",
	Configs:     "配置", Rollouts: "分批发布", Canaries: "灰度版本", Requests: "审批单", Emergencies: "紧急变更", Namespaces: "命名空间", Services: "服务", Instances: "实例",
	Users: "用户", Roles: "角色", Permissions: "权限", Tokens: "API 令牌", Logins: "登录", LoginFailures: "登录失败", Denied: "拒绝访问",
	ServerActions: "服务器操作", Log: "审计日志",
	Rules: "校验规则", MasterKeys: "主密钥", Switches: "服务管理开关", Locks: "锁", Incidents: "异常事件",
	TwoFactor: "两步验证", Logouts: "退出登录", Notifications: "通知",
	ActionNames: ActionNames{
		ConfigPublish: "发布配置", ConfigRemove: "删除配置", ConfigQuota: "设置配额", ConfigAdopt: "导入配置", ConfigReveal: "显示敏感值", ConfigExport: "导出配置",
		ServiceReveal:  "显示元数据中的敏感值",
		RolloutRunning: "开始分批发布的一个批次", RolloutPaused: "暂停分批发布", RolloutCompleted: "完成分批发布", RolloutRolledBack: "回滚分批发布",
		RolloutOn: "将分批发布设为默认", RolloutOff: "取消默认分批发布",
		GrayPublish: "发布灰度版本", GrayRemove: "停止灰度发布", GrayPromote: "灰度转全量",
		NamespaceCreate: "新建命名空间", NamespaceUpdate: "编辑命名空间", NamespaceRemove: "删除命名空间", NamespaceAdopt: "导入命名空间",
		ServiceCreate: "新建服务", ServiceUpdate: "编辑服务", ServiceRemove: "删除服务", ServiceCluster: "编辑服务的集群", ServiceAdopt: "导入服务",
		InstanceRegister: "注册实例", InstanceRemove: "注销实例", InstanceHealth: "设置实例健康状态", InstanceOverride: "手动修改实例", InstanceEndHold: "结束实例保留",
		InstanceRestore: "重置实例为注册值", InstanceDrain: "优雅下线实例", Switch: "修改服务管理开关",
		UserCreate: "新建用户", UserPassword: "修改密码", UserRemove: "删除用户", UserAdopt: "导入用户", UserLDAP: "从 LDAP 更新用户",
		RoleAssign: "绑定角色", RoleRevoke: "解绑角色", PermissionGrant: "授予权限", PermissionRevoke: "撤销权限", PermissionAdopt: "导入权限",
		Login: "登录", LoginFailed: "登录失败", LoginNetwork: "免登录接入", Logout: "退出登录", AccessDenied: "拒绝访问", LockRelease: "释放锁", RuleSave: "保存校验规则", RuleDelete: "删除校验规则",
		NotifySave: "保存通知目标", NotifyRemove: "删除通知目标", NotifyTest: "发送测试通知", NotifyRetry: "重试通知", IncidentDismiss: "忽略异常事件",
		TokenCreate: "创建 API 令牌", TokenRevoke: "吊销 API 令牌",
		TwoFactorEnable: "开启两步验证", TwoFactorDisable: "关闭两步验证", TwoFactorRecovery: "使用恢复码", TwoFactorRequire: "修改两步验证要求",
		EmergencyPublish: "紧急发布", EmergencyRemove: "紧急删除", EmergencyPromote: "紧急全量发布",
		NamespaceAccess: "修改应用访问设置", NamespaceStage: "修改环境顺序", ConfigKeep: "修改保留的值",
		ProductionOn: "将命名空间标记为生产环境", ProductionOff: "将命名空间标记为非生产环境",
		ApprovalOn: "开启命名空间审批", ApprovalOff: "关闭命名空间审批",
		RequestOpen: "提交审批单", RequestComment: "评论审批单", RequestApprove: "批准审批单", RequestReject: "驳回审批单",
		RequestDismiss: "忽略未发布的定时变更",
		RequestUpdate:  "更新审批单", RequestWithdraw: "撤回审批单", RequestSchedule: "设置定时发布", RequestCancel: "取消定时发布",
		RequestPublished: "发布审批单", RequestStale: "关闭过期的审批单", RequestBlocked: "定时发布受阻", RequestFailed: "审批单发布失败",
		MasterKeyRotate: "更换主密钥",
		BridgeSave:      "跟随 Nacos 服务器", BridgeForget: "结束 Nacos 迁移",
		ServerLog: "修改日志级别", ServerTransferLeader: "转移 Leader", ServerRemove: "移除节点", ServerClients: "将客户端转到其他节点",
		ServerBackup: "下载备份", ServerRestore: "恢复备份", ServerSupport: "下载诊断包",
		AuditStart: "服务器启动", AuditStop: "服务器停止", AuditTruncated: "最新的记录因崩溃丢失", AuditGap: "记录缺失",
	},
}
