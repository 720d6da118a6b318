package namespaces

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about namespaces. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Title, ViewAll                            string
	Name, ID, Configs                         string
	New, NewButton, NewWithConfig             string
	Total                                     string // number of namespaces
	Order                                     string // names of the stages
	AdminsWrite                               string
	Previous, Requires, Applications, Writers string
	Approval, Rollout, ApprovalAndRollout     string
	OfConfigs, OfServices                     string
	You, Administrators, Partly               string // Partly: user name
	ViewOnly, NoLogins                        string
	NameHint, IDHint                          string
	NameBad, IDBad, IDTaken                   string
	DescBad                                   string // maximum number of characters
	TooMany                                   string // maximum number of namespaces
	DefaultDesc, DefaultText                  string
	Saved, Added, Removed                     string // name
	SameName                                  string // ID of the other namespace
	RemoveTitle                               string // name
	RemoveText, RemoveStays                   string
	Deletion                                  DeletionTexts
	NotEmpty                                  string // number of configurations
	HasServices                               string // number of services, number of instances
	Filter, None                              string

	NeedsNothing, NeedsApproval, NeedsRollout, NeedsBoth     string
	Publishing, OfApplications, Details                      string
	Save, NotSaved                                           string // NotSaved: names of settings
	Production, ProductionOn, ProductionText, ProductionEnds string
	ApprovalOn, ApprovalStarts, ApprovalEnds                 string
	Optional, Preselected, Required                          string
	OptionalNote, PreselectedNote, RequiredNote, RequireTest string
	Exemptions, ExemptDubbo, ExemptSentinel                  string
	Detect, NothingDetected, FirstStage, Pending             string
	Detected                                                 string // name of a stage
	Networks, NetworksHint                                   string
	AccessSettings                                           string
	SavedPartly                                              string // settings
	ChangedMeanwhile                                         string // setting, value
	MCPServers, PublicMCP, PublicMCPStarts                   string
}

