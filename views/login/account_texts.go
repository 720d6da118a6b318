package login

import (
	"strings"

	"github.com/nacre-server/nacre/views/i18n"
)

// AccountTexts contains the texts about API tokens and two-factor login. If a text has placeholders, the comment next to it
// lists their values.
type AccountTexts struct {
	Sections string

	Tokens, Mine, AllUsers                              string
	CreateToken, Revoke                                 string
	TokenName, TokenNameHint, NameTaken, Owner          string
	Access, Read, Write, Admin                          string
	ReadText, WriteText, AdminText                      string
	Namespaces, NamespacesText, AllNamespaces, NoneText string
	ChooseNamespace                                     string
	Expiry, Days                                        string // number of days
	Never, Expired                                      string
	ExpiresIn                                           string // duration
	LastUse, NeverUsed, Created                         string
	TokenCreated, ShownOnce, Token, Example             string
	CreatedBy                                           string // user
	AlsoRevokes, RevokeHeld, KeepsTokens                string // list of tokens
	RevokeTitle, RevokeText, RevokeStays, Revoked       string // RevokeTitle, Revoked: name
	NoTokens, NoTokensText                              string

	TwoFactor, TwoFactorText, On, Off  string
	Scan, ScanText, SecretLabel        string
	Confirm, Password, Code, CodeHint  string
	TurnOn, TurnOff, TurnedOff         string
	TurnedOn                           string
	TurnOffText                        string
	WrongCode, WrongPassword           string
	Recovery, RecoveryText             string
	RecoveryLeft                       string // number of codes
	RecoverySaved                      string
	SSO                                string
	Required                           string
	Scripts, ScriptsOff, ScriptsOn     string
	ScriptsRequired                    string
	Policy, PolicyText                 string
	PolicyLabel                        string
	PolicyOff, PolicyAdmins, PolicyAll string
	PolicySaved                        string
	PolicySetting                      string // minimum
	EnterCode, EnterCodeText, TooLate  string
	SignIn, StartAgain, QRCode         string
}

var accountTexts = i18n.Add(&accountEnglish, &accountChinese)

// AccountTextsIn returns the texts in the language of w.
func AccountTextsIn(w *i18n.Words) *AccountTexts { return accountTexts.In(w) }

var accountEnglish = AccountTexts{
	Sections: "Account",

	Tokens: "API tokens", Mine: "Mine", AllUsers: "All users",
	CreateToken: "Create token", Revoke: "Revoke",
	TokenName: "Name", TokenNameHint: "Shown in the history and the audit log, for example ci-deploy.", NameTaken: "The owner already has a token with this name.", Owner: "Owner",
	Access: "Access", Read: "Read", Write: "Read and write", Admin: "Administration",
	ReadText: "Read configurations and services", WriteText: "Also change them", AdminText: "Everything that the owner can do, in all namespaces",
	Namespaces: "Namespaces", NamespacesText: "The token can access only these, and nothing that its owner can't.", AllNamespaces: "All namespaces", NoneText: "No namespace",
	ChooseNamespace: "Select a namespace.",
	Expiry:          "Expires", Days: "In %s days", Never: "Never", Expired: "Expired", ExpiresIn: "in %s",
	LastUse: "Last used", NeverUsed: "Never", Created: "Created",
	TokenCreated: "Token created", ShownOnce: "Copy the token now. It can't be shown again.", Token: "Token", Example: "Example",
	AlsoRevokes: "This also revokes these API tokens: %s.",
	CreatedBy:   "Created by %s", RevokeHeld: "Also revoke these API tokens: %s",
	KeepsTokens: "The user created these API tokens for others, and may have copies. They stay valid until you replace them: %s.",
	RevokeTitle: "Revoke token %s?", RevokeText: "Scripts that use it lose access immediately, on all nodes.", RevokeStays: "The owner's login and other tokens keep working.", Revoked: "Revoked token %s.",
	NoTokens: "No API tokens", NoTokensText: "Create one for each script, so that you can revoke it on its own.",

	TwoFactor: "Two-factor login", TwoFactorText: "With it, signing in also requires a code from an authenticator app.", On: "On", Off: "Off",
	Scan: "1. Scan the QR code", ScanText: "Use an authenticator app such as Aegis, Google Authenticator or 1Password.", SecretLabel: "Or enter this key",
	Confirm: "2. Confirm", Password: "Current password", Code: "Code", CodeHint: "6 digits from the app.",
	TurnOn: "Turn on", TurnOff: "Turn off", TurnedOff: "Two-factor login is off.",
	TurnedOn:    "Two-factor login is on.",
	TurnOffText: "Enter a code from your app, or a recovery code.",
	WrongCode:   "Incorrect code. Check the time of your device, and try the next code.", WrongPassword: "Incorrect password.",
	Recovery: "Recovery codes", RecoveryText: "Store these codes in a safe place. Each signs you in once if you lose your device. They can't be shown again.",
	RecoveryLeft:    "%s unused recovery code{|s}.",
	RecoverySaved:   "I have stored the codes",
	SSO:             "You use single sign-on. Set up a second factor at your identity provider.",
	Required:        "This server requires two-factor login. Set it up to continue.",
	Scripts:         "Applications and scripts",
	ScriptsOff:      "With two-factor login, they can't log in with your password. Give them an API token first.",
	ScriptsRequired: "With two-factor login, they can't log in with your password. You can create an API token for them right after this step.",
	ScriptsOn:       "They can't log in with your password. Give them an API token in its place.",
	Policy:          "Two-factor login", PolicyText: "Users without it set it up after their next login. From then on, their scripts need an API token instead of the password.",
	PolicyLabel: "Requirement",
	PolicyOff:   "Optional", PolicyAdmins: "Required for administrators", PolicyAll: "Required for all users", PolicySaved: "Saved the requirement for two-factor login.",
	PolicySetting: "Minimum in the server's settings: %s.",
	EnterCode:     "Enter code", EnterCodeText: "Enter the code from your authenticator app, or a recovery code.", TooLate: "The login took too long. Enter your password again.",
	SignIn: "Sign in", StartAgain: "Sign in as another user", QRCode: "QR code",
}

