package i18n

// Clients contains the texts about clients and their subscriptions. If a text has placeholders, the comment
// next to it lists their values.
type Clients struct {
	Title, Connections, Applications, AppsAndServices      string
	Client, AppSDK, Labels, Transport                      string
	Since, State, MD5, Push, Ack, Actions                  string
	PushHint, AckHint                                      string
	Listens, NoApp                                         string
	GRPC, HTTP                                             string
	Canary                                                 string // name
	Polling, BetweenPolls                                  string
	PollHint                                               string
	Filter, AllStates, NotInSync, OnlyCanary               string
	AllTransports                                          string
	MissingNodes                                           string // nodes
	Node                                                   string
	Progress                                               string
	AllInSync, SomeInSync                                  string // AllInSync: clients; SomeInSync: in sync, all
	BehindNow                                              string // number of clients, longest duration
	AllInSyncAfter                                         string // number of clients, seconds
	Published                                              string // revision
	PublishedSince                                         string // revision, duration
	PublishedNoClients, Superseded                         string
	NoListeners, NoListenersText, NoListenersAction        string
	NoneFound, NoneFoundText, ShowAll                      string
	NotifyAll                                              string // number of clients
	Notify, NotifyClient                                   string // NotifyClient: client
	Notified, NotifiedNone                                 string // Notified: number of clients
	CSV                                                    string
	Never                                                  string
	Attempts                                               string // number of notifications
	None, NoneText, NoneAction                             string
	FigureKeys                                             string
	FigureBehind, FigureLooping                            string
	NoApplications, Health, LastChange, Configs, Provides  string
	Unknown, Incomplete, Offline                           string
	ConnectionCount                                        string // number
	NoClientsSince                                         string // time
	LostCount                                              string // clients, lost instances
	HealthyOf                                              string // healthy instances, all
	Registers, Subscribes, LastSeen                        string
	SameAddress, Registered                                string
	BehindCount                                            string // number of pending configurations and services
	ID, Address, Socket, App, SDK, Tag                     string
	NamespaceOf, Connected, ConnectedNow                   string
	Via                                                    string // address
	ListensFor                                             string // number of configurations
	ListensNothing, ClientMD5, ExpectedMD5                 string
	Timeline, TimelineNone                                 string
	NotConnected, NotConnectedText, NotFound, NotFoundText string
	Seconds                                                string // number of seconds
	Ago                                                    string // duration
	CSVClient, CSVAddress, CSVConnected                    string
	CSVBehindFor, CSVExpectedMD5, CSVRevision              string
	LoopingHint, NeverAckedHint, StateLegend               string
}

var englishClients = Clients{
	Title: "Clients", Connections: "Connections", Applications: "Applications", AppsAndServices: "Apps & services",
	Client: "Client", AppSDK: "Application", Labels: "Labels", Transport: "Transport",
	Since: "Connected", State: "State", MD5: "Client MD5", Push: "Last push", Ack: "Last ack", Actions: "Actions",
	PushHint: "Last notification sent to the client", AckHint: "Last acknowledgment from the client",
	Listens: "Configurations", Registers: "Instances", Subscribes: "Subscribed services", NoApp: "Unnamed",
	GRPC: "gRPC", HTTP: "HTTP long polling",
	Canary:  "canary %s",
	Polling: "Polling", BetweenPolls: "Between polls",
	PollHint: "This client fetches changes with its next poll",
	Filter:   "Address, application, SDK or label", AllStates: "Any state", NotInSync: "Not in sync", OnlyCanary: "Canary",
	AllTransports: "Any transport",
	MissingNodes:  "Some nodes did not respond. Their data is not included: %s.", Node: "Node",
	Progress:  "Clients in sync",
	AllInSync: "All %s in sync", SomeInSync: "%s of %s in sync",
	BehindNow:          "%s out of date, longest for %s",
	AllInSyncAfter:     "All %s in sync after %s",
	Published:          "Revision %s published.",
	PublishedSince:     "Revision %s was published %s ago.",
	PublishedNoClients: "No subscribed clients.", Superseded: "A newer revision has been published. This page shows its status.",
	NoListeners: "No subscribed clients", NoListenersText: "Clients appear here when they subscribe to this configuration.", NoListenersAction: "Show code samples",
	NoneFound: "No matching clients", NoneFoundText: "No connected client matches this filter.", ShowAll: "Show all",
	NotifyAll: "Notify %s client{|s}", Notify: "Notify", NotifyClient: "Notify %s",
	Notified: "Notified %s client{|s}.", NotifiedNone: "No clients to notify: all connected clients are in sync.",
	CSV:      "Export CSV",
	Never:    "Never",
	Attempts: "Notified %s time{|s}",
	None:     "No connected clients", NoneText: "Clients appear here when they connect, poll or send a heartbeat.", NoneAction: "Connect application",
	FigureKeys:   "Subscriptions",
	FigureBehind: "Out of date", FigureLooping: "Looping",
	NoApplications: "No applications", Health: "Health", LastChange: "Last change", Configs: "Configurations", Provides: "Provided services",
	Unknown: "Unknown", Incomplete: "Incomplete", Offline: "Offline",
	ConnectionCount: "%s connections", HealthyOf: "%s of %s healthy",
	NoClientsSince: "No clients since %s", LostCount: "%s (%s lost)",
	LastSeen: "Last seen", SameAddress: "Other clients at this address", Registered: "Registered",
	BehindCount: "%s out of date",
	ID:          "ID", Address: "Address", Socket: "Socket", App: "Application", SDK: "SDK", Tag: "Tag",
	Via: "via %s", NamespaceOf: "Namespace", Connected: "Connected", ConnectedNow: "Connected",
	ListensFor:     "Subscribed configurations: %s",
	ListensNothing: "This client has no subscriptions.", ClientMD5: "Client MD5", ExpectedMD5: "Expected MD5",
	Timeline: "Events", TimelineNone: "No events to show.",
	NotConnected: "Client not connected", NotConnectedText: "It disconnected or stopped polling. It gets a new ID when it reconnects.",
	NotFound: "Client not found", NotFoundText: "It may be connected to a node that is not responding.",
	Ago: "%s ago", Seconds: "%s s",
	CSVClient: "client", CSVAddress: "address", CSVConnected: "connected", CSVBehindFor: "out of date for (s)", CSVExpectedMD5: "expected MD5", CSVRevision: "revision",
	LoopingHint: "The client polls repeatedly with an outdated MD5", NeverAckedHint: "Notified repeatedly without an acknowledgment",
	StateLegend: "State",
}