// DeletionTexts say what the deletion of a namespace does.
type DeletionTexts struct {
	Ends, Ended, Stays, Users string // a list
	LosingUsers, Holders      string // a list
	Separator                 string
	Changed                   string // name
	// The names of policies.
	Approval, Exempt, PreselectRollout, RequireRollout, RequireTest string
	Networks, PublicMCP, Production, Quota, MaxSize                 string

	Request, Schedule, Overrides string // number
	Permissions                  string // number
	Stage, Rule, Target, Token   string // name
	FirstStage                   string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Namespaces", ViewAll: "View namespaces",
	Name: "Name", ID: "ID", Configs: "Configurations",
	New: "New namespace", NewButton: "Create namespace", NewWithConfig: "Create with configuration",
	Total: "%s namespace{|s}.", Order: "Stage order: %s.", AdminsWrite: "Administrators can write to all of them.",
	Previous: "Comes after", Requires: "Requires", Applications: "Applications", Writers: "Write access", OfConfigs: "Configurations:", OfServices: "Services:",
	Approval: "Approval", Rollout: "Guarded rollout", ApprovalAndRollout: "Approval, rollout",
	You: "You", Administrators: "Administrators", Partly: "%s (partly)", ViewOnly: "You can only view",
	NoLogins: "The APIs require no login, so applications and scripts can write without a permission.",
	NameHint: "Names such as dev, test and prod make stages. A name such as “prod” or “live” marks production.",
	IDHint:   "Used by applications and cannot be changed later. Up to 64 letters, digits, _ and -. Defaults to the name if that fits, or else to a random ID.",
	NameBad:  "Enter 1 to 256 characters, without @ # $ % ^ & *.",
	IDBad:    "Enter up to 64 letters, digits, _ and -.", IDTaken: "This ID is already in use.",
	TooMany:     "Limit reached: %s namespaces. Raise the setting max-namespaces to add more.",
	DefaultDesc: "Used if no namespace is set", DefaultText: "Applications that set no namespace use this one. It can't be renamed or deleted.",
	Saved: "Saved %s.", Added: "Created %s.", Removed: "Deleted %s.",
	SameName:    "The namespace with the ID %s has the same name.",
	RemoveTitle: "Delete %s?", RemoveText: "The namespace is empty. Applications that still use its ID will find no configurations or services.",
	RemoveStays: "Configurations deleted earlier can still be restored: create a namespace with the same ID.",
	Deletion: DeletionTexts{
		Ends: "Ends with it: %s.", Ended: "Ended with it: %s.", Stays: "Kept for a new namespace with this ID: %s.",
		Users: "Users who keep access to this ID: %s.", Separator: ", ",
		LosingUsers: "Users who lose permissions: %s.", Holders: "Users who already have permissions for this ID: %s.",
		Permissions: "%s permission{|s}", Token: "API token %s",
		Changed:  "%s was not deleted, because its requests, settings or permissions have changed. Review them, and delete it again.",
		Approval: "required approval", Exempt: "exemptions from approval",
		PreselectRollout: "preselected rollout",
		RequireRollout:   "required rollout", RequireTest: "required check of rollouts", Networks: "instance networks",
		PublicMCP: "public MCP list", Production: "production mark", Quota: "quota of configurations", MaxSize: "size limit",
		Request: "request %s", Schedule: "scheduled request %s", Overrides: "%s instance override{|s}",
		Stage: "stage link with %s", Rule: "validation rule %s", Target: "notification target %s", FirstStage: "place as a first stage",
	},
	NotEmpty: "This namespace still has %s configuration{|s}. Delete them first.", HasServices: "This namespace still has %s service{|s} with %s instance{|s}. Delete them first.",
	Filter: "Filter namespaces",
	None:   "No matching namespaces.", DescBad: "Must not exceed %s characters.",

	NeedsNothing: "Users with write permission publish changes directly.", NeedsApproval: "Changes require approval.",
	NeedsRollout: "Changes require a guarded rollout.", NeedsBoth: "Changes require approval and a guarded rollout.",
	Publishing: "Publishing", OfApplications: "Applications", Details: "Details",
	Save: "Save changes", NotSaved: "Not saved: %s", AccessSettings: "Settings for applications",
	SavedPartly:      "Saved so far: %s. Save again to finish.",
	ChangedMeanwhile: "Nothing was saved, because another user has changed %s to “%s”. Save again to replace that.",
	Production:       "Production", ProductionOn: "Mark as production",
	ProductionText: "Only administrators can weaken validation rules. Where no approval is required, users confirm deletions and bulk changes by typing the name.",
	ProductionEnds: "Deletions and bulk changes will need no confirmation, and Exclude production will not leave this namespace out.",
	ApprovalOn:     "Require approval by another user",
	ApprovalStarts: "Another user must approve each change of a configuration, through the console and all APIs. Only users with the permission to publish without approval can bypass this.",
	ApprovalEnds:   "All users with write permission will publish without approval. Open requests stay open.",
	Optional:       "Optional", Preselected: "Preselected", Required: "Required",
	OptionalNote: "The review offers a rollout.", PreselectedNote: "The review preselects a rollout.",
	RequiredNote: "Changes that reach clients need a rollout. Undo and restore don't.",
	RequireTest:  "Finish rollouts only after a check has confirmed them",
	Exemptions:   "Exemptions", ExemptDubbo: "Dubbo’s mappings and metadata need no approval or rollout", ExemptSentinel: "The rules of Sentinel’s dashboard need no approval or rollout",
	Detect: "Detect from the names", Detected: "Detected: %s", NothingDetected: "Detected: no stage", FirstStage: "None: a first stage", Pending: "Pending changes:",
	Networks: "Instance networks", NetworksHint: "New instances can register only from these networks. Include your proxies. Empty allows all.",
	MCPServers: "MCP servers", PublicMCP: "List them without a login, with secrets hidden",
	PublicMCPStarts: "Anyone who can reach the server will see the MCP servers of this namespace.",
}

