package namespaces

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about namespaces. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Title, ViewAll                    string
	Name, ID, Configs                 string
	New, NewButton                    string
	NewText, NewWithConfig            string
	Total, Order                      string // placeholders: number of namespaces in the first text, names of the stages in the second
	Previous, Applications, Writers   string
	OfConfigs, OfServices             string
	You, Administrators, Partly       string // placeholder of Partly: user name
	ViewOnly, NoLogins                string
	NameHint, IDHint                  string
	Production, ProductionText        string
	Rollouts, RolloutText             string
	RolloutOn, RolloutOff             string
	ProductionOn, ProductionOff       string
	ProductionOnTitle                 string // name
	ProductionOffTitle                string // name
	NameBad, IDBad, IDTaken           string
	TooMany                           string // maximum number of namespaces
	DefaultDesc                       string
	Saved, Added, Removed             string // name
	RemoveTitle                       string // name
	RemoveText                        string
	RemoveStays                       string
	NotEmpty                          string // number of configurations
	HasServices                       string // number of services, number of instances
	Filter                            string
	None                              string
	DescBad                           string // maximum number of characters
	Approval, ApprovalOn, ApprovalOff string
	Approvals, ApprovalIsOn           string
	ApprovalText                      string
	Details                           string
	ApprovalIsOff                     string
	ApprovalOnTitle, ApprovalOffTitle string // name
	ApprovalOnText, ApprovalOffText   string
	ReasonOn, ReasonOnText            string
	ReasonOff, ReasonOffText          string
	ApprovalStarted, ApprovalEnded    string // name
	RequireRollout, RequireTest       string
	Access, AccessButton, PublicMCP   string
	ExemptDubbo, ExemptSentinel       string
	Networks, NetworksHint            string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Namespaces", ViewAll: "View namespaces",
	Name: "Name", ID: "ID", Configs: "Configurations",
	New: "New namespace", NewButton: "Create namespace", NewWithConfig: "Create with configuration",
	NewText: "Each namespace has its own configurations and services. Names such as dev, test and prod make them stages.",
	Total:   "%s namespace{|s}.", Order: "Stage order: %s.",
	Previous: "Comes after", Applications: "Applications", Writers: "Write access", OfConfigs: "Configurations:", OfServices: "Services:",
	You: "You", Administrators: "Administrators", Partly: "%s (partly)", ViewOnly: "You can only view",
	NoLogins: "The APIs require no login, so applications and scripts can write without a permission.",
	Rollouts: "Guarded rollouts", RolloutOn: "Preselect rollouts", RolloutOff: "Stop preselecting rollouts",
	RolloutText: "The review of a change can preselect a guarded rollout. Publishing to all clients then takes a deliberate choice.",
	Production:  "Production", ProductionOn: "Mark as production", ProductionOff: "Remove production mark",
	ProductionOnTitle: "Mark %s as production?", ProductionOffTitle: "Remove the production mark of %s?",
	ProductionText: "In production, changes require confirmation, and only administrators can weaken validation rules.",
	NameHint:       "A name with “prod” marks the namespace as production by default.",
	IDHint:         "Used by applications and cannot be changed later. Up to 64 letters, digits, _ and -. Defaults to the name if that fits, or else to a random ID.",
	NameBad:        "Enter 1 to 256 characters, without @ # $ % ^ & *.",
	IDBad:          "Enter up to 64 letters, digits, _ and -.", IDTaken: "This ID is already in use.",
	TooMany:     "Limit reached: %s namespaces. Raise the setting max-namespaces to add more.",
	DefaultDesc: "Used by applications that do not set a namespace. Cannot be deleted.",
	Saved:       "Saved %s.", Added: "Created %s.", Removed: "Deleted %s.",
	RemoveTitle: "Delete %s?", RemoveText: "The namespace is empty. Applications that still use its ID will find no configurations or services.",
	RemoveStays: "Configurations deleted earlier can still be restored: create a namespace with the same ID.",
	NotEmpty:    "This namespace still has %s configuration{|s}. Delete them first.", HasServices: "This namespace still has %s service{|s} with %s instance{|s}. Delete them first.",
	Filter: "Filter namespaces",
	None:   "No matching namespaces.", DescBad: "Must not exceed %s characters.",
	Approval: "approval", Approvals: "Approvals", ApprovalIsOn: "Another user must approve each change of a configuration.", ApprovalIsOff: "Users with write permission publish changes directly.",
	ApprovalText: "A second user can be required to approve each change.",
	Details:      "Details",
	ApprovalOn:   "Require approval", ApprovalOff: "Stop requiring approval",
	ApprovalOnTitle: "Require approval in %s?", ApprovalOffTitle: "Stop requiring approval in %s?",
	ApprovalOnText:  "Another user must approve each change of a configuration, through the console and all APIs. Only users with the permission to publish without approval can bypass this.",
	ApprovalOffText: "All users with write permission can change configurations directly again. Open requests stay open.",
	ReasonOn:        "Require reason", ReasonOnText: "Scripts and SDKs must give a reason to publish without approval. Those that give none are refused.",
	ReasonOff: "Stop requiring reason", ReasonOffText: "Scripts and SDKs with the permission can publish without approval and without a reason.",
	ApprovalStarted: "Changes in %s now require approval.", ApprovalEnded: "Changes in %s no longer require approval.",

	RequireRollout: "Require guarded rollouts", RequireTest: "Finish rollouts only after a check has confirmed them",
	Access: "Application access", AccessButton: "Update access", PublicMCP: "List MCP servers without a login, with secrets hidden",
	ExemptDubbo: "Exempt Dubbo’s mappings and metadata from approval", ExemptSentinel: "Exempt the rules of Sentinel’s dashboard from approval",
	Networks: "Instance networks", NetworksHint: "New instances can register only from these networks. Include your proxies. Empty allows all.",
}

