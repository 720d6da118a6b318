package finding

// Findings about clients that can't log in or register.
var (
	// LoginUnsupported is a variant of the finding LoginRefused, with advice for old SDKs that can't log in. Both have the
	// same ID, because scripts look for that ID.
	LoginUnsupported = Kind{
		ID: LoginRefused.ID, Check: CheckApplications, Severity: Warning, External: true,
		EN: Text{
			"All requests from {1} are refused, because nacos-client before 1.2 can't log in.",
			"Upgrade nacos-client, or add the application's network and a user to the setting network-users.",
		},
		ZH: Text{"来自 {1} 的请求全部被拒绝，因为 1.2 之前的 nacos-client 不支持登录。", "请升级 nacos-client，或把应用所在的网段和一个用户加入设置 network-users。"},
	}
	NetworkUserUnusable = Kind{
		ID: "network-user-unusable", Check: CheckSettings, Severity: Warning, External: true,
		EN: Text{
			"Applications in {1} are refused without a login: {2}.",
			"In network-users, name an existing user who is not an administrator.",
		},
		ZH: Text{"网段 {1} 中未登录的应用会被拒绝：{2}。", "请在 network-users 中指定一个已存在且不是管理员的用户。"},
	}
	RegistrationRefused = Kind{
		ID: "registration-refused", Check: CheckApplications, Severity: Warning, External: true,
		EN: Text{
			"{1} can't register in the service {2}: {3}.",
			"Correct the name or value in the application, or raise the limit if the reason names a setting.",
		},
		ZH: Text{"{1} 无法注册到服务 {2}：{3}。", "请在应用中更正该名称或取值；如果原因中提到某项设置，请调高该上限。"},
	}
)

// HistoryFilling is about a program that keeps publishing one configuration.
var HistoryFilling = Kind{
	ID: "history-filling", Check: CheckApplications, Severity: Warning, External: true,
	EN: Text{
		"A program is filling the history: {1} was published {2} times since {3}, most recently by {4}.",
		"Make the program publish less often. If you can't, set history-retention to 3 days or less.",
	},
	ZH: Text{"有程序正在大量写入历史版本：{1} 自 {3} 起已发布 {2} 次，最近一次由 {4} 发布。", "请降低该程序的发布频率。如果做不到，请把 history-retention 设为不超过 3 天。"},
}