var chinese = Texts{
	Title: "命名空间", ViewAll: "查看命名空间",
	Name: "名称", ID: "命名空间 ID", Configs: "配置数",
	New: "新建命名空间", NewButton: "新建命名空间", NewWithConfig: "创建并添加配置",
	Total: "共 %s 个命名空间。", Order: "环境顺序：%s。", AdminsWrite: "管理员对全部命名空间都有写权限。",
	Previous: "上一个环境", Requires: "发布要求", Applications: "应用数", Writers: "写权限", OfConfigs: "配置：", OfServices: "服务：",
	Approval: "审批", Rollout: "分批发布", ApprovalAndRollout: "审批、分批发布",
	You: "您", Administrators: "管理员", Partly: "%s（部分）", ViewOnly: "您只能查看",
	NoLogins: "API 未要求登录，应用和脚本无需权限即可写入。",
	NameHint: "使用 dev、test、prod 等名称时会按环境排序。prod、“生产”或“线上”等名称即为生产环境。",
	IDHint:   "供应用使用，创建后不能修改。最多 64 个字母、数字、_ 和 -。留空时使用名称，名称不符合要求则随机生成。",
	NameBad:  "请输入 1 到 256 个字符，不能包含 @ # $ % ^ & *。",
	IDBad:    "请输入最多 64 个字母、数字、_ 和 -。", IDTaken: "该 ID 已被使用。",
	TooMany:     "已达到上限：%s 个命名空间。如需更多，请提高设置项 max-namespaces。",
	DefaultDesc: "未指定命名空间时使用", DefaultText: "未指定命名空间的应用使用它，不能重命名或删除。",
	Saved: "已保存 %s。", Added: "已创建 %s。", Removed: "已删除 %s。",
	SameName:    "ID 为 %s 的命名空间与它同名。",
	RemoveTitle: "删除 %s？", RemoveText: "该命名空间为空。仍在使用该 ID 的应用将读取不到配置和服务。",
	RemoveStays: "此前删除的配置仍可恢复：重新创建相同 ID 的命名空间即可。",
	Deletion: DeletionTexts{
		Ends: "将随之终止：%s。", Ended: "已随之终止：%s。", Stays: "以下内容保留，并适用于相同 ID 的新命名空间：%s。",
		Users: "仍有权访问该 ID 的用户：%s。", Separator: "、",
		LosingUsers: "失去权限的用户：%s。", Holders: "已拥有该 ID 权限的用户：%s。",
		Permissions: "%s 项权限", Token: "API 令牌 %s",
		Changed:  "%s 未被删除，因为其审批单、设置或权限已变化。请确认后重新删除。",
		Approval: "强制审批", Exempt: "审批豁免", PreselectRollout: "默认分批发布",
		RequireRollout: "强制分批发布", RequireTest: "分批发布须经检查确认", Networks: "实例网段",
		PublicMCP: "公开的 MCP 列表", Production: "生产环境标记", Quota: "配置数量配额", MaxSize: "大小上限",
		Request: "审批单 %s", Schedule: "定时发布的审批单 %s", Overrides: "%s 个实例的覆盖设置",
		Stage: "与 %s 的环境顺序", Rule: "校验规则 %s", Target: "通知目标 %s", FirstStage: "作为首个环境的设置",
	},
	NotEmpty: "该命名空间还有 %s 个配置，请先删除。", HasServices: "该命名空间还有 %s 个服务、%s 个实例，请先删除。",
	Filter: "筛选命名空间",
	None:   "没有匹配的命名空间。", DescBad: "最多 %s 个字符。",

	NeedsNothing: "具备写权限的用户可以直接发布变更。", NeedsApproval: "变更需要审批。",
	NeedsRollout: "变更必须分批发布。", NeedsBoth: "变更需要审批，并且必须分批发布。",
	Publishing: "发布", OfApplications: "应用", Details: "基本信息",
	Save: "保存修改", NotSaved: "尚未保存：%s", AccessSettings: "应用相关设置",
	SavedPartly:      "已保存：%s。请再次保存以完成其余修改。",
	ChangedMeanwhile: "其他用户已将%s改为“%s”，因此未保存任何内容。再次保存将覆盖该值。",
	Production:       "生产环境", ProductionOn: "标记为生产环境",
	ProductionText: "只有管理员可以放宽校验规则。未开启审批时，删除和批量修改需要输入名称确认。",
	ProductionEnds: "删除和批量修改将不再需要确认，“排除生产环境”也不再排除该命名空间。",
	ApprovalOn:     "需要其他用户审批",
	ApprovalStarts: "通过控制台和所有 API 修改配置都需要其他用户批准。只有具备“免审批发布”权限的用户可以绕过。",
	ApprovalEnds:   "所有具备写权限的用户将无需审批即可发布。已提交的审批单保持不变。",
	Optional:       "可选", Preselected: "默认选中", Required: "必须",
	OptionalNote: "发布预览中可以选择分批发布。", PreselectedNote: "发布预览默认选中分批发布。",
	RequiredNote: "影响客户端的变更必须分批发布，撤销和恢复除外。",
	RequireTest:  "分批发布须经检查确认后才能完成",
	Exemptions:   "豁免", ExemptDubbo: "Dubbo 的接口映射和元数据无需审批或分批发布", ExemptSentinel: "Sentinel 控制台的规则无需审批或分批发布",
	Detect: "按名称识别", Detected: "已识别：%s", NothingDetected: "已识别：无", FirstStage: "无：作为第一个环境", Pending: "待同步的变更：",
	Networks: "实例网段", NetworksHint: "新实例只能从这些网段注册，请包含代理的地址。留空表示不限制。",
	MCPServers: "MCP 服务", PublicMCP: "无需登录即可列出（隐藏敏感信息）",
	PublicMCPStarts: "任何能访问服务器的人都可以看到该命名空间的 MCP 服务。",
}
