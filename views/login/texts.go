package login

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts for setup, login and the account. If a text has placeholders, the comment next to
// it lists their values.
type Texts struct {
	Title, SignIn, User, Password            string
	SSO, SSOPassword                         string
	SSONeedsHost                             string
	SSOFailed, SSORefused, SSOTimeout        string // SSOFailed: reason; SSORefused: error of the provider
	SSOScopes                                string // SSORefused, the requested scopes
	SSONoGroups                              string // reason
	DirectoryNamesake                        string
	DirectoryHint, DirectoryPassword         string
	DirectoryDown                            string
	WrongPassword                            string
	WrongOrOutOfDate                         string
	Locked                                   string // duration
	Busy                                     string
	SignedOut                                string
	FreshTitle, FreshText, FreshCommand      string
	SetUpTitle, SetUpText, SetUpButton       string
	SetUpUser, SetUpPassword, SetUpAgain     string
	SetUpUsed, SetUpUsedText                 string
	WaitTitle, WaitText, WaitEmpty           string
	WaitReason, WaitSetUp                    string
	SetUpWrong                               string
	PasswordRule, PasswordShort              string
	PasswordLong, PasswordCommon             string
	PasswordDiffer                           string
	UserRule                                 string
	AccountTitle, SessionsTitle              string
	SessionFrom, SessionSince, SessionSeen   string
	SessionBrowser, SessionThis, SessionEnd  string
	BrowserOn                                string // browser, operating system
	SessionsEndAll, SessionEnded             string
	SessionsEnded                            string // number of sessions
	ChangePassword, OldPassword, NewPassword string
	PasswordEnds                             string
	PasswordChanged, OldPasswordWrong        string
	NotProcessed, SessionExpired, OthersForm string
	TwoFactorFirst, SetUpTwoFactor           string
	ApplicationTitle, ApplicationNeeds       string
	ApplicationText                          string // user
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Sign in", SignIn: "Sign in", User: "User name", Password: "Password",
	SSO: "Single sign-on", SSOPassword: "You sign in through single sign-on and have no password here.",
	SSONeedsHost: "Single sign-on needs this page's address, which a proxy has replaced. In nginx, add:",
	SSOFailed:    "Single sign-on failed: %s", SSORefused: "identity provider returned: %s", SSOTimeout: "the sign-in timed out or was started in another browser; try again",
	SSOScopes:         "%s. Allow this client the scopes %s, or set oidc-scopes",
	SSONoGroups:       "Could not read your groups from the identity provider, so you have none of their roles until a later login: %s",
	DirectoryNamesake: "Your user name belongs to an earlier account of the directory. Ask an administrator to delete that user.",
	DirectoryHint:     "Sign in with your directory account.", DirectoryPassword: "You sign in with the password of your directory account. Change it there.",
	DirectoryDown:    "The directory server is not responding, so only local users can sign in. Try again later.",
	WrongPassword:    "Incorrect user name or password.",
	WrongOrOutOfDate: "Incorrect user name or password, or this node is out of date. Check them, or try another node.",
	Locked:           "Too many failed attempts. Try again in %s.",
	Busy:             "Too many concurrent sign-ins. Try again in a few seconds.",
	SignedOut:        "You have signed out.",
	FreshTitle:       "Set up Nacre", FreshText: "No administrator exists yet. Open the one-time setup link that the server printed to its log. It looks like this:",
	FreshCommand: "For unattended installs, set NACRE_ADMIN_PASSWORD before the first start. The user name is nacos.",
	SetUpTitle:   "Create administrator", SetUpText: "Administrators can read and change everything on this server.",
	SetUpButton: "Create administrator", SetUpUser: "User name", SetUpPassword: "Password", SetUpAgain: "Confirm password",
	SetUpUsed: "This link has already been used", SetUpUsedText: "The administrator exists; sign in. If you did not create it, someone with access to the server log did: stop the server and investigate.",
	WaitTitle:     "Waiting for a restore",
	WaitText:      "This server started without data, and may have earlier backups. To restore one, run this command on the server:",
	WaitEmpty:     "To start without the earlier data instead:",
	WaitReason:    "Details",
	WaitSetUp:     "A restore needs no administrator, and creating one doesn't end the wait.",
	SetUpWrong:    "This link has expired. Use the latest link in the server log.",
	PasswordRule:  "At least 12 characters.",
	PasswordShort: "The password must have at least 12 characters.", PasswordLong: "The password must not exceed 72 bytes.",
	PasswordCommon: "This password is too common. Choose another one.",
	PasswordDiffer: "The passwords do not match.",
	UserRule:       "1–50 characters: letters, digits and . - _ @, starting with a letter or digit.",
	AccountTitle:   "Sessions and password", SessionsTitle: "Active sessions",
	SessionFrom: "Address", SessionSince: "Signed in", SessionSeen: "Last active",
	SessionBrowser: "Browser", BrowserOn: "%s on %s", SessionThis: "This session", SessionEnd: "Sign out",
	SessionsEndAll: "Sign out others", SessionEnded: "Signed out the session.",
	SessionsEnded:  "Signed out %s session{|s}.",
	ChangePassword: "Change password", OldPassword: "Current password", NewPassword: "New password",
	PasswordEnds:    "Signs out your other sessions, and cuts off applications that use the old password. API tokens stay valid.",
	PasswordChanged: "Password changed. All other sessions were signed out.", OldPasswordWrong: "Incorrect current password.",
	NotProcessed:     "Nothing was changed",
	SessionExpired:   "Your session has expired. Sign in again in a new tab, then reload this page to send your input again.",
	OthersForm:       "The form belongs to another user. Sign in as that user in a new tab, then reload this page to send it again.",
	TwoFactorFirst:   "This server requires two-factor login. Set it up in a new tab, then reload this page to send your input again.",
	SetUpTwoFactor:   "Set up two-factor login",
	ApplicationTitle: "No access", ApplicationText: "%s has no permission for any namespace.",
	ApplicationNeeds: "Ask an administrator for access to the namespaces that you need.",
}

