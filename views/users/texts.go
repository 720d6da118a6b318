package users

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about users, roles and permissions. If a text has placeholders, the comment next
// to it lists their values.
type Texts struct {
	ProviderGroups, ProviderGroupsText, ShowLogins string

	Title                                        string
	Roles, Check                                 string
	AdminsOnly                                   string // user, role
	AuthOff, TurnOnAuth, InConsole               string
	Filter, NoneFound, ShowAll                   string
	User, Role, Sessions, Created, Self, NoUsers string
	ActiveSessions                               string // number of sessions
	New, NewButton                               string
	Account, MoreRoles                           string
	UndoExpired, GroupUnused                     string
	AccessSaved, AccessRestored, AccessChanged   string // user or role
	PasswordRefused                              string // reason
	PasswordHint, PasswordAgain                  string
	RoleOther, RoleHint                          string
	NameTaken, Unknown                           string
	Added                                        string // user
	SecretTitle                                  string // user
	SecretText                                   string
	Remove                                       string
	RemoveTitle                                  string // user
	RemoveText                                   string
	RemoveStays, RoleRemoveStays                 string
	Removed, UserReplaced                        string // user
	AdminNotRemovable                            string // role
	AssignRole, RevokeRole, NoRole, OwnAdminRole string
	RoleAssigned, RoleRevoked                    string // user, role
	PasswordText, PasswordSet                    string
	PasswordDone                                 string // user
	PasswordOwn, All                             string
	PasswordSSO, SignOut                         string
	PasswordDirectory, Disabled                  string
	DirectoryProblem                             string // error
	SignedOut                                    string // user, number of sessions
	ShowTokens, RemoveTwoFactor                  string
	TwoFactorRemoved                             string // user
	RemoveTwoFactorTitle                         string // user
	RemoveTwoFactorText, RemoveTwoFactorStays    string

	// The lists.
	UserCount, RoleCount, WithoutTwoFactor                   string // number
	UsersEditProduction, RolesEditProduction                 string // number, total
	Comma                                                    string // start of a sentence
	Separator                                                string
	And                                                      string // all names but the last, last name
	Production, TwoFactor, LastActive, NoSession, ByProvider string
	TwoFactorOptional, TwoFactorForAdmins, TwoFactorForAll   string
	ChangeRequirement, SaveRequirement                       string
	Generated, ShowGenerated, HideGenerated                  string
	SingleUsers, ShowUsers                                   string

	RoleNew, RoleButton, RoleUnknown, RoleRemove string
	FirstMember, FirstMemberHint                 string
	RoleTaken                                    string
	RoleAdded                                    string // role, user
	RoleRemoveTitle                              string // role
	RoleRemoveText                               string
	RoleRemoved, RoleChanged, RoleAccessChanged  string // role
	Members, AddMember, NoMembers                string
	ItsMembers, WillChangeForMany                string // number of members
	WillChangeFor                                string // names

	Resource, Access, Namespace, Group, Name                string
	Everything, Configs, Services, Locks, AI, CustomPattern string
	Read, Write, ReadWrite, Emergency                       string
	PermissionButton, NameHint                              string
	Text, TextHint, TextBad                                 string
	PermissionAdded, PermissionRemoved                      string // role, resource

	// The permission check. A phrase is an action with its subject.
	CheckButton, CheckLead, AllUsers                       string
	UserCan, UserCannot                                    string // user, phrase
	UserCanThrough                                         string // user, phrase, roles
	UsersCan                                               string // number, total, phrase
	ToView, ToRead, ToEdit, ToSkipApproval                 string // subject
	OfEveryGroup, InEveryNamespace                         string // subject
	OfGroup, InNamespace                                   string // subject, group or namespace
	AllConfigs, AllServices, AllLocks, AllAI, AllResources string
	TheServer, TheAccounts, OwnSetting                     string
	EditAccessOf                                           string // user
	AddTo                                                  string
	ServerPages, AccountPages, AllowedWithoutAuth          string
}