var chineseClients = Clients{
	Title: "客户端", Connections: "连接", Applications: "应用", AppsAndServices: "应用与服务",
	Client: "客户端", AppSDK: "应用", Labels: "标签", Transport: "连接方式",
	Since: "连接时间", State: "状态", MD5: "客户端 MD5", Push: "上次推送", Ack: "上次确认", Actions: "操作",
	PushHint: "上次向客户端发送通知的时间", AckHint: "客户端上次确认的时间",
	Listens: "监听配置数", Registers: "注册实例数", Subscribes: "订阅服务数", NoApp: "未命名",
	GRPC: "gRPC 长连接", HTTP: "HTTP 长轮询",
	Canary:  "灰度版本 %s",
	Polling: "轮询中", BetweenPolls: "等待下次轮询",
	PollHint: "该客户端将在下次轮询时获取变更",
	Filter:   "地址、应用、SDK 或标签", AllStates: "全部状态", NotInSync: "未同步", OnlyCanary: "灰度版本",
	AllTransports: "全部连接方式",
	MissingNodes:  "部分节点无响应，未包含以下节点的数据：%s。", Node: "节点",
	Progress:  "客户端同步进度",
	AllInSync: "%s 个客户端已全部同步", SomeInSync: "已同步 %s / %s",
	BehindNow:          "%s 个未同步，最长 %s",
	AllInSyncAfter:     "%s 个客户端已全部同步，用时 %s",
	Published:          "版本 %s 已发布。",
	PublishedSince:     "版本 %s 发布于 %s前。",
	PublishedNoClients: "没有监听的客户端。", Superseded: "已有更新的版本发布，本页显示新版本的同步状态。",
	NoListeners: "没有监听的客户端", NoListenersText: "客户端监听该配置后会显示在这里。", NoListenersAction: "查看示例代码",
	NoneFound: "没有匹配的客户端", NoneFoundText: "已连接的客户端均不符合筛选条件。", ShowAll: "显示全部",
	NotifyAll: "通知 %s 个客户端", Notify: "通知", NotifyClient: "通知 %s",
	Notified: "已通知 %s 个客户端。", NotifiedNone: "无需通知：所有已连接的客户端均已同步。",
	CSV:      "导出 CSV",
	Never:    "从未",
	Attempts: "已通知 %s 次",
	None:     "没有已连接的客户端", NoneText: "客户端建立连接、轮询或发送心跳后会显示在这里。", NoneAction: "接入应用",
	FigureKeys:   "监听数",
	FigureBehind: "未同步", FigureLooping: "循环拉取",
	NoApplications: "没有应用", Health: "健康状态", LastChange: "最近变更", Configs: "配置", Provides: "提供的服务",
	Unknown: "未知", Incomplete: "数据不完整", Offline: "已下线",
	ConnectionCount: "%s 个连接", HealthyOf: "健康实例 %s / %s",
	NoClientsSince: "自 %s 起没有客户端", LostCount: "%s（丢失 %s）",
	LastSeen: "最近活动", SameAddress: "同一地址的其他客户端", Registered: "已注册",
	BehindCount: "%s 项未同步",
	ID:          "客户端 ID", Address: "地址", Socket: "连接地址", App: "应用", SDK: "SDK 版本", Tag: "标记",
	Via: "经由 %s", NamespaceOf: "命名空间", Connected: "连接时间", ConnectedNow: "已连接",
	ListensFor:     "监听 %s 个配置",
	ListensNothing: "该客户端没有监听任何配置。", ClientMD5: "客户端 MD5", ExpectedMD5: "期望的 MD5",
	Timeline: "事件", TimelineNone: "没有可显示的事件。",
	NotConnected: "客户端未连接", NotConnectedText: "客户端已断开连接或停止轮询，重新连接后会分配新的 ID。",
	NotFound: "未找到客户端", NotFoundText: "客户端可能连接在无响应的节点上。",
	Ago: "%s前", Seconds: "%s 秒",
	CSVClient: "客户端", CSVAddress: "地址", CSVConnected: "连接时间", CSVBehindFor: "未同步时长（秒）", CSVExpectedMD5: "期望的 MD5", CSVRevision: "版本号",
	LoopingHint: "客户端反复使用旧的 MD5 轮询", NeverAckedHint: "多次通知后仍未确认",
	StateLegend: "状态",
}
