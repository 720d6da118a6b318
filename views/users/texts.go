package users

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about users, roles and permissions. If a text has placeholders, the comment next
// to it lists their values.
type Texts struct {
	ProviderGroups, ProviderGroupsText, ShowLogins string

	Title                                        string
	Roles, Check                                 string
	AdminsOnly                                   string // user, role
	AuthOff                                      string
	Filter, NoneFound, ShowAll                   string
	User, Role, Sessions, Created, Self, NoUsers string
	ActiveSessions                               string // number of sessions
	New, NewButton                               string
	NamespaceAccess, Account, MoreRoles          string
	PartOf                                       string // namespace
	UndoExpired, GroupUnused                     string
	AccessSaved, AccessRestored, AccessChanged   string // user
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

	Permissions                                string
	RoleNew, RoleButton, RoleNone, RoleUnknown string
	RoleRemoveTitle                            string // role
	RoleRemoveText                             string
	RoleRemoved, RoleChanged                   string // role
	RoleUsers                                  string

	Resource, Access, Namespace, Group, Name                string
	Everything, Configs, Services, Locks, AI, CustomPattern string
	Read, Write, ReadWrite                                  string
	View, ViewWrite, Emergency                              string
	PermissionTitle, PermissionButton                       string
	GroupHint, NameHint                                     string
	Text, TextTitle, TextHint, TextBad                      string
	PermissionAdded, PermissionRemoved                      string // role, resource
	CheckButton, CheckUser, Any                             string
	CheckRead, CheckWrite                                   string
	Allowed, Denied                                         string
	AllowedBy, DeniedTo                                     string // user
	UsersWithAccess                                         string // number of users
	NoUsersWithAccess                                       string
	AddTo                                                   string
	ServerPages, AccountPages, AllowedWithoutAuth           string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	ProviderGroups: "Provider groups", ProviderGroupsText: "Recorded at each login", ShowLogins: "Show logins",

	Title: "Users",
	Roles: "Roles", Check: "Check permissions",
	AdminsOnly: "Administrators only: %s does not have the role %s.",
	AuthOff:    "Authentication is disabled (auth is off). Permissions are not enforced for applications.",
	Filter:     "User or role", NoneFound: "No matching users", ShowAll: "Show all",
	User: "User", Role: "Role", Sessions: "Sessions", Created: "Created", Self: "you", NoUsers: "None",
	ActiveSessions: "%s active",
	New:            "New user", NewButton: "Create user",
	NamespaceAccess: "Access", Account: "Account", MoreRoles: "Roles and permissions",
	PartOf: "part of %s", AccessSaved: "Changed the access of %s.", AccessRestored: "Restored the access of %s.",
	AccessChanged:   "Nothing was saved, because the access of %s was changed meanwhile. Check the current access below, and edit it again.",
	UndoExpired:     "This change can no longer be undone. Edit the access below.",
	UserReplaced:    "%s was not deleted, because the name now belongs to a new user. Check that user below.",
	GroupUnused:     "Locks and AI resources have no group. Clear this field.",
	PasswordRefused: "The password was not changed. %s",
	PasswordHint:    "At least 12 characters. Leave empty to generate one.",
	PasswordAgain:   "Enter the password again, or leave it empty to generate one.",
	RoleOther:       "Other role", RoleHint: "Enter a new name to create a role.",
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
	PasswordText: "Signs the user out everywhere.", PasswordSet: "Set password",
	PasswordDone: "Changed the password of %s and signed the user out everywhere.",
	PasswordSSO:  "This user signs in through single sign-on and has no password here.",
	ShowTokens:   "Show", RemoveTwoFactor: "Turn off two-factor login", TwoFactorRemoved: "Turned off two-factor login of %s.",
	RemoveTwoFactorTitle: "Turn off two-factor login of %s?", RemoveTwoFactorText: "Until it is set up again, the password is enough to sign in.", RemoveTwoFactorStays: "Sessions and API tokens stay valid.",
	SignOut: "Sign out everywhere", SignedOut: "Signed out %s (%s session{|s}).",
	PasswordDirectory: "This user signs in with a directory account (LDAP) and has no password here.",
	Disabled:          "Removed or disabled in the directory (LDAP). The user has no access until the account is back there.",
	DirectoryProblem:  "Directory users (LDAP) can't sign in: %s",
	PasswordOwn:       "Change your own password on your account page.",
	All:               "All",

	Permissions: "Permissions",
	RoleNew:     "New role", RoleButton: "Create role", RoleNone: "No permissions", RoleUnknown: "Assign this role to a user before you add permissions.",
	RoleRemoveTitle: "Delete role %s?", RoleRemoveText: "Deletes its permissions and removes the role from all users.",
	RoleRemoved: "Deleted role %s.",
	RoleChanged: "The role %s was not deleted, because it was changed meanwhile. Check its users and permissions below.",
	RoleUsers:   "Users",

	Resource: "Resource", Access: "Access", Namespace: "Namespace", Group: "Group", Name: "Name",
	Everything: "All resources", Configs: "Configurations", Services: "Services", Locks: "Locks", AI: "MCP servers, agents and prompts", CustomPattern: "Custom pattern",
	Read: "Read", Write: "Write", ReadWrite: "Read and write",
	View: "View, secrets hidden", ViewWrite: "View and write, secrets hidden", Emergency: "Publish without approval",
	PermissionTitle: "New permission", PermissionButton: "Add permission",
	GroupHint: "Use * as a wildcard, as in shop-*. Empty matches all groups.", NameHint: "Data ID or service name; * is a wildcard. Empty matches all.",
	Text: "Pattern", TextTitle: "Custom pattern", TextHint: "Nacos syntax: namespace:group:config/dataId or namespace:group:naming/service. Replaces the selection above.",
	TextBad:         "Enter up to 128 characters: three parts separated by colons, as in dev:*:*.",
	PermissionAdded: "The role %s can now access %s.", PermissionRemoved: "The role %s can no longer access %s.",
	CheckButton: "Check", CheckRead: "Read", CheckWrite: "Write",
	CheckUser: "Leave empty to list all users with access.", Any: "Leave empty to match all.",
	Allowed: "Allowed", Denied: "Denied",
	AllowedBy: "%s has access through:", DeniedTo: "No role of %s grants this permission.",
	NoUsersWithAccess: "No user has this permission.", UsersWithAccess: "Users with access: %s",
	AddTo:       "Add permission to",
	ServerPages: "Server and cluster", AccountPages: "Users and audit log",
	AllowedWithoutAuth: "While authentication is disabled, all local users can read everything.",
}