// separatorAfter returns the text that follows item i in a list of n.
func (w *Texts) separatorAfter(i, n int) string {
	if i == n-1 {
		return ""
	}
	return w.Separator
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	ProviderGroups: "Provider groups", ProviderGroupsText: "Recorded at each login", ShowLogins: "Show logins",

	Title: "Users",
	Roles: "Roles", Check: "Check permissions",
	AdminsOnly: "Administrators only: %s does not have the role %s.",
	AuthOff: "While authentication is off, anyone who reaches the API can read and change all configurations and services, " +
		"even without a login. In the console, every local user can read everything, with secrets. " +
		"To require logins, restart the server without auth: off, insecure and NACOS_AUTH_ENABLE=false.",
	TurnOnAuth: "Turn on authentication",
	InConsole:  "%s in the console",
	Filter:     "User or role", NoneFound: "No matching users", ShowAll: "Show all",
	User: "User", Role: "Role", Sessions: "Sessions", Created: "Created", Self: "you", NoUsers: "None",
	ActiveSessions: "%s active",
	New:            "New user", NewButton: "Create user",
	Account: "Account", MoreRoles: "Roles and permissions",
	AccessSaved: "Changed the access of %s.", AccessRestored: "Restored the access of %s.",
	AccessChanged:   "Nothing was saved, because the access of %s was changed meanwhile. Check the current access below, and edit it again.",
	UndoExpired:     "This change can no longer be undone. Edit the access below.",
	UserReplaced:    "%s was not deleted, because the name now belongs to a new user. Check that user below.",
	GroupUnused:     "Locks and AI resources have no group. Clear this field.",
	PasswordRefused: "The password was not changed. %s",
	PasswordHint:    "At least 12 characters. Leave empty to generate one.",
	PasswordAgain:   "Enter the password again, or leave it empty to generate one.",
	RoleOther:       "Other role", RoleHint: "Creates a role with this user as its first member.",
	NameTaken: "This user name is already taken.", Unknown: "User not found.",
	Added:       "Created user %s.",
	SecretTitle: "Password of %s",
	SecretText:  "Copy it now. It is not shown again.",
	Remove:      "Delete", RemoveTitle: "Delete user %s?",
	RemoveText:  "Signs the user out everywhere. Applications that use this account lose access.",
	RemoveStays: "Everything that the user has published stays, and so do the entries in the audit log.", RoleRemoveStays: "Users keep their accounts and other roles.",
	Removed:           "Deleted user %s.",
	AdminNotRemovable: "Remove the role %s before you delete this user.",
	AssignRole:        "Assign role", RevokeRole: "Remove", NoRole: "No roles", OwnAdminRole: "Only another administrator can remove this role from you.",
	RoleAssigned: "%s now has the role %s.", RoleRevoked: "%s no longer has the role %s.",
	PasswordText: "Signs the user out everywhere. Connected applications that use the old password are cut off at once. API tokens stay valid unless you revoke them.",
	PasswordSet:  "Set password",
	PasswordDone: "Set the password of %s.",
	PasswordSSO:  "This user signs in through single sign-on and has no password here.",
	ShowTokens:   "Show", RemoveTwoFactor: "Turn off two-factor login", TwoFactorRemoved: "Turned off two-factor login of %s.",
	RemoveTwoFactorTitle: "Turn off two-factor login of %s?", RemoveTwoFactorText: "Until it is set up again, the password is enough to sign in.", RemoveTwoFactorStays: "Sessions and API tokens stay valid.",
	SignOut: "Sign out everywhere", SignedOut: "Signed out %s (%s session{|s}).",
	PasswordDirectory: "This user signs in with a directory account (LDAP) and has no password here.",
	Disabled:          "Removed or disabled in the directory (LDAP). The user has no access until the account is back there.",
	DirectoryProblem:  "Directory users (LDAP) can't sign in: %s",
	PasswordOwn:       "Change your own password on your account page.",
	All:               "All",

	UserCount: "%s user{|s}", RoleCount: "%s role{|s}", WithoutTwoFactor: "%s of them without two-factor login.",
	UsersEditProduction: "%s of %s user{|s} can edit production configurations",
	RolesEditProduction: "%s of %s role{|s} can edit production configurations",
	Comma:               "%s,", Separator: ", ", And: "%s and %s",
	Production: "Production", TwoFactor: "Two-factor", LastActive: "Last console or CLI use", NoSession: "Not signed in", ByProvider: "Set by SSO",
	TwoFactorOptional: "Two-factor login is optional.", TwoFactorForAdmins: "Two-factor login is required for administrators.",
	TwoFactorForAll:   "Two-factor login is required for all users.",
	ChangeRequirement: "Change requirement…", SaveRequirement: "Save requirement",
	Generated: "generated", ShowGenerated: "Show generated roles", HideGenerated: "Hide generated roles",
	SingleUsers: "Access that is set for a single user is listed with that user.", ShowUsers: "Show users",

	RoleNew: "New role", RoleButton: "Create role", RoleUnknown: "This role doesn't exist. Check the name, or create it under Roles.",
	RoleTaken:   "This name is taken by another role, possibly a generated one that the list hides.",
	RoleAdded:   "Created role %s with the member %s.",
	FirstMember: "First member", FirstMemberHint: "A role needs at least one member.",
	RoleRemove: "Delete role", RoleRemoveTitle: "Delete role %s?",
	RoleRemoveText:    "Deletes its permissions and removes the role from all users.",
	RoleRemoved:       "Deleted role %s.",
	RoleChanged:       "The role %s was not deleted, because it was changed meanwhile. Check its members and access below.",
	RoleAccessChanged: "Nothing was saved, because the role %s was changed meanwhile. Check its members and access below, and edit it again.",
	Members:           "Members", AddMember: "Add member", NoMembers: "No user has this role.", ItsMembers: "Its %s member{|s}",
	WillChangeFor: "Access will change for %s", WillChangeForMany: "Access will change for %s members",

	Resource: "Resource", Access: "Access", Namespace: "Namespace", Group: "Group", Name: "Name",
	Everything: "All resources", Configs: "Configurations", Services: "Services", Locks: "Locks", AI: "MCP servers, agents and prompts", CustomPattern: "Custom pattern",
	Read: "Read", Write: "Write", ReadWrite: "Read and write", Emergency: "Publish without approval",
	PermissionButton: "Add permission", NameHint: "Use * as a wildcard, as in shop-*.",
	Text:            "Pattern",
	TextHint:        "Nacos syntax: namespace:group:config/dataId or namespace:group:naming/service. Clear it to select a resource instead.",
	TextBad:         "Enter up to 128 characters: three parts separated by colons, as in dev:*:*.",
	PermissionAdded: "The role %s can now access %s.", PermissionRemoved: "The role %s can no longer access %s.",

	CheckButton: "Check", CheckLead: "Choose a resource to see who has access to it, and why.", AllUsers: "All users",
	UserCan: "%s can %s.", UserCannot: "%s can't %s.", UserCanThrough: "%s can %s through %s.", UsersCan: "%s of %s user{|s} can %s.",
	ToView: "view %s", ToRead: "read %s", ToEdit: "edit %s", ToSkipApproval: "skip the approval for %s",
	OfGroup: "%s of group %s", OfEveryGroup: "%s of every group", InNamespace: "%s in %s", InEveryNamespace: "%s in every namespace",
	AllConfigs: "all configurations", AllServices: "all services", AllLocks: "all locks", AllAI: "all MCP servers, agents and prompts",
	AllResources: "all resources", TheServer: "the server and cluster", TheAccounts: "users and the audit log",
	OwnSetting:   "their own setting",
	EditAccessOf: "Edit the access of %s",
	AddTo:        "Add permission to",
	ServerPages:  "Server and cluster", AccountPages: "Users and audit log",
	AllowedWithoutAuth: "While authentication is disabled, all local users can read everything.",
}

