package i18n

// Frame contains the texts around every page: navigation, namespace menu, command palette, keyboard help and
// connection state. If a text has placeholders, the comment next to it lists their values.
type Frame struct {
	Star, Starred                                         string
	SkipToContent, Languages, Menu, CloseMenu, Navigation string
	Configs, Pending, Users                               string
	Settings, Zone                                        string
	Search, SearchHint                                    string // SearchHint: placeholder of the palette's input
	SignOut, Sessions, APIDescription                     string
	Manual, Help                                          string
	Theme, ThemeAuto, ThemeLight, ThemeDark               string
	Namespace, FilterNamespaces, AllNamespaces            string
	Insecure, InsecureText                                string // InsecureText: address
	Offline, Back                                         string
	NoAnswer, OtherUser, SignInElsewhere                  string
	StatusUnknown, ProxyLimit, OldBrowser                 string
	SessionEnded                                          string
	PageStale, PagePaused                                 string // time of the last update
	PaletteNone, PaletteRecent, PaletteActions            string
	PalettePages, PaletteConfigs, PaletteNamespaces       string
	PaletteNew, PaletteTheme, PaletteLanguage             string // PaletteTheme: theme; PaletteLanguage: language
	PaletteClients, PaletteServices                       string
	KeysTitle, KeysClose                                  string
	KeyPalette, KeyHelp, KeySearch, KeyNew, KeyEdit       string
	KeyHistory, KeyListeners, KeyMove, KeyOpen, KeySelect string
	KeyGo, KeyNamespace, KeyPublish, KeyEscape            string
	Undo, Close                                           string
	Path                                                  string // accessible name of the breadcrumbs
}

var englishFrame = Frame{
	SkipToContent: "Skip to content", Languages: "Language", Menu: "Menu", CloseMenu: "Close menu", Navigation: "Main",
	Configs: "Configurations",
	Pending: "Pending", Users: "Users",
	Settings: "Settings", Zone: "Time zone of this page",
	Search: "Search or jump to…", SearchHint: "Search pages, configurations, namespaces, actions",
	SignOut: "Sign out", Sessions: "Sessions and password", APIDescription: "API description",
	Manual: "Manual", Help: "Help for this page",
	Theme: "Theme", ThemeAuto: "System", ThemeLight: "Light", ThemeDark: "Dark",
	Namespace: "Namespace", FilterNamespaces: "Filter namespaces", AllNamespaces: "All namespaces",
	Insecure:     "Anonymous API access is enabled",
	InsecureText: "The server runs with --insecure: anyone who can reach %s can read and change all configurations. Bind it to a loopback address or restrict network access.",
	Offline:      "Connection to the server lost. Your input is kept. Reconnecting…", Back: "Reconnected.",
	PageStale:       "This page may be out of date. Last update: %s. Retrying…",
	PagePaused:      "Paused. Last update: %s.",
	SessionEnded:    "Your session has expired. Your input is kept, and this page continues after you sign in.",
	SignInElsewhere: "Sign in again",
	OtherUser:       "Another user has signed in. This page continues when its own user signs in again. Reload it to continue as the other user.",
	NoAnswer:        "The server did not respond. Try again.",
	StatusUnknown:   "Status unknown.",
	ProxyLimit:      "A proxy refuses requests of this size. In nginx, add: client_max_body_size 0;",
	OldBrowser:      "This browser is too old for the console. Use Chrome or Edge 123, Firefox 121, Safari 17.5, or later.",
	PaletteNone:     "No matches", Star: "Star", Starred: "Starred", PaletteRecent: "Recent", PaletteActions: "Actions",
	PalettePages: "Pages", PaletteConfigs: "Configurations", PaletteNamespaces: "Switch namespace",
	PaletteNew: "New configuration", PaletteTheme: "Theme: %s", PaletteLanguage: "Language: %s",
	PaletteClients: "Clients", PaletteServices: "Services",
	KeysTitle: "Keyboard shortcuts", KeysClose: "Close",
	KeyPalette: "Open search", KeyHelp: "Show shortcuts", KeySearch: "Focus search field", KeyNew: "New configuration", KeyEdit: "Edit configuration",
	KeyHistory: "Show history", KeyListeners: "Show clients", KeyMove: "Next or previous row", KeyOpen: "Open row", KeySelect: "Select row; with Shift, select a range",
	KeyGo: "Go to %s", KeyNamespace: "Switch namespace", KeyPublish: "Review and publish (in the editor)",
	KeyEscape: "Close; in the editor, press Tab afterwards to leave it",
	Undo:      "Undo", Close: "Close",
	Path: "Breadcrumb",
}