var accountChinese = AccountTexts{
	Sections: "账号",

	Tokens: "API 令牌", Mine: "我的", AllUsers: "所有用户",
	CreateToken: "创建令牌", Revoke: "吊销",
	TokenName: "名称", TokenNameHint: "显示在历史版本和审计日志中，例如 ci-deploy。", NameTaken: "该所有者已有同名令牌。", Owner: "所有者",
	Access: "权限", Read: "只读", Write: "读写", Admin: "管理",
	ReadText: "读取配置和服务", WriteText: "并可修改", AdminText: "所有者可执行的全部操作，适用于所有命名空间",
	Namespaces: "命名空间", NamespacesText: "令牌只能访问这些命名空间，且不会超出所有者的权限。", AllNamespaces: "全部命名空间", NoneText: "无命名空间",
	ChooseNamespace: "请选择命名空间。",
	Expiry:          "有效期", Days: "%s 天", Never: "永久", Expired: "已过期", ExpiresIn: "剩余 %s",
	LastUse: "最近使用", NeverUsed: "从未", Created: "创建时间",
	TokenCreated: "令牌已创建", ShownOnce: "请立即复制令牌，之后无法再次查看。", Token: "令牌", Example: "示例",
	AlsoRevokes: "同时吊销以下 API 令牌：%s。",
	CreatedBy:   "由 %s 创建", RevokeHeld: "同时吊销以下 API 令牌：%s",
	KeepsTokens: "该用户为其他用户创建了以下 API 令牌，可能留有副本。在您更换之前，它们仍然有效：%s。",
	RevokeTitle: "吊销令牌 %s？", RevokeText: "使用它的脚本将立即在所有节点上失去访问权限。", RevokeStays: "所有者的登录和其他令牌不受影响。", Revoked: "已吊销令牌 %s。",
	NoTokens: "没有 API 令牌", NoTokensText: "建议为每个脚本单独创建令牌，以便单独吊销。",

	TwoFactor: "两步验证", TwoFactorText: "开启后，登录时除密码外，还需要输入身份验证器应用中的验证码。", On: "已开启", Off: "已关闭",
	Scan: "1. 扫描二维码", ScanText: "使用身份验证器应用，例如 Aegis、Google Authenticator 或 1Password。", SecretLabel: "或输入此密钥",
	Confirm: "2. 确认", Password: "当前密码", Code: "验证码", CodeHint: "应用中显示的 6 位数字。",
	TurnOn: "开启", TurnOff: "关闭", TurnedOff: "两步验证已关闭。",
	TurnedOn:    "两步验证已开启。",
	TurnOffText: "请输入应用中的验证码或恢复码。",
	WrongCode:   "验证码错误。请检查设备时间，并使用下一个验证码重试。", WrongPassword: "密码错误。",
	Recovery: "恢复码", RecoveryText: "请妥善保存这些恢复码。丢失设备时，每个恢复码可登录一次。之后无法再次查看。",
	RecoveryLeft:    "剩余 %s 个恢复码。",
	RecoverySaved:   "我已保存恢复码",
	SSO:             "您使用单点登录，请在身份提供方设置两步验证。",
	Required:        "此服务器要求使用两步验证，请先完成设置。",
	Scripts:         "应用和脚本",
	ScriptsOff:      "开启两步验证后，它们将无法使用您的密码登录。请先为它们配置 API 令牌。",
	ScriptsRequired: "开启两步验证后，它们将无法使用您的密码登录。完成此步骤后即可为它们创建 API 令牌。",
	ScriptsOn:       "它们无法使用您的密码登录。请改用 API 令牌。",
	Policy:          "两步验证", PolicyText: "尚未设置的用户将在下次登录后进行设置。此后，他们的脚本需要使用 API 令牌代替密码。",
	PolicyLabel: "要求",
	PolicyOff:   "可选", PolicyAdmins: "管理员必须使用", PolicyAll: "所有用户必须使用", PolicySaved: "已保存两步验证要求。",
	PolicySetting: "服务器设置的最低要求：%s。",
	EnterCode:     "输入验证码", EnterCodeText: "请输入身份验证器应用中的验证码，或恢复码。", TooLate: "登录超时，请重新输入密码。",
	SignIn: "登录", StartAgain: "使用其他账号登录", QRCode: "二维码",
}

// WithRevoked adds the API tokens that an action revokes to its text.
func (w *AccountTexts) WithRevoked(text string, tokens []string) string {
	if len(tokens) == 0 {
		return text
	}
	return text + " " + i18n.Fill(w.AlsoRevokes, strings.Join(tokens, ", "))
}