var chinese = Texts{
	ProviderGroups: "身份提供方用户组", ProviderGroupsText: "每次登录时记录", ShowLogins: "查看登录记录",

	Title: "用户",
	Roles: "角色", Check: "权限查询",
	AdminsOnly: "仅限管理员：%s 没有角色 %s。",
	AuthOff: "认证关闭期间，任何能访问 API 的人无需登录即可读取和修改全部配置和服务。" +
		"在控制台中，每个本地用户都能读取全部内容，包括敏感值。" +
		"如需要求登录，请去掉 auth: off、insecure 和 NACOS_AUTH_ENABLE=false 后重启服务器。",
	TurnOnAuth: "开启认证",
	InConsole:  "%s（在控制台中）",
	Filter:     "用户或角色", NoneFound: "没有匹配的用户", ShowAll: "显示全部",
	User: "用户", Role: "角色", Sessions: "会话", Created: "创建时间", Self: "您", NoUsers: "无",
	ActiveSessions: "%s 个活动会话",
	New:            "新建用户", NewButton: "新建用户",
	Account: "账号", MoreRoles: "角色和权限",
	AccessSaved: "已修改 %s 的访问权限。", AccessRestored: "已恢复 %s 的访问权限。",
	AccessChanged:   "%s 的访问权限在此期间已被修改，因此未保存任何内容。请查看下方的当前权限后重新编辑。",
	UndoExpired:     "此修改已无法撤销。请在下方编辑访问权限。",
	UserReplaced:    "%s 这个用户名现在属于一个新用户，因此未删除。请查看下方的用户信息。",
	GroupUnused:     "锁和 AI 资源没有分组，请清空此项。",
	PasswordRefused: "密码未修改。%s",
	PasswordHint:    "至少 12 个字符。留空则自动生成。",
	PasswordAgain:   "请重新输入密码，或留空以自动生成。",
	RoleOther:       "其他角色", RoleHint: "新建一个角色，并以该用户为第一个成员。",
	NameTaken: "该用户名已被使用。", Unknown: "用户不存在。",
	Added:       "已创建用户 %s。",
	SecretTitle: "%s 的密码",
	SecretText:  "请立即复制，之后不再显示。",
	Remove:      "删除", RemoveTitle: "删除用户 %s？",
	RemoveText:  "该用户的所有会话将结束，使用该账号的应用将无法访问。",
	RemoveStays: "该用户发布的内容和审计日志记录均会保留。", RoleRemoveStays: "用户的账号和其他角色不受影响。",
	Removed:           "已删除用户 %s。",
	AdminNotRemovable: "删除该用户之前，请先解绑角色 %s。",
	AssignRole:        "绑定角色", RevokeRole: "解绑", NoRole: "没有角色", OwnAdminRole: "只有其他管理员可以为您解绑该角色。",
	RoleAssigned: "已为 %s 绑定角色 %s。", RoleRevoked: "已为 %s 解绑角色 %s。",
	PasswordText: "该用户的所有会话将结束，使用旧密码的已连接应用将立即断开。API 令牌除非被吊销，否则仍然有效。",
	PasswordSet:  "设置密码",
	PasswordDone: "已设置 %s 的密码。",
	PasswordSSO:  "该用户使用单点登录，此处没有密码。",
	ShowTokens:   "查看", RemoveTwoFactor: "关闭两步验证", TwoFactorRemoved: "已关闭 %s 的两步验证。",
	RemoveTwoFactorTitle: "关闭 %s 的两步验证？", RemoveTwoFactorText: "重新设置之前，仅凭密码即可登录。", RemoveTwoFactorStays: "会话和 API 令牌不受影响。",
	SignOut: "退出所有会话", SignedOut: "已将 %s 退出登录（%s 个会话）。",
	PasswordDirectory: "该用户使用企业目录（LDAP）账号登录，此处没有密码。",
	Disabled:          "该用户已在企业目录（LDAP）中被删除或禁用，恢复之前没有访问权限。",
	DirectoryProblem:  "企业目录（LDAP）用户无法登录：%s",
	PasswordOwn:       "请在账号页面修改您自己的密码。",
	All:               "全部",

	UserCount: "共 %s 个用户", RoleCount: "共 %s 个角色", WithoutTwoFactor: "其中 %s 个未开启两步验证。",
	UsersEditProduction: "%s 个用户可以编辑生产环境的配置（共 %s 个）",
	RolesEditProduction: "%s 个角色可以编辑生产环境的配置（共 %s 个）",
	Comma:               "%s，", Separator: "、", And: "%s 和 %s",
	Production: "生产环境", TwoFactor: "两步验证", LastActive: "最近使用控制台或命令行", NoSession: "未登录", ByProvider: "由 SSO 决定",
	TwoFactorOptional: "两步验证为可选。", TwoFactorForAdmins: "管理员必须使用两步验证。", TwoFactorForAll: "所有用户必须使用两步验证。",
	ChangeRequirement: "修改要求…", SaveRequirement: "保存要求",
	Generated: "自动生成", ShowGenerated: "显示自动生成的角色", HideGenerated: "隐藏自动生成的角色",
	SingleUsers: "为单个用户设置的权限列在该用户名下。", ShowUsers: "查看用户",

	RoleNew: "新建角色", RoleButton: "新建角色", RoleUnknown: "该角色不存在。请检查名称，或在“角色”页面新建。",
	RoleTaken:   "该名称已被其他角色使用，可能是列表中隐藏的自动生成角色。",
	RoleAdded:   "已创建角色 %s，成员为 %s。",
	FirstMember: "第一个成员", FirstMemberHint: "角色至少需要一个成员。",
	RoleRemove: "删除角色", RoleRemoveTitle: "删除角色 %s？", RoleRemoveText: "将删除其权限，并为所有用户解绑该角色。",
	RoleRemoved:       "已删除角色 %s。",
	RoleChanged:       "角色 %s 在此期间已被修改，因此未删除。请查看下方的成员和权限。",
	RoleAccessChanged: "角色 %s 在此期间已被修改，因此未保存任何内容。请查看下方的成员和权限后重新编辑。",
	Members:           "成员", AddMember: "添加成员", NoMembers: "没有用户绑定该角色。", ItsMembers: "该角色的 %s 个成员",
	WillChangeFor: "%s 的权限将改变", WillChangeForMany: "%s 个成员的权限将改变",

	Resource: "资源", Access: "访问权限", Namespace: "命名空间", Group: "Group", Name: "名称",
	Everything: "全部资源", Configs: "配置", Services: "服务", Locks: "锁", AI: "MCP Server、Agent 和 Prompt", CustomPattern: "自定义匹配规则",
	Read: "只读", Write: "只写", ReadWrite: "读写", Emergency: "免审批发布",
	PermissionButton: "添加权限", NameHint: "可用 * 作通配符，例如 shop-*。",
	Text: "匹配规则", TextHint: "Nacos 语法：namespace:group:config/dataId 或 namespace:group:naming/service。清空后可改为选择资源。",
	TextBad:         "请输入最多 128 个字符，由冒号分隔的三部分组成，例如 dev:*:*。",
	PermissionAdded: "已授予角色 %s 对 %s 的访问权限。", PermissionRemoved: "已撤销角色 %s 对 %s 的访问权限。",

	CheckButton: "查询", CheckLead: "选择一项资源，查看谁有权访问以及原因。", AllUsers: "全部用户",
	UserCan: "%s 可以%s。", UserCannot: "%s 不能%s。", UserCanThrough: "%s 可以%s，权限来自：%s。", UsersCan: "%s 个用户（共 %s 个）可以%s。",
	ToView: "查看 %s", ToRead: "读取 %s", ToEdit: "编辑 %s", ToSkipApproval: "免审批发布 %s",
	OfGroup: "%s（分组 %s）", OfEveryGroup: "%s（所有分组）", InNamespace: "%s（命名空间 %s）", InEveryNamespace: "%s（所有命名空间）",
	AllConfigs: "全部配置", AllServices: "全部服务", AllLocks: "全部锁", AllAI: "全部 MCP Server、Agent 和 Prompt",
	AllResources: "全部资源", TheServer: "服务器与集群", TheAccounts: "用户与审计日志", OwnSetting: "单独设置",
	EditAccessOf: "编辑 %s 的访问权限",
	AddTo:        "添加权限到",
	ServerPages:  "服务器与集群", AccountPages: "用户与审计日志",
	AllowedWithoutAuth: "认证关闭期间，所有本地用户都可以查看全部内容。",
}