var chinese = Texts{
	Title: "命名空间", ViewAll: "查看命名空间",
	Name: "名称", ID: "命名空间 ID", Configs: "配置数",
	New: "新建命名空间", NewButton: "新建命名空间", NewWithConfig: "创建并添加配置",
	NewText: "每个命名空间有各自的配置和服务。使用 dev、test、prod 等名称时，它们会按环境排序。",
	Total:   "共 %s 个命名空间。", Order: "环境顺序：%s。",
	Previous: "上一个环境", Applications: "应用数", Writers: "写权限", OfConfigs: "配置：", OfServices: "服务：",
	You: "您", Administrators: "管理员", Partly: "%s（部分）", ViewOnly: "您只能查看",
	NoLogins: "API 未要求登录，应用和脚本无需权限即可写入。",
	Rollouts: "分批发布", RolloutOn: "默认分批发布", RolloutOff: "取消默认分批发布",
	RolloutText: "发布预览可默认选中分批发布，全量发布则需手动选择。",
	Production:  "生产环境", ProductionOn: "标记为生产环境", ProductionOff: "取消生产环境标记",
	ProductionOnTitle: "将 %s 标记为生产环境？", ProductionOffTitle: "取消 %s 的生产环境标记？",
	ProductionText: "在生产环境中，修改时需要确认，且只有管理员可以放宽校验规则。",
	NameHint:       "名称中含有 prod 或“生产”的命名空间默认为生产环境。",
	IDHint:         "供应用使用，创建后不能修改。最多 64 个字母、数字、_ 和 -。留空时使用名称，名称不符合要求则随机生成。",
	NameBad:        "请输入 1 到 256 个字符，不能包含 @ # $ % ^ & *。",
	IDBad:          "请输入最多 64 个字母、数字、_ 和 -。", IDTaken: "该 ID 已被使用。",
	TooMany:     "已达到上限：%s 个命名空间。如需更多，请提高设置项 max-namespaces。",
	DefaultDesc: "未指定命名空间的应用使用它，不能删除。",
	Saved:       "已保存 %s。", Added: "已创建 %s。", Removed: "已删除 %s。",
	RemoveTitle: "删除 %s？", RemoveText: "该命名空间为空。仍在使用该 ID 的应用将读取不到配置和服务。",
	RemoveStays: "此前删除的配置仍可恢复：重新创建相同 ID 的命名空间即可。",
	NotEmpty:    "该命名空间还有 %s 个配置，请先删除。", HasServices: "该命名空间还有 %s 个服务、%s 个实例，请先删除。",
	Filter: "筛选命名空间",
	None:   "没有匹配的命名空间。", DescBad: "最多 %s 个字符。",
	Approval: "需审批", Approvals: "审批", ApprovalIsOn: "修改配置需要其他用户批准。", ApprovalIsOff: "具备写权限的用户可以直接发布变更。",
	ApprovalText: "可以要求每次变更都由其他用户批准。",
	Details:      "基本信息",
	ApprovalOn:   "开启审批", ApprovalOff: "关闭审批",
	ApprovalOnTitle: "在 %s 中开启审批？", ApprovalOffTitle: "在 %s 中关闭审批？",
	ApprovalOnText:  "通过控制台和所有 API 修改配置都需要其他用户批准。只有具备“免审批发布”权限的用户可以绕过。",
	ApprovalOffText: "所有具备写权限的用户可以再次直接修改配置。已提交的审批单保持不变。",
	ReasonOn:        "要求填写原因", ReasonOnText: "脚本和 SDK 免审批发布时必须提供原因，否则将被拒绝。",
	ReasonOff: "不再要求原因", ReasonOffText: "具备权限的脚本和 SDK 免审批发布时无需提供原因。",
	ApprovalStarted: "%s 中的变更现在需要审批。", ApprovalEnded: "%s 中的变更不再需要审批。",

	RequireRollout: "必须使用分批发布", RequireTest: "分批发布须经检查确认后才能完成",
	Access: "应用访问", AccessButton: "更新访问设置", PublicMCP: "无需登录即可列出 MCP 服务（隐藏敏感信息）",
	ExemptDubbo: "Dubbo 的接口映射和元数据免审批", ExemptSentinel: "Sentinel 控制台的规则免审批",
	Networks: "实例网段", NetworksHint: "新实例只能从这些网段注册，请包含代理的地址。留空表示不限制。",
}