var chineseFrame = Frame{
	SkipToContent: "跳转到正文", Languages: "语言", Menu: "菜单", CloseMenu: "关闭菜单", Navigation: "主导航",
	Configs: "配置列表",
	Pending: "待同步", Users: "用户",
	Settings: "设置", Zone: "本页时间所用的时区",
	Search: "搜索或跳转…", SearchHint: "搜索页面、配置、命名空间或操作",
	SignOut: "退出登录", Sessions: "会话与密码", APIDescription: "API 文档",
	Manual: "使用手册", Help: "本页帮助",
	Theme: "主题", ThemeAuto: "跟随系统", ThemeLight: "浅色", ThemeDark: "深色",
	Namespace: "命名空间", FilterNamespaces: "筛选命名空间", AllNamespaces: "全部命名空间",
	Insecure:     "已允许匿名访问 API",
	InsecureText: "服务器以 --insecure 启动，任何能访问 %s 的人都可以读取和修改所有配置。请改为监听回环地址，或限制网络访问。",
	Offline:      "与服务器的连接已断开。您输入的内容已保留，正在重新连接…", Back: "已重新连接。",
	PageStale:       "页面内容可能已过时。最后更新：%s。正在重试…",
	PagePaused:      "已暂停刷新。最后更新：%s。",
	SessionEnded:    "会话已过期。您输入的内容已保留，登录后可在本页继续。",
	SignInElsewhere: "在新标签页中登录",
	OtherUser:       "另一位用户已登录。原用户重新登录后可在本页继续；刷新页面则以新用户的身份继续。",
	NoAnswer:        "服务器没有响应，请重试。",
	StatusUnknown:   "状态未知。",
	ProxyLimit:      "代理拒绝了这么大的请求。请在 nginx 中添加：client_max_body_size 0;",
	OldBrowser:      "浏览器版本过低，无法正常显示控制台。请使用 Chrome 或 Edge 123、Firefox 121、Safari 17.5 或更高版本。",
	PaletteNone:     "无匹配结果", Star: "收藏", Starred: "已收藏", PaletteRecent: "最近使用", PaletteActions: "操作",
	PalettePages: "页面", PaletteConfigs: "配置", PaletteNamespaces: "切换命名空间",
	PaletteNew: "新建配置", PaletteTheme: "主题：%s", PaletteLanguage: "语言：%s",
	PaletteClients: "客户端", PaletteServices: "服务",
	KeysTitle: "键盘快捷键", KeysClose: "关闭",
	KeyPalette: "打开搜索", KeyHelp: "显示快捷键", KeySearch: "定位到搜索框", KeyNew: "新建配置", KeyEdit: "编辑配置",
	KeyHistory: "查看历史版本", KeyListeners: "打开监听查询", KeyMove: "下一行或上一行", KeyOpen: "打开该行", KeySelect: "选中该行；按住 Shift 可连续多选",
	KeyGo: "前往%s", KeyNamespace: "切换命名空间", KeyPublish: "预览并发布（编辑器中）",
	KeyEscape: "关闭；在编辑器中，再按 Tab 即可离开",
	Undo:      "撤销", Close: "关闭",
	Path: "面包屑导航",
}