var chinese = Texts{
	Title: "登录", SignIn: "登录", User: "用户名", Password: "密码",
	SSO: "单点登录", SSOPassword: "您使用单点登录，此处没有密码。",
	SSONeedsHost: "单点登录需要本页的地址，但代理替换了它。请在 nginx 中添加：",
	SSOFailed:    "单点登录失败：%s", SSORefused: "身份提供方返回：%s", SSOTimeout: "登录超时，或是在其他浏览器中发起的，请重试",
	SSOScopes:         "%s。请允许该客户端使用这些 scope：%s，或设置 oidc-scopes",
	SSONoGroups:       "无法从身份提供方读取您的用户组，因此在下次登录之前，您没有这些用户组的角色：%s",
	DirectoryNamesake: "您的用户名属于企业目录中以前的一个账号。请联系管理员删除该用户。",
	DirectoryHint:     "请使用企业目录账号登录。", DirectoryPassword: "您使用企业目录账号的密码登录，请在企业目录中修改密码。",
	DirectoryDown:    "目录服务器没有响应，目前只有本地用户可以登录，请稍后重试。",
	WrongPassword:    "用户名或密码错误。",
	WrongOrOutOfDate: "用户名或密码错误，或本节点的数据不是最新的。请检查后重试，或改用其他节点。",
	Locked:           "失败次数过多，请在 %s后重试。",
	Busy:             "同时登录的请求过多，请几秒后重试。",
	SignedOut:        "您已退出登录。",
	FreshTitle:       "初始化 Nacre", FreshText: "尚未创建管理员。请打开服务器启动时写入日志的一次性链接，形式如下：",
	FreshCommand: "无人值守安装时，请在首次启动前设置 NACRE_ADMIN_PASSWORD，用户名为 nacos。",
	SetUpTitle:   "创建管理员", SetUpText: "管理员可以读取和修改本服务器上的所有内容。",
	SetUpButton: "创建管理员", SetUpUser: "用户名", SetUpPassword: "密码", SetUpAgain: "确认密码",
	SetUpUsed: "该链接已被使用", SetUpUsedText: "管理员已创建，请登录。如果不是您创建的，说明有人能读取服务器日志：请立即停止服务器并排查。",
	WaitTitle:     "正在等待恢复",
	WaitText:      "本服务器启动时没有数据，但可能有更早的备份。如要恢复，请在服务器上执行：",
	WaitEmpty:     "如果要放弃原有数据，请改为执行：",
	WaitReason:    "详细信息",
	WaitSetUp:     "恢复不需要管理员，创建管理员也不会结束等待。",
	SetUpWrong:    "该链接已失效，请使用服务器日志中最新的链接。",
	PasswordRule:  "至少 12 个字符。",
	PasswordShort: "密码至少 12 个字符。", PasswordLong: "密码不能超过 72 个字节。",
	PasswordCommon: "该密码过于常见，请换一个。",
	PasswordDiffer: "两次输入的密码不一致。",
	UserRule:       "1–50 个字符：字母、数字和 . - _ @，以字母或数字开头。",
	AccountTitle:   "会话与密码", SessionsTitle: "活动会话",
	SessionFrom: "地址", SessionSince: "登录时间", SessionSeen: "最近活动",
	SessionBrowser: "浏览器", BrowserOn: "%s（%s）", SessionThis: "当前会话", SessionEnd: "退出",
	SessionsEndAll: "退出其他会话", SessionEnded: "已退出该会话。",
	SessionsEnded:  "已退出 %s 个会话。",
	ChangePassword: "修改密码", OldPassword: "当前密码", NewPassword: "新密码",
	PasswordEnds:    "您的其他会话将退出，使用旧密码的应用将断开连接。API 令牌仍然有效。",
	PasswordChanged: "密码已修改，其他会话均已退出。", OldPasswordWrong: "当前密码错误。",
	NotProcessed:     "未做任何修改",
	SessionExpired:   "会话已过期。请在新标签页中登录，然后刷新本页，重新发送您填写的内容。",
	OthersForm:       "该表单属于另一位用户。请在新标签页中以该用户登录，然后刷新本页重新发送。",
	TwoFactorFirst:   "此服务器要求使用两步验证。请在新标签页中完成设置，然后刷新本页，重新发送您填写的内容。",
	SetUpTwoFactor:   "设置两步验证",
	ApplicationTitle: "无访问权限", ApplicationText: "%s 没有任何命名空间的权限。",
	ApplicationNeeds: "请联系管理员，为您需要的命名空间授予访问权限。",
}