var chinese = Texts{
	ProviderGroups: "身份提供方用户组", ProviderGroupsText: "每次登录时记录", ShowLogins: "查看登录记录",

	Title: "用户",
	Roles: "角色", Check: "权限查询",
	AdminsOnly: "仅限管理员：%s 没有角色 %s。",
	AuthOff:    "认证已关闭（auth 为 off），应用的权限不会生效。",
	Filter:     "用户或角色", NoneFound: "没有匹配的用户", ShowAll: "显示全部",
	User: "用户", Role: "角色", Sessions: "会话", Created: "创建时间", Self: "您", NoUsers: "无",
	ActiveSessions: "%s 个活动会话",
	New:            "新建用户", NewButton: "新建用户",
	NamespaceAccess: "访问权限", Account: "账号", MoreRoles: "角色和权限",
	PartOf: "%s（部分）", AccessSaved: "已修改 %s 的访问权限。", AccessRestored: "已恢复 %s 的访问权限。",
	AccessChanged:   "%s 的访问权限在此期间已被修改，因此未保存任何内容。请查看下方的当前权限后重新编辑。",
	UndoExpired:     "此修改已无法撤销。请在下方编辑访问权限。",
	UserReplaced:    "%s 这个用户名现在属于一个新用户，因此未删除。请查看下方的用户信息。",
	GroupUnused:     "锁和 AI 资源没有分组，请清空此项。",
	PasswordRefused: "密码未修改。%s",
	PasswordHint:    "至少 12 个字符。留空则自动生成。",
	PasswordAgain:   "请重新输入密码，或留空以自动生成。",
	RoleOther:       "其他角色", RoleHint: "输入新的名称即可新建角色。",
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
	PasswordText: "该用户的所有会话将结束。", PasswordSet: "设置密码",
	PasswordDone: "已修改 %s 的密码，并结束其所有会话。",
	PasswordSSO:  "该用户使用单点登录，此处没有密码。",
	ShowTokens:   "查看", RemoveTwoFactor: "关闭两步验证", TwoFactorRemoved: "已关闭 %s 的两步验证。",
	RemoveTwoFactorTitle: "关闭 %s 的两步验证？", RemoveTwoFactorText: "重新设置之前，仅凭密码即可登录。", RemoveTwoFactorStays: "会话和 API 令牌不受影响。",
	SignOut: "退出所有会话", SignedOut: "已将 %s 退出登录（%s 个会话）。",
	PasswordDirectory: "该用户使用企业目录（LDAP）账号登录，此处没有密码。",
	Disabled:          "该用户已在企业目录（LDAP）中被删除或禁用，恢复之前没有访问权限。",
	DirectoryProblem:  "企业目录（LDAP）用户无法登录：%s",
	PasswordOwn:       "请在账号页面修改您自己的密码。",
	All:               "全部",

	Permissions: "权限",
	RoleNew:     "新建角色", RoleButton: "新建角色", RoleNone: "没有权限", RoleUnknown: "添加权限之前，请先将该角色绑定到用户。",
	RoleRemoveTitle: "删除角色 %s？", RoleRemoveText: "将删除其权限，并为所有用户解绑该角色。",
	RoleRemoved: "已删除角色 %s。",
	RoleChanged: "角色 %s 在此期间已被修改，因此未删除。请查看下方的用户和权限。",
	RoleUsers:   "用户",

	Resource: "资源", Access: "访问权限", Namespace: "命名空间", Group: "Group", Name: "名称",
	Everything: "全部资源", Configs: "配置", Services: "服务", Locks: "锁", AI: "MCP Server、Agent 和 Prompt", CustomPattern: "自定义匹配规则",
	Read: "只读", Write: "只写", ReadWrite: "读写",
	View: "脱敏查看", ViewWrite: "脱敏查看和写入", Emergency: "免审批发布",
	PermissionTitle: "添加权限", PermissionButton: "添加权限",
	GroupHint: "可用 * 作通配符，例如 shop-*。留空匹配全部 Group。", NameHint: "Data ID 或服务名，可用 * 作通配符。留空匹配全部。",
	Text: "匹配规则", TextTitle: "自定义匹配规则", TextHint: "Nacos 语法：namespace:group:config/dataId 或 namespace:group:naming/service。填写后忽略上面的选择。",
	TextBad:         "请输入最多 128 个字符，由冒号分隔的三部分组成，例如 dev:*:*。",
	PermissionAdded: "已授予角色 %s 对 %s 的访问权限。", PermissionRemoved: "已撤销角色 %s 对 %s 的访问权限。",
	CheckButton: "查询", CheckRead: "读取", CheckWrite: "写入",
	CheckUser: "留空则列出所有有权访问的用户。", Any: "留空匹配全部。",
	Allowed: "允许", Denied: "拒绝",
	AllowedBy: "%s 的访问权限来自：", DeniedTo: "%s 的角色都没有该权限。",
	NoUsersWithAccess: "没有用户拥有该权限。", UsersWithAccess: "有权访问的用户：%s",
	AddTo:       "添加权限到",
	ServerPages: "服务器与集群", AccountPages: "用户与审计日志",
	AllowedWithoutAuth: "认证关闭期间，所有本地用户都可以查看全部内容。",
}
